// Saves the open design after every change.

import { element } from "../../static/import-form.js";
import { download } from "./source.js";
import { commit, newVersion, prune } from "./versions.js";

/** @import { Content, Version } from "./versions.js" */

/** Edits within this time share a version. */
const VERSION_MS = 60_000;

/** An edit that leaves less than this ratio of the design starts a new version, so that an accident can be reverted. */
const LARGE_DELETION = 0.7;

/**
 * The versions that this tab has opened, by id.
 * @type {Map<string, Version>}
 */
export const opened = new Map();

/**
 * The latest version of each scenario that this tab has opened, by the page's number for it.
 * @type {Map<number, Version>}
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

/** @type {(last: Version | undefined, content: Content) => Version} */
function nextVersion(last, content) {
  if (!last || opened.has(last.id)) return newVersion(content, last);
  const shrinks = (/** @type {"text" | "scenario"} */ key) => (content[key]?.length ?? 0) < LARGE_DELETION * (last[key]?.length ?? 0) - 40;
  const now = Date.now();
  if (now - last.createdAt > VERSION_MS || shrinks("text") || shrinks("scenario")) return newVersion(content, last);
  return { ...last, ...content, revision: last.revision + 1, savedAt: now };
}

/** Saves its attribute `design`, which web/src/workspace/designs.rs writes, and shows the outcome. */
export class Autosave extends HTMLElement {
  static observedAttributes = ["design"];

  /** @type {Version | undefined} */
  version;

  connectedCallback() {
    // This also opens the connection. The first save reports a failure.
    prune().catch(() => {});
  }

  attributeChangedCallback() {
    const design = this.getAttribute("design");
    if (!design) return this.replaceChildren();
    /** @type {{ opening: number, version: string | null, isEditing: boolean, content: Content }} */
    const { opening, version, isEditing, content } = JSON.parse(design);
    const last = latest.get(opening) ?? opened.get(version ?? "");
    const isSame = last?.scenario === content.scenario && last.text === content.text && last.isDraft === content.isDraft;
    this.version = isSame ? last : nextVersion(last, content);
    latest.set(opening, this.version);
    if (!isSame) unsaved.set(this.version.id, this.version);
    this.#save();
    this.dispatchEvent(new Event("save"));
    const { id } = this.version;
    if (history.state?.id !== id || history.state.isEditing !== isEditing) history.replaceState({ id, isEditing }, "");
  }

  async #save() {
    const versions = [...unsaved.values()];
    this.dataset.state = "saving";
    try {
      await commit(versions);
    } catch (error) {
      return this.#fail(error);
    }
    for (const version of versions) if (unsaved.get(version.id) === version) unsaved.delete(version.id);
    if (unsaved.size) return;
    this.dataset.state = "saved";
    this.replaceChildren(element("span", { className: "saved" }, "Saved in this browser"));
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
