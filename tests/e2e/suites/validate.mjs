// The page of references: expected and measured, in the reader's browser.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { FULL, SITE } from "../harness.mjs";
import { explore, metrics, settled, violations } from "../page.mjs";

/** What the topic "calls" gives natively, by the name of the row. */
const native = new Map(
  readFileSync(new URL("../../suites/figures.txt", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split("\t"))
    .map(([name, measured, error]) => [name, { measured: Number(measured), error: Number(error) }]),
);

async function opened(world, options) {
  const page = await world.fresh(options);
  await page.goto(world.address("validate/"));
  await settled(page);
  return page;
}

const status = (page) => page.getByRole("status");
const topic = (page, name) => page.getByRole("button", { name: `Run ${name}`, exact: true });

/** Every row that has been measured, as the page has it. */
const measured = (page) =>
  page.$$eval("tr[data-measured]", (rows) =>
    rows.map((row) => ({
      name: `${row.closest("tbody").dataset.reference}: ${row.dataset.figure}`,
      measured: Number(row.dataset.measured),
      error: row.dataset.standard_error === "null" ? 0 : Number(row.dataset.standard_error),
      verdict: row.lastElementChild.textContent,
    })),
  );

async function ranCalls(world, options) {
  const page = await opened(world, options);
  await topic(page, "Calls").click();
  await status(page).getByText("checks passed").waitFor({ timeout: 150_000 });
  return page;
}

async function asNatively(world) {
  const page = await ranCalls(world);
  const rows = await measured(page);
  assert.equal(await page.locator("#calls .tally").innerText(), `${native.size} checks: passed`);
  assert.deepEqual(
    new Map(rows.map(({ name, measured, error }) => [name, { measured, error }])),
    native,
  );
  assert.ok(rows.every(({ verdict }) => verdict === "passed"), JSON.stringify(rows));
}
asNatively.minutes = 4;

async function accessible(world) {
  for (const colorScheme of ["light", "dark"]) {
    const page = await ranCalls(world, { colorScheme });
    // All topics have the same markup.
    for (const details of (await page.locator("summary").all()).slice(0, FULL ? undefined : 3)) await details.click();
    const found = await violations(page);
    assert.deepEqual(found, [], colorScheme);
    await world.reset();
  }
}
accessible.minutes = 6;

export const tests = {
  "a topic gives the figures that it gives natively": asNatively,
  "axe finds nothing on the page of references": accessible,

  "every figure of every topic is listed before anything runs": async (world) => {
    const page = await opened(world);
    const figures = await page.locator("tr[data-figure]").count();
    assert.equal(await status(page).innerText(), `${figures} checks`);
    assert.ok(figures > 50, `${figures} figures`);
    assert.deepEqual(await measured(page), []);
    assert.equal(await page.getByRole("alert").isVisible(), false);
  },

  "the page opens as a summary, and an anchor opens its topic": async (world) => {
    const page = await opened(world);
    assert.equal(await page.locator("details[open]").count(), 0);
    assert.equal(await page.locator("#calls .tally").innerText(), `${native.size} checks: not run`);
    await page.goto(world.address("validate/#calls"));
    await page.locator("#calls tr[data-figure]").first().waitFor();
    assert.equal(await page.locator("details[open]").count(), 1);
  },

  "every static page has the same navigation bar": async (world) => {
    const page = await world.fresh();
    for (const folder of ["labs/", "reference/", "glossary/", "docs/", "docs/labs/", "check/", "validate/", "api/"]) {
      await page.goto(world.address(folder));
      const links = await page.getByRole("navigation", { name: "Site" }).getByRole("link").evaluateAll((all) => all.map(({ href }) => href));
      const expected = ["labs/", "?lab=own-architecture", "check/", "docs/", "validate/"];
      assert.deepEqual(links, expected.map((path) => world.address(path)), folder);
    }
  },

  "a released link to a section of the manual follows it to its new page": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address("docs/nodes/#rebalances"), { waitUntil: "commit" });
    await page.waitForURL(world.address("docs/brokers/#rebalances"));
    assert.equal(await page.locator(".manual nav [open] [aria-current]").innerText(), "Brokers and events");
  },

  "the gallery and the manual can be searched": async (world) => {
    const page = await world.fresh();
    for (const [folder, query, first] of [["labs/", "circuit breakers", "labs/circuit-breaker/"], ["docs/", "lab catalogue", "docs/labs/#lab-catalogue"]]) {
      await page.goto(world.address(folder));
      await page.getByRole("searchbox").fill(query);
      assert.equal(await page.locator(".search li a").first().evaluate(({ href }) => href), world.address(first));
      await page.getByRole("searchbox").fill("zzzz");
      await status(page).getByText('No results for "zzzz".').waitFor();
      assert.deepEqual(await violations(page), [], folder);
    }
  },

  "the gallery's search ranks the lab that teaches a symptom first": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address("labs/"));
    const cases = [["two leaders", "raft-partition"], ["stale reads", "quorum"], ["lost write", "leader-follower"], ["read replica", "read-replicas"]];
    for (const [query, lab] of cases) {
      await page.getByRole("searchbox").fill("");
      await page.getByRole("searchbox").fill(query);
      assert.equal(await page.locator(".search li a").first().evaluate(({ href }) => href), world.address(`labs/${lab}/`), query);
    }
  },

  "the manual's search ranks the topic first, highlights matches and tolerates typos": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address("docs/tutorial/"));
    const cases = [
      ["packet loss", "docs/faults/"],
      ["how do I crash a node", "docs/faults/", 2],
      ["circuit braeker", "docs/call-policies/"],
      ["embed in mkd", "docs/embedding/"],
      ["autoscaling zzzz", "docs/scaling/"],
    ];
    for (const [query, expected, rank = 1] of cases) {
      await page.getByRole("searchbox").fill("");
      await page.getByRole("searchbox").fill(query);
      await page.locator(".search li mark").first().waitFor();
      const found = await page.locator(".search li a").evaluateAll((all) => all.map(({ href }) => href.split("#")[0]));
      assert.ok(found.slice(0, rank).includes(world.address(expected)), `${query}: ${found.slice(0, 3)}`);
      assert.ok(!found.includes(world.address("docs/")), `${query}: the table of contents is not a result`);
    }
    await page.getByRole("searchbox").fill("hedging");
    const marked = await page.locator(".search li mark").allTextContents();
    assert.ok(marked.includes("hedged") && marked.every((word) => /^hedg/i.test(word)), marked.join());
    assert.deepEqual(await violations(page), []);
  },

  "a reference opens in the lab, and says what is expected": async (world) => {
    const page = await opened(world);
    await page.locator("#calls > summary").click();
    await page.getByRole("link", { name: "three layers of 4 attempts, the last layer fails" }).click();
    // The page of references is settled too, so wait until it is left.
    await page.waitForURL(({ pathname }) => !pathname.endsWith("/validate/"));
    await settled(page);
    assert.equal(await page.locator("html").getAttribute("data-state"), "ready");
    await page.locator(".story > summary").click();
    await page.getByText("About this lab").click();
    await page.locator(".notes").getByText("The expected results across those runs are: attempts at the first layer 4,").waitFor();
    await explore(page, "Metrics");
    assert.equal((await metrics(page)).amplification, "64.00");
  },

  "a run can be stopped and started again": async (world) => {
    const page = await opened(world);
    await page.getByRole("button", { name: "Run all", exact: true }).click();
    await status(page).getByText(/^[1-9]\d* of/).waitFor();
    await page.getByRole("button", { name: "Stop" }).click();
    assert.equal(await status(page).innerText(), "Stopped.");
    assert.equal(await page.locator("tr.waiting").count(), 0, "nothing waits any more");
    await topic(page, "Calls").click();
    await page.locator("#calls > summary").click();
    await page.locator("#calls tr[data-measured]").first().waitFor();
  },

  "without the program the page says so, and still lists what is expected": async (world) => {
    const page = await world.fresh();
    await page.route("**/netsplit.js", (route) => route.abort());
    await page.goto(world.address("validate/"));
    await page.getByRole("alert").getByText("The checks cannot run").waitFor();
    assert.ok((await page.locator("tr[data-figure]").count()) > 50, "the figures are listed");
    world.complaints = world.complaints.filter((complaint) => !/netsplit\.js|ERR_FAILED/.test(complaint));
  },

  "the gallery leads to the page of references": async (world) => {
    const page = await world.open();
    await page.getByRole("button", { name: "Labs" }).click();
    await page.getByRole("dialog").locator('a[href$="validate/"]').click();
    await page.getByRole("heading", { name: "Expected and measured" }).waitFor();
  },

  "the first page does not carry the references": async () => {
    const program = readdirSync(SITE).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));
    const bytes = readFileSync(path.join(SITE, program));
    assert.ok(bytes.includes("found no scenario") || bytes.length > 100_000, "this is the program");
    assert.equal(bytes.includes("Queueing Systems"), false, "it has a source of a reference in it");
  },
};
