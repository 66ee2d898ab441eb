// Ordinary designs are built, broken and fixed by pointer. Only names and SLO values are typed.

import assert from "node:assert/strict";
import { inflateRawSync } from "node:zlib";
import { FULL, Skipped } from "../harness.mjs";
import { afterRun, button, dock, fromHeader, node, panel, settled, shared, shows, violations } from "../page.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */
/** @typedef {import("../harness.mjs").World} World */

const UNDO = "Undo if a later step fails";

/** A user who counts each click, drag, choice and typed value as one action. The click that opens a field or list is part of it. */
class Designer {
  actions = 0;

  /** @param {Page} page */
  constructor(page) {
    this.page = page;
  }

  /** @param {World} world */
  static async begin(world) {
    const page = await world.open("", { viewport: { width: 1440, height: 800 } });
    await fromHeader(page, "New design");
    await afterRun(page, () => button(page, "Start with a blank diagram").click());
    return new Designer(page);
  }

  /** @param {() => Promise<unknown>} action */
  async change(action) {
    this.actions += 1;
    await afterRun(this.page, action);
  }

  /** @param {string} name */
  add(name) {
    return this.change(() => button(this.page.locator(".palette"), name).click());
  }

  /** Opens the dock of a node, a call or another target, and checks that it hides nothing. @param {string | Locator} part */
  async open(part) {
    this.actions += 1;
    const target = typeof part === "string" ? this.page.locator(`[data-node="${part}"], [data-call="${part}"]`) : part;
    await target.locator(".f-target").first().click({ position: { x: 16, y: 8 } });
    await settled(this.page);
    const covered = await dock(this.page).evaluate((dialog) => {
      const own = dialog.getBoundingClientRect();
      const overlaps = (/** @type {DOMRect} */ box) => box.left < own.right && own.left < box.right && box.top < own.bottom && own.top < box.bottom;
      return [...document.querySelectorAll(".viewport :is(.f-card, text), .c-course")].filter((shape) => overlaps(shape.getBoundingClientRect())).length;
    });
    assert.equal(covered, 0, `shapes below the dock of ${part}`);
  }

  /** @param {string[]} names */
  async press(...names) {
    const form = dock(this.page);
    for (const name of names) await this.change(() => form.getByRole("button", { name, exact: true }).or(form.getByRole("switch", { name })).click());
  }

  /** @param {string} text */
  name(text, name = "Name") {
    return this.change(async () => {
      await dock(this.page).getByRole("textbox", { name, exact: true }).fill(text);
      await this.page.keyboard.press("Enter");
    });
  }

  /** @param {string} name @param {string} label */
  choose(name, label) {
    return this.change(() => dock(this.page).getByRole("combobox", { name }).selectOption(label));
  }

  /** Drags a slider until it reads `value`. @param {string} name @param {string} value */
  slide(name, value) {
    const slider = dock(this.page).getByRole("slider", { name });
    const size = (/** @type {string} */ text) => parseFloat(text) * (/\ds$/.test(text) ? 1000 : 1);
    return this.change(async () => {
      const { x, y, width, height } = await slider.evaluate((own) => own.getBoundingClientRect().toJSON());
      await slider.hover();
      await this.page.mouse.down();
      for (let at = width / 2, step = width / 4; step > 0.2; step /= 2) {
        await settled(this.page);
        const direction = Math.sign(size(value) - size((await slider.getAttribute("aria-valuetext")) ?? ""));
        if (!direction) break;
        at += direction * step;
        await this.page.mouse.move(x + at, y + height / 2);
      }
      await this.page.mouse.up();
    });
  }

  /** @param {string} metric @param {string} threshold */
  slo(metric, threshold) {
    return this.change(async () => {
      await button(this.page, new RegExp(`^SLO.* for ${metric}`)).click();
      await this.page.locator(".slo-menu input:focus").waitFor();
      await this.page.keyboard.type(`${threshold}\n`);
    });
  }

