// The result cache, prefetching and early frames. These tests count runs instead of time.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, afterRun, button, detail, drag, metrics, openDetail, settled, slider, timeline, workerCounters } from "../page.mjs";

/** A link to the first lab at a low rate, so that its runs are short. */
const LIGHT = "?lab=start&rate=20/s";

/** Makes `document.hidden` follow `globalThis.isHidden`; a headless tab is never hidden. */
function hideTab() {
  globalThis.isHidden = true;
  Object.defineProperty(document, "hidden", { get: () => globalThis.isHidden });
}

/** Opens a link in a hidden tab. */
async function openHidden(world, link) {
  firefoxCannot("ask a worker what it has run");
  const page = await world.fresh();
  await page.addInitScript(hideTab);
  await page.goto(world.address(link));
  await settled(page);
  return page;
}

const showTab = (page) =>
  page.evaluate(() => {
    globalThis.isHidden = false;
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  });

const step = (page, name, key) => afterRun(page, () => slider(page, name).press(key));

/** Steps the rate up, and returns the numbers, the figure after scrubbing, the log and the link. */
async function stepAndInspect(page) {
  await step(page, "rate", "ArrowRight");
  const figure = page.locator(".figure");
  // The callout gets its cause after the numbers have arrived.
  await figure.locator('svg[aria-label*="App 2 is down"]').waitFor();
  const first = await figure.innerHTML();
  await timeline(page).press("Home");
  await page.waitForFunction((before) => document.querySelector(".figure").innerHTML !== before, first);
  await openDetail(page, "Log");
  await workerCounters(page);
  await settled(page);
  const log = await detail(page, "Log").innerText();
  return { first, scrubbed: await figure.innerHTML(), log, metrics: await metrics(page), rate: new URL(page.url()).searchParams.get("rate") };
}

/** Records the page's marks at each moment when its picture is ahead of its numbers. */
function watchEarlyFrames() {
  const root = document.documentElement;
  globalThis.early = [];
  new MutationObserver(() => {
    if (Number(root.dataset.picture) <= Number(root.dataset.run)) return;
    const isDimmed = (selector) => Number(getComputedStyle(document.querySelector(selector)).opacity) < 1;
    globalThis.early.push({
      busy: document.querySelector("#app main").ariaBusy,
      dimmed: ["#app .c-numbers", "#app .c-checks", "#app .c-course"].every(isDimmed),
      labelled: document.querySelector(".updating") !== null,
    });
  }).observe(root, { attributeFilter: ["data-picture"] });
}

export const tests = {
  "a prefetched position is a cache hit that equals a fresh run": async (world) => {
    const hidden = await openHidden(world, LIGHT);
    const fresh = await stepAndInspect(hidden);
    assert.deepEqual(await workerCounters(hidden), { hits: 0, misses: 2, prefetched: 0 }, "a hidden tab prefetches nothing");
    const page = await openHidden(world, LIGHT);
    await slider(page, "rate").hover();
    await showTab(page);
    assert.ok((await workerCounters(page)).prefetched > 2);
    assert.deepEqual(await stepAndInspect(page), fresh);
    const { hits, misses } = await workerCounters(page);
    assert.deepEqual({ hits, misses }, { hits: 1, misses: 1 });
  },

  "undo is a cache hit, and another seed is a miss": async (world) => {
    const page = await openHidden(world, LIGHT);
    await step(page, "rate", "ArrowRight");
    const before = await metrics(page);
    await step(page, "rate", "PageUp");
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.deepEqual(await metrics(page), before);
    await afterRun(page, () => button(page, /seed/i).click());
    assert.deepEqual(await workerCounters(page), { hits: 1, misses: 4, prefetched: 0 });
  },

  "an embed prefetches only while it is on screen": async (world) => {
    firefoxCannot("ask a worker what it has run");
    const page = await world.fresh();
    await page.goto(world.address("docs/"));
    await page.setContent(`<iframe width="700" height="420" src="${world.address(`${LIGHT}&embed=1`)}"></iframe><br><canvas width="1" height="5000"></canvas>`);
    const frame = page.frameLocator("iframe");
    await frame.locator('html[data-state="ready"]').waitFor();
    await page.evaluate(() => scrollTo(0, 4000));
    const before = await workerCounters(page);
    await drag(frame, await frame.locator("[data-control]:has([type=range])").first().getAttribute("data-control"), 1, 1);
    assert.equal((await workerCounters(page)).prefetched, before.prefetched);
    await page.evaluate(() => scrollTo(0, 0));
    assert.ok((await workerCounters(page)).prefetched > before.prefetched);
  },

  "on a miss the picture comes first, and the old results are marked": async (world) => {
    const page = await world.open("?lab=start&t=2s");
    await page.evaluate(watchEarlyFrames);
    await step(page, "rate", "End");
    assert.deepEqual(await page.evaluate(() => globalThis.early), [{ busy: "true", dimmed: true, labelled: true }]);
    assert.equal(await page.locator(".updating, .outdated, main[aria-busy]").count(), 0);
  },
};
