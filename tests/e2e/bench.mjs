// Measures the page in the browser: `node bench.mjs [lab ...]`, a Markdown table on standard output.

import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { PREFIX, SITE, World, launch, serve } from "./harness.mjs";
import { BUTTON, button, drag, edit, editing, labs, sentenceDelays, slider } from "./page.mjs";

/** How often a slider is moved, how often the page is opened, and how many pictures of a run that plays are timed. */
const MOVES = 30;
const FAST_MOVES = 90;
const OPENINGS = 5;
const FRAMES = 240;

/** Milliseconds between the first picture of a lab and the first move: whoever moves a slider has read what it does. */
const PAUSE = 2500;

const milliseconds = (value) => `${value.toFixed(value < 10 ? 1 : 0)} ms`;

function quantile(values, share) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))];
}

/** From the start of the navigation to the first finished run on the screen: what was painted before it is gone. */
async function firstPicture(world) {
  const page = await world.fresh();
  await page.addInitScript(() => {
    new MutationObserver((_, observer) => {
      if (document.documentElement?.dataset.state !== "ready" || document.getElementById("shell")) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => (globalThis.shown = performance.now())));
    }).observe(document, { attributes: true, childList: true, subtree: true, attributeFilter: ["data-state"] });
  });
  await page.goto(world.address());
  await page.waitForFunction(() => globalThis.shown);
  const shown = await page.evaluate(() => globalThis.shown);
  await page.context().close();
  return shown;
}

/** What opening the page loads, raw and compressed. */
async function weight(world) {
  const page = await world.fresh();
  const files = new Set();
  page.on("request", (request) => files.add(new URL(request.url()).pathname));
  await page.goto(world.address());
  await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
  await page.context().close();
  const bodies = [...files].filter((file) => file.startsWith(PREFIX)).map((file) => {
    return readFileSync(path.join(SITE, file.slice(PREFIX.length) || "index.html"));
  });
  const sum = (sizes) => sizes.reduce((total, size) => total + size, 0);
  return { raw: sum(bodies.map((body) => body.length)), gzip: sum(bodies.map((body) => gzipSync(body, { level: 9 }).length)) };
}

/** How long one picture takes while a run plays: from its start to the moment at which the page is free again. */
async function playing(world) {
  const page = await world.open("?lab=start&t=0s");
  await button(page, BUTTON.play).click();
  const times = await page.evaluate(watchFrames, FRAMES);
  await page.context().close();
  return times;
}

function watchFrames(count) {
  const { port1, port2 } = new MessageChannel();
  const times = [];
  return new Promise((resolve) => {
    const turn = (start) => {
      // A message is heard after the picture is made.
      port1.onmessage = () => {
        times.push(performance.now() - start);
        if (times.length < count) requestAnimationFrame(turn);
        else resolve(times);
      };
      port2.postMessage(null);
    };
    requestAnimationFrame(turn);
  });
}

/** Moves a slider down by one position in each animation frame, from its maximum, without waiting. Counts what is drawn meanwhile. */
async function fastDrag(slider, moves) {
  const write = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set;
  const { dataset } = document.documentElement;
  const [pictures, results] = [new Set(), new Set()];
  let [numbers, shown] = [0, ""];
  const start = performance.now();
  for (let move = 0; move < moves; move += 1) {
    // It turns round at each end.
    const last = Number(slider.max);
    write.call(slider, Math.abs(last - (move % (2 * last))));
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    await new Promise(requestAnimationFrame);
    pictures.add(dataset.picture ?? dataset.run);
    results.add(dataset.run);
    const now = [...document.querySelectorAll("[data-metric] .v")].map((one) => one.textContent).join();
    [numbers, shown] = [numbers + Number(now !== shown), now];
  }
  return [pictures.size, numbers, results.size].map((drawn) => ((1000 * (drawn - 1)) / (performance.now() - start)).toFixed(0)).join(", ");
}

const percentiles = (times) => [0.5, 0.95].map((share) => milliseconds(quantile(times, share))).join(", ");

/** The median and the 95th percentile of something that is done on a page. */
async function timed(page, act) {
  await delay(PAUSE);
  const times = await act(page);
  await page.context().close();
  return percentiles(times);
}

/** The name of the lab's latency slider, which every build shows, or else of the first that it defines. */
async function firstLabSlider(page, lab) {
  const { controls } = JSON.parse(readFileSync(path.join(SITE, "labs", `${lab}.json`), "utf8"));
  for (const name of ["global.latency", ...[controls.filter((one) => one.replaces === "latency"), controls].flat().map((one) => one.name)]) if (await slider(page, name).count()) return name;
  throw new Error(`the lab ${lab} has no slider`);
}

/** One row of a lab: adjacent moves around its own value, jumps over all values, and a fast drag on a page that has just opened. */
async function measureLab(world, lab) {
  const page = await world.open(`?lab=${lab}&intro=0`);
  const name = await firstLabSlider(page, lab);
  await delay(PAUSE);
  const drags = [await drag(page, name, MOVES, 0.1), await drag(page, name, MOVES, 1)];
  await page.context().close();
  const cells = drags.flatMap((moves) => ["picture", "numbers", "complete"].map((stage) => percentiles(moves.map((move) => move[stage]))));
  const cold = await world.open(`?lab=${lab}&intro=0`);
  const rates = await slider(cold, name).evaluate(fastDrag, FAST_MOVES);
  await cold.context().close();
  const explaining = await world.open(`?lab=${lab}&intro=0`);
  const delays = await slider(explaining, name).evaluate(sentenceDelays);
  await explaining.context().close();
  return `| ${[lab, name, ...cells, rates, delays.length ? percentiles(delays) : "none"].join(" | ")} |`;
}

async function main() {
  const site = await serve();
  const browser = await launch();
  const world = new World(browser, site);
  const openings = [];
  for (let round = 0; round < OPENINGS; round += 1) openings.push(await firstPicture(world));
  const { raw, gzip } = await weight(world);
  console.log(`| page | |\n|---|---|`);
  console.log(`| first picture, median of ${OPENINGS} | ${milliseconds(quantile(openings, 0.5))} |`);
  const frames = await playing(world);
  console.log(`| a picture while playing, p50 and p95 of ${FRAMES} | ${percentiles(frames)} |`);
  console.log(`| edit to picture at 60 nodes, p50 and p95 | ${await timed(await editing(world, 60), (page) => edit(page, MOVES))} |`);
  console.log(`| first page, raw | ${(raw / 1024).toFixed(0)} KB |\n| first page, gzip | ${(gzip / 1024).toFixed(0)} KB |`);
  const stages = ["adjacent moves", "jumps"].flatMap((moves) => [`${moves}: first picture, p50 and p95`, `${moves}: numbers`, `${moves}: complete result`]);
  const columns = ["lab", "slider", ...stages, "fast drag: pictures, numbers and results per second", "sentence of a clear effect"];
  console.log(`\n| ${columns.join(" | ")} |\n|${"---|".repeat(columns.length)}`);
  const named = process.argv.slice(2);
  for (const lab of named.length ? named : await labs(await world.open())) console.log(await measureLab(world, lab));
  await world.close();
  await browser.close();
  site.close();
}

await main().catch((error) => {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
});
