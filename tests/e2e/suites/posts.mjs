// Fenced blocks and the Share dialog's snippets, in sites that real generators build, and in the manual.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as ghost from "@tryghost/kg-markdown-html-renderer";
import { BASE, EXAMPLE, GENERATORS, build, execute } from "../generators/recipes.mjs";
import { FULL, RESULTS, Skipped, host } from "../harness.mjs";
import { afterRun, metrics, slider, typed, violations } from "../page.mjs";
import { shareAs } from "../share.mjs";

/** Has what a generator might damage: indentation, an empty line, quotes, braces and markup. */
const SCENARIO = `v: 1
title: "Orders & <b>refunds</b> -- 'live'"
duration: 3s

nodes:
  users: { kind: client }
  app:
    kind: service # one replica
    handlers:
      any:
        - work: exp(5ms)
calls:
  users->app: { timeout: 15ms }
workload:
  users: { loop: open, to: app, rate: 50/s }
`;

const fenced = (text, language = "netsplit") => `\`\`\`${language}\n${text}\`\`\`\n\n`;

const PAGES = {
  home: `# Home\n\n[Read on](post/index.md)\n\n${EXAMPLE}`,
  post: `# Post\n\n${fenced(SCENARIO)}${fenced("src: shop.yaml\nseed: 2\n")}${fenced("lab: only-code\n", "yaml")}`,
  scenario: SCENARIO,
};

/** A post with the frame and the element of a lab that was changed. */
async function written(world) {
  const page = await world.open("?lab=start&attempts=2");
  const element = await shareAs(page, "element");
  assert.ok(element.replace(/ data-poster="[\w-]+"/, "").length < 800 && element.length < 12_000, element);
  const post = `Before.\n\n${await shareAs(page, "iframe")}\n\n${element}\n\nAfter.\n`;
  await page.goto("about:blank");
  return post;
}

async function read(page, address) {
  await page.goto(address);
  for (const frame of ["iframe[frameborder]", "netsplit-lab iframe"]) {
    await page.locator(frame).evaluate((element) => element.scrollIntoView());
    const ready = page.frameLocator(frame).locator('html[data-state="ready"]');
    assert.equal(await ready.locator('[data-control="attempts"] input[type=text]').inputValue(), "2");
  }
}

/** Scrolls to an element, and returns its frame once it shows a run. */
async function started(lab) {
  await lab.scrollIntoViewIfNeeded();
  await lab.frameLocator("iframe").locator('html[data-state="ready"] [data-metric]').first().waitFor();
  return (await lab.locator("iframe").elementHandle()).contentFrame();
}

/** Drags a slider's thumb with the mouse, a fifth of its track to the right, and returns the new value. */
async function dragRight(frame, name) {
  const [range, { mouse }] = [slider(frame, name), frame.page()];
  await range.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await range.boundingBox();
  const position = await range.evaluate(({ min, max, value }) => (value - min) / (max - min));
  await mouse.move(x + position * width, y + height / 2);
  await afterRun(frame, async () => {
    await mouse.down();
    await mouse.move(x + (position + 0.2) * width, y + height / 2);
    await mouse.up();
  });
  return typed(frame, name).inputValue();
}

/** The output of `netsplit run`. Exit code 1 only means a missed SLO. */
const run = (folder, ...args) => execute(folder, "netsplit", "run", ...args).catch((error) => (error.code === 1 ? error.stdout : assert.fail(error)));

/** Checks that an element has exactly the CLI's results, and that its tiles show them as the CLI does. */
async function matchesCli(lab, folder, ...args) {
  const frame = await started(lab);
  const { summary } = JSON.parse(await run(folder, ...args, "--json"));
  const isSame = ([{ result }, expected]) => ["availability", "goodput", "mean", "p99"].every((id) => result?.metrics[id].value === expected[id]);
  await frame.page().waitForFunction(isSame, [await lab.elementHandle(), summary]);
  const report = await run(folder, ...args, "--verbose");
  for (const [id, shown] of Object.entries(await metrics(frame))) {
    const [, printed] = new RegExp(`^  ${id} +([^ ]+)`, "m").exec(report);
    assert.equal(shown, printed, id);
  }
}