  /** The scenario, as the Share dialog links it. */
  async scenario() {
    return JSON.parse(inflateRawSync(Buffer.from((await shared(this.page)).split("#s1=")[1], "base64url")).toString());
  }
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "a web stack is built, broken and fixed, and trying the trigger changes nothing": async (world) => {
    const user = await Designer.begin(world);
    const { page } = user;
    await user.open("service");
    await user.name("App");
    await user.press("Increase Replicas");
    await user.slide("Threads", "8");
    await user.add("Load balancer");
    await user.add("Cache");
    await user.slide("TTL", "30s");
    await user.press("Starts warm");
    await user.add("Database");
    await user.press("Increase Replicas");
    for (const [call, timeout] of [["balancer->app", "500ms"], ["cache->store", "150ms"], ["app->cache", "200ms"]]) {
      await user.open(call);
      await user.slide("Timeout", timeout);
    }
    await user.press("Increase Attempts", "Breaker");
    assert.deepEqual(await violations(page), []);
    await user.open("users");
    await user.slide("Rate", "100/s");
    await user.slo("Availability", "99.9");
    await user.slo("p99", "250");
    assert.equal(user.actions, 22);
    assert.equal(await panel(page).count(), 0);

    await user.open(page.locator("[data-process]", { hasText: "App 2" }));
    await user.slide("error rate", "3%");
    await button(page, "Find a fix").click();
    await shows(page.locator(".c-trade-off .because"), /calls from Load balancer to App.*(more calls|rises|clearly worse)/);
    await page.locator(".c-design + .c-design .is-changed").first().waitFor({ state: "attached" });
    await page.getByRole("slider", { name: "App 2 error rate" }).press("PageUp");
    await button(page, "Apply the fix").click();
    await page.locator("#editor").waitFor();
    await settled(page);
    assert.equal(await page.locator(".c-slo.is-missed").count(), 0);
    const { nodes, calls, faults, objectives } = await user.scenario();
    assert.deepEqual([nodes.app.replicas, nodes.app.concurrency, nodes.cache.ttl, nodes.store.replication.replicas], [2, 8, "30s", 2]);
    assert.deepEqual(calls["app->cache"], { timeout: "200ms", retry: { attempts: 2 }, breaker: {} });
    assert.deepEqual(objectives, [{ want: "availability >= 99.9%" }, { want: "p99 <= 250ms" }]);
    assert.equal(faults[0].share, "3%");
  },

  "a saga gets its steps, their order and their compensations": async (world) => {
    if (!FULL) throw new Skipped("only with --full");
    const user = await Designer.begin(world);
    await user.open("service");
    await user.name("Orders");
    await user.add("Saga");
    await user.add("Service");
    await user.name("Inventory");
    await user.press("Move up", UNDO, "Increase Attempts");
    await user.slide("Timeout", "200ms");
    await user.open("orchestrator-a");
    await user.name("Payment");
    await user.name("refund", "Undo action");
    await user.slide("Timeout", "500ms");
    await user.press("Increase Attempts", "Increase Attempts");
    await user.open("orchestrator-b");
    await user.name("Shipping");
    await user.name("cancel", "Undo action");
    await user.slide("Timeout", "300ms");
    assert.deepEqual(await violations(user.page), []);
    await user.open("users->orders");
    await user.slide("Timeout", "2s");
    await user.slo("p99", "250");
    await button(user.page, "Add an SLO").click();
    await user.change(() => button(user.page.locator(".slo-menu"), /atomicity/).click());
    assert.equal(user.actions, 23);

    await user.open("shipping");
    await user.slide("error rate", "6%");
    await shows(user.page.locator(".c-slo.is-missed"), /atomicity/);
    const { nodes, calls } = await user.scenario();
    const undone = (/** @type {string} */ call, /** @type {string} */ undo) => ({ call, compensate: call, compensate_endpoint: undo });
    assert.deepEqual(nodes.orchestrator.steps, [undone("payment", "refund"), { call: "inventory" }, undone("shipping", "cancel")]);
    assert.deepEqual(calls["orchestrator->payment"], { timeout: "500ms", retry: { attempts: 3 } });
  },

