// Answers of many runs: two designs compared beyond chance, and a control over its range.

import assert from "node:assert/strict";
import { PATIENCE } from "../harness.mjs";
import { BUTTON, CONTROL, LAB, afterRun, analyse, button, detail, explore, fromMap, slider, typed, violations } from "../page.mjs";

const PHONE = { viewport: { width: 390, height: 844 } };

const card = (page) => page.locator(".study");
const within = (page, name) => card(page).getByRole("button", { name, exact: true });

/** A check or a sweep has ended: then it can be asked for again. */
const ended = (page) => within(page, "Run again").waitFor({ timeout: 2 * PATIENCE });

const compared = (page, metric) => page.locator(`[data-compared="${metric}"]`);
const values = (page) => page.locator("[data-value]");

/** Types a value as a person would. */
const type = (page, value) =>
  afterRun(page, async () => {
    await explore(page);
    await typed(page, CONTROL.name).fill(value);
    await page.keyboard.press("Enter");
  });

export const tests = {
  "two designs are compared on 30 seeds": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await type(page, CONTROL.low);
    await button(page, "Compare").click();
    await page.locator(".c-design").nth(1).waitFor();
    await analyse(page, "Check 30 seeds");
    await ended(page);
    await card(page).getByText("30 seeds", { exact: true }).waitFor();
    const words = await card(page).locator(".better, .worse, .chance").allInnerTexts();
    assert.ok(words.some((word) => /better|worse/.test(word)), `one process does worse than several: ${words}`);
    assert.equal(await compared(page, "offered").locator(".chance").innerText(), "same", "both have the same luck");
    assert.match(await card(page).getByLabel("CLI command", { exact: true }).inputValue(), /^netsplit compare '\?lab=/);
    assert.deepEqual(await violations(page), []);
    await type(page, CONTROL.high);
    await card(page).getByText("These results are for the earlier design").waitFor();
    await within(page, "Close").click();
    assert.equal(await card(page).count(), 0);
  },

  "a check is made and cancelled by the keyboard": async (world) => {
    const page = await world.open(`?lab=${LAB}`, PHONE);
    await analyse(page, "Check 30 seeds", (target) => target.press("Enter"));
    await within(page, "Cancel").waitFor();
    assert.ok(await card(page).evaluate((card) => card === document.activeElement), "the answer has the focus");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await card(page).getByText(/^Cancelled after \d+ of 30 runs/).waitFor();
    await page.keyboard.press("Enter");
    await ended(page);
    await card(page).getByText("Finished 30 runs.").waitFor();
    assert.deepEqual(await violations(page), []);
  },

  "a study of truncated runs is inconclusive, and has no means": async (world) => {
    const page = await world.open(`?lab=${LAB}&workload.users.rate=1000000/s`);
    await analyse(page, "Check 30 seeds");
    await card(page).getByRole("alert").getByText(/^Some results are inconclusive because runs were truncated/).waitFor();
    await card(page).locator("[data-judged] td", { hasText: "inconclusive" }).first().waitFor();
    assert.equal(await compared(page, "availability").count(), 0);
  },

  "a sweep shows where an objective tips, and sets its control": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await analyse(page, "Sweep a control");
    await ended(page);
    await card(page).getByText(/^On average, .+ passes at /).first().waitFor();
    assert.deepEqual(await violations(page), []);
    await explore(page);
    const last = values(page).last();
    const chosen = await last.getAttribute("data-value");
    const name = await card(page).getByLabel("Control", { exact: true }).inputValue();
    await afterRun(page, () => last.click());
    assert.equal(await typed(page, name).inputValue(), chosen);
    assert.equal(await last.getAttribute("aria-pressed"), "true");
    assert.equal(await card(page).getByText("earlier design").count(), 0, "only the control has moved");
    await last.focus();
    await page.keyboard.press("ArrowLeft");
    await afterRun(page, () => page.keyboard.press("Enter"));
    assert.notEqual(await typed(page, name).inputValue(), chosen);
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.equal(await slider(page, name).getAttribute("aria-valuetext"), chosen);
  },

  "a sweep runs again for another metric": async (world) => {
    const page = await world.open(`?lab=${LAB}&rate=200/s`);
    await analyse(page, "Sweep a control");
    await ended(page);
    const finished = await card(page).locator(".says").innerText();
    await card(page).getByLabel("Metric").selectOption("offered");
    await within(page, "Cancel").waitFor();
    await ended(page);
    assert.equal(await card(page).locator(".says").innerText(), finished);
    assert.match(await card(page).getByLabel("CLI command", { exact: true }).inputValue(), /--metric 'offered'/);
  },

  "a study says that it is loading, and recovers from a failed download": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    const requested = new Promise((resolve) => page.route("**/netsplit-tools-*.wasm", resolve, { times: 1 }));
    await analyse(page, "Check 30 seeds");
    await card(page).getByText("Loading the analysis tools").waitFor();
    await (await requested).abort();
    await card(page).getByText("the analysis tools could not be downloaded").waitFor();
    await within(page, "Run again").click();
    await card(page).getByText("Finished 30 runs.").waitFor({ timeout: 2 * PATIENCE });
    world.complaints = world.complaints.filter((complaint) => !complaint.includes("ERR_FAILED"));
  },

  "a sweep has another range and more seeds": async (world) => {
    const page = await world.open(`?lab=${LAB}&rate=200/s`);
    await analyse(page, "Sweep a control");
    await card(page).getByLabel("Control", { exact: true }).selectOption("rate");
    const from = card(page).getByLabel("from");
    await from.fill("5 parsecs");
    await from.press("Enter");
    await card(page).getByRole("alert").waitFor();
    await from.fill("100/s");
    await from.press("Enter");
    await card(page).getByLabel("Seeds").selectOption("30");
    await card(page).getByText("Each point shows the mean of 30 runs").waitFor();
    assert.equal(await values(page).first().getAttribute("data-value"), "100/s");
    assert.match(await card(page).getByLabel("CLI command", { exact: true }).inputValue(), /--seeds 30$/);
  },

  "two controls make a map, and a cell sets both": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await analyse(page, "Sweep a control");
    await card(page).getByLabel("Second control").selectOption({ index: 1 });
    await ended(page);
    assert.deepEqual(await violations(page), []);
    await explore(page);
    const last = values(page).last();
    const chosen = (await last.getAttribute("data-value")).split("|");
    const names = [await card(page).getByLabel("X axis").inputValue(), await card(page).getByLabel("Y axis").inputValue()];
    await afterRun(page, () => last.click());
    assert.deepEqual([await typed(page, names[0]).inputValue(), await typed(page, names[1]).inputValue()], chosen);
    assert.equal(await card(page).getByText("earlier design").count(), 0, "only the controls have moved");
  },

  "a failure is found, made small, and opens at its evidence": async (world) => {
    const page = await world.open("?lab=start");
    await fromMap(page, "Try random faults");
    const found = page.locator("[data-found]");
    await found.waitFor();
    await ended(page);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => found.getByRole("button", { name: "Open the failing run" }).click());
    // It is only asked of what is violated.
    await analyse(page, "When was failure inevitable?");
    await card(page).getByText(/^(The failure (was determined between|does not depend on the seed|became more likely over time)|No single moment determined)/).waitFor();
    await values(page).first().focus();
    await page.keyboard.press("Enter");
    await detail(page, "Log").waitFor();
  },
};
