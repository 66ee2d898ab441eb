// The release build renumbers the locals of the page's binary. Random programs must compute the same values afterwards.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { renumberLocals } from "../../../web/local-numbering.mjs";
import { OPCODE, encodeBody, leb128, sized, vector } from "../../../web/wasm.mjs";

const I32 = 0x7f;
const I64 = 0x7e;
const VOID = 0x40;
const CALL = 0x10;
const DROP = 0x1a;
const I32_CONST = 0x41;
const I32_ADD = 0x6a;
const WRAP = 0xa7;
const EXTEND = 0xad;

const PARAMETERS = [I32, I64, I32];
const FUNCTIONS = 300;

/** Returns a function that draws whole numbers below its argument. */
function random(seed) {
  let state = seed;
  return (limit) => ((state = Math.imul(state, 1664525) + 1013904223) >>> 8) % limit;
}

/** A function that passes the values of its locals to an import, which also decides every branch. */
function randomBody(draw, localCount) {
  const locals = Array.from({ length: localCount }, () => (draw(4) ? I32 : I64));
  const types = [...PARAMETERS, ...locals];
  const get = (index = draw(types.length)) => [OPCODE.localGet, ...leb128(index), ...(types[index] === I64 ? [WRAP] : [])];
  const value = () => (draw(3) ? [I32_CONST, draw(64)] : [...get(), ...get(), I32_ADD]);
  const write = (opcode, index = draw(types.length)) => [...value(), ...(types[index] === I64 ? [EXTEND] : []), opcode, ...leb128(index)];
  const report = () => [...get(), CALL, 0];
  const statements = (depth) => Array.from({ length: 2 + draw(5) }, () => statement(depth)).flat();
  const statement = (depth) => {
    const inner = () => statements(depth + 1);
    const kinds = [
      () => write(OPCODE.localSet),
      () => write(OPCODE.localSet),
      () => [...write(OPCODE.localTee), DROP],
      () => [...report(), DROP],
      () => [...report(), OPCODE.brIf, draw(depth)],
      () => [[OPCODE.br, draw(depth)], [...report(), OPCODE.brTable, 1, draw(depth), draw(depth)], [OPCODE.return], []][draw(4)],
      () => [OPCODE.block, VOID, ...inner(), OPCODE.end],
      () => [OPCODE.loop, VOID, ...report(), DROP, ...inner(), OPCODE.end],
      () => [...report(), OPCODE.if, VOID, ...inner(), ...(draw(2) ? [OPCODE.else, ...inner()] : []), OPCODE.end],
    ];
    return kinds[draw(depth < 4 ? kinds.length : 6)]();
  };
  const reportAll = localCount > 100 ? [...types.keys()].flatMap((index) => [...get(index), CALL, 0, DROP]) : [];
  const block = [OPCODE.block, VOID, ...statements(1), ...statements(1), OPCODE.end];
  return encodeBody(locals, Buffer.from([...block, ...reportAll, ...report(), DROP, OPCODE.end]));
}

/** A module that imports `test.report`, and exports each function under its position. */
function moduleOf(bodies) {
  const section = (id, items) => [Buffer.of(id), sized(vector(items.map((item) => Buffer.from(item))))];
  const name = (text) => sized(Buffer.from(text));
  const exported = bodies.map((_, index) => [...name(String(index)), 0, ...leb128(index + 1)]);
  return Buffer.concat([
    Buffer.from("\0asm\x01\0\0\0"),
    ...section(1, [[0x60, 1, I32, 1, I32], [0x60, PARAMETERS.length, ...PARAMETERS, 0]]),
    ...section(2, [[...name("test"), ...name("report"), 0, 0]]),
    ...section(3, bodies.map(() => [1])),
    ...section(7, exported),
    ...section(10, bodies),
  ]);
}

/** The reported values of each function, on several paths. */
function traces(binary) {
  const endless = new Error("the loop does not end");
  let trace;
  let draw;
  const report = (value) => {
    if (trace.push(value) > 250) throw endless;
    return draw(2);
  };
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary), { test: { report } });
  const traceOf = (run, seed) => {
    trace = [];
    draw = random(seed);
    try {
      run(1000, 2000n, 3000);
    } catch (error) {
      if (error !== endless) throw error;
    }
    return trace.join();
  };
  return Object.values(exports).map((run) => Array.from({ length: 12 }, (_, seed) => traceOf(run, seed)));
}

export const tests = {
  "random programs compute the same values, and compress better": () => {
    const draw = random(1);
    // From index 128, a local takes two bytes.
    const binary = moduleOf(Array.from({ length: FUNCTIONS }, (_, index) => randomBody(draw, index % 50 ? draw(8) : 150)));
    const renumbered = renumberLocals(binary);
    const expected = traces(binary);
    traces(renumbered).forEach((found, index) => assert.deepEqual(found, expected[index], `function ${index}`));
    assert.ok(gzipSync(renumbered).length < gzipSync(binary).length);
  },

  "an instruction of another feature stops the build": () => {
    const tailCall = encodeBody([], Buffer.of(0x12, 1, OPCODE.end));
    assert.throws(() => renumberLocals(moduleOf([tailCall])), /found opcode 0x12/);
  },
};
