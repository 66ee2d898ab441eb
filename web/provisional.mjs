// Lets `cargo xtask serve` show the playground before the site generator has run, which replaces these files.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { filesIn } from "./site.mjs";

/** A copy of Trunk's `index.html`, which the generator overwrites. */
export const TEMPLATE = ".template.html";

const FIRST_LAB = "start";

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

/** The page that needs the tools binary. `serve.mjs` restores it. */
export const CHECKER_PAGE = "check/index.html";

/** @param {string} text */
const placeholder = (text) =>
  `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 680 300"><text x="340" y="160" text-anchor="middle" font-family="sans-serif" font-size="32" fill="gray">${text}</text></svg>`;

/**
 * The page of a lab, without its text and picture. Because of `data-building`, it reports missing tools as still building.
 * @param {string} template
 * @param {string} id
 * @param {string} base
 */
const labPage = (template, id, base) =>
  template.replace("<html ", `<html data-building data-lab="${id}" `).replace("<!-- lab:base -->", `<base href="${base}">`);

/**
 * The names and texts of the files in a folder of `core/labs`.
 * @param {string} folder
 */
const labFiles = (folder) => filesIn(`core/labs/${folder}`).map((name) => [name, readFileSync(`core/labs/${folder}/${name}`, "utf8")]);

/** @param {string} site */
export function writeProvisional(site) {
  /** @type {(name: string, text: string) => void} */
  const save = (name, text) => {
    mkdirSync(path.dirname(path.join(site, name)), { recursive: true });
    writeFileSync(path.join(site, name), text);
  };
  const template = readFileSync(path.join(site, "index.html"), "utf8");
  const manual = filesIn("docs").filter((name) => /^[a-z].*\.md$/.test(name)).map((name) => `docs/${path.parse(name).name}`);
  for (const page of ["labs", "glossary", "reference", "docs", "docs/changelog", ...manual]) save(`${page}/index.html`, STILL_BUILDING);
  save(CHECKER_PAGE, STILL_BUILDING);

  const [labs, challenges] = ["presets", "challenges"].map((folder) => labFiles(folder).map(([, text]) => ({ ...JSON.parse(text), text })));
  for (const { id, text, introduction } of [...labs, ...challenges]) {
    save(`labs/${id}.json`, text);
    const screens = introduction ? [id, `${id}.intro`] : [id];
    for (const name of id === FIRST_LAB ? [...screens, "home"] : screens) save(`labs/${name}.curves.json`, JSON.stringify({ events: 0, curves: [] }));
    save(`labs/${id}/index.html`, labPage(template, id, "../../"));
    for (const ending of [".svg", ".narrow.svg"]) {
      save(`labs/${id}${ending}`, placeholder("Preview still building"));
      for (const name of id === FIRST_LAB ? [id, `${id}.home`] : [id]) save(`posters/${name}${ending}`, placeholder(""));
    }
  }
  const revisions = labFiles("revisions");
  for (const [name, text] of revisions) save(`labs/${name}`, text);
  const listed = labs.map(({ id, family, title, story }) => ({ id, family, title, claim: story.claim, keywords: story.keywords, controls: [], metrics: [] }));
  save("labs/index.json", JSON.stringify(listed));
  save("labs.json", JSON.stringify({ labs: labs.map(({ id, text }) => [id, text]), revisions }));
  copyFileSync("site/glossary.json", path.join(site, "glossary/terms.json"));
  save("index.html", labPage(template, FIRST_LAB, "./"));
  save(TEMPLATE, template);
}
