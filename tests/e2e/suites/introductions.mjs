// Introductions, opening statements, and the steps that ask for a click.

import assert from "node:assert/strict";
import { afterRun, button, settled, shows, slider, violations } from "../page.mjs";

export const tests = {
  "the keyboard follows an election to the question, and Back and Skip lead in and out": async (world) => {
    const page = await world.open("?lab=raft-election");
    assert.deepEqual(await violations(page), []);
    await page.locator("[data-go=next]").focus();
    for (const text of [/consensus/, /election timer/, /becomes a candidate/, /one vote/, /majority/, /or heartbeats/, /crash it/]) {
      await shows(page.locator(".because"), text);
      assert.equal(await page.locator(".c-checks").filter({ visible: true }).count(), 0);
      await page.keyboard.press("Enter");
    }
    await shows(page.locator(".because.is-answer"), /split vote/);
    await page.waitForURL(/intro=0/);
    await page.locator("[data-go=back]").click();
    await shows(page.locator(".because"), /crash it/);
    await button(page, /^Skip the introduction/).click();
    await shows(page.locator(".figure"), /Split vote/);
    await page.locator("[data-go=next]").click();
    await shows(page.locator(".step-title"), /Step 1 of/);
  },

  "a drag stays on its page and in its address, and its reversal restores the caption": async (world) => {
    const page = await world.open("?lab=quorum&intro=7");
    const caption = await page.locator(".because").innerText();
    const place = await page.locator(".c-stage").boundingBox();
    const showsChange = async () => {
      await shows(page.locator(".because.is-worse"), /stale/i);
      await shows(page.locator(".step-title"), /Introduction, 7 of/);
      await shows(page.locator("[data-metric=stale_reads]"), /0.*→/);
      assert.deepEqual(await page.locator(".c-stage").boundingBox(), place);
    };
    await afterRun(page, () => slider(page, "r").press("ArrowLeft"));
    await showsChange();
    await page.waitForURL(/r=1&e=\d+&intro=7/);
    await page.reload();
    await settled(page);
    await showsChange();
    await afterRun(page, () => slider(page, "r").press("ArrowRight"));
    await page.locator(".because", { hasText: caption }).waitFor();
  },

  "the waiting screen has the text and the poster of its link": async (world) => {
    for (const [link, text, poster] of /** @type {const} */ ([
      ["?lab=quorum", /called replicas/, "quorum.intro"],
      ["?lab=quorum&embed=1", /no overlap/, "quorum"],
      ["?lab=start", /App 2 is down/, "start"],
    ])) {
      // Leaving a page would abort its held download, which the page reports.
      const page = await world.fresh();
      await page.route("**/*.wasm", () => {});
      await page.goto(world.address(link));
      await page.locator(`.c-poster[src*="/${poster}.svg"]`).waitFor();
      await page.locator("#shell .because > span", { hasText: text }).waitFor();
    }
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
