// Splits the locals of a WebAssembly function into live ranges, and finds which of them interfere, as a register allocator does.

import { OPCODE, accessesLocal } from "./wasm.mjs";

/** @typedef {import("./wasm.mjs").Instruction} Instruction */

/** The writes to a local, and the reads that they can reach. */
export class LiveRange {
  /** @type {Instruction[]} In the order of the code. */
  accesses = [];
  /** @type {Set<LiveRange>} The ranges that cannot share a local with this one. */
  conflicts = new Set();
  /** Whether it holds the local's initial value: an argument, or zero. */
  isInitial = false;
  /** @type {LiveRange} For union-find. */
  parent = this;

  /** @param {number} local */
  constructor(local) {
    this.local = local;
  }

  /** @returns {LiveRange} */
  root() {
    while (this.parent !== this.parent.parent) this.parent = this.parent.parent;
    return this.parent;
  }

  /** @param {Iterable<LiveRange>} others */
  conflictsWith(others) {
    for (const other of others) {
      this.conflicts.add(other);
      other.conflicts.add(this);
    }
  }
}

class BasicBlock {
  /** @type {{ instruction: Instruction, range: LiveRange }[]} */
  accesses = [];
  /** @type {Map<number, LiveRange>} The last write to each local. */
  written = new Map();
  /** @type {Map<number, LiveRange>} */
  liveIn = new Map();
  /** @type {Set<LiveRange>} */
  liveOut = new Set();

  /** @param {BasicBlock[]} predecessors */
  constructor(predecessors) {
    this.predecessors = predecessors;
  }

  /**
   * The range of a local's value after the accesses that were added so far.
   * @param {number} local
   */
  read(local) {
    const range = this.written.get(local) ?? this.liveIn.get(local) ?? new LiveRange(local);
    if (!this.written.has(local)) this.liveIn.set(local, range);
    return range;
  }

  /** @param {Instruction} instruction */
  add(instruction) {
    const [local] = instruction.immediates;
    if (instruction.opcode !== OPCODE.localGet) this.written.set(local, new LiveRange(local));
    this.accesses.push({ instruction, range: this.read(local) });
  }
}

/**
 * The control-flow graph, in the order of the code. The first block is the entry.
 * @param {Instruction[]} code
 */
function basicBlocks(code) {
  let current = new BasicBlock([]);
  const blocks = [current];
  /** @type {(predecessors: BasicBlock[]) => BasicBlock} */
  const begin = (predecessors) => (current = blocks[blocks.push(new BasicBlock(predecessors)) - 1]);
  /** @type {{ branches: BasicBlock[], isLoop?: boolean, condition?: BasicBlock[] }[]} An `if` has its `condition` until its `else`. */
  const labels = [{ branches: [] }];
  /** @type {(depth: number) => (typeof labels)[number]} */
  const label = (depth) => labels[labels.length - 1 - depth];
  for (const instruction of code) {
    const { opcode, immediates } = instruction;
    if (accessesLocal(instruction)) current.add(instruction);
    else if (opcode === OPCODE.block) labels.push({ branches: [] });
    else if (opcode === OPCODE.loop) labels.push({ branches: begin([current]).predecessors, isLoop: true });
    else if (opcode === OPCODE.if) {
      labels.push({ branches: [], condition: [current] });
      begin([current]);
    } else if (opcode === OPCODE.else) {
      label(0).branches.push(current);
      begin(label(0).condition?.splice(0) ?? []);
    } else if (opcode === OPCODE.end) {
      const { branches, isLoop, condition = [] } = label(0);
      if (!isLoop) begin([current, ...branches, ...condition]);
      labels.pop();
    } else if (opcode >= OPCODE.br && opcode <= OPCODE.brTable) {
      for (const depth of new Set(immediates)) label(depth).branches.push(current);
      begin(opcode === OPCODE.brIf ? [current] : []);
    } else if (opcode === OPCODE.return || opcode === OPCODE.unreachable) begin([]);
  }
  return blocks;
}

/**
 * Follows each read back to the writes that reach it, and merges their ranges.
 * @param {BasicBlock[]} blocks
 */
function propagateLiveness(blocks) {
  const pending = blocks.flatMap((block) => [...block.liveIn.values()].map((range) => ({ block, range })));
  for (const { block, range } of pending) {
    for (const predecessor of block.predecessors) {
      const isKnown = predecessor.written.has(range.local) || predecessor.liveIn.has(range.local);
      const source = predecessor.read(range.local);
      if (!isKnown) pending.push({ block: predecessor, range: source });
      predecessor.liveOut.add(source);
      source.root().parent = range.root();
    }
  }
}

/**
 * A write conflicts with every range that is live after it.
 * @param {BasicBlock} block
 */
function addConflicts({ accesses, liveOut }) {
  const live = new Set([...liveOut].map((range) => range.root()));
  for (const { instruction, range } of accesses.toReversed()) {
    if (instruction.opcode === OPCODE.localGet) live.add(range.root());
    else {
      live.delete(range.root());
      range.root().conflictsWith(live);
    }
  }
}

/** @param {Instruction[]} code */
export function liveRanges(code) {
  const blocks = basicBlocks(code);
  propagateLiveness(blocks);
  blocks.forEach(addConflicts);
  for (const range of blocks[0].liveIn.values()) range.root().isInitial = true;
  const accesses = blocks.flatMap((block) => block.accesses);
  for (const { instruction, range } of accesses) range.root().accesses.push(instruction);
  return [...new Set(accesses.map(({ range }) => range.root()))];
}
