// Systems as large as a scenario may be.

import assert from "node:assert/strict";
import { afterRun, button, diagram, node, nodes, slider, state, tree } from "../page.mjs";

/** Height of the smallest letters of a node, in pixels of the screen, as precise as a transformed box is. */
const letters = (page) =>
  node(page, "s0")
    .locator("text")
    .evaluateAll((all) => Math.round(10 * Math.min(...all.map((text) => text.getBoundingClientRect().height))) / 10);

/** It is drawn, can be read, and answers. */
async function drawn(world, replicas, options) {
  const page = await world.open(tree(200, replicas), options);
  assert.equal(await state(page), "ready");
  assert.equal(await nodes(page).count(), 200);
  assert.ok((await letters(page)) >= 11, `letters are ${await letters(page)} high`);
  assert.ok(await node(page, "users").isVisible(), "it starts where requests come from");
  await afterRun(page, () => slider(page, "rate").press("Home"));
  return page;
}

export const tests = {
  "two hundred nodes are drawn to be read, and answer": async (world) => {
    const page = await drawn(world, 1);
    const wide = (await diagram(page).boundingBox()).width;
    await button(page, /^show all$/i).click();
    await page.waitForFunction((wide) => document.querySelector("svg[data-diagram]").getBoundingClientRect().width < wide / 2, wide);
    const width = await page.evaluate(() => document.scrollingElement.scrollWidth);
    assert.ok(width <= 1280, "nothing sticks out sideways");
    await button(page, /^enlarge$/i).waitFor();
  },

  "two thousand processes are drawn to be read, and answer": async (world) => {
    await drawn(world, 10);
  },

  "two hundred nodes are drawn on a phone": async (world) => {
    await drawn(world, 1, { viewport: { width: 390, height: 844 } });
  },
};
