// The timeline: playing, stepping, scrubbing.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { BUTTON, LAB, button, cursor, end, explore, runs, small, timeline } from "../page.mjs";

const moved = (page, from) =>
  page.waitForFunction(
    (before) => Number(document.querySelector('[data-timeline=""]').getAttribute("aria-valuenow")) !== before,
    from,
  );

export const tests = {
  "a short event can be jumped to, scrubbed and played in slow motion": async (world) => {
    const cues = [{ at: "1s", lasts: "5ms", says: "An election" }];
    const page = await world.open(`?t=0s#s1=${deflateRawSync(JSON.stringify({ ...small(), story: { cues } })).toString("base64url")}`);
    await explore(page, "Events");
    await button(page, "An election").click();
    await page.locator(".c-actions").getByText("An election").waitFor();
    assert.equal(await cursor(page), 1);
    await page.locator(".speed > summary").click();
    await page.getByRole("slider", { name: "Time within this event" }).press("ArrowRight");
    const scrubbed = await cursor(page);
    assert.ok(scrubbed > 1 && scrubbed < 1.0002, `scrubbed to ${scrubbed} s`);
    await button(page, BUTTON.play).click();
    await page.getByText("Slow motion").waitFor();
  },

  "plays and pauses": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=0s&explore=events`);
    const start = await cursor(page);
    await button(page, BUTTON.play).click();
    await moved(page, start);
    await button(page, BUTTON.pause).click();
    await button(page, BUTTON.play).waitFor();
    const stopped = await cursor(page);
    assert.ok(stopped > start, "time went on");
    await page.waitForTimeout(500);
    assert.equal(await cursor(page), stopped, "time stands while paused");
  },

  "steps from event to event and back": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=1s&explore=events`);
    const start = await cursor(page);
    await button(page, BUTTON.next).click();
    await moved(page, start);
    const later = await cursor(page);
    assert.ok(later > start, "the next event is later");
    await button(page, BUTTON.previous).click();
    await moved(page, later);
    assert.ok((await cursor(page)) < later, "the previous event is earlier");
  },

  "scrubbing moves the cursor and never runs again": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=0s`);
    const before = await runs(page);
    const box = await page.locator(".c-course").boundingBox();
    await page.mouse.click(box.x + box.width * 0.5, box.y + box.height / 2);
    await moved(page, 0);
    const middle = await cursor(page);
    const last = await end(page);
    assert.ok(Math.abs(middle - 0.5 * last) < 0.03 * last, `half way is ${middle} of ${last} s`);
    await page.mouse.move(box.x + box.width * 0.5, box.y + box.height / 2);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width * 0.75, box.y - 200, { steps: 5 });
    await page.mouse.up();
    const dragged = await cursor(page);
    assert.ok(Math.abs(dragged - 0.75 * last) < 0.03 * last, `dragged to ${dragged} of ${last} s`);
    await timeline(page).press("Home");
    await moved(page, dragged);
    assert.equal(await cursor(page), 0);
    assert.equal(await runs(page), before, "no run was needed");
  },
};
