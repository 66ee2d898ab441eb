// A Chromium profile that consecutive tests share. An idle page in it keeps the site's WebAssembly compiled, and pages of the same
// site run in that page's process, so they do not compile it again.

import { readdirSync } from "node:fs";
import { PREFIX, SITE, newProfile } from "./harness.mjs";

async function compile(addresses) {
  const { fetch, WebAssembly } = globalThis;
  globalThis.modules = await Promise.all(addresses.map((address) => WebAssembly.compileStreaming(fetch(address))));
}

export class WarmProfile {
  #browser;
  #origin;
  #context;
  #idle;

  constructor(browser, { origin }) {
    this.#browser = browser;
    this.#origin = origin;
  }

  /** The browser context, which is created on first use. */
  async context() {
    if (this.#context) return this.#context;
    this.#context = await newProfile(this.#browser);
    this.#idle = await this.#context.newPage();
    // The server's 404 page has the site's origin, and no content security policy.
    await this.#idle.goto(`${this.#origin}/idle`);
    const binaries = readdirSync(SITE).filter((name) => name.endsWith(".wasm"));
    await this.#idle.evaluate(compile, binaries.map((name) => PREFIX + name));
    return this.#context;
  }

  /** Removes what a test has left behind. */
  async reset() {
    if (!this.#context) return;
    await Promise.all(this.#context.pages().filter((page) => page !== this.#idle).map((page) => page.close()));
    await this.#context.unrouteAll();
    for (const event of ["request", "requestfailed", "requestfinished"]) this.#context.removeAllListeners(event);
    await this.#context.setOffline(false);
    await this.#idle.evaluate(() => globalThis.localStorage.clear());
    await this.#idle.evaluate(() => new Promise((onsuccess) => Object.assign(indexedDB.deleteDatabase("netsplit-designs"), { onsuccess })));
  }

  /** Closes the profile, because a failed test may have left its process in any state. */
  async discard() {
    const context = this.#context;
    this.#context = undefined;
    await context?.close();
  }
}
