// What the tests know of the page: every name, attribute and address they rely on is in this file.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { deflateRawSync } from "node:zlib";

/** A lab that has a slider, a diagram with several nodes, and more than one simulated second. */
export const LAB = "layered-architecture";

/** A control of that lab, with two values in its range. */
export const CONTROL = { name: "apps", low: "1", high: "6" };

/** A moment of that lab that is measured: what happens then shows in the numbers. */
export const MOMENT = "t=16s";

/** A node of that lab's diagram that others need. */
export const NODE = "app";

/** Accessible names of buttons. */
export const BUTTON = {
  play: /^play$/i,
  pause: /^pause$/i,
  next: /^next event/i,
  previous: /^previous event/i,
  share: /^share$/i,
  crash: /^crash$/i,
  cut: /^partition$/i,
  undo: /^undo$/i,
  labs: /^labs$/i,
  theme: /^theme/i,
};

/** A small scenario that is fine, with a client, a service and a store: for tests to change. */
export const small = () => ({
  v: 1,
  duration: "2s",
  cool_down: "100ms",
  nodes: {
    users: { kind: "client" },
    app: { kind: "service", handlers: { any: [{ work: "1ms" }, { call: "db" }] } },
    db: { kind: "store" },
  },
  network: {},
  workload: { users: { loop: "open", to: "app", rate: "50/s" } },
});

/** A service that calls another node. */
export const calling = (callee) => ({ kind: "service", handlers: { any: [{ call: callee }] } });

