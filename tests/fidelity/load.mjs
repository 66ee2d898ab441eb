// Open-loop HTTP load.

import { get } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { HOST } from "./processes.mjs";

export const exponential = (mean) => -mean * Math.log(1 - Math.random());

export function median(values) {
  const sorted = values.toSorted((left, right) => left - right);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

export const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

/** One request on its own connection; the result is true if it gets status 200 in time. */
function request(port, timeout) {
  return new Promise((resolve) => {
    const options = { host: HOST, port, agent: false, signal: AbortSignal.timeout(timeout * 1000) };
    const done = (response) => response.resume().on("close", () => resolve(response.complete && response.statusCode === 200));
    get(options, done).on("error", () => resolve(false));
  });
}

/** Sends Poisson arrivals for `seconds`. Latency counts from the intended arrival. */
export async function offer(port, { rate, seconds, timeout }) {
  const start = performance.now();
  const now = () => (performance.now() - start) / 1000;
  const pending = [];
  for (let at = exponential(1 / rate); at < seconds; at += exponential(1 / rate)) {
    if (at > now()) await delay((at - now()) * 1000);
    pending.push(request(port, timeout).then((ok) => ({ ok, latency: now() - at })));
  }
  const results = await Promise.all(pending);
  return { availability: mean(results.map(({ ok }) => Number(ok))), mean: mean(results.map(({ latency }) => latency)) };
}

/** Keeps `users` requests in flight for `seconds`, and counts the successes per second. */
export async function saturate(port, { users, seconds, timeout }) {
  const end = performance.now() + seconds * 1000;
  let successes = 0;
  const user = async () => {
    while (performance.now() < end) if ((await request(port, timeout)) && performance.now() < end) successes += 1;
  };
  await Promise.all(Array.from({ length: users }, user));
  return { throughput: successes / seconds };
}
