// Advice on a scenario, and the way to a new one. The page loads this when one of the two is asked for first.
import { FixSearch, ToolsWorker } from "./PROGRAM.js";

const version = new URL(import.meta.url).search;
const beside = (file) => new URL(`./${file}${version}`, import.meta.url);

const worker = new ToolsWorker("the advisor");

/** Calls a function of the program by its name. */
const ask = (name, ...values) => worker.request({ method: "call", name, values });

const element = (tag, properties = {}, ...children) => {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
};

const style = element("link", { rel: "stylesheet", href: beside("guidance.css") });
document.head.append(style);

/** The lab that shows it. */
const lab = (id) => element("a", { href: `?lab=${id}`, textContent: `Lab: ${id.replaceAll("-", " ")}` });

/** An element of a dialog: `scenarios` is what was chosen when it tells of a `change`. */
class Guidance extends HTMLElement {
  async connectedCallback() {
    this.replaceChildren(element("p", { className: "nothing", role: "status", textContent: "Loading…" }));
    try {
      await this.show();
    } catch (reason) {
      this.replaceChildren(element("p", { className: "refused", role: "alert", textContent: String(reason) }));
    }
  }

  /** A button in words that hands scenarios to the page. */
  offer(textContent, ...scenarios) {
    return element("button", { type: "button", className: "do", textContent, onclick: () => this.choose(...scenarios) });
  }

  /** A button that edits the design by the change from one scenario to another. */
  offerEdit(textContent, ...scenarios) {
    const apply = () => {
      this.scenarios = scenarios;
      this.dispatchEvent(new Event("submit", { bubbles: true }));
    };
    return element("button", { type: "button", className: "do", textContent, onclick: apply });
  }

  choose(...scenarios) {
    this.scenarios = scenarios;
    this.dispatchEvent(new Event("change", { bubbles: true }));
  }
}

