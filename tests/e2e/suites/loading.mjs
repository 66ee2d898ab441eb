// Downloads on a cold link, and the progress bar.

import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { SITE } from "../harness.mjs";
import { CONTROL, LAB, afterRun, settled, slider } from "../page.mjs";

/** @typedef {import("../harness.mjs").World} World */

const MAIN = readdirSync(SITE).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));

/**
 * Holds back the main binary, then checks that the bar goes from zero to its size and disappears.
 * @param {World} world
 * @param {string} link
 */
async function showsProgress(world, link) {
  const page = await world.fresh();
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
  await page.goto(world.address(link), { waitUntil: "commit" });
  const bar = page.getByRole("progressbar", { name: "Loading the simulator" });
  await bar.and(page.locator('[value="0"]')).waitFor();
  const element = await bar.elementHandle();
  const bytes = statSync(path.join(SITE, MAIN)).size;
  assert.equal(await element.evaluate(({ max }) => max), bytes);
  assert.equal(await element.evaluate((own) => getComputedStyle(own).position), "fixed", "the bar takes no space in the layout");
  release();
  await settled(page);
  assert.equal(await element.evaluate(({ value }) => value), bytes);
  await bar.waitFor({ state: "detached" });
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "sliders work with the main binary alone": async (world) => {
    const page = await world.fresh();
    const requested = [];
    page.context().on("request", (request) => requested.push(path.basename(new URL(request.url()).pathname)));
    await page.goto(world.address(`?lab=${LAB}`));
    await settled(page);
    await afterRun(page, () => slider(page, CONTROL.name).press("ArrowRight"));
    assert.deepEqual(requested.filter((name) => name.endsWith(".wasm")), [MAIN]);
    assert.deepEqual(requested.filter((name) => name.startsWith("netsplit-tools") || name === "labs.json"), []);
  },

  "only the second binary holds the fix search": async () => {
    const tools = readdirSync(SITE).find((name) => /^netsplit-tools-\w+_bg\.wasm$/.test(name));
    const binaries = [MAIN, tools].map((name) => readFileSync(path.join(SITE, name)));
    // A cure's name, a cure's sentence, a lint rule and the result of a trial.
    for (const text of ["Replicate before acknowledging", "coalesce concurrent misses", "fragile-liveness", "lasts three times as long"]) {
      assert.deepEqual(binaries.map((binary) => binary.includes(text)), [false, true], text);
    }
  },

  "the home page draws its text and cards where its loading picture had them": async (world) => {
    for (const viewport of [{ width: 1440, height: 900 }, { width: 390, height: 844 }]) {
      const page = await world.fresh({ viewport });
      let release = () => {};
      const released = new Promise((resolve) => (release = () => resolve(undefined)));
      await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
      await page.goto(world.address(""), { waitUntil: "commit" });
      const poster = page.locator(".c-poster");
      const [address, frame] = [await poster.getAttribute("src"), await poster.boundingBox()];
      const heading = await page.locator("#shell h1").boundingBox();
      release();
      await settled(page);
      assert.deepEqual(await page.locator("#app h1").boundingBox(), heading);
      const picture = await world.fresh({ viewport });
      await picture.goto(`${address.split("#")[0]}#still`);
      for (const name of ["Users", "App 3", "Database"]) {
        const [live, still] = await Promise.all([page, picture].map((own) => own.locator("svg text", { hasText: name }).filter({ visible: true }).first().boundingBox()));
        assert.ok(Math.hypot(frame.x + still.x - live.x, frame.y + still.y - live.y) < 4, `${name} moves at ${viewport.width} px`);
      }
    }
  },

  "a touch screen is asked to tap": async (world) => {
    const page = await world.open("", { viewport: { width: 390, height: 844 }, hasTouch: true });
    await page.getByText("Your turn: tap App 2").waitFor();
  },

  "the page shows download progress": (world) => showsProgress(world, ""),

  "an embed shows download progress": (world) => showsProgress(world, `?lab=${LAB}&embed=1`),
};
