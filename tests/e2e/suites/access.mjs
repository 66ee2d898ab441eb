// Accessibility: axe on every lab, and the keyboard alone.

import assert from "node:assert/strict";
import { FULL } from "../harness.mjs";
import { BUTTON, LAB, button, cursor, dialog, explore, labs, node, openGallery, settled, showFigure, startEditing, timeline, violations } from "../page.mjs";

function none(found) {
  if (found.length) assert.fail(found.join("\n"));
}

/** Labs are drawn from the same parts, so each theme takes half of them, and only the full tests visit all. */
async function half(world, colorScheme, from) {
  const page = await world.open("", { colorScheme });
  const own = (await labs(page)).filter((_, place) => place % (FULL ? 2 : 8) === from);
  assert.ok(own.length > 0, "the gallery has labs");
  const found = [];
  for (const lab of own) {
    await page.goto(world.address(`?lab=${lab}`));
    await page.waitForFunction(() => document.documentElement.dataset.state === "ready");
    found.push(...(await violations(page)).map((sentence) => `${lab}: ${sentence}`));
    await showFigure(page);
    await explore(page, "Metrics");
    await page.locator("[data-diagram], [data-figure^=system]").waitFor();
    found.push(...(await violations(page, ".c-stage, .explore")).map((sentence) => `${lab}, architecture and metrics: ${sentence}`));
  }
  none(found);
}

const inLight = (world) => half(world, "light", 0);
const inDark = (world) => half(world, "dark", 1);
inLight.minutes = 15;
inDark.minutes = 15;

export const tests = {
  [`axe finds nothing on ${FULL ? "half" : "an eighth"} of the labs, light`]: inLight,
  [`axe finds nothing on ${FULL ? "half" : "an eighth"} of the labs, dark`]: inDark,

  "axe finds nothing on the page of the interface": async (world) => {
    for (const colorScheme of ["light", "dark"]) {
      const page = await world.fresh({ colorScheme });
      await page.goto(world.address("api/"));
      await page.getByRole("button", { name: "Run" }).click();
      await page.locator("[data-verdict]").first().waitFor();
      none(await violations(page));
      await world.reset();
    }
  },

  "axe finds nothing in the gallery": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await openGallery(page);
    none(await violations(page));
  },

  "axe finds nothing in the editor, with its text and a selected node": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await startEditing(page);
    await node(page, "app").click({ position: { x: 20, y: 12 } });
    await button(page, /^text$/i).click();
    await page.getByRole("textbox", { name: "The scenario as text" }).waitFor();
    await settled(page);
    none(await violations(page));
  },

  "space plays and pauses": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=0s`);
    await page.keyboard.press("Space");
    await button(page, BUTTON.pause).waitFor();
    await page.keyboard.press("Space");
    await button(page, BUTTON.play).waitFor();
  },

  "arrows move the timeline": async (world) => {
    const page = await world.open(`?lab=${LAB}&t=1s`);
    await timeline(page).focus();
    const start = await cursor(page);
    await page.keyboard.press("ArrowRight");
    await page.waitForFunction(
      (before) => Number(document.querySelector('[data-timeline=""]').getAttribute("aria-valuenow")) > before,
      start,
    );
    const later = await cursor(page);
    await page.keyboard.press("ArrowLeft");
    await page.waitForFunction(
      (before) => Number(document.querySelector('[data-timeline=""]').getAttribute("aria-valuenow")) < before,
      later,
    );
  },

  "a question mark shows the keys, Escape hides them": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await page.keyboard.press("?");
    await dialog(page).waitFor();
    none(await violations(page));
    await page.keyboard.press("Escape");
    await dialog(page).waitFor({ state: "hidden" });
  },

  "the keyboard reaches a node and what can be done to it": async (world) => {
    const page = await world.open(`?lab=${LAB}&figure=diagram`);
    const reached = async () => page.evaluate(() => Boolean(document.activeElement?.closest("[data-node]")));
    for (let press = 0; press < 80 && !(await reached()); press += 1) await page.keyboard.press("Tab");
    assert.ok(await reached(), "Tab comes to a node");
    await page.keyboard.press("Enter");
    await button(page, BUTTON.crash).waitFor();
  },
};
