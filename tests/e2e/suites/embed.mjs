// The page inside somebody else's.

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { FULL, RELEASE, SITE, host } from "../harness.mjs";
import { BUTTON, CONTROL, LAB, button, diagram, dialog, metrics, share, state, violations } from "../page.mjs";
import { closeShare, shareAs } from "../share.mjs";

/** The figure of an embed, or its architecture diagram. */
const PICTURE = ".c-pane svg.p-scene";

/** Frame sizes at which every lab must fit. */
const SIZES = [[700, 420], [700, 560], [360, 560]];
const SMALL = { viewport: { width: 700, height: 420 } };

/** A page of somebody else's shows the run in its frame. */
async function framed(world, where) {
  const page = await world.fresh();
  await page.goto(`${world.origin}${where}?lab=${LAB}&embed=1`);
  const frame = page.frameLocator("iframe");
  await frame.locator('html[data-state="ready"]').waitFor();
  await frame.locator(PICTURE).first().waitFor();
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
 * Opens a post with this markup on another origin, and returns what `use` makes of its page. The post's host also serves another
 * widget's script, `widget/embed.js`.
 * @template T
 * @param {import("../harness.mjs").World} world
 * @param {string} markup
 * @param {(page: import("playwright-core").Page) => Promise<T>} use
 * @returns {Promise<T>}
 */
async function withPost(world, markup, use) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-embed-"));
  mkdirSync(path.join(folder, "widget"));
  writeFileSync(path.join(folder, "widget", "embed.js"), "");
  writeFileSync(path.join(folder, "index.html"), `<!doctype html><html lang="en"><title>A blog</title><link rel="icon" href="data:,"><body>${markup}`);
  const blog = await host(folder);
  try {
    world.blog = blog.origin;
    const page = await world.fresh();
    await page.goto(blog.origin);
    return await use(page);
  } finally {
    blog.server.close();
    rmSync(folder, { recursive: true });
  }
}

/** The address of the element's frame in a post with this markup, once the lab has run. */
const frameAddress = (world, markup) =>
  withPost(world, markup, async (page) => {
    await frameOf(page).waitFor();
    return new URL(await page.locator("netsplit-lab iframe").getAttribute("src"));
  });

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

/** Runs in the page, after a resize has been drawn. Returns the ways in which the embed does not fit. */
async function misfits(picture) {
  for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const { scrollWidth, scrollHeight } = document.scrollingElement;
  const pane = document.querySelector(".c-pane").getBoundingClientRect();
  const drawn = document.querySelector(picture).getBoundingClientRect();
  const isOutside = (element) => {
    const { left, right, bottom, width } = element.getBoundingClientRect();
    return width === 0 || left < 0 || right > innerWidth || bottom > innerHeight;
  };
  const verdict = ".c-checks summary > span";
  const parts = all(`.c-head > *, .play, [data-timeline], .because, [data-control] :is(input, select, button), [data-metric]:first-child, ${verdict}`);
  const [controls, sliders, numbers] = ["[data-control]", "[data-control] [type=range]", "[data-metric]"].map((one) => all(one).length);
  return [
    (scrollWidth > innerWidth || scrollHeight > innerHeight) && `the content is ${scrollWidth}x${scrollHeight}`,
    (pane.width < 320 || pane.height < 220) && `the figure's box is ${pane.width}x${pane.height}`,
    (drawn.width < 100 || drawn.width > pane.width + 1 || drawn.height > pane.height + 1) && `the figure is ${drawn.width}x${drawn.height}`,
    (sliders < 1 || controls > 3) && `${controls} controls, of which ${sliders} are sliders`,
    (numbers < 2 || numbers > 3) && `${numbers} numbers`,
    ...parts.filter(isOutside).map((element) => `${element.outerHTML.slice(0, 60)} is out of sight`),
    ...all("[role=alert]").map((alert) => alert.textContent),
  ].filter(Boolean);
}

