// What every test stands on: the site under a path of its own, a browser, and a page that is being watched.

import { existsSync, readFileSync, statSync } from "node:fs";
import { createServer } from "node:http";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { chromium, firefox } from "playwright-core";
import { settled, unfold } from "./page.mjs";

const here = path.dirname(fileURLToPath(import.meta.url));

/** The site that is tested. */
export const SITE = process.env.NETSPLIT_DIST ?? path.join(here, "..", "..", "dist");

/** Where pictures of failures go. */
export const RESULTS = path.join(here, "results");

/** The site must work under any path, so it is tested under one. */
export const PREFIX = "/netsplit/";

/** The same site on a host that lets other origins load its files, as hosts of static pages do. */
const OPEN = "/open/";

/** True if the site is the release build, whose size counts. */
export const RELEASE = Boolean(process.env.NETSPLIT_RELEASE);

/** Machines of two slow cores run these tests too. Outside the engine, only the release build is optimised. */
export const PATIENCE = RELEASE ? 60_000 : 240_000;

/** True under `cargo xtask test --full`. */
export const FULL = Boolean(process.env.NETSPLIT_FULL);

const FLAGS = [
  "--no-sandbox",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--disable-quic",
  "--process-per-site",
  // V8 writes a module to the code cache once for every page that has loaded it, and blocks pages and workers meanwhile.
  // In a warm profile, that takes 10 s after 70 pages. No module reaches these thresholds.
  "--js-flags=--wasm-caching-threshold=2000000000 --wasm-caching-hard-threshold=2000000000",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

const TYPES = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".webmanifest": "application/manifest+json",
  ".woff2": "font/woff2",
  ".xml": "application/xml",
};

/** A page of somebody else's that shows the site in a frame, which may be sandboxed as hosts of posts do. */
const HOST_PAGE = (query, { site, sandbox }) =>
  `<!doctype html><html lang="en"><title>A post</title><link rel="icon" href="data:,">` +
  `<iframe title="Netsplit" width="800" height="500" ${sandbox} src="${site}?${query}"></iframe></html>`;

/** Pages of others by path: what they say of the frame, and which site they show. */
const FRAMES = {
  "/post": { site: PREFIX, sandbox: "" },
  "/sandboxed": { site: PREFIX, sandbox: 'sandbox="allow-scripts allow-same-origin"' },
  "/opaque": { site: OPEN, sandbox: 'sandbox="allow-scripts"' },
  "/locked": { site: PREFIX, sandbox: 'sandbox="allow-scripts"' },
};

/** Serves the site under PREFIX, as a static host does, and the pages of others that embed it: some of the same origin, and a blog of another. */
export async function serve(site = SITE) {
  if (!existsSync(path.join(site, "index.html"))) {
    throw new Error(`there is no site in ${site}: run \`cargo xtask build\``);
  }
  const served = [];
  const own = await listen((request, response) => answer(site, request, response, served));
  const blog = await listen((request, response) => post(own.origin, request, response));
  const close = () =>
    [own, blog].forEach(({ server }) => {
      server.close();
      server.closeAllConnections();
    });
  return { origin: own.origin, blog: blog.origin, served, close };
}

/** Serves any folder at an origin of its own. */
export const host = (folder) => listen((request, response) => answer(folder, { url: PREFIX + request.url.slice(1) }, response));

function listen(handler) {
  const server = createServer(handler);
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve({ server, origin: `http://127.0.0.1:${server.address().port}` }));
  });
}

/** A post of a blog with the element that its query describes: attributes, and `in`, what stands inside. */
function post(origin, request, response) {
  const asked = new URL(request.url, "http://localhost").searchParams;
  const inside = asked.get("in") ?? "";
  asked.delete("in");
  const attributes = [...asked].map(([name, value]) => `${name}="${value.replaceAll("&", "&amp;")}"`).join(" ");
  const page =
    `<!doctype html><html lang="en"><title>A blog</title><link rel="icon" href="data:,"><body>` +
    `<script async src="${origin}${PREFIX}embed.js"></script><netsplit-lab ${attributes}>${inside}</netsplit-lab></body></html>`;
  response.writeHead(200, { "content-type": TYPES[".html"] }).end(page);
}

