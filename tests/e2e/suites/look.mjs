// Viewports and themes.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, LAB, diagram, fromHeader, tab, timeline } from "../page.mjs";

const PHONE = { width: 390, height: 844 };
const background = (page) => page.evaluate(() => getComputedStyle(document.body).backgroundColor);

function brightness(colour) {
  const [red, green, blue] = colour.match(/[\d.]+/g).map(Number);
  return (red + green + blue) / 3;
}

async function followsSystem(world) {
  firefoxCannot("set the colours of the system");
  const light = await world.open(`?lab=${LAB}`, { colorScheme: "light" });
  const dark = await world.open(`?lab=${LAB}`, { colorScheme: "dark" });
  assert.ok(brightness(await background(light)) > 128, "light is bright");
  assert.ok(brightness(await background(dark)) < 128, "dark is not");
}

export const tests = {
  "a phone needs no scrolling sideways": async (world) => {
    const page = await world.open(`?lab=${LAB}&figure=diagram`, { viewport: PHONE, hasTouch: true, isMobile: true });
    const width = await page.evaluate(() => document.scrollingElement.scrollWidth);
    assert.ok(width <= PHONE.width, `the page is ${width} wide`);
    assert.ok(await diagram(page).isVisible(), "the diagram is to be seen");
    const box = await diagram(page).boundingBox();
    assert.ok(box.x >= 0 && box.x + box.width <= PHONE.width, "the diagram fits");
  },

  "on a phone, the node that a link selects stands above its sheet": async (world) => {
    const page = await world.open("?lab=start&select=app", { viewport: { width: 390, height: 844 } });
    await page.waitForFunction(() => {
      const [box, sheet] = ['[data-node="app"]', ".explore"].map((part) => document.querySelector(part).getBoundingClientRect());
      return box.top >= 0 && box.bottom <= sheet.top + 2;
    });
  },

  "nothing jumps with the cursor or the tab": async (world) => {
    const page = await world.open(`?lab=${LAB}&explore=settings`, { viewport: { width: 1440, height: 900 } });
    const places = () => page.$$eval("#app :is(.c-results, .c-stage, .c-time, .c-controls)", (all) => all.map((one) => one.offsetTop));
    const before = await places();
    const moves = ["End", "Home"].map((key) => () => timeline(page).press(key));
    const tabs = ["Metrics", "Events", "Analyse"].map((name) => () => tab(page, name).click());
    for (const act of [...moves, ...tabs]) {
      await act();
      await page.waitForTimeout(300);
      assert.deepEqual(await places(), before);
    }
  },

  "the theme follows the system": followsSystem,

  "the theme button changes the theme, and it stays": async (world) => {
    const page = await world.open(`?lab=${LAB}`, { colorScheme: "light" });
    const before = await background(page);
    // Light, dark and as the system says follow each other, and two of the three look the same.
    for (let press = 0; press < 3 && (await background(page)) === before; press += 1) {
      await fromHeader(page, BUTTON.theme);
      await page.waitForTimeout(500);
    }
    const after = await background(page);
    assert.notEqual(after, before, "the button changes the colours");
    await page.reload();
    await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
    assert.equal(await background(page), after);
  },
};
