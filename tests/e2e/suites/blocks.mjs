// What a writer needs from a block: posters, one screen, races, and the markup of highlighters.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { hash, posterName } from "../../../web/element/poster-name.js";
import { execute } from "../generators/recipes.mjs";
import { SITE } from "../harness.mjs";
import { violations } from "../page.mjs";
import { block, inside, lab, onPost, resultOf, started } from "../post.mjs";

const DESIGN = `v: 1
title: Café orders
duration: 8s
nodes:
  users: { kind: client }
  edge: { kind: balancer }
  api: { kind: service, replicas: 2, handlers: { any: [{ work: 5ms }, { call: orders }] } }
  orders: { kind: service, handlers: { any: [{ work: 5ms }, { call: db }] } }
  db: { kind: store }
calls:
  users->edge: { timeout: 1s }
  edge->api: { timeout: 200ms, retry: { attempts: 1 } }
workload: { users: { loop: open, to: edge, rate: 40/s } }
faults: [{ fault: crash, at: 5s, target: api/1 }]
slos: [{ want: availability >= 99% }]
controls:
  - { name: rate, label: Traffic, path: workload.users.rate, from: 10/s, to: 100/s }
  - { name: attempts, label: Attempts, path: calls.edge->api.retry.attempts, from: 1, to: 3 }
`;
const STEPS = `steps:
  - { text: "All is **well**, see [this](https://example.org/a) and [that](javascript:alert(1)).", at: 1s }
  - { text: A replica crashes., at: 6s }
`;
const RACE = `${DESIGN}compare:\n  Once: {}\n  Twice: { attempts: 2 }\n`;
const OWN = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 1"/>';
const PHONE = { viewport: { width: 360, height: 740 } };

