// No two controls overlap, on any kind of screen.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { afterRun, button, cells, settled, startEditing } from "../page.mjs";
import { write } from "../workspace.mjs";

const TICKETS = readFileSync(new URL("../released/3ba8683/design.yaml", import.meta.url), "utf8");
const VIEWPORTS = [{ width: 1440, height: 900 }, { width: 1280, height: 650 }, { width: 390, height: 844 }];

/** Runs in the page. The pairs of visible controls that share more than a thin edge. */
function overlaps() {
  const isShown = (control) => control.checkVisibility({ visibilityProperty: true, opacityProperty: true }) && !control.closest("svg, .cm-editor, .unseen");
  const controls = [...document.querySelectorAll("button, a, summary, select, input")].filter(isShown);
  const visibleBox = (control) => {
    let { left, right, top, bottom } = control.getBoundingClientRect();
    for (let part = control.parentElement; part; part = part.parentElement) {
      if (getComputedStyle(part).overflow === "visible") continue;
      const box = part.getBoundingClientRect();
      [left, right, top, bottom] = [Math.max(left, box.left), Math.min(right, box.right), Math.max(top, box.top), Math.min(bottom, box.bottom)];
    }
    return { left, right, top, bottom };
  };
  const boxes = controls.map(visibleBox);
  const name = (control) => control.ariaLabel ?? control.textContent;
  const overlap = (a, b) => Math.min(Math.min(a.right, b.right) - Math.max(a.left, b.left), Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top));
  return controls.flatMap((one, index) =>
    controls.slice(0, index).filter((other, at) => !other.contains(one) && overlap(boxes[index], boxes[at]) > 8).map((other) => `${name(other)} and ${name(one)}`));
}

async function check(page, screen) {
  for (const viewport of VIEWPORTS) {
    await page.setViewportSize(viewport);
    await settled(page);
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    assert.deepEqual(await page.evaluate(overlaps), [], `${screen} at ${viewport.width}`);
  }
  await page.setViewportSize(VIEWPORTS[0]);
}

export const tests = {
  "the screens of a lab, for a returning reader": async (world) => {
    const page = await world.open("?lab=quorum&step=4");
    await check(page, "a step");
    for (const link of ["", "?lab=quorum", "?lab=quorum&intro=0", "?lab=challenge-retry-storm", "?lab=start&embed=1&hide=title"]) {
      await page.goto(world.address(link));
      await settled(page);
      if (link.includes("quorum")) await button(page, "Continue at step 4").waitFor();
      await check(page, link || "home");
    }
  },

  "the screens of an own design": async (world) => {
    const page = await write(await world.open(), TICKETS);
    await check(page, "the workspace");
    await button(page, "Done").click();
    await cells(page, "psp:hang").waitFor();
    await check(page, "the map");
    await afterRun(page, () => cells(page, "psp:hang").click());
    await check(page, "a cell");
    await startEditing(page);
    await button(page, "Done").click();
    await button(page, "Compare").click();
    await button(page, "Explore").click();
    await check(page, "a comparison");
  },
};
