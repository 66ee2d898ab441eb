// Linux TCP under packet loss, with a connection pool and with one multiplexed connection.

import { execFile, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/**
 * `streams` is the number of concurrent requests per connection, and `loss` is a percentage.
 * @typedef {{ connections: number, streams: number, rate: number, loss: number, seconds: number, workMs: number }} Experiment
 */

const ECHO = fileURLToPath(new URL("tcp-echo.mjs", import.meta.url));

const MODES = { pool: { connections: 100, streams: 1 }, multiplexed: { connections: 1, streams: 1000 } };

/** @returns {string | undefined} Why this machine cannot measure the cases. */
function skip() {
  const { status } = spawnSync("unshare", ["--net", "sh", "-c", "ip link && nft list ruleset"]);
  return status === 0 ? undefined : "it needs root, Linux network namespaces, iproute2 and nftables";
}

/**
 * @param {Experiment} experiment
 * @returns {Promise<Record<string, number>>}
 */
async function measure(experiment) {
  const { stdout } = await promisify(execFile)("unshare", ["--net", process.execPath, ECHO, JSON.stringify(experiment)]);
  return JSON.parse(stdout);
}

/** @param {Experiment} experiment */
function scenario({ connections, streams, rate, loss, seconds, workMs }) {
  return {
    v: 1,
    duration: `${seconds}s`,
    warm_up: "3s",
    cool_down: "3s",
    network: { latency: "0.3ms" },
    nodes: { users: { kind: "client" }, api: { kind: "service", concurrency: 1000, handlers: { any: [{ work: `${workMs}ms` }] } } },
    calls: { "users->api": { request_size: "100B", response_size: "100B", connections: { size: connections, initial: connections, streams } } },
    workload: { users: { loop: "open", to: "api", rate: `${rate}/s` } },
    global: { loss: `${loss}%` },
  };
}

export const cases = [
  { mode: "pool", rate: 500, loss: 0, seconds: 20 },
  { mode: "pool", rate: 500, loss: 1, seconds: 40 },
  { mode: "pool", rate: 500, loss: 3, seconds: 40 },
  { mode: "pool", rate: 200, loss: 10, seconds: 40 },
  { mode: "multiplexed", rate: 500, loss: 1, seconds: 40 },
  { mode: "multiplexed", rate: 500, loss: 3, seconds: 40 },
  { mode: "multiplexed", rate: 20, loss: 1, seconds: 120 },
].map(({ mode, ...load }) => {
  const experiment = { ...MODES[mode], ...load, workMs: 2 };
  return {
    name: `TCP, ${mode}, ${load.rate} requests/s, ${load.loss} % loss`,
    metrics: ["p50", "p90", "p99"],
    // A few timeouts decide the tail of a busy multiplexed connection, so it varies widely between seeds.
    runs: mode === "multiplexed" && load.rate >= 500 ? 40 : 5,
    scenario: scenario(experiment),
    skip,
    measure: () => measure(experiment),
  };
});
