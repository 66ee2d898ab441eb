// Builds the two WebAssembly binaries: the page, and the tools that load on first use.

import { copyFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { brotliCompress, constants } from "node:zlib";
import { compile, run, step } from "./steps.mjs";

const { NETSPLIT_PROFILE: profile = "page", CARGO_TARGET_DIR: target = "target" } = process.env;
const TARGET = "wasm32-unknown-unknown";
const IS_OPTIMISED = profile === "page";

/** @typedef {{ crate: string, title: string, isOrdered: boolean }} Binary */

/** @type {Binary} */
export const PAGE = { crate: "netsplit-web", title: "the page", isOrdered: true };

/** @type {Binary} */
export const TOOLS = { crate: "netsplit-tools", title: "the tools", isOrdered: false };

const [GLUE, WASM, BROTLI] = [".js", "_bg.wasm", "_bg.wasm.br"];

/** The endings of a binary's files. The script comes last: an open page that finds it goes on to load the binary. */
const ENDINGS = [...(IS_OPTIMISED ? [BROTLI] : []), WASM, GLUE];

const FEATURES = ["bulk-memory", "nontrapping-float-to-int", "sign-ext", "mutable-globals", "reference-types", "multivalue"].map((name) => `--enable-${name}`);

// Sorting functions by name puts similar code within the 32 KB window of gzip; inlining and merging would make it dissimilar.
// Runs of zeros compress better than the extra data segments that memory packing creates.
const SKIPPED_PASSES = ["reorder-functions", "inlining-optimizing", "merge-similar-functions", "memory-packing"];
// The lowest addresses are the far end of the stack, so small offsets may be folded into loads and stores.
const SHRINK = ["--low-memory-unused", "-Oz", ...SKIPPED_PASSES.map((name) => `--skip-pass=${name}`), "--reorder-functions-by-name", ...FEATURES];

/** @type {(binary: Binary, ending: string, folder?: string) => string} */
const fileOf = ({ crate }, ending, folder = "") => path.join(target, "binaries", profile, folder, crate + ending);

/** @type {(file: string) => number} */
const modifiedAt = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** @param {Binary} binary */
export function compileBinary({ crate, title }) {
  return compile(`Compiling ${title}`, ["--target", TARGET, "--package", crate], ["--profile", profile, "--bin", crate]);
}

/**
 * Writes the files of a compiled binary, unless they are up to date.
 * @param {Binary} binary
 */
export async function finishBinary(binary) {
  const compiled = path.join(target, TARGET, profile, `${binary.crate}.wasm`);
  if (Math.max(modifiedAt(compiled), modifiedAt(fileURLToPath(import.meta.url))) <= modifiedAt(fileOf(binary, GLUE))) return;
  // An interrupted build must not leave files that look finished.
  const staged = (/** @type {string} */ ending) => fileOf(binary, ending, `${binary.crate}-staging`);
  const bindgen = ["--target=web", `--out-dir=${path.dirname(staged(WASM))}`, `--out-name=${binary.crate}`, compiled, "--no-typescript"];
  await step(`Generating the bindings of ${binary.title}`, () => run("wasm-bindgen", bindgen));
  if (IS_OPTIMISED) {
    await optimise(binary, staged(WASM));
    await step(`Compressing ${binary.title}`, () => compress(staged(WASM), staged(BROTLI)));
  }
  for (const ending of ENDINGS) copyFileSync(staged(ending), fileOf(binary, ending));
}

/**
 * @param {Binary} binary
 * @param {string} file
 */
async function optimise({ title, isOrdered }, file) {
  const shrink = () => run("wasm-opt", [file, ...SHRINK, "-o", file]);
  await step(`Optimising ${title}`, shrink);
  if (!isOrdered) return;
  await step(`Ordering the functions of ${title}`, async () => {
    await run(process.execPath, ["web/function-order.mjs", file]);
    // It sorts them by their new names, and a second pass saves another 8 KB.
    await shrink();
  });
}

/** @type {(source: string, destination: string) => Promise<void>} */
async function compress(source, destination) {
  const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
  writeFileSync(destination, await promisify(brotliCompress)(readFileSync(source), { params }));
}

/** @param {Binary} binary */
export async function buildBinary(binary) {
  await compileBinary(binary);
  await finishBinary(binary);
}

/**
 * The contents of a finished binary's files.
 * @param {Binary} binary
 */
export const contentsOf = (binary) => ENDINGS.map((ending) => readFileSync(fileOf(binary, ending)));

/**
 * Copies a finished binary into a site, under another name.
 * @param {Binary} binary
 * @param {string} site
 * @param {string} name
 */
export function copyBinary(binary, site, name) {
  for (const ending of ENDINGS) copyFileSync(fileOf(binary, ending), path.join(site, name + ending));
}
