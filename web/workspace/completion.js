// Completion and hover help. The editor's error-tolerant parser finds the path at the cursor, and the core's declarations describe it.

import { autocompletion } from "@codemirror/autocomplete";
import { yamlLanguage } from "@codemirror/lang-yaml";
import { hoverTooltip } from "@codemirror/view";
import { element } from "../../static/import-form.js";
import { isJson } from "./source.js";

/** @import { SyntaxNode } from "@lezer/common" */
/** @import { CompletionContext } from "@codemirror/autocomplete" */
/** @import { Tools } from "./source.js" */
/** @typedef {(string | number)[]} Path */
/** @typedef {{ label: string, detail?: string, help: string }} Choice */

/** Stands in for the word that is being typed. */
const PLACEHOLDER = "_";

const VALUE = /Mapping$|Sequence$|Literal$|^(Anchored|Tagged|Alias|Document)$/;

/** @param {SyntaxNode} node */
function valueIn(node) {
  let child = node.firstChild;
  while (child && !VALUE.test(child.name)) child = child.nextSibling;
  return child;
}

/**
 * Parses YAML or JSON as far as possible, and finds the key or scalar at an offset.
 * @param {string} source
 * @param {number} offset
 */
function parse(source, offset) {
  // JSON without its comments is YAML.
  const blank = (/** @type {string} */ token) => (token.startsWith('"') ? token : token.replace(/./g, " "));
  const text = isJson(source) ? source.replace(/"(?:[^"\\\n]|\\.)*"|\/\/.*|\/\*[^]*?\*\//g, blank) : source;
  /** @type {{ path: Path, isKey: boolean, from: number, to: number }[]} */
  const found = [];
  const scalar = (/** @type {SyntaxNode} */ { from, to }) => text.slice(from, to).replace(/^["']|["']$/g, "");
  /** @type {(node: SyntaxNode, path: Path, isKey: boolean) => void} */
  const visit = ({ from, to }, path, isKey) => {
    if (from <= offset && offset <= to) found.push({ path, isKey, from, to });
  };
  /** @type {(pair: SyntaxNode, path: Path) => [string, unknown][]} */
  const entry = (pair, path) => {
    const key = pair.getChild("Key");
    if (!key) return [];
    const name = scalar(key);
    visit(key, [...path, name], true);
    return name === PLACEHOLDER ? [] : [[name, read(valueIn(pair), [...path, name])]];
  };
  /** @type {(node: SyntaxNode | null, path: Path) => unknown} */
  const read = (node, path) => {
    if (!node) return null;
    if (node.name.endsWith("Mapping")) return Object.fromEntries(node.getChildren("Pair").flatMap((pair) => entry(pair, path)));
    if (node.name.endsWith("Sequence")) return node.getChildren("Item").map((item, index) => read(valueIn(item), [...path, index]));
    if (!node.name.endsWith("Literal")) return read(valueIn(node), path);
    visit(node, path, false);
    return scalar(node);
  };
  return { document: read(yamlLanguage.parser.parse(text).topNode, []), token: found.at(0) };
}

/** @type {(tools: Tools, document: unknown, path: Path) => { help: string, keys: Choice[], values: Choice[] }} */
const describe = (tools, document, path) => JSON.parse(tools.describePath(JSON.stringify(document), JSON.stringify(path)));

/**
 * @param {Tools} tools
 * @param {CompletionContext} context
 */
function complete(tools, context) {
  const { state, pos } = context;
  const [text, line] = [state.doc.toString(), state.doc.lineAt(pos)];
  const from = context.matchBefore(/\w[\w>-]*/)?.from ?? pos;
  if (from === pos && !context.explicit) return null;
  const isQuoted = text[from - 1] === '"';
  const start = from - Number(isQuoted);
  const [tail] = text.slice(pos, line.to).match(isQuoted ? /^[\w>-]*"?/ : /^[\w>-]*/) ?? [""];
  const hasColon = text[pos + tail.length] === ":";
  const startsLine = /^\s*(- +)*$/.test(text.slice(line.from, start));
  const filler = startsLine && !hasColon ? `${PLACEHOLDER}: 0${isJson(text) ? "," : ""}` : PLACEHOLDER;
  const { document, token } = parse(text.slice(0, start) + filler + text.slice(pos + tail.length), start);
  if (!token) return null;
  const path = token.isKey ? token.path.slice(0, -1) : token.path;
  const { keys, values } = describe(tools, document, path);
  /** @type {(choice: Choice, suffix: string) => import("@codemirror/autocomplete").Completion} */
  const option = ({ label, detail, help }, suffix) => {
    const needsQuotes = (isQuoted || isJson(text)) && !/^(true|false|[\d.]+)$/.test(label);
    const insert = (needsQuotes ? JSON.stringify(label) : label) + suffix;
    /** @param {import("@codemirror/view").EditorView} view */
    const apply = (view) => view.dispatch({ changes: { from: start, to: pos + tail.length, insert }, selection: { anchor: start + insert.length }, userEvent: "input.complete" });
    return { label, detail, info: help || undefined, apply };
  };
  // A list item that starts a line may be a key or a value.
  const takesValue = !token.isKey || typeof path.at(-1) === "number";
  const keyOptions = token.isKey ? keys.map((key) => option(key, hasColon ? "" : ": ")) : [];
  return { from, options: [...keyOptions, ...(takesValue ? values.map((value) => option(value, "")) : [])] };
}

/** @param {Tools} tools */
export const assistance = (tools) => [
  // No option is selected at first, so that Enter still starts a new line.
  autocompletion({ override: [(context) => complete(tools, context)], selectOnOpen: false, icons: false }),
  hoverTooltip((view, offset) => {
    const { document, token } = parse(view.state.doc.toString(), offset);
    const help = token && describe(tools, document, token.path).help;
    return help ? { pos: token.from, end: token.to, create: () => ({ dom: element("p", { className: "cm-help" }, help) }) } : null;
  }),
];
