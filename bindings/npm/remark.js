// A remark plugin that turns `netsplit` code blocks into <netsplit-lab> elements at build time, so React hydrates the HTML that it rendered.

/** @typedef {{ type: string, lang?: string | null, value?: string, data?: object, children?: MarkdownNode[] }} MarkdownNode */
/** @typedef {{ path?: string }} SourceFile */
/** @typedef {{ folder?: string, url?: string }} Options */

/** @type {(tag: string, properties: object, ...children: MarkdownNode[]) => MarkdownNode} */
const element = (tag, properties, ...children) => ({ type: "netsplitLab", data: { hName: tag, hProperties: properties }, children });

/**
 * Replaces the code block in an element, which readers without scripts get, with its poster.
 * @param {MarkdownNode} lab
 * @param {Options} options
 * @param {SourceFile} [file]
 */
async function addPoster(lab, { folder = "", url }, file) {
  try {
    const { writePoster } = await import("./poster.js");
    const { name, title } = writePoster(lab.children?.[0].value ?? "", file?.path ?? "page.md", folder);
    const address = `${url?.replace(/\/?$/, "/")}posters/${name}`;
    const narrow = element("source", { media: "(max-width: 540px)", srcSet: `${address}.narrow.svg` });
    const image = element("img", { src: `${address}.svg`, alt: title || "A simulation", loading: "lazy", style: "width:100%" });
    lab.children = [element("picture", {}, narrow, image)];
  } catch (error) {
    console.warn(`${file?.path ?? "netsplit"}: a netsplit block has no poster: ${error instanceof Error ? error.message : error}`);
  }
}

/** @param {Options} [options] */
export default function remarkNetsplit(options = {}) {
  if ((options.folder === undefined) !== (options.url === undefined)) {
    throw new TypeError("netsplit/remark: expected both `folder` and `url`, or neither, found one of them");
  }
  /** @type {(parent: MarkdownNode) => [MarkdownNode[], number][]} */
  const places = ({ children = [] }) =>
    children.flatMap((node, index) => (node.type === "code" && node.lang === "netsplit" ? [[children, index]] : places(node)));

  // Without posters it stays synchronous, for `processSync`.
  return (/** @type {MarkdownNode} */ tree, /** @type {SourceFile=} */ file) => {
    const pending = places(tree).map(([siblings, index]) => {
      const code = siblings[index];
      const lab = (siblings[index] = element("netsplit-lab", { source: code.value, style: "margin-block:1em" }, { ...code, lang: "yaml" }));
      return options.folder === undefined ? undefined : addPoster(lab, options, file);
    });
    return options.folder === undefined ? undefined : Promise.all(pending).then(() => undefined);
  };
}
