// <netsplit-lab>: a frame that starts when it is seen. Only the shadow root is ever changed, so React can hydrate the element.

import { readElement, readLayout } from "./attributes.js";
import { COVER_STYLE, Cover, showProgress } from "./cover.js";
import { acquire, publish, readFile } from "./downloads.js";
import { reservedHeight } from "./layout.js";
import { peek } from "./peek.js";
import { policyAdvice } from "./policy.js";
import { authorsPicture, preview } from "./poster.js";
import { themeAround, watchTheme } from "./theme.js";

/** @import { Layout, Problem, Setup } from "./protocol" */

/** Milliseconds after which a loaded frame that says nothing is uncovered. It has its own error message, or belongs to an older site. */
const SILENCE = 5000;

/** A frame that is more than this far from the viewport releases its workers. */
const NEAR = "100%";

const STYLE = `:host{display:block;position:relative}:host([hidden]),[hidden]{display:none!important}iframe{display:block;width:100%;border:0;break-inside:avoid}
${COVER_STYLE}
ol{display:none}@media print{iframe{max-height:240mm}ol:not(:empty){display:block;margin:0;padding:8px 0 8px 32px;background:#fff;color:#1b1f26;font:13px/1.45 system-ui,sans-serif}}
[role=alert]{padding:4px 14px;border:1px solid #d5453c;border-left-width:4px;border-radius:6px;font:14px/1.45 system-ui,sans-serif;overflow-wrap:anywhere}
p,pre{margin:8px 0;white-space:pre-wrap}p:first-child{font-weight:600}pre{padding:4px 8px;background:#8882;font-size:13px}`;

/** @type {Setup} */
let setup;

/** @type {<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, properties?: object) => HTMLElementTagNameMap[Tag]} */
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

/**
 * A step's text without its Markdown.
 * @param {string} text
 */
