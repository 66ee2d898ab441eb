// Netsplit for other pages: a run as a function. Beside `netsplit.js`.

/**
 * Runs a scenario on the calling thread. Most labs take a few milliseconds. Importing the module
 * loads every lab; `labs/index.json` lists them.
 *
 * The run is synchronous. The returned promise also has the summary's fields, so `await` is optional. Await it to handle
 * errors, or to get a plain object for `postMessage`.
 *
 * The same scenario and seed give a bit-identical summary on every platform; compare `digest`.
 *
 * @param scenario a scenario as an object or as JSON, the name of a lab (`"start"`), or a link (`"?lab=start&rate=300/s"`)
 * @returns a promise that rejects with a {@link ScenarioError}, and has no fields, if the scenario or an option is invalid
 */
export function run(scenario: Scenario | string, options?: Options): Promise<Summary> & Summary;

/**
 * Parses a link, with or without the address of the page.
 *
 * As with {@link run}, `await` is optional. The promise rejects with a {@link ScenarioError} if any part of the link is invalid.
 */
export function parse(link: string): Promise<Parsed> & Parsed;

/**
 * The published reference figures for one topic: a file from `validate/references/`, or your own in the same format.
 *
 * The object lives in WebAssembly memory; call `free()` when you no longer need it.
 */
export class References {
  /** @throws {ScenarioError} if the text is not a valid topic file */
  constructor(text: string);
  /** The topic's contents, with a link to the first run of each reference, relative to the page's address. */
  contents(): Contents;
  /** Executes one run of a reference (numbered from 1) and returns a sample for each of its figures. */
  sample(reference: number, run: number): Float64Array;
  /** Aggregates the concatenated samples of all runs of a reference. */
  rows(reference: number, samples: Float64Array): Row[];
  free(): void;
}

/** The contents of a topic. */
export interface Contents {
  title: string;
  about: string;
  references: {
    name: string;
    source: string;
    runs: number;
    link: string;
    figures: { name: string; expected: string; tolerance: string }[];
  }[];
}

/** A reference figure and its measured value. Numbers are seconds, fractions of 1 or counts. */
export interface Row {
  name: string;
  source: string;
  expected: number;
  measured: number;
  /** Independent runs. */
  samples: number;
  /** `null` for a single run, or an extreme. */
  standard_error: number | null;
  /** The largest difference between the measured and the expected value that passes. */
  tolerance: number;
  holds: boolean;
  /** The numbers, formatted for display. */
  shown: { expected: string; measured: string; standard_error: string; tolerance: string };
}

/** Options of a run. */
export interface Options {
  /** The seed, a whole number up to 4294967295; defaults to the link's seed, or 1. */
  seed?: number;
  /** Settings by control name or path, written as for `--set`: `{ rate: "300/s", "nodes.app.replicas": 5 }`. */
  set?: Record<string, string | number | boolean>;
  /**
   * Records one request in N, so that a system with 100,000 requests per second fits in memory. Verdicts need every request and are
   * omitted. Such a run has no event limit and may take minutes: call it in a worker.
   */
  sample?: number;
}

/** The contents of a link. */
export interface Parsed {
  /** The lab that the link starts from, if any. */
  lab: string | null;
  /** The scenario, with the link's settings applied. */
  scenario: Scenario;
  /** The seed. */
  seed: number;
  /** The time that the link opens at, in seconds. */
  at: number | null;
  /** The link's view parameters, as written: `{ embed: "1" }`. */
  view: Record<string, string>;
  /** Present if the link was made with an older engine, so that its run may differ. */
  notices?: string[];
}

/** The error for invalid input. Its message has one line per issue. */
export interface ScenarioError extends Error {
  name: "ScenarioError";
  /** Every validation error, with its path and message. */
  issues: Issue[];
}

/** @deprecated Use {@link Summary}. */
export type Outcome = Summary;

/** @deprecated Use {@link StateTimeline}. */
export type Bands = StateTimeline;

/** @deprecated Use {@link StateTimelineRow}. */
export type BandRow = StateTimelineRow;

/** @deprecated Use {@link StateTimelineSpan}. */
export type BandSpan = StateTimelineSpan;

// Deprecated fields, which `netsplit.js` adds. TypeScript merges these declarations with the generated ones below.
export interface Summary {
  /** @deprecated Use `state_timelines`. */
  bands: StateTimeline[];
}

export interface NodeShape {
  /** @deprecated Use `auxiliaries.count` where `auxiliaries.role` is `"coordinator"`. */
  coordinators: number;
}

// Made from the core from here on.

/** Summary of a run. */
export interface Summary {
  /** Version of the engine that ran. */
  engine: string;
  /** Nodes, processes, routes and links. */
  topology: Topology;
  /** Length of the run in seconds. */
  duration: number;
  /** The window in which requests are measured, by their intended arrival, in seconds. */
  window: [number, number];
  /** Metrics of the whole run. */
  metrics: Metric[];
  /** Metrics of each node. */
  nodes: NodeSummary[];
  /** Metrics of each route. */
  routes: RouteSummary[];
  /** Metrics over time. */
  charts: Chart[];
  /** Curves over something other than time. */
  curves: Curve[];
  /** States over time. */
  state_timelines: StateTimeline[];
  /** Histogram of latencies of all requests in the window, successful or not. */
  latencies: Histogram;
  /** Results of all checks. */
  verdicts: Verdict[];
  /** Results of the user's objectives. */
  objectives: ObjectiveResult[];
  /** Time span of each fault, in the order of the scenario. */
  faults: FaultSpan[];
  /** Notices, such as one about an intervention whose target is gone. */
  notices: string[];
  /** Sentence that says why the run was cut short, if a budget was used up. */
  truncated: string | null;
  /** Number of simulated events. */
  events: number;
  /** Digest of the whole recording, equal on every platform; only there if it was asked for. */
  digest: string | null;
}

/** A validation error and its location. */
export interface Issue {
  /** Dotted path of the value; empty for the whole document. */
  path: string;
  /** The error message: what was expected and what was found. */
  problem: string;
}

/** Everything in the diagram. */
export interface Topology {
  /** Nodes, in the order of their names. */
  nodes: NodeShape[];
  /** Processes, node by node. */
  processes: ProcessShape[];
  /** Calls between nodes. */
  routes: RouteShape[];
  /** Links between processes, one for each direction. */
  links: LinkShape[];
}

/** One metric of a run. */
export interface Metric {
  /** Name in objectives and on the command line: `availability`, `p99`. */
  id: string;
  /** Name as displayed. */
  name: string;
  /** Value in the base unit; `null` if there was nothing to measure. */
  value: number | null;
  /** Unit of the value. */
  unit: Unit;
  /** Exact definition. */
  definition: string;
  /** Direction in which the value improves. */
  better: Better;
  /** Sentence on the failed requests that the value includes or leaves out, if they are many. */
  note: string | null;
  /** Id of the chart and name of the line that show it over time, if there is one. */
  line: [string, string] | null;
}

/** Metrics of a node, over the measured window. */
export interface NodeSummary {
  /** Name of the node. */
  node: string;
  /** Mean share of its slots that held a request, from 0 to 1; `null` where slots are without limit. */
  utilisation: number | null;
  /** Mean number of requests that waited in all its processes. */
  queue_mean: number;
  /** Largest number that waited in all its processes at once. */
  queue_max: number;
  /** Requests that left it, per second. */
  throughput: number;
  /** Mean time in seconds that a request spent in it, of those that came in. One that is still inside when the run ends counts only if it has been there for longer than the mean of those that left. */
  time_in_node: number | null;
}

/** Metrics of a route, over the whole run. */
export interface RouteSummary {
  /** Name of the route. */
  route: string;
  /** Number of messages, if the route is one between machines: those are not attempts, and have no outcome. */
  messages: number | null;
  /** Attempts. */
  attempts: number;
  /** Attempts that neither were retries nor were caused by one. */
  originals: number;
  /** Number of attempts by outcome, in the order success, fallback, error, rejected, refused, timeout, not leader, deposed, breaker open, unavailable, compensated, conflict. */
  outcomes: number[];
}

/** Lines over time. */
export interface Chart {
  /** Name: `latency`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** Unit of the values. */
  unit: Unit;
  /** Time between two values in seconds: value `i` belongs to the moment `i * bin`, the last value to the end of the run. */
  bin: number;
  /** Length in seconds of the window that each value covers, up to its moment. */
  window: number;
  /** The lines. */
  lines: Line[];
}

/** One quantity as a function of another, where that is not the time of the run. */
export interface Curve {
  /** Name: `freshness`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** Exact definition. */
  definition: string;
  /** Unit of the numbers on the axis. */
  x: Unit;
  /** Unit of the values. */
  unit: Unit;
  /** Pairs of number and value, in ascending order of the number. */
  points: [number, number][];
  /** The same by a model, if there is one. */
  expected: Expected | null;
}

/** States over time, as spans in rows: who led when, when a breaker was open. */
export interface StateTimeline {
  /** Name: `breakers`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** Exact definition in one sentence. */
  definition: string;
  /** The rows. */
  rows: StateTimelineRow[];
}

/** Counts of latencies in bins whose bounds grow by equal ratios. */
export interface Histogram {
  /** Bounds of the bins in seconds; one more than there are counts. */
  bounds: number[];
  /** Requests in each bin. */
  counts: number[];
}

/** Result of a check. */
export interface Verdict {
  /** Name in objectives: `conservation`. */
  id: string;
  /** Name as displayed. */
  name: string;
  /** Outcome. */
  holds: Holds;
  /** One sentence on what was checked and found. */
  says: string;
  /** Evidence, if it does not hold. */
  evidence: Evidence | null;
}

/** Result of an objective of the user. */
export interface ObjectiveResult {
  /** The objective as written. */
  want: string;
  /** Outcome. */
  holds: Holds;
  /** One sentence on what was measured. */
  says: string;
}

