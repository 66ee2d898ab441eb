// Keeps what was visited, so that it opens without a connection. Whatever can be fetched comes fresh; only programs, whose names change with
// their content, are taken from here at once. So a new page never meets an old program.
const KEPT = "netsplit";
const PROGRAM = /netsplit-(web|tools)-\w+\.(js|wasm)$/;

/** Programs that are kept: that of a page that is still open may be older than the newest. */
const PROGRAMS = 2;

self.oninstall = () => self.skipWaiting();
self.onactivate = (event) => event.waitUntil(self.clients.claim());

/** A page is found whatever its link says, and a script whatever version its query names. */
const found = async (request) => {
  const kept = await caches.open(KEPT);
  return (await kept.match(request)) ?? kept.match(request, { ignoreSearch: true });
};

async function keep(request, answer) {
  if (!answer.ok) return;
  const kept = await caches.open(KEPT);
  await kept.put(request.mode === "navigate" ? request.url.replace(/[?#].*/, "") : request, answer);
  if (PROGRAM.test(request.url)) await forget(kept, request.url.match(PROGRAM)[1]);
}

/** Deletes all but the newest builds of one binary, "web" or "tools". Other deployments on this host share the cache. */
async function forget(kept, binary) {
  const all = (await kept.keys()).filter(({ url }) => url.match(PROGRAM)?.[1] === binary && new URL("./", url).href === self.registration.scope);
  const names = [...new Set(all.map(({ url }) => url.match(PROGRAM)[0].replace(/(_bg)?\.\w+$/, "")))];
  const old = names.slice(0, -PROGRAMS);
  await Promise.all(all.filter(({ url }) => old.some((name) => url.includes(name))).map((request) => kept.delete(request)));
}

/**
 * False for a truncated binary, or for an error page that was served with status 200.
 * @param {string} url
 * @param {Response} response
 */
async function isIntact(url, response) {
  if (url.endsWith(".js")) return /(java|ecma)script/i.test(response.headers.get("content-type") ?? "");
  return response.clone().arrayBuffer().then(WebAssembly.validate, () => false);
}

async function answer(event) {
  const { request } = event;
  const program = PROGRAM.test(request.url) && (await found(request));
  if (program && (await isIntact(request.url, program))) return program;
  if (program) await (await caches.open(KEPT)).delete(request, { ignoreSearch: true });
  try {
    // The HTTP cache may hold the same broken response.
    const fresh = await (program ? fetch(request, { cache: "reload" }) : fetch(request));
    event.waitUntil(keep(request, fresh.clone()));
    return fresh;
  } catch (error) {
    const here = await found(request);
    // A copy has no address, so a script keeps the query that it was requested with.
    if (here) return new Response(here.body, here);
    // The address bar shows a lab's own page even if that was never loaded. The first page opens the same link.
    const [, lab, query = ""] = (request.mode === "navigate" && /\/labs\/([^/?#]+)\/(?:index\.html)?(?:\?([^#]*))?(?:#|$)/.exec(request.url)) || [];
    if (lab) return Response.redirect(`${self.registration.scope}?${/(^|&)lab=/.test(query) ? query : `lab=${lab}&${query}`}`);
    throw error;
  }
}

self.onfetch = (event) => {
  const { method, url } = event.request;
  if (method === "GET" && url.startsWith(self.registration.scope)) event.respondWith(answer(event));
};
