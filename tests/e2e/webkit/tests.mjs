// The stage `webkit`: the main uses of the site in the engine of Safari.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { after, test } from "node:test";
import { FULL, PATIENCE, PREFIX, SITE, serve } from "../harness.mjs";
import { launchWebKit } from "./browser.mjs";

const { driver, close } = await launchWebKit();
const site = await serve();
const home = site.origin + PREFIX;
after(() => [close, site.close].forEach((stop) => stop()));

/** @param {string} css */
const find = (css) => driver.findElement({ css });

/**
 * Waits until a function returns a truthy value in the page.
 * @param {() => unknown} script
 */
const until = (script) => driver.wait(() => driver.executeScript(script), PATIENCE, `waiting for ${script}`);

/** The first number of the finished run. */
async function headline() {
  await find("html[data-state=ready] .because:not(.is-pending)");
  return find("[data-metric] .v").getProperty("textContent");
}

/** Drags the latency slider from its middle to its end, and waits for the sentence. */
async function dragLatency() {
  const origin = await find("[data-control=latency] [type=range]");
  const { width, height } = await origin.getRect();
  const [x, y] = [Math.floor(width / 2) - 1, Math.floor(height / 2) - 10];
  await driver.actions({ async: true }).move({ origin, y }).press().move({ origin, x, y }).release().perform();
  assert.equal(await origin.getProperty("value"), await origin.getProperty("max"));
  await find(".because.is-worse");
}

/**
 * Opens a page of the site's origin with this content and the runtime's script.
 * @param {string} html
 */
async function openPost(html) {
  await driver.get(`${site.origin}/post`);
  await driver.executeScript((content, src) => {
    document.body.innerHTML = content;
    document.head.append(Object.assign(document.createElement("script"), { src }));
  }, html, `${home}runtime/embed.js`);
}

async function enterEmbed() {
  await until(() => document.querySelector("netsplit-lab").result);
  await driver.switchTo().frame(await until(() => document.querySelector("netsplit-lab").shadowRoot.querySelector("iframe")));
}

/**
 * The red component of a picture's background.
 * @param {import("selenium-webdriver").WebElement} image
 * @returns {Promise<number>}
 */
const groundOf = (image) =>
  driver.executeScript(async (element) => {
    // `complete` alone does not show that the image has pixels.
    while (!element.complete || !element.naturalWidth) await new Promise(requestAnimationFrame);
    const canvas = document.createElement("canvas").getContext("2d");
    canvas.drawImage(element, 0, 0, 680, 300);
    return canvas.getImageData(170, 1, 1, 1).data[0];
  }, image);

test("open a lab, drag a slider, share the link and embed it", async () => {
  await driver.get(`${home}?lab=start`);
  const before = await headline();
  const cursor = await find("[data-timeline]").getDomAttribute("aria-valuenow");
  await find(`[data-timeline]:not([aria-valuenow="${cursor}"])`);
  await dragLatency();
  const dragged = await headline();
  assert.notEqual(dragged, before);
  await driver.findElement({ xpath: "//button[normalize-space()='Share']" }).click();
  const link = await until(() => [...document.querySelectorAll("dialog[open] :is(input, textarea)")].find(({ value }) => value.includes("latency="))?.value);
  await driver.get("about:blank");
  await driver.get(link);
  assert.equal(await headline(), dragged);
  await driver.get(`${site.blog}/?${new URLSearchParams({ link: new URL(link).search })}`);
  await enterEmbed();
  assert.equal(await headline(), dragged);
});

test("a race runs from the runtime folder", async () => {
  await openPost("<netsplit-lab>lab: start\nautoplay: false\ncompare: { Once: {}, Twice: { attempts: 2 } }</netsplit-lab>");
  const { Once, Twice } = await until(() => document.querySelector("netsplit-lab").result?.designs);
  assert.ok(Once.metrics.availability.value < Twice.metrics.availability.value);
});

test("a poster has the theme of its page", async () => {
  for (const [background, isDark] of [["#111", true], ["#fff", false]]) {
    await openPost(`<div style="background:${background};padding-top:5000px"><netsplit-lab lab="start"></netsplit-lab></div>`);
    const image = await until(() => document.querySelector("netsplit-lab").shadowRoot?.querySelector("img"));
    assert.equal(await groundOf(image), isDark ? 0x16 : 0xff);
  }
});

test("the gallery has the dark pictures of a dark page", async () => {
  await driver.get(`${home}?lab=start&t=1s&theme=dark`);
  await headline();
  await driver.findElement({ xpath: "//*[self::a or self::button][normalize-space()='Labs']" }).click();
  await until(() => document.querySelector("netsplit-poster img[src$='#dark-still']"));
  const image = await find(".cards img");
  await driver.executeScript((element) => element.scrollIntoView(), image);
  assert.equal(await groundOf(image), 0x16);
});

test("labs have the digests that they have natively", async () => {
  const frozen = readFileSync(new URL("../../suites/digests.txt", import.meta.url), "utf8").split("\n");
  const labs = JSON.parse(readFileSync(path.join(SITE, "labs/index.json"), "utf8")).filter((_, index) => FULL || index % 10 === 0);
  assert.ok(labs.length > 0);
  await openPost("");
  for (const { id } of labs) {
    const digest = await driver.executeScript(async (api, lab) => (await (await import(api)).run(lab)).digest, `${home}netsplit.js`, id);
    assert.equal(`${id} 1 ${digest}`, frozen.find((line) => line.startsWith(`${id} 1 `)));
  }
});
