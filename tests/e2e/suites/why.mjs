// Why slow requests are slow: from a question to the parts of their time, and to single requests.

import assert from "node:assert/strict";
import { afterRun, analyse, button, cursor, detail, explore, openDetail, violations } from "../page.mjs";

/** One of its servers is slow. */
const LAB = "?lab=load-balancing";
const PHONE = { viewport: { width: 390, height: 844 } };

const answer = (page) => page.locator(".why");
const requests = (page) => page.getByRole("group", { name: "The slowest requests" }).getByRole("button");

/** The page with the answer, asked for in Analyse. */
async function asked(world, options = {}) {
  const page = await world.open(LAB, options);
  await analyse(page, "Why are requests slow");
  await requests(page).first().waitFor();
  await answer(page).locator(".p-waterfall").waitFor();
  return page;
}

export const tests = {
  "a question leads to the server that is to blame": async (world) => {
    const page = await asked(world);
    assert.match(await answer(page).innerText(), /Server 1/);
    await detail(page, "Latency").waitFor();
    assert.equal(await answer(page).locator("svg").count(), 2, "two bars, and a waterfall");
    assert.deepEqual(await violations(page), []);
  },

  "a request that is chosen is shown, and the cursor goes there": async (world) => {
    const page = await asked(world);
    const before = await answer(page).locator(".p-waterfall").getAttribute("aria-label");
    const other = requests(page).nth(2);
    const from = Number((await other.innerText()).match(/at ([\d.]+) s/)[1]);
    await other.click();
    await page.waitForFunction(
      (label) => document.querySelector(".p-waterfall").getAttribute("aria-label") !== label,
      before,
    );
    assert.ok(Math.abs((await cursor(page)) - from) < 0.01, `${await cursor(page)}, not ${from}`);
  },

  "a bar, a moment of the chart and a line of the log lead to their requests": async (world) => {
    const page = await asked(world);
    const shown = (words) => page.getByRole("heading", { name: words }).waitFor();
    const bar = page.locator("[data-column]").nth(1);
    const words = await bar.locator("title").textContent();
    await bar.focus();
    await page.keyboard.press("Enter");
    await shown(`Requests that took ${words.split(" took ")[1]}`);
    await button(page, "Show the slowest requests").click();
    await shown("The slowest requests");
    await explore(page, "Metrics");
    await page.locator("[data-number=p99] .item").click();
    await button(page, /Why were requests slow at the selected time\?$/).click();
    await shown(/^The slowest requests at [\d.]+ s$/);
    await openDetail(page, "Log");
    await button(page, /^Latency breakdown of request \d+$/).click();
    await shown(/^Request #\d+$/);
    await answer(page).locator(".p-waterfall").waitFor();
    assert.deepEqual(await violations(page), []);
  },

  "a slow request leads to the moment that decided it": async (world) => {
    const page = await asked(world);
    await button(page, "When did this outcome become inevitable?").click();
    const card = page.locator(".study");
    assert.match(await card.getByLabel("CLI command", { exact: true }).inputValue(), /--for 'request \d+'$/);
    await card.locator("[data-value]").first().waitFor();
  },

  "another run has another answer": async (world) => {
    const page = await asked(world);
    const before = await answer(page).innerText();
    await explore(page);
    await afterRun(page, () => button(page, /new seed/i).click());
    await page.waitForFunction((text) => {
      const now = document.querySelector(".why");
      return now.querySelector("svg") && now.innerText !== text;
    }, before);
  },

  "it fits on a phone": async (world) => {
    const page = await asked(world, PHONE);
    const width = await page.evaluate(() => document.scrollingElement.scrollWidth);
    assert.ok(width <= 390, `${width} px`);
  },
};
