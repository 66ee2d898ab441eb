// A custom design opens with its trigger and cause, and "Find a fix" repairs it.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { PREFIX } from "../harness.mjs";
import { BUTTON, button, dialog, settled, shows, violations } from "../page.mjs";
import { text, write } from "../workspace.mjs";

const OUTAGE = {
  v: 1,
  duration: "8s",
  nodes: { users: { kind: "client" }, lb: { kind: "balancer" }, app: { kind: "service", replicas: 2, handlers: { any: [{ work: "5ms" }] } } },
  calls: { "users->lb": { timeout: "1s" }, "lb->app": { timeout: "200ms" } },
  workload: { users: { loop: "open", to: "lb", rate: "40/s" } },
  faults: [{ name: "outage", fault: "crash", target: "app/1", at: "2s", duration: "4s" }],
  slos: ["availability >= 97%"],
};

/** @param {object} scenario */
const fragment = (scenario) => `#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("../harness.mjs").World} World */

/** @param {Page} page */
const sentence = (page) => page.locator(".because");

/** @param {Page} page */
const diagnosed = (page) => shows(page.locator(".because.is-diagnosed"), /app\/1 is down/);

/** @param {Page} page */
const controls = (page) => page.locator(".c-controls [data-control]").evaluateAll((all) => all.map((control) => control.getAttribute("data-control") ?? ""));

/** @type {(page: Page, scenario: unknown, options?: object) => Promise<import("../../../static/netsplit").Diagnosis[]>} */
const diagnose = (page, scenario, options) =>
  page.evaluate(async ([path, ...values]) => (await import(`${path}netsplit.js`)).diagnose(...values), [PREFIX, scenario, options]);

/** @param {Page} page */
async function keepFix(page) {
  await button(page, "Apply the fix").click();
  await page.locator(".c-design").first().waitFor({ state: "detached" });
  await settled(page);
}

/** @param {Page} page */
async function applyFix(page) {
  await button(page, "Find a fix").click();
  await keepFix(page);
}

/** @type {(query: string) => (world: World) => Promise<void>} */
const repairs = (query) => async (world) => {
  const page = await world.open(`?seed=5${query}${fragment(OUTAGE)}`);
  await diagnosed(page);
  const requests = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.doesNotMatch(requests.join(), /guidance|tools-worker|netsplit-tools-\w+(\.js|_bg)/);
  const worker = page.waitForEvent("worker");
  await button(page, "Find a fix").focus();
  await worker;
  const [{ triggers, cause, fix }] = await diagnose(page, OUTAGE, { seed: 5 });
  assert.deepEqual(triggers, ["faults.outage"]);
  assert.equal(await sentence(page).textContent(), cause);
  await page.locator(".c-controls [data-control]").nth(3).waitFor();
  const before = await controls(page);

  await button(page, "Find a fix").click();
  await page.getByText(`${fix.text.split(". ")[0]}.`).first().waitFor();
  await page.locator(".c-design").nth(1).waitFor();
  await page.locator('.c-controls [data-control="faults.outage.duration"]').waitFor();
  assert.deepEqual(await violations(page), []);
  await keepFix(page);
  await shows(page.locator("[data-metric=availability] b"), /\d.*→.*100/s);
  assert.equal(await page.locator(".c-failed, .find-fix").count(), 0);
  const after = await controls(page);
  assert.ok(after.some((name) => fix.set[0].split("=")[0].endsWith(name)), `${fix.set[0]} in ${after}`);
  /** @param {string[]} row */
  const keepsPlaces = (row) => before.every((name, place) => [place, -1].includes(row.indexOf(name)));
  assert.ok(keepsPlaces(after), `${before}, then ${after}`);

  await button(page, BUTTON.undo).click();
  await button(page, "Find a fix").waitFor();
  await settled(page);
  await page.locator(`.c-controls [data-control="${before[3]}"]`).waitFor();
  assert.ok(keepsPlaces(await controls(page)), `${before}, then ${await controls(page)}`);
};

/** The statement of the fix, and the number of workers that searched for it. */
async function searchWith(world, cores) {
  const page = await world.fresh();
  await page.addInitScript((value) => Object.defineProperty(navigator, "hardwareConcurrency", { value }), cores);
  await page.addInitScript(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (message, ...rest) {
      if (message.start === "startSampler") globalThis.searchWorkers = (globalThis.searchWorkers ?? 0) + 1;
      post.call(this, message, ...rest);
    };
  });
  await page.goto(world.address(`?seed=5${fragment(OUTAGE)}`));
  await diagnosed(page);
  await button(page, "Find a fix").click();
  await button(page, "Apply the fix").waitFor();
  return { statement: await page.locator(".because:not(.is-pending)").innerText(), workerCount: await page.evaluate(() => globalThis.searchWorkers) };
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "a linked design opens with the API's answer, and its fix can be applied and undone": repairs(""),
  "an embed does the same": repairs("&embed=1"),

  "the search takes a worker for each spare core, and finds the same fix": async (world) => {
    const alone = await searchWith(world, 2);
    assert.equal(alone.workerCount, 1);
    assert.deepEqual(await searchWith(world, 4), { statement: alone.statement, workerCount: 3 });
  },

  "a design in the workspace is diagnosed after an edit, and its fix keeps the comments": async (world) => {
    const entries = Object.entries(OUTAGE).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`);
    const page = await write(await world.open(fragment({ ...OUTAGE, faults: [] })), `# As deployed.\n${entries.join("")}`);
    await diagnosed(page);
    await applyFix(page);
    assert.match(await text(page), /^# As deployed\.[^]*controls:/);
    assert.equal(await page.locator(".find-fix").count(), 0);
  },

  "a tile selects its SLO's chart and statement, also by keyboard and in the link": async (world) => {
    const page = await world.open(fragment({ ...OUTAGE, slos: ["p99 <= 1s", ...OUTAGE.slos] }));
    const title = page.locator(".c-axis > span").first();
    await diagnosed(page);
    await shows(title, "Availability");
    await page.locator("[data-metric=p99]").press("Enter");
    await shows(title, "p99 latency");
    await shows(page.locator(".c-bound"), "SLO ≤ 1 s");
    await shows(page.locator(".because:not(.is-pending)"), /from 2 to 6 s/);
    await page.waitForURL((url) => url.searchParams.get("tile") === "p99");
    assert.deepEqual(await violations(page), []);
  },

  "a design with a lab's id and steps is still the user's own": async (world) => {
    const story = { tries: [{ text: "Add a replica.", set: { "nodes.app.replicas": 3 } }] };
    const page = await world.open(fragment({ ...OUTAGE, id: "start", story }));
    await diagnosed(page);
    await button(page, "Find a fix").waitFor();
  },

  "a design without a fix says so, and one without an SLO gets its Impact": async (world) => {
    const page = await world.open(fragment({ ...OUTAGE, faults: [], slos: ["p50 <= 1ms"] }));
    await button(page, "Find a fix").click();
    await dialog(page).getByText(/^Nothing that was tried meets the SLO/).waitFor();
    assert.equal(await button(page, "Apply the fix").count(), 0);
    const unchecked = await world.open(fragment({ ...OUTAGE, slos: [] }));
    await shows(sentence(unchecked), /from 2 to 6 s.*requests fail/);
    assert.equal(await unchecked.locator(".find-fix").count(), 0);
  },

  "the API diagnoses YAML with settings, and refuses invalid input": async (world) => {
    const page = await world.open();
    const yaml = Object.entries(OUTAGE).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join("");
    const [answer] = await diagnose(page, yaml);
    assert.deepEqual(Object.keys(answer).sort(), ["cause", "fix", "mitigation", "no_fix", "slo", "stopped_early", "trigger", "triggers"]);
    assert.deepEqual(await diagnose(page, yaml, { set: { "faults.outage.enabled": false } }), []);
    await assert.rejects(diagnose(page, "start", { seed: -1 }), /options\.seed/);
  },
};
