// The statement: it is short, readable and whole, also on a phone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { FULL, SITE, firefoxCannot } from "../harness.mjs";
import { afterRun, settled, shows, slider, typed } from "../page.mjs";
import { SCREENS, go } from "../steps.mjs";

const labFile = (name) => JSON.parse(readFileSync(path.join(SITE, "labs", `${name}.json`), "utf8"));

/** Runs in the page. Returns each text that overflows its box once its font is fitted, and the figure's callout if it is cut. */
async function overflowingTexts() {
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const boxes = [...document.querySelectorAll(".fitted, .c-trade-off > .because")].filter((box) => box.scrollHeight > box.clientHeight);
  const callouts = [...document.querySelectorAll(".f-callout")].filter((callout) => callout.textContent.includes("…"));
  return [...boxes, ...callouts].map((element) => element.textContent);
}

/** Steps through the open lab and returns its cut texts. NETSPLIT_SHOTS names a folder for a screenshot of each step. */
async function cutTexts(page, lab) {
  const texts = [];
  const { story } = labFile(lab);
  for (let step = 0; step < story.tries.length; ) {
    await go(page, "next");
    await page.locator(".simple .because:not(.is-pending)").waitFor();
    step = Number(await page.locator(".step").getAttribute("data-step"));
    texts.push(...(await page.evaluate(overflowingTexts)).map((text) => `${lab}, step ${step}: ${text}`));
    if (process.env.NETSPLIT_SHOTS) await page.screenshot({ path: path.join(process.env.NETSPLIT_SHOTS, `simple-${lab}-${step}.jpg`) });
  }
  return texts;
}

async function everyStepIsWhole(world) {
  Object.assign(world, { explores: false, prefetches: false });
  const page = await world.fresh({ viewport: SCREENS.phone.viewport });
  await page.emulateMedia({ reducedMotion: "reduce" });
  const texts = [];
  for (const lab of FULL ? labFile("index").map(({ id }) => id) : ["outbox"]) {
    await page.goto(world.address(`?lab=${lab}&intro=0`));
    await settled(page);
    texts.push(...(await cutTexts(page, lab)));
  }
  assert.deepEqual(texts, []);
}

/** @param {import("../harness.mjs").World} world */
async function statementMatchesScreen(world) {
  world.prefetches = false;
  const page = await world.open("?lab=start&t=15s&tiles=cost", SCREENS.phone);
  const statement = page.locator(".because > span");
  await typed(page, "attempts").fill("2");
  await afterRun(page, () => typed(page, "attempts").press("Enter"));
  await shows(statement, /^With Attempts raised, more requests succeed on another replica when App 2 is down\.$/);
  assert.ok(await statement.evaluate((text) => parseFloat(getComputedStyle(text).fontSize) >= 16));
  await shows(page.locator("[data-metric=availability]"), /→ 100/);
  await shows(page.locator(".f-callout"), /App 2 is down/);
  await page.locator(".f-callout").waitFor({ state: "hidden" });
}

/** The statement after a move, and the number of workers that the move has started, on a machine with so many cores. */
async function moveWithCores(world, cores) {
  const page = await world.fresh();
  await page.addInitScript((value) => Object.defineProperty(navigator, "hardwareConcurrency", { value }), cores);
  await page.goto(world.address("?lab=start&rate=20/s&intro=0"));
  await settled(page);
  const workerCount = page.workers().length;
  await afterRun(page, () => slider(page, "rate").press("PageUp"));
  const text = await page.locator(".simple .because:not(.is-pending)").innerText();
  // The start of the helpers does not delay the statement.
  while (page.workers().length < workerCount + cores - 3) await page.waitForTimeout(50);
  return { text, startedWorkers: page.workers().length - workerCount };
}

export const tests = {
  "each spare core gets a helper, and the statement stays the same": async (world) => {
    firefoxCannot("list workers");
    const alone = await moveWithCores(world, 2);
    assert.equal(alone.startedWorkers, 0);
    assert.deepEqual(await moveWithCores(world, 6), { text: alone.text, startedWorkers: 3 });
  },

  "a statement brings its number to the stage, and no callout repeats it": statementMatchesScreen,
  "no step's text is cut on a phone (one lab; all with --full)": Object.assign(everyStepIsWhole, FULL ? { minutes: 30 } : {}),
};
