// The four uses in one visit, on the page as shipped: with motion, prefetching and the service worker.

import assert from "node:assert/strict";
import { afterRun, metrics, settled, shared, slider } from "../page.mjs";

export const tests = {
  "open a lab, drag a slider, share the link and embed it": async (world) => {
    const page = await world.open("?lab=start", { serviceWorkers: "allow" });
    assert.equal(await page.evaluate(() => matchMedia("(prefers-reduced-motion: reduce)").matches), false);
    const before = await metrics(page);

    const rate = slider(page, "latency");
    await rate.scrollIntoViewIfNeeded();
    const { x, y, width, height } = await rate.boundingBox();
    await afterRun(page, async () => {
      await page.mouse.move(x + width / 2, y + height / 2);
      await page.mouse.down();
      await page.mouse.move(x + width, y + height / 2, { steps: 10 });
      await page.mouse.up();
    });
    const link = await shared(page);
    await settled(page);
    const dragged = await metrics(page);
    assert.notDeepEqual(dragged, before);
    await page.goto("about:blank");

    const reader = await world.open(link);
    assert.deepEqual(await metrics(reader), dragged);

    await reader.goto(`${world.blog}/?${new URLSearchParams({ link: new URL(link).search })}`);
    const frame = reader.frameLocator("netsplit-lab iframe");
    await frame.locator("html[data-state=ready] [data-metric]").first().waitFor();
    const embedded = Object.entries(await metrics(reader.frames()[1]));
    assert.ok(embedded.length > 0);
    for (const [id, value] of embedded) assert.equal(value, dragged[id], id);
  },
};
