// Runs the file that ../download.js writes.

import { decompress } from "./binaries.js";
import { openEmbed } from "./engine.js";

/** @param {unknown} error */
function fail(error) {
  const textContent = `Netsplit could not start. The file may be incomplete, or the browser may not support WebAssembly. ${error}`;
  document.body.append(Object.assign(document.createElement("p"), { role: "alert", className: "dead", textContent }));
  document.documentElement.dataset.state = "error";
}

/** @param {string} base64 */
const unpack = (base64) => decompress(new Blob([Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))]));

/**
 * @param {import("../protocol").Build} build
 * @param {string} json
 */
export async function openStandalone(build, json) {
  try {
    const { engine, style, files, ...link } = JSON.parse(json);
    const textContent = new TextDecoder().decode(await unpack(style));
    document.head.append(Object.assign(document.createElement("style"), { textContent }));
    self.fetch = async (name) => new Response(files[String(name)], { status: String(name) in files ? 200 : 404 });
    await build.engine.init({ module_or_path: await WebAssembly.compile(await unpack(engine)) });
    await openEmbed(build, { ...link, home: "", steps: "lesson" }, fail);
  } catch (error) {
    fail(error);
  }
}
