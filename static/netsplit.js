// Netsplit for other pages and for workers: import { run, diagnose, parse, References } from ".../netsplit.js". netsplit.d.ts has the types.
// publish.mjs writes the name of the program, which changes with each build.
// Every file is loaded by a call of `fetch` in this module: the npm package replaces that name in Node.
import load, { References, blockAddress, needsReader, parse as read, resolveRun, run as start } from "./PROGRAM.js";

/** Every lab and lab revision. With these loaded at import, `run` and `parse` need no I/O. */
async function loadLabs() {
  const address = new URL("./labs.json", import.meta.url);
  const response = await fetch(address);
  if (!response.ok) throw new Error(`Netsplit could not load ${address}: expected status 200, found ${response.status}`);
  const { labs, revisions } = await response.json();
  return [new Map(labs), new Map(revisions)];
}

const [[labs, revisions]] = await Promise.all([loadLabs(), load({ module_or_path: fetch(new URL("./PROGRAM_bg.wasm", import.meta.url)) })]);

/**
 * Computes a result synchronously and returns a promise of it that also has its fields, so `await` is optional.
 * The fields are enumerable, for `JSON.stringify` and spread; none may hide a promise method. An error becomes a rejection.
 * @template {object} T
 * @param {() => T} compute
 */
function promiseWithFields(compute) {
  try {
    const result = compute();
    const fields = Object.entries(result).filter(([name]) => !(name in Promise.prototype));
    return Object.assign(Promise.resolve(result), Object.fromEntries(fields));
  } catch (error) {
    return Promise.reject(error);
  }
}

let loadingTools;

/** The tools binary, which loads on first use. */
async function loadTools() {
  const tools = await import("./TOOLS.js");
  loadingTools ??= tools.default({ module_or_path: fetch(new URL("./TOOLS_bg.wasm", import.meta.url)) }).catch((error) => {
    loadingTools = undefined;
    throw error;
  });
  await loadingTools;
  return tools;
}

/**
 * The JSON or the link that a text holds, and notes on the parts that were left out.
 * @param {string} text
 * @returns {Promise<[string, string[]]>}
 */
async function readText(text) {
  const { json, link, block, problem, leftOut } = JSON.parse((await loadTools()).readInput(new TextEncoder().encode(text)));
  if (problem) throw Object.assign(new Error(problem), { name: "ScenarioError", issues: [{ path: "", problem }] });
  return [json ?? link ?? blockAddress(block, labs, revisions), leftOut];
}

export const run = (scenario, options) => {
  const summary = (source) => start(source, options, labs, revisions);
  if (typeof scenario !== "string" || !needsReader(scenario)) return promiseWithFields(() => summary(scenario));
  return readText(scenario).then(([source, leftOut]) => {
    const result = summary(source);
    result.notices.unshift(...leftOut);
    return result;
  });
};
/** @type {typeof import("./netsplit").diagnose} */
export const diagnose = async (scenario, options) => {
  const [source, leftOut] = typeof scenario === "string" && needsReader(scenario) ? await readText(scenario) : [scenario, []];
  for (const note of leftOut) console.warn(note);
  const resolved = resolveRun(source, options, labs, revisions);
  return JSON.parse((await loadTools()).diagnose(...resolved));
};
export const parse = (link) => promiseWithFields(() => read(link, labs, revisions));
export { References };
