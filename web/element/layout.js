// The height of an embed. The element reserves it before the engine runs, and the frame keeps it.

/** @import { Layout } from "./protocol" */

/** The parts that `hide` names. */
export const PARTS = ["title", "timeline", "verdict", "sentence"];

/** @type {(width: number) => boolean} */
export const isPhone = (width) => width <= 540;

/**
 * The rows of a race.
 * @type {(designs: number, width: number) => number}
 */
export const raceRows = (designs, width) => (width < 640 ? designs : width >= 320 * designs ? 1 : 2);

/**
 * The widths are those at which static/simple.css changes the layout.
 * @param {Layout} layout
 * @param {number} width
 */
export function reservedHeight({ height, phoneHeight, maxHeight = Infinity, hide = [], designs = 0, view, hasStep = false, extraHeights = [0, 0] }, width) {
  const isNarrow = isPhone(width);
  const rows = raceRows(designs, width);
  const race = width < 640 ? (isNarrow ? 410 : 330) + 270 * rows : 330 + (rows === 1 ? 360 : 560);
  const single = (isNarrow ? 710 : 630) + (view === "both" && width < 670 ? 220 : 0);
  const question = hasStep && width < 700 ? 70 : 0;
  /** @type {Record<string, number>} */
  const saved = { title: 24 + question, timeline: 120, sentence: designs ? 60 : 40 };
  const extra = extraHeights[isNarrow ? 1 : 0] * (designs ? rows : 1);
  const natural = hide.reduce((sum, part) => sum - (saved[part] ?? 0), designs ? race : single) + question + extra;
  return Math.min((isNarrow ? phoneHeight : undefined) ?? height ?? natural, maxHeight);
}
