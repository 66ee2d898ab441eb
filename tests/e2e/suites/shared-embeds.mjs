// The embeds that Share writes: their posters, their charts, and their layout on a phone.

import assert from "node:assert/strict";
import { execute } from "../generators/recipes.mjs";
import { PREFIX } from "../harness.mjs";
import { dialog, share } from "../page.mjs";
import { HOSTS, block, inside, lab, onPost, started } from "../post.mjs";
import { closeShare, shareAs } from "../share.mjs";

const PHONE = { viewport: { width: 390, height: 844 } };
const COLUMN = { viewport: { width: 752, height: 900 } };
const { types, ...site } = HOSTS["a site without CORS"];
const SITE_HOST = { ...site, types: { ...types, ".wasm": "application/wasm" } };
const PARCELS = new URL("../../../static/examples/parcels.yaml", import.meta.url).pathname;

const designLink = async () => (await execute(".", "netsplit", "link", PARCELS)).trim();
const unfenced = (text) => text.split("\n").slice(1, -1).join("\n");
const withoutScript = (markup) => markup.replace(/^<script.*\n/, "");
const boxOf = (locator) => locator.first().boundingBox();

/** The block, the element and the iframe of a link's screen. */
async function codesOf(world, link) {
  const page = await world.open(link);
  const codes = { block: unfenced(await shareAs(page, "block")), element: withoutScript(await shareAs(page, "element")), iframe: await shareAs(page, "iframe") };
  await page.close();
  return codes;
}

/**
 * A link's screen in one format. Each opening of Share draws a poster.
 * @param {import("../harness.mjs").World} world
 * @param {string} link
 * @param {"block" | "element" | "iframe"} format
 */
async function codeOf(world, link, format) {
  const page = await world.open(link);
  const code = await shareAs(page, format);
  await page.close();
  return format === "block" ? block(unfenced(code)) : withoutScript(code);
}

/** A promise that holds back the engine, and the function that settles it. */
function gate() {
  let release;
  return { held: new Promise((resolve) => (release = resolve)), release };
}

async function assertPoster(image, text) {
  await image.waitFor();
  await image.evaluate((element) => element.decode());
  assert.match(decodeURIComponent(await image.getAttribute("src")), text);
}

/**
 * Waits for a poster, and checks that its text has nearly the size for which it was drawn.
 * @param {import("playwright-core").Locator} image
 */
async function assertLegible(image) {
  await assertPoster(image, /^data:image\/svg/);
  const scale = await image.evaluate((own) => Math.min(own.clientWidth / own.naturalWidth, own.clientHeight / own.naturalHeight));
  assert.ok(scale > 0.85, `the poster is drawn at ${scale} times its size`);
}

/**
 * @param {import("../harness.mjs").World} world
 * @param {object} options
 */
async function labsKeepTheirHeight(world, options) {
  const codes = [
    await codeOf(world, "?lab=circuit-breaker&fallback=static&baseline=", "element"),
    await codeOf(world, "?lab=leader-follower&step=2", "block"),
    await codeOf(world, "?lab=pacelc&step=3", "element"),
  ];
  const { held, release } = gate();
  await onPost({ body: codes.join(""), held, options }, async (page) => {
    const heights = [];
    for (const index of codes.keys()) {
      await assertLegible(lab(page, index).locator(".cover img"));
      heights.push((await boxOf(lab(page, index))).height);
    }
    release();
    for (const index of codes.keys()) {
      await started(lab(page, index));
      await inside(lab(page, index)).locator(".c-pane svg").first().waitFor();
      await inside(lab(page, index)).locator(".because:not(.is-pending)").waitFor();
      assert.equal((await boxOf(lab(page, index))).height, heights[index]);
    }
  })(world);
}

async function keepsItsHeight(world, options) {
  const codes = await codesOf(world, await designLink());
  const { held, release } = gate();
  await onPost({ body: block(codes.block) + codes.element, held, options }, async (page) => {
    const heights = [];
    for (const index of [0, 1]) {
      await assertLegible(lab(page, index).locator(".cover img"));
      await assertPoster(lab(page, index).locator(".cover img"), />0 s</);
      heights.push((await boxOf(lab(page, index))).height);
    }
    release();
    for (const index of [0, 1]) {
      const frame = inside(lab(page, index));
      await started(lab(page, index));
      await frame.locator(".because:not(.is-pending)").waitFor();
      assert.equal((await boxOf(lab(page, index))).height, heights[index]);
      assert.equal(await frame.locator(".in-part").count(), 0, "the design is whole");
      assert.ok((await boxOf(frame.locator(".c-course"))).height >= 80);
      const [number, slider] = [await boxOf(frame.locator("[data-metric]")), await boxOf(frame.locator("[data-control]"))];
      assert.ok(slider.y + slider.height - number.y < (options === PHONE ? 600 : 850), "the numbers and the slider are on one screen");
    }
  })(world);
}

