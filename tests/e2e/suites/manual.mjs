// How the manual's pages look: coloured code, and nothing cut off.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { SITE } from "../harness.mjs";
import { violations } from "../page.mjs";

const PAGES = readdirSync(path.join(SITE, "docs"), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith("index.html"))
  .map((name) => `docs/${name.replace("index.html", "")}`);

/** @param {string} folder */
const html = (folder) => readFileSync(path.join(SITE, folder, "index.html"), "utf8");

/**
 * Opens a page that starts none of its blocks.
 * @param {import("../harness.mjs").World} world
 * @param {import("playwright-core").BrowserContextOptions} options
 */
async function withoutBlocks(world, options) {
  const page = await world.fresh(options);
  await page.addInitScript(() => customElements.define("netsplit-lab", class extends HTMLElement {}));
  return page;
}

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void> | void>} */
export const tests = {
  "the manual's code has colours in every language, without inline styles": () => {
    const blocks = PAGES.flatMap((folder) => [...html(folder).matchAll(/<code class="language-([\w-]+)">(.*?)<\/code>/gs)]);
    const languages = (/** @type {string[][]} */ some) => [...new Set(some.map(([, language]) => language))].sort();
    const coloured = languages(blocks.filter(([, , code]) => code.includes('<span class="token')));
    assert.ok(coloured.includes("yaml"));
    assert.deepEqual(coloured, languages(blocks).filter((language) => language !== "text"));
    assert.deepEqual(blocks.filter(([, , code]) => /<span[^>]* style=/.test(code)), []);
  },

  "the manual copies its code, opens a search's first result, and leads to the playground": async (world) => {
    const page = await withoutBlocks(world, {});
    await page.addInitScript(() => (navigator.clipboard.writeText = async (text) => void (document.body.dataset.copied = text)));
    await page.goto(world.address("docs/tutorial/"));
    assert.equal(await page.getByRole("link", { name: "playground" }).first().evaluate((link) => link.href), world.address());
    await page.getByRole("button", { name: "Copy" }).nth(1).click();
    assert.equal(await page.locator("body").getAttribute("data-copied"), "netsplit run system.yaml");
    await page.getByRole("searchbox").fill("Publish on GitHub Pages");
    await page.getByRole("searchbox").press("Enter");
    await page.waitForURL(/docs\/embedding\/#publish-on-github-pages$/);
  },

  "the manual's coloured code keeps its text, and has enough contrast in both themes": async (world) => {
    const markdown = readFileSync(new URL("../../../docs/rust-api.md", import.meta.url), "utf8");
    const sources = [...markdown.matchAll(/^```rust\n(.*?)^```/gms)].map(([, source]) => source);
    for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
      const page = await world.fresh({ colorScheme });
      await page.goto(world.address("docs/rust-api/"));
      assert.deepEqual(await page.locator("pre code").allTextContents(), sources);
      const colours = await page.locator("pre .token").evaluateAll((tokens) => tokens.map((token) => getComputedStyle(token).color));
      assert.ok(new Set(colours).size >= 4, colorScheme);
      assert.deepEqual(await violations(page, "article"), [], colorScheme);
    }
  },

  "no output or table of the manual is clipped, on a desktop or a phone": async (world) => {
    for (const viewport of [{ width: 1440, height: 900 }, { width: 390, height: 844 }]) {
      const page = await withoutBlocks(world, { viewport });
      const clipped = [];
      for (const folder of PAGES.filter((name) => html(name).includes('class="scroller"'))) {
        await page.goto(world.address(folder));
        const boxes = await page.locator("html, .scroller").evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.textContent?.slice(0, 40)));
        clipped.push(...boxes.map((text) => `${folder}: ${text}`));
      }
      assert.deepEqual(clipped, [], `${viewport.width} px`);
    }
  },
};
