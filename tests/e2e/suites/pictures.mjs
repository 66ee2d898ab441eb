// What leaves the page as a picture, a film or an embed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { firefoxCannot } from "../harness.mjs";
import { LAB, button, share, violations } from "../page.mjs";
import { shareAs } from "../share.mjs";


const diagram = (page, name) => page.getByRole("figure", { name: `Diagram of ${name}` }).locator("[data-diagram]");
const dialog = (page) => page.getByRole("dialog");

/** The bytes of the file that a press saves. */
async function saved(page, name) {
  firefoxCannot("see that a blob is saved");
  const [download] = await Promise.all([page.waitForEvent("download"), dialog(page).getByRole("button", { name, exact: true }).click()]);
  return { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) };
}

export const tests = {
  "what is drawn is saved as SVG and PNG": async (world) => {
    const page = await world.open(`?lab=${LAB}&figure=diagram`);
    await page.locator("[data-metric=p99]").click();
    const label = await page.locator(".large-chart h2").innerText();
    await share(page, "Picture");
    const svg = await saved(page, "SVG");
    assert.equal(svg.name, `${LAB}.svg`);
    const text = svg.bytes.toString();
    assert.match(text, /^<svg xmlns="http:\/\/www.w3.org\/2000\/svg"/);
    assert.ok(!text.includes("var("), "no colour is missing elsewhere");
    const png = await saved(page, "PNG");
    assert.deepEqual([...png.bytes.subarray(1, 4)], [..."PNG"].map((letter) => letter.charCodeAt(0)));
    await dialog(page).getByLabel("Picture", { exact: true }).selectOption({ label });
    const chart = await saved(page, "SVG");
    assert.notEqual(chart.name, svg.name);
    for (const words of [label, "p99"]) assert.ok(chart.bytes.includes(`>${words}</text>`), words);
  },

  "a space-time diagram is offered once": async (world) => {
    const page = await world.open("?lab=quorum&tab=space-time");
    await page.locator(".detail svg.p-scene").first().waitFor();
    await share(page, "Picture");
    assert.equal(await dialog(page).getByRole("option", { name: /^Space-time/ }).count(), 1);
  },

  "the mechanism figure is saved as SVG and PNG, at the cursor": async (world) => {
    const page = await world.open("?lab=raft-election&t=5.16s");
    const description = await page.locator("[data-figure^=consensus] svg").getAttribute("aria-label");
    assert.match(description, /Split vote in term 5/);
    await share(page, "Picture");
    await dialog(page).getByRole("switch", { name: "Figure alone" }).click();
    const svg = await saved(page, "SVG");
    assert.match(svg.name, /^raft-.+\.svg$/);
    const text = svg.bytes.toString();
    assert.ok(!text.includes("var("), "every colour is resolved");
    const label = await page.evaluate((text) => new DOMParser().parseFromString(text, "image/svg+xml").documentElement.getAttribute("aria-label"), text);
    assert.equal(label, description, "the file shows the same instant as the page");
    const png = await saved(page, "PNG");
    assert.equal(png.name, svg.name.replace(".svg", ".png"));
    const { size, colours } = await page.evaluate(async (bytes) => {
      const image = await createImageBitmap(new Blob([new Uint8Array(bytes)], { type: "image/png" }));
      const context = new OffscreenCanvas(image.width, image.height).getContext("2d");
      context.drawImage(image, 0, 0);
      const pixels = new Uint32Array(context.getImageData(0, 0, image.width, image.height).data.buffer);
      return { size: [image.width, image.height], colours: new Set(pixels).size };
    }, [...png.bytes]);
    assert.deepEqual(size, ["width", "height"].map((side) => 2 * text.match(` ${side}="([\\d.]+)"`)[1]));
    assert.ok(colours > 100, `the PNG has only ${colours} colours`);
  },

  "a race is saved with both sides, on one time axis": async (world) => {
    const page = await world.open("?lab=quorum&r=3&baseline=");
    await page.locator(".c-design svg text", { hasText: /^Stale read/ }).waitFor();
    await share(page, "Picture");
    const text = (await saved(page, "SVG")).bytes.toString();
    assert.match(text, />R = 2<.*>Stale reads<.*?>\d.*>R = 3</s);
    for (const markup of [text, await page.locator(".c-race").innerHTML()]) {
      // Both sides acknowledge the same write at the same time.
      const places = [...markup.matchAll(/<text[^>]* x="([\d.]+)"[^>]*>acknowledged</g)].map(([, x]) => Math.round(x));
      assert.ok(places.length === 2 && places[0] === places[1], places.join());
    }
  },

  "a stretch of the run becomes a film while the page is used": async (world) => {
    const page = await world.open(`?lab=${LAB}`);
    await share(page, "Picture");
    const film = await saved(page, "GIF");
    assert.equal(film.bytes.subarray(0, 6).toString(), "GIF89a");
    assert.ok(film.bytes.length < 3e6, `${film.bytes.length} bytes`);
    await dialog(page).getByText(/^Saved: \d+ KB/).waitFor();
  },

  "an embed of a changed lab is a block and a short snippet, without the picture of another run": async (world) => {
    const page = await world.open("?lab=start&attempts=2&seed=7");
    assert.match(await shareAs(page, "block"), /^```netsplit\nlab: start\ne: \d+\nset: \{ attempts: 2 \}\nseed: 7\n/);
    const text = await shareAs(page, "element");
    assert.ok(text.replace(/ data-poster="[\w-]+"/, "").length < 800 && !text.includes("<img"), text);
    for (const name of ["link", "href"]) assert.match(text, new RegExp(` ${name}="[^"]*attempts=2`));
    await share(page, "Link");
    for (const name of ["Link", "Embed", "Picture", "File"]) {
      await dialog(page).getByRole("button", { name, exact: true }).click();
      assert.equal((await dialog(page).getByRole("checkbox").count()) > 0, name === "Embed", name);
      assert.deepEqual(await violations(page, "dialog[open]"), [], name);
    }
  },

  "words of the field explain themselves": async (world) => {
    const page = await world.open("?lab=quorum");
    await page.locator(".story > summary").click();
    await page.getByText("About this lab").click();
    const word = page.locator(".notes .term button").locator("visible=true").first();
    await word.focus();
    const tip = page.locator(`#${await word.getAttribute("aria-describedby")}`);
    await tip.waitFor();
    assert.ok((await tip.innerText()).length > 30);
    assert.deepEqual(await violations(page), []);
    await page.goto(world.address("glossary/"));
    assert.ok((await page.locator("dt").count()) > 50);
    assert.deepEqual(await violations(page), []);
  },
};
