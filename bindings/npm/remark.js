// A remark plugin that turns `netsplit` code blocks into <netsplit-lab> elements at build time, so React hydrates the HTML that it rendered.

import { spawnSync } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** @typedef {{ type: string, lang?: string | null, value?: string, data?: object, children?: MarkdownNode[] }} MarkdownNode */
/** @typedef {{ path?: string }} SourceFile */
/** @typedef {{ folder?: string, url?: string }} Options */

/** @type {(tag: string, properties: object, ...children: MarkdownNode[]) => MarkdownNode} */
const element = (tag, properties, ...children) => ({ type: "netsplitLab", data: { hName: tag, hProperties: properties }, children });

/**
 * Draws a block's poster in a process of its own, because the configuration loader of Docusaurus cannot load the engine's module.
 * @param {string} block
 * @param {Options} options
 * @param {SourceFile} [file]
 */
function poster(block, { folder, url }, file) {
  if (folder === undefined) return undefined;
  const args = [fileURLToPath(new URL("poster.js", import.meta.url)), file?.path ?? "page.md", folder];
  const { status, stdout } = spawnSync(process.execPath, args, { input: block, encoding: "utf8", stdio: ["pipe", "pipe", "inherit"] });
  if (status !== 0) return undefined;
  const { name, title } = JSON.parse(stdout);
  const address = `${url?.replace(/\/?$/, "/")}posters/${name}`;
  const narrow = element("source", { media: "(max-width: 540px)", srcSet: `${address}.narrow.svg` });
  return element("picture", {}, narrow, element("img", { src: `${address}.svg`, alt: title || "A simulation", style: "width:100%" }));
}

/** @param {Options} [options] */
export default function remarkNetsplit(options = {}) {
  if ((options.folder === undefined) !== (options.url === undefined)) {
    throw new TypeError("netsplit/remark: expected both `folder` and `url`, or neither, found one of them");
  }
  /** @type {(parent: MarkdownNode, file?: SourceFile) => void} */
  const replaceBlocks = ({ children = [] }, file) => {
    for (const [index, node] of children.entries()) {
      if (node.type === "code" && node.lang === "netsplit") {
        // Readers without scripts get the poster, or else the code block.
        const fallback = poster(node.value ?? "", options, file) ?? { ...node, lang: "yaml" };
        children[index] = element("netsplit-lab", { source: node.value, style: "margin-block:1em" }, fallback);
      } else replaceBlocks(node, file);
    }
  };
  return replaceBlocks;
}
