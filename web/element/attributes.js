// Reads the element's attributes and content.

import { PARTS } from "./layout.js";

/** Attributes that are not link parameters. */
const OWN = /^(link|height|phone-height|max-height|title|class|id|style|slot|hidden|tabindex|lang|(data-|aria-|_).*)$/;

/** Tells a block from fallback text such as "Open the lab". */
const LOOKS_LIKE_BLOCK = /^\s*(\{|["']?[a-z_]+["']?\s*:)/m;

/** @param {HTMLElement} element */
function inlineText(element) {
  const holder = element.querySelector("script, pre");
  const text = (holder ?? element).textContent ?? "";
  const isBlock = holder || (!element.querySelector(":not(img, picture, source)") && LOOKS_LIKE_BLOCK.test(text));
  // Line 1 is the line after the opening tag.
  return isBlock ? text.replace(/^[ \t]*\n/, "") : undefined;
}

/**
 * @param {HTMLElement} element
 * @param {URL} home
 */
export function readElement(element, home) {
  const url = new URL((element.getAttribute("link") ?? "").replace(/^[^/?#]+=/, "?$&"), home);
  if (url.protocol !== home.protocol && !/^https?:$/.test(url.protocol)) throw new TypeError("unsupported protocol");
  const parameters = new Map([...element.attributes].filter(({ name }) => !OWN.test(name)).map(({ name, value }) => [name, value]));
  const take = (/** @type {string} */ name) => {
    const value = parameters.get(name);
    parameters.delete(name);
    return value;
  };
  // The scenario of a lab or a link may have controls named `src`, `source` or `steps`.
  const isLink = element.matches("[lab], [link]");
  const src = isLink ? undefined : take("src");
  const source = isLink ? undefined : (take("source") ?? (src === undefined ? inlineText(element) : undefined));
  const steps = /^(|true|false)$/.test(parameters.get("steps") ?? "absent") && take("steps") !== "false";
  if (hiddenParts(element)) take("hide");
  for (const [name, value] of parameters) url.searchParams.set(name, value);
  url.searchParams.set("embed", "1");
  return { url, src, source, steps, attributes: [...parameters.keys()], poster: element.dataset.poster };
}

/**
 * Any other value of `hide` belongs to a control of that name.
 * @param {HTMLElement} element
 */
function hiddenParts(element) {
  const parts = element.getAttribute("hide")?.split(/[\s,]+/).filter(Boolean);
  return parts?.every((part) => PARTS.includes(part)) ? parts.filter((part) => part !== "sentence" || !element.getAttribute("caption")) : undefined;
}

/**
 * Has only the attributes that are set, so that it can be spread over a block's layout.
 * @param {HTMLElement} element
 * @returns {import("./protocol").Layout}
 */
export function readLayout(element) {
  const pixels = (/** @type {string} */ name) => Math.max(0, parseFloat(element.getAttribute(name) ?? ""));
  const all = { height: pixels("height"), phoneHeight: pixels("phone-height"), maxHeight: pixels("max-height"), hide: hiddenParts(element) };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
}
