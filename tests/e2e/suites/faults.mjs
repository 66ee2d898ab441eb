// Interventions: what a person breaks by hand.

import assert from "node:assert/strict";
import { BUTTON, LAB, MOMENT, NODE, afterRun, button, cursor, inspect, metrics, selectNode, shared } from "../page.mjs";

export const tests = {
  "a crash changes the future and undo takes it back": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7&${MOMENT}`);
    const whole = await metrics(page);
    await selectNode(page, NODE);
    await afterRun(page, () => button(page, BUTTON.crash).click());
    assert.notDeepEqual(await metrics(page), whole, "the crash shows in the numbers");
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.deepEqual(await metrics(page), whole, "undone, the run is the same again");
  },

  "a call can be cut": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7&${MOMENT}`);
    const whole = await metrics(page);
    await inspect(page, "lb->app");
    await afterRun(page, () => button(page, BUTTON.cut).click());
    assert.notDeepEqual(await metrics(page), whole, "the cut shows in the numbers");
  },

  "a fault is moved on the timeline by its handle": async (world) => {
    const page = await world.open("?lab=start");
    const box = await page.getByRole("slider", { name: /^Start of / }).first().boundingBox();
    const [x, y] = [box.x + 10, box.y + box.height / 2];
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x - 100, y, { steps: 4 });
    await afterRun(page, () => page.mouse.up());
    const moved = await cursor(page);
    assert.ok(moved < 12 && moved > 2, `it begins at ${moved} s instead of 12 s`);
    assert.match(page.url() + (await shared(page)), /faults\.\w+\.at=/);
  },

  "an intervention travels in the link": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7&${MOMENT}`);
    await selectNode(page, NODE);
    await afterRun(page, () => button(page, BUTTON.crash).click());
    const broken = await metrics(page);
    await page.waitForURL(/[?&#]x=/);
    const again = await world.open(page.url());
    assert.deepEqual(await metrics(again), broken);
  },
};
