// The data that the element and its frame exchange. A message is `{ netsplit: kind, ...fields }`; a reply repeats its request's `id`.

/** The build, and the place where it is served. */
export interface Setup {
  home: URL;
  /** True in the runtime folder, false in the site. */
  isRuntime: boolean;
  /** The target of "Open in Netsplit" for the runtime folder; may be empty. */
  site: string;
  version: string;
  engine: string;
  /** By id: the title, and the hash of the lab's text. */
  labs: Record<string, [string, string]>;
}

/** The settings that decide the height. */
export interface Layout {
  height?: number;
  phoneHeight?: number;
  maxHeight?: number;
  hide?: string[];
  /** The number of designs in a race. */
  designs?: number;
  view?: string;
  /** True if the embed asks the question of a step. */
  hasStep?: boolean;
  /** The height that a design adds to the usual one, in a text column and on a phone. */
  extraHeights?: [number, number];
}

/** The element's attributes and content, and the theme of its page. */
export interface Config {
  /** The text of a block. */
  source?: string;
  /** The address of a file that holds a block. */
  src?: string;
  /** Link parameters, which override those of a block. */
  query: string;
  fragment: string;
  /** The parameters of `query` that come from attributes other than `link`. */
  attributes?: string[];
  /** Attributes that were just assigned, possibly to the value that they already had. */
  assigned?: string[];
  layout?: Layout;
  /** Only for the `embed.js` of an older release, which has no `layout`. */
  height?: number;
  /** With `"lesson"`, the steps are those of the page, and no quiz. */
  steps: boolean | "lesson";
  theme: string;
}

export interface Problem {
  message: string;
  line?: number;
  /** The text of that line. */
  excerpt?: string;
}

/** The output of the block parser. */
export interface Block {
  errors?: Problem[];
  link?: string;
  title?: string;
  height?: number | null;
  phoneHeight?: number | null;
  maxHeight?: number | null;
  hide?: string[];
  /** The designs of a race: the name, the settings, the controls that they override, an own seed, and the block's and an own scenario. */
  designs?: [string, [string, string][], string[], number | null, [string, string] | null][];
  steps?: number;
}

export interface BinaryFile {
  name: string;
  /** The size and the hash are those of the uncompressed file. */
  bytes: number;
  sha256: string;
  /** The size of the runtime folder's compressed copy. */
  packedBytes: number;
}

export type Binary = Blob | WebAssembly.Module;

type Init = (options: { module_or_path: WebAssembly.Module }) => Promise<unknown>;

/** The parts of a build that `web/runtime.mjs` bundles with the frame's script. */
export interface Build {
  engine: { file: BinaryFile; init: Init; openPage(): void; resolveBlock(text: string, engine?: number, sources?: string[], labIds?: string[]): string };
  /** The ids of the labs. */
  labs: string[];
  /** The source code of a worker. */
  worker: string;
}

/** Changes a link parameter of the running embed. Returns false if that needs a restart. */
export type Apply = (name: string, value: string) => boolean;
