// The downloads that a page does, or coordinates, for its frames.

/** @import { Binary } from "./protocol" */

/** @type {Map<string, PromiseWithResolvers<Binary | undefined>>} */
const binaries = new Map();

/**
 * Waits for a binary that another frame downloads. Returns nothing if it is the caller's turn; the caller must then `publish` it.
 * The page cannot download it itself, because a site on another origin need not send CORS headers.
 * @param {string} key
 * @param {AbortSignal} signal Aborts when the calling frame is removed, which passes its turn on.
 */
export async function acquire(key, signal) {
  while (binaries.has(key)) {
    const binary = await binaries.get(key)?.promise;
    if (binary) return binary;
  }
  if (signal.aborted) return;
  const turn = /** @type {PromiseWithResolvers<Binary | undefined>} */ ({});
  turn.promise = new Promise((resolve) => (turn.resolve = resolve));
  turn.promise.then((binary) => binary || binaries.delete(key));
  binaries.set(key, turn);
  signal.addEventListener("abort", () => turn.resolve(undefined));
}

/**
 * @param {string} key
 * @param {Binary | undefined} binary Undefined if the download failed.
 */
export const publish = (key, binary) => binaries.get(key)?.resolve(binary);

/**
 * Fetches a `src` file.
 * @param {string} src
 * @param {string} base
 * @returns {Promise<{ text?: string, url?: string, failure?: string }>}
 */
export async function readFile(src, base = document.baseURI) {
  try {
    let response = await fetch(new URL(src, base));
    // MkDocs and Hugo serve post.md as post/, so the files beside it are one folder up.
    const above = new URL(src, new URL("..", base));
    if (response.status === 404 && /\/(index\.html)?$/.test(new URL(base).pathname) && above.href !== response.url) response = await fetch(above);
    return response.ok ? { text: await response.text(), url: response.url } : { failure: `expected status 200, found ${response.status}` };
  } catch {
    return { failure: "the request failed. A file on another origin needs CORS headers" };
  }
}
