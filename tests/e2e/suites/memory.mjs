// Memory: what a change leaves behind is what the next one uses.

import assert from "node:assert/strict";
import { FULL, firefoxCannot } from "../harness.mjs";
import { button, dock, drag, edit, editing, memory, node, workerCounters } from "../page.mjs";

const PAGE_OF_WASM = 65_536;

async function staysFlat(page, change) {
  firefoxCannot("ask a worker what it holds");
  await change(page, FULL ? 100 : 30);
  await workerCounters(page);
  const before = await memory(page);
  await change(page, FULL ? 200 : 50);
  const after = await memory(page);
  // A program's memory never shrinks, and its gaps move: it may grow once more. Fifty runs that stay would be hundreds of megabytes.
  assert.ok(after.page - before.page <= 16 * PAGE_OF_WASM, `the page's program grew from ${before.page} to ${after.page} bytes`);
  assert.ok(after.worker - before.worker <= before.worker / 2, `the worker's grew from ${before.worker} to ${after.worker} bytes`);
  assert.ok(after.heap < before.heap * 1.1 + 1e6, `objects grew from ${before.heap} to ${after.heap} bytes`);
  assert.ok(after.nodes < before.nodes * 1.2 + 200, `elements grew from ${before.nodes} to ${after.nodes}`);
  assert.ok(after.listeners < before.listeners * 1.2 + 50, `listeners grew from ${before.listeners} to ${after.listeners}`);
}

const long = (test) => Object.assign(test, { minutes: 6 });

export const tests = {
  "many moves of a slider leave nothing behind": long(async (world) => staysFlat(await world.open(), (page, moves) => drag(page, "rate", moves, 1))),
  "many edits leave only their steps of undo behind": long(async (world) => staysFlat(await editing(world, 8), edit)),
  "a popover's owner leaves no listeners behind when it is mounted again": long(async (world) => staysFlat(await editing(world, 4), async (page, times) => {
    for (let time = 0; time < times / 5; time++) {
      await button(page, "Add an SLO").click();
      await page.locator(".slo-menu input:focus").waitFor();
      await page.keyboard.press("Escape");
      await button(page, "Done").click();
      await button(page, /^Edit/).click();
    }
  })),
  "docks leave no listeners behind": long(async (world) => staysFlat(await editing(world, 4), async (page, times) => {
    for (let time = 0; time < times; time++) {
      await node(page, "s0").dispatchEvent("click");
      await dock(page).waitFor();
      await page.keyboard.press("Escape");
      await dock(page).waitFor({ state: "detached" });
    }
  })),
};
