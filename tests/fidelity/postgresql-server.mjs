// PostgreSQL instances in a sandbox, and a TCP relay that stands for the network in front of one.

import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, readdirSync } from "node:fs";
import { connect, createServer } from "node:net";
import path from "node:path";
import { promisify } from "node:util";
import { HOST, freePorts, until } from "./processes.mjs";

/** PostgreSQL refuses to run as root. */
function owner() {
  const isRoot = process.getuid?.() === 0;
  /** @param {string} flag */
  const id = (flag) => Number(execFileSync("id", isRoot ? [flag, "postgres"] : [flag]));
  return { uid: id("-u"), gid: id("-g") };
}

/** @param {string} name */
const program = (name) => `/usr/lib/postgresql/${Math.max(...readdirSync("/usr/lib/postgresql").map(Number))}/bin/${name}`;

/**
 * An instance with a port and a data folder. It has no data and does not run yet.
 * @param {import("./processes.mjs").Sandbox} sandbox
 * @param {string} folder
 */
export async function instance(sandbox, folder) {
  const [user, data, [port]] = [{ ...owner(), cwd: sandbox.folder }, path.join(sandbox.folder, folder), await freePorts(1)];
  chownSync(sandbox.folder, user.uid, user.gid);
  const address = ["-h", HOST, "-p", String(port), "-U", "postgres"];
  /** @type {(name: string, args: string[]) => Promise<{ stdout: string }>} */
  const run = (name, args) => promisify(execFile)(program(name), args, user);
  return {
    port,
    data,
    address,
    run,
    create: () => run("initdb", ["--auth=trust", "--no-sync", "--username=postgres", data]),
    /** @param {string[]} settings */
    start(...settings) {
      sandbox.start(program("postgres"), ["-D", data, "-h", HOST, "-p", String(port), "-k", "", ...settings.flatMap((one) => ["-c", one])], user);
      return until("PostgreSQL", () => run("pg_isready", address), 200);
    },
    crash: () => run("pg_ctl", ["stop", "-D", data, "-m", "immediate"]),
    promote: () => run("pg_ctl", ["promote", "-D", data]),
    /** @param {string} text */
    sql: async (text) => (await run("psql", [...address, "-At", "-c", text])).stdout.trim(),
  };
}

/**
 * Forwards connections to a port. Once `silent` is set, it drops data and closes nothing, like a lost host.
 * @param {number} target
 * @param {number} latency One way, in milliseconds.
 */
export async function relay(target, latency) {
  const state = { port: (await freePorts(1))[0], silent: false };
  /** @type {(from: import("node:net").Socket, to: import("node:net").Socket) => void} */
  const forward = (from, to) => {
    from.setNoDelay().unref();
    from.on("data", (data) => state.silent || setTimeout(() => to.write(data), latency));
    from.on("error", () => from.destroy()).on("close", () => state.silent || to.destroy());
  };
  const server = createServer((client) => {
    const upstream = connect(target, HOST);
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(server.listen(state.port, HOST).unref(), "listening");
  return state;
}
