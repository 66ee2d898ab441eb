// The player of the gallery's posters.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
export const tests = {
  "the player draws the frames that a poster's own animation has": async (world) => {
    firefoxCannot("set the colour scheme");
    const page = await world.fresh({ reducedMotion: "no-preference", colorScheme: "dark" });
    // A bare SVG names no icon, so the browser asks the host for one.
    world.absent = /\/favicon\.ico$/;
    await page.goto(world.address("posters/start.svg"));
    const expected = await page.evaluate(() => {
      const [animation] = document.getAnimations();
      const isShown = (shape) => !shape || (getComputedStyle(shape).opacity !== "0" && isShown(shape.parentElement));
      return [0, 20, 40].map((frame) => {
        animation.currentTime = 125 * frame + 60;
        return [...document.querySelectorAll("circle")].filter(isShown).map((dot) => dot.getAttribute("cx")).join();
      });
    });
    assert.equal(new Set(expected).size, 3);
    await page.goto(world.address("labs/"));
    // Only the first lab's poster moves in every build. Out of view, it waits at its first frame.
    await page.evaluate(() => document.body.insertAdjacentHTML("beforeend", '<netsplit-poster id="first"><img src="../posters/start.svg#still"></netsplit-poster>'));
    assert.equal(await page.locator("#first .p-ground").first().evaluate((ground) => getComputedStyle(ground).fill), "rgb(22, 26, 32)");
    const found = await page.locator("#first").evaluate((poster) =>
      [0, 20, 20].map((frames) => {
        for (let frame = 0; frame < frames; frame += 1) poster.advance();
        return [...poster.shadowRoot.querySelectorAll("circle")].map((dot) => dot.getAttribute("cx")).join();
      }),
    );
    assert.deepEqual(found, expected);
    const waiting = await page.locator("#first").evaluate((poster) => (poster.scrollIntoView(), poster.shadowRoot.innerHTML));
    await page.waitForFunction((html) => document.getElementById("first").shadowRoot.innerHTML !== html, waiting);
  },
};
