// Links: what a page shares, and what a page does with what it is given.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import { Skipped } from "../harness.mjs";
import { CONTROL, LAB, NODE, afterRun, alert, analyse, calling, detail, explore, inspector, metrics, openDetail, selectNode, settled, shared, slider, small, state, typed } from "../page.mjs";

const markup = encodeURIComponent('<img src=x onerror="document.title=1">');

/** A link that holds text where a scenario should be. */
const packed = (text) => `#s1=${deflateRawSync(text).toString("base64url")}`;

/** A link to a scenario that is fine but for what is changed. */
function scenario(changes) {
  const fine = small();
  return packed(JSON.stringify({ ...fine, ...changes(fine) }));
}

const nodes = (more) => ({ nodes }) => ({ nodes: { ...nodes, ...more } });
const million = Object.fromEntries(Array.from({ length: 30_000 }, (_, index) => [`n${index}`, { kind: "store" }]));
const fault = (more) => ({ at: "1s", target: "app", ...more });

/** Links that are wrong, each in its own way. */
const BROKEN = {
  "an unknown lab": "?lab=no-such-lab",
  "a value with a wrong unit": `?lab=${LAB}&${CONTROL.name}=12parsecs`,
  "a value out of range": `?lab=${LAB}&${CONTROL.name}=999999999`,
  "an unknown control": `?lab=${LAB}&no.such.control=3`,
  "a seed that is no number": `?lab=${LAB}&seed=lucky`,
  "a time that is no time": `?lab=${LAB}&t=soon`,
  "a later version of links": "#s99=eJyrVkrLz1eyUkpKLFKqBQ",
  "a scenario of another version": packed('{"v":99}'),
  "an unknown field": scenario(() => ({ colour: "red" })),
  "a wrong unit in a scenario": scenario(() => ({ network: { latency: "5 parsecs" } })),
  "more nodes than fit": scenario(nodes(million)),
  "more replicas than fit": scenario(nodes({ app: { kind: "service", replicas: 1_000_000 } })),
  "calls in a circle": scenario(nodes({ app: calling("b"), b: calling("app") })),
  "a call to nowhere": scenario(nodes({ app: calling("nowhere") })),
  "text that unfolds to far too much": packed(JSON.stringify("a".repeat(20_000_000))),
  "deep nesting": packed(`{"v":1,"nodes":${"[".repeat(100_000)}`),
  "markup and control characters as a node": scenario(nodes({ "<b onclick='x()'>\u0007": { kind: "store" } })),
  "an intervention on nothing": `?lab=${LAB}&x=${packed(JSON.stringify([{ fault: "crash" }])).slice(4)}`,
  "markup as a name of a lab": `?lab=${markup}`,
  "markup as a control": `?lab=${LAB}&${markup}=1`,
};

