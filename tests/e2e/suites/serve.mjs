// `cargo xtask serve`, from the moment that it announces the playground, and plain `trunk serve`.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { FULL, RELEASE, Skipped } from "../harness.mjs";
import { button, dialog, dragToEnd, fromHeader, metrics, settled, shared, slider, state } from "../page.mjs";

/** Stands in for Cargo, and holds back the builds that follow the page until the file `resume` exists. */
const CARGO = `#!/bin/sh
case "$*" in *netsplit-tools*|*netsplit-site*) until [ -e "$(dirname "$0")/resume" ]; do sleep 0.2; done ;; esac
PATH="$NETSPLIT_TEST_PATH" exec cargo "$@"
`;

/** `commandLine` receives a temporary folder. */
function startServer(commandLine, variables) {
  const folder = mkdtempSync(path.join(tmpdir(), "netsplit-serve-"));
  writeFileSync(path.join(folder, "cargo"), CARGO, { mode: 0o755 });
  const env = { ...process.env, ...variables, NETSPLIT_TEST_PATH: process.env.PATH, PATH: `${folder}:${process.env.PATH}` };
  const [program, ...args] = commandLine(folder);
  const server = spawn(program, args, { env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  const exited = once(server, "exit");
  let output = "";
  for (const stream of [server.stdout, server.stderr]) stream.on("data", (chunk) => (output += chunk));
  return {
    folder,
    async printed(pattern) {
      while (!pattern.test(output)) {
        assert.ok(server.exitCode === null && !server.signalCode && !/^error\b|ERROR/m.test(output), output);
        await delay(20);
      }
      return output.match(pattern);
    },
    resume: () => writeFileSync(path.join(folder, "resume"), ""),
    async close() {
      if (server.exitCode === null && !server.signalCode) process.kill(-server.pid, "SIGKILL");
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function worksAtOnce(world) {
  const server = startServer(() => [process.env.CARGO, "xtask", "serve", "--port", "18080"], { NO_COLOR: "1" });
  world.contexts.push(server);
  const [, address] = await server.printed(/The playground is ready at (\S+)\n/);
  Object.assign(world, { origin: new URL(address).origin, absent: /netsplit-tools-/ });

  const page = await world.open(address, { serviceWorkers: "allow" });
  assert.equal(await state(page), "ready");
  const before = await metrics(page);
  await dragToEnd(page, slider(page, "latency"));
  const link = await shared(page);
  await settled(page);
  const dragged = await metrics(page);
  assert.notDeepEqual(dragged, before);
  for (const load of [() => page.reload(), () => page.goto(link)]) {
    await load();
    await settled(page);
    assert.deepEqual(await metrics(page), dragged);
  }

  await button(page, "Share").click();
  await dialog(page).getByText("These links open only on this machine").waitFor();
  await button(page, "Send a file").click();
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download as HTML").click()]);
  const file = path.join(server.folder, "shared.html");
  await download.saveAs(file);
  const reader = await world.fresh();
  await reader.goto(pathToFileURL(file).href);
  await settled(reader);
  assert.equal((await metrics(reader)).availability, dragged.availability);
  await page.bringToFront();

  for (const name of ["labs", "docs", "check"]) {
    await page.goto(`${address}${name}/`);
    await page.getByRole("heading", { name: "This page is still building" }).waitFor();
  }
  await page.goto(`${address}?lab=quorum`);
  await settled(page);
  await fromHeader(page, "New design");
  await dialog(page).getByText("the tools are still building").waitFor();

  server.resume();
  await server.printed(/The tools are ready/);
  await page.reload();
  await settled(page);
  await fromHeader(page, "New design");
  await dialog(page).locator("netsplit-beginning button").first().waitFor();
  await server.printed(/The gallery and the manual are ready/);
  for (const name of ["", "labs/", "docs/", "check/"]) assert.doesNotMatch(await (await fetch(address + name)).text(), /data-building|is still building/);
  await server.close();
}

async function plainTrunkWorks(world) {
  const server = startServer((folder) => [process.env.NETSPLIT_TRUNK, "serve", "--port", "18180", "--dist", path.join(folder, "site")], { NO_COLOR: "true" });
  world.contexts.push(server);
  server.resume();
  const [address] = await server.printed(/http:\/\/127\.0\.0\.1:18180\//);
  world.origin = new URL(address).origin;
  const page = await world.open(address);
  const before = await metrics(page);
  await dragToEnd(page, slider(page, "latency"));
  assert.notDeepEqual(await metrics(page), before);
}

/** Both servers use Trunk's files in `target`, so they take turns. */
async function bothServersWork(world) {
  if (RELEASE || process.platform === "win32") throw new Skipped("it needs the build of `serve`, and a Unix shell");
  await worksAtOnce(world);
  // Plain Trunk builds the whole site again, which takes minutes.
  if (!FULL) return;
  await Promise.all(world.pages.map((page) => page.close()));
  await plainTrunkWorks(world);
}

export const tests = {
  "the home page works before the site generator has run, and with `--full` under plain Trunk": Object.assign(bothServersWork, { minutes: 10 }),
};
