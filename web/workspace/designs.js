// "My designs": the list of saved designs. This is also the entry point of autosave.

import { element } from "../../static/import-form.js";
import { Autosave, describe, opened, unsaved } from "./autosave.js";
import { download } from "./source.js";
import { FORMAT, commit, designsOf, newVersion, prune, read, readAll, undelete } from "./versions.js";

/** @import { Version } from "./versions.js" */

const autosave = () => /** @type {Autosave | null} */ (document.querySelector("netsplit-autosave"));

/** @param {Version} version */
const nameOf = ({ title }) => title || "Untitled design";

/**
 * A design's name. Two tabs that edit one design make two with the same title, which are numbered in the order in which they branched off.
 * @param {Version[]} own
 * @param {Version[][]} all
 */
function distinctName(own, all) {
  const lineage = (/** @type {Version[]} */ versions) => versions.flatMap(({ id, parent }) => [id, parent?.id ?? id]);
  const copies = all.filter((other) => nameOf(other[0]) === nameOf(own[0]) && lineage(other).some((id) => lineage(own).includes(id)));
  const branchedAt = (/** @type {Version[]} */ versions) => Math.min(versions[0].createdAt, ...versions.filter((one) => copies.some((other) => !other.includes(one))).map(({ createdAt }) => createdAt));
  const index = copies.sort((one, other) => branchedAt(one) - branchedAt(other)).indexOf(own);
  return index ? `${nameOf(own[0])} (${index + 1})` : nameOf(own[0]);
}

/** @param {Version} version */
function summary({ id, savedAt, draft }) {
  const time = new Date(savedAt).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });
  return `${time}${draft === null ? "" : ", draft"}${unsaved.has(id) ? ", not saved" : ""}`;
}

/** @type {(version: Version, title: string) => Version} */
const titled = (version, title) => ({ ...version, title, scenario: JSON.stringify({ ...JSON.parse(version.scenario), title }) });

/** @type {(version: Version, isEditing: boolean) => string} */
function handOver(version, isEditing) {
  opened.set(version.id, version);
  return JSON.stringify({ ...version, isEditing });
}

/**
 * The version that a history entry names, as JSON; empty if it is gone.
 * @param {{ id: string, isEditing: boolean }} entry
 */
export async function resume({ id, isEditing }) {
  const version = unsaved.get(id) ?? (await read(id).catch(() => undefined));
  return version?.format === FORMAT ? handOver(version, isEditing) : "";
}

/** @param {string} content */
export const downloadContent = (content) => download(JSON.parse(content));

/** The list. With a `change` event, `command` asks the page to open a design, or to rename the open one. */
class Designs extends HTMLElement {
  /** @type {string[]} */
  command = [];
  /** @type {Promise<boolean> | undefined} */
  #persistence;
  #status = element("div", { role: "status" });
  #warning = element("div", { role: "status" });
  #list = element("ul", { className: "designs", tabIndex: -1 });