export const tests = {
  "a changed lab starts with its own poster in every format, unless its code was edited": async (world) => {
    const codes = await codesOf(world, "?lab=start&intro=0&attempts=2&calls.lb->app.timeout=300ms");
    const edited = [block(codes.block.replace("attempts: 2", "attempts: 3")), codes.element.replace("attempts=2", "attempts=3"), codes.element.replace(" title=", ' seed="2" title=')];
    const { held, release } = gate();
    const body = block(`${codes.block}\nheight: 700`) + codes.element + edited.join("");
    await onPost({ body, held, host: SITE_HOST }, async (page) => {
      for (const index of [0, 1]) await assertPoster(lab(page, index).locator(".cover img"), /Availability 100/);
      await page.evaluate((markup) => document.body.insertAdjacentHTML("afterbegin", markup), codes.iframe.replace(/src="[^?]*/, `src="${world.origin}${PREFIX}`));
      await assertPoster(page.frameLocator("body > iframe").locator(".c-poster"), /Availability 100/);
      for (const index of [2, 3, 4]) assert.equal(await lab(page, index).locator(".cover img").count(), 0);
      release();
      assert.deepEqual((await started(lab(page))).problems, []);
    })(world);
  },

  "an unchanged lab needs no poster in its code, and an author can leave one out": async (world) => {
    for (const code of Object.values(await codesOf(world, "?lab=caching&intro=0"))) assert.doesNotMatch(code, /poster[:=]/);
    const page = await world.open("?lab=start&attempts=2");
    await share(page, "Embed");
    await dialog(page).getByRole("checkbox", { name: /^Poster/ }).uncheck();
    await closeShare(page);
    const text = await shareAs(page, "element");
    assert.ok(text.length < 800, text);
  },

  "a design's embed keeps its height in a text column": (world) => keepsItsHeight(world, COLUMN),
  "a design's embed keeps its height on a phone, with its sliders below its numbers": (world) => keepsItsHeight(world, PHONE),

  "the embeds of comparisons and steps keep their height in a text column": (world) => labsKeepTheirHeight(world, COLUMN),
  "the embeds of comparisons and steps keep their height on a phone": (world) => labsKeepTheirHeight(world, PHONE),

  "an embedded comparison asks a step's question only if it is the step's own": async (world) => {
    for (const [link, count] of [["?lab=circuit-breaker&step=4", 1], ["?lab=circuit-breaker&in-step=2&fallback=static&baseline=", 0]]) {
      const iframe = await codeOf(world, link, "iframe");
      const page = await world.open(/src="[^?]*([^"]*)/.exec(iframe)[1].replaceAll("&amp;", "&"));
      await page.locator(".c-race [data-metric]").first().waitFor();
      assert.equal(await page.locator(".c-question").count(), count, link);
    }
  },

  "an author unticks SLOs, and the checks still name a failed one": async (world) => {
    const page = await world.open(await designLink());
    await share(page, "Embed");
    const boxes = await dialog(page).getByRole("group", { name: "Numbers" }).getByRole("checkbox").all();
    const [shown] = await page.locator("main .c-number:not(.is-failing)").evaluateAll((all) => all.map((it) => it.dataset.metric));
    const ids = await page.locator("main .c-number").evaluateAll((all) => all.map((it) => it.dataset.metric));
    assert.equal(boxes.length, ids.length);
    for (const [index, box] of boxes.entries()) await box.setChecked(ids[index] === shown);
    await closeShare(page);
    const body = block(unfenced(await shareAs(page, "block"))) + withoutScript(await shareAs(page, "element"));
    await onPost({ body }, async (post) => {
      for (const element of [lab(post, 0), lab(post, 1)]) {
        await started(element);
        assert.deepEqual(await inside(element).locator(".c-number").evaluateAll((all) => all.map((it) => it.dataset.metric)), [shown]);
        assert.match(await inside(element).locator(".c-checks summary").innerText(), / (below|above) /);
      }
    })(world);
  },

  "the chart of a lab's embed has 80 pixels and a time axis": async (world) => {
    const { iframe } = await codesOf(world, "?lab=start&intro=0");
    const height = Number(/ height="(\d+)"/.exec(iframe)[1]);
    for (const width of [700, 358]) {
      const page = await world.open("?lab=start&embed=1", { viewport: { width, height } });
      await page.locator(".c-course .c-line").waitFor({ state: "attached" });
      assert.ok((await boxOf(page.locator(".c-course"))).height >= 80, `at ${width} px`);
      assert.ok((await page.locator(".c-tick:visible").count()) >= 3);
      assert.ok((await page.evaluate(() => document.scrollingElement.scrollHeight)) <= height, "no slider is hidden");
    }
  },
};
