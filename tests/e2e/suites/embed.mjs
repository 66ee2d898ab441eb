// The page inside somebody else's.

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { host } from "../harness.mjs";
import { BUTTON, CONTROL, LAB, button, diagram, state } from "../page.mjs";

/** A page of somebody else's shows the run in its frame. */
async function framed(world, where) {
  const page = await world.fresh();
  await page.goto(`${world.origin}${where}?lab=${LAB}&embed=1`);
  const frame = page.frameLocator("iframe");
  await frame.locator('html[data-state="ready"]').waitFor();
  await frame.locator("svg[data-diagram]").first().waitFor();
  return page;
}

/** A post of a blog on another origin, whose host sends no CORS headers. */
async function posted(world, attributes, options = {}) {
  const page = await world.fresh(options);
  await page.goto(`${world.blog}/?${new URLSearchParams(attributes)}`);
  return page;
}

const frameOf = (page) => page.frameLocator("netsplit-lab iframe").locator('html[data-state="ready"]');
const height = async (page) => Math.round((await page.locator("netsplit-lab").boundingBox()).height);

/**
 * Opens a post with this markup on another origin, and returns the address of its frame once the lab has run. The post's host also
 * serves another widget's script, `widget/embed.js`.
 * @param {import("../harness.mjs").World} world
 * @param {string} markup
 * @returns {Promise<URL>}
 */
async function frameAddress(world, markup) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-embed-"));
  mkdirSync(path.join(folder, "widget"));
  writeFileSync(path.join(folder, "widget", "embed.js"), "");
  writeFileSync(path.join(folder, "index.html"), `<!doctype html><html lang="en"><title>A blog</title><link rel="icon" href="data:,"><body>${markup}`);
  const blog = await host(folder);
  try {
    world.blog = blog.origin;
    const page = await world.fresh();
    await page.goto(blog.origin);
    await frameOf(page).waitFor();
    return new URL(await page.locator("netsplit-lab iframe").getAttribute("src"));
  } finally {
    blog.server.close();
    rmSync(folder, { recursive: true });
  }
}

/** The site on a host that sends CORS headers, which a module script needs. */
const openSite = (world) => `${world.origin}/open/`;
const WIDGETS = '<script src="widget/embed.js"></script><script type="module" src="widget/embed.js"></script>';

/** Released ways to load the script, given its address. 4c37c88 wrote a module, 9019ed6 a classic script. */
const SCRIPTS = {
  "a module": (src) => `<script type="module" src="${src}"></script>`,
  "a module with a query string": (src) => `<script type="module" src="${src}?v=1/2"></script>`,
  "a module between the scripts of another widget": (src) => `${WIDGETS}<script type="module" src="${src}"></script>${WIDGETS}`,
  "an import": (src) => `<script type="module">import "${src}";</script>`,
  "a classic script with a query string, after another widget": (src) => `${WIDGETS}<script async src="${src}?v=2"></script>`,
};

const scripts = Object.entries(SCRIPTS).map(([name, script]) => [
  `an element loaded by ${name} finds the site`,
  async (world) => {
    const site = openSite(world);
    const address = await frameAddress(world, `${script(`${site}embed.js`)}<netsplit-lab lab="start" attempts="2" height="420"></netsplit-lab>`);
    assert.equal(address.href, `${site}?lab=start&attempts=2&embed=1`);
  },
]);

