// Draws the poster of a block in Node, as `netsplit render` does.

import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";

const site = new URL("site/", import.meta.url);
const name = readdirSync(site).find((own) => /^netsplit-tools-\w+\.js$/.test(own)) ?? "";
const tools = await import(new URL(name, site).href);
await tools.default({ module_or_path: readFileSync(new URL(name.replace(".js", "_bg.wasm"), site)) });

/**
 * @param {string} block
 * @param {string} document The path of the Markdown file.
 * @param {string} folder The runtime folder.
 * @returns {{ name: string, title: string }}
 */
export function writePoster(block, document, folder) {
  let poster = JSON.parse(tools.drawPoster(block));
  if (poster.needs) {
    const { lab, src } = poster.needs;
    const source = lab ? new URL(`labs/${lab}.json`, site) : path.resolve(path.dirname(document), src);
    poster = JSON.parse(tools.drawPoster(block, tools.decodeFile(readFileSync(source))));
  }
  mkdirSync(path.join(folder, "posters"), { recursive: true });
  for (const [ending, text] of poster.files) writeFileSync(path.join(folder, "posters", poster.name + ending), text);
  return poster;
}
