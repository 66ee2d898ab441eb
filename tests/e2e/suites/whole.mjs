// An own design opens on its whole architecture.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { calling, rendered, settled } from "../page.mjs";

const LEAVES = Array.from({ length: 14 }, (_, index) => `leaf${index}`);

/** A service with more callees than the stage has rows, and a broker whose consumer pauses. */
const tall = () => ({
  v: 1,
  duration: "8s",
  nodes: {
    users: { kind: "client" },
    api: { kind: "service", handlers: { any: [{ parallel: LEAVES }, { publish: "orders", to: "bus" }] } },
    bus: { kind: "broker", topics: { orders: { to: ["mail"] } } },
    mail: calling("smtp"),
    smtp: { kind: "service" },
    ...Object.fromEntries(LEAVES.map((name) => [name, { kind: "store" }])),
  },
  workload: { users: { loop: "open", to: "api", rate: "10/s" } },
  faults: [{ fault: "pause", target: "smtp", at: "2s", duration: "3s" }],
  slos: ["event_p99 <= 1s"],
});

/** Opens the design, and waits until its figure has the whole of its height. */
async function open(world, viewport) {
  const page = await world.open(`#s1=${deflateRawSync(JSON.stringify(tall())).toString("base64url")}`, { viewport });
  await settled(page);
  await page.locator('[data-figure^="system"]:not(.in-part) .is-incident').waitFor();
  await rendered(page);
  return page;
}

export const tests = {
  "the stage grows to a tall design, and shrinks no text": async (world) => {
    for (const viewport of [{ width: 1440, height: 900 }, { width: 390, height: 844 }]) {
      const figure = (await open(world, viewport)).locator(".figure");
      const [frame, picture] = [await figure.boundingBox(), await figure.locator("> svg").boundingBox()];
      assert.ok(picture.height <= frame.height + 1 && picture.width <= frame.width + 1);
      assert.equal(await figure.locator(".f-card").count(), Object.keys(tall().nodes).length);
      const sizes = await figure.locator("text").evaluateAll((all) => all.map((text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a));
      assert.ok(Math.min(...sizes) > 11.95, `${Math.min(...sizes)} px`);
    }
  },

  "one click opens the close-up of a backlog": async (world) => {
    const page = await open(world, { width: 1440, height: 900 });
    await page.locator('[data-close-up="log:bus"]').click();
    await page.locator('[data-figure="log:bus"]').waitFor();
  },
};
