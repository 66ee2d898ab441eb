// Finishes the site at the end of each build; Trunk runs this.

import { createHash } from "node:crypto";
import { readFileSync, readdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { bundle } from "./bundle.mjs";
import { reorderFunctions } from "./function-order.mjs";
import { writeProvisional } from "./provisional.mjs";
import { writeRuntime } from "./runtime.mjs";
import { compress, generate } from "./site.mjs";

const { TRUNK_STAGING_DIR: site } = process.env;
const program = readdirSync(site).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));
if (!program) throw new Error(`there is no program in ${site}`);
if (process.env.TRUNK_PROFILE === "release") reorderFunctions(path.join(site, program));

// Trunk does not hash the files of a worker binary. Without a hash, a new page could load cached tools of an older build.
const suffixes = [".js", "_bg.wasm"];
const unhashed = (suffix) => path.join(site, `netsplit-tools${suffix}`);
const hash = createHash("sha256");
for (const suffix of suffixes) hash.update(readFileSync(unhashed(suffix)));
const tools = `netsplit-tools-${hash.digest("hex").slice(0, 16)}`;
for (const suffix of suffixes) renameSync(unhashed(suffix), path.join(site, tools + suffix));

// Files with stable names have placeholders for the values that change with each build.
const values = { PROGRAM: program.replace("_bg.wasm", ""), TOOLS: tools, WASM_BYTES: statSync(path.join(site, program)).size };
for (const name of ["index.html", "netsplit.js", "products.js", "challenge.js", "guidance.js", "system.js", "tools-worker.js", "check/worker.js"]) {
  const file = path.join(site, name);
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(/PROGRAM|TOOLS|WASM_BYTES/g, (placeholder) => values[placeholder]));
}

await bundle(site);
writeRuntime(site);
if (process.env.TRUNK_PROFILE === "release") compress(site);
if (process.env.NETSPLIT_SERVING) writeProvisional(site);
else await generate(site);
