// <netsplit-lab>: a frame that starts when it is seen. Only the shadow root is ever changed, so React can hydrate the element.

import { readElement, readHeight } from "./attributes.js";
import { acquire, publish, readFile } from "./downloads.js";
import { themeAround, watchTheme } from "./theme.js";

/** @import { Problem } from "./protocol" */
/** @typedef {{ home: URL, isRuntime: boolean, site: string, version: string }} Setup */

/** The same as in web/src/embed/options.rs. */
const DEFAULT_HEIGHT = 560;

const STYLE = `:host{display:block}:host([hidden]),[hidden]{display:none}iframe{display:block;width:100%;border:0}
[role=alert]{padding:4px 14px;border:1px solid #d5453c;border-left-width:4px;border-radius:6px;font:14px/1.45 system-ui,sans-serif;overflow-wrap:anywhere}
p,pre{margin:8px 0;white-space:pre-wrap}p:first-child{font-weight:600}pre{padding:4px 8px;background:#8882;font-size:13px}`;

/** @type {Setup} */
let setup;

/** @type {<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, properties?: object) => HTMLElementTagNameMap[Tag]} */
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

/**
 * The page of a frame for the runtime folder, which has no HTML file: package CDNs serve HTML as plain text.
 * @param {string} theme
 */
function runtimePage(theme) {
  const quote = (/** @type {string} */ text) => `"${text.replaceAll("&", "&amp;").replaceAll('"', "&quot;")}"`;
  const file = (/** @type {string} */ extension) => quote(`${setup.home}embed-frame.${extension}?${setup.version}`);
  return `<!doctype html><html lang="en" data-state="loading" data-link="embed" data-theme="${theme}" data-site=${quote(setup.site)}>
<title>Netsplit</title><link rel="stylesheet" href=${file("css")}>
<div id="app"></div><div id="shell"><progress aria-label="Loading the simulator"></progress></div><script src=${file("js")}></script>`;
}

class NetsplitLab extends HTMLElement {
  #frame = create("iframe");
  #alert = create("div");
  #probe = create("div");
  #connection = new AbortController();
  #frameLifetime = new AbortController();
  #isSeen = false;
  /** The frame's address without parameters; empty until the frame is loaded. */
  #page = "";
  /** False until the frame's script has started. A `link` to an older site never starts it. */
  #isListening = false;
  #theme = "";
  #title = "";
  #result = null;

  /** The `detail` of the latest `result` event. */
  get result() {
    return this.#result;
  }

