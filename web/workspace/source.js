// The text of a design, from the tools binary.

/** @import { Content } from "./versions.js" */

/**
 * What the reader has found in an input. It has `json`, `link`, `block` or `problem`.
 * @typedef {object} Reading
 * @property {string} [text] The scenario, without the prose around it.
 * @property {string} [json] That scenario as JSON.
 * @property {string} [link]
 * @property {string} [block] The text of a Markdown block.
 * @property {string} [problem]
 * @property {string} [diagram] The language, if the input is another tool's diagram.
 * @property {string[]} leftOut Sentences about the parts that were not read.
 */

/**
 * @typedef {object} Tools
 * @property {(bytes: Uint8Array) => string} convertScenario
 * @property {(text: string, scenario: string) => string} updateSource
 * @property {(bytes: Uint8Array) => string} readInput
 * @property {(scenario: string) => string} printSource
 * @property {(text: string, paths: string) => string} locateIssues
 * @property {(document: string, path: string) => string} describePath
 */

/** @returns {Promise<Tools>} */
export async function loadTools() {
  // With this script's query, it is the module that the page imports.
  const products = await import(new URL(`./products.js${new URL(import.meta.url).search}`, import.meta.url).href);
  await products.loadTools();
  return products.tools;
}

/** @type {(content: Content, tools: Tools) => string} */
export const textOf = ({ scenario, text, draft }, tools) => draft ?? (text === null ? tools.printSource(scenario) : tools.updateSource(text, scenario));

/** @type {(text: string, tools: Tools) => Reading} */
export const readInput = (text, tools) => JSON.parse(tools.readInput(new TextEncoder().encode(text)));

/** @param {string} text */
export const isJson = (text) => /^\s*(\/[/*]|\{\s*["/}])/.test(text);

/**
 * Saves a design as a file in the user's format. If the text cannot be patched, as when offline, it saves the text and the JSON.
 * @param {Content} content
 */
export async function download(content) {
  const { title, scenario, text, draft } = content;
  const unpatched = () => [...(text === null ? [] : [text]), JSON.stringify(JSON.parse(scenario), null, 2)];
  const files = draft !== null ? [draft] : await loadTools().then((tools) => [textOf(content, tools)]).catch(unpatched);
  const stem = title.match(/[\p{L}\p{N}]+/gu)?.join("-").toLowerCase().slice(0, 60) ?? "design";
  for (const file of files) {
    const href = URL.createObjectURL(new Blob([file], { type: "application/octet-stream" }));
    Object.assign(document.createElement("a"), { href, download: `${stem}.${isJson(file) ? "json" : "yaml"}` }).click();
    URL.revokeObjectURL(href);
  }
}
