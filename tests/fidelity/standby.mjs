// PostgreSQL with a streaming standby: a pool during a failover, a hot row, and a lost standby.
// The loads are light and fsync is off, so that waiting decides each result, and not the machine's speed.

import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { Socket } from "node:net";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { instance, relay } from "./postgresql-server.mjs";
import { HOST, until } from "./processes.mjs";

/** @typedef {import("./processes.mjs").Sandbox} Sandbox */
/** @typedef {{ ttl: number, timeout?: number, lifetime?: number, open?: number }} PoolOptions Times in seconds, and the connections that start open. */

const [SECONDS, RATE, POOL_SIZE, USERS] = [60, 10, 4, 8];
const [FAULT_AT, FAILOVER, OUTAGE] = [10, 2, 20];
const SYNC = "synchronous_standby_names=*";

/** @param {number} seconds */
const sleep = (seconds) => delay(1000 * seconds);

/**
 * Starts a primary and its standby.
 * @param {Sandbox} sandbox
 * @param {string[]} extra Settings of both.
 * @param {number} latency Between them, one way, in milliseconds.
 */
async function cluster(sandbox, extra = [], latency = 0) {
  const [primary, standby] = [await instance(sandbox, "primary"), await instance(sandbox, "standby")];
  const settings = ["fsync=off", "max_connections=300", ...extra];
  await primary.create();
  await primary.start(...settings);
  await standby.run("pg_basebackup", [...primary.address, "-D", standby.data, "-R", "--no-sync", "--checkpoint=fast"]);
  const link = await relay(primary.port, latency);
  const startStandby = () => standby.start(...settings, `primary_conninfo=host=${HOST} port=${link.port} user=postgres`);
  await startStandby();
  await primary.sql("CREATE TABLE writes (id int); CREATE TABLE stock AS SELECT 0 AS sold");
  await until("the standby's tables", () => standby.sql("SELECT sold FROM stock"), 200);
  return { primary, standby, startStandby, startPrimary: () => primary.start(...settings) };
}

/**
 * Inserts rows through a node-postgres pool, and returns the acknowledged ids. The port in `record` stands for a DNS record.
 * @param {{ port: number }} record
 * @param {PoolOptions} options
 */
async function insertRows(record, { ttl, timeout = 0, lifetime = 0, open = 0 }) {
  const { Client, Pool } = createRequire(import.meta.url)("pg");
  let cached = record.port;
  const expiry = setInterval(() => (cached = record.port), 1000 * ttl);
  class ResolvingClient extends Client {
    constructor() {
      super({ host: HOST, port: cached, user: "postgres", query_timeout: 1000 * timeout, stream: () => new Socket().unref() });
      this.on("error", () => {});
    }
  }
  const pool = new Pool({ Client: ResolvingClient, max: POOL_SIZE, idleTimeoutMillis: 0, connectionTimeoutMillis: 1000, maxLifetimeSeconds: lifetime });
  pool.on("error", () => {});
  for (const client of await Promise.all(Array.from({ length: open }, () => pool.connect()))) client.release();
  /** @type {number[]} */
  const acknowledged = [];
  /** @param {number} id */
  const insert = async (id) => {
    const client = await pool.connect();
    /** @type {{ code?: string } | undefined} */
    const error = await new Promise((done) => client.query("INSERT INTO writes VALUES ($1)", [id], done));
    if (!error) acknowledged.push(id);
    // As in HikariCP and sqlx, a timeout evicts the connection, and an SQL error does not.
    client.release(Boolean(error && !error.code));
  };
  for (let id = 0; id < SECONDS * RATE; id++) setTimeout(() => insert(id).catch(() => {}), (1000 * id) / RATE);
  await sleep(SECONDS + 2);
  clearInterval(expiry);
  return { acknowledged, availability: acknowledged.length / (SECONDS * RATE) };
}

/** @type {(options: PoolOptions, faults: object[], replication?: object) => object} */
const scenario = ({ ttl, timeout, lifetime, open }, faults, replication = {}) => ({
  v: 1,
  duration: `${SECONDS}s`,
  nodes: {
    users: { kind: "client" },
    app: { kind: "service", concurrency: 100, handlers: { any: [{ call: "db" }] } },
    db: { kind: "database", replication: { mode: "leader-follower", replicas: 2, timeout: `${FAILOVER}s`, ...replication } },
  },
  calls: {
    "users->app": { timeout: "2s" },
    "app->db": { timeout: timeout && `${timeout}s`, dns: { ttl: `${ttl}s` }, connections: { size: POOL_SIZE, least: open, wait: "1s", lifetime: lifetime && `${lifetime}s` } },
  },
  workload: { users: { loop: "open", to: "app", rate: `${RATE}/s`, mix: { reads: "0%" } } },
  faults: faults.map((fault) => ({ fault: "crash", at: `${FAULT_AT}s`, target: "db/1", ...fault })),
});

