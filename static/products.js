// The policies of a call as configuration of products. The page loads this when a call is selected, for a node's product defaults,
// when latencies are imported, and for a scenario in YAML.
// publish.mjs writes the name of the tools binary, which changes with each build.
import load, { convertScenario, defaults, exported, formats, importFormats, nodeDefaults, readConfiguration, readLatencies } from "./TOOLS.js";
import * as tools from "./TOOLS.js";
import { ImportForm, element } from "./import-form.js?TOOLS";

export { tools };

const pairs = (list) => Array.from({ length: list.length / 2 }, (_, pair) => list.slice(2 * pair, 2 * pair + 2));

/** Passes paths and values to the page. */
function announce(source, settings) {
  source.settings = settings;
  source.dispatchEvent(new Event("change", { bubbles: true }));
}

/**
 * The policies of a call, going out as configuration and coming in. `call` is its name, `policies` are its policies as JSON. What came in is told
 * by a `change` event: `settings` has paths and values then.
 */
class Configuration extends HTMLElement {
  static observedAttributes = ["call", "scenario"];

  #product = element("select", { ariaLabel: "Product", onchange: () => this.#write() });
  #out = element("pre", { tabIndex: 0, ariaLabel: "Configuration" });
  #remarks = element("ul", { className: "remarks" });
  #copy = element("button", { type: "button", textContent: "Copy", onclick: () => this.#toClipboard() });
  #details = element("details", { className: "configuration", ontoggle: () => this.#write() });

  connectedCallback() {
    if (this.#details.isConnected) return;
    const form = new ImportForm({
      subject: "Configuration",
      placeholder: "Paste Envoy, Istio, nginx, HAProxy, gRPC, resilience4j or Polly configuration, or choose a file",
      action: "Apply to this call",
      options: [
        { name: "as", label: "Format", values: pairs(importFormats()) },
        { name: "route", label: "Route or instance" },
        { name: "method", label: "Method" },
        { name: "profile", label: "Profile" },
      ],
      read: (bytes, options) => readConfiguration(this.getAttribute("call"), this.getAttribute("policies"), bytes, options),
      apply: (settings) => announce(this, settings),
    });
    this.#details.append(
      element("summary", { textContent: "Export or import configuration" }),
      element("div", { className: "row" }, this.#product, element("span", { className: "gap" }), this.#copy),
      this.#out,
      this.#remarks,
      form.root,
    );
    this.append(this.#details);
    // Only what this element says itself concerns the page.
    this.addEventListener("change", (event) => event.target !== this && event.stopPropagation());
  }

  attributeChangedCallback() {
    this.#write();
  }

  #write() {
    if (!this.#details.open) return;
    if (!this.#product.length) {
      const products = pairs(formats());
      this.#product.replaceChildren(...products.map(([value, textContent]) => element("option", { value, textContent })));
    }
    const [text, ...remarks] = exported(this.getAttribute("call"), this.getAttribute("scenario"), this.#product.value);
    this.#out.textContent = text;
    this.#copy.textContent = "Copy";
    this.#remarks.replaceChildren(...remarks.map((textContent) => element("li", { textContent })));
  }

  async #toClipboard() {
    try {
      await navigator.clipboard.writeText(this.#out.textContent);
      this.#copy.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(this.#out);
      this.#copy.textContent = "Press Ctrl+C";
    }
  }
}

/** Imports measured latencies into the distribution at `path`. It reports settings as `Configuration` does. */
class Latencies extends HTMLElement {
  connectedCallback() {
    if (this.firstChild) return;
    const form = new ImportForm({
      subject: "Latencies",
      placeholder: "Paste percentiles (p50=20ms p99=180ms), a CSV table, load test output or Prometheus metrics, or choose a file",
      action: "Apply to this parameter",
      options: [
        { name: "column", label: "Column" },
        { name: "unit", label: "Unit", values: ["ns", "us", "ms", "s"].map((unit) => [unit, unit]) },
        { name: "series", label: "Series" },
      ],
      read: (bytes, options) => readLatencies(this.getAttribute("path"), bytes, options),
      apply: (settings) => announce(this, settings),
    });
    this.append(form.root);
  }
}

let loading;

/** The first call loads the tools binary and defines the elements; if the download fails, the next call retries. */
export function loadTools() {
  loading ??= load({ module_or_path: new URL("./TOOLS_bg.wasm", import.meta.url) }).then(
    () => {
      customElements.define("netsplit-configuration", Configuration);
      customElements.define("netsplit-latencies", Latencies);
    },
    (error) => {
      loading = undefined;
      throw error;
    },
  );
  return loading;
}

/**
 * The products' default policies for a call, as JSON.
 * @param {string} call
 */
export async function loadDefaults(call) {
  await loadTools();
  return defaults(call);
}

/**
 * The products' defaults for a node, as JSON.
 * @param {[string, string]} selection the node's name and the scenario
 */
export async function loadNodeDefaults([node, scenario]) {
  await loadTools();
  return nodeDefaults(node, scenario);
}

/**
 * A scenario in any format and encoding, as JSON. An invalid one rejects with a sentence.
 * @param {Blob | string} source
 */
export async function scenarioJson(source) {
  await loadTools();
  return convertScenario(new Uint8Array(await new Blob([source]).arrayBuffer()));
}

/**
 * What a file or the clipboard holds: a `Reading` of web/workspace/source.js, as JSON.
 * @param {Blob | string} source
 */
export async function readInput(source) {
  await loadTools();
  return tools.readInput(new Uint8Array(await new Blob([source]).arrayBuffer()));
}
