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
 * YAML text must be awaited, because its parser loads on first use.
 *
 * @param scenario a scenario as an object or as JSON or YAML text, the name of a lab (`"start"`), or a link (`"?lab=start&rate=300/s"`)
 * @returns a promise that rejects with a {@link ScenarioError}, and has no fields, if the scenario or an option is invalid
 */
export function run(scenario: ScenarioInput | string, options?: Options): Promise<Summary> & Summary;

/**
 * Runs a scenario, and finds the trigger, the cause and a tested fix of each failed SLO. If no SLO fails, the result has the cause of
 * the worst symptom, or is empty. It equals the `diagnosis` of `netsplit run --json`.
 *
 * The arguments and errors are those of {@link run}. The analysis tools load on first use, and the reruns block the calling thread.
 */
export function diagnose(scenario: ScenarioInput | string, options?: Options): Promise<Diagnosis[]>;

/** Why one result is bad, and what fixes it. An unknown part is `null`. */
export interface Diagnosis {
  /** The failed SLO as written; `null` for the worst symptom of a run that fails no SLO. */
  slo: string | null;
  /** The paths of the faults and load changes without which the SLO is clearly better. */
  triggers: string[];
  /** The triggers, in sentences. */
  trigger: string | null;
  /** The measured cause, from its root to the user. */
  cause: string | null;
  /** A change that passes on three seeds. `set` has its settings as `PATH=VALUE`, and `cost` the added machines and what gets clearly worse. */
  fix: { text: string; cost: string | null; set: string[] } | null;
  /** If the search found no fix: the sentences that say so, with what helps most or why nothing does. */
  no_fix?: string | null;
  /** The change that helps most, although the SLO still fails. */
  mitigation?: { text: string; cost: string | null; set: string[] } | null;
  /** True if the budget ended the search while a part was unknown. */
  stopped_early: boolean;
}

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
  /** The scenario, with the link's settings applied and its aliases and shorthands replaced. */
  scenario: RefinedScenario<RequiredTexts, CanonicalScenario>;
  /** The seed. */
  seed: number;
  /** The time that the link opens at, in seconds. */
  at: number | null;
  /** The link's view parameters, as written: `{ embed: "1" }`. */
  view: Record<string, string>;
  /** Present if the link was made with an older engine, so that its run may differ. */
  notices?: string[];
}

/** A scenario as {@link run} accepts it: with aliases, and with shorthands such as `rate: 400` and `slos: ["p99 < 200ms"]`. */
export type ScenarioInput = ScenarioFields<unknown>;

// The tuple keeps TypeScript from renaming the type, which would hide its type arguments.
/** A scenario: a system with its workload, faults and SLOs. Values have their long form; for shorthands, use {@link ScenarioInput}. */
export type Scenario = [RefinedScenario<any, any>][0];

/** One step of a handler in a {@link ScenarioInput}. */
export type StepInput = StepFields<unknown>;

/** One step of a handler. */
export type Step = StepFields<never>;

/**
 * A scenario whose fields also fit `Texts` and `Values`. `any` adds no constraint.
 *
 * TypeScript compares two instances by their type arguments, so a {@link Scenario} can replace a parsed scenario in a variable.
 * `Texts` comes first because `map` and similar methods take the first array type of an intersection.
 */
export type RefinedScenario<in out Texts, in out Values> = {
  [Key in keyof LongForm]: Constraint<Texts, Key> & LongForm[Key] & Constraint<Values, Key>;
};

/** The texts that a parsed scenario always has under `says`, whichever spelling its source used. */
export type RequiredTexts = {
  claims?: WithText<LongForm["claims"], string>;
  story?: {
    cues?: WithText<Story["cues"], string>;
    tries?: WithText<Story["tries"], string>;
    table?: { rows: WithText<NonNullable<Story["table"]>["rows"], string[]> } | null;
  };
};

type LongForm = ScenarioFields<never>;
type Story = NonNullable<LongForm["story"]>;
type Constraint<Fields, Key> = unknown extends Fields ? unknown : Key extends keyof Fields ? Fields[Key] : unknown;
type WithText<List, Text> = List extends (infer Item)[] ? (Item extends string ? Item : Item & { says: Text })[] : never;

/** `Value` if `Short` is `unknown`, and nothing if it is `never`. */
type Shorthand<Short, Value> = Short & Value;

/** An option. As a shorthand, it may have capitals, and spaces or underscores for its hyphens. */
type Spellings<Short, Word extends string> = Word | Shorthand<Short, Cased<Word | Separated<Word, " "> | Separated<Word, "_">>>;
type Cased<Word extends string> = Word | Capitalize<Word> | Uppercase<Word>;
type Separated<Word, By extends string> = Word extends `${infer First}-${infer Rest}` ? `${First}${By}${Separated<Rest, By>}` : Word & string;

// Keeps the types without `export` private.
export {};

/** The error for invalid input. Its message has one line per issue. */
export interface ScenarioError extends Error {
  name: "ScenarioError";
  /** Every validation error, with its path and message. */
  issues: Issue[];
}

// Made from the core from here on.

/** The results of a simulation run: metrics, charts, correctness checks and SLO outcomes. */
export interface Summary {
  /** Version of the simulation engine that produced the run. */
  engine: string;
  /** Structure of the simulated system: its nodes, processes and the connections between them. */
  topology: Topology;
  /** Length of the run in seconds. */
  duration: number;
  /** Start and end of the measurement window, in seconds. A request is measured if its scheduled arrival time is in the window. */
  window: [number, number];
  /** Metrics of the whole run. */
  metrics: Metric[];
  /** Metrics of each node. */
  nodes: NodeSummary[];
  /** Metrics of each route (caller-to-callee edge). */
  routes: RouteSummary[];
  /** Time-series charts of the metrics. */
  charts: Chart[];
  /** Plots whose x-axis is not simulation time. */
  curves: Curve[];
  /** Timelines of component states, such as when each replica was leader. */
  state_timelines: StateTimeline[];
  /** Histogram of latencies of all requests in the window, successful or not. */
  latencies: Histogram;
  /** Results of the correctness checks, such as linearizability. */
  verdicts: Verdict[];
  /** Results of the scenario's objectives (SLOs). */
  objectives: ObjectiveResult[];
  /** Time span of each fault, in the order of the scenario. */
  faults: FaultSpan[];
  /** The warnings on SLOs and the notices on the whole run, each with its code. */
  caveats: Caveat[];
  /** The text of the `caveats` other than a truncation, such as a notice that the target of a fault no longer exists. */
  notices: string[];
  /** Why the run stopped early, if it reached a resource limit; `null` for a complete run. */
  truncated: string | null;
  /** Number of simulated events. */
  events: number;
  /** Hash of the run's recorded events, identical on every platform; `null` unless it was requested. */
  digest: string | null;
}

/** A validation error and its location. */
export interface Issue {
  /** Dotted path of the value; empty for the whole document. */
  path: string;
  /** The error message: what was expected and what was found. */
  problem: string;
}

/** The static structure of a simulated system: its nodes, their processes and the connections between them. */
export interface Topology {
  /** The nodes (components such as services and stores), sorted by name. */
  nodes: NodeShape[];
  /** All processes, grouped by node. */
  processes: ProcessShape[];
  /** The routes: caller-to-callee edges between nodes. */
  routes: RouteShape[];
  /** Links between processes, one for each direction. */
  links: LinkShape[];
}

/** One metric of a run. */
export interface Metric {
  /** Identifier used in SLOs and on the command line, such as `availability` or `p99`. */
  id: string;
  /** Name as displayed. */
  name: string;
  /** The measured value, in `unit`; `null` if there was nothing to measure. */
  value: number | null;
  /** True if the end of the run cut off the measurement, so that the true value is at least `value`. */
  is_lower_bound: boolean;
  /** Unit of the value. */
  unit: Unit;
  /** The decimals to add to the usual ones, so that the printed value is on the right side of every SLO's bound. */
  extra_decimals: number;
  /** Help text that defines how the metric is computed. */
  definition: string;
  /** Direction in which the value improves. */
  better: Better;
  /** A remark on what the value includes or omits, such as failed requests. */
  note: string | null;
  /** The `(chart ID, line name)` of this metric's time series, if it has one. */
  line: [string, string] | null;
}

/** Metrics of a node, over the measured window. */
export interface NodeSummary {
  /** Name of the node. */
  node: string;
  /** Mean fraction of the node's workers that were busy, from 0 to 1; `null` without a concurrency limit. */
  utilisation: number | null;
  /** Mean number of queued requests, summed over the node's processes. */
  queue_mean: number;
  /** Peak number of requests queued at the same time across the node's processes. */
  queue_max: number;
  /** Requests that left the node per second. */
  throughput: number;
  /** Mean residence time of the requests that entered the node, in seconds.  A request still in the node at the end of the run counts only if it has already stayed longer than the mean of the finished requests. */
  time_in_node: number | null;
}

/** Metrics of a route (caller-to-callee edge), over the whole run. */
export interface RouteSummary {
  /** Name of the route, written `caller->callee`. */
  route: string;
  /** Number of protocol messages, if this edge connects protocol state machines. Such messages count in neither `attempts` nor `outcomes`. */
  messages: number | null;
  /** Number of call attempts, including retries. */
  attempts: number;
  /** Number of attempts that were neither retries nor caused by an upstream retry. */
  originals: number;
  /** Number of attempts by outcome, in the order success, fallback, error, rejected, refused, timeout, not leader, deposed, breaker open, unavailable, compensated, conflict. */
  outcomes: number[];
}

/** A time-series chart with one or more lines. */
export interface Chart {
  /** Identifier of the chart, such as `latency`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** Unit of the values. */
  unit: Unit;
  /** Sampling interval, in seconds. The value at index `i` is for time `i * bin`; the last value is for the end of the run. */
  bin: number;
  /** Length of the trailing window that each value aggregates, in seconds. */
  window: number;
  /** The chart's time series. */
  lines: Line[];
}

/** A plot of one quantity against another, where the x-axis is not simulation time. */
export interface Curve {
  /** Identifier of the curve, such as `freshness`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** Help text that defines what the curve shows. */
  definition: string;
  /** Unit of the x-axis. */
  x: Unit;
  /** Unit of the y-axis. */
  unit: Unit;
  /** The `(x, y)` points, in ascending order of `x`. */
  points: [number, number][];
  /** A theoretical model's prediction of the curve, if there is one. */
  expected: Expected | null;
}

/** A Gantt-style chart of states over time, such as when each replica was leader or a breaker was open. */
export interface StateTimeline {
  /** Identifier of the timeline, such as `breakers`. */
  id: string;
  /** Title as displayed. */
  title: string;
  /** One sentence that defines what the timeline shows. */
  definition: string;
  /** One row for each component whose state is tracked. */
  rows: StateTimelineRow[];
}

/** A latency histogram with logarithmically spaced bins. */
export interface Histogram {
  /** Bin edges, in seconds. Has one more element than `counts`. */
  bounds: number[];
  /** Requests in each bin. */
  counts: number[];
}

/** Result of a correctness check on a run, such as linearizability. */
export interface Verdict {
  /** Identifier by which a scenario's objectives refer to the check, such as `conservation`. */
  id: string;
  /** Name as displayed. */
  name: string;
  /** Whether the check passed, failed or was inconclusive. */
  holds: Holds;
  /** One sentence on what was checked and found. */
  says: string;
  /** The counterexample, if the check failed. */
  evidence: Evidence | null;
}

/** Result of evaluating one of the scenario's objectives (SLOs). */
export interface ObjectiveResult {
  /** The SLO expression, as written in the scenario. */
  want: string;
  /** Whether the SLO passed, failed or was inconclusive. */
  holds: Holds;
  /** What was measured, after the warning if there is one. */
  says: string;
  /** The requests behind an SLO that limits a ratio of them. */
  sample: Sample | null;
  /** Another seed on which the SLO fails, if this run meets it. */
  failing_seed: number | null;
  /** The value of its metric on that seed. For a verdict, that is the count of violations. */
  failing_value: number | null;
}

/** Time span during which a fault is active. */
export interface FaultSpan {
  /** Index in the scenario's fault list of this fault, or of the chaos (random faults) entry that generated it. */
  origin: number;
  /** A short description of the fault's effect, such as `app/1 crashes`. */
  label: string;
  /** Start, in seconds. */
  from: number;
  /** End time, in seconds. Equals the end of the run if the fault never heals, and `from` if the fault has no effect. */
  to: number;
}

/** A warning, which says why an SLO that the run meets has not passed, or a notice on a whole run. */
export interface Caveat {
  /** The kind of caveat. */
  code: CaveatCode;
  /** The SLO of a warning, as written. */
  slo: string | null;
  /** The message. */
  text: string;
}

/** A node of the topology: a component, such as a service or store, that runs as one or more processes. */
export interface NodeShape {
  /** The node's name in the scenario. */
  name: string;
  /** Label in the diagram. */
  label: string;
  /** The node's kind, such as `client`, `balancer`, `service` or `store`. */
  kind: string;
  /** A short configuration summary shown under the label, such as the replica count. */
  detail: string;
  /** Index of the node's first process in `Topology::processes`. */
  first: number;
  /** Number of processes in the node, including auxiliary processes. */
  replicas: number;
  /** The node's auxiliary processes, such as coordinators. They store no data and come last in its process range. */
  auxiliaries: Auxiliaries;
  /** Maximum number of concurrent requests per process; `null` if unlimited. */
  concurrency: number | null;
  /** The node's `(column, row)` in the diagram, if the scenario specifies it. */
  place: [number, number] | null;
}

/** One process (instance) of a node in the topology. */
export interface ProcessShape {
  /** The process's name: `app/2`, or just `app` if the node has one process. An auxiliary process has a role letter, as in `db/c1`. */
  name: string;
  /** Display label, such as `Database 2`. Equals `name` if the node has no label. */
  label: string;
  /** Index of the process's node in `Topology::nodes`. */
  node: number;
  /** The zone of the process's host, written `region/zone`. */
  zone: string;
}

/** A route: the edge from a calling node to the node that it calls. */
export interface RouteShape {
  /** The route's name, written `caller->callee`. */
  name: string;
  /** Display label, such as `Shop → Database`. Equals `name` if neither node has a label. */
  label: string;
  /** Index of the calling node. */
  from: number;
  /** Index of the called node. */
  to: number;
}

/** A one-way network link between two processes. */
export interface LinkShape {
  /** Index of the sending process. */
  from: number;
  /** Index of the receiving process. */
  to: number;
  /** Index of the route (caller-to-callee edge) that the link belongs to. */
  route: number;
}

/** The unit of a metric value, which determines how it is formatted. */
export type Unit =
  /** A fraction from 0 to 1, displayed as a percentage. */
  | "share"
  /** Seconds. */
  | "seconds"
  /** A rate per second. */
  | "per_second"
  /** A count, displayed as an integer. */
  | "count"
  /** A multiplier, displayed with the suffix `x`. */
  | "times"
  /** US dollars. */
  | "dollars";

/** Direction in which a metric improves. */
export type Better =
  /** More is better. */
  | "higher"
  /** Less is better. */
  | "lower"
  /** Neither direction is better: the metric is informational. */
  | "neither";

/** One time series of a `Chart`. */
export interface Line {
  /** Name in the legend. */
  name: string;
  /** A value for each moment, see `bin` of the chart; `null` where there was nothing to measure. */
  values: (number | null)[];
}

/** A theoretical model's prediction of a `Curve`, for comparison with the measured points. */
export interface Expected {
  /** Name of the predicted line in the legend. */
  name: string;
  /** The assumptions of the model, in a sentence. */
  says: string;
  /** The predicted y value for each of the `Curve::points`. */
  values: number[];
}

/** The state history of one component in a `StateTimeline`. */
export interface StateTimelineRow {
  /** Name of the component whose states the row shows. */
  label: string;
  /** The state intervals, in chronological order. There may be gaps between them. */
  spans: StateTimelineSpan[];
}

/** Outcome of a check or an SLO: passed, failed or inconclusive. */
export type Holds =
  /** Passed: at least one case was checked, and no violation was found. */
  | "yes"
  /** Failed: there is a violation. */
  | "no"
  /** Inconclusive: there was nothing to check, work was unfinished, or a limit was reached. */
  | "undecided";

/** The counterexample of a failed check: when the violation occurred, and the requests and processes involved. */
export interface Evidence {
  /** Time of the violation, in seconds. For a history without timestamps, a line number or event index. */
  at: number;
  /** IDs of the requests involved in the violation. */
  requests: number[];
  /** Indices of the processes involved in the violation. */
  processes: number[];
  /** One-sentence explanation of the violation. */
  says: string;
}

/** The measured requests of one or more runs, against one SLO. */
export interface Sample {
  /** The number of requests. */
  requests: number;
  /** The requests that miss the SLO, or may still do so. */
  misses: number;
  /** The ratio of requests that may miss the SLO. */
  allowed_miss_ratio: number;
}

/** The kind of a caveat. `docs/caveats.md` lists the codes. */
export type CaveatCode =
  /** A resource limit ended the run. */
  | "truncated"
  /** The page's resource limits would end the run. */
  | "page-limit"
  /** Only some requests were recorded. */
  | "sampled"
  /** A result depends on a guessed input. */
  | "assumption"
  /** A result relies on a safeguard that the model has built in, and that a real system may lack. */
  | "assumed-safeguard"
  /** A setting has no effect, or probably not the intended one. */
  | "setting"
  /** An SLO's threshold has no unit, or is beyond 100 %. */
  | "bare-threshold"
  /** The main cause of a harm rests on a value that the scenario does not set. */
  | "unset-default"
  /** The measurement misses a fault or the steps of a transaction. */
  | "not-exercised"
  /** The run has a race that the checks of its stores cannot see. */
  | "outside-scope"
  /** The settings of a node cannot give the guarantee. */
  | "weak-settings"
  /** A latency omits work that has failed. */
  | "uncounted-failures"
  /** No metric shows a cause. */
  | "hidden-cause"
  /** The run depends on a simplification of the model. */
  | "model-limit"
  /** An SLO is met on this seed, and missed on another. */
  | "other-seeds"
  /** No further seed has been tried yet. */
  | "pending"
  /** All seeds together have too few requests to decide an SLO. */
  | "small-sample"
  /** The run has not reached a steady state. */
  | "growing-backlog"
  /** Closed-loop users were blocked. */
  | "coordinated-omission";

/** A node's auxiliary processes, such as coordinators, which run alongside its replicas and store no data. */
export interface Auxiliaries {
  /** Role name, such as `coordinator`. Its first letter appears in the process names, as in `db/c1`. */
  role: string;
  /** Number of auxiliary processes. */
  count: number;
  /** True if incoming calls go to the auxiliary processes instead of the data replicas. */
  take_calls: boolean;
}

/** A time interval that a component spent in one state. */
export interface StateTimelineSpan {
  /** Start, in seconds. */
  from: number;
  /** End, in seconds. */
  to: number;
  /** Label of the state, such as `open` or `leader of term 3`. */
  says: string;
  /** Status category, which determines the interval's style. */
  tone: Tone;
}

/** The status category that determines how a UI element is styled. It is shown by shape or letter too, never by colour alone. */
export type Tone =
  /** Neutral: no highlighting. */
  | "plain"
  /** Healthy, such as a leader, a committed entry or a closed breaker. */
  | "good"
  /** In transition, such as a candidate, an uncommitted entry or a half-open breaker. */
  | "busy"
  /** Degraded or failed, such as an open breaker, a stale replica or a failed step. */
  | "bad";

