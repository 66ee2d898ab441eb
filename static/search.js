// The search box of the lab gallery and the manual. It ranks the entries of an index that the site generator writes.

/** @typedef {{ url: string, title: string, keywords: string[], text: string, picture?: string }} Entry */
/** @typedef {{ entry: Entry, title: string, keywords: string[], text: string }} Indexed An entry with its fields as phrases. */

const STOP_WORDS = new Set("a an and are at by can do does for from how i if in is it my of on or the to vs what when why with".split(" "));
const MAX_RESULTS = 30;
const EXCERPT_LENGTH = 170;

/**
 * The stems of a text's words: "hedging", "hedged" and "hedges" have the same stem.
 * @param {string} text
 * @param {Set<string>} [ignored]
 */
function stems(text, ignored) {
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return words.filter((word) => !ignored?.has(word)).map((word) => word.replace(/^(.{3,}?)(ing|ies|ed|es|s|y|e)$/, "$1"));
}

/**
 * A text's stems between spaces, so that `includes` finds whole words and phrases.
 * @param {string} text
 */
const phrase = (text) => ` ${stems(text).join(" ")} `;

/**
 * How many of the words an entry contains, and how relevant it is. Titles and keywords outweigh text, and phrases outweigh words.
 * @param {Indexed} indexed
 * @param {string[]} words
 * @param {string} whole The query as a phrase.
 */
function score({ entry, title, keywords, text }, words, whole) {
  const names = title + keywords.join("");
  /** @type {(field: string, word: string) => number} */
  const match = (field, word) => (field.includes(` ${word} `) ? 10 : field.includes(` ${word}`) ? 7 : 0);
  const found = words.map((word) => Math.max(12 * match(names, word), 5 * match(text, word))).filter(Boolean);
  const bonuses = [
    keywords[0] === whole ? 2000 : 0, // A lab's first keyword is its id.
    keywords.includes(whole) ? 1000 : 0,
    title.startsWith(whole) ? 400 : 0,
    title.includes(whole) ? 400 : 0,
    keywords.some((keyword) => keyword.includes(whole)) ? 300 : 0,
    text.includes(whole) ? 100 : 0,
  ];
  return { entry, count: found.length, relevance: [...found, ...bonuses].reduce((sum, one) => sum + one) };
}

/**
 * The entries that contain the most words of the query, the most relevant first.
 * @param {Indexed[]} index
 * @param {string[]} words
 * @param {string} whole
 */
function rank(index, words, whole) {
  const scored = index.map((indexed) => score(indexed, words, whole));
  const max = Math.max(1, ...scored.map(({ count }) => count));
  return scored.filter(({ count }) => count === max).sort((a, b) => b.relevance - a.relevance).map(({ entry }) => entry);
}

/**
 * The part of a text around the first occurrence of a word.
 * @param {string} text
 * @param {string} word
 */
function excerpt(text, word) {
  const at = text.toLowerCase().indexOf(word);
  const start = at < EXCERPT_LENGTH - 40 ? 0 : text.lastIndexOf(" ", at - 40) + 1;
  const end = text.indexOf(" ", start + EXCERPT_LENGTH);
  return `${start ? "… " : ""}${end < 0 ? text.slice(start) : `${text.slice(start, end)} …`}`;
}

/**
 * @param {string} tag
 * @param {object} properties
 * @param {...(Node | string)} children
 */
function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

const box = /** @type {HTMLElement} */ (document.querySelector(".search"));
const [input, statusLine, results] = /** @type {[HTMLInputElement, HTMLElement, HTMLElement]} */ ([...box.children]);
const content = /** @type {HTMLElement} */ (document.getElementById("content"));
const indexUrl = new URL(box.dataset.index ?? "", location.href);

/** @type {Promise<Indexed[]> | undefined} */
let loading;

/** @returns {Promise<Indexed[]>} */
async function load() {
  const response = await fetch(indexUrl);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  /** @type {Entry[]} */
  const entries = await response.json();
  return entries.map((entry) => ({ entry, title: phrase(entry.title), keywords: entry.keywords.map(phrase), text: phrase(entry.text) }));
}

/**
 * @param {Entry} entry
 * @param {string} word
 */
function result({ url, title, text, picture }, word) {
  const link = make("a", { href: new URL(url, indexUrl) }, title);
  if (picture) link.prepend(make("img", { loading: "lazy", alt: "", src: new URL(picture, indexUrl) }));
  return make("li", {}, link, make("p", {}, excerpt(text, word)));
}

/**
 * Shows results in place of the page's content, or the content if there are none.
 * @param {string} message
 * @param {HTMLElement[]} items
 */
function show(message, items = []) {
  statusLine.textContent = message;
  results.replaceChildren(...items);
  content.hidden = items.length > 0;
}

async function search() {
  if (!input.value.trim()) return show("");
  let index;
  try {
    index = await (loading ??= load());
  } catch {
    loading = undefined;
    return show("The search index could not be loaded. Check your connection and try again.");
  }
  // Read the query after loading, because it may have changed.
  const query = input.value.trim();
  const significant = stems(query, STOP_WORDS);
  const words = significant.length ? significant : stems(query);
  const found = rank(index, words, phrase(query));
  if (!found.length) return show(query && `No results for "${query}".`);
  const count = found.length > MAX_RESULTS ? `The best ${MAX_RESULTS} of ${found.length}` : found.length;
  show(`${count} ${found.length === 1 ? "result" : "results"}`, found.slice(0, MAX_RESULTS).map((entry) => result(entry, words[0])));
}

input.addEventListener("input", search);
// A result may be a section of this page, which has to be visible before the browser can scroll to it.
results.addEventListener("click", (event) => {
  const link = /** @type {Element} */ (event.target).closest("a");
  if (link?.pathname !== location.pathname) return;
  input.value = "";
  content.hidden = false;
  setTimeout(search);
});
box.hidden = false;
addEventListener("pageshow", search);
