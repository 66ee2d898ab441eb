// <netsplit-posters>: the posters of a gallery take turns to move, because a browser redraws a moving SVG image in every frame.

import { showPosterAs } from "./poster-fragment.js";

/** The length of a poster's animation in milliseconds. */
const TURN = 7500;

const [dark, reducedMotion] = ["(prefers-color-scheme: dark)", "(prefers-reduced-motion: reduce)"].map((query) => matchMedia(query));

/** @param {Element} image */
function isInView(image) {
  const { top, height } = image.getBoundingClientRect();
  return top + height / 2 > 0 && top + height / 2 < innerHeight;
}

class Posters extends HTMLElement {
  #timer = 0;
  #playing = -1;

  constructor() {
    super();
    for (const type of ["pointerover", "focusin"]) this.addEventListener(type, () => this.#pointedAt() && this.#nextTurn());
  }

  connectedCallback() {
    // The children follow.
    this.#timer = setTimeout(() => this.#nextTurn());
  }

  disconnectedCallback() {
    clearTimeout(this.#timer);
  }

  #pointedAt() {
    return this.querySelector("a:is(:hover, :focus-visible) img");
  }

  #nextTurn() {
    const images = [...this.querySelectorAll("img")];
    const next = this.#pointedAt() ?? [...images.slice(this.#playing + 1), ...images].find(isInView);
    this.#playing = images.findIndex((image) => image === next);
    const { theme } = document.documentElement.dataset;
    for (const image of images) showPosterAs(image, { isDark: theme ? theme === "dark" : dark.matches, isStill: image !== next || reducedMotion.matches });
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#nextTurn(), TURN);
  }
}

customElements.define("netsplit-posters", Posters);
