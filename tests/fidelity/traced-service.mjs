// One replica of a service with a worker pool, traced by the OpenTelemetry SDK: `traced-service.mjs SETTINGS_AS_JSON`.
// A worker sleeps for its service time, and then waits for the next service. Spans go to a file, and nowhere else.

import { appendFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, defaultTextMapGetter, defaultTextMapSetter, trace } from "@opentelemetry/api";
import { ExportResultCode, W3CTraceContextPropagator } from "@opentelemetry/core";
import { JsonTraceSerializer } from "@opentelemetry/otlp-transformer";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { exponential } from "./load.mjs";
import { HOST } from "./processes.mjs";

const { name, route, port, replica, workers, compute = 0, work, spread, next, file } = JSON.parse(process.argv[2]);

const exporter = {
  export(spans, done) {
    appendFileSync(file, `${new TextDecoder().decode(JsonTraceSerializer.serializeRequest(spans))}\n`);
    done({ code: ExportResultCode.SUCCESS });
  },
  shutdown: async () => {},
};
const tracer = new TracerProvider({
  resource: resourceFromAttributes({ "service.name": name, "service.instance.id": `${name}-${replica}` }),
  spanProcessors: [new BatchSpanProcessor({ exporter, scheduledDelayMillis: 500 })],
}).getTracer("chain");
const propagator = new W3CTraceContextPropagator();

function end(span, ok) {
  if (!ok) span.setStatus({ code: SpanStatusCode.ERROR });
  span.end();
  return ok;
}

let calls = 0;

/** Calls the replicas of the next service in turn, without retries. */
async function call(parent) {
  const span = tracer.startSpan("GET", { kind: SpanKind.CLIENT }, trace.setSpan(ROOT_CONTEXT, parent));
  const options = { host: HOST, port: next[calls++ % next.length], headers: {} };
  propagator.inject(trace.setSpan(ROOT_CONTEXT, span), options.headers, defaultTextMapSetter);
  const ok = await new Promise((resolve) => {
    get(options, (response) => resolve(response.resume().statusCode === 200)).on("error", () => resolve(false));
  });
  return end(span, ok);
}

const queue = [];
let idle = workers;

function cpuSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

createServer(async ({ headers, url }, response) => {
  if (url === "/usage") {
    response.end(JSON.stringify({ seconds: cpuSeconds(), memory: process.memoryUsage.rss() }));
    return;
  }
  const parent = propagator.extract(ROOT_CONTEXT, headers, defaultTextMapGetter);
  const span = tracer.startSpan(`GET ${route}`, { kind: SpanKind.SERVER }, parent);
  if (idle > 0) idle -= 1;
  else await new Promise((resolve) => queue.push(resolve));
  const computed = cpuSeconds() + compute / 1000;
  while (cpuSeconds() < computed);
  await delay(work + exponential(spread));
  const ok = next.length === 0 || (await call(span));
  if (queue.length > 0) queue.shift()();
  else idle += 1;
  response.writeHead(end(span, ok) ? 200 : 502).end();
}).listen(port, HOST);
