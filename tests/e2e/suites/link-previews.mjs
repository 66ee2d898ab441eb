// Shared links as chat apps read them: without scripts, from a static host.

import assert from "node:assert/strict";
import { metrics, settled, shared } from "../page.mjs";

const title = (page) => page.locator("#app h1").first();

/** @type {(html: string, name: string) => string | undefined} */
const tag = (html, name) => new RegExp(`property="og:${name}" content="([^"]*)"`).exec(html)?.[1];

export const tests = {
  "a shared link and the address bar unfurl as their lab and keep their settings": async (world) => {
    const page = await world.open("?lab=raft-election&global.latency=5ms&seed=7");
    const [heading, numbers] = [await title(page).textContent(), await metrics(page)];
    await page.waitForURL(/\/labs\/raft-election\/\?/);
    for (const link of [page.url(), await shared(page)]) {
      const html = await (await fetch(link)).text();
      assert.equal(tag(html, "title"), heading);
      assert.match(tag(html, "image") ?? "", /labs\/raft-election\.png$/);
      assert.equal(tag(html, "url"), undefined, "a preview would link there, without the settings");
      await page.goto(link);
      await settled(page);
      assert.deepEqual(await metrics(page), numbers);
    }
  },

  "a page that is opened by its file name keeps that name": async (world) => {
    const page = await world.open("index.html?lab=raft-election");
    await page.waitForURL(/[?&]e=/);
    assert.ok(page.url().startsWith(world.address("index.html?lab=raft-election")), page.url());
  },
};
