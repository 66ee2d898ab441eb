// Prints latency percentiles of requests over TCP under packet loss. `tcp.mjs` runs it in a new network namespace.

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { HOST, until } from "./processes.mjs";

const MESSAGE_BYTES = 100;

/** @type {import("./tcp.mjs").Experiment} */
const { connections, streams, rate, loss, seconds, workMs } = JSON.parse(process.argv[2]);

/**
 * @param {import("node:net").Socket} socket
 * @param {(message: Buffer) => void} handle
 */
function onMessage(socket, handle) {
  socket.setNoDelay().on("readable", () => {
    for (let message = socket.read(MESSAGE_BYTES); message; message = socket.read(MESSAGE_BYTES)) handle(message);
  });
}

// A new namespace has no interface that is up. Anywhere else, the rule below would drop the machine's own packets.
if (Object.keys(networkInterfaces()).length > 0) throw new Error("expected a new network namespace, found active interfaces");
execFileSync("ip", ["link", "set", "lo", "up"]);

const server = createServer((socket) => onMessage(socket, (message) => setTimeout(() => socket.write(message), workMs)));
await once(server.listen(0, HOST), "listening");

/** @type {import("node:net").Socket[]} One entry for each free stream. */
const free = [];
/** @type {string[]} Requests that wait for a stream. A request is its arrival time. */
const queued = [];
/** @type {number[]} In seconds. */
const latencies = [];

function dispatch() {
  while (free.length > 0 && queued.length > 0) free.pop().write(queued.shift());
}

for (let opened = 0; opened < connections; opened += 1) {
  const socket = connect(server.address().port, HOST);
  await once(socket, "connect");
  free.push(...Array(streams).fill(socket));
  onMessage(socket, (message) => {
    latencies.push((performance.now() - Number(message)) / 1000);
    free.push(socket);
    dispatch();
  });
}

const rule = `numgen random mod 10000 < ${Math.round(100 * loss)} drop`;
if (loss > 0) execFileSync("nft", [`table ip loss { chain incoming { type filter hook input priority 0; ${rule}; }; }`]);

const count = rate * seconds;
for (let sent = 0, due = performance.now(); sent < count; sent += 1) {
  due -= (1000 * Math.log(1 - Math.random())) / rate;
  if (due > performance.now()) await delay(due - performance.now());
  queued.push(String(performance.now()).padEnd(MESSAGE_BYTES));
  dispatch();
}
await until("every response", async () => latencies.length === count);

latencies.sort((a, b) => a - b);
const percentiles = [50, 90, 99].map((rank) => [`p${rank}`, latencies[Math.floor((count * rank) / 100)]]);
process.stdout.write(JSON.stringify(Object.fromEntries(percentiles)), () => process.exit());
