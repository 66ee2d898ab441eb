// Runs the script of one of Trunk's hooks. It imports no npm package, because a fresh clone has none.

import { spawnSync } from "node:child_process";

const script = process.argv.slice(2);

/** @type {(program: string, args: string[]) => number} */
const exitCode = (program, args) => spawnSync(program, args, { stdio: ["ignore", "inherit", "inherit"] }).status ?? 1;

// xtask sets the variable when it starts Trunk, and has then installed the tools and put them on PATH.
if (!process.env.NETSPLIT_PROFILE) process.exitCode = exitCode("cargo", ["xtask", "trunk-hook", ...script]);
else process.exitCode = exitCode(process.execPath, script);
