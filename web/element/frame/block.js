// Turns a block into a link. The parser is in the engine's binary; this module fetches the files that it needs.

import { home } from "./binaries.js";
import { request } from "./parent.js";

/** @import { Block, Build, Config } from "../protocol" */

const MAX_EXCERPT = 200;

/** @param {string} name */
async function labFile(name) {
  const response = await fetch(`${home}labs/${encodeURIComponent(name)}`);
  if (!response.ok) throw new Error(`Could not download ${response.url}: expected status 200, found ${response.status}.`);
  return response.text();
}

/**
 * @param {Build} build
 * @param {string} text
 * @param {string | undefined} base The address of the block's own file.
 * @param {number | undefined} version The element's attribute `e`.
 * @returns {Promise<Block>}
 */
async function parse({ engine: { resolveBlock }, labs }, text, base, version) {
  /** @type {(sources?: string[], labIds?: string[]) => any} */
  const resolve = (sources, labIds) => JSON.parse(resolveBlock(text, version, sources, labIds));
  const { needs, ...block } = resolve();
  if (!needs) return block;
  if ("lab" in needs) return labs.includes(needs.lab) ? resolve(await Promise.all([`${needs.lab}.json`, ...needs.revisions].map(labFile))) : resolve([], labs);
  const { text: source, failure } = await request("read", { src: needs.src, base });
  const resolved = resolve(source === undefined ? [] : [source], []);
  if (failure) resolved.errors[0].message += `: ${failure}`;
  return resolved;
}

/**
 * The element's attribute `e`. The block's link reports a value that is no version.
 * @param {Config} config
 */
export function pinnedEngine({ query }) {
  const value = new URLSearchParams(query).get("e") ?? "";
  return /^\d{1,9}$/.test(value) ? Number(value) : undefined;
}

/**
 * @param {Build} build
 * @param {Config} config
 * @returns {Promise<Block>}
 */
export async function readBlock(build, config) {
  const { source, src } = config;
  if ((source ?? src) === undefined) return {};
  if (source !== undefined && src !== undefined) return { errors: [{ message: "Expected either the attribute src or source, found both." }] };
  const { text, url, failure } = source === undefined ? await request("read", { src }) : { text: source };
  if (text === undefined) return { errors: [{ message: `Could not load ${src}: ${failure}.` }] };
  const block = await parse(build, text, url, pinnedEngine(config));
  const lines = text.split("\n");
  for (const error of block.errors ?? []) {
    error.excerpt = lines[(error.line ?? 0) - 1]?.trim().slice(0, MAX_EXCERPT);
    if (src) error.message += ` (in ${src})`;
  }
  return block;
}
