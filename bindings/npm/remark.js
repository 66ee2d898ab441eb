// A remark plugin that turns `netsplit` code blocks into <netsplit-lab> elements at build time, so React hydrates the HTML that it rendered.

/** @typedef {{ type: string, lang?: string | null, value?: string, data?: object, children?: MarkdownNode[] }} MarkdownNode */

/**
 * The code block stays inside the element, as the fallback for readers without scripts.
 * @param {MarkdownNode} code
 * @returns {MarkdownNode}
 */
const toElement = (code) => ({
  type: "netsplitLab",
  data: { hName: "netsplit-lab", hProperties: { source: code.value, style: "margin-block:1em" } },
  children: [{ ...code, lang: "yaml" }],
});

/** @param {MarkdownNode} parent */
function replaceBlocks({ children = [] }) {
  for (const [index, node] of children.entries()) {
    if (node.type === "code" && node.lang === "netsplit") children[index] = toElement(node);
    else replaceBlocks(node);
  }
}

export default function remarkNetsplit() {
  return replaceBlocks;
}
