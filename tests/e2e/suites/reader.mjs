// The worker that looks into scenarios for the tools of the page, when it is slow and when it dies.

import assert from "node:assert/strict";
import { button, inspect, runs, settled, slider, typed } from "../page.mjs";

const PATH = "nodes.app.concurrency";

/** Keeps the reader at hand; while `held` is a list, queries go there instead. */
function watchReader() {
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (message) {
    if (message.start === "startReader") globalThis.reader = this;
    if (this === globalThis.reader && globalThis.held) globalThis.held.push(message);
    else post.call(this, message);
  };
}

/** A page whose parameter has been changed twice and run, of which its reader has heard nothing; and the new value. */
async function unheard(world) {
  const page = await world.open("?lab=start&figure=diagram");
  await page.evaluate(watchReader);
  await inspect(page, "app");
  const value = Number(await typed(page, PATH).inputValue()) + 2;
  await settled(page);
  await page.evaluate(() => (globalThis.held = []));
  for (let move = 0; move < 2; move += 1) {
    const before = await runs(page);
    await slider(page, PATH).press("ArrowRight");
    await page.waitForFunction((run) => document.documentElement.dataset.run > run, before);
  }
  return [page, String(value)];
}

const reset = (page) => button(page, /^reset concurrency/i);

export const tests = {
  "a parameter keeps its new value while the reader is slow": async (world) => {
    const [page, value] = await unheard(world);
    assert.equal(await page.evaluate(() => globalThis.held.length), 1, "one query is out at a time");
    assert.equal(await typed(page, PATH).inputValue(), value);
    const place = await slider(page, PATH).inputValue();
    await page.evaluate(() => {
      const [query] = globalThis.held;
      globalThis.held = null;
      globalThis.reader.postMessage(query);
    });
    await settled(page);
    await reset(page).waitFor();
    assert.deepEqual([await typed(page, PATH).inputValue(), await slider(page, PATH).inputValue()], [value, place]);
  },

  "the inspector goes on when the reader dies": async (world) => {
    const [page, value] = await unheard(world);
    await page.evaluate(() => {
      globalThis.held = null;
      globalThis.reader.dispatchEvent(new ErrorEvent("error", { cancelable: true }));
    });
    await settled(page);
    await reset(page).waitFor();
    assert.equal(await typed(page, PATH).inputValue(), value);
  },
};
