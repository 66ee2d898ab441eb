// Saves the open design after every change.

import { element } from "../../static/import-form.js";
import { download } from "./source.js";
import { commit, newVersion, prune } from "./versions.js";

/** @import { Content, Version } from "./versions.js" */

/** @typedef {{ opening: number, paste: number, version: string | null, checkpoints: number, isEditing: boolean, isTrying: boolean, content: Content }} Design */

/** Edits within this time share a version. */
const VERSION_MS = 60_000;

/** An edit that leaves less than this ratio of the design, its text or its comments starts a new version, so that an accident can be reverted. */
const LARGE_DELETION = 0.7;

/** Characters that can always be deleted without a new version. */
const MIN_DELETION = 10;

/**
 * The versions that this tab has opened, by id.
 * @type {Map<string, Version>}
 */
export const opened = new Map();

/**
 * The latest version of each design that this tab has opened or pasted, by the page's numbers for it.
 * @type {Map<string, Version>}
 */
const latest = new Map();

/**
 * The versions whose last write has not succeeded yet, by id.
 * @type {Map<string, Version>}
 */
export const unsaved = new Map();

addEventListener("beforeunload", (event) => {
  if (unsaved.size) event.preventDefault();
});

/** @param {unknown} error */
export const describe = (error) =>
  error instanceof DOMException && error.name === "QuotaExceededError" ? "the browser's storage is full" : "the browser denied access to its storage";

/** @type {(before: Content, after: Content) => boolean} */
function deletesMuch(before, after) {
  /** @param {Content} content */
  const sizes = ({ scenario, text, draft }) => [scenario.length, (draft ?? text ?? "").length, text?.match(/(#|\/\/).*/g)?.join("").length ?? 0];
  const left = sizes(after);
  return sizes(before).some((size, index) => left[index] < LARGE_DELETION * size - MIN_DELETION);
}

/** @type {(last: Version | undefined, content: Content, keepsLast: boolean) => Version} */
function nextVersion(last, content, keepsLast) {
  const now = Date.now();
  if (!last || keepsLast || opened.has(last.id) || now - last.createdAt > VERSION_MS || deletesMuch(last, content)) return newVersion(content, last);
  return { ...last, ...content, revision: last.revision + 1, savedAt: now };
}

/** @param {Version} version */
async function store(version) {
  await commit(version);
  if (unsaved.get(version.id) === version) unsaved.delete(version.id);
}

/** Saves its attribute `design`, which web/src/workspace/designs.rs writes, and shows the outcome. */
export class Autosave extends HTMLElement {
  static observedAttributes = ["design"];

  /** @type {Version | undefined} */
  version;
  /** @type {Version | undefined} */
  #deleted;
  #checkpoints = 0;
  /** The key of `version` in `latest`. */
  #key = "";
  /** iOS discards a hidden tab without `beforeunload`, so hiding is the last chance to write. */
  #retry = () => unsaved.size && this.#save();

  /**
   * Saves typed text at once. After a slow render, Yew resumes on a timer, which input events delay, so `design` can lag by many keystrokes.
   * @param {Event} event
   */
  #saveDraft = ({ target }) => {
    const draft = /** @type {{ typed?: string[] }} */ (target).typed?.[0];
    const design = this.#design;
    if (design && draft !== undefined) this.#update({ ...design, content: { ...design.content, draft } });
  };

  /** @type {Design | null} */
  get #design() {
    return JSON.parse(this.getAttribute("design") ?? "null");
  }

  connectedCallback() {
    // This also opens the connection. The first save reports a failure.
    prune().catch(() => {});
    document.addEventListener("visibilitychange", this.#retry);
    document.addEventListener("change", this.#saveDraft, { capture: true });
  }

  disconnectedCallback() {
    document.removeEventListener("visibilitychange", this.#retry);
    document.removeEventListener("change", this.#saveDraft, { capture: true });
  }

  attributeChangedCallback() {
    const design = this.#design;
    if (design) this.#update(design);
    else this.replaceChildren();
  }

  /** @param {Design} design */
  #update({ opening, paste, version, checkpoints, isEditing, content }) {
    const key = `${opening} ${paste}`;
    if (paste && !latest.has(key)) this.#dropDraft();
    this.#key = key;
    const last = latest.get(key) ?? opened.get(version ?? "");
    const isSame = last?.scenario === content.scenario && last.text === content.text && last.draft === content.draft;
    this.version = isSame ? last : nextVersion(last, content, checkpoints !== this.#checkpoints);
    latest.set(key, this.version);
    if (!isSame) {
      this.#checkpoints = checkpoints;
      unsaved.set(this.version.id, this.version);
    }
    this.#save();
    this.dispatchEvent(new Event("save"));
    const { id } = this.version;
    if (history.state?.id !== id || history.state.isEditing !== isEditing) history.replaceState({ ...history.state, id, isEditing }, "");
  }

  /** The draft of a design that a paste has replaced was the start of that paste. */
  #dropDraft() {
    if (!this.version || this.version.draft === null) return;
    const restored = { ...nextVersion(this.version, { ...this.version, draft: null }, false), savedAt: this.version.savedAt };
    latest.set(this.#key, restored);
    unsaved.set(restored.id, restored);
  }

  /** @type {(id: string, isDeleted: boolean) => void} */
  markDeleted(id, isDeleted) {
    if (id !== this.version?.id) return;
    this.#deleted = isDeleted ? this.version : undefined;
    this.#save();
  }

  async #save() {
    this.dataset.state = "saving";
    try {
      // One transaction each, so that a version that does not fit blocks no other.
      await Promise.all([...unsaved.values()].map(store));
    } catch (error) {
      return this.#fail(error);
    }
    if (unsaved.size) return;
    this.dataset.state = "saved";
    const [label, title] = this.#design?.isTrying ? ["Testing", "Your saved design is unchanged."] : ["Saved", "Every edit is saved in this browser, under My designs."];
    this.replaceChildren(element("span", { className: "saved", title }, this.version === this.#deleted ? "Deleted" : label));
  }

  /** @param {unknown} error */
  #fail(error) {
    this.dataset.state = "failed";
    if (this.querySelector(".unsaved")) return;
    const save = element("button", { type: "button", onclick: () => this.version && download(this.version) }, "Download");
    const retry = element("button", { type: "button", onclick: () => this.#save() }, "Retry");
    this.replaceChildren(element("p", { className: "unsaved", role: "alert" }, `This design is not saved: ${describe(error)}.`, save, retry));
  }
}
