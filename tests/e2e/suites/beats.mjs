// The clauses of a written answer point at the figure.

/** @import { Page } from "playwright-core" */

import assert from "node:assert/strict";
import { button, cursor, shared, shows, violations } from "../page.mjs";

const STEP = "?lab=two-phase-commit&step=7";

/** The labels and numbers of the figure that are at full strength. @param {Page} page */
const litTexts = (page) => page.locator(".figure text:not(.f-text-dimmed):not(.f-callout *)").allTextContents();

/** Waits until this clause is the current one, and the figure has its number alone. @param {Page} page @param {number} number */
async function atBeat(page, number) {
  await page.locator(`.beat:nth-of-type(${number})[aria-current]`).waitFor();
  await page.waitForFunction((text) => {
    const numbers = [...document.querySelectorAll(".figure .f-beat + text")];
    return numbers.length === 1 && numbers[0].textContent === text;
  }, String(number));
}

export const tests = {
  "a still shows all beats, and a click or an arrow key goes to one": async (world) => {
    const page = await world.open(STEP, { reducedMotion: "reduce" });
    await page.locator(".beat.is-shown").nth(2).waitFor();
    await page.locator(".figure .f-beat").nth(2).waitFor();
    assert.equal(await page.locator(".figure .f-callout").isVisible(), false);
    assert.deepEqual(await violations(page), []);
    await page.locator(".beat").nth(1).click();
    await atBeat(page, 2);
    assert.equal(await cursor(page), 6.7);
    const texts = await litTexts(page);
    assert.ok(texts.includes("aborted") && texts.includes("commit \u00d73") && !texts.includes("committed"), String(texts));
    await page.keyboard.press("ArrowRight");
    await atBeat(page, 3);
    assert.ok((await litTexts(page)).includes("committed"));
    await page.keyboard.press("ArrowLeft");
    await atBeat(page, 2);
    const link = await shared(page);
    for (const address of [link, link.replace("?", "?embed=1&")]) await atBeat(await world.open(address), 2);
  },

  "playback holds at each beat in turn": async (world) => {
    world.moves = true;
    const page = await world.open("?lab=raft-partition&step=3", { reducedMotion: "no-preference" });
    await button(page, /^Pause/).waitFor();
    await atBeat(page, 1);
    await atBeat(page, 2);
    await shows(page.locator(".figure"), /term 20/);
    await atBeat(page, 3);
  },
};
