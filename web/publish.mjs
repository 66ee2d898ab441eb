// Finishes the site at the end of each build; Trunk runs this.

import { createHash } from "node:crypto";
import { readFileSync, readdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { PAGE, TOOLS, contentsOf, copyBinary } from "./binaries.mjs";
import { bundle, minifyPage } from "./bundle.mjs";
import { writeProvisional } from "./provisional.mjs";
import { writeRuntime } from "./runtime.mjs";
import { generatePages, withoutVerbatimPrefix } from "./site.mjs";

const site = withoutVerbatimPrefix(process.env.TRUNK_STAGING_DIR);
const serving = process.env.NETSPLIT_SERVING;
const program = readdirSync(site).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));
if (!program) throw new Error(`there is no program in ${site}`);

// Trunk hashes the script and the binary separately, but the page finds one by the other's name.
const hashedScript = readdirSync(site).find((name) => /^netsplit-web-\w+\.js$/.test(name));
const script = program.replace("_bg.wasm", ".js");
const page = path.join(site, "index.html");
renameSync(path.join(site, hashedScript), path.join(site, script));
writeFileSync(page, readFileSync(page, "utf8").replaceAll(hashedScript, script));

if (process.env.TRUNK_PROFILE === "release") copyBinary(PAGE, site, program.replace("_bg.wasm", ""));

// Without a hash, a new page could load cached tools of an older build. While serving, the tools are built later.
const hash = createHash("sha256");
for (const content of serving ? [String(Date.now())] : contentsOf(TOOLS)) hash.update(content);
const tools = `netsplit-tools-${hash.digest("hex").slice(0, 16)}`;

// Files with stable names have placeholders for the values that change with each build.
const values = { PROGRAM: program.replace("_bg.wasm", ""), TOOLS: tools, WASM_BYTES: statSync(path.join(site, program)).size };
for (const name of ["index.html", "netsplit.js", "products.js", "challenge.js", "guidance.js", "system.js", "tools-worker.js", "check/worker.js"]) {
  const file = path.join(site, name);
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(/PROGRAM|TOOLS|WASM_BYTES/g, (placeholder) => values[placeholder]));
}

await bundle(site);
if (process.env.TRUNK_PROFILE === "release") minifyPage(site);
if (serving) writeProvisional(site);
else {
  copyBinary(TOOLS, site, tools);
  writeRuntime(site);
  await generatePages(site);
}
