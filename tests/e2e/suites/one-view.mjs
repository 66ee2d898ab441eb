// Share copies the screen: after random changes, every format shows the same figure, moment, numbers and sliders.

/** @import { Frame, Locator, Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { FULL, host } from "../harness.mjs";
import { afterRun, button, dialog, explore, panel, settled, share, timeline } from "../page.mjs";
import { closeShare, shareAs, shareAsFile } from "../share.mjs";

const STARTS = ["?lab=start", "?lab=raft-election&step=1", "?lab=circuit-breaker&step=2", "?lab=load-balancing&seed=3"];
const SEEDS = process.env.NETSPLIT_SEED?.split(",").map(Number) ?? (FULL ? [0, 1, 2, 3] : [0]);
const TITLE = 'A <b>"title"</b> & {more}: #1';

/** A reader who acts at random. */
class Reader {
  /**
   * @param {Page} page
   * @param {number} seed
   */
  constructor(page, seed) {
    this.page = page;
    this.state = 7919 * (seed + 1);
  }

  /** @param {number} limit */
  below(limit) {
    this.state = (this.state * 48271) % 2147483647;
    return this.state % limit;
  }

  /** @param {Locator} candidates */
  async pick(candidates) {
    await candidates.first().waitFor({ state: "attached" });
    return candidates.nth(this.below(await candidates.count()));
  }

  /** @param {Locator} scope */
  async moveSlider(scope) {
    const range = await this.pick(scope.locator("[type=range]:enabled"));
    const key = await range.evaluate(({ value, max }) => (value === max ? "PageDown" : "PageUp"));
    await afterRun(this.page, () => range.press(key));
  }

  /** @param {(popover: Locator) => Promise<void>} act */
  async onPart(act) {
    await (await this.pick(this.page.locator(".c-pane [data-part]:not([data-part^=users]):not([data-part^=client])"))).press("Enter");
    const popover = this.page.locator(".fault-menu[open]");
    await act(popover);
    if (await popover.count()) await this.page.keyboard.press("Escape");
  }

  /** @param {string} tab */
  async pin(tab) {
    await explore(this.page, tab);
    const row = await this.pick(panel(this.page).locator(":is(.metric, .setting):has(> .pin[aria-pressed=false])"));
    await row.hover();
    await row.locator(".pin").click();
    await button(this.page, /^Explore/).click();
  }

  async makeChanges() {
    const { page } = this;
    const changes = [
      () => this.moveSlider(page.locator(".c-controls")),
      () => this.onPart((popover) => this.moveSlider(popover)),
      () => this.onPart((popover) => afterRun(page, async () => (await this.pick(popover.locator(".buttons button:visible:enabled"))).click())),
      () => this.pin("Metrics"),
      () => this.pin("Settings"),
    ];
    while (changes.length) await changes.splice(this.below(changes.length), 1)[0]();
    await page.locator(".figure-menu > summary").click();
    await (await this.pick(page.locator("[data-show]"))).click();
    if (await button(page, /^Pause$/).count()) await button(page, /^Pause$/).click();
    await timeline(page).click({ position: { x: 200 + this.below(400), y: 10 } });
    await settled(page);
  }
}

/** Runs in a page or frame. */
function readScreen() {
  const all = (selector) => [...document.querySelectorAll(`#app ${selector}`)];
  const value = (field) => field.querySelector("input:not([type=range]), select")?.value ?? field.querySelector("[aria-pressed=true], [aria-checked=true]")?.textContent;
  return {
    figures: all(".c-pane [data-figure]").map((figure) => [figure.dataset.figure, figure.querySelector("svg")?.ariaLabel]),
    moment: Number(all('[data-timeline=""]')[0]?.ariaValueNow).toFixed(3),
    numbers: all(".c-number").map((number) => number.textContent),
    sliders: all(".c-controls [data-control]").map((field) => [field.dataset.control, field.querySelector(".label").textContent, value(field)]),
    clipped: all(".c-controls .label").filter((label) => label.scrollWidth > label.clientWidth + 1).length,
    errors: all("[role=alert]").map((alert) => alert.textContent).join(""),
  };
}

/**
 * A figure and a finding follow their run, so this waits for them.
 * @param {Page | Frame} copy
 * @param {Page} original
 * @param {string} text
 */
async function assertSameScreen(copy, original, text) {
  await settled(copy);
  const read = () => Promise.all([copy, original].map((page) => page.evaluate(readScreen)));
  for (let attempt = 0; attempt < 80 && !isDeepStrictEqual(...(await read())); attempt += 1) await copy.waitForTimeout(250);
  const [found, expected] = await read();
  assert.ok(expected.numbers.length > 0 && expected.sliders.length > 0 && Number(expected.moment) > 0);
  assert.deepEqual({ text, ...found }, { text, ...expected, clipped: 0, errors: "" });
}

/**
 * Shares a page in every format, and opens each as its reader would.
 * @param {World} world
 * @param {Page} page
 */
async function assertEveryFormat(world, page) {
  const link = await shareAs(page, "link");
  assert.ok(link.length < 400, link);
  await page.waitForURL((url) => url.search === new URL(link).search);
  const copy = await world.open(link, { viewport: { width: 760, height: 900 } });
  await assertSameScreen(copy, page, link);

  await share(page, "Embed");
  await dialog(page).getByLabel("Title").fill(TITLE);
  await closeShare(page);
  const block = await shareAs(page, "block");
  assert.ok(block.split("\n").length < 15, block);
  const source = block.split("\n").slice(1, -1).join("\n").replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const posts = {
    block: `<script src="${world.address("embed.js")}"></script><pre><code class="language-netsplit">${source}</code></pre>`,
    element: await shareAs(page, "element"),
    iframe: await shareAs(page, "iframe"),
  };
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-view-"));
  const blog = await host(folder);
  world.blog = blog.origin;
  try {
    for (const [name, markup] of Object.entries(posts)) {
      writeFileSync(path.join(folder, `${name}.html`), `<!doctype html><link rel="icon" href="data:,"><body>${markup}`);
      await copy.goto(`${blog.origin}/${name}.html`);
      assert.equal(await copy.frameLocator("iframe").locator(".c-head h1").textContent(), TITLE);
      await assertSameScreen(copy.frames()[1], page, markup);
    }
    writeFileSync(path.join(folder, "file.html"), await shareAsFile(page));
    await copy.goto(pathToFileURL(path.join(folder, "file.html")).href);
    await assertSameScreen(copy, page, "the HTML file");
    const opened = await copy.getByRole("link", { name: "Open in Netsplit" }).getAttribute("href");
    await copy.goto(opened);
    await assertSameScreen(copy, page, opened);
  } finally {
    blog.server.close();
    rmSync(folder, { recursive: true });
  }
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {};
for (const seed of SEEDS) {
  tests[`random changes survive every format, on seed ${seed}`] = async (world) => {
    const page = await world.open(STARTS[seed % STARTS.length], { viewport: { width: 1440, height: 900 } });
    await new Reader(page, seed).makeChanges();
    await assertEveryFormat(world, page);
  };
}
if (FULL || process.env.NETSPLIT_SEED) {
  tests["a comparison on two seeds survives every format"] = async (world) => {
    const page = await world.open("?lab=start&attempts=2&t=14s&baseline=seed%3D4&name-a=Once&name-b=Twice");
    await page.locator(".c-pane svg.p-scene").nth(1).waitFor();
    await new Reader(page, 0).moveSlider(page.locator(".c-controls"));
    await assertEveryFormat(world, page);
  };
}
