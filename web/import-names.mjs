// wasm-bindgen ends the name of each import with a hash, which gzip cannot compress.

import { readFileSync, writeFileSync } from "node:fs";

const HASHED_NAME = /(__wbg_\w+?_)[0-9a-f]{16}/g;

/**
 * Replaces each hash by a counter of the same length, so the binary's offsets stay valid.
 * @param {string[]} files A binary and its glue script.
 */
export function numberImports(files) {
  /** @type {Map<string, string[]>} */
  const namesByPrefix = new Map();
  /** @type {(name: string, prefix: string) => string} */
  const rename = (name, prefix) => {
    const names = namesByPrefix.get(prefix) ?? [];
    if (!names.includes(name)) names.push(name);
    namesByPrefix.set(prefix, names);
    return prefix + String(names.indexOf(name)).padStart(name.length - prefix.length, "0");
  };
  for (const file of files) writeFileSync(file, readFileSync(file, "latin1").replaceAll(HASHED_NAME, rename), "latin1");
}
