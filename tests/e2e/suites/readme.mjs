// The JavaScript and HTML examples of the README and the manual, run as they are written there.

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { host } from "../harness.mjs";

/** @typedef {import("../harness.mjs").World} World */

const ROOT = new URL("../../../", import.meta.url);
const MANUAL = readdirSync(new URL("docs/", ROOT)).filter((name) => name.endsWith(".md"));
const PAGES = ["README.md", ...MANUAL.map((name) => `docs/${name}`)].map((name) => readFileSync(new URL(name, ROOT), "utf8"));

/** The address that stands for the reader's own site. */
const PLACEHOLDER = "https://YOUR-HOST/netsplit/";

/** The JavaScript examples in the READMEs of releases 4c37c88 and 9019ed6. */
const RELEASED = [
  `import { run, parse } from "${PLACEHOLDER}netsplit.js";
const outcome = run("start", { seed: 7, set: { rate: "300/s" } });
outcome.metrics.find(({ id }) => id === "availability").value;`,
  `import { run, parse } from "${PLACEHOLDER}netsplit.js";
const summary = await run("start", { seed: 7, set: { rate: "300/s" } });
summary.metrics.find(({ id }) => id === "availability").value;`,
];

/**
 * The first group of every match in the README and the manual, pointed at the site under test.
 * @param {World} world
 * @param {RegExp} pattern
 * @returns {string[]}
 */
function examples(world, pattern) {
  const found = PAGES.flatMap((page) => [...page.matchAll(pattern)]).map(([, text]) => text.replaceAll(PLACEHOLDER, world.address()));
  assert.ok(found.length > 0, `no page has an example that matches ${pattern}`);
  return found;
}

/**
 * Opens a blog post of another origin with this body.
 * @param {World} world
 * @param {string} body
 * @returns {Promise<import("playwright-core").Page>}
 */
async function post(world, body) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-readme-"));
  const blog = await host(folder);
  try {
    writeFileSync(path.join(folder, "index.html"), `<!doctype html><title>A post</title><link rel="icon" href="data:,">${body}`);
    world.blog = blog.origin;
    const page = await world.fresh();
    await page.goto(blog.origin);
    return page;
  } finally {
    blog.server.close();
    rmSync(folder, { recursive: true });
  }
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "current and released JavaScript examples give the availability of a run": async (world) => {
    const released = RELEASED.map((source) => source.replace(PLACEHOLDER, world.address()));
    for (const source of [...examples(world, /^```js\n(.*?)^```/gms), ...released]) {
      const page = await world.fresh();
      await page.goto(`${world.origin}/post`);
      // The last line of the example is an expression: the module exports its value.
      const lines = source.trimEnd().split("\n");
      const module = [...lines.slice(0, -1), `export default ${lines.at(-1)}`].join("\n");
      const availability = await page.evaluate(async (text) => {
        const address = URL.createObjectURL(new Blob([text], { type: "text/javascript" }));
        return (await import(address)).default;
      }, module);
      assert.ok(availability > 0 && availability <= 1, `the availability is ${availability}`);
      await world.reset();
    }
  },

  "each HTML example embeds a lab with its setting": async (world) => {
    for (const html of examples(world, /^```html\n(.*?)^```/gms)) {
      const page = await post(world, html);
      const ready = page.frameLocator(html.includes("<netsplit-lab") ? "netsplit-lab iframe" : "iframe").locator('html[data-state="ready"]');
      assert.equal(await ready.locator('[data-control="attempts"] input[type=text]').inputValue(), "2");
    }
  },

  "the address for a frame shows a lab": async (world) => {
    for (const address of examples(world, /<iframe src="([^"]*embed=1)"/g)) {
      const page = await world.open(address.replaceAll("&amp;", "&"));
      assert.equal(await page.evaluate(() => document.documentElement.dataset.state), "ready");
    }
  },

  "the picture for Markdown exists and leads to a lab": async (world) => {
    for (const markdown of examples(world, /`(\[!\[[^`]*)`/g)) {
      const [picture, link] = [...markdown.matchAll(/\((.*?)\)/g)].map(([, address]) => address);
      const page = await world.open(link);
      assert.equal(await page.evaluate(() => document.documentElement.dataset.state), "ready");
      assert.match(await (await fetch(picture)).text(), /<svg/);
    }
  },
};
