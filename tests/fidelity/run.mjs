// Measures real servers, and prints Netsplit's prediction beside each result. `cargo xtask fidelity --help` lists the options.

import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { cases as chain } from "./chain.mjs";
import { cases as cpuChain } from "./cpu-chain.mjs";
import { cases as failover } from "./failover.mjs";
import { cases as postgresql } from "./postgresql.mjs";
import { predict } from "./predict.mjs";
import { Sandbox } from "./processes.mjs";
import { productTable } from "./product-table.mjs";
import { cases as products } from "./products.mjs";
import { cases as proxies } from "./proxies.mjs";
import { publish, table } from "./publish.mjs";
import { cases as redis } from "./redis.mjs";
import { cases as standby } from "./standby.mjs";
import { cases as tcp } from "./tcp.mjs";

const MEASURED = new URL("measured.json", import.meta.url);

/** Cases at once. Their servers mostly sleep. */
const LANES = 3;

const options = { only: { type: "string", default: "" }, recorded: { type: "boolean" }, record: { type: "boolean" } };
const { only, recorded, record } = parseArgs({ options }).values;
const all = [...proxies, ...postgresql, ...standby, ...failover, ...redis, ...chain, ...cpuChain, ...tcp, ...products];
const chosen = all.filter(({ name }) => name.toLowerCase().includes(only.toLowerCase()));
if (chosen.length === 0) throw new Error(`expected part of a case's name, found "${only}"`);
const measured = JSON.parse(readFileSync(MEASURED, "utf8"));

const sandboxes = new Set();
process.on("exit", () => sandboxes.forEach((sandbox) => sandbox.close()));
process.on("SIGINT", () => process.exit(130));

async function lane(waiting) {
  for (let next = waiting.shift(); next; next = waiting.shift()) {
    const reason = next.skip?.();
    if (reason) {
      console.error(`skipped ${next.name}: ${reason}; the table shows the recorded measurement`);
      continue;
    }
    const sandbox = new Sandbox();
    sandboxes.add(sandbox);
    console.error(`measuring ${next.name}`);
    const values = await next.measure(sandbox, { record });
    measured[next.name] = Object.fromEntries(next.metrics.map((metric) => [metric, Number(values[metric].toPrecision(4))]));
    sandbox.close();
    if (record) writeFileSync(MEASURED, `${JSON.stringify(measured, null, 2)}\n`);
  }
}

const waiting = recorded ? [] : [...chosen];
const shared = waiting.filter((one) => !("isExclusive" in one));
await Promise.all(Array.from({ length: LANES }, () => lane(shared)));
await lane(waiting.filter((one) => "isExclusive" in one));
const results = (record ? all : chosen).map((one) => ({ ...one, ...predict(one), measured: measured[one.name] }));
console.log(`${table(results)}\n\n${productTable(results.filter((result) => result.row))}`);
if (record) publish(results);
// Connections to a silent host never close, and would keep the process alive.
process.exit();
