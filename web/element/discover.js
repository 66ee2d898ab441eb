// Replaces the `netsplit` code blocks in a site generator's HTML with <netsplit-lab> elements.

const BLOCKS = [
  "pre > code:is(.language-netsplit, .lang-netsplit, .netsplit, [data-lang=netsplit], [data-language=netsplit])", // CommonMark, Hugo, reveal.js
  "pre:is(.netsplit, .language-netsplit, [lang=netsplit], [data-lang=netsplit], [data-language=netsplit])", // MkDocs, Astro, Prism, Zola
  "div:is(.language-netsplit, .highlight-netsplit):has(pre)", // VitePress, Jekyll, Sphinx
].join();

/** The boxes that highlighters put around a block, with its line numbers, label and copy button. */
const WRAPPERS = [
  "div:is(.language-netsplit, .highlight-netsplit, .highlight, .sourceCode, .code-toolbar, .expressive-code)",
  "figure:is(.highlight, [data-rehype-pretty-code-figure])",
].join();

/** An element's fallback content, text that is being edited, and a tree that React hydrates. */
const EXCLUDED = 'netsplit-lab, [contenteditable]:not([contenteditable="false"]), #__docusaurus';

/** Line numbers and copy buttons. */
const DECORATIONS = `button, [aria-hidden=true], .linenos, .lineno, .ln, .lnt, .gutter, .rouge-gutter, .hljs-ln-numbers, .line-number, .lntd:first-child,
  span[style*="user-select:none"], span[style*="user-select: none"]`;

/** Elements that end a line without a line break. */
const LINES = "div, tr, .line, .token-line, [data-line]";

/**
 * @param {Node} node
 * @returns {string}
 */
function textOf(node) {
  if (!(node instanceof Element)) return node instanceof Text ? node.data : "";
  if (node.matches(DECORATIONS)) return "";
  if (node.matches("br")) return "\n";
  const text = [...node.childNodes].map(textOf).join("");
  const next = node.nextSibling;
  const hasBreak = text.endsWith("\n") || next instanceof HTMLBRElement || (next instanceof Text && next.data.startsWith("\n"));
  return node.matches(LINES) && !hasBreak ? `${text}\n` : text;
}

/**
 * The outermost box of a block.
 * @param {Element} match
 */
function boxOf(match) {
  let box = match.closest("pre") ?? match;
  for (let outer = box.closest(WRAPPERS); outer; outer = outer.parentElement?.closest(WRAPPERS) ?? null) {
    // An author's own box of the same class has other content.
    if (outer.querySelector("p, h1, h2, h3, li") || outer.querySelectorAll("pre").length > (outer.querySelector("table") ? 2 : 1)) break;
    box = outer;
  }
  return box;
}

/** @param {Element} match */
function sourceOf(match) {
  const last = [...match.querySelectorAll("pre")].at(-1) ?? match;
  // reveal.js repeats the code for each highlighted range of lines.
  return textOf(last.querySelector("code") ?? last);
}

/** @param {Element} root */
function replaceBlocks(root) {
  for (const match of root.matches(BLOCKS) ? [root] : root.querySelectorAll(BLOCKS)) {
    if (!match.isConnected || match.closest(EXCLUDED)) continue;
    const box = boxOf(match);
    const lab = document.createElement("netsplit-lab");
    lab.setAttribute("source", sourceOf(match));
    lab.style.marginBlock = "1em";
    if (box.id) lab.id = box.id;
    box.replaceWith(lab);
  }
}

/** Replaces the page's blocks, and those that in-page navigation adds later. */
export function discoverBlocks() {
  // While the page is being parsed, a block may hold only part of its text.
  if (document.readyState === "loading") {
    document.addEventListener("readystatechange", discoverBlocks, { once: true });
    return;
  }
  replaceBlocks(document.documentElement);
  new MutationObserver((records) => {
    for (const node of records.flatMap(({ addedNodes }) => [...addedNodes])) {
      if (node instanceof Element) replaceBlocks(node);
    }
  }).observe(document, { childList: true, subtree: true });
}
