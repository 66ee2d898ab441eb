// The work of one frame of playback, as counts. A `:has()` rule or a careless subscription can multiply it without any visible change.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, button, timeline, tree } from "../page.mjs";

const FRAMES = 60;

/** The components that follow the cursor: the session, the step's text, the stage, the line below it, the timeline and the open view. */
const MAX_RENDERS = 8;

/** Elements whose style is computed although the page has not touched them. */
const MAX_BYSTANDERS = 12;

/** Runs in the page. Waits for so many frames, and counts the renders and the elements that they add or change. */
function watchFrames(track, frames) {
  const touched = new Set();
  const counts = { frames: 0, touched: 0, renders: -globalThis.renderCount() };
  return new Promise((resolve) => {
    const observer = new MutationObserver((records) => {
      for (const { target, addedNodes, attributeName } of records) {
        if (attributeName) touched.add(target);
        for (const added of addedNodes) if (added instanceof Element) for (const one of [added, ...added.querySelectorAll("*")]) touched.add(one);
      }
      if (!records.some(({ target }) => target === track)) return;
      counts.touched += touched.size;
      touched.clear();
      if (++counts.frames < frames) return;
      observer.disconnect();
      console.timeStamp("watch");
      resolve({ ...counts, renders: counts.renders + globalThis.renderCount() });
    });
    console.timeStamp("watch");
    observer.observe(document.body, { subtree: true, childList: true, attributes: true });
  });
}

/** The number of elements whose style Chromium computes while `work` watches frames. Playback goes on before and after that, for longer on a busy machine. */
async function restyledDuring(page, work) {
  const tools = await page.context().newCDPSession(page);
  const events = [];
  tools.on("Tracing.dataCollected", ({ value }) => events.push(...value.filter(({ name }) => ["UpdateLayoutTree", "TimeStamp"].includes(name))));
  const { frameTree } = await tools.send("Page.getFrameTree");
  await tools.send("Tracing.start", { traceConfig: { includedCategories: ["devtools.timeline"] } });
  await work();
  await Promise.all([new Promise((resolve) => tools.once("Tracing.tracingComplete", resolve)), tools.send("Tracing.end")]);
  const marks = events.filter(({ args }) => args.data?.message === "watch" && args.data.frame === frameTree.frame.id).map(({ ts }) => ts);
  const own = events.filter(({ args, ts }) => args.beginData?.frame === frameTree.frame.id && ts >= Math.min(...marks) && ts <= Math.max(...marks));
  assert.ok(own.length > 0, "the trace has style events");
  return own.reduce((sum, { args }) => sum + (args.elementCount ?? 0), 0);
}

async function perFrame(world, link, viewport) {
  const page = await world.open(link, { viewport, reducedMotion: "no-preference" });
  await page.locator(".because:not(.is-pending)").first().waitFor({ state: "attached" });
  if (await button(page, BUTTON.play).isVisible()) await button(page, BUTTON.play).click();
  await timeline(page).evaluate(watchFrames, 5);
  let counts;
  const restyled = await restyledDuring(page, async () => (counts = await timeline(page).evaluate(watchFrames, FRAMES)));
  await page.close();
  return { renders: counts.renders / FRAMES, bystanders: (restyled - counts.touched) / FRAMES };
}

const [DESKTOP, PHONE] = [{ width: 1440, height: 900 }, { width: 390, height: 844 }];

export const tests = {
  // One test, because a browser records one trace at a time.
  "a frame renders few components, and restyles only what it changes": Object.assign(async (world) => {
    firefoxCannot("record a trace");
    const views = [
      ["?lab=start&intro=0", DESKTOP],
      ["?lab=quorum", DESKTOP],
      ["?lab=raft-election&intro=0", PHONE],
      ["?lab=caching&embed=1", { width: 520, height: 480 }],
      [`?figure=system${tree(6, 2)}`, DESKTOP],
    ];
    const costly = [];
    for (const [link, viewport] of views) {
      const cost = await perFrame(world, link, viewport);
      if (cost.renders > MAX_RENDERS || cost.bystanders > MAX_BYSTANDERS) costly.push({ link, ...cost });
    }
    assert.deepEqual(costly, []);
  }, { minutes: 3 }),
};
