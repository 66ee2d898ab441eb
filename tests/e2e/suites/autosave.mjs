// "My designs" loses no work.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { firefoxCannot } from "../harness.mjs";
import { afterRun, alert, button, dialog, fromHeader, settled, shared, slider, startEditing, tree, violations } from "../page.mjs";
import { SHOP, append, text, write } from "../workspace.mjs";

/** Frozen: later releases must open these versions. */
const SAMPLE = JSON.parse(readFileSync(new URL("../released/2787c05/designs.json", import.meta.url), "utf8"));

const WITH_SLIDER = JSON.parse(readFileSync(new URL("../released/638769a/designs.json", import.meta.url), "utf8"));
const WITH_BEATS = JSON.parse(readFileSync(new URL("../released/71617aa/designs.json", import.meta.url), "utf8"));
const WITH_CELLS = JSON.parse(readFileSync(new URL("../released/3ba8683/designs.json", import.meta.url), "utf8"));

const designs = (page) => dialog(page).locator(".designs > li");

async function saved(page) {
  await settled(page);
  await page.locator("netsplit-autosave[data-state=saved]").waitFor({ state: "attached" });
}

async function listed(page, ...names) {
  const shows = (expected) => [...document.querySelectorAll(".designs .do")].map((one) => one.textContent).join() === expected;
  await page.waitForFunction(shows, names.join());
}

async function newTab(world, context, link = world.address(tree(2, 1))) {
  const page = await context.newPage();
  world.pages.push(page);
  await page.goto(link);
  await settled(page);
  return page;
}

/** Opens a design by its position in the list, and returns its text. */
async function reopen(page, index = 0) {
  await fromHeader(page, "My designs");
  await afterOpening(page, () => designs(page).nth(index).locator(".do").click());
  return text(page);
}

async function afterOpening(page, action) {
  await action();
  await dialog(page).waitFor({ state: "hidden" });
  await saved(page);
}

async function downloaded(page, trigger) {
  firefoxCannot("read downloads");
  const [file] = await Promise.all([page.waitForEvent("download"), trigger.click()]);
  return readFileSync(await file.path(), "utf8");
}

async function storeSample(versions) {
  const request = indexedDB.open("netsplit-designs", 1);
  request.onupgradeneeded = () => {
    const store = request.result.createObjectStore("versions", { keyPath: "id" });
    versions.forEach((version) => store.put(version));
  };
  await new Promise((resolve) => (request.onsuccess = resolve));
  request.result.close();
}

/** Runs in the page. Every render seems slow and no timer fires, as during fast typing on a busy machine. */
function stallRendering() {
  let now = Date.now();
  Date.now = () => (now += 20);
  self.setTimeout = () => 0;
}

