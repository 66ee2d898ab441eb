// HAProxy and nginx in front of three backends. The prediction imports the configuration that the proxy runs with.

import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { offer } from "./load.mjs";
import { HOST, freePorts, listening } from "./processes.mjs";

const BACKEND = fileURLToPath(new URL("backend.mjs", import.meta.url));
const [RATE, THREADS, WORK, TIMEOUT] = [40, 8, 80, 6];

/** The fault hits the first backend, and the load lasts for `SECONDS` unless a case says otherwise. */
const [SECONDS, FAULT_AT, FAULT_LASTS] = [50, 10, 25];

const haproxy = (settings, server = "") => ({
  product: "haproxy",
  configuration: ([port, ...backends]) =>
    ["global", "nbthread 1", "maxconn 1000", "defaults", "mode http", "timeout client 30s", "timeout connect 4s", "timeout server 3s"]
      .concat("listen app", `bind ${HOST}:${port}`, settings)
      .concat(backends.map((backend, place) => `server app${place} ${HOST}:${backend} ${server}`))
      .join("\n") + "\n",
  args: (_, file) => ["-db", "-f", file],
});

const nginx = (location, server = "") => ({
  product: "nginx",
  configuration: ([port, ...backends]) => `daemon off; worker_processes 1; pid pid; events {}
http {
  access_log off; limit_req_zone $server_port zone=all:1m rate=30r/s;
  upstream app { ${backends.map((backend) => `server ${HOST}:${backend} ${server};`).join(" ")} }
  server { listen ${HOST}:${port}; location / { proxy_pass http://app; ${location} } }
}
`,
  args: (folder, file) => ["-p", folder, "-e", "error.log", "-c", file],
});

function scenario({ fault, seconds = SECONDS, spread }) {
  const faults = { crash: {}, pause: {}, slow: { at: "0s", lasts: undefined, factor: 5 } };
  return {
    v: 1,
    duration: `${seconds + TIMEOUT}s`,
    cool_down: `${TIMEOUT}s`,
    nodes: {
      users: { kind: "client" },
      lb: { kind: "balancer" },
      app: { kind: "service", replicas: 3, concurrency: THREADS, handlers: { any: [{ work: spread ? `exp(${WORK}ms)` : `${WORK}ms` }] } },
    },
    network: { latency: "0.1ms" },
    calls: { "users->lb": { timeout: `${TIMEOUT}s` }, "lb->app": {} },
    workload: { users: { loop: "open", to: "lb", rate: `${RATE}/s` } },
    faults: fault ? [{ fault, target: "app/1", at: `${FAULT_AT}s`, lasts: `${FAULT_LASTS}s`, ...faults[fault] }] : [],
  };
}

async function measure(sandbox, proxy, { fault, seconds = SECONDS, spread }) {
  const ports = await freePorts(4);
  const start = (port) => {
    const work = fault === "slow" && port === ports[1] ? 5 * WORK : WORK;
    return sandbox.start(process.execPath, [BACKEND, port, THREADS, work, spread ? "exp" : ""].map(String));
  };
  const [first] = ports.slice(1).map(start);
  await Promise.all(ports.slice(1).map(listening));
  const file = path.join(sandbox.folder, "proxy.conf");
  writeFileSync(file, proxy.configuration(ports));
  sandbox.start(proxy.product, proxy.args(sandbox.folder, file));
  await listening(ports[0]);
  const inject = async () => {
    await delay(FAULT_AT * 1000);
    first(fault === "crash" ? "SIGKILL" : "SIGSTOP");
    await delay(FAULT_LASTS * 1000);
    return fault === "crash" ? start(ports[1]) : first("SIGCONT");
  };
  const injected = ["crash", "pause"].includes(fault) && inject();
  return (await Promise.all([offer(ports[0], { rate: RATE, seconds, timeout: TIMEOUT }), injected]))[0];
}

const behind = (name, proxy, conditions, metrics = ["availability"]) => ({
  name,
  metrics,
  scenario: scenario(conditions),
  imports: { product: proxy.product, text: proxy.configuration([8000, 8001, 8002, 8003]), call: "lb->app" },
  measure: (sandbox) => measure(sandbox, proxy, conditions),
});

const CRASH = { fault: "crash" };

export const cases = [
  behind("HAProxy, a backend killed, no checks", haproxy("balance roundrobin"), CRASH, ["availability", "mean"]),
  behind("HAProxy, a backend killed, checks and redispatch", haproxy("balance roundrobin\noption redispatch", "check"), CRASH),
  behind("HAProxy, a backend frozen, TCP checks", haproxy("balance roundrobin", "check"), { fault: "pause" }),
  behind("HAProxy, a backend frozen, HTTP checks", haproxy("balance roundrobin\noption httpchk GET /health", "check"), { fault: "pause" }),
  behind("HAProxy, a slow backend, least connections", haproxy("balance leastconn"), { fault: "slow" }, ["mean"]),
  behind("HAProxy, a backend killed, least connections, no checks", haproxy("balance leastconn"), CRASH),
  behind("HAProxy, a backend killed, maxconn, no checks", haproxy("balance roundrobin", "maxconn 4"), CRASH),
  behind("HAProxy, a backend frozen, maxconn", haproxy("balance roundrobin", "maxconn 4"), { fault: "pause" }),
  behind("nginx, a backend frozen, max_conns", nginx("proxy_read_timeout 3s; proxy_next_upstream off;", "max_conns=4 max_fails=0"), { fault: "pause" }),
  behind("nginx, a backend killed", nginx(""), CRASH),
  behind("nginx, 2 % of attempts time out", nginx("proxy_read_timeout 313ms;"), { spread: true, seconds: 300 }),
  behind("nginx, 2 % of attempts time out, max_fails=0", nginx("proxy_read_timeout 313ms;", "max_fails=0"), { spread: true }),
  behind("nginx, limit_req below the load", nginx("limit_req zone=all burst=5 nodelay;"), {}),
];
