// Runs beside `trunk serve`: copies saved style sheets into the served site, and builds its tools and other pages in the background.
// It exits when its standard input closes, which Trunk holds open.

import { copyFileSync, existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { TOOLS, buildBinary, copyBinary } from "./binaries.mjs";
import { CHECKER_PAGE, TEMPLATE } from "./provisional.mjs";
import { writeRuntime } from "./runtime.mjs";
import { filesIn, generateAssets, generatePages } from "./site.mjs";

const POLL_MS = 300;

const [site, address, ...sheets] = process.argv.slice(2);
const template = path.join(site, TEMPLATE);

/**
 * Runs a task whenever one of its inputs has changed. Each of Trunk's builds replaces the site, so the template is always an input.
 * @param {() => string[]} inputs
 * @param {() => void | Promise<void>} task
 */
async function watch(inputs, task) {
  for (let done = ""; ; await delay(POLL_MS)) {
    try {
      const state = [template, ...inputs()].map((file) => `${file} ${statSync(file, { throwIfNoEntry: false })?.mtimeMs}`).join();
      if (state === done || !existsSync(template)) continue;
      done = state;
      // Trunk moves a finished build into place file by file.
      await delay(POLL_MS);
      await task();
    } catch (error) {
      console.error(`error: ${error instanceof Error ? error.message : error}; save a file to try again`);
    }
  }
}

/**
 * @param {string} page
 * @param {RegExp} pattern
 */
const links = (page, pattern) => [...readFileSync(page, "utf8").matchAll(pattern)].map(([, ...groups]) => groups);

/** Puts each style sheet wherever `web/index.html` has told Trunk to. */
function copySheets() {
  const hashed = links(template, /rel="stylesheet" href="([^"]+)"/g);
  links("web/index.html", /rel="css" href="([^"]+)"/g).forEach(([source], index) => copyFileSync(path.join("web", source), path.join(site, hashed[index][0])));
  for (const [source, folder] of links("web/index.html", /rel="copy-file" href="([^"]+\.css)" data-target-path="([^"]+)"/g)) {
    copyFileSync(path.join("web", source), path.join(site, folder, path.basename(source)));
  }
  for (const name of filesIn("static").filter((own) => own.endsWith(".css"))) copyFileSync(path.join("static", name), path.join(site, name));
}

/** Trunk starts its server after the first build. */
async function serverStarted() {
  while (!(await fetch(address, { method: "HEAD" }).then(({ ok }) => ok, () => false))) await delay(POLL_MS);
}

async function completeSite() {
  if (!existsSync(path.join(site, "runtime"))) writeRuntime(site);
  await serverStarted();
  console.log(`The playground is ready at ${address}\nBuilding the tools, the gallery and the manual in the background.`);
  const [[tools]] = links(template, /data-tools="([^"]+)"/g);
  if (!existsSync(path.join(site, `${tools}.js`))) {
    await buildBinary(TOOLS);
    copyBinary(TOOLS, site, tools);
    copyFileSync(path.join("static", CHECKER_PAGE), path.join(site, CHECKER_PAGE));
    console.log("The tools are ready.");
  }
  await generateAssets(site);
  await generatePages(site, template);
  console.log("The gallery and the manual are ready.");
}

process.stdin.on("close", () => process.exit()).resume();
watch(() => sheets, copySheets);
watch(() => ["docs", "site"].flatMap((folder) => filesIn(folder).map((name) => path.join(folder, name))), completeSite);
