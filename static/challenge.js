// The goals, grade and hints of a challenge. web/src/lesson/challenge.rs sets the attributes and executes the commands.

/**
 * @typedef {{ name: string, runs: ["yes" | "no" | "undecided", string | null][] }} Requirement
 * @typedef {{ grade?: { passed: boolean, requirements: Requirement[] }, locked?: string, problems?: string[] }} Result
 * @typedef {{ path: string, min?: unknown, max?: unknown }} Editable
 * @typedef {{ editable: Editable[], hints?: string[], explanation?: string }} Rules
 */

/** @param {string} file */
const beside = (file) => new URL(`./${file}${new URL(import.meta.url).search}`, import.meta.url).href;

/** @type {typeof import("./import-form.js")} */
const { element } = await import(beside("import-form.js"));

/** @type {{ ToolsWorker: new (name: string) => { request(job: object, onProgress: (seed: number) => void): Promise<Result>, cancel(): void } }} */
const { ToolsWorker } = await import(new URL("./PROGRAM.js", import.meta.url).href);

document.head.append(element("link", { rel: "stylesheet", href: beside("challenge.css") }));

const worker = new ToolsWorker("the grader");

const OUTCOMES = { yes: ["✓", "passed"], no: ["✕", "failed"], undecided: ["?", "inconclusive"] };

/** @type {(label: string, onclick: () => void, className?: string) => HTMLButtonElement} */
const button = (label, onclick, className = "") => element("button", { type: "button", className, onclick }, label);

/** @param {string} text */
const item = (text) => element("li", {}, text);

/** @type {(rule: Editable, name: string) => HTMLElement} */
function describeRule({ min, max }, name) {
  return item(`${name}${min === undefined ? "" : `, at least ${min}`}${max === undefined ? "" : `, at most ${max}`}`);
}

/**
 * A goal's outcome on all seeds, with its value on the first seed that has this outcome.
 * @param {Requirement | undefined} requirement
 */
function resultCell(requirement) {
  const runs = requirement?.runs ?? [];
  const [outcome, value] = runs.find(([own]) => own !== "yes") ?? runs[0] ?? ["undecided"];
  const [symbol, word] = OUTCOMES[outcome];
  return element("td", { className: outcome }, element("b", { role: "img", ariaLabel: word }, symbol), ` ${value ?? word}`);
}

/**
 * A sentence with the hash of a challenge's locked part, by which its author recognises it in a solution.
 * @param {string} locked
 */
async function describeCode(locked) {
  if (!crypto.subtle) return "The challenge code needs a page that is served over HTTPS.";
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(locked)));
  const code = Array.from(hash.slice(0, 8), (byte) => byte.toString(16).padStart(2, "0")).join("");
  return `Challenge code: ${code}. It changes if the rules or a locked setting change.`;
}

class Challenge extends HTMLElement {
  static observedAttributes = ["solution", "labels", "values", "rules", "link"];

  /** @type {string[]} The name and arguments of the last command. */
  command = [];
  /** @type {Result} The result for the current design. */
  #result = {};
  /** @type {object | undefined} Identifies the grading in progress. */
  #job;
  #shownHints = 0;
  #goals = element("ul", { className: "goals", ariaLabel: "Goals" });
  #status = element("p", { role: "status" });
  #outcome = element("div", { className: "outcome" });
  #hints = element("ol", { className: "hints", ariaLive: "polite" });
  #hintButton = button("", () => this.#revealHint());
  #editable = element("ul");
  #link = element("input", { type: "text", readOnly: true, ariaLabel: "Link to this solution", onfocus: () => this.#link.select() });

