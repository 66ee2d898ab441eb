// Copies the built site, its runtime folder and the licences into the package. `npm pack` runs this before packing, and with `--clean` afterwards.

import { cpSync, existsSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

const here = fileURLToPath(new URL(".", import.meta.url));
const root = path.join(here, "..", "..");
const site = path.join(here, "site");
const LICENCES = ["LICENSE-APACHE", "LICENSE-MIT", "LICENSE-THIRD-PARTY"];

/** @param {string} name */
const read = (name) => readFileSync(path.join(site, name), "utf8");

/** wasm-bindgen's scripts name their binary without its hash. That default is never used, but bundlers fail if they cannot resolve it. */
function correctBinaryNames() {
  for (const name of readdirSync(site)) {
    const [, crate, hash] = /^(netsplit-\w+)-(\w+)\.js$/.exec(name) ?? [];
    if (hash) writeFileSync(path.join(site, name), read(name).replace(`${crate}_bg.wasm`, `${crate}-${hash}_bg.wasm`));
  }
}

function assemble() {
  const built = path.resolve(root, process.env.NETSPLIT_DIST ?? "dist");
  if (!existsSync(path.join(built, "netsplit.js"))) {
    console.error(`error: expected the built site in ${built}, found no netsplit.js. Run \`cargo xtask build\` first.`);
    process.exit(1);
  }
  cpSync(built, site, { recursive: true, filter: (file) => !file.endsWith(".br") });
  for (const name of LICENCES) cpSync(path.join(root, name), path.join(here, name));
  renameSync(path.join(site, "runtime"), path.join(here, "runtime"));
  correctBinaryNames();
  // Node's own `fetch` does not read `file:` URLs.
  writeFileSync(path.join(site, "netsplit.node.js"), `import { fetchFile as fetch } from "../fetch-file.js";\n${read("netsplit.js")}`);
}

for (const name of ["site", "runtime", ...LICENCES]) rmSync(path.join(here, name), { recursive: true, force: true });
if (!process.argv.includes("--clean")) assemble();
