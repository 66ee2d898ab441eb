// Reads a few keys of a block before the engine is there. A wrong guess costs a poster, a reserved height or a printed step, never a result.

/** @import { Layout } from "./protocol" */

/**
 * The lines of a text without blank ones and without their common indentation.
 * @param {string} text
 */
export function significantLines(text) {
  const lines = text.split(/\r?\n/).map((line) => line.replace(/[ \t]+$/, "")).filter(Boolean);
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
 * @returns {{ keys: string[], lab?: string, e?: string, src?: string, title?: string, steps?: string, poster?: string, layout: Layout }}
 */
export function peek(text) {
  const all = topLevel(text);
  const number = (/** @type {string} */ key) => Number(all[key]) || undefined;
  const layout = { height: number("height"), phoneHeight: number("phone_height"), maxHeight: number("max_height"), designs: number("compare"), hide: all.hide?.match(/[a-z]+/g)?.filter((part) => part !== "sentence" || !all.caption) ?? [], view: all.view, hasStep: /\bin-step\b/.test(all.screen ?? "") };
  return { keys: Object.keys(all), lab: all.lab, e: all.e, src: all.src, title: all.title, steps: all.steps, poster: all.poster, layout };
}

/** A step's text in a YAML flow map. */
const FLOW_TEXT = /[{,]\s*"?(?:text|says)"?:\s*("(?:\\.|[^"\\])*"|'(?:''|[^'])*'|[^,}]*)/g;

/**
 * The value of a YAML scalar, on one line.
 * @param {string} source
 */
function scalar(source) {
  const [, double, single, folded, plain] = /^\s*(?:"((?:\\.|[^"\\])*)"|'((?:''|[^'])*)'|[>|][^\n]*(.*)|(.*))/s.exec(source) ?? [];
  const unescaped = double?.replace(/\\(u[\da-f]{4}|.)/gi, (_, code) => (code.length > 1 ? String.fromCharCode(parseInt(code.slice(1), 16)) : code.replace(/[nt]/, " ")));
  return (unescaped ?? single?.replaceAll("''", "'") ?? folded ?? plain.replace(/\s#.*/g, "")).replace(/\s+/g, " ").trim();
}

/**
 * The source of the value of a top-level key in YAML.
 * @type {(text: string, key: string) => string}
 */
const valueOf = (text, key) => new RegExp(`^(?:${key}):(.*(?:\\n[\\s#-].*)*)`, "m").exec(significantLines(text).join("\n"))?.[1] ?? "";

/**
 * The texts of the list of steps at a path.
 * @param {string} text
 * @param {string[]} path
 * @returns {string[]}
 */
export function stepTexts(text, path) {
  try {
    /** @type {{ text?: string, says?: string }[]} */
    const steps = path.reduce((parent, key) => parent[key], JSON.parse(text));
    return steps.map((step) => String(step.text ?? step.says ?? ""));
  } catch {
    const items = significantLines(path.reduce(valueOf, text).replace(/^ *#.*/gm, "")).join("\n").split(/^-/m);
    const sources = items.flatMap((item) => (/^\s*[[{]/.test(item) ? [...item.matchAll(FLOW_TEXT)].map((match) => match[1]) : valueOf(` ${item}`, "text|says")));
    return sources.map(scalar).filter(Boolean);
  }
}
