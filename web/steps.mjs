// Runs the steps of a build, and reports the name, progress and time of each.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { createInterface } from "node:readline";

const REPORT_INTERVAL_MS = 20_000;

/** A step that ends sooner, such as a build that is up to date, prints nothing. */
const QUIET_MS = 2000;

/**
 * @typedef {object} RunOptions
 * @property {NodeJS.ProcessEnv} [env]
 * @property {boolean} [isBackground] True if the program should get only the CPU time that the others leave.
 * @property {(line: string) => void} [onLine] Receives the program's standard output, which is then not printed.
 */

/**
 * @param {string} name
 * @param {() => Promise<unknown>} work
 * @param {() => string} [progress] The work that is done, such as "3 of 7 crates".
 */
export async function step(name, work, progress) {
  const start = Date.now();
  const seconds = () => `${Math.round((Date.now() - start) / 1000)} s`;
  const announcement = setTimeout(() => console.log(name), QUIET_MS);
  const reports = setInterval(() => console.log(`${name}: ${progress ? `${progress()} in` : "running for"} ${seconds()}`), REPORT_INTERVAL_MS);
  try {
    await work();
  } finally {
    clearTimeout(announcement);
    clearInterval(reports);
  }
  if (Date.now() - start >= QUIET_MS) console.log(`${name}: done in ${seconds()}`);
}

/**
 * Runs a program to its end.
 * @param {string} program
 * @param {string[]} args
 * @param {RunOptions} options
 */
export async function run(program, args, { env, isBackground, onLine } = {}) {
  // On Windows, npm installs wasm-opt as a batch file, and Node does not quote a shell's arguments.
  const shell = process.platform === "win32" && program === "wasm-opt";
  const words = shell ? args.map((argument) => `"${argument}"`) : args;
  const child = spawn(program, words, { env, stdio: ["ignore", onLine ? "pipe" : "inherit", "inherit"], shell });
  if (isBackground && child.pid) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  if (onLine && child.stdout) createInterface(child.stdout).on("line", onLine);
  const [code] = await once(child, "close");
  if (code !== 0) throw new Error(`${program} failed`);
}

/**
 * A step that runs `cargo build`, and counts the compiled crates.
 * @param {string} name
 * @param {string[]} packages The arguments that select the packages, their features and the platform.
 * @param {string[]} targets The arguments that select the profile and the binaries.
 * @param {RunOptions} options
 */
export function compile(name, packages, targets, options = {}) {
  const compiled = new Set();
  /** @param {string} line */
  const onLine = (line) => {
    const { reason, target, package_id: id } = JSON.parse(line);
    if (reason === "compiler-artifact" && !["custom-build", "bin"].includes(target.kind[0])) compiled.add(id);
  };
  const countCrates = () => {
    const tree = execFileSync("cargo", ["tree", "--quiet", "--edges=no-dev", "--prefix=none", ...packages], { env: options.env, encoding: "utf8" });
    return new Set(tree.match(/^\S+ v\S+/gm)).size;
  };
  let total = 0;
  const progress = () => `${compiled.size} of ${Math.max((total ||= countCrates()), compiled.size)} crates`;
  const args = ["build", "--quiet", "--message-format=json-render-diagnostics", ...packages, ...targets];
  return step(name, () => run("cargo", args, { ...options, onLine }), progress);
}
