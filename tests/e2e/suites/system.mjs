// Importing a system from its traces.

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { deflateRawSync, gzipSync } from "node:zlib";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, LAB, afterRun, button, dialog, fromHeader, inspector, metrics, node, selectNode, settled, small, typed, violations } from "../page.mjs";

/** Zipkin traces, ten a second, in which `front` calls `back`. */
function traces(count = 100, first = 0) {
  const spans = Array.from({ length: count }, (_, index) => {
    const [traceId, start, work] = [(first + index + 1).toString(16).padStart(16, "0"), 1e15 + (first + index) * 1e5, 5000 + (index % 10) * 500];
    const span = (id, parentId, kind, serviceName, margin) => ({
      traceId, id, parentId, kind, name: "get /cart", localEndpoint: { serviceName }, timestamp: start + 2000 - margin, duration: work + 2 * margin,
    });
    return [span("1", undefined, "SERVER", "front", 2000), span("2", "1", "CLIENT", "front", 500), span("3", "2", "SERVER", "back", 0)];
  });
  return JSON.stringify(spans.flat());
}

const link = (scenario) => `#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;

/** Drops files, given as contents by name. */
const drop = (page, files) =>
  page.evaluate(
    (all) => {
      const dataTransfer = new DataTransfer();
      for (const [name, bytes] of all) dataTransfer.items.add(new File([new Uint8Array(bytes)], name));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    },
    Object.entries(files).map(([name, contents]) => [name, [...Buffer.from(contents)]]),
  );

const title = (page) => page.locator("#app h1").textContent();

async function openImport(page) {
  await fromHeader(page, "New design");
  await dialog(page).getByRole("button", { name: "Import your system" }).click();
  await dialog(page).getByText("Nothing is uploaded: the model").waitFor();
}

async function openModel(page) {
  await drop(page, { "traces.json": traces() });
  await afterRun(page, () => button(page, "Open the model").click());
}

export const tests = {
  "dropped traces give a fit report, and the model opens as one undo step": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    const before = [await title(page), await metrics(page)];
    await drop(page, { "one.json": traces(50), "two.json.gz": gzipSync(traces(50, 50)) });
    const entry = dialog(page).locator(".entry-fit");
    await entry.getByText("100 traces").waitFor();
    assert.equal(await entry.locator("svg .p-trace").count(), 2);
    assert.deepEqual(await entry.locator("tbody th").allTextContents(), ["p50", "p95", "p99"]);
    assert.match(await dialog(page).textContent(), /front -> back: 100 calls/);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => button(page, "Open the model").click());
    await node(page, "back").waitFor();
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.deepEqual([await title(page), await metrics(page)], before);
    await page.waitForURL(new RegExp(`lab=${LAB}`));
  },

  "a chosen folder is read, and sampling corrects its rate": async (world) => {
    firefoxCannot("choose a folder");
    const folder = mkdtempSync(path.join(tmpdir(), "traces-"));
    try {
      mkdirSync(path.join(folder, "day"));
      writeFileSync(path.join(folder, "day", "traces.json"), traces());
      writeFileSync(path.join(folder, "README.md"), "Not a trace.");
      const page = await world.open();
      await openImport(page);
      await dialog(page).getByLabel("Choose a folder").setInputFiles(folder);
      await dialog(page).getByText(/^Skipped .*README\.md/).waitFor();
      await dialog(page).getByText(/100 traces, (9|10)(\.\d+)?\s?\/s/).waitFor();
      await dialog(page).getByLabel("Sampling").fill("50");
      await dialog(page).getByLabel("Sampling").press("Tab");
      await dialog(page).getByText(/100 traces, (19|20)(\.\d+)?\s?\/s/).waitFor();
    } finally {
      rmSync(folder, { recursive: true });
    }
  },

  "the example is shipped, and help leads to it": async (world) => {
    const page = await world.open();
    await fromHeader(page, "Help");
    await dialog(page).getByRole("button", { name: "Import your system" }).click();
    await button(page, "Try an example").click();
    await dialog(page).locator(".entry-fit svg").first().waitFor();
  },

  "a truncated file is refused and the design is kept": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    const before = await title(page);
    await drop(page, { "cut.json": traces().slice(0, 1000) });
    await dialog(page).getByRole("alert").getByText("cut.json").waitFor();
    assert.equal(await title(page), before);
    assert.equal(await button(page, BUTTON.undo).count(), 0);
  },

  "an import can be cancelled": async (world) => {
    const page = await world.open();
    // A worker that never answers keeps the import in progress.
    await page.evaluate(() => {
      const Plain = globalThis.Worker;
      globalThis.Worker = class extends Plain {
        postMessage(message, ...rest) {
          if (!message?.files) super.postMessage(message, ...rest);
        }
      };
    });
    await drop(page, { "traces.json": traces() });
    await dialog(page).getByRole("progressbar").waitFor();
    await button(page, "Cancel").click();
    await dialog(page).getByText("Cancelled.").waitFor();
    assert.equal(await dialog(page).getByRole("progressbar").count(), 0);
  },

  "a dropped scenario opens at once, in the workspace": async (world) => {
    const page = await world.open();
    await afterRun(page, () => drop(page, { "mine.json": JSON.stringify({ ...small(), title: "Mine" }) }));
    assert.equal(await page.getByLabel("Title", { exact: true }).inputValue(), "Mine");
  },

  "the inspector shows provenance, and an edited value is declared": async (world) => {
    const page = await world.open();
    await openModel(page);
    await selectNode(page, "back");
    const mark = (text) => inspector(page).locator('[data-provenance="nodes.back.concurrency"]', { hasText: text });
    await mark("assumed").waitFor();
    await typed(page, "nodes.back.concurrency").fill("77");
    await afterRun(page, () => typed(page, "nodes.back.concurrency").press("Enter"));
    await mark("declared").waitFor();
  },

  "selecting a node loads no tools until product defaults are asked for": async (world) => {
    const page = await world.open(link(small()));
    const loaded = () => performance.getEntriesByType("resource").some(({ name }) => /netsplit-tools-\w+_bg/.test(name));
    await selectNode(page, "app");
    await inspector(page).getByRole("heading", { name: "Parameters" }).waitFor();
    await settled(page);
    assert.equal(await inspector(page).locator("[data-provenance]").count(), 0);
    assert.equal(await page.evaluate(loaded), false);
    await button(page, "Show product defaults").click();
    await button(page, "Show product defaults").waitFor({ state: "detached" });
    await page.waitForFunction(loaded);
  },
};
