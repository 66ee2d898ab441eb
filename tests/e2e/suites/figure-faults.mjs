// Faults that the user injects from a figure.

import assert from "node:assert/strict";
import { BUTTON, afterRun, button, cursor, explore, metrics, shows, violations } from "../page.mjs";

const part = (page, name) => page.locator(`.figure [data-part="${name}"]`);
const menu = (page) => page.locator("dialog.fault-menu[open]");
const choose = (page, name) => afterRun(page, () => menu(page).getByRole("button", { name, exact: true }).click());
const lastFault = (page) => page.locator(".faults li").last();

async function choices(page) {
  await menu(page).waitFor();
  return menu(page).locator(".buttons button:visible").allTextContents();
}

export const tests = {
  "a Raft replica crashes at the cursor, in the link, until undo": async (world) => {
    const page = await world.open("?lab=raft-election&t=1s");
    const before = await metrics(page);
    await part(page, "db/2").click();
    assert.deepEqual(await choices(page), ["Crash", "Pause", "Slow", "Errors", "Isolate"]);
    assert.deepEqual(await violations(page), []);
    await choose(page, "Crash");
    await shows(lastFault(page), /^1\.00 s.*2 crashes/);
    const after = await metrics(page);
    assert.notDeepEqual(after, before);
    await page.waitForURL(/[?&#]x=/);
    const link = page.url();
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.deepEqual(await metrics(page), before);
    assert.deepEqual(await metrics(await world.open(link)), after);
  },

  "a Raft replica restarts with an empty disk, also in the link": async (world) => {
    const page = await world.open("?lab=raft-election&t=1s");
    await part(page, "db/2").click();
    await menu(page).getByText("More faults").click();
    await choose(page, "Restart with an empty disk");
    await shows(lastFault(page), /^1\.00 s.*2 loses its disk/);
    await page.waitForURL(/[?&#]x=/);
    await shows(lastFault(await world.open(page.url())), /2 loses its disk/);
  },

  "restarting a crashed replica ends its crash": async (world) => {
    const page = await world.open("?lab=start&t=15s");
    await part(page, "app/2").click();
    await choose(page, "Restart");
    const restarted = await metrics(page);
    assert.deepEqual(restarted, await metrics(await world.open("?lab=start&faults.crash.lasts=3s")));
  },

  "the keyboard partitions a connection, and a paused run stays paused": async (world) => {
    world.moves = true;
    const page = await world.open("?lab=start&t=2s");
    await page.locator('.figure [data-part][tabindex="0"]').focus();
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("Enter");
    assert.deepEqual(await choices(page), ["Partition", "Slow", "Loss"]);
    const at = await cursor(page);
    // Past the sliders and their text fields.
    for (let stop = 0; stop < 12 && (await page.locator(":focus").textContent()) !== "Partition"; stop += 1) await page.keyboard.press("Tab");
    await afterRun(page, () => page.keyboard.press("Enter"));
    await shows(lastFault(page), /Users.*Load balancer/);
    assert.equal(await page.locator(":focus").getAttribute("data-part"), "users->lb");
    await button(page, BUTTON.play).waitFor();
    assert.equal(await cursor(page), at);
  },

  "on a phone the menu fits, and a click outside changes nothing": async (world) => {
    const page = await world.open("?lab=start&t=2s", { viewport: { width: 390, height: 844 } });
    await part(page, "app/3").click();
    const { x, y, width, height } = await menu(page).boundingBox();
    assert.ok(x >= 0 && y >= 0 && x + width <= 390 && y + height <= 844);
    await page.mouse.click(4, 4);
    await menu(page).waitFor({ state: "detached" });
    await explore(page);
    assert.equal(await page.locator(".faults li").count(), 1);
  },
};
