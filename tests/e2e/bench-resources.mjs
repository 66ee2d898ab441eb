// Measures CPU use, memory and the speed of WebKit, on Linux: `node bench-resources.mjs [playback] [gallery] [blocks] [webkit]`.

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { PATIENCE, PREFIX, launch, serve } from "./harness.mjs";
import { sentenceDelays, settled, workerCounters } from "./page.mjs";
import { block, inside, lab, resultOf, started } from "./post.mjs";
import { launchWebKit } from "./webkit/browser.mjs";

/** @typedef {import("playwright-core").Page} Page */

const LABS = ["start", "raft-election", "quorum"];
const RACE = "lab: start\ncompare: { Once: {}, Twice: { attempts: 2 } }";
const BLOCKS = [RACE, ...[...LABS, "saga-orchestration", "circuit-breaker", "retry-jitter"].map((id) => `lab: ${id}`), RACE];

const site = await serve();
const home = site.origin + PREFIX;

/** @type {(name: string, value: string) => void} */
const row = (name, value) => console.log(`| ${name} | ${value} |`);

/**
 * Sums a quantity over all processes of the browser.
 * @param {Page} page
 * @param {(process: { id: number, cpuTime: number }) => number} quantity
 */
async function total(page, quantity) {
  const session = await page.context().browser().newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  return processInfo.reduce((sum, process) => sum + quantity(process), 0);
}

/** @type {(page: Page, seconds: number) => Promise<string>} */
async function cpuUse(page, seconds) {
  const before = await total(page, ({ cpuTime }) => cpuTime);
  await delay(1000 * seconds);
  return `${((100 * ((await total(page, ({ cpuTime }) => cpuTime)) - before)) / seconds).toFixed(0)} % of a core`;
}

/**
 * Runs in the page. A busy machine drops frames, which also lowers the CPU use.
 * @param {Element} timeline
 * @param {number} seconds
 */
async function frameRate(timeline, seconds) {
  let frames = 0;
  new MutationObserver(() => frames++).observe(timeline, { attributeFilter: ["aria-valuenow"] });
  await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
  return Math.round(frames / seconds);
}

/** @param {Page} page */
const megabytes = (page) => total(page, ({ id }) => Number(/Pss_Anon: +(\d+)/.exec(readFileSync(`/proc/${id}/smaps_rollup`, "utf8"))[1]) / 1000);

/** @type {Record<string, (page: Page) => Promise<void>>} */
const PARTS = {
  async playback(page) {
    for (const id of LABS) {
      await page.goto(`${home}?lab=${id}&intro=0`);
      await settled(page);
      await workerCounters(page);
      await delay(3000);
      const [cpu, rate] = await Promise.all([cpuUse(page, 8), page.locator("[data-timeline]").evaluate(frameRate, 8)]);
      row(`playing ${id}`, `${cpu}, ${rate} frames a second`);
    }
  },

  async gallery(page) {
    await page.goto(`${home}labs/`);
    await page.locator("netsplit-poster").first().evaluate((poster) => poster.scrollIntoView());
    await delay(3000);
    row("the gallery", await cpuUse(page, 15));
  },

  async blocks(page) {
    await page.emulateMedia({ reducedMotion: "reduce" });
    const before = await megabytes(page);
    const body = `<!doctype html><script src="${home}runtime/embed.js"></script>${BLOCKS.map((text) => block(text)).join("")}<p style="margin-top:5000px">End</p>`;
    await page.route(`${home}post`, (route) => route.fulfill({ contentType: "text/html", body }), { times: 1 });
    await page.goto(`${home}post`);
    for (const index of BLOCKS.keys()) {
      await started(lab(page, index));
      await resultOf(page, () => inside(lab(page, index)).locator("[data-control] [type=range]").last().press("ArrowRight"));
    }
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    await delay(15_000);
    row(`${BLOCKS.length} blocks out of sight, after a move in each`, `${page.workers().length} workers, ${((await megabytes(page)) - before).toFixed(0)} MB`);
  },

  async webkit(page) {
    const { driver, close } = await launchWebKit();
    const css = "html[data-state=ready] [data-control$=latency] [type=range]";
    const median = (times) => times.toSorted((a, b) => a - b)[times.length >> 1];
    for (const id of LABS) {
      await page.goto(`${home}?lab=${id}&intro=0`);
      const chromium = median(await page.locator(css).first().evaluate(sentenceDelays));
      await page.goto("about:blank");
      await driver.get(`${home}?lab=${id}&intro=0`);
      const webkit = median(await driver.executeScript(sentenceDelays, await driver.findElement({ css })));
      await driver.get("about:blank");
      row(`move to sentence in ${id}, median`, `Chromium ${Math.round(chromium)} ms, WebKit ${Math.round(webkit)} ms, ratio ${(webkit / chromium).toFixed(1)}`);
    }
    close();
  },
};

console.log("| resources | |\n|---|---|");
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS)) {
  if (!Object.hasOwn(PARTS, name)) throw new Error(`expected one of ${Object.keys(PARTS).join(", ")}, found ${name}`);
  const browser = await launch();
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  page.setDefaultTimeout(PATIENCE);
  await PARTS[name](page);
  await browser.close();
}
site.close();
