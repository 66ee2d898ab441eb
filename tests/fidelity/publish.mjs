// The table of predicted and measured values, for the terminal, the manual and `netsplit validate`.

import { readFileSync, writeFileSync } from "node:fs";
import { productFigure, productTable } from "./product-table.mjs";

const MANUAL = new URL("../../docs/fidelity.md", import.meta.url);
const TOPIC = new URL("../../core/analysis/references/servers.json", import.meta.url);

const share = (name) => ({ name, print: (value) => `${(100 * value).toFixed(1)}%`, tolerance: { absolute: "5%" }, allows: () => 0.05 });
const amount = (name, print, percent = 20) => ({ name, print, tolerance: { relative: `${percent}%` }, allows: (measured) => (percent / 100) * measured });
const time = (value) => `${(1000 * value).toFixed(0)}ms`;
/** @param {string} name */
const percentile = (name) => amount(name, (value) => `${(1000 * value).toFixed(1)}ms`, 35);

/** One tolerance for each kind of metric: 5 points for a share, 35 % for a latency percentile, 15 % for a median failover, and 20 % for the others. */
const METRICS = {
  availability: share("availability"),
  hit_ratio: share("hit ratio"),
  mean: amount("mean latency", time),
  p50: percentile("p50"),
  p90: percentile("p90"),
  p99: percentile("p99"),
  leaderless: amount("time without a leader", time),
  // `netsplit validate` compares only means.
  median_leaderless: { ...amount("median time without a leader", time, 15), isMedian: true },
  throughput: amount("saturation rate", (value) => `${value.toFixed(1)}/s`),
  writes_lost: amount("lost writes", (value) => value.toFixed(0)),
  goodput: amount("commits", (value) => `${value.toFixed(1)}/s`),
};

const matches = ({ predicted, measured }, id) => Math.abs(predicted[id] - measured[id]) <= METRICS[id].allows(measured[id]);

export function table(results) {
  const row = (result, id) => {
    const { name, print } = METRICS[id];
    const caseName = id === result.metrics[0] ? `${result.name} ` : "";
    return `| ${caseName}| ${name} | ${print(result.predicted[id])} | ${print(result.measured[id])} | ${matches(result, id) ? "" : "miss "}|`;
  };
  const rows = results.filter((result) => !result.row).flatMap((result) => result.metrics.map((id) => row(result, id)));
  return ["| case | metric | predicted | measured | result |", "|---|---|--:|--:|---|", ...rows].join("\n");
}

function reference(result) {
  const figure = (id) => {
    if (result.row) return productFigure(result, id);
    const { name, print, tolerance } = METRICS[id];
    return { name: matches(result, id) ? name : `${name} (known miss)`, measure: id, expected: print(result.measured[id]), tolerance };
  };
  return { name: result.name, source: "Measured on loopback", scenario: result.name, runs: result.runs, figures: result.metrics.filter((id) => !METRICS[id]?.isMedian).map(figure) };
}

export function publish(results) {
  const products = productTable(results.filter((result) => result.row));
  const manual = readFileSync(MANUAL, "utf8").replace(/^\| fault \| failed \|.*\n(\|.*\n)*/m, `${products}\n`);
  writeFileSync(MANUAL, manual.replace(/^\| case \| metric \|.*\n(\|.*\n)*/m, `${table(results)}\n`));
  const references = results.map(reference);
  const lines = (items) => items.map((item) => `    ${item}`).join(",\n");
  const scenarios = results.map(({ name, scenario }) => `${JSON.stringify(name)}: ${JSON.stringify(scenario)}`);
  const about = "Measurements of proxies, databases, caches, queues and Linux TCP. The rows marked as known misses are outside their tolerance; the manual's page on real servers discusses them.";
  const topic = [
    `  "title": "Real servers"`,
    `  "about": "${about}"`,
    `  "scenarios": {\n${lines(scenarios)}\n  }`,
    `  "references": [\n${lines(references.map((one) => JSON.stringify(one)))}\n  ]`,
  ];
  writeFileSync(TOPIC, `{\n${topic.join(",\n")}\n}\n`);
}
