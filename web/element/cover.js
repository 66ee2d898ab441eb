// What an element shows in place of its frame until the engine has drawn: the title, the statement, the poster, and the progress in words.

import { showPosterAs } from "../../static/poster-fragment.js";

export const COVER_STYLE = `.cover{position:absolute;inset:0;display:flex;flex-direction:column;gap:6px;padding:8px 14px;box-sizing:border-box;overflow:hidden;
border:1px solid light-dark(#dcd8cf,#333b46);background:light-dark(#fffffe,#161a20);color:light-dark(#1b1f26,#e9ebee);font:13px/18px system-ui,sans-serif;text-align:left}
.cover>b{font-size:15px;font-weight:620}.cover>p{margin:0;font-size:14px}.cover>p:empty{display:none}.cover>div{flex:1;min-height:0;margin-inline:-10px}
.cover img{display:block;width:100%;height:100%;object-fit:contain;object-position:top}.cover>span{text-align:center;color:light-dark(#4b535f,#b1b9c4)}
.cover:not(:has(img))>div{flex:.8}.cover:not(:has(img))>span{flex:1;font-size:15px}.cover>i{display:none}
.cover.final{position:static;margin-bottom:6px}.cover.final>span{display:none}.cover.final img{height:auto;max-height:580px}
@media print{.cover:not([hidden]){position:static;color-scheme:light!important;break-inside:avoid}.cover:not([hidden])~iframe,.cover>span{display:none}
.cover img{height:auto;max-height:200mm;object-fit:contain}.cover>div{flex:none}.cover>i{display:block}}`;

/** The progress of the download that all elements share. */
let status = "Loading the simulator\u2026";

/** @type {Set<Cover>} */
const waiting = new Set();

/** @param {number} ratio */
export function showProgress(ratio) {
  status = ratio < 1 ? `Loading the simulator: ${Math.floor(100 * ratio)} %` : "Starting the simulation\u2026";
  for (const cover of waiting) cover.showStatus();
}

export class Cover {
  element = Object.assign(document.createElement("div"), { className: "cover" });
  #title = document.createElement("b");
  #statement = document.createElement("p");
  #picture = document.createElement("div");
  #status = document.createElement("span");

  constructor() {
    const note = Object.assign(document.createElement("i"), { textContent: "This figure is interactive in the online version." });
    this.element.append(this.#title, this.#statement, this.#picture, this.#status, note);
    this.showStatus();
  }

  showStatus() {
    this.#status.textContent = status;
  }

  /** @param {string} theme */
  setTheme(theme) {
    this.element.style.colorScheme = theme;
    this.showFor("screen");
  }

  /** @param {"screen" | "print"} medium */
  showFor(medium) {
    const isDark = medium === "screen" && this.element.style.colorScheme === "dark";
    const isStill = medium === "print" || matchMedia("(prefers-reduced-motion: reduce)").matches;
    for (const image of this.#picture.querySelectorAll("source, img")) showPosterAs(image, { isDark, isStill });
  }

  /** @param {boolean} isShown */
  toggle(isShown) {
    this.element.hidden = !isShown;
    if (isShown) waiting.add(this);
    else waiting.delete(this);
    this.showStatus();
  }

  /**
   * @param {string} title
   * @param {HTMLElement} [poster]
   * @param {string} [statement]
   */
  fill(title, poster, statement = "") {
    this.#statement.textContent = statement;
    this.#title.textContent = title;
    this.#picture.replaceChildren(poster ?? "");
    const image = this.#picture.querySelector("img");
    if (!image) return;
    this.showFor("screen");
    // Print needs the posters that are far from the viewport too.
    image.loading = "eager";
    image.alt ||= "A preview of the simulation";
    image.onerror = () => poster?.remove();
  }
}
