// The height of an embed. The element reserves it before the engine runs, and the frame keeps it.

/** @import { Layout } from "./protocol" */

/** The parts that `hide` names. */
export const PARTS = ["title", "timeline", "verdict", "sentence"];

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
export function reservedHeight({ height, maxHeight = Infinity, hide = [], designs = 0, view, extraHeights = [0, 0] }, width) {
  const isNarrow = width <= 540;
  const rows = raceRows(designs, width);
  const race = width < 640 ? (isNarrow ? 340 : 260) + 270 * rows : 260 + (rows === 1 ? 360 : 560);
  const single = (isNarrow ? 640 : 560) + (view === "both" && width < 670 ? 220 : 0);
  /** @type {Record<string, number>} */
  const saved = { title: 40, timeline: 50, sentence: designs ? 60 : 40 };
  const extra = extraHeights[isNarrow ? 1 : 0] * (designs ? rows : 1);
  const natural = hide.reduce((sum, part) => sum - (saved[part] ?? 0), designs ? race : single) + extra;
  return Math.min(height ?? natural, maxHeight);
}
