// Netsplit's prediction for a case, by the CLI that NETSPLIT names.

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { mean, median } from "./load.mjs";
import { Sandbox } from "./processes.mjs";

/** Runs a command that prints JSON. Exit code 1 only says that an SLO failed. */
export function netsplit(args, input) {
  const { status, stdout, stderr } = spawnSync(process.env.NETSPLIT, args, { input, encoding: "utf8", maxBuffer: 1e8 });
  if (status !== 0 && status !== 1) throw new Error(`netsplit ${args[0]} failed: ${stderr}`);
  return JSON.parse(stdout);
}

function imported(scenario, { product, text, call }) {
  const sandbox = new Sandbox();
  const file = path.join(sandbox.folder, "scenario.json");
  writeFileSync(file, JSON.stringify(scenario));
  try {
    return netsplit(["import", "-", "--as", product, "--into", file, "--call", call], text);
  } finally {
    sandbox.close();
  }
}

/** The scenario with its imported policies, and the mean of each metric over seeds. A scenario that is fitted to recordings is a function. */
export function predict({ scenario, imports, metrics, runs = 10 }) {
  const own = typeof scenario === "function" ? scenario() : scenario;
  const whole = imports ? imported(own, imports) : own;
  const run = (_, place) => netsplit(["run", "-", "--json", "--no-diagnosis", "--seed", String(place + 1)], JSON.stringify(whole)).summary;
  const results = Array.from({ length: runs }, run);
  const values = (metric) => results.map((result) => result[metric]);
  const average = (metric) => (metric === "median_leaderless" ? median(values("leaderless")) : mean(values(metric)));
  return { scenario: whole, runs, predicted: Object.fromEntries(metrics.map((metric) => [metric, average(metric)])) };
}