function answer(site, request, response, served) {
  const { pathname, search } = new URL(request.url, "http://localhost");
  if (pathname in FRAMES) {
    response.writeHead(200, { "content-type": TYPES[".html"] }).end(HOST_PAGE(search.slice(1), FRAMES[pathname]));
    return;
  }
  const file = fileFor(site, decodeURIComponent(pathname));
  if (!file) {
    response.writeHead(404, { "content-type": "text/plain" }).end("not found");
    return;
  }
  if (request.method === "GET") served?.push(file);
  const others = pathname.startsWith(OPEN) ? { "access-control-allow-origin": "*" } : {};
  response.writeHead(200, { "content-type": TYPES[path.extname(file)] ?? "application/octet-stream", ...others });
  response.end(contentOf(file));
}

/** File contents by path and modification time. Reading the large binaries for every page keeps Node's garbage collector busy. */
const contents = new Map();

function contentOf(file) {
  if (!file.endsWith(".wasm")) return readFileSync(file);
  const key = `${file} ${statSync(file).mtimeMs}`;
  if (!contents.has(key)) contents.set(key, readFileSync(file));
  return contents.get(key);
}

function fileFor(site, pathname) {
  const prefix = [PREFIX, OPEN].find((prefix) => pathname.startsWith(prefix));
  if (!prefix) return null;
  const file = path.join(site, path.normalize("/" + pathname.slice(prefix.length)));
  const found = existsSync(file) && statSync(file).isDirectory() ? path.join(file, "index.html") : file;
  return existsSync(found) ? found : null;
}

/** The reason why a test cannot be made here. */
export class Skipped extends Error {}

/** Skips a test in Firefox, whose driver cannot do something. */
export function firefoxCannot(what) {
  if (process.env.FIREFOX) throw new Skipped(`the driver of Firefox cannot ${what}`);
}

/** Starts the browser: Chromium, or the Firefox that FIREFOX names, as it comes. */
export function launch() {
  const { CHROME, FIREFOX } = process.env;
  if (FIREFOX) return firefox.launch({ channel: "moz-firefox", executablePath: FIREFOX });
  return chromium.launch({ executablePath: CHROME ?? "/usr/bin/chromium", args: FLAGS });
}

/** What a page may do without asking; Firefox knows no such permissions, and lets a click copy. */
const PERMISSIONS = process.env.FIREFOX ? {} : { permissions: ["clipboard-read", "clipboard-write"] };

/** Drawing every frame of the playback takes a quarter of a test's CPU time, so only `--full` does that in all tests. */
const MOTION = FULL || process.env.FIREFOX ? {} : { reducedMotion: "reduce" };

/** Keeps one kind of message from the page's workers. Without hints, a worker neither prefetches nor sends early frames. */
export function dropWorkerMessages(kind) {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message, ...others) {
    if (!message?.[kind]) postMessage.call(this, message, ...others);
  };
}

/** Leaves Explore open, as a returning reader may have, if it fits beside the stage. An embed stores nothing. */
function chooseExplore() {
  if (self === top && innerWidth > 900 && location.pathname.startsWith("/netsplit/") && !location.search.includes("embed=1")) localStorage.setItem("netsplit.view", "explore");
}

/** A new browser context. */
export async function newProfile(browser, options = {}) {
  const context = await browser.newContext({ ...PERMISSIONS, ...MOTION, ...options });
  // What a service worker answers no test could hold up or take away.
  if (options.serviceWorkers !== "allow") await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
  // The number of workers depends on the cores.
  await context.addInitScript(() => Object.defineProperty(Navigator.prototype, "hardwareConcurrency", { value: 2 }));
  context.setDefaultTimeout(Number(process.env.NETSPLIT_TIMEOUT_MS ?? PATIENCE / 2));
  return context;
}

/** One test's world: fresh profiles, each of whose pages is watched. */
export class World {
  /** Worker events and unfinished requests, for the report of a failed test. */
  workerLog = [];
  pending = new Set();
  #isWarmInUse = false;

  constructor(browser, { origin, blog }) {
    this.browser = browser;
    this.origin = origin;
    this.blog = blog;
    /** Addresses that may be missing from the site. */
    this.absent = /^$/;
    /** False if the pages should simulate only what the test asks for. */
    this.prefetches = true;
    /** True if the pages animate even without `--full`. */
    this.moves = false;
    /** True if wide pages should open with Explore at its settings, and therefore paused. */
    this.explores = false;
    /** A route turns off Firefox's HTTP cache. If this is true, requests to other hosts fail the test, but no route blocks them. */
    this.needsHttpCache = false;
    /** An empty `WarmProfile`, which the first page takes unless it needs other options than a viewport and a theme. */
    this.warm = null;
    this.complaints = [];
    this.contexts = [];
    this.pages = [];
  }