  "a quorum store spans three regions": async (world) => {
    if (!FULL) throw new Skipped("only with --full");
    const user = await Designer.begin(world);
    await user.open("service");
    await user.name("API");
    await user.slide("Threads", "32");
    await user.press("US", "Europe", "Asia");
    await user.add("Database");
    await user.choose("Replication", "quorum");
    await user.press("Europe", "Asia");
    await user.open("api->store");
    await user.slide("Timeout", "400ms");
    await user.press("Breaker", "Nearest replica");
    await user.open("users");
    await user.slide("Rate", "60/s");
    await user.choose("Distance to regions", "20 ms");
    await user.slo("Availability", "99.9");
    await user.slo("p99", "250");
    assert.equal(user.actions, 19);
    assert.equal(await user.page.locator(".c-slo.is-missed").count(), 0);

    await user.open(user.page.locator('[data-link="store/1->store/3"]'));
    await user.slide("latency", "60ms");
    await shows(user.page.locator(".c-slo.is-missed"), /250 ms/);
    const { nodes, network } = await user.scenario();
    assert.deepEqual([nodes.api.replicas, nodes.store.zones], [3, ["us/a", "eu/a", "asia/a"]]);
    assert.deepEqual(network.regions, { "us~eu": "40ms", "us~asia": "75ms", "eu~asia": "120ms" });
  },

  "a shop gets its request types, an incident and an SLO, and only names are typed": async (world) => {
    const user = await Designer.begin(world);
    const { page } = user;
    await user.add("Service");
    await dock(page).locator("input:focus").waitFor();
    await user.change(() => page.keyboard.type("Payments\n"));
    await user.open("users");
    await user.name("Browse", "New request type");
    await user.name("Checkout", "New request type");
    await user.slide("Browse weight", "5");
    assert.deepEqual(await violations(page), []);
    await user.open("service->payments");
    await user.press("Browse");
    await user.open("payments");
    await user.press("Pause", "Pause", "Crash");
    const [handle, track] = [await page.locator(".c-end").boundingBox(), await page.locator(".c-course").boundingBox()];
    assert.ok(handle && track);
    await user.change(async () => {
      await page.mouse.move(handle.x + handle.width / 2, handle.y + handle.height / 2);
      await page.mouse.down();
      await page.mouse.move(handle.x + handle.width / 2 - track.width / 6, handle.y + handle.height / 2, { steps: 3 });
      await page.mouse.up();
    });
    await dock(page).getByRole("button", { name: "Crash", pressed: true }).waitFor();
    await button(page, "Add an SLO").click();
    const choice = button(page.locator(".slo-menu"), /^Availability for Browse: 100/);
    await choice.waitFor();
    assert.deepEqual(await violations(page), []);
    await user.change(() => choice.click());
    await shows(page.locator(".because.is-diagnosed"), /Payments.* is down.*Checkout/);
    const { requests, nodes, faults, objectives, duration } = await user.scenario();
    assert.deepEqual([requests.browse.share, nodes.service.handlers.browse.length, nodes.service.handlers.any.length], [5, 1, 2]);
    assert.deepEqual(faults.map((/** @type {{ fault: string, target: string }} */ { fault, target }) => [fault, target]), [["crash", "payments"]]);
    const [start, length] = [faults[0].at, faults[0].lasts].map((time) => parseFloat(time) / parseFloat(duration));
    assert.ok(Math.abs(start - 1 / 3) < 0.01 && Math.abs(length - 1 / 6) < 0.01, `${start}, ${length}`);
    assert.equal(objectives.at(-1).want, "availability of browse >= 99.9%");
  },

