// Two designs under one slider.

/** @import { Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { execute } from "../generators/recipes.mjs";
import { PATIENCE } from "../harness.mjs";
import { afterRun, button, panel, settled, shared, slider, timeline, typed, violations } from "../page.mjs";

/** The factor from each displayed unit to the CLI's. */
const UNITS = new Map([["%", 0.01], ["ms", 0.001], ["µs", 0.000_001]]);

/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const side = (page, name) => page.getByRole("region", { name, exact: true });

/** @type {(page: Page, name: string) => Promise<string[][]>} */
const numbers = (page, name) =>
  side(page, name).locator("[data-metric]").evaluateAll((tiles) => tiles.map((tile) => [tile.dataset.metric ?? "", tile.querySelector("b")?.textContent ?? ""]));

/** @param {Page} page */
async function compare(page) {
  await button(page, "Compare").click();
  await page.locator(".c-design svg.p-scene").nth(1).waitFor();
  await settled(page);
}

/**
 * Asserts that a displayed number is the CLI's value, rounded.
 * @param {string} text
 * @param {number | undefined} value
 */
function assertRounds(text, value) {
  if (value === undefined) return assert.equal(text, "does not apply");
  const [, number, decimals = "", unit] = text.replaceAll(",", "").match(/(\d+(?:\.(\d+))?)\s*(\S*)$/) ?? assert.fail(text);
  const error = Math.abs(value / (UNITS.get(unit) ?? 1) - Number(number));
  return assert.ok(error <= 0.5001 * 10 ** -decimals.length, `${text} is not ${value}`);
}

/**
 * Opens a lab's comparison with one click, drags a shared slider, and checks the shared screen against the CLI.
 * @param {string} lab
 * @param {string} control
 * @param {Record<string, string>} sides The setting of each side, by its name.
 * @param {RegExp} statement
 */
const comparison = (lab, control, sides, statement) => async (/** @type {World} */ world) => {
  const page = await world.open(`?lab=${lab}`);
  await compare(page);
  await page.locator(".because", { hasText: statement }).waitFor({ timeout: PATIENCE });
  const box = (await slider(page, control).boundingBox()) ?? assert.fail("the slider is hidden");
  await afterRun(page, async () => {
    await page.mouse.move(box.x + 0.5 * box.width, box.y + box.height - 10);
    await page.mouse.down();
    await page.mouse.move(box.x + 0.4 * box.width, box.y + box.height - 10, { steps: 2 });
    await page.mouse.up();
  });
  const link = await shared(page);
  const dragged = `${control}=${await typed(page, control).inputValue()}`;
  const sent = await Promise.all(Object.keys(sides).map((name) => numbers(page, name)));
  await page.goto(link);
  await settled(page);
  for (const [index, [name, setting]] of Object.entries(sides).entries()) {
    assert.deepEqual(await numbers(page, name), sent[index]);
    assert.ok(sent[index].length >= 2);
    const run = execute(tmpdir(), "netsplit", "run", lab, "--set", setting, "--set", dragged, "--no-diagnosis", "--json");
    const { summary } = JSON.parse(await run.catch((error) => error.stdout));
    for (const [id, text] of sent[index]) assertRounds(text, summary[id]);
  }
};

/**
 * Makes Yew yield after each frame until the next is due, as on a slow machine, clicks Compare, and counts the frames until the page requests the designs.
 * @param {Element} track
 * @returns {Promise<number>}
 */
const slowFramesBeforeRequest = (track) =>
  new Promise((resolve) => {
    const write = track.setAttribute.bind(track);
    const schedule = setTimeout;
    Object.assign(window, { setTimeout: (/** @type {() => void} */ task, delay = 0) => schedule(task, delay || 100) });
    let frames = -8;
    track.setAttribute = (name, value) => {
      write(name, value);
      if (name !== "aria-valuenow") return;
      const until = performance.now() + 20;
      while (performance.now() < until) write(name, value);
      frames += 1;
      if (frames === 0) queueMicrotask(() => document.querySelector(".top .compare")?.dispatchEvent(new MouseEvent("click", { bubbles: true })));
    };
    new MutationObserver(() => {
      if (frames < 0) return;
      track.setAttribute = write;
      Object.assign(window, { setTimeout: schedule });
      resolve(frames);
    }).observe(document.documentElement, { attributeFilter: ["data-reading"] });
  });