const withoutMarks = (text) => text.replace(/\[([^\]]+)\]\((https?:\S+?)\)/g, "$1 ($2)").replace(/(`|\*\*?)(\S(?:.*?\S)??)\1/g, "$2");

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
  /** The texts of all steps, for print. */
  #steps = create("ol");
  #probe = create("div");
  #cover = new Cover();
  /** The content that the cover shows; empty if none. */
  #covered = "";
  /** @type {{ image?: string, key?: string }} The author's picture, and the content that it came with. */
  #authored = {};
  /** @type {Layout} The block's layout, as far as it is known. */
  #layout = {};
  /** The origin of the frame's first message. Later documents in the frame get no message. */
  #origin = "";
  #connection = new AbortController();
  #frameLifetime = new AbortController();
  #isSeen = false;
  #isFar = false;
  /** True once the frame has reported its height. */
  #hasOwnHeight = false;
  /** The frame's address without parameters; empty until the frame is loaded. */
  #page = "";
  /** False until the frame's script has started. A `link` to an older site never starts it. */
  #isListening = false;
  #hasEngineFailed = false;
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
      root.append(this.#cover.element, this.#alert, this.#frame, this.#steps, this.#probe);
    }
    const { signal } = (this.#connection = new AbortController());
    const mutations = new MutationObserver((records) => this.#update(records.flatMap((record) => record.attributeName ?? [])));
    mutations.observe(this, { attributes: true, childList: true, characterData: true, subtree: true });
    const visibility = new IntersectionObserver((entries) => {
      this.#isSeen = entries[entries.length - 1].isIntersecting;
      if (!this.#page) this.#update();
    });
    visibility.observe(this);
    const distance = new IntersectionObserver((entries) => this.#setFar(!entries[entries.length - 1].isIntersecting), { rootMargin: NEAR });
    distance.observe(this);
    const size = new ResizeObserver(() => requestAnimationFrame(() => this.#reserveHeight()));
    size.observe(this);
    this.#cover.toggle(true);
    signal.addEventListener("abort", () => [mutations, visibility, distance, size].forEach((observer) => observer.disconnect()));
    watchTheme(this.#probe, () => themeAround(this.#probe) !== this.#theme && this.#update(), signal);
    addEventListener("beforeprint", () => this.#cover.showFor("print"), { signal });
    addEventListener("afterprint", () => this.#cover.showFor("screen"), { signal });
    addEventListener("securitypolicyviolation", (event) => this.#checkViolation(event), { signal });
    addEventListener("message", (event) => event.source === this.#frame.contentWindow && this.#receive(event), { signal });
    this.#update();
  }

  disconnectedCallback() {
    this.#connection.abort();
    this.#isSeen = false;
    this.#replaceFrame("", {});
    this.#cover.toggle(false);
  }

  /** @param {boolean} isFar */
  #setFar(isFar) {
    this.#isFar = isFar;
    if (this.#isListening) this.#post(this.#frame, { netsplit: "distance", isFar });
  }

  /** @param {string[]} assigned */
  #update(assigned = []) {
    this.#label();
    const content = this.#read();
    if (!content) return;
    this.#theme = themeAround(this.#probe);
    this.#cover.setTheme(this.#shownTheme(content.url));
    this.#fillCover(content);
    if (!(this.#page || this.#isSeen)) return;
    const { url, ...block } = content;
    const isOtherPage = this.#page !== url.origin + url.pathname;
    if (isOtherPage || (!this.#isListening && assigned.length > 0 && url.origin !== setup.home.origin)) return this.#load();
    if (!this.#isListening) return;
    const labOfPage = /\/labs\/([a-z0-9-]+)\/(index\.html)?$/.exec(url.pathname)?.[1];
    if (labOfPage && !url.hash && !url.searchParams.has("lab")) url.searchParams.set("lab", labOfPage);
    const layout = { extraHeights: this.#layout.extraHeights, ...readLayout(this) };
    // The frame of an older site reads `height`.
    const config = { ...block, query: url.search, fragment: url.hash, assigned, layout, height: layout.height, theme: this.#theme };
    this.#post(this.#frame, { netsplit: "config", config });
  }

  /**
   * An opaque origin has no name.
   * @param {HTMLIFrameElement} frame
   * @param {object} message
   */
  #post(frame, message) {
    frame.contentWindow?.postMessage(message, /^(null|file:)/.test(this.#origin) ? "*" : this.#origin);
  }

  /** @param {URL} url */
  #shownTheme(url) {
    return /^(light|dark)$/.exec(url.searchParams.get("theme") ?? "")?.[0] ?? this.#theme;
  }

  /** @param {ReturnType<typeof readElement>} content */
  async #fillCover(content) {
    const image = this.querySelector("img")?.src;
    const key = JSON.stringify([content, image]);
    if (this.#authored.image !== image) this.#authored = { image, key };
    if (key === this.#covered || this.#cover.element.hidden) return this.#reserveHeight();
    this.#covered = key;
    const { searchParams } = content.url;
    const linked = { ...(searchParams.has("baseline") && { designs: 2 }), ...(searchParams.has("in-step") && { hasStep: true }) };
    this.#layout = { ...peek(content.source ?? "").layout, ...linked };
    this.#cover.fill("");
    this.#reserveHeight();
    const { title, layout, steps, poster, statement } = await preview(content, setup);
    if (key !== this.#covered) return;
    this.#layout = { ...layout, ...linked };
    this.#steps.replaceChildren(...steps.map((text) => create("li", { textContent: withoutMarks(text) })));
    const { hide } = { ...layout, ...readLayout(this) };
    const hasTitle = !hide?.includes("title");
    const picture = (key === this.#authored.key ? authorsPicture(this) : undefined) ?? poster;
    this.#cover.fill(hasTitle || !picture ? this.title || title || "Netsplit simulation" : "", picture, hide?.includes("sentence") ? "" : statement);
    this.#reserveHeight();
    // A frame that has its configuration already must keep that height too.
    if (this.#isListening && layout.extraHeights?.some(Boolean)) this.#update();
  }

  #reserveHeight() {
    if (this.#hasOwnHeight) return;
    const view = this.getAttribute("view") ?? this.#layout.view;
    this.#frame.style.height = `${reservedHeight({ ...this.#layout, view, ...readLayout(this) }, this.clientWidth)}px`;
  }

  #uncover() {
    if (this.#hasEngineFailed) return;
    this.#cover.toggle(false);
    this.#cover.fill("");
    this.#covered = "";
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
    this.#cover.toggle(true);
    this.#fillCover(content);
    const { src, source } = content;
    const url = new URL(content.url);
    // A fragment keeps the site from showing the picture of its default lab.
    if ((src ?? source) !== undefined) url.hash = "block";
    const theme = this.#shownTheme(url);
    const wait = (/** @type {Event} */ { target }) => setTimeout(() => target === this.#frame && !this.#isListening && this.#uncover(), SILENCE);
    const page = setup.isRuntime ? { srcdoc: runtimePage(theme), onload: () => this.#checkScript() } : { src: url, onload: wait };
    // boot.js reads the name.
    this.#replaceFrame(url.origin + url.pathname, { ...page, name: `netsplit-lab:${theme}`, allow: "clipboard-write" });
  }

  #checkScript() {
    if (this.#frame.contentDocument?.documentElement.hasAttribute("data-hosted") !== false) return;
    this.#showEngineFailure([{ message: `Could not load ${setup.home}embed-frame.js. Serve the whole runtime folder.` }]);
  }

  /** @param {SecurityPolicyViolationEvent} event */
  #checkViolation({ disposition, effectiveDirective, blockedURI }) {
    const isFrame = disposition === "enforce" && effectiveDirective === "frame-src" && blockedURI && this.#frame.src.startsWith(blockedURI);
    if (isFrame && !this.#origin) this.#showEngineFailure([{ message: `The browser refused to load ${this.#page} in a frame.` }]);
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
    this.#hasOwnHeight = false;
    this.#origin = "";
    this.#showProblems([]);
  }

  /** @param {MessageEvent} event */
  async #receive({ data, origin }) {
    const frame = this.#frame;
    if (origin !== (this.#origin ||= origin)) return;
    const reply = (/** @type {unknown} */ value) => frame === this.#frame && this.#post(frame, { netsplit: "reply", id: data.id, value });
    switch (data?.netsplit) {
      case "listening":
        this.#isListening = true;
        this.#setFar(this.#isFar);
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
        if (data.hasEngineFailed) return this.#showEngineFailure(data.errors);
        this.#title = data.title;
        this.#label();
        return this.#showProblems(data.errors ?? []);
      case "resize":
        if (!this.#isListening) this.#uncover();
        this.#hasOwnHeight = data.height > 0 && (this.#isListening || !readLayout(this).height);
        if (this.#hasOwnHeight) frame.style.height = `${Math.ceil(data.height)}px`;
        return;
      case "progress":
        return showProgress(data.ratio);
      case "drawn":
        return this.#uncover();
      case "key":
        // A frame without the focus has received no key.
        if (this.shadowRoot?.activeElement !== frame) return;
        return void this.dispatchEvent(new KeyboardEvent("keydown", { ...data.key, bubbles: true, composed: true, cancelable: true }));
      case "result":
        // The frame of an older site does not report that it has drawn, and its results have no `designs`.
        if (!data.result.designs) this.#uncover();
        this.#result = data.result;
        this.dispatchEvent(new CustomEvent("result", { detail: data.result, bubbles: true, composed: true }));
    }
  }

  /**
   * The block itself is not at fault, so its poster stays.
   * @param {Problem[]} problems
   */
  #showEngineFailure(problems) {
    // The page's policy does not apply inside a frame of the site.
    const advice = setup.isRuntime || !this.#isListening ? [policyAdvice(setup, this.#page)] : [];
    this.#showProblems([...problems, ...advice], true);
    this.#cover.toggle(true);
    const content = this.#read();
    if (content) this.#fillCover(content);
  }

  /**
   * Shows errors in place of the frame. The frame stays, because other frames may be waiting for its download.
   * @param {Problem[]} problems
   */
  #showProblems(problems, hasEngineFailed = false) {
    this.#hasEngineFailed = hasEngineFailed;
    this.#cover.element.classList.toggle("final", hasEngineFailed);
    this.#frame.hidden = problems.length > 0;
    if (problems.length === 0) return this.#alert.replaceChildren();
    this.#uncover();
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
