// A run that lasts until a test stops it, on any machine.

import { deflateRawSync } from "node:zlib";
import { slider, small } from "./page.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The link to a design of over 500,000 events, which misses its SLO only because of a late fault. */
export function heavyLink() {
  const design = {
    ...small(),
    duration: "300s",
    faults: [{ fault: "crash", target: "db", at: "250s", duration: "10s" }],
    slos: [{ want: "availability >= 99%" }],
    controls: [{ name: "rate", label: "Rate", path: "workload.users.rate", from: "200/s", to: "400/s" }],
  };
  design.workload.users.rate = "300/s";
  design.nodes.app.concurrency = 100;
  return `#s1=${deflateRawSync(JSON.stringify(design)).toString("base64url")}`;
}

/** Runs in a worker. A fast clock makes it report progress after each slice, and each report takes 300 ms. */
function throttle() {
  const now = performance.now.bind(performance);
  const post = self.postMessage;
  performance.now = () => now() * 1000;
  self.postMessage = (...message) => {
    post(...message);
    const until = now() + (typeof message[0].progress === "number" ? 300 : 0);
    while (now() < until);
  };
}

/**
 * Moves the rate slider without releasing it.
 * @param {Page} page
 */
export const holdSlider = (page) =>
  slider(page, "rate").evaluate((input) => {
    input.stepUp(5);
    input.dispatchEvent(new Event("input", { bubbles: true }));
  });

/**
 * Starts a drag whose run takes minutes, and waits for its progress bar. The worker that replaces this one has the usual speed.
 * @param {Page} page
 */
export async function startLongDrag(page) {
  await page.workers()[0].evaluate(throttle);
  await holdSlider(page);
  // The throttled worker reports progress before it confirms the edit, and an unconfirmed edit would start a run after Stop.
  const first = Number(await page.locator(".long-run").getByRole("progressbar").getAttribute("value"));
  await page.waitForFunction((value) => Number(document.querySelector(".long-run progress")?.getAttribute("value")) > value, first);
}
