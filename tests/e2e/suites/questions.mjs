// Questions that people come with, each answered on the page by mouse, by keyboard and by touch.

import assert from "node:assert/strict";
import { afterRun, analyse, button, cursor, dialog, inspector, metrics, node, settled, sheet, typed } from "../page.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** Ways to press something, and to open what a phone has in a sheet. */
const HANDS = {
  "by mouse": { press: (target) => target.click(), open: () => {} },
  "by keyboard": {
    open: () => {},
    press: async (target) => {
      await target.focus();
      await target.press("Enter");
    },
  },
  "by touch": { press: (target) => target.tap(), open: (page, name) => sheet(page, name).tap(), options: PHONE },
};

const part = (page, name) => node(page, name).getByRole("button").first();
const process = (page, index) => page.locator(`svg[data-diagram] [data-process="${index}"]`).getByRole("button").first();
const difference = (page, metric) => page.locator(`[data-metric="${metric}"] .d`).textContent();

const QUESTIONS = {
  "three retries or a budget?": async (world, { press, open, options }) => {
    const page = await world.open("?lab=start&select=lb->app", options);
    await press(button(page, "more metrics"));
    await press(page.locator('[data-part="calls.lb->app.retry"] > summary'));
    const attempts = typed(page, "calls.lb->app.retry.attempts");
    await attempts.fill("4");
    await afterRun(page, () => attempts.press("Enter"));
    await open(page, "Controls");
    await analyse(page, "Pin this run as baseline A", press);
    await afterRun(page, () => press(page.locator('[data-add="calls.lb->app.retry.budget"]')));
    assert.ok(await difference(page, "amplification"), "the tiles compare both");
    await analyse(page, "Check 30 seeds", press);
    await page.locator("[data-compared=amplification]").waitFor();
  },

  "what does one slow server do to my p99?": async (world, { press, open, options }) => {
    const page = await world.open("?lab=start&t=1s", options);
    // A phone shows two tiles, and p99 is the third.
    if (options?.isMobile) await press(button(page, "more metrics"));
    await open(page, "Controls");
    await analyse(page, "Pin this run as baseline A", press);
    await press(process(page, 2));
    await press(inspector(page).getByRole("button", { name: "until end", exact: true }));
    await afterRun(page, () => press(inspector(page).getByRole("button", { name: "Slow", exact: true })));
    assert.match(await difference(page, "p99"), /^\+/, "it is slower than A");
    await press(page.getByRole("button", { name: /p99.*why/i }));
    await page.getByText(/slow requests/i).first().waitFor();
  },

  "is W=2, R=2, N=3 linearizable?": async (world, { press, options }) => {
    const page = await world.open("?lab=quorum&n=3&w=2&r=2", options);
    const verdicts = page.getByRole("region", { name: "Verdicts" });
    await press(verdicts.getByRole("button", { name: /^linearizability/i }));
    assert.match(await verdicts.getByRole("status").textContent(), /^Linearizability: failed\. Database: Not linearizable: ./, "it says why");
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

  "how do I show this very moment?": async (world, { press, open, options }) => {
    const page = await world.open("?lab=start&t=9s&figure=diagram", options);
    await press(part(page, "app"));
    await open(page, "Charts");
    await press(page.getByRole("tab", { name: "Log" }));
    await press(button(page, /^share$/i));
    const link = await dialog(page).getByLabel("Link", { exact: true }).inputValue();
    const again = await world.open(link, options);
    await settled(again);
    assert.equal(await cursor(again), await cursor(page));
    assert.equal(await again.getByRole("tab", { name: "Log" }).getAttribute("aria-selected"), "true");
    // On a phone the Charts sheet replaces the inspector until it is closed.
    await open(again, "Charts");
    await inspector(again).waitFor();
  },
};

export const tests = Object.fromEntries(
  Object.entries(QUESTIONS).flatMap(([question, answer]) =>
    Object.entries(HANDS).map(([how, hand]) => [`${question} ${how}`, (world) => answer(world, hand)]),
  ),
);