/** The link to a tree of so many nodes, each of which calls two others. */
export function tree(count, replicas) {
  const service = (index) => {
    const callees = [2 * index + 1, 2 * index + 2].filter((callee) => callee < count - 1).map((callee) => `s${callee}`);
    const any = [{ work: "1ms" }, ...(callees.length ? [{ parallel: callees }] : [])];
    return { kind: "service", replicas, concurrency: 1000, handlers: { any } };
  };
  const services = Array.from({ length: count - 1 }, (_, index) => [`s${index}`, service(index)]);
  const scenario = {
    v: 1,
    duration: "2s",
    nodes: { users: { kind: "client" }, ...Object.fromEntries(services) },
    workload: { users: { loop: "open", to: "s0", rate: "20/s" } },
    controls: [{ name: "rate", label: "Rate", path: "workload.users.rate", from: "10/s", to: "50/s" }],
  };
  return `#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;
}

const root = "html";

/** The state of the page: `loading`, `running`, `ready` or `error`. */
export const state = (page) => page.locator(root).getAttribute("data-state");

/** The page's state, open dialog and alerts in one line, for the report of a failed test. */
export const status = (page) =>
  page.evaluate(() => {
    const texts = [...document.querySelectorAll("dialog[open] h2, [role=alert]")].map(({ textContent }) => textContent.slice(0, 300));
    return `page: ${JSON.stringify({ ...document.documentElement.dataset, texts })}`;
  });

/** How many runs the page has shown. */
export const runs = async (page) => Number((await page.locator(root).getAttribute("data-run")) ?? 0);

/** Waits until the page has rendered all earlier input. After a slow render, Yew resumes on a timer, which fires before a later timer. */
export const rendered = (page) => page.waitForFunction(() => new Promise((resolve) => setTimeout(resolve, 0, true)));

/** Waits until the page shows a finished run, or says what is wrong, and its tools have their answers. */
export async function settled(page) {
  await rendered(page);
  await page.waitForFunction(() => document.documentElement.matches(":is([data-state=ready], [data-state=error]):not([data-reading])"));
}

/** Does something and waits for the run that it causes. */
export async function afterRun(page, action) {
  await rendered(page);
  const before = await runs(page);
  await action();
  await page.waitForFunction(
    (count) => {
      const { run, state, reading } = document.documentElement.dataset;
      return Number(run ?? 0) > count && state === "ready" && reading === undefined;
    },
    before,
  );
}

/** Waits until an element's text matches. Reading the text at once could return the text from before a worker has answered. */
export const shows = (locator, pattern) => locator.filter({ hasText: pattern }).waitFor({ state: "attached" });

export const button = (page, name) => page.getByRole("button", { name }).first();

export const control = (page, name) => page.locator(`[data-control="${name}"]`);
export const slider = (page, name) => control(page, name).locator("input[type=range]").first();
export const typed = (page, name) => control(page, name).locator("input:not([type=range])").first();

/** Drags a slider from its middle to its end with the mouse, and waits for the run. */
export async function dragToEnd(page, range) {
  await range.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await range.boundingBox();
  await afterRun(page, async () => {
    await page.mouse.move(x + width / 2, y + height / 2);
    await page.mouse.down();
    await page.mouse.move(x + width, y + height / 2, { steps: 10 });
    await page.mouse.up();
  });
}

/**
 * Moves a control's slider up and down again, each time when the run before is seen, over a part of its range around its own value.
 * Returns the milliseconds from each move to its first `picture`, its `numbers` and its `complete` result, measured in the page.
 * `data-picture` is the run of the figure or diagram on screen; `data-run` follows when the numbers have arrived too.
 */
export const drag = (page, name, moves, part) => slider(page, name).evaluate(moveSlider, [moves, part]);

async function moveSlider(slider, [moves, part]) {
  const [low, high, own, unit] = [slider.min, slider.max, slider.value, slider.step || 1].map(Number);
  // All in places of the slider, from 0 to `last`.
  const last = Math.round((high - low) / unit);
  const reach = Math.max(1, Math.round((part * last) / 2));
  const from = Math.max(0, Math.min(Math.round((own - low) / unit) - reach, last - 2 * reach));
  const step = Math.max(1, Math.round(reach / 5));
  const count = Math.max(1, Math.floor(Math.min(2 * reach, last - from) / step));
  // Up and down again, so that neighbours always differ.
  const wave = (move) => (move % (2 * count) <= count ? move % (2 * count) : 2 * count - (move % (2 * count)));
  const write = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set;
  const root = document.documentElement;

  const painted = (name, start) =>
    new Promise((resolve) => {
      const before = Number(root.getAttribute(name));
      const observer = new MutationObserver(() => {
        if (Number(root.getAttribute(name)) <= before) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - start)));
      });
      observer.observe(root, { attributes: true, attributeFilter: [name] });
    });

  const once = async (value) => {
    const start = performance.now();
    // Earlier releases draw no picture before the result.
    const both = [root.dataset.picture ? "data-picture" : "data-run", "data-run"].map((name) => painted(name, start));
    const read = () => [...document.querySelectorAll("[data-metric] .v")].map((one) => one.textContent).join();
    const before = read();
    write.call(slider, value);
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    // A curve has the numbers before the run does.
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    const early = read() === before ? Infinity : performance.now() - start;
    const [picture, complete] = await Promise.all(both);
    return { picture, numbers: Math.min(early, complete), complete };
  };

  const times = [];
  for (let move = 0; times.length < moves; move += 1) {
    const value = low + (from + wave(move) * step) * unit;
    if (Math.abs(Number(slider.value) - value) > unit / 2) times.push(await once(value));
  }
  return times;
}

/** Waits until the worker is idle, and returns its cache's `hits`, `misses` and `prefetched` runs; not in Firefox. */
export async function workerCounters(page) {
  // The page sends its whole hint 200 ms after it has drawn.
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 400))));
  return page.workers()[0].evaluate(async () => {
    while (!globalThis.idleCounters) await new Promise((resolve) => setTimeout(resolve, 20));
    return globalThis.idleCounters;
  });
}

/** Adds a service to the editor's diagram and removes it, again and again. Answers with the milliseconds from each edit to its picture. */
export const edit = (page, edits) => page.evaluate(addAndRemove, edits);

async function addAndRemove(edits) {
  const root = document.documentElement;
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const times = [];
  while (times.length < edits) {
    const adds = times.length % 2 === 0;
    if (adds) document.querySelector('[data-node="s0"]').dispatchEvent(new MouseEvent("click", { bubbles: true }));
    await painted();
    const [before, start] = [root.dataset.run, performance.now()];
    document.querySelector(adds ? ".palette [data-kind=service]" : ".design-menu [aria-label=Remove]").click();
    while (root.dataset.run === before) await painted();
    times.push(performance.now() - start);
  }
  return times;
}

/** A tree of so many nodes in the editor. */
export async function editing(world, count) {
  const page = await world.open(tree(count, 1));
  await startEditing(page);
  await page.locator('[data-node="s0"]').first().waitFor({ state: "attached" });
  return page;
}

/** Bytes that the program holds in the page and in its worker, and objects, elements and listeners of the page; not in Firefox. */
export async function memory(page) {
  const held = async ([address]) => (await (await import(address)).default()).memory.buffer.byteLength;
  const address = await page.locator("script[data-page-js]").evaluate((script) => new URL(script.dataset.pageJs, document.baseURI).href);
  const [worker] = page.workers();
  const bytes = { page: await page.evaluate(held, [address]), worker: await worker.evaluate(held, [address]) };
  const tools = await page.context().newCDPSession(page);
  await tools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await tools.send("Runtime.getHeapUsage");
  const { nodes, jsEventListeners } = await tools.send("Memory.getDOMCounters");
  await tools.detach();
  return { ...bytes, heap: usedSize, nodes, listeners: jsEventListeners };
}

const values = (page, key) =>
  page.$$eval(`[data-${key}]`, (all, name) => Object.fromEntries(all.map((one) => [one.dataset[name], one.querySelector(".v")?.textContent.trim()])), key);

/** The numbers on the stage, by metric. */
export const stageMetrics = (page) => values(page, "metric");

/** The numbers that the page offers: those on the stage or, while Explore is open, all of its Metrics tab. */
export async function metrics(page) {
  const [openTab] = await page.locator(".explore [role=tab][aria-selected=true]").allTextContents();
  if (!openTab) return stageMetrics(page);
  const press = (target) => target.dispatchEvent("click");
  await explore(page, "Metrics", press);
  await page.locator(".metrics[aria-busy=true]").waitFor({ state: "detached" });
  const numbers = await values(page, "number");
  await explore(page, openTab, press);
  return numbers;
}

const click = (target) => target.click();

export const panel = (page) => page.locator("aside.explore");

/** Opens every folded row of the panel. */
export const unfold = (page) => page.$$eval(".explore .fold", (folds) => folds.forEach((fold) => (fold.open = true)));

/** Opens Explore at Settings, Metrics, Events or Analyse, with all rows unfolded. */
export async function explore(page, name = "Settings", press = click) {
  await rendered(page);
  if (!(await panel(page).count())) await press(page.locator(".view-switch"));
  await press(tab(page, name));
  await page.locator(`#pane[aria-label=${name}]`).waitFor();
  await unfold(page);
}

