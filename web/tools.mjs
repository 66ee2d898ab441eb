// Builds the tools binary. It is no part of Trunk's page build, so a change of the page does not wait for it or build it again.

import { copyFileSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "./site.mjs";

const { NETSPLIT_PROFILE: profile = "page", CARGO_TARGET_DIR: target = "target" } = process.env;
const TARGET = "wasm32-unknown-unknown";
const folder = path.join(target, "tools", profile);

/** The files of the binary. */
export const TOOL_FILES = [".js", "_bg.wasm"].map((suffix) => ({ suffix, file: path.join(folder, `netsplit-tools${suffix}`) }));

/** Builds the binary, unless it is up to date. */
export async function buildTools() {
  await run("cargo", ["build", "--quiet", "--target", TARGET, "--profile", profile, "--package", "netsplit-tools", "--bins"], process.env);
  const [compiled, finished] = [path.join(target, TARGET, profile, "netsplit-tools.wasm"), TOOL_FILES[1].file];
  if (statSync(compiled).mtimeMs <= (statSync(finished, { throwIfNoEntry: false })?.mtimeMs ?? 0)) return;
  // An interrupted build must not leave a file that looks finished.
  const staging = path.join(folder, "staging");
  await run("wasm-bindgen", ["--target=web", `--out-dir=${staging}`, "--out-name=netsplit-tools", compiled, "--no-typescript"]);
  const [glue, binary] = TOOL_FILES.map(({ file }) => path.join(staging, path.basename(file)));
  if (profile === "page") {
    const parameters = readFileSync("web/index.html", "utf8").match(/data-wasm-opt-params="([^"]+)"/)?.[1].split(" ") ?? [];
    await run("wasm-opt", [`--output=${binary}`, "-Oz", binary, ...parameters]);
  }
  copyFileSync(glue, TOOL_FILES[0].file);
  copyFileSync(binary, finished);
}

/**
 * Copies the binary into a site.
 * @param {string} site
 * @param {string} name
 */
export function copyTools(site, name) {
  // The script comes last: an open page that finds it goes on to load the binary.
  for (const { suffix, file } of TOOL_FILES.toReversed()) copyFileSync(file, path.join(site, name + suffix));
}

// Trunk runs this file beside its own build. While serving, serve.mjs builds the tools after the page.
if (process.argv[1] === fileURLToPath(import.meta.url) && !process.env.NETSPLIT_SERVING) await buildTools();