  "the keyboard enters a dock, keeps its place in it, and returns to the part": async (world) => {
    const { page } = await Designer.begin(world);
    await node(page, "service").getByRole("button").press("Enter");
    await dock(page).locator(":focus").waitFor();
    await afterRun(page, () => button(page, "Increase Replicas").press("Enter"));
    await afterRun(page, () => page.keyboard.press("Enter"));
    await shows(dock(page).getByRole("group", { name: "Replicas" }), "3");
    await page.keyboard.press("Escape");
    await node(page, "service").locator("[aria-pressed=true]:focus").waitFor();
    await afterRun(page, () => button(page, /^Remove the SLO Availability/).press("Enter"));
    await page.keyboard.press("Enter");
    await page.locator(".slo-menu input:focus").waitFor();
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => page.keyboard.type("p50 < 1ms\n"));
    await shows(page.locator(".c-slo.is-missed"), "< 1 ms");
  },

  "the keyboard moves an incident and changes its duration": async (world) => {
    const user = await Designer.begin(world);
    const { page } = user;
    await user.open("service");
    await user.press("Crash");
    const [start, end] = [/^Start of /, /^End of /].map((name) => page.getByRole("slider", { name }));
    const incident = async () => {
      const { faults, duration } = await user.scenario();
      return [faults[0].at, faults[0].lasts].map((time) => Math.round((100 * parseFloat(time)) / parseFloat(duration)));
    };
    const [at, lasts] = await incident();
    // A key does not wait for the run of the one before.
    await start.focus();
    await user.change(async () => {
      for (const key of ["ArrowRight", "ArrowRight", "PageDown"]) await page.keyboard.press(key);
    });
    await settled(page);
    await page.keyboard.press("Tab");
    await end.and(page.locator(":focus")).waitFor();
    await user.change(() => page.keyboard.press("Shift+ArrowLeft"));
    assert.deepEqual(await violations(page), []);
    assert.deepEqual(await incident(), [at - 8, lasts - 10]);
  },

  "on a phone, the dock covers no card and moves nothing": async (world) => {
    const page = await world.open("", { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
    await fromHeader(page, "New design");
    await afterRun(page, () => button(page, "Start with a blank diagram").tap());
    const bounds = (/** @type {Locator} */ part) => part.evaluate((own) => own.getBoundingClientRect().toJSON());
    const places = () => Promise.all([page.locator(".palette"), node(page, "service").locator(".f-target").first()].map(bounds));
    const [palette, card] = await places();
    await node(page, "service").tap({ position: { x: 20, y: 12 } });
    await dock(page).locator(":focus").waitFor();
    assert.deepEqual(await places(), [palette, card]);
    const sheet = await dock(page).boundingBox();
    assert.ok(sheet && sheet.y >= card.y + card.height);
    await dock(page).getByRole("slider").first().and(page.getByRole("slider", { name: /latency/ })).waitFor();
    await afterRun(page, () => button(dock(page), "Crash").tap());
    assert.deepEqual(await violations(page), []);
  },

  "a dock stays open when the one before it returns the focus late": async (world) => {
    const { page } = await Designer.begin(world);
    const part = node(page, "service").getByRole("button");
    await part.press("Enter");
    await dock(page).locator(":focus").waitFor();
    // A busy browser delays timers.
    await page.evaluate(() => {
      const { setTimeout: schedule } = window;
      Object.assign(window, { setTimeout: (/** @type {() => void} */ task, delay = 0) => schedule(task, Math.max(delay, 300)) });
    });
    await page.keyboard.press("Escape");
    await dock(page).waitFor({ state: "detached" });
    await part.dispatchEvent("click");
    await dock(page).locator(":focus").waitFor();
    await page.evaluate(() => new Promise((resolve) => setTimeout(() => setTimeout(resolve))));
    assert.equal(await dock(page).locator(":focus").count(), 1);
  },
};
