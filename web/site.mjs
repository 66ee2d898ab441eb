// The parts of the site that follow Trunk's build: generated pages, the list of files and compressed copies.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, cpSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { brotliCompressSync, constants } from "node:zlib";

/**
 * The files below a folder, as relative paths with forward slashes. Hidden files are left out.
 * @param {string} folder
 */
export function filesIn(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => name.replaceAll(path.sep, "/"));
  return names.filter((name) => !/(^|\/)\./.test(name) && statSync(path.join(folder, name), { throwIfNoEntry: false })?.isFile()).sort();
}

/**
 * Removes the `\\?\` with which Trunk's paths start on Windows. cmd.exe refuses such a working directory.
 * @param {string} file
 */
export const withoutVerbatimPrefix = (file) => file.replace(/^\\\\\?\\UNC\\/, "\\\\").replace(/^\\\\\?\\/, "");

/**
 * Runs a program; by default a native one, without the toolchain of the page.
 * @param {string} program
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} env
 */
export async function run(program, args, env = { ...process.env, RUSTUP_TOOLCHAIN: undefined }) {
  // On Windows, npm installs wasm-opt as a batch file, and Node does not quote a shell's arguments.
  const shell = process.platform === "win32" && program === "wasm-opt";
  const words = shell ? args.map((argument) => `"${argument}"`) : args;
  const [code] = await once(spawn(program, words, { env, stdio: ["ignore", "inherit", "inherit"], shell }), "exit");
  if (code !== 0) throw new Error(`${path.basename(program)} failed`);
}

/**
 * Builds and runs the site generator, then lists the files that "Make available offline" stores.
 * @param {string} site
 * @param {string} template Trunk's `index.html`.
 */
export async function generate(site, template = path.join(site, "index.html")) {
  const { NETSPLIT_BESIDE_TESTS: besideTests, TRUNK_PROFILE: profile, CARGO_TARGET_DIR: target = "target" } = process.env;
  // Naming a test selects the features of the test build, so that build is reused. Otherwise an unoptimised build is the quickest,
  // except for a release: it runs every position of every lab's sliders, and so needs an optimised engine.
  const own = profile === "release" ? "serve" : "draft";
  const [folder, ...selection] = besideTests ? ["debug", "--workspace", "--test", "suites"] : [own, "--profile", own, "-p", "netsplit-site"];
  if (!besideTests && profile !== "release") selection.push("--no-default-features");
  await run("cargo", ["build", "--quiet", ...selection, "--bin", "netsplit-site"]);
  await run(path.resolve(target, folder, "netsplit-site"), [site, template]);
  const curves = readdirSync(path.join(site, "labs")).filter((name) => name.endsWith(".curves.json"));
  for (const name of curves) copyFileSync(path.join(site, "labs", name), path.join(site, "runtime", "labs", name));
  const posters = readdirSync(path.join(site, "posters")).filter((name) => !/\.(home|intro)\./.test(name));
  for (const name of posters) cpSync(path.join(site, "posters", name), path.join(site, "runtime", "posters", name));
  const needed = filesIn(site).filter((name) => !/^runtime\/|^posters\/.*\.narrow\.svg$|^labs\/.*\.png$|\.br$|\.d\.ts$/.test(name));
  writeFileSync(path.join(site, "files.json"), JSON.stringify(needed.map((name) => `./${name.replace(/index\.html$/, "")}`)));
}

/**
 * Writes a Brotli copy beside each WebAssembly binary.
 * @param {string} site
 */
export function compress(site) {
  const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
  for (const name of filesIn(site).filter((own) => own.endsWith(".wasm"))) {
    const file = path.join(site, name);
    writeFileSync(`${file}.br`, brotliCompressSync(readFileSync(file), { params }));
  }
}