/** The page says what is wrong in words, and still works. */
async function readable(world, link) {
  world.absent = /no-such-lab/;
  const page = await world.open(link);
  await alert(page).waitFor();
  const words = (await alert(page).innerText()).trim();
  assert.match(words, /\w+ \w+/, "the message is a sentence");
  assert.doesNotMatch(words, /panicked|undefined|\[object|Err\(|RuntimeError|unreachable|was stopped/, "the message is for people");
  assert.equal(await page.locator("img[onerror]").count(), 0, "markup stays text");
  assert.notEqual(await page.title(), "1", "nothing of the link is executed");
  await page.goto(world.address(`?lab=${LAB}`));
  await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
}

const broken = Object.entries(BROKEN).map(([name, link]) => [
  `${name} is readable and the page lives`,
  (world) => readable(world, link),
]);

export const tests = {
  "a link that was cut off says so, and runs nothing": async (world) => {
    for (const [link, words] of [["?e=9&seed=7", /design is missing/], ["?embed=1&e=9", /design is missing/], [`?lab=${LAB}&v=2&latency=14m`, /cut off/], ["#s1=eJyrVkrLz1eyUkpKLFKqBQ", /truncated/], ["#s1=%%%", /damaged/]]) {
      const page = await world.fresh();
      await page.goto(world.address(link));
      await page.getByRole("alert").getByText(words).waitFor();
      assert.equal(await page.locator("[data-metric], #shell").count(), 0, link);
    }
  },

  "the page of a link without its design opens the whole link": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address("?e=9"));
    await page.getByRole("alert").waitFor();
    await page.goto(world.address(`?e=9${packed(JSON.stringify(small()))}`));
    await page.locator("[data-metric]").first().waitFor();
  },

  "a link from an older engine runs, with a notice": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7&e=1`);
    assert.equal(await state(page), "ready");
    await alert(page).getByText("This link was made with simulation engine version 1").waitFor();
  },

  "a link from a newer engine runs, with a warning": async (world) => {
    const page = await world.open(`?lab=${LAB}&e=999`);
    assert.equal(await state(page), "ready");
    await alert(page).getByText("made by a newer Netsplit").waitFor();
  },

  "the JavaScript API runs a link from an older engine, with a notice": async (world) => {
    const page = await world.fresh();
    await page.goto(`${world.origin}/post`);
    const [old, parsed, current, refusal] = await page.evaluate(async ([script, link]) => {
      const { run, parse } = await import(script);
      const results = [await run(`${link}&e=1`), await parse(`${link}&e=1`), await run(link)];
      const brief = results.map(({ digest, notices }) => ({ digest, notices }));
      return [...brief, await run(`${link}&e=999`).catch((error) => error.message)];
    }, [world.address("netsplit.js"), `?lab=${LAB}&seed=7`]);
    assert.match(old.digest, /^[0-9a-f]{16}$/);
    assert.match(old.notices[0], /made with simulation engine version 1/);
    assert.deepEqual(parsed.notices, old.notices);
    assert.deepEqual(current.notices, []);
    assert.match(refusal, /made by a newer Netsplit/);
  },

  "every lab revision is on the site, and a link from its engine opens it": async (world) => {
    const folder = new URL("../../../core/labs/revisions/", import.meta.url);
    if (!existsSync(folder)) throw new Skipped("no lab has a revision");
    for (const file of readdirSync(folder)) {
      const [, lab, engine] = file.match(/^(.+)\.e(\d+)\.json$/);
      const link = `?lab=${lab}&e=${engine}`;
      const page = await world.open(link);
      await alert(page).getByText("This link opens the lab as it was").waitFor();
      await page.goto(`${world.origin}/post`);
      const parse = (link) => page.evaluate(async ([script, link]) => (await import(script)).parse(link).scenario, [world.address("netsplit.js"), link]);
      // `parse` returns the released name of a renamed key, so the file goes through it too.
      const archived = await parse(packed(readFileSync(new URL(file, folder), "utf8")));
      assert.deepEqual(await parse(link), archived, file);
      assert.notDeepEqual(await parse(`?lab=${lab}`), archived, file);
      await world.reset();
    }
  },

  "tracking parameters are ignored by the page and the API": async (world) => {
    const tracking = "utm_source=news&fbclid=x";
    const page = await world.open(`?lab=${LAB}&seed=7&${tracking}`);
    assert.equal(await alert(page).count(), 0);
    await page.waitForFunction(() => !location.search.includes("utm_"));
    const seed = await page.evaluate(async ([script, link]) => (await import(script)).parse(link).seed, [world.address("netsplit.js"), `?lab=${LAB}&seed=7&${tracking}`]);
    assert.equal(seed, 7);
    const heading = async (link) => (await world.open(link)).locator("h1").textContent();
    assert.equal(await heading(`?${tracking}`), await heading(world.address()));
  },

  "a link leads to a chart": async (world) => {
    const page = await world.open(`?lab=${LAB}&chart=availability`);
    await page.waitForFunction(() => {
      const { top, bottom } = document.querySelector("[data-chart=availability]").getBoundingClientRect();
      return top >= 0 && bottom <= innerHeight;
    });
    const other = await world.open(`?lab=${LAB}&chart=weather`);
    await alert(other).getByText('The link refers to the chart "weather", but this run has no such chart.').waitFor();
  },

  "a shared link shows the same in a fresh profile": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7`);
    await afterRun(page, () => slider(page, CONTROL.name).press("Home"));
    const link = await shared(page);
    assert.ok(link.startsWith(world.origin), `${link} leads to this site`);
    const other = await world.open(link);
    assert.equal(await state(other), "ready");
    assert.deepEqual(await metrics(other), await metrics(page));
    assert.equal(await typed(other, CONTROL.name).inputValue(), await typed(page, CONTROL.name).inputValue());
  },

  "a link brings what is open, and the run that is compared with": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await afterRun(page, () => slider(page, CONTROL.name).press("Home"));
    await slider(page, CONTROL.name).blur();
    await page.keyboard.press("c");
    await page.locator(".c-design svg.p-scene").nth(1).waitFor();
    await selectNode(page, NODE);
    await openDetail(page, "Operations");
    const tiles = await page.locator("[data-metric]").allInnerTexts();
    const other = await world.open(await shared(page));
    await detail(other, "Operations").waitFor();
    await explore(other);
    await inspector(other).waitFor();
    await other.locator(".c-design svg.p-scene").nth(1).waitFor();
    assert.deepEqual(await other.locator("[data-metric]").allInnerTexts(), tiles);
  },

  "after a redeployment, a tab asks for a reload that keeps its settings": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7`);
    await afterRun(page, () => slider(page, CONTROL.name).press("Home"));
    const before = await metrics(page);
    // The tab now knows a binary that the site no longer has.
    world.absent = /netsplit-tools-gone/;
    await page.$eval("script[data-tools]", (script) => (script.dataset.tools = "netsplit-tools-gone"));
    await analyse(page, "Check 30 seeds");
    await page.getByText("Netsplit was updated after this tab was opened").waitFor();
    await page.reload();
    await settled(page);
    assert.deepEqual(await metrics(page), before);
  },

  "a simulator that cannot restart tells a redeployment from a network failure": async (world) => {
    const page = await world.fresh();
    world.absent = /netsplit-web-gone/;
    await page.addInitScript(() => {
      const { postMessage } = Worker.prototype;
      Worker.prototype.postMessage = function (message) {
        if (message.start === "startWorker") self.simulator = this;
        postMessage.call(this, self.gone && message.start ? { ...message, address: self.gone } : message);
      };
    });
    await page.goto(world.address(`?lab=${LAB}&seed=7`));
    await settled(page);
    await afterRun(page, () => slider(page, CONTROL.name).press("Home"));
    await page.waitForFunction((name) => location.href.includes(name), CONTROL.name);
    const before = await metrics(page);
    await page.evaluate(() => {
      self.gone = "./netsplit-web-gone.js";
      self.simulator.dispatchEvent(new Event("error"));
    });
    await page.getByText("The simulator could not be downloaded. Check your network").waitFor();
    await page.$eval("script[data-page-js]", (script) => (script.dataset.pageJs = self.gone));
    await page.getByRole("button", { name: "Run again" }).click();
    await page.getByText("Netsplit was updated after this tab was opened").waitFor();
    await page.reload();
    await settled(page);
    assert.deepEqual(await metrics(page), before);
  },

  "the address of the page is a link": async (world) => {
    const page = await world.open(`?lab=${LAB}&seed=7`);
    await afterRun(page, () => slider(page, CONTROL.name).press("Home"));
    await page.waitForFunction((name) => location.href.includes(name), CONTROL.name);
    const before = await metrics(page);
    await page.reload();
    await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
    assert.deepEqual(await metrics(page), before);
  },

  ...Object.fromEntries(broken),

  "strange scenarios that mean something run": async (world) => {
    for (const changes of [
      nodes({ app: { kind: "service", label: "<img src=x onerror='document.title=1'>", handlers: { any: [{ work: "0s" }] } } }),
      () => ({ faults: [fault({ fault: "crash", lasts: "300ms" }), fault({ fault: "pause", lasts: "200ms" }), fault({ fault: "restart" })] }),
      () => ({ faults: [{ fault: "cut", at: "1s", from: ["app"] }, { fault: "cut", at: "1s", from: ["app"], to: ["app"], lasts: "1us" }] }),
    ]) {
      const page = await world.open(scenario(changes));
      assert.equal(await state(page), "ready");
      assert.equal(await page.locator("img[onerror]").count(), 0, "markup stays text");
      assert.notEqual(await page.title(), "1", "nothing of the link is executed");
    }
  },

  "a run that needs too much ends early and says so": async (world) => {
    const flood = scenario(({ workload }) => ({ workload: { users: { ...workload.users, rate: "1000000/s" } } }));
    const page = await world.open(flood);
    await page.getByText(/^The run was truncated at .* because/).waitFor();
    assert.equal(await state(page), "ready");
  },
};
