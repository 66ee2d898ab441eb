// The element of the dialog "Import your system". The page loads this on first use.

/**
 * @typedef {{ name: string, traces: number, rate: string, matches: boolean, rows: string[][], chart: string }} EntryFit
 * @typedef {object} Model
 * @property {string} scenario
 * @property {{ name: string, contents: string }[]} files
 * @property {string | null} coverage
 * @property {string[]} services
 * @property {Record<string, number>} edges
 * @property {Record<string, number>} leaf_calls
 * @property {EntryFit[]} entries
 * @property {string[]} notes
 */

/** @typedef {File | FileSystemEntry | null} Source */

/**
 * A file's address with this script's version, so that a cached copy of another build is never used.
 * @param {string} file
 */
const beside = (file) => new URL(`./${file}${new URL(import.meta.url).search}`, import.meta.url);

/** @type {typeof import("./import-form.js")} */
const { element } = await import(beside("import-form.js").href);

/** @type {{ ToolsWorker: new (name: string) => { request(job: object, onProgress: (message: any) => void): Promise<unknown>, cancel(): void } }} */
const { ToolsWorker } = await import(new URL("./PROGRAM.js", import.meta.url).href);

const EXAMPLE = "examples/chain.otlp.jsonl.gz";

/** The files that are read from a folder, as in the CLI. */
const ENDINGS = /\.(json|jsonl|ndjson|yaml|yml|gz)$/i;

/** The header of `kubectl top pods`, whose output has no usual file ending. */
const POD_USAGE = /^.*CPU\(cores\) +MEMORY/;

/** Entry points whose charts are expanded at first. */
const EXPANDED = 3;

document.head.append(element("link", { rel: "stylesheet", href: beside("system.css") }));

/** @type {(count: number, noun: string) => string} */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** @param {string[]} lines */
const list = (lines) => element("ul", { className: "remarks" }, ...lines.map((line) => element("li", {}, ...withCode(line))));

/**
 * Marks the words between backticks as code.
 * @param {string} text
 */
const withCode = (text) => text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? element("code", {}, part) : part));

/** @param {string} text */
const hint = (text) => element("p", { className: "hint" }, text);

/** @type {(text: string, onclick: () => void, className?: string) => HTMLButtonElement} */
const button = (text, onclick, className = "") => element("button", { type: "button", className, onclick }, text);

/** @type {(title: string, lines: string[], open?: boolean) => HTMLElement[]} */
const section = (title, lines, open = false) =>
  lines.length ? [element("details", { open }, element("summary", {}, `${title} (${lines.length})`), list(lines))] : [];

/** An element that runs one job at a time in a worker. It passes `scenarios` to the page with a `change` event. */
class Analysis extends HTMLElement {
  /** @type {string[]} */
  scenarios = [];
  #worker = new ToolsWorker("the analysis tools");
  bar = element("progress", { ariaLabel: "Progress" });
  stage = element("p", { className: "hint", role: "status" });
  running = element("div", { className: "running", hidden: true }, this.bar, button("Cancel", () => this.cancel()));
  problem = element("div");
  result = element("div");

  disconnectedCallback() {
    this.stop();
  }

  /**
   * @param {object} job
   * @param {(message: any) => void} onProgress
   * @param {(result: any) => void} onResult
   */
  start(job, onProgress, onResult) {
    this.stop();
    const finish = (/** @type {unknown} */ result) => {
      this.stop();
      onResult(result);
    };
    this.#worker.request(job, onProgress).then(finish, (problem) => this.fail(problem));
    this.problem.replaceChildren();
    this.bar.removeAttribute("value");
    this.stage.textContent = "Loading the analysis tools…";
    this.running.hidden = false;
  }

  stop() {
    this.#worker.cancel();
    this.running.hidden = true;
    this.stage.textContent = "";
  }

  cancel() {
    this.stop();
    this.stage.textContent = "Cancelled.";
  }

  /** @param {string} problem */
  fail(problem) {
    this.stop();
    this.problem.replaceChildren(element("p", { className: "refused", role: "alert" }, problem));
  }

