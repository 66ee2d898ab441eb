// Bundles the workspace's scripts with their npm packages.

import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { build } from "esbuild";

/**
 * Writes the bundles, and the licences of the packages in them.
 * @param {string} site
 */
export async function bundle(site) {
  const entryPoints = ["web/workspace/designs.js", "web/workspace/text-editor.js"];
  const banner = { js: "// Includes npm packages: see licences.txt." };
  const { metafile } = await build({ entryPoints, outdir: site, bundle: true, minify: true, format: "esm", metafile: true, banner });
  const packages = new Set(Object.keys(metafile.inputs).flatMap((file) => file.match(/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
  const licences = [...packages].map((folder) => `${folder.split("node_modules/").at(-1)}\n\n${readFileSync(path.join(folder, "LICENSE"), "utf8")}`);
  writeFileSync(path.join(site, "licences.txt"), licences.join("\n\n"));
}