  connectedCallback() {
    const check = button("Check solution", () => this.#grade(true), "primary");
    const actions = element("div", { className: "actions" }, check, this.#hintButton);
    this.replaceChildren(this.#goals, actions, this.#status, this.#outcome, this.#hints, this.#rules());
    this.#link.value = this.getAttribute("link") ?? "";
    this.#reset();
    if (this.hasAttribute("replay") && !this.#isDraft) this.#grade(history.state?.attempt === this.getAttribute("solution"));
  }

  disconnectedCallback() {
    this.#cancel();
  }

  /** @type {(name: string, before: string | null, value: string | null) => void} */
  attributeChangedCallback(name, before, value) {
    if (!this.hasChildNodes() || before === value) return;
    if (name === "solution") this.#change(value ?? "");
    else if (name === "labels") this.#drawGoals();
    else if (name === "values") this.#drawValues();
    else if (name === "rules") this.#drawRules();
    else this.#link.value = value ?? "";
  }

  /**
   * The history entry remembers the reader's own attempt, which a reload cannot tell from a link.
   * @param {string} attempt
   */
  #change(attempt) {
    history.replaceState({ ...history.state, attempt }, "");
    this.#reset();
  }

  /** True while an author edits the challenge. */
  get #isDraft() {
    return !this.hasAttribute("challenge");
  }

  get #text() {
    return this.getAttribute(this.#isDraft ? "solution" : "challenge") ?? "";
  }

  /** @returns {{ objectives: { want: string }[], challenge: Rules }} */
  get #scenario() {
    return JSON.parse(this.#text);
  }

  /** @param {string[]} command */
  #send(...command) {
    this.command = command;
    this.dispatchEvent(new Event("change", { bubbles: true }));
  }

  #cancel() {
    if (this.#job) worker.cancel();
    this.#job = undefined;
  }

  /** Discards the grade, which belongs to one design. */
  #reset() {
    this.#cancel();
    this.#result = {};
    this.#report("ungraded", this.#isDraft ? "You are editing this challenge. Its link opens it locked." : "Change the design with the controls, then check it.");
    this.#outcome.replaceChildren();
    this.#drawRules();
    this.#drawGoals();
    this.#drawHints();
  }

