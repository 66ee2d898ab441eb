// A lab's steps and the tutorial.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { FULL } from "../harness.mjs";
import { BUTTON, LAB, afterRun, button, cursor, detail, explore, goToTry, inspector, labs, metrics, settled, shows, slider, typed, view } from "../page.mjs";
import { SCREENS, go, walk } from "../steps.mjs";
import { replaceText, write } from "../workspace.mjs";

const atStep = (page, number) => page.locator(`.step[data-step="${number}"]`).waitFor();

/** Checks one lab, or every lab with `--full`. */
function inSight(screen, sample) {
  const test = async (world) => {
    world.prefetches = false;
    const page = await world.open(`?lab=${sample}&intro=0`, screen);
    const ids = FULL ? await labs(page) : [];
    const problems = await walk(page, sample);
    for (const lab of ids.filter((id) => id !== sample)) {
      await page.goto(world.address(`?lab=${lab}&intro=0`));
      await settled(page);
      problems.push(...(await walk(page, lab)));
    }
    assert.deepEqual(problems, []);
  };
  return Object.assign(test, FULL ? { minutes: 30 } : {});
}

export const tests = {
  "a story narrates only its own seed": async (world) => {
    const narration = async (seed) => (await world.open(`?lab=raft-election&t=5.16s&seed=${seed}&explore=events`)).locator(".c-actions");
    await shows(await narration(1), /Split vote/);
    await shows(await narration(2), /becomes leader/);
  },

  "figure, control and number are in sight on a laptop (one lab; all with --full)": inSight(SCREENS.laptop, "partitioning"),
  "figure, control and number are in sight on a phone (one lab; all with --full)": inSight(SCREENS.phone, "quorum"),

  "links and Undo return to a step's run": async (world) => {
    const page = await world.open(`?lab=${LAB}&step=2`);
    await atStep(page, 2);
    const second = await metrics(page);
    await go(page, "next");
    const third = await metrics(page);
    assert.deepEqual([await typed(page, "timeout").inputValue(), await cursor(page)], ["100ms", 12]);
    assert.notEqual(third.p99, second.p99);
    await page.waitForURL(/step=3/);
    const copied = `${page.url()}&t=13s`;
    // One undoes the step's move, and one the step.
    for (let undone = 0; undone < 2; undone += 1) await button(page, BUTTON.undo).click().then(() => settled(page));
    await atStep(page, 2);
    assert.deepEqual(await metrics(page), second);
    await page.goto(copied);
    await settled(page);
    await atStep(page, 3);
    assert.deepEqual([await metrics(page), await cursor(page)], [third, 13]);
    await afterRun(page, () => slider(page, "timeout").press("PageUp"));
    await page.waitForURL((url) => !url.searchParams.has("step"));
    await afterRun(page, () => button(page, BUTTON.undo).click());
    assert.deepEqual(await metrics(page), third);
  },

  "evidence opens on request, and Back restores the default run": async (world) => {
    const page = await world.open("?lab=raft-partition");
    const [defaults, opening] = [await metrics(page), await cursor(page)];
    await goToTry(page, 1);
    const still = await cursor(page);
    await explore(page, "Metrics");
    await page.locator(".verdict.bad.pointed").click();
    await view(page).waitFor();
    await detail(page, "Operations").waitFor();
    const evidence = await cursor(page);
    assert.ok(evidence > 4 && evidence < still, `the cursor goes to the partition's first stale read, not to ${evidence} s`);
    await go(page, "back");
    assert.deepEqual([await metrics(page), await cursor(page)], [defaults, 6]);
    await button(page, "Inspect Server").click();
    await inspector(page).waitFor();
    assert.ok(await page.locator(".figure").isVisible(), "the figure stays");
    await afterRun(page, () => slider(page, "election").press("PageUp"));
    await go(page, "back");
    assert.deepEqual([await metrics(page), await cursor(page)], [defaults, opening]);
  },

  "a link opens a tab and selects": async (world) => {
    const page = await world.open(`?lab=${LAB}&tab=log&select=lb->app`);
    await detail(page, "Log").waitFor();
    await inspector(page).waitFor();
  },

  "the tutorial's scenarios give its numbers in the workspace": async (world) => {
    const tutorial = readFileSync(new URL("../../../docs/tutorial.md", import.meta.url), "utf8");
    const [broken, fixed] = [...tutorial.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);
    const page = await write(await world.open(), fixed);
    await explore(page, "Metrics");
    const isQuoted = async (metric) => {
      const value = await page.locator(`[data-number=${metric}] b`).textContent().then((text) => text.split("→ ").at(-1));
      assert.ok(tutorial.includes(`is ${value}`), value);
    };
    await isQuoted("p99");
    const hung = fixed.replace("fault: crash", "fault: pause");
    for (const [text, metric, failed] of [[broken, "availability", 1], [hung, "p99", 0], [fixed, "availability", 0]]) {
      await afterRun(page, () => replaceText(page, text));
      await isQuoted(metric);
      assert.equal(await page.locator(".verdict.bad", { hasText: /[≤≥]/ }).count(), failed);
    }
  },
};