/** Time span during which a fault is active. */
export interface FaultSpan {
  /** Place in the scenario of the fault, or of the chaos that it is a part of. */
  origin: number;
  /** Effect in a few words: `app/1 crashes`. */
  label: string;
  /** Start, in seconds. */
  from: number;
  /** End, in seconds: that of the run if the fault lasts, and equal to the start if the fault changes nothing. */
  to: number;
}

/** A node of the diagram. */
export interface NodeShape {
  /** Its name, as in the scenario. */
  name: string;
  /** Label in the diagram. */
  label: string;
  /** Kind: `client`, `balancer`, `service`, `store`, `orchestrator`, `participant`. */
  kind: string;
  /** A few words under the label: `3 replicas, 8 slots each`. */
  detail: string;
  /** Index of its first process. */
  first: number;
  /** Number of its processes. */
  replicas: number;
  /** The last of its processes, which keep no data. */
  auxiliaries: Auxiliaries;
  /** Requests that one process works on at once, where that is limited. */
  concurrency: number | null;
  /** Column and row in the diagram, where the author placed it. */
  place: [number, number] | null;
}

/** A process of a node. */
export interface ProcessShape {
  /** Its name: `app/2`, or just `app` if the node has one process; `db/c1` is an auxiliary. */
  name: string;
  /** Its name for people: `Database 2`, or the same as `name` if its node has no label. */
  label: string;
  /** Index of its node. */
  node: number;
  /** The zone of its host, written `region/zone`. */
  zone: string;
}

/** A call from one node to another. */
export interface RouteShape {
  /** Its name: `caller->callee`. */
  name: string;
  /** Its name for people: `Shop → Database`, or the same as `name` if neither node has a label. */
  label: string;
  /** Index of the calling node. */
  from: number;
  /** Index of the called node. */
  to: number;
}

/** One direction between two processes. */
export interface LinkShape {
  /** Index of the sending process. */
  from: number;
  /** Index of the receiving process. */
  to: number;
  /** Index of the route it belongs to. */
  route: number;
}

/** Unit of a number. */
export type Unit =
  /** A part of a whole, from 0 to 1. */
  | "share"
  /** Seconds. */
  | "seconds"
  /** A rate per second. */
  | "per_second"
  /** A number of things. */
  | "count"
  /** A ratio. */
  | "times"
  /** US dollars. */
  | "dollars";

/** Direction in which a metric improves. */
export type Better =
  /** More is better. */
  | "higher"
  /** Less is better. */
  | "lower"
  /** Neither. */
  | "neither";

/** One line of a chart. */
export interface Line {
  /** Name in the legend. */
  name: string;
  /** A value for each moment, see `bin` of the chart; `null` where there was nothing to measure. */
  values: (number | null)[];
}

/** Values of a curve as a model expects them. */
export interface Expected {
  /** Name of the line. */
  name: string;
  /** The assumptions of the model, in a sentence. */
  says: string;
  /** The value at each point of the curve. */
  values: number[];
}

/** One row of state timelines. */
export interface StateTimelineRow {
  /** Name of the owner of the states. */
  label: string;
  /** The states, one after the other; gaps are allowed. */
  spans: StateTimelineSpan[];
}

/** Outcome of every verdict, objective, claim and report: passed, failed or inconclusive. */
export type Holds =
  /** Passed: cases were examined, and none violates it. */
  | "yes"
  /** Failed: there is a violation. */
  | "no"
  /** Inconclusive: there was nothing to check, work was unfinished, or a limit was reached. */
  | "undecided";

/** Evidence that something does not hold. */
export interface Evidence {
  /** The moment to look at, in seconds. */
  at: number;
  /** The requests that show it. */
  requests: number[];
  /** The processes that show it. */
  processes: number[];
  /** Explanation in one sentence. */
  says: string;
}

/** Processes of a node in addition to those that keep its data. */
export interface Auxiliaries {
  /** Word for one of them: `coordinator`; its first letter is in their names, `db/c1`. */
  role: string;
  /** Number of them. */
  count: number;
  /** True if they take the calls on behalf of those that keep the data. */
  take_calls: boolean;
}

/** A state and the time during which it lasted. */
export interface StateTimelineSpan {
  /** Start, in seconds. */
  from: number;
  /** End, in seconds. */
  to: number;
  /** The state: `open`, `leader of term 3`. */
  says: string;
  /** Its tone. */
  tone: Tone;
}

/** Tone of a part of a picture. It is shown by shape or letter too, never by colour alone. */
export type Tone =
  /** Nothing special. */
  | "plain"
  /** As it should be: a leader, a confirmed entry, a closed breaker. */
  | "good"
  /** On its way: a candidate, an entry that is not committed, a half-open breaker. */
  | "busy"
  /** Costly or wrong: an open breaker, a stale copy, a failed step. */
  | "bad";

