// Loads the WebAssembly binary, once for all frames of a page.

import { request, send } from "./parent.js";

/** @import { BinaryFile } from "../protocol" */

/** True in a frame of the runtime folder, which has its page's origin. Otherwise the frame is a page of the site. */
export const isRuntime = location.protocol === "about:";

/** The folder of the runtime or the site. */
export const home = new URL("./", isRuntime ? /** @type {HTMLScriptElement} */ (document.currentScript).src : document.baseURI).href;

/**
 * Some servers send a `.gz` file with `Content-Encoding`, so that the browser has already decompressed it.
 * @param {Blob} blob
 */
export async function decompress(blob) {
  const [first] = new Uint8Array(await blob.slice(0, 1).arrayBuffer());
  return first === 0x1f ? new Response(blob.stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer() : blob.arrayBuffer();
}

/** @param {BinaryFile} file */
function trackProgress({ bytes, packedBytes }) {
  let [received, total] = [0, 0];
  return new TransformStream({
    transform(chunk, output) {
      total ||= chunk[0] === 0x1f ? packedBytes : bytes;
      received += chunk.length;
      send("progress", { ratio: received / total });
      output.enqueue(chunk);
    },
  });
}

/** @param {BinaryFile} file */
async function download(file) {
  const url = home + file.name + (isRuntime ? ".gz" : "");
  const response = await fetch(url).catch(() => {
    const advice = "Check the network connection. A runtime folder must be served over HTTP, and with CORS headers if it is on another origin.";
    throw new Error(`Could not download ${url}. ${advice}`);
  });
  if (!response.ok) throw new Error(`Could not download ${url}: expected status 200, found ${response.status}.`);
  return new Response(response.body?.pipeThrough(trackProgress(file))).blob();
}

/**
 * Any page can frame the site, and must not get its own code run in the site's origin.
 * @param {unknown} binary
 * @param {BinaryFile} file
 */
async function isAuthentic(binary, { sha256 }) {
  if (isRuntime) return true;
  if (!(binary instanceof Blob && crypto.subtle)) return false;
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", await binary.arrayBuffer()));
  return btoa(String.fromCharCode(...hash)) === sha256;
}

/**
 * @param {BinaryFile} file
 * @returns {Promise<WebAssembly.Module>}
 */
export async function compile(file) {
  const shared = await request("acquire", { name: file.name });
  if (shared && (await isAuthentic(shared, file))) return shared instanceof Blob ? WebAssembly.compile(await decompress(shared)) : shared;
  let binary;
  try {
    const blob = await download(file);
    const module = await WebAssembly.compile(await decompress(blob));
    // A compiled module cannot be sent to another origin.
    binary = isRuntime && origin !== "null" ? module : blob;
    return module;
  } finally {
    send("publish", { name: file.name, binary });
  }
}
