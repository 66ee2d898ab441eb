// The file name of a block's poster. core/formats/src/block/poster.rs computes the same name.

import { significantLines } from "./peek.js";

/**
 * FNV-1a of a text without the white space that site generators change.
 * @param {string} text
 */
export function hash(text) {
  const bytes = new TextEncoder().encode(significantLines(text).map((line) => `${line}\n`).join(""));
  const sum = bytes.reduce((own, byte) => BigInt.asUintN(64, (own ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n);
  return sum.toString(16).padStart(16, "0");
}

/**
 * @param {string} engine
 * @param {string} block
 * @param {string} sourceHash The hash of the block's lab or `src` file, or of an empty text.
 */
export const posterName = (engine, block, sourceHash) => hash(engine + hash(block) + sourceHash);
