// Runs the suites: `node run.mjs [part of a name]`. Each suite exports `tests`, functions by name.

import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { FULL, PATIENCE, RESULTS, Skipped, World, launch, serve } from "./harness.mjs";
import { status } from "./page.mjs";
import { WarmProfile } from "./warm.mjs";

/** No test may take longer; those that visit every lab say how long they need by a `minutes` of their own. */
const LIMIT = 3 * PATIENCE;

/** Tests at once: each waits for its browser most of the time. In Firefox only one window has the focus. */
const LANES = process.env.FIREFOX ? 1 : 2;

/** Prefetching simulates for seconds after each page load. Without `--full`, it is on only in the journeys and these suites, which drag sliders. */
const PREFETCHING = /^(memory|prefetch|system):/;

/** These suites measure a first visit or a whole process. With `--full` and in Firefox, every test starts cold. */
const COLD = FULL || process.env.FIREFOX ? /^/ : /^(frames|journeys|loading|memory|offline|visit):/;

/** The suites of a plain `cargo xtask test`. They run the page as shipped, with prefetching and motion. */
const JOURNEYS = /^(simple|controls|journeys|open|playground|time):/;

/** These suites use controls beyond the stage's, or compare all metrics, so their pages open with Explore. */
const EXPLORING = [
  "access", "autosave", "cheapest", "controls", "faults", "figure-faults", "hostile", "imports", "links", "loading", "memory", "open",
  "parameters", "pictures", "playground", "prefetch", "reader", "seeds", "steps", "system", "views", "watchdog", "why", "workspace",
];

/** The tier `smoke` has all of these suites, which guard stored work, and the first short test of each other suite. */
const STORAGE = /^(autosave|keep):/;

const { NETSPLIT_TIER: tier = "all" } = process.env;
const inTier = (name, isSmoke) => ({ all: true, journeys: JOURNEYS.test(name), smoke: isSmoke && !JOURNEYS.test(name), rest: !JOURNEYS.test(name), serve: name.startsWith("serve:") })[tier];

const only = process.argv[2]?.toLowerCase() ?? "";

async function collect() {
  const folder = new URL("./suites/", import.meta.url);
  const all = [];
  for (const file of readdirSync(folder).sort()) {
    const { tests } = await import(new URL(file, folder));
    const first = Object.values(tests).find((test) => !test.minutes);
    for (const [title, test] of Object.entries(tests)) {
      const name = `${file.replace(".mjs", "")}: ${title}`;
      all.push({ name, test, isSmoke: test === first || STORAGE.test(name) });
    }
  }
  return all.filter(({ name, isSmoke }) => (only ? name.toLowerCase().includes(only) : inTier(name, isSmoke)));
}

async function within(limit, work) {
  const end = new AbortController();
  const late = delay(limit, null, { signal: end.signal }).then(() => {
    throw new Error(`it was not done after ${limit / 1000} s`);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    end.abort();
    late.catch(() => {});
  }
}

async function attempt({ name, test }, browser, site, warm) {
  const world = new World(browser, site);
  world.moves = JOURNEYS.test(name);
  world.prefetches = FULL || JOURNEYS.test(name) || PREFETCHING.test(name);
  world.explores = EXPLORING.includes(name.split(":")[0]);
  if (!COLD.test(name)) world.warm = warm;
  const start = performance.now();
  try {
    await within(test.minutes ? test.minutes * PATIENCE : LIMIT, test(world));
    if (world.complaints.length) throw new Error(world.complaints.join("\n"));
    console.log(`ok      ${name} (${((performance.now() - start) / 1000).toFixed(1)} s)`);
    return "passed";
  } catch (error) {
    if (error instanceof Skipped) {
      console.log(`skipped ${name}: ${error.message}`);
      return "skipped";
    }
    const pages = await within(5000, Promise.all(world.pages.map(status))).catch(() => ["a page is closed or does not respond"]);
    report(name, error, world, pages);
    await world.picture(name.replaceAll(/\W+/g, "-")).catch(() => {});
    return "failed";
  } finally {
    await world.close().catch(() => {});
  }
}

function report(name, error, { complaints, workerLog, pending }, pages) {
  const reasons = [error.message, ...complaints.filter((complaint) => !error.message.includes(complaint))];
  reasons.push(...(error.stack?.match(/e2e\/(suites\/\w+|page)\.mjs:\d+/g) ?? []).map((place) => `at ${place}`), ...pages);
  reasons.push(...workerLog.slice(-6), ...[...pending].slice(-6).map((request) => `unfinished: ${request.url().slice(0, 120)}`));
  console.log(`FAILED  ${name}`);
  console.log(stripVTControlCharacters(reasons.join("\n")).trim().replaceAll(/^/gm, "        "));
}

async function main() {
  if (tier === "all" || tier === "journeys") rmSync(RESULTS, { recursive: true, force: true });
  mkdirSync(RESULTS, { recursive: true });
  const tests = await collect();
  const site = await serve();
  const browser = await launch();
  const count = { passed: 0, failed: 0, skipped: 0 };
  // Long tests start first, so that no lane is left alone with one at the end.
  const waiting = tests.toSorted((one, other) => (other.test.minutes ?? 0) - (one.test.minutes ?? 0));
  const lane = async () => {
    const warm = new WarmProfile(browser, site);
    for (let test = waiting.shift(); test; test = waiting.shift()) {
      const outcome = await attempt(test, browser, site, warm);
      await (outcome === "failed" ? warm.discard() : warm.reset());
      count[outcome] += 1;
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  await browser.close();
  site.close();
  console.log(`\n${count.passed} passed, ${count.failed} failed, ${count.skipped} skipped`);
  // No test at all is a mistake in the name, not a success.
  process.exitCode = count.failed === 0 && count.passed > 0 ? 0 : 1;
}

await main().catch((error) => {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
});
