// Questions that people come with, each answered on the page by mouse, by keyboard and by touch.

import assert from "node:assert/strict";
import { afterRun, analyse, button, cursor, detail, dialog, explore, inspect, inspector, metrics, openDetail, settled, typed } from "../page.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** Ways to press something. */
const HANDS = {
  "by mouse": { press: (target) => target.click() },
  "by keyboard": {
    press: async (target) => {
      await target.focus();
      await target.press("Enter");
    },
  },
  "by touch": { press: (target) => target.tap(), options: PHONE },
};

/** A metric's old and new value, from the Metrics tab. Times are in milliseconds. */
async function change(page, metric, press) {
  await explore(page, "Metrics", press);
  const texts = (await page.locator(`[data-number="${metric}"] b`).textContent()).split("→");
  // The old value has a unit only if it differs from the new one's.
  const unit = (text) => text.match(/[a-z]+/)?.[0];
  return texts.map((text) => parseFloat(text) * ((unit(text) ?? unit(texts.at(-1))) === "s" ? 1000 : 1));
}

const QUESTIONS = {
  "three retries or a budget?": async (world, { press, options }) => {
    const page = await world.open("?lab=start&select=lb->app", options);
    await press(page.locator('[data-part="calls.lb->app.retry"] > summary'));
    const attempts = typed(page, "calls.lb->app.retry.attempts");
    await attempts.fill("4");
    await afterRun(page, () => attempts.press("Enter"));
    await afterRun(page, () => press(page.locator('[data-add="calls.lb->app.retry.budget"]')));
    const [unlimited, budgeted] = await change(page, "amplification", press);
    assert.ok(budgeted < unlimited, "the budget saves retries");
    await analyse(page, "Check 30 seeds", press);
    await page.locator("[data-compared=amplification]").waitFor();
  },

  "what does one slow server do to my p99?": async (world, { press, options }) => {
    const page = await world.open("?lab=start&t=1s&select=app/1", options);
    await inspector(page).getByLabel("Duration of the new fault").selectOption("until end");
    await afterRun(page, () => press(inspector(page).getByRole("button", { name: "Slow", exact: true })));
    const [before, after] = await change(page, "p99", press);
    assert.ok(after > before, `p99 rises from ${before} ms to ${after} ms`);
    await analyse(page, "Why are requests slow", press);
    await page.getByText(/slow requests/i).first().waitFor();
  },

  "is W=2, R=2, N=3 linearizable?": async (world, { press, options }) => {
    const page = await world.open("?lab=quorum&n=3&w=2&r=2", options);
    await explore(page, "Metrics", press);
    const verdicts = page.getByRole("region", { name: "SLOs and checks" });
    await press(verdicts.getByRole("button", { name: /^linearizability ?: failed/i }));
    assert.match(await verdicts.getByRole("status").textContent(), /^Database: Not linearizable: ./, "it says why");
  },

  "how do I get it into my post?": async (world, { press, options }) => {
    const page = await world.open("?lab=start", options);
    await press(button(page, /^share$/i));
    await press(button(dialog(page), /^Embed$/));
    await dialog(page).getByRole("combobox", { name: "Format" }).selectOption("iframe");
    const frame = await dialog(page).getByLabel("iframe", { exact: true }).inputValue();
    const [, address] = frame.match(/src="([^"]+)"/);
    const embedded = await world.open(address.replaceAll("&amp;", "&"), options);
    assert.deepEqual(Object.entries(await metrics(embedded)), Object.entries(await metrics(page)).slice(0, 2));
  },

  "how do I show this very moment?": async (world, { press, options }) => {
    const page = await world.open("?lab=start&t=9s&figure=diagram", options);
    await inspect(page, "app", press);
    await openDetail(page, "Log", press);
    await press(button(page, /^share$/i));
    const link = await dialog(page).getByLabel("Link", { exact: true }).inputValue();
    const again = await world.open(link, options);
    await settled(again);
    assert.equal(await cursor(again), await cursor(page));
    await detail(again, "Log").waitFor();
    await explore(again, "Settings", press);
    await inspector(again).waitFor();
  },
};

export const tests = Object.fromEntries(
  Object.entries(QUESTIONS).flatMap(([question, answer]) =>
    Object.entries(HANDS).map(([how, hand]) => [`${question} ${how}`, (world) => answer(world, hand)]),
  ),
);