  /** @param {string[]} scenarios */
  choose(...scenarios) {
    this.scenarios = scenarios;
    this.dispatchEvent(new Event("change", { bubbles: true }));
  }
}

/**
 * The files of a source, with their paths. Hidden files in folders are left out.
 * @param {Source} source
 * @returns {Promise<[string, File][]>}
 */
async function filesOf(source) {
  if (!source) return [];
  if (source instanceof File) return [[source.webkitRelativePath || source.name, source]];
  if (source.isFile) {
    const file = await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (source).file(resolve, reject));
    return [[source.fullPath.slice(1), file]];
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (source).createReader();
  /** @type {() => Promise<FileSystemEntry[]>} */
  const next = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
  const entries = [];
  for (let batch = await next(); batch.length; batch = await next()) entries.push(...batch);
  const visible = entries.filter(({ name }) => !name.startsWith("."));
  return (await Promise.all(visible.map(filesOf))).flat();
}

/** @type {(entry: EntryFit, index: number) => HTMLElement} */
function entryFit({ name, traces, rate, matches, rows, chart }, index) {
  const headings = ["Quantile", "Observed", "95 % interval", "Simulated", "Error", "Matches"];
  /** @param {string[]} cells */
  const row = ([first, ...rest]) => element("tr", {}, element("th", { scope: "row" }, first), ...rest.map((cell) => element("td", {}, cell)));
  const table = element(
    "table",
    {},
    element("thead", {}, element("tr", {}, ...headings.map((text) => element("th", { scope: "col" }, text)))),
    element("tbody", {}, ...rows.map(row)),
  );
  return element(
    "details",
    { className: "entry-fit", open: index < EXPANDED },
    element("summary", {}, `${name} (${counted(traces, "trace")}, ${rate})${matches ? "" : ": does not match"}`),
    // The SVG writer escapes all text.
    element("div", { innerHTML: chart }),
    hint("Percentage of requests up to each latency, from p2 to p98. Dotted: observed. Solid: simulated."),
    element("div", { className: "quantiles", role: "group", tabIndex: 0, ariaLabel: `Quantiles of ${name}` }, table),
  );
}

/**
 * Sources that were dropped before the dialog opened.
 * @type {Source[] | undefined}
 */
let dropped;

/** Builds a model from files, and shows its fit report. It passes the model to the page. */
class SystemImport extends Analysis {
  /** @type {[string, File][]} */
  #files = [];
  #sampling = element("input", { type: "number", min: 0, max: 100, step: "any", placeholder: "100" });

