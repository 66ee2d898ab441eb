// The entry point of embed-frame.js, which runs in the element's frame and in a downloaded file.

import { isPhone, raceRows, reservedHeight } from "../layout.js";
import { compile, home, isRuntime } from "./binaries.js";
import { pinnedEngine, readBlock } from "./block.js";
import { openEmbed } from "./engine.js";
import { listen, send } from "./parent.js";
import { openStandalone } from "./standalone.js";

/** @import { Apply, Block, Build, Config, Layout } from "../protocol" */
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
  const attributes = (config.attributes ?? [...parameters.keys()]).join(" ");
  return { parameters, fragment, attributes, steps: config.steps || Boolean(block.steps), designs: JSON.stringify(block.designs ?? []) };
}

/** @param {Layout} layout */
function applyLayout(layout) {
  root.style.setProperty("--embed-height", `${reservedHeight(layout, innerWidth)}px`);
  root.style.setProperty("--embed-max-height", layout.maxHeight ? `${layout.maxHeight}px` : null);
  const designs = layout.designs || 1;
  root.style.setProperty("--race-columns", String(Math.ceil(designs / raceRows(designs, innerWidth))));
  root.toggleAttribute("data-capped", Boolean(layout.maxHeight));
  root.toggleAttribute("data-fitted", Boolean(layout.phoneHeight) && isPhone(innerWidth));
  root.dataset.hide = layout.hide?.join(" ") ?? "";
}

/**
 * Passes a key that nothing in the frame uses to the page.
 * @param {KeyboardEvent} event
 */
function forwardKey(event) {
  const { key, code, keyCode, which, repeat, shiftKey, ctrlKey, altKey, metaKey } = event;
  const within = (/** @type {string} */ selector) => event.target instanceof Element && event.target.closest(selector);
  const isUsed =
    key === "Tab" ||
    within("dialog, select, textarea, input:not([type=range], [type=checkbox])") ||
    (within("[type=range], .c-scroll, .c-checks ul") && /^(Arrow|Page|Home|End)/.test(key)) ||
    (within("button, a, summary, [role=button], [type=checkbox]") && /^( |Enter)$/.test(key));
  // The engine's own listener may come after this one.
  if (!isUsed) setTimeout(() => event.defaultPrevented || send("key", { key: { key, code, keyCode, which, repeat, shiftKey, ctrlKey, altKey, metaKey } }));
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
  #initialised;

  /** @param {Build} build */
  constructor(build) {
    this.#build = build;
    this.#initialised = compile(build.engine.file).then((module) => build.engine.init({ module_or_path: module }));
    // `update` reports the failure.
    this.#initialised.catch(() => {});
  }

  /** @param {Config} config */
  async update(config) {
    if (this.#hasFailed) return send("restart");
    try {
      await this.#initialised;
      const key = JSON.stringify([config.source, config.src, pinnedEngine(config)]);
      if (this.#parsed?.key !== key) this.#parsed = { key, block: await readBlock(this.#build, config) };
      const { block } = this.#parsed;
      send("parsed", { title: block.title, errors: block.errors });
      if (block.errors) return;
      const view = combine(block, config);
      const own = { height: config.height ?? block.height ?? undefined, phoneHeight: block.phoneHeight ?? undefined, maxHeight: block.maxHeight ?? undefined, hide: block.hide ?? view.parameters.get("hide")?.split(",") };
      const designs = view.parameters.has("baseline") ? 2 : block.designs?.length;
      const layout = { ...own, designs, view: view.parameters.get("view") ?? undefined, hasStep: view.parameters.has("in-step"), ...config.layout };
      self.onresize = () => applyLayout(layout);
      applyLayout(layout);
      if (!this.#running) this.#running = { view, apply: await this.#open(view) };
      else if (this.#change(this.#running, view, config.assigned ?? [])) this.#running.view = view;
      else send("restart");
    } catch (error) {
      this.#fail(error);
    }
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#hasFailed = true;
    const reason = error instanceof Error ? error.message : String(error);
    // The browser's own message advises 'unsafe-eval', which allows far more than is needed.
    const message = /unsafe-eval|\bCSP\b/.test(reason) ? "The browser refused to compile WebAssembly." : reason;
    send("parsed", { errors: [{ message }], hasEngineFailed: true });
  }

  /** @param {View} view */
  #open({ parameters, fragment, attributes, steps, designs }) {
    const report = (/** @type {string} */ json) => {
      const result = JSON.parse(json);
      this.#hasProblems = result.problems.length > 0;
      send("result", { result });
    };
    const site = isRuntime ? (root.dataset.site ?? "") : home;
    return openEmbed(this.#build, { query: `?${parameters}`, fragment, attributes, steps, designs, home, site, report, inElement: true }, (error) => this.#fail(error));
  }

  /**
   * Changes the running embed, which keeps the reader's other settings. Returns false if it must restart instead.
   * @param {{ view: View, apply: Apply }} running
   * @param {View} next
   * @param {string[]} assigned
   */
  #change({ view, apply }, next, assigned) {
    const isRemoved = (/** @type {string} */ name) => !next.parameters.has(name);
    if (view.fragment !== next.fragment || view.steps !== next.steps || view.designs !== next.designs) return false;
    if ([...view.parameters.keys()].some(isRemoved)) return false;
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
  listen("distance", ({ isFar }) => root.toggleAttribute("data-far", isFar));
  addEventListener("keydown", forwardKey);
  const loading = new MutationObserver(() => {
    if (root.dataset.state === "loading") return;
    loading.disconnect();
    send("drawn");
  });
  loading.observe(root, { attributeFilter: ["data-state"] });
  send("listening");
}
