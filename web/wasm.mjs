// Reads and writes the functions of a WebAssembly binary.

const SECTION = { type: 1, function: 3, code: 10 };

export const OPCODE = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
};

/** The features that `readImmediates` supports. */
export const FEATURES = ["bulk-memory", "nontrapping-float-to-int", "sign-ext", "mutable-globals", "reference-types", "multivalue"];

/** The number of immediates of each instruction with the prefix 0xfc. */
const PREFIXED_IMMEDIATES = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1, 2, 1, 2, 1, 1, 1];

/**
 * @typedef {{ start: number, end: number }} Range Offsets into the binary.
 * @typedef {Range & { parameters: number[], locals: number[] }} Body A function's instructions, and the types of its variables.
 * @typedef {Range & { opcode: number, immediates: number[] }} Instruction
 */

class Reader {
  /**
   * @param {Buffer} binary
   * @param {number} offset
   */
  constructor(binary, offset) {
    this.binary = binary;
    this.offset = offset;
  }

  byte = () => this.binary.readUInt8(this.offset++);

  /** An unsigned LEB128 number. */
  number = () => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };

  /** @type {<T>(read: () => T, length?: number) => T[]} */
  list = (read, length = this.number()) => {
    const items = [];
    while (items.length < length) items.push(read());
    return items;
  };

  /** Skips a block that starts with its length, and returns the range of its content. */
  block = () => {
    const length = this.number();
    return { start: this.offset, end: (this.offset += length) };
  };
}

/**
 * A reader at the length of a section.
 * @param {Buffer} binary
 * @param {number} id
 */
function findSection(binary, id) {
  const reader = new Reader(binary, 8);
  while (reader.byte() !== id) reader.block();
  return reader;
}

/** @type {<T>(binary: Buffer, id: number, read: (reader: Reader, index: number) => T) => T[]} */
function readSection(binary, id, read) {
  const reader = new Reader(binary, findSection(binary, id).block().start);
  return Array.from({ length: reader.number() }, (_, index) => read(reader, index));
}

/**
 * @param {Buffer} binary
 * @returns {Body[]}
 */
export function functionBodies(binary) {
  const types = readSection(binary, SECTION.type, ({ byte, list }) => ({ form: byte(), parameters: list(byte), results: list(byte) }));
  const signatures = readSection(binary, SECTION.function, ({ number }) => types[number()]);
  return readSection(binary, SECTION.code, ({ block }, index) => {
    const { start, end } = block();
    const reader = new Reader(binary, start);
    const locals = reader.list(() => Array(reader.number()).fill(reader.byte())).flat();
    return { parameters: signatures[index].parameters, locals, start: reader.offset, end };
  });
}

/**
 * @param {Reader} reader
 * @param {number} opcode
 */
function readImmediates({ byte, number, list }, opcode) {
  /** @type {(first: number, last?: number) => boolean} */
  const is = (first, last = first) => opcode >= first && opcode <= last;
  if (is(0x20, 0x26) || is(0x3f, 0x42) || is(0x02, 0x04) || is(0x0c, 0x0d) || is(0x10) || is(0xd0) || is(0xd2)) return [number()];
  if (is(0x28, 0x3e) || is(0x11)) return [number(), number()];
  if (is(0x45, 0xc4) || is(0x00, 0x01) || is(0x05) || is(0x0b) || is(0x0f) || is(0x1a, 0x1b) || is(0xd1)) return [];
  if (is(0x0e)) return [...list(number), number()];
  if (is(0x1c)) return list(byte);
  if (is(0x43, 0x44)) return list(byte, is(0x43) ? 4 : 8);
  const count = is(0xfc) ? PREFIXED_IMMEDIATES[number()] : undefined;
  if (count === undefined) throw new Error(`expected an instruction of ${FEATURES.join(", ")}, found opcode 0x${opcode.toString(16)}`);
  return list(number, count);
}

/**
 * @param {Buffer} binary
 * @param {Body} body
 * @returns {Instruction[]}
 */
export function instructions(binary, body) {
  const reader = new Reader(binary, body.start);
  const all = [];
  while (reader.offset < body.end) {
    const start = reader.offset;
    const opcode = reader.byte();
    all.push({ start, opcode, immediates: readImmediates(reader, opcode), end: reader.offset });
  }
  return all;
}

/** @param {Instruction} instruction */
export const accessesLocal = ({ opcode }) => opcode >= OPCODE.localGet && opcode <= OPCODE.localTee;

/** @type {(value: number) => number[]} */
export const leb128 = (value) => (value < 128 ? [value] : [(value & 127) | 128, ...leb128(value >>> 7)]);

/**
 * Puts the length before the content.
 * @param {Uint8Array[]} parts
 */
export function sized(...parts) {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.from(leb128(content.length)), content]);
}

/**
 * Puts the count before the items.
 * @param {Uint8Array[]} items
 */
export const vector = (items) => Buffer.concat([Buffer.from(leb128(items.length)), ...items]);

/**
 * Encodes a function from the types of its locals and its instructions.
 * @param {number[]} locals
 * @param {Uint8Array} code
 */
export function encodeBody(locals, code) {
  const starts = [...locals.keys()].filter((index) => locals[index] !== locals[index - 1]);
  const runs = starts.map((start, run) => Buffer.from([...leb128((starts[run + 1] ?? locals.length) - start), locals[start]]));
  return sized(vector(runs), code);
}

/**
 * A copy of the binary with other function bodies.
 * @param {Buffer} binary
 * @param {Uint8Array[]} bodies
 */
export function withBodies(binary, bodies) {
  const reader = findSection(binary, SECTION.code);
  return Buffer.concat([binary.subarray(0, reader.offset), sized(vector(bodies)), binary.subarray(reader.block().end)]);
}
