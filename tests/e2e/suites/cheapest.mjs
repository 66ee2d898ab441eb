// "Find the cheapest": the optimizer on the page.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { BUTTON, afterRun, analyse, button, dialog, explore, fromHeader, metrics, slider, small, violations } from "../page.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {{ open: (link: string, options?: object) => Promise<Page> }} World */

/**
 * The link to a service whose replicas each serve 25 requests/s, under a constant 60 requests/s: it needs three.
 * @type {(objectives: { want: string }[], price?: string) => string}
 */
function link(objectives, price = "$70") {
  const app = { kind: "service", replicas: 6, concurrency: 1, price, handlers: { any: [{ work: "40ms" }] } };
  const nodes = { users: { kind: "client" }, lb: { kind: "balancer", price: "$0" }, app };
  const workload = { users: { loop: "open", to: "lb", rate: "60/s", arrivals: "constant" } };
  const scenario = { ...small(), cool_down: "1s", duration: "4s", nodes, calls: { "lb->app": { balance: "round-robin" } }, workload, objectives };
  return `#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;
}

/** @param {Page} page */
const card = (page) => page.getByRole("region", { name: "Find the cheapest" });

/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => card(page).getByRole("button", { name, exact: true }).click();

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "the cheapest replica count is found, applied and undone": async (world) => {
    const page = await world.open(link([{ want: "p99 <= 100ms" }]));
    await analyse(page, "Find the cheapest");
    await press(page, "Search");
    await card(page).getByText("Cheapest confirmed design: nodes.app.replicas=3").waitFor();
    await card(page).getByText("The design passed on 20 of 20 fresh seeds.").waitFor();
    await card(page).getByRole("img", { name: "Frontier of p99 against cost" }).waitFor();
    await card(page).getByRole("row", { name: /^2 \$140 .* failed/ }).waitFor();
    const command = await card(page).getByLabel("CLI command", { exact: true }).inputValue();
    assert.match(command, /^netsplit optimize '[^']+' --over 'nodes\.app\.replicas=1\.\.12'/);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => press(page, "Apply this design"));
    assert.equal((await metrics(page)).cost, "$210");
    assert.equal(await card(page).getByText("earlier design").count(), 0, "only a varied parameter has changed");
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.equal((await metrics(page)).cost, "$420");
    await afterRun(page, () => slider(page, "global.latency").press("PageUp"));
    await card(page).getByText("These results are for the earlier design").waitFor();
  },

  "a lab's policy controls are varied under their labels": async (world) => {
    const page = await world.open("?lab=start");
    await analyse(page, "Find the cheapest");
    assert.equal(await card(page).getByRole("combobox", { name: /^Parameter: .*attempts/i }).inputValue(), "attempts");
  },

  "on a phone, a bad range is refused, a search is cancelled, and no design may pass": async (world) => {
    const page = await world.open(link([{ want: "p99 <= 10ms" }]), { viewport: { width: 390, height: 844 } });
    await analyse(page, "Find the cheapest");
    const values = card(page).getByLabel("Values");
    await values.fill("5..it's");
    await press(page, "Search");
    await card(page).getByRole("alert").getByText("expected an ascending range").waitFor();
    await page.waitForFunction(() => !document.documentElement.matches("[data-reading]"));
    const command = await card(page).getByLabel("CLI command", { exact: true }).inputValue();
    assert.ok(command.includes(String.raw`--over 'nodes.app.replicas=5..it'\''s'`), command);
    await values.fill("1..1000");
    await press(page, "Search");
    await press(page, "Cancel");
    await card(page).getByText(/^Cancelled\./).waitFor();
    await values.fill("1..3");
    await press(page, "Add a parameter");
    await card(page).getByRole("combobox", { name: "Parameter" }).last().fill("nodes.app.concurrency");
    assert.equal(await values.last().inputValue(), "1..8");
    await values.last().press("Enter");
    await card(page).getByText("No design meets the SLOs.").waitFor();
    await card(page).getByText(/^Closest design: .*p99 <= 10ms failed/).waitFor();
  },

  "the help leads to the search, which says what a scenario lacks": async (world) => {
    const page = await world.open(link([], "$0"));
    await fromHeader(page, /^help/i);
    await dialog(page).getByRole("button", { name: "Find the cheapest" }).click();
    await card(page).getByText("No node has a price").waitFor();
    await afterRun(page, () => card(page).getByRole("button", { name: /^Add SLOs/ }).click());
    await card(page).getByText("The optimizer needs at least one SLO").waitFor({ state: "detached" });
    await explore(page, "Metrics");
    await page.getByRole("button", { name: /^p99 latency . 250ms/ }).waitFor();
  },
};
