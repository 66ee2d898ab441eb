// Everything can be added, edited and taken away where it is shown.

import assert from "node:assert/strict";
import { LAB, afterRun, alert, button, control, inspect, inspector, metrics, selectNode, settled, slider, violations } from "../page.mjs";

const part = (page, path) => page.locator(`[data-part="${path}"]`);
const offer = (page, path) => page.locator(`[data-add="${path}"]`);

/** Opens a lab with a call selected. */
const atCall = (world, options) => world.open("?lab=start&select=lb->app", options);

export const tests = {
  "a part of a call is added with defaults, edited, linked, undone and removed": async (world) => {
    const page = await atCall(world);
    const path = "calls.lb->app.breaker";
    await afterRun(page, () => offer(page, path).click());
    await part(page, path).waitFor();
    await afterRun(page, () => slider(page, `${path}.failures`).press("End"));
    await page.waitForURL(/breaker\.failures=/);
    const again = await world.open(page.url());
    assert.deepEqual(await metrics(again), await metrics(page));
    await afterRun(page, () => button(page, /^undo$/i).click());
    await afterRun(page, () => button(page, /^undo$/i).click());
    await offer(page, path).waitFor();
    await afterRun(page, () => button(page, /^redo$/i).click());
    await afterRun(page, () => part(page, path).getByRole("button", { name: "Remove Breaker" }).click());
    await offer(page, path).waitFor();
  },

  "a policy is taken from a product, and says which": async (world) => {
    const page = await atCall(world);
    const choice = page.getByLabel("Breaker: use a product default");
    await choice.waitFor();
    await afterRun(page, () => choice.selectOption("Hystrix"));
    await inspector(page).getByText("Hystrix 1.5.18. A single half-open probe closes or reopens the breaker.").waitFor();
    assert.equal(await control(page, "calls.lb->app.breaker.open").locator("input[type=text]").inputValue(), "5s");
    assert.deepEqual(await violations(page), []);
  },

  "one choice applies all settings of a store product": async (world) => {
    const page = await world.open("?lab=start&select=db");
    await button(page, "Show product defaults").click();
    await part(page, "nodes.db.replication").locator("summary").first().click();
    const choice = page.getByLabel("Replication: use a product default");
    for (const [product, key, value] of [["Cassandra", "speculate_after", "10ms"], ["etcd", "election_spread", "900ms"], ["Consul", "heartbeat", "75ms"]]) {
      await afterRun(page, () => choice.selectOption(product));
      assert.equal(await control(page, `nodes.db.replication.${key}`).locator("input[type=text]").inputValue(), value);
      assert.equal(await choice.locator("option:checked").textContent(), product);
    }
  },

  "a failed download of the tools is reported": async (world) => {
    const page = await world.fresh();
    await page.route("**/netsplit-tools-*.wasm", (route) => route.abort());
    await page.goto(world.address("?lab=start&select=lb->app"));
    await page.getByText("Product defaults could not be downloaded").waitFor();
    world.complaints = world.complaints.filter((complaint) => !complaint.includes("ERR_FAILED"));
  },

  "configuration goes out and comes in": async (world) => {
    const page = await atCall(world);
    await page.getByText("Export or import configuration").click();
    const out = (part) => inspector(page).locator("pre", { hasText: part });
    await out("static_resources").waitFor();
    await page.getByLabel("Product", { exact: true }).selectOption("resilience4j");
    await out("timelimiter").waitFor();
    const area = inspector(page).locator("textarea");
    await area.fill("resilience4j.retry:\n  instances:\n    app:\n      maxAttempts: 4\n      unheardOf: 1\n");
    await afterRun(page, () => button(page, "Apply to this call").click());
    await inspector(page).getByText("unheardOf: not understood").waitFor();
    assert.equal(await control(page, "calls.lb->app.retry.attempts").locator("input[type=text]").inputValue(), "4");
    await area.fill("*&%{");
    await button(page, "Apply to this call").click();
    await inspector(page).locator(".refusal").waitFor();
    await settled(page);
    await page.locator(".outdated").waitFor({ state: "detached" });
    assert.deepEqual(await violations(page), []);
  },

  "a fault of the lab is edited, moved and removed": async (world) => {
    const page = await world.open("?lab=start&t=14s");
    const before = await metrics(page);
    const fault = page.locator(".faults [data-fault]").first();
    await fault.getByRole("button", { expanded: false }).click();
    await afterRun(page, async () => {
      const at = control(page, "faults.crash.at").locator("input[type=text]");
      await at.fill("5s");
      await at.press("Enter");
    });
    await fault.getByText("5.00 s").waitFor();
    await afterRun(page, () => fault.getByRole("button", { name: /^remove app/i }).click());
    await fault.waitFor({ state: "detached" });
    assert.notDeepEqual(await metrics(page), before, "without the fault the numbers are others");
  },

  "every kind of fault that can hit a part is offered, with its magnitude": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=16s`);
    await selectNode(page, "app");
    await afterRun(page, () => button(page, /^Errors$/).click());
    await afterRun(page, () => slider(page, "faults.1.share").press("End"));
    await inspect(page, "lb->app");
    await afterRun(page, () => inspector(page).getByRole("button", { name: "Slow", exact: true }).click());
    assert.equal(await alert(page).count(), 0);
  },
};
