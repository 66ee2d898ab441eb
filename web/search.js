// The search box of the lab gallery and the manual. MiniSearch ranks the entries of an index that the site generator writes.

import MiniSearch from "minisearch";
import { stemmer } from "stemmer";

/** @typedef {{ url: string, title: string, keywords: string[], text: string, picture?: string }} Entry */
/** @typedef {import("minisearch").SearchResult} Result */

const STOP_WORDS = new Set([
  "a", "an", "and", "are", "at", "by", "can", "do", "does", "for", "from", "how", "i", "if", "in", "is", "it", "my", "of", "on", "or", "the", "to",
  "vs", "what", "when", "why", "with",
]);
const WORD = /([\p{L}\p{N}]+)/gu;
const MAX_RESULTS = 30;
const KEYWORD_BOOST = 8;
/** The length of an excerpt, and of its part before the first match, in words. */
const [EXCERPT_WORDS, LEAD_WORDS] = [28, 6];

/** @type {import("minisearch").Options<Entry>} */
const OPTIONS = {
  idField: "url",
  fields: ["url", "title", "keywords", "text"],
  storeFields: ["title", "keywords", "text", "picture"],
  tokenize: (text) => text.match(WORD) ?? [],
  processTerm: (word) => (STOP_WORDS.has(word.toLowerCase()) ? null : stemmer(word)),
  searchOptions: { boost: { url: 1.5, keywords: 4 } },
};

/** @param {string} text */
const stemmedPhrase = (text) => (text.match(WORD) ?? []).map((word) => stemmer(word)).join(" ");

/**
 * Favours an entry that has the whole query as a keyword over one that has its words scattered. Earlier keywords count more.
 * @param {string} query
 * @returns {import("minisearch").SearchOptions["boostDocument"]}
 */
const keywordBoost = (query) => (_id, _term, entry) => {
  const keywords = /** @type {string[]} */ (entry?.keywords ?? []);
  const position = keywords.map(stemmedPhrase).indexOf(stemmedPhrase(query));
  return position < 0 ? 1 : 1 + KEYWORD_BOOST / (position + 1);
};

/**
 * The entries that contain every word of the query, the last of which may be unfinished. Failing that, typos are tolerated,
 * and then any word is enough.
 * @param {MiniSearch<Entry>} index
 * @param {string} query
 */
function find(index, query) {
  /** @type {import("minisearch").SearchOptions} */
  const exact = { combineWith: "AND", prefix: (_, at, terms) => at === terms.length - 1, boostDocument: keywordBoost(query) };
  const fuzzy = { ...exact, fuzzy: (/** @type {string} */ term) => term.length > 4 && 0.25 };
  for (const options of [exact, fuzzy]) {
    const found = index.search(query, options);
    if (found.length) return found;
  }
  return index.search(query, { ...fuzzy, combineWith: "OR" });
}

/**
 * The part of a text that contains the most different terms, the first such part if there are several.
 * @param {string} text
 * @param {string[]} terms
 */
function excerpt(text, terms) {
  const words = text.split(/\s+/);
  const matches = words.map((word) => (word.match(WORD) ?? []).map((part) => stemmer(part)).filter((stem) => terms.includes(stem)));
  const counts = matches.map((own, at) => own.length && new Set(matches.slice(at, at + EXCERPT_WORDS - LEAD_WORDS).flat()).size);
  const start = Math.max(0, counts.indexOf(Math.max(...counts)) - LEAD_WORDS);
  const end = start + EXCERPT_WORDS;
  return `${start ? "… " : ""}${words.slice(start, end).join(" ")}${end < words.length ? " …" : ""}`;
}

/**
 * A text with the words that match a term in `<mark>` elements.
 * @param {string} text
 * @param {string[]} terms
 */
const highlighted = (text, terms) => text.split(WORD).map((part) => (terms.includes(stemmer(part)) ? make("mark", {}, part) : part));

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
/** Stands in for the page's heading while the results hide it. */
const heading = make("h1", {}, "Search results");
const indexUrl = new URL(box.dataset.index ?? "", location.href);

/** @type {Promise<MiniSearch<Entry>> | undefined} */
let loading;

async function load() {
  const response = await fetch(indexUrl);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  const index = new MiniSearch(OPTIONS);
  index.addAll(await response.json());
  return index;
}

/** @param {Result} found */
function result({ id, title, text, picture, terms }) {
  const link = make("a", { href: new URL(id, indexUrl) }, ...highlighted(title, terms));
  const fragment = matchMedia("(prefers-color-scheme: dark)").matches ? "#dark" : "";
  if (picture) link.prepend(make("img", { loading: "lazy", alt: "", src: new URL(picture + fragment, indexUrl) }));
  return make("li", {}, link, make("p", {}, ...highlighted(excerpt(text, terms), terms)));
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
  if (content.hidden && content.querySelector("h1")) statusLine.before(heading);
  else heading.remove();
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
  const found = find(index, query);
  if (!found.length) return show(query && `No results for "${query}".`);
  const count = found.length > MAX_RESULTS ? `The best ${MAX_RESULTS} of ${found.length}` : found.length;
  show(`${count} ${found.length === 1 ? "result" : "results"}`, found.slice(0, MAX_RESULTS).map(result));
}

input.addEventListener("input", search);
input.addEventListener("keydown", async ({ key, isComposing }) => {
  if (key !== "Enter" || isComposing) return;
  await search();
  results.querySelector("a")?.click();
});
// Typing anywhere in the gallery searches it.
addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (results.matches(".cards") && /^\S$/u.test(key) && !(ctrlKey || metaKey || altKey)) input.focus();
});
// A result may be a section of this page, which has to be visible before the browser can scroll to it.
results.addEventListener("click", (event) => {
  const link = /** @type {Element} */ (event.target).closest("a");
  if (link?.pathname !== location.pathname) return;
  input.value = "";
  content.hidden = false;
  heading.remove();
  setTimeout(search);
});
box.hidden = false;
addEventListener("pageshow", search);