/** The fields of {@link Scenario} and {@link ScenarioInput}. */
export type ScenarioFields<Short> = {
  $schema?: string;
  /** Call policies, such as timeouts and retries, keyed by `caller->callee`. A call that is not listed in `calls` uses the default policies. */
  calls?: Record<string, {
    /** Number of backup instances, taken from the end of the callee's instance list. A backup instance gets requests only when every regular instance is ejected, unhealthy or excluded by `retry.host`. Range: 0 to 1000. Default: `0`. */
    backups?: number;
    /** Load-balancing algorithm that picks an instance of the callee. Default: `"round-robin"`. */
    balance?: "random" | "round-robin" | Spellings<Short, "two-choices"> | "least-outstanding" | "nearest" | "weighted" | "consistent-hash" | Spellings<Short, "power-of-two-choices">;
    /** Consistent hashing with bounded loads: the maximum number of in-flight requests on one instance, as a multiple of the mean per instance. When an instance reaches its load bound, further requests for its keys spill over to other instances. A `balance_factor` of 1.25 corresponds to `hash-balance-factor 125` in HAProxy. Unbounded if omitted. Range: 1 to 100. */
    balance_factor?: number | null;
    /** Circuit breaker: stops calling a callee that keeps failing. Off if omitted. */
    breaker?: {
      /** Whether the circuit breaker counts every attempt, including retries, or only the final outcome of each call. Default: `"attempts"`. */
      counts?: "attempts" | "calls";
      /** Enables the circuit breaker. A disabled breaker lets every call through. Default: `true`. */
      enabled?: boolean;
      /** Number of failed trial calls (probes) that reopen a half-open circuit breaker. Range: 1 to 100. Default: `1`. */
      failed_probes?: number;
      /** Alias of `failures`. Default: `5`. */
      failure_threshold?: number;
      /** Failure threshold: the number of consecutive failures that opens the breaker. If `rate` is set, the circuit breaker ignores the consecutive failure threshold (`failures`). Range: 1 to 1000. It has no effect beside `rate`, which replaces it. Default: `5`. */
      failures?: number;
      /** Backoff multiplier: the circuit breaker stays open this many times longer each time its half-open trial calls fail. Range: 1 to 100. Default: `1.0`. */
      growth?: number;
      /** Maximum time that the circuit breaker stays open when `growth` lengthens its open period. Range: 1ms to 86400s. It has no effect unless `growth` is above 1. Default: `"3600s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum time that the circuit breaker stays open when `growth` lengthens its open period. Range: 1ms to 86400s. It has no effect unless `growth` is above 1. Default: `"3600s"`. */
      max_duration?: string | Shorthand<Short, 0>;
      /** How long the breaker stays open before it becomes half-open. Range: 1ms to 3600s. Default: `"30s"`. */
      open?: string | Shorthand<Short, 0>;
      /** How long the breaker stays open before it becomes half-open. Range: 1ms to 3600s. Default: `"30s"`. */
      open_duration?: string | Shorthand<Short, 0>;
      /** Maximum number of concurrent trial calls (probes) while the circuit breaker is half-open. Range: 1 to 100. Default: `1`. */
      probes?: number;
      /** Opens the breaker when the failure rate in a sliding window reaches a threshold, instead of counting consecutive failures. */
      rate?: {
        /** Size of a count-based sliding window, which replaces the time window: the number of recent calls over which the failure rate is computed. Range: 1 to 100000. */
        calls?: number | null;
        /** Failure rate threshold: the percentage of failed calls at which the breaker opens. Range: 0.1% to 100%. Default: `"50%"`. */
        failures?: string | Shorthand<Short, 0>;
        /** Minimum number of calls in the sliding window before the circuit breaker can open. A full window of `calls` is always enough. Range: 1 to 100000. Default: `20`. */
        minimum?: number;
        /** Slow call rate threshold: the percentage of slow calls at which the circuit breaker opens. If a slow call rate threshold is set, a slow but successful call counts only towards the slow call rate, not the failure rate. Range: 0.1% to 100%. It has no effect without the breaker's `slow` threshold. */
        slow?: string | Shorthand<Short, 0> | null;
        /** Length of the sliding time window over which the circuit breaker computes the failure rate. Range: 1ms to 3600s. It has no effect beside `calls`, which replaces it. Default: `"10s"`. */
        window?: string | Shorthand<Short, 0>;
      } | null;
      /** Alias of `open_duration`. Default: `"30s"`. */
      reset_timeout?: string | Shorthand<Short, 0>;
      /** Slow call threshold: the circuit breaker counts a call that takes longer than this as a failure, even if the call succeeds. Off if omitted. Range: 10us to 3600s. */
      slow?: string | Shorthand<Short, 0> | null;
      /** Number of successful trial calls (probes) that close a half-open circuit breaker. Range: 1 to 100. Default: `1`. */
      successes?: number;
    } | null;
    /** Bulkhead: limits concurrent requests to the callee, so that a slow callee cannot occupy all of the caller's threads. Off if omitted. */
    bulkhead?: {
      /** Whether a permit of the bulkhead covers one attempt, or a whole call with its retries and hedges. It has no effect without retries or a `hedge`. Default: `"attempts"`. */
      counts?: "attempts" | "calls";
      /** Maximum number of concurrent requests to each instance of the callee, in instance order, like `maxconn` in HAProxy and `max_conns` in nginx. The last entry also applies to all further instances, and 0 means unlimited. Load balancing skips an instance that is at its limit. `permits` still limits the total. */
      instance_permits?: number[];
      /** Maximum number of concurrent requests that the bulkhead lets through to the callee. Range: 1 to 100000. Default: `10`. */
      permits?: number;
      /** Maximum number of requests that can wait for a free slot in the bulkhead. With a queue size of 0, a full bulkhead rejects requests immediately. Range: 0 to 1000000. Default: `0`. */
      queue?: number;
      /** Queues a request at the instance that load balancing picks, even if other instances are below their `instance_permits`, as HAProxy does with hashing. Each instance then has a queue of size `queue`. Default: `false`. */
      sticky?: boolean;
      /** Maximum time that a request waits for a free slot in the bulkhead. Range: 10us to 3600s. It has no effect without a `queue`. Default: `"1s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | null;
    /** Cancellation: the callee stops processing a request when the caller abandons that request. A cancellation reaches services further downstream only if each call along the way sets `cancel`. Default: `false`. */
    cancel?: boolean;
    /** Alias of `breaker`. */
    circuit_breaker?: {
      /** Whether the circuit breaker counts every attempt, including retries, or only the final outcome of each call. Default: `"attempts"`. */
      counts?: "attempts" | "calls";
      /** Enables the circuit breaker. A disabled breaker lets every call through. Default: `true`. */
      enabled?: boolean;
      /** Number of failed trial calls (probes) that reopen a half-open circuit breaker. Range: 1 to 100. Default: `1`. */
      failed_probes?: number;
      /** Alias of `failures`. Default: `5`. */
      failure_threshold?: number;
      /** Failure threshold: the number of consecutive failures that opens the breaker. If `rate` is set, the circuit breaker ignores the consecutive failure threshold (`failures`). Range: 1 to 1000. It has no effect beside `rate`, which replaces it. Default: `5`. */
      failures?: number;
      /** Backoff multiplier: the circuit breaker stays open this many times longer each time its half-open trial calls fail. Range: 1 to 100. Default: `1.0`. */
      growth?: number;
      /** Maximum time that the circuit breaker stays open when `growth` lengthens its open period. Range: 1ms to 86400s. It has no effect unless `growth` is above 1. Default: `"3600s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum time that the circuit breaker stays open when `growth` lengthens its open period. Range: 1ms to 86400s. It has no effect unless `growth` is above 1. Default: `"3600s"`. */
      max_duration?: string | Shorthand<Short, 0>;
      /** How long the breaker stays open before it becomes half-open. Range: 1ms to 3600s. Default: `"30s"`. */
      open?: string | Shorthand<Short, 0>;
      /** How long the breaker stays open before it becomes half-open. Range: 1ms to 3600s. Default: `"30s"`. */
      open_duration?: string | Shorthand<Short, 0>;
      /** Maximum number of concurrent trial calls (probes) while the circuit breaker is half-open. Range: 1 to 100. Default: `1`. */
      probes?: number;
      /** Opens the breaker when the failure rate in a sliding window reaches a threshold, instead of counting consecutive failures. */
      rate?: {
        /** Size of a count-based sliding window, which replaces the time window: the number of recent calls over which the failure rate is computed. Range: 1 to 100000. */
        calls?: number | null;
        /** Failure rate threshold: the percentage of failed calls at which the breaker opens. Range: 0.1% to 100%. Default: `"50%"`. */
        failures?: string | Shorthand<Short, 0>;
        /** Minimum number of calls in the sliding window before the circuit breaker can open. A full window of `calls` is always enough. Range: 1 to 100000. Default: `20`. */
        minimum?: number;
        /** Slow call rate threshold: the percentage of slow calls at which the circuit breaker opens. If a slow call rate threshold is set, a slow but successful call counts only towards the slow call rate, not the failure rate. Range: 0.1% to 100%. It has no effect without the breaker's `slow` threshold. */
        slow?: string | Shorthand<Short, 0> | null;
        /** Length of the sliding time window over which the circuit breaker computes the failure rate. Range: 1ms to 3600s. It has no effect beside `calls`, which replaces it. Default: `"10s"`. */
        window?: string | Shorthand<Short, 0>;
      } | null;
      /** Alias of `open_duration`. Default: `"30s"`. */
      reset_timeout?: string | Shorthand<Short, 0>;
      /** Slow call threshold: the circuit breaker counts a call that takes longer than this as a failure, even if the call succeeds. Off if omitted. Range: 10us to 3600s. */
      slow?: string | Shorthand<Short, 0> | null;
      /** Number of successful trial calls (probes) that close a half-open circuit breaker. Range: 1 to 100. Default: `1`. */
      successes?: number;
    } | null;
    /** Alias of `connections`. */
    connection_pool?: {
      /** Connect timeout: the time limit of each round trip that opens a connection. Defaults to the call's `timeout`, or else to `wait` if the callee has several instances. Range: 10us to 3600s. */
      connect_timeout?: string | Shorthand<Short, 0> | null;
      /** Holds a connection from a request's first call until its handler ends, as an open transaction or an ORM session does. A slow call to another service then exhausts the connection pool. Default: `false`. */
      hold?: boolean;
      /** Idle timeout: how long a connection may stay unused before it is closed, unless the pool is already at its minimum size. Range: 1ms to 86400s. It has no effect without `reuse`. Default: `"600s"`. */
      idle?: string | Shorthand<Short, 0>;
      /** Number of connections that a replica opens at startup. A replica passes its startup probe only after its initial connections are open. Range: 0 to 10000. Default: `0`. */
      initial?: number;
      /** Minimum pool size: the number of connections that stay open even when idle. The pool starts the run with its minimum number of connections already open. Range: 0 to 10000. Default: `0`. */
      least?: number;
      /** Maximum connection lifetime: a connection of this age takes no new requests and is closed once its in-flight requests finish. Unlimited if omitted. Range: 1ms to 86400s. */
      lifetime?: string | Shorthand<Short, 0> | null;
      /** Alias of `size`. Default: `10`. */
      max?: number;
      /** Minimum pool size: the number of connections that stay open even when idle. The pool starts the run with its minimum number of connections already open. Range: 0 to 10000. Default: `0`. */
      min?: number;
      /** How long the pool waits before it reconnects after the server refuses a connection. Range: 1ms to 3600s. Default: `"1s"`. */
      pause?: string | Shorthand<Short, 0>;
      /** Keeps a separate connection pool for each instance of the callee, so that load is balanced per request instead of per connection. Calls to a replicated store, a consumer group or any other node with a leader use one pool per instance, unless they find the leader through `dns`. Calls that use consistent hashing, or that set `reconnect`, `backups`, `bulkhead.instance_permits` or `outlier_detection.half_open`, always have one connection pool per callee instance. If `retry.host` sends retries to the same instance or to an untried instance, the caller always keeps one connection pool per instance. Default: `false`. */
      per_instance?: boolean;
      /** How long the pool waits before it reconnects after the server refuses a connection. Range: 1ms to 3600s. Default: `"1s"`. */
      reconnect_delay?: string | Shorthand<Short, 0>;
      /** Keeps connections open for later requests (keep-alive). Without connection reuse, each connection is closed after one request. Default: `true`. */
      reuse?: boolean;
      /** Maximum number of connections in the pool. Range: 1 to 10000. Default: `10`. */
      size?: number;
      /** Multiplexing: the maximum number of concurrent requests on one connection, as in HTTP/2. Range: 1 to 1000000. Default: `1`. */
      streams?: number;
      /** The TLS version of the pool's connections. The TLS handshake adds round trips to each new connection. To model the CPU cost of a TLS handshake, set `connections.work` on the server node. Default: `"off"`. */
      tls?: "off" | "tls-1.2" | "tls-1.3";
      /** Acquisition timeout: the maximum time that a request waits for a free connection from the pool. Range: 10us to 3600s. Default: `"30s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | null;
    /** Connection pool: each request must acquire one of a limited number of connections to the callee. Without a connection pool, connections are unlimited and take no time to open. */
    connections?: {
      /** Connect timeout: the time limit of each round trip that opens a connection. Defaults to the call's `timeout`, or else to `wait` if the callee has several instances. Range: 10us to 3600s. */
      connect_timeout?: string | Shorthand<Short, 0> | null;
      /** Holds a connection from a request's first call until its handler ends, as an open transaction or an ORM session does. A slow call to another service then exhausts the connection pool. Default: `false`. */
      hold?: boolean;
      /** Idle timeout: how long a connection may stay unused before it is closed, unless the pool is already at its minimum size. Range: 1ms to 86400s. It has no effect without `reuse`. Default: `"600s"`. */
      idle?: string | Shorthand<Short, 0>;
      /** Number of connections that a replica opens at startup. A replica passes its startup probe only after its initial connections are open. Range: 0 to 10000. Default: `0`. */
      initial?: number;
      /** Minimum pool size: the number of connections that stay open even when idle. The pool starts the run with its minimum number of connections already open. Range: 0 to 10000. Default: `0`. */
      least?: number;
      /** Maximum connection lifetime: a connection of this age takes no new requests and is closed once its in-flight requests finish. Unlimited if omitted. Range: 1ms to 86400s. */
      lifetime?: string | Shorthand<Short, 0> | null;
      /** Alias of `size`. Default: `10`. */
      max?: number;
      /** Minimum pool size: the number of connections that stay open even when idle. The pool starts the run with its minimum number of connections already open. Range: 0 to 10000. Default: `0`. */
      min?: number;
      /** How long the pool waits before it reconnects after the server refuses a connection. Range: 1ms to 3600s. Default: `"1s"`. */
      pause?: string | Shorthand<Short, 0>;
      /** Keeps a separate connection pool for each instance of the callee, so that load is balanced per request instead of per connection. Calls to a replicated store, a consumer group or any other node with a leader use one pool per instance, unless they find the leader through `dns`. Calls that use consistent hashing, or that set `reconnect`, `backups`, `bulkhead.instance_permits` or `outlier_detection.half_open`, always have one connection pool per callee instance. If `retry.host` sends retries to the same instance or to an untried instance, the caller always keeps one connection pool per instance. Default: `false`. */
      per_instance?: boolean;
      /** How long the pool waits before it reconnects after the server refuses a connection. Range: 1ms to 3600s. Default: `"1s"`. */
      reconnect_delay?: string | Shorthand<Short, 0>;
      /** Keeps connections open for later requests (keep-alive). Without connection reuse, each connection is closed after one request. Default: `true`. */
      reuse?: boolean;
      /** Maximum number of connections in the pool. Range: 1 to 10000. Default: `10`. */
      size?: number;
      /** Multiplexing: the maximum number of concurrent requests on one connection, as in HTTP/2. Range: 1 to 1000000. Default: `1`. */
      streams?: number;
      /** The TLS version of the pool's connections. The TLS handshake adds round trips to each new connection. To model the CPU cost of a TLS handshake, set `connections.work` on the server node. Default: `"off"`. */
      tls?: "off" | "tls-1.2" | "tls-1.3";
      /** Acquisition timeout: the maximum time that a request waits for a free connection from the pool. Range: 10us to 3600s. Default: `"30s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | null;
    /** Deadline for the whole call, including retries. By default, a call has no deadline. Range: 10us to 3600s. */
    deadline?: string | Shorthand<Short, 0> | null;
    /** Deadline propagation: requests carry the caller's remaining time, and the callee stops work when that time runs out. A deadline reaches services further downstream only if each call along the way sets `deadline_propagation`. Default: `false`. */
    deadline_propagation?: boolean;
    /** Service discovery: the caller looks up the callee's instances in a service registry. Without service discovery, the caller uses a static list of all instances, including those that are down. */
    discovery?: {
      /** How often the caller fetches the callee's instances from the service registry. Range: 1ms to 86400s. Default: `"10s"`. */
      refresh?: string | Shorthand<Short, 0>;
      /** The service registry in which the caller looks up the callee's instances. */
      registry: string;
    } | null;
    /** DNS caching: the caller keeps using the callee's old addresses until its cached DNS record expires. Without DNS caching, the caller learns of a failover or a new instance immediately. */
    dns?: {
      /** Time to live (TTL) of a DNS record. Range: 1ms to 86400s. Default: `"30s"`. */
      ttl?: string | Shorthand<Short, 0>;
    } | null;
    /** Outlier detection: temporarily stops sending requests to instances that keep failing. Off if omitted. */
    eject?: {
      /** Always allows one instance to be ejected, even if that exceeds the maximum ejection percentage. Default: `true`. */
      always_one?: boolean;
      /** Base ejection time: the duration of a failing instance's first ejection from load balancing. An instance's nth ejection lasts n times the base ejection time. Range: 1ms to 3600s. Default: `"30s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Number of consecutive failures after which an instance is ejected from load balancing. Range: 1 to 1000. Default: `5`. */
      failures?: number;
      /** Sends a single trial request to an instance when its ejection ends, and restores the instance only if that request succeeds. Default: `false`. */
      half_open?: boolean;
      /** Sweep interval: how often outlier detection checks for ejected instances that are due to return to load balancing. Each sweep that finds an instance healthy shortens that instance's next ejection by the base ejection time (`duration`). Without a sweep interval, an instance returns as soon as its ejection ends, and staying healthy does not shorten its later ejections. Range: 1ms to 3600s. */
      interval?: string | Shorthand<Short, 0> | null;
      /** Base ejection time: the duration of a failing instance's first ejection from load balancing. An instance's nth ejection lasts n times the base ejection time. Range: 1ms to 3600s. Default: `"30s"`. */
      lasts?: string | Shorthand<Short, 0>;
      /** Maximum time for which outlier detection ejects an instance from load balancing. Range: 1ms to 86400s. Default: `"300s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum percentage of the callee's instances that outlier detection may eject at the same time, rounded down to whole instances. Range: 0% to 100%. Default: `"10%"`. */
      max?: string | Shorthand<Short, 0>;
      /** Maximum time for which outlier detection ejects an instance from load balancing. Range: 1ms to 86400s. Default: `"300s"`. */
      max_duration?: string | Shorthand<Short, 0>;
      /** Maximum percentage of the callee's instances that outlier detection may eject at the same time, rounded down to whole instances. Range: 0% to 100%. Default: `"10%"`. */
      most?: string | Shorthand<Short, 0>;
      /** The failure types that count towards ejecting an instance from load balancing. Outlier detection treats any outcome that is not listed in `on` as a success. */
      on?: (Spellings<Short, "error"> | Spellings<Short, "rejected"> | Spellings<Short, "refused"> | Spellings<Short, "timeout"> | Spellings<Short, "not leader"> | Spellings<Short, "deposed"> | Spellings<Short, "unavailable"> | Spellings<Short, "breaker open"> | Spellings<Short, "bulkhead full"> | Spellings<Short, "no connection"> | Spellings<Short, "conflict"> | Spellings<Short, "too many requests"> | Spellings<Short, "bad request"> | Spellings<Short, "unauthorized"> | Spellings<Short, "forbidden"> | Spellings<Short, "not found"> | Spellings<Short, "bad gateway"> | Spellings<Short, "service unavailable"> | Spellings<Short, "gateway timeout"> | Spellings<Short, "not-leader"> | Spellings<Short, "breaker-open"> | Spellings<Short, "bulkhead-full"> | Spellings<Short, "no-connection"> | Spellings<Short, "too-many-requests"> | Spellings<Short, "bad-request"> | Spellings<Short, "not-found"> | Spellings<Short, "bad-gateway"> | Spellings<Short, "service-unavailable"> | Spellings<Short, "gateway-timeout">)[];
      /** Panic threshold: if less than this percentage of the instances is healthy, the caller sends requests to ejected instances too. With a panic threshold of 0%, calls fail immediately once every instance is ejected. Without a panic threshold, outlier detection never ejects the last healthy instance. Range: 0% to 100%. */
      panic?: string | Shorthand<Short, 0> | null;
      /** Counts an error response towards ejection only if the retry policy allows a retry of that response, as in nginx. Timeouts and refused connections count even without a retry. Default: `false`. */
      retried_only?: boolean;
      /** Failure window: a success resets an instance's failure count only if this much time has passed since the instance's last failure. With a failure window of 0, every success resets the count, so only consecutive failures cause an ejection. Range: 0s to 3600s. Default: `"0s"`. */
      window?: string | Shorthand<Short, 0>;
    } | null;
    /** How long a request waits for a store that has no primary, as with `serverSelectionTimeoutMS` in MongoDB. The caller looks for one twice a second, and this uses no attempt. Without it, such a request is sent anyway, and fails. Range: 1ms to 3600s. */
    failover_wait?: string | Shorthand<Short, 0> | null;
    /** Fallback: the response that the caller uses when the call fails or the circuit breaker rejects the call. Default: `"none"`. */
    fallback?: "none" | "static";
    /** Active health checks: the caller probes each instance of the callee periodically and stops sending requests to unhealthy instances. Off if omitted. */
    health_check?: {
      /** Whether the health check opens a TCP connection or sends an HTTP request. Default: `"tcp"`. */
      check?: "tcp" | "http";
      /** Timeout of one health check, independent of the `timeout` for regular requests. By default, the health check timeout equals the interval between checks. Range: 100us to 3600s. */
      check_timeout?: string | Shorthand<Short, 0> | null;
      /** The name of the handler that an HTTP health check runs on the callee. If `endpoint` is omitted, an HTTP health check still waits for a free thread on the callee, but runs no handler. */
      endpoint?: string | null;
      /** Unhealthy threshold: the number of consecutive failed health checks after which an instance is marked unhealthy. Range: 1 to 1000. Default: `3`. */
      fall?: number;
      /** Time from the end of one health check to the start of the next. Range: 1ms to 3600s. Default: `"2s"`. */
      interval?: string | Shorthand<Short, 0>;
      /** Panic threshold: if less than this percentage of the instances is healthy, the caller sends requests to all instances (fails open). A panic threshold of 0% disables panic mode; Envoy's default is 50%. Range: 0% to 100%. Default: `"0%"`. */
      panic?: string | Shorthand<Short, 0>;
      /** Healthy threshold: the number of consecutive successful health checks after which an instance is marked healthy. Range: 1 to 1000. Default: `2`. */
      rise?: number;
      /** Fails the requests in flight to an instance when it is marked down, like `on-marked-down shutdown-sessions` in HAProxy. Otherwise they keep their connections and permits until they time out. Default: `false`. */
      shutdown_sessions?: boolean;
    } | null;
    /** Hedged requests: if a response is slow, the caller sends a duplicate request and uses whichever response arrives first. Off if omitted. */
    hedge?: {
      /** Hedge delay: how long the caller waits for a response before it sends a second attempt. Range: 10us to 3600s. Default: `"50ms"`. */
      after?: string | Shorthand<Short, 0>;
      /** Hedge budget: the maximum number of hedged requests, as a percentage of all calls made in the last ten seconds. Range: 0% to 100%. Default: `"10%"`. */
      budget?: string | Shorthand<Short, 0>;
      /** Sets the hedge delay to this percentile of the latency of the last 200 attempts. Until the caller has measured the latency of 20 attempts, it uses the fixed hedge delay (`after`). Range: 0% to 100%. */
      quantile?: string | Shorthand<Short, 0> | null;
      /** Tied requests: as soon as one copy of a hedged request starts executing, the other copy is cancelled. Default: `false`. */
      tied?: boolean;
    } | null;
    /** Alias of `hedge`. */
    hedging?: {
      /** Hedge delay: how long the caller waits for a response before it sends a second attempt. Range: 10us to 3600s. Default: `"50ms"`. */
      after?: string | Shorthand<Short, 0>;
      /** Hedge budget: the maximum number of hedged requests, as a percentage of all calls made in the last ten seconds. Range: 0% to 100%. Default: `"10%"`. */
      budget?: string | Shorthand<Short, 0>;
      /** Sets the hedge delay to this percentile of the latency of the last 200 attempts. Until the caller has measured the latency of 20 attempts, it uses the fixed hedge delay (`after`). Range: 0% to 100%. */
      quantile?: string | Shorthand<Short, 0> | null;
      /** Tied requests: as soon as one copy of a hedged request starts executing, the other copy is cancelled. Default: `false`. */
      tied?: boolean;
    } | null;
    /** What the call is for, such as `check stock`. The diagram writes it on the call's wire. It changes no result. */
    label?: string | null;
    /** A client-side rate limit or adaptive concurrency limit on this call. Off if omitted. */
    limit?: {
      /** Token bucket size: the largest burst of requests that is admitted after an idle period. Range: 1 to 1000000. Default: `10`. */
      burst?: number;
      /** Token bucket: admits requests at a steady rate and allows a burst after an idle period. */
      by: "token-bucket";
      /** Applies the rate limit to each user separately, like a limit per client address in nginx. In an open-loop workload without `users`, every request comes from a new user and is never limited. Default: `false`. */
      per_user?: boolean;
      /** Rate at which the token bucket refills, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
      /** Maximum time that a request waits for a token from the rate limiter. The rate limiter immediately rejects a request that would have to wait longer than `wait`. Range: 0s to 3600s. Default: `"0s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Leaky bucket: releases requests at even intervals and queues requests that arrive early. */
      by: "leaky-bucket";
      /** Maximum number of requests that can wait in the leaky bucket. A full leaky bucket rejects new requests. Range: 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Rate at which the leaky bucket releases requests, per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
    } | {
      /** Fixed window: admits a set number of requests in each time window, and resets the count when the next window begins. */
      by: "fixed-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding log: records the time of every request, and admits at most a set number in any time window. */
      by: "sliding-log";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding window counter: estimates the recent request count as the current window's count plus a weighted share of the previous window's count. */
      by: "sliding-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Adaptive concurrency limit with additive increase and multiplicative decrease (AIMD). The AIMD limit rises by 1 after a fast response and falls by 10% after a slow or failed call. */
      by: "aimd";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Gradient-based adaptive concurrency limit: the limit falls when recent latency rises above its long-term average. */
      by: "gradient";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Client-side adaptive throttling: the more requests the callee rejects, the more requests the caller drops without sending them. */
      by: "throttle";
      /** The caller starts to drop requests locally when its total request count exceeds this multiplier times the number that the callee accepted. Range: 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time window over which adaptive throttling counts total and accepted requests. Range: 100ms to 3600s. Default: `"120s"`. */
      window?: string | Shorthand<Short, 0>;
    } | null;
    /** Alias of `balance`. Default: `"round-robin"`. */
    load_balancing?: "random" | "round-robin" | Spellings<Short, "two-choices"> | "least-outstanding" | "nearest" | "weighted" | "consistent-hash" | Spellings<Short, "power-of-two-choices">;
    /** Outlier detection: temporarily stops sending requests to instances that keep failing. Off if omitted. */
    outlier_detection?: {
      /** Always allows one instance to be ejected, even if that exceeds the maximum ejection percentage. Default: `true`. */
      always_one?: boolean;
      /** Base ejection time: the duration of a failing instance's first ejection from load balancing. An instance's nth ejection lasts n times the base ejection time. Range: 1ms to 3600s. Default: `"30s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Number of consecutive failures after which an instance is ejected from load balancing. Range: 1 to 1000. Default: `5`. */
      failures?: number;
      /** Sends a single trial request to an instance when its ejection ends, and restores the instance only if that request succeeds. Default: `false`. */
      half_open?: boolean;
      /** Sweep interval: how often outlier detection checks for ejected instances that are due to return to load balancing. Each sweep that finds an instance healthy shortens that instance's next ejection by the base ejection time (`duration`). Without a sweep interval, an instance returns as soon as its ejection ends, and staying healthy does not shorten its later ejections. Range: 1ms to 3600s. */
      interval?: string | Shorthand<Short, 0> | null;
      /** Base ejection time: the duration of a failing instance's first ejection from load balancing. An instance's nth ejection lasts n times the base ejection time. Range: 1ms to 3600s. Default: `"30s"`. */
      lasts?: string | Shorthand<Short, 0>;
      /** Maximum time for which outlier detection ejects an instance from load balancing. Range: 1ms to 86400s. Default: `"300s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum percentage of the callee's instances that outlier detection may eject at the same time, rounded down to whole instances. Range: 0% to 100%. Default: `"10%"`. */
      max?: string | Shorthand<Short, 0>;
      /** Maximum time for which outlier detection ejects an instance from load balancing. Range: 1ms to 86400s. Default: `"300s"`. */
      max_duration?: string | Shorthand<Short, 0>;
      /** Maximum percentage of the callee's instances that outlier detection may eject at the same time, rounded down to whole instances. Range: 0% to 100%. Default: `"10%"`. */
      most?: string | Shorthand<Short, 0>;
      /** The failure types that count towards ejecting an instance from load balancing. Outlier detection treats any outcome that is not listed in `on` as a success. */
      on?: (Spellings<Short, "error"> | Spellings<Short, "rejected"> | Spellings<Short, "refused"> | Spellings<Short, "timeout"> | Spellings<Short, "not leader"> | Spellings<Short, "deposed"> | Spellings<Short, "unavailable"> | Spellings<Short, "breaker open"> | Spellings<Short, "bulkhead full"> | Spellings<Short, "no connection"> | Spellings<Short, "conflict"> | Spellings<Short, "too many requests"> | Spellings<Short, "bad request"> | Spellings<Short, "unauthorized"> | Spellings<Short, "forbidden"> | Spellings<Short, "not found"> | Spellings<Short, "bad gateway"> | Spellings<Short, "service unavailable"> | Spellings<Short, "gateway timeout"> | Spellings<Short, "not-leader"> | Spellings<Short, "breaker-open"> | Spellings<Short, "bulkhead-full"> | Spellings<Short, "no-connection"> | Spellings<Short, "too-many-requests"> | Spellings<Short, "bad-request"> | Spellings<Short, "not-found"> | Spellings<Short, "bad-gateway"> | Spellings<Short, "service-unavailable"> | Spellings<Short, "gateway-timeout">)[];
      /** Panic threshold: if less than this percentage of the instances is healthy, the caller sends requests to ejected instances too. With a panic threshold of 0%, calls fail immediately once every instance is ejected. Without a panic threshold, outlier detection never ejects the last healthy instance. Range: 0% to 100%. */
      panic?: string | Shorthand<Short, 0> | null;
      /** Counts an error response towards ejection only if the retry policy allows a retry of that response, as in nginx. Timeouts and refused connections count even without a retry. Default: `false`. */
      retried_only?: boolean;
      /** Failure window: a success resets an instance's failure count only if this much time has passed since the instance's last failure. With a failure window of 0, every success resets the count, so only consecutive failures cause an ejection. Range: 0s to 3600s. Default: `"0s"`. */
      window?: string | Shorthand<Short, 0>;
    } | null;
    /** Deadline propagation: requests carry the caller's remaining time, and the callee stops work when that time runs out. A deadline reaches services further downstream only if each call along the way sets `deadline_propagation`. Default: `false`. */
    propagate?: boolean;
    /** Alias of `limit`. */
    rate_limit?: {
      /** Token bucket size: the largest burst of requests that is admitted after an idle period. Range: 1 to 1000000. Default: `10`. */
      burst?: number;
      /** Token bucket: admits requests at a steady rate and allows a burst after an idle period. */
      by: "token-bucket";
      /** Applies the rate limit to each user separately, like a limit per client address in nginx. In an open-loop workload without `users`, every request comes from a new user and is never limited. Default: `false`. */
      per_user?: boolean;
      /** Rate at which the token bucket refills, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
      /** Maximum time that a request waits for a token from the rate limiter. The rate limiter immediately rejects a request that would have to wait longer than `wait`. Range: 0s to 3600s. Default: `"0s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Leaky bucket: releases requests at even intervals and queues requests that arrive early. */
      by: "leaky-bucket";
      /** Maximum number of requests that can wait in the leaky bucket. A full leaky bucket rejects new requests. Range: 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Rate at which the leaky bucket releases requests, per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
    } | {
      /** Fixed window: admits a set number of requests in each time window, and resets the count when the next window begins. */
      by: "fixed-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding log: records the time of every request, and admits at most a set number in any time window. */
      by: "sliding-log";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding window counter: estimates the recent request count as the current window's count plus a weighted share of the previous window's count. */
      by: "sliding-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Adaptive concurrency limit with additive increase and multiplicative decrease (AIMD). The AIMD limit rises by 1 after a fast response and falls by 10% after a slow or failed call. */
      by: "aimd";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Gradient-based adaptive concurrency limit: the limit falls when recent latency rises above its long-term average. */
      by: "gradient";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Client-side adaptive throttling: the more requests the callee rejects, the more requests the caller drops without sending them. */
      by: "throttle";
      /** The caller starts to drop requests locally when its total request count exceeds this multiplier times the number that the callee accepted. Range: 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time window over which adaptive throttling counts total and accepted requests. Range: 100ms to 3600s. Default: `"120s"`. */
      window?: string | Shorthand<Short, 0>;
    } | null;
    /** Reconnection with backoff, as in gRPC: when the connection to an instance breaks, the caller skips that instance until the connection is restored. Off if omitted. */
    reconnect?: {
      /** Initial reconnection backoff: the delay after the first failed connection attempt. Range: 1ms to 3600s. Default: `"1s"`. */
      base?: string | Shorthand<Short, 0>;
      /** Maximum delay between reconnection attempts, before jitter is added. Range: 1ms to 86400s. Default: `"120s"`. */
      cap?: string | Shorthand<Short, 0>;
      /** Backoff multiplier applied to the delay after each failed connection attempt. Range: 1 to 100. Default: `1.6`. */
      factor?: number;
      /** Alias of `base`. Default: `"1s"`. */
      initial_backoff?: string | Shorthand<Short, 0>;
      /** Jitter: the maximum percentage by which each reconnection delay, except the first, is randomly lengthened or shortened. Range: 0% to 100%. Default: `"20%"`. */
      jitter?: string | Shorthand<Short, 0>;
      /** Maximum delay between reconnection attempts, before jitter is added. Range: 1ms to 86400s. Default: `"120s"`. */
      max_backoff?: string | Shorthand<Short, 0>;
      /** Connect timeout: how long a connection attempt waits for a response. Range: 1ms to 3600s. Default: `"20s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | null;
    /** Size of one request in bytes, which determines its transfer time under limited bandwidth, and on a multiplexed connection that loses packets. Range: 0B to 1GB. It has no effect without a `bandwidth` in `network`, or packet loss. Default: `"1KB"`. */
    request_size?: string | Shorthand<Short, 0>;
    /** Size of one response in bytes, which determines its transfer time under limited bandwidth, and on a multiplexed connection that loses packets. Range: 0B to 1GB. It has no effect without a `bandwidth` in `network`, or packet loss. Default: `"1KB"`. */
    response_size?: string | Shorthand<Short, 0>;
    /** The retry policy. */
    retry?: {
      /** Concurrency-based retry budget, as in Envoy: limits concurrent retries to a percentage of the calls in flight. Unlimited if omitted. It has no effect unless `attempts` is above 1. */
      active?: {
        /** Number of concurrent retries that are always allowed, even above the retry budget's percentage limit (`ratio`). Range: 0 to 100000. Default: `3`. */
        minimum?: number;
        /** Alias of `ratio`. Default: `"20%"`. */
        percentage?: string | Shorthand<Short, 0>;
        /** Maximum number of concurrent retries, as a percentage of the calls in flight. Range: 0% to 100%. Default: `"20%"`. */
        ratio?: string | Shorthand<Short, 0>;
        /** Maximum number of concurrent retries, as a percentage of the calls in flight. Range: 0% to 100%. Default: `"20%"`. */
        share?: string | Shorthand<Short, 0>;
      } | null;
      /** Whether a retry on `refused` also covers the requests that a crashing instance had already received. HAProxy retries these only with `retry-on empty-response`. It has no effect unless `attempts` is above 1. Default: `true`. */
      after_reset?: boolean;
      /** Maximum number of attempts per call, including the first. A value of 1 disables retries. Range: 1 to 100. Default: `1`. */
      attempts?: number;
      /** Backoff strategy: how the delay between retries grows. It has no effect unless `attempts` is above 1. Default: `"none"`. */
      backoff?: "none" | "exponential";
      /** The failure types after which a retry waits for the backoff delay. Other failures are retried immediately. If omitted, the backoff applies to every retry. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. */
      backoff_on?: (Spellings<Short, "error"> | Spellings<Short, "rejected"> | Spellings<Short, "refused"> | Spellings<Short, "timeout"> | Spellings<Short, "not leader"> | Spellings<Short, "deposed"> | Spellings<Short, "unavailable"> | Spellings<Short, "breaker open"> | Spellings<Short, "bulkhead full"> | Spellings<Short, "no connection"> | Spellings<Short, "conflict"> | Spellings<Short, "too many requests"> | Spellings<Short, "bad request"> | Spellings<Short, "unauthorized"> | Spellings<Short, "forbidden"> | Spellings<Short, "not found"> | Spellings<Short, "bad gateway"> | Spellings<Short, "service unavailable"> | Spellings<Short, "gateway timeout"> | Spellings<Short, "not-leader"> | Spellings<Short, "breaker-open"> | Spellings<Short, "bulkhead-full"> | Spellings<Short, "no-connection"> | Spellings<Short, "too-many-requests"> | Spellings<Short, "bad-request"> | Spellings<Short, "not-found"> | Spellings<Short, "bad-gateway"> | Spellings<Short, "service-unavailable"> | Spellings<Short, "gateway-timeout">)[] | null;
      /** Delay before the first retry. Range: 100us to 3600s. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. Default: `"100ms"`. */
      base?: string | Shorthand<Short, 0>;
      /** Alias of `base`. Default: `"100ms"`. */
      base_delay?: string | Shorthand<Short, 0>;
      /** Retry budget: limits retries to a percentage of recent calls. Unlimited if omitted. It has no effect unless `attempts` is above 1. */
      budget?: {
        /** Number of retries per second that the retry budget always allows, even when there are few calls. Range: 0 to 100000. Default: `10`. */
        minimum?: number;
        /** Retry budget: the maximum number of retries, as a percentage of recent calls. Range: 0% to 100%. Default: `"20%"`. */
        ratio?: string | Shorthand<Short, 0>;
        /** Time window over which the retry budget counts calls and retries. Range: 10ms to 3600s. Default: `"10s"`. */
        window?: string | Shorthand<Short, 0>;
      } | null;
      /** Maximum backoff delay between retries. Range: 100us to 3600s. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. Default: `"10s"`. */
      cap?: string | Shorthand<Short, 0>;
      /** Exponential backoff multiplier: each retry delay is this many times the previous delay. Range: 1 to 100. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. Default: `2.0`. */
      factor?: number;
      /** Which instance of the callee receives a retry. It has no effect unless `attempts` is above 1. Default: `"other"`. */
      host?: "other" | "any" | "same" | "untried";
      /** Retries only idempotent requests: reads, and writes to stores that use idempotency keys. With `idempotent_only`, a non-idempotent write is retried only if the failed attempt is known to have had no effect. It has no effect unless `attempts` is above 1. Default: `false`. */
      idempotent_only?: boolean;
      /** Alias of `base`. Default: `"100ms"`. */
      initial_backoff?: string | Shorthand<Short, 0>;
      /** Jitter: randomises delays so that callers that failed together do not retry together. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. Default: `"none"`. */
      jitter?: "none" | "full" | "equal" | "decorrelated" | "additive" | "polly";
      /** Alias of `attempts`. Default: `1`. */
      max_attempts?: number;
      /** Maximum backoff delay between retries. Range: 100us to 3600s. It has no effect unless `attempts` is above 1. It has no effect without `backoff: exponential`. Default: `"10s"`. */
      max_backoff?: string | Shorthand<Short, 0>;
      /** Alias of `max_backoff`. Default: `"10s"`. */
      max_delay?: string | Shorthand<Short, 0>;
      /** Alias of `factor`. Default: `2.0`. */
      multiplier?: number;
      /** The failure types that trigger a retry. By default, the caller retries all transient failures. It has no effect unless `attempts` is above 1. */
      on?: (Spellings<Short, "error"> | Spellings<Short, "rejected"> | Spellings<Short, "refused"> | Spellings<Short, "timeout"> | Spellings<Short, "not leader"> | Spellings<Short, "deposed"> | Spellings<Short, "unavailable"> | Spellings<Short, "breaker open"> | Spellings<Short, "bulkhead full"> | Spellings<Short, "no connection"> | Spellings<Short, "conflict"> | Spellings<Short, "too many requests"> | Spellings<Short, "bad request"> | Spellings<Short, "unauthorized"> | Spellings<Short, "forbidden"> | Spellings<Short, "not found"> | Spellings<Short, "bad gateway"> | Spellings<Short, "service unavailable"> | Spellings<Short, "gateway timeout"> | Spellings<Short, "not-leader"> | Spellings<Short, "breaker-open"> | Spellings<Short, "bulkhead-full"> | Spellings<Short, "no-connection"> | Spellings<Short, "too-many-requests"> | Spellings<Short, "bad-request"> | Spellings<Short, "not-found"> | Spellings<Short, "bad-gateway"> | Spellings<Short, "service-unavailable"> | Spellings<Short, "gateway-timeout">)[];
      /** Redispatch interval, as in HAProxy: only every nth retry follows `host`, and is sent without backoff. The other retries go to the instance that just failed, unless that instance is marked down. If omitted, every retry follows `host`. Range: 2 to 100. It has no effect unless `attempts` is above 1. */
      redispatch?: number | null;
      /** Host reselection, like `previous_hosts` in Envoy and Istio: while load balancing picks an instance that the call has already tried, it picks again, at most this many times (`host_selection_retry_max_attempts`). If omitted, a retry avoids only the instance that just failed. Range: 1 to 1000. It has no effect unless `attempts` is above 1. It has no effect unless `host` is other. */
      reselect?: number | null;
      /** Honours the Retry-After header: before retrying, the caller waits at least the time that the rate limiter specified. It has no effect unless `attempts` is above 1. Default: `true`. */
      retry_after?: boolean;
      /** Retry throttling, as in gRPC: failures drain a token bucket, and retries are allowed only while the bucket is more than half full. Off if omitted. It has no effect unless `attempts` is above 1. */
      tokens?: {
        /** Capacity of the retry token bucket, which is full at the start of the run. Range: 1 to 1000. Default: `10`. */
        max?: number;
        /** Capacity of the retry token bucket, which is full at the start of the run. Range: 1 to 1000. Default: `10`. */
        most?: number;
        /** Number of tokens that each successful call adds to the retry token bucket. Range: 0.001 to 1000. Default: `0.1`. */
        ratio?: number;
      } | null;
      /** Starts a backoff even if it outlasts the deadline, so that the call times out at its deadline, as in Polly and gRPC. Otherwise such a call fails at once. It has no effect unless `attempts` is above 1. It has no effect without a `deadline`. It has no effect without `backoff: exponential` or `retry_after`. Default: `false`. */
      wait_for_deadline?: boolean;
    };
    /** Alias of `discovery`. */
    service_discovery?: {
      /** How often the caller fetches the callee's instances from the service registry. Range: 1ms to 86400s. Default: `"10s"`. */
      refresh?: string | Shorthand<Short, 0>;
      /** The service registry in which the caller looks up the callee's instances. */
      registry: string;
    } | null;
    /** How long the caller waits for the response to one attempt. Without a timeout, the caller waits indefinitely. Range: 10us to 3600s. */
    timeout?: string | Shorthand<Short, 0> | null;
    /** Relative weights of the callee's instances for `weighted` load balancing, listed in instance order. Each weight must be between 0.001 and 1,000. An instance without an entry in `weights` has weight 1. It has no effect without `balance: weighted`. */
    weights?: number[];
  } | Shorthand<Short, null>>;
  /** Makes the scenario a challenge: a solution must meet every SLO on several seeds, and may change only the settings in `editable`. The budget is an SLO too, such as `cost <= $300`. */
  challenge?: {
    /** The settings that a solution may change. Every other setting that affects a run is locked. */
    editable: {
      /** The largest value that a solution may use. */
      max?: unknown;
      /** The smallest value that a solution may use. */
      min?: unknown;
      /** Path of a setting or a group of settings, such as `nodes.app.replicas` or `calls.*.retry`. `*` matches every node or call. */
      path: string;
      /** The only values that a solution may use, including the initial one; `null` allows leaving the setting out. A list of names, such as `zones`, may contain any of them. A whole node, a handler, a fallback, a price or a service time needs `values`. */
      values?: unknown[];
    }[];
    /** The explanation that the page shows once the challenge is solved. Default: `""`. */
    explanation?: string;
    /** Hints, which the page reveals one at a time. Put the most specific hint last. */
    hints?: string[];
    /** A solution must meet every SLO on each seed from 1 to this number. Range: 2 to 100. Default: `5`. */
    seeds?: number;
    /** Opens the challenge in the workspace, where the diagram can be edited. Default: `false`. */
    workspace?: boolean;
  } | null;
  /** Statements about the lab's results, which are tested over many runs with different random seeds. */
  claims?: {
    /** An SLO that the lab is claimed to meet; `ratio` sets the minimum percentage of runs that must meet it. */
    holds?: string | null;
    /** IDs of the metrics or pass/fail verdicts that must be better with the settings in `set` than with the baseline settings in `than`. Each comparison runs the changed design and the baseline with the same seed. An `improves` claim fails if a key metric, such as availability, goodput or p99 latency, gets clearly worse and is not listed as an accepted trade-off in `price`. */
    improves?: string[];
    /** Alias of `ratio`. Default: `"100%"`. */
    percentage?: string | Shorthand<Short, 0>;
    /** Ids of the metrics that are allowed to get worse as the trade-off for the claimed improvement. */
    price?: string[];
    /** Minimum percentage of runs, each with a different random seed, in which the claim must be true. Range: 0% to 100%. Default: `"100%"`. */
    ratio?: string | Shorthand<Short, 0>;
    /** The statement about the lab that this claim tests, as a plain-language sentence. */
    says?: string;
    /** Number of runs, each with a different random seed, over which the claim is tested. Range: 1 to 10000. Default: `100`. */
    seeds?: number;
    /** Settings to apply before the claim is tested, keyed by control name or parameter path. */
    set?: Record<string, unknown>;
    /** Minimum percentage of runs, each with a different random seed, in which the claim must be true. Range: 0% to 100%. Default: `"100%"`. */
    share?: string | Shorthand<Short, 0>;
    /** The statement about the lab that this claim tests, as a plain-language sentence. */
    text?: string;
    /** The baseline settings against which an `improves` claim is compared. By default, the baseline is the unchanged scenario. */
    than?: Record<string, unknown>;
    /** An SLO that the lab is claimed to miss, both in the run with the default seed and in at least `ratio` (a percentage) of all runs. */
    violates?: string | null;
  }[];
  /** The sliders, switches and choices that the page offers for changing this scenario. */
  controls?: {
    /** Paths of additional parameters that the control sets to the same value. */
    also?: string[];
    /** Name of another control whose value is the upper bound of this control. */
    at_most?: string | null;
    /** Initial value of the control. Set `default` only if the control has a `template` or a `when` condition; other controls start at the value of the parameter that they change. For a control with a `template`, the slider uses the unit in which `default` is written. */
    default?: unknown;
    /** Lowest value on the slider. Users can type a value below the slider's range, down to the parameter's minimum. */
    from?: unknown;
    /** Help text for the control: one sentence that explains its effect. Default: `""`. */
    help?: string;
    /** The label that the page shows beside the control. */
    label: string;
    /** Display labels for particular values of the control, keyed by value. A label given here overrides the value's built-in label (for example, the value `none` is labelled `unbounded` by default). */
    labels?: Record<string, string>;
    /** The name that identifies this control in shared links and in the `--set` flag. Renaming a control breaks existing links to its lab. */
    name: string;
    /** The named options that the control offers, each of which sets a group of parameters. The control starts with its first option selected. */
    options?: {
      /** Name of this control option, as shown on the page and used in shared links. */
      name: string;
      /** The parameter values that this control option sets, keyed by parameter path. */
      set?: Record<string, unknown>;
    }[];
    /** Path of the scenario parameter that the control changes. */
    path?: string | null;
    /** The built-in slider (latency, packet loss, error rate or load) that the page hides in favour of this control. */
    replaces?: "latency" | "loss" | "errors" | "load" | null;
    /** Step size of the slider. Without a step size, the slider snaps to round numbers. */
    step?: unknown;
    /** A template that turns the control's value into the parameter's value: in `exp({})`, the control's value replaces `{}`. In a template, `{*3}` stands for the control's value multiplied by 3. */
    template?: string | null;
    /** Highest value on the slider. Users can type a value above the slider's range, up to the parameter's maximum. */
    to?: unknown;
    /** Shows the control only while the listed parameters have the given values, keyed by parameter path. A control whose `when` condition is not met is hidden and cannot be set. */
    when?: Record<string, unknown>;
  }[];
  /** Cool-down period: requests that start in this final part of the run are excluded from the metrics, because they may not finish in time. Range: 0s to 86400s. Default: `"1s"`. */
  cool_down?: string | Shorthand<Short, 0>;
  /** Alias of `cool_down`. Default: `"1s"`. */
  cooldown?: string | Shorthand<Short, 0>;
  /** Names of up to two sliders that the page shows beside the control of each step. By default, they are latency and packet loss. */
  default_sliders?: string[];
  /** Simulated duration of the run. Range: 1ms to 86400s. Default: `"30s"`. */
  duration?: string | Shorthand<Short, 0>;
  /** The category under which the lab gallery lists this scenario. Default: `"own"`. */
  family?: string;
  /** The faults to inject. */
  faults?: ({
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Crashes processes or whole hosts. A crashed process loses all state that it has not written to disk. */
    fault: "crash";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Whether only the process fails or its whole host fails. After a process crash, the host refuses connections, so callers fail fast. After a host failure, requests get no response, so callers wait until they time out. Default: `"process"`. */
    scope?: "process" | "host";
    /** The instances to crash: a node name, one instance (`db/2`), a zone (`zone:eu/a`), a region (`region:eu`) or a leader (`leader:db`). The target `leader:db` means the replica that leads the node `db` when the fault starts. */
    target: string;
    /** Erases the disks of the targeted store replicas, so that they return empty, as after a disk failure or a lost volume. Default: `false`. */
    wipe_disk?: boolean;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Boot time: how long a restarted instance stays down. Range: 1us to 3600s. Default: `"2s"`. */
    boot?: string | Shorthand<Short, 0>;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Restarts instances: each instance is unavailable until it has booted again. */
    fault: "restart";
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** The instances to restart. */
    target: string;
    /** Erases the disks of the targeted store replicas, so that they return empty, as after a disk failure or a lost volume. Default: `false`. */
    wipe_disk?: boolean;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Boot time of a replacement instance. Range: 1us to 3600s. Default: `"2s"`. */
    boot?: string | Shorthand<Short, 0>;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Alias of `errors`. Default: `"0%"`. */
    error_rate?: string | Shorthand<Short, 0>;
    /** Error rate of the newly deployed version: the percentage of its requests that fail. Range: 0% to 100%. Default: `"0%"`. */
    errors?: string | Shorthand<Short, 0>;
    /** Rolling update: replaces instances a few at a time, while a minimum number of instances keep serving requests. */
    fault: "rollout";
    /** Minimum number of instances that must keep serving during the rolling update. Range: 0 to 1000. Default: `1`. */
    min_available?: number;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Restarts one instance at a time, without checking that the others are up, in place of `min_available`. It is on by default if the target is a replicated store and `min_available` is omitted. Default: `false`. */
    one_at_a_time?: boolean;
    /** Minimum number of instances that must keep serving during the rolling update. Range: 0 to 1000. Default: `1`. */
    serve?: number;
    /** How many times longer the newly deployed version takes to process a request than the old version. Range: 0.01 to 10000. Default: `1.0`. */
    slowdown?: number;
    /** The instances to replace. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Removes all entries from a cache. */
    fault: "flush";
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** The cache to flush. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When this fault ends, every instance that it has taken down recovers. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Random outages: each instance fails and recovers independently. */
    fault: "outages";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When this fault ends, every instance that it has taken down recovers. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Mean time to failure (MTTF) of an instance, exponentially distributed. Range: 100us to 86400s. Default: `"99s"`. */
    mttf?: string | Shorthand<Short, 0>;
    /** Mean time to repair (MTTR) of an instance, exponentially distributed. Range: 100us to 86400s. Default: `"1s"`. */
    mttr?: string | Shorthand<Short, 0>;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Whether only the process fails or its whole host fails. After a process crash, the host refuses connections, so callers fail fast. After a host failure, requests get no response, so callers wait until they time out. Default: `"process"`. */
    scope?: "process" | "host";
    /** The instances that fail: a node name, one instance (`db/2`), a zone (`zone:eu/a`), a region (`region:eu`) or a leader (`leader:db`). The target `leader:db` means the replica that leads the node `db` when the fault starts. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When the chaos test ends, every fault that it injected ends too. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Mean duration of each random fault that chaos testing injects, exponentially distributed. Range: 1ms to 86400s. Default: `"1s"`. */
    each?: string | Shorthand<Short, 0>;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Mean time between the random faults that chaos testing injects into one instance, exponentially distributed. Range: 10ms to 86400s. Default: `"10s"`. */
    every?: string | Shorthand<Short, 0>;
    /** Chaos testing: injects random faults, such as crashes, pauses and network partitions. */
    fault: "chaos";
    /** The fault types from which chaos testing picks at random. */
    kinds?: ("crash" | "host" | "pause" | "slow" | "errors" | "latency" | Spellings<Short, "cut"> | Spellings<Short, "network-partition"> | Spellings<Short, "partition">)[];
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When the chaos test ends, every fault that it injected ends too. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Mean duration of each random fault that chaos testing injects, exponentially distributed. Range: 1ms to 86400s. Default: `"1s"`. */
    mean_duration?: string | Shorthand<Short, 0>;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Random seed from which chaos testing generates its faults. The chaos seed is independent of the run's seed, so runs with different seeds get the same faults. Range: 0 to 1000000. Default: `1`. */
    seed?: number;
    /** Where chaos testing injects faults: node names, instances (`db/2`), zones (`zone:eu/a`) or regions (`region:eu`). */
    targets: string[];
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Pauses processes, as in a garbage collection (GC) pause. A paused process keeps its state and handles waiting requests when it resumes. */
    fault: "pause";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** The instances to pause. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Slows the disk instead of processing: each fsync takes `factor` times as long. Default: `false`. */
    disk?: boolean;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Slowdown factor: how many times longer the instances take to process work that starts during the fault. Range: 0.01 to 10000. Default: `10.0`. */
    factor?: number;
    /** Slows instances down by multiplying their processing time by a factor. */
    fault: "slow";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** The instances to slow down. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Network partition: blocks messages between two groups of nodes. */
    fault: Spellings<Short, "cut">;
    /** The nodes, instances, zones or regions on one side of the network partition. The target `leader:db+1` selects two replicas of the node `db`: the current leader and the replica after it in replica order. */
    from: string[];
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Makes the partition asymmetric: only messages sent from the `from` side to the `to` side are blocked. Default: `false`. */
    one_way?: boolean;
    /** The second side of the network partition: the nodes, instances, zones or regions that are cut off from those in `from`. By default, the `from` side is partitioned from all other nodes. */
    to?: string[] | null;
  } | {
    /** One-way latency added to each message. Range: 0s to 3600s. Default: `"100ms"`. */
    add?: string | Shorthand<Short, 0>;
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Adds network latency to links. */
    fault: "latency";
    /** The nodes, instances, zones or regions at one end of the links that get extra latency. By default, the latency is added to the links of all nodes. */
    from?: string[] | null;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident. Default: `false`. */
    slider?: boolean;
    /** The nodes, instances, zones or regions at the other end of the links that get extra latency. By default, the latency is added between the `from` nodes and all other nodes. */
    to?: string[] | null;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Increases the packet loss rate of network links. */
    fault: "loss";
    /** The nodes, instances, zones or regions at one end of the links that lose packets. By default, the packet loss affects the links of all nodes. */
    from?: string[] | null;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Applies the packet loss in one direction only: to messages sent from the `from` side to the `to` side. Default: `false`. */
    one_way?: boolean;
    /** Alias of `ratio`. Default: `"10%"`. */
    percentage?: string | Shorthand<Short, 0>;
    /** Alias of `ratio`. Default: `"10%"`. */
    rate?: string | Shorthand<Short, 0>;
    /** Packet loss rate during the fault. A link whose packet loss rate is already higher than `ratio` keeps its higher rate. Range: 0% to 100%. Default: `"10%"`. */
    ratio?: string | Shorthand<Short, 0>;
    /** Packet loss rate during the fault. A link whose packet loss rate is already higher than `ratio` keeps its higher rate. Range: 0% to 100%. Default: `"10%"`. */
    share?: string | Shorthand<Short, 0>;
    /** Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident. Default: `false`. */
    slider?: boolean;
    /** The nodes, instances, zones or regions at the other end of the links that lose packets. By default, packets are lost between the `from` nodes and all other nodes. */
    to?: string[] | null;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Makes instances fail a percentage of requests with an error. */
    fault: "errors";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Alias of `ratio`. Default: `"10%"`. */
    percentage?: string | Shorthand<Short, 0>;
    /** Alias of `ratio`. Default: `"10%"`. */
    rate?: string | Shorthand<Short, 0>;
    /** Error rate: the percentage of requests that fail. Range: 0% to 100%. Default: `"10%"`. */
    ratio?: string | Shorthand<Short, 0>;
    /** Error rate: the percentage of requests that fail. Range: 0% to 100%. Default: `"10%"`. */
    share?: string | Shorthand<Short, 0>;
    /** Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident. Default: `false`. */
    slider?: boolean;
    /** The instances that return errors. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. It has no effect without an `offset` or a `rate`. */
    at: string | Shorthand<Short, 0>;
    /** If true, the skewed clock is behind the true time by `offset` instead of ahead of it. It has no effect without an `offset`. Default: `false`. */
    behind?: boolean;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. It has no effect without an `offset` or a `rate`. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Clock skew: shifts a host's clock or makes it run fast or slow. A clock that runs fast or slow also makes the host's timers fire early or late. */
    fault: "clock";
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. It has no effect without an `offset` or a `rate`. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** How far the skewed clock is from the true time. The skewed clock is ahead of the true time unless `behind` is true. Range: 0s to 86400s. Default: `"0s"`. */
    offset?: string | Shorthand<Short, 0>;
    /** Clock drift: the clock's speed as a multiple of the speed of an accurate clock. A clock with rate 1 is accurate, and a clock with rate 1.1 gains six minutes per hour. Range: 0.1 to 10. Default: `1.0`. */
    rate?: number;
    /** The instances whose clocks are skewed. */
    target: string;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Changes a parameter during the run. */
    fault: "set";
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Path of the parameter that the fault changes, such as `nodes.app.concurrency`. */
    path: string;
    /** The new value of the parameter. */
    value: unknown;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Network partition: blocks messages between two groups of nodes. */
    fault: Spellings<Short, "network-partition">;
    /** The nodes, instances, zones or regions on one side of the network partition. The target `leader:db+1` selects two replicas of the node `db`: the current leader and the replica after it in replica order. */
    from: string[];
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Makes the partition asymmetric: only messages sent from the `from` side to the `to` side are blocked. Default: `false`. */
    one_way?: boolean;
    /** The second side of the network partition: the nodes, instances, zones or regions that are cut off from those in `from`. By default, the `from` side is partitioned from all other nodes. */
    to?: string[] | null;
  } | {
    /** Simulated time at which the fault starts. Range: 0s to 86400s. */
    at: string | Shorthand<Short, 0>;
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    duration?: string | Shorthand<Short, 0> | null;
    /** Whether the fault is injected; set to false to disable the fault without deleting it. Default: `true`. */
    enabled?: boolean;
    /** Network partition: blocks messages between two groups of nodes. */
    fault: Spellings<Short, "partition">;
    /** The nodes, instances, zones or regions on one side of the network partition. The target `leader:db+1` selects two replicas of the node `db`: the current leader and the replica after it in replica order. */
    from: string[];
    /** Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. Range: 0s to 86400s. */
    lasts?: string | Shorthand<Short, 0> | null;
    /** Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed fault by its zero-based index, as in `faults.0.duration`. */
    name?: string | null;
    /** Makes the partition asymmetric: only messages sent from the `from` side to the `to` side are blocked. Default: `false`. */
    one_way?: boolean;
    /** The second side of the network partition: the nodes, instances, zones or regions that are cut off from those in `from`. By default, the `from` side is partitioned from all other nodes. */
    to?: string[] | null;
  })[];
  /** Latency, packet loss, errors and load that apply to the whole system. */
  global?: {
    /** Alias of `errors`. Default: `"0%"`. */
    error_rate?: string | Shorthand<Short, 0>;
    /** Probability that a request fails with an error, at every service and store. Range: 0% to 100%. Default: `"0%"`. */
    errors?: string | Shorthand<Short, 0>;
    /** One-way latency added to every message on every link. Range: 0s to 60s. Default: `"0s"`. */
    latency?: string | Shorthand<Short, 0>;
    /** Load multiplier: scales the traffic of every client. The load multiplier applies to the request rate of an open-loop workload and to the number of users of a closed-loop workload. Range: 0.01 to 1000. Default: `1.0`. */
    load?: number;
    /** Packet loss rate on every network link. A stream (TCP-like) link retransmits a lost message after a delay. Range: 0% to 100%. Default: `"0%"`. */
    loss?: string | Shorthand<Short, 0>;
    /** Alias of `loss`. Default: `"0%"`. */
    packet_loss?: string | Shorthand<Short, 0>;
  };
  /** The lab's id, if this scenario is a lab. */
  id?: string | null;
  /** Names of sliders that hardly change the first two `story.tiles`, if that is the lesson. The page says so below the slider in use, if its curve is flat. */
  immune_to?: string[];
  /** The pages that demonstrate a built-in lab's pattern, before the lab asks its question. */
  introduction?: {
    /** Whether the figure shows its callout beside the caption. By default, it is as in the introduction, or else true. */
    callout?: boolean | null;
    /** Names of up to three controls. By default, they are the introduction's, or else those that the lab opens with. */
    controls?: string[];
    /** The figure. By default, it is the introduction's, or else `story.figure`. */
    figure?: string | null;
    /** The figure follows the first request that arrives at or after this time. With `none`, it follows no request. Range: 0s to 86400s. */
    follow: string | Shorthand<Short, 0>;
    /** The start of the first page. Range: 0s to 86400s. */
    from: string | Shorthand<Short, 0>;
    /** The pages. Each plays in a loop. */
    pages: {
      /** Whether the figure shows its callout beside the caption. By default, it is as in the introduction, or else true. */
      callout?: boolean | null;
      /** Names of up to three controls. By default, they are the introduction's, or else those that the lab opens with. */
      controls?: string[];
      /** The process that the text asks the reader to crash, such as `db/2`. A click on it crashes it at once. */
      crash?: string | null;
      /** The figure. By default, it is the introduction's, or else `story.figure`. */
      figure?: string | null;
      /** Replaces the introduction's `follow` on this page. Range: 0s to 86400s. */
      follow?: string | Shorthand<Short, 0> | null;
      /** The start of this page. By default, it is the end of the previous page. Range: 0s to 86400s. */
      from?: string | Shorthand<Short, 0> | null;
      /** The heading. By default, it is the scenario's title. */
      heading?: string | null;
      /** The playback time of one loop. By default, it is the introduction's, or else 4 s. Range: 1s to 20s. */
      plays?: string | Shorthand<Short, 0> | null;
      /** The settings of the run, keyed by control name or parameter path. A page's settings are added to the introduction's. */
      set?: Record<string, unknown>;
      /** The time at which playback rests, and that a paused figure shows. By default, it is the middle of the page. Range: 0s to 86400s. */
      still?: string | Shorthand<Short, 0> | null;
      /** What happens in this time range. */
      text: string;
      /** Ids of up to two metrics. By default, they are the introduction's, or else `story.tiles`. */
      tiles?: string[];
      /** The end of this page. Range: 0s to 86400s. */
      until: string | Shorthand<Short, 0>;
    }[];
    /** The playback time of one loop. By default, it is the introduction's, or else 4 s. Range: 1s to 20s. */
    plays?: string | Shorthand<Short, 0> | null;
    /** The settings of the run, keyed by control name or parameter path. A page's settings are added to the introduction's. */
    set?: Record<string, unknown>;
    /** Ids of up to two metrics. By default, they are the introduction's, or else `story.tiles`. */
    tiles?: string[];
  } | null;
  /** Network latency, packet loss and bandwidth. */
  network?: {
    /** Bandwidth of each link in one direction, in bytes per second. Unlimited if omitted. Range: 1B to 1000GB. */
    bandwidth?: string | Shorthand<Short, 0> | null;
    /** Percentage of messages on datagram (UDP-like) links that are delivered twice. Range: 0% to 100%. Default: `"0%"`. */
    duplicate?: string | Shorthand<Short, 0>;
    /** One-way latency between any two regions that have no entry in `regions`. Default: `"40ms"`. */
    inter_region?: string | Shorthand<Short, 0>;
    /** Alias of `zones`. Default: `"1ms"`. */
    inter_zone?: string | Shorthand<Short, 0>;
    /** One-way latency between hosts in the same zone. Default: `"500us"`. */
    latency?: string | Shorthand<Short, 0>;
    /** Network settings for the link between two specific nodes, keyed by `caller->callee`. A link's settings apply to messages in both directions. */
    links?: Record<string, {
      /** Bandwidth of this link in each direction, in bytes per second. Defaults to `network.bandwidth`. Range: 1B to 1000GB. */
      bandwidth?: string | Shorthand<Short, 0> | null;
      /** Extra one-way delay on this link for specific message types. Message types are named as in the event log, such as `write` or `vote`. Use a per-message-type delay to model the processing or disk time that the sender needs before it sends the message. */
      kinds?: Record<string, string | Shorthand<Short, 0>>;
      /** One-way latency of this link. By default, a link's latency depends on the zones of its two nodes, as set in `network`. */
      latency?: string | Shorthand<Short, 0> | null;
      /** Packet loss rate of this link. Defaults to `network.loss`. Range: 0% to 100%. */
      loss?: string | Shorthand<Short, 0> | null;
      /** Alias of `loss`. */
      packet_loss?: string | Shorthand<Short, 0> | null;
      /** Whether messages use a stream (like TCP) or datagrams (like UDP). Default: `"stream"`. */
      transport?: "stream" | "datagram";
    }>;
    /** Packet loss rate. A stream (TCP-like) link retransmits a lost message. On a datagram (UDP-like) link, a lost message never arrives. Range: 0% to 100%. Default: `"0%"`. */
    loss?: string | Shorthand<Short, 0>;
    /** Alias of `loss`. Default: `"0%"`. */
    packet_loss?: string | Shorthand<Short, 0>;
    /** One-way latency between specific pairs of regions, keyed by a region pair such as `eu~us`. */
    regions?: Record<string, string | Shorthand<Short, 0>>;
    /** Percentage of messages on datagram (UDP-like) links that are delayed so that they arrive out of order. Range: 0% to 100%. Default: `"0%"`. */
    reorder?: string | Shorthand<Short, 0>;
    /** Extra delay added to each datagram that the network delivers out of order. Range: 0s to 3600s. It has no effect without `reorder`. Default: `"10ms"`. */
    reorder_by?: string | Shorthand<Short, 0>;
    /** Initial retransmission timeout of a stream (TCP-like) link. The retransmission timeout doubles each time the same message is lost. Range: 1ms to 60s. Default: `"200ms"`. */
    retransmit?: string | Shorthand<Short, 0>;
    /** One-way latency between any two regions that have no entry in `regions`. Default: `"40ms"`. */
    wide?: string | Shorthand<Short, 0>;
    /** One-way latency between zones in the same region. Default: `"1ms"`. */
    zones?: string | Shorthand<Short, 0>;
  };
  /** The nodes of the system, such as clients, services and stores, keyed by name. */
  nodes: Record<string, {
    /** A client that generates requests. */
    kind: "client";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** The client's availability zone, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string | Shorthand<Short, string[]>;
    /** A list of one availability zone, in place of `zone`. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** A load balancer that forwards each request to one instance of its backend. */
    kind: Spellings<Short, "balancer">;
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$20"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Number of load balancer replicas. Range: 1 to 200. Default: `1`. */
    replicas?: number;
    /** Weighted traffic splitting: the backend pools and their relative weights, such as `{"blue": 90, "green": 10}`. Each request goes to a randomly chosen backend pool, with a probability proportional to the pool's weight. If `to` is omitted, the load balancer forwards every request to the single backend listed in `calls`. */
    to?: Record<string, number> | Shorthand<Short, string>;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Authentication: the service verifies each request's credentials and rejects forged requests with HTTP 401. Without authentication, the service trusts every caller. */
    authenticate?: {
      /** Time that the service takes to verify the credentials of one request. Verifying credentials occupies a thread, even for a forged request. Default: `"1ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Horizontal autoscaling by CPU or thread utilisation, like the Kubernetes Horizontal Pod Autoscaler (HPA). Off if omitted. */
    autoscale?: {
      /** The autoscaler's stabilisation windows and scaling rate limits. By default, one scale-up can raise the replica count to twice the current count or to 4 replicas, whichever is higher. By default, the autoscaler waits 5 minutes before it scales down. */
      behavior?: {
        /** The autoscaler's rules for scaling down. By default, the autoscaler may remove any number of replicas after a stabilisation window of 5 minutes. */
        down?: {
          /** Maximum percentage of the current replicas that the autoscaler may add or remove per `period`. Range: 1% to 10000%. */
          percent?: string | Shorthand<Short, 0> | null;
          /** The time period to which the autoscaler's `pods` and `percent` limits apply. Range: 100ms to 1800s. It has no effect without `pods` or `percent`. Default: `"15s"`. */
          period?: string | Shorthand<Short, 0>;
          /** Maximum number of replicas that the autoscaler may add or remove per `period`. Range: 1 to 1000. */
          pods?: number | null;
          /** Which scaling limit applies when both `pods` and `percent` are set (`selectPolicy` in Kubernetes). Default: `"max"`. */
          select?: "max" | "min" | "disabled";
          /** How far utilisation may deviate from the target, as a percentage of the target, before the autoscaler scales up (in `behavior.up`) or down (in `behavior.down`). Defaults to `autoscale.tolerance`. Range: 0% to 100%. */
          tolerance?: string | Shorthand<Short, 0> | null;
          /** Stabilisation window: how long the autoscaler must keep recommending a scale-up or scale-down before it applies the change. To prevent flapping, a scale-up uses the lowest replica count recommended during the stabilisation window, and a scale-down uses the highest. The stabilisation window defaults to 0 s for scaling up and 300 s for scaling down. Range: 0s to 3600s. */
          window?: string | Shorthand<Short, 0> | null;
        };
        /** The autoscaler's rules for scaling up. By default, the autoscaler may add 4 replicas or double the replica count every 15 s, whichever adds more. */
        up?: {
          /** Maximum percentage of the current replicas that the autoscaler may add or remove per `period`. Range: 1% to 10000%. */
          percent?: string | Shorthand<Short, 0> | null;
          /** The time period to which the autoscaler's `pods` and `percent` limits apply. Range: 100ms to 1800s. Default: `"15s"`. */
          period?: string | Shorthand<Short, 0>;
          /** Maximum number of replicas that the autoscaler may add or remove per `period`. Range: 1 to 1000. */
          pods?: number | null;
          /** Which scaling limit applies when both `pods` and `percent` are set (`selectPolicy` in Kubernetes). Default: `"max"`. */
          select?: "max" | "min" | "disabled";
          /** How far utilisation may deviate from the target, as a percentage of the target, before the autoscaler scales up (in `behavior.up`) or down (in `behavior.down`). Defaults to `autoscale.tolerance`. Range: 0% to 100%. */
          tolerance?: string | Shorthand<Short, 0> | null;
          /** Stabilisation window: how long the autoscaler must keep recommending a scale-up or scale-down before it applies the change. To prevent flapping, a scale-up uses the lowest replica count recommended during the stabilisation window, and a scale-down uses the highest. The stabilisation window defaults to 0 s for scaling up and 300 s for scaling down. Range: 0s to 3600s. */
          window?: string | Shorthand<Short, 0> | null;
        };
      } | null;
      /** Target consumer lag per replica, in events (`lagThreshold` in KEDA). If `lag` is set, the autoscaler scales on the service's total consumer lag instead of its utilisation. Range: 1 to 1000000000. */
      lag?: number | null;
      /** Maximum number of replicas that the autoscaler may run. Range: 1 to 1000. Default: `10`. */
      max?: number;
      /** Alias of `max`. Default: `10`. */
      max_replicas?: number;
      /** Minimum number of replicas that the autoscaler keeps. Range: 1 to 1000. Default: `1`. */
      min?: number;
      /** Alias of `min`. Default: `1`. */
      min_replicas?: number;
      /** Interval between the autoscaler's scaling decisions. Each scaling decision uses the mean utilisation since the previous decision. Range: 100ms to 3600s. Default: `"15s"`. */
      period?: string | Shorthand<Short, 0>;
      /** The autoscaler's target utilisation, measured as CPU usage relative to `cpu.request`. For a service without `cpu` settings, utilisation is the percentage of busy threads. Range: 1% to 10000%. It has no effect beside `lag`, which replaces it. Default: `"80%"`. */
      target?: string | Shorthand<Short, 0>;
      /** Tolerance: the autoscaler scales only if utilisation deviates from the target by more than this percentage of the target. Range: 0% to 100%. Default: `"10%"`. */
      tolerance?: string | Shorthand<Short, 0>;
    } | null;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. A request keeps its thread while it waits for a downstream call to return. Range: 1 to 100000. Default: `16`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `16`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Contention: a replica's processing time per request grows with the number of concurrent requests. Off if omitted. */
    contention?: {
      /** Linear slowdown: the fraction by which each additional concurrent request increases a replica's processing time. Range: 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Quadratic slowdown (coherence cost): with n other concurrent requests, a request's processing time grows by the fraction `quadratic` × n². Range: 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    /** The CPU cores and CPU limit of each replica, shared by all its threads. Without `cpu` settings, every thread has its own core. */
    cpu?: {
      /** Number of CPU cores per replica. By default, a replica has 4 cores, or more if its CPU `request` or `limit` exceeds 4 cores. Range: 1 to 1024. */
      cores?: number | null;
      /** CPU limit per replica, in cores (CFS quota). A replica that uses up its CPU quota (`limit` times `period`) is throttled until the next period begins. Unlimited if omitted. Range: 0.001 to 1024. */
      limit?: number | null;
      /** CFS period: the interval at which the Linux scheduler refills a replica's CPU quota. Range: 1ms to 1s. It has no effect without `limit`. Default: `"100ms"`. */
      period?: string | Shorthand<Short, 0>;
      /** Kubernetes CPU request per replica, in cores (0.2 equals 200m). The autoscaler measures CPU utilisation as a percentage of the CPU request. The CPU request does not affect how fast a replica runs. The CPU request defaults to the CPU limit, or to the number of cores if there is no limit. Range: 0.001 to 1024. */
      request?: number | null;
    } | null;
    /** Each handler that has a lasting effect, with the handler that undoes it, as in `{ charge: refund }`, or with `none`. The saga check `all-or-compensated` counts both for each saga. Write `{}` for a service that only does lookups or sends notifications. If omitted, the effects are inferred from the handlers that a step and its compensation call. */
    effects?: Record<string, string> | null;
    /** Endpoint propagation delay: how long callers keep sending requests to a replica after it starts to terminate or stops being ready. A rollout drops requests unless the preStop delay (`shutdown.delay`) is longer. Range: 0s to 3600s. Default: `"500ms"`. */
    endpoint_delay?: string | Shorthand<Short, 0>;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** The service's request handlers, each a named list of steps. A request runs the first handler that exists, in this order: the handler for its request type, the handler for its operation (`read` or `write`), the handler `any`. An event runs the handler named after its topic; if no such handler exists, the event runs the handler for write requests. A call that sets `endpoint` runs the handler with that name. */
    handlers?: Record<string, ({
      /** Processing time, as a constant or a distribution. It occupies a thread. */
      work: string | Shorthand<Short, 0>;
    } | {
      /** Calls this node and waits for the response. The handler fails if the call fails. */
      call: string;
    } | {
      /** Calls these nodes concurrently. Every call must succeed. */
      parallel: string[];
    } | {
      /** Calls these nodes without waiting for their responses. */
      async: string[];
    } | {
      /** Reads the request's key from this store, even if the request is a write. */
      read: string;
    } | {
      /** Writes the key to this store if it is unchanged since the preceding `read`; otherwise the handler fails with a conflict. */
      compare_and_set: string;
    } | {
      /** Fails the request at random: a map from HTTP status to probability. */
      fail: Record<string, string | Shorthand<Short, 0>>;
    } | {
      /** A delay that holds the thread and uses no CPU, as a constant or a distribution. */
      wait: string | Shorthand<Short, 0>;
    } | {
      /** Runs one of several lists of steps, chosen at random by weight. */
      branch: {
        /** The steps to run if the handler takes this branch. */
        do: StepFields<Short>[];
        /** Relative weight of this branch; the probability of taking the branch is its weight divided by the sum of all branch weights. Range: 0 to 1000000000000. Default: `1.0`. */
        weight?: number;
      }[];
    } | {
      /** Poison requests: this percentage of client requests crashes the replica. */
      poison: string | Shorthand<Short, 0>;
    } | {
      /** Whether a response from the `else` steps counts as degraded (a fallback), which excludes it from goodput. Set `degraded` to false if the `else` steps return a complete response, for example by failing over to another region. Default: `true`. */
      degraded?: boolean;
      /** The fallback steps that run if a step in `try` fails. If `else` is empty, the handler ignores the failure and continues. */
      else?: StepFields<Short>[];
      /** The steps to attempt first; if one of them fails, the `else` steps run. */
      try: StepFields<Short>[];
    } | {
      /** The cache in which this step looks up the request's key (cache-aside). */
      cached: string;
      /** The steps that access the underlying data, which run on a cache miss and on every write. After a cache miss, the value that the `load` steps return is stored in the cache. */
      load: StepFields<Short>[];
      /** How a read proceeds if its cache lookup fails. If storing or invalidating a cache entry fails, the handler always ignores the error. Default: `"load"`. */
      on_error?: "load" | "fail";
      /** How a write updates or invalidates the cached value. Default: `"invalidate"`. */
      on_write?: "invalidate" | "event" | "update" | "nothing";
    } | {
      /** Number of parallel calls in the fan-out. Range: 1 to 1000. Default: `10`. */
      calls?: number;
      /** The node that receives the parallel calls. Each call is routed separately to one of its instances. */
      fan_out: string;
      /** Number of fan-out calls that must respond before the handler continues. If `need` is omitted or exceeds `calls`, the handler waits for all responses. A request that continues without all fan-out responses counts as a fallback (degraded response). Range: 0 to 1000. */
      need?: number | null;
      /** How long a fan-out waits for all responses; after this time, the handler continues once it has `need` responses. By default, a fan-out ends as soon as the required number of responses (`need`) has arrived. Range: 10us to 3600s. */
      within?: string | Shorthand<Short, 0> | null;
    } | {
      /** The steps to run while the lock is held. The handler releases the lock at the end of this critical section, even if a step fails. If the handler crashes or exceeds its deadline, the lock stays held until its lease expires. */
      do: StepFields<Short>[];
      /** The lock service from which this step acquires the lock for the request's key. */
      locked: string;
    } | {
      /** The database that runs the transaction. */
      at: string;
      /** Name of the transaction to run, which must be defined in the database's `transactions` parameter. */
      transaction: string;
    } | {
      /** Makes the handler wait until the broker acknowledges the published event. When `confirmed` is true, the handler fails if the broker does not acknowledge the event. Default: `true`. */
      confirmed?: boolean;
      /** The topic to which this step publishes an event. */
      publish: string;
      /** The broker to which this step publishes the event. */
      to: string;
      /** Publishes the new event and acknowledges the consumed event in one atomic transaction, as in Kafka transactions. A transactional publish must go to the same broker that delivered the consumed event. Default: `false`. */
      transactional?: boolean;
    } | {
      /** The service to call, or a load balancer in front of that service. */
      call: string;
      /** The name of the handler to run in the called service. */
      endpoint: string;
    } | {
      /** Maximum number of loop iterations that run concurrently. Range: 1 to 10000. Default: `1`. */
      concurrency?: number;
      /** The steps to run in each iteration of the loop. */
      do: StepFields<Short>[];
      /** Number of times that the handler runs the steps in `do`. Range: 0 to 10000. */
      repeat: number;
    } | {
      /** Lists of steps that the handler runs concurrently, waiting for all of them to finish. */
      parallel: StepFields<Short>[][];
    } | {
      /** Lists of steps that the handler starts in the background, without waiting for their results. */
      async: StepFields<Short>[][];
    } | {
      /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
      correlation: string | Shorthand<Short, 0>;
      /** Processing time of this handler step. */
      work: string | Shorthand<Short, 0>;
    } | {
      /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
      correlation: string | Shorthand<Short, 0>;
      /** Time for which this step holds the thread without using the CPU. */
      wait: string | Shorthand<Short, 0>;
    })[]>;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** A service that handles requests and may call other nodes. */
    kind: "service";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Liveness probe: a replica that fails this health check is killed and restarted. The first restart after a failed liveness probe is immediate, and later restarts back off exponentially (CrashLoopBackOff). The restart backoff is set under `startup`, and by default doubles from 10 s up to 300 s. Off if omitted. */
    liveness?: {
      /** Whether the probe opens a TCP connection or sends an HTTP request. Default: `"http"`. */
      check?: "tcp" | "http";
      /** Initial delay: the time from the start of a replica to its first probe. Replicas that are already running when the run begins skip the initial delay. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** The handler that an HTTP probe runs, for example a deep check that calls a dependency. If `endpoint` is omitted, an HTTP probe still waits for a free thread on the replica, but runs no handler. */
      endpoint?: string | null;
      /** Failure threshold: the number of consecutive failed probes after which the replica is marked not ready (readiness) or is restarted (liveness). Range: 1 to 10000. Default: `3`. */
      failures?: number;
      /** Interval between probes. Range: 1ms to 3600s. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Success threshold: the number of consecutive passed probes after which the replica is ready. The success threshold of a liveness probe must be 1. Range: 1 to 10000. Default: `1`. */
      successes?: number;
      /** Timeout of one probe, including the time that the probe waits for a free thread. Range: 100us to 3600s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | null;
    /** Out-of-memory (OOM) kill: a replica crashes and restarts when its number of running and queued requests exceeds a limit. Off if omitted. */
    out_of_memory?: {
      /** Maximum number of running and queued requests that a replica can hold before it runs out of memory. Range: 1 to 10000000. Default: `1000`. */
      requests?: number;
    } | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Readiness probe: callers send no requests to a replica that is not ready. Off if omitted. */
    readiness?: {
      /** Whether the probe opens a TCP connection or sends an HTTP request. Default: `"http"`. */
      check?: "tcp" | "http";
      /** Initial delay: the time from the start of a replica to its first probe. Replicas that are already running when the run begins skip the initial delay. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** The handler that an HTTP probe runs, for example a deep check that calls a dependency. If `endpoint` is omitted, an HTTP probe still waits for a free thread on the replica, but runs no handler. */
      endpoint?: string | null;
      /** Failure threshold: the number of consecutive failed probes after which the replica is marked not ready (readiness) or is restarted (liveness). Range: 1 to 10000. Default: `3`. */
      failures?: number;
      /** Interval between probes. Range: 1ms to 3600s. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Success threshold: the number of consecutive passed probes after which the replica is ready. The success threshold of a liveness probe must be 1. Range: 1 to 10000. Default: `1`. */
      successes?: number;
      /** Timeout of one probe, including the time that the probe waits for a free thread. Range: 100us to 3600s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | null;
    /** Service registration: each replica sends periodic heartbeats to stay in a service registry or in a broker's consumer group. Off if omitted. */
    registers?: {
      /** The service registry or broker to which each replica sends heartbeats. */
      at: string;
      /** Interval between the heartbeats that each replica sends. Range: 1ms to 3600s. Default: `"3s"`. */
      every?: string | Shorthand<Short, 0>;
    } | null;
    /** Whether a replica whose process has exited is removed from load balancing even without a readiness probe, as a pod is removed from its Kubernetes Service. Default: `false`. */
    remove_exited?: boolean;
    /** Number of service replicas at the start of the run. Autoscaling or a `set` fault can change the number of replicas during the run. Range: 1 to 1000. Default: `1`. */
    replicas?: number;
    /** The deployment strategy that the service follows when a `rollout` fault deploys a new version. Without a deployment strategy, a rollout stops each replica and restarts it with the new version. */
    rollout?: {
      /** Automatic rollback based on the new version's error rate. If `analysis` is omitted, a canary release uses the default rollback thresholds, and other deployment strategies never roll back automatically. */
      analysis?: {
        /** Number of error rate checks that the new version must pass during a rollout. Range: 1 to 1000. Default: `1`. */
        checks?: number;
        /** Interval between checks of the new version's error rate. Range: 100ms to 3600s. Default: `"10s"`. */
        interval?: string | Shorthand<Short, 0>;
        /** Rollback threshold: the rollout is rolled back if the new version's error rate exceeds this percentage. The new version's error rate includes timeouts and rejected requests. Range: 0% to 100%. Default: `"5%"`. */
        max_error_rate?: string | Shorthand<Short, 0>;
        /** Minimum number of requests, including retries, that the new version must receive before its error rate is checked. If the new version has received too few requests, the check is postponed by one interval. Range: 1 to 1000000. Default: `1`. */
        min_requests?: number;
      } | null;
      /** Number of canary replicas: the replicas that get the new version first, so that its error rate can be checked before the rollout continues. A percentage of the replicas is rounded up. Defaults to 1. Range: 1 to 1000. */
      canary?: any;
      /** Maximum number of extra replicas during a rolling update or canary release (`maxSurge` in Kubernetes): a count, or a percentage of the replicas, rounded up. Defaults to 25%. Range: 0 to 1000. */
      max_surge?: any;
      /** Maximum number of replicas that may be unavailable during a rolling update or canary release (`maxUnavailable` in Kubernetes): a count, or a percentage of the replicas, rounded down. Defaults to 25%. Range: 0 to 1000. */
      max_unavailable?: any;
      /** Deployment strategy. Default: `"rolling"`. */
      strategy?: "rolling" | "recreate" | "blue-green" | "canary";
      /** Counts terminating replicas towards `max_surge`. With a surge of 0, a new replica then starts only after the old replica has exited, as in a Kubernetes `StatefulSet`. Default: `false`. */
      wait_for_exit?: boolean;
    } | null;
    /** Graceful shutdown: a replica finishes its in-flight requests before a scale-down or a rollout removes it. Without graceful shutdown, a removed replica is killed immediately. */
    shutdown?: {
      /** How long a terminating replica keeps accepting requests (the Kubernetes preStop delay). Requests fail unless this delay is longer than the service's `endpoint_delay`. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** Termination grace period: the total time that a replica has to shut down, including the preStop `delay`. A replica that still has requests in flight at the end of the grace period is killed. A longer preStop delay is cut short, and the replica then has 2 s to finish its requests. Range: 0s to 3600s. Default: `"30s"`. */
      grace?: string | Shorthand<Short, 0>;
    } | null;
    /** The boot time and startup probe of replicas that start during the run. Without `startup` settings, a new replica is ready to serve requests immediately. */
    startup?: {
      /** Initial restart backoff (`CrashLoopBackOff` in Kubernetes): the delay before a failing replica's second restart; the first restart is immediate. The restart delay doubles with each further restart. Range: 0s to 3600s. Default: `"10s"`. */
      back_off?: string | Shorthand<Short, 0>;
      /** Initial restart backoff (`CrashLoopBackOff` in Kubernetes): the delay before a failing replica's second restart; the first restart is immediate. The restart delay doubles with each further restart. Range: 0s to 3600s. Default: `"10s"`. */
      backoff?: string | Shorthand<Short, 0>;
      /** Boot time of a replica. A replica opens its pooled connections only after it has booted. A boot that takes longer than `delay` + `period` × `failures` ends in a crash loop. Default: `"2s"`. */
      boot_time?: string | Shorthand<Short, 0>;
      /** Initial delay: the time from the start of a replica to its first startup probe. Range: 0s to 3600s. It has no effect without the startup `probe`. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** Failure threshold: the number of failed startup probes after which a replica is restarted. Range: 1 to 10000. It has no effect without the startup `probe`. Default: `3`. */
      failures?: number;
      /** Maximum restart backoff: the longest delay before a failing replica is restarted. Range: 0s to 86400s. Default: `"300s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum restart backoff: the longest delay before a failing replica is restarted. Range: 0s to 86400s. Default: `"300s"`. */
      max_backoff?: string | Shorthand<Short, 0>;
      /** Interval between startup probes. Range: 1ms to 3600s. It has no effect without the startup `probe`. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Whether the replica has a startup probe. Without a startup probe, the liveness and readiness probes run during the boot and fail, and a replica without a readiness probe receives requests while it boots. Default: `true`. */
      probe?: boolean;
      /** Boot time of a replica. A replica opens its pooled connections only after it has booted. A boot that takes longer than `delay` + `period` × `failures` ends in a crash loop. Default: `"2s"`. */
      takes?: string | Shorthand<Short, 0>;
    } | null;
    /** Contention: a replica's processing time per request grows with the number of concurrent requests. Off if omitted. */
    strain?: {
      /** Linear slowdown: the fraction by which each additional concurrent request increases a replica's processing time. Range: 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Quadratic slowdown (coherence cost): with n other concurrent requests, a request's processing time grows by the fraction `quadratic` × n². Range: 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    /** Alias of `concurrency`. Default: `16`. */
    threads?: number | null;
    /** Warm-up: a newly started replica processes requests more slowly at first, for example because its caches are cold. Off if omitted. */
    warm_up?: {
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Slowdown factor: how many times longer a replica takes to process a request at the start of its warm-up. Range: 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      lasts?: string | Shorthand<Short, 0>;
    } | null;
    /** Alias of `warm_up`. */
    warmup?: {
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Slowdown factor: how many times longer a replica takes to process a request at the start of its warm-up. Range: 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      lasts?: string | Shorthand<Short, 0>;
    } | null;
    /** Alias of `concurrency`. Default: `16`. */
    workers?: number | null;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Time that a replica takes to apply a write that it receives from a leader. Defaults to `write`. */
    apply?: string | Shorthand<Short, 0> | null;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** The time between two flushes of the writes in memory, as between the snapshots of Redis. A crash loses the writes since the last flush. If omitted, the store flushes all the time. Range: 1ms to 86400s. It has no effect without `durability: memory`. */
    flush_interval?: string | Shorthand<Short, 0> | null;
    /** Duration of an fsync: the time that the disk takes to make writes durable. Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** A key-value store, optionally replicated. */
    kind: "store";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Time that the store takes to process one read. Default: `"1ms"`. */
    read?: string | Shorthand<Short, 0>;
    /** How the store is replicated, such as leader-follower, quorum or Raft replication. */
    replication?: {
      /** When a write is acknowledged: after it reaches the disk, or as soon as it is in memory. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Idempotency keys, which deduplicate retried writes. Without idempotency keys, the store executes each retry as a new write, so a write can be applied more than once. */
      idempotency?: {
        /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
        answers?: boolean;
        /** Stores each idempotency key on disk, atomically with its write. If `durable` is false, idempotency keys are held only in memory and are lost in a crash. Default: `true`. */
        durable?: boolean;
        /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
        duration?: string | Shorthand<Short, 0>;
        /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
        lasts?: string | Shorthand<Short, 0>;
        /** How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing. Default: `"wait"`. */
        overlap?: "wait" | "refuse" | "ignore";
        /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
        store_responses?: boolean;
        /** Alias of `duration`. Default: `"86400s"`. */
        ttl?: string | Shorthand<Short, 0>;
      } | null;
      /** A single instance without replication. */
      mode: "single";
    } | {
      /** The leader tells its followers of each commit at once, as in etcd. Otherwise followers learn of a commit with the next write or heartbeat, and serve stale reads until then. It has no effect with one replica. Default: `false`. */
      announce_commits?: boolean;
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** Check quorum: the leader steps down if it does not hear from a majority of the replicas. Default: `false`. */
      check_quorum?: boolean;
      /** The clock drift that leader leases tolerate, as the ratio of the fastest clock's speed to the slowest clock's speed. With `lease` reads, a leader's lease lasts `election_timeout` divided by `drift_bound`. Range: 1 to 100. It has no effect without lease reads. Default: `1.1`. */
      drift_bound?: number;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string | Shorthand<Short, 0>;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string | Shorthand<Short, 0>;
      /** The number of the replica that starts the first election at once, and so normally wins it. Leadership does not return to that replica after a failover. If omitted, the seed decides. Range: 1 to 9. */
      first_leader?: number | null;
      /** Request forwarding: what a follower does with a request that needs the leader. Unless followers redirect, callers balance their requests over all replicas, and need a retry or a health check to avoid one that is down. It has no effect with one replica. Default: `"redirect"`. */
      follower_requests?: "redirect" | "proxy" | "forward";
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** A replica ignores vote requests while its leader is alive, as etcd does with check-quorum. A follower that has lost only its link to the leader then cannot depose that leader. It has no effect with one replica. Default: `false`. */
      ignore_candidates?: boolean;
      /** Pipelining limit: the maximum number of unacknowledged log entries per follower. When a follower reaches the pipelining limit, the leader holds back further log entries and later sends them as one batch. Range: 1 to 10000. Default: `256`. */
      in_flight?: number;
      /** New members join as non-voting learners until they have almost caught up with the leader's log. It has no effect unless a `set` fault changes `members`. Default: `true`. */
      learners?: boolean;
      /** The replicas that are voting members of the Raft cluster, listed by number. By default, every replica is a voting member. Changing `members` during a run starts a Raft membership change. */
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      /** A replicated log with Raft consensus. */
      mode: "raft";
      /** Pre-vote: a Raft replica starts an election only after checking that a majority would vote for it. Pre-vote keeps a replica that returns from a network partition from deposing a healthy leader. Default: `false`. */
      pre_vote?: boolean;
      /** Read mode: which Raft replicas serve reads, and how consistent those reads are. Default: `"read-index"`. */
      reads?: "leader-local" | "read-index" | "any" | "causal" | "lease";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Log compaction: the number of log entries between snapshots. If the store has more keys than `snapshot_after`, the number of keys is used as the snapshot interval, because larger snapshots cost more. If `snapshot_after` is omitted, Raft takes no snapshots. Range: 10 to 1000000. */
      snapshot_after?: number | Shorthand<Short, "0" | "0s" | "0ms" | "0B"> | null;
      /** Followers refuse votes until they notice the loss of the leader themselves, which they check once per election timeout, as in hashicorp/raft (Consul, Nomad, Vault). A failover then takes about twice as long. It has no effect with one replica. Default: `false`. */
      sticky_followers?: boolean;
      /** How Raft changes its membership: by joint consensus, by single-server changes, or by an unsafe direct switch to the new members. It has no effect unless a `set` fault changes `members`. Default: `"joint"`. */
      transition?: Spellings<Short, "joint"> | Spellings<Short, "one-by-one"> | "direct" | Spellings<Short, "joint-consensus"> | Spellings<Short, "single-server-changes">;
    } | {
      /** Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. Off if omitted. Range: 1ms to 3600s. */
      anti_entropy?: string | Shorthand<Short, 0> | null;
      /** Hinted handoff under a strict quorum, as in Cassandra: the coordinator stores a hint for each replica that has not acknowledged a write within `timeout`, and delivers it later. These hints count towards no quorum. Default: `false`. */
      coordinator_hints?: boolean;
      /** Number of dedicated coordinator nodes, which forward requests to the replicas but store no data. With 0 dedicated coordinators, the replicas coordinate requests themselves. Availability zones (`zones`) are assigned in list order, first to the replicas and then to the coordinators. Range: 0 to 9. Default: `0`. */
      coordinators?: number;
      /** Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads. Default: `false`. */
      dependencies?: boolean;
      /** Failure detection time: how long a replica may leave requests unanswered before a coordinator marks it down and reads from other replicas. Its next response clears the mark. Range: 1ms to 3600s. It has no effect without `read_all_replicas: false` or `fail_fast`. Default: `"18s"`. */
      down_after?: string | Shorthand<Short, 0>;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** A coordinator refuses a request at once if it has marked too many of the key's replicas down, like Cassandra's `UnavailableException`. Otherwise the request fails after `timeout`. Default: `false`. */
      fail_fast?: boolean;
      /** Hinted handoff interval: how often a spare node or coordinator tries to forward hinted writes to the replica that was unreachable when they were made. If `hinted_handoff` is `null`, hinted writes never reach the intended replica. Range: 1ms to 3600s. It has no effect without `spares` or `coordinator_hints`. Default: `"1s"`. */
      handoff?: string | Shorthand<Short, 0> | null;
      /** Hinted handoff interval: how often a spare node or coordinator tries to forward hinted writes to the replica that was unreachable when they were made. If `hinted_handoff` is `null`, hinted writes never reach the intended replica. Range: 1ms to 3600s. It has no effect without `spares` or `coordinator_hints`. Default: `"1s"`. */
      hinted_handoff?: string | Shorthand<Short, 0> | null;
      /** Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards the write and read quorums. With local quorums, requests never wait for another region, but reads can miss recent writes from other regions. Default: `false`. */
      local?: boolean;
      /** Leaderless replication: a write must be acknowledged by W replicas, and a read needs responses from R replicas. */
      mode: "quorum";
      /** The number of nodes on the token ring. Each key is stored on `replicas` consecutive nodes, so more nodes add capacity, and an outage affects only some keys. If omitted, there is one node per replica. Range: 1 to 18. */
      nodes?: number | null;
      /** Replica timeout: how long the coordinator of a sloppy quorum waits for a replica before it uses a spare node instead. Range: 10us to 60s. It has no effect without `spares`. Default: `"100ms"`. */
      patience?: string | Shorthand<Short, 0>;
      /** Read quorum (R): the number of replicas that must respond to a read. The read quorum must not exceed the replication factor N. If the write quorum plus the read quorum exceeds the replication factor (W + R > N), every read sees all earlier acknowledged writes. Range: 1 to 9. Default: `2`. */
      read?: number;
      /** Whether a read goes to all replicas of its key. Otherwise it goes to only as many as the read quorum needs, the nearest first, as in Cassandra: reads cost less capacity, but wait for a slow or dead replica. Default: `true`. */
      read_all_replicas?: boolean;
      /** Before each write, reads the current version from a read quorum and gives the write a higher version, so that clock skew cannot reorder writes. Reading before writing adds a round trip to each write. Default: `false`. */
      read_before_write?: boolean;
      /** Alias of `read`. Default: `2`. */
      read_quorum?: number;
      /** Read repair: after a read, the coordinator sends the newest version to the replicas that returned an older version. Default: `true`. */
      read_repair?: boolean;
      /** Replica timeout: how long the coordinator of a sloppy quorum waits for a replica before it uses a spare node instead. Range: 10us to 60s. It has no effect without `spares`. Default: `"100ms"`. */
      replica_timeout?: string | Shorthand<Short, 0>;
      /** Replication factor (N): the number of replicas that store each key. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Alias of `replicas`. Default: `3`. */
      replication_factor?: number;
      /** Session guarantees (read-your-writes and monotonic reads): a read waits for a replica that has the latest version seen by the user. Session guarantees hold even if the read and write quorums do not overlap (W + R ≤ N). Default: `false`. */
      sessions?: boolean;
      /** Sloppy quorums: the number of spare nodes that serve reads and writes in place of unreachable replicas. With 0 spare nodes, the store uses strict quorums. Availability zones (`zones`) are assigned in list order, first to the replicas and then to the spare nodes. Range: 0 to 9. Default: `0`. */
      spares?: number;
      /** Speculative retry: the delay after which an incomplete read goes to one more replica. If omitted, a read that went to a dead replica times out. Range: 0s to 60s. It has no effect without `read_all_replicas: false`. */
      speculate_after?: string | Shorthand<Short, 0> | null;
      /** How long a coordinator waits for a quorum before it fails the request. Range: 100us to 60s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Write quorum (W): the number of replicas that must store a write on disk before it is acknowledged. The write quorum must not exceed the replication factor N. Range: 1 to 9. Default: `2`. */
      write?: number;
      /** Blocking read repair (write-back): a read returns a value only after a write quorum of replicas has stored that value. Blocking read repair can add a round trip to a read. Default: `false`. */
      write_back?: boolean;
      /** Alias of `write`. Default: `2`. */
      write_quorum?: number;
    } | {
      /** Replication mode: which replicas must store a write on disk before it is acknowledged. The replication mode determines which writes a failover can lose. Default: `"async"`. */
      acknowledge?: "async" | "semi-sync" | "sync";
      /** Staleness bound: the maximum replication lag at which a follower may still serve `bounded` reads. Followers measure their replication lag only at each heartbeat, so with a bound below the heartbeat interval they cannot confirm that they are fresh enough and redirect most reads to the leader. Range: 1ms to 3600s. It has no effect without `reads: bounded`. Default: `"500ms"`. */
      bound?: string | Shorthand<Short, 0>;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Leader lease: the leader steps down if it has not heard from the failover monitor within the failover `timeout`. Without a lease, a leader that is cut off by a network partition keeps accepting writes alongside the new leader (split brain). Default: `false`. */
      fencing?: boolean;
      /** The interval at which the failover monitor probes the replicas. Range: 1ms to 60s. Default: `"200ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Replication lag: how long the leader holds a log entry before sending it to the followers. If the leader fails, any log entries that it has not yet sent to a follower are lost in the failover. By default it is 20 ms with asynchronous replication, and 0 otherwise. Range: 0s to 3600s. */
      lag?: string | Shorthand<Short, 0> | null;
      /** Whether callers also send reads to the leader when followers may serve them. Turn it off to read from replicas only, as through a reader endpoint. It has no effect with `reads: leader`. Default: `true`. */
      leader_reads?: boolean;
      /** The minimum number of replicas, including the leader, that store a write before `sync` or `semi-sync` replication acknowledges it. With 2, commits block while no standby is reachable, as with PostgreSQL's `synchronous_standby_names`. Range: 1 to 9. Default: `1`. */
      min_in_sync_replicas?: number;
      /** Leader-follower replication: one leader accepts all writes and replicates its log to the followers. */
      mode: "leader-follower";
      /** Which replicas may serve reads. If the read mode does not allow a follower to serve a read, the follower redirects the read to the leader. Default: `"leader"`. */
      reads?: "leader" | "any" | Spellings<Short, "own-writes"> | "causal" | Spellings<Short, "bounded"> | Spellings<Short, "read-your-writes"> | Spellings<Short, "bounded-staleness">;
      /** The number of replicas, including the leader. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Failover timeout: how long the leader may be unresponsive before the failover monitor replaces it. A failover promotes the reachable follower with the longest log. Range: 2ms to 3600s. Default: `"2s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Maximum number of acknowledged writes that a follower may be missing and still serve `bounded` reads. Unlimited if omitted. When a follower is `versions` writes behind, the leader blocks new writes until that follower catches up or stays unresponsive for the duration set in `bound`. Range: 0 to 1000000. It has no effect without `reads: bounded`. */
      versions?: number | null;
      /** How long a lagging follower waits to catch up before it redirects an `own-writes` or `causal` read to the leader. Range: 0s to 60s. It has no effect unless `reads` is read-your-writes or causal. Default: `"0s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Anti-entropy interval: how often replicas compare which writes they have and fetch the writes that they are missing. Range: 1ms to 3600s. Default: `"1s"`. */
      anti_entropy?: string | Shorthand<Short, 0>;
      /** Causal delivery: a replica makes a write visible only after all writes that causally precede it are visible. A write's dependencies are all the writes that were visible at the accepting replica when the write arrived. Default: `false`. */
      causal?: boolean;
      /** The conflict resolution strategy for concurrent writes to the same key. Two writes are concurrent if each was accepted by a replica that had not yet seen the other write. Default: `"last-write-wins"`. */
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      /** The type of value stored under each key: a register, a counter or a set. Default: `"register"`. */
      data?: "register" | "counter" | "set";
      /** Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads. Default: `false`. */
      dependencies?: boolean;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Anti-entropy interval: how often replicas compare which writes they have and fetch the writes that they are missing. Range: 1ms to 3600s. Default: `"1s"`. */
      exchange?: string | Shorthand<Short, 0>;
      /** Hybrid logical clocks: a replica gives each new write a later timestamp than every write that it has seen. Without hybrid logical clocks, clock skew can make a newer write lose to an older write. Default: `false`. */
      hybrid_clock?: boolean;
      /** Replication lag: how long a replica holds a write before sending it to the other replicas. Range: 0s to 3600s. Default: `"20ms"`. */
      lag?: string | Shorthand<Short, 0>;
      /** Multi-leader replication: every replica accepts writes and replicates them asynchronously. */
      mode: "multi-leader";
      /** Number of replicas, each of which is a leader that accepts writes. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Enables the read-your-writes and monotonic reads session guarantees: a read waits until its replica has the latest version that the user has written or read. Enabling session guarantees also enables hybrid logical clocks. Default: `false`. */
      sessions?: boolean;
      /** With session guarantees enabled, how long a read waits for a lagging replica to catch up before the read fails. Range: 0s to 60s. It has no effect without `sessions` or `dependencies`. Default: `"1s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Maximum random delay before a Paxos proposer retries after a higher ballot has preempted it. Without backoff, competing proposers can keep preempting each other (livelock). Range: 0s to 60s. Default: `"100ms"`. */
      backoff?: string | Shorthand<Short, 0>;
      /** Maximum number of client requests that a proposer batches into one log entry. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Leaderless Paxos: the replicas run a separate round of Paxos consensus for each log entry. */
      mode: "paxos";
      /** Number of dedicated Paxos proposers, which do not vote. If `proposers` is 0, the Paxos acceptors also act as proposers. Availability zones (`zones`) are assigned in list order, first to the Paxos acceptors and then to the proposers. Range: 0 to 9. Default: `0`. */
      proposers?: number;
      /** Number of Paxos acceptors, which vote on proposed values and store the data. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** How long a Paxos proposer waits for a majority of acceptors to respond before it starts a new ballot. Range: 1ms to 60s. Default: `"500ms"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | {
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** Write quorum: the number of replicas, including the leader, that must store a write before it is acknowledged. The write quorum defaults to a majority of the replicas. Range: 1 to 9. */
      commit_quorum?: number | null;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Election quorum (Paxos phase 1): the number of replicas that must send a promise before a candidate becomes leader. The election quorum plus the write quorum must exceed the number of replicas. By default, the election quorum is the smallest one that overlaps every write quorum. Range: 1 to 9. */
      election_quorum?: number | null;
      /** Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string | Shorthand<Short, 0>;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string | Shorthand<Short, 0>;
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Multi-Paxos consensus: a stable leader replicates a log, with configurable quorum sizes (Flexible Paxos). */
      mode: "multi-paxos";
      /** Read mode: which replicas serve reads. Default: `"leader"`. */
      reads?: "leader" | "causal";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
    };
    /** Alias of `concurrency`. Default: `32`. */
    threads?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    workers?: number | null;
    /** Time that the store takes to process one write, excluding the disk flush (fsync). Default: `"1ms"`. */
    write?: string | Shorthand<Short, 0>;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. The failover monitor promotes a follower when the leader fails; by default, the monitor itself fails only if a majority of the replicas' zones fail. To run the failover monitor in its own zone, list one zone per replica and then one extra zone. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Number of shards in use: the router assigns keys only to the first `active` entries of `shards`. By default, the router uses all shards. With range partitioning and explicit split points, the number of active shards defaults to the number of key ranges. Range: 1 to 50. */
    active?: number | null;
    /** Bandwidth for moving keys between shards, in bytes per second. The router migrates one key at a time. Unlimited if omitted. Range: 1KB to 1000GB. It has no effect unless a `set` fault makes keys move. */
    bandwidth?: string | Shorthand<Short, 0> | null;
    /** Split points for range partitioning: the keys at which one shard's range ends and the next shard's range begins. Without split points, the router divides the keys into ranges of equal size. It has no effect without range partitioning. */
    borders?: number[];
    /** Consistent hashing with bounded loads: the maximum number of keys on one shard, as a multiple of the mean per shard. Unbounded if omitted. Range: 1 to 100. It has no effect without consistent hashing. */
    bound?: number | null;
    /** Partitioning strategy: how keys are assigned to shards. Default: `"ring"`. */
    by?: Spellings<Short, "modulo"> | Spellings<Short, "ring"> | Spellings<Short, "range"> | Spellings<Short, "region"> | Spellings<Short, "modulo-hashing"> | Spellings<Short, "consistent-hashing"> | Spellings<Short, "range-partitioning"> | Spellings<Short, "geo-partitioning">;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Alias of `cross_shard_transactions`. */
    cross_shard_transaction?: string[];
    /** Cross-shard transactions: request types that read or write two keys atomically. Set a timeout on the router's calls, because a cross-shard transaction keeps both keys locked until the shards respond. For cross-shard transactions, every shard must support compare-and-set and must have no caller other than this router. */
    cross_shard_transactions?: string[];
    /** Distance between the two keys of a cross-shard transaction: the second key is the first key plus `distance`, modulo `keys`. The default distance is half the number of keys. Range: 1 to 99999. It has no effect without `cross_shard_transactions`. */
    distance?: number | null;
    /** Scatter-gather: the request types, such as searches, that the router sends to every shard that holds keys. */
    everywhere?: string[];
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time that the router takes to flush a key migration record or a commit record to its on-disk log (fsync). Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** Size of the data stored under one key. Migrating a key takes `key_size` divided by `bandwidth`, and requests for that key wait meanwhile. Range: 1B to 10GB. It has no effect without `bandwidth`. Default: `"1MB"`. */
    key_size?: string | Shorthand<Short, 0>;
    /** Number of keys that the router distributes over its shards. Keys are numbered from 0, and a request for a key outside the router's key range fails as not found. Range: 1 to 100000. Default: `1000`. */
    keys?: number;
    /** A shard router that partitions keys across stores and forwards each request to the right shard. */
    kind: "router";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Migration rate: the number of key migrations that the router starts per second during resharding. A `bandwidth` limit can keep resharding below the configured migration rate. Range: 0.1/s to 100000/s. It has no effect unless a `set` fault makes keys move. Default: `"100/s"`. */
    migration_rate?: string | Shorthand<Short, number>;
    /** Range scans: request types that read adjacent keys. A range scan queries one shard under range partitioning, and every shard under any other partitioning strategy. */
    neighbours?: string[];
    /** Migration rate: the number of key migrations that the router starts per second during resharding. A `bandwidth` limit can keep resharding below the configured migration rate. Range: 0.1/s to 100000/s. It has no effect unless a `set` fault makes keys move. Default: `"100/s"`. */
    pace?: string | Shorthand<Short, number>;
    /** Cross-shard transactions: request types that read or write two keys atomically. Set a timeout on the router's calls, because a cross-shard transaction keeps both keys locked until the shards respond. For cross-shard transactions, every shard must support compare-and-set and must have no caller other than this router. */
    pairs?: string[];
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Virtual nodes per shard on the hash ring. More virtual nodes spread the keys more evenly over the shards. Range: 1 to 1000. It has no effect without consistent hashing. Default: `100`. */
    points?: number;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Alias of `range_scans`. */
    range_scan?: string[];
    /** Range scans: request types that read adjacent keys. A range scan queries one shard under range partitioning, and every shard under any other partitioning strategy. */
    range_scans?: string[];
    /** Number of router replicas. All router replicas forward requests using one shared routing table. Only the first router replica migrates keys between shards. Resharding pauses while any router replica is unreachable. Range: 1 to 50. Default: `1`. */
    replicas?: number;
    /** Scatter-gather: the request types, such as searches, that the router sends to every shard that holds keys. */
    scatter_gather?: string[];
    /** The ordered list of stores or databases that the router uses as shards. */
    shards: string[];
    /** Split points for range partitioning: the keys at which one shard's range ends and the next shard's range begins. Without split points, the router divides the keys into ranges of equal size. It has no effect without range partitioning. */
    split_points?: number[];
    /** Virtual nodes per shard on the hash ring. More virtual nodes spread the keys more evenly over the shards. Range: 1 to 1000. It has no effect without consistent hashing. Default: `100`. */
    virtual_nodes?: number;
    /** Alias of `virtual_nodes`. Default: `100`. */
    vnodes?: number;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Maximum number of entries per cache instance. A full cache evicts its least recently used (LRU) entry. Range: 1 to 1000000. It has no effect beside `hit_ratio`, which decides every lookup. Default: `10000`. */
    capacity?: number;
    /** Request coalescing (single flight): on a cache miss, one request loads the value while other requests for that key wait for the result. The timeout of a cache-aside lookup does not end that wait. It has no effect beside `hit_ratio`, which decides every lookup. Default: `false`. */
    coalesce?: boolean;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Flush delay: how long a write-behind cache buffers a write before sending the write to the backing store. Range: 100us to 3600s. It has no effect without a backing `store`. It has no effect without `write: behind`. Default: `"1s"`. */
    delay?: string | Shorthand<Short, 0>;
    /** Early refresh: how early a popular value is reloaded before it expires (beta in the XFetch algorithm). A higher `early_refresh` refreshes cache entries earlier. An `early_refresh` of 0 disables early refresh; a typical value is 1. Range: 0 to 100. It has no effect beside `hit_ratio`, which decides every lookup. It has no effect without a `ttl`. Default: `0.0`. */
    eagerness?: number;
    /** Early refresh: how early a popular value is reloaded before it expires (beta in the XFetch algorithm). A higher `early_refresh` refreshes cache entries earlier. An `early_refresh` of 0 disables early refresh; a typical value is 1. Range: 0 to 100. It has no effect beside `hit_ratio`, which decides every lookup. It has no effect without a `ttl`. Default: `0.0`. */
    early_refresh?: number;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Alias of `hit_ratio`. */
    hit_rate?: string | Shorthand<Short, 0> | null;
    /** The probability that a lookup hits, in place of simulating capacity, expiry and invalidation. The cache starts warm. After a crash or a flush, a key can hit only once it has been loaded again. If omitted, the hit ratio follows from the keys, `capacity` and `ttl`. Range: 0% to 100%. */
    hit_ratio?: string | Shorthand<Short, 0> | null;
    /** In-process cache: each replica of the calling service keeps its own cache in local memory. Lookups in an in-process cache do not use the network. A replica loses its in-process cache when it restarts. An in-process cache cannot have a backing `store`. Default: `false`. */
    in_process?: boolean;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** TTL jitter: shortens each TTL by a random amount up to this percentage, so that entries expire at different times. Range: 0% to 100%. It has no effect beside `hit_ratio`, which decides every lookup. It has no effect without a `ttl`. Default: `"0%"`. */
    jitter?: string | Shorthand<Short, 0>;
    /** A cache that holds recently used values for a limited time. */
    kind: "cache";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Cache lease: how long coalesced requests wait for one request to load a missing value before another request takes over the load. Range: 100us to 3600s. It has no effect beside `hit_ratio`, which decides every lookup. It has no effect without `coalesce`. Default: `"1s"`. */
    lease?: string | Shorthand<Short, 0>;
    /** Alias of `capacity`. Default: `10000`. */
    max_entries?: number;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Number of cache instances. Range: 1 to 200. Default: `1`. */
    replicas?: number;
    /** Alias of `coalesce`. Default: `false`. */
    request_coalescing?: boolean;
    /** Shards the cache by consistent hashing, so that each key is cached on only one instance. Without sharding, each instance is an independent cache, as in a CDN. In an unsharded cache, a write or invalidation reaches only one instance, so the other instances can serve stale values. It has no effect with one replica. Default: `true`. */
    sharded?: boolean;
    /** Alias of `capacity`. Default: `10000`. */
    size?: number;
    /** The backing store, from which the cache loads missing values (read-through) and to which it forwards writes. Without a backing store, callers load missing values themselves with the `cached` step (cache-aside). */
    store?: string | null;
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** Time to live (TTL) of a cache entry. If the TTL is `null`, cache entries never expire. Range: 100us to 86400s. It has no effect beside `hit_ratio`, which decides every lookup. Default: `"60s"`. */
    ttl?: string | Shorthand<Short, 0> | null;
    /** Cache warming: the run starts with the most popular keys cached, each with a random remaining TTL. The cache is not warmed again after a restart or a flush. It has no effect beside `hit_ratio`, which decides every lookup. Default: `false`. */
    warm?: boolean;
    /** Service time of a cache lookup or write. Default: `"200us"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** How the cache passes writes to its backing store: write-through, write-behind or write-around. It has no effect without a backing `store`. Default: `"through"`. */
    write?: Spellings<Short, "through"> | Spellings<Short, "behind"> | Spellings<Short, "around"> | Spellings<Short, "write-through"> | Spellings<Short, "write-behind"> | Spellings<Short, "write-around">;
    /** Alias of `write`. Default: `"through"`. */
    write_policy?: Spellings<Short, "through"> | Spellings<Short, "behind"> | Spellings<Short, "around"> | Spellings<Short, "write-through"> | Spellings<Short, "write-behind"> | Spellings<Short, "write-around">;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Only publish requests occupy a broker thread; deliveries to subscribers do not. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group commit). It has no effect with `storage: memory`. Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** Idempotent producer: the broker detects a retried publish request and stores the event once. Enabling the idempotent producer also makes the broker keep consumed events in its log. Default: `false`. */
    idempotent?: boolean;
    /** Where the broker stores unconsumed events. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    /** A message broker that delivers events to subscribers. */
    kind: "broker";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Replicates the broker's log from a leader to followers. Without replication, the broker is a single instance. */
    replicated?: {
      /** Producer acks: the replicas that must store an event before the broker acknowledges it. Default: `"all"`. */
      acknowledge?: "none" | "leader" | "all";
      /** Alias of `acknowledge`. Default: `"all"`. */
      acks?: "none" | "leader" | "all";
      /** Heartbeat interval: how often the controller probes the replicas, and how often an idle leader contacts its followers. Range: 1ms to 60s. Default: `"500ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Maximum replication lag: a follower that stays behind for longer than this is removed from the in-sync replicas (ISR). The leader checks for lagging followers twice per `lag` period. Range: 10ms to 3600s. Default: `"30s"`. */
      lag?: string | Shorthand<Short, 0>;
      /** Min in-sync replicas: with `acknowledge: all`, the broker rejects events while the number of in-sync replicas is below this value. Range: 1 to 7. It has no effect without `acknowledge: all`. Default: `2`. */
      min_in_sync_replicas?: number;
      /** Alias of `min_in_sync_replicas`. Default: `2`. */
      min_insync_replicas?: number;
      /** Alias of `min_in_sync_replicas`. Default: `2`. */
      min_isr?: number;
      /** Min in-sync replicas: with `acknowledge: all`, the broker rejects events while the number of in-sync replicas is below this value. Range: 1 to 7. It has no effect without `acknowledge: all`. Default: `2`. */
      minimum?: number;
      /** Replication factor: the number of broker replicas, including the leader. A separate controller process elects the leader replica. Range: 2 to 7. Default: `3`. */
      replicas?: number;
      /** Alias of `replicas`. Default: `3`. */
      replication_factor?: number;
      /** Failover timeout (`broker.session.timeout.ms`): the controller replaces a leader that has not responded for this long, and removes such a follower from the in-sync replicas (ISR). Range: 2ms to 3600s. Default: `"6s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Unclean leader election: an out-of-sync replica may become leader if no in-sync replica is available. An unclean election loses the events that the new leader had not yet received. Default: `false`. */
      unclean?: boolean;
      /** A single availability zone, in place of `zones`. */
      zone?: string | Shorthand<Short, string[]>;
      /** Availability zones of the broker's replicas, each written `region/zone` and assigned round-robin. By default, all replicas run in the broker's `zone`. To run the broker's controller in its own zone, list one zone per replica and then one extra zone. By default, the broker's controller fails only if a majority of the replicas' zones fail. */
      zones?: string[] | Shorthand<Short, string>;
    } | null;
    /** Where the broker stores unconsumed events. Default: `"disk"`. */
    storage?: "disk" | "memory";
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** The broker's topics, keyed by name. Two brokers cannot use the same topic name. */
    topics: Record<string, {
      /** Delivery guarantee: whether an event is acknowledged before or after it is processed. Default: `"after"`. */
      acknowledge?: Spellings<Short, "before"> | Spellings<Short, "after"> | Spellings<Short, "at-most-once"> | Spellings<Short, "at-least-once">;
      /** Consumer group: each partition is assigned to one instance of the subscriber. To join the consumer group, the subscribing service must name this broker in its `registers` setting. Without a consumer group, the broker may deliver any event to any instance of the subscriber. */
      consumer_group?: {
        /** Maximum poll interval (`max.poll.interval.ms`): the longest time that a consumer may spend on one event before it is removed from its consumer group. When a consumer is removed from its group, the broker redelivers that consumer's unacknowledged events. A consumer that exceeded the maximum poll interval rejoins its group when it finishes processing. Unlimited if omitted. Range: 1ms to 86400s. */
        max_poll_interval?: string | Shorthand<Short, 0> | null;
        /** Rebalance protocol: which partitions pause during a rebalance. Default: `"all"`. */
        rebalance?: Spellings<Short, "all"> | Spellings<Short, "moved"> | Spellings<Short, "eager"> | Spellings<Short, "cooperative">;
        /** Whether consumers fetch events by long polling or short polling. Default: `"at once"`. */
        sends?: Spellings<Short, "at once"> | Spellings<Short, "when asked"> | Spellings<Short, "push"> | Spellings<Short, "at-once"> | Spellings<Short, "pull"> | Spellings<Short, "when-asked">;
        /** Session timeout: how long the broker waits for a consumer's heartbeat before it reassigns that consumer's partitions. Range: 1ms to 86400s. Default: `"10s"`. */
        session?: string | Shorthand<Short, 0>;
        /** Static membership (`group.instance.id`): a consumer that restarts within the session timeout keeps its partitions. Without static membership, a consumer restart causes a rebalance that waits for the consumer's old session to expire. Default: `false`. */
        static_membership?: boolean;
      } | null;
      /** Maximum number of delivery attempts before an event moves to the dead-letter queue. Unlimited if omitted. Range: 1 to 10000. It has no effect with at-most-once delivery. */
      deliveries?: number | null;
      /** Whether the topic is a partitioned log, which keeps each key's events in order, or an unordered queue. Default: `"log"`. */
      delivery?: "log" | "queue";
      /** Consumer group: each partition is assigned to one instance of the subscriber. To join the consumer group, the subscribing service must name this broker in its `registers` setting. Without a consumer group, the broker may deliver any event to any instance of the subscriber. */
      group?: {
        /** Maximum poll interval (`max.poll.interval.ms`): the longest time that a consumer may spend on one event before it is removed from its consumer group. When a consumer is removed from its group, the broker redelivers that consumer's unacknowledged events. A consumer that exceeded the maximum poll interval rejoins its group when it finishes processing. Unlimited if omitted. Range: 1ms to 86400s. */
        max_poll_interval?: string | Shorthand<Short, 0> | null;
        /** Rebalance protocol: which partitions pause during a rebalance. Default: `"all"`. */
        rebalance?: Spellings<Short, "all"> | Spellings<Short, "moved"> | Spellings<Short, "eager"> | Spellings<Short, "cooperative">;
        /** Whether consumers fetch events by long polling or short polling. Default: `"at once"`. */
        sends?: Spellings<Short, "at once"> | Spellings<Short, "when asked"> | Spellings<Short, "push"> | Spellings<Short, "at-once"> | Spellings<Short, "pull"> | Spellings<Short, "when-asked">;
        /** Session timeout: how long the broker waits for a consumer's heartbeat before it reassigns that consumer's partitions. Range: 1ms to 86400s. Default: `"10s"`. */
        session?: string | Shorthand<Short, 0>;
        /** Static membership (`group.instance.id`): a consumer that restarts within the session timeout keeps its partitions. Without static membership, a consumer restart causes a rebalance that waits for the consumer's old session to expire. Default: `false`. */
        static_membership?: boolean;
      } | null;
      /** Maximum number of delivery attempts before an event moves to the dead-letter queue. Unlimited if omitted. Range: 1 to 10000. It has no effect with at-most-once delivery. */
      max_deliveries?: number | null;
      /** Number of partitions, if the topic is a partitioned log. For a queue topic, `partitions` is the maximum number of unacknowledged messages per subscriber, and is unlimited by default. Range: 1 to 10000. Default: `8`. */
      parallel?: number | null;
      /** Number of partitions, if the topic is a partitioned log. For a queue topic, `partitions` is the maximum number of unacknowledged messages per subscriber, and is unlimited by default. Range: 1 to 10000. Default: `8`. */
      partitions?: number | null;
      /** Time that the broker waits before it redelivers an unacknowledged event. Range: 100us to 3600s. It has no effect with at-most-once delivery. It has no effect beside `visibility_timeout`, which replaces it. Default: `"1s"`. */
      pause?: string | Shorthand<Short, 0>;
      /** Prefetch count: the jobs of a queue that one instance of a subscriber may hold. By default, it holds one for each thread. Range: 1 to 1000000. It has no effect without `delivery: queue`. */
      prefetch?: number | null;
      /** Time that the broker waits before it redelivers an unacknowledged event. Range: 100us to 3600s. It has no effect with at-most-once delivery. It has no effect beside `visibility_timeout`, which replaces it. Default: `"1s"`. */
      redelivery_delay?: string | Shorthand<Short, 0>;
      /** Retention period: the age at which the broker deletes an event, even if it was never consumed. Unlimited if omitted. Range: 1ms to 31536000s. */
      retention?: string | Shorthand<Short, 0> | null;
      /** The services that subscribe to the topic. Each subscriber receives every event, independently of the other subscribers. */
      to: string[];
      /** Visibility timeout: the time after its delivery at which an unacknowledged job returns to its queue, even if a consumer still works on it. Without it, a job returns only when its delivery has failed, after the redelivery delay. Range: 1ms to 43200s. It has no effect without `delivery: queue`. It has no effect with at-most-once delivery. */
      visibility_timeout?: string | Shorthand<Short, 0> | null;
    }>;
    /** Time that the broker takes to process one published event. Default: `"100us"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    concurrency_limit?: number | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group commit). Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** A database table with an optional transactional outbox. */
    kind: "table";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Transactional outbox: each write stores the row and its event in one transaction. Without an outbox, the table publishes no events. */
    outbox?: {
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      cdc?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Alias of `cdc`. */
      change_data_capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** How often the outbox relay polls for unpublished events. The outbox relay retries a failed publish at its next poll. Range: 100us to 3600s. Default: `"100ms"`. */
      poll?: string | Shorthand<Short, 0>;
      /** The topic to which the relay publishes the outbox's events. */
      publish: string;
      /** Number of relays that poll the outbox without claiming its rows, as when every replica of a service runs a poller. Each publishes every row that is not yet marked as published. Write 1 if the pollers claim rows, as with `FOR UPDATE SKIP LOCKED`. If omitted, one relay is assumed. Range: 1 to 100. It has no effect beside `cdc`, whose log has one reader. */
      relays?: number | null;
      /** The broker that hosts the outbox's topic. */
      to: string;
    } | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Time that the table takes to process one read. Default: `"1ms"`. */
    read?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `32`. */
    threads?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    workers?: number | null;
    /** Time that the table takes to process one write, excluding the disk flush (fsync). Default: `"1ms"`. */
    write?: string | Shorthand<Short, 0>;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    concurrency_limit?: number | null;
    /** A topic that confirms orders, such as payment approvals. The ledger reserves stock or funds only after it has received both the order's event (`reserve_on`) and its confirmation. The ledger waits for the confirmation event only in state machine mode (`rule: state`). */
    confirm_on?: string | null;
    /** A topic that confirms orders, such as payment approvals. The ledger reserves stock or funds only after it has received both the order's event (`reserve_on`) and its confirmation. The ledger waits for the confirmation event only in state machine mode (`rule: state`). */
    confirms?: string | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time to flush the ledger's changes to disk (fsync). Changes that arrive during one fsync are flushed together by the next fsync (group commit). Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** An event consumer that reserves stock or funds for each order, and releases them if the order fails. */
    kind: "ledger";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** The events that the ledger publishes when it makes a reservation, releases one or rejects an order. By default, the ledger publishes no events. */
    publishes?: {
      /** How often the ledger's outbox relay polls for unpublished events and retries failed publishes. Range: 100us to 3600s. Default: `"10ms"`. */
      poll?: string | Shorthand<Short, 0>;
      /** Topic to which the ledger publishes an event for each rejected order. By default, the ledger does not publish rejections. */
      refused?: string | null;
      /** Topic to which the ledger publishes an event for each released reservation. By default, the ledger does not publish releases. */
      returned?: string | null;
      /** Topic to which the ledger publishes an event for each reservation. By default, the ledger does not publish reservations. */
      taken?: string | null;
      /** The broker to which the ledger publishes its events. */
      to: string;
    } | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Percentage of orders that the ledger rejects, for example because an item is out of stock. Range: 0% to 100%. Default: `"0%"`. */
    refuse?: string | Shorthand<Short, 0>;
    /** The topics whose events make the ledger release an order's reserved stock or funds. */
    release_on?: string[];
    /** The topic whose events make the ledger reserve stock or funds. Setting `reserve_on` defines a simple state machine for orders, so `states` and `transitions` are not needed. */
    reserve_on?: string | null;
    /** The topics whose events make the ledger release an order's reserved stock or funds. */
    returns?: string[];
    /** How the ledger handles events that arrive twice or out of order. Default: `"trust"`. */
    rule?: "trust" | "deduplicate" | "sequence" | "state" | "replay";
    /** The states that an order can be in. Every order starts in the first state of the list. */
    states?: string[];
    /** The topic whose events make the ledger reserve stock or funds. Setting `reserve_on` defines a simple state machine for orders, so `states` and `transitions` are not needed. */
    takes?: string | null;
    /** The events that the ledger publishes when it makes a reservation, releases one or rejects an order. By default, the ledger publishes no events. */
    tells?: {
      /** How often the ledger's outbox relay polls for unpublished events and retries failed publishes. Range: 100us to 3600s. Default: `"10ms"`. */
      poll?: string | Shorthand<Short, 0>;
      /** Topic to which the ledger publishes an event for each rejected order. By default, the ledger does not publish rejections. */
      refused?: string | null;
      /** Topic to which the ledger publishes an event for each released reservation. By default, the ledger does not publish releases. */
      returned?: string | null;
      /** Topic to which the ledger publishes an event for each reservation. By default, the ledger does not publish reservations. */
      taken?: string | null;
      /** The broker to which the ledger publishes its events. */
      to: string;
    } | null;
    /** Alias of `concurrency`. Default: `32`. */
    threads?: number | null;
    /** The state transitions of an order, each triggered by an event. */
    transitions?: {
      /** Whether this state transition reserves stock or funds, releases them, or does neither. Default: `"nothing"`. */
      action?: "nothing" | "take" | "return";
      /** Whether this state transition reserves stock or funds, releases them, or does neither. Default: `"nothing"`. */
      does?: "nothing" | "take" | "return";
      /** The order states from which this transition is allowed. */
      from: string[];
      /** The state that the order enters after this transition. The order enters the `into` state even if the ledger refuses to reserve stock or funds for the order. */
      into: string;
      /** The topic whose events trigger this state transition. */
      on: string;
    }[];
    /** Time that the ledger takes to process one event. Default: `"5ms"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `32`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** A rate limiter that other nodes share and call to decide whether to admit a request. */
    kind: "limiter";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** The rate limiting algorithm, such as a token bucket or a sliding window. */
    limit?: {
      /** Token bucket size: the largest burst of requests that is admitted after an idle period. Range: 1 to 1000000. Default: `10`. */
      burst?: number;
      /** Token bucket: admits requests at a steady rate and allows a burst after an idle period. */
      by: "token-bucket";
      /** Rate at which the token bucket refills, in requests per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
      /** Maximum time that a request waits for a token from the rate limiter. The rate limiter immediately rejects a request that would have to wait longer than `wait`. Range: 0s to 3600s. Default: `"0s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Leaky bucket: releases requests at even intervals and queues requests that arrive early. */
      by: "leaky-bucket";
      /** Maximum number of requests that can wait in the leaky bucket. A full leaky bucket rejects new requests. Range: 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Rate at which the leaky bucket releases requests, per second. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string | Shorthand<Short, number>;
    } | {
      /** Fixed window: admits a set number of requests in each time window, and resets the count when the next window begins. */
      by: "fixed-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding log: records the time of every request, and admits at most a set number in any time window. */
      by: "sliding-log";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Sliding window counter: estimates the recent request count as the current window's count plus a weighted share of the previous window's count. */
      by: "sliding-window";
      /** Maximum number of requests that the rate limiter admits per time window. Range: 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the rate limiter's time window. Range: 1ms to 86400s. Default: `"1s"`. */
      window?: string | Shorthand<Short, 0>;
    } | {
      /** Adaptive concurrency limit with additive increase and multiplicative decrease (AIMD). The AIMD limit rises by 1 after a fast response and falls by 10% after a slow or failed call. */
      by: "aimd";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Gradient-based adaptive concurrency limit: the limit falls when recent latency rises above its long-term average. */
      by: "gradient";
      /** Initial concurrency limit. Range: 1 to 100000. Default: `20`. */
      initial?: number;
      /** Maximum concurrency limit. Range: 1 to 100000. Default: `200`. */
      max?: number;
      /** Minimum concurrency limit. Range: 1 to 100000. Default: `1`. */
      min?: number;
      /** Latency threshold: the adaptive concurrency limiter treats a call that takes longer than this as a failure. Range: 10us to 3600s. Default: `"5s"`. */
      slow?: string | Shorthand<Short, 0>;
    } | {
      /** Client-side adaptive throttling: the more requests the callee rejects, the more requests the caller drops without sending them. */
      by: "throttle";
      /** The caller starts to drop requests locally when its total request count exceeds this multiplier times the number that the callee accepted. Range: 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time window over which adaptive throttling counts total and accepted requests. Range: 100ms to 3600s. Default: `"120s"`. */
      window?: string | Shorthand<Short, 0>;
    };
    /** Applies the rate limit to each request key separately, for example per customer. Default: `false`. */
    per_key?: boolean;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** Time that the rate limiter takes to process one request. Default: `"200us"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Amount of each debit or credit, in dollars. Range: 1 to 1000000. Default: `100`. */
    amount?: number;
    /** Runs all steps of a saga, and their compensations, in parallel instead of in sequence. Default: `false`. */
    at_once?: boolean;
    /** Maximum number of times that the orchestrator sends a saga command or a 2PC prepare request to a participant. When the attempts run out, the orchestrator compensates the saga or aborts the transaction. If a saga step calls a service or a database, the call's retry policy applies instead of `attempts`. Range: 1 to 100. Default: `5`. */
    attempts?: number;
    /** Compensates a step whose outcome is unknown, as after a timeout. Turn it off for a workflow that registers a compensation only after its step has succeeded. It has no effect unless `protocol` is saga. Default: `true`. */
    compensate_unknown?: boolean;
    /** Maximum number of attempts at one compensating action before the orchestrator abandons the saga. Unlimited if omitted. Range: 1 to 1000. */
    compensations?: number | null;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Each request occupies one orchestrator thread until its saga or transaction ends. Range: 1 to 100000. Default: `256`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `256`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Number of orchestrator or coordinator replicas; an alias of `replicas`. Range: 1 to 7. Default: `1`. */
    copies?: number;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time to flush the transaction log to disk. Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** Alias of `replicas`. */
    instances?: number | null;
    /** A saga orchestrator or two-phase commit (2PC) coordinator. */
    kind: "orchestrator";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Saga deadline: the time after which the orchestrator rolls back an unfinished saga by compensation. By default, a saga has no deadline. Range: 1ms to 86400s. */
    limit?: string | Shorthand<Short, 0> | null;
    /** Upper limit on the timeout for one attempt at a transaction step. The step timeout doubles with each retry (exponential backoff) until it reaches `max_timeout`. Range: 1ms to 3600s. Default: `"30s"`. */
    longest?: string | Shorthand<Short, 0>;
    /** Alias of `attempts`. Default: `5`. */
    max_attempts?: number;
    /** Maximum number of attempts at one compensating action before the orchestrator abandons the saga. Unlimited if omitted. Range: 1 to 1000. */
    max_compensation_attempts?: number | null;
    /** Upper limit on the timeout for one attempt at a transaction step. The step timeout doubles with each retry (exponential backoff) until it reaches `max_timeout`. Range: 1ms to 3600s. Default: `"30s"`. */
    max_timeout?: string | Shorthand<Short, 0>;
    /** Runs all steps of a saga, and their compensations, in parallel instead of in sequence. Default: `false`. */
    parallel_steps?: boolean;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** The distributed transaction protocol: a saga, or a variant of two-phase commit (2PC). Default: `"saga"`. */
    protocol?: "saga" | Spellings<Short, "two-phase"> | Spellings<Short, "three-phase"> | Spellings<Short, "cooperative"> | Spellings<Short, "2pc"> | Spellings<Short, "3pc"> | Spellings<Short, "cooperative-2pc">;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Number of replicas of a saga orchestrator or 2PC coordinator. The replicas share a Raft log, so a new leader resumes all open transactions after a failover. Defaults to `copies`. Range: 1 to 7. */
    replicas?: number | null;
    /** The participant nodes that share the accounts, which are assigned by modulo hashing (two-phase commit only). If a transaction step names any node in `shards`, the step is routed to the shard that owns its account. In a sharded transaction, the request's key selects the account of the first step, and the other steps use random accounts. */
    shards?: string[];
    /** The steps of each distributed transaction, in order. The steps `{"debit": node}` and `{"credit": node}` withdraw and deposit money at a participant node. The step `{"action": node}` runs at a participant node but moves no money. The step `{"call": node}` calls a service, and `{"transaction": name, "at": node}` runs a database transaction. */
    steps: ({
      /** Debits the amount from an account of this participant. */
      debit: string;
    } | {
      /** Credits the amount to an account of this participant. */
      credit: string;
    } | {
      /** Runs a step that moves no money, such as a reservation, at this participant. */
      action: string;
    } | {
      /** The service that performs this saga step, or a load balancer in front of that service. */
      call: string;
      /** The service that compensates (undoes) this saga step. If `compensate` is omitted, the step is not undone when the saga rolls back. */
      compensate?: string | null;
      /** The handler in the `compensate` service that undoes this saga step. By default, the compensation runs the handler that matches the client's request type. */
      compensate_endpoint?: string | null;
      /** The name of the service handler that performs this saga step. By default, the step runs the handler that matches the client's request type. */
      endpoint?: string | null;
      /** Idempotent step: the callee uses idempotency keys to ignore a duplicate step, undo only the transactions that the step committed, and reject a step that arrives after its compensation. Default: `true`. */
      idempotent?: boolean;
    } | {
      /** The database that runs the transaction. `at` may also name a shard router whose shards are databases. */
      at: string;
      /** The compensating transaction that undoes this saga step in the same database (sagas only). If `compensate` is omitted, the step is not undone when the saga rolls back. */
      compensate?: string | null;
      /** Idempotent step (sagas only): the database uses idempotency keys to ignore a duplicate step, skip the compensation of a step that never committed, and reject a step that arrives after its compensation. Default: `true`. */
      idempotent?: boolean;
      /** The name of the database transaction that performs the step. */
      transaction: string;
    })[];
    /** Alias of `concurrency`. Default: `256`. */
    threads?: number | null;
    /** How long the orchestrator waits for the response to its first attempt at a transaction step. The step timeout doubles with each retry, and jitter lengthens each timeout by up to 50 %. A `timeout` or `deadline` on the orchestrator's call overrides the step timeout. Range: 1ms to 3600s. Default: `"1s"`. */
    timeout?: string | Shorthand<Short, 0>;
    /** Starts the compensations only after every running step has ended. Otherwise a compensation can overtake its step. It has no effect unless `protocol` is saga. It has no effect without `parallel_steps` or a saga deadline. Default: `false`. */
    wait_for_running_steps?: boolean;
    /** The orchestrator's processing time before each transaction starts. Default: `"1ms"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `256`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Number of accounts that the participant holds. A request with key k operates on account k modulo `accounts`. Range: 1 to 100000. Default: `100`. */
    accounts?: number;
    /** Initial balance of each account, in dollars. A debit that would overdraw the account is rejected. Range: 0 to 1000000000. Default: `1000000`. */
    balance?: number;
    /** A service to which the participant sends a write request before voting in two-phase commit (2PC). The participant votes to abort if its request to the `call` service fails. Aborting the transaction does not undo the participant's call to the service. A participant's `call` setting is not supported in sagas. */
    call?: string | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time that a transaction participant takes to flush its log to its local disk (fsync). A participant that keeps its log in a remote `store` ignores `fsync`. It has no effect beside a remote `store`. Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** A service that holds account balances and takes part in sagas or two-phase commit (2PC). */
    kind: "participant";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Percentage of transaction steps that the participant rejects even if the account has enough money. Range: 0% to 100%. Default: `"0%"`. */
    refuse?: string | Shorthand<Short, 0>;
    /** A remote store in which a saga or 2PC participant keeps its log, instead of on its local disk. The participant writes each step, vote and commit to the remote store, and reads them back after a crash. The participant retries a failed call to the remote store after a delay equal to the coordinator's `timeout`. Without a timeout, a call to a remote store whose host has failed waits forever. */
    store?: string | null;
    /** The participant's processing time per command, before the disk write. Default: `"1ms"`. */
    work?: string | Shorthand<Short, 0>;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Time that a follower takes to apply a replicated write or commit. Defaults to `write`. */
    apply?: string | Shorthand<Short, 0> | null;
    /** Invariants that every row must satisfy at the end of the run. Use end-of-run invariants for operations that span several transactions, such as sagas, whose intermediate states may violate an invariant. A row's end-of-run invariants are not checked if a request for it is still in flight when the run ends. It has no effect without `transactions`. */
    at_rest?: (string | Shorthand<Short, 0>)[];
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. A transaction occupies its database thread even while it waits for a lock. Range: 1 to 100000. Default: `100`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `100`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** How long a transaction waits for a lock before it checks for a deadlock. With a timeout of 0, deadlocks are detected immediately. In PostgreSQL, `deadlock_timeout` defaults to 1 s. Range: 0s to 3600s. It has no effect without `transactions`. Default: `"0s"`. */
    deadlock_timeout?: string | Shorthand<Short, 0>;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Fencing tokens: the database aborts a transaction whose caller has lost its distributed lock to another caller. It has no effect without `transactions`. Default: `false`. */
    fencing?: boolean;
    /** Invariants that every row must satisfy at the end of the run. Use end-of-run invariants for operations that span several transactions, such as sagas, whose intermediate states may violate an invariant. A row's end-of-run invariants are not checked if a request for it is still in flight when the run ends. It has no effect without `transactions`. */
    final_invariants?: (string | Shorthand<Short, 0>)[];
    /** Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group commit). Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** Idempotency keys, which deduplicate retried writes and transactions. Without idempotency keys, the database executes every retry again. */
    idempotency?: {
      /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
      answers?: boolean;
      /** Stores each idempotency key on disk, atomically with its write. If `durable` is false, idempotency keys are held only in memory and are lost in a crash. Default: `true`. */
      durable?: boolean;
      /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
      lasts?: string | Shorthand<Short, 0>;
      /** How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing. Default: `"wait"`. */
      overlap?: "wait" | "refuse" | "ignore";
      /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
      store_responses?: boolean;
      /** Alias of `duration`. Default: `"86400s"`. */
      ttl?: string | Shorthand<Short, 0>;
    } | null;
    /** Invariants that every row must satisfy after each commit, such as `a + b >= 0`. The simulator reports invariant violations, but the database does not prevent them. It has no effect without `transactions`. */
    invariants?: (string | Shorthand<Short, 0>)[];
    /** Transaction isolation level. It has no effect without `transactions`. Default: `"serializable"`. */
    isolation?: "read-committed" | "snapshot" | "serializable" | "serializable-snapshot";
    /** A transactional database with integer columns and a configurable isolation level. */
    kind: "database";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Transactional outbox: the database stores an event with every commit, and the primary replica then publishes the event to a broker. Without an outbox, the database publishes no events. */
    outbox?: {
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      cdc?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Alias of `cdc`. */
      change_data_capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** How often the outbox relay polls for unpublished events. The outbox relay retries a failed publish at its next poll. Range: 100us to 3600s. Default: `"100ms"`. */
      poll?: string | Shorthand<Short, 0>;
      /** The topic to which the relay publishes the outbox's events. */
      publish: string;
      /** Number of relays that poll the outbox without claiming its rows, as when every replica of a service runs a poller. Each publishes every row that is not yet marked as published. Write 1 if the pollers claim rows, as with `FOR UPDATE SKIP LOCKED`. If omitted, one relay is assumed. Range: 1 to 100. It has no effect beside `cdc`, whose log has one reader. */
      relays?: number | null;
      /** The broker that hosts the outbox's topic. */
      to: string;
    } | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Service time of a key-value read outside a transaction. Default: `"1ms"`. */
    read?: string | Shorthand<Short, 0>;
    /** How the database is replicated, with the same modes and settings as a key-value store. Transactions, idempotency keys and an outbox need the replication mode `single`, `leader-follower`, `raft` or `multi-paxos`. */
    replication?: {
      /** When a write is acknowledged: after it reaches the disk, or as soon as it is in memory. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Idempotency keys, which deduplicate retried writes. Without idempotency keys, the store executes each retry as a new write, so a write can be applied more than once. */
      idempotency?: {
        /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
        answers?: boolean;
        /** Stores each idempotency key on disk, atomically with its write. If `durable` is false, idempotency keys are held only in memory and are lost in a crash. Default: `true`. */
        durable?: boolean;
        /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
        duration?: string | Shorthand<Short, 0>;
        /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
        lasts?: string | Shorthand<Short, 0>;
        /** How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing. Default: `"wait"`. */
        overlap?: "wait" | "refuse" | "ignore";
        /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
        store_responses?: boolean;
        /** Alias of `duration`. Default: `"86400s"`. */
        ttl?: string | Shorthand<Short, 0>;
      } | null;
      /** A single instance without replication. */
      mode: "single";
    } | {
      /** The leader tells its followers of each commit at once, as in etcd. Otherwise followers learn of a commit with the next write or heartbeat, and serve stale reads until then. It has no effect with one replica. Default: `false`. */
      announce_commits?: boolean;
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** Check quorum: the leader steps down if it does not hear from a majority of the replicas. Default: `false`. */
      check_quorum?: boolean;
      /** The clock drift that leader leases tolerate, as the ratio of the fastest clock's speed to the slowest clock's speed. With `lease` reads, a leader's lease lasts `election_timeout` divided by `drift_bound`. Range: 1 to 100. It has no effect without lease reads. Default: `1.1`. */
      drift_bound?: number;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string | Shorthand<Short, 0>;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string | Shorthand<Short, 0>;
      /** The number of the replica that starts the first election at once, and so normally wins it. Leadership does not return to that replica after a failover. If omitted, the seed decides. Range: 1 to 9. */
      first_leader?: number | null;
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** A replica ignores vote requests while its leader is alive, as etcd does with check-quorum. A follower that has lost only its link to the leader then cannot depose that leader. It has no effect with one replica. Default: `false`. */
      ignore_candidates?: boolean;
      /** Pipelining limit: the maximum number of unacknowledged log entries per follower. When a follower reaches the pipelining limit, the leader holds back further log entries and later sends them as one batch. Range: 1 to 10000. Default: `256`. */
      in_flight?: number;
      /** New members join as non-voting learners until they have almost caught up with the leader's log. It has no effect unless a `set` fault changes `members`. Default: `true`. */
      learners?: boolean;
      /** The replicas that are voting members of the Raft cluster, listed by number. By default, every replica is a voting member. Changing `members` during a run starts a Raft membership change. */
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      /** A replicated log with Raft consensus. */
      mode: "raft";
      /** Pre-vote: a Raft replica starts an election only after checking that a majority would vote for it. Pre-vote keeps a replica that returns from a network partition from deposing a healthy leader. Default: `false`. */
      pre_vote?: boolean;
      /** Read mode: which Raft replicas serve reads, and how consistent those reads are. Default: `"read-index"`. */
      reads?: "leader-local" | "read-index" | "any" | "causal" | "lease";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Log compaction: the number of log entries between snapshots. If the store has more keys than `snapshot_after`, the number of keys is used as the snapshot interval, because larger snapshots cost more. If `snapshot_after` is omitted, Raft takes no snapshots. Range: 10 to 1000000. */
      snapshot_after?: number | Shorthand<Short, "0" | "0s" | "0ms" | "0B"> | null;
      /** Followers refuse votes until they notice the loss of the leader themselves, which they check once per election timeout, as in hashicorp/raft (Consul, Nomad, Vault). A failover then takes about twice as long. It has no effect with one replica. Default: `false`. */
      sticky_followers?: boolean;
      /** How Raft changes its membership: by joint consensus, by single-server changes, or by an unsafe direct switch to the new members. It has no effect unless a `set` fault changes `members`. Default: `"joint"`. */
      transition?: Spellings<Short, "joint"> | Spellings<Short, "one-by-one"> | "direct" | Spellings<Short, "joint-consensus"> | Spellings<Short, "single-server-changes">;
    } | {
      /** Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. Off if omitted. Range: 1ms to 3600s. */
      anti_entropy?: string | Shorthand<Short, 0> | null;
      /** Number of dedicated coordinator nodes, which forward requests to the replicas but store no data. With 0 dedicated coordinators, the replicas coordinate requests themselves. Availability zones (`zones`) are assigned in list order, first to the replicas and then to the coordinators. Range: 0 to 9. Default: `0`. */
      coordinators?: number;
      /** Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads. Default: `false`. */
      dependencies?: boolean;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Hinted handoff interval: how often a spare node or coordinator tries to forward hinted writes to the replica that was unreachable when they were made. If `hinted_handoff` is `null`, hinted writes never reach the intended replica. Range: 1ms to 3600s. It has no effect without `spares` or `coordinator_hints`. Default: `"1s"`. */
      handoff?: string | Shorthand<Short, 0> | null;
      /** Hinted handoff interval: how often a spare node or coordinator tries to forward hinted writes to the replica that was unreachable when they were made. If `hinted_handoff` is `null`, hinted writes never reach the intended replica. Range: 1ms to 3600s. It has no effect without `spares` or `coordinator_hints`. Default: `"1s"`. */
      hinted_handoff?: string | Shorthand<Short, 0> | null;
      /** Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards the write and read quorums. With local quorums, requests never wait for another region, but reads can miss recent writes from other regions. Default: `false`. */
      local?: boolean;
      /** Leaderless replication: a write must be acknowledged by W replicas, and a read needs responses from R replicas. */
      mode: "quorum";
      /** Replica timeout: how long the coordinator of a sloppy quorum waits for a replica before it uses a spare node instead. Range: 10us to 60s. It has no effect without `spares`. Default: `"100ms"`. */
      patience?: string | Shorthand<Short, 0>;
      /** Read quorum (R): the number of replicas that must respond to a read. The read quorum must not exceed the replication factor N. If the write quorum plus the read quorum exceeds the replication factor (W + R > N), every read sees all earlier acknowledged writes. Range: 1 to 9. Default: `2`. */
      read?: number;
      /** Before each write, reads the current version from a read quorum and gives the write a higher version, so that clock skew cannot reorder writes. Reading before writing adds a round trip to each write. Default: `false`. */
      read_before_write?: boolean;
      /** Alias of `read`. Default: `2`. */
      read_quorum?: number;
      /** Read repair: after a read, the coordinator sends the newest version to the replicas that returned an older version. Default: `true`. */
      read_repair?: boolean;
      /** Replica timeout: how long the coordinator of a sloppy quorum waits for a replica before it uses a spare node instead. Range: 10us to 60s. It has no effect without `spares`. Default: `"100ms"`. */
      replica_timeout?: string | Shorthand<Short, 0>;
      /** Replication factor (N): the number of replicas that store each key. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Alias of `replicas`. Default: `3`. */
      replication_factor?: number;
      /** Session guarantees (read-your-writes and monotonic reads): a read waits for a replica that has the latest version seen by the user. Session guarantees hold even if the read and write quorums do not overlap (W + R ≤ N). Default: `false`. */
      sessions?: boolean;
      /** Sloppy quorums: the number of spare nodes that serve reads and writes in place of unreachable replicas. With 0 spare nodes, the store uses strict quorums. Availability zones (`zones`) are assigned in list order, first to the replicas and then to the spare nodes. Range: 0 to 9. Default: `0`. */
      spares?: number;
      /** How long a coordinator waits for a quorum before it fails the request. Range: 100us to 60s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Write quorum (W): the number of replicas that must store a write on disk before it is acknowledged. The write quorum must not exceed the replication factor N. Range: 1 to 9. Default: `2`. */
      write?: number;
      /** Blocking read repair (write-back): a read returns a value only after a write quorum of replicas has stored that value. Blocking read repair can add a round trip to a read. Default: `false`. */
      write_back?: boolean;
      /** Alias of `write`. Default: `2`. */
      write_quorum?: number;
    } | {
      /** Replication mode: which replicas must store a write on disk before it is acknowledged. The replication mode determines which writes a failover can lose. Default: `"async"`. */
      acknowledge?: "async" | "semi-sync" | "sync";
      /** Staleness bound: the maximum replication lag at which a follower may still serve `bounded` reads. Followers measure their replication lag only at each heartbeat, so with a bound below the heartbeat interval they cannot confirm that they are fresh enough and redirect most reads to the leader. Range: 1ms to 3600s. It has no effect without `reads: bounded`. Default: `"500ms"`. */
      bound?: string | Shorthand<Short, 0>;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Leader lease: the leader steps down if it has not heard from the failover monitor within the failover `timeout`. Without a lease, a leader that is cut off by a network partition keeps accepting writes alongside the new leader (split brain). Default: `false`. */
      fencing?: boolean;
      /** The interval at which the failover monitor probes the replicas. Range: 1ms to 60s. Default: `"200ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Replication lag: how long the leader holds a log entry before sending it to the followers. If the leader fails, any log entries that it has not yet sent to a follower are lost in the failover. By default it is 20 ms with asynchronous replication, and 0 otherwise. Range: 0s to 3600s. */
      lag?: string | Shorthand<Short, 0> | null;
      /** Whether callers also send reads to the leader when followers may serve them. Turn it off to read from replicas only, as through a reader endpoint. It has no effect with `reads: leader`. Default: `true`. */
      leader_reads?: boolean;
      /** The minimum number of replicas, including the leader, that store a write before `sync` or `semi-sync` replication acknowledges it. With 2, commits block while no standby is reachable, as with PostgreSQL's `synchronous_standby_names`. Range: 1 to 9. Default: `1`. */
      min_in_sync_replicas?: number;
      /** Leader-follower replication: one leader accepts all writes and replicates its log to the followers. */
      mode: "leader-follower";
      /** Which replicas may serve reads. If the read mode does not allow a follower to serve a read, the follower redirects the read to the leader. Default: `"leader"`. */
      reads?: "leader" | "any" | Spellings<Short, "own-writes"> | "causal" | Spellings<Short, "bounded"> | Spellings<Short, "read-your-writes"> | Spellings<Short, "bounded-staleness">;
      /** The number of replicas, including the leader. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Failover timeout: how long the leader may be unresponsive before the failover monitor replaces it. A failover promotes the reachable follower with the longest log. Range: 2ms to 3600s. Default: `"2s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Maximum number of acknowledged writes that a follower may be missing and still serve `bounded` reads. Unlimited if omitted. When a follower is `versions` writes behind, the leader blocks new writes until that follower catches up or stays unresponsive for the duration set in `bound`. Range: 0 to 1000000. It has no effect without `reads: bounded`. */
      versions?: number | null;
      /** How long a lagging follower waits to catch up before it redirects an `own-writes` or `causal` read to the leader. Range: 0s to 60s. It has no effect unless `reads` is read-your-writes or causal. Default: `"0s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Anti-entropy interval: how often replicas compare which writes they have and fetch the writes that they are missing. Range: 1ms to 3600s. Default: `"1s"`. */
      anti_entropy?: string | Shorthand<Short, 0>;
      /** Causal delivery: a replica makes a write visible only after all writes that causally precede it are visible. A write's dependencies are all the writes that were visible at the accepting replica when the write arrived. Default: `false`. */
      causal?: boolean;
      /** The conflict resolution strategy for concurrent writes to the same key. Two writes are concurrent if each was accepted by a replica that had not yet seen the other write. Default: `"last-write-wins"`. */
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      /** The type of value stored under each key: a register, a counter or a set. Default: `"register"`. */
      data?: "register" | "counter" | "set";
      /** Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads. Default: `false`. */
      dependencies?: boolean;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Anti-entropy interval: how often replicas compare which writes they have and fetch the writes that they are missing. Range: 1ms to 3600s. Default: `"1s"`. */
      exchange?: string | Shorthand<Short, 0>;
      /** Hybrid logical clocks: a replica gives each new write a later timestamp than every write that it has seen. Without hybrid logical clocks, clock skew can make a newer write lose to an older write. Default: `false`. */
      hybrid_clock?: boolean;
      /** Replication lag: how long a replica holds a write before sending it to the other replicas. Range: 0s to 3600s. Default: `"20ms"`. */
      lag?: string | Shorthand<Short, 0>;
      /** Multi-leader replication: every replica accepts writes and replicates them asynchronously. */
      mode: "multi-leader";
      /** Number of replicas, each of which is a leader that accepts writes. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** Enables the read-your-writes and monotonic reads session guarantees: a read waits until its replica has the latest version that the user has written or read. Enabling session guarantees also enables hybrid logical clocks. Default: `false`. */
      sessions?: boolean;
      /** With session guarantees enabled, how long a read waits for a lagging replica to catch up before the read fails. Range: 0s to 60s. It has no effect without `sessions` or `dependencies`. Default: `"1s"`. */
      wait?: string | Shorthand<Short, 0>;
    } | {
      /** Maximum random delay before a Paxos proposer retries after a higher ballot has preempted it. Without backoff, competing proposers can keep preempting each other (livelock). Range: 0s to 60s. Default: `"100ms"`. */
      backoff?: string | Shorthand<Short, 0>;
      /** Maximum number of client requests that a proposer batches into one log entry. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Leaderless Paxos: the replicas run a separate round of Paxos consensus for each log entry. */
      mode: "paxos";
      /** Number of dedicated Paxos proposers, which do not vote. If `proposers` is 0, the Paxos acceptors also act as proposers. Availability zones (`zones`) are assigned in list order, first to the Paxos acceptors and then to the proposers. Range: 0 to 9. Default: `0`. */
      proposers?: number;
      /** Number of Paxos acceptors, which vote on proposed values and store the data. Range: 1 to 9. Default: `3`. */
      replicas?: number;
      /** How long a Paxos proposer waits for a majority of acceptors to respond before it starts a new ballot. Range: 1ms to 60s. Default: `"500ms"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | {
      /** Maximum number of log entries per message. Range: 1 to 10000. Default: `64`. */
      batch?: number;
      /** Write quorum: the number of replicas, including the leader, that must store a write before it is acknowledged. The write quorum defaults to a majority of the replicas. Range: 1 to 9. */
      commit_quorum?: number | null;
      /** When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs in the background, so a power failure of all replicas loses acknowledged writes. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Election quorum (Paxos phase 1): the number of replicas that must send a promise before a candidate becomes leader. The election quorum plus the write quorum must exceed the number of replicas. By default, the election quorum is the smallest one that overlaps every write quorum. Range: 1 to 9. */
      election_quorum?: number | null;
      /** Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare. Range: 0s to 60s. Default: `"150ms"`. */
      election_spread?: string | Shorthand<Short, 0>;
      /** Minimum time without a message from the leader before a follower starts an election. Range: 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string | Shorthand<Short, 0>;
      /** Interval between the leader's heartbeats. Range: 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Multi-Paxos consensus: a stable leader replicates a log, with configurable quorum sizes (Flexible Paxos). */
      mode: "multi-paxos";
      /** Read mode: which replicas serve reads. Default: `"leader"`. */
      reads?: "leader" | "causal";
      /** Number of replicas. Range: 1 to 9. Default: `3`. */
      replicas?: number;
    };
    /** Number of rows in the database. A request with key k operates on row k modulo `rows`. Range: 1 to 100000. It has no effect without `transactions`. Default: `1`. */
    rows?: number;
    /** Invariants that every row must satisfy after each commit, such as `a + b >= 0`. The simulator reports invariant violations, but the database does not prevent them. It has no effect without `transactions`. */
    rules?: (string | Shorthand<Short, 0>)[];
    /** Service time of one statement in a transaction. It has no effect without `transactions`. Default: `"200us"`. */
    statement?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `100`. */
    threads?: number | null;
    /** The transactions that the database can run, each defined by a name and a list of statements. */
    transactions?: Record<string, ({
      /** Reads these columns. Other columns are read on first use. */
      read: string[];
    } | {
      /** Rolls back the transaction unless this condition is true. */
      require: string | Shorthand<Short, 0>;
    } | {
      /** Sets each column to the value of its expression. */
      write: Record<string, string | Shorthand<Short, 0>>;
    } | {
      /** Time that the application spends between statements while the transaction stays open. */
      work: string | Shorthand<Short, 0>;
    })[]>;
    /** The columns of each database row, with their initial integer values. It has no effect without `transactions`. */
    values?: Record<string, number>;
    /** Alias of `concurrency`. Default: `100`. */
    workers?: number | null;
    /** Service time of a key-value write outside a transaction, excluding the fsync. Default: `"1ms"`. */
    write?: string | Shorthand<Short, 0>;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. The failover monitor promotes a follower when the leader fails; by default, the monitor itself fails only if a majority of the replicas' zones fail. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. A request does not occupy a thread while it waits for a lock. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time that a lock service replica takes to write a granted lock to disk (fsync). A lock service with one replica keeps its locks in memory and never writes to disk. It has no effect with one replica, which keeps its locks in memory. Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** A distributed lock service. */
    kind: "locks";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Lease duration, measured by the lock service's clock. A lock expires when its lease ends, even if its holder is still running. Range: 1ms to 3600s. Default: `"5s"`. */
    lease?: string | Shorthand<Short, 0>;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Number of replicas of the lock service. A replicated lock service uses Raft, and grants a lock only after a majority of its replicas have logged the grant. After a failover, every lock stays with its holder, and its lease is renewed for the full lease duration. Range: 1 to 9. Default: `1`. */
    replicas?: number;
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** Time that the lock service takes to process one request. Default: `"200us"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Injected bug: the percentage of events that the event store wrongly applies twice to an entity's balance. The injected bug corrupts only the balances, not the stored events. Range: 0% to 100%. Default: `"0%"`. */
    bug?: string | Shorthand<Short, 0>;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group commit). Default: `"1ms"`. */
    fsync?: string | Shorthand<Short, 0>;
    /** An event store that records every change to its entities as an event (event sourcing). */
    kind: "event-store";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Time that the event store takes to process one read. Default: `"1ms"`. */
    read?: string | Shorthand<Short, 0>;
    /** Time to replay one event after a restart. A restarted event store serves no requests until it has replayed its log. Range: 0s to 1s. Default: `"100us"`. */
    replay?: string | Shorthand<Short, 0>;
    /** Time that the event store takes to write or load one entity's state in a snapshot. The event store appends no events while it writes a snapshot. Range: 0s to 1s. It has no effect without `snapshot_interval`. Default: `"20us"`. */
    save?: string | Shorthand<Short, 0>;
    /** Number of events between snapshots of the event store. A snapshot holds the current state of every entity in the event store. If `snapshot_interval` is omitted, the event store writes no snapshots. Range: 1 to 1000000. */
    snapshot_interval?: number | Shorthand<Short, "0" | "0s" | "0ms" | "0B"> | null;
    /** Which snapshots the event store may load after a restart. It has no effect without `snapshot_interval`. Default: `"same-code"`. */
    snapshot_policy?: "same-code" | "any";
    /** Number of events between snapshots of the event store. A snapshot holds the current state of every entity in the event store. If `snapshot_interval` is omitted, the event store writes no snapshots. Range: 1 to 1000000. */
    snapshots?: number | Shorthand<Short, "0" | "0s" | "0ms" | "0B"> | null;
    /** Alias of `concurrency`. Default: `32`. */
    threads?: number | null;
    /** Which snapshots the event store may load after a restart. It has no effect without `snapshot_interval`. Default: `"same-code"`. */
    trusts?: "same-code" | "any";
    /** Alias of `concurrency`. Default: `32`. */
    workers?: number | null;
    /** Time that the event store takes to process one write, excluding the disk flush (fsync). Default: `"1ms"`. */
    write?: string | Shorthand<Short, 0>;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Time that the projection takes to apply one event. Each projection instance applies events one at a time, without occupying a request thread. Default: `"100us"`. */
    apply?: string | Shorthand<Short, 0>;
    /** Maximum number of events that the projection fetches in one poll. Range: 1 to 100000. Default: `100`. */
    batch?: number;
    /** The time, measured from the start of the run, at which the projection saves a checkpoint of its state and log offset. The projection saves the checkpoint at its first poll of the event store after the `checkpoint` time. A projection that loses its state in a crash or a `flush` fault replays only the events after its checkpoint. Without a checkpoint, rebuilding the projection replays the whole event log. Range: 0s to 86400s. */
    checkpoint?: string | Shorthand<Short, 0> | null;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `32`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `32`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** The event store whose events the projection applies. */
    follows: string;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** Where the projection stores its state. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    /** A read model that is built from the events of an event store (CQRS). */
    kind: "projection";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** How often a projection that has caught up polls the event store for new events. Range: 100us to 3600s. Default: `"100ms"`. */
    poll?: string | Shorthand<Short, 0>;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$200"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Time that the projection takes to process one read. Default: `"1ms"`. */
    read?: string | Shorthand<Short, 0>;
    /** Number of projection instances. Each projection instance reads the event log independently. Range: 1 to 1000. Default: `1`. */
    replicas?: number;
    /** Where the projection stores its state. Default: `"disk"`. */
    storage?: "disk" | "memory";
    /** Alias of `concurrency`. Default: `32`. */
    threads?: number | null;
    /** How long the projection waits for the event store to respond before it polls again. Range: 100us to 3600s. Default: `"1s"`. */
    timeout?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `32`. */
    workers?: number | null;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Aligns the timers of cluster members that start together, so that they send heartbeats and probes at the same time. Without synchronization, each member's heartbeat timer starts at a random offset. Default: `false`. */
    aligned_timers?: boolean;
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** The failure detector with which the members monitor each other. */
    detector?: {
      /** Fixed timeout: a cluster member is suspected of failure when its heartbeats stop for longer than `timeout`. */
      by: "timeout";
      /** Heartbeat timeout: the time without a heartbeat after which a member is suspected. Range: 1ms to 3600s. Default: `"3s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | {
      /** Phi accrual failure detector: adapts the heartbeat timeout to the observed intervals between a cluster member's heartbeats. */
      by: "phi";
      /** Lower bound on the failure detector's estimate of the standard deviation of heartbeat intervals. Range: 0s to 3600s. Default: `"100ms"`. */
      least_deviation?: string | Shorthand<Short, 0>;
      /** Lower bound on the failure detector's estimate of the standard deviation of heartbeat intervals. Range: 0s to 3600s. Default: `"100ms"`. */
      min_deviation?: string | Shorthand<Short, 0>;
      /** Suspicion threshold of the phi accrual failure detector: a higher threshold causes fewer false positives but detects failures later. A cluster member is suspected when the probability that its heartbeat is merely late falls to 10^-phi. Range: 0.1 to 100. Default: `8.0`. */
      phi?: number;
      /** Sliding window size: the number of recent heartbeat intervals from which the detector estimates the interval distribution. Range: 2 to 10000. Default: `100`. */
      window?: number;
    } | {
      /** Health checks: cluster members probe each other, and a member is suspected of failure after several consecutive failed probes. */
      by: "probe";
      /** Failure threshold: the number of consecutive failed probes after which a cluster member is suspected of failure. Range: 1 to 1000. Default: `3`. */
      failures?: number;
      /** Success threshold: the number of consecutive successful probes after which a suspected member counts as healthy again. Range: 1 to 1000. Default: `1`. */
      successes?: number;
      /** How long a cluster member waits for the response to a probe. The probe timeout must not exceed the probe interval. Range: 1ms to 3600s. Default: `"500ms"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | {
      /** SWIM gossip protocol: in each interval, a cluster member pings one peer; if the peer does not respond, the member asks other members to ping that peer. */
      by: "swim";
      /** Number of cluster members that are asked to ping a peer that did not respond to a direct ping (indirect probing). Range: 0 to 100. Default: `3`. */
      helpers?: number;
      /** Makes each cluster member ping its peers round-robin, in a new random order each round. Without round-robin probing, each SWIM ping goes to a random peer. Default: `true`. */
      in_turn?: boolean;
      /** Makes each cluster member ping its peers round-robin, in a new random order each round. Without round-robin probing, each SWIM ping goes to a random peer. Default: `true`. */
      round_robin?: boolean;
      /** How long a cluster member waits for the response to a direct ping before it asks other members to ping the same peer. The ping timeout must be shorter than the probe interval. Range: 1ms to 3600s. Default: `"300ms"`. */
      timeout?: string | Shorthand<Short, 0>;
    };
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Suspicion timeout: how long a cluster member stays suspected before it is declared failed. A suspected member counts as healthy again as soon as a message from it arrives. Range: 0s to 3600s. Default: `"0s"`. */
    grace?: string | Shorthand<Short, 0>;
    /** Alias of `replicas`. Default: `5`. */
    instances?: number;
    /** Interval between the heartbeats or probes that each cluster member sends. Range: 1ms to 3600s. Default: `"1s"`. */
    interval?: string | Shorthand<Short, 0>;
    /** A group of instances with failure detection and leader election. */
    kind: "cluster";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$50"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Number of cluster members. Range: 2 to 100. Default: `5`. */
    replicas?: number;
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** Aligns the timers of cluster members that start together, so that they send heartbeats and probes at the same time. Without synchronization, each member's heartbeat timer starts at a random offset. Default: `false`. */
    together?: boolean;
    /** Service time of a request at the cluster's leader. Default: `"1ms"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** Threads per instance: the maximum number of requests that one instance processes concurrently. Range: 1 to 100000. Default: `64`. */
    concurrency?: number | null;
    /** Alias of `concurrency`. Default: `64`. */
    concurrency_limit?: number | null;
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** A service registry that lists instances for service discovery. */
    kind: "registry";
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$100"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Queue capacity per instance: the maximum number of requests that wait for a thread. Unbounded if omitted. Range: 0 to 10000000. */
    queue?: number | null;
    /** Alias of `queue`. */
    queue_size?: number | null;
    /** How requests that wait for a thread are ordered (queue discipline) and dropped (load shedding). */
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    /** Alias of `concurrency`. Default: `64`. */
    threads?: number | null;
    /** Time to live (TTL): how long a service instance stays in the registry after its last heartbeat. Range: 1ms to 86400s. Default: `"10s"`. */
    ttl?: string | Shorthand<Short, 0>;
    /** Time that the service registry takes to process one request. Default: `"200us"`. */
    work?: string | Shorthand<Short, 0>;
    /** Alias of `concurrency`. Default: `64`. */
    workers?: number | null;
    /** The availability zone in which all instances of this node run, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region. Default: `"home/a"`. */
    zone?: string;
    /** Spreads the instances over several availability zones, overriding `zone`. Instances are assigned to the zones round-robin. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    /** The connection limit of each instance, and the processing time that the instance spends accepting a connection. By default, an instance has no connection limit and spends no processing time accepting connections. It has no effect unless a call to this node has a connection pool (`connections`). */
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    /** Marks a node that someone else runs, such as a third-party API. Fixes and advice change only the calls to it. It has no thread limit unless `threads` is set. Default: `false`. */
    external?: boolean;
    /** Alias of `replicas`. Default: `1`. */
    instances?: number;
    /** A load balancer that forwards each request to one instance of its backend. */
    kind: Spellings<Short, "load-balancer">;
    /** The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node. */
    label?: string | null;
    /** Position of the node in the architecture diagram. By default, nodes are laid out automatically. */
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    /** Monthly price per instance, in dollars. Range: $0 to $1000000. Default: `"$20"`. */
    price?: string | Shorthand<Short, 0>;
    /** The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults. */
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    /** Number of load balancer replicas. Range: 1 to 200. Default: `1`. */
    replicas?: number;
    /** Weighted traffic splitting: the backend pools and their relative weights, such as `{"blue": 90, "green": 10}`. Each request goes to a randomly chosen backend pool, with a probability proportional to the pool's weight. If `to` is omitted, the load balancer forwards every request to the single backend listed in `calls`. */
    to?: Record<string, number> | Shorthand<Short, string>;
    /** A single availability zone, in place of `zones`. */
    zone?: string | Shorthand<Short, string[]>;
    /** The availability zones in which the instances run, each written `region/zone`. Instances are assigned to the zones round-robin. If the scenario names only one region, the default is the zone `a` of that region. */
    zones?: string[] | Shorthand<Short, string>;
  } | {
    amount?: number;
    apply?: string | Shorthand<Short, 0> | null;
    at_once?: boolean;
    at_rest?: (string | Shorthand<Short, 0>)[];
    attempts?: number;
    authenticate?: {
      /** Time that the service takes to verify the credentials of one request. Verifying credentials occupies a thread, even for a forged request. Default: `"1ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    autoscale?: {
      /** The autoscaler's stabilisation windows and scaling rate limits. By default, one scale-up can raise the replica count to twice the current count or to 4 replicas, whichever is higher. By default, the autoscaler waits 5 minutes before it scales down. */
      behavior?: {
        /** The autoscaler's rules for scaling down. By default, the autoscaler may remove any number of replicas after a stabilisation window of 5 minutes. */
        down?: {
          /** Maximum percentage of the current replicas that the autoscaler may add or remove per `period`. Range: 1% to 10000%. */
          percent?: string | Shorthand<Short, 0> | null;
          /** The time period to which the autoscaler's `pods` and `percent` limits apply. Range: 100ms to 1800s. It has no effect without `pods` or `percent`. Default: `"15s"`. */
          period?: string | Shorthand<Short, 0>;
          /** Maximum number of replicas that the autoscaler may add or remove per `period`. Range: 1 to 1000. */
          pods?: number | null;
          /** Which scaling limit applies when both `pods` and `percent` are set (`selectPolicy` in Kubernetes). Default: `"max"`. */
          select?: "max" | "min" | "disabled";
          /** How far utilisation may deviate from the target, as a percentage of the target, before the autoscaler scales up (in `behavior.up`) or down (in `behavior.down`). Defaults to `autoscale.tolerance`. Range: 0% to 100%. */
          tolerance?: string | Shorthand<Short, 0> | null;
          /** Stabilisation window: how long the autoscaler must keep recommending a scale-up or scale-down before it applies the change. To prevent flapping, a scale-up uses the lowest replica count recommended during the stabilisation window, and a scale-down uses the highest. The stabilisation window defaults to 0 s for scaling up and 300 s for scaling down. Range: 0s to 3600s. */
          window?: string | Shorthand<Short, 0> | null;
        };
        /** The autoscaler's rules for scaling up. By default, the autoscaler may add 4 replicas or double the replica count every 15 s, whichever adds more. */
        up?: {
          /** Maximum percentage of the current replicas that the autoscaler may add or remove per `period`. Range: 1% to 10000%. */
          percent?: string | Shorthand<Short, 0> | null;
          /** The time period to which the autoscaler's `pods` and `percent` limits apply. Range: 100ms to 1800s. Default: `"15s"`. */
          period?: string | Shorthand<Short, 0>;
          /** Maximum number of replicas that the autoscaler may add or remove per `period`. Range: 1 to 1000. */
          pods?: number | null;
          /** Which scaling limit applies when both `pods` and `percent` are set (`selectPolicy` in Kubernetes). Default: `"max"`. */
          select?: "max" | "min" | "disabled";
          /** How far utilisation may deviate from the target, as a percentage of the target, before the autoscaler scales up (in `behavior.up`) or down (in `behavior.down`). Defaults to `autoscale.tolerance`. Range: 0% to 100%. */
          tolerance?: string | Shorthand<Short, 0> | null;
          /** Stabilisation window: how long the autoscaler must keep recommending a scale-up or scale-down before it applies the change. To prevent flapping, a scale-up uses the lowest replica count recommended during the stabilisation window, and a scale-down uses the highest. The stabilisation window defaults to 0 s for scaling up and 300 s for scaling down. Range: 0s to 3600s. */
          window?: string | Shorthand<Short, 0> | null;
        };
      } | null;
      /** Target consumer lag per replica, in events (`lagThreshold` in KEDA). If `lag` is set, the autoscaler scales on the service's total consumer lag instead of its utilisation. Range: 1 to 1000000000. */
      lag?: number | null;
      /** Maximum number of replicas that the autoscaler may run. Range: 1 to 1000. Default: `10`. */
      max?: number;
      /** Alias of `max`. Default: `10`. */
      max_replicas?: number;
      /** Minimum number of replicas that the autoscaler keeps. Range: 1 to 1000. Default: `1`. */
      min?: number;
      /** Alias of `min`. Default: `1`. */
      min_replicas?: number;
      /** Interval between the autoscaler's scaling decisions. Each scaling decision uses the mean utilisation since the previous decision. Range: 100ms to 3600s. Default: `"15s"`. */
      period?: string | Shorthand<Short, 0>;
      /** The autoscaler's target utilisation, measured as CPU usage relative to `cpu.request`. For a service without `cpu` settings, utilisation is the percentage of busy threads. Range: 1% to 10000%. It has no effect beside `lag`, which replaces it. Default: `"80%"`. */
      target?: string | Shorthand<Short, 0>;
      /** Tolerance: the autoscaler scales only if utilisation deviates from the target by more than this percentage of the target. Range: 0% to 100%. Default: `"10%"`. */
      tolerance?: string | Shorthand<Short, 0>;
    } | null;
    capacity?: number;
    coalesce?: boolean;
    compensate_unknown?: boolean;
    compensations?: number | null;
    concurrency?: number | null;
    concurrency_limit?: number | null;
    connections?: {
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      max?: number;
      /** Alias of `max`. Default: `100`. */
      max_connections?: number;
      /** Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit refuses new connections. Range: 1 to 1000000. Default: `100`. */
      most?: number;
      /** How long a server thread is busy accepting one new connection. Default: `"5ms"`. */
      work?: string | Shorthand<Short, 0>;
    } | null;
    contention?: {
      /** Linear slowdown: the fraction by which each additional concurrent request increases a replica's processing time. Range: 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Quadratic slowdown (coherence cost): with n other concurrent requests, a request's processing time grows by the fraction `quadratic` × n². Range: 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    copies?: number;
    cpu?: {
      /** Number of CPU cores per replica. By default, a replica has 4 cores, or more if its CPU `request` or `limit` exceeds 4 cores. Range: 1 to 1024. */
      cores?: number | null;
      /** CPU limit per replica, in cores (CFS quota). A replica that uses up its CPU quota (`limit` times `period`) is throttled until the next period begins. Unlimited if omitted. Range: 0.001 to 1024. */
      limit?: number | null;
      /** CFS period: the interval at which the Linux scheduler refills a replica's CPU quota. Range: 1ms to 1s. It has no effect without `limit`. Default: `"100ms"`. */
      period?: string | Shorthand<Short, 0>;
      /** Kubernetes CPU request per replica, in cores (0.2 equals 200m). The autoscaler measures CPU utilisation as a percentage of the CPU request. The CPU request does not affect how fast a replica runs. The CPU request defaults to the CPU limit, or to the number of cores if there is no limit. Range: 0.001 to 1024. */
      request?: number | null;
    } | null;
    deadlock_timeout?: string | Shorthand<Short, 0>;
    delay?: string | Shorthand<Short, 0>;
    eagerness?: number;
    early_refresh?: number;
    effects?: Record<string, string> | null;
    endpoint_delay?: string | Shorthand<Short, 0>;
    external?: boolean;
    fencing?: boolean;
    final_invariants?: (string | Shorthand<Short, 0>)[];
    flush_interval?: string | Shorthand<Short, 0> | null;
    fsync?: string | Shorthand<Short, 0>;
    handlers?: Record<string, ({
      /** Processing time, as a constant or a distribution. It occupies a thread. */
      work: string | Shorthand<Short, 0>;
    } | {
      /** Calls this node and waits for the response. The handler fails if the call fails. */
      call: string;
    } | {
      /** Calls these nodes concurrently. Every call must succeed. */
      parallel: string[];
    } | {
      /** Calls these nodes without waiting for their responses. */
      async: string[];
    } | {
      /** Reads the request's key from this store, even if the request is a write. */
      read: string;
    } | {
      /** Writes the key to this store if it is unchanged since the preceding `read`; otherwise the handler fails with a conflict. */
      compare_and_set: string;
    } | {
      /** Fails the request at random: a map from HTTP status to probability. */
      fail: Record<string, string | Shorthand<Short, 0>>;
    } | {
      /** A delay that holds the thread and uses no CPU, as a constant or a distribution. */
      wait: string | Shorthand<Short, 0>;
    } | {
      /** Runs one of several lists of steps, chosen at random by weight. */
      branch: {
        /** The steps to run if the handler takes this branch. */
        do: StepFields<Short>[];
        /** Relative weight of this branch; the probability of taking the branch is its weight divided by the sum of all branch weights. Range: 0 to 1000000000000. Default: `1.0`. */
        weight?: number;
      }[];
    } | {
      /** Poison requests: this percentage of client requests crashes the replica. */
      poison: string | Shorthand<Short, 0>;
    } | {
      /** Whether a response from the `else` steps counts as degraded (a fallback), which excludes it from goodput. Set `degraded` to false if the `else` steps return a complete response, for example by failing over to another region. Default: `true`. */
      degraded?: boolean;
      /** The fallback steps that run if a step in `try` fails. If `else` is empty, the handler ignores the failure and continues. */
      else?: StepFields<Short>[];
      /** The steps to attempt first; if one of them fails, the `else` steps run. */
      try: StepFields<Short>[];
    } | {
      /** The cache in which this step looks up the request's key (cache-aside). */
      cached: string;
      /** The steps that access the underlying data, which run on a cache miss and on every write. After a cache miss, the value that the `load` steps return is stored in the cache. */
      load: StepFields<Short>[];
      /** How a read proceeds if its cache lookup fails. If storing or invalidating a cache entry fails, the handler always ignores the error. Default: `"load"`. */
      on_error?: "load" | "fail";
      /** How a write updates or invalidates the cached value. Default: `"invalidate"`. */
      on_write?: "invalidate" | "event" | "update" | "nothing";
    } | {
      /** Number of parallel calls in the fan-out. Range: 1 to 1000. Default: `10`. */
      calls?: number;
      /** The node that receives the parallel calls. Each call is routed separately to one of its instances. */
      fan_out: string;
      /** Number of fan-out calls that must respond before the handler continues. If `need` is omitted or exceeds `calls`, the handler waits for all responses. A request that continues without all fan-out responses counts as a fallback (degraded response). Range: 0 to 1000. */
      need?: number | null;
      /** How long a fan-out waits for all responses; after this time, the handler continues once it has `need` responses. By default, a fan-out ends as soon as the required number of responses (`need`) has arrived. Range: 10us to 3600s. */
      within?: string | Shorthand<Short, 0> | null;
    } | {
      /** The steps to run while the lock is held. The handler releases the lock at the end of this critical section, even if a step fails. If the handler crashes or exceeds its deadline, the lock stays held until its lease expires. */
      do: StepFields<Short>[];
      /** The lock service from which this step acquires the lock for the request's key. */
      locked: string;
    } | {
      /** The database that runs the transaction. */
      at: string;
      /** Name of the transaction to run, which must be defined in the database's `transactions` parameter. */
      transaction: string;
    } | {
      /** Makes the handler wait until the broker acknowledges the published event. When `confirmed` is true, the handler fails if the broker does not acknowledge the event. Default: `true`. */
      confirmed?: boolean;
      /** The topic to which this step publishes an event. */
      publish: string;
      /** The broker to which this step publishes the event. */
      to: string;
      /** Publishes the new event and acknowledges the consumed event in one atomic transaction, as in Kafka transactions. A transactional publish must go to the same broker that delivered the consumed event. Default: `false`. */
      transactional?: boolean;
    } | {
      /** The service to call, or a load balancer in front of that service. */
      call: string;
      /** The name of the handler to run in the called service. */
      endpoint: string;
    } | {
      /** Maximum number of loop iterations that run concurrently. Range: 1 to 10000. Default: `1`. */
      concurrency?: number;
      /** The steps to run in each iteration of the loop. */
      do: StepFields<Short>[];
      /** Number of times that the handler runs the steps in `do`. Range: 0 to 10000. */
      repeat: number;
    } | {
      /** Lists of steps that the handler runs concurrently, waiting for all of them to finish. */
      parallel: StepFields<Short>[][];
    } | {
      /** Lists of steps that the handler starts in the background, without waiting for their results. */
      async: StepFields<Short>[][];
    } | {
      /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
      correlation: string | Shorthand<Short, 0>;
      /** Processing time of this handler step. */
      work: string | Shorthand<Short, 0>;
    } | {
      /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
      correlation: string | Shorthand<Short, 0>;
      /** Time for which this step holds the thread without using the CPU. */
      wait: string | Shorthand<Short, 0>;
    })[]>;
    hit_rate?: string | Shorthand<Short, 0> | null;
    hit_ratio?: string | Shorthand<Short, 0> | null;
    idempotency?: {
      /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
      answers?: boolean;
      /** Stores each idempotency key on disk, atomically with its write. If `durable` is false, idempotency keys are held only in memory and are lost in a crash. Default: `true`. */
      durable?: boolean;
      /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Retention: how long the store keeps an idempotency key after responding to the write. Range: 1ms to 31536000s. Default: `"86400s"`. */
      lasts?: string | Shorthand<Short, 0>;
      /** How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing. Default: `"wait"`. */
      overlap?: "wait" | "refuse" | "ignore";
      /** Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error. Default: `true`. */
      store_responses?: boolean;
      /** Alias of `duration`. Default: `"86400s"`. */
      ttl?: string | Shorthand<Short, 0>;
    } | null;
    idempotent?: boolean;
    in_process?: boolean;
    instances?: number | number | null;
    invariants?: (string | Shorthand<Short, 0>)[];
    isolation?: "read-committed" | "snapshot" | "serializable" | "serializable-snapshot";
    jitter?: string | Shorthand<Short, 0>;
    keeps?: "disk" | "memory";
    kind?: Spellings<Short, "balancer"> | "service" | "store" | "cache" | "broker" | "orchestrator" | "database";
    label?: string | null;
    lease?: string | Shorthand<Short, 0>;
    limit?: string | Shorthand<Short, 0> | null;
    liveness?: {
      /** Whether the probe opens a TCP connection or sends an HTTP request. Default: `"http"`. */
      check?: "tcp" | "http";
      /** Initial delay: the time from the start of a replica to its first probe. Replicas that are already running when the run begins skip the initial delay. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** The handler that an HTTP probe runs, for example a deep check that calls a dependency. If `endpoint` is omitted, an HTTP probe still waits for a free thread on the replica, but runs no handler. */
      endpoint?: string | null;
      /** Failure threshold: the number of consecutive failed probes after which the replica is marked not ready (readiness) or is restarted (liveness). Range: 1 to 10000. Default: `3`. */
      failures?: number;
      /** Interval between probes. Range: 1ms to 3600s. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Success threshold: the number of consecutive passed probes after which the replica is ready. The success threshold of a liveness probe must be 1. Range: 1 to 10000. Default: `1`. */
      successes?: number;
      /** Timeout of one probe, including the time that the probe waits for a free thread. Range: 100us to 3600s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | null;
    longest?: string | Shorthand<Short, 0>;
    max_attempts?: number;
    max_compensation_attempts?: number | null;
    max_entries?: number;
    max_timeout?: string | Shorthand<Short, 0>;
    out_of_memory?: {
      /** Maximum number of running and queued requests that a replica can hold before it runs out of memory. Range: 1 to 10000000. Default: `1000`. */
      requests?: number;
    } | null;
    outbox?: {
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox relay polls the outbox table. */
      cdc?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Alias of `cdc`. */
      change_data_capture?: {
        /** Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay republishes every event since its last checkpoint. Range: 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** How often the outbox relay polls for unpublished events. The outbox relay retries a failed publish at its next poll. Range: 100us to 3600s. Default: `"100ms"`. */
      poll?: string | Shorthand<Short, 0>;
      /** The topic to which the relay publishes the outbox's events. */
      publish: string;
      /** Number of relays that poll the outbox without claiming its rows, as when every replica of a service runs a poller. Each publishes every row that is not yet marked as published. Write 1 if the pollers claim rows, as with `FOR UPDATE SKIP LOCKED`. If omitted, one relay is assumed. Range: 1 to 100. It has no effect beside `cdc`, whose log has one reader. */
      relays?: number | null;
      /** The broker that hosts the outbox's topic. */
      to: string;
    } | null;
    parallel_steps?: boolean;
    place?: {
      /** The node's column in the architecture diagram, counted from the left. Range: 0 to 100. */
      x: number;
      /** The node's row in the architecture diagram, counted from the top. Range: 0 to 100. */
      y: number;
    } | null;
    price?: string | Shorthand<Short, 0>;
    product: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    protocol?: "saga" | Spellings<Short, "two-phase"> | Spellings<Short, "three-phase"> | Spellings<Short, "cooperative"> | Spellings<Short, "2pc"> | Spellings<Short, "3pc"> | Spellings<Short, "cooperative-2pc">;
    queue?: number | null;
    queue_size?: number | null;
    queueing?: {
      /** Load shedding with controlled delay (`CoDel`): the node rejects requests while their queueing delay stays above a target. Off if omitted. */
      codel?: {
        /** How long the queueing delay may stay above `target` before `CoDel` starts to reject requests. Range: 100us to 600s. Default: `"100ms"`. */
        interval?: string | Shorthand<Short, 0>;
        /** The queueing delay above which `CoDel` starts to shed load, if the delay persists for `interval`. Range: 10us to 60s. Default: `"5ms"`. */
        target?: string | Shorthand<Short, 0>;
      } | null;
      /** The order in which waiting requests get a thread. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | Spellings<Short, "shares"> | Spellings<Short, "weighted-fair-queueing">;
    };
    read?: string | Shorthand<Short, 0>;
    readiness?: {
      /** Whether the probe opens a TCP connection or sends an HTTP request. Default: `"http"`. */
      check?: "tcp" | "http";
      /** Initial delay: the time from the start of a replica to its first probe. Replicas that are already running when the run begins skip the initial delay. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** The handler that an HTTP probe runs, for example a deep check that calls a dependency. If `endpoint` is omitted, an HTTP probe still waits for a free thread on the replica, but runs no handler. */
      endpoint?: string | null;
      /** Failure threshold: the number of consecutive failed probes after which the replica is marked not ready (readiness) or is restarted (liveness). Range: 1 to 10000. Default: `3`. */
      failures?: number;
      /** Interval between probes. Range: 1ms to 3600s. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Success threshold: the number of consecutive passed probes after which the replica is ready. The success threshold of a liveness probe must be 1. Range: 1 to 10000. Default: `1`. */
      successes?: number;
      /** Timeout of one probe, including the time that the probe waits for a free thread. Range: 100us to 3600s. Default: `"1s"`. */
      timeout?: string | Shorthand<Short, 0>;
    } | null;
    registers?: {
      /** The service registry or broker to which each replica sends heartbeats. */
      at: string;
      /** Interval between the heartbeats that each replica sends. Range: 1ms to 3600s. Default: `"3s"`. */
      every?: string | Shorthand<Short, 0>;
    } | null;
    remove_exited?: boolean;
    replicas?: number | number | null;
    replicated?: {
      /** Producer acks: the replicas that must store an event before the broker acknowledges it. Default: `"all"`. */
      acknowledge?: "none" | "leader" | "all";
      /** Alias of `acknowledge`. Default: `"all"`. */
      acks?: "none" | "leader" | "all";
      /** Heartbeat interval: how often the controller probes the replicas, and how often an idle leader contacts its followers. Range: 1ms to 60s. Default: `"500ms"`. */
      heartbeat?: string | Shorthand<Short, 0>;
      /** Maximum replication lag: a follower that stays behind for longer than this is removed from the in-sync replicas (ISR). The leader checks for lagging followers twice per `lag` period. Range: 10ms to 3600s. Default: `"30s"`. */
      lag?: string | Shorthand<Short, 0>;
      /** Min in-sync replicas: with `acknowledge: all`, the broker rejects events while the number of in-sync replicas is below this value. Range: 1 to 7. It has no effect without `acknowledge: all`. Default: `2`. */
      min_in_sync_replicas?: number;
      /** Alias of `min_in_sync_replicas`. Default: `2`. */
      min_insync_replicas?: number;
      /** Alias of `min_in_sync_replicas`. Default: `2`. */
      min_isr?: number;
      /** Min in-sync replicas: with `acknowledge: all`, the broker rejects events while the number of in-sync replicas is below this value. Range: 1 to 7. It has no effect without `acknowledge: all`. Default: `2`. */
      minimum?: number;
      /** Replication factor: the number of broker replicas, including the leader. A separate controller process elects the leader replica. Range: 2 to 7. Default: `3`. */
      replicas?: number;
      /** Alias of `replicas`. Default: `3`. */
      replication_factor?: number;
      /** Failover timeout (`broker.session.timeout.ms`): the controller replaces a leader that has not responded for this long, and removes such a follower from the in-sync replicas (ISR). Range: 2ms to 3600s. Default: `"6s"`. */
      timeout?: string | Shorthand<Short, 0>;
      /** Unclean leader election: an out-of-sync replica may become leader if no in-sync replica is available. An unclean election loses the events that the new leader had not yet received. Default: `false`. */
      unclean?: boolean;
      /** A single availability zone, in place of `zones`. */
      zone?: string | Shorthand<Short, string[]>;
      /** Availability zones of the broker's replicas, each written `region/zone` and assigned round-robin. By default, all replicas run in the broker's `zone`. To run the broker's controller in its own zone, list one zone per replica and then one extra zone. By default, the broker's controller fails only if a majority of the replicas' zones fail. */
      zones?: string[] | Shorthand<Short, string>;
    } | null;
    replication?: Record<string, unknown>;
    request_coalescing?: boolean;
    rollout?: {
      /** Automatic rollback based on the new version's error rate. If `analysis` is omitted, a canary release uses the default rollback thresholds, and other deployment strategies never roll back automatically. */
      analysis?: {
        /** Number of error rate checks that the new version must pass during a rollout. Range: 1 to 1000. Default: `1`. */
        checks?: number;
        /** Interval between checks of the new version's error rate. Range: 100ms to 3600s. Default: `"10s"`. */
        interval?: string | Shorthand<Short, 0>;
        /** Rollback threshold: the rollout is rolled back if the new version's error rate exceeds this percentage. The new version's error rate includes timeouts and rejected requests. Range: 0% to 100%. Default: `"5%"`. */
        max_error_rate?: string | Shorthand<Short, 0>;
        /** Minimum number of requests, including retries, that the new version must receive before its error rate is checked. If the new version has received too few requests, the check is postponed by one interval. Range: 1 to 1000000. Default: `1`. */
        min_requests?: number;
      } | null;
      /** Number of canary replicas: the replicas that get the new version first, so that its error rate can be checked before the rollout continues. A percentage of the replicas is rounded up. Defaults to 1. Range: 1 to 1000. */
      canary?: any;
      /** Maximum number of extra replicas during a rolling update or canary release (`maxSurge` in Kubernetes): a count, or a percentage of the replicas, rounded up. Defaults to 25%. Range: 0 to 1000. */
      max_surge?: any;
      /** Maximum number of replicas that may be unavailable during a rolling update or canary release (`maxUnavailable` in Kubernetes): a count, or a percentage of the replicas, rounded down. Defaults to 25%. Range: 0 to 1000. */
      max_unavailable?: any;
      /** Deployment strategy. Default: `"rolling"`. */
      strategy?: "rolling" | "recreate" | "blue-green" | "canary";
      /** Counts terminating replicas towards `max_surge`. With a surge of 0, a new replica then starts only after the old replica has exited, as in a Kubernetes `StatefulSet`. Default: `false`. */
      wait_for_exit?: boolean;
    } | null;
    rows?: number;
    rules?: (string | Shorthand<Short, 0>)[];
    sharded?: boolean;
    shards?: string[];
    shutdown?: {
      /** How long a terminating replica keeps accepting requests (the Kubernetes preStop delay). Requests fail unless this delay is longer than the service's `endpoint_delay`. Range: 0s to 3600s. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** Termination grace period: the total time that a replica has to shut down, including the preStop `delay`. A replica that still has requests in flight at the end of the grace period is killed. A longer preStop delay is cut short, and the replica then has 2 s to finish its requests. Range: 0s to 3600s. Default: `"30s"`. */
      grace?: string | Shorthand<Short, 0>;
    } | null;
    size?: number;
    startup?: {
      /** Initial restart backoff (`CrashLoopBackOff` in Kubernetes): the delay before a failing replica's second restart; the first restart is immediate. The restart delay doubles with each further restart. Range: 0s to 3600s. Default: `"10s"`. */
      back_off?: string | Shorthand<Short, 0>;
      /** Initial restart backoff (`CrashLoopBackOff` in Kubernetes): the delay before a failing replica's second restart; the first restart is immediate. The restart delay doubles with each further restart. Range: 0s to 3600s. Default: `"10s"`. */
      backoff?: string | Shorthand<Short, 0>;
      /** Boot time of a replica. A replica opens its pooled connections only after it has booted. A boot that takes longer than `delay` + `period` × `failures` ends in a crash loop. Default: `"2s"`. */
      boot_time?: string | Shorthand<Short, 0>;
      /** Initial delay: the time from the start of a replica to its first startup probe. Range: 0s to 3600s. It has no effect without the startup `probe`. Default: `"0s"`. */
      delay?: string | Shorthand<Short, 0>;
      /** Failure threshold: the number of failed startup probes after which a replica is restarted. Range: 1 to 10000. It has no effect without the startup `probe`. Default: `3`. */
      failures?: number;
      /** Maximum restart backoff: the longest delay before a failing replica is restarted. Range: 0s to 86400s. Default: `"300s"`. */
      longest?: string | Shorthand<Short, 0>;
      /** Maximum restart backoff: the longest delay before a failing replica is restarted. Range: 0s to 86400s. Default: `"300s"`. */
      max_backoff?: string | Shorthand<Short, 0>;
      /** Interval between startup probes. Range: 1ms to 3600s. It has no effect without the startup `probe`. Default: `"10s"`. */
      period?: string | Shorthand<Short, 0>;
      /** Whether the replica has a startup probe. Without a startup probe, the liveness and readiness probes run during the boot and fail, and a replica without a readiness probe receives requests while it boots. Default: `true`. */
      probe?: boolean;
      /** Boot time of a replica. A replica opens its pooled connections only after it has booted. A boot that takes longer than `delay` + `period` × `failures` ends in a crash loop. Default: `"2s"`. */
      takes?: string | Shorthand<Short, 0>;
    } | null;
    statement?: string | Shorthand<Short, 0>;
    steps?: ({
      /** Debits the amount from an account of this participant. */
      debit: string;
    } | {
      /** Credits the amount to an account of this participant. */
      credit: string;
    } | {
      /** Runs a step that moves no money, such as a reservation, at this participant. */
      action: string;
    } | {
      /** The service that performs this saga step, or a load balancer in front of that service. */
      call: string;
      /** The service that compensates (undoes) this saga step. If `compensate` is omitted, the step is not undone when the saga rolls back. */
      compensate?: string | null;
      /** The handler in the `compensate` service that undoes this saga step. By default, the compensation runs the handler that matches the client's request type. */
      compensate_endpoint?: string | null;
      /** The name of the service handler that performs this saga step. By default, the step runs the handler that matches the client's request type. */
      endpoint?: string | null;
      /** Idempotent step: the callee uses idempotency keys to ignore a duplicate step, undo only the transactions that the step committed, and reject a step that arrives after its compensation. Default: `true`. */
      idempotent?: boolean;
    } | {
      /** The database that runs the transaction. `at` may also name a shard router whose shards are databases. */
      at: string;
      /** The compensating transaction that undoes this saga step in the same database (sagas only). If `compensate` is omitted, the step is not undone when the saga rolls back. */
      compensate?: string | null;
      /** Idempotent step (sagas only): the database uses idempotency keys to ignore a duplicate step, skip the compensation of a step that never committed, and reject a step that arrives after its compensation. Default: `true`. */
      idempotent?: boolean;
      /** The name of the database transaction that performs the step. */
      transaction: string;
    })[];
    storage?: "disk" | "memory";
    store?: string | null;
    strain?: {
      /** Linear slowdown: the fraction by which each additional concurrent request increases a replica's processing time. Range: 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Quadratic slowdown (coherence cost): with n other concurrent requests, a request's processing time grows by the fraction `quadratic` × n². Range: 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    threads?: number | null;
    timeout?: string | Shorthand<Short, 0>;
    to?: Record<string, number> | Shorthand<Short, string>;
    topics?: Record<string, {
      /** Delivery guarantee: whether an event is acknowledged before or after it is processed. Default: `"after"`. */
      acknowledge?: Spellings<Short, "before"> | Spellings<Short, "after"> | Spellings<Short, "at-most-once"> | Spellings<Short, "at-least-once">;
      /** Consumer group: each partition is assigned to one instance of the subscriber. To join the consumer group, the subscribing service must name this broker in its `registers` setting. Without a consumer group, the broker may deliver any event to any instance of the subscriber. */
      consumer_group?: {
        /** Maximum poll interval (`max.poll.interval.ms`): the longest time that a consumer may spend on one event before it is removed from its consumer group. When a consumer is removed from its group, the broker redelivers that consumer's unacknowledged events. A consumer that exceeded the maximum poll interval rejoins its group when it finishes processing. Unlimited if omitted. Range: 1ms to 86400s. */
        max_poll_interval?: string | Shorthand<Short, 0> | null;
        /** Rebalance protocol: which partitions pause during a rebalance. Default: `"all"`. */
        rebalance?: Spellings<Short, "all"> | Spellings<Short, "moved"> | Spellings<Short, "eager"> | Spellings<Short, "cooperative">;
        /** Whether consumers fetch events by long polling or short polling. Default: `"at once"`. */
        sends?: Spellings<Short, "at once"> | Spellings<Short, "when asked"> | Spellings<Short, "push"> | Spellings<Short, "at-once"> | Spellings<Short, "pull"> | Spellings<Short, "when-asked">;
        /** Session timeout: how long the broker waits for a consumer's heartbeat before it reassigns that consumer's partitions. Range: 1ms to 86400s. Default: `"10s"`. */
        session?: string | Shorthand<Short, 0>;
        /** Static membership (`group.instance.id`): a consumer that restarts within the session timeout keeps its partitions. Without static membership, a consumer restart causes a rebalance that waits for the consumer's old session to expire. Default: `false`. */
        static_membership?: boolean;
      } | null;
      /** Maximum number of delivery attempts before an event moves to the dead-letter queue. Unlimited if omitted. Range: 1 to 10000. It has no effect with at-most-once delivery. */
      deliveries?: number | null;
      /** Whether the topic is a partitioned log, which keeps each key's events in order, or an unordered queue. Default: `"log"`. */
      delivery?: "log" | "queue";
      /** Consumer group: each partition is assigned to one instance of the subscriber. To join the consumer group, the subscribing service must name this broker in its `registers` setting. Without a consumer group, the broker may deliver any event to any instance of the subscriber. */
      group?: {
        /** Maximum poll interval (`max.poll.interval.ms`): the longest time that a consumer may spend on one event before it is removed from its consumer group. When a consumer is removed from its group, the broker redelivers that consumer's unacknowledged events. A consumer that exceeded the maximum poll interval rejoins its group when it finishes processing. Unlimited if omitted. Range: 1ms to 86400s. */
        max_poll_interval?: string | Shorthand<Short, 0> | null;
        /** Rebalance protocol: which partitions pause during a rebalance. Default: `"all"`. */
        rebalance?: Spellings<Short, "all"> | Spellings<Short, "moved"> | Spellings<Short, "eager"> | Spellings<Short, "cooperative">;
        /** Whether consumers fetch events by long polling or short polling. Default: `"at once"`. */
        sends?: Spellings<Short, "at once"> | Spellings<Short, "when asked"> | Spellings<Short, "push"> | Spellings<Short, "at-once"> | Spellings<Short, "pull"> | Spellings<Short, "when-asked">;
        /** Session timeout: how long the broker waits for a consumer's heartbeat before it reassigns that consumer's partitions. Range: 1ms to 86400s. Default: `"10s"`. */
        session?: string | Shorthand<Short, 0>;
        /** Static membership (`group.instance.id`): a consumer that restarts within the session timeout keeps its partitions. Without static membership, a consumer restart causes a rebalance that waits for the consumer's old session to expire. Default: `false`. */
        static_membership?: boolean;
      } | null;
      /** Maximum number of delivery attempts before an event moves to the dead-letter queue. Unlimited if omitted. Range: 1 to 10000. It has no effect with at-most-once delivery. */
      max_deliveries?: number | null;
      /** Number of partitions, if the topic is a partitioned log. For a queue topic, `partitions` is the maximum number of unacknowledged messages per subscriber, and is unlimited by default. Range: 1 to 10000. Default: `8`. */
      parallel?: number | null;
      /** Number of partitions, if the topic is a partitioned log. For a queue topic, `partitions` is the maximum number of unacknowledged messages per subscriber, and is unlimited by default. Range: 1 to 10000. Default: `8`. */
      partitions?: number | null;
      /** Time that the broker waits before it redelivers an unacknowledged event. Range: 100us to 3600s. It has no effect with at-most-once delivery. It has no effect beside `visibility_timeout`, which replaces it. Default: `"1s"`. */
      pause?: string | Shorthand<Short, 0>;
      /** Prefetch count: the jobs of a queue that one instance of a subscriber may hold. By default, it holds one for each thread. Range: 1 to 1000000. It has no effect without `delivery: queue`. */
      prefetch?: number | null;
      /** Time that the broker waits before it redelivers an unacknowledged event. Range: 100us to 3600s. It has no effect with at-most-once delivery. It has no effect beside `visibility_timeout`, which replaces it. Default: `"1s"`. */
      redelivery_delay?: string | Shorthand<Short, 0>;
      /** Retention period: the age at which the broker deletes an event, even if it was never consumed. Unlimited if omitted. Range: 1ms to 31536000s. */
      retention?: string | Shorthand<Short, 0> | null;
      /** The services that subscribe to the topic. Each subscriber receives every event, independently of the other subscribers. */
      to: string[];
      /** Visibility timeout: the time after its delivery at which an unacknowledged job returns to its queue, even if a consumer still works on it. Without it, a job returns only when its delivery has failed, after the redelivery delay. Range: 1ms to 43200s. It has no effect without `delivery: queue`. It has no effect with at-most-once delivery. */
      visibility_timeout?: string | Shorthand<Short, 0> | null;
    }>;
    transactions?: Record<string, ({
      /** Reads these columns. Other columns are read on first use. */
      read: string[];
    } | {
      /** Rolls back the transaction unless this condition is true. */
      require: string | Shorthand<Short, 0>;
    } | {
      /** Sets each column to the value of its expression. */
      write: Record<string, string | Shorthand<Short, 0>>;
    } | {
      /** Time that the application spends between statements while the transaction stays open. */
      work: string | Shorthand<Short, 0>;
    })[]>;
    ttl?: string | Shorthand<Short, 0> | null;
    values?: Record<string, number>;
    wait_for_running_steps?: boolean;
    warm?: boolean;
    warm_up?: {
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Slowdown factor: how many times longer a replica takes to process a request at the start of its warm-up. Range: 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      lasts?: string | Shorthand<Short, 0>;
    } | null;
    warmup?: {
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Slowdown factor: how many times longer a replica takes to process a request at the start of its warm-up. Range: 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Duration of the warm-up, during which a newly started replica is slower than normal. Range: 1ms to 3600s. Default: `"10s"`. */
      lasts?: string | Shorthand<Short, 0>;
    } | null;
    work?: string | Shorthand<Short, 0>;
    workers?: number | null;
    write?: string | Shorthand<Short, 0> | Spellings<Short, "through"> | Spellings<Short, "behind"> | Spellings<Short, "around"> | Spellings<Short, "write-through"> | Spellings<Short, "write-behind"> | Spellings<Short, "write-around"> | string | Shorthand<Short, 0>;
    write_policy?: Spellings<Short, "through"> | Spellings<Short, "behind"> | Spellings<Short, "around"> | Spellings<Short, "write-through"> | Spellings<Short, "write-behind"> | Spellings<Short, "write-around">;
    zone?: string | Shorthand<Short, string[]> | string;
    zones?: string[] | Shorthand<Short, string>;
  }>;
  /** SLOs (service level objectives) that the run must meet. */
  objectives?: ({
    /** The SLO to check, such as `availability >= 99.9%`, `p99 <= 250ms` or the id of a correctness check (verdict). */
    want: string;
  } | Shorthand<Short, string>)[];
  /** The statement that a built-in lab opens with. The page shows it until a setting or the seed changes. */
  opening?: {
    /** Up to three clauses that make up `text`. Playback holds at each, and the figure dims what it does not name. */
    beats?: {
      /** The simulated time at which playback holds, so that the clause can be read. Range: 0s to 86400s. */
      at: string | Shorthand<Short, 0>;
      /** The start of the time range that the clause describes. By default, it is the time of the previous beat. Range: 0s to 86400s. */
      from?: string | Shorthand<Short, 0> | null;
      /** The nodes, instances and connections that the clause names, such as `db`, `db/2` or `app->db`. The figure shows their marks within the time range, and the messages between them, at full strength. It dims all others. */
      parts: string[];
      /** The clause. */
      text: string;
    }[];
    /** Whether the figure shows its callout beside the statement. Default: `true`. */
    callout?: boolean;
    /** The mechanism that the figure shows if the results have several causes, such as `queue` or `split-vote`. */
    cause?: string | null;
    /** A figure that shows one operation follows the first request that arrives at or after this time. Range: 0s to 86400s. */
    follow?: string | Shorthand<Short, 0> | null;
    /** A short answer to `question`, which describes `story.figure` at `story.opens_at`. */
    text: string;
  } | null;
  /** The centre of each node in the diagram as `[x, y]` in whole pixels, keyed by node name; y grows downwards. They give the columns and their order. A node without a position follows its neighbours. Positions take precedence over `place` and never change a result. */
  positions?: Record<string, number[]>;
  /** A map from parameter path to the origin of each value: `measured`, `declared` or `assumed`. An entry for a path, such as `nodes.app`, also covers every value that the scenario sets under that path. A parameter that keeps its default value is always marked `assumed`. */
  provenance?: Record<string, "measured" | "declared" | "assumed">;
  /** The question that the page asks above the figure, such as "The server is back. Why is the site still down?". `story.claim` is its answer. Default: `""`. */
  question?: string;
  /** The conditions under which an imported system was recorded. This key marks a scenario as imported. Well above the recorded load, an SLO that passes on assumed capacity is inconclusive. */
  recorded?: {
    /** The thread, core and replica counts that the importer assumed, keyed by parameter path. Any other count is no longer assumed. */
    assumed_counts?: Record<string, number>;
    /** The SLOs that the importer chose. Any other SLO is not assumed. */
    assumed_slos?: string[];
    /** Whether the model reproduced the latency of its traces when it was imported. */
    fit?: "passed" | "failed" | null;
    /** The nodes whose role the imported files leave open, each with the role that it may have. A pass is inconclusive if a fault hits such a node, or if an SLO is about backlogs or data. */
    possible_roles?: Record<string, "job-queue" | "consumer" | "publisher">;
    /** The highest recorded request rate of all clients together. Defaults to the sum of the workloads' rates. Range: 0.001/s to 1000000000/s. */
    rate?: string | Shorthand<Short, number> | null;
    /** The number of replicas that served the recorded load, keyed by node name, where it is known. */
    replicas?: Record<string, number>;
  } | null;
  /** Named request types, such as `checkout` or `search`, each of which can have its own handler in a service. */
  requests?: Record<string, {
    /** Whether requests of this type are reads or writes. If a read would reach an orchestrator, the default is `write`. Default: `"read"`. */
    does?: "read" | "write";
    /** Marks requests of this type as forged, meaning that they carry no valid credentials. Only a service with `authenticate` rejects forged requests; all other nodes execute them. Default: `false`. */
    forged?: boolean;
    /** Number of distinct keys that requests of this type access. If it keeps its default, the client's `mix.keys` applies. Range: 1 to 1000000. Default: `1000`. */
    keys?: number;
    /** Whether requests of this type are reads or writes. If a read would reach an orchestrator, the default is `write`. Default: `"read"`. */
    operation?: "read" | "write";
    /** Priority of this request type in a priority queue. A priority queue serves requests with a higher priority first. Range: 0 to 9. It has no effect unless a node has `queueing: { order: priority }`. Default: `0`. */
    priority?: number;
    /** Relative weight of this request type in a client's traffic. Range: 0 to 1000000. Default: `1.0`. */
    share?: number;
    /** Skew of key popularity, as a Zipf exponent: 0 gives a uniform distribution, and an exponent of 1 is typical of web traffic. If it keeps its default, the client's `mix.skew` applies. Range: 0 to 5. Default: `0.0`. */
    skew?: number;
    /** Cost in dollars of one stale read, such as a refund to a customer who was charged an outdated price. Range: $0 to $1000000. Default: `"$0"`. */
    stale_cost?: string | Shorthand<Short, 0>;
    /** Relative weight of this request type in a client's traffic. Range: 0 to 1000000. Default: `1.0`. */
    weight?: number;
  }>;
  /** SLOs (service level objectives) that the run must meet. */
  slos?: ({
    /** The SLO to check, such as `availability >= 99.9%`, `p99 <= 250ms` or the id of a correctness check (verdict). */
    want: string;
  } | Shorthand<Short, string>)[];
  /** The explanation that the page shows with the lab. */
  story?: {
    /** The lab's summary, which explains the pattern, the failure that the lab demonstrates and where to look. Default: `""`. */
    claim?: string;
    /** Notable events that the lab marks on its timeline. */
    cues?: {
      /** Simulated time at which this event is marked on the timeline. Range: 0s to 86400s. */
      at: string | Shorthand<Short, 0>;
      /** Duration of the event that is marked on the timeline. Playback slows down during a short timeline event, so that the event stays on screen for a few seconds. Range: 0s to 86400s. */
      duration?: string | Shorthand<Short, 0> | null;
      /** Duration of the event that is marked on the timeline. Playback slows down during a short timeline event, so that the event stays on screen for a few seconds. Range: 0s to 86400s. */
      lasts?: string | Shorthand<Short, 0> | null;
      /** The caption that the timeline shows for this event. */
      says?: string;
      /** The caption that the timeline shows for this event. */
      text?: string;
    }[];
    /** Names of up to three controls to show when the lab is embedded in another page. */
    embed_controls?: string[];
    /** The visualisation that the lab opens with, such as `consensus`, `queue:app` or `diagram` (the architecture diagram). Default: `"diagram"`. */
    figure?: string;
    /** Extra search terms that find this lab in the gallery, such as synonyms, abbreviations and product names. */
    keywords?: string[];
    /** Aspects of real systems that the lab does not model. */
    not_modelled?: string[];
    /** The simulated time that the timeline shows when the lab opens. By default, a lab opens with its timeline positioned half a second after the first marked event. Range: 0s to 86400s. */
    opens_at?: string | Shorthand<Short, 0> | null;
    /** The source material that the lab is based on. Default: `""`. */
    source?: string;
    /** A table that compares designs, showing statements from the lab's source material beside the simulator's measurements. */
    table?: {
      /** The table's columns: the properties on which the designs are compared. */
      columns: {
        /** Id of the metric whose measured value appears in this table column. */
        metric: string;
        /** The column heading, copied from the lab's source material. */
        name: string;
      }[];
      /** The table's rows: the designs that are compared. */
      rows: {
        /** The values that the simulator measures for this design with the default seed, one per table column. */
        measured: string[];
        /** The name that the lab's source material gives to the design in this table row. */
        name: string;
        /** The statements that the lab's source material makes about this design, one per table column. */
        reported?: string[];
        /** The statements that the lab's source material makes about this design, one per table column. */
        says?: string[];
        /** The settings that produce the design in this table row, keyed by control name or parameter path. */
        set?: Record<string, unknown>;
      }[];
    } | null;
    /** Ids of the metrics that the lab is about, most important first. The stage shows the first two. */
    tiles?: string[];
    /** The experiments that the lab suggests to the user, in display order. */
    tries?: (string | {
      /** The answer to the experiment's question, revealed after the user runs the experiment. Default: `""`. */
      answer?: string;
      /** The simulated time at which playback of this experiment starts. By default, it starts just before an example of the experiment's effect. Range: 0s to 86400s. */
      at?: string | Shorthand<Short, 0> | null;
      /** Up to three clauses that take the place of `answer` and `moment`. Playback holds at each, and the figure dims what it does not name. */
      beats?: {
        /** The simulated time at which playback holds, so that the clause can be read. Range: 0s to 86400s. */
        at: string | Shorthand<Short, 0>;
        /** The start of the time range that the clause describes. By default, it is the time of the previous beat. Range: 0s to 86400s. */
        from?: string | Shorthand<Short, 0> | null;
        /** The nodes, instances and connections that the clause names, such as `db`, `db/2` or `app->db`. The figure shows their marks within the time range, and the messages between them, at full strength. It dims all others. */
        parts: string[];
        /** The clause. */
        text: string;
      }[];
      /** Whether the figure shows its callout during this experiment. Default: `true`. */
      callout?: boolean;
      /** The mechanism that this experiment teaches, such as `queue` or `split-vote`. If the results have several causes, the page shows this one. */
      cause?: string | null;
      /** The key of `set` that the reader changes; the page applies the others first. By default, it is the only setting that differs from the previous experiment. */
      control?: string | null;
      /** The visualisation that the page opens when the user runs this experiment. By default, running an experiment keeps the current visualisation open. */
      figure?: string | null;
      /** A figure that shows one operation follows the first request that arrives at or after this time. By default, it follows a request that the cause affects. Range: 0s to 86400s. */
      follow?: string | Shorthand<Short, 0> | null;
      /** The value of `control` in the run that this experiment is compared with. By default, it is the scenario's value. */
      from?: unknown;
      /** The simulated time that the answer describes. Playback slows down before it, and rests there for two seconds. By default, it is the outcome of the operation that the figure follows, or else `at`. Range: 0s to 86400s. */
      moment?: string | Shorthand<Short, 0> | null;
      /** The text of a suggested experiment, which tells the user what to change and what to observe. */
      says?: string;
      /** The settings that this experiment applies, keyed by control name or parameter path. */
      set?: Record<string, unknown>;
      /** The parts of the page, such as metrics or the log, that this experiment opens or highlights. The experiment must change each listed metric, or quote it in its answer. If `shows` lists a correctness check (verdict), the experiment must change that check's result or produce evidence for it. */
      shows?: ({
        /** The metric that the stage shows. */
        metric: string;
      } | {
        /** The verdict whose evidence is shown. */
        verdict: string;
      } | {
        /** The detailed view that opens. */
        tab: "charts" | "latencies" | "operations" | "space-time" | "log";
      } | {
        /** The node, instance or call whose settings open. */
        select: string;
      })[];
      /** The names of the `versus` design and of the experiment's own. By default, they are named by what differs. */
      sides?: string[];
      /** The text of a suggested experiment, which tells the user what to change and what to observe. */
      text?: string;
      /** Shows a second design beside the experiment's: the same settings with these overrides, keyed by control name or parameter path. */
      versus?: Record<string, unknown>;
    })[];
    /** A hint that tells the user what to watch while the simulation plays. Default: `""`. */
    watch?: string;
  };
  /** Title of the scenario. Default: `"Untitled"`. */
  title?: string;
  /** Version of the scenario format. Range: 1 to 1. */
  v: number;
  /** Warm-up period: requests made during this initial part of the run are excluded from the metrics. By default it lasts until every consensus cluster has elected its first leader, and is 0 without such a cluster. Range: 0s to 86400s. */
  warm_up?: string | Shorthand<Short, 0> | null;
  /** Alias of `warm_up`. */
  warmup?: string | Shorthand<Short, 0> | null;
  /** The traffic that each client sends, keyed by client name. */
  workload: Record<string, {
    /** The arrival process: whether requests arrive at even intervals or at random (Poisson). Default: `"poisson"`. */
    arrivals?: "constant" | "poisson";
    /** Open loop: requests arrive at a given rate, regardless of responses. */
    loop: "open";
    /** The workload's request mix: its request types, read/write ratio and key distribution. */
    mix?: {
      /** The lowest key that this client accesses, for all request types. To keep two clients from accessing the same keys, start the second client's key range after the end of the first client's range. Range: 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of distinct keys that this client's requests access. Range: 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Alias of `reads`. Default: `"80%"`. */
      read_ratio?: string | Shorthand<Short, 0>;
      /** Percentage of requests that are reads rather than writes. If a read would reach an orchestrator, the default is 0 %. Range: 0% to 100%. It has no effect beside `requests`, whose `weight` and `operation` decide the read ratio. It has no effect beside a `journey`. Default: `"80%"`. */
      reads?: string | Shorthand<Short, 0>;
      /** The request types that the client sends, each in proportion to its `weight`. If no request types are listed, the client sends generic reads and writes. */
      requests?: string[];
      /** Skew of key popularity, as a Zipf exponent: 0 gives a uniform distribution, and an exponent of 1 is typical of web traffic. Range: 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** A load ramp: the request rate changes linearly to a new value over a period of time. */
    ramp?: {
      /** Time at which the request rate starts to ramp. Range: 0s to 86400s. Default: `"0s"`. */
      at?: string | Shorthand<Short, 0>;
      /** Time that the ramp takes to reach its final request rate. Range: 1ms to 86400s. Default: `"10s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Time that the ramp takes to reach its final request rate. Range: 1ms to 86400s. Default: `"10s"`. */
      over?: string | Shorthand<Short, 0>;
      /** Request rate at the end of the ramp and afterwards. Range: 0.001/s to 1000000/s. Default: `"300/s"`. */
      to?: string | Shorthand<Short, number>;
    } | null;
    /** Request rate. Range: 0.001/s to 1000000/s. Default: `"100/s"`. */
    rate?: string | Shorthand<Short, number>;
    /** A traffic spike: a temporary change in the request rate. */
    spike?: {
      /** Time at which the traffic spike starts. Range: 0s to 86400s. Default: `"10s"`. */
      at?: string | Shorthand<Short, 0>;
      /** Duration of the traffic spike. Range: 1ms to 86400s. Default: `"5s"`. */
      duration?: string | Shorthand<Short, 0>;
      /** Duration of the traffic spike. Range: 1ms to 86400s. Default: `"5s"`. */
      lasts?: string | Shorthand<Short, 0>;
      /** Request rate during the traffic spike. Range: 0.001/s to 1000000/s. Default: `"500/s"`. */
      rate?: string | Shorthand<Short, number>;
    } | null;
    /** The node to which this client sends its requests. */
    to: string;
    /** Number of distinct users who send this workload's requests. Each request comes from a randomly chosen user. If `users` is omitted, each request comes from a new user with no session history. Range: 1 to 100000. */
    users?: number | null;
  } | {
    /** A user journey: the sequence of reads and writes that each user repeats. Without a journey, each user picks operations at random according to `mix`. */
    journey?: ("read" | "write")[];
    /** Closed loop: each user sends a request, waits for the response, pauses and repeats. */
    loop: "closed";
    /** The workload's request mix: its request types, read/write ratio and key distribution. */
    mix?: {
      /** The lowest key that this client accesses, for all request types. To keep two clients from accessing the same keys, start the second client's key range after the end of the first client's range. Range: 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of distinct keys that this client's requests access. Range: 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Alias of `reads`. Default: `"80%"`. */
      read_ratio?: string | Shorthand<Short, 0>;
      /** Percentage of requests that are reads rather than writes. If a read would reach an orchestrator, the default is 0 %. Range: 0% to 100%. It has no effect beside `requests`, whose `weight` and `operation` decide the read ratio. It has no effect beside a `journey`. Default: `"80%"`. */
      reads?: string | Shorthand<Short, 0>;
      /** The request types that the client sends, each in proportion to its `weight`. If no request types are listed, the client sends generic reads and writes. */
      requests?: string[];
      /** Skew of key popularity, as a Zipf exponent: 0 gives a uniform distribution, and an exponent of 1 is typical of web traffic. Range: 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** Number of requests that each user sends. Unlimited if omitted. Range: 1 to 1000000000. */
    requests?: number | null;
    /** Think time: the pause between a response and the user's next request. Default: `"100ms"`. */
    think?: string | Shorthand<Short, 0>;
    /** Think time: the pause between a response and the user's next request. Default: `"100ms"`. */
    think_time?: string | Shorthand<Short, 0>;
    /** The node to which this client sends its requests. */
    to: string;
    /** Read-your-writes tokens: each read carries a token that identifies the user's last acknowledged write. A projection (read model) delays a read until the projection has applied the write that the read's token identifies. Only projections honour read-your-writes tokens; all other nodes ignore them. It has no effect without a projection. Default: `false`. */
    tokens?: boolean;
    /** Number of concurrent users. Range: 1 to 100000. Default: `10`. */
    users?: number;
  }>;
};

/** The keys of a scenario with the values that `parse` returns: options have their canonical spelling. */
export type CanonicalScenario = {
  $schema?: string;
  calls?: Record<string, {
    backups?: number;
    balance?: "random" | "round-robin" | "two-choices" | "least-outstanding" | "nearest" | "weighted" | "consistent-hash";
    balance_factor?: number | null;
    breaker?: {
      counts?: "attempts" | "calls";
      enabled?: boolean;
      failed_probes?: number;
      failures?: number;
      growth?: number;
      longest?: string;
      open?: string;
      probes?: number;
      rate?: {
        calls?: number | null;
        failures?: string;
        minimum?: number;
        slow?: string | null;
        window?: string;
      } | null;
      slow?: string | null;
      successes?: number;
    } | null;
    bulkhead?: {
      counts?: "attempts" | "calls";
      instance_permits?: number[];
      permits?: number;
      queue?: number;
      sticky?: boolean;
      wait?: string;
    } | null;
    cancel?: boolean;
    connections?: {
      connect_timeout?: string | null;
      hold?: boolean;
      idle?: string;
      initial?: number;
      least?: number;
      lifetime?: string | null;
      pause?: string;
      per_instance?: boolean;
      reuse?: boolean;
      size?: number;
      streams?: number;
      tls?: "off" | "tls-1.2" | "tls-1.3";
      wait?: string;
    } | null;
    deadline?: string | null;
    discovery?: {
      refresh?: string;
      registry: string;
    } | null;
    dns?: {
      ttl?: string;
    } | null;
    eject?: {
      always_one?: boolean;
      failures?: number;
      half_open?: boolean;
      interval?: string | null;
      lasts?: string;
      longest?: string;
      most?: string;
      on?: ("error" | "rejected" | "refused" | "timeout" | "not leader" | "deposed" | "unavailable" | "breaker open" | "bulkhead full" | "no connection" | "conflict" | "too many requests" | "bad request" | "unauthorized" | "forbidden" | "not found" | "bad gateway" | "service unavailable" | "gateway timeout")[];
      panic?: string | null;
      retried_only?: boolean;
      window?: string;
    } | null;
    failover_wait?: string | null;
    fallback?: "none" | "static";
    health_check?: {
      check?: "tcp" | "http";
      check_timeout?: string | null;
      endpoint?: string | null;
      fall?: number;
      interval?: string;
      panic?: string;
      rise?: number;
      shutdown_sessions?: boolean;
    } | null;
    hedge?: {
      after?: string;
      budget?: string;
      quantile?: string | null;
      tied?: boolean;
    } | null;
    label?: string | null;
    limit?: {
      burst?: number;
      by: "token-bucket";
      per_user?: boolean;
      rate?: string;
      wait?: string;
    } | {
      by: "leaky-bucket";
      queue?: number;
      rate?: string;
    } | {
      by: "fixed-window";
      limit?: number;
      window?: string;
    } | {
      by: "sliding-log";
      limit?: number;
      window?: string;
    } | {
      by: "sliding-window";
      limit?: number;
      window?: string;
    } | {
      by: "aimd";
      initial?: number;
      max?: number;
      min?: number;
      slow?: string;
    } | {
      by: "gradient";
      initial?: number;
      max?: number;
      min?: number;
      slow?: string;
    } | {
      by: "throttle";
      multiplier?: number;
      window?: string;
    } | null;
    propagate?: boolean;
    reconnect?: {
      base?: string;
      cap?: string;
      factor?: number;
      jitter?: string;
      timeout?: string;
    } | null;
    request_size?: string;
    response_size?: string;
    retry?: {
      active?: {
        minimum?: number;
        share?: string;
      } | null;
      after_reset?: boolean;
      attempts?: number;
      backoff?: "none" | "exponential";
      backoff_on?: ("error" | "rejected" | "refused" | "timeout" | "not leader" | "deposed" | "unavailable" | "breaker open" | "bulkhead full" | "no connection" | "conflict" | "too many requests" | "bad request" | "unauthorized" | "forbidden" | "not found" | "bad gateway" | "service unavailable" | "gateway timeout")[] | null;
      base?: string;
      budget?: {
        minimum?: number;
        ratio?: string;
        window?: string;
      } | null;
      cap?: string;
      factor?: number;
      host?: "other" | "any" | "same" | "untried";
      idempotent_only?: boolean;
      jitter?: "none" | "full" | "equal" | "decorrelated" | "additive" | "polly";
      on?: ("error" | "rejected" | "refused" | "timeout" | "not leader" | "deposed" | "unavailable" | "breaker open" | "bulkhead full" | "no connection" | "conflict" | "too many requests" | "bad request" | "unauthorized" | "forbidden" | "not found" | "bad gateway" | "service unavailable" | "gateway timeout")[];
      redispatch?: number | null;
      reselect?: number | null;
      retry_after?: boolean;
      tokens?: {
        most?: number;
        ratio?: number;
      } | null;
      wait_for_deadline?: boolean;
    };
    timeout?: string | null;
    weights?: number[];
  }>;
  challenge?: {
    editable: {
      max?: unknown;
      min?: unknown;
      path: string;
      values?: unknown[];
    }[];
    explanation?: string;
    hints?: string[];
    seeds?: number;
    workspace?: boolean;
  } | null;
  claims?: {
    holds?: string | null;
    improves?: string[];
    price?: string[];
    says: string;
    seeds?: number;
    set?: Record<string, unknown>;
    share?: string;
    than?: Record<string, unknown>;
    violates?: string | null;
  }[];
  controls?: {
    also?: string[];
    at_most?: string | null;
    default?: unknown;
    from?: unknown;
    help?: string;
    label: string;
    labels?: Record<string, string>;
    name: string;
    options?: {
      name: string;
      set?: Record<string, unknown>;
    }[];
    path?: string | null;
    replaces?: "latency" | "loss" | "errors" | "load" | null;
    step?: unknown;
    template?: string | null;
    to?: unknown;
    when?: Record<string, unknown>;
  }[];
  cool_down?: string;
  default_sliders?: string[];
  duration?: string;
  family?: string;
  faults?: ({
    at: string;
    enabled?: boolean;
    fault: "crash";
    lasts?: string | null;
    name?: string | null;
    scope?: "process" | "host";
    target: string;
    wipe_disk?: boolean;
  } | {
    at: string;
    boot?: string;
    enabled?: boolean;
    fault: "restart";
    name?: string | null;
    target: string;
    wipe_disk?: boolean;
  } | {
    at: string;
    boot?: string;
    enabled?: boolean;
    errors?: string;
    fault: "rollout";
    name?: string | null;
    one_at_a_time?: boolean;
    serve?: number;
    slowdown?: number;
    target: string;
  } | {
    at: string;
    enabled?: boolean;
    fault: "flush";
    name?: string | null;
    target: string;
  } | {
    at: string;
    enabled?: boolean;
    fault: "outages";
    lasts?: string | null;
    mttf?: string;
    mttr?: string;
    name?: string | null;
    scope?: "process" | "host";
    target: string;
  } | {
    at: string;
    each?: string;
    enabled?: boolean;
    every?: string;
    fault: "chaos";
    kinds?: ("crash" | "host" | "pause" | "slow" | "errors" | "latency" | "cut")[];
    lasts?: string | null;
    name?: string | null;
    seed?: number;
    targets: string[];
  } | {
    at: string;
    enabled?: boolean;
    fault: "pause";
    lasts?: string | null;
    name?: string | null;
    target: string;
  } | {
    at: string;
    disk?: boolean;
    enabled?: boolean;
    factor?: number;
    fault: "slow";
    lasts?: string | null;
    name?: string | null;
    target: string;
  } | {
    at: string;
    enabled?: boolean;
    fault: "cut";
    from: string[];
    lasts?: string | null;
    name?: string | null;
    one_way?: boolean;
    to?: string[] | null;
  } | {
    add?: string;
    at: string;
    enabled?: boolean;
    fault: "latency";
    from?: string[] | null;
    lasts?: string | null;
    name?: string | null;
    slider?: boolean;
    to?: string[] | null;
  } | {
    at: string;
    enabled?: boolean;
    fault: "loss";
    from?: string[] | null;
    lasts?: string | null;
    name?: string | null;
    one_way?: boolean;
    share?: string;
    slider?: boolean;
    to?: string[] | null;
  } | {
    at: string;
    enabled?: boolean;
    fault: "errors";
    lasts?: string | null;
    name?: string | null;
    share?: string;
    slider?: boolean;
    target: string;
  } | {
    at: string;
    behind?: boolean;
    enabled?: boolean;
    fault: "clock";
    lasts?: string | null;
    name?: string | null;
    offset?: string;
    rate?: number;
    target: string;
  } | {
    at: string;
    enabled?: boolean;
    fault: "set";
    name?: string | null;
    path: string;
    value: unknown;
  })[];
  global?: {
    errors?: string;
    latency?: string;
    load?: number;
    loss?: string;
  };
  id?: string | null;
  immune_to?: string[];
  introduction?: {
    callout?: boolean | null;
    controls?: string[];
    figure?: string | null;
    follow: string;
    from: string;
    pages: {
      callout?: boolean | null;
      controls?: string[];
      crash?: string | null;
      figure?: string | null;
      follow?: string | null;
      from?: string | null;
      heading?: string | null;
      plays?: string | null;
      set?: Record<string, unknown>;
      still?: string | null;
      text: string;
      tiles?: string[];
      until: string;
    }[];
    plays?: string | null;
    set?: Record<string, unknown>;
    tiles?: string[];
  } | null;
  network?: {
    bandwidth?: string | null;
    duplicate?: string;
    latency?: string;
    links?: Record<string, {
      bandwidth?: string | null;
      kinds?: Record<string, string>;
      latency?: string | null;
      loss?: string | null;
      transport?: "stream" | "datagram";
    }>;
    loss?: string;
    regions?: Record<string, string>;
    reorder?: string;
    reorder_by?: string;
    retransmit?: string;
    wide?: string;
    zones?: string;
  };
  nodes: Record<string, {
    kind: "client";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    zone?: string;
  } | {
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    kind: "balancer";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    replicas?: number;
    to?: Record<string, number>;
    zones?: string[];
  } | {
    authenticate?: {
      work?: string;
    } | null;
    autoscale?: {
      behavior?: {
        down?: {
          percent?: string | null;
          period?: string;
          pods?: number | null;
          select?: "max" | "min" | "disabled";
          tolerance?: string | null;
          window?: string | null;
        };
        up?: {
          percent?: string | null;
          period?: string;
          pods?: number | null;
          select?: "max" | "min" | "disabled";
          tolerance?: string | null;
          window?: string | null;
        };
      } | null;
      lag?: number | null;
      max?: number;
      min?: number;
      period?: string;
      target?: string;
      tolerance?: string;
    } | null;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    cpu?: {
      cores?: number | null;
      limit?: number | null;
      period?: string;
      request?: number | null;
    } | null;
    effects?: Record<string, string> | null;
    endpoint_delay?: string;
    external?: boolean;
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
      wait: string;
    } | {
      branch: {
        do: Step[];
        weight?: number;
      }[];
    } | {
      poison: string;
    } | {
      degraded?: boolean;
      else?: Step[];
      try: Step[];
    } | {
      cached: string;
      load: Step[];
      on_error?: "load" | "fail";
      on_write?: "invalidate" | "event" | "update" | "nothing";
    } | {
      calls?: number;
      fan_out: string;
      need?: number | null;
      within?: string | null;
    } | {
      do: Step[];
      locked: string;
    } | {
      at: string;
      transaction: string;
    } | {
      confirmed?: boolean;
      publish: string;
      to: string;
      transactional?: boolean;
    } | {
      call: string;
      endpoint: string;
    } | {
      concurrency?: number;
      do: Step[];
      repeat: number;
    } | {
      parallel: Step[][];
    } | {
      async: Step[][];
    } | {
      correlation: string;
      work: string;
    } | {
      correlation: string;
      wait: string;
    })[]>;
    kind: "service";
    label?: string | null;
    liveness?: {
      check?: "tcp" | "http";
      delay?: string;
      endpoint?: string | null;
      failures?: number;
      period?: string;
      successes?: number;
      timeout?: string;
    } | null;
    out_of_memory?: {
      requests?: number;
    } | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    readiness?: {
      check?: "tcp" | "http";
      delay?: string;
      endpoint?: string | null;
      failures?: number;
      period?: string;
      successes?: number;
      timeout?: string;
    } | null;
    registers?: {
      at: string;
      every?: string;
    } | null;
    remove_exited?: boolean;
    replicas?: number;
    rollout?: {
      analysis?: {
        checks?: number;
        interval?: string;
        max_error_rate?: string;
        min_requests?: number;
      } | null;
      canary?: any;
      max_surge?: any;
      max_unavailable?: any;
      strategy?: "rolling" | "recreate" | "blue-green" | "canary";
      wait_for_exit?: boolean;
    } | null;
    shutdown?: {
      delay?: string;
      grace?: string;
    } | null;
    startup?: {
      back_off?: string;
      delay?: string;
      failures?: number;
      longest?: string;
      period?: string;
      probe?: boolean;
      takes?: string;
    } | null;
    strain?: {
      linear?: number;
      quadratic?: number;
    } | null;
    warm_up?: {
      factor?: number;
      lasts?: string;
    } | null;
    zones?: string[];
  } | {
    apply?: string | null;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    flush_interval?: string | null;
    fsync?: string;
    kind: "store";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    read?: string;
    replication?: {
      durability?: "fsync" | "memory";
      idempotency?: {
        answers?: boolean;
        durable?: boolean;
        lasts?: string;
        overlap?: "wait" | "refuse" | "ignore";
      } | null;
      mode: "single";
    } | {
      announce_commits?: boolean;
      batch?: number;
      check_quorum?: boolean;
      drift_bound?: number;
      durability?: "fsync" | "memory";
      election_spread?: string;
      election_timeout?: string;
      first_leader?: number | null;
      follower_requests?: "redirect" | "proxy" | "forward";
      heartbeat?: string;
      ignore_candidates?: boolean;
      in_flight?: number;
      learners?: boolean;
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      mode: "raft";
      pre_vote?: boolean;
      reads?: "leader-local" | "read-index" | "any" | "causal" | "lease";
      replicas?: number;
      snapshot_after?: number | null;
      sticky_followers?: boolean;
      transition?: "joint" | "one-by-one" | "direct";
    } | {
      anti_entropy?: string | null;
      coordinator_hints?: boolean;
      coordinators?: number;
      dependencies?: boolean;
      down_after?: string;
      durability?: "fsync" | "memory";
      fail_fast?: boolean;
      handoff?: string | null;
      local?: boolean;
      mode: "quorum";
      nodes?: number | null;
      patience?: string;
      read?: number;
      read_all_replicas?: boolean;
      read_before_write?: boolean;
      read_repair?: boolean;
      replicas?: number;
      sessions?: boolean;
      spares?: number;
      speculate_after?: string | null;
      timeout?: string;
      write?: number;
      write_back?: boolean;
    } | {
      acknowledge?: "async" | "semi-sync" | "sync";
      bound?: string;
      durability?: "fsync" | "memory";
      fencing?: boolean;
      heartbeat?: string;
      lag?: string | null;
      leader_reads?: boolean;
      min_in_sync_replicas?: number;
      mode: "leader-follower";
      reads?: "leader" | "any" | "own-writes" | "causal" | "bounded";
      replicas?: number;
      timeout?: string;
      versions?: number | null;
      wait?: string;
    } | {
      causal?: boolean;
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      data?: "register" | "counter" | "set";
      dependencies?: boolean;
      durability?: "fsync" | "memory";
      exchange?: string;
      hybrid_clock?: boolean;
      lag?: string;
      mode: "multi-leader";
      replicas?: number;
      sessions?: boolean;
      wait?: string;
    } | {
      backoff?: string;
      batch?: number;
      durability?: "fsync" | "memory";
      mode: "paxos";
      proposers?: number;
      replicas?: number;
      timeout?: string;
    } | {
      batch?: number;
      commit_quorum?: number | null;
      durability?: "fsync" | "memory";
      election_quorum?: number | null;
      election_spread?: string;
      election_timeout?: string;
      heartbeat?: string;
      mode: "multi-paxos";
      reads?: "leader" | "causal";
      replicas?: number;
    };
    write?: string;
    zones?: string[];
  } | {
    active?: number | null;
    bandwidth?: string | null;
    borders?: number[];
    bound?: number | null;
    by?: "modulo" | "ring" | "range" | "region";
    connections?: {
      most?: number;
      work?: string;
    } | null;
    distance?: number | null;
    everywhere?: string[];
    external?: boolean;
    fsync?: string;
    key_size?: string;
    keys?: number;
    kind: "router";
    label?: string | null;
    neighbours?: string[];
    pace?: string;
    pairs?: string[];
    place?: {
      x: number;
      y: number;
    } | null;
    points?: number;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    replicas?: number;
    shards: string[];
    zone?: string;
    zones?: string[];
  } | {
    capacity?: number;
    coalesce?: boolean;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    delay?: string;
    eagerness?: number;
    external?: boolean;
    hit_ratio?: string | null;
    in_process?: boolean;
    jitter?: string;
    kind: "cache";
    label?: string | null;
    lease?: string;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    replicas?: number;
    sharded?: boolean;
    store?: string | null;
    ttl?: string | null;
    warm?: boolean;
    work?: string;
    write?: "through" | "behind" | "around";
    zone?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    fsync?: string;
    idempotent?: boolean;
    keeps?: "disk" | "memory";
    kind: "broker";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    replicated?: {
      acknowledge?: "none" | "leader" | "all";
      heartbeat?: string;
      lag?: string;
      minimum?: number;
      replicas?: number;
      timeout?: string;
      unclean?: boolean;
      zones?: string[];
    } | null;
    topics: Record<string, {
      acknowledge?: "before" | "after";
      deliveries?: number | null;
      delivery?: "log" | "queue";
      group?: {
        max_poll_interval?: string | null;
        rebalance?: "all" | "moved";
        sends?: "at once" | "when asked";
        session?: string;
        static_membership?: boolean;
      } | null;
      parallel?: number | null;
      pause?: string;
      prefetch?: number | null;
      retention?: string | null;
      to: string[];
      visibility_timeout?: string | null;
    }>;
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    external?: boolean;
    fsync?: string;
    kind: "table";
    label?: string | null;
    outbox?: {
      capture?: {
        checkpoint?: number;
      } | null;
      poll?: string;
      publish: string;
      relays?: number | null;
      to: string;
    } | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    read?: string;
    write?: string;
    zone?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    confirms?: string | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    fsync?: string;
    kind: "ledger";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    refuse?: string;
    returns?: string[];
    rule?: "trust" | "deduplicate" | "sequence" | "state" | "replay";
    states?: string[];
    takes?: string | null;
    tells?: {
      poll?: string;
      refused?: string | null;
      returned?: string | null;
      taken?: string | null;
      to: string;
    } | null;
    transitions?: {
      does?: "nothing" | "take" | "return";
      from: string[];
      into: string;
      on: string;
    }[];
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    kind: "limiter";
    label?: string | null;
    limit?: {
      burst?: number;
      by: "token-bucket";
      rate?: string;
      wait?: string;
    } | {
      by: "leaky-bucket";
      queue?: number;
      rate?: string;
    } | {
      by: "fixed-window";
      limit?: number;
      window?: string;
    } | {
      by: "sliding-log";
      limit?: number;
      window?: string;
    } | {
      by: "sliding-window";
      limit?: number;
      window?: string;
    } | {
      by: "aimd";
      initial?: number;
      max?: number;
      min?: number;
      slow?: string;
    } | {
      by: "gradient";
      initial?: number;
      max?: number;
      min?: number;
      slow?: string;
    } | {
      by: "throttle";
      multiplier?: number;
      window?: string;
    };
    per_key?: boolean;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    amount?: number;
    at_once?: boolean;
    attempts?: number;
    compensate_unknown?: boolean;
    compensations?: number | null;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    copies?: number;
    external?: boolean;
    fsync?: string;
    kind: "orchestrator";
    label?: string | null;
    limit?: string | null;
    longest?: string;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    protocol?: "saga" | "two-phase" | "three-phase" | "cooperative";
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    replicas?: number | null;
    shards?: string[];
    steps: ({
      debit: string;
    } | {
      credit: string;
    } | {
      action: string;
    } | {
      call: string;
      compensate?: string | null;
      compensate_endpoint?: string | null;
      endpoint?: string | null;
      idempotent?: boolean;
    } | {
      at: string;
      compensate?: string | null;
      idempotent?: boolean;
      transaction: string;
    })[];
    timeout?: string;
    wait_for_running_steps?: boolean;
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    accounts?: number;
    balance?: number;
    call?: string | null;
    external?: boolean;
    fsync?: string;
    kind: "participant";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    refuse?: string;
    store?: string | null;
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    apply?: string | null;
    at_rest?: string[];
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    deadlock_timeout?: string;
    external?: boolean;
    fencing?: boolean;
    fsync?: string;
    idempotency?: {
      answers?: boolean;
      durable?: boolean;
      lasts?: string;
      overlap?: "wait" | "refuse" | "ignore";
    } | null;
    isolation?: "read-committed" | "snapshot" | "serializable" | "serializable-snapshot";
    kind: "database";
    label?: string | null;
    outbox?: {
      capture?: {
        checkpoint?: number;
      } | null;
      poll?: string;
      publish: string;
      relays?: number | null;
      to: string;
    } | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    read?: string;
    replication?: {
      durability?: "fsync" | "memory";
      idempotency?: {
        answers?: boolean;
        durable?: boolean;
        lasts?: string;
        overlap?: "wait" | "refuse" | "ignore";
      } | null;
      mode: "single";
    } | {
      announce_commits?: boolean;
      batch?: number;
      check_quorum?: boolean;
      drift_bound?: number;
      durability?: "fsync" | "memory";
      election_spread?: string;
      election_timeout?: string;
      first_leader?: number | null;
      heartbeat?: string;
      ignore_candidates?: boolean;
      in_flight?: number;
      learners?: boolean;
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      mode: "raft";
      pre_vote?: boolean;
      reads?: "leader-local" | "read-index" | "any" | "causal" | "lease";
      replicas?: number;
      snapshot_after?: number | null;
      sticky_followers?: boolean;
      transition?: "joint" | "one-by-one" | "direct";
    } | {
      anti_entropy?: string | null;
      coordinators?: number;
      dependencies?: boolean;
      durability?: "fsync" | "memory";
      handoff?: string | null;
      local?: boolean;
      mode: "quorum";
      patience?: string;
      read?: number;
      read_before_write?: boolean;
      read_repair?: boolean;
      replicas?: number;
      sessions?: boolean;
      spares?: number;
      timeout?: string;
      write?: number;
      write_back?: boolean;
    } | {
      acknowledge?: "async" | "semi-sync" | "sync";
      bound?: string;
      durability?: "fsync" | "memory";
      fencing?: boolean;
      heartbeat?: string;
      lag?: string | null;
      leader_reads?: boolean;
      min_in_sync_replicas?: number;
      mode: "leader-follower";
      reads?: "leader" | "any" | "own-writes" | "causal" | "bounded";
      replicas?: number;
      timeout?: string;
      versions?: number | null;
      wait?: string;
    } | {
      causal?: boolean;
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      data?: "register" | "counter" | "set";
      dependencies?: boolean;
      durability?: "fsync" | "memory";
      exchange?: string;
      hybrid_clock?: boolean;
      lag?: string;
      mode: "multi-leader";
      replicas?: number;
      sessions?: boolean;
      wait?: string;
    } | {
      backoff?: string;
      batch?: number;
      durability?: "fsync" | "memory";
      mode: "paxos";
      proposers?: number;
      replicas?: number;
      timeout?: string;
    } | {
      batch?: number;
      commit_quorum?: number | null;
      durability?: "fsync" | "memory";
      election_quorum?: number | null;
      election_spread?: string;
      election_timeout?: string;
      heartbeat?: string;
      mode: "multi-paxos";
      reads?: "leader" | "causal";
      replicas?: number;
    };
    rows?: number;
    rules?: string[];
    statement?: string;
    transactions?: Record<string, ({
      read: string[];
    } | {
      require: string;
    } | {
      write: Record<string, string>;
    } | {
      work: string;
    })[]>;
    values?: Record<string, number>;
    write?: string;
    zone?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    fsync?: string;
    kind: "locks";
    label?: string | null;
    lease?: string;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    replicas?: number;
    work?: string;
    zone?: string;
    zones?: string[];
  } | {
    bug?: string;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    fsync?: string;
    kind: "event-store";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    read?: string;
    replay?: string;
    save?: string;
    snapshots?: number | null;
    trusts?: "same-code" | "any";
    write?: string;
    zone?: string;
    zones?: string[];
  } | {
    apply?: string;
    batch?: number;
    checkpoint?: string | null;
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    follows: string;
    keeps?: "disk" | "memory";
    kind: "projection";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    poll?: string;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    read?: string;
    replicas?: number;
    timeout?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    detector?: {
      by: "timeout";
      timeout?: string;
    } | {
      by: "phi";
      least_deviation?: string;
      phi?: number;
      window?: number;
    } | {
      by: "probe";
      failures?: number;
      successes?: number;
      timeout?: string;
    } | {
      by: "swim";
      helpers?: number;
      in_turn?: boolean;
      timeout?: string;
    };
    external?: boolean;
    grace?: string;
    interval?: string;
    kind: "cluster";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    replicas?: number;
    together?: boolean;
    work?: string;
    zones?: string[];
  } | {
    concurrency?: number | null;
    connections?: {
      most?: number;
      work?: string;
    } | null;
    external?: boolean;
    kind: "registry";
    label?: string | null;
    place?: {
      x: number;
      y: number;
    } | null;
    price?: string;
    product?: "nginx" | "haproxy" | "envoy" | "alb" | "pgbouncer" | "etcd" | "postgresql" | "mysql" | "rds" | "mongodb" | "cassandra" | "redis" | "memcached" | "dynamodb" | "s3" | "kafka" | "rabbitmq" | "sqs" | "celery" | "temporal" | "kubernetes" | "lambda" | null;
    queue?: number | null;
    queueing?: {
      codel?: {
        interval?: string;
        target?: string;
      } | null;
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    ttl?: string;
    work?: string;
    zone?: string;
    zones?: string[];
  }>;
  objectives?: {
    want: string;
  }[];
  opening?: {
    beats?: {
      at: string;
      from?: string | null;
      parts: string[];
      text: string;
    }[];
    callout?: boolean;
    cause?: string | null;
    follow?: string | null;
    text: string;
  } | null;
  positions?: Record<string, number[]>;
  provenance?: Record<string, "measured" | "declared" | "assumed">;
  question?: string;
  recorded?: {
    assumed_counts?: Record<string, number>;
    assumed_slos?: string[];
    fit?: "passed" | "failed" | null;
    possible_roles?: Record<string, "job-queue" | "consumer" | "publisher">;
    rate?: string | null;
    replicas?: Record<string, number>;
  } | null;
  requests?: Record<string, {
    does?: "read" | "write";
    forged?: boolean;
    keys?: number;
    priority?: number;
    share?: number;
    skew?: number;
    stale_cost?: string;
  }>;
  story?: {
    claim?: string;
    cues?: {
      at: string;
      lasts?: string | null;
      says: string;
    }[];
    embed_controls?: string[];
    figure?: string;
    keywords?: string[];
    not_modelled?: string[];
    opens_at?: string | null;
    source?: string;
    table?: {
      columns: {
        metric: string;
        name: string;
      }[];
      rows: {
        measured: string[];
        name: string;
        says: string[];
        set?: Record<string, unknown>;
      }[];
    } | null;
    tiles?: string[];
    tries?: (string | {
      answer?: string;
      at?: string | null;
      beats?: {
        at: string;
        from?: string | null;
        parts: string[];
        text: string;
      }[];
      callout?: boolean;
      cause?: string | null;
      control?: string | null;
      figure?: string | null;
      follow?: string | null;
      from?: unknown;
      moment?: string | null;
      says: string;
      set?: Record<string, unknown>;
      shows?: ({
        metric: string;
      } | {
        verdict: string;
      } | {
        tab: "charts" | "latencies" | "operations" | "space-time" | "log";
      } | {
        select: string;
      })[];
      sides?: string[];
      versus?: Record<string, unknown>;
    })[];
    watch?: string;
  };
  title?: string;
  v: number;
  warm_up?: string | null;
  workload: Record<string, {
    arrivals?: "constant" | "poisson";
    loop: "open";
    mix?: {
      first?: number;
      keys?: number;
      reads?: string;
      requests?: string[];
      skew?: number;
    };
    ramp?: {
      at?: string;
      over?: string;
      to?: string;
    } | null;
    rate?: string;
    spike?: {
      at?: string;
      lasts?: string;
      rate?: string;
    } | null;
    to: string;
    users?: number | null;
  } | {
    journey?: ("read" | "write")[];
    loop: "closed";
    mix?: {
      first?: number;
      keys?: number;
      reads?: string;
      requests?: string[];
      skew?: number;
    };
    requests?: number | null;
    think?: string;
    to: string;
    tokens?: boolean;
    users?: number;
  }>;
};

/** The fields of {@link Step} and {@link StepInput}. */
export type StepFields<Short> = {
  /** Processing time, as a constant or a distribution. It occupies a thread. */
  work: string | Shorthand<Short, 0>;
} | {
  /** Calls this node and waits for the response. The handler fails if the call fails. */
  call: string;
} | {
  /** Calls these nodes concurrently. Every call must succeed. */
  parallel: string[];
} | {
  /** Calls these nodes without waiting for their responses. */
  async: string[];
} | {
  /** Reads the request's key from this store, even if the request is a write. */
  read: string;
} | {
  /** Writes the key to this store if it is unchanged since the preceding `read`; otherwise the handler fails with a conflict. */
  compare_and_set: string;
} | {
  /** Fails the request at random: a map from HTTP status to probability. */
  fail: Record<string, string | Shorthand<Short, 0>>;
} | {
  /** A delay that holds the thread and uses no CPU, as a constant or a distribution. */
  wait: string | Shorthand<Short, 0>;
} | {
  /** Runs one of several lists of steps, chosen at random by weight. */
  branch: {
    /** The steps to run if the handler takes this branch. */
    do: StepFields<Short>[];
    /** Relative weight of this branch; the probability of taking the branch is its weight divided by the sum of all branch weights. Range: 0 to 1000000000000. Default: `1.0`. */
    weight?: number;
  }[];
} | {
  /** Poison requests: this percentage of client requests crashes the replica. */
  poison: string | Shorthand<Short, 0>;
} | {
  /** Whether a response from the `else` steps counts as degraded (a fallback), which excludes it from goodput. Set `degraded` to false if the `else` steps return a complete response, for example by failing over to another region. Default: `true`. */
  degraded?: boolean;
  /** The fallback steps that run if a step in `try` fails. If `else` is empty, the handler ignores the failure and continues. */
  else?: StepFields<Short>[];
  /** The steps to attempt first; if one of them fails, the `else` steps run. */
  try: StepFields<Short>[];
} | {
  /** The cache in which this step looks up the request's key (cache-aside). */
  cached: string;
  /** The steps that access the underlying data, which run on a cache miss and on every write. After a cache miss, the value that the `load` steps return is stored in the cache. */
  load: StepFields<Short>[];
  /** How a read proceeds if its cache lookup fails. If storing or invalidating a cache entry fails, the handler always ignores the error. Default: `"load"`. */
  on_error?: "load" | "fail";
  /** How a write updates or invalidates the cached value. Default: `"invalidate"`. */
  on_write?: "invalidate" | "event" | "update" | "nothing";
} | {
  /** Number of parallel calls in the fan-out. Range: 1 to 1000. Default: `10`. */
  calls?: number;
  /** The node that receives the parallel calls. Each call is routed separately to one of its instances. */
  fan_out: string;
  /** Number of fan-out calls that must respond before the handler continues. If `need` is omitted or exceeds `calls`, the handler waits for all responses. A request that continues without all fan-out responses counts as a fallback (degraded response). Range: 0 to 1000. */
  need?: number | null;
  /** How long a fan-out waits for all responses; after this time, the handler continues once it has `need` responses. By default, a fan-out ends as soon as the required number of responses (`need`) has arrived. Range: 10us to 3600s. */
  within?: string | Shorthand<Short, 0> | null;
} | {
  /** The steps to run while the lock is held. The handler releases the lock at the end of this critical section, even if a step fails. If the handler crashes or exceeds its deadline, the lock stays held until its lease expires. */
  do: StepFields<Short>[];
  /** The lock service from which this step acquires the lock for the request's key. */
  locked: string;
} | {
  /** The database that runs the transaction. */
  at: string;
  /** Name of the transaction to run, which must be defined in the database's `transactions` parameter. */
  transaction: string;
} | {
  /** Makes the handler wait until the broker acknowledges the published event. When `confirmed` is true, the handler fails if the broker does not acknowledge the event. Default: `true`. */
  confirmed?: boolean;
  /** The topic to which this step publishes an event. */
  publish: string;
  /** The broker to which this step publishes the event. */
  to: string;
  /** Publishes the new event and acknowledges the consumed event in one atomic transaction, as in Kafka transactions. A transactional publish must go to the same broker that delivered the consumed event. Default: `false`. */
  transactional?: boolean;
} | {
  /** The service to call, or a load balancer in front of that service. */
  call: string;
  /** The name of the handler to run in the called service. */
  endpoint: string;
} | {
  /** Maximum number of loop iterations that run concurrently. Range: 1 to 10000. Default: `1`. */
  concurrency?: number;
  /** The steps to run in each iteration of the loop. */
  do: StepFields<Short>[];
  /** Number of times that the handler runs the steps in `do`. Range: 0 to 10000. */
  repeat: number;
} | {
  /** Lists of steps that the handler runs concurrently, waiting for all of them to finish. */
  parallel: StepFields<Short>[][];
} | {
  /** Lists of steps that the handler starts in the background, without waiting for their results. */
  async: StepFields<Short>[][];
} | {
  /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
  correlation: string | Shorthand<Short, 0>;
  /** Processing time of this handler step. */
  work: string | Shorthand<Short, 0>;
} | {
  /** Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile. Range: 0% to 100%. */
  correlation: string | Shorthand<Short, 0>;
  /** Time for which this step holds the thread without using the CPU. */
  wait: string | Shorthand<Short, 0>;
};
