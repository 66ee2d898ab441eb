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
 * Decodes UTF-8, or the UTF-16 that a byte order mark declares, as the CLI does.
 * @param {Uint8Array} bytes
 * @returns {string | undefined} Undefined for any other bytes.
 */
function decode(bytes) {
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()] ?? "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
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
    const text = decode(new Uint8Array(await response.arrayBuffer()));
    if (text === undefined) return { failure: "expected UTF-8, or UTF-16 with a byte order mark, found another encoding; save it as UTF-8" };
    return { text, url: response.url };
  } catch {
    return { failure: `the request for ${tried.at(-1) ?? src} failed. A file on another origin needs CORS headers, and a Content Security Policy must allow it in connect-src` };
  }
}
