// `node poster.js MARKDOWN_FILE RUNTIME_FOLDER < BLOCK` draws a poster as `netsplit render` does, and prints its name and title as JSON.

import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";

const site = new URL("site/", import.meta.url);
const name = readdirSync(site).find((own) => /^netsplit-tools-\w+\.js$/.test(own)) ?? "";
const tools = await import(new URL(name, site).href);
await tools.default({ module_or_path: readFileSync(new URL(name.replace(".js", "_bg.wasm"), site)) });

const [document, folder] = process.argv.slice(2);
try {
  const block = await text(process.stdin);
  let poster = JSON.parse(tools.drawPoster(block));
  if (poster.needs) {
    const { lab, src, revisions = [] } = poster.needs;
    const source = lab ? new URL(`labs/${lab}.json`, site) : path.resolve(path.dirname(document), src);
    const earlier = revisions.map((/** @type {string} */ file) => readFileSync(new URL(`labs/${file}`, site), "utf8"));
    poster = JSON.parse(tools.drawPoster(block, tools.decodeFile(readFileSync(source)), earlier));
  }
  mkdirSync(path.join(folder, "posters"), { recursive: true });
  for (const [ending, svg] of poster.files) writeFileSync(path.join(folder, "posters", poster.name + ending), svg);
  console.log(JSON.stringify({ name: poster.name, title: poster.title }));
} catch (error) {
  console.error(`${document}: a netsplit block has no poster: ${error}`);
  process.exitCode = 1;
}
