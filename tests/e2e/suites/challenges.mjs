// Finding, solving, sharing and writing a challenge.

import assert from "node:assert/strict";
import { afterRun, button, dialog, openGallery, node, settled, shared, shows, slider, typed, violations } from "../page.mjs";
import { replaceText, text } from "../workspace.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** @type {(page: Page, grade: string) => Promise<void>} */
async function expectGrade(page, grade) {
  const panel = page.locator("netsplit-challenge:is([data-grade=passed], [data-grade=failed], [data-grade=refused])");
  assert.equal(await panel.getAttribute("data-grade"), grade, await panel.innerText());
}

/** @type {(page: Page, grade: string) => Promise<void>} */
async function check(page, grade) {
  await button(page, "Check solution").click();
  await expectGrade(page, grade);
}

/** @type {(page: Page, name: string, value: string) => Promise<void>} */
async function enter(page, name, value) {
  await typed(page, name).fill(value);
  await afterRun(page, () => page.keyboard.press("Enter"));
}

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
export const tests = {
  "the gallery's search finds a challenge, and keeps what was typed": async (world) => {
    const page = await world.open();
    await openGallery(page);
    const search = dialog(page).getByRole("searchbox");
    await search.fill("Retry Storm");
    await dialog(page).locator('a[href*="lab=challenge-retry-storm"]').waitFor();
    assert.equal(await search.inputValue(), "Retry Storm");
  },

  "a phone keeps the goals in sight beside the last slider": async (world) => {
    const page = await world.open("?lab=challenge-retry-storm", { viewport: { width: 390, height: 640 } });
    const goals = page.getByRole("list", { name: "Goals" });
    await goals.waitFor();
    await page.locator(".c-controls input[type=range]").last().scrollIntoViewIfNeeded();
    assert.equal((await goals.boundingBox())?.y, 0);
  },

  "a goal shows its value, which follows the controls and moves nothing": async (world) => {
    const page = await world.open("?lab=challenge-retry-storm", { viewport: { width: 390, height: 844 } });
    const goals = page.getByRole("list", { name: "Goals" });
    const cost = goals.locator('data[value^="cost"]');
    await shows(cost, "$100");
    const before = await goals.boundingBox();
    await page.locator('.c-controls [data-control="replicas"] input[type=range]').press("ArrowRight");
    await shows(cost.and(page.locator(".no")), "$150");
    assert.equal((await goals.boundingBox())?.height, before?.height);
  },

  "a challenge is found, solved, remembered and graded again from its link": async (world) => {
    const page = await world.open();
    await openGallery(page);
    await afterRun(page, () => dialog(page).getByRole("link", { name: "Keep a majority" }).click());
    assert.ok(await slider(page, "global.load").isDisabled());
    await check(page, "failed");
    await button(page, "Hint 1 of 3").click();
    assert.equal(await page.locator(".hints li").count(), 1);
    assert.deepEqual(await violations(page), []);
    await enter(page, "replicas", "5");
    await enter(page, "timeout", "200ms");
    await page.waitForURL(/200ms/);
    await page.reload();
    await expectGrade(page, "passed");
    await shows(page.getByRole("row", { name: /Availability/ }), /✕ [\d.]+ %\s*✓ [\d.]+ %/);
    assert.deepEqual(await violations(page), []);
    const columns = await page.locator(".result").evaluate((result) => getComputedStyle(result).gridTemplateColumns);
    assert.ok(columns.split(" ").length <= 2, "an extra column squeezes the explanation");
    const link = await page.getByLabel("Link to this solution").inputValue();
    await page.getByRole("link", { name: "Next challenge" }).click();
    await shows(page.locator(".challenge h1"), "old leader");
    await page.getByRole("link", { name: "Keep a majority, solved" }).waitFor();
    await page.goto(link);
    await expectGrade(page, "passed");
    await enter(page, "replicas", "4");
    await page.locator("[data-grade=ungraded]").waitFor();
  },

  "a challenge offers only the moves that it allows, and a phone shows all its goals": async (world) => {
    const page = await world.open("?lab=challenge-region-outage");
    await node(page, "db").click({ position: { x: 20, y: 12 } });
    await page.locator("button:disabled", { hasText: "west/a" }).waitFor();
    assert.equal(await page.getByLabel("Connect to").or(button(page, "Add zone")).count(), 0);
    await afterRun(page, () => button(page, /^north\/a$/).click());
    await page.getByText("Rules", { exact: true }).click();
    await shows(page.locator("netsplit-challenge details"), "Database: replication replicas, at least 2");
    const phone = await world.open("?lab=challenge-black-friday", { viewport: { width: 390, height: 844 } });
    await phone.locator(".goals li").nth(4).waitFor();
    const goals = await phone.locator(".goals").boundingBox();
    assert.ok(goals && goals.y + goals.height <= 844);
  },

  "the gallery opens on its pictures, shows progress and loads no wasm": async (world) => {
    world.moves = true;
    const page = await world.open();
    await page.evaluate(() => localStorage.setItem("netsplit.completed", "retry-jitter bulkhead"));
    const gallery = await page.context().newPage();
    /** @type {string[]} */
    const urls = [];
    gallery.on("request", (request) => urls.push(request.url()));
    await gallery.goto(new URL("labs/", world.address()).href);
    await shows(gallery.locator(".progress").first(), "2 of 8 done");
    const [paths, featured] = await Promise.all([".paths", ".featured"].map((part) => gallery.locator(part).boundingBox()));
    assert.ok(paths && featured && featured.y < paths.y);
    const widths = await gallery.$$eval(".featured img", (all) => all.map((one) => /** @type {HTMLImageElement} */ (one).naturalWidth));
    assert.deepEqual(widths.map(Boolean), [true, true, true, true]);
    assert.deepEqual(urls.filter((url) => url.endsWith(".wasm")), []);
  },

  "the workspace refuses a challenge's shortcuts, and an edited copy opens locked": async (world) => {
    const page = await world.open("?lab=challenge-dual-write");
    await node(page, "orders").click({ position: { x: 20, y: 12 } });
    assert.ok(await button(page, /^duplicate$/i).isDisabled());
    await page.getByLabel("Connect to").selectOption("shipping");
    await shows(page.locator(".messages"), "this challenge does not allow");
    await page.getByText("Rules", { exact: true }).click();
    await button(page, "Edit a copy").click();
    await shows(page.locator("netsplit-challenge"), "You are editing");
    await settled(page);
    const lighter = (await text(page)).replace("60/s", "5/s");
    await afterRun(page, () => replaceText(page, lighter));
    await check(page, "failed");
    const code = await page.locator(".challenge .code").innerText();
    const student = await world.open(await shared(page));
    await expectGrade(student, "failed");
    assert.equal(await student.locator(".challenge .code").innerText(), code);
    assert.ok(await slider(student, "global.load").isDisabled());
  },
};
