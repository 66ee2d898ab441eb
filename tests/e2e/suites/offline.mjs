// Without a connection, after the first visit.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { PATIENCE, SITE, World, serve } from "../harness.mjs";
import { afterRun, analyse, button, explore, fromMap, metrics, slider, state } from "../page.mjs";

export const tests = {
  "after Make available offline, every lab and the tools open without a connection": async ({ browser }) => {
    const site = await serve();
    const world = new World(browser, site);
    try {
      const page = await world.open("", { serviceWorkers: "allow" });
      const numbers = await metrics(page);
      const kept = () =>
        page.evaluate(async () => {
          const all = (await caches.has("netsplit")) ? await (await caches.open("netsplit")).keys() : [];
          return all.map(({ url }) => url);
        });
      const labs = JSON.parse(readFileSync(path.join(SITE, "labs", "index.json"), "utf8"));
      assert.ok(labs.length >= 60);
      const files = labs.flatMap(({ id }) => [`labs/${id}.json`, `labs/${id}.svg`]).map((file) => world.address(file));
      const complete = (urls) => files.every((file) => urls.includes(file));
      await page.keyboard.press("?");
      await button(page, "Make available offline").click();
      await page.getByRole("status").filter({ hasText: "are available offline" }).waitFor({ timeout: 2 * PATIENCE });
      assert.ok(complete(await kept()));
      const tools = await page.evaluate(async () => {
        const all = await (await caches.open("netsplit")).keys();
        return all.map(({ url }) => url.match(/netsplit-tools-\w+\.(js|wasm)$/)?.[1]).filter(Boolean);
      });
      assert.deepEqual(tools.sort(), ["js", "wasm"], "the tools binary is cached");
      site.close();
      await page.reload();
      await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
      assert.deepEqual(await metrics(page), numbers);
      await explore(page);
      await afterRun(page, () => slider(page, "rate").press("ArrowRight"));
      await analyse(page, "Check 30 seeds");
      await page.locator("[data-compared]").first().waitFor();
      await fromMap(page, "Design advice");
      await page.getByRole("heading", { name: /^Recommendations/ }).waitFor();
      await page.goto(world.address("?lab=quorum"));
      await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
      assert.equal(await state(page), "ready");
      assert.match(await page.title(), /^Quorum reads and writes/);
      await page.goto(world.address("labs/bulkhead/"));
      await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
      assert.match(await page.title(), /^Bulkhead/);
      await page.goto(world.address("glossary/"));
      await page.getByRole("heading", { name: "Glossary" }).waitFor();
    } finally {
      await world.close();
      site.close();
    }
  },
};
