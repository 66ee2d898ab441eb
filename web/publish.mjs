// Finishes the site at the end of each build; Trunk runs this.

import { execFile, execFileSync } from "node:child_process";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";

const { TRUNK_STAGING_DIR: site, TRUNK_PROFILE, CARGO_TARGET_DIR = "target", ...own } = process.env;
// The toolchain and the flags of the page are not those of native programs.
for (const name of ["RUSTUP_TOOLCHAIN", "CARGO_ENCODED_RUSTFLAGS"]) delete own[name];
const program = readdirSync(site).find((name) => /^netsplit-web-\w+_bg\.wasm$/.test(name));
if (!program) throw new Error(`there is no program in ${site}`);

// Scripts whose names stay load the program by the name that Trunk has given it.
for (const name of ["netsplit.js", "products.js", "guidance-worker.js", "check/worker.js"]) {
  const script = path.join(site, name);
  writeFileSync(script, readFileSync(script, "utf8").replaceAll("PROGRAM", program.replace("_bg.wasm", "")));
}

// The labs, run natively, and the program in its parts.
const isRelease = TRUNK_PROFILE === "release";
const linked = path.join(CARGO_TARGET_DIR, "wasm32-unknown-unknown", isRelease ? "page" : "debug", "netsplit-web.wasm");
const target = path.resolve(CARGO_TARGET_DIR);
const native = { env: { ...own, CARGO_TARGET_DIR: target }, stdio: "inherit" };
// With the features of the whole workspace: what the tests have compiled serves here, too.
execFileSync("cargo", ["build", "--quiet", "--workspace", "--bin", "netsplit-site"], native);
execFileSync(path.join(target, "debug", "netsplit-site"), [site, linked], native);

// Functions are in an order that compresses well.
const features = ["bulk-memory", "nontrapping-float-to-int", "sign-ext", "mutable-globals", "reference-types", "multivalue"];
const options = ["-Oz", "--skip-pass=reorder-functions", ...features.map((feature) => `--enable-${feature}`)];
const optimise = (name) => promisify(execFile)("wasm-opt", [name, "-o", name, ...options], { cwd: site });
if (isRelease) await Promise.all(["_bg", "_engine", "_rest"].map((part) => optimise(program.replace("_bg", part))));