  connectedCallback() {
    if (!this.shadowRoot) {
      const [root, sheet] = [this.attachShadow({ mode: "open" }), new CSSStyleSheet()];
      sheet.replaceSync(STYLE);
      root.adoptedStyleSheets = [sheet];
      root.append(this.#alert, this.#frame, this.#probe);
    }
    const { signal } = (this.#connection = new AbortController());
    const mutations = new MutationObserver((records) => this.#update(records.flatMap((record) => record.attributeName ?? [])));
    mutations.observe(this, { attributes: true, childList: true, characterData: true, subtree: true });
    const visibility = new IntersectionObserver((entries) => {
      this.#isSeen = entries[entries.length - 1].isIntersecting;
      if (!this.#page) this.#update();
    });
    visibility.observe(this);
    signal.addEventListener("abort", () => [mutations, visibility].forEach((observer) => observer.disconnect()));
    watchTheme(this.#probe, () => this.#isListening && themeAround(this.#probe) !== this.#theme && this.#update(), signal);
    addEventListener("message", (event) => event.source === this.#frame.contentWindow && this.#receive(event), { signal });
    this.#update();
  }

  disconnectedCallback() {
    this.#connection.abort();
    this.#isSeen = false;
    this.#replaceFrame("", {});
  }

  /** @param {string[]} assigned */
  #update(assigned = []) {
    this.#label();
    if (!this.#page) this.#frame.style.height = `${readHeight(this) ?? DEFAULT_HEIGHT}px`;
    const content = this.#read();
    if (!content || !(this.#page || this.#isSeen)) return;
    const { url, ...block } = content;
    const isOtherPage = this.#page !== url.origin + url.pathname;
    if (isOtherPage || (!this.#isListening && assigned.length > 0 && url.origin !== setup.home.origin)) return this.#load();
    if (!this.#isListening) return;
    const labOfPage = /\/labs\/([a-z0-9-]+)\/(index\.html)?$/.exec(url.pathname)?.[1];
    if (labOfPage && !url.hash && !url.searchParams.has("lab")) url.searchParams.set("lab", labOfPage);
    this.#theme = themeAround(this.#probe);
    const config = { ...block, query: url.search, fragment: url.hash, assigned, height: readHeight(this), theme: this.#theme };
    this.#frame.contentWindow?.postMessage({ netsplit: "config", config }, "*");
  }

  #read() {
    try {
      return readElement(this, setup.home);
    } catch {
      this.#showProblems([{ message: `link: expected a Netsplit link, found "${this.getAttribute("link")}"` }]);
    }
  }

  #label() {
    this.#frame.title = this.title || this.#title || "Netsplit lab";
  }

  #load() {
    const content = this.#read();
    if (!content) return;
    const { url, src, source } = content;
    // A fragment keeps the site from showing the picture of its default lab.
    if ((src ?? source) !== undefined) url.hash = "block";
    const theme = /^(light|dark)$/.exec(url.searchParams.get("theme") ?? "")?.[0] ?? themeAround(this.#probe);
    const page = setup.isRuntime ? { srcdoc: runtimePage(theme), onload: () => this.#checkScript() } : { src: url };
    // boot.js reads the name.
    this.#replaceFrame(url.origin + url.pathname, { ...page, name: `netsplit-lab:${theme}`, allow: "clipboard-write" });
  }

  #checkScript() {
    if (this.#frame.contentDocument?.documentElement.hasAttribute("data-hosted") !== false) return;
    this.#showProblems([{ message: `Could not load ${setup.home}embed-frame.js. Serve the whole runtime folder.` }]);
  }

  /**
   * Navigating the existing frame instead would add an entry to the browser's history.
   * @param {string} page
   * @param {object} properties
   */
  #replaceFrame(page, properties) {
    this.#frameLifetime.abort();
    this.#frameLifetime = new AbortController();
    const frame = create("iframe", { ...properties, title: this.#frame.title });
    frame.style.height = this.#frame.style.height;
    this.#frame.replaceWith(frame);
    this.#frame = frame;
    this.#page = page;
    this.#isListening = false;
    this.#showProblems([]);
  }

  /** @param {MessageEvent} event */
  async #receive({ data, origin }) {
    const frame = this.#frame;
    const reply = (/** @type {unknown} */ value) => frame.contentWindow?.postMessage({ netsplit: "reply", id: data.id, value }, "*");
    switch (data?.netsplit) {
      case "listening":
        this.#isListening = true;
        return this.#update();
      case "restart":
        return this.#load();
      case "acquire":
        return reply(await acquire(origin + data.name, this.#frameLifetime.signal));
      case "publish":
        return publish(origin + data.name, data.binary);
      case "read":
        // A `link` may point to any site, which must not read this page's files.
        return reply(this.hasAttribute("link") ? {} : await readFile(data.src, data.base));
      case "parsed":
        this.#title = data.title;
        this.#label();
        return this.#showProblems(data.errors ?? []);
      case "resize":
        if (data.height > 0 && (this.#isListening || !readHeight(this))) frame.style.height = `${Math.ceil(data.height)}px`;
        return;
      case "result":
        this.#result = data.result;
        this.dispatchEvent(new CustomEvent("result", { detail: data.result, bubbles: true, composed: true }));
    }
  }

  /**
   * Shows errors in place of the frame. The frame stays, because other frames may be waiting for its download.
   * @param {Problem[]} problems
   */
  #showProblems(problems) {
    this.#frame.hidden = problems.length > 0;
    if (problems.length === 0) return this.#alert.replaceChildren();
    const alert = create("div", { role: "alert" });
    alert.append(create("p", { textContent: "Netsplit cannot run this block" }));
    for (const { line, message, excerpt } of problems) {
      alert.append(create("p", { textContent: line ? `Line ${line}: ${message}` : message }));
      if (excerpt) alert.append(create("pre", { textContent: excerpt }));
    }
    this.#alert.replaceChildren(alert);
  }
}

/** @param {Setup} options */
export function defineElement(options) {
  setup = options;
  customElements.define("netsplit-lab", NetsplitLab);
}
