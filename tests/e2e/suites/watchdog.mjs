// The page's time limits stop a worker that hangs, and tolerate a browser that is slow or was suspended.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { LAB, afterRun, alert, button, metrics, settled, state } from "../page.mjs";

/** Holds back all messages to workers until `release()` is called. */
function holdMessages() {
  const { postMessage } = Worker.prototype;
  const held = [];
  Worker.prototype.postMessage = function (...message) {
    held.push(() => postMessage.apply(this, message));
  };
  globalThis.release = () => {
    Worker.prototype.postMessage = postMessage;
    held.forEach((send) => send());
  };
}

/** Advances the clock by a minute after this many readings, as a suspension does. */
function jumpClock(readings) {
  const now = performance.now.bind(performance);
  performance.now = () => now() + (readings-- > 0 ? 0 : 60_000);
}

/** Runs in a worker. Its clock runs 1,000 times too fast, as on a slow device. With `halts`, the worker halts at its first progress report. */
function slowDevice(halts) {
  const now = performance.now.bind(performance);
  const post = self.postMessage;
  performance.now = () => now() * 1000;
  self.postMessage = (...message) => {
    post(...message);
    // Closing also discards a slice that is already scheduled, which would complete the run.
    if (halts && typeof message[0].progress === "number") self.close();
  };
}

async function onSlowDevice(world, halts) {
  const page = await world.fresh();
  await page.route("**/worker-boot.js*", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: `(${slowDevice})(${halts});\n${await response.text()}` });
  });
  return page;
}

const LONG_RUN = "?lab=start&rate=300/s&tab=charts";

async function withUnansweredRun(world) {
  const page = await world.open(`?lab=${LAB}`);
  await page.evaluate(holdMessages);
  await button(page, "New seed").click();
  await page.locator("html[data-state=running]").waitFor();
  return page;
}

export const tests = {
  "a slow device gets the same results": async (world) => {
    const expected = await metrics(await world.open(LONG_RUN));
    const page = await onSlowDevice(world, false);
    await page.goto(world.address(LONG_RUN));
    await settled(page);
    assert.ok(Object.values(expected).some(Boolean));
    assert.deepEqual(await metrics(page), expected);
    assert.equal(await button(page, "Stop").count(), 0);
  },

  "a long run shows its progress, and can be stopped and run again": async (world) => {
    const page = await onSlowDevice(world, true);
    await page.goto(world.address(LONG_RUN));
    await page.locator(".long-run").getByRole("progressbar").waitFor();
    await page.unrouteAll({ behavior: "wait" });
    await button(page, "Stop").click();
    await alert(page).getByText(/^The simulation was stopped/).waitFor();
    assert.deepEqual(await metrics(page), {});
    await afterRun(page, () => button(page, "Run again").click());
    assert.equal(await page.getByText(/^The (simulation was stopped|run was truncated)/).count(), 0);
  },

  "a silent worker is replaced": async (world) => {
    const page = await withUnansweredRun(world);
    await alert(page).getByText(/did not respond for 10 seconds/).waitFor();
    await page.evaluate(() => globalThis.release());
    await afterRun(page, () => button(page, "Run again").click());
  },

  "a worker that never starts is replaced without an error": async (world) => {
    const page = await world.fresh();
    await page.addInitScript(() => {
      const { postMessage } = Worker.prototype;
      let first;
      Worker.prototype.postMessage = function (...message) {
        if (this !== (first ??= this)) postMessage.apply(this, message);
      };
    });
    await page.goto(world.address(`?lab=${LAB}`));
    await settled(page);
    assert.equal(await state(page), "ready");
  },

  "a suspended page keeps its worker": async (world) => {
    const page = await withUnansweredRun(world);
    await page.evaluate(jumpClock, 0);
    // Timers fire in order, so the page has checked its worker before this one fires.
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 1500)).then(globalThis.release));
    await settled(page);
    assert.equal(await state(page), "ready");
  },

  "a suspended worker completes its run": async (world) => {
    firefoxCannot("run scripts in a worker");
    world.prefetches = false;
    const page = await world.open(`?lab=${LAB}`);
    // A jump between two slices costs nothing, so two consecutive readings are tried.
    for (const readings of [12, 13]) {
      await page.workers()[0].evaluate(jumpClock, readings);
      await afterRun(page, () => button(page, "New seed").click());
      assert.equal(await page.getByText(/^The run was truncated/).count(), 0);
    }
  },
};
