// The npm package: packed from the built site, and installed outside the checkout.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { deflateRawSync } from "node:zlib";
import { host } from "../harness.mjs";
import { execute, project } from "../npm-package.mjs";
import { small } from "../page.mjs";

/** @typedef {import("../harness.mjs").World} World */

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const TSC = path.join(ROOT, "tests/e2e/node_modules/typescript/bin/tsc");

/** @param {string} name */
const read = (name) => readFileSync(path.join(ROOT, name), "utf8");

/**
 * Runs a module in Node, where any use of `fetch` fails, and returns its output.
 * @param {string} source
 * @param {Record<string, string>} files
 */
const inNode = async (source, files = {}) =>
  execute(await project(files), process.execPath, "--import", "data:text/javascript,delete globalThis.fetch", "--input-type=module", "--eval", source);

/**
 * The pinned digest of a lab with seed 2.
 * @param {string} lab
 */
const digest = (lab) => read("tests/suites/digests.txt").match(new RegExp(`^${lab} 2 (\\w+)$`, "m"))[1];

const YAML = `v: 1
duration: 2s
nodes: { users: { kind: client }, db: { kind: store } }
workload: { users: { loop: open, to: db, rate: 50/s } }
`;

const CONSUMER = `import { parse, run, type Summary } from "netsplit";
import { defineLabElement } from "netsplit/embed";

const summary: Summary = await run((await parse("?lab=start")).scenario, { seed: 7, set: { rate: "300/s" } });
export const values: (number | null)[] = summary.metrics.map(({ value }) => value);
await defineLabElement("/netsplit/");
// @ts-expect-error A seed is a number.
await run("start", { seed: "7" });
// @ts-expect-error The site is required.
await defineLabElement();
`;

const PAGE = `<!doctype html><html lang="en"><title>An app</title><link rel="icon" href="data:,">
<netsplit-lab lab="start" attempts="2"></netsplit-lab>`;

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "Node runs labs with the pinned digests": async () => {
    const output = await inNode(`import { run } from "netsplit";
      for (const lab of ["start", "quorum"]) console.log((await run(lab, { seed: 2 })).digest);`);
    assert.equal(output, `${digest("start")}\n${digest("quorum")}\n`);
  },

  "Node runs JSON and YAML files, and rejects an invalid one": async () => {
    const files = { "a.json": JSON.stringify(small()), "b.yaml": YAML, "c.yaml": YAML.replace("to: db", "to: nowhere") };
    const source = `import { readFileSync } from "node:fs";
      import { run } from "netsplit";
      for (const name of ${JSON.stringify(Object.keys(files))}) {
        console.log(await run(readFileSync(name, "utf8")).then(({ events }) => events > 100, String));
      }`;
    assert.match(await inNode(source, files), /^true\ntrue\nScenarioError: workload\.users\.to: .*"nowhere"/);
  },

  "the examples of the package and the manual run in Node": async () => {
    const pages = ["bindings/npm/README.md", "docs/javascript-api.md"].map(read).join("\n");
    const examples = [...pages.matchAll(/^```mjs\n(.*?)^```/gms)].map(([, source]) => source);
    assert.ok(examples.some((source) => source.includes('"netsplit/embed"')));
    for (const source of examples) {
      assert.match(await inNode(source, { "system.yaml": YAML }), source.includes("console.log") ? /^(0\.\d+|1)\n$/ : /^$/, source);
    }
  },

  "the package has the version of the crates, and both licences": async () => {
    const folder = path.join(await project({}), "node_modules/netsplit");
    const { version } = JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"));
    assert.equal(version, read("Cargo.toml").match(/^version = "(.+)"$/m)[1]);
    assert.deepEqual(readdirSync(folder).filter((name) => name.startsWith("LICENSE")).sort(), ["LICENSE-APACHE", "LICENSE-MIT"]);
  },

  "a TypeScript consumer type-checks": async () => {
    const files = { "consumer.ts": CONSUMER, "current.ts": read("tests/e2e/types/program.ts") };
    assert.equal(await execute(await project(files), process.execPath, TSC, "--noEmit", "--strict", "--module", "nodenext", ...Object.keys(files)), "");
  },

  "the shorthands that the types accept run, and parse expands them": async () => {
    const program = stripTypeScriptTypes(read("tests/e2e/types/program.ts"));
    const scenario = small();
    scenario.workload.users.rate = 400;
    const link = `#s1=${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;
    const source = `${program}\nconsole.log(parse("${link}").scenario.workload.users.rate);`;
    assert.equal(await inNode(source), "400/s\n");
  },

  "a browser runs a lab, and the element loads from the given site only": async (world) => {
    const app = await host(await project({ "index.html": PAGE }));
    try {
      world.blog = app.origin;
      world.absent = /\/missing\//;
      const page = await world.fresh();
      await page.goto(app.origin);
      const define = (site) =>
        page.evaluate(async (address) => {
          const { defineLabElement } = await import("/node_modules/netsplit/embed.js");
          return defineLabElement(address).then(() => "defined", String);
        }, site);
      assert.match(await define(undefined), /expected the address of a Netsplit site/);
      assert.match(await define("/missing/"), /could not load http:.*\/missing\/embed\.js/);
      for (const site of ["node_modules/netsplit/site", "/node_modules/netsplit/site/"]) assert.equal(await define(site), "defined");
      assert.match(await define(world.address()), /already defined by .*\/netsplit\/site\/embed\.js/);
      const frame = "netsplit-lab iframe";
      assert.equal(await page.locator(frame).getAttribute("src"), `${app.origin}/node_modules/netsplit/site/?lab=start&attempts=2&embed=1`);
      const attempts = page.frameLocator(frame).locator('html[data-state="ready"] [data-control="attempts"] input[type=text]');
      assert.equal(await attempts.inputValue(), "2");
      const found = await page.evaluate(async () => (await import("/node_modules/netsplit/site/netsplit.js")).run("start", { seed: 2 }).digest);
      assert.equal(found, digest("start"));
    } finally {
      app.server.close();
    }
  },
};