/** Runs the CLI in a folder with `shop.yaml` and a `post.md` of these blocks. Returns its output and the posters. */
async function cli(blocks, ...args) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-blocks-"));
  try {
    writeFileSync(path.join(folder, "shop.yaml"), DESIGN);
    writeFileSync(path.join(folder, "post.md"), blocks.map((text) => `\`\`\`netsplit\n${text}\n\`\`\`\n`).join("\n"));
    const output = await execute(folder, "netsplit", ...args).catch((error) => (error.code === 1 ? error.stdout : assert.fail(error)));
    const names = readdirSync(folder, { recursive: true }).filter((name) => path.dirname(name) === "posters");
    return { output, assets: Object.fromEntries(names.map((name) => [name.replace(path.sep, "/"), readFileSync(path.join(folder, name), "utf8")])) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const heightOf = async (element) => Math.round((await element.boundingBox()).height);
const posterOf = (element) => element.locator(".cover img");

async function postersComeFirst(world, options) {
  const texts = ["lab: start\ncontrols: [rate]", DESIGN + STEPS, RACE, "src: shop.yaml\nhide: [title, timeline]"];
  const { assets } = await cli(texts, "render", "post.md", "-o", ".");
  let release;
  const held = new Promise((resolve) => (release = resolve));
  const others = block("lab: start\nseed: 2") + block(texts[1], 'seed="2"') + block("", 'lab="start"') + block("", 'lab="start" seed="2"').replace("</", `<img src="data:image/svg+xml,${encodeURIComponent(OWN)}"></`);
  const post = { body: texts.map((text) => block(text)).join("") + others, files: { "/post/shop.yaml": DESIGN }, assets, held, options };
  await onPost(post, async (page) => {
    const heights = [];
    for (const index of texts.keys()) {
      await posterOf(lab(page, index)).and(page.locator(':not([src*="start.svg"])')).waitFor();
      heights.push(await heightOf(lab(page, index)));
    }
    await lab(page, 6).locator('.cover img[src*="posters/start.svg"]').waitFor();
    await lab(page, 5).getByText("Café orders").first().waitFor();
    for (const index of [4, 5]) assert.equal(await posterOf(lab(page, index)).count(), 0, "the poster of another run is not shown");
    await lab(page, 4).getByText(/Loading the simulator/).waitFor();
    assert.match(await posterOf(lab(page, 7)).getAttribute("src"), /^data:/);
    release();
    for (const index of texts.keys()) {
      await started(lab(page, index));
      await lab(page, index).locator(".cover").waitFor({ state: "hidden" });
      assert.equal(await heightOf(lab(page, index)), heights[index], `block ${index} keeps its height`);
    }
    assert.ok(heights[0] <= 710);
    assert.equal(await inside(lab(page, 1)).locator(".in-part").count(), 0, "the design is whole");
  })(world);
}

const LINES = ["lab: start", "set:", "  attempts: 2"];
const each = (wrap, separator = "") => LINES.map((line, index) => wrap(line, index + 1)).join(separator);
const TEXT = LINES.join("\n");

/** The markup of highlighters, shortened. */
const MARKUP = {
  VitePress: `<div class="language-netsplit"><button class="copy">Copy</button><span class="lang">netsplit</span><pre><code>${each((line) => `<span class="line"><span>${line}</span></span>`, "\n")}</code></pre><div class="line-numbers-wrapper" aria-hidden="true">1<br>2</div></div>`,
  Starlight: `<div class="expressive-code"><figure><pre data-language="netsplit"><code>${each((line, n) => `<div class="ec-line"><div class="gutter"><div class="ln">${n}</div></div><div class="code">${line}</div></div>`)}</code></pre><div class="copy"><button>Copy</button></div></figure></div>`,
  "reveal.js": `<pre class="code-wrapper"><code class="netsplit hljs"><table class="hljs-ln">${each((line, n) => `<tr><td class="hljs-ln-numbers">${n}</td><td>${line}</td></tr>`)}</table></code><code class="netsplit fragment">${TEXT}</code></pre>`,
  Hugo: `<div class="highlight"><table><tr><td><pre><code>1\n2\n3</code></pre></td><td><pre><code class="language-netsplit">${TEXT}</code></pre></td></tr></table></div>`,
  "Hugo inline": `<div class="highlight"><pre><code data-lang="netsplit">${each((line, n) => `<span style="display:flex"><span style="user-select:none">${n}</span><span>${line}\n</span></span>`)}</code></pre></div>`,
  Jekyll: `<div class="language-netsplit highlighter-rouge"><div class="highlight"><pre><code><table><tr><td class="rouge-gutter"><pre>1\n2</pre></td><td><pre>${TEXT}</pre></td></tr></table></code></pre></div></div>`,
  Prism: `<div class="code-toolbar"><pre class="language-netsplit"><code>${each((line) => `<span class="token-line">${line}<br></span>`)}</code></pre><div class="toolbar"><button>Copy</button></div></div>`,
};

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
/** A poster belongs to the engine that drew it, so the script is given that engine's number. */
async function showsReleasedPoster(world) {
  const read = (name) => readFileSync(new URL(`../released/cab91dc/${name}`, import.meta.url), "utf8");
  const text = read("post.md").replaceAll(/^```.*\n/gm, "");
  const [name] = JSON.parse(read("posters/index.json"));
  assert.equal(posterName("4", text, hash("")), name);
  const assets = Object.fromEntries(["index.json", `${name}.svg`, `${name}.narrow.svg`].map((file) => [`posters/${file}`, read(`posters/${file}`)]));
  assets["embed.js"] = readFileSync(path.join(SITE, "runtime/embed.js"), "utf8").replace(/engine:"\d+"/, 'engine:"4"');
  await onPost({ body: `<p style="height:9000px">Text</p>${block(text)}`, assets }, async (page) => {
    const poster = await lab(page).locator(`.cover img[src*="${name}"]`).elementHandle();
    await page.waitForFunction((image) => image.naturalWidth > 0, poster);
    assert.deepEqual(Object.keys((await started(lab(page))).designs), ["Fast", "Slow"]);
  })(world);
}

export const tests = {
  "e pins a lab's revision, and a control without a target is hidden": async (world) => {
    const retuned = "lab: bulkhead\nstep: 3";
    const tracked = block("", 'link="?lab=start&utm_source=news"');
    const body = block(retuned) + block(`${retuned}\ne: 4`) + block(retuned, 'e="4"') + block("lab: caching\nset: { faults: [] }") + tracked;
    await onPost({ body }, async (page) => {
      const results = [];
      for (const index of [0, 1, 2, 3, 4]) results.push(await started(lab(page, index)));
      const [current, byKey, byAttribute, withoutFaults, linked] = results;
      assert.ok(byKey.metrics.availability.value > current.metrics.availability.value);
      assert.deepEqual(byAttribute.metrics, byKey.metrics);
      assert.deepEqual([byKey.problems, withoutFaults.problems, linked.problems], [[], [], []]);
      assert.deepEqual(["ttl", "outage"].filter((name) => name in withoutFaults.controls), ["ttl"]);
    })(world);
  },

  "a race of release cab91dc shows its poster, and runs": showsReleasedPoster,
  "a block shows the poster of its own run, and keeps its height when the engine takes over": (world) => postersComeFirst(world, { viewport: { width: 732, height: 700 } }),
  "on a phone too, a block keeps its height when the engine takes over": (world) => postersComeFirst(world, PHONE),

  "print has the poster of a block that was never seen": onPost({ body: `<p style="height:9000px">Text</p>${block("lab: start")}` }, async (page, served) => {
    await posterOf(lab(page)).waitFor({ state: "attached" });
    await page.emulateMedia({ media: "print" });
    await page.waitForFunction((image) => image.naturalWidth > 0, await posterOf(lab(page)).elementHandle());
    assert.ok((await heightOf(posterOf(lab(page)))) > 200);
    assert.ok(served.every(({ name }) => !name.includes("wasm")));
  }),

  "a race has the CLI's numbers for each design, and shares its sliders": onPost({ body: `<main><h1>A post</h1>${block(RACE)}</main>` }, async (page) => {
    const frame = inside(lab(page));
    assert.deepEqual(Object.keys((await started(lab(page))).designs), ["Once", "Twice"]);
    assert.equal(await frame.locator("[data-control=attempts]").count(), 0);
    const { designs } = await resultOf(page, () => frame.locator("[data-control=rate] [type=range]").press("End"));
    for (const [name, attempts] of [["Once", 1], ["Twice", 2]]) {
      const { output } = await cli([], "run", "shop.yaml", "--set", "rate=100/s", "--set", `attempts=${attempts}`, "--json");
      const { value, text } = designs[name].metrics.availability;
      assert.equal(value, JSON.parse(output).summary.availability);
      const panel = frame.getByRole("region", { name });
      assert.equal(await panel.locator("[data-metric=availability] b").innerText(), text);
      await panel.locator("svg.p-scene").waitFor();
    }
    assert.ok(designs.Once.metrics.availability.value < designs.Twice.metrics.availability.value);
    assert.deepEqual(await violations(page), []);
  }),

  "a step has links and emphasis, and withholds the verdict of a later fault": onPost({ body: block(DESIGN + STEPS) }, async (page) => {
    const frame = inside(lab(page));
    await started(lab(page));
    assert.equal(await frame.locator(".step-text strong").innerText(), "well");
    assert.deepEqual(await frame.locator(".step-text a").evaluateAll((all) => all.map((link) => link.href)), ["https://example.org/a"]);
    assert.equal(await frame.locator(".c-checks summary").innerText(), "Checks are decided later");
    assert.equal(await frame.locator(".is-failing").count(), 0);
    await frame.locator("[data-go=next]").click();
    await frame.locator(".c-checks .c-failed").waitFor();
  }),

  "a slide has a maximum height, a bare figure, and the keys that the block does not use": onPost(
    { body: block(`${DESIGN}hide: [title, timeline, verdict, sentence]\ntiles: []\nsliders: [rate]`) + block(DESIGN + STEPS, 'max-height="300"') },
    async (page) => {
      const frame = inside(lab(page));
      await started(lab(page));
      assert.equal(await frame.locator("h1, [data-timeline], .c-checks, .because, [data-metric]").filter({ visible: true }).count(), 0);
      await page.evaluate(() => document.addEventListener("keydown", ({ key }) => (self.keys ??= []).push(key)));
      await frame.getByRole("slider").press("ArrowRight");
      await frame.locator(".play").press("ArrowLeft");
      await frame.getByRole("slider").press("s");
      await page.waitForFunction(() => self.keys?.includes("s"));
      assert.deepEqual(await page.evaluate(() => self.keys), ["ArrowLeft", "s"]);
      await started(lab(page, 1));
      assert.equal(await heightOf(lab(page, 1)), 300);
    },
  ),

  "blocks are found in the markup of highlighters": onPost({ body: `<p style="height:2000px"></p>${Object.values(MARKUP).join("")}` }, async (page) => {
    await lab(page).waitFor();
    const sources = await page.locator("netsplit-lab").evaluateAll((all) => all.map((one) => one.getAttribute("source").trim()));
    assert.deepEqual(sources, Object.keys(MARKUP).map(() => TEXT));
    assert.equal(await page.locator("pre, button, table").count(), 0);
  }),

  "a src file may be UTF-16": onPost({ body: block("src: shop.yaml"), files: { "/post/shop.yaml": Buffer.from(`\ufeff${DESIGN}`, "utf16le") } }, async (page) => {
    await started(lab(page));
    assert.equal(await inside(lab(page)).locator("h1").innerText(), "Café orders");
  }),
};
