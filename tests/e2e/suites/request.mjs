// The request figure and its stepper, in the page and in an embed.

import assert from "node:assert/strict";
import { button, shows, violations } from "../page.mjs";

const FIGURE = '[data-figure="request:notable"]';

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
export const tests = {
  "the stepper shows other requests, and a link keeps the choice": async (world) => {
    const page = await world.open("?lab=outbox&autoplay=0");
    await shows(page.locator(FIGURE), /Missing event/);
    assert.deepEqual(await violations(page), []);
    await button(page, "Next request").press("Enter");
    await shows(page.locator(FIGURE), /event handled/);
    await page.waitForURL(/[?&]t=/);
    const description = (await page.locator(`${FIGURE} svg`).getAttribute("aria-label")) ?? "";
    await page.reload();
    await page.getByLabel(description, { exact: true }).waitFor();
    await page.getByLabel("Request to follow").selectOption({ index: 1 });
    await shows(page.locator(FIGURE), /Missing event/);
  },

  "an embed steps through requests": async (world) => {
    const page = await world.open("?lab=outbox&embed=1&autoplay=0", { viewport: { width: 360, height: 600 } });
    await shows(page.locator(FIGURE), /Missing event/);
    await page.locator(".request-stepper").getByText(/^Request \d+ of \d+/).waitFor();
    await button(page, "Next request").click();
    await shows(page.locator(FIGURE), /event handled/);
  },
};