export const tests = {
  "a tab that is killed in the middle of an edit loses nothing": async (world) => {
    const page = await write(await world.open());
    await saved(page);
    await page.evaluate(stallRendering);
    await append(page, "faults: [{ fau");
    await page.close();
    const next = await newTab(world, page.context());
    assert.equal(await reopen(next), `${SHOP}faults: [{ fau`);
    await next.getByText(/^Line 1[67]: /).waitFor();
    await next.reload();
    await saved(next);
    assert.equal(await text(next), `${SHOP}faults: [{ fau`);
    await button(next, "Undo").click();
    await next.locator("html[data-state=ready]").waitFor();
    assert.ok((await text(next)).startsWith(SHOP));
  },

  "an own design has no Reset, the design before an undo can be restored, and a reload keeps a comparison": async (world) => {
    const page = await world.open(tree(2, 1));
    await startEditing(page);
    await afterRun(page, () => slider(page, "rate").press("End"));
    await button(page, "Compare").click();
    await page.locator(".c-race").waitFor();
    await afterRun(page, () => slider(page, "rate").press("ArrowLeft"));
    await page.waitForURL(/baseline=/);
    await saved(page);
    await page.reload();
    await saved(page);
    await button(page, "Stop comparing").click();
    await startEditing(page);
    await afterRun(page, () => slider(page, "rate").press("Home"));
    assert.equal(await page.getByText("Reset all settings").count(), 0);
    await afterRun(page, () => button(page, "Undo").click());
    await fromHeader(page, "My designs");
    await dialog(page).getByText("Earlier versions (2)").click();
    await afterOpening(page, () => button(page, "Restore").click());
    assert.match(await text(page), /rate: 10\/s/);
  },

  "two tabs and a link never overwrite a design": async (world) => {
    const one = await write(await world.open());
    await saved(one);
    const other = await newTab(world, one.context(), await shared(one));
    await afterRun(other, () => slider(other, "global.loss").press("ArrowRight"));
    assert.equal(await other.locator("netsplit-autosave").count(), 0, "a drag on a link saves nothing");
    await startEditing(other);
    await afterRun(other, () => slider(other, "global.loss").press("End"));
    await saved(other);
    assert.equal(await reopen(other, 1), SHOP);
    for (const [page, comment] of [[other, "#B"], [one, "#A"], [other, "2"]]) {
      await page.bringToFront();
      await append(page, comment);
      await saved(page);
    }
    assert.deepEqual([await reopen(other, 0), await reopen(other, 1)], [`${SHOP}#B2`, `${SHOP}#A`]);
    await fromHeader(other, "My designs");
    await designs(other).nth(1).waitFor();
    const names = await designs(other).locator(".do").allTextContents();
    assert.ok(names.includes("Shop") && names.includes("Shop (2)"), names.join());
  },

  "full storage is reported, with a download and a retry": async (world) => {
    firefoxCannot("limit the storage");
    // The option gives this test a profile of its own.
    const page = await world.open("", { acceptDownloads: true });
    const session = await page.context().newCDPSession(page);
    await session.send("Storage.overrideQuotaForOrigin", { origin: world.origin, quotaSize: 1 });
    await write(page);
    await alert(page).getByText("not saved: the browser's storage is full").waitFor();
    assert.equal(await downloaded(page, button(page, "Download")), SHOP);
    await session.send("Storage.overrideQuotaForOrigin", { origin: world.origin });
    await button(page, "Retry").click();
    await saved(page);
    assert.equal(await reopen(page), SHOP);
  },

  "denied storage is reported, with a download": async (world) => {
    const page = await world.open();
    await page.evaluate(() => {
      IDBFactory.prototype.open = () => {
        throw new DOMException("denied", "SecurityError");
      };
    });
    await write(page);
    await alert(page).getByText("not saved: the browser denied").waitFor();
    assert.equal(await downloaded(page, button(page, "Download")), SHOP);
  },

  "a failed write is repeated when the tab is hidden": async (world) => {
    const page = await world.open();
    await page.evaluate(() => {
      const { put } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.put = function (version) {
        if (!self.isRepaired) throw new DOMException("connection lost", "UnknownError");
        return put.call(this, version);
      };
    });
    await write(page);
    await alert(page).getByText("not saved").waitFor();
    await page.evaluate(() => {
      self.isRepaired = true;
      document.dispatchEvent(new Event("visibilitychange"));
    });
    await saved(page);
    assert.equal(await reopen(page), SHOP);
  },

  "the slider of a part in a released design opens as a slider": async (world) => {
    const page = await world.open();
    await page.evaluate(storeSample, WITH_SLIDER);
    assert.equal(await reopen(page, 0), WITH_SLIDER[0].text);
    assert.equal(await slider(page, "errors@app/2").getAttribute("aria-valuetext").then((text) => parseFloat(text)), 30);
  },

  "a released design with SLO tiles and beats opens whole": async (world) => {
    const page = await world.open();
    await page.evaluate(storeSample, WITH_BEATS);
    assert.equal(await reopen(page, 0), WITH_BEATS[0].text);
    await page.locator(".c-slo").nth(1).waitFor();
  },

  "a released design without an incident opens whole": async (world) => {
    const page = await world.open();
    await page.evaluate(storeSample, WITH_CELLS);
    assert.equal(await reopen(page, 0), WITH_CELLS[0].text);
  },

  "designs of format 1 open, and are restored, renamed, duplicated and deleted": async (world) => {
    const page = await world.open();
    await page.evaluate(storeSample, SAMPLE);
    assert.match(await reopen(page, 0), /app: \[300, -80\]/);
    assert.equal(await reopen(page, 1), `${SHOP}faults: [`);
    await fromHeader(page, "My designs");
    await dialog(page).getByText("Earlier versions (1)").click();
    await afterOpening(page, () => button(page, "Restore").click());
    const restored = SHOP.replace("replicas: 2", "replicas: 3");
    assert.equal(await text(page), restored);
    await fromHeader(page, "My designs");
    for (const [index, ...names] of [[0, "Store", "Drawn"], [1, "<i>Plan", "Store"]]) {
      await button(designs(page).nth(index), "Rename").click();
      await page.keyboard.type(`${names[0]}\n`);
      await listed(page, ...names);
    }
    await button(designs(page).nth(1), "Duplicate").click();
    await listed(page, "Store (copy)", "<i>Plan", "Store");
    await button(designs(page).nth(2), "Delete").click();
    await listed(page, "Store (copy)", "<i>Plan");
    assert.deepEqual(await violations(page, "dialog"), []);
    await button(dialog(page), "Undo").click();
    await listed(page, "Store (copy)", "<i>Plan", "Store");
    assert.equal(await downloaded(page, button(designs(page).nth(2), "Download")), restored.replace("Shop", "Store"));
  },

  "an embed stores nothing": async (world) => {
    const page = await world.open(`?embed=1${tree(2, 1)}`);
    await afterRun(page, () => slider(page, "rate").press("ArrowRight"));
    assert.deepEqual(await page.evaluate(async () => [await indexedDB.databases(), localStorage.length]), [[], 0]);
  },
};