export const tests = {
  ...Object.fromEntries(scripts),

  "released attributes become link parameters, except those of the element itself": async (world) => {
    const parameters = {
      lab: "start", attempts: "2", seed: "7", t: "12s", e: "1", view: "both", controls: "rate,attempts", theme: "dark", autoplay: "0",
      from: "2s", to: "20s", tab: "charts", select: "db", stretch: "3s-4s", proof: "conservation", chart: "availability",
      baseline: "attempts=1", "name-a": "Once", "name-b": "Twice", tiles: "p99,availability", step: "1",
    };
    const own = { height: "420", title: "A lab", class: "wide", id: "lab", style: "margin:0", slot: "figure", "data-note": "x" };
    const attributes = Object.entries({ ...own, ...parameters }).map(([name, value]) => `${name}="${value}"`);
    const script = `<script async src="${world.address("embed.js")}"></script>`;
    const address = await frameAddress(world, `${script}<netsplit-lab ${attributes.join(" ")}></netsplit-lab>`);
    assert.deepEqual(Object.fromEntries(address.searchParams), { ...parameters, embed: "1" });
  },

  "the attribute link may leave out its question mark": async (world) => {
    const script = SCRIPTS["a module"](`${openSite(world)}embed.js`);
    const address = await frameAddress(world, `${script}<netsplit-lab link="lab=start&amp;attempts=2"></netsplit-lab>`);
    assert.equal(address.href, `${openSite(world)}?lab=start&attempts=2&embed=1`);
  },

  "an element with a link from an older engine shows the run and a notice": async (world) => {
    const page = await posted(world, { link: `?lab=${LAB}&e=1` });
    await frameOf(page).waitFor();
    await page.frameLocator("netsplit-lab iframe").getByText("This link was made with engine 1").waitFor();
  },

  "an element in a blog of another origin shows the run, as high as it says": async (world) => {
    const page = await posted(world, { lab: LAB, [CONTROL.name]: CONTROL.high, height: 420, title: "A lab" });
    await frameOf(page).waitFor();
    await page.waitForTimeout(500);
    assert.equal(await height(page), 420);
    const frame = page.locator("netsplit-lab iframe");
    assert.equal(Math.round((await frame.boundingBox()).height), 420);
    assert.match(await frame.getAttribute("src"), new RegExp(`${CONTROL.name}=${CONTROL.high}.*embed=1`));
  },

  "an element without a height is as high as its lab": async (world) => {
    const page = await posted(world, { link: `?lab=${LAB}` });
    await frameOf(page).waitFor();
    await page.waitForFunction(() => document.querySelector("netsplit-lab").clientHeight > 600);
  },

  "an element is a link with a picture where scripts do not run": async (world) => {
    const home = world.address();
    const inside = `<a href="${home}?lab=${LAB}"><img src="${home}labs/${LAB}.svg" alt="A lab"></a>`;
    const page = await posted(world, { lab: LAB, height: 420, in: inside }, { javaScriptEnabled: false });
    const link = page.getByRole("link", { name: "A lab" });
    assert.equal(await link.getAttribute("href"), `${home}?lab=${LAB}`);
    const box = await link.getByRole("img").boundingBox();
    assert.ok(box.width > 100 && box.height > 100, `the picture is ${box.width} x ${box.height}`);
  },

  "an embed shows the run without the furniture": async (world) => {
    const page = await world.open(`?lab=${LAB}&embed=1`, { viewport: { width: 800, height: 500 } });
    assert.equal(await state(page), "ready");
    assert.ok(await diagram(page).isVisible(), "the diagram is to be seen");
    assert.equal(await button(page, BUTTON.labs).isVisible(), false, "there is no gallery");
    const width = await page.evaluate(() => document.scrollingElement.scrollWidth);
    assert.ok(width <= 800, "nothing sticks out sideways");
  },

  "a frame in a post shows the run": async (world) => {
    await framed(world, "/post");
  },

  "a frame in a sandbox shows the run": async (world) => {
    await framed(world, "/sandboxed");
    // Here post and site are of one origin, of which the browser warns; a real post is of another.
    world.complaints = world.complaints.filter((complaint) => !complaint.includes("can escape its sandboxing"));
  },

  "a frame of an opaque origin shows the run, where the host offers the program to others": async (world) => {
    const page = await framed(world, "/opaque");
    const frame = page.frameLocator("iframe");
    assert.equal(await frame.locator("html").evaluate(() => self.origin), "null");
    await frame.locator(`[data-control="${CONTROL.name}"] input[type=range]`).press("Home");
    await frame.locator('html[data-state="ready"][data-run="2"]').waitFor();
  },

  "a frame of an opaque origin says what it needs, where the host does not": async (world) => {
    const page = await world.fresh();
    await page.goto(`${world.origin}/locked?lab=${LAB}&embed=1`);
    const alert = page.frameLocator("iframe").getByRole("alert");
    await alert.getByText("allow-scripts allow-same-origin").waitFor();
    assert.match(await alert.innerText(), /sandboxed without allow-same-origin.*Access-Control-Allow-Origin: \*/);
    // The browser says so too, in the console; in Firefox, of an error of another origin nothing but that it was one.
    const known = /CORS|ERR_FAILED|Failed to fetch|dynamically imported|\(error\): Error$/;
    world.complaints = world.complaints.filter((complaint) => !known.test(complaint));
  },
};
