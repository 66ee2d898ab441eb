// What a new user tries first, and the downloads that can fail on a first visit.

import assert from "node:assert/strict";
import { LAB, afterRun, alert, button, cards, dialog, dragToEnd, fromHeader, metrics, node, nodes, openGallery, settled, shared, shows, slider, small, state } from "../page.mjs";
import { write } from "../workspace.mjs";

/** @typedef {import("../harness.mjs").World} World */
/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */

/** @type {(page: Page, kind: string) => Locator} */
const paletteButton = (page, kind) => page.locator(`.palette [data-kind="${kind}"]`);

/** @param {Page} page */
const callNames = (page) => page.locator("[data-call]").evaluateAll((all) => [...new Set(all.map((call) => call.dataset.call))].sort());

/** @param {Page} page */
const earlierValues = (page) => page.locator("[data-metric] .was");

/** @type {(world: World, options?: object) => Promise<Page>} */
async function blankDesign(world, options) {
  const page = await world.open("", options);
  await fromHeader(page, "New design");
  await afterRun(page, () => button(page, "Start with a blank diagram").click());
  await page.locator('.viewport [data-node="service"]').waitFor();
  return page;
}

/** @param {Locator} target */
async function centre(target) {
  const { x, y, width, height } = await target.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** @type {(page: Page, kind: string, to: { x: number, y: number }) => Promise<void>} */
async function dragFromPalette(page, kind, { x, y }) {
  await paletteButton(page, kind).hover();
  await page.mouse.down();
  await page.mouse.move(x, y, { steps: 5 });
  await page.locator(".palette .dragged").waitFor();
  await page.mouse.up();
  await page.locator(".palette .dragged").waitFor({ state: "detached" });
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "three clicks in the palette give a connected design": async (world) => {
    const page = await blankDesign(world);
    for (const kind of ["store", "cache", "balancer"]) await afterRun(page, () => paletteButton(page, kind).click());
    assert.deepEqual(await callNames(page), ["balancer->service", "cache->store", "service->cache", "users->balancer"]);
    assert.match((await metrics(page)).availability, /^100/);
  },

  "a drag from the palette adds one node, and only on the canvas": async (world) => {
    const page = await blankDesign(world);
    const { x, y } = await page.locator(".viewport").boundingBox();
    await dragFromPalette(page, "broker", { x: 3, y: 3 });
    await afterRun(page, () => dragFromPalette(page, "store", { x: x + 10, y: y + 10 }));
    assert.deepEqual(await callNames(page), ["service->store", "users->service"]);
    await afterRun(page, async () => dragFromPalette(page, "cache", await centre(node(page, "store"))));
    assert.deepEqual(await callNames(page), ["cache->store", "service->cache", "users->service"]);
    await afterRun(page, () => paletteButton(page, "balancer").press("Enter"));
    assert.equal(await nodes(page).count(), 5);
  },

  "a finger drags from the palette": async (world) => {
    const page = await blankDesign(world, { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
    const { x, y } = await centre(paletteButton(page, "service"));
    const canvas = await page.locator(".viewport").boundingBox();
    const session = await page.context().newCDPSession(page);
    await afterRun(page, async () => {
      await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }] });
      for (const to of [y + 20, canvas.y + 30]) await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x, y: to }] });
      await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    });
    assert.equal(await nodes(page).count(), 3);
  },

  "typing searches the gallery and its static page": async (world) => {
    const page = await world.open();
    await openGallery(page);
    const count = await cards(page).count();
    await dialog(page).locator("input[type=search]:focus").waitFor();
    await page.keyboard.type("quo");
    await button(dialog(page), "Close").focus();
    await page.keyboard.type("rum");
    await shows(dialog(page).locator("h3"), /^Results/);
    await settled(page);
    assert.equal(await dialog(page).getByRole("searchbox").inputValue(), "quorum");
    assert.ok((await cards(page).count()) < count);
    await page.goto(world.address("labs/"));
    await page.getByRole("searchbox").waitFor();
    await page.keyboard.type("quorum");
    await shows(page.locator(".search [role=status]"), /\d results?$/);
    assert.equal(await page.getByRole("searchbox").inputValue(), "quorum");
  },

  "a pasted or dropped design is not compared with the previous one": async (world) => {
    const page = await write(await world.open("?lab=start"));
    assert.equal(await earlierValues(page).count(), 0);
    await afterRun(page, () => slider(page, "global.errors").press("End"));
    await earlierValues(page).first().waitFor({ state: "attached" });
    const drop = (text) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([text], "mine.json"));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    };
    await afterRun(page, () => page.evaluate(drop, JSON.stringify(small())));
    assert.equal(await earlierValues(page).count(), 0);
  },

  "one drag on the home page gives a short link": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address());
    await shows(page.locator(".because"), /click App 2/);
    await settled(page);
    await dragToEnd(page, page.locator("[data-control] input[type=range]").first());
    await settled(page);
    const link = await shared(page);
    assert.ok(link.length < 250 && !link.includes("s1="), link);
    const recipient = await world.open(link);
    await earlierValues(recipient).first().waitFor({ state: "attached" });
    assert.equal(await alert(recipient).count(), 0);
  },

  "a failed download of a lab keeps the address": async (world) => {
    const page = await world.fresh();
    await page.addInitScript((file) => {
      const { fetch } = globalThis;
      const isDown = (url) => String(url).endsWith(file) && !globalThis.isServerUp;
      globalThis.fetch = async (url, options) => (isDown(url) ? new Response("", { status: 503 }) : fetch(url, options));
    }, `labs/${LAB}.json`);
    const link = world.address(`?lab=${LAB}&seed=7`);
    await page.goto(link);
    await shows(alert(page), /could not be loaded/);
    await settled(page);
    // The address follows the view after 250 ms.
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 1000)));
    assert.equal(page.url(), link);
    const entries = await page.evaluate(() => history.length);
    await page.evaluate(() => (globalThis.isServerUp = true));
    await afterRun(page, () => button(page, "Try again").click());
    assert.match(await shared(page), new RegExp(`lab=${LAB}.*seed=7`));
    assert.equal(await page.evaluate(() => history.length), entries);
  },

  "a cached binary that does not compile is replaced": async (world) => {
    const page = await world.open("?lab=start", { serviceWorkers: "allow" });
    const binary = await page.locator("script[data-page-js]").evaluate(({ dataset }) => new URL(dataset.pageWasm, document.baseURI).href);
    const isCached = async (url) => navigator.serviceWorker.controller !== null && (await (await caches.match(url))?.blob())?.size > 1000;
    while (!(await page.evaluate(isCached, binary))) await page.waitForTimeout(200);
    await page.evaluate(async (url) => {
      const cache = await caches.open("netsplit");
      const start = (await (await cache.match(url)).arrayBuffer()).slice(0, 1000);
      await cache.put(url, new Response(start, { headers: { "content-type": "application/wasm" } }));
    }, binary);
    await page.reload();
    await settled(page);
    assert.equal(await state(page), "ready");
    while (!(await page.evaluate(isCached, binary))) await page.waitForTimeout(200);
  },
};
