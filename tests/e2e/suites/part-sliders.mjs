// The sliders of single nodes and links: in the dock, in the row, on the figure and in the address.

/** @import { Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

import assert from "node:assert/strict";
import { afterRun, button, control, inspector, metrics, settled, shows, slider, typed, violations } from "../page.mjs";

const LINK = "latency@app/1->db";

/** @param {Page} page */
const dock = (page) => page.locator("dialog.fault-menu[open]");

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "a link's slider stays in the row, and the home page's first click still crashes App 2": async (world) => {
    world.moves = true;
    const page = await world.fresh();
    await page.goto(world.address());
    await page.locator(".is-goal").first().waitFor();
    await settled(page);
    const row = page.locator(".c-controls");
    await button(page, "App 1 ↔ Database").press("Enter");
    await dock(page).waitFor();
    await afterRun(page, () => page.keyboard.press("PageUp"));
    await shows(page.locator(".figure"), /\+10 ms/);
    const names = (await page.locator("body").ariaSnapshot()).match(/slider "[^"]+"/g) ?? [];
    assert.deepEqual([...new Set(names)], names);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => page.locator('[data-part="app/2"]').click());
    await shows(page.locator(".figure"), /crashed/);
    await page.waitForURL((url) => url.searchParams.get(LINK) === "10ms" && url.href.length < 400);
    await afterRun(page, () => slider(row, LINK).press("Home"));
    const atZero = await metrics(page);
    await afterRun(page, () => page.keyboard.press("End"));
    assert.notDeepEqual(await metrics(page), atZero);
    await afterRun(page, () => button(page, "Remove App 1 ↔ Database latency").click());
    assert.equal(await control(page, LINK).count(), 0);
    assert.deepEqual(await metrics(page), atZero);
  },

  "a part's controls are docked below the figure": async (world) => {
    const page = await world.open("?lab=quorum&intro=0", { reducedMotion: "reduce" });
    await button(page, /^Database 2$/).press("Enter");
    await dock(page).getByRole("slider").first().and(page.locator(":focus")).waitFor();
    const [figure, docked] = [await page.locator(".c-stage").boundingBox(), await dock(page).boundingBox()];
    assert.ok(figure && docked && docked.y >= figure.y + figure.height);
    assert.deepEqual(await violations(page), []);
  },

  "in a small embed, the dock leaves the timeline in view": async (world) => {
    for (const [width, height, query] of /** @type {const} */ ([[700, 420, ""], [560, 500, ""], [360, 640, ""], [700, 420, "&controls="]])) {
      const page = await world.open(`?lab=start&t=2s&embed=1${query}`, { viewport: { width, height } });
      await page.locator('[data-part="app/1"]').press("Enter");
      await dock(page).locator(":focus").waitFor();
      const boxes = await Promise.all([page.locator(".c-time"), dock(page), dock(page).getByRole("slider").first()].map((part) => part.boundingBox()));
      const [timeline, docked, first] = boxes.map((box) => box ?? assert.fail("not shown"));
      assert.ok(docked.y >= timeline.y + timeline.height - 1 && first.y + first.height <= height, `${width}x${height}${query}: ${JSON.stringify(boxes)}`);
    }
  },

  "by touch, a replica leads to its whole node, every fault and its settings": async (world) => {
    const page = await world.open("?lab=start&t=2s", { viewport: { width: 390, height: 844 }, hasTouch: true });
    await page.locator('[data-part="app/1"]').tap();
    await dock(page).getByLabel("All replicas").tap();
    const errors = typed(dock(page), "errors@app");
    await errors.tap();
    await errors.fill("100");
    await afterRun(page, () => errors.press("Enter"));
    assert.equal(Number((await metrics(page)).availability), 0);
    await dock(page).getByText("More faults").tap();
    const faults = await dock(page).locator(".buttons button:visible").allTextContents();
    await button(page, "All settings").tap();
    await button(inspector(page), "Crash").waitFor();
    assert.deepEqual((await inspector(page).locator(".break button").allTextContents()).sort(), faults.sort());
  },

  "a message leads to the sliders of its link, also in an embed": async (world) => {
    const page = await world.open("?lab=two-phase-commit&embed=1", { reducedMotion: "reduce" });
    await button(page, /^“yes”/).press("Enter");
    await afterRun(page, () => dock(page).getByRole("slider", { name: /↔.* latency$/ }).press("ArrowRight"));
    await page.locator(".figure text", { hasText: /^\+1 ms$/ }).waitFor();
    await page.keyboard.press("Escape");
    await dock(page).waitFor({ state: "detached" });
    await page.getByRole("slider", { name: /↔.* latency$/ }).waitFor();
  },
};
