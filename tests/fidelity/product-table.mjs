// The rows of the products: the size of each harm in seconds of traffic or in lost items, as predicted and as measured.

import { SECONDS } from "./products.mjs";

/** A size is right within this factor, or within one second or item. */
const FACTOR = 1.5;

const HARMS = {
  availability: { name: "availability", size: (value) => (1 - value) * SECONDS, print: (size) => `${(100 * size) / SECONDS}%`, expected: (value) => `${(100 * value).toFixed(1)}%` },
  recovery: { name: "recovery time", print: (size) => `${size}s` },
  event_p99: { name: "event p99", print: (size) => `${size}s` },
  writes_lost: { name: "lost writes", print: String },
  events_lost: { name: "lost jobs", print: String },
};

function compare({ predicted, measured }, id) {
  const [model, real] = [predicted[id], measured[id]].map(HARMS[id].size ?? Number);
  const allowed = Number(Math.max(1, model > real ? (FACTOR - 1) * real : real - real / FACTOR).toFixed(2));
  return { model, real, allowed, matches: Math.abs(model - real) <= allowed };
}

/** A figure of `netsplit validate`. */
export function productFigure(result, id) {
  const [{ name, print, expected = print }, { allowed, matches }] = [HARMS[id], compare(result, id)];
  return { name: matches ? name : `${name} (known miss)`, measure: id, expected: expected(result.measured[id]), tolerance: { absolute: print(allowed) } };
}

export function productTable(results) {
  const cell = (result, ...ids) => {
    const id = ids.find((one) => result?.metrics.includes(one));
    if (!id) return "";
    const { model, real, matches } = compare(result, id);
    const text = [model, real].map((size) => Number(size.toFixed(id.endsWith("lost") ? 0 : 1))).join("/");
    return matches ? text : `**${text}**`;
  };
  const line = ([row, [patient, impatient = patient]]) => {
    const cells = [cell(patient, "availability"), cell(impatient, "availability", "event_p99"), cell(impatient, "recovery"), cell(patient, "writes_lost", "events_lost")];
    return `| ${[row, ...cells].join(" | ")} |`;
  };
  return ["| fault | failed | harmed | recovery | lost |", "|---|--:|--:|--:|--:|", ...Map.groupBy(results, ({ row }) => row).entries().map(line)].join("\n");
}
