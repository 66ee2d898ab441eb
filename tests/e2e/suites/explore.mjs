// The Explore panel, by keyboard and by touch.

import assert from "node:assert/strict";
import { afterRun, button, cursor, detail, explore, panel, shows, slider, stageMetrics, timeline, violations } from "../page.mjs";
import { SCREENS } from "../steps.mjs";

/** @typedef {import("playwright-core").Locator} Locator */

/** @param {Locator} target */
const isUncovered = (target) =>
  target.evaluate((own) => {
    const { x, y, width, height } = own.getBoundingClientRect();
    return own.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
export const tests = {
  "the keyboard visits each tab, pins a setting and opens a number's chart": async (world) => {
    const page = await world.open("?lab=start&t=15s");
    await button(page, "Explore").press("Enter");
    for (const name of ["Settings", "Metrics", "Events", "Analyse"]) {
      await shows(page.locator("[role=tab][aria-selected=true]:focus"), name);
      assert.deepEqual(await violations(page, ".explore"), [], name);
      await page.keyboard.press("ArrowRight");
    }
    await shows(page.locator("[role=tab]:focus"), "Settings");
    await panel(page).locator("summary", { hasText: "Latency, failures and load" }).press("Enter");
    await page.locator("[data-setting=rate] .pin").press("Enter");
    await page.locator(".c-controls [data-control=rate]").waitFor();
    await page.keyboard.press("Escape");
    await page.locator(".view-switch[aria-expanded=false]:focus").waitFor();

    await page.locator("[data-metric=p99]").press("Enter");
    await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
    await page.locator("[data-chart=latency] .swatch.dashed").waitFor();
    await timeline(page).press("Home");
    assert.equal(await cursor(page), 0, "the chart is the timeline");
    assert.deepEqual(await violations(page), []);
    await button(page, "Close the chart").press("Enter");
    await page.locator(".c-time:not(.is-enlarged) .play:focus").waitFor();
  },

  "a finger pins a number and opens evidence, and the sheet leaves the numbers in sight": async (world) => {
    const page = await world.open("?lab=quorum&step=1&r=1&w=1", { ...SCREENS.phone, hasTouch: true, colorScheme: "dark" });
    await explore(page, "Metrics", (target) => target.tap());
    await page.locator("[data-number=goodput] .item").tap();
    await page.locator(".large-chart svg.p-chart").waitFor();
    await button(panel(page), "Pin Goodput").tap();
    await page.locator("[data-metric=goodput]").waitFor();
    assert.ok(Object.keys(await stageMetrics(page)).length > 1, "the other numbers stay");
    await page.locator(".verdict.bad", { hasText: "Linearizability" }).tap();
    await detail(page, "Operations").locator(".is-proof").first().waitFor();
    for (const number of await page.locator("[data-metric]").all()) assert.ok(await isUncovered(number));
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 390);
    assert.deepEqual(await violations(page), []);
  },
};
