// A drag of a large design runs it in full, and Stop leaves no result for the new settings.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { heavyLink, holdSlider, startLongDrag } from "../long-run.mjs";
import { afterRun, button, end, metrics, runs, settled, shows, slider } from "../page.mjs";

/** @typedef {import("../harness.mjs").World} World */

/**
 * @param {import("playwright-core").Page} page
 * @param {string} selector
 */
const dimmed = (page, selector) => page.waitForFunction((own) => Number(getComputedStyle(document.querySelector(own)).opacity) < 1, `#app ${selector}`);

const SIMPLE = { numbers: ".c-numbers", picture: ".c-stage", checks: ".c-checks summary", unchecked: /Not checked/ };
const EXPLORE = { ...SIMPLE, numbers: ".metrics", checks: ".verdicts", unchecked: /out of date/ };

/** @type {(query: string, view: typeof SIMPLE) => (world: World) => Promise<void>} */
const stops = (query, view) => async (world) => {
  firefoxCannot("run scripts in a worker");
  world.prefetches = false;
  const page = await world.open(query + heavyLink());
  const availability = async () => (await metrics(page)).availability;
  const before = await availability();
  assert.match(before, /^9\d/);
  await startLongDrag(page);
  await dimmed(page, view.numbers);
  assert.equal(await availability(), before);

  await slider(page, "rate").dispatchEvent("change");
  await button(page.locator(".long-run"), "Stop").click();
  await shows(page.locator("#app .because"), /These settings have no result/);
  await shows(page.locator(view.checks), view.unchecked);
  await dimmed(page, view.numbers);
  await dimmed(page, view.picture);
  assert.equal(await availability(), before);
  assert.equal(await page.locator(".long-run, [data-metric] .was, .c-passed, .c-failed, .find-fix").count(), 0);

  await afterRun(page, () => button(page, "Run again").click());
  assert.equal(await page.locator(".outdated").count(), 0);
  await page.locator("[data-metric=availability] .was").waitFor({ state: "attached" });
};

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "a drag runs a heavy design in full, with its fault": async (world) => {
    const page = await world.open(heavyLink());
    await afterRun(page, () => holdSlider(page));
    assert.equal(await end(page), 300);
    assert.match((await metrics(page)).availability, /^9\d/);
    const count = await runs(page);
    await slider(page, "rate").dispatchEvent("change");
    await settled(page);
    assert.equal(await runs(page), count, "releasing the slider starts no run");
  },

  "Stop leaves no result in the simple view": stops("", SIMPLE),
  "Stop leaves no result in an embed": stops("?embed=1", SIMPLE),
  "Stop leaves no result in Explore": stops("?explore=metrics", EXPLORE),
};
