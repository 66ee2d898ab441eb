// The downloads of an idle visit, counted at the server so that those of workers and the service worker count too.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { brotliDecompressSync, gzipSync } from "node:zlib";
import { RELEASE, SITE, Skipped, World, launch, serve } from "../harness.mjs";
import { metrics, settled, state } from "../page.mjs";

/** The most gzip bytes of a first visit. A commit that raises it gives the reason. */
const BUDGET = 3_550_000;

const gzipped = (files) => files.reduce((sum, file) => sum + gzipSync(readFileSync(file), { level: 9 }).length, 0);

function heaviestLab() {
  const labs = JSON.parse(readFileSync(path.join(SITE, "labs/index.json"), "utf8"));
  const weight = (id) => gzipped([`${id}.json`, `${id}/index.html`].map((file) => path.join(SITE, "labs", file)));
  return labs.map(({ id }) => [weight(id), id]).sort(([one], [other]) => other - one)[0][1];
}

function releaseOnly() {
  if (!RELEASE) throw new Skipped("needs the release build: cargo xtask test release");
}

/** Runs a test with a server of its own, which it may close. */
async function withServer(browser, folder, test) {
  const site = await serve(folder);
  const world = new World(browser, site);
  try {
    await test(world, site);
  } finally {
    await world.close();
    site.close();
  }
}

const cached = (page, url) => page.evaluate(async (own) => (await caches.match(own))?.text(), url);

/** Waits until the page has cached itself, and the server has had no request for three seconds. */
async function idle(page, world, { served }) {
  while (!(await cached(page, world.address("cached-build"))) || !(await cached(page, world.address()))) await page.waitForTimeout(200);
  for (let count = -1; count !== served.length; await page.waitForTimeout(3000)) count = served.length;
}

/** Ends the visit as a browser's restart would. Chromium may keep a new service worker waiting for as long as the old one runs. */
async function activateUpdate(page) {
  if (!process.env.FIREFOX) {
    const session = await page.context().newCDPSession(page);
    await session.send("ServiceWorker.enable");
    await session.send("ServiceWorker.stopAllWorkers");
  }
  const isActive = async () => {
    const { installing, waiting, active } = await navigator.serviceWorker.ready;
    return !installing && !waiting && active.state === "activated";
  };
  while (!(await page.evaluate(isActive))) await page.waitForTimeout(200);
}

async function reopens(page, link) {
  await page.goto(link);
  await settled(page);
  assert.equal(await state(page), "ready");
}

export const tests = {
  "an idle visit downloads only its lab, which then opens offline": ({ browser }) =>
    withServer(browser, SITE, async (world, site) => {
      const page = await world.open("?lab=quorum", { serviceWorkers: "allow" });
      const numbers = await metrics(page);
      await idle(page, world, site);
      const names = site.served.map((file) => path.relative(SITE, file).replaceAll(path.sep, "/"));
      assert.equal(names.filter((name) => name.endsWith(".wasm")).length, 1);
      assert.deepEqual(names.filter((name) => /^(netsplit-tools|labs\/(?!quorum|index\.json))/.test(name)), []);
      assert.deepEqual(world.complaints, []);
      site.close();
      for (const link of [page.url(), world.address("?lab=quorum")]) {
        await reopens(page, link);
        assert.deepEqual(await metrics(page), numbers);
      }
      await reopens(page, world.address("labs/start/?lab=start"));
    }),

  "an idle visit to the heaviest lab is within its budget": async () => {
    releaseOnly();
    // The routes of earlier tests turn off Firefox's HTTP cache for the whole browser.
    const browser = await launch();
    await withServer(browser, SITE, async (world, site) => {
      world.needsHttpCache = true;
      const lab = heaviestLab();
      await idle(await world.open(`?lab=${lab}`, { serviceWorkers: "allow" }), world, site);
      const bytes = gzipped(site.served);
      console.log(`        ${lab}: ${bytes} bytes (gzip) in ${site.served.length} requests`);
      assert.ok(bytes <= BUDGET, `expected at most ${BUDGET} bytes, found ${bytes}`);
    }).finally(() => browser.close());
  },

  "each binary has a Brotli copy": async () => {
    releaseOnly();
    const binaries = readdirSync(SITE).filter((name) => name.endsWith(".wasm"));
    assert.equal(binaries.length, 2);
    for (const file of binaries.map((name) => path.join(SITE, name))) {
      assert.ok(brotliDecompressSync(readFileSync(`${file}.br`)).equals(readFileSync(file)), file);
    }
  },

  "a deployment keeps the cached files of others on its host": ({ browser }) =>
    withServer(browser, SITE, async (world, site) => {
      const page = await world.fresh({ serviceWorkers: "allow" });
      await page.goto(world.address("glossary/"));
      const names = ["../other/netsplit-web-1_bg.wasm", "v2/netsplit-web-2_bg.wasm", "v2/cached-build", "v2/style.css"];
      const others = names.map((name) => new URL(name, world.address()).href);
      await page.evaluate(async (urls) => {
        for (const url of urls) await (await caches.open("netsplit")).put(url, new Response("other"));
      }, others);
      await reopens(page, world.address());
      await idle(page, world, site);
      // The service worker expires binaries when it stores one.
      await page.evaluate(async () => {
        const { href } = new URL(document.querySelector("[data-page-js]").dataset.pageJs, document.baseURI);
        await (await caches.open("netsplit")).delete(href);
        await fetch(href);
      });
      await idle(page, world, site);
      for (const url of others) assert.equal(await cached(page, url), "other", url);
    }),

  "a visitor with the service worker of 4c48dd4 gets the current labs": async ({ browser }) => {
    const folder = mkdtempSync(path.join(tmpdir(), "netsplit-site-"));
    process.on("exit", () => rmSync(folder, { recursive: true }));
    cpSync(SITE, folder, { recursive: true });
    cpSync(new URL("../offline-4c48dd4.js.txt", import.meta.url), path.join(folder, "offline.js"));
    writeFileSync(path.join(folder, "labs/quorum.json"), "outdated");
    await withServer(browser, folder, async (world, site) => {
      const page = await world.fresh({ serviceWorkers: "allow" });
      await page.goto(world.address("glossary/"));
      await page.evaluate(async (home) => {
        await navigator.serviceWorker.register(`${home}offline.js`);
        await navigator.serviceWorker.ready;
        await (await caches.open("netsplit")).addAll([`${home}labs/quorum.json`, `${home}products.js?outdated`]);
      }, world.address());
      for (const file of ["offline.js", "labs/quorum.json"]) cpSync(path.join(SITE, file), path.join(folder, file));
      await reopens(page, world.address());
      await idle(page, world, site);
      assert.equal(await cached(page, world.address("products.js?outdated")), undefined);
      assert.deepEqual(world.complaints, []);
      await activateUpdate(page);
      site.close();
      await reopens(page, world.address("?lab=quorum"));
      assert.match(await page.title(), /^Quorum reads and writes/);
    });
  },
};
