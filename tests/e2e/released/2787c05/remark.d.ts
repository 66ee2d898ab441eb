/** A remark plugin that turns `netsplit` code blocks into `<netsplit-lab>` elements. The page must also load `runtime/embed.js`. */
export default function remarkNetsplit(): (tree: { type: string }) => void;