  connectedCallback() {
    const buttons = [this.#picker("Choose files", { multiple: true }), this.#picker("Choose a folder", { webkitdirectory: true })];
    const form = element(
      "div",
      // The page takes a `change` event as a model to open.
      { onchange: (/** @type {Event} */ event) => event.stopPropagation() },
      element("p", {}, "Choose or drop traces (OTLP, Tempo, Jaeger or Zipkin JSON, with or without gzip) and Kubernetes or Compose manifests. To measure capacity, add the output of kubectl top pods. Nothing is uploaded: the model is built in your browser."),
      element("div", { className: "buttons" }, ...buttons, button("Try an example", () => this.#example())),
      element("label", { className: "sampling" }, "Sampling (%) ", this.#sampling),
      hint("The percentage of requests that were traced. It corrects the request rate of traces that do not state it."),
    );
    this.#sampling.onchange = () => this.#files.length && this.#build();
    this.replaceChildren(form, this.running, this.stage, this.problem, this.result);
    if (dropped) this.read(dropped);
    dropped = undefined;
  }

  /** @type {(text: string, properties: Record<string, unknown>) => HTMLElement} */
  #picker(text, properties) {
    const input = element("input", { type: "file", ...properties });
    input.onchange = () => {
      if (input.files?.length) this.read([...input.files]);
      input.value = "";
    };
    return element("label", { className: "file" }, text, input);
  }

  async #example() {
    try {
      const response = await fetch(beside(EXAMPLE));
      if (!response.ok) throw new Error(`status ${response.status}`);
      const file = new File([await response.blob()], "chain.otlp.jsonl.gz");
      this.#sampling.value = "";
      await this.read([file]);
    } catch {
      this.fail("The example could not be downloaded. Check your network connection and try again.");
    }
  }

  /** @param {Source[]} sources */
  async read(sources) {
    try {
      const files = (await Promise.all(sources.map(filesOf))).flat();
      this.#files = files.filter(([path]) => !/\/\./.test(path)).sort(([one], [other]) => (one < other ? -1 : 1));
    } catch (error) {
      return this.fail(`The folder could not be read: ${error}`);
    }
    if (this.isConnected) this.#build();
  }

  async #build() {
    this.result.replaceChildren();
    const { value, valueAsNumber, validity } = this.#sampling;
    if (!validity.valid || valueAsNumber === 0) return this.fail(`Sampling: expected a percentage above 0 and at most 100, found ${value || "no number"}.`);
    const heads = await Promise.all(this.#files.map(([, file]) => file.slice(0, 512).text().catch(() => "")));
    const usage = this.#files.filter((_, index) => POD_USAGE.test(heads[index])).map(([path]) => path);
    /** @param {[string, File]} file */
    const isRead = ([path]) => !path.includes("/") || ENDINGS.test(path) || usage.includes(path);
    const files = this.#files.filter(isRead);
    if (!files.length) return this.fail("Expected JSON, YAML or gzip files in the folder, found none.");
    const skipped = this.#files.filter((file) => !isRead(file)).map(([path]) => `Skipped ${path}: it is not JSON, YAML or gzip.`);
    const max = files.reduce((sum, [, { size }]) => sum + size, 1);
    const job = { method: "buildModel", files, sampling: value ? valueAsNumber / 100 : undefined, width: Math.max(280, this.clientWidth) };
    /** @param {{ name?: string, read?: number, fitting?: boolean }} progress */
    const onProgress = ({ name, read, fitting }) => {
      const stage = fitting ? "Fitting and simulating the model…" : `Reading ${name}…`;
      if (this.stage.textContent !== stage) this.stage.textContent = stage;
      if (fitting) this.bar.removeAttribute("value");
      else Object.assign(this.bar, { max, value: read });
    };
    this.start(job, onProgress, (model) => this.#show(model, skipped));
  }

  /** @type {(model: Model, skipped: string[]) => void} */
  #show({ scenario, coverage, files, services, edges, leaf_calls, entries, notes }, skipped) {
    /** @param {Record<string, number>} counts */
    const calls = (counts) => Object.entries(counts).map(([call, count]) => `${call}: ${counted(count, "call")}`);
    const matching = entries.filter(({ matches }) => matches).length;
    const summary = entries.length
      ? `${coverage} The model matches the traces at ${matching} of ${counted(entries.length, "entry point")}.`
      : "There are no traces to compare the model with.";
    const title = this.#files[0][0].split("/")[0].replace(/(?<=.)(\.[a-z]+)+$/i, "");
    const open = button("Open the model", () => this.choose(JSON.stringify({ ...JSON.parse(scenario), title })), "primary");
    this.result.replaceChildren(
      element("h3", {}, "Fit report"),
      element("p", {}, `${summary} Opening it replaces the current design; Undo brings that back.`),
      element("div", { className: "buttons" }, open),
      ...entries.map(entryFit),
      ...section("Notes", [...notes.map((note) => note.replace("--sampling", "the Sampling field")), ...skipped], true),
      ...section("Services", services),
      ...section("Calls between services", calls(edges)),
      ...section("Calls to untraced dependencies", calls(leaf_calls)),
      ...section("Files", files.map(({ name, contents }) => `${name}: ${contents}`)),
    );
    open.focus();
  }
}

customElements.define("netsplit-system", SystemImport);

/**
 * Imports dropped files and folders: now if the dialog is open, or else when the page opens it.
 * @param {Source[]} sources
 */
export async function importDropped(sources) {
  const open = document.querySelector("netsplit-system");
  if (open instanceof SystemImport) open.read(sources);
  else dropped = sources;
}
