// Downloads on a cold link, and the progress bar.

import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { SITE } from "../harness.mjs";
import { CONTROL, LAB, afterRun, settled, slider } from "../page.mjs";

/** @typedef {import("../harness.mjs").World} World */

const MAIN = readdirSync(SITE).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));

/**
 * Holds back the main binary, then checks that the bar goes from zero to its size and disappears.
 * @param {World} world
 * @param {string} link
 */
async function showsProgress(world, link) {
  const page = await world.fresh();
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
  await page.goto(world.address(link), { waitUntil: "commit" });
  const bar = page.getByRole("progressbar", { name: "Loading the simulator" });
  await bar.and(page.locator('[value="0"]')).waitFor();
  const element = await bar.elementHandle();
  const bytes = statSync(path.join(SITE, MAIN)).size;
  assert.equal(await element.evaluate(({ max }) => max), bytes);
  assert.equal(await element.evaluate((own) => getComputedStyle(own).position), "fixed", "the bar takes no space in the layout");
  release();
  await settled(page);
  assert.equal(await element.evaluate(({ value }) => value), bytes);
  await bar.waitFor({ state: "detached" });
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "sliders work with the main binary alone": async (world) => {
    const page = await world.fresh();
    const requested = [];
    page.context().on("request", (request) => requested.push(path.basename(new URL(request.url()).pathname)));
    await page.goto(world.address(`?lab=${LAB}`));
    await settled(page);
    await afterRun(page, () => slider(page, CONTROL.name).press("ArrowRight"));
    assert.deepEqual(requested.filter((name) => name.endsWith(".wasm")), [MAIN]);
    assert.deepEqual(requested.filter((name) => name.startsWith("netsplit-tools") || name === "labs.json"), []);
  },

  "only the second binary holds the fix search": async () => {
    const tools = readdirSync(SITE).find((name) => /^netsplit-tools-\w+_bg\.wasm$/.test(name));
    const binaries = [MAIN, tools].map((name) => readFileSync(path.join(SITE, name)));
    // A cure's name, a cure's sentence, a lint rule and the result of a trial.
    for (const text of ["Replicate before acknowledging", "coalesce concurrent misses", "fragile-liveness", "lasts three times as long"]) {
      assert.deepEqual(binaries.map((binary) => binary.includes(text)), [false, true], text);
    }
  },

  "the page shows download progress": (world) => showsProgress(world, ""),

  "an embed shows download progress": (world) => showsProgress(world, `?lab=${LAB}&embed=1`),
};
