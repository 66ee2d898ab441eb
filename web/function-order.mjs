// Orders the functions of a WebAssembly binary so that similar code falls within gzip's 32 KB window.
// This script names the functions of the binary in its argument, which has no name section; wasm-opt then sorts them by name.

import { appendFileSync, readFileSync } from "node:fs";

const CODE_SECTION = 10;

/** Bytes of placed functions that the next one is compared with. */
const WINDOW = 28_000;

/** An n-gram in more functions than this is always within the window. */
const MAX_FREQUENCY = 600;

/** @typedef {{ functions: number[], inWindow: number }} NGram */

/** @type {(gram: NGram) => number} */
const rarity = ({ functions }) => functions.length ** -0.15;

/** @param {Buffer} binary */
function functionBodies(binary) {
  let offset = 8;
  const number = () => {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = binary.readUInt8(offset++);
      value |= (byte & 127) << shift;
      if (byte < 128) return value;
    }
  };
  const block = () => {
    const length = number();
    return binary.subarray(offset, (offset += length));
  };
  while (number() !== CODE_SECTION) block();
  number();
  return Array.from({ length: number() }, block);
}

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
 * A score counts only the matches beyond those that a random window would have.
 * @param {Buffer[]} bodies
 */
function similarityOrder(bodies) {
  const grams = nGrams(bodies).map((all) => all.filter(({ functions }) => functions.length > 1 && functions.length <= MAX_FREQUENCY));
  const weights = grams.map(({ length }) => (length + 4) ** -0.85);
  const windowCount = bodies.reduce((sum, { length }) => sum + length, 0) / WINDOW;
  /** @type {(gram: NGram) => number} */
  const chance = ({ functions }) => 1 - Math.exp((1 - functions.length) / windowCount);
  const scores = Float64Array.from(grams, (own, index) => -weights[index] * own.reduce((sum, gram) => sum + chance(gram) * rarity(gram), 0));
  let bytes = 0;
  /** @type {(index: number, sign: 1 | -1) => void} */
  const updateWindow = (index, sign) => {
    bytes += sign * bodies[index].length;
    for (const gram of grams[index]) {
      gram.inWindow += sign;
      if (gram.inWindow !== Math.max(sign, 0)) continue;
      const change = sign * rarity(gram);
      for (const other of gram.functions) scores[other] += change * weights[other];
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
  /** @type {(value: number) => number[]} */
  const leb128 = (value) => (value < 128 ? [value] : [(value & 127) | 128, ...leb128(value >>> 7)]);
  /** @type {(bytes: number[] | Buffer) => number[]} */
  const sized = (bytes) => [...leb128(bytes.length), ...bytes];
  const names = order.map(() => "");
  order.forEach((index, position) => (names[index] = `f${String(position).padStart(7, "0")}`));
  const entries = names.flatMap((name, index) => [...leb128(imports + index), ...sized(Buffer.from(name))]);
  return Buffer.from([0, ...sized([...sized(Buffer.from("name")), 1, ...sized([...leb128(names.length), ...entries])])]);
}

const file = process.argv[2];
const binary = readFileSync(file);
const imports = WebAssembly.Module.imports(new WebAssembly.Module(binary)).filter(({ kind }) => kind === "function");
appendFileSync(file, nameSection(similarityOrder(functionBodies(binary)), imports.length));
