// Opening the page.

import assert from "node:assert/strict";
import { PATIENCE } from "../harness.mjs";
import { BUTTON, CONTROL, LAB, afterRun, alert, button, calls, diagram, metrics, nodes, runs, slider, state } from "../page.mjs";

/** Keeps every worker that the page makes, so that a test can let one die. */
function keepWorkers() {
  const Plain = globalThis.Worker;
  globalThis.made = [];
  globalThis.Worker = class extends Plain {
    constructor(...all) {
      super(...all);
      globalThis.made.push(this);
    }
  };
}

export const tests = {
  "opens and runs": async (world) => {
    const page = await world.open();
    assert.equal(await state(page), "ready");
    assert.ok((await runs(page)) >= 1, "a run was counted");
    assert.ok(await page.locator(".figure svg").first().isVisible(), "the lab opens on its figure");
    await page.goto(world.address("?lab=start&figure=diagram"));
    await diagram(page).waitFor();
    assert.ok((await nodes(page).count()) >= 2, "the diagram has nodes");
    assert.ok((await calls(page).count()) >= 1, "the diagram has calls");
    assert.ok(Object.values(await metrics(page)).every(Boolean), "every metric has a value");
    assert.equal(await alert(page).isVisible(), false, "no error is shown");
  },

  // The theme is all that the releases keep in browser storage.
  "a theme that a release has stored is used": async (world) => {
    const page = await world.open("", { colorScheme: "light" });
    await page.evaluate(() => localStorage.setItem("netsplit.theme", "dark"));
    await page.reload();
    await page.locator('html[data-state="ready"][data-theme="dark"]').waitFor();
  },

  "the same link gives the same numbers": async (world) => {
    const [one, other] = [await world.open(`?lab=${LAB}&seed=7`), await world.open(`?lab=${LAB}&seed=7`)];
    const numbers = await metrics(one);
    assert.ok(Object.keys(numbers).length > 0, "there are numbers");
    assert.deepEqual(await metrics(other), numbers);
  },

  "the page opens, changes and links a lab": async (world) => {
    const page = await world.open("?lab=start&seed=3");
    await afterRun(page, () => slider(page, "rate").press("ArrowRight"));
    await page.waitForURL(/rate=/);
    await afterRun(page, () => button(page, BUTTON.undo).click());
  },

  "a change is not lost with the worker that was to make it": async (world) => {
    const page = await world.fresh();
    await page.addInitScript(keepWorkers);
    await page.goto(world.address(`?lab=${LAB}`));
    await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
    await page.evaluate(() => globalThis.made[0].terminate());
    await slider(page, CONTROL.name).press("ArrowRight");
    await afterRun(page, () => page.evaluate(() => globalThis.made[0].dispatchEvent(new ErrorEvent("error", { cancelable: true }))));
    await page.waitForURL(new RegExp(`${CONTROL.name}=`));
  },

  "a link says where the timeline stands": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=3s`);
    await page.waitForFunction(
      () => Math.abs(Number(document.querySelector('[data-timeline=""]')?.getAttribute("aria-valuenow")) - 3) < 0.01,
    );
  },

  "no script of others may run": async (world) => {
    const page = await world.open();
    const policy = await page.locator('meta[http-equiv="Content-Security-Policy"]').getAttribute("content");
    const rules = Object.fromEntries(policy.split(";").map((rule) => rule.trim().split(/ (.*)/s)));
    assert.equal(rules["script-src"], "'self' 'wasm-unsafe-eval'");
    assert.equal(rules["default-src"], "'self'");
    const inline = await page.evaluate(() => {
      const script = document.createElement("script");
      script.textContent = "globalThis.ran = true";
      document.body.append(script);
      return globalThis.ran === true;
    });
    assert.equal(inline, false, "an inline script is refused");
    const isRefusal = (text) => /Content Security Policy|inline script/i.test(text);
    for (let waited = 0; waited < PATIENCE && !world.complaints.some(isRefusal); waited += 50) await page.waitForTimeout(50);
    const refusals = world.complaints.filter(isRefusal);
    assert.ok(refusals.length >= 1, "the browser says so");
    world.complaints = world.complaints.filter((complaint) => !refusals.includes(complaint));
  },

  "a worker that dies is replaced and says why": async (world) => {
    const page = await world.fresh();
    await page.addInitScript(keepWorkers);
    await page.goto(world.address(`?lab=${LAB}`));
    await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
    const die = () => globalThis.made.at(-1).dispatchEvent(new ErrorEvent("error", { cancelable: true }));
    await page.evaluate(die);
    await alert(page).getByText("The simulation was stopped").waitFor();
    await afterRun(page, () => slider(page, CONTROL.name).press("ArrowRight"));
    assert.equal(await page.evaluate(() => globalThis.made.length), 2, "there is a new worker");
    assert.equal(await state(page), "ready");
  },
};
