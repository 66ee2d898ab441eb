// Reads a few keys of a block before the engine is there. A wrong guess costs a poster or a reserved height, never a result.

/** @import { Layout } from "./protocol" */

/**
 * The lines of a text without blank ones and without their common indentation.
 * @param {string} text
 */
export function significantLines(text) {
  const lines = text.replace(/^\ufeff/, "").split(/\r?\n/).map((line) => line.replace(/[ \t]+$/, "")).filter(Boolean);
  const indentation = lines.reduce((least, line) => Math.min(least, line.search(/[^ \t]/)), Infinity);
  return lines.map((line) => line.slice(indentation));
}

/**
 * The top-level keys of a YAML map, each with the rest of its line and the lines below it.
 * @param {string} text
 */
function entries(text) {
  /** @type {Map<string, { value: string, below: string }>} */
  const all = new Map();
  let last = { value: "", below: "" };
  for (const line of significantLines(text)) {
    const [, key, value] = /^([^\s#-].*?):(?: +|$)(.*)/.exec(line) ?? [];
    if (key) all.set(key, (last = { value: value.replace(/^"(.*)"$|^'(.*)'$|(?:^| )#.*/, "$1$2").trim(), below: "" }));
    else last.below += `${line}\n`;
  }
  return all;
}

/**
 * @param {string} text
 * @returns {Record<string, string>} With the number of designs as `compare`.
 */
function topLevel(text) {
  try {
    const { compare, ...others } = JSON.parse(text);
    const texts = Object.entries(others).map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)]);
    return { ...Object.fromEntries(texts), ...(compare && { compare: Object.keys(compare).length }) };
  } catch {
    const read = [...entries(text)].map(([key, { value, below }]) => {
      if (key !== "compare") return [key, key === "hide" ? value + below : value];
      return [key, value ? (value + below).split(/\}\s*,/).length : entries(below).size];
    });
    return Object.fromEntries(read);
  }
}

/**
 * @param {string} text
 * @returns {{ keys: string[], lab?: string, src?: string, title?: string, layout: Layout }}
 */
export function peek(text) {
  const all = topLevel(text);
  const number = (/** @type {string} */ key) => Number(all[key]) || undefined;
  const layout = { height: number("height"), maxHeight: number("max_height"), designs: number("compare"), hide: all.hide?.match(/[a-z]+/g) ?? [], view: all.view };
  return { keys: Object.keys(all), lab: all.lab, src: all.src, title: all.title, layout };
}
