// WebKitGTK on a virtual display. Playwright drives only its own build of WebKit, so this uses WebDriver.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { WebDriver } from "selenium-webdriver";
import { Executor, HttpClient } from "selenium-webdriver/http/index.js";
import { waitForServer } from "selenium-webdriver/http/util.js";
import { findFreePort } from "selenium-webdriver/net/portprober.js";
import { PATIENCE } from "../harness.mjs";

/** @returns {Promise<{ driver: WebDriver, close: () => void }>} */
export async function launchWebKit() {
  const port = await findFreePort("127.0.0.1");
  const command = ["--auto-servernum", "--server-args=-screen 0 1440x960x24", "dbus-run-session", "WebKitWebDriver", "--host=127.0.0.1", `--port=${port}`];
  // The display, the bus, the driver and the browser form one process group.
  const group = spawn("xvfb-run", command, { detached: true, stdio: "ignore", env: { ...process.env, WEBKIT_DISABLE_COMPOSITING_MODE: "1" } });
  await once(group, "spawn");
  group.unref();
  const close = () => {
    process.off("exit", close);
    if (group.exitCode === null) process.kill(-group.pid);
  };
  process.on("exit", close);
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  const address = `http://127.0.0.1:${port}`;
  await waitForServer(address, PATIENCE);
  const driver = WebDriver.createSession(new Executor(new HttpClient(address)), { timeouts: { implicit: PATIENCE, script: PATIENCE } });
  await driver.manage().window().setRect({ width: 1440, height: 940 });
  return { driver, close };
}
