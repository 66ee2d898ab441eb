// Fills the cache from which the service worker (offline.js) answers without a connection.

const CACHE = "netsplit";

/** @param {string} file */
const address = (file) => new URL(file, import.meta.url).href;

/** The entry that names the build whose files are cached. boot.js puts that name into this script's query. */
const STAMP = address("cached-build");
const BUILD = new URL(import.meta.url).search;

/** The entry that exists once the visitor has asked for the whole site. */
const WANTS_ALL = address("cached-site");

/** Concurrent downloads. */
const LANES = 4;

/**
 * Downloads the files that the cache lacks, and returns the number that failed.
 * @param {Cache} cache
 * @param {string[]} urls
 * @param {RequestCache} mode
 */
async function add(cache, urls, mode) {
  const queue = new Set(urls).values();
  let failed = 0;
  const download = async () => {
    for (const url of queue) {
      if (!(await cache.match(url))) await cache.add(new Request(url, { cache: mode })).catch(() => (failed += 1));
    }
  };
  await Promise.all(Array.from({ length: LANES }, download));
  return failed;
}

/**
 * Deletes the files of other builds, so that this engine never runs an outdated lab. Labs are downloaded again.
 * The service worker expires binaries itself, because an open tab may still need them.
 * @param {Cache} cache
 * @param {string[]} current
 */
async function upgrade(cache, current) {
  const stamp = await cache.match(STAMP);
  if ((await stamp?.text()) === BUILD) return;
  // This throws without a connection, when nothing could be replaced. The service worker answers only GET.
  await fetch(address("offline.js"), { method: "HEAD", cache: "no-store" });
  const below = (await cache.keys()).map(({ url }) => url).filter((url) => url.startsWith(address("./")));
  // A deployment in a subfolder has its own stamp.
  const others = below.filter((url) => url !== STAMP && url.endsWith("/cached-build")).map((url) => new URL("./", url).href);
  const urls = below.filter((url) => !others.some((folder) => url.startsWith(folder)));
  const outdated = urls.filter((url) => url !== WANTS_ALL && !current.includes(url) && !/\/netsplit-(web|tools)-[^/]+$/.test(url));
  await Promise.all(outdated.map((url) => cache.delete(url)));
  await add(cache, outdated.filter((url) => /\/labs\/[^/]+\.json$/.test(url)), "no-cache");
  await cache.put(STAMP, new Response(BUILD));
  if (await cache.match(WANTS_ALL)) await addSite(cache);
}

/** @param {Cache} cache */
async function addSite(cache) {
  /** @type {string[]} */
  const files = await (await fetch(address("files.json"), { cache: "no-cache" })).json();
  return add(cache, files.map(address), "no-cache");
}

async function open() {
  await navigator.serviceWorker.register(address("offline.js"));
  await navigator.serviceWorker.ready;
  return caches.open(CACHE);
}

/**
 * Caches the files that this page loaded before the service worker could see them.
 * @param {Response} binary A clone of the response with the WebAssembly, which saves a second download.
 * @param {string} worker The worker's script, which resource timing may omit.
 */
export async function cacheVisit(binary, worker) {
  const cache = await open();
  if (!(await cache.match(binary.url))) await cache.put(binary.url, binary);
  const entries = ["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type));
  const loaded = entries.map(({ name, entryType }) => (entryType === "navigation" ? name.replace(/[?#].*/, "") : name));
  const own = [worker, ...loaded].filter((url) => url.startsWith(address("./")));
  await upgrade(cache, own);
  await add(cache, [address("./"), ...own], "force-cache");
}

/** Caches the whole site, now and after each update. Returns a sentence about the result. */
export async function cacheSite() {
  if (!navigator.serviceWorker) return "This browser cannot store the site. Offline use needs HTTPS and service workers.";
  try {
    const cache = await open();
    await cache.put(WANTS_ALL, new Response());
    const failed = await addSite(cache);
    if (failed === 0) return "All labs, the analysis tools and the manual are available offline.";
    return `Files that could not be stored: ${failed}. Check your connection and free disk space, then try again.`;
  } catch {
    return "The site could not be stored. Check your connection and the browser's storage settings, then try again.";
  }
}
