// <netsplit-poster> plays the still poster inside it. A poster that plays by itself restyles all of its shapes in every frame. This player
// touches only the shapes that change, which a gallery of several posters needs. picture/src/svg/animation.rs defines the format.

import { showPosterAs } from "./poster-fragment.js";

const FRAME_MS = 125;

/** The pause before the animation repeats, in frames. */
const PAUSE = 12;

const STYLE = ":host > svg { display: block; width: 100%; height: auto; aspect-ratio: 680 / 300; font: initial; contain: strict; will-change: transform } svg .p-film { animation: none }";

const DARK = "(prefers-color-scheme: dark)";
const [dark, reducedMotion] = [DARK, "(prefers-reduced-motion: reduce)"].map((query) => matchMedia(query));

/** @type {Set<Poster>} */
const inView = new Set();

let timer = 0;

// One timer for all posters, so that the browser paints once per frame.
const observer = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) inView[isIntersecting ? "add" : "delete"](/** @type {Poster} */ (target));
  clearInterval(timer);
  if (inView.size) timer = setInterval(() => document.hidden || reducedMotion.matches || inView.forEach((poster) => poster.advance()), FRAME_MS);
});

class Poster extends HTMLElement {
  /** @type {{ group: Element, gap: Text, from: number, to: number }[]} */
  #ranges = [];
  #frames = 0;
  #tick = 0;

  connectedCallback() {
    observer.observe(this);
    // The image may be added after its parent. It stays if the download fails.
    if (!this.shadowRoot) queueMicrotask(() => this.#load().catch(() => {}));
  }

  disconnectedCallback() {
    observer.unobserve(this);
    inView.delete(this);
    if (!inView.size) clearInterval(timer);
  }

  async #load() {
    const [image, { theme }] = [this.querySelector("img"), document.documentElement.dataset];
    if (!image) return;
    showPosterAs(image, { isDark: theme ? theme === "dark" : dark.matches, isStill: true });
    if (reducedMotion.matches) return;
    const file = await (await fetch(image.src)).text();
    if (!file.includes('class="p-film"')) return;
    // The page's Content Security Policy forbids inline styles.
    const style = /<style>(.*?)<\/style>/s.exec(file)?.[1] ?? "";
    const innerHTML = file.replace(/<style>.*?<\/style>/gs, "").replace(/<g style="--a:(\d+);--b:(\d+)"[^>]*>/g, '<g data-frames="$1 $2">');
    const sheet = new CSSStyleSheet();
    sheet.replaceSync((theme ? style.replace(DARK, theme === "dark" ? "screen" : "not all") : style) + STYLE);
    const root = Object.assign(this.attachShadow({ mode: "open" }), { innerHTML, adoptedStyleSheets: [sheet] });
    this.ariaHidden = "true";
    for (const group of root.querySelectorAll("[data-frames]")) {
      const [from, to] = String(group.getAttribute("data-frames")).split(" ").map(Number);
      this.#ranges.push({ group, gap: new Text(), from, to });
      this.#frames = Math.max(this.#frames, to);
    }
    this.advance();
  }

  advance() {
    if (!this.#frames) return;
    const frame = Math.min(this.#tick++ % (this.#frames + PAUSE), this.#frames - 1);
    for (const { group, gap, from, to } of this.#ranges) {
      // A group with `display: none` would still be laid out.
      const [shown, hidden] = from <= frame && frame < to ? [group, gap] : [gap, group];
      if (!shown.parentNode) hidden.replaceWith(shown);
    }
  }
}

customElements.define("netsplit-poster", Poster);