/** Opens the workspace. */
export async function startEditing(page, press = click) {
  if (!(await page.locator(".open-editor").count())) await explore(page, "Settings", press);
  await press(button(page, "Edit the design"));
  await page.locator("#editor").waitFor();
}

/** Presses a button of the header, in its menu if it is there. */
export async function fromHeader(page, name, press = click) {
  const target = button(page.locator("#app .top"), name);
  if (!(await target.isVisible())) await press(page.locator(".site-menu > summary"));
  await press(target);
}

/** Chooses a figure by its id or family. Without one, chooses the architecture. */
export async function showFigure(page, id = "") {
  await page.locator(".figure-menu > summary").click();
  await page.locator(id ? `[data-show^="${id}"]` : "[data-show]").first().click();
}

/** Opens the inspector of a node or call, from the list in Settings. */
export async function inspect(page, name, press = click) {
  await explore(page, "Settings", press);
  await press(page.locator(`[data-select="${name}"]`));
  await inspector(page).getByText(name, { exact: true }).first().waitFor();
}

/** The dock of the part that is selected on the canvas. */
export const dock = (page) => page.locator("dialog[open]:has(> .design-menu)");

const isEditing = (page) => page.locator("#editor").count();

export const diagram = (page) => page.locator("svg[data-diagram]").first();
export const node = (page, name) => page.locator(`svg[data-diagram] [data-node="${name}"]`).first();
export const nodes = (page) => page.locator("svg[data-diagram] [data-node]");
/** Opens a node's inspector. On the canvas, clicks the name on its first card, because its middle may be a replica. */
export async function selectNode(page, name) {
  if (!(await isEditing(page))) return inspect(page, name);
  await node(page, name).locator(".f-target").first().click({ position: { x: 20, y: 10 } });
  return button(dock(page), "All settings").click();
}
export const calls = (page) => page.locator("svg[data-diagram] [data-call]");

export const timeline = (page) => page.locator('[data-timeline=""]');

/** The cursor on the timeline, in simulated seconds. */
export async function cursor(page) {
  // Like `rendered`, but `page` may be a frame locator.
  await timeline(page).evaluate(() => new Promise((resolve) => setTimeout(resolve)));
  return Number(await timeline(page).getAttribute("aria-valuenow"));
}

/** The end of the timeline, in simulated seconds. */
export const end = async (page) => Number(await timeline(page).getAttribute("aria-valuemax"));

/** Goes to the try with this index through the list of all steps, and waits for its run. */
export async function goToTry(page, index) {
  const item = page.locator(`[data-try="${index}"]`);
  if (!(await item.isVisible())) await page.locator(".story > summary").click();
  await item.click();
  await page.locator(`.step[data-step="${index + 1}"]`).waitFor();
  await settled(page);
}

/** Starts an analysis, by a part of its question or description. */
export async function analyse(page, name, press = click) {
  await explore(page, "Analyse", press);
  await press(button(page.locator(".analysis"), name));
}

