// The four uses in one visit, on the page as shipped: with motion, prefetching and the service worker.

import assert from "node:assert/strict";
import { dragToEnd, metrics, settled, shared, slider } from "../page.mjs";

export const tests = {
  "open a lab, drag a slider, share the link and embed it": async (world) => {
    const page = await world.open("?lab=start", { serviceWorkers: "allow" });
    assert.equal(await page.evaluate(() => matchMedia("(prefers-reduced-motion: reduce)").matches), false);
    const before = await metrics(page);

    await dragToEnd(page, slider(page, "latency"));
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
