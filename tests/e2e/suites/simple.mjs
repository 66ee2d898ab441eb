// The simple view, as a newcomer meets it.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, afterRun, button, control, cursor, dialog, explore, metrics, openGallery, panel, settled, shared, showFigure, shows, slider, small, typed, violations } from "../page.mjs";
import { SCREENS } from "../steps.mjs";

const sentence = (page) => page.locator(".because");
const number = (page, id) => page.locator(`[data-metric=${id}] b`);
const explained = (page) => page.locator(".because:not(.is-idle, .is-pending)").innerText();
const boxes = (page) => page.$$eval(".c-stage, .c-time, [type=range]", (all) => all.map((one) => one.getBoundingClientRect().toJSON()));

async function home(world) {
  const page = await world.fresh();
  await page.goto(world.address());
  await shows(sentence(page), /click App 2/);
  await settled(page);
  return page;
}

async function enter(page, name, value) {
  await typed(page, name).fill(value);
  await afterRun(page, () => typed(page, name).press("Enter"));
}

export const tests = {
  "the home page asks for a crash, and the keyboard completes its lab": async (world) => {
    const page = await home(world);
    await button(page, BUTTON.pause).waitFor();
    assert.equal(await page.locator(".c-failed, .is-failing").count(), 0);
    await afterRun(page, () => page.locator("[data-go=do]").press("Enter"));
    assert.match(await number(page, "availability").innerText(), /^100 → 9\d/);
    assert.match(await explained(page), /App 2 is down/);
    for (const step of [1, 2, 3]) {
      await page.keyboard.press("Enter");
      await page.locator(`.step[data-step="${step}"] [data-go=do]`).waitFor();
      await settled(page);
      await afterRun(page, () => page.keyboard.press("Enter"));
    }
    await openGallery(page);
    const completed = dialog(page).locator("a", { has: page.getByRole("img", { name: "completed" }) });
    assert.equal(await completed.getAttribute("href"), "?lab=start");
  },

  "a click on the marked process crashes it": async (world) => {
    const page = await home(world);
    await afterRun(page, () => page.locator(".is-goal").first().click({ force: true }));
    await page.locator(".c-failed").waitFor();
    assert.match(await explained(page), /App 2/);
  },

  "the home page draws its text and cards where its loading picture had them": async (world) => {
    for (const viewport of [{ width: 1440, height: 900 }, { width: 390, height: 844 }]) {
      const page = await world.fresh({ viewport });
      let release;
      const released = new Promise((resolve) => (release = resolve));
      await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
      await page.goto(world.address(), { waitUntil: "commit" });
      const poster = page.locator(".c-poster");
      const [address, frame] = [await poster.getAttribute("src"), await poster.boundingBox()];
      const heading = await page.locator("#shell h1").boundingBox();
      release();
      await shows(sentence(page), /App 2/);
      await settled(page);
      assert.deepEqual(await page.locator("#app h1").boundingBox(), heading);
      const picture = await world.fresh({ viewport });
      await picture.setContent(`<body style="margin: 0">${await (await fetch(address)).text()}`);
      for (const name of ["Users", "App 3", "Database"]) {
        const place = (own) => own.locator("svg text", { hasText: name }).first().boundingBox();
        const [live, still] = [await place(page), await place(picture)];
        const distance = Math.hypot(frame.x + still.x - live.x, frame.y + still.y - live.y);
        assert.ok(distance < 4, `${name} moves by ${distance} px at a width of ${viewport.width} px`);
      }
    }
  },

  "a touch screen is asked to tap": async (world) => {
    const page = await world.fresh({ viewport: { width: 390, height: 844 }, hasTouch: true });
    await page.goto(world.address());
    await shows(sentence(page), /^Your turn: tap App 2/);
  },

  "a step waits for the reader's drag, which shifts nothing": async (world) => {
    const page = await world.open("?lab=start");
    await page.locator("[data-go=next]").click();
    await shows(sentence(page), /^Your turn: drag Attempts to 2\.$/);
    assert.equal((await page.locator(".step-text").innerText()).trim(), "Raise Attempts to 2.\nApp 2 is still down, so why does no request fail?");
    await settled(page);
    assert.equal(await typed(page, "attempts").inputValue(), "1");
    const before = await boxes(page);
    await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
    assert.match(await number(page, "availability").innerText(), /^9\d\.\d+ → 100/);
    await shows(page.locator(".because.is-answer"), /^The load balancer/);
    assert.equal(await page.locator(".c-number").count(), 1, "only the number that the answer speaks of");
    assert.deepEqual(await boxes(page), before);
    await page.locator(".c-time .c-ghost").waitFor({ state: "attached" });
    await page.locator("[data-go=next]").waitFor();
    assert.deepEqual(await violations(page), []);
  },

  "a link carries the old value, the sentence and the curves": async (world) => {
    const page = await world.open("?lab=start&t=15s");
    const question = await page.locator(".step-text").innerText();
    await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
    const story = async (reader) => [await explained(reader), await number(reader, "availability").innerText(), await reader.locator(".step-text").innerText()];
    const sent = await story(page);
    assert.notEqual(sent[2], question);
    const recipient = await world.open(await shared(page));
    assert.deepEqual(await story(recipient), sent);
    await slider(recipient, "latency").hover();
    await control(recipient, "latency").locator(".c-line").waitFor({ state: "attached" });
  },

  "a reload keeps a waiting step, and Back returns to the previous step": async (world) => {
    const page = await world.open("?lab=start&step=1");
    const at = (step, action) => page.locator(`.step[data-step="${step}"] [data-go=${action}]`);
    await at(1, "next").click();
    await page.waitForURL(/in-step=2/);
    await page.reload();
    await at(2, "do").waitFor();
    await settled(page);
    await page.goBack();
    await at(1, "next").waitFor();
    await settled(page);
    await page.goForward();
    await at(2, "do").waitFor();
  },

  "a parameter's path gives a slider, which follows Undo": async (world) => {
    const path = "nodes.db.concurrency";
    const page = await world.open(`?lab=start&t=15s&embed=1&controls=${path},rate`);
    const value = await typed(page, path).inputValue();
    await afterRun(page, () => slider(page, path).press("Home"));
    assert.ok(Number(await typed(page, path).inputValue()) < Number(value));
    await afterRun(page, () => button(page, BUTTON.undo).click());
    await page.waitForFunction(([input, expected]) => input.value === expected, [await typed(page, path).elementHandle(), value]);
  },

  "the sentence explains the difference, not the largest problem": async (world) => {
    const page = await world.open("?lab=start&t=15s");
    await enter(page, "global.loss", "15%");
    assert.match(await explained(page), /^With Packet loss raised, the threads of App spend longer waiting for lost packets\. .*App's queue/);
  },

  "a lab brings its curves, and a change keeps them as ghosts": async (world) => {
    const page = await world.open("?lab=start&t=15s");
    const latency = control(page, "latency");
    await slider(page, "latency").focus();
    await latency.locator(".c-line").waitFor({ state: "attached" });
    assert.equal(await latency.locator(".c-passes").count(), 0, "the crash fails the SLO at every latency");
    await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
    await slider(page, "latency").focus();
    for (const part of [".c-ghost", ".c-passes", ".c-fails"]) await latency.locator(part).first().waitFor({ state: "attached" });
  },

  "only the slider in use has a curve, which shifts nothing, and every plot has a scale": async (world) => {
    const page = await home(world);
    const withCurve = () => page.$$eval("[data-control]:has(.c-plot, .c-note)", (fields) => fields.map((field) => field.dataset.control));
    const before = await boxes(page);
    assert.deepEqual(await withCurve(), []);
    await slider(page, "latency").hover();
    await shows(control(page, "latency").locator(".c-note"), /^A check fails from \d+ms$/);
    await slider(page, "global.errors").hover();
    await shows(control(page, "global.errors").locator(".c-legend"), /^Availability, 20 % to 100 %$/);
    assert.deepEqual([await withCurve(), await boxes(page)], [["global.errors"], before]);
    await shows(page.locator(".c-time .c-scale"), /^100 %\s*99 %$/);
    assert.deepEqual(await page.locator(".c-tick").allTextContents(), ["0", "5 s", "10 s", "15 s", "20 s", "25 s"]);
  },

  "the home page links to its subjects, and no other screen does": async (world) => {
    const page = await home(world);
    await afterRun(page, () => page.locator(".c-controls [type=range]").first().press("ArrowRight"));
    await shows(number(page, "p99"), /→/);
    await afterRun(page, () => page.locator("[data-go=do]").click());
    const links = page.getByRole("navigation", { name: "Subjects" }).getByRole("link");
    assert.deepEqual(await links.allInnerTexts(), ["Consensus", "Quorums", "Sagas", "Resilience"]);
    await links.nth(1).click();
    await page.waitForURL(/lab=quorum/);
    await links.first().waitFor({ state: "detached" });
  },

  "the home page leads to an example, and to a field that opens a design": async (world) => {
    const page = await home(world);
    await button(page, "try an example").click();
    await page.locator("#app h1", { hasText: "Parcel" }).waitFor();
    const other = await home(world);
    await button(other, "Bring your own system").click();
    await other.getByLabel("Paste a design").fill("v: 1\ntitle: Typed\nnodes: { users: { kind: client }, db: { kind: store } }\nworkload: { users: { loop: open, to: db, rate: 5/s } }");
    await other.getByRole("button", { name: "Open", exact: true }).click();
    await other.locator("#app h1", { hasText: "Typed" }).waitFor();
  },

  "a lab chooses its sliders, a menu adds latency, and its badge says what failed": async (world) => {
    const page = await world.open("?lab=bulkhead&t=15s");
    const controls = () => page.$$eval("[data-control]", (fields) => fields.map((field) => field.dataset.control));
    assert.deepEqual(await controls(), ["pools", "slow", "global.loss"]);
    await page.getByLabel("Add a slider").click();
    await button(page.locator(".c-extra"), /latency/i).click();
    await slider(page, "global.latency").waitFor();
    assert.deepEqual(await controls(), ["pools", "slow", "global.loss", "global.latency"]);
    await shows(page.locator(".c-failed"), /^Availability for B below 99%, and 1 more/);
  },

  "a text gives way outside its loop, and a button leads back": async (world) => {
    const page = await world.open("?lab=outbox&intro=0&t=3s");
    await page.locator(".because.is-headline").waitFor();
    assert.equal(await page.locator(".step-text").innerText(), await page.locator("#app h1").textContent());
    await button(page, /^Back to the example/).click();
    await page.locator(".because.is-answer").waitFor();
  },

  "a translated page keeps its numbers and its statement up to date": async (world) => {
    const [plain, translated] = [await world.open("?lab=start&t=15s"), await world.open("?lab=start&t=15s")];
    const results = async (page, key) => {
      await afterRun(page, () => slider(page, "attempts").press(key));
      return [await explained(page), await number(page, "availability").innerText()];
    };
    for (const key of ["End", "Home"]) {
      await translated.locator(".c-results").evaluate((root) => {
        const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), texts = [];
        while (walker.nextNode()) texts.push(walker.currentNode);
        for (const text of texts.filter(({ parentNode }) => parentNode.nodeName !== "FONT")) {
          text.replaceWith(Object.assign(document.createElement("font"), { textContent: text.data }));
        }
      });
      assert.deepEqual(await results(translated, key), await results(plain, key));
    }
  },

  "an answer gives way to the measured sentence and returns, which shifts nothing": async (world) => {
    for (const screen of [SCREENS.phone, { viewport: { width: 1280, height: 800 } }]) {
      const page = await world.open("?lab=cap&step=1&autoplay=0", screen);
      const answer = page.locator(".because.is-answer");
      // On a phone, focusing a slider scrolls the page.
      const places = () => page.evaluate(() => scrollTo(0, 0)).then(() => boxes(page));
      const term = answer.locator(".term").first();
      await term.locator("button").focus();
      await term.getByRole("tooltip").waitFor();
      assert.ok(await answer.evaluate((box) => box.scrollHeight <= box.clientHeight));
      const before = await places();
      await afterRun(page, () => page.locator(".c-controls [type=range]").first().press("ArrowRight"));
      await explained(page);
      assert.deepEqual([await answer.count(), await places()], [0, before]);
      await afterRun(page, () => button(page, /^Answer/).click());
      await answer.waitFor();
      assert.deepEqual(await places(), before);
    }
  },

  "an own design opens on its failing SLO, and shows its weak points after the cure": async (world) => {
    const scenario = {
      v: 1,
      duration: "10s",
      nodes: { users: { kind: "client" }, db: { kind: "store", replication: { mode: "quorum", replicas: 3, read: 1, write: 1 } } },
      network: { links: { "db->db": { latency: "40ms" } } },
      workload: { users: { loop: "open", to: "db", rate: "40/s", mix: { reads: "50%", keys: 2 } } },
      slos: ["availability >= 90%", "stale_reads <= 0%"],
    };
    const page = await world.open(`#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`);
    const figure = page.locator('[data-figure="replicas:db"]');
    await shows(sentence(page), /quorums.* do not overlap/);
    await shows(figure, /stale v\d/);
    await enter(page, "nodes.db.replication.read", "3");
    assert.match(await explained(page), /no longer return stale data/);
    await page.locator('[data-cell="db:crash"]').waitFor();
    await showFigure(page, "replicas");
    await shows(figure, /The read sees the write/);
    assert.deepEqual(await page.locator(".c-number").evaluateAll((all) => all.map((tile) => tile.dataset.metric)), ["availability", "stale_reads"]);
  },

  "an SLO with too few requests is inconclusive, and says why": async (world) => {
    const scenario = { ...small(), slos: [{ want: "availability >= 99.999%" }] };
    const page = await world.open(`?t=1s#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`);
    await page.locator(".c-inconclusive").filter({ hasText: "SLO inconclusive" }).click();
    assert.match(await page.locator(".c-checks ul").innerText(), /one miss in 100,000 requests.*duration/);
    await explore(page, "Metrics");
    await page.locator(".verdict.warn").filter({ hasText: "99.999%: inconclusive" }).waitFor();
  },

  "a guarantee that another seed refutes has failed, and one click shows that seed": async (world) => {
    const scenario = {
      v: 1, duration: "8s", slos: ["nothing-lost"],
      nodes: { users: { kind: "client" }, db: { kind: "store", replication: { mode: "leader-follower", replicas: 2, lag: "200ms" } } },
      workload: { users: { loop: "open", to: "db", rate: "20/s", mix: { reads: "50%" } } },
      faults: [{ fault: "crash", target: "leader:db", at: "4.6s" }],
    };
    const page = await world.open(`?t=1s#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`);
    await page.locator(".c-slo.is-missed").waitFor();
    await page.getByRole("button", { name: /^Show seed \d$/ }).click();
    await page.waitForURL(/seed=\d/);
    await page.getByRole("button", { name: "Find a fix" }).waitFor();
  },

  "only a pause puts the time into a link, which then gives a still": async (world) => {
    const page = await world.open("?lab=start");
    assert.doesNotMatch(await shared(page), /[?&]t=/);
    await button(page, BUTTON.pause).click();
    const link = await shared(page);
    assert.match(link, /[?&]t=/);
    await page.goto(link);
    await button(page, BUTTON.play).waitFor();
  },

  "reduced motion gives a still, and an embed stores nothing": async (world) => {
    firefoxCannot("reduce motion");
    const page = await world.open("?lab=start", { reducedMotion: "reduce" });
    assert.equal(await cursor(page), 15);
    await page.goto(world.address("?lab=start&step=3&embed=1"));
    await settled(page);
    assert.equal(await page.evaluate(() => localStorage.length), 0);
  },

  "Explore shows the same run and is remembered, and some links open there": async (world) => {
    const page = await world.open("?lab=start&tab=log");
    await panel(page).waitFor();
    await page.goto(world.address("?lab=start&tab=charts"));
    await settled(page);
    await panel(page).waitFor();
    await page.goto(world.address("?lab=start&t=15s"));
    await settled(page);
    const simple = await metrics(page);
    await button(page, "Explore").click();
    await panel(page).waitFor();
    const all = await metrics(page);
    for (const id of ["availability", "p99"]) assert.equal(all[id], simple[id]);
    await page.goto(world.address("?lab=quorum"));
    await panel(page).waitFor();
  },

  "a phone gives the figure 45 % of its height, with the step's slider in sight": async (world) => {
    const page = await world.open("?lab=bulkhead&step=3&t=18s", { ...SCREENS.phone, colorScheme: "dark" });
    const [figure, time, first, ...others] = await boxes(page);
    assert.ok(figure.height >= 0.45 * 844, `the figure is ${figure.height} high`);
    assert.ok([figure, time, first].every(({ bottom }) => bottom <= 844), JSON.stringify(first));
    assert.ok([figure, time, first, ...others].every(({ right }) => right <= 390));
    assert.deepEqual(await violations(page), []);
  },
};
