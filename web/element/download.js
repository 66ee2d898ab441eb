// Share > Download as HTML: one file with the engine, the frame's script and styles, and a link.

const POLICY = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval'; style-src 'unsafe-inline'; img-src data:; worker-src blob:";

/** @param {string} name */
async function get(name) {
  const response = await fetch(new URL(name, import.meta.url));
  if (!response.ok) throw new Error(`expected status 200 for ${response.url}, found ${response.status}`);
  return response;
}

/**
 * A file, compressed with gzip and encoded as Base64.
 * @param {string} name
 */
async function packed(name) {
  const { body } = await get(name);
  const reader = new FileReader();
  reader.readAsDataURL(await new Response(body?.pipeThrough(new CompressionStream("gzip"))).blob());
  await new Promise((onload, onerror) => Object.assign(reader, { onload, onerror }));
  return String(reader.result).split(",")[1];
}

/**
 * Returns the text of the file.
 * @param {string} link The absolute address of an embed.
 */
export async function standaloneHtml(link) {
  const { search: query, hash: fragment, searchParams } = new URL(link);
  const text = async (/** @type {string} */ name) => (await get(name)).text();
  const version = new URL(import.meta.url).search;
  const binary = document.querySelector("script[data-page-wasm]")?.getAttribute("data-page-wasm") ?? "";
  const [engine, style, script] = await Promise.all([packed(binary), packed(`embed-frame.css${version}`), text(`embed-frame.js${version}`)]);
  const lab = `labs/${searchParams.get("lab")}.json`;
  const files = searchParams.has("lab") ? { [lab]: await text(lab) } : {};
  const data = JSON.stringify({ query, fragment, site: new URL("./", link), files, engine, style }).replaceAll("<", "\\u003c");
  return `<!doctype html>
<html lang="en" data-state="loading" data-link="embed">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>Netsplit</title>
<link rel="icon" href="data:,">
<meta name="color-scheme" content="light dark">
<body>
<noscript>This simulation needs JavaScript and WebAssembly. Open the file in a browser.</noscript>
<div id="app"></div><div id="shell"><progress aria-label="Loading the simulator"></progress></div>
<script type="application/json" id="netsplit-data">${data}</script>
<script>${script}</script>
</html>
`;
}