  connectedCallback() {
    const about = "Designs are saved only in this browser, and clearing its site data deletes them. Download a design to keep a copy.";
    this.replaceChildren(element("p", { className: "hint" }, about), this.#warning, this.#status, this.#list);
    this.#refresh();
  }

  /**
   * Asks the browser to keep the designs. Firefox then shows a prompt, whose reason this dialog gives.
   * @param {Version[]} heads
   */
  async #secure(heads) {
    // The API needs HTTPS.
    const isKept = !heads.length || (await (this.#persistence ??= navigator.storage?.persist?.().catch(() => false)));
    const downloadAll = async () => {
      for (const head of heads) await download(head);
    };
    const warning = "This browser has refused to keep your designs permanently. It may delete them when space is short, or, as Safari does, after a week without a visit. ";
    this.#warning.replaceChildren(isKept ? "" : element("p", { className: "caution" }, warning, button("Download all", downloadAll, "link")));
  }

  async #refresh() {
    const stored = await readAll().catch((error) => this.#fail(error));
    const designs = designsOf([...(stored ?? []).filter(({ id }) => !unsaved.has(id)), ...unsaved.values()]);
    const hadFocus = this.#list.contains(document.activeElement);
    this.#list.replaceChildren(...designs.map((versions) => this.#item(versions, distinctName(versions, designs))));
    if (stored && !designs.length) this.#list.append(element("li", {}, "No designs yet. Choose New design, or Edit in any lab."));
    if (hadFocus) this.#list.focus();
    this.#secure(designs.map(([head]) => head).filter(({ format }) => format === FORMAT));
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#status.querySelector(".refused")?.remove();
    this.#status.append(element("p", { className: "refused" }, `My designs could not be read or changed: ${describe(error)}.`));
  }

  /** @param {Promise<unknown>} change */
  #apply(change) {
    change.then(() => this.#refresh(), (error) => this.#fail(error));
  }

  /** @param {string[]} command */
  #send(...command) {
    this.command = command;
    this.dispatchEvent(new Event("change", { bubbles: true }));
  }

  /** @type {(versions: Version[], title: string) => HTMLElement} */
  #item([head, ...older], title) {
    if (head.format !== FORMAT) return element("li", {}, `${nameOf(head)}: expected format ${FORMAT}, found ${head.format}. It needs a newer Netsplit.`);
    const name = button(title, () => this.#send("open", handOver(head, true)), "do");
    const actions = [
      Object.assign(button("Rename", () => this.#rename(head, name)), head.draft !== null && { disabled: true, title: "The name is part of the text. Open the draft to change it." }),
      button("Duplicate", () => this.#apply(commit(newVersion(titled(head, `${nameOf(head)} (copy)`))))),
      button("Download", () => download(head)),
      Object.assign(button("Delete", () => this.#apply(this.#delete(head))), { disabled: unsaved.has(head.id) }),
    ];
    const row = (/** @type {Version} */ version) => element("li", {}, `${summary(version)} `, button("Restore", () => this.#apply(this.#restore(version, head)), "link"));
    const history = element("details", {}, element("summary", {}, `Earlier versions (${older.length})`), element("ul", {}, ...older.map(row)));
    const heading = element("div", {}, name, element("p", { className: "hint" }, summary(head)));
    return element("li", {}, heading, element("div", { className: "buttons" }, ...actions), older.length ? history : "");
  }

  /** @type {(head: Version, name: HTMLElement) => void} */
  #rename(head, name) {
    const input = element("input", { type: "text", value: head.title, ariaLabel: "Design name", required: true });
    const form = element("form", { className: "row" }, input, element("button", {}, "Save"));
    form.onsubmit = (event) => {
      event.preventDefault();
      if (autosave()?.version?.id === head.id) {
        autosave()?.addEventListener("save", () => this.#refresh(), { once: true });
        this.#send("rename", input.value);
      } else {
        this.#apply(commit(newVersion(titled(head, input.value), head)));
      }
    };
    name.replaceWith(form);
    input.focus();
    input.select();
  }

  /** @param {Version} head */
  async #delete(head) {
    const deleted = await prune(head.id);
    autosave()?.markDeleted(head.id, true);
    const restore = async () => {
      await undelete(deleted);
      autosave()?.markDeleted(head.id, false);
      notice.remove();
    };
    const undo = button("Undo", () => this.#apply(restore()), "link");
    const notice = element("p", { className: "caution" }, `Deleted "${nameOf(head)}". `, undo);
    this.#status.append(notice);
    undo.focus();
  }

  /** @type {(version: Version, head: Version) => Promise<void>} */
  async #restore(version, head) {
    const restored = newVersion(version, head);
    await commit(restored);
    this.#send("open", handOver(restored, true));
  }
}

/** @type {(text: string, onclick: () => void, className?: string) => HTMLButtonElement} */
const button = (text, onclick, className = "") => element("button", { type: "button", className, onclick }, text);

customElements.define("netsplit-autosave", Autosave);
customElements.define("netsplit-designs", Designs);
