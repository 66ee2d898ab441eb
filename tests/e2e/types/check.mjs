// Checks the published TypeScript declarations against every release. `node tests/e2e/types/check.mjs` needs no build.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { applyPatch, parsePatch } from "diff";
import ts from "typescript";
import { breakingChanges } from "./compare.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const RELEASED = path.join(ROOT, "tests/e2e/released");
const KNOWN = path.join(ROOT, "tests/e2e/types/known-changes.txt");
const OPTIONS = { strict: true, types: [], target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.Preserve };

const releases = readdirSync(RELEASED).sort();
const frozen = (release, name = "netsplit.d.ts") => path.join(RELEASED, release, name);
const current = (name) => path.join(ROOT, name === "netsplit.d.ts" ? "static" : "bindings/npm", name);
const declarations = (release) => new Set(["netsplit.d.ts", ...readdirSync(path.join(RELEASED, release)).map((name) => path.basename(name, ".patch")).filter((name) => name.endsWith(".d.ts"))]);

const files = releases.flatMap((release) => [...declarations(release)].flatMap((name) => [frozen(release, name), current(name)]));
const program = ts.createProgram(files, OPTIONS, Object.assign(ts.createCompilerHost(OPTIONS), { readFile }));

/**
 * A release may store a file as a patch, whose header names the release that it applies to.
 * @param {string} file
 * @returns {string | undefined}
 */
function readFile(file) {
  if (!existsSync(`${file}.patch`)) return ts.sys.readFile(file);
  const [patch] = parsePatch(readFileSync(`${file}.patch`, "utf8"));
  const text = applyPatch(readFile(frozen(patch.oldFileName, path.basename(file))), patch);
  assert.ok(text, `${file}.patch does not apply to release ${patch.oldFileName}`);
  return text;
}

test("every export of every release differs only by the known changes", () => {
  const affected = new Map();
  for (const release of releases) {
    for (const name of declarations(release)) {
      assert.ok(program.getSourceFile(frozen(release, name)), `${frozen(release, name)} is missing`);
      for (const change of breakingChanges(program, frozen(release, name), current(name))) {
        affected.set(change, [...(affected.get(change) ?? []), release]);
      }
    }
  }
  const found = [...affected].map(([change, names]) => `${change} (${names.join(" ")})`).sort();
  const lines = () => readFileSync(KNOWN, "utf8").trimEnd().split("\n");
  if (process.argv.includes("--accept")) writeFileSync(KNOWN, [...lines().filter((line) => line.startsWith("#")), ...found, ""].join("\n"));
  const known = lines().filter((line) => !line.startsWith("#"));
  const differences = [...found.filter((line) => !known.includes(line)).map((line) => `new: ${line}`), ...known.filter((line) => !found.includes(line)).map((line) => `gone: ${line}`)];
  assert.ok(differences.length === 0, [...differences, `Restore the released types, or follow the header of ${KNOWN}.`].join("\n"));
});

test("the comparison finds the breaks between 2787c05 and cab91dc", () => {
  const changes = breakingChanges(program, frozen("2787c05"), frozen("cab91dc"));
  for (const change of ["Parsed.scenario.claims[].says: may be undefined", "Scenario: is not assignable to Parsed.scenario"]) {
    assert.ok(changes.includes(change), change);
  }
});

test("the comparison finds each kind of break, and allows extensions", () => {
  const cases = [
    ["type A = 1", "type B = 1", "A: is not exported"],
    ["class A {}", "interface A {}", "typeof A: is not exported"],
    ["class A { free(): void }", "class A {}", "A.free: is missing"],
    ["class A { constructor(a: 1 | 2) }", "class A { constructor(a: 1) }", "typeof A(0): refuses 2"],
    ["type A = 1 | 2", "type A = 1", "A: refuses 2"],
    ["type A = Record<string, { a?: 1 }[]>", "type A = Record<string, { b?: 1 }[]>", "A.*[].a: is missing"],
    ["type A = { k: 'a' } | { k: 'b'; a?: 1 }", "type A = { k: 'a'; a?: 1 } | { k: 'b' }", "A<b>.a: is missing"],
    ["type A = { a: 1 }", "type A = { a: 1; b: 1 }", "A: requires b"],
    ["type A = { a: 1 }", "type A = { a: any }", "A.a: is any"],
    ["type A = { a: 1 }", "type A = { readonly a: 1 }", "A.a: is readonly"],
    ["type A = 1[]", "type A = readonly 1[]", "A: is readonly"],
    ["type A = [1, 1]", "type A = 1[]", "A: may be an array"],
    ["function f(a?: 1): void", "function f(a: 1 | undefined): void", "typeof f: takes another number of arguments"],
    ["function f(): Promise<1>", "function f(): Promise<1 | null>", "typeof f().then: may be null"],
    ["function f(): Promise<{ a: 1 }> & { a: 1 }", "function f(): Promise<{ a: 1 }>", "typeof f().a: is missing"],
    ["function f(a: 1): { a: 1 | 2 }", "function f(a: 1 | 2, b?: 1): { a: 1; b: 1 }"],
    ["type A = { a: A[]; b: [1, 2] }", "type A = { a: A[]; b: [1, 2]; c?: 1 }"],
  ];
  const sources = new Map(cases.flatMap(([old, next], index) => [[`old${index}.d.ts`, `export ${old}`], [`new${index}.d.ts`, `export ${next}`]]));
  const host = ts.createCompilerHost(OPTIONS);
  host.readFile = (name) => sources.get(name) ?? ts.sys.readFile(name);
  const samples = ts.createProgram([...sources.keys()], { ...OPTIONS, lib: ["lib.es5.d.ts"] }, host);
  for (const [index, [old, next, ...expected]] of cases.entries()) {
    assert.deepEqual({ old, next, changes: breakingChanges(samples, `old${index}.d.ts`, `new${index}.d.ts`) }, { old, next, changes: expected });
  }
});
