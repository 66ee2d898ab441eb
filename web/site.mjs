// Builds and runs the site generator.

import { copyFileSync, cpSync, readdirSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { highlightPage } from "./highlight.mjs";
import { compile, run, step } from "./steps.mjs";

const { NETSPLIT_BESIDE_TESTS: besideTests, TRUNK_PROFILE: trunkProfile, CARGO_TARGET_DIR: target = "target" } = process.env;

// An unoptimised generator is the quickest, except for a release: it runs every position of every lab's sliders.
const PROFILE = trunkProfile === "release" ? "generator" : "draft";
const GENERATOR = path.resolve(target, besideTests ? "debug" : PROFILE, "netsplit-site");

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
 * Builds the generator, and writes the files that need no page template: posters, curves and link previews.
 * The binaries are a longer chain of steps, so this work gives way to them.
 * @param {string} site
 */
export async function generateAssets(site) {
  // Naming a test selects the features of the test build, so that build is reused.
  const packages = besideTests ? ["--workspace"] : ["--package=netsplit-site", ...(trunkProfile === "release" ? [] : ["--no-default-features"])];
  const targets = [besideTests ? "--test=suites" : `--profile=${PROFILE}`, "--bin=netsplit-site"];
  const options = { env: { ...process.env, RUSTUP_TOOLCHAIN: undefined }, isBackground: true };
  await compile("Compiling the site generator", packages, targets, options);
  await run(GENERATOR, ["assets", site], options);
}

/**
 * Writes the pages and colours their code, then lists the files that "Make available offline" stores. It follows `generateAssets`.
 * @param {string} site
 * @param {string} template Trunk's `index.html`.
 */
export async function generatePages(site, template = path.join(site, "index.html")) {
  await step("Writing the pages", () => run(GENERATOR, ["pages", site, template]));
  for (const name of filesIn(site).filter((file) => /^docs\/.*\.html$/.test(file))) highlightPage(path.join(site, name));
  const curves = readdirSync(path.join(site, "labs")).filter((name) => name.endsWith(".curves.json"));
  for (const name of curves) copyFileSync(path.join(site, "labs", name), path.join(site, "runtime", "labs", name));
  const posters = readdirSync(path.join(site, "posters")).filter((name) => !/\.(home|intro)\./.test(name));
  for (const name of posters) cpSync(path.join(site, "posters", name), path.join(site, "runtime", "posters", name));
  const needed = filesIn(site).filter((name) => !/^runtime\/|^posters\/.*\.narrow\.svg$|^labs\/.*\.png$|\.br$|\.d\.ts$/.test(name));
  writeFileSync(path.join(site, "files.json"), JSON.stringify(needed.map((name) => `./${name.replace(/index\.html$/, "")}`)));
}
