// Browsers that lack something: the page works without it, or says what it needs.

import assert from "node:assert/strict";
import { BUTTON, alert, explore, fromHeader, settled, state } from "../page.mjs";

async function without(world, takeAway) {
  const page = await world.fresh();
  await page.addInitScript(takeAway);
  await page.goto(world.address());
  await settled(page);
  return page;
}

async function changesItsTheme(page) {
  assert.equal(await state(page), "ready");
  await explore(page);
  await fromHeader(page, BUTTON.theme);
  await page.locator("html[data-theme]").waitFor();
}

export const tests = {
  "storage that is forbidden": async (world) => {
    const forbid = () =>
      Object.defineProperty(window, "localStorage", {
        get() {
          throw new DOMException("forbidden", "SecurityError");
        },
      });
    await changesItsTheme(await without(world, forbid));
  },

  "storage that is full": async (world) => {
    const fill = () => {
      Storage.prototype.setItem = () => {
        throw new DOMException("full", "QuotaExceededError");
      };
    };
    await changesItsTheme(await without(world, fill));
  },

  "any error at start-up shows a message": async (world) => {
    for (const takeAway of [() => delete window.URLSearchParams, () => delete window.PerformanceObserver]) {
      const page = await without(world, takeAway);
      assert.match(await alert(page).textContent(), /Netsplit could not start.*ReferenceError/);
      assert.match(world.complaints.pop(), /an exception was not caught/);
    }
  },

  "no workers": async (world) => {
    const page = await without(world, () => delete window.Worker);
    assert.match(await alert(page).textContent(), /worker/i);
  },

  "no WebAssembly": async (world) => {
    const page = await without(world, () => delete window.WebAssembly);
    assert.match(await alert(page).textContent(), /Check that your browser supports WebAssembly/);
    assert.ok(await page.locator("#shell .at-wide svg").isVisible(), "what was painted first stays");
    assert.match(world.complaints.pop(), /the console says/, "the cause is there for whoever runs the site");
  },
};
