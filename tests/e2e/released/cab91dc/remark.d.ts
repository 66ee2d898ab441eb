/** With both options, each block gets a poster, which readers see until the engine runs, in print and without scripts. */
export interface Options {
  /** The runtime folder among the site's static files, such as `static/netsplit`. */
  folder?: string;
  /** The address of that folder in the built site, such as `/netsplit/`. */
  url?: string;
}

/** A remark plugin that turns `netsplit` code blocks into `<netsplit-lab>` elements. The page must also load `runtime/embed.js`. */
export default function remarkNetsplit(options?: Options): (tree: { type: string }, file?: { path?: string }) => void;
