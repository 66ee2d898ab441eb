// Records the README's animation: a drag cures a stale read, and then moves two designs. Each frame waits for its run.

/** @import { Browser, Page } from "playwright-core" */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { button, settled, slider } from "./page.mjs";

/** @typedef {{ image: Buffer, milliseconds: number }} Frame */

const MOVES = 10;
const MOVE_MS = 200;
const READING_MS = 3000;

/**
 * @param {Page} page
 * @param {number} milliseconds
 * @returns {Promise<Frame>}
 */
async function frame(page, milliseconds) {
  await settled(page);
  if (milliseconds === READING_MS) {
    await page.locator(".because:not(.is-pending)").waitFor();
    // The slider's curves arrive last.
    await page.waitForTimeout(READING_MS);
  }
  return { image: await page.screenshot(), milliseconds };
}

/**
 * Drags the latency slider to a fraction of its range, with a pause before and after.
 * @param {Page} page
 * @param {number} end
 */
async function dragLatency(page, end) {
  const frames = [await frame(page, READING_MS)];
  const range = slider(page, "latency");
  const box = (await range.boundingBox()) ?? assert.fail("the slider is hidden");
  const start = Number(await range.inputValue()) / Number(await range.getAttribute("max"));
  const moveTo = (/** @type {number} */ fraction) => page.mouse.move(box.x + fraction * box.width, box.y + box.height - 10);
  await moveTo(start);
  await page.mouse.down();
  for (let move = 1; move <= MOVES; move++) {
    await moveTo(start + ((end - start) * move) / MOVES);
    frames.push(await frame(page, MOVE_MS));
  }
  await page.mouse.up();
  return [...frames, await frame(page, READING_MS)];
}

/**
 * @param {Frame[]} frames
 * @param {string} file
 */
function writeGif(frames, file) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-frames-"));
  const inputs = frames.flatMap(({ image, milliseconds }, index) => {
    const input = path.join(folder, `${index}.png`);
    writeFileSync(input, image);
    return ["-delay", String(milliseconds / 10), input];
  });
  execFileSync("convert", [...inputs, "+dither", "+remap", "-layers", "optimize", file]);
  rmSync(folder, { recursive: true });
}

/**
 * @param {Browser} browser
 * @param {string} home The site's address.
 * @param {string} file
 */
export async function recordAnimation(browser, home, file) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 760 }, reducedMotion: "reduce", serviceWorkers: "block" });
  await page.goto(`${home}?lab=quorum`);
  await button(page, /^Skip/).click();
  const cure = await dragLatency(page, 0.1);
  await button(page, "Compare").click();
  await page.locator(".c-design svg.p-scene").nth(1).waitFor();
  const race = await dragLatency(page, 0.85);
  await page.close();
  writeGif([...cure, ...race], file);
}
