// Advice on what is open, and the way to a design of one's own.

import assert from "node:assert/strict";
import { LAB, afterRun, button, dialog, fromHeader, fromMap, nodes, violations } from "../page.mjs";

const PHONE = { viewport: { width: 390, height: 780 } };

export const tests = {
  "advice says what a change is worth, and makes it": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await fromMap(page, "Design advice");
    await dialog(page).locator(".worth li", { hasText: /^(As configured|If )/ }).first().waitFor();
    // This waits for hundreds of simulations, not for the page.
    await dialog(page).getByText("Measuring the effect of the fix").last().waitFor({ state: "detached", timeout: 120_000 });
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => dialog(page).locator("button.do").first().click());
    assert.equal(await dialog(page).count(), 0, "the figures are to be seen");
    await afterRun(page, () => button(page, /^undo$/i).click());
  },

  "advice recovers from a failed download": async (world) => {
    const page = await world.open("?lab=start");
    await page.route("**/netsplit-tools-*.wasm", (route) => route.abort(), { times: 1 });
    await fromMap(page, "Design advice");
    await dialog(page).getByText("The advisor could not be downloaded").waitFor();
    await page.keyboard.press("Escape");
    await fromMap(page, "Design advice");
    await dialog(page).locator(".failures > li").first().waitFor();
    world.complaints = world.complaints.filter((complaint) => !complaint.includes("ERR_FAILED"));
  },

  "advice starts from a failed SLO, with its cause and cure": async (world) => {
    const page = await world.open("?lab=start");
    await fromMap(page, "Design advice");
    const failure = dialog(page).locator(".failures > li").first();
    await failure.getByText(/"availability >= 95%" failed/).waitFor();
    await failure.getByText(/^Trigger: .* Without that, availability is/).waitFor();
    await failure.getByText(/^Cause: /).waitFor();
    await afterRun(page, () => failure.getByRole("button", { name: /^Retry calls from Load balancer to App/ }).click());
    await page.locator("main [data-metric=availability] .was").waitFor();
  },

  "a place to begin becomes a scenario, on a phone too": async (world) => {
    for (const options of [{}, PHONE]) {
      const page = await world.open("", options);
      await fromHeader(page, "New design");
      await afterRun(page, () => dialog(page).getByRole("button", { name: /^Payments/ }).click());
      await page.getByRole("heading", { name: "Payments" }).waitFor();
      assert.ok((await nodes(page).count()) >= 5);
    }
  },

  "answers lead to decisions with labs, and to a scenario": async (world) => {
    const page = await world.open();
    await button(page, "Labs").click();
    await dialog(page).getByRole("button", { name: "New design" }).click();
    await dialog(page).getByText("High throughput").click();
    await dialog(page).getByRole("link", { name: "Lab: read replicas" }).waitFor();
    await dialog(page).getByLabel("What kind of data do you store?").selectOption("money");
    await dialog(page).getByText("Strong consistency: every read sees the latest write").waitFor();
    await dialog(page).getByRole("link", { name: "Lab: flash sale" }).waitFor();
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => button(page, "Create this design").click());
    await page.getByRole("heading", { name: "My design" }).waitFor();
  },
};
