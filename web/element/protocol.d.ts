// The data that the element and its frame exchange. A message is `{ netsplit: kind, ...fields }`; a reply repeats its request's `id`.

/** The element's attributes and content, and the theme of its page. */
export interface Config {
  /** The text of a block. */
  source?: string;
  /** The address of a file that holds a block. */
  src?: string;
  /** Link parameters, which override those of a block. */
  query: string;
  fragment: string;
  /** Attributes that were just assigned, possibly to the value that they already had. */
  assigned?: string[];
  height?: number;
  steps: boolean;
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
  height?: number;
  steps?: number;
}

export interface BinaryFile {
  name: string;
  /** The size and the hash are those of the uncompressed file. */
  bytes: number;
  sha256: string;
}

export type Binary = Blob | WebAssembly.Module;

type Init = (options: { module_or_path: WebAssembly.Module }) => Promise<unknown>;

/** The parts of a build that `web/runtime.mjs` bundles with the frame's script. */
export interface Build {
  engine: { file: BinaryFile; init: Init; openPage(): void };
  tools: { file: BinaryFile; labs: string[]; init: Init; resolveBlock(text: string, source?: string, labIds?: string[]): string };
  /** The source code of a worker. */
  worker: string;
}

/** Changes a link parameter of the running embed. Returns false if that needs a restart. */
export type Apply = (name: string, value: string) => boolean;
