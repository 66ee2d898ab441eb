// The introduction of a protocol's first lab, and the steps that ask for a click.

import assert from "node:assert/strict";
import { afterRun, button, cursor, settled, shows, slider, violations } from "../page.mjs";

/** @param {import("playwright-core").Page} page */
const stepText = (page) => page.locator(".step-text");

export const tests = {
  "the keyboard follows one write to the question, and Back and Skip lead in and out": async (world) => {
    const page = await world.open("?lab=raft-election");
    assert.deepEqual(await violations(page), []);
    await page.locator("[data-go=next]").focus();
    for (const text of [/client sends write #27/, /AppendEntries/, /majority/, /committed/]) {
      await shows(page.locator(".because"), text);
      assert.equal(await page.locator(".c-number, .c-checks").filter({ visible: true }).count(), 0);
      assert.ok((await cursor(page)) < 2, "no leader has crashed yet");
      await page.keyboard.press("Enter");
    }
    await shows(stepText(page), /Why does nobody win/);
    await page.locator("[data-go=back]").click();
    await shows(page.locator(".figure"), /write #27/i);
    await button(page, /^Skip the introduction/).click();
    await shows(page.locator(".figure"), /Split vote|Election/);
    await page.locator("[data-go=next]").click();
    await shows(page.locator(".step-title"), /Step 1 of/);
  },

  "a drag ends the introduction, and shifts nothing": async (world) => {
    const page = await world.open("?lab=quorum");
    await shows(page.locator(".step-title"), /Introduction, 1 of/);
    const place = await page.locator(".c-stage").boundingBox();
    await afterRun(page, () => slider(page, "r").press("ArrowRight"));
    await shows(stepText(page), /Read quorum \(R\): 3\. What happens/);
    await page.locator(".c-number .was").first().waitFor();
    assert.deepEqual(await page.locator(".c-stage").boundingBox(), place);
  },

  "a click on the marked service holds up the drawn refund, and the link repeats it": async (world) => {
    const page = await world.open("?lab=saga-orchestration&down=100ms&in-step=7");
    await shows(page.locator(".because"), /click Service A/);
    await afterRun(page, () => page.locator(".is-goal[role=button]").press("Enter"));
    const figure = page.locator(".figure");
    for (const label of ["$9,900", "down", "refund $100"]) await figure.getByText(label, { exact: true }).first().waitFor();
    await page.waitForURL(/&step=7/);
    await page.reload();
    await settled(page);
    for (const label of ["$9,900", "down"]) await figure.getByText(label, { exact: true }).first().waitFor();
    await shows(figure, /(“compensate” from Orchestrator to Service A){2}/);
  },
};
