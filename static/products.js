// The policies of a call as configuration of products. The page loads this when a call is selected.
// publish.mjs writes the name of the tools binary, which changes with each build.
import load, { defaults, exported, formats, imported } from "./TOOLS.js";

const element = (tag, properties = {}, ...children) => {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
};

const pairs = (list) => Array.from({ length: list.length / 2 }, (_, pair) => list.slice(2 * pair, 2 * pair + 2));

/**
 * The policies of a call, going out as configuration and coming in. `call` is its name, `policies` are its policies as JSON. What came in is told
 * by a `change` event: `settings` has paths and values then.
 */
class Configuration extends HTMLElement {
  static observedAttributes = ["call", "policies"];

  #product = element("select", { ariaLabel: "Product", onchange: () => this.#write() });
  #out = element("pre", { tabIndex: 0, ariaLabel: "Configuration" });
  #remarks = element("ul", { className: "remarks" });
  #copy = element("button", { type: "button", textContent: "Copy", onclick: () => this.#toClipboard() });
  #in = element("textarea", { rows: 4, spellcheck: false, ariaLabel: "Configuration to import", placeholder: "Paste this product's configuration" });
  #said = element("div", { role: "status" });
  #details = element("details", { className: "configuration", ontoggle: () => this.#write() });

  connectedCallback() {
    if (this.#details.isConnected) return;
    const use = element("button", { type: "button", textContent: "Apply to this call", onclick: () => this.#read() });
    this.#details.append(
      element("summary", { textContent: "Export or import configuration" }),
      element("div", { className: "row" }, this.#product, element("span", { className: "gap" }), this.#copy),
      this.#out,
      this.#remarks,
      this.#in,
      element("div", { className: "buttons" }, use),
      this.#said,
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
    const [text, ...remarks] = exported(this.getAttribute("call"), this.getAttribute("policies"), this.#product.value);
    this.#out.textContent = text;
    this.#copy.textContent = "Copy";
    this.#remarks.replaceChildren(...remarks.map((textContent) => element("li", { textContent })));
  }

  #read() {
    try {
      const read = imported(this.getAttribute("call"), this.#in.value, this.#product.value);
      const end = read.indexOf("");
      this.settings = read.slice(0, end);
      this.dispatchEvent(new Event("change", { bubbles: true }));
      const lost = read.slice(end + 1).map((textContent) => element("li", { textContent }));
      const says = lost.length ? "Imported, with these exceptions:" : "All settings were imported.";
      this.#said.replaceChildren(element("p", { textContent: says }), element("ul", { className: "remarks" }, ...lost));
    } catch (reason) {
      this.#said.replaceChildren(element("p", { className: "refusal", textContent: String(reason) }));
    }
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

let loading;

/**
 * The products' default policies for a call, as JSON. The first call loads the tools binary and defines the element;
 * if the download fails, the next call retries.
 * @param {string} call
 */
export async function loadDefaults(call) {
  loading ??= load({ module_or_path: new URL("./TOOLS_bg.wasm", import.meta.url) }).then(
    () => customElements.define("netsplit-configuration", Configuration),
    (error) => {
      loading = undefined;
      throw error;
    },
  );
  await loading;
  return defaults(call);
}