/** Runs a test with a page, and an empty folder that is served as `world.blog`. */
async function withBlog(world, test) {
  // Astro finds the linked packages only if their path and the site's start with the same folder.
  const folder = mkdtempSync(path.join(RESULTS, "post-"));
  const blog = await host(folder);
  world.blog = blog.origin;
  world.absent = /favicon/;
  try {
    await test(await world.fresh({ viewport: { width: 1280, height: 900 } }), folder);
  } finally {
    blog.server.close();
    rmSync(folder, { recursive: true });
  }
}

async function readBlocks(page, folder, { navigatesInPage = false }) {
  const labs = page.locator("netsplit-lab");
  const rate = await dragRight(await started(labs), "rate");
  assert.ok(parseFloat(rate) > 150, `the rate is ${rate}`);
  await matchesCli(labs, folder, "start", "--set", "attempts=2", "--set", `rate=${rate}`);

  await page.evaluate(() => (window.isSameDocument = true));
  await page.getByRole("link", { name: "Read on" }).click();
  await page.locator("pre", { hasText: "only-code" }).waitFor();
  assert.equal(await page.evaluate(() => "isSameDocument" in window), navigatesInPage);
  assert.equal((await labs.first().getAttribute("source")).trim(), SCENARIO.trim());
  writeFileSync(path.join(folder, "shop.yaml"), SCENARIO);
  await matchesCli(labs.nth(0), folder, "shop.yaml");
  await matchesCli(labs.nth(1), folder, "shop.yaml", "--seed", "2");
  assert.equal(await labs.count(), 2);
}

function through(name, generator) {
  const test = async (world) => {
    if (!FULL && name !== "MkDocs") throw new Skipped("only `--full` installs this generator");
    await withBlog(world, async (page, folder) => {
      const url = `${world.blog}/${BASE}/`;
      await build(name, folder, { ...PAGES, url, snippets: generator.snippets && (await written(world)) });
      const poster = page.waitForResponse(/\/posters\/[0-9a-f]{16}\.svg/);
      await page.goto(url);
      assert.ok((await poster).ok());
      await readBlocks(page, folder, generator);
      if (generator.snippets) await read(page, url + generator.snippets);
    });
    world.complaints = world.complaints.filter((complaint) => !generator.logs?.test(complaint));
  };
  return Object.assign(test, { minutes: 10 });
}

/** The pages of the manual that have a block: one of them, or all with `--full`. */
function livePages() {
  const folder = new URL("../../../docs/", import.meta.url);
  const isLive = (file) => file.endsWith(".md") && readFileSync(new URL(file, folder), "utf8").includes("\n\n```netsplit\n");
  return (FULL ? readdirSync(folder).filter(isLive) : ["outage-dynamodb-2015.md"]).map((file) => path.basename(file, ".md"));
}

export const tests = {
  ...Object.fromEntries(Object.entries(GENERATORS).map(([name, one]) => [`the recipe for ${name} gives the CLI's numbers`, through(name, one)])),

  "frame and element run in the Markdown of Ghost": (world) =>
    withBlog(world, async (page, folder) => {
      writeFileSync(path.join(folder, "index.html"), `<!doctype html>${ghost.render(await written(world))}`);
      await read(page, world.blog);
    }),

  "the manual's script steers an element and quotes its result": (world) =>
    withBlog(world, async (page, folder) => {
      const manual = readFileSync(new URL("../../../docs/element.md", import.meta.url), "utf8");
      const html = /^```html\n(.*?)^```/ms.exec(manual)[1].replace("https://YOUR-HOST/netsplit/", world.address());
      const [, script] = /^```javascript\n(.*?)^```/ms.exec(manual);
      writeFileSync(path.join(folder, "index.html"), `<!doctype html><output></output>${html}<script>${script}</script>`);
      await page.goto(world.blog);
      await page.locator("output", { hasText: /100\s%/ }).waitFor();
      assert.equal(await typed(await started(page.locator("netsplit-lab")), "attempts").inputValue(), "3");
    }),

  "the blocks of the manual run": async (world) => {
    const page = await world.fresh();
    for (const name of livePages()) {
      await page.goto(world.address(`docs/${name}/`));
      await started(page.locator("netsplit-lab").first());
      assert.deepEqual(await violations(page), [], name);
    }
  },
};
