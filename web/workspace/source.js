// The text of a design, from the tools binary.

/** @import { Content } from "./versions.js" */

/**
 * @typedef {object} Tools
 * @property {(bytes: Uint8Array) => string} convertScenario
 * @property {(text: string, scenario: string) => string} updateSource
 * @property {(text: string) => string | undefined} fencedScenario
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
