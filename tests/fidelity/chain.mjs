// A chain of three traced services. `netsplit model` sees only its traces at two loads below saturation, and never its settings.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { offer, saturate } from "./load.mjs";
import { netsplit } from "./predict.mjs";
import { freePorts, listening } from "./processes.mjs";

const SERVICE = fileURLToPath(new URL("traced-service.mjs", import.meta.url));

/** Each calls the next. A request takes `work` milliseconds, plus an exponential time with the mean `spread`. */
const SERVICES = [
  { name: "storefront", route: "/checkout", replicas: 1, workers: 64, work: 20, spread: 5 },
  { name: "orders", route: "/orders", replicas: 2, workers: 3, work: 20, spread: 15 },
  { name: "inventory", route: "/stock", replicas: 1, workers: 16, work: 20, spread: 15 },
];

/** The recordings. The first is also the example of the page and the manual. */
const RECORDINGS = [
  { rate: 20, seconds: 28, file: new URL("../../static/examples/chain.otlp.jsonl.gz", import.meta.url) },
  { rate: 60, seconds: 30, file: new URL("chain-busy.otlp.jsonl.gz", import.meta.url) },
];

const [USERS, RATE, SECONDS, KILL_AT, TIMEOUT] = [48, 30, 40, 15, 6];

/** Starts the chain, and warms it up. The result has its port, its span file, and a function that kills a replica of `orders`. */
export async function start(sandbox, services = SERVICES) {
  const file = path.join(sandbox.folder, "spans.jsonl");
  const signals = {};
  const portsByService = Object.create(null);
  let next = [];
  for (const service of services.toReversed()) {
    const ports = await freePorts(service.replicas);
    const replica = (port, place) => sandbox.start(process.execPath, [SERVICE, JSON.stringify({ ...service, port, replica: place + 1, next, file })]);
    signals[service.name] = ports.map(replica);
    await Promise.all(ports.map(listening));
    portsByService[service.name] = ports;
    next = ports;
  }
  await offer(next[0], { rate: RATE, seconds: 5, timeout: TIMEOUT });
  return { port: next[0], ports: portsByService, file, kill: () => signals.orders[0]("SIGKILL") };
}

export async function record(chain, { rate, seconds, file }) {
  await delay(2000);
  writeFileSync(chain.file, "");
  await offer(chain.port, { rate, seconds, timeout: TIMEOUT });
  await delay(2000);
  mkdirSync(new URL(".", file), { recursive: true });
  writeFileSync(file, gzipSync(readFileSync(chain.file), { level: 9 }));
}

let fitted;

/** The fitted model under another load. */
function model(load, faults = []) {
  fitted ??= netsplit(["model", ...RECORDINGS.map(({ file }) => fileURLToPath(file))]);
  const { nodes, network, requests, workload } = fitted;
  const users = { to: workload.users.to, mix: workload.users.mix, ...load };
  return { v: 1, duration: `${SECONDS + TIMEOUT}s`, cool_down: `${TIMEOUT}s`, nodes, network, requests, workload: { users }, faults };
}

export const cases = [
  {
    name: "Traced chain, saturated",
    metrics: ["throughput"],
    scenario: () => model({ loop: "closed", users: USERS, think: "0s" }),
    async measure(sandbox, { record: isRecording }) {
      const chain = await start(sandbox);
      if (isRecording) for (const recording of RECORDINGS) await record(chain, recording);
      return saturate(chain.port, { users: USERS, seconds: SECONDS, timeout: TIMEOUT });
    },
  },
  {
    name: "Traced chain, a replica killed",
    metrics: ["availability"],
    scenario: () => model({ loop: "open", rate: `${RATE}/s` }, [{ fault: "crash", target: "orders/1", at: `${KILL_AT}s` }]),
    async measure(sandbox) {
      const chain = await start(sandbox);
      const killed = delay(KILL_AT * 1000).then(chain.kill);
      return (await Promise.all([offer(chain.port, { rate: RATE, seconds: SECONDS, timeout: TIMEOUT }), killed]))[0];
    },
  },
];