export const tests = {
  "a race of CP and AP has the CLI's numbers": comparison(
    "cap",
    "lasts",
    { "CP: majority quorums": "store=asks a majority", "AP: any one replica": "store=answers with what it has" },
    /^AP.* availability.* CP.* linearizability/,
  ),
  "a race with and without a breaker has the CLI's numbers": comparison(
    "circuit-breaker",
    "slow",
    { "Circuit breaker": "breaker=true", "No circuit breaker": "breaker=false" },
    /^Circuit breaker wins on availability/,
  ),
  "a race of two read quorums has the CLI's numbers": comparison("quorum", "latency", { "R = 2": "r=2", "R = 3": "r=3" }, /^R = 3 wins on stale reads.* R = 2 .*latency/),
  "a race of 2PC and a saga has the CLI's numbers": comparison(
    "two-phase-commit",
    "down",
    { "2PC": "protocol=two-phase commit", Saga: "protocol=saga" },
    /Saga .* money in transit/,
  ),

  "slow frames of playback do not hold up a race": async (/** @type {World} */ world) => {
    world.moves = true;
    const page = await world.open("?lab=start&attempts=2");
    await page.locator(".because:not(.is-pending)", { hasText: /\w/ }).waitFor();
    const frames = await timeline(page).evaluate(slowFramesBeforeRequest);
    assert.ok(frames <= 1, `the request waited for ${frames} frames`);
    await page.waitForURL((url) => url.searchParams.has("baseline"));
  },

  "a step shows its race beside its answer, and Next closes it": async (/** @type {World} */ world) => {
    const page = await world.open("?lab=load-balancing&step=3");
    await page.locator(".c-design svg.p-scene").nth(1).waitFor();
    await page.locator(".c-trade-off .is-answer").waitFor();
    assert.deepEqual(await violations(page), []);
    await page.locator("[data-go=next]").click();
    await page.locator(".c-race").waitFor({ state: "detached" });
  },

  "the side that does not control playback draws its lost writes too": async (/** @type {World} */ world) => {
    const page = await world.open("?lab=leader-follower&step=2");
    await page.locator(".c-design .figure").nth(1).getByText("8 writes lost", { exact: true }).waitFor();
  },

  "both sides share the moment, a part's slider and a curve, and a name opens one side's settings": async (/** @type {World} */ world) => {
    world.prefetches = true;
    const page = await world.open("?lab=start&attempts=2&rate=50/s&controls=rate", { viewport: { width: 390, height: 667 } });
    await compare(page);
    const names = ["Attempts = 1", "Attempts = 2"];
    const pictures = await page.locator(".c-design svg.p-scene").allTextContents();
    await timeline(page).press("Home");
    await page.waitForFunction((old) => [...document.querySelectorAll(".c-design svg.p-scene")].every((svg, index) => svg.textContent !== old[index]), pictures);

    await side(page, names[0]).locator('[data-part^="db"]').first().press("Enter");
    await settled(page);
    await afterRun(page, () => page.locator(".fault-menu [type=range]").first().press("PageUp"));
    await page.keyboard.press("Escape");
    for (const name of names) await side(page, name).locator("svg text", { hasText: /^\+\d/ }).first().waitFor();

    await slider(page, "rate").focus();
    await page.locator('[data-control=rate] .c-rivals .c-line[d*="L"]').nth(1).waitFor({ state: "attached" });
    for (const tile of await page.locator(".c-number").all()) {
      const box = await tile.boundingBox();
      assert.ok(box && box.y >= 0 && box.y + box.height <= 667, "the numbers stay in sight of the slider");
    }

    await page.setViewportSize({ width: 1440, height: 900 });
    await button(side(page, names[1]), names[1]).click();
    await panel(page).getByRole("button", { name: names[1], pressed: true }).waitFor();
    await afterRun(page, () => slider(panel(page), "attempts").press("ArrowRight"));
    await button(page, "Swap sides").click();
    await page.locator(".c-design:first-child", { hasText: "Attempts = 3" }).waitFor();
    await side(page, names[0]).waitFor();
    assert.deepEqual(await violations(page), []);
    await button(page, "Stop comparing").click();
    await page.waitForURL((url) => url.searchParams.get("attempts") === "3" && !url.searchParams.has("baseline"));
  },
};
