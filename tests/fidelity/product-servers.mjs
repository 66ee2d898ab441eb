// Starts each product with its defaults. A function returns the ports of its client, and the instance that the fault hits: `signal` and `restart`.

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { instance } from "./postgresql-server.mjs";
import { HOST, freePorts, listening } from "./processes.mjs";

export const here = (name) => fileURLToPath(new URL(name, import.meta.url));

/** Starts a server that can be started again. */
async function server(sandbox, port, program, args, options = {}) {
  const start = () => sandbox.start(program, args.map(String), { cwd: sandbox.folder, ...options });
  const signal = start();
  if (port) await listening(port);
  return { signal, restart: start };
}

function file(sandbox, name, text) {
  writeFileSync(path.join(sandbox.folder, name), text);
  return path.join(sandbox.folder, name);
}

async function proxy(sandbox, program, args) {
  const [port, ...ports] = await freePorts(3);
  const [victim] = await Promise.all(ports.map((one) => server(sandbox, one, process.execPath, [here("backend.mjs"), one, 1000, 20])));
  await server(sandbox, port, program, args(`${HOST}:${port}`, ports.map((one) => `${HOST}:${one}`)));
  return { ports: [port], ...victim };
}

export const nginx = (sandbox) =>
  proxy(sandbox, "nginx", (address, [first, second]) => {
    const http = `access_log off; upstream app { server ${first}; server ${second}; } server { listen ${address}; location / { proxy_pass http://app; } }`;
    return ["-p", sandbox.folder, "-e", "error.log", "-c", file(sandbox, "nginx.conf", `daemon off; pid pid; events {} http { ${http} }`)];
  });

export const haproxy = (sandbox) =>
  proxy(sandbox, "haproxy", (address, [first, second]) => {
    const lines = ["global", "maxconn 1000", "listen app", "mode http", "balance roundrobin", `bind ${address}`, `server a ${first}`, `server b ${second}`, ""];
    return ["-db", "-f", file(sandbox, "haproxy.cfg", lines.join("\n"))];
  });

export async function postgresql(sandbox) {
  const database = await instance(sandbox, "data");
  await database.create();
  await database.start();
  // Each backend has a process group of its own.
  const signal = (name) => {
    const parent = readFileSync(path.join(database.data, "postmaster.pid"), "utf8").split("\n")[0];
    const children = readFileSync(`/proc/${parent}/task/${parent}/children`, "utf8").trim().split(" ");
    for (const pid of [parent, ...children]) {
      try {
        process.kill(Number(pid), name);
      } catch (error) {
        if (error.code !== "ESRCH") throw error;
      }
    }
  };
  return { ports: [database.port], signal: (name) => (name === "SIGKILL" ? database.crash() : signal(name)), restart: () => database.start() };
}

/** The fault hits the database behind it. */
export async function pgbouncer(sandbox) {
  const [database, [port]] = [await postgresql(sandbox), await freePorts(1)];
  const settings = { listen_addr: HOST, listen_port: port, unix_socket_dir: "", auth_type: "any", pool_mode: "transaction", max_client_conn: 1000 };
  const lines = ["[databases]", `postgres = host=${HOST} port=${database.ports[0]} user=postgres`, "[pgbouncer]", ...Object.entries(settings).map((entry) => entry.join(" = "))];
  await server(sandbox, port, "pgbouncer", [...(process.getuid() === 0 ? ["-u", "postgres"] : []), file(sandbox, "pgbouncer.ini", lines.join("\n"))]);
  return { ...database, ports: [port] };
}

export async function mysql(sandbox) {
  const [port] = await freePorts(1);
  const args = ["--no-defaults", `--datadir=${path.join(sandbox.folder, "data")}`, ...(process.getuid() === 0 ? ["--user=root"] : [])];
  await new Promise((resolve) => sandbox.start(process.env.MYSQLD, [...args, "--initialize-insecure"]).child.on("exit", resolve));
  const network = [`--bind-address=${HOST}`, `--port=${port}`, "--mysqlx=0", `--socket=${path.join(sandbox.folder, "socket")}`];
  return { ports: [port], ...(await server(sandbox, port, process.env.MYSQLD, [...args, ...network])) };
}

export async function mongodb(sandbox) {
  const ports = await freePorts(3);
  const member = (port) => {
    mkdirSync(path.join(sandbox.folder, String(port)));
    return server(sandbox, port, process.env.MONGOD, ["--replSet", "set", "--bind_ip", HOST, "--port", port, "--dbpath", port, "--nounixsocket"]);
  };
  return { ports, ...(await Promise.all(ports.map(member)))[0] };
}

export async function redis(sandbox) {
  const ports = await freePorts(1);
  return { ports, ...(await server(sandbox, ports[0], "redis-server", ["--bind", HOST, "--port", ports[0]])) };
}

export async function memcached(sandbox) {
  const ports = await freePorts(2);
  const user = execFileSync("id", ["-un"], { encoding: "utf8" }).trim();
  return { ports, ...(await Promise.all(ports.map((port) => server(sandbox, port, "memcached", ["-l", HOST, "-p", port, "-u", user]))))[0] };
}

/** Starts RabbitMQ and `count` consumers with these arguments of Python. The fault hits the first consumer. */
async function queue(sandbox, count, work, args) {
  const [port, peers, epmd] = await freePorts(3);
  const env = {
    ...process.env,
    HOME: sandbox.folder,
    ERL_EPMD_ADDRESS: HOST,
    ERL_EPMD_PORT: epmd,
    RABBITMQ_NODENAME: `broker${port}@localhost`,
    RABBITMQ_NODE_IP_ADDRESS: HOST,
    RABBITMQ_NODE_PORT: port,
    RABBITMQ_DIST_PORT: peers,
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "-kernel inet_dist_use_interface {127,0,0,1}",
    RABBITMQ_MNESIA_BASE: sandbox.folder,
    RABBITMQ_LOG_BASE: sandbox.folder,
    RABBITMQ_ENABLED_PLUGINS_FILE: file(sandbox, "plugins", "[]."),
  };
  await server(sandbox, epmd, "epmd", [], { env });
  await server(sandbox, port, "/usr/lib/rabbitmq/bin/rabbitmq-server", [], { env });
  const jobs = { BROKER_PORT: port, WORK: work, PYTHONPATH: here("."), PYTHONDONTWRITEBYTECODE: 1 };
  const consumer = () => server(sandbox, null, process.env.PYTHON, args, { env: { ...process.env, ...jobs } });
  return { env: jobs, ...(await Promise.all(Array.from({ length: count }, consumer)))[0] };
}

export const rabbitmq = (sandbox) => queue(sandbox, 2, 0.02, [here("jobs.py"), "consume"]);

export const celery = (sandbox) => queue(sandbox, 1, 1, ["-m", "celery", "-A", "jobs", "worker", "--pool=threads", "--concurrency=16"]);
