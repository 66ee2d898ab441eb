// The map of weak points: its cells, their incidents, and the changes that clear them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { deflateRawSync } from "node:zlib";
import { afterRun, button, cells, shows, violations } from "../page.mjs";

/** @import { Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

/** Only Review requests use Ratings, but all share the threads of the API. */
const DESIGN = {
  v: 1,
  duration: "15s",
  requests: { review: { weight: 1 }, order: { weight: 1 } },
  nodes: {
    users: { kind: "client" },
    api: { kind: "service", label: "API", threads: 4, handlers: { review: [{ call: "reviews" }], order: [{ work: "20ms" }] } },
    reviews: { kind: "service", label: "Ratings", handlers: { any: [{ work: "1ms" }] } },
  },
  workload: { users: { loop: "open", to: "api", rate: "20/s", mix: { requests: ["review", "order"] } } },
  slos: ["availability >= 90%", "p99 <= 1s"],
};

/** @param {object} design */
const linkTo = (design) => `#s1=${deflateRawSync(JSON.stringify(design)).toString("base64url")}`;

const LINK = linkTo(DESIGN);

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

/** Waits until every cell has its result. @param {Page} page */
async function reviewed(page) {
  await shows(page.locator(".because:not(.is-pending)"), /If Ratings service hangs/);
  await shows(page.locator(".c-survey"), /a failure to watch it/);
  return page;
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "the cells are those of `report`, and the keyboard plays one": async (world) => {
    const page = await reviewed(await world.open(LINK));
    const env = { ...process.env, PATH: process.env.NETSPLIT_PROGRAMS };
    const report = execFileSync("netsplit", ["report", LINK, "--fixes", "0", "--json"], { env, encoding: "utf8" });
    const expected = JSON.parse(report).cells;
    assert.equal(await cells(page).count(), expected.length);
    const spoken = await page.locator(".c-pane").first().ariaSnapshot();
    assert.match(spoken, /API, service, 1 replica/);
    assert.doesNotMatch(spoken, /0 of 1 up|\b0\/s/, "the map shows no moment of a run");
    for (const { part, failure, words } of expected) {
      const name = (await cells(page, `${part}:${failure}`).textContent()) ?? "";
      assert.ok(name.replaceAll("\u00a0", " ").includes(words || "no harm"), `${name} instead of ${words}`);
    }
    await page.getByRole("group", { name: "While nothing fails" }).locator("[data-metric=availability]").waitFor();
    assert.equal(await page.locator(".c-passed, .c-number[aria-pressed=true]").count(), 0, "nothing reads as the outcome of the selected failure");
    assert.deepEqual(await violations(page), []);
    await cells(page, "api:crash").focus();
    await page.keyboard.press("ArrowRight");
    await shows(page.locator(".because"), /If API hangs/);
    await afterRun(page, () => page.keyboard.press("Enter"));
    await shows(page.locator(".c-trial"), /Keep this incident/);
    await page.goBack();
    await cells(page).first().waitFor();
  },

  "the map leads to the cause and the fix of the design's own incident": async (world) => {
    const faults = [{ fault: "crash", target: "api", at: "5s", lasts: "5s" }];
    const page = await reviewed(await world.open(`?figure=weak-points${linkTo({ ...DESIGN, faults })}`, PHONE));
    await shows(page.locator(".c-limit"), /without faults. Limit: the thread pool of API/);
    const isCropped = (text) => text.scrollHeight > text.clientHeight || text.style.length > 0;
    for (const text of [".c-limit", ".because"]) assert.ok(!(await page.locator(text).evaluate(isCropped)), `${text} is cropped or shrunk`);
    assert.deepEqual(await violations(page), []);
    // The list of changes gives way to the sliders while the timeline appears.
    await button(page, "Find fixes").tap();
    await page.locator(".c-changes").waitFor();
    await button(page.getByRole("group", { name: "With the design's incident" }), "See why it fails").tap();
    await shows(page.locator(".because"), /API is down|API crashe/);
    await button(page, "Find a fix").waitFor();
    assert.equal(await cells(page).count(), 0);
  },

  "a card with its replicas does not claim that none leads": async (world) => {
    const db = { kind: "store", replication: { mode: "leader-follower", replicas: 3 } };
    const design = { v: 1, duration: "6s", nodes: { users: { kind: "client" }, db }, workload: { users: { loop: "open", to: "db", rate: "10/s" } } };
    const page = await world.open(`?figure=weak-points&changes=nodes.db.replication.acknowledge%3Dsemi-sync${linkTo(design)}`);
    const labels = page.locator(".c-map text");
    await labels.filter({ hasText: "semi-sync" }).waitFor();
    assert.equal(await labels.filter({ hasText: /^(replica|no primary)$/ }).count(), 0);
  },

  "on a phone, a change is ticked and applied": async (world) => {
    const page = await reviewed(await world.open(LINK, PHONE));
    await button(page, "Find fixes").tap();
    await page.locator(".c-changes input:checked").first().waitFor();
    await shows(page.locator(".because:not(.is-pending)"), /With the changes/);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => button(page, "Apply").tap());
    await page.locator(".c-changes").waitFor({ state: "detached" });
    await cells(page, "reviews:hang").filter({ hasNotText: "spreads" }).waitFor();
  },
};
