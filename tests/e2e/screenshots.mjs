// Retakes every picture of the manual and the README, from the site in `dist/` or `NETSPLIT_DIST`. Needs ImageMagick.
// `NETSPLIT_CLI` names a built `netsplit`; without it, Cargo builds one.

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { recordAnimation } from "./animation.mjs";
import { PREFIX, launch, serve } from "./harness.mjs";
import { BUTTON, afterRun, button, dialog, settled, slider } from "./page.mjs";
import { textBox, write } from "./workspace.mjs";

/** @typedef {import("playwright-core").Page} Page */

const DOCS = fileURLToPath(new URL("../../docs/", import.meta.url));
const README_DESIGN = `${DOCS}../static/examples/parcels.yaml`;
const CLI = process.env.NETSPLIT_CLI ? [process.env.NETSPLIT_CLI] : ["cargo", "run", "--quiet", "--"];

/** The tutorial's design, without and with its fix. */
const [BROKEN, FIXED] = [...readFileSync(`${DOCS}tutorial.md`, "utf8").matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);

/**
 * Runs `netsplit`, and returns its output.
 * @param {string[]} args
 * @param {string} [input]
 */
const netsplit = (args, input) => execFileSync(CLI[0], [...CLI.slice(1), ...args], { input, encoding: "utf8" });

/**
 * Saves a screenshot with a palette, which is about a third of the size.
 * @param {Page | import("playwright-core").Locator} subject
 * @param {string} name
 */
async function still(subject, name) {
  execFileSync("convert", ["png:-", "+dither", "-colors", "255", "-strip", `png8:${DOCS}images/${name}.png`], { input: await subject.screenshot() });
}

/**
 * Waits for the sentence of the last change, the sliders' curves, and the start of the outage in the next loop.
 * @param {Page} page
 */
async function explained(page) {
  await page.locator(".because:not(.is-idle, .is-pending)").waitFor();
  await page.mouse.move(0, 0);
  await page.waitForTimeout(5000);
  const crashed = page.locator(".figure").getByText("crashed", { exact: true });
  await crashed.waitFor({ state: "hidden" });
  await crashed.waitFor();
  await page.waitForTimeout(500);
}

/**
 * Follows docs/start.md.
 * @param {Page} page
 */
async function firstSteps(page) {
  await page.locator(".is-goal").first().waitFor();
  await settled(page);
  await afterRun(page, () => page.locator("[data-go=do]").click());
  await explained(page);
  await still(page, "crash");
  await button(page, /^next$/i).click();
  await page.locator('.step[data-step="1"] [data-go=do]').waitFor();
  await settled(page);
  await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
  await explained(page);
  await still(page, "retry");
}

/** @param {Page} page */
async function shareDialog(page) {
  await button(page, BUTTON.share).click();
  await button(dialog(page), "Embed").click();
  await page.frameLocator(".share-frame iframe").locator('html[data-state="ready"]').waitFor();
  await page.waitForTimeout(3000);
  await still(dialog(page), "share");
  await page.keyboard.press("Escape");
}

/** @param {Page} page */
async function tutorial(page) {
  await write(page, BROKEN);
  await textBox(page).press("ControlOrMeta+Home");
  await page.waitForTimeout(3000);
  await still(page, "workspace");
}

/**
 * Takes the README's picture, paused during the design's incident.
 * @param {import("playwright-core").Browser} browser
 * @param {string} home
 */
async function design(browser, home) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, deviceScaleFactor: 1.5, reducedMotion: "reduce", serviceWorkers: "block" });
  await page.goto(netsplit(["link", README_DESIGN, "--base", home]).trim());
  await settled(page);
  await page.locator("[aria-label=Results] [role=status]:not(.is-pending)", { hasText: "threads" }).waitFor();
  await page.waitForTimeout(3000);
  await still(page, "design");
  await page.close();
}

for (const [name, text] of Object.entries({ outage: BROKEN, retry: FIXED })) {
  writeFileSync(`${DOCS}images/${name}.svg`, netsplit(["render", "-", "--at", "12s"], text));
}

writeFileSync(`${DOCS}images/weak-points.svg`, netsplit(["render", README_DESIGN, "--stage", "--set", "faults=[]", "--set", "title=Parcel service"]));

const [site, browser] = await Promise.all([serve(), launch()]);
try {
  const page = await browser.newPage({ viewport: { width: 1120, height: 680 }, serviceWorkers: "block" });
  await page.goto(site.origin + PREFIX);
  await firstSteps(page);
  await page.setViewportSize({ width: 1280, height: 800 });
  await shareDialog(page);
  await page.goto(netsplit(["link", "-", "--base", site.origin + PREFIX], FIXED).trim().replace("?", "?t=12s&"));
  await settled(page);
  await tutorial(page);
  await page.close();
  await design(browser, site.origin + PREFIX);
  await recordAnimation(browser, site.origin + PREFIX, `${DOCS}slider.gif`);
} finally {
  await browser.close();
  site.close();
}