/** The cells of the weak points, or the one with an id such as `db:hang`. */
export const cells = (page, id) => page.locator(id ? `[data-cell="${id}"]` : "[data-cell]");

/** Presses one of the buttons below the map of weak points. */
export async function fromMap(page, name) {
  await analyse(page, "What breaks it?");
  await button(page.locator(".c-survey"), name).click();
}

/** What is said of the part that is selected. */
export const inspector = (page) => page.locator("section.inspector");

/** A tab of Explore. */
export const tab = (page, name) => page.locator(".explore [role=tab]", { hasText: name });

/** The view below the figure whose title starts with `name`: Operations, Space-time, State, Log or Latency. */
export const detail = (page, name) => page.locator(`.detail[aria-label^="${name}"]`);

/** Opens such a view from the panel. */
export async function openDetail(page, name, press = click) {
  await explore(page, name === "Latency" ? "Metrics" : "Events", press);
  await press(panel(page).locator(".tool", { hasText: new RegExp(`^${name}`) }).first());
  await detail(page, name).waitFor();
}

/** The view of a stretch of the run that stands in front. */
export const view = (page) => page.locator("[data-stretch]");

/** The stretch that is shown: from and to, in simulated seconds. */
export const stretch = async (page) => [
  Number(await view(page).getAttribute("data-from")),
  Number(await view(page).getAttribute("data-to")),
];

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** What axe finds, as sentences: on the whole page, or within the elements that a selector matches. */
export async function violations(page, selector) {
  await page.evaluate(axe);
  const { violations: found } = await page.evaluate((within) => globalThis.axe.run(within ?? document, { resultTypes: ["violations"] }), selector);
  return found.map(({ id, help, nodes }) => {
    const where = nodes.slice(0, 3).map(({ target, failureSummary }) => `${target} (${oneLine(failureSummary)})`);
    return `${id}: ${help}, at ${where.join("; ")}${nodes.length > 3 ? ` and ${nodes.length - 3} more` : ""}`;
  });
}

const oneLine = (text) => text.replaceAll(/\s+/g, " ");

export const alert = (page) => page.locator("[role=alert]:visible").first();
export const dialog = (page) => page.locator("dialog[open], [role=dialog]").first();

/** The links to labs in the gallery, once it is open. */
export const cards = (page) => dialog(page).locator('.cards a[href*="lab="]');

/** Opens the gallery, and waits for its list of labs to load. */
export async function openGallery(page) {
  await button(page, BUTTON.labs).click();
  await cards(page).first().waitFor();
}

/** The ids of all labs, as the gallery lists them. */
export async function labs(page) {
  await openGallery(page);
  const ids = await cards(page).evaluateAll((all) => all.map((link) => new URL(link.href).searchParams.get("lab")));
  await page.keyboard.press("Escape");
  await dialog(page).waitFor({ state: "hidden" });
  return [...new Set(ids)];
}

/** Opens the Share dialog at a form: Link, Embed or Picture. With `more`, also opens More. */
export async function share(page, form, { more = false } = {}) {
  await button(page, BUTTON.share).click();
  await dialog(page).getByRole("button", { name: form, exact: true }).click();
  if (more) await dialog(page).getByText("More", { exact: true }).click();
}

/** Opens the dialog, answers with its link, and closes it. */
export async function shared(page) {
  await button(page, BUTTON.share).click();
  const link = await dialog(page).getByLabel("Link", { exact: true }).inputValue();
  await page.keyboard.press("Escape");
  await dialog(page).waitFor({ state: "hidden" });
  return link;
}

/**
 * Jumps to five positions of a slider, and times each sentence that reports a clear effect.
 * @param {HTMLInputElement} slider
 * @returns {Promise<number[]>} Milliseconds from the move to the sentence.
 */
export async function sentenceDelays(slider) {
  const write = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set;
  const { dataset } = document.documentElement;
  const times = [];
  for (const ratio of [0.5, 0.1, 0.7, 0.3, 0.9]) {
    const position = Math.round(ratio * Number(slider.max));
    if (position === Number(slider.value)) continue;
    const [start, run] = [performance.now(), dataset.run];
    write.call(slider, position);
    for (const type of ["input", "change"]) slider.dispatchEvent(new Event(type, { bubbles: true }));
    const isPending = () => dataset.run === run || document.querySelector(".because.is-pending");
    while (isPending() && performance.now() - start < 60_000) await new Promise(requestAnimationFrame);
    if (isPending() || document.querySelector(".because:is(.is-better, .is-worse)")) times.push(performance.now() - start);
  }
  return times;
}
