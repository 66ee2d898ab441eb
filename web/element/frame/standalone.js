// Runs the file that ../download.js writes.

import { decompress } from "./binaries.js";
import { openEmbed } from "./engine.js";

/** @param {unknown} error */
function fail(error) {
  const textContent = `Netsplit could not start. The file may be incomplete, or the browser may not support WebAssembly. ${error}`;
  document.body.append(Object.assign(document.createElement("p"), { role: "alert", className: "dead", textContent }));
  document.documentElement.dataset.state = "error";
}

/**
 * @param {import("../protocol").Build} build
 * @param {string} json
 */
export async function openStandalone(build, json) {
  try {
    const { engine, files, ...link } = JSON.parse(json);
    const bytes = Uint8Array.from(atob(engine), (character) => character.charCodeAt(0));
    self.fetch = async (name) => new Response(files[String(name)], { status: String(name) in files ? 200 : 404 });
    await build.engine.init({ module_or_path: await WebAssembly.compile(await decompress(new Blob([bytes]))) });
    await openEmbed(build, { ...link, home: "", steps: true }, fail);
  } catch (error) {
    fail(error);
  }
}
