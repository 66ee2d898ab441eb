// Bundles the embed element for the site, and writes runtime/: the files that the element needs without a site.

import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { joinedStyle } from "./bundle.mjs";
import { hash } from "./element/poster-name.js";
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
 * Copies the engine's binary into the runtime folder. It is stored compressed, because many hosts do not compress WebAssembly.
 * @param {string} site
 */
function addBinary(site) {
  const name = readdirSync(site).find((own) => /^netsplit-web.*_bg\.wasm$/.test(own)) ?? "netsplit-web";
  const content = readFileSync(path.join(site, name));
  const packed = gzipSync(content, { level: process.env.TRUNK_PROFILE === "release" ? 9 : 1 });
  writeFileSync(path.join(site, "runtime", `${name}.gz`), packed);
  const file = { name, bytes: content.length, packedBytes: packed.length, sha256: createHash("sha256").update(content).digest("base64") };
  return { file, glue: path.resolve(site, name.replace("_bg.wasm", ".js")) };
}

/**
 * Copies the labs and their revisions, and returns the `labs` of a `Setup`.
 * @param {string} folder
 */
function addLabs(folder) {
  for (const name of ["revisions", "challenges"]) cpSync(`core/labs/${name}`, folder, { recursive: true });
  const labs = filesIn("core/labs/presets").map((name) => {
    const text = readFileSync(path.join("core/labs/presets", name), "utf8");
    const { id, title } = JSON.parse(text);
    writeFileSync(path.join(folder, `${id}.json`), text);
    return [id, [title, hash(text)]];
  });
  return Object.fromEntries(labs);
}

/**
 * @param {ReturnType<typeof addBinary>} engine
 * @param {string[]} labs
 */
function frameScript(engine, labs) {
  const worker = script(`import * as engine from ${json(engine.glue)};
    onmessage = ({ data }) => engine.default({ module_or_path: data.module })
      .then(() => engine[data.start]()).catch((reason) => postMessage({ error: String(reason) }));`);
  return script(`import initEngine, { openPage, resolveBlock } from ${json(engine.glue)};
    import { start } from "./frame/index.js";
    start({
      engine: { file: ${json(engine.file)}, init: initEngine, openPage, resolveBlock },
      labs: ${json(labs)},
      worker: ${json(worker)},
    });`);
}

/** @param {string} site */
export function writeRuntime(site) {
  const runtime = path.join(site, "runtime");
  mkdirSync(runtime, { recursive: true });
  const labs = addLabs(path.join(runtime, "labs"));
  const engine = /pub const ENGINE: &str = "(.*)";/.exec(readFileSync("core/engine/src/lib.rs", "utf8"))?.[1];
  const frame = frameScript(addBinary(site), Object.keys(labs));
  const style = joinedStyle();
  const version = createHash("sha256").update(frame + style).digest("hex").slice(0, 16);
  for (const folder of [site, runtime]) {
    const options = { isRuntime: folder === runtime, site: process.env.NETSPLIT_SITE_URL ?? "", version, engine, labs };
    writeFileSync(path.join(folder, "embed.js"), script(`import { start } from "./index.js"; start(${json(options)});`));
    mkdirSync(path.join(folder, "posters"), { recursive: true });
    writeFileSync(path.join(folder, "posters", "index.json"), "[]");
    writeFileSync(path.join(folder, "posters", "heights.json"), "{}");
    writeFileSync(path.join(folder, "embed-frame.js"), frame);
    writeFileSync(path.join(folder, "embed-frame.css"), style);
  }
  cpSync("LICENSE-THIRD-PARTY", path.join(runtime, "licences.txt"));
  cpSync("web/element/download.js", path.join(site, "download.js"));
}
