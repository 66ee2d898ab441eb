// The traced chain with CPU-bound work. `netsplit model` sees one recording at a low load, the manifests, and the CPU usage in that time.

import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { record, start } from "./chain.mjs";
import { saturate } from "./load.mjs";
import { netsplit } from "./predict.mjs";
import { HOST } from "./processes.mjs";

/** A request computes for `compute` milliseconds and then sleeps, so self time alone does not give the capacity. */
const SERVICES = [
  { name: "storefront", route: "/checkout", replicas: 1, workers: 200, compute: 1, work: 20, spread: 5 },
  { name: "orders", route: "/orders", replicas: 1, workers: 200, compute: 25, work: 20, spread: 15 },
  { name: "inventory", route: "/stock", replicas: 1, workers: 200, compute: 1, work: 20, spread: 15 },
];

const RECORDING = { rate: 10, seconds: 30, file: new URL("cpu-chain.otlp.jsonl.gz", import.meta.url) };
const TOP = new URL("cpu-chain.top.txt", import.meta.url);
const [USERS, SECONDS, TIMEOUT] = [24, 20, 6];

/** A Node.js process runs its handlers on one core, which the manifests state as its limit. */
const MANIFESTS = SERVICES.map(({ name, replicas }) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name },
  spec: { replicas, template: { spec: { containers: [{ name, image: name, resources: { limits: { cpu: "1" } } }] } } },
}));

/**
 * The CPU seconds that each service has used so far, and its memory in bytes.
 * @param {Record<string, number[]>} ports
 * @returns {Promise<{ seconds: number, memory: number }[]>}
 */
const usage = (ports) => Promise.all(SERVICES.map(async ({ name }) => JSON.parse(await (await fetch(`http://${HOST}:${ports[name][0]}/usage`)).text())));

/**
 * Records the traces, and the CPU usage of the processes in the format of `kubectl top pods`.
 * @param {{ ports: Record<string, number[]> }} chain
 */
async function recordWithUsage(chain) {
  const before = await usage(chain.ports);
  await record(chain, RECORDING);
  const rows = (await usage(chain.ports)).map(({ seconds, memory }, index) => {
    const millicores = Math.ceil((1000 * (seconds - before[index].seconds)) / RECORDING.seconds);
    return [`${SERVICES[index].name}-0`, `${millicores}m`, `${Math.round(memory / 2 ** 20)}Mi`];
  });
  const lines = [["NAME", "CPU(cores)", "MEMORY(bytes)"], ...rows].map(([name, cpu, memory]) => `${name.padEnd(15)}${cpu.padEnd(13)}${memory}\n`);
  writeFileSync(TOP, lines.join(""));
}

export const cases = [
  {
    name: "CPU-bound chain, saturated",
    metrics: ["throughput"],
    isExclusive: true,
    scenario() {
      const files = [fileURLToPath(RECORDING.file), fileURLToPath(TOP), "-"];
      const { nodes, network, requests, workload } = netsplit(["model", ...files], JSON.stringify(MANIFESTS));
      const users = { to: workload.users.to, mix: workload.users.mix, loop: "closed", users: USERS, think: "0s" };
      return { v: 1, duration: `${SECONDS + TIMEOUT}s`, cool_down: `${TIMEOUT}s`, nodes, network, requests, workload: { users } };
    },
    /**
     * @param {import("./processes.mjs").Sandbox} sandbox
     * @param {{ record?: boolean }} options
     */
    async measure(sandbox, options) {
      const chain = await start(sandbox, SERVICES);
      if (options.record) await recordWithUsage(chain);
      return saturate(chain.port, { users: USERS, seconds: SECONDS, timeout: TIMEOUT });
    },
  },
];
