// Replaces the `netsplit` code blocks in a site generator's HTML with <netsplit-lab> elements.

const BLOCKS = [
  "pre > code.language-netsplit", // CommonMark: mdBook, Hugo, Ghost, and MkDocs without extensions
  "pre.netsplit", // a custom fence of Material for MkDocs
  "div.highlight-netsplit", // Sphinx
].join();

/** An element's fallback content, text that is being edited, and a tree that React hydrates. */
const EXCLUDED = 'netsplit-lab, [contenteditable]:not([contenteditable="false"]), #__docusaurus';

/** Line numbers and copy buttons, which themes put inside a block. */
const DECORATIONS = ".linenos, button";

/** @param {Element} block */
function sourceOf(block) {
  const copy = /** @type {Element} */ (block.cloneNode(true));
  for (const decoration of copy.querySelectorAll(DECORATIONS)) decoration.remove();
  return (copy.querySelector("code") ?? copy.querySelector("pre") ?? copy).textContent ?? "";
}

/** @param {Element} root */
function replaceBlocks(root) {
  for (const match of root.matches(BLOCKS) ? [root] : root.querySelectorAll(BLOCKS)) {
    if (!match.isConnected || match.closest(EXCLUDED)) continue;
    const block = match.closest("pre") ?? match;
    const lab = document.createElement("netsplit-lab");
    lab.setAttribute("source", sourceOf(block));
    lab.style.marginBlock = "1em";
    if (block.id) lab.id = block.id;
    block.replaceWith(lab);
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