/** A scenario: a system with its workload, faults and SLOs. */
export type Scenario = {
  /** Call policies, keyed by `caller->callee`. A call without an entry uses the defaults. */
  calls?: Record<string, {
    /** Load-balancing algorithm that picks an instance of the callee. Default: `"round-robin"`. */
    balance?: "random" | "round-robin" | "two-choices" | "least-outstanding" | "nearest";
    /** Circuit breaker: stops calling a callee that keeps failing. Off if omitted. */
    breaker?: {
      /** Enables the circuit breaker. While it is disabled, every call passes. Default: `true`. */
      enabled?: boolean;
      /** Number of failed probes that reopens the breaker. Range: 1 to 100. Default: `1`. */
      failed_probes?: number;
      /** Failure threshold: the number of consecutive failures that opens the breaker. Ignored if `rate` is set. Range: 1 to 1000. Default: `5`. */
      failures?: number;
      /** Factor by which the open duration grows each time the breaker reopens from half-open. Range: 1 to 100. Default: `1.0`. */
      growth?: number;
      /** Maximum open duration when `growth` is above 1. Range: 1ms to 86400s. Default: `"3600s"`. */
      longest?: string;
      /** How long the breaker stays open before it becomes half-open. Range: 1ms to 3600s. Default: `"30s"`. */
      open?: string;
      /** Maximum number of probes in flight while the breaker is half-open. Range: 1 to 100. Default: `1`. */
      probes?: number;
      /** Opens the breaker on the failure rate in a sliding window, instead of on consecutive failures. */
      rate?: {
        /** Uses a count-based window of this many recent calls, instead of a time-based window. Range: 1 to 100000. */
        calls?: number | null;
        /** Percentage of failed calls that opens the breaker. Range: 0.1% to 100%. Default: `"50%"`. */
        failures?: string;
        /** Minimum number of calls in the window before the rates are evaluated. Range: 1 to 100000. Default: `20`. */
        minimum?: number;
        /** Percentage of slow calls that also opens the breaker. If set, slow successful calls do not count as failures. Range: 0.1% to 100%. */
        slow?: string | null;
        /** Duration of the sliding window. Range: 1ms to 3600s. Default: `"10s"`. */
        window?: string;
      } | null;
      /** Slow call threshold: a call that takes longer counts as a failure, even if it succeeds. Off if omitted. Range: 10us to 3600s. */
      slow?: string | null;
      /** Number of successful probes that closes the breaker. Range: 1 to 100. Default: `1`. */
      successes?: number;
    } | null;
    /** Bulkhead: limits the number of attempts in flight. Off if omitted. */
    bulkhead?: {
      /** Maximum number of attempts in flight. Range: 1 to 100000. Default: `10`. */
      permits?: number;
      /** Maximum number of attempts that wait for a permit. With 0, a full bulkhead rejects immediately. Range: 0 to 1000000. Default: `0`. */
      queue?: number;
      /** Maximum time that an attempt waits for a permit. Range: 10us to 3600s. Default: `"1s"`. */
      wait?: string;
    } | null;
    /** Cancellation: the callee stops work when the caller abandons an attempt. Downstream calls must enable it too. Default: `false`. */
    cancel?: boolean;
    /** Connection pool: every attempt needs a connection. If omitted, connections are free and unlimited. */
    connections?: {
      /** Idle timeout: connections above the minimum are closed after being unused for this long. Range: 1ms to 86400s. Default: `"600s"`. */
      idle?: string;
      /** Connections that a replica opens at startup. With a startup probe, the replica is not ready until they are open. Range: 0 to 10000. Default: `0`. */
      initial?: number;
      /** Minimum pool size: connections that stay open even when idle. They are already open when the run begins. Range: 0 to 10000. Default: `0`. */
      least?: number;
      /** Delay before reconnecting after a refused connection. Range: 1ms to 3600s. Default: `"1s"`. */
      pause?: string;
      /** Maximum pool size. Range: 1 to 10000. Default: `10`. */
      size?: number;
      /** Acquisition timeout: the maximum time that an attempt waits for a connection. Range: 10us to 3600s. Default: `"30s"`. */
      wait?: string;
    } | null;
    /** Deadline for the whole call, including retries. No deadline if omitted. Range: 10us to 3600s. */
    deadline?: string | null;
    /** Service discovery: gets the callee's instances from a registry. If omitted, the caller knows all instances, up or down. */
    discovery?: {
      /** Interval at which the caller refreshes its list of instances. Range: 1ms to 86400s. Default: `"10s"`. */
      refresh?: string;
      /** The registry that the callee registers with. */
      registry: string;
    } | null;
    /** Outlier detection: stops using instances of the callee that keep failing. Off if omitted. */
    eject?: {
      /** Number of consecutive failures that ejects an instance. Range: 1 to 1000. Default: `5`. */
      failures?: number;
      /** Base ejection time. The second ejection lasts twice as long, and so on. Range: 1ms to 3600s. Default: `"30s"`. */
      lasts?: string;
      /** Maximum ejection time. Range: 1ms to 86400s. Default: `"300s"`. */
      longest?: string;
      /** Maximum percentage of instances ejected at once. One can always be ejected, unless it is the only instance. Range: 0% to 100%. Default: `"10%"`. */
      most?: string;
    } | null;
    /** The response to use when the call fails or the circuit breaker rejects it. Default: `"none"`. */
    fallback?: "none" | "static";
    /** Hedged requests: sends a second attempt while the first is still in flight. Off if omitted. */
    hedge?: {
      /** Delay before the hedged attempt. Range: 10us to 3600s. Default: `"50ms"`. */
      after?: string;
      /** Maximum hedged attempts, as a percentage of the calls in the last ten seconds. Range: 0% to 100%. Default: `"10%"`. */
      budget?: string;
      /** Uses this latency percentile of the last 200 attempts as the delay. `after` applies until 20 attempts have finished. Range: 0% to 100%. */
      quantile?: string | null;
      /** Tied requests: when one attempt starts executing, the other is removed from its queue or never sent. Default: `false`. */
      tied?: boolean;
    } | null;
    /** A rate limit or adaptive concurrency limit at the caller. Off if omitted. */
    limit?: {
      /** Bucket size: the largest burst after an idle period. Range: 1 to 1000000. Default: `10`. */
      burst?: number;
      by: "token-bucket";
      /** Refill rate, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
      /** Maximum wait for a token. A request that would wait longer is rejected immediately. Range: 0s to 3600s. Default: `"0s"`. */
      wait?: string;
    } | {
      by: "leaky-bucket";
      /** Maximum number of waiting requests. Further requests are rejected. Range: 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Drain rate, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
    } | {
      by: "fixed-window";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-log";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-window";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "aimd";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: a slower call counts as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "gradient";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: a slower call counts as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "throttle";
      /** Number of requests allowed per accepted request before throttling starts. Range: 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time window over which requests and responses are counted. Range: 100ms to 3600s. Default: `"120s"`. */
      window?: string;
    } | null;
    /** Deadline propagation: requests carry the caller's remaining time, and the callee stops work when it expires. Downstream calls must enable it too. Default: `false`. */
    propagate?: boolean;
    /** Size of a request on the wire. Range: 0B to 1GB. Default: `"1KB"`. */
    request_size?: string;
    /** Size of a response on the wire. Range: 0B to 1GB. Default: `"1KB"`. */
    response_size?: string;
    /** The retry policy. */
    retry?: {
      /** Limits retries to a percentage of the calls in flight, as in Envoy. Unlimited if omitted. */
      active?: {
        /** Number of concurrent retries that is always allowed. Range: 0 to 100000. Default: `3`. */
        minimum?: number;
        /** Maximum retries in flight, as a percentage of the calls in flight. Range: 0% to 100%. Default: `"20%"`. */
        share?: string;
      } | null;
      /** Maximum number of attempts, including the first. 1 disables retries. Range: 1 to 100. Default: `1`. */
      attempts?: number;
      /** Backoff: how the delay between attempts grows. Default: `"none"`. */
      backoff?: "none" | "exponential";
      /** Delay before the first retry. Range: 100us to 3600s. Default: `"100ms"`. */
      base?: string;
      /** Retry budget: limits retries to a percentage of recent calls. Unlimited if omitted. */
      budget?: {
        /** Retries per second that are allowed regardless of the call rate. Range: 0 to 100000. Default: `10`. */
        minimum?: number;
        /** Maximum retries, as a percentage of recent calls. Range: 0% to 100%. Default: `"20%"`. */
        ratio?: string;
        /** Time window over which calls and retries are counted. Range: 10ms to 3600s. Default: `"10s"`. */
        window?: string;
      } | null;
      /** Maximum delay between attempts. Range: 100us to 3600s. Default: `"10s"`. */
      cap?: string;
      /** Backoff multiplier applied to the delay after each attempt. Range: 1 to 100. Default: `2.0`. */
      factor?: number;
      /** Retries only idempotent requests: reads, and writes to stores that deduplicate. Other writes are retried only if the failure proves that they had no effect. Default: `false`. */
      idempotent_only?: boolean;
      /** Jitter: randomises delays so that callers that failed together do not retry together. Default: `"none"`. */
      jitter?: "none" | "full" | "equal" | "decorrelated" | "additive";
      /** The failures to retry. The default is all transient failures. */
      on?: ("error" | "rejected" | "refused" | "timeout" | "not leader" | "deposed" | "unavailable" | "breaker open" | "bulkhead full" | "no connection" | "conflict" | "too many requests" | "bad request" | "unauthorized" | "forbidden" | "not found" | "bad gateway" | "service unavailable" | "gateway timeout")[];
      /** Honours Retry-After: waits at least as long as a rate-limiting callee requests. Default: `true`. */
      retry_after?: boolean;
      /** Retry throttling with tokens, as in gRPC. Off if omitted. */
      tokens?: {
        /** Initial and maximum number of tokens. Range: 1 to 1000. Default: `10`. */
        most?: number;
        /** Number of tokens that one success earns. Range: 0.001 to 1000. Default: `0.1`. */
        ratio?: number;
      } | null;
    };
    /** Timeout of one attempt. If omitted, the caller waits indefinitely. Range: 10us to 3600s. */
    timeout?: string | null;
  }>;
  /** Statements about the lab that are tested over many seeds. */
  claims?: {
    /** An SLO that must pass for at least `share` of the seeds. */
    holds?: string | null;
    /** The statement in words. */
    says: string;
    /** Number of seeds to test. Range: 1 to 10000. Default: `100`. */
    seeds?: number;
    /** Settings to apply first, by control name or path. */
    set?: Record<string, unknown>;
    /** Percentage of seeds for which the claim must be true. Range: 0% to 100%. Default: `"100%"`. */
    share?: string;
    /** An SLO that must fail for the default seed and for at least `share` of the seeds. */
    violates?: string | null;
  }[];
  /** The sliders, switches and choices that the page shows first. */
  controls?: {
    /** Paths of further parameters that get the same value. */
    also?: string[];
    /** Name of another control whose value is the upper bound of this control. */
    at_most?: string | null;
    /** Initial value of a control with a template. It also determines the unit. */
    default?: unknown;
    /** Lower end of the slider. A typed value may go down to the parameter's limit. */
    from?: unknown;
    /** One sentence that explains the control's effect. Default: `""`. */
    help?: string;
    /** The label that the page shows. */
    label: string;
    /** Labels to show instead of values, keyed by value. They override the default labels, such as `unbounded` for `none`. */
    labels?: Record<string, string>;
    /** Name of the control in links and in `--set`. Keep it stable once published. */
    name: string;
    /** The options to choose from. The first is the default. */
    options?: {
      /** Name of the option in links and on the page. */
      name: string;
      /** The values that the option sets, by path. */
      set?: Record<string, unknown>;
    }[];
    /** Path of the parameter to edit. */
    path?: string | null;
    /** The standard slider that this control replaces, so that the page shows one slider instead of two. */
    replaces?: "latency" | "loss" | "errors" | "load" | null;
    /** Step size of the slider. If omitted, the slider uses round numbers. */
    step?: unknown;
    /** A string to insert the value into, such as `exp({})`. `{*3}` inserts three times the value. */
    template?: string | null;
    /** Upper end of the slider. A typed value may go up to the parameter's limit. */
    to?: unknown;
  }[];
  /** Cool-down period: requests that arrive in this last part of the run are not measured, because they may not finish. Range: 0s to 86400s. Default: `"1s"`. */
  cool_down?: string;
  /** Simulated duration of the run. Range: 1ms to 86400s. Default: `"30s"`. */
  duration?: string;
  /** The family of labs that the gallery lists it under. Default: `"own"`. */
  family?: string;
  /** The faults to inject. */
  faults?: ({
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "crash";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Whether only the process fails (connections are refused) or its whole host (requests get no response). Default: `"process"`. */
    scope?: "process" | "host";
    /** The instances to crash: a node, an instance such as `db/2`, `zone:eu/a`, `region:eu`, or `leader:db` for the leader of db when the fault starts. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Boot time: how long an instance is down. Range: 1us to 3600s. Default: `"2s"`. */
    boot?: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "restart";
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** The instances to restart. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Boot time of a replacement instance. Range: 1us to 3600s. Default: `"2s"`. */
    boot?: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "rollout";
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Minimum number of instances that must keep serving during the update. Range: 0 to 1000. Default: `1`. */
    serve?: number;
    /** The instances to replace. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "flush";
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** The cache to flush. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "outages";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. All instances recover when it ends. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Mean time to failure (MTTF) of an instance, exponentially distributed. Range: 100us to 86400s. Default: `"99s"`. */
    mttf?: string;
    /** Mean time to repair (MTTR) of an instance, exponentially distributed. Range: 100us to 86400s. Default: `"1s"`. */
    mttr?: string;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Whether only the process fails (connections are refused) or its whole host (requests get no response). Default: `"process"`. */
    scope?: "process" | "host";
    /** The instances that fail: a node, an instance such as `db/2`, `zone:eu/a`, `region:eu`, or `leader:db` for the leader of db when the fault starts. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Mean duration of one fault, exponentially distributed. Range: 1ms to 86400s. Default: `"1s"`. */
    each?: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    /** Mean time between faults on one instance, exponentially distributed. Range: 10ms to 86400s. Default: `"10s"`. */
    every?: string;
    fault: "chaos";
    /** The types of fault to choose from. */
    kinds?: ("crash" | "host" | "pause" | "slow" | "errors" | "latency" | "cut")[];
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. All injected faults end with it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Seed that chooses the faults. It is independent of the run's seed, so every run gets the same faults. Range: 0 to 1000000. Default: `1`. */
    seed?: number;
    /** The targets: nodes, instances such as `db/2`, `zone:eu/a` or `region:eu`. */
    targets: string[];
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "pause";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** The instances to pause. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    /** Multiplier for the processing time of work that starts during the fault. Range: 0.01 to 10000. Default: `10.0`. */
    factor?: number;
    fault: "slow";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** The instances to slow down. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "cut";
    /** Targets on one side of the partition. `leader:db+1` means the current leader of db and the next replica. */
    from: string[];
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Makes the partition asymmetric: only messages from `from` to `to` are blocked. Default: `false`. */
    one_way?: boolean;
    /** Targets on the other side. If omitted, all other nodes. */
    to?: string[] | null;
  } | {
    /** One-way latency added to each message. Range: 0s to 3600s. Default: `"100ms"`. */
    add?: string;
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "latency";
    /** Targets on one side of the affected links. If omitted, any node. */
    from?: string[] | null;
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Targets on the other side. If omitted, all other nodes. */
    to?: string[] | null;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "loss";
    /** Targets on one side of the affected links. If omitted, any node. */
    from?: string[] | null;
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Loses only messages from `from` to `to`. Default: `false`. */
    one_way?: boolean;
    /** Packet loss rate during the fault. A link with a higher loss rate keeps its own. Range: 0% to 100%. Default: `"10%"`. */
    share?: string;
    /** Targets on the other side. If omitted, all other nodes. */
    to?: string[] | null;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "errors";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Error rate: the percentage of requests that fail. Range: 0% to 100%. Default: `"10%"`. */
    share?: string;
    /** The instances that return errors. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Sets the clock behind by the offset instead of ahead. Default: `false`. */
    behind?: boolean;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "clock";
    /** Duration of the fault. If omitted, it lasts until the end of the run; 0s disables it. Range: 0s to 86400s. */
    lasts?: string | null;
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Clock offset. The clock is ahead unless `behind` is true. Range: 0s to 86400s. Default: `"0s"`. */
    offset?: string;
    /** Clock drift as a speed factor: 1 is correct, and 1.1 gains six minutes per hour. Range: 0.1 to 10. Default: `1.0`. */
    rate?: number;
    /** The instances whose clocks are skewed. */
    target: string;
  } | {
    /** Start time of the fault. Range: 0s to 86400s. */
    at: string;
    /** Set to false to switch the fault off without removing it. Default: `true`. */
    enabled?: boolean;
    fault: "set";
    /** Name of the fault in paths, such as `outage` in `faults.outage.lasts`. Without a name, paths use its index, from 0. */
    name?: string | null;
    /** Path of the parameter, such as `nodes.app.concurrency`. */
    path: string;
    value: unknown;
  })[];
  /** Latency, packet loss, errors and load that apply to the whole system. */
  global?: {
    /** Probability that a request fails with an error, at every service and store. Range: 0% to 100%. Default: `"0%"`. */
    errors?: string;
    /** One-way latency added to every message on every link. Range: 0s to 60s. Default: `"0s"`. */
    latency?: string;
    /** Multiplier for every open-loop request rate and closed-loop user count. Range: 0.01 to 1000. Default: `1.0`. */
    load?: number;
    /** Probability that a message is lost, on every link. Stream links retransmit it after a delay. Range: 0% to 100%. Default: `"0%"`. */
    loss?: string;
  };
  /** Id of the lab, if the scenario is one. */
  id?: string | null;
  /** Network latency, packet loss and bandwidth. */
  network?: {
    /** Bandwidth of each link in one direction, in bytes per second. Unlimited if omitted. Range: 1B to 1000GB. */
    bandwidth?: string | null;
    /** Percentage of datagrams that are delivered twice. Range: 0% to 100%. Default: `"0%"`. */
    duplicate?: string;
    /** One-way latency between hosts in the same zone. Default: `"500us"`. */
    latency?: string;
    /** Overrides for the links between two nodes, keyed by `caller->callee`. They apply in both directions. */
    links?: Record<string, {
      /** Bandwidth in one direction, in bytes per second. If omitted, the network's bandwidth applies. Range: 1B to 1000GB. */
      bandwidth?: string | null;
      /** Extra one-way delay by message type, named as in the log (`write`, `vote`). It models processing or disk time at the sender. */
      kinds?: Record<string, string>;
      /** One-way latency. If omitted, the network's latency for the zones of the two nodes applies. */
      latency?: string | null;
      /** Packet loss rate. If omitted, the network's rate applies. Range: 0% to 100%. */
      loss?: string | null;
      /** Whether messages use a stream (like TCP) or datagrams (like UDP). Default: `"stream"`. */
      transport?: "stream" | "datagram";
    }>;
    /** Packet loss rate. A stream retransmits a lost message; a lost datagram never arrives. Range: 0% to 100%. Default: `"0%"`. */
    loss?: string;
    /** One-way latency between pairs of regions, keyed like `eu~us`. */
    regions?: Record<string, string>;
    /** Percentage of datagrams that are delayed, so that later ones arrive first. Range: 0% to 100%. Default: `"0%"`. */
    reorder?: string;
    /** Extra delay of a reordered datagram. Range: 0s to 3600s. Default: `"10ms"`. */
    reorder_by?: string;
    /** Initial retransmission timeout of a stream. It doubles after each loss. Range: 1ms to 60s. Default: `"200ms"`. */
    retransmit?: string;
    /** One-way latency between regions that `regions` does not list. Default: `"40ms"`. */
    wide?: string;
    /** One-way latency between zones in the same region. Default: `"1ms"`. */
    zones?: string;
  };
  /** The nodes of the system, by name. */
  nodes: Record<string, {
    kind: "client";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** The client's zone, written as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    kind: "balancer";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per replica. Range: $0 to $1000000. Default: `"$20"`. */
    price?: string;
    /** Number of replicas. Range: 1 to 200. Default: `1`. */
    replicas?: number;
    /** Availability zones, each written `region/zone`. Replicas are assigned to them in turn. */
    zones?: string[];
  } | {
    /** Threads per replica: the maximum number of requests in service at once. A request keeps its thread while it waits for a call. Range: 1 to 100000. Default: `16`. */
    concurrency?: number;
    /** Connection limit per replica, and the cost of accepting a connection. If omitted, connections are unlimited and free. */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). Further connections are refused. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** Processing time to open one connection. It occupies a thread. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** The steps that handle a request. The handler is chosen by request type, then by operation (`read`, `write`), then `any`. An event uses the handler named after its topic, or else the handler for writes. */
    handlers?: Record<string, ({
      work: string;
    } | {
      call: string;
    } | {
      parallel: string[];
    } | {
      async: string[];
    } | {
      read: string;
    } | {
      compare_and_set: string;
    } | {
      fail: Record<string, string>;
    } | {
      /** The steps that run if a tried step fails. If empty, the failure is ignored. */
      else?: Step[];
      /** The steps to try. */
      try: Step[];
    } | {
      /** The cache to use. */
      cached: string;
      /** The steps that run on a cache miss or a write. The result of a read is stored in the cache. */
      load: Step[];
      /** What a write does to the cached value. Default: `"invalidate"`. */
      on_write?: "invalidate" | "event" | "update" | "nothing";
    } | {
      /** Number of parallel calls. Range: 1 to 1000. Default: `10`. */
      calls?: number;
      /** The node to call. */
      fan_out: string;
      /** Number of responses required to continue; all of them if omitted or larger than `calls`. A partial result counts as a fallback. Range: 0 to 1000. */
      need?: number | null;
      /** How long to wait for all responses before `need` of them suffice. If omitted, the handler continues as soon as it has enough. Range: 10us to 3600s. */
      within?: string | null;
    } | {
      /** The steps to run. The lock is released afterwards, even if they fail, but not after a crash or an expired deadline. */
      do: Step[];
      /** The lock service. */
      locked: string;
    } | {
      /** The database that runs the transaction. */
      at: string;
      /** Name of the transaction, as the database declares it. */
      transaction: string;
    } | {
      /** Waits for the broker's acknowledgement, and fails the handler without it. Default: `true`. */
      confirmed?: boolean;
      /** The topic to publish to. */
      publish: string;
      /** The broker that hosts the topic. */
      to: string;
      /** Publishes atomically with the acknowledgement of the consumed event, as a Kafka transaction does. The consumed event must come from the same broker. Default: `false`. */
      transactional?: boolean;
    })[]>;
    kind: "service";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per replica. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Queue capacity per replica: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Heartbeats that each replica sends to a service registry (for callers with `discovery`) or to a broker (to join a consumer group). Off if omitted. */
    registers?: {
      /** Name of the registry or broker. */
      at: string;
      /** Heartbeat interval. Range: 1ms to 3600s. Default: `"3s"`. */
      every?: string;
    } | null;
    /** Number of replicas. Range: 1 to 1000. Default: `1`. */
    replicas?: number;
    /** Startup time and startup probe of a replica that starts during the run. If omitted, a replica is ready immediately. */
    startup?: {
      /** Delay before the second consecutive restart. It doubles with each further restart. Range: 0s to 3600s. Default: `"10s"`. */
      back_off?: string;
      /** Initial delay: the time from the end of the boot to the first probe. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string;
      /** Failure threshold: the number of failed probes after which the replica is restarted. Range: 1 to 10000. Default: `3`. */
      failures?: number;
      /** Maximum delay before a restart. Range: 0s to 86400s. Default: `"300s"`. */
      longest?: string;
      /** Interval between probes. Range: 1ms to 3600s. Default: `"10s"`. */
      period?: string;
      /** Boot time, before the replica starts to open connections. Default: `"2s"`. */
      takes?: string;
    } | null;
    /** Contention: service time grows with the number of concurrent requests. Off if omitted. */
    strain?: {
      /** Fraction of the service time that each additional concurrent request adds. Range: 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Fraction of the service time that each additional request adds for every other concurrent request (coherence cost). Range: 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    /** Warm-up: a newly started replica is slower for a while. Off if omitted. */
    warm_up?: {
      /** Factor by which service time is longer at the start of the warm-up. Range: 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Duration of the warm-up. Range: 1ms to 3600s. Default: `"10s"`. */
      lasts?: string;
    } | null;
    /** Availability zones, each written `region/zone`. Replicas are assigned to them in turn. */
    zones?: string[];
  } | {
    /** Threads: the number of requests that each process serves at once. Range: 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** The connection limit of each process, and the cost of a connection. If unset, connections are unlimited and free. */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). Further connections are refused. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** Processing time to open one connection. It occupies a thread. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** The time that the disk takes to make writes durable. Default: `"1ms"`. */
    fsync?: string;
    kind: "store";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** The monthly price of one process. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Queue limit: the number of requests that may wait for a thread in each process. Unbounded if unset. Range: 0 to 10000000. */
    queue?: number | null;
    /** The queue discipline and load shedding policy. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** The service time of a read. Default: `"1ms"`. */
    read?: string;
    /** The replication mode and its settings. */
    replication?: {
      /** When a write is acknowledged: after it reaches the disk, or as soon as it is in memory. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Idempotency keys, which deduplicate retried writes. If unset, every attempt is executed. */
      idempotency?: {
        /** Stores the first response with the key and replays it to retries. Otherwise a retry fails with a conflict. Default: `true`. */
        answers?: boolean;
        /** Stores each key on disk, atomically with its write. Otherwise keys are held in memory and lost in a crash. Default: `true`. */
        durable?: boolean;
        /** Retention: how long a key is kept after its response. Range: 1ms to 31536000s. Default: `"86400s"`. */
        lasts?: string;
        /** How to handle a retry that arrives while another attempt with the same key is committing. Default: `"wait"`. */
        overlap?: "wait" | "refuse" | "ignore";
      } | null;
      mode: "single";
    } | {
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** The leader steps down if it does not hear from a majority. Default: `false`. */
      check_quorum?: boolean;
      /** Maximum random time added to each election timeout, so that candidates rarely compete. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string;
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string;
      /** Pipelining limit: the maximum number of unacknowledged entries per follower. Further entries wait and are sent as a batch. Range: 1 to 10000. Default: `256`. */
      in_flight?: number;
      /** New members join as non-voting learners until they have almost caught up. Default: `true`. */
      learners?: boolean;
      /** Voting members, by replica number. The default is all replicas. Changing the list during a run starts a membership change. */
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      mode: "raft";
      /** A replica increases its term only if a majority would vote for it, so a partitioned replica cannot depose the leader. Default: `false`. */
      pre_vote?: boolean;
      /** Read mode: which replicas serve reads, and with which guarantee. Default: `"read-index"`. */
      reads?: "leader-local" | "read-index" | "any" | "causal";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Log compaction: the number of entries between snapshots, or the number of keys if that is larger. The default is no snapshots. Range: 10 to 1000000. */
      snapshot_after?: number | null;
      /** Reconfiguration method for membership changes. Default: `"joint"`. */
      transition?: "joint" | "one-by-one" | "direct";
    } | {
      /** Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. If unset, anti-entropy is off. Range: 1ms to 3600s. */
      anti_entropy?: string | null;
      /** Dedicated coordinators, which store no data. With 0, the replicas coordinate requests. They take the entries of `zones` after the replicas. Range: 0 to 9. Default: `0`. */
      coordinators?: number;
      /** Causal dependencies: each write carries the versions that its user has read or written, transitively, and its readers wait for those versions. This gives all four session guarantees. Default: `false`. */
      dependencies?: boolean;
      /** Hinted handoff: the interval at which a spare tries to deliver its hints to their replica. If unset, hints are never delivered. Range: 1ms to 3600s. Default: `"1s"`. */
      handoff?: string | null;
      /** Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards W and R. Requests never wait for another region, but reads can miss its recent writes. Default: `false`. */
      local?: boolean;
      mode: "quorum";
      /** Replica timeout: how long a coordinator waits for a replica before it uses a spare instead. Range: 10us to 60s. Default: `"100ms"`. */
      patience?: string;
      /** Read quorum (R): replicas that must respond to a read. At most N. If W + R > N, every read sees all earlier acknowledged writes. Range: 1 to 9. Default: `2`. */
      read?: number;
      /** A write first reads the current version from R replicas, so that clock skew cannot reorder writes. This takes an extra round trip. Default: `false`. */
      read_before_write?: boolean;
      /** Read repair: after a read, sends the newest version to replicas that returned an older version. Default: `true`. */
      read_repair?: boolean;
      /** Replication factor (N): the number of replicas that store each key. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Session guarantees (read-your-writes and monotonic reads), even if W + R does not exceed N: a read waits for a replica that has the latest version that its user has seen. Default: `false`. */
      sessions?: boolean;
      /** Sloppy quorums: the number of spare nodes that serve reads and writes in place of unreachable replicas. With 0, quorums are strict. Spares take the entries of `zones` after the replicas. Range: 0 to 9. Default: `0`. */
      spares?: number;
      /** How long a coordinator waits for a quorum before it fails the request. Range: 100us to 60s. Default: `"1s"`. */
      timeout?: string;
      /** Write quorum (W): replicas that must store a write on disk before it is acknowledged. At most N. Range: 1 to 9. Default: `2`. */
      write?: number;
      /** Blocking write-back: a read responds only once W replicas store the value that it returns, which can take an extra round trip. Default: `false`. */
      write_back?: boolean;
    } | {
      /** Replication mode: which replicas must store a write on disk before it is acknowledged. This decides which writes a failover can lose. Default: `"async"`. */
      acknowledge?: "async" | "semi-sync" | "sync";
      /** Staleness bound: with `bounded` reads, how far a follower may lag and still serve reads. Followers check their lag at each heartbeat, so a shorter bound sends most reads to the leader. Range: 1ms to 3600s. Default: `"500ms"`. */
      bound?: string;
      /** Leader lease: a leader steps down if it has not heard from the monitor for `timeout`. Without a lease, a partitioned leader keeps accepting writes beside its successor (split brain). Default: `false`. */
      fencing?: boolean;
      /** The interval at which the failover monitor probes the replicas. Range: 1ms to 60s. Default: `"200ms"`. */
      heartbeat?: string;
      /** Replication lag: how long the leader holds a log entry before sending it to the followers. Held entries are lost if the leader fails. Range: 0s to 3600s. Default: `"0s"`. */
      lag?: string;
      mode: "leader-follower";
      /** Which replicas may serve reads. A replica that may not serve a read redirects it to the leader. Default: `"leader"`. */
      reads?: "leader" | "any" | "own-writes" | "causal" | "bounded";
      /** The number of replicas, including the leader. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Failover timeout: how long the leader may be unresponsive before the monitor promotes the reachable replica with the longest log. Range: 2ms to 3600s. Default: `"2s"`. */
      timeout?: string;
      /** With `bounded` reads, how many acknowledged writes a follower may lack and still serve reads; unlimited if unset. Further writes block until the follower catches up or has been unresponsive for `bound`. Range: 0 to 1000000. */
      versions?: number | null;
      /** With `own-writes` or `causal` reads, how long a follower waits to catch up with the user's session before it redirects to the leader. Range: 0s to 60s. Default: `"0s"`. */
      wait?: string;
    } | {
      /** Causal delivery: a replica exposes a write only after all writes that the originating replica had already exposed. Default: `false`. */
      causal?: boolean;
      /** Conflict resolution. Two writes of a key conflict if they are concurrent: neither replica had seen the other's write. Default: `"last-write-wins"`. */
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      /** The data type of each key. Default: `"register"`. */
      data?: "register" | "counter" | "set";
      /** Causal dependencies: each write carries the versions that its user has read or written, transitively, and its readers wait for those versions. This gives all four session guarantees. Default: `false`. */
      dependencies?: boolean;
      /** Anti-entropy interval: how often a replica tells the others which writes it has and fetches missing writes. Range: 1ms to 3600s. Default: `"1s"`. */
      exchange?: string;
      /** Hybrid logical clocks: each timestamp exceeds all timestamps that its replica has seen. Without them, clock skew can make a newer write lose to an older write. Default: `false`. */
      hybrid_clock?: boolean;
      /** Replication lag: how long a replica holds a write before sending it to the other replicas. Range: 0s to 3600s. Default: `"0s"`. */
      lag?: string;
      mode: "multi-leader";
      /** The number of replicas. Each accepts writes. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Session guarantees (read-your-writes and monotonic reads) at any replica: a read waits for the latest version that its user has seen. Implies hybrid logical clocks. Default: `false`. */
      sessions?: boolean;
      /** With `sessions`, how long a read waits for a missing version before it fails. Range: 0s to 60s. Default: `"1s"`. */
      wait?: string;
    } | {
      /** Maximum random wait before a preempted proposer retries. Without backoff, competing proposers can livelock. Range: 0s to 60s. Default: `"100ms"`. */
      backoff?: string;
      /** Maximum number of requests per log slot. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      mode: "paxos";
      /** Number of dedicated, non-voting proposers. With 0, the acceptors propose. Proposers continue the replicas' zone assignment. Range: 0 to 9. Default: `0`. */
      proposers?: number;
      /** Number of acceptors, which vote on values and store the data. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Time that a proposer waits for a majority before it starts a new ballot. Range: 1ms to 60s. Default: `"500ms"`. */
      timeout?: string;
    } | {
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** Write quorum: replicas, including the leader, that must store a write before it is acknowledged. The default is a majority. Range: 1 to 9. */
      commit_quorum?: number | null;
      /** Promises needed to become leader. The two quorums must add up to more than the number of replicas. The default is the smallest such size. Range: 1 to 9. */
      election_quorum?: number | null;
      /** Maximum random time added to each election timeout, so that candidates rarely compete. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string;
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string;
      mode: "multi-paxos";
      /** Read mode: which replicas serve reads. Default: `"leader"`. */
      reads?: "leader" | "causal";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
    };
    /** The service time of a write, excluding fsync. Default: `"1ms"`. */
    write?: string;
    /** Zones, written `region/zone` and assigned to the processes round-robin. A failover monitor spans the replicas' zones and fails only with a majority of them, unless an extra entry gives it a zone of its own. */
    zones?: string[];
  } | {
    /** The number of active shards, counted from the start of `shards`. The default is one per key range, or else all of them. Range: 1 to 50. */
    active?: number | null;
    /** Migration bandwidth in bytes per second. Keys are transferred one at a time. Unlimited if unset. Range: 1KB to 1000GB. */
    bandwidth?: string | null;
    /** Split points for range partitioning: the first key of every active shard except the first shard. If empty, the ranges are equal. */
    borders?: number[];
    /** Bounded loads: the maximum number of keys per shard on the ring, as a multiple of the mean. Unbounded if unset. Range: 1 to 100. */
    bound?: number | null;
    /** Partitioning strategy: how keys are assigned to shards. Default: `"ring"`. */
    by?: "modulo" | "ring" | "range" | "region";
    /** The offset from the first key of a cross-shard transaction to its second key, wrapping around. The default is half of `keys`. Range: 1 to 99999. */
    distance?: number | null;
    /** Scatter-gather: request types, such as searches, that query every shard that owns keys. */
    everywhere?: string[];
    /** The time that the router's disk takes to log a migration or a commit. Default: `"1ms"`. */
    fsync?: string;
    /** The size of one key's data. With `bandwidth`, it determines how long a key's requests wait during its migration. Range: 1B to 10GB. Default: `"1MB"`. */
    key_size?: string;
    /** The number of keys, numbered from 0. A request for any other key fails as not found. Range: 1 to 100000. Default: `1000`. */
    keys?: number;
    kind: "router";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Range scans: request types that read adjacent keys. They query one shard with range partitioning, and every shard otherwise. */
    neighbours?: string[];
    /** Migration rate: keys that start to migrate per second. `bandwidth` can limit it further. Range: 0.1/s to 100000/s. Default: `"100/s"`. */
    pace?: string;
    /** Cross-shard transactions: request types that read or write two keys atomically. The router locks both keys until the shards respond, so give its calls timeouts. Shards must support compare-and-set and have no other callers. */
    pairs?: string[];
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Virtual nodes per shard on the hash ring. More virtual nodes spread keys more evenly. Range: 1 to 1000. Default: `100`. */
    points?: number;
    /** The monthly price. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** The stores that act as shards, in order. */
    shards: string[];
    /** The router's zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Maximum number of entries. The least recently used (LRU) entry is evicted first. Range: 1 to 1000000. Default: `10000`. */
    capacity?: number;
    /** Request coalescing (single flight): one request loads a missing value, and the other requests wait for its result. Default: `false`. */
    coalesce?: boolean;
    /** Threads: the maximum number of requests in service at once. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** Flush delay: how long a write-behind cache holds a write before it sends it to the store. Range: 100us to 3600s. Default: `"1s"`. */
    delay?: string;
    /** Early refresh (the beta of XFetch): reloads a popular value before it expires. 0 is off, 1 is typical. Range: 0 to 100. Default: `0.0`. */
    eagerness?: number;
    /** TTL jitter: shortens each TTL by a random amount up to this percentage, so that entries expire at different times. Range: 0% to 100%. Default: `"0%"`. */
    jitter?: string;
    kind: "cache";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** How long coalesced requests wait before another request takes over the load. Range: 100us to 3600s. Default: `"1s"`. */
    lease?: string;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Queue capacity: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** The backing store, which the cache reads and writes itself (read-through). If omitted, the cache is cache-aside: callers load missing values with the `cached` step. */
    store?: string | null;
    /** Time to live (TTL) of an entry. Entries never expire if it is `null`. Range: 100us to 86400s. Default: `"60s"`. */
    ttl?: string | null;
    /** Service time per request. Default: `"200us"`. */
    work?: string;
    /** Write policy for the backing store. Default: `"through"`. */
    write?: "through" | "behind" | "around";
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Threads: the maximum number of publish requests served concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** Duration of an fsync. Writes that arrive during one fsync share the next (group commit). Default: `"1ms"`. */
    fsync?: string;
    /** Idempotent producer: the broker detects a retried publish request and stores the event once. This disables log cleanup. Default: `false`. */
    idempotent?: boolean;
    /** Where the broker stores unconsumed events. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    kind: "broker";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Maximum number of queued publish requests; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Replicates the log from a leader to followers. If omitted, the broker is a single instance. */
    replicated?: {
      /** Producer acks: the replicas that must store an event before the broker acknowledges it. Default: `"all"`. */
      acknowledge?: "none" | "leader" | "all";
      /** Interval of the controller's probes and of an idle leader's heartbeats. Range: 1ms to 60s. Default: `"500ms"`. */
      heartbeat?: string;
      /** Maximum replica lag: a follower that is behind for longer leaves the ISR. The leader checks twice per period. Range: 10ms to 3600s. Default: `"30s"`. */
      lag?: string;
      /** Min in-sync replicas: with `acknowledge: all`, the broker rejects events while fewer replicas are in sync. Range: 1 to 7. Default: `2`. */
      minimum?: number;
      /** Replication factor, including the leader. A separate controller elects the leader. Range: 2 to 7. Default: `3`. */
      replicas?: number;
      /** Failover timeout: the controller replaces a leader that has not responded for this long. Range: 2ms to 3600s. Default: `"6s"`. */
      timeout?: string;
      /** Unclean leader election: an out-of-sync replica may become leader if no in-sync replica is available. Events that it lacks are lost. Default: `false`. */
      unclean?: boolean;
      /** Zones, as `region/zone`, assigned to the replicas round-robin; the default is the broker's zone. One extra entry places the controller. Otherwise the controller spans the replicas' zones and fails only with a majority of them. */
      zones?: string[];
    } | null;
    /** The topics, by name. Topic names are unique across brokers. */
    topics: Record<string, {
      /** Delivery guarantee: whether an event is acknowledged before or after it is processed. Default: `"after"`. */
      acknowledge?: "before" | "after";
      /** Maximum deliveries of an event before it moves to the dead-letter queue; unlimited if omitted. Range: 1 to 10000. */
      deliveries?: number | null;
      /** Delivery order: a partitioned log or an unordered queue. Default: `"log"`. */
      delivery?: "log" | "queue";
      /** Consumer group: each partition is assigned to one instance of the subscriber, which needs `registers` with this broker to send heartbeats. If omitted, any instance may receive any event. */
      group?: {
        /** Rebalance protocol: which partitions pause during a rebalance. Default: `"all"`. */
        rebalance?: "all" | "moved";
        /** Fetch mode: long polling or short polling. Default: `"at once"`. */
        sends?: "at once" | "when asked";
        /** Session timeout: the time after a consumer's last heartbeat until its partitions are reassigned. Range: 1ms to 86400s. Default: `"10s"`. */
        session?: string;
      } | null;
      /** Partitions of a log, or the maximum number of in-flight messages per subscriber of a queue. Range: 1 to 10000. Default: `8`. */
      parallel?: number;
      /** Redelivery delay for an unacknowledged event. Range: 100us to 3600s. Default: `"1s"`. */
      pause?: string;
      /** Retention period. Older events are deleted even if they were not consumed; unlimited if omitted. Range: 1ms to 31536000s. */
      retention?: string | null;
      /** The subscribing services. Each subscriber receives every event, independently of the others. */
      to: string[];
    }>;
    /** Service time to accept an event. Default: `"100us"`. */
    work?: string;
    /** Zone of the host, as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Threads: the maximum number of requests served concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** Duration of an fsync. Writes that arrive during one fsync share the next (group commit). Default: `"1ms"`. */
    fsync?: string;
    kind: "table";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Transactional outbox: writes an event in the same transaction as each row. If omitted, the table publishes no events. */
    outbox?: {
      /** Change data capture (CDC): the relay tails the database's write-ahead log. If omitted, the relay polls the outbox table. */
      capture?: {
        /** Checkpoint interval, in events. After a crash, the events since the last checkpoint are published again. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Polling interval of the relay, and its delay before a retry. Range: 100us to 3600s. Default: `"100ms"`. */
      poll?: string;
      /** The topic to publish to. */
      publish: string;
      /** The broker that hosts the topic. */
      to: string;
    } | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Maximum queue length; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Service time of a read. Default: `"1ms"`. */
    read?: string;
    /** Service time of a write, excluding the fsync. Default: `"1ms"`. */
    write?: string;
    /** Zone of the host, as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Number of threads. Range: 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** With `takes` and the rule `state`: a topic whose event must also arrive before the reservation is made. */
    confirms?: string | null;
    /** Time to flush changes to disk. Changes that arrive during a flush share the next one (group commit). Default: `"1ms"`. */
    fsync?: string;
    kind: "ledger";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Maximum number of queued events. The default is unbounded. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and drop policy. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Percentage of orders that are rejected, for example as out of stock. Range: 0% to 100%. Default: `"0%"`. */
    refuse?: string;
    /** With `takes`: the topics whose events release the reservation. */
    returns?: string[];
    /** How late, early and duplicate events are handled. Default: `"trust"`. */
    rule?: "trust" | "deduplicate" | "sequence" | "state" | "replay";
    /** States of an order. The first is the initial state. */
    states?: string[];
    /** Shorthand for `states` and `transitions`: the topic whose events make a reservation. */
    takes?: string | null;
    /** Events that the ledger publishes about its changes. The default is none. */
    tells?: {
      /** Polling and retry interval of the outbox relay. Range: 100us to 3600s. Default: `"10ms"`. */
      poll?: string;
      /** Topic for rejections. By default they are not published. */
      refused?: string | null;
      /** Topic for releases. By default they are not published. */
      returned?: string | null;
      /** Topic for reservations. By default they are not published. */
      taken?: string | null;
      /** Broker that hosts the topics. */
      to: string;
    } | null;
    /** State transitions that events trigger. */
    transitions?: {
      /** Side effect of the transition. Default: `"nothing"`. */
      does?: "nothing" | "take" | "return";
      /** Guard: the states in which the transition is allowed. */
      from: string[];
      /** The next state, even if the reservation is rejected. */
      into: string;
      /** Topic of the event. */
      on: string;
    }[];
    /** Processing time per event. Default: `"5ms"`. */
    work?: string;
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Threads: the maximum number of requests in service at once. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "limiter";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** The rate limiting algorithm: a bucket or a window. */
    limit?: {
      /** Bucket size: the largest burst after an idle period. Range: 1 to 1000000. Default: `10`. */
      burst?: number;
      by: "token-bucket";
      /** Refill rate, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
      /** Maximum wait for a token. A request that would wait longer is rejected immediately. Range: 0s to 3600s. Default: `"0s"`. */
      wait?: string;
    } | {
      by: "leaky-bucket";
      /** Maximum number of waiting requests. Further requests are rejected. Range: 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Drain rate, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
    } | {
      by: "fixed-window";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-log";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-window";
      /** Maximum number of requests per window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "aimd";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: a slower call counts as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "gradient";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: a slower call counts as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "throttle";
      /** Number of requests allowed per accepted request before throttling starts. Range: 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time window over which requests and responses are counted. Range: 100ms to 3600s. Default: `"120s"`. */
      window?: string;
    };
    /** Applies the limit to each key separately, for example per customer. Default: `false`. */
    per_key?: boolean;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Queue capacity: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Service time per request. Default: `"200us"`. */
    work?: string;
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Amount of each debit or credit, in dollars. Range: 1 to 1000000. Default: `100`. */
    amount?: number;
    /** Runs all steps of a saga, and their compensations, in parallel instead of in sequence. Default: `false`. */
    at_once?: boolean;
    /** Attempts per step before the transaction is compensated or aborted. Range: 1 to 100. Default: `5`. */
    attempts?: number;
    /** Attempts per compensation before the saga is abandoned. The default is unlimited. Range: 1 to 1000. */
    compensations?: number | null;
    /** Number of threads. A request holds its thread until its transaction ends. Range: 1 to 100000. Default: `256`. */
    concurrency?: number;
    /** Replicas of a 2PC coordinator. They share a Raft log, so a new leader knows every decision. Range: 1 to 7. Default: `1`. */
    copies?: number;
    /** Time to flush the transaction log to disk. Default: `"1ms"`. */
    fsync?: string;
    kind: "orchestrator";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Saga deadline: the time after which an unfinished saga is compensated. The default is no deadline. Range: 1ms to 86400s. */
    limit?: string | null;
    /** Maximum timeout of an attempt. Range: 1ms to 3600s. Default: `"30s"`. */
    longest?: string;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Protocol that makes the steps atomic. Default: `"saga"`. */
    protocol?: "saga" | "two-phase" | "three-phase" | "cooperative";
    /** Maximum number of queued requests. The default is unbounded. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and drop policy. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Participants that share the accounts by modulo hashing (2PC only). A step that names a shard goes to the shard of its account: the request's key for the first step, and a random account for the others. */
    shards?: string[];
    /** Steps in order: `{"debit": node}` withdraws the amount, `{"credit": node}` deposits it, and `{"action": node}` moves no money. */
    steps: ({
      debit: string;
    } | {
      credit: string;
    } | {
      action: string;
    })[];
    /** Timeout of the first attempt. It doubles with each retry, plus up to 50 % jitter. Range: 1ms to 3600s. Default: `"1s"`. */
    timeout?: string;
    /** Processing time before a transaction starts. Default: `"1ms"`. */
    work?: string;
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Number of accounts. A request uses its key modulo this number. Range: 1 to 100000. Default: `100`. */
    accounts?: number;
    /** Initial balance of each account, in dollars. A debit that would overdraw the account is rejected. Range: 0 to 1000000000. Default: `1000000`. */
    balance?: number;
    /** Service that receives a write before the participant votes. If the call fails, the participant votes no. An abort does not undo the call. Not supported for sagas. */
    call?: string | null;
    /** Time to flush the log to disk, unless `store` is set. Default: `"1ms"`. */
    fsync?: string;
    kind: "participant";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Percentage of steps that are rejected regardless of the balance. Range: 0% to 100%. Default: `"0%"`. */
    refuse?: string;
    /** Store that holds the participant's log instead of its local disk. Votes and commits wait for the store, and recovery reads from it. Failed calls are retried after the coordinator's timeout; without a call timeout, a call to a failed host waits forever. Not supported for sagas. */
    store?: string | null;
    /** Processing time per command, before the disk write. Default: `"1ms"`. */
    work?: string;
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Invariants that every row must satisfy at the end of the run, for operations that span several transactions. Rows with an unfinished request are skipped. */
    at_rest?: string[];
    /** Threads: the maximum number of concurrent transactions, including those waiting for a lock. Range: 1 to 100000. Default: `100`. */
    concurrency?: number;
    /** Connection limit and per-connection cost. If omitted, connections are unlimited and free. */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). Further connections are refused. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** Processing time to open one connection. It occupies a thread. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** Fencing tokens: aborts a transaction whose lock has since been granted to another holder. Default: `false`. */
    fencing?: boolean;
    /** Duration of an fsync. Writes that arrive during one fsync share the next (group commit). Default: `"1ms"`. */
    fsync?: string;
    /** Transaction isolation level. Default: `"serializable"`. */
    isolation?: "read-committed" | "snapshot" | "serializable" | "serializable-snapshot";
    kind: "database";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Maximum queue length; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Number of rows. A request's key modulo this number selects its row. Range: 1 to 100000. Default: `1`. */
    rows?: number;
    /** Invariants that every row must satisfy after each commit, such as `a + b >= 0`. They are checked but not enforced. */
    rules?: string[];
    /** Service time of a statement. Default: `"200us"`. */
    statement?: string;
    /** The available transactions, by name, each as a list of statements. */
    transactions: Record<string, ({
      read: string[];
    } | {
      require: string;
    } | {
      write: Record<string, string>;
    } | {
      /** Time spent with the transaction open, such as application think time. */
      work: string;
    })[]>;
    /** The columns, each with its initial integer value. */
    values: Record<string, number>;
    /** Zone of the host, as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Number of threads. A request that waits for a lock does not hold one. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "locks";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Lease duration, by the lock service's clock. An unreleased lock then expires, even if its holder is still running. Range: 1ms to 3600s. Default: `"5s"`. */
    lease?: string;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Maximum number of queued requests. The default is unbounded. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and drop policy. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Processing time per request. Default: `"200us"`. */
    work?: string;
    /** Availability zone, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Injected bug: the percentage of events that are applied twice to the balance. The stored events remain correct. Range: 0% to 100%. Default: `"0%"`. */
    bug?: string;
    /** Threads: the maximum number of requests served concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** Duration of an fsync. Writes that arrive during one fsync share the next (group commit). Default: `"1ms"`. */
    fsync?: string;
    kind: "event-store";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Maximum queue length; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Service time of a read. Default: `"1ms"`. */
    read?: string;
    /** Time to replay one event after a restart. The store serves no requests until the replay ends. Range: 0s to 1s. Default: `"100us"`. */
    replay?: string;
    /** Time to write one entity to a snapshot, or to load it after a restart. Appends wait while a snapshot is written. Range: 0s to 1s. Default: `"20us"`. */
    save?: string;
    /** Snapshot interval, in events. A snapshot holds the state of all entities. If omitted, no snapshots are written. Range: 1 to 1000000. */
    snapshots?: number | null;
    /** Which snapshots the event store may load after a restart. Default: `"same-code"`. */
    trusts?: "same-code" | "any";
    /** Service time of a write, excluding the fsync. Default: `"1ms"`. */
    write?: string;
    /** Zone of the host, as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Time to apply one event. An instance applies events sequentially, without using a request thread. Default: `"100us"`. */
    apply?: string;
    /** Maximum number of events fetched per poll. Range: 1 to 100000. Default: `100`. */
    batch?: number;
    /** Time at which the projection saves a checkpoint of its state and offset, at its next poll. A rebuild after a flush or crash replays only later events. If omitted, a rebuild replays the whole log. Range: 0s to 86400s. */
    checkpoint?: string | null;
    /** Threads: the maximum number of concurrent requests per instance. Range: 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** The event store to read from. */
    follows: string;
    /** Where the projection stores its state. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    kind: "projection";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Polling interval once the projection has caught up. Range: 100us to 3600s. Default: `"100ms"`. */
    poll?: string;
    /** Monthly price per instance. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Maximum queue length per instance; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Service time of a read. Default: `"1ms"`. */
    read?: string;
    /** Number of instances. Each instance reads the log independently. Range: 1 to 1000. Default: `1`. */
    replicas?: number;
    /** Timeout of a poll, after which the poll is repeated. Range: 100us to 3600s. Default: `"1s"`. */
    timeout?: string;
    /** Zones, as `region/zone`, assigned to the instances round-robin. */
    zones?: string[];
  } | {
    /** Threads: the maximum number of concurrent requests per instance. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** The failure detector. */
    detector?: {
      by: "timeout";
      /** Time without a heartbeat after which a member is suspected. Range: 1ms to 3600s. Default: `"3s"`. */
      timeout?: string;
    } | {
      by: "phi";
      /** Minimum standard deviation assumed for heartbeat intervals. Range: 0s to 3600s. Default: `"100ms"`. */
      least_deviation?: string;
      /** Suspicion threshold. Phi 1 corresponds to a probability of 1 in 10, phi 3 to 1 in 1,000, and phi 8 to 1 in 100 million. Range: 0.1 to 100. Default: `8.0`. */
      phi?: number;
      /** Number of heartbeat intervals in the sliding window. Range: 2 to 10000. Default: `100`. */
      window?: number;
    } | {
      by: "probe";
      /** Failure threshold: consecutive failed probes after which a member is suspected. Range: 1 to 1000. Default: `3`. */
      failures?: number;
      /** Success threshold: consecutive successful probes that clear the suspicion. Range: 1 to 1000. Default: `1`. */
      successes?: number;
      /** Probe timeout; at most the interval. Range: 1ms to 3600s. Default: `"500ms"`. */
      timeout?: string;
    } | {
      by: "swim";
      /** Number of members asked to send an indirect ping. Range: 0 to 100. Default: `3`. */
      helpers?: number;
      /** Pings members round-robin, reshuffling the order for each round. Otherwise each target is chosen at random. Default: `true`. */
      in_turn?: boolean;
      /** Timeout of a direct ping, after which indirect pings are requested; less than the interval. Range: 1ms to 3600s. Default: `"300ms"`. */
      timeout?: string;
    };
    /** Suspicion timeout: how long a member is suspected before it is declared failed. A message from the member clears the suspicion. Range: 0s to 3600s. Default: `"0s"`. */
    grace?: string;
    /** Interval between heartbeats or probes. Range: 1ms to 3600s. Default: `"1s"`. */
    interval?: string;
    kind: "cluster";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Maximum queue length per instance; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Number of members. Range: 2 to 100. Default: `5`. */
    replicas?: number;
    /** Aligns the intervals of all members with their start. Otherwise each member starts at a random offset. Default: `false`. */
    together?: boolean;
    /** Service time of a request. Default: `"1ms"`. */
    work?: string;
    /** Zones, as `region/zone`, assigned to the instances round-robin. */
    zones?: string[];
  } | {
    /** Threads: the maximum number of requests served concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "registry";
    /** The label in the architecture diagram. Defaults to the node's name. */
    label?: string | null;
    /** Position of the node in the architecture diagram. Automatic if omitted. */
    place?: {
      /** Column, from the left. Range: 0 to 100. */
      x: number;
      /** Row, from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Maximum queue length; unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Queue discipline and load shedding. */
    queueing?: {
      /** Load shedding with `CoDel`: rejects requests while queueing delay stays too high. Off if omitted. */
      codel?: {
        /** How long the delay may exceed the target before requests are rejected. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Target queueing delay. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time to live (TTL): how long an instance stays registered after its last heartbeat. Range: 1ms to 86400s. Default: `"10s"`. */
    ttl?: string;
    /** Service time of a request. Default: `"200us"`. */
    work?: string;
    /** Zone of the host, as `region/zone`. Default: `"home/a"`. */
    zone?: string;
  }>;
  /** SLOs (service level objectives) that the run must meet. */
  objectives?: {
    /** The SLO, such as `availability >= 99.9%` or `p99 <= 250ms`, or the name of a verdict. */
    want: string;
  }[];
  /** Request types that clients can send and services can handle separately, by name. */
  requests?: Record<string, {
    /** Whether the request reads or writes. Default: `"read"`. */
    does?: "read" | "write";
    /** Number of distinct keys. Range: 1 to 1000000. Default: `1000`. */
    keys?: number;
    /** Priority in a priority queue. Higher values are served first. Range: 0 to 9. Default: `0`. */
    priority?: number;
    /** Relative weight of this type among a client's requests. Range: 0 to 1000000. Default: `1.0`. */
    share?: number;
    /** Key skew as a Zipf exponent: 0 is uniform, and 1 is typical of web traffic. Range: 0 to 5. Default: `0.0`. */
    skew?: number;
    /** Cost of one stale read, such as a refund to a customer who was charged an old price. Range: $0 to $1000000. Default: `"$0"`. */
    stale_cost?: string;
  }>;
  /** The explanation that the page shows with the lab. */
  story?: {
    /** The lab's introduction: the pattern, what goes wrong and what to look at. Default: `""`. */
    claim?: string;
    /** Notable events, marked on the timeline. */
    cues?: {
      /** Time of the event. Range: 0s to 86400s. */
      at: string;
      /** Duration of the event. Playback slows down so that it takes a few seconds. Range: 0s to 86400s. */
      lasts?: string | null;
      /** A short description of the event. */
      says: string;
    }[];
    /** Names of the one to three controls that an embed shows. */
    embed_controls?: string[];
    /** The figure that is shown first, such as `consensus` or `queue:app`; `diagram` is the architecture diagram. Default: `"diagram"`. */
    figure?: string;
    /** Search terms: synonyms, abbreviations and product names. */
    keywords?: string[];
    /** Aspects of real systems that the lab does not model. */
    not_modelled?: string[];
    /** The instant that is shown first. The default is half a second after the first cue. Range: 0s to 86400s. */
    opens_at?: string | null;
    /** The source that the lab is based on. Default: `""`. */
    source?: string;
    /** A comparison table from the lab's source, shown beside measured values. */
    table?: {
      /** The properties to compare. */
      columns: {
        /** Id of the metric that measures the property. */
        metric: string;
        /** The column title, as in the source. */
        name: string;
      }[];
      /** The designs to compare. */
      rows: {
        /** The measured value for each column, with the default seed. */
        measured: string[];
        /** The design's name in the source. */
        name: string;
        /** The source's statement for each column. */
        says: string[];
        /** The settings that select this design, by control name or path. */
        set?: Record<string, unknown>;
      }[];
    } | null;
    /** Ids of the metrics to show as tiles, the most important first. An embed shows the first three. */
    tiles?: string[];
    /** Things to try, in order. */
    tries?: (string | {
      /** The answer to its question, revealed after trying. Default: `""`. */
      answer?: string;
      /** The time to move the cursor to. Opening a verdict's evidence overrides it. Range: 0s to 86400s. */
      at?: string | null;
      /** The figure to switch to; the default keeps the current one. */
      figure?: string | null;
      /** What to try and what to look at. */
      says: string;
      /** Settings to apply, by control name or path. */
      set?: Record<string, unknown>;
      /** Parts of the page to open or highlight. Each listed metric must change, and each verdict must change or have evidence. */
      shows?: ({
        metric: string;
      } | {
        verdict: string;
      } | {
        tab: "charts" | "latencies" | "operations" | "space-time" | "log";
      } | {
        select: string;
      })[];
    })[];
    /** What to watch during playback. Default: `""`. */
    watch?: string;
  };
  /** Title of the scenario. Default: `"Untitled"`. */
  title?: string;
  /** Version of the scenario format. Range: 1 to 1. */
  v: number;
  /** Warm-up period: requests that arrive in this first part of the run are not measured. Range: 0s to 86400s. Default: `"0s"`. */
  warm_up?: string;
  /** The workload of each client, by client name. */
  workload: Record<string, {
    /** The arrival process: evenly spaced or Poisson. Default: `"poisson"`. */
    arrivals?: "constant" | "poisson";
    loop: "open";
    /** The read/write mix and the key distribution. */
    mix?: {
      /** The first key of this client's key range, for all request types. Use it to give clients separate ranges. Range: 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of distinct keys. Range: 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Percentage of requests that are reads. The rest are writes. Range: 0% to 100%. Default: `"80%"`. */
      reads?: string;
      /** The request types that the client sends, in proportion to their weights. If empty, it sends plain reads and writes. */
      requests?: string[];
      /** Key skew as a Zipf exponent: 0 is uniform, and 1 is typical of web traffic. Range: 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** Changes the request rate linearly to a new value. */
    ramp?: {
      /** Start of the ramp. Range: 0s to 86400s. Default: `"0s"`. */
      at?: string;
      /** Duration of the ramp. Range: 1ms to 86400s. Default: `"10s"`. */
      over?: string;
      /** Request rate at the end of the ramp and afterwards. Range: 0.001/s to 1000000/s. Default: `"300/s"`. */
      to?: string;
    } | null;
    /** Request rate. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
    rate?: string;
    /** A traffic spike: a different request rate for a limited time. */
    spike?: {
      /** Start of the spike. Range: 0s to 86400s. Default: `"10s"`. */
      at?: string;
      /** Duration of the spike. Range: 1ms to 86400s. Default: `"5s"`. */
      lasts?: string;
      /** Rate during the spike. Range: 0.001/s to 1000000/s. Default: `"500/s"`. */
      rate?: string;
    } | null;
    /** The node that receives the requests. */
    to: string;
    /** Number of returning users; each request comes from a random one. If omitted, each request comes from a new user with no session history. Range: 1 to 100000. */
    users?: number | null;
  } | {
    /** A sequence of operations that each user repeats. If empty, operations are drawn from `mix`. */
    journey?: ("read" | "write")[];
    loop: "closed";
    /** The read/write mix and the key distribution. */
    mix?: {
      /** The first key of this client's key range, for all request types. Use it to give clients separate ranges. Range: 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of distinct keys. Range: 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Percentage of requests that are reads. The rest are writes. Range: 0% to 100%. Default: `"80%"`. */
      reads?: string;
      /** The request types that the client sends, in proportion to their weights. If empty, it sends plain reads and writes. */
      requests?: string[];
      /** Key skew as a Zipf exponent: 0 is uniform, and 1 is typical of web traffic. Range: 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** Number of requests that each user sends. Unlimited if omitted. Range: 1 to 1000000000. */
    requests?: number | null;
    /** Think time: the pause between a response and the user's next request. Default: `"100ms"`. */
    think?: string;
    /** The node that receives the requests. */
    to: string;
    /** Read-your-writes tokens: each read carries the user's last acknowledged write, and a projection waits until it has applied that write. Other nodes ignore the token. Default: `false`. */
    tokens?: boolean;
    /** Number of concurrent users. Range: 1 to 100000. Default: `10`. */
    users?: number;
  }>;
};

/** One step of a handler. */
export type Step = {
  work: string;
} | {
  call: string;
} | {
  parallel: string[];
} | {
  async: string[];
} | {
  read: string;
} | {
  compare_and_set: string;
} | {
  fail: Record<string, string>;
} | {
  /** The steps that run if a tried step fails. If empty, the failure is ignored. */
  else?: Step[];
  /** The steps to try. */
  try: Step[];
} | {
  /** The cache to use. */
  cached: string;
  /** The steps that run on a cache miss or a write. The result of a read is stored in the cache. */
  load: Step[];
  /** What a write does to the cached value. Default: `"invalidate"`. */
  on_write?: "invalidate" | "event" | "update" | "nothing";
} | {
  /** Number of parallel calls. Range: 1 to 1000. Default: `10`. */
  calls?: number;
  /** The node to call. */
  fan_out: string;
  /** Number of responses required to continue; all of them if omitted or larger than `calls`. A partial result counts as a fallback. Range: 0 to 1000. */
  need?: number | null;
  /** How long to wait for all responses before `need` of them suffice. If omitted, the handler continues as soon as it has enough. Range: 10us to 3600s. */
  within?: string | null;
} | {
  /** The steps to run. The lock is released afterwards, even if they fail, but not after a crash or an expired deadline. */
  do: Step[];
  /** The lock service. */
  locked: string;
} | {
  /** The database that runs the transaction. */
  at: string;
  /** Name of the transaction, as the database declares it. */
  transaction: string;
} | {
  /** Waits for the broker's acknowledgement, and fails the handler without it. Default: `true`. */
  confirmed?: boolean;
  /** The topic to publish to. */
  publish: string;
  /** The broker that hosts the topic. */
  to: string;
  /** Publishes atomically with the acknowledgement of the consumed event, as a Kafka transaction does. The consumed event must come from the same broker. Default: `false`. */
  transactional?: boolean;
};
