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
 * Reads the encodings that the CLI reads: UTF-8, UTF-16 with or without a byte order mark, and Windows-1252.
 * @param {Uint8Array} bytes
 */
function decode(bytes) {
  const zero = bytes.subarray(0, 512).indexOf(0);
  const marked = bytes[0] + bytes[1] === 0xff + 0xfe;
  if (marked || zero >= 0) return new TextDecoder((marked ? bytes[0] === 0xff : zero % 2) ? "utf-16le" : "utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * Fetches a `src` file.
 * @param {string} src
 * @param {string} base
 * @returns {Promise<{ text?: string, url?: string, failure?: string }>}
 */
export async function readFile(src, base = document.baseURI) {
  /** @type {URL[]} */
  const tried = [];
  /** @param {URL} url */
  const get = (url) => {
    tried.push(url);
    return fetch(url);
  };
  try {
    let response = await get(new URL(src, base));
    // MkDocs and Hugo serve post.md as post/, so the files beside it are one folder up.
    const above = new URL(src, new URL("..", base));
    if (response.status === 404 && /\/(index\.html)?$/.test(new URL(base).pathname) && above.href !== response.url) response = await get(above);
    if (!response.ok) return { failure: `expected status 200, found ${response.status}. Tried ${tried.join(" and ")}` };
    return { text: decode(new Uint8Array(await response.arrayBuffer())), url: response.url };
  } catch {
    return { failure: `the request for ${tried.at(-1) ?? src} failed. A file on another origin needs CORS headers, and a Content Security Policy must allow it in connect-src` };
  }
}
