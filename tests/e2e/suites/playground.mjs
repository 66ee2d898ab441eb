// The standard sliders, figures, SLO editing, fault switches, learning paths and the navigation bar.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { dropWorkerMessages } from "../harness.mjs";
import { afterRun, button, control, dialog, explore, goToTry, inspector, metrics, selectNode, showFigure, slider, small, stageMetrics, typed, violations } from "../page.mjs";

const DESKTOP = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 } };

const scenario = () => ({
  ...small(),
  faults: [{ name: "outage", fault: "crash", target: "db", at: "1s", lasts: "500ms" }],
  objectives: [{ want: "p99 <= 1ms" }],
  story: {
    figure: "queue:app",
    opens_at: "1.2s",
    tiles: ["p50", "availability", "p99"],
    tries: [
      { says: "Slow the network. Is the median affected?", answer: "Yes, by four hops.", set: { "network.latency": "20ms" } },
      { says: "Read the log.", shows: [{ tab: "log" }] },
    ],
  },
});

const link = (query = "", design = scenario()) => `?${query}#s1=${deflateRawSync(JSON.stringify(design)).toString("base64url")}`;

async function enter(field, text) {
  await field.fill(text);
  await field.press("Enter");
}

/** Waits until the top and bottom of an element are on screen and not covered. */
const inSight = (page, selector) =>
  page.waitForFunction((wanted) => {
    const element = document.querySelector(wanted);
    const box = element?.getBoundingClientRect();
    return box && [box.top + 3, box.bottom - 3].every((y) => element.contains(document.elementFromPoint(box.x + box.width / 2, y)));
  }, selector);

export const tests = {
  "a standard slider keeps its place when it changes": async (world) => {
    const page = await world.open(link());
    const range = slider(page, "global.errors");
    const before = await range.boundingBox();
    await afterRun(page, () => range.press("PageUp"));
    assert.deepEqual(await range.boundingBox(), before);
  },

  "a scenario opens on its figure, and the link follows the Figure menu": async (world) => {
    const page = await world.open(link(), DESKTOP);
    await inSight(page, ".figure");
    assert.equal(await page.locator("[data-figure]").getAttribute("data-figure"), "queue:app");
    assert.notEqual(await page.locator(".figure .f-callout").textContent(), "");
    assert.deepEqual(Object.keys(await stageMetrics(page)), ["p99", "p50", "availability"]);
    assert.deepEqual(await violations(page), []);
    await showFigure(page, "queue:db");
    await page.locator('[data-figure="queue:db"]').waitFor();
    await showFigure(page);
    await page.locator("[data-figure^=system]").waitFor();
    await page.waitForURL(/figure=system/);
  },

  "a run counts as shown only once its figure and its tiles are drawn": async (world) => {
    const page = await world.open(link(), DESKTOP);
    // The run's finding would annotate the figure at any time afterwards.
    await page.evaluate(dropWorkerMessages, "find");
    const watcher = await page.evaluateHandle(() => {
      const read = () => [".c-stage > .c-pane", "[data-metric=p50] .v"].map((part) => document.querySelector(part).innerHTML);
      const seen = { before: read(), read };
      new MutationObserver(() => (seen.counted ??= document.documentElement.dataset.run === "2" ? read() : undefined))
        .observe(document.documentElement, { attributeFilter: ["data-run"] });
      return seen;
    });
    await afterRun(page, () => enter(typed(page, "global.latency"), "100ms"));
    const { before, counted, after } = await watcher.evaluate(({ before, counted, read }) => ({ before, counted, after: read() }));
    assert.notEqual(after[0], before[0], "the figure changes");
    assert.notEqual(after[1], before[1], "the tile changes");
    assert.deepEqual(counted, after);
  },

  "a selected node has its own sliders beside the standard ones": async (world) => {
    const page = await world.open(link("select=app"), DESKTOP);
    assert.equal(await page.locator("[data-control^=global] input[type=range]").count(), 4);
    await inSight(page, '[data-control="errors@app"]');
    await inSight(page, ".c-controls");
    const before = await metrics(page);
    await afterRun(page, () => enter(typed(page, "errors@app"), "90%"));
    assert.ok(Number((await metrics(page)).availability) < 20, "a value beyond the slider's end applies");
    await afterRun(page, () => slider(page, "errors@app").press("Home"));
    assert.deepEqual(await metrics(page), before);
    await selectNode(page, "db");
    await inspector(page).locator('[data-control="latency@db"]').waitFor();
  },

  "an SLO is edited in place": async (world) => {
    const page = await world.open(link(), DESKTOP);
    await explore(page, "Metrics");
    await page.locator(".verdict", { hasText: /1ms: failed$/ }).click();
    await enter(typed(page, "objectives.0.want"), "p99 <= soon");
    await control(page, "objectives.0.want").locator(".refusal", { hasText: "soon" }).waitFor();
    await afterRun(page, () => enter(typed(page, "objectives.0.want"), "p99 <= 1s"));
    // No SLO allows the failures of this lab any more.
    await page.locator(".verdict[aria-expanded=true]", { hasText: /1s: inconclusive$/ }).waitFor();
  },

  "a fault is switched off and on": async (world) => {
    const page = await world.open(link(), DESKTOP);
    const before = await metrics(page);
    await afterRun(page, () => page.getByRole("switch", { name: /^enable fault/i, checked: true }).click());
    assert.equal(Number((await metrics(page)).availability), 100);
    await afterRun(page, () => page.getByRole("switch", { name: /^enable fault/i, checked: false }).click());
    assert.deepEqual(await metrics(page), before);
  },

  "a step shows the old values, its answer, and its view on request": async (world) => {
    const page = await world.open(link(), DESKTOP);
    const { p50 } = await metrics(page);
    await goToTry(page, 0);
    await page.locator(".because", { hasText: "Yes, by four hops." }).waitFor();
    assert.equal(await page.locator("[data-metric=p50] .was").textContent(), `${p50} → `);
    await goToTry(page, 1);
    await button(page, "Open log").click();
    await inSight(page, ".detail .log");
  },

  "a phone shows the sliders with the numbers and the figure": async (world) => {
    const page = await world.open(link(), PHONE);
    await explore(page);
    for (const part of [".c-numbers", ".c-stage", '[data-control="global.latency"]']) await inSight(page, part);
    assert.deepEqual(await violations(page), []);
  },

  "learning paths and the navigation bar lead on": async (world) => {
    const page = await world.open("?lab=quorum", PHONE);
    const path = page.getByRole("navigation", { name: "Learning path" });
    await page.locator(".story > summary").click();
    await path.locator("[aria-current]", { hasText: "1" }).waitFor();
    await afterRun(page, () => path.getByRole("link", { name: "Lab 3" }).click());
    await page.locator(".story > summary").click();
    await path.locator("[aria-current]", { hasText: "3" }).waitFor();
    const site = page.getByRole("navigation", { name: "Site" });
    await page.getByLabel("Menu", { exact: true }).click();
    await site.getByRole("link").first().waitFor();
    const addresses = await site.getByRole("link").evaluateAll((links) => links.map((one) => one.href));
    assert.deepEqual(addresses, ["docs/", "check/", "validate/"].map((folder) => world.address(folder)));
    await site.getByRole("button", { name: "New design" }).click();
    await dialog(page).waitFor();
  },
};
