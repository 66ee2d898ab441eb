// The npm package, packed once from the built site and installed outside the checkout.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { SITE } from "./harness.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Runs a program and returns its standard output.
 * @param {string} cwd
 * @param {string} program
 * @param {...string} args
 */
export async function execute(cwd, program, ...args) {
  const env = { ...process.env, NETSPLIT_DIST: path.resolve(SITE) };
  const { stdout } = await promisify(execFile)(program, args, { cwd, env }).catch((error) => assert.fail(error.message + error.stdout));
  return stdout;
}

async function install() {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-npm-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  const offline = ["--offline", "--no-audit", "--no-fund", "--no-update-notifier", "--cache", path.join(folder, "cache")];
  await execute(path.join(ROOT, "bindings/npm"), "npm", "pack", "--pack-destination", folder, ...offline);
  const tarball = readdirSync(folder).find((name) => name.endsWith(".tgz"));
  writeFileSync(path.join(folder, "package.json"), '{ "private": true, "type": "module" }');
  await execute(folder, "npm", "install", `./${tarball}`, ...offline);
  return folder;
}

/** @type {Promise<string> | undefined} */
let installing;

/**
 * Adds files to a project that has the package installed, and returns the project's folder, which also holds the tarball.
 * @param {Record<string, string>} files
 */
export async function project(files) {
  const folder = await (installing ??= install());
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  return folder;
}
