// <netsplit-lab> with blocks, from the site and from a package CDN, and the downloaded HTML file.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { deflateRawSync } from "node:zlib";
import { FULL, RELEASE, SITE } from "../harness.mjs";
import { BUTTON, afterRun, button, cursor, metrics, rendered, shows, small, violations } from "../page.mjs";
import { shareAsFile } from "../share.mjs";
import { HOSTS, assign, block, inside, lab, onPost, resultOf, reveal, started } from "../post.mjs";

/** @typedef {import("../harness.mjs").World} World */
/** @typedef {import("playwright-core").Page} Page */

const RELEASED = ["2787c05", "cab91dc", "852fca4", "638769a"].map((name) => readFileSync(new URL(`../released/${name}/elements.html`, import.meta.url), "utf8")).join("");
const MARKUP = "</script><img src=x onerror=alert(1)>";
const YAML = `v: 1
duration: 2s
nodes: { users: { kind: client }, db: { kind: store } }
workload: { users: { loop: open, to: db, rate: 50/s } }
`;

/** Runs in a frame. Lists text under 11 px, and content that is cut off. */
async function illegible(root) {
  for (let frame = 0; frame < 10; frame += 1) await new Promise(requestAnimationFrame);
  const hasText = (element) => element.checkVisibility() && [...element.childNodes].some((node) => node.data?.trim());
  const size = (element) => parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().a ?? 1);
  const tiny = [...root.querySelectorAll(".simple *")].filter((element) => hasText(element) && size(element) < 10.99);
  const isCut = (svg) => svg.getBoundingClientRect().height > svg.parentElement.clientHeight + 1;
  const pane = root.querySelector(".c-pane > *");
  return [
    ...tiny.map((element) => `"${element.textContent}" has ${size(element)} px`),
    (root.scrollHeight > innerHeight + 1 || root.scrollWidth > innerWidth) && `the content is ${root.scrollWidth}x${root.scrollHeight}`,
    [...root.querySelectorAll(".c-pane svg.p-scene")].some(isCut) && "a picture is cut off",
    pane.scrollWidth > pane.clientWidth + 1 && `the picture is ${pane.scrollWidth} px wide`,
  ].filter(Boolean);
}

const BLOCKS = FULL ? 10 : 3;
const sharing = Object.entries(HOSTS).map(([name, host]) => [
  `${BLOCKS} blocks from ${name} start when seen and download the engine once`,
  onPost({ host, body: `<p style="height:2000px">Text</p>${block(YAML).repeat(BLOCKS)}` }, async (page, served) => {
    await lab(page).locator("iframe").waitFor();
    await page.waitForTimeout(300);
    assert.deepEqual(served.map((file) => file.name).filter((name) => name !== "posters/index.json"), ["embed.js"]);
    assert.ok(served[0].bytes < 30_000);
    const first = await started(lab(page));
    assert.equal(await lab(page, BLOCKS - 1).evaluate((own) => own.result), null);
    for (let index = 1; index < BLOCKS; index += 1) assert.deepEqual(await started(lab(page, index)), first);
    assert.deepEqual(served.flatMap((file) => /^netsplit-(\w+)-.*wasm/.exec(file.name)?.[1] ?? []), ["web"]);
  }),
]);

const LABS = FULL ? JSON.parse(readFileSync(path.join(SITE, "labs/index.json"), "utf8")).map(({ id }) => id) : ["start", "saga-orchestration"];
const legible = onPost({ body: "", options: { viewport: { width: 360, height: 700 } } }, async (page) => {
  // The scroll bar of a phone takes no space.
  await page.addStyleTag({ content: "html { scrollbar-width: none }" });
  const problems = [];
  for (const attributes of LABS.flatMap((id) => [`lab="${id}" view="diagram"`, `lab="${id}" view="both" steps`])) {
    await page.evaluate((html) => (document.body.innerHTML = html), block("", attributes));
    await started(lab(page));
    for (const problem of await inside(lab(page)).locator("html").evaluate(illegible)) problems.push(`${attributes}: ${problem}`);
  }
  assert.deepEqual(problems, []);
});
if (FULL) legible.minutes = 12;

