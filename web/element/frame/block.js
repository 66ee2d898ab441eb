// Turns a block into a link. The parser is in the engine's binary; this module fetches the files that it needs.

import { home } from "./binaries.js";
import { request } from "./parent.js";

/** @import { Block, Build, Config } from "../protocol" */

const MAX_EXCERPT = 200;

/** @param {string} name */
async function labFile(name) {
  const response = await fetch(`${home}labs/${encodeURIComponent(name)}.json`);
  if (!response.ok) throw new Error(`Could not download ${response.url}: expected status 200, found ${response.status}.`);
  return response.text();
}

/**
 * @param {Build} build
 * @param {string} text
 * @param {string} [base] The address of the block's own file.
 * @returns {Promise<Block>}
 */
async function parse({ engine: { resolveBlock }, labs }, text, base) {
  const { needs, ...block } = JSON.parse(resolveBlock(text));
  if (!needs) return block;
  if ("lab" in needs) return JSON.parse(labs.includes(needs.lab) ? resolveBlock(text, await labFile(needs.lab)) : resolveBlock(text, undefined, labs));
  const { text: source, failure } = await request("read", { src: needs.src, base });
  const resolved = JSON.parse(resolveBlock(text, source, []));
  if (failure) resolved.errors[0].message += `: ${failure}`;
  return resolved;
}

/**
 * @param {Build} build
 * @param {Config} config
 * @returns {Promise<Block>}
 */
export async function readBlock(build, { source, src }) {
  if ((source ?? src) === undefined) return {};
  if (source !== undefined && src !== undefined) return { errors: [{ message: "Expected either the attribute src or source, found both." }] };
  const { text, url, failure } = source === undefined ? await request("read", { src }) : { text: source };
  if (text === undefined) return { errors: [{ message: `Could not load ${src}: ${failure}.` }] };
  const block = await parse(build, text, url);
  const lines = text.split("\n");
  for (const error of block.errors ?? []) {
    error.excerpt = lines[(error.line ?? 0) - 1]?.trim().slice(0, MAX_EXCERPT);
    if (src) error.message += ` (in ${src})`;
  }
  return block;
}
