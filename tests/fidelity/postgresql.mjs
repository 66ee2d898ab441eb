// PostgreSQL under pgbench: users who move money between two columns' rows of a few accounts.

import { writeFileSync } from "node:fs";
import path from "node:path";
import { instance } from "./postgresql-server.mjs";

const [USERS, ACCOUNTS, THINK, WORK, SECONDS] = [10, 12, 80, 40, 90];

const ISOLATION = { "READ COMMITTED": "read-committed", "REPEATABLE READ": "snapshot", SERIALIZABLE: "serializable-snapshot" };

/** Statements in both notations. Column `a` or `b` of the model is a row of its own in the table. */
const row = (column) => `id = :account * 2 + ${column === "a" ? 0 : 1}`;
const update = (column) => ({ sql: `UPDATE money SET n = n + 1 WHERE ${row(column)};`, model: { write: { [column]: `${column} + 1` } } });
const read = (column) => ({ sql: `SELECT n FROM money WHERE ${row(column)};`, model: { read: [column] } });
const work = { sql: `\\sleep ${WORK} ms`, model: { work: `${WORK}ms` } };

const CROSSED = [
  [update("a"), work, update("b")],
  [update("b"), work, update("a")],
];
const ORDERED = [CROSSED[0], CROSSED[0]];
const READ_MODIFY_WRITE = Array(2).fill([read("a"), work, update("a")]);

function scenario(isolation, [one, other]) {
  const transactions = { one: one.map(({ model }) => model), other: other.map(({ model }) => model) };
  const each = (value) => ({ one: value("one"), other: value("other") });
  return {
    v: 1,
    duration: `${SECONDS}s`,
    requests: each(() => ({ does: "write", keys: ACCOUNTS })),
    nodes: {
      users: { kind: "client" },
      app: { kind: "service", handlers: each((transaction) => [{ transaction, at: "db" }]) },
      db: { kind: "database", isolation: ISOLATION[isolation], deadlock_timeout: "1s", rows: ACCOUNTS, values: { a: 0, b: 0 }, transactions },
    },
    network: { latency: "0.1ms" },
    workload: { users: { loop: "closed", to: "app", users: USERS, think: `${THINK}ms`, mix: { requests: ["one", "other"] } } },
  };
}

async function measure(sandbox, isolation, transactions) {
  const { create, start, sql, run, address: server } = await instance(sandbox, "data");
  await create();
  // A table this small would be scanned whole, and SERIALIZABLE would then lock all of it.
  await start("enable_seqscan=off");
  const table = `CREATE TABLE money (id int PRIMARY KEY, n int); INSERT INTO money SELECT generate_series(0, ${2 * ACCOUNTS}), 0`;
  await sql(table);
  const scripts = transactions.flatMap((statements, place) => {
    const begin = [`\\set account random(0, ${ACCOUNTS - 1})`, `\\sleep ${THINK} ms`, `BEGIN ISOLATION LEVEL ${isolation};`];
    const file = path.join(sandbox.folder, `${place}.sql`);
    writeFileSync(file, [...begin, ...statements.map(({ sql }) => sql), "COMMIT;\n"].join("\n"));
    return ["-f", file];
  });
  const { stdout } = await run("pgbench", [...server, ...scripts, "-n", "-c", String(USERS), "-T", String(SECONDS), "postgres"]);
  const [committed, failed] = [/actually processed: (\d+)/, /failed transactions: (\d+)/].map((line) => Number(line.exec(stdout)[1]));
  return { goodput: committed / SECONDS, availability: committed / (committed + failed) };
}

const under = (name, isolation, transactions) => ({
  name: `PostgreSQL, ${name}, ${isolation}`,
  metrics: ["goodput", "availability"],
  scenario: scenario(isolation, transactions),
  measure: (sandbox) => measure(sandbox, isolation, transactions),
});

export const cases = [
  under("crossed updates", "READ COMMITTED", CROSSED),
  under("crossed updates", "SERIALIZABLE", CROSSED),
  under("ordered updates", "READ COMMITTED", ORDERED),
  under("read-modify-write", "REPEATABLE READ", READ_MODIFY_WRITE),
];
