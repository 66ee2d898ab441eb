// The form that imports a pasted text or a file: product configuration, or measured latencies. products.js supplies the readers.

/**
 * @typedef {{ summary: string, settings: [string, string][], notes: string[] }} Imported
 * @typedef {{ problem: string, choice?: { option: string, values: string[] } | null }} Refusal
 * @typedef {Imported | Refusal} Reading
 */

/**
 * An option of the CLI command. Without `values` it is a text field, until a refusal lists the values that the file offers.
 * @typedef {{ name: string, label: string, values?: string[][] }} ImportOption
 */

/**
 * @typedef {object} Importer
 * @property {string} subject what is imported, as the start of a label
 * @property {string} placeholder
 * @property {string} action the label of the button
 * @property {ImportOption[]} options
 * @property {(bytes: Uint8Array, options: string) => string} read returns a {@link Reading} as JSON
 * @property {(settings: string[]) => void} apply takes paths and values in turn
 */

/** The largest file, in bytes. It is read on the page's thread. */
const MAX_BYTES = 20_000_000;

/**
 * Creates an element. Strings become text nodes, never markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, unknown>} properties
 * @param {(Node | string)[]} children
 */
export function element(tag, properties = {}, ...children) {
  const created = document.createElement(tag);
  Object.assign(created, properties);
  created.append(...children);
  return created;
}

/** @param {string[]} lines */
const list = (lines) => element("ul", { className: "remarks" }, ...lines.map((line) => element("li", {}, line)));

/** @param {ImportOption} option */
function field({ name, label, values }) {
  if (!values) return element("input", { type: "text", name, ariaLabel: label, placeholder: "automatic", spellcheck: false });
  const options = [["", "automatic"], ...values].map(([value, text]) => element("option", { value }, text));
  return element("select", { name, ariaLabel: label }, ...options);
}

export class ImportForm {
  #importer;
  #text;
  #file;
  #options;
  #status = element("div", { role: "status" });
  /** @type {Map<string, HTMLInputElement | HTMLSelectElement>} */
  #fields = new Map();

  /** @param {Importer} importer */
  constructor(importer) {
    const { subject, placeholder, action, options } = importer;
    this.#importer = importer;
    this.#text = element("textarea", { rows: 4, spellcheck: false, ariaLabel: `${subject} to import`, placeholder });
    this.#file = element("input", { type: "file", ariaLabel: `${subject} file` });
    this.#options = element("details", {}, element("summary", {}, "Options"));
    for (const option of options) {
      const input = field(option);
      this.#fields.set(option.name, input);
      this.#options.append(element("label", { className: "row" }, option.label, element("span", { className: "gap" }), input));
    }
    const apply = element("button", { type: "button", onclick: () => this.#submit() }, action);
    this.root = element("div", { className: "import" }, this.#text, this.#file, this.#options, element("div", { className: "buttons" }, apply), this.#status);

    this.#text.oninput = () => {
      this.#file.value = "";
      this.#clearChoices();
    };
    this.#file.onchange = () => {
      if (!this.#file.value) return;
      this.#text.value = "";
      this.#clearChoices();
      this.#submit();
    };
    // The page takes a `change` event as new settings.
    this.root.onchange = (event) => event.stopPropagation();
  }

  /** Forgets the values that the previous input offered. */
  #clearChoices() {
    for (const option of this.#importer.options) {
      if (this.#fields.get(option.name)?.dataset.offered) this.#replace(field(option));
    }
    this.#status.replaceChildren();
  }

  /** @param {HTMLInputElement | HTMLSelectElement} input */
  #replace(input) {
    this.#fields.get(input.name)?.replaceWith(input);
    this.#fields.set(input.name, input);
  }

  async #submit() {
    const reading = await this.#read().catch((error) => ({ problem: `The input could not be read: ${error}` }));
    if ("problem" in reading) return this.#refuse(reading);
    this.#importer.apply(reading.settings.flat());
    const settings = reading.settings.map(([path, value]) => `${path} = ${value}`);
    this.#status.replaceChildren(element("p", {}, reading.summary), list(settings));
    if (reading.notes.length) this.#status.append(element("p", {}, "Notes:"), list(reading.notes));
  }

  /** @returns {Promise<Reading>} */
  async #read() {
    const source = this.#file.files?.[0] ?? new Blob([this.#text.value]);
    if (source.size === 0) return { problem: "expected pasted text or a file, found nothing" };
    if (source.size > MAX_BYTES) return { problem: `expected at most ${MAX_BYTES} bytes, found ${source.size}; use the command line` };
    const options = Object.fromEntries([...this.#fields].map(([name, input]) => [name, input.value]));
    return JSON.parse(this.#importer.read(new Uint8Array(await source.arrayBuffer()), JSON.stringify(options)));
  }

  /** @param {Refusal} refusal */
  #refuse({ problem, choice }) {
    this.#status.replaceChildren(element("p", { className: "refusal" }, problem));
    const option = this.#importer.options.find(({ name }) => name === choice?.option);
    if (!choice || !option) return;
    const select = field({ values: choice.values.map((value) => [value, value]), ...option });
    select.dataset.offered = "true";
    select.onchange = () => this.#submit();
    this.#replace(select);
    this.#options.open = true;
    this.#status.append(element("p", {}, `Choose the ${option.label.toLowerCase()} under Options.`));
  }
}
