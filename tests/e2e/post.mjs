// A post with <netsplit-lab> elements, whose script comes from another origin.

import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import path from "node:path";
import { PREFIX, SITE } from "./harness.mjs";

/** @typedef {import("./harness.mjs").World} World */
/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */

const TYPES = { ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
export const HOSTS = {
  "a package CDN": { folder: path.join(SITE, "runtime"), types: TYPES, headers: { "access-control-allow-origin": "*" } },
  "a site without CORS": { folder: SITE, types: { ...TYPES, ".html": "text/html" } },
};
const [CDN] = Object.values(HOSTS);

/** @param {import("node:http").RequestListener} handler */
async function listen(handler) {
  const server = createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { origin: `http://127.0.0.1:${server.address().port}`, close: () => server.close().closeAllConnections() };
}

/**
 * A test on a post whose script comes from another origin. Nothing may be cached, so `served` lists every download.
 * `assets` are further files beside the script. The engine's download waits for the promise `held`.
 * `policy` returns the Content Security Policy of the post, given the origin of the script.
 * @param {{ body: string, host?: object, files?: Record<string, string | Buffer>, assets?: Record<string, string>, held?: Promise<void>, absent?: RegExp, policy?: (host: string) => string, options?: object }} post
 * @param {(page: Page, served: { name: string, bytes: number }[], world: World) => Promise<void>} check
 */
export const onPost = ({ body, host = CDN, files = {}, options, assets: extra = {}, held, policy, absent = /^$/ }, check) => async (world) => {
  const served = [];
  const assets = await listen(async ({ url }, response) => {
    const name = new URL(url, "http://localhost").pathname.slice(PREFIX.length) || "index.html";
    if (name.includes(".wasm")) await held;
    const content = extra[name] ?? (existsSync(path.join(host.folder, name)) ? readFileSync(path.join(host.folder, name)) : "");
    served.push({ name, bytes: content.length });
    const headers = { "content-type": host.types[path.extname(name)] ?? "text/plain", "cache-control": "no-store", ...host.headers };
    response.writeHead(content ? 200 : 404, headers).end(content);
  });
  const head = `<!doctype html><html lang="en"><title>A post</title><link rel="icon" href="data:,"><script async src="${assets.origin}${PREFIX}embed.js"></script>`;
  const pages = { "/post/": `${head}<body style="margin:16px">${body}`, ...files };
  const pageHeaders = () => ({ "content-type": "text/html; charset=utf-8", ...(policy && { "content-security-policy": policy(assets.origin) }) });
  const blog = await listen(({ url }, response) => response.writeHead(url in pages ? 200 : 404, pageHeaders()).end(pages[url]));
  try {
    Object.assign(world, { origin: assets.origin, blog: blog.origin, absent });
    const page = await world.fresh(options);
    await page.goto(`${blog.origin}/post/`, { waitUntil: held ? "commit" : "load" });
    await check(page, served, world);
  } finally {
    [assets, blog].forEach((server) => server.close());
  }
};

export const block = (text, attributes = "") => `<netsplit-lab ${attributes}>\n${text.replaceAll("<", "&lt;")}</netsplit-lab>`;
export const lab = (page, index = 0) => page.locator("netsplit-lab").nth(index);
export const inside = (element) => element.locator("iframe").contentFrame();
export const reveal = (element) => element.evaluate((own) => own.scrollIntoView());
export const assign = (element, name, value) => element.evaluate((own, pair) => own.setAttribute(...pair), [name, value]);

/**
 * Scrolls to an element, waits for its run and returns its result.
 * @param {Locator} element
 */
export async function started(element) {
  await reveal(element);
  await element.page().waitForFunction((own) => own.result, await element.elementHandle());
  await inside(element).locator("html[data-state=ready]").waitFor();
  return element.evaluate((own) => own.result);
}

/**
 * The detail of the `result` event that an action causes.
 * @param {Page} page
 * @param {() => Promise<unknown>} act
 */
export async function resultOf(page, act) {
  await page.evaluate(() => {
    self.latest = null;
    document.addEventListener("result", ({ detail }) => (self.latest = detail), { once: true });
  });
  await act();
  return (await page.waitForFunction(() => self.latest)).jsonValue();
}
