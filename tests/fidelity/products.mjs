// Each product with its defaults and its usual client, while one instance is killed or stopped. The prediction comes from the product's one-line node.

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { mean } from "./load.mjs";
import * as servers from "./product-servers.mjs";

/** The seconds of load, and the start and length of the fault. */
export const [SECONDS, FAULT_AT, FAULT_LASTS] = [30, 5, 10];

/** A request stalls if it takes longer than this many seconds. */
const STALL = 1;

/** The seconds in which the last requests can finish. */
const DRAIN = 35;

const service = (...steps) => ({ kind: "service", threads: 1000, handlers: { any: steps } });
const proxied = (product) => ({ client: "http", reads: "100%", target: "app/1", nodes: { entry: { product, to: "app" }, app: { ...service({ wait: "20ms" }), replicas: 2 } } });
const stored = (product, settings = {}) => ({ client: product, target: "db", nodes: { entry: service({ call: "db" }), db: { product, ...settings } }, loses: true });
const queued = (product, client, worker) => ({
  client,
  script: "jobs.py",
  target: "worker/1",
  nodes: { entry: service({ publish: "jobs", to: "queue" }), queue: { product, topics: { jobs: { to: ["worker"] } } }, worker },
});

const SETUPS = {
  nginx: { name: "nginx", victim: "a server", ...proxied("nginx") },
  haproxy: { name: "HAProxy", victim: "a server", ...proxied("haproxy") },
  pgbouncer: { name: "PgBouncer", victim: "its database", ...stored("postgresql"), nodes: { entry: service({ call: "pool" }), pool: { product: "pgbouncer", to: "db" }, db: { product: "postgresql" } } },
  postgresql: { name: "PostgreSQL", victim: "the server", ...stored("postgresql") },
  mysql: { name: "MySQL", victim: "the server", ...stored("mysql") },
  mongodb: { name: "MongoDB", victim: "the primary", ...stored("mongodb", { replicas: 3 }), target: "leader:db", lasts: 20 },
  redis: { name: "Redis", victim: "the server", ...stored("redis") },
  memcached: { name: "Memcached", victim: "a server", client: "memcached", reads: "100%", target: "cache/1", nodes: { entry: service({ cached: "cache", load: [] }), cache: { product: "memcached", replicas: 2 } } },
  rabbitmq: { name: "RabbitMQ", victim: "a consumer", ...queued("rabbitmq", "amqp", { ...service({ wait: "20ms" }), replicas: 2, threads: 1 }) },
  celery: { name: "Celery", victim: "the worker", rate: 8, ...queued("celery", "celery", { ...service({ wait: "1s" }), threads: 16 }) },
};

const FAULTS = { killed: "crash", stopped: "pause" };

function scenario({ nodes, target, rate, lasts, loses, reads = "0%" }, fault, calls) {
  return {
    v: 1,
    duration: `${SECONDS + DRAIN}s`,
    warm_up: "0s",
    cool_down: `${DRAIN}s`,
    nodes: { users: { kind: "client" }, ...nodes },
    calls,
    slos: loses ? ["writes_lost <= 0"] : [],
    workload: { users: { loop: "open", to: "entry", rate: `${rate}/s`, arrivals: "constant", mix: { reads, keys: 100_000 } } },
    faults: [{ fault, target, at: `${FAULT_AT}s`, lasts: `${lasts}s` }],
  };
}

/** Runs the client through the fault, and returns what it prints at the end. */
async function observe(sandbox, product, { client, script = "clients.py", rate, lasts }, fault) {
  const { ports = [], env, signal, restart } = await servers[product](sandbox);
  const args = [servers.here(script), client, rate, SECONDS, ...ports].map(String);
  const python = spawn(process.env.PYTHON, args, { cwd: sandbox.folder, env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "inherit"], timeout: 300_000 });
  const lines = createInterface(python.stdout)[Symbol.asyncIterator]();
  if ((await lines.next()).done) throw new Error(`the client of ${product} did not start`);
  await delay(FAULT_AT * 1000);
  await signal(fault === "crash" ? "SIGKILL" : "SIGSTOP");
  await delay(lasts * 1000);
  await (fault === "crash" ? restart() : signal("SIGCONT"));
  return JSON.parse((await lines.next()).value);
}

/** One run of the servers gives two cases: one whose users wait, and one whose users give up on a request that stalls. */
function casesOf(product, words) {
  const [setup, fault] = [{ rate: 20, lasts: FAULT_LASTS, ...SETUPS[product] }, FAULTS[words]];
  const row = `${setup.name}, ${setup.victim} ${words}`;
  let run;
  const common = (name, calls, metrics, values) => ({
    name,
    row,
    metrics,
    runs: 3,
    scenario: scenario(setup, fault, calls),
    measure: async (sandbox) => values(await (run ??= observe(sandbox, product, setup, fault))),
  });
  if (setup.script) {
    return [common(`Product: ${row}`, {}, ["event_p99", "events_lost"], ({ delays, lost }) => ({ event_p99: delays[Math.floor(0.99 * delays.length)], events_lost: lost }))];
  }
  const patient = ({ requests, lost }) => ({ availability: mean(requests.map(({ ok }) => Number(ok))), writes_lost: lost });
  const impatient = ({ requests }) => {
    const harmed = requests.filter(({ ok, latency }) => !ok || latency > STALL);
    const late = harmed.map(({ at }) => at - FAULT_AT - setup.lasts);
    return { availability: 1 - harmed.length / requests.length, recovery: Math.max(0, ...late) };
  };
  return [
    common(`Product: ${row}`, {}, ["availability", ...(setup.loses ? ["writes_lost"] : [])], patient),
    common(`Product: ${row}, ${STALL} s timeout`, { "users->entry": { timeout: `${STALL}s` } }, ["availability", "recovery"], impatient),
  ];
}

const pairs = Object.keys(SETUPS).flatMap((product) => Object.keys(FAULTS).map((words) => casesOf(product, words)));

/** The second cases come last, so that none occupies a lane while its servers run. */
export const cases = [0, 1].flatMap((place) => pairs.flatMap((pair) => pair[place] ?? []));
