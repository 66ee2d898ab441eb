// Bundles the scripts of the workspace and of the search box with their npm packages, and minifies the page.

import { createHash } from "node:crypto";
import { readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { build, transformSync } from "esbuild";

/**
 * The text of a package's licence file, whose spelling varies.
 * @param {string} folder
 */
function licence(folder) {
  const name = readdirSync(folder).find((file) => /^licen[cs]e/i.test(file)) ?? "LICENSE";
  return readFileSync(path.join(folder, name), "utf8");
}

/**
 * Writes the bundles, and the licences of the packages in them and of the Rust libraries.
 * @param {string} site
 */
export async function bundle(site) {
  const entryPoints = ["web/workspace/designs.js", "web/workspace/text-editor.js", "web/search.js"];
  const banner = { js: "// Includes npm packages: see licences.txt." };
  const { metafile } = await build({ entryPoints, outdir: site, entryNames: "[name]", bundle: true, minify: true, format: "esm", metafile: true, banner });
  const packages = new Set(Object.keys(metafile.inputs).flatMap((file) => file.match(/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
  const licences = [...packages].map((folder) => `${folder.split("node_modules/").at(-1)}\n\n${licence(folder)}`);
  writeFileSync(path.join(site, "licences.txt"), [...licences, readFileSync("LICENSE-THIRD-PARTY", "utf8")].join("\n\n"));
}

/** The page's style sheets, joined and minified. */
export function joinedStyle() {
  const links = [...readFileSync("web/index.html", "utf8").matchAll(/rel="css" href="([^"]+)"/g)];
  const sheets = links.map(([, name]) => readFileSync(path.join("web", name), "utf8"));
  return transformSync(sheets.join("\n"), { loader: "css", minify: true }).code;
}

/**
 * Replaces the page's style sheets by one file, which compresses a quarter better.
 * @param {string} site
 */
function linkJoinedStyle(site) {
  const page = path.join(site, "index.html");
  const html = readFileSync(page, "utf8");
  const link = /<link rel="stylesheet" href="\.\/([\w-]+\.css)"\/>/g;
  const names = [...html.matchAll(link)].map(([, name]) => name);
  const style = joinedStyle();
  const joined = `style-${createHash("sha256").update(style).digest("hex").slice(0, 16)}.css`;
  for (const name of names) rmSync(path.join(site, name));
  writeFileSync(path.join(site, joined), style);
  writeFileSync(page, html.replaceAll(link, (tag, name) => (name === names[0] ? tag.replace(name, joined) : "")));
}

/**
 * Minifies the scripts and style sheets that a page links to.
 * @param {string} site
 */
export function minifyPage(site) {
  linkJoinedStyle(site);
  const links = readFileSync(path.join(site, "index.html"), "utf8").matchAll(/(?:href|src)="\.\/([\w-]+\.js)"/g);
  for (const [, name] of links) {
    const file = path.join(site, name);
    writeFileSync(file, transformSync(readFileSync(file, "utf8"), { minify: true }).code);
  }
}