/**
 * The primary's host falls silent, or the primary restarts as a standby before the DNS record expires.
 * @param {"lost" | "demoted"} fate
 * @param {string} variant
 * @param {PoolOptions} options
 */
const failover = (fate, variant, options) => ({
  name: `PostgreSQL standby, pool on a ${fate} primary, ${variant}`,
  metrics: ["availability"],
  runs: 3,
  scenario: scenario(options, [fate === "lost" ? { scope: "host" } : { lasts: `${FAILOVER + 1}s` }]),
  /** @param {Sandbox} sandbox */
  async measure(sandbox) {
    const { primary, standby, startPrimary } = await cluster(sandbox);
    const host = await relay(primary.port, 0);
    const record = { port: host.port };
    const load = insertRows(record, options);
    await sleep(FAULT_AT);
    host.silent = fate === "lost";
    await Promise.all([primary.crash(), sleep(FAILOVER)]);
    await standby.promote();
    record.port = standby.port;
    if (fate === "demoted") {
      writeFileSync(path.join(primary.data, "standby.signal"), "");
      await startPrimary();
    }
    return load;
  },
});

/**
 * The standby is down for a while. Then the primary crashes, and the standby returns and is promoted.
 * @param {"sync" | "async"} acknowledge
 */
function lostStandby(acknowledge) {
  const options = { ttl: 1, timeout: 1 };
  const faults = [{ target: "db/2", lasts: `${OUTAGE + 1}s` }, { at: `${FAULT_AT + OUTAGE}s` }];
  return {
    name: `PostgreSQL standby, promoted after an outage, ${acknowledge}`,
    metrics: ["availability", "writes_lost"],
    runs: 3,
    scenario: scenario(options, faults, { acknowledge, min_in_sync_replicas: acknowledge === "sync" ? 2 : 1 }),
    /** @param {Sandbox} sandbox */
    async measure(sandbox) {
      const { primary, standby, startStandby } = await cluster(sandbox, acknowledge === "sync" ? [SYNC] : []);
      const record = { port: primary.port };
      const load = insertRows(record, options);
      await sleep(FAULT_AT);
      await Promise.all([standby.crash(), sleep(OUTAGE)]);
      await Promise.all([primary.crash().then(startStandby), sleep(FAILOVER)]);
      await standby.promote();
      record.port = standby.port;
      const { acknowledged, availability } = await load;
      const kept = new Set((await standby.sql("SELECT id FROM writes")).split("\n").map(Number));
      return { availability, writes_lost: acknowledged.filter((id) => !kept.has(id)).length };
    },
  };
}

/**
 * Users update one row, with a synchronous standby 40 ms away.
 * @param {string} level PostgreSQL's isolation level.
 * @param {string} isolation Netsplit's name for it.
 */
const hotRow = (level, isolation) => ({
  name: `PostgreSQL standby, hot row, ${level}`,
  metrics: ["goodput", "availability"],
  runs: 3,
  scenario: {
    v: 1,
    duration: `${SECONDS}s`,
    nodes: {
      users: { kind: "client" },
      app: { kind: "service", handlers: { any: [{ transaction: "sell", at: "db" }] } },
      db: {
        kind: "database",
        isolation,
        replication: { mode: "leader-follower", replicas: 2, acknowledge: "sync" },
        rows: 1,
        values: { sold: 0 },
        transactions: { sell: [{ write: { sold: "sold + 1" } }] },
      },
    },
    network: { links: { "db->db": { latency: "40ms" } } },
    workload: { users: { loop: "closed", to: "app", users: USERS, think: "20ms", mix: { reads: "0%" } } },
  },
  /** @param {Sandbox} sandbox */
  async measure(sandbox) {
    const { primary } = await cluster(sandbox, [SYNC], 40);
    const script = path.join(sandbox.folder, "sell.sql");
    writeFileSync(script, `\\sleep 20 ms\nBEGIN ISOLATION LEVEL ${level};\nUPDATE stock SET sold = sold + 1;\nCOMMIT;\n`);
    const { stdout } = await primary.run("pgbench", [...primary.address, "-f", script, "-n", "-c", String(USERS), "-T", String(SECONDS), "postgres"]);
    const [committed, failed] = [/actually processed: (\d+)/, /failed transactions: (\d+)/].map((line) => Number(line.exec(stdout)?.[1]));
    return { goodput: committed / SECONDS, availability: committed / (committed + failed) };
  },
});

export const cases = [
  failover("lost", "full, no timeout", { ttl: 5, open: POOL_SIZE }),
  failover("lost", "full, 1 s timeout", { ttl: 5, open: POOL_SIZE, timeout: 1 }),
  failover("lost", "not full, no timeout", { ttl: 5 }),
  failover("demoted", "no lifetime", { ttl: 25, timeout: 1 }),
  failover("demoted", "20 s lifetime", { ttl: 25, timeout: 1, lifetime: 20 }),
  hotRow("READ COMMITTED", "read-committed"),
  hotRow("REPEATABLE READ", "snapshot"),
  lostStandby("sync"),
  lostStandby("async"),
];