  /** @type {(state: string, text: string) => void} */
  #report(state, text) {
    this.dataset.grade = state;
    this.#status.textContent = text;
  }

  /** @param {boolean} isOwn False for a solution from a link, which does not count as solved in this browser. */
  async #grade(isOwn) {
    this.#reset();
    const job = (this.#job = { method: "grade", challenge: this.#text, solution: this.getAttribute("solution") });
    this.#report("running", "Checking…");
    /** @type {Result} */
    const result = await worker
      .request(job, (seed) => this.#report("running", `Checking seed ${seed}…`))
      .catch((reason) => ({ problems: [String(reason)] }));
    /** @type {Result} */
    const before = result.grade?.passed && this.#job === job ? await worker.request({ ...job, solution: this.#text }, () => {}).catch(() => ({})) : {};
    const code = result.locked && !this.hasAttribute("start") && (await describeCode(result.locked));
    if (this.#job !== job) return;
    [this.#job, this.#result] = [undefined, result];
    this.#drawResult(before);
    if (code) this.#outcome.append(element("p", { className: "hint code" }, code));
    if (isOwn && result.grade?.passed) this.#send("solved");
  }

  /** @param {Result} before The result for the unchanged challenge. */
  #drawResult(before) {
    const { grade, problems = [] } = this.#result;
    this.#drawGoals();
    if (!grade) {
      this.#report("refused", "This design could not be graded.");
      this.#outcome.append(element("ul", { className: "refused" }, ...problems.map(item)));
    } else if (grade.passed) {
      this.#report("passed", `Solved. Every goal is met on all ${grade.requirements[0].runs.length} seeds.`);
      this.#drawSuccess(before.grade?.requirements ?? [], grade.requirements);
    } else {
      this.#report("failed", "Not solved yet. Every goal must be met on every seed. Select a seed to see its run.");
    }
  }

  /** @type {(before: Requirement[], after: Requirement[]) => void} */
  #drawSuccess(before, after) {
    const copy = button("Copy link", async () => {
      try {
        await navigator.clipboard.writeText(this.#link.value);
        copy.textContent = "Copied";
      } catch {
        this.#link.focus();
        copy.textContent = "Press Ctrl+C";
      }
    });
    const heading = element("tr", {}, element("td"), ...["Before", "After"].map((name) => element("th", { scope: "col" }, name)));
    const rows = after.map((one, index) => element("tr", {}, element("th", { scope: "row" }, this.#label(one.name)), resultCell(before[index]), resultCell(one)));
    const table = element("table", {}, element("caption", {}, "A missed goal has the value of the first seed that misses it, and any other that of seed 1."), heading, ...rows);
    const onward = { className: "onward", href: this.getAttribute("next") ?? new URL("./labs/", import.meta.url).href };
    this.#outcome.append(element("section", { className: "result", ariaLabel: "Result" }, table,
      element("p", {}, this.#scenario.challenge.explanation ?? ""),
      element("div", { className: "actions" }, this.#link, copy),
      element("a", onward, this.getAttribute("next-label") ?? "More labs")));
  }

  #drawRules() {
    const names = JSON.parse(this.getAttribute("rules") ?? "[]");
    this.#editable.replaceChildren(...this.#scenario.challenge.editable.map((rule, index) => describeRule(rule, names[index] ?? rule.path)));
  }

  /** @param {string} want */
  #label(want) {
    return JSON.parse(this.getAttribute("labels") ?? "{}")?.[want] ?? want;
  }

  #drawGoals() {
    const requirements = this.#result.grade?.requirements ?? this.#scenario.objectives.map(({ want }) => ({ name: want, runs: [] }));
    this.#goals.replaceChildren(...requirements.map((one) => this.#goal(this.#label(one.name), one)));
    this.#drawValues();
  }

  /** Shows each goal's value in the run on screen. The goals stay, because one of their buttons may have the focus. */
  #drawValues() {
    /** @type {Record<string, { text: string, isFailing: boolean } | undefined> | null} */
    const values = JSON.parse(this.getAttribute("values") ?? "null");
    for (const cell of this.#goals.querySelectorAll("data")) {
      // Beside a grade that another seed has decided, this run's value would contradict the mark.
      const value = values?.[cell.value], isMissed = cell.parentElement?.querySelector("b.no");
      cell.textContent = isMissed && !value?.isFailing ? "" : (value?.text ?? "");
      cell.classList.toggle("no", value?.isFailing ?? false);
    }
  }

  /** @type {(label: string, requirement: Requirement) => HTMLElement} */
  #goal(label, { name, runs }) {
    const goal = element("li", {}, label, " ", element("data", { value: name }));
    const miss = runs.findIndex(([outcome]) => outcome !== "yes");
    if (runs.length) {
      const [outcome] = runs[Math.max(miss, 0)];
      goal.prepend(element("b", { className: outcome, role: "img", ariaLabel: OUTCOMES[outcome][1] }, OUTCOMES[outcome][0]));
    }
    if (miss < 0) return goal;
    const [outcome, value] = runs[miss];
    const passes = runs.filter(([own]) => own === "yes").length;
    const seed = button(`Seed ${miss + 1}`, () => this.#send("seed", String(miss + 1)), "link");
    goal.append(element("small", {}, `Met on ${passes} of ${runs.length} seeds. `, seed, `: ${(outcome === "no" && value?.replaceAll(" ", "\u00a0")) || OUTCOMES[outcome][1]}`));
    return goal;
  }

  #revealHint() {
    if (this.#hintButton.ariaDisabled === "true") return;
    this.#shownHints += 1;
    this.#drawHints();
    this.#hints.lastElementChild?.scrollIntoView({ block: "nearest" });
  }

  #drawHints() {
    const { hints = [] } = this.#scenario.challenge;
    // Screen readers announce every inserted hint, so only an author's edits replace them.
    if (this.#isDraft) this.#hints.replaceChildren();
    this.#hints.append(...hints.slice(this.#hints.children.length, this.#shownHints).map(item));
    const textContent = `Hint ${Math.min(this.#shownHints + 1, hints.length)} of ${hints.length}`;
    Object.assign(this.#hintButton, { textContent, hidden: !hints.length, ariaDisabled: String(this.#shownHints >= hints.length) });
  }

  #rules() {
    const text = "The check simulates your design with several random seeds. Load, faults and SLOs are locked, so only a better design passes. You may change:";
    const links = element("p", { className: "actions" }, element("a", { href: new URL("./docs/challenges/", import.meta.url).href }, "Write your own"));
    if (!this.#isDraft) links.prepend(button("Edit a copy", () => this.#editCopy(), "link"));
    const href = this.getAttribute("start");
    if (href) links.prepend(element("a", { href }, "Start over"));
    return element("details", {}, element("summary", {}, "Rules"), element("p", {}, text), this.#editable, links);
  }

  /** Without its id, the copy cannot count as a built-in challenge. */
  #editCopy() {
    const copy = { ...this.#scenario, id: undefined };
    this.#send("edit", JSON.stringify({ ...copy, challenge: undefined }), JSON.stringify(copy, null, 2));
  }
}

customElements.define("netsplit-challenge", Challenge);
