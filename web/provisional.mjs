// Lets `cargo xtask serve` show the playground before the site generator has run, which replaces these files.

import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { filesIn } from "./site.mjs";

/** A copy of Trunk's `index.html`, which the generator overwrites. */
export const TEMPLATE = ".template.html";

const STILL_BUILDING = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="refresh" content="3">
<title>Still building - Netsplit</title>
<link rel="icon" href="/icon.svg">
<link rel="stylesheet" href="/plain.css">
<main>
  <h1>This page is still building</h1>
  <p>It reloads when it is ready, which takes a few minutes the first time. The terminal shows any errors.</p>
  <p><a href="/">The playground</a> already works.</p>
</main>
</html>
`;

/** @param {string} site */
export function writeProvisional(site) {
  /** @type {(name: string, text: string) => void} */
  const save = (name, text) => {
    mkdirSync(path.dirname(path.join(site, name)), { recursive: true });
    writeFileSync(path.join(site, name), text);
  };
  const manual = filesIn("docs").filter((name) => /^[a-z].*\.md$/.test(name)).map((name) => `docs/${path.parse(name).name}`);
  for (const page of ["labs", "glossary", "reference", "docs", ...manual]) save(`${page}/index.html`, STILL_BUILDING);
  const listed = filesIn("core/model/presets").map((name) => {
    const text = readFileSync(path.join("core/model/presets", name), "utf8");
    const { id, family, title, story } = JSON.parse(text);
    save(`labs/${id}.json`, text);
    for (const folder of ["labs", "posters"]) save(`${folder}/${id}.svg`, '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 680 300"/>');
    return { id, family, title, claim: story.claim, keywords: story.keywords, controls: [], metrics: [] };
  });
  save("labs/index.json", JSON.stringify(listed));
  for (const folder of ["revisions", "challenges"]) cpSync(`core/model/${folder}`, path.join(site, "labs"), { recursive: true });
  copyFileSync("site/glossary.json", path.join(site, "glossary/terms.json"));
  copyFileSync(path.join(site, "index.html"), path.join(site, TEMPLATE));
}