async function everyLabFits(world) {
  const labs = JSON.parse(readFileSync(path.join(SITE, "labs", "index.json"), "utf8"));
  assert.ok(labs.length > 60);
  const page = await world.fresh();
  const problems = [];
  for (const { id } of labs.filter((_, index) => FULL || RELEASE || index % 3 === 0)) {
    await page.goto(world.address(`?lab=${id}&embed=1`));
    await page.locator(`html[data-state=ready] ${PICTURE}`).waitFor();
    for (const [width, height] of SIZES) {
      await page.setViewportSize({ width, height });
      for (const problem of await page.evaluate(misfits, PICTURE)) problems.push(`${id} at ${width}x${height}: ${problem}`);
    }
  }
  assert.deepEqual(problems, []);
}
everyLabFits.minutes = 8;

export const tests = {
  "hidden parts leave the caption and the link to the page": async (world) => {
    const page = await world.open("?lab=start&embed=1&caption=Drag+it.&hide=title,sentence");
    await page.getByText("Drag it.").waitFor();
    await page.getByRole("link", { name: "Open in Netsplit" }).waitFor();
    assert.ok(await page.getByRole("heading", { level: 1 }).isHidden());
  },

  ...Object.fromEntries(scripts),

  [`every ${FULL || RELEASE ? "lab" : "third lab"} fits without scrolling`]: everyLabFits,

  "a frame shows its poster, and downloads the engine only when it is seen": async (world) => {
    const frame = `<iframe title="A lab" width="700" height="420" style="margin-top:3000px" src="${world.address(`?lab=${LAB}&embed=1`)}"></iframe>`;
    await withPost(world, frame, async (page) => {
      const inside = page.frameLocator("iframe");
      const binaries = () =>
        inside.locator("html").evaluate(() => performance.getEntriesByType("resource").filter(({ name }) => name.endsWith(".wasm")).length);
      const poster = inside.getByRole("img", { name: "A preview of the simulation" });
      assert.ok((await poster.getAttribute("src")).startsWith(world.address(`posters/${LAB}.svg`)));
      // Without the wait for visibility, a frame that has not painted would start after two seconds.
      await page.waitForTimeout(3000);
      assert.equal(await binaries(), 0);
      assert.ok(await poster.evaluate((image) => image.naturalWidth > 0));
      await page.locator("iframe").scrollIntoViewIfNeeded();
      await poster.waitFor({ state: "detached" });
      assert.equal(await binaries(), 1);
    });
  },

  "a failed check says so, and opens its explanation": async (world) => {
    const page = await world.open("?lab=start&embed=1", SMALL);
    const outcome = page.locator(".c-checks summary");
    assert.match(await outcome.textContent(), /^Availability below/);
    await outcome.click();
    await page.getByRole("listitem").filter({ hasText: ": failed" }).first().waitFor();
    assert.deepEqual(await violations(page), []);
  },

  "view, controls, tiles and a baseline choose what is shown": async (world) => {
    const link = "?lab=start&embed=1&controls=rate&tiles=p99,nonsense&baseline=attempts%3D2";
    const page = await world.open(`${link}&view=both`, SMALL);
    await page.locator("[data-chart] svg").waitFor();
    await page.locator(PICTURE).nth(2).waitFor();
    assert.equal(await page.locator(PICTURE).count(), 3);
    assert.deepEqual(await page.locator("[data-control]").evaluateAll((all) => all.map((one) => one.dataset.control)), ["rate"]);
    assert.deepEqual(Object.keys(await metrics(page)), ["p99"]);
    assert.deepEqual(await page.locator(".c-design h2").allInnerTexts(), ["Attempts = 2", "Attempts = 1"]);
    await page.getByRole("alert").getByText('no metric "nonsense"').waitFor();
    await page.goto(world.address(`${link}&view=diagram`));
    await diagram(page).waitFor();
    assert.equal(await page.locator("[data-chart]").count(), 0);
  },

  "released attributes become link parameters, except those of the element itself": async (world) => {
    const parameters = {
      lab: "start", attempts: "2", seed: "7", t: "12s", e: "1", view: "both", controls: "rate,attempts", theme: "dark", autoplay: "0",
      from: "2s", to: "20s", tab: "charts", select: "db", stretch: "3s-4s", proof: "conservation", chart: "availability",
      baseline: "attempts=1", "name-a": "Once", "name-b": "Twice", tiles: "p99,availability", step: "1",
      figure: "diagram", "global.latency": "50ms", "global.loss": "1%", "global.errors": "5%", "global.load": "2",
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
    await page.frameLocator("netsplit-lab iframe").getByText("This link was made with simulation engine version 1").waitFor();
  },

  "an element in a blog of another origin shows the run, as high as it says": async (world) => {
    const page = await posted(world, { lab: LAB, [CONTROL.name]: CONTROL.high, view: "charts", height: 520, title: "A lab" });
    await frameOf(page).waitFor();
    await page.waitForTimeout(500);
    assert.equal(await height(page), 520);
    const frame = page.locator("netsplit-lab iframe");
    assert.equal(Math.round((await frame.boundingBox()).height), 520);
    assert.match(await frame.getAttribute("src"), new RegExp(`${CONTROL.name}=${CONTROL.high}.*embed=1`));
  },

  "an element without a height is 630 pixels high, and the frame asks for that": async (world) => {
    const page = await posted(world, { link: `?lab=${LAB}&view=charts` });
    await frameOf(page).waitFor();
    assert.equal(await height(page), 630);
    await page.locator("netsplit-lab").evaluate((element) => element.setAttribute("height", "650"));
    await page.waitForFunction(() => document.querySelector("netsplit-lab").clientHeight === 650);
    const requested = page.evaluate(() => new Promise((resolve) => addEventListener("message", ({ data }) => data.height && resolve(data))));
    await page.locator("netsplit-lab").evaluate((element) => element.removeAttribute("height"));
    assert.deepEqual(await requested, { netsplit: "resize", height: 630 });
    assert.equal(await height(page), 630);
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
    await page.locator(PICTURE).waitFor();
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
    await frame.locator("[data-control] input[type=range]").first().press("ArrowRight");
    await frame.locator('html[data-state="ready"][data-run="2"]').waitFor();
  },

  "an author's caption and ticks reach the preview and every format": async (world) => {
    const CAPTION = "One retry: <b>42</b> & no failure";
    const page = await world.open("?lab=start&attempts=2");
    await share(page, "Embed");
    await dialog(page).getByLabel("Caption").fill(CAPTION);
    const boxes = (group) => dialog(page).getByRole("group", { name: group }).getByRole("checkbox").all();
    for (const box of [...(await boxes("Sliders")).slice(1), ...(await boxes("Numbers")).slice(1)]) await box.uncheck();
    await dialog(page).getByRole("checkbox", { name: "Heading" }).uncheck();
    const assertShaped = async (frame, format) => {
      await frame.locator(".because", { hasText: CAPTION }).waitFor();
      await frame.locator(".c-checks").waitFor();
      await frame.locator(".c-head :is(h1, h2)").waitFor({ state: "hidden" });
      assert.deepEqual(await frame.locator("[data-control]").evaluateAll((all) => all.map((it) => it.dataset.control)), ["attempts"], format);
      assert.equal(await frame.locator("[data-metric]:visible").count(), 1, format);
    };
    await assertShaped(page.frameLocator(".share-frame iframe"), "preview");
    await closeShare(page);
    const source = (await shareAs(page, "block")).split("\n").slice(1, -1).join("\n").replaceAll("&", "&amp;").replaceAll("<", "&lt;");
    const posts = {
      block: `<script src="${world.address("embed.js")}"></script><pre><code class="language-netsplit">${source}</code></pre>`,
      element: await shareAs(page, "element"),
      iframe: await shareAs(page, "iframe"),
    };
    for (const [format, markup] of Object.entries(posts)) await withPost(world, markup, (post) => assertShaped(post.frameLocator("iframe"), format));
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
