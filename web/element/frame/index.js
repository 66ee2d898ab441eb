// The entry point of embed-frame.js, which runs in the element's frame and in a downloaded file.

import { compile, home, isRuntime } from "./binaries.js";
import { readBlock } from "./block.js";
import { openEmbed } from "./engine.js";
import { listen, send } from "./parent.js";
import { openStandalone } from "./standalone.js";

/** @import { Apply, Block, Build, Config } from "../protocol" */
/** @typedef {ReturnType<typeof combine>} View */

const root = document.documentElement;

/**
 * A block with the element's attributes applied.
 * @param {Block} block
 * @param {Config} config
 */
function combine(block, config) {
  const { searchParams: parameters, hash: fragment } = new URL(block.link ?? config.query + config.fragment, home);
  if (block.link) new URLSearchParams(config.query).forEach((value, name) => parameters.set(name, value));
  if ((parameters.get("theme") ?? "auto") === "auto") parameters.set("theme", config.theme);
  return { parameters, fragment, steps: config.steps || Boolean(block.steps) };
}

/** Keeps the embed in step with its element. */
class Frame {
  /** @type {{ key: string, block: Block } | undefined} */
  #parsed;
  /** @type {{ view: View, apply: Apply } | undefined} */
  #running;
  /** True if part of the link was refused. Only a restart checks it again. */
  #hasProblems = false;
  #hasFailed = false;
  #build;
  #module;

  /** @param {Build} build */
  constructor(build) {
    this.#build = build;
    this.#module = compile(build.engine.file);
    // `update` reports the failure.
    this.#module.catch(() => {});
  }

  /** @param {Config} config */
  async update(config) {
    if (this.#hasFailed) return send("restart");
    try {
      const key = JSON.stringify([config.source, config.src]);
      if (this.#parsed?.key !== key) this.#parsed = { key, block: await readBlock(this.#build.tools, config) };
      const { block } = this.#parsed;
      send("parsed", { title: block.title, errors: block.errors });
      if (block.errors) return;
      const height = config.height ?? block.height;
      root.style.setProperty("--embed-height", height ? `${height}px` : null);
      const view = combine(block, config);
      if (!this.#running) this.#running = { view, apply: await this.#open(view) };
      else if (this.#change(this.#running, view, config.assigned ?? [])) this.#running.view = view;
      else send("restart");
    } catch (error) {
      this.#hasFailed = true;
      send("parsed", { errors: [{ message: error instanceof Error ? error.message : String(error) }] });
    }
  }

  /** @param {View} view */
  async #open({ parameters, fragment, steps }) {
    const report = (/** @type {string} */ json) => {
      const result = JSON.parse(json);
      this.#hasProblems = result.problems.length > 0;
      send("result", { result });
    };
    const site = isRuntime ? (root.dataset.site ?? "") : home;
    return openEmbed(this.#build, await this.#module, { query: `?${parameters}`, fragment, steps, home, site, report });
  }

  /**
   * Changes the running embed, which keeps the reader's other settings. Returns false if it must restart instead.
   * @param {{ view: View, apply: Apply }} running
   * @param {View} next
   * @param {string[]} assigned
   */
  #change({ view, apply }, next, assigned) {
    const isRemoved = (/** @type {string} */ name) => !next.parameters.has(name);
    if (view.fragment !== next.fragment || view.steps !== next.steps || [...view.parameters.keys()].some(isRemoved)) return false;
    return [...next.parameters].every(([name, value]) => {
      if (!view.parameters.getAll(name).includes(value)) return !this.#hasProblems && apply(name, value);
      // The reader may have moved the slider away from the attribute's value.
      if (assigned.includes(name)) apply(name, value);
      return true;
    });
  }
}

/** @param {Build} build */
export function start(build) {
  const standalone = document.getElementById("netsplit-data");
  root.dataset.hosted = standalone ? "file" : "element";
  if (standalone) return openStandalone(build, standalone.textContent ?? "");
  const frame = new Frame(build);
  let updates = Promise.resolve();
  listen("config", ({ config }) => (updates = updates.then(() => frame.update(config))));
  send("listening");
}
