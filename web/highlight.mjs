// Colours the code blocks of the manual with Prism. The pages get only classes, which `static/plain.css` styles.

import { readFileSync, writeFileSync } from "node:fs";
import Prism from "prismjs";
import loadLanguages from "prismjs/components/index.js";

/** A code block as the site generator writes it: its language, and its escaped text. */
const CODE_BLOCK = /<pre><code class="language-([\w-]+)">([^<]*)<\/code><\/pre>/g;

/**
 * Prism's grammar for each language that it knows by another name. `text` is output, and has no colours.
 * @type {Record<string, string>}
 */
const GRAMMARS = { mjs: "javascript", "go-html-template": "html", handlebars: "html" };

loadLanguages(["bash", "markdown", "python", "rust", "yaml"]);
// A `netsplit` block inside a Markdown example.
Prism.languages.netsplit = Prism.languages.yaml;

/** @param {string} html */
const unescapeHtml = (html) => html.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&quot;", '"').replaceAll("&#39;", "'").replaceAll("&amp;", "&");

/**
 * Colours the code blocks of a page in place. A block in an unknown language stays as it is.
 * @param {string} file
 */
export function highlightPage(file) {
  const page = readFileSync(file, "utf8").replaceAll(CODE_BLOCK, (block, language, code) => {
    const name = GRAMMARS[language] ?? language;
    if (!Prism.languages[name]) return block;
    return `<pre><code class="language-${language}">${Prism.highlight(unescapeHtml(code), Prism.languages[name], name)}</code></pre>`;
  });
  writeFileSync(file, page);
}
