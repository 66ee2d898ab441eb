// Finds the title and the poster of an element without the engine. A poster is used only if it shows the element's own run.

import { inlinePoster } from "../../static/inline-poster.js";
import { readFile } from "./downloads.js";
import { peek, significantLines, stepTexts } from "./peek.js";
import { hash, posterName } from "./poster-name.js";

/** @import { Layout, Setup } from "./protocol" */
/** @typedef {ReturnType<typeof import("./attributes.js").readElement>} Content */

/** The keys and attributes that change neither the run nor its picture. */
const NEUTRAL = ["lab", "embed", "theme", "controls", "sliders", "tiles", "title", "heading", "caption", "height", "phone_height", "max_height", "hide", "expect"];

/** The lines of a block that its own poster does not show. */
const UNDRAWN = /^(poster|title|height|phone_height|max_height|expect):/;

/** @type {Record<string, Promise<unknown>>} */
const lists = {};

/**
 * A site on another origin need not send CORS headers.
 * @param {Setup} setup
 */
const canFetch = ({ home, isRuntime }) => isRuntime || home.origin === self.origin;

/**
 * A list that `netsplit render` has written: the names of its posters, or the height that each adds to its embed.
 * @template T
 * @param {"index" | "heights"} name
 * @param {T} empty
 * @param {Setup} setup
 * @returns {Promise<T>}
 */
async function rendered(name, empty, setup) {
  if (!canFetch(setup)) return empty;
  lists[name] ??= fetch(`${setup.home}posters/${name}.json`, { cache: "no-cache" }).then((response) => response.json()).catch(() => empty);
  return /** @type {T} */ (await lists[name]);
}

/**
 * @param {string} lab
 * @param {Setup} setup
 * @returns {Promise<string | undefined>}
 */
async function openingStatement(lab, setup) {
  if (!canFetch(setup)) return undefined;
  const file = await fetch(`${setup.home}labs/${lab}.json`).then((response) => response.json()).catch(() => undefined);
  return file?.opening?.text;
}

/**
 * @param {string} address Without extension.
 */
function picture(address) {
  const own = document.createElement("picture");
  own.append(Object.assign(document.createElement("source"), { media: "(max-width: 540px)", srcset: `${address}.narrow.svg` }));
  own.appendChild(document.createElement("img")).src = `${address}.svg`;
  return own;
}

/**
 * The author's picture. The released Share dialog put the picture of the unchanged lab into every element, so that one does not count.
 * @param {HTMLElement} element
 */
export function authorsPicture(element) {
  const image = element.querySelector("img");
  if (!image || /\/labs\/[a-z0-9-]+\.svg$/.test(image.src)) return;
  return /** @type {HTMLElement} */ ((image.closest("picture") ?? image).cloneNode(true));
}

/**
 * The poster that Share has written into a block or an element.
 * @param {Content} content
 * @param {string | undefined} text The block.
 * @param {Setup} setup
 */
async function ownPoster({ url, steps, attributes, poster }, text, { engine }) {
  const packed = text === undefined ? poster : peek(text).poster;
  if (!packed || steps || attributes.some((name) => name !== "theme" && name !== "heading")) return undefined;
  const drawn = (/** @type {string} */ block) => significantLines(block).filter((line) => !UNDRAWN.test(line)).join("\n");
  const shown = (/** @type {URL} */ { searchParams, hash: fragment }) => [...searchParams].filter(([name]) => !/^(embed|theme|heading)$/.test(name)) + fragment;
  const src = await inlinePoster(packed, engine, (subject) => (text === undefined ? shown(new URL(subject, url)) === shown(url) : drawn(subject) === drawn(text)));
  return src ? Object.assign(document.createElement("img"), { src }) : undefined;
}

/**
 * @param {Content} content
 * @param {Setup} setup
 * @returns {Promise<{ title?: string, layout: Layout, steps: string[], poster?: HTMLElement, statement?: string }>} A rendered poster has its own statement.
 */
export async function preview(content, setup) {
  const { url, src, source, steps } = content;
  const { engine, home, labs } = setup;
  const file = src === undefined ? { text: source, url: undefined } : await readFile(src);
  // While the page is being parsed, an empty element may still get its block.
  const isEmpty = !url.hash && !url.searchParams.has("e") && !src && document.readyState !== "loading";
  const linked = url.searchParams.get("lab") ?? /\/labs\/([a-z0-9-]+)\//.exec(url.pathname)?.[1] ?? (isEmpty ? "start" : "");
  const block = peek(file.text ?? `lab: ${linked}`);
  const [labTitle, labHash] = Object.hasOwn(labs, block.lab ?? "") ? labs[block.lab ?? ""] : [];
  const scenario = block.src ? (await readFile(block.src, file.url)).text : undefined;
  const hasStory = block.steps === "true" || (steps && !block.keys.includes("steps"));
  const story = hasStory && labHash && canFetch(setup) ? (await readFile(`${home}labs/${block.lab}.json`)).text : (scenario ?? file.text);
  const texts = hasStory ? stepTexts(story ?? "", ["story", "tries"]) : stepTexts(file.text ?? "", ["steps"]);
  const found = { title: block.title ?? labTitle ?? peek(scenario ?? "").title, layout: block.layout, steps: texts, poster: await ownPoster(content, file.text, setup) };
  const isCurrentEngine = [url.searchParams.get("e"), block.e].every((version) => (version ?? engine) === engine);
  const boundaries = url.searchParams.has("end") ? ["v", "end"] : [];
  const isNeutral = (/** @type {string} */ name) => [...NEUTRAL, ...boundaries].includes(name) || (name === "e" && isCurrentEngine);
  if (url.hash || steps || ![...url.searchParams.keys()].every(isNeutral)) return found;
  if (file.text !== undefined) {
    const name = posterName(engine, file.text, labHash ?? hash(scenario ?? ""));
    if ((await rendered("index", /** @type {string[]} */ ([]), setup)).includes(name)) {
      const extraHeights = labHash ? undefined : (await rendered("heights", /** @type {Record<string, [number, number]>} */ ({}), setup))[name];
      return { ...found, layout: { ...block.layout, extraHeights }, poster: picture(`${home}posters/${name}`) };
    }
  }
  if (found.poster || !labHash || !block.keys.every(isNeutral)) return found;
  const hasCaption = block.keys.includes("caption") || url.searchParams.has("caption");
  return { ...found, poster: picture(`${home}posters/${block.lab}`), statement: hasCaption ? undefined : await openingStatement(block.lab ?? "", setup) };
}