  /** The address of the page with a query or fragment: `?lab=x`, `#s1=...`. */
  address(link = "") {
    return this.origin + PREFIX + link;
  }

  /** A page in a profile of its own; `options` are the browser context's: viewport, colorScheme... */
  async fresh(options = {}) {
    if (options.hasTouch) firefoxCannot("tap");
    if (options.javaScriptEnabled === false) firefoxCannot("turn scripts off");
    const { viewport, colorScheme, ...others } = options;
    const warm = Object.keys(others).length === 0 && !this.#isWarmInUse ? this.warm : null;
    if (warm) this.#isWarmInUse = true;
    const context = await (warm ? warm.context() : newProfile(this.browser, options));
    if (!warm) this.contexts.push(context);
    const page = await context.newPage();
    if (warm && viewport) await page.setViewportSize(viewport);
    if (warm && colorScheme) await page.emulateMedia({ colorScheme });
    if (this.moves && MOTION.reducedMotion && !options.reducedMotion) await page.emulateMedia({ reducedMotion: "no-preference" });
    if (!this.prefetches) await page.addInitScript(dropWorkerMessages, "hint");
    if (this.explores) await page.addInitScript(chooseExplore);
    await this.#watch(context, page);
    this.pages.push(page);
    return page;
  }

  /** A fresh page at a link, loaded until it shows a run or says what is wrong, and its tools have their answers. */
  async open(link = "", options = {}) {
    const page = await this.fresh(options);
    // The bare address would start playing.
    await page.goto(link.startsWith("http") ? link : this.address(link || "?"));
    await settled(page);
    if (this.explores) await unfold(page);
    return page;
  }

  // A console message or a request to anybody else is a failure, whatever else the test looks at.
  async #watch(context, page) {
    page.on("console", (message) => {
      const absent = message.text().includes("404") && this.absent.test(message.location().url);
      if (!absent) this.complaints.push(`the console says (${message.type()}): ${message.text()}`);
    });
    page.on("pageerror", (error) => this.complaints.push(`an exception was not caught: ${error.message}`));
    const began = performance.now();
    const note = (what) => this.workerLog.push(`a worker ${what} after ${Math.round(performance.now() - began)} ms`);
    page.on("worker", (worker) => {
      note("started");
      worker.on("close", () => note("ended"));
    });
    page.on("request", (request) => this.pending.add(request));
    for (const event of ["requestfinished", "requestfailed"]) page.on(event, (request) => this.pending.delete(request));
    page.on("crash", () => this.complaints.push("the page crashed"));
    page.on("response", (response) => {
      if (response.status() >= 400 && !this.absent.test(response.url())) this.complaints.push(`${response.status()} for ${response.url()}`);
    });
    page.on("websocket", (socket) => this.complaints.push(`a socket was opened to ${socket.url()}`));
    const foreign = (url) => /^(https?|wss?|ftp):/.test(url.protocol) && ![this.origin, this.blog].includes(url.origin);
    if (!process.env.FIREFOX || this.needsHttpCache) {
      // Chromium's resolver blocks other hosts. A route would pause every request, and can leave that of a new worker paused for ever.
      const check = (request) => {
        if (foreign(new URL(request.url())) && request.failure()?.errorText !== "csp") this.complaints.push(`a request went to ${request.url()}`);
      };
      context.on("requestfailed", check).on("requestfinished", check);
      return;
    }
    await context.route(foreign, (route) => {
      this.complaints.push(`a request went to ${route.request().url()}`);
      return route.abort();
    });
  }

  /** Saves what the pages show. */
  async picture(file) {
    for (const [index, page] of this.pages.entries()) {
      await page.screenshot({ path: path.join(RESULTS, `${file}${index ? `-${index + 1}` : ""}.png`), timeout: 10_000 });
    }
  }

  /** Closes all pages and empties the warm profile, so that the next page can use it again. */
  async reset() {
    await this.close();
    await this.warm?.reset();
    [this.contexts, this.pages, this.#isWarmInUse] = [[], [], false];
  }

  async close() {
    await Promise.all(this.contexts.map((context) => context.close()));
  }
}
