// The text pane of the workspace, on CodeMirror.

import { acceptCompletion, moveCompletionSelection } from "@codemirror/autocomplete";
import { history, historyKeymap, indentLess, indentMore, standardKeymap, toggleComment } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { syntaxHighlighting } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { Annotation } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { element } from "../../static/import-form.js";
import { assistance } from "./completion.js";
import { loadTools, readInput, textOf } from "./source.js";

/** @import { Tools } from "./source.js" */
/** @import { Content } from "./versions.js" */

/** Marks a change that came from the page, and so is not reported back. */
const FROM_PAGE = Annotation.define();

/** Tab completes or indents where that is the likely intent, and otherwise leaves the editor. */
const tab = (/** @type {EditorView} */ view) => {
  const { head, empty } = view.state.selection.main;
  const isInIndent = /^ +$/.test(view.state.sliceDoc(view.state.doc.lineAt(head).from, head));
  return acceptCompletion(view) || (moveCompletionSelection(true)(view) && acceptCompletion(view)) || (empty && isInIndent && indentMore(view));
};

const KEYS = [{ key: "Tab", run: tab }, { key: "Mod-]", run: indentMore }, { key: "Mod-[", run: indentLess }, { key: "Mod-/", run: toggleComment }];

/**
 * The smallest single replacement between two texts, which keeps the cursor and the scroll position.
 * @param {string} before
 * @param {string} after
 */
function difference(before, after) {
  const shared = Math.min(before.length, after.length);
  let [from, tail] = [0, 0];
  while (from < shared && before[from] === after[from]) from += 1;
  while (tail < shared - from && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  return { from, to: before.length - tail, insert: after.slice(from, after.length - tail) };
}

/** Shows its attribute `design`. With a `change` event, `typed` holds the new text, its JSON and its syntax error.
 * With `submit` it holds a paste for the page to open, and with `toggle` the notes on a pasted answer. */
class TextEditor extends HTMLElement {
  static observedAttributes = ["design"];

  /** @type {string[]} */
  typed = [];
  /** @type {{ view: EditorView, tools: Tools } | undefined} */
  #editor;
  #lineBreak = "\n";
  #problems = element("div", { className: "problems", role: "status" });

  async connectedCallback() {
    this.replaceChildren(element("p", { className: "nothing" }, "Loading the text editor…"));
    const tools = await loadTools().catch(() => undefined);
    // The page knows why the tools are missing.
    if (!tools) return void this.dispatchEvent(new Event("invalid"));
    if (!this.isConnected) return;
    const extensions = [
      [lineNumbers(), EditorView.lineWrapping, lintGutter(), history(), yaml(), syntaxHighlighting(classHighlighter), assistance(tools)],
      keymap.of([...KEYS, ...standardKeymap, ...historyKeymap]),
      EditorView.contentAttributes.of({ "aria-label": "The scenario as text", tabindex: "0" }),
      // The list of errors must not cover the line that is being typed.
      EditorView.scrollMargins.of(() => ({ bottom: 80 })),
      // The page opens dropped files.
      EditorView.domEventHandlers({ drop: (event) => Boolean(event.dataTransfer?.files.length) }),
      EditorView.clipboardInputFilter.of((text, state) => this.#paste(tools, text, state)),
      EditorView.updateListener.of(({ transactions, state }) => {
        if (transactions.some((one) => one.docChanged && !one.annotation(FROM_PAGE))) this.#report(tools, state.doc.toString());
      }),
    ];
    this.#editor = { view: new EditorView({ doc: this.#read(tools).text, extensions }), tools };
    this.replaceChildren(this.#editor.view.dom, this.#problems);
    this.attributeChangedCallback();
  }

  disconnectedCallback() {
    this.#editor?.view.destroy();
    this.#editor = undefined;
  }

  /** The text on screen. The DOM holds only the visible lines. */
  get value() {
    return this.#editor?.view.state.doc.toString();
  }

  attributeChangedCallback() {
    if (!this.#editor) return;
    const { view, tools } = this.#editor;
    const { text, issues } = this.#read(tools);
    if (text !== this.value) view.dispatch({ changes: difference(view.state.doc.toString(), text), annotations: FROM_PAGE.of(true) });
    this.#mark(view, tools, issues);
  }

  /** @param {Tools} tools */
  #read(tools) {
    /** @type {Content & { issues: [string, string][] }} */
    const design = JSON.parse(this.getAttribute("design") ?? "");
    let text;
    try {
      text = textOf(design, tools);
    } catch (error) {
      text = tools.printSource(design.scenario);
      design.issues.push(["", `The last change could not be applied to your text (${error}). Undo restores your comments.`]);
    }
    this.#lineBreak = text.includes("\r\n") ? "\r\n" : "\n";
    return { text: text.replace(/\r\n?/g, "\n"), issues: design.issues };
  }

  /**
   * The text to insert for a paste. A whole answer gives its scenario. The page shows what that leaves out, and opens a link or a block that replaces the text.
   * @type {(tools: Tools, text: string, state: import("@codemirror/state").EditorState) => string}
   */
  #paste(tools, text, { doc, selection: { main } }) {
    const reading = readInput(text, tools);
    const replacesAll = main.to - main.from === doc.length;
    if (replacesAll && (reading.link ?? reading.block)) {
      this.typed = [text];
      this.dispatchEvent(new Event("submit", { bubbles: true }));
      return doc.toString();
    }
    if (reading.text === undefined || !(replacesAll || text.includes("```"))) return text;
    this.typed = reading.leftOut;
    this.dispatchEvent(new Event("toggle", { bubbles: true }));
    return reading.text;
  }

  /** @type {(tools: Tools, shown: string) => void} */
  #report(tools, shown) {
    const text = shown.replaceAll("\n", this.#lineBreak);
    try {
      const { text: scenario, problem } = readInput(shown, tools);
      if (scenario === undefined && problem) throw problem;
      this.typed = [text, tools.convertScenario(new TextEncoder().encode(text)), ""];
    } catch (error) {
      this.typed = [text, "", String(error)];
    }
    this.dispatchEvent(new Event("change", { bubbles: true }));
  }

  /**
   * Underlines each issue, and lists them below the text.
   * @param {EditorView} view
   * @param {Tools} tools
   * @param {[string, string][]} issues Paths and messages.
   */
  #mark(view, tools, issues) {
    const { doc } = view.state;
    const ranges = issues.length ? JSON.parse(tools.locateIssues(doc.toString(), JSON.stringify(issues.map(([path]) => path)))) : [];
    const diagnostics = issues.map(([path, message], index) => {
      // A syntax error has no path, and names its line.
      const line = doc.line(Math.min(Number(message.match(/line ([1-9]\d*)/)?.[1] ?? 1), doc.lines));
      const [from, to] = path ? ranges[index] : [line.from, line.to];
      return { from, to, message, severity: /** @type {const} */ ("error") };
    });
    view.dispatch(setDiagnostics(view.state, diagnostics));
    const links = diagnostics.map(({ from, message }) => {
      const onclick = () => {
        view.dispatch({ selection: { anchor: from }, scrollIntoView: true });
        view.focus();
      };
      return element("button", { type: "button", onclick }, `Line ${doc.lineAt(from).number}: ${message}`);
    });
    this.#problems.replaceChildren(...links);
  }
}

customElements.define("netsplit-text", TextEditor);
