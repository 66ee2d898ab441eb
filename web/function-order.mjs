// Orders the functions of a WebAssembly binary so that similar code falls within gzip's 32 KB window.
// This script only chooses the order; wasm-opt applies it.

import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import path from "node:path";
import { withoutLocals } from "./local-numbering.mjs";
import { FEATURES, functionBodies, leb128, sized, vector } from "./wasm.mjs";

/** Bytes of placed functions that the next one is compared with. */
const WINDOW = 26_000;

/** An n-gram in more functions than this is always within the window. */
const MAX_FREQUENCY = 600;

/** @typedef {{ functions: number[], inWindow: number }} NGram */

/**
 * For each function, its 6-byte n-grams, identified by hash.
 * @param {Buffer[]} bodies
 */
function nGrams(bodies) {
  /** @type {Map<number, NGram>} */
  const known = new Map();
  return bodies.map((body, index) => {
    const grams = [];
    for (let at = 0; at + 6 <= body.length; at++) {
      const hash = Math.imul(Math.imul(body.readInt32LE(at), 0x9e3779b1) ^ body.readInt32LE(at + 2), 0x85ebca6b) >>> 2;
      const gram = known.get(hash) ?? { functions: [], inWindow: 0 };
      if (gram.functions.at(-1) === index) continue;
      known.set(hash, gram);
      gram.functions.push(index);
      grams.push(gram);
    }
    return grams;
  });
}

/**
 * Greedily places the function that shares the most rare n-grams with the window, for its size.
 * @param {Buffer[]} bodies
 */
function similarityOrder(bodies) {
  const grams = nGrams(bodies);
  const weights = grams.map(({ length }) => (length + 4) ** -0.85);
  const scores = new Float64Array(bodies.length);
  let bytes = 0;
  /** @type {(index: number, sign: 1 | -1) => void} */
  const updateWindow = (index, sign) => {
    bytes += sign * bodies[index].length;
    for (const gram of grams[index]) {
      gram.inWindow += sign;
      if (gram.functions.length > MAX_FREQUENCY || gram.inWindow !== Math.max(sign, 0)) continue;
      const rarity = sign / gram.functions.length ** 0.15;
      for (const other of gram.functions) scores[other] += rarity * weights[other];
    }
  };
  const order = [];
  for (let oldest = 0; order.length < bodies.length; ) {
    let best = 0;
    for (let index = 1; index < scores.length; index++) if (scores[index] > scores[best]) best = index;
    scores[best] = -Infinity;
    order.push(best);
    updateWindow(best, 1);
    while (bytes > WINDOW && oldest < order.length - 1) updateWindow(order[oldest++], -1);
  }
  return order;
}

/**
 * A name section that names each function after its position in the order.
 * @param {number[]} order
 * @param {number} imports The number of imported functions, whose indices come first.
 */
function nameSection(order, imports) {
  const names = order.map(() => "");
  order.forEach((index, position) => (names[index] = `f${String(position).padStart(7, "0")}`));
  const entries = names.map((name, index) => Buffer.from([...leb128(imports + index), ...sized(Buffer.from(name))]));
  return Buffer.concat([Buffer.of(0), sized(sized(Buffer.from("name")), Buffer.of(1), sized(vector(entries)))]);
}

/**
 * Rewrites a binary that has no name section.
 * @param {string} file
 */
export function reorderFunctions(file) {
  const binary = readFileSync(file);
  const imports = WebAssembly.Module.imports(new WebAssembly.Module(binary)).filter(({ kind }) => kind === "function");
  // The locals are renumbered afterwards, to match their new neighbours.
  const code = withoutLocals(binary);
  const bodies = functionBodies(binary).map(({ start, end }) => code.subarray(start, end));
  appendFileSync(file, nameSection(similarityOrder(bodies), imports.length));
  const features = FEATURES.map((name) => `--enable-${name}`);
  // The Stack IR flags keep the instruction sequences that the first pass chose.
  const passes = ["--reorder-functions-by-name", "--generate-stack-ir", "--optimize-stack-ir", "--shrink-level=2"];
  const { dir: cwd, base } = path.parse(file);
  // On Windows, npm installs wasm-opt as a batch file.
  execFileSync("wasm-opt", [base, ...passes, ...features, "-o", base], { cwd, shell: process.platform === "win32" });
}
