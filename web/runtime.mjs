// Bundles the embed element for the site, and writes runtime/: the files that the element needs without a site.

import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { buildSync, transformSync } from "esbuild";
import { filesIn } from "./site.mjs";

const json = JSON.stringify;

/**
 * Bundles a module as a classic script, which needs no CORS headers and also runs from a file.
 * @param {string} contents
 */
function script(contents) {
  const stdin = { contents, resolveDir: path.resolve("web/element") };
  return buildSync({ stdin, bundle: true, minify: true, write: false, define: { "import.meta.url": '""' } }).outputFiles[0].text;
}

/**
 * Copies a binary into the runtime folder. It is stored compressed, because many hosts do not compress WebAssembly.
 * @param {string} site
 * @param {string} crate
 */
function addBinary(site, crate) {
  const name = readdirSync(site).find((own) => own.startsWith(crate) && own.endsWith("_bg.wasm")) ?? crate;
  const content = readFileSync(path.join(site, name));
  writeFileSync(path.join(site, "runtime", `${name}.gz`), gzipSync(content, { level: process.env.TRUNK_PROFILE === "release" ? 9 : 1 }));
  const file = { name, bytes: content.length, sha256: createHash("sha256").update(content).digest("base64") };
  return { file, glue: path.resolve(site, name.replace("_bg.wasm", ".js")) };
}

/**
 * Copies the labs and their revisions, and returns the ids.
 * @param {string} folder
 */
function addLabs(folder) {
  for (const name of ["revisions", "challenges"]) cpSync(`core/model/${name}`, folder, { recursive: true });
  return filesIn("core/model/presets").map((name) => {
    const text = readFileSync(path.join("core/model/presets", name), "utf8");
    const { id } = JSON.parse(text);
    writeFileSync(path.join(folder, `${id}.json`), text);
    return id;
  });
}

/**
 * @param {ReturnType<typeof addBinary>} engine
 * @param {ReturnType<typeof addBinary>} tools
 * @param {string[]} labs
 */
function frameScript(engine, tools, labs) {
  const worker = script(`import * as engine from ${json(engine.glue)};
    onmessage = ({ data }) => engine.default({ module_or_path: data.module })
      .then(() => engine[data.start]()).catch((reason) => postMessage({ error: String(reason) }));`);
  return script(`import initEngine, { openPage } from ${json(engine.glue)};
    import initTools, { resolveBlock } from ${json(tools.glue)};
    import { start } from "./frame/index.js";
    start({
      engine: { file: ${json(engine.file)}, init: initEngine, openPage },
      tools: { file: ${json(tools.file)}, init: initTools, resolveBlock, labs: ${json(labs)} },
      worker: ${json(worker)},
    });`);
}

/** The page's style sheets as one. */
function frameStyle() {
  const links = [...readFileSync("web/index.html", "utf8").matchAll(/rel="css" href="([^"]+)"/g)];
  const sheets = links.map(([, name]) => readFileSync(path.join("web", name), "utf8"));
  return transformSync(sheets.join("\n"), { loader: "css", minify: true }).code;
}

/** @param {string} site */
export function writeRuntime(site) {
  const runtime = path.join(site, "runtime");
  mkdirSync(runtime, { recursive: true });
  const frame = frameScript(addBinary(site, "netsplit-web"), addBinary(site, "netsplit-tools"), addLabs(path.join(runtime, "labs")));
  const style = frameStyle();
  const version = createHash("sha256").update(frame + style).digest("hex").slice(0, 16);
  for (const folder of [site, runtime]) {
    const options = [folder === runtime, process.env.NETSPLIT_SITE_URL ?? "", version];
    writeFileSync(path.join(folder, "embed.js"), script(`import { start } from "./index.js"; start(...${json(options)});`));
    writeFileSync(path.join(folder, "embed-frame.js"), frame);
    writeFileSync(path.join(folder, "embed-frame.css"), style);
  }
  cpSync("web/element/download.js", path.join(site, "download.js"));
}