/** The most bytes of a downloaded HTML file. It holds the engine of a first visit as Base64, which adds a third. */
const FILE_BUDGET = 4_750_000;

/**
 * Downloads a link as HTML, opens the file and checks that it shows the same numbers without any request.
 * @param {string} link
 * @param {(file: Page) => Promise<void>} check
 */
const downloaded = (link, check) => async (world) => {
  const page = await world.open(link);
  const expected = await metrics(page);
  const html = await shareAsFile(page);
  if (RELEASE) assert.ok(Buffer.byteLength(html) <= FILE_BUDGET, `the file has ${Buffer.byteLength(html)} bytes`);
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-file-"));
  try {
    writeFileSync(path.join(folder, "lab.html"), html);
    const [file, address, requests] = [await world.fresh(), pathToFileURL(path.join(folder, "lab.html")).href, []];
    file.on("request", (request) => requests.push(request.url()));
    await file.goto(address);
    await file.locator("html[data-state=ready]").waitFor();
    const shown = Object.entries(await metrics(file)).filter(([id]) => id in expected);
    assert.ok(shown.length > 0);
    for (const [id, value] of shown) assert.equal(value, expected[id], id);
    await afterRun(file, () => file.locator("[data-control] [type=range]").first().press("ArrowRight"));
    await check(file);
    assert.deepEqual(requests.filter((url) => url !== address && !/^(blob|data):/.test(url)), []);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

const STEPS = `lab: start
set: { attempts: 2 }
steps:
  - { text: "${MARKUP}", set: { rate: 50/s }, at: 3s, figure: diagram }
  - { text: No retries., set: { attempts: 1 } }`;

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "the elements of each release run as they did": onPost({ body: RELEASED, files: { "/shop.yaml": YAML } }, async (page) => {
    for (const element of await page.locator("netsplit-lab").all()) {
      const { seed, designs = {}, ...groups } = JSON.parse(await element.getAttribute("data-expect"));
      const found = await started(element);
      // An older `e` adds notices that name its engine.
      const engine = await element.getAttribute("e");
      const problems = found.problems.filter((problem) => !engine || !problem.includes(`engine version ${engine}`));
      assert.deepEqual([problems, found.seed], [[], seed ?? 1]);
      for (const [group, values] of Object.entries(groups)) assert.deepEqual(found[group], { ...found[group], ...values });
      for (const [name, values] of Object.entries(designs)) assert.deepEqual(found.designs[name].controls, { ...found.designs[name].controls, ...values });
    }
  }),

  ...Object.fromEntries(sharing),
  [`on a phone, ${LABS.length} labs have no text under 11 px and nothing cut off`]: legible,

  "attributes steer a running block, and results are reported": onPost({ body: block("lab: start\ncontrols: [rate]") }, async (page) => {
    const [element, frame] = [lab(page), inside(lab(page))];
    const first = await started(element);
    const dragged = await resultOf(page, () => frame.locator("[data-control=rate] [type=range]").press("ArrowLeft"));
    assert.notEqual(dragged.controls.rate, first.controls.rate);
    const steered = await resultOf(page, () => assign(element, "attempts", "2"));
    assert.deepEqual(steered.controls, { ...dragged.controls, attempts: "2" });
    assert.ok(steered.metrics.availability.text.startsWith((await metrics(page.frames()[1])).availability));
    await assign(element, "attempts", "many");
    await frame.getByRole("alert").getByText(/attempts: .*many/).waitFor();
    assert.deepEqual(await resultOf(page, () => element.evaluate((own) => own.removeAttribute("attempts"))), first);
    assert.equal((await resultOf(page, () => assign(element, "seed", "7"))).seed, 7);
  }),

  "steps set the text, settings, time and figure": onPost({ body: block(STEPS, 'autoplay="0"') }, async (page) => {
    const frame = inside(lab(page));
    const go = (way) => resultOf(page, () => frame.locator(`[data-go=${way}]`).click());
    const first = await started(lab(page));
    assert.deepEqual([first.controls.attempts, first.controls.rate], ["2", "50/s"]);
    assert.equal(await frame.locator(".step-text").innerText(), MARKUP);
    assert.equal(await cursor(frame), 3);
    await frame.locator("[data-diagram]").waitFor();
    assert.equal((await go("next")).controls.attempts, "1");
    assert.deepEqual(await go("back"), first);
  }),

  "bad blocks show their line, while JSON and a src file run": onPost(
    {
      body: block(`lab: start\nset:\n  attempts: "${MARKUP}"`) + block("lab: quorom") + block("", 'src="gone.yaml"') + block("", 'src="shop.yaml"') + block('{ "src": "shop.yaml" }'),
      files: { "/shop.yaml": YAML },
      absent: /\.yaml$/,
    },
    async (page) => {
      for (const [index, expected] of [/Line 3: .*<img src=x/s, /Line 1: .*quorum/, /gone\.yaml: expected status 200, found 404/].entries()) {
        await reveal(lab(page, index));
        assert.match(await lab(page, index).getByRole("alert").innerText(), expected);
      }
      const result = await started(lab(page, 3));
      assert.deepEqual(await started(lab(page, 4)), result);
      await assign(lab(page), "source", YAML);
      assert.deepEqual(await started(lab(page)), result);
    },
  ),

  "the theme follows the page, and playback stops off screen": onPost(
    { body: `${block("", 'lab="start" autoplay="1" t="0s"')}<p style="margin-top:3000px">End</p>`, options: { colorScheme: "dark", reducedMotion: "no-preference" } },
    async (page) => {
      const frame = inside(lab(page));
      await started(lab(page));
      assert.equal(await frame.locator("html").getAttribute("data-theme"), "light");
      await button(frame, BUTTON.pause).waitFor();
      await reveal(page.getByText("End"));
      // The frame learns that it is off screen only when the browser next renders it, which a busy machine delays.
      let stopped = NaN;
      for (let second = 0; second < 6 && stopped !== (await cursor(frame)); second += 1) {
        stopped = await cursor(frame);
        await page.waitForTimeout(1000);
      }
      assert.equal(await cursor(frame), stopped);
      await reveal(lab(page));
      await frame.locator(`[data-timeline=""]:not([aria-valuenow="${stopped}"])`).waitFor();
      await button(frame, BUTTON.pause).click();
      await page.evaluate(() => (document.body.style.background = "oklch(0.2 0.02 250)"));
      await frame.locator("html[data-theme=dark]").waitFor();
      await assign(lab(page), "theme", "light");
      await frame.locator("html[data-theme=light]").waitFor();
    },
  ),

  "a step replaces the settings of attributes, but not those of its link": onPost(
    { body: block("", 'lab="start" step="1" rate="50/s"') + block("", 'link="?lab=start&step=1&rate=50/s"') },
    async (page) => {
      for (const [index, rate] of ["150/s", "50/s"].entries()) {
        const { controls } = await started(lab(page, index));
        assert.deepEqual([controls.attempts, controls.rate], ["2", rate]);
      }
    },
  ),

  "a downloaded lab runs from a file, with its steps": downloaded("?lab=quorum&seed=7&step=1", async (file) => {
    await file.locator("[data-go=next]").click();
    await file.locator('html[data-state=ready] [data-step="2"]').waitFor();
    await shows(file.locator(".because"), /now passes/);
    await rendered(file);
    assert.deepEqual(await violations(file), []);
  }),

  "a downloaded design keeps its title as text": downloaded(`#s1=${deflateRawSync(JSON.stringify({ ...small(), title: MARKUP })).toString("base64url")}`, async (file) => {
    assert.equal(await file.locator("h1").innerText(), MARKUP);
  }),

  "the site says to serve its folder when it is opened from disk": async (world) => {
    const page = await world.fresh();
    await page.goto(pathToFileURL(path.join(SITE, "index.html")).href);
    assert.match(await page.getByRole("alert").innerText(), /Serve this folder over HTTP/);
    // The browser refuses to preload a module from a file. In Firefox, a file's folder is another origin for `base-uri`.
    world.complaints = world.complaints.filter((complaint) => !/CORS|ERR_FAILED|base-uri/.test(complaint));
  },
};
