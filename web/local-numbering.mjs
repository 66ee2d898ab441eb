// Renumbers the locals of a WebAssembly binary so that its code repeats more often within gzip's 32 KB window.
// Only the declarations and indices of locals change, so an optimising engine sees the same data flow.

import { liveRanges } from "./live-ranges.mjs";
import { accessesLocal, encodeBody, functionBodies, instructions, leb128, withBodies } from "./wasm.mjs";

/**
 * @typedef {import("./live-ranges.mjs").LiveRange} LiveRange
 * @typedef {import("./wasm.mjs").Body} Body
 */

/** Bytes before a function that it is compared with. */
const WINDOW = 30_000;

const GRAM_LENGTHS = [5, 10];
const HASH_BITS = 22;

/** The number of locals that are tried for each live range. More take longer, and save nothing. */
const CANDIDATES = 14;

/**
 * With more locals than this, V8's baseline compiler clears them in memory at each call. If small functions could grow
 * past it, the binary would be 20 kB smaller, but 20 % slower until it is optimised.
 */
const FEW_LOCALS = 5;

/** The score of an n-gram, by its count in the window. The first match is worth the most. */
const SCORES = Float64Array.from({ length: 64 }, (_, count) => count && 1 + 0.1 * Math.log2(count));

/** Stands for an index that is not chosen yet. */
const UNASSIGNED = 255;

/**
 * A copy of the binary in which each local's index is masked.
 * @param {Buffer} binary
 */
export function withoutLocals(binary) {
  const masked = Buffer.from(binary);
  for (const body of functionBodies(binary)) {
    for (const { start } of instructions(binary, body).filter(accessesLocal)) masked[start + 1] = UNASSIGNED;
  }
  return masked;
}

/** Counts the n-grams in a sliding window over the code. It only guides the choice: an error here cannot break the program. */
class Window {
  counts = new Int32Array(1 << HASH_BITS);
  start = 0;
  end = 0;

  /** @param {Buffer} binary */
  constructor(binary) {
    const padded = Buffer.concat([withoutLocals(binary), Buffer.alloc(Math.max(...GRAM_LENGTHS))]);
    this.code = new DataView(padded.buffer, padded.byteOffset, padded.length);
  }

  /**
   * @param {number} start
   * @param {number} length At least 4.
   */
  hash(start, length) {
    let hash = length;
    for (let at = 0; at < length; at += 4) {
      const word = this.code.getInt32(start + Math.min(at, length - 4), true);
      hash = Math.imul((hash >>> 15) + (hash ^ word), 0x9e3779b1);
    }
    return hash >>> (32 - HASH_BITS);
  }

  /** @param {Body} body */
  slideTo({ start, end }) {
    for (; this.end < end; this.end++) for (const length of GRAM_LENGTHS) this.counts[this.hash(this.end, length)]++;
    for (; this.start < start - WINDOW; this.start++) for (const length of GRAM_LENGTHS) this.counts[this.hash(this.start, length)]--;
  }

  /**
   * Writes an index at a range's accesses. Adds `change` to the count of each n-gram that overlaps them, and returns their score.
   * @param {LiveRange} range
   * @param {number} index
   * @param {-1 | 0 | 1} change
   */
  write({ accesses }, index, change) {
    for (const { start } of accesses) this.code.setUint8(start + 1, index);
    let score = 0;
    for (const length of GRAM_LENGTHS) {
      let at = 0;
      for (const { start } of accesses) {
        for (at = Math.max(at, start + 2 - length); at <= start + 1; at++) {
          score += SCORES[Math.min((this.counts[this.hash(at, length)] += change), SCORES.length - 1)];
        }
      }
    }
    return score;
  }
}

/** Assigns the live ranges of one function to locals. */
class Allocator {
  /** @type {Map<LiveRange, number>} */
  indices = new Map();

  /** @param {Body} body */
  constructor({ parameters, locals }) {
    this.parameterCount = parameters.length;
    this.oldTypes = [...parameters, ...locals];
    /** @type {(number | undefined)[]} Leaving an index unused lets functions with different parameters share their numbering. */
    this.types = [...parameters];
    this.limit = locals.length > FEW_LOCALS ? Infinity : parameters.length + FEW_LOCALS;
  }

  /** @param {LiveRange} range */
  isArgument = ({ isInitial, local }) => isInitial && local < this.parameterCount;

  /**
   * Arguments go first, because they have no choice. Then come ranges with many accesses and few conflicts.
   * @param {LiveRange} range
   */
  priority = (range) => (this.isArgument(range) ? Number.MAX_VALUE : range.accesses.length / Math.sqrt(range.conflicts.size + 1));

  /**
   * The lowest indices that keep the function's meaning. They exceed the limit only if no other is free.
   * @param {LiveRange} range
   */
  candidates(range) {
    if (this.isArgument(range)) return [range.local];
    const type = this.oldTypes[range.local];
    const taken = new Set([...range.conflicts].map((other) => this.indices.get(other)));
    const free = [];
    // A parameter does not start at zero.
    for (let index = range.isInitial ? this.parameterCount : 0; free.length < CANDIDATES; index++) {
      if (index >= this.limit && free.length > 0) break;
      if (!taken.has(index) && (this.types[index] ?? type) === type) free.push(index);
    }
    return free;
  }

  /**
   * Chooses the candidate that repeats the most of the window. Declaring a local costs about one match.
   * @param {LiveRange} range
   * @param {Window} window
   */
  assign(range, window) {
    window.write(range, UNASSIGNED, -1);
    const candidates = this.candidates(range);
    const scores = candidates.map((index) => window.write(range, index, 0) - (this.types[index] ? 0 : 1));
    const best = candidates[scores.indexOf(Math.max(...scores))];
    window.write(range, best, 1);
    this.indices.set(range, best);
    this.types[best] = this.oldTypes[range.local];
  }

  /** The types to declare. An unused index joins the next local's run. */
  locals() {
    const types = Array.from(this.types).slice(this.parameterCount);
    return types.map((_, index) => Number(types.slice(index).find(Boolean)));
  }
}

/**
 * @param {Buffer} binary
 * @param {Body} body
 * @param {Window} window
 */
function renumberFunction(binary, body, window) {
  const code = instructions(binary, body);
  const allocator = new Allocator(body);
  const ranges = liveRanges(code).sort((one, other) => allocator.priority(other) - allocator.priority(one));
  window.slideTo(body);
  for (const range of ranges) allocator.assign(range, window);
  const indices = new Map([...allocator.indices].flatMap(([{ accesses }, index]) => accesses.map((access) => [access, index])));
  const bytes = [];
  for (const instruction of code) {
    const index = indices.get(instruction);
    if (index !== undefined) bytes.push(instruction.opcode, ...leb128(index));
    else for (let at = instruction.start; at < instruction.end; at++) bytes.push(binary[at]);
  }
  return encodeBody(allocator.locals(), Buffer.from(bytes));
}

/**
 * Returns an equivalent binary that compresses better.
 * @param {Buffer} binary
 */
export function renumberLocals(binary) {
  const window = new Window(binary);
  return withBodies(binary, functionBodies(binary).map((body) => renumberFunction(binary, body, window)));
}
