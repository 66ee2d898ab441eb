// Starts real servers on loopback, and stops them again.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";

export const HOST = "127.0.0.1";

/** No server outlives this, even if the harness is killed. */
const LIFETIME = "600";

/** Ports that are free now. */
export async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, HOST));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/** Waits until `attempt` gives a truthy value, and returns it. */
export async function until(what, attempt, pause = 50) {
  for (const end = Date.now() + 60_000; Date.now() < end; await delay(pause)) {
    const result = await attempt().catch(() => null);
    if (result) return result;
  }
  throw new Error(`expected ${what} within 60 s`);
}

export const listening = (port) =>
  until(`a server on port ${port}`, async () => {
    const socket = connect(port, HOST);
    await once(socket, "connect");
    return socket.destroy();
  });

/** The processes and files of one case. */
export class Sandbox {
  folder = mkdtempSync(path.join(tmpdir(), "netsplit-fidelity-"));
  #running = new Set();

  /** Starts a program in its own process group, and returns a function that sends the group a signal. */
  start(program, args, options = {}) {
    const child = spawn("timeout", ["--signal=KILL", LIFETIME, program, ...args], { detached: true, stdio: "ignore", ...options });
    const signal = (name) => this.#running.has(signal) && process.kill(-child.pid, name);
    this.#running.add(signal);
    child.on("exit", () => this.#running.delete(signal));
    return Object.assign(signal, { child });
  }

  close() {
    for (const signal of this.#running) signal("SIGKILL");
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
