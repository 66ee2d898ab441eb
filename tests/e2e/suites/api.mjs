// The interface for programs of other pages, and the page that shows it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { PREFIX } from "../harness.mjs";
import { fromHeader, labs } from "../page.mjs";

/** What every lab gives natively, by `lab seed`. */
const frozen = new Map(
  readFileSync(new URL("../../suites/digests.txt", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split(" "))
    .map(([lab, seed, digest]) => [`${lab} ${seed}`, digest]),
);

/** A page of somebody else's that has imported the interface as `netsplit`. */
async function elsewhere(world) {
  const page = await world.fresh();
  await page.goto(`${world.origin}/post`);
  await page.evaluate(async (path) => {
    globalThis.netsplit = await import(`${path}netsplit.js`);
  }, PREFIX);
  return page;
}

/** What a call throws: name, message and issues. */
const refusal = (page, name, ...all) =>
  page.evaluate(
    async ({ name, all }) => {
      try {
        await globalThis.netsplit[name](...all);
      } catch (error) {
        return { isError: error instanceof Error, name: error.name, message: error.message, issues: error.issues };
      }
      return null;
    },
    { name, all },
  );

/** The page of the interface, ready to be used. */
async function example(world) {
  const page = await world.fresh();
  await page.goto(world.address("api/"));
  await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
  return page;
}

async function everyLabAsNatively(world) {
  const ids = await labs(await world.open());
  const page = await elsewhere(world);
  for (const lab of ids) {
    const digests = await page.evaluate(async (lab) => {
      const runs = await Promise.all([1, 5].map((seed) => netsplit.run(lab, { seed })));
      return runs.map(({ digest }) => digest);
    }, lab);
    assert.deepEqual(digests, [frozen.get(`${lab} 1`), frozen.get(`${lab} 5`)], lab);
  }
}
everyLabAsNatively.minutes = 10;

export const tests = {
  "every lab gives another page the digest that it gives natively": everyLabAsNatively,

  "results can be read with and without await": async (world) => {
    const page = await elsewhere(world);
    const { digest, calls } = await page.evaluate(async () => {
      const forms = async (result) => ({
        isPromise: result instanceof Promise,
        texts: [result, { ...result }, await result, await result.then((value) => value)].map((form) => JSON.stringify(form)),
      });
      const result = netsplit.run("load-balancing");
      return { digest: result.digest, calls: [await forms(result), await forms(netsplit.parse("?lab=quorum&seed=7"))] };
    });
    assert.equal(digest, frozen.get("load-balancing 1"));
    for (const { isPromise, texts } of calls) {
      assert.ok(isPromise);
      assert.equal(new Set(texts).size, 1);
    }
    assert.equal(JSON.parse(calls[1].texts[0]).seed, 7);
  },

  "invalid input rejects and never throws": async (world) => {
    const page = await elsewhere(world);
    const names = await page.evaluate(() => {
      const results = [netsplit.run("nowhere"), netsplit.run(), netsplit.parse(7)];
      return Promise.all(results.map((result) => result.catch((error) => error.name)));
    });
    assert.deepEqual(names, ["ScenarioError", "ScenarioError", "ScenarioError"]);
  },

  "a lab, a link, an object and its JSON are one scenario": async (world) => {
    const page = await elsewhere(world);
    const digests = await page.evaluate(async () => {
      const link = "https://example.org/?lab=start&rate=300/s&seed=7";
      const { scenario, seed, lab } = await netsplit.parse(link);
      const all = await Promise.all([
        netsplit.run("start", { seed: 7, set: { rate: "300/s" } }),
        netsplit.run(link),
        netsplit.run(scenario, { seed }),
        netsplit.run(JSON.stringify(scenario), { seed }),
      ]);
      return [lab, ...all.map(({ digest }) => digest)];
    });
    assert.equal(digests[0], "start");
    assert.equal(new Set(digests.slice(1)).size, 1);
  },

  "charts come with their values": async (world) => {
    const page = await elsewhere(world);
    const { lines, duration, bin } = await page.evaluate(async () => {
      const { charts, duration } = await netsplit.run("start");
      return { lines: charts.flatMap(({ lines }) => lines), duration, bin: charts[0].bin };
    });
    assert.ok(lines.length > 3 && lines.every(({ values }) => Array.isArray(values)));
    assert.equal(lines[0].values.length, Math.ceil(duration / bin) + 1, "a value at each end of a bin");
    const values = lines.flatMap(({ values }) => values);
    assert.ok(values.some((value) => value > 0) && values.every((value) => value === null || Number.isFinite(value)));
  },

  "a summary has state timelines and auxiliary processes": async (world) => {
    const page = await elsewhere(world);
    const store = (replication) => ({ kind: "store", replication });
    const load = (to) => ({ loop: "open", to, rate: "10/s" });
    const { state_timelines, topology } = await page.evaluate((scenario) => netsplit.run(scenario), {
      v: 1,
      duration: "2s",
      nodes: {
        a: store({ mode: "quorum", coordinators: 2 }),
        b: store({ mode: "leader-follower" }),
        c: { kind: "client" },
        d: { kind: "client" },
      },
      workload: { c: load("a"), d: load("b") },
    });
    assert.ok(state_timelines.length > 0, "the leader has a timeline");
    assert.deepEqual(topology.nodes.map(({ auxiliaries }) => (auxiliaries.role === "coordinator" ? auxiliaries.count : 0)), [2, 0, 0, 0]);
  },

  "what is wrong is thrown with path, expected and found": async (world) => {
    const page = await elsewhere(world);
    const cases = [
      [["parse", "?lab=start&rate=fast"], "rate", 'expected a rate such as 100/s, 6/min or 3600/h, found "fast"'],
      [["parse", "?lab=nowhere"], "lab", 'found the unknown lab "nowhere"', "expected start, "],
      [["parse", "#s1=AAAA"], "s1", "damaged or truncated"],
      [["parse", 7], "link", 'expected a string such as "?lab=start&seed=7", found number'],
      [["run", "nowhere"], "", 'found the unknown lab "nowhere"', "expected start, "],
      [["run", {}], "v", "expected a format version, found no version"],
      [["run", "{"], "", "invalid JSON"],
      [["run", { v: 1, nodes: { a: { kind: "shop" } }, workload: {} }], "nodes.a.kind", 'found the unknown kind "shop"', "expected client, "],
      [["run", "start", { sed: 1 }], "options", 'expected the key seed, set or sample, found "sed"'],
      [["run", "start", { sample: 0 }], "options.sample", "expected an unsigned 32-bit integer of at least 1"],
      [["run", "start", { seed: -1 }], "options.seed", "expected an unsigned 32-bit integer, found"],
      [["run", "start", { set: { rate: "2000000/s" } }], "rate", "expected 0.001/s to 1000000/s, found 2000000/s"],
    ];
    for (const [[name, ...all], path, ...parts] of cases) {
      const error = await refusal(page, name, ...all);
      assert.ok(error?.isError && error.name === "ScenarioError", JSON.stringify([name, all, error]));
      assert.equal(error.issues[0].path, path);
      assert.ok([path, ...parts].every((part) => error.message.includes(part)), error.message);
    }
  },

  "it works in a worker, and leaves its messages alone": async (world) => {
    const page = await world.fresh();
    await page.goto(`${world.origin}/post`);
    const answer = await page.evaluate((address) => {
      const source = `const { run } = await import("${address}");
        postMessage({ digest: (await run("load-balancing")).digest, listens: self.onmessage !== null });`;
      const worker = new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })), { type: "module" });
      return new Promise((resolve, reject) => {
        worker.onmessage = ({ data }) => resolve(data);
        worker.onerror = ({ message }) => reject(new Error(message));
      });
    }, `${world.origin}${PREFIX}netsplit.js`);
    assert.deepEqual(answer, { digest: frozen.get("load-balancing 1"), listens: false });
  },

  "the example runs a scenario and says what is wrong": async (world) => {
    const page = await example(world);
    await page.getByRole("button", { name: "Run" }).click();
    assert.match(await page.locator('[data-metric="availability"]').innerText(), /[\d.]+ %/);
    assert.ok((await page.locator("[data-verdict]").count()) > 0, "verdicts are shown");
    await page.getByLabel("Lab id, link").fill("?lab=start&rate=fast");
    await page.getByRole("button", { name: "Run" }).click();
    await page.getByRole("alert").getByText("expected a rate").waitFor();
  },

  "the help leads to the interface": async (world) => {
    const page = await world.open();
    await fromHeader(page, "Help");
    await page.getByRole("link", { name: "The JavaScript API" }).click();
    await page.getByRole("heading", { name: "JavaScript API" }).waitFor();
  },
};