/** What will hurt in the scenario of the attribute `scenario`. Chosen are a scenario and the same with a change. */
class Advice extends Guidance {
  async show() {
    const scenario = this.getAttribute("scenario");
    const { seeds, failures, advice, assumptions } = await ask("advise", scenario, this.hasAttribute("lab"));
    const hint = (textContent) => element("p", { className: "hint", textContent });
    const list = element("ol", { className: "advice" }, ...advice.map((one) => this.#finding(one)));
    const failed = element("ol", { className: "advice failures" }, ...failures.map((one) => this.#failure(scenario, one)));
    const unchecked = "This scenario is too large to analyse in the browser, so its SLOs were not checked and fixes were not measured. Run netsplit lint on the command line instead.";
    const checked = failures.length
      ? [element("h3", { textContent: "Checks that did not pass" }), failed]
      : [hint(seeds ? `No SLO or verdict failed on ${seeds === 1 ? "1 seed" : `${seeds} seeds`}.` : unchecked)];
    const says = advice.length
      ? "These findings are risks; a lab may include one on purpose. Select a fix to apply it."
      : "No common design mistakes were found.";
    this.replaceChildren(...checked, ...assumptions.map(hint), element("h3", { textContent: "Recommendations, ranked by measured benefit" }), hint(says), list);
    const measured = [];
    for (const [place, item] of [...list.children].entries()) {
      if (!this.isConnected) return;
      const change = await ask("worth", scenario, this.hasAttribute("lab"), place);
      item.querySelector(".worth").replaceWith(...this.#change(scenario, change));
      const next = measured.findIndex((other) => (change.rank - other.change.rank || other.change.benefit - change.benefit) < 0);
      // Only the new item moves, so an item that has the focus keeps it.
      if (next >= 0) measured[next].item.before(item);
      measured.splice(next < 0 ? measured.length : next, 0, { item, change });
    }
  }

  #failure(scenario, { path, problem, trigger, causes, noCure, change }) {
    const remarks = [...(trigger ? [`Trigger: ${trigger}.`] : []), ...causes.map((cause) => `Cause: ${cause}.`)];
    return element(
      "li",
      {},
      element("p", {}, element("code", { textContent: path }), ` ${problem}.`),
      element("ul", { className: "remarks" }, ...remarks.map((textContent) => element("li", { textContent }))),
      ...(noCure ? [element("p", { textContent: `${noCure}.${change ? " The most effective change was:" : ""}` })] : []),
      ...(change ? this.#change(scenario, change) : []),
      ...(change?.lab ? [element("p", { className: "source" }, lab(change.lab))] : []),
    );
  }

  /** A change is not offered before it is measured. */
  #finding({ path, problem, lab: id, source, alike }) {
    return element(
      "li",
      {},
      element("p", {}, element("code", { textContent: path }), ` ${problem}.`),
      element("ul", { className: "remarks worth" }, element("li", { textContent: "Measuring the effect of the fix…" })),
      ...(alike.length ? [element("p", { className: "hint", textContent: `Also found at ${alike.join(", ")}.` })] : []),
      element("p", { className: "source" }, lab(id), `. ${source}`),
    );
  }

  /** A measured change. A harmful one cannot be chosen, and a difference that needs a fault is shown with that fault. */
  #change(scenario, { remedy, mended, warning, trials }) {
    const said = ({ says, condition, before, after }) => element("li", {}, condition && mended ? this.offer(says, before, after) : says);
    const caution = element("p", { className: "caution" }, element("b", { textContent: mended ? "Caution: " : "Not recommended: " }), `${warning}.`);
    return [
      element("p", {}, mended ? this.offerEdit(remedy, scenario, mended) : `${remedy}.`),
      ...(warning ? [caution] : []),
      ...(trials.length ? [element("ul", { className: "remarks worth" }, ...trials.map(said))] : []),
    ];
  }
}

/** Downloads and starts the search before it is asked for. */
export const prefetchFixSearch = () => FixSearch.prefetch();

/** Searches for one fix of the failed SLOs of the attributes `scenario` and `seed`, and passes it to the page at once. */
class Fixes extends Guidance {
  #search;

  disconnectedCallback() {
    this.#search?.free();
    this.#search = undefined;
  }

  async show() {
    const status = element("p", { role: "status", textContent: "Loading the search…" });
    const count = element("p", { className: "hint", textContent: "No runs yet" });
    this.replaceChildren(status, element("progress", { ariaLabel: "Search for a fix" }), count);
    const onRuns = (runs) => {
      if (!runs) status.textContent = "Testing changes that remove the cause…";
      else count.textContent = `${runs} ${runs === 1 ? "run" : "runs"} so far`;
    };
    const answer = new Promise((resolve, reject) => {
      this.#search = new FixSearch(this.getAttribute("scenario"), Number(this.getAttribute("seed")), this.getAttribute("tile"), onRuns, resolve, reject);
    });
    const { fix, unfixed } = JSON.parse(await answer.finally(() => this.disconnectedCallback()));
    if (fix) this.choose(...fix);
    else this.replaceChildren(element("div", { role: "status" }, ...unfixed.map((answer) => this.#answer(answer))));
  }

  /** @param {{ slos: string[], parts: [string, string][], stoppedEarly: boolean }} answer */
  #answer({ slos, parts, stoppedEarly }) {
    const limit = "The search reached its limit. The command netsplit lint searches further.";
    const rows = stoppedEarly ? [...parts, ["Limit", limit]] : parts;
    return element(
      "section",
      { className: "diagnosis" },
      element("h3", { textContent: `Failed: ${slos.join(", ")}` }),
      element("dl", {}, ...rows.flatMap(([label, text]) => [element("dt", {}, label), element("dd", {}, text)])),
    );
  }
}

/** Places to begin, and questions. Chosen is a new scenario. */
class Beginning extends Guidance {
  #answers = {};
  #decisions = element("dl", { className: "decisions" });

  async show() {
    const { questions, paths, needs } = await ask("questions");
    const begin = element("button", { type: "button", className: "primary", textContent: "Create this design" });
    begin.onclick = () => this.#begin("My design", this.#answers);
    this.replaceChildren(
      element("p", { className: "hint", textContent: "Or start from a template with resilient defaults, and adapt it to your system." }),
      element("ul", { className: "cards" }, ...paths.map((path) => element("li", {}, this.#path(path)))),
      element("h3", { textContent: "Or start from a need" }),
      ...needs.map((need) => this.#need(need)),
      element("h3", { textContent: "Or answer a few questions" }),
      ...questions.map((question) => this.#question(question)),
      element("h3", { textContent: "Recommended design decisions" }),
      this.#decisions,
      element("div", { className: "buttons" }, begin),
    );
    await this.#decide();
  }

  #path({ title, about, answers }) {
    const card = element("button", { type: "button", className: "card", onclick: () => this.#begin(title, answers) });
    card.append(element("b", { textContent: title }), element("span", { textContent: about }));
    return card;
  }

  #need({ title, patterns }) {
    const pattern = ({ says, because, lab: id }) => element("li", {}, element("b", { textContent: `${says}. ` }), `${because} `, lab(id));
    return element("details", { className: "need" }, element("summary", { textContent: title }), element("ul", {}, ...patterns.map(pattern)));
  }

  #question({ id, asks, help, options }) {
    const choice = element("select", {}, ...options.map((option) => element("option", { value: option.id, textContent: option.says })));
    choice.onchange = (event) => {
      // Only what is chosen in the end concerns the page.
      event.stopPropagation();
      this.#answers[id] = choice.value;
      this.#decide();
    };
    return element("label", { className: "question" }, element("b", { textContent: asks }), element("span", { textContent: help }), choice);
  }

  async #decide() {
    const decisions = await ask("decide", JSON.stringify(this.#answers));
    const decision = ({ title, says, because, lab: id }) => [
      element("dt", { textContent: title }),
      element("dd", {}, element("b", { textContent: `${says}. ` }), `${because} `, lab(id)),
    ];
    this.#decisions.replaceChildren(...decisions.flatMap(decision));
  }

  async #begin(title, answers) {
    this.choose(JSON.stringify(await ask("design", title, JSON.stringify(answers))));
  }
}

customElements.define("netsplit-advice", Advice);
customElements.define("netsplit-fix", Fixes);
customElements.define("netsplit-beginning", Beginning);
