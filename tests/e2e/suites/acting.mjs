// A reader breaks each protocol by hand in the simple view, and the link shows it again.

/** @import { Locator, Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

import assert from "node:assert/strict";
import { BUTTON, afterRun, button, control, cursor, end, settled, shared, showFigure, shows, slider, violations } from "../page.mjs";

const MAX_CLICKS = 8;

/** A lab then opens paused, so a click hits the same instant on any machine. */
const PAUSED = { reducedMotion: "reduce" };

/** Acts on a page, and counts the clicks. */
class Reader {
  clicks = 0;

  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.figure = page.locator(".figure");
    this.menu = page.locator("dialog.fault-menu[open]");
  }

  /** @param {Locator} target */
  async click(target) {
    assert.ok(++this.clicks <= MAX_CLICKS);
    await target.click();
    await settled(this.page);
  }

  /**
   * Clicks a server or message, and then a button of its menu.
   * @param {string | RegExp} part
   * @param {string | RegExp} choice
   */
  async act(part, choice) {
    await this.click(this.figure.getByRole("button", { name: part, exact: true }).last());
    await afterRun(this.page, () => this.click(this.menu.getByRole("button", { name: choice, exact: true })));
  }

  /**
   * Clicks the timeline at this time.
   * @param {number} seconds
   */
  async seek(seconds) {
    const box = await this.page.locator(".c-course").boundingBox();
    assert.ok(box && ++this.clicks <= MAX_CLICKS);
    await this.page.mouse.click(box.x + (box.width * seconds) / (await end(this.page)), box.y + box.height / 2);
  }

  /** The text alternative of the figure at the cursor. */
  async description() {
    return (await this.figure.locator("> svg").getAttribute("aria-label")) ?? "";
  }

  /**
   * Waits until the figure's text alternative matches.
   * @param {RegExp} pattern
   */
  async sees(pattern) {
    await this.page.waitForFunction((wanted) => wanted.test(document.querySelector(".figure > svg")?.ariaLabel ?? ""), pattern);
  }

  /** The times and ends of the drawn messages, which identify the request. */
  messages() {
    return this.figure.locator("[data-message]").evaluateAll((all) => all.map((message) => message.getAttribute("data-message")));
  }

  /**
   * Checks that the recipient of the link sees the same messages and the same outcome.
   * @param {World} world
   * @param {RegExp} outcome
   */
  async shares(world, outcome) {
    await this.sees(outcome);
    const recipient = new Reader(await world.open(await shared(this.page)));
    await recipient.sees(outcome);
    assert.deepEqual(await recipient.messages(), await this.messages());
  }
}

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "the Figure menu shows a protocol's architecture, and then its figure again": async (world) => {
    const page = await world.open("?lab=quorum&step=2");
    await page.locator('[data-figure^="replicas"]').waitFor();
    await showFigure(page);
    await page.locator('[data-figure^="system"] .f-head').first().waitFor({ state: "attached" });
    assert.deepEqual(await violations(page), []);
    await showFigure(page, "replicas");
    await page.locator('[data-figure^="replicas"]').waitFor();
  },

  "two Raft leaders": async (world) => {
    const reader = new Reader(await world.open("?lab=raft-election&intro=0", PAUSED));
    await afterRun(reader.page, () => reader.click(button(reader.page, "Clear faults")));
    await reader.seek(2);
    await reader.act("Server 5", "Server 4");
    await reader.seek(5);
    await reader.shares(world, /2 replicas act as leader.*Server 5 reaches 2 of 5/);
  },

  "a stale read": async (world) => {
    const reader = new Reader(await world.open("?lab=quorum&t=185ms&follow=206.8ms,0", PAUSED));
    assert.doesNotMatch(await reader.description(), /stale/);
    await reader.act("Database 1", "Database 5");
    await reader.seek(1);
    await shows(reader.figure, /partition/);
    await reader.shares(world, /Database 1: no value\..*Database 5: no value\. Read: read, stale/);
  },

  "a stuck refund": async (world) => {
    const reader = new Reader(await world.open("?lab=saga-orchestration&intro=0", PAUSED));
    await reader.sees(/refund/);
    const [first] = await reader.messages();
    await reader.act(/^“compensate”/, "Crash Service A");
    await shows(reader.figure, /compensate ×\d/);
    assert.equal((await reader.messages())[0], first);
    await reader.shares(world, /refund is stuck.*\$9,900/);
  },

  "a lost message stays with its write through a drag, and Undo restores the caption": async (world) => {
    const reader = new Reader(await world.open("?lab=quorum", PAUSED));
    const { page } = reader;
    const [story, [first]] = [await page.locator(".because").innerText(), await reader.messages()];
    await reader.act(/^“write v/, "Lose this message");
    await shows(page.locator(".because"), /“write v\d+” from .* was lost.* This (write|read) /);
    await shows(page.locator(".step-text"), /Message from .* lost/);
    assert.ok((await reader.messages()).includes(first));
    await afterRun(page, () => slider(page, "r").press("Home"));
    await shows(page.locator(".c-actions"), /“write v\d+” .* It does not arrive/);
    await shows(page.locator(".because"), /was lost.* This (write|read) /);
    await shows(page.locator(".c-operation"), /^This (write|read).*Duration.*\d m?s$/);
    const undo = () => afterRun(page, () => button(page, BUTTON.undo).click());
    await undo();
    await undo();
    await page.locator(".because", { hasText: story }).waitFor();
  },

  "a blocked two-phase commit": async (world) => {
    const reader = new Reader(await world.open("?lab=two-phase-commit&t=80ms&follow=2ms,0", PAUSED));
    const [first] = await reader.messages();
    assert.doesNotMatch(await reader.description(), /Blocked/);
    await reader.act(/^“yes”/, "Crash Coordinator 1");
    assert.equal((await reader.messages())[0], first);
    await reader.shares(world, /Blocked/);
  },

  "a click on a lane crashes its server, which holds up a refund and overrides a slider": async (world) => {
    const reader = new Reader(await world.open("?lab=saga-orchestration&intro=0", PAUSED));
    const { page, menu } = reader;
    await reader.figure.locator("[data-lane]", { hasText: "Service B" }).click({ position: { x: 30, y: 10 } });
    await menu.getByLabel("Duration of the new fault").selectOption("until end");
    await afterRun(page, () => menu.getByRole("button", { name: "receives “execute”" }).click());
    await shows(control(page, "down"), /Overridden by a longer crash/);
    await reader.seek(25);
    await shows(reader.figure, /refund due.*The refund is stuck behind another compensation: Service B is down/s);
    await afterRun(page, () => button(page, "Clear faults").click());
    await shows(control(page, "down"), /switched off/);
    await afterRun(page, () => button(page, "Reset").click());
    assert.equal(await page.locator(".is-inactive").count(), 0);
  },

  "a coordinator crashes before it sends its decision": async (world) => {
    const reader = new Reader(await world.open("?lab=two-phase-commit&t=80ms&follow=2ms,0", PAUSED));
    await reader.act("Coordinator 1", "sends “commit”");
    await reader.sees(/Blocked/);
  },

  "a failed check leads to its witness, and its list closes": async (world) => {
    const reader = new Reader(await world.open("?lab=quorum&intro=0", PAUSED));
    const [outcome, list] = ["summary", "ul"].map((part) => reader.page.locator(`.c-checks ${part}`));
    const showExample = async () => {
      // Another stale read stays on screen until the worker has found the check's witness.
      await reader.sees(/Read: read, stale/);
      const [message] = await reader.messages();
      await button(reader.page, "Show example: Stale reads").click();
      await reader.figure.locator(`[data-message="${message}"]`).waitFor({ state: "detached" });
    };
    for (const dismiss of [() => outcome.press("Escape"), () => reader.seek(1), showExample]) {
      await outcome.click();
      await list.waitFor();
      await dismiss();
      await list.waitFor({ state: "hidden" });
    }
    await reader.shares(world, /Read: read, stale/);
  },

  "opening a page leaves nothing to undo, and a step's slider spans the lesson": async (world) => {
    world.moves = true;
    const home = await world.fresh();
    await home.goto(world.address());
    await settled(home);
    await home.locator(".is-goal").first().waitFor();
    await home.locator(".c-actions.is-hint").waitFor();
    const step = await world.open("?lab=bulkhead&step=3", PAUSED);
    await shows(step.locator(".c-ends").first(), /^0\s*400$/);
    assert.equal(await button(step, BUTTON.undo).count(), 0);
  },

  "playback continues through the recovery, for the recipient too": async (world) => {
    world.moves = true;
    const reader = new Reader(await world.open("?lab=start&t=1s"));
    await reader.act("App 1", "Crash");
    assert.equal(await cursor(reader.page), 1);
    await reader.click(button(reader.page, BUTTON.play));
    await reader.page.waitForURL((url) => url.searchParams.has("acted") && !url.searchParams.has("t"));
    await reader.page.reload();
    await shows(reader.page.locator(".c-fault"), /App 1 crashes/);
    await reader.page.waitForFunction(() => Number(document.querySelector('[data-timeline=""]')?.ariaValueNow) > 8);
  },

  "an embed cuts off two servers and heals them by touch, and they keep their places": async (world) => {
    const page = await world.open("?lab=raft-partition&embed=1&t=2s", { viewport: { width: 390, height: 640 }, hasTouch: true });
    const { figure, menu } = new Reader(page);
    const server = figure.locator('[data-part="db/3"]');
    const place = await server.boundingBox();
    for (const [name, spans] of Object.entries({ "Server 1": 2, Heal: 1 })) {
      await server.tap();
      await afterRun(page, () => menu.getByRole("button", { name }).tap());
      assert.equal(await page.locator(".c-span").count(), spans);
      assert.deepEqual([await server.boundingBox(), await cursor(page)], [place, 2]);
    }
  },

  "the keyboard steps to a message, loses it, and undoes a drag": async (world) => {
    const page = await world.open("?lab=raft-election&t=1.5s");
    await page.keyboard.press("ArrowRight");
    await page.locator(".figure .is-current").press("Enter");
    await shows(page.locator("dialog[open]"), /It never arrives/);
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => page.keyboard.press("Enter"));
    await shows(page.locator(".c-actions"), /It does not arrive/);
    const spread = slider(page, "spread");
    const before = await spread.inputValue();
    await afterRun(page, () => spread.press("End"));
    await afterRun(page, () => spread.press("Control+z"));
    assert.equal(await spread.inputValue(), before);
    const answer = page.locator(".step-details summary");
    assert.equal(await answer.isVisible(), false, "the lost message has replaced the question");
    await afterRun(page, () => spread.press("Control+z"));
    await answer.press("Enter");
    await shows(page.locator(".answer"), /vote/);
  },

  "a slider keeps the operation, unless the sentence names a harm that it does not show": async (world) => {
    const page = await world.open("?lab=quorum&intro=0", { reducedMotion: "reduce" });
    const figure = page.locator(".figure");
    await shows(figure, /stale v/);
    const [write] = (await figure.textContent()).match(/write v\d+/);
    await afterRun(page, () => slider(page, "latency").fill("0"));
    await shows(figure, /The read sees the write/);
    await shows(figure, new RegExp(write));
    await afterRun(page, () => slider(page, "latency").fill("3"));
    await shows(page.locator(".because"), /stale/i);
    await shows(figure, /stale v/);
    await button(page, /^Play/).waitFor();
  },
};
