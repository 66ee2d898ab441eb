// Netsplit for other pages: a run as a function. Beside `netsplit.js`.

/**
 * Runs a scenario to its end, on the thread that calls it: a few milliseconds for most labs. A lab other than the first is
 * fetched from the site, `labs/<name>.json`; `labs/index.json` lists all.
 *
 * The same scenario and seed give the same summary everywhere, to the bit: compare `digest`.
 *
 * @param scenario a scenario as an object or as JSON, the name of a lab (`"start"`), or a link (`"?lab=start&rate=300/s"`)
 * The promise is refused with a {@link ScenarioError} if the scenario or an option is refused, or if the lab cannot be fetched.
 */
export function run(scenario: Scenario | string, options?: Options): Promise<Summary>;

/**
 * Reads a link, with or without the address of the page.
 *
 * The promise is refused with a {@link ScenarioError} if any part of the link cannot be read, or if its lab cannot be fetched.
 */
export function parse(link: string): Promise<Parsed>;

/**
 * Published figures of one topic: files of `validate/references/`, or some of your own in the same form.
 *
 * It lives in the memory of the program: `free()` it when it is done.
 */
export class References {
  /** @throws {ScenarioError} if the text is no topic */
  constructor(text: string);
  /** What stands in it, and a link to the first run of each reference, below the address of the page. */
  contents(): Contents;
  /** Runs a reference once, the run counted from 1: a number for each of its figures. */
  sample(reference: number, run: number): Float64Array;
  /** What the samples of all its runs, one after the other, come to. */
  rows(reference: number, samples: Float64Array): Row[];
  free(): void;
}

/** What a topic holds. */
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

/** A figure, and what was measured. Numbers are in seconds, shares of 1 and plain counts. */
export interface Row {
  name: string;
  source: string;
  expected: number;
  measured: number;
  /** Independent runs. */
  samples: number;
  /** `null` for a single run, or an extreme. */
  standard_error: number | null;
  /** The greatest distance between measured and expected that holds. */
  tolerance: number;
  holds: boolean;
  /** The numbers as people read them. */
  shown: { expected: string; measured: string; standard_error: string; tolerance: string };
}

/** What a run may be told beside its scenario. */
export interface Options {
  /** The seed, a whole number up to 4294967295; that of the link, or 1, if left out. */
  seed?: number;
  /** Values of controls or of paths, as one would type them: `{ rate: "300/s", "nodes.app.replicas": 5 }`. */
  set?: Record<string, string | number | boolean>;
  /**
   * Keeps one request in so many, so that a system of 100,000 requests a second fits into memory; verdicts, which need all, are not
   * given. Such a run has no limit of events and may take minutes: call it in a worker.
   */
  sample?: number;
}

/** What a link says. */
export interface Parsed {
  /** The lab that it starts from, if it names one. */
  lab: string | null;
  /** The scenario, with what the link changes in it. */
  scenario: Scenario;
  /** The seed. */
  seed: number;
  /** The moment that it shows, in seconds. */
  at: number | null;
  /** How it is to be shown, as written: `{ embed: "1" }`. */
  view: Record<string, string>;
}

/** What is thrown: its message has a line for each issue. */
export interface ScenarioError extends Error {
  name: "ScenarioError";
  /** Everything that is wrong: where, and what was found and is allowed. */
  issues: Issue[];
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

/** One problem, and where it is. */
export interface Issue {
  /** Dotted path; empty for the document as a whole. */
  path: string;
  /** Sentence that says what was found and what is allowed. */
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

/** Outcome of a check or of an objective. */
export type Holds =
  /** It holds. */
  | "yes"
  /** It is violated. */
  | "no"
  /** It could not be decided within the limit. */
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

/** A scenario: a system, what is asked of it, what goes wrong, and what should hold. */
export type Scenario = {
  /** Policies of calls, by `caller->callee`; a call without an entry has the defaults. */
  calls?: Record<string, {
    /** How the caller chooses among the processes of the callee. Default: `"round-robin"`. */
    balance?: "random" | "round-robin" | "two-choices" | "least-outstanding" | "nearest";
    /** Stops calling what keeps failing; none if left out. */
    breaker?: {
      /** Turns it on; while it is off, every call passes. Default: `true`. */
      enabled?: boolean;
      /** Failed probes that open it again. From 1 to 100. Default: `1`. */
      failed_probes?: number;
      /** Failures one after the other that open it; they do not count where `rate` is given. From 1 to 1000. Default: `5`. */
      failures?: number;
      /** Factor by which it stays open longer after each trial that fails. From 1 to 100. Default: `1.0`. */
      growth?: number;
      /** The longest time that it stays open, if that grows. From 1ms to 86400s. Default: `"3600s"`. */
      longest?: string;
      /** Time that it stays open. From 1ms to 3600s. Default: `"30s"`. */
      open?: string;
      /** Probes under way at once while it is half open. From 1 to 100. Default: `1`. */
      probes?: number;
      /** Opens it by the share of failures in a window of time, instead of by failures one after the other. */
      rate?: {
        /** Counts this number of the last calls instead, however long ago they ended. From 1 to 100000. */
        calls?: number | null;
        /** Share of failed calls that opens it. From 0.1% to 100%. Default: `"50%"`. */
        failures?: string;
        /** With fewer calls in the window than this, shares mean nothing. From 1 to 100000. Default: `20`. */
        minimum?: number;
        /** Share of slow calls that opens it too; slow successes are no failures then. From 0.1% to 100%. */
        slow?: string | null;
        /** Length of the window of calls that count. From 1ms to 3600s. Default: `"10s"`. */
        window?: string;
      } | null;
      /** A call that takes longer than this has failed for the breaker even if it succeeds; any may if left out. From 10us to 3600s. */
      slow?: string | null;
      /** Successful probes that close it. From 1 to 100. Default: `1`. */
      successes?: number;
    } | null;
    /** Limits the attempts that are under way at once; no limit if left out. */
    bulkhead?: {
      /** Attempts under way at once. From 1 to 100000. Default: `10`. */
      permits?: number;
      /** Attempts that may wait for a permit; none if zero. From 0 to 1000000. Default: `0`. */
      queue?: number;
      /** Time that an attempt may wait for a permit. From 10us to 3600s. Default: `"1s"`. */
      wait?: string;
    } | null;
    /** The callee is told when nobody waits for an attempt any more, and stops working on it. It tells those whom it has called if those calls cancel too. Default: `false`. */
    cancel?: boolean;
    /** Holds connections to the callee, which every attempt needs one of; if left out, connections cost nothing. */
    connections?: {
      /** Time that one beyond these may be idle before it is closed. From 1ms to 86400s. Default: `"600s"`. */
      idle?: string;
      /** Connections that a process opens when it starts; one with a startup probe serves nobody before it has them. From 0 to 10000. Default: `0`. */
      initial?: number;
      /** Connections that it keeps, whether they are used or not. It has them when the run begins. From 0 to 10000. Default: `0`. */
      least?: number;
      /** Pause before it tries again to open one, after a refusal. From 1ms to 3600s. Default: `"1s"`. */
      pause?: string;
      /** The most connections. From 1 to 10000. Default: `10`. */
      size?: number;
      /** Time that an attempt may wait for a connection. From 10us to 3600s. Default: `"30s"`. */
      wait?: string;
    } | null;
    /** Time limit of the whole call with all its attempts; none if left out. From 10us to 3600s. */
    deadline?: string | null;
    /** Has the processes of the callee from a registry; knows all of them, up or not, if left out. */
    discovery?: {
      /** Time that the caller keeps a list before it asks again. From 1ms to 86400s. Default: `"10s"`. */
      refresh?: string;
      /** Name of the registry at which the callee registers. */
      registry: string;
    } | null;
    /** Leaves out processes of the callee that keep failing; none if left out. */
    eject?: {
      /** Failures in a row after which a process is left out. From 1 to 1000. Default: `5`. */
      failures?: number;
      /** Time for which it is left out; twice as long the second time, and so on. From 1ms to 3600s. Default: `"30s"`. */
      lasts?: string;
      /** The longest such time. From 1ms to 86400s. Default: `"300s"`. */
      longest?: string;
      /** Share of the processes that may be out at once; one may in any case, unless it is the only one. From 0% to 100%. Default: `"10%"`. */
      most?: string;
    } | null;
    /** Answer that stands in when the call has failed or the breaker refuses it. Default: `"none"`. */
    fallback?: "none" | "static";
    /** Sends a second attempt while the first is still under way; none if left out. */
    hedge?: {
      /** Time after the first attempt. From 10us to 3600s. Default: `"50ms"`. */
      after?: string;
      /** Second attempts for each call of the last ten seconds. From 0% to 100%. Default: `"10%"`. */
      budget?: string;
      /** As long after it as this share of the last 200 attempts took; `after` holds until 20 are known. From 0% to 100%. */
      quantile?: string | null;
      /** The callee says when it begins to work on an attempt, and the other one leaves its queue, or is not sent at all (tied requests). Default: `false`. */
      tied?: boolean;
    } | null;
    /** Limits which attempts are sent; no limit if left out. */
    limit?: {
      /** Calls that may pass at once after a quiet time. From 1 to 1000000. Default: `10`. */
      burst?: number;
      by: "token-bucket";
      /** Calls a second. From 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
      /** Time that a call may wait for its turn; it is refused at once if that would take longer. From 0s to 3600s. Default: `"0s"`. */
      wait?: string;
    } | {
      by: "leaky-bucket";
      /** Calls that may wait; more are refused. From 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Calls a second. From 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
    } | {
      by: "fixed-window";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-log";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-window";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "aimd";
      /** Calls at once at first. From 1 to 100000. Default: `20`. */
      initial?: number;
      /** The greatest limit. From 1 to 100000. Default: `200`. */
      max?: number;
      /** The least limit. From 1 to 100000. Default: `1`. */
      min?: number;
      /** A call that takes longer is as bad as one that fails. From 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "gradient";
      /** Calls at once at first. From 1 to 100000. Default: `20`. */
      initial?: number;
      /** The greatest limit. From 1 to 100000. Default: `200`. */
      max?: number;
      /** The least limit. From 1 to 100000. Default: `1`. */
      min?: number;
      /** A call that takes longer is as bad as one that fails. From 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "throttle";
      /** Calls for each one that is accepted, before any is refused. From 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time for which calls and their answers count. From 100ms to 3600s. Default: `"120s"`. */
      window?: string;
    } | null;
    /** Requests say how long the caller will wait, and the callee works no longer on one. Its own calls say it if they propagate too. Default: `false`. */
    propagate?: boolean;
    /** Size of a request on the wire. From 0B to 1GB. Default: `"1KB"`. */
    request_size?: string;
    /** Size of a response on the wire. From 0B to 1GB. Default: `"1KB"`. */
    response_size?: string;
    /** Further attempts after one that has failed. */
    retry?: {
      /** The share of calls under way that may be retries, as in Envoy; no limit if left out. */
      active?: {
        /** Retries that may be under way in any case. From 0 to 100000. Default: `3`. */
        minimum?: number;
        /** Retries for each call under way. From 0% to 100%. Default: `"20%"`. */
        share?: string;
      } | null;
      /** Attempts in all, the first included; 1 means that nothing is retried. From 1 to 100. Default: `1`. */
      attempts?: number;
      /** How the wait before the next attempt grows. Default: `"none"`. */
      backoff?: "none" | "exponential";
      /** The first wait. From 100us to 3600s. Default: `"100ms"`. */
      base?: string;
      /** The share of retries that a caller allows itself; no limit if left out. */
      budget?: {
        /** Retries a second that are allowed with few calls, or none. From 0 to 100000. Default: `10`. */
        minimum?: number;
        /** Retries for each call that was made lately. From 0% to 100%. Default: `"20%"`. */
        ratio?: string;
        /** Time for which a call and a retry are remembered. From 10ms to 3600s. Default: `"10s"`. */
        window?: string;
      } | null;
      /** The longest wait. From 100us to 3600s. Default: `"10s"`. */
      cap?: string;
      /** Factor by which each wait is longer than the one before. From 1 to 100. Default: `2.0`. */
      factor?: number;
      /** Repeat only what may be done twice: reads, and writes of stores that know a repetition from a new write. Other writes are repeated only if the failure shows that nothing was done. Default: `false`. */
      idempotent_only?: boolean;
      /** How waits are spread, so that those who failed together do not come back together. Default: `"none"`. */
      jitter?: "none" | "full" | "equal" | "decorrelated" | "additive";
      /** Failures that are worth another attempt; those that may go another way, if left out. */
      on?: ("error" | "rejected" | "refused" | "timeout" | "not leader" | "deposed" | "unavailable" | "breaker open" | "bulkhead full" | "no connection" | "conflict" | "too many requests" | "bad request" | "unauthorized" | "forbidden" | "not found" | "bad gateway" | "service unavailable" | "gateway timeout")[];
      /** Waits at least as long as a callee says that has had too many requests (Retry-After). Default: `true`. */
      retry_after?: boolean;
      /** Tokens that failures take away, as in gRPC; no limit if left out. */
      tokens?: {
        /** Tokens at first, and the most there can be. From 1 to 1000. Default: `10`. */
        most?: number;
        /** Part of a token that a success gives back. From 0.001 to 1000. Default: `0.1`. */
        ratio?: number;
      } | null;
    };
    /** Time that the caller waits for an answer before the attempt has failed; for ever if left out. From 10us to 3600s. */
    timeout?: string | null;
  }>;
  /** Claims that the lab makes. */
  claims?: {
    /** An objective that holds in at least `share` of the seeds. */
    holds?: string | null;
    /** The claim in words. */
    says: string;
    /** Number of seeds that it is tested on. From 1 to 10000. Default: `100`. */
    seeds?: number;
    /** Values of controls or paths that differ from the lab's. */
    set?: Record<string, unknown>;
    /** Share of the seeds. From 0% to 100%. Default: `"100%"`. */
    share?: string;
    /** An objective that is violated in at least `share` of the seeds, and on the default seed. */
    violates?: string | null;
  }[];
  /** Controls that the lab puts in front. */
  controls?: {
    /** Further paths that get the same value. */
    also?: string[];
    /** Name of a control whose value is an upper bound of this one. */
    at_most?: string | null;
    /** Value at the start, where a template hides it. */
    default?: unknown;
    /** Smallest value, within the range of the parameter. */
    from?: unknown;
    /** One sentence about its effect. Default: `""`. */
    help?: string;
    /** Title above the slider. */
    label: string;
    /** Name in links; never changes once published. */
    name: string;
    /** Named patches to choose from; the first is the start. */
    options?: {
      /** Name in links and on the page. */
      name: string;
      /** Values by path. */
      set?: Record<string, unknown>;
    }[];
    /** Path of the parameter that it edits. */
    path?: string | null;
    /** Distance between two positions of the slider; round numbers if it is left out. */
    step?: unknown;
    /** Text around the value, such as `exp({})`. */
    template?: string | null;
    /** Largest value, within the range of the parameter. */
    to?: unknown;
  }[];
  /** Requests that come in this last part are not measured: they may have had no time to end. From 0s to 86400s. Default: `"1s"`. */
  cool_down?: string;
  /** Length of the run. From 1ms to 86400s. Default: `"30s"`. */
  duration?: string;
  /** Family of the preset in the gallery. Default: `"own"`. */
  family?: string;
  /** Things that go wrong. */
  faults?: {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "crash";
    /** Until it is back; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** The process (connections are refused) or its host (silence). Default: `"process"`. */
    scope?: "process" | "host";
    /** Processes that crash: a node, one of its processes such as `db/2`, `zone:eu/a`, `region:eu`, or `leader:db`, the leader of that store at that moment. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    /** Time that it takes to come back. From 1us to 3600s. Default: `"2s"`. */
    boot?: string;
    fault: "restart";
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Processes to restart. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    /** Time that one takes to come back. From 1us to 3600s. Default: `"2s"`. */
    boot?: string;
    fault: "rollout";
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Processes of the target that have to serve at any time. From 0 to 1000. Default: `1`. */
    serve?: number;
    /** Processes to replace. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "flush";
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** The cache to flush. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "outages";
    /** Duration; for the rest of the run if left out. At the end all are back. From 1us to 86400s. */
    lasts?: string | null;
    /** Mean time to failure: how long a process stays up on average; exponential, so it does not age. From 100us to 86400s. Default: `"99s"`. */
    mttf?: string;
    /** Mean time to repair: how long it stays down on average; exponential. From 100us to 86400s. Default: `"1s"`. */
    mttr?: string;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** The process (connections are refused) or its host (silence). Default: `"process"`. */
    scope?: "process" | "host";
    /** Processes that fail: a node, one of its processes such as `db/2`, `zone:eu/a`, `region:eu`, or `leader:db`, the leader of that store at the beginning. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    /** Mean time that it lasts; exponential. From 1ms to 86400s. Default: `"1s"`. */
    each?: string;
    /** Mean time until something goes wrong with a process; exponential. From 10ms to 86400s. Default: `"10s"`. */
    every?: string;
    fault: "chaos";
    /** Kinds of trouble. */
    kinds?: ("crash" | "host" | "pause" | "slow" | "errors" | "latency" | "cut")[];
    /** Duration; for the rest of the run if left out. At the end all is well. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Another seed draws other faults. It is not that of the run: the same faults hit every run. From 0 to 1000000. Default: `1`. */
    seed?: number;
    /** Processes that it hits: nodes, single processes such as `db/2`, `zone:eu/a` or `region:eu`. */
    targets: string[];
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "pause";
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Processes that pause. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    /** Factor by which work that begins meanwhile takes longer. From 0.01 to 10000. Default: `10.0`. */
    factor?: number;
    fault: "slow";
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Processes that are slow. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "cut";
    /** Targets on one side; `leader:db+1` is the leader of db at that moment, and the replica after it. */
    from: string[];
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Only messages from `from` to `to` are stopped. Default: `false`. */
    one_way?: boolean;
    /** Targets on the other side; all the rest if left out. */
    to?: string[] | null;
  } | {
    /** Added to the latency of each message, one way. From 0s to 3600s. Default: `"100ms"`. */
    add?: string;
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "latency";
    /** Targets on one side; every link if left out. */
    from?: string[] | null;
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Targets on the other side; all the rest if left out. */
    to?: string[] | null;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "loss";
    /** Targets on one side; every link if left out. */
    from?: string[] | null;
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Only messages from `from` to `to` are lost. Default: `false`. */
    one_way?: boolean;
    /** Share of transmissions lost, in place of the link's own where that is smaller. From 0% to 100%. Default: `"10%"`. */
    share?: string;
    /** Targets on the other side; all the rest if left out. */
    to?: string[] | null;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "errors";
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Share of the requests. From 0% to 100%. Default: `"10%"`. */
    share?: string;
    /** Processes that answer with errors. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    /** The offset is backwards. Default: `false`. */
    behind?: boolean;
    fault: "clock";
    /** Duration; for the rest of the run if left out. From 1us to 86400s. */
    lasts?: string | null;
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** How far ahead the clock is set; behind if `behind` is true. From 0s to 86400s. Default: `"0s"`. */
    offset?: string;
    /** How fast the clock runs: 1 is right, 1.1 gains six minutes an hour. From 0.1 to 10. Default: `1.0`. */
    rate?: number;
    /** Processes whose hosts have a wrong clock. */
    target: string;
  } | {
    /** Start time. From 0s to 86400s. */
    at: string;
    fault: "set";
    /** Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on. */
    name?: string | null;
    /** Path of the parameter, such as `nodes.app.concurrency`. */
    path: string;
    value: unknown;
  }[];
  /** Name of the preset, where it is one. */
  id?: string | null;
  /** The network. */
  network?: {
    /** Bytes a second that one link carries in one direction; without limit if left out. From 1B to 1000GB. */
    bandwidth?: string | null;
    /** Share of datagrams that arrive twice. From 0% to 100%. Default: `"0%"`. */
    duplicate?: string;
    /** Latency between hosts of the same zone. Default: `"500us"`. */
    latency?: string;
    /** Differences between two nodes, by pair, written `caller->callee`; both directions. */
    links?: Record<string, {
      /** Bytes a second in one direction. From 1B to 1000GB. */
      bandwidth?: string | null;
      /** Time of messages of a kind on top of the latency, one way, by the word that the log has for them, such as `write` or `vote`: to be worked on, or to be made durable by their sender. */
      kinds?: Record<string, string>;
      /** Latency, one way, instead of what the distance says. */
      latency?: string | null;
      /** Share of transmissions that are lost. From 0% to 100%. */
      loss?: string | null;
      /** Transport of messages: a stream or datagrams. Default: `"stream"`. */
      transport?: "stream" | "datagram";
    }>;
    /** Share of transmissions that are lost. A stream sends them again; a datagram is gone. From 0% to 100%. Default: `"0%"`. */
    loss?: string;
    /** Latency between regions, by pair, written `eu~us`. */
    regions?: Record<string, string>;
    /** Share of datagrams that are held back and overtaken. From 0% to 100%. Default: `"0%"`. */
    reorder?: string;
    /** Time that a datagram is held back. From 0s to 3600s. Default: `"10ms"`. */
    reorder_by?: string;
    /** First wait of a stream before it sends again what was lost; it doubles each time. From 1ms to 60s. Default: `"200ms"`. */
    retransmit?: string;
    /** Latency between two regions that `regions` does not name. Default: `"40ms"`. */
    wide?: string;
    /** Latency between zones of the same region. Default: `"1ms"`. */
    zones?: string;
  };
  /** Nodes of the diagram, by name. */
  nodes: Record<string, {
    kind: "client";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Zone the client is in, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    kind: "balancer";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of one process a month. From $0 to $1000000. Default: `"$20"`. */
    price?: string;
    /** Number of processes. From 1 to 200. Default: `1`. */
    replicas?: number;
    /** Zones of the processes, in turn, each written `region/zone`. */
    zones?: string[];
  } | {
    /** Requests that one process works on at once; one that waits for a call holds its slot. From 1 to 100000. Default: `16`. */
    concurrency?: number;
    /** Limits the connections to one process, and says what each costs; without limit, and free, if left out. */
    connections?: {
      /** The most connections at once, used or not (`max_connections`). Others are refused. From 1 to 1000000. Default: `100`. */
      most?: number;
      /** Time of work for each that is opened, in one of its slots. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** Steps for each request: by its type, else by its operation (`read`, `write`), else by `any`. An event that the service subscribes to has its steps under its topic, else it is handled as a write. */
    handlers?: Record<string, {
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
      /** The steps that follow where one of those fails. Without any the handler goes on as if nothing had failed. */
      else?: Step[];
      /** The steps that are tried. */
      try: Step[];
    } | {
      /** The cache. */
      cached: string;
      /** The steps that find the value, or write it. What a read finds is put into the cache. */
      load: Step[];
      /** Fate of the cached value after a write. Default: `"invalidate"`. */
      on_write?: "invalidate" | "event" | "update" | "nothing";
    } | {
      /** Calls at once. From 1 to 1000. Default: `10`. */
      calls?: number;
      /** The node. */
      fan_out: string;
      /** Answers that are enough to go on; all if left out, or if more than there are calls. What is missing then makes the answer a partial one, which counts as a fallback. From 0 to 1000. */
      need?: number | null;
      /** Time to wait for all answers before fewer are enough; none if left out. From 10us to 3600s. */
      within?: string | null;
    } | {
      /** The steps. After them the lock is given back, whether they succeed or not. A crash gives nothing back, nor does a deadline that ends the handler. */
      do: Step[];
      /** The lock service. */
      locked: string;
    } | {
      /** The database. */
      at: string;
      /** Name of the transaction, as the database declares it. */
      transaction: string;
    } | {
      /** The handler goes on when the broker has the event, and fails if the broker does not say so. Default: `true`. */
      confirmed?: boolean;
      /** The topic. */
      publish: string;
      /** The broker that has the topic. */
      to: string;
      /** The event goes with the acknowledgement of the one that is handled: the broker takes both or neither, and nobody sees it before (a transaction from read to write). Only for an answer to what the same broker has delivered. Default: `false`. */
      transactional?: boolean;
    }[]>;
    kind: "service";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of one process a month. From $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Requests that may wait for a slot in one process; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Each process tells a registry that it is up, for callers with `discovery`, or a broker, for the group of a topic; none does if left out. */
    registers?: {
      /** Name of the registry, or of the broker. */
      at: string;
      /** Time between two heartbeats. From 1ms to 3600s. Default: `"3s"`. */
      every?: string;
    } | null;
    /** Number of processes. From 1 to 1000. Default: `1`. */
    replicas?: number;
    /** Startup of a process that comes up in the middle of the run, before it serves; if left out, it serves at once. */
    startup?: {
      /** Wait before the second restart in a row; it doubles with each further one. From 0s to 3600s. Default: `"10s"`. */
      back_off?: string;
      /** From then to the first probe. From 0s to 3600s. Default: `"0s"`. */
      delay?: string;
      /** Failed probes after which the process is restarted. From 1 to 10000. Default: `3`. */
      failures?: number;
      /** The longest such wait. From 0s to 86400s. Default: `"300s"`. */
      longest?: string;
      /** From one probe to the next. From 1ms to 3600s. Default: `"10s"`. */
      period?: string;
      /** Time until it has its program, before it opens any connection. Default: `"2s"`. */
      takes?: string;
    } | null;
    /** How work slows down where much of it is done at once; not at all if left out. */
    strain?: {
      /** Share that each further request adds to the time of work. From 0 to 100. Default: `0.02`. */
      linear?: number;
      /** Share that each further request adds for each of the others. From 0 to 100. Default: `0.0`. */
      quadratic?: number;
    } | null;
    /** How work is slow while a process is new; not at all if left out. */
    warm_up?: {
      /** Factor by which work takes longer at first. From 1 to 1000. Default: `3.0`. */
      factor?: number;
      /** Time that it takes to warm up. From 1ms to 3600s. Default: `"10s"`. */
      lasts?: string;
    } | null;
    /** Zones of the processes, in turn, each written `region/zone`. */
    zones?: string[];
  } | {
    /** Requests that one process works on at once. From 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** Limits the connections to one process, and says what each costs; without limit, and free, if left out. */
    connections?: {
      /** The most connections at once, used or not (`max_connections`). Others are refused. From 1 to 1000000. Default: `100`. */
      most?: number;
      /** Time of work for each that is opened, in one of its slots. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** Time the disk takes to make writes durable. Default: `"1ms"`. */
    fsync?: string;
    kind: "store";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of one process a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Requests that may wait for a slot in one process; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a read. Default: `"1ms"`. */
    read?: string;
    /** How the data is replicated. */
    replication?: {
      /** Moment at which a write is confirmed: once the disk has it, or as soon as memory has it. Default: `"fsync"`. */
      durability?: "fsync" | "memory";
      /** Keys by which it knows a write that comes again; it carries out every attempt if left out. */
      idempotency?: {
        /** The first answer is kept with the key, and given again. Otherwise a later attempt ends with a conflict. Default: `true`. */
        answers?: boolean;
        /** Keys are on disk, in one record with their writes. Otherwise they are in memory, and a crash forgets them. Default: `true`. */
        durable?: boolean;
        /** Time for which a key is kept after its answer. From 1ms to 31536000s. Default: `"86400s"`. */
        lasts?: string;
        /** Treatment of an attempt that comes while another one with its key is being committed. Default: `"wait"`. */
        overlap?: "wait" | "refuse" | "ignore";
      } | null;
      mode: "single";
    } | {
      /** The most entries in one message. From 1 to 10000. Default: `64`. */
      batch?: number;
      /** A leader that does not hear from a majority steps down. Default: `false`. */
      check_quorum?: boolean;
      /** The longest time is longer by this; the spread makes split votes rare. From 0s to 60s. Default: `"150ms"`. */
      election_spread?: string;
      /** The shortest time without word from a leader before a follower stands for election. From 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string;
      /** Time between two heartbeats of a leader. From 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string;
      /** Entries that may be on their way to a follower without an answer; beyond that, new ones wait and then go together. From 1 to 10000. Default: `256`. */
      in_flight?: number;
      /** New members get the log first, and a vote when they have nearly all of it. Default: `true`. */
      learners?: boolean;
      /** Members among the processes, by number; all if none is named. The others are spare. A change in the middle of a run is carried out by the leader. */
      members?: ("1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9")[];
      mode: "raft";
      /** Ask a majority before raising the term, so that a replica behind a partition deposes nobody. Default: `false`. */
      pre_vote?: boolean;
      /** Replicas that answer reads, and what makes sure of the answer. Default: `"read-index"`. */
      reads?: "leader-local" | "read-index" | "any" | "causal";
      /** Number of processes that keep the data. From 1 to 9. Default: `3`. */
      replicas?: number;
      /** Entries after which a replica keeps its state in place of the log before it, or more if the state is larger than that; never if left out. From 10 to 1000000. */
      snapshot_after?: number | null;
      /** How the group goes from one list of members to the next. Default: `"joint"`. */
      transition?: "joint" | "one-by-one" | "direct";
    } | {
      /** Time between two comparisons of a replica with another one, from which it gets what it lacks (anti-entropy). Without it, they never compare. From 1ms to 3600s. */
      anti_entropy?: string | null;
      /** Processes beside them that keep no data and coordinate what callers ask; without any, the replicas do that themselves. Their zones follow on those of the replicas. From 0 to 9. Default: `0`. */
      coordinators?: number;
      /** Causal sessions, with all four guarantees: a write carries the versions of all keys that its user has written and read, and those that they depend on. Whoever reads it waits for them from then on. Default: `false`. */
      dependencies?: boolean;
      /** Time between two attempts of a spare to hand a replica the writes that it took in its place (hinted handoff). Without it, it keeps them. From 1ms to 3600s. Default: `"1s"`. */
      handoff?: string | null;
      /** Only replicas in the region of the coordinator count for W and R (`LOCAL_QUORUM`). Nobody waits for another region, and users of one miss for a while what was confirmed in another. Default: `false`. */
      local?: boolean;
      mode: "quorum";
      /** Time without a word from a replica that was asked something, after which a spare is asked in its place. From 10us to 60s. Default: `"100ms"`. */
      patience?: string;
      /** R: replicas that must answer a read; N at most. With W + R > N it meets every write that was confirmed before it. From 1 to 9. Default: `2`. */
      read?: number;
      /** A write first asks R replicas for their versions, to be newer whatever the clocks say: one round trip more. Default: `false`. */
      read_before_write?: boolean;
      /** After a read, replicas that were seen to be behind are sent the newest version. Default: `true`. */
      read_repair?: boolean;
      /** N: how many processes keep the data. From 1 to 9. Default: `3`. */
      replicas?: number;
      /** Users see their own writes and never less than before, even if W + R is not more than N: a read says what its user has seen of the key, and waits for a replica that has it. Default: `false`. */
      sessions?: boolean;
      /** Processes beside the replicas that take the writes of those that are away, and answer reads in their place (sloppy quorums). Without any, only the replicas count (strict quorums). Their zones follow on those of the replicas. From 0 to 9. Default: `0`. */
      spares?: number;
      /** Time that a coordinator waits for a quorum before it answers that there is none. From 100us to 60s. Default: `"1s"`. */
      timeout?: string;
      /** W: replicas that must have a write on disk before it is confirmed; N at most. From 1 to 9. Default: `2`. */
      write?: number;
      /** A read is answered only when W replicas have what it shows: one round trip more where they do not. Default: `false`. */
      write_back?: boolean;
    } | {
      /** Replicas that must have a write on disk before it is confirmed. They decide which writes a failover may lose. Default: `"async"`. */
      acknowledge?: "async" | "semi-sync" | "sync";
      /** Time that a replica may be behind and answer all the same, with bounded reads. It asks the leader with each heartbeat, so a bound below that leaves most reads to the leader. From 1ms to 3600s. Default: `"500ms"`. */
      bound?: string;
      /** Leaders hold a lease: one that the monitor has not answered for the timeout stops by itself. Without it, an old leader that only the monitor cannot reach takes writes beside the new one. Default: `false`. */
      fencing?: boolean;
      /** Time between two questions of the monitor to all replicas. From 1ms to 60s. Default: `"200ms"`. */
      heartbeat?: string;
      /** Time that an entry of the log waits before it is sent to the followers: entries that wait are lost with the leader. From 0s to 3600s. Default: `"0s"`. */
      lag?: string;
      mode: "leader-follower";
      /** Replicas that answer reads: only the leader, or any replica that may. One that may not refers to the leader. Default: `"leader"`. */
      reads?: "leader" | "any" | "own-writes" | "causal" | "bounded";
      /** Replicas, the leader included. From 1 to 9. Default: `3`. */
      replicas?: number;
      /** Time that the leader may be silent before the monitor appoints the replica with the longest log that it hears of. From 2ms to 3600s. Default: `"2s"`. */
      timeout?: string;
      /** Confirmed writes that a replica may lack and answer all the same, with bounded reads; any number if left out. Further writes wait until it has caught up, or has been silent for the bound. From 0 to 1000000. */
      versions?: number | null;
      /** Time that a replica waits for what a session has seen before it refers to the leader, with reads of own writes or causal ones. From 0s to 60s. Default: `"0s"`. */
      wait?: string;
    } | {
      /** A replica shows a write only after all that the writer's replica had shown before it. Default: `false`. */
      causal?: boolean;
      /** Resolution of conflicts: two writes of a key conflict if neither replica had the other write when it took its own. Default: `"last-write-wins"`. */
      conflicts?: "last-write-wins" | "siblings" | "union" | "merge" | "crdt";
      /** Type of the content of keys. Default: `"register"`. */
      data?: "register" | "counter" | "set";
      /** Causal sessions, with all four guarantees: a write carries the versions of all keys that its user has written and read, and those that they depend on. Whoever reads it waits for them from then on. Default: `false`. */
      dependencies?: boolean;
      /** Time after which a replica tells the others again which writes it has, and gets those that it lacks (anti-entropy). From 1ms to 3600s. Default: `"1s"`. */
      exchange?: string;
      /** Timestamps exceed all that their replica has seen, whatever its clock says. Without it, a write by a clock that is behind may lose to an older one. Default: `false`. */
      hybrid_clock?: boolean;
      /** Time that a write waits before it is sent to the other replicas. From 0s to 3600s. Default: `"0s"`. */
      lag?: string;
      mode: "multi-leader";
      /** Replicas, each of which takes writes. From 1 to 9. Default: `3`. */
      replicas?: number;
      /** Users see their own writes and never less than before, whichever replica they turn to: a read says what its user has seen of the key, and waits for it. Timestamps are hybrid then. Default: `false`. */
      sessions?: boolean;
      /** Time that a read waits for what its user has seen before the replica refuses it, with sessions. From 0s to 60s. Default: `"1s"`. */
      wait?: string;
    } | {
      /** The longest time that a proposer waits after another one was faster. It draws anew each time; without a wait, two that propose at once may stop each other for ever. From 0s to 60s. Default: `"100ms"`. */
      backoff?: string;
      /** The most requests that are decided together. From 1 to 10000. Default: `64`. */
      batch?: number;
      mode: "paxos";
      /** Processes beside them that have no vote and propose what callers ask; without any, the replicas do that themselves. Their zones follow on those of the replicas. From 0 to 9. Default: `0`. */
      proposers?: number;
      /** Number of acceptors: the processes that vote on values and keep the data. From 1 to 9. Default: `3`. */
      replicas?: number;
      /** Time that a proposer waits for a majority before it begins another ballot. From 1ms to 60s. Default: `"500ms"`. */
      timeout?: string;
    } | {
      /** The most entries in one message. From 1 to 10000. Default: `64`. */
      batch?: number;
      /** Replicas that must have a write on disk before it is confirmed, the leader included; more than half if left out. From 1 to 9. */
      commit_quorum?: number | null;
      /** Replicas that must promise to follow before one leads. With the commit quorum they are more than there are, so that both always meet; as few as that allows if left out. From 1 to 9. */
      election_quorum?: number | null;
      /** The longest time is longer by this; the spread makes duels rare. From 0s to 60s. Default: `"150ms"`. */
      election_spread?: string;
      /** The shortest time without word from a leader before a replica stands for election. From 1ms to 60s. Default: `"150ms"`. */
      election_timeout?: string;
      /** Time between two heartbeats of a leader. From 100us to 60s. Default: `"50ms"`. */
      heartbeat?: string;
      mode: "multi-paxos";
      /** Replicas that answer reads. Default: `"leader"`. */
      reads?: "leader" | "causal";
      /** Number of processes that keep the data. From 1 to 9. Default: `3`. */
      replicas?: number;
    };
    /** Time of work for a write, before it is made durable. Default: `"1ms"`. */
    write?: string;
    /** Zones of the processes, in turn, each written `region/zone`. */
    zones?: string[];
  } | {
    /** Number of shards in use, the first ones. If left out, as many as there are ranges, or all. From 1 to 50. */
    active?: number | null;
    /** Bytes a second for all keys that move, which are sent one after the other; without limit if left out. From 1KB to 1000GB. */
    bandwidth?: string | null;
    /** Borders of the ranges, if keys are divided by them: the first key of each shard in use but the first. Equal ranges if empty. */
    borders?: number[];
    /** The most keys of a shard on the ring, as a multiple of the mean (bounded loads); no bound if left out. From 1 to 100. */
    bound?: number | null;
    /** How keys are divided. Default: `"ring"`. */
    by?: "modulo" | "ring" | "range" | "region";
    /** Distance from the key of such a request to its second key; after the last key comes the first. Half of all keys if left out. From 1 to 99999. */
    distance?: number | null;
    /** Types of requests that are for no single key, such as a search: they ask every shard that has keys. */
    everywhere?: string[];
    /** Time the disk takes to note where a key is, or that a transaction is committed. Default: `"1ms"`. */
    fsync?: string;
    /** Size of the data of a key. With `bandwidth` it says how long a key is on its way, while requests for it wait. From 1B to 10GB. Default: `"1MB"`. */
    key_size?: string;
    /** Number of keys, from 0 on. A request for any other key is told that it does not exist. From 1 to 100000. Default: `1000`. */
    keys?: number;
    kind: "router";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Types of requests for a key and its neighbours, such as a list: one shard has them by ranges, else every shard is asked. */
    neighbours?: string[];
    /** Keys that begin to move a second, while there are any that must; fewer if `bandwidth` does not carry so many. From 0.1/s to 100000/s. Default: `"100/s"`. */
    pace?: string;
    /** Types of requests that read or write their key and a second one in a transaction: both or neither. The router locks them until their shards have answered, so its calls should have timeouts. Shards need compare-and-set, and no other caller. */
    pairs?: string[];
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Points of each shard on the ring (virtual nodes): the more, the more equal are the shares. From 1 to 1000. Default: `100`. */
    points?: number;
    /** Price a month. From $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** The stores, in order. */
    shards: string[];
    /** Zone of the router, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Values that it holds at most; the least recently used one makes room. From 1 to 1000000. Default: `10000`. */
    capacity?: number;
    /** One loads a missing value, and the others wait for it (single flight). Default: `false`. */
    coalesce?: boolean;
    /** Requests that it works on at once. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** Time that a write may wait in memory if it is written behind. From 100us to 3600s. Default: `"1s"`. */
    delay?: string;
    /** Eagerness to load a popular value anew before it expires (XFetch): 0 is never, 1 is usual. From 0 to 100. Default: `0.0`. */
    eagerness?: number;
    /** Share by which that time is shortened at most, at random for each value, so that not all expire at once. From 0% to 100%. Default: `"0%"`. */
    jitter?: string;
    kind: "cache";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Time that they wait before another one loads it. From 100us to 3600s. Default: `"1s"`. */
    lease?: string;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** The store behind it, which it reads and writes by itself. Without one it stands aside: callers load what it does not have and put it there, as the step `cached` does. */
    store?: string | null;
    /** Time to live: how old a value may get; without end if left out. From 100us to 86400s. Default: `"60s"`. */
    ttl?: string | null;
    /** Time of work for a request. Default: `"200us"`. */
    work?: string;
    /** How it writes to the store behind it. Default: `"through"`. */
    write?: "through" | "behind" | "around";
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Events that it takes at once. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** Time the disk takes to make events durable; those that come meanwhile share the next time. Default: `"1ms"`. */
    fsync?: string;
    /** It knows an event that is published again because its answer was lost, and takes it once (idempotent producers). For that it keeps all events that it ever had. Default: `false`. */
    idempotent?: boolean;
    /** Storage of events until they are done. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    kind: "broker";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of one process a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Events that may wait to be taken; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Several processes keep the log, one of which leads; a single process has it if left out. */
    replicated?: {
      /** Copies that an event must have before its publisher is told that it is kept. Default: `"all"`. */
      acknowledge?: "none" | "leader" | "all";
      /** Time between two questions of the controller, and between two messages of a leader that has nothing to send. From 1ms to 60s. Default: `"500ms"`. */
      heartbeat?: string;
      /** Time that a replica may be behind before it is out of sync, which is checked every half of it. From 10ms to 3600s. Default: `"30s"`. */
      lag?: string;
      /** Replicas that must be in sync for an event to be taken, if all of them are to have it. From 1 to 7. Default: `2`. */
      minimum?: number;
      /** Replicas, the leader included. A controller beside them decides who leads. From 2 to 7. Default: `3`. */
      replicas?: number;
      /** Time that the leader may be silent before another one leads. From 2ms to 3600s. Default: `"6s"`. */
      timeout?: string;
      /** Any replica may lead if none that is in sync is there. What it lacks is lost. Default: `false`. */
      unclean?: boolean;
      /** Zones of the processes, in turn, each written `region/zone`; that of the broker if there are none. */
      zones?: string[];
    } | null;
    /** The topics, by name. No other broker has one of the same name. */
    topics: Record<string, {
      /** Moment at which an event counts as done. Default: `"after"`. */
      acknowledge?: "before" | "after";
      /** Deliveries after which an event is put aside, among the dead letters; never if left out. From 1 to 10000. */
      deliveries?: number | null;
      /** Order of deliveries. Default: `"log"`. */
      delivery?: "log" | "queue";
      /** The processes of each subscriber share out the partitions of the log; any of them gets any event if left out. Each subscriber has `registers` with this broker, so that it knows who is up. */
      group?: {
        /** Partitions that stop while they are shared out anew. Default: `"all"`. */
        rebalance?: "all" | "moved";
        /** Moment at which events are sent. Default: `"at once"`. */
        sends?: "at once" | "when asked";
        /** Time after the last heartbeat of a process until its partitions go to others. From 1ms to 86400s. Default: `"10s"`. */
        session?: string;
      } | null;
      /** Events that are under way to a subscriber at most: partitions of a log, or messages in flight of a queue. From 1 to 10000. Default: `8`. */
      parallel?: number;
      /** Pause before an event that was not acknowledged is delivered again. From 100us to 3600s. Default: `"1s"`. */
      pause?: string;
      /** Time for which an event is kept. Who has not acknowledged it by then never gets it; without limit if left out. From 1ms to 31536000s. */
      retention?: string | null;
      /** Services that subscribe. Each gets every event, whatever becomes of the others. */
      to: string[];
    }>;
    /** Time of work to take an event. Default: `"100us"`. */
    work?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Requests that it works on at once. From 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** Time the disk takes to make transactions durable; those that come meanwhile share the next time. Default: `"1ms"`. */
    fsync?: string;
    kind: "table";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** An event for each row, in the same transaction; none if left out. */
    outbox?: {
      /** The relay follows the log of the database instead of looking at a table (change data capture); it looks if left out. */
      capture?: {
        /** Events between two such notes. After a crash, those since the last one are published again. From 1 to 1000000. Default: `100`. */
        checkpoint?: number;
      } | null;
      /** Pause before the relay looks for new events, or tries again. From 100us to 3600s. Default: `"100ms"`. */
      poll?: string;
      /** The topic. */
      publish: string;
      /** The broker that has the topic. */
      to: string;
    } | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a read. Default: `"1ms"`. */
    read?: string;
    /** Time of work for a write, before it is made durable. Default: `"1ms"`. */
    write?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Events that it works on at once. From 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** With `takes`: the topic of the events without which the rule `state` takes nothing; none if left out. */
    confirms?: string | null;
    /** Time the disk takes to make changes durable; those that come meanwhile share the next time. Default: `"1ms"`. */
    fsync?: string;
    kind: "ledger";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Events that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Share of the orders for which it has nothing to take. From 0% to 100%. Default: `"0%"`. */
    refuse?: string;
    /** With `takes`: the topics of the events for which it gives back what it took. */
    returns?: string[];
    /** How it treats events that come late, early or twice. Default: `"trust"`. */
    rule?: "trust" | "deduplicate" | "sequence" | "state" | "replay";
    /** States of an order, which begins in the first. */
    states?: string[];
    /** In place of states and transitions, for the usual order: the topic of the events for which it takes one. */
    takes?: string | null;
    /** Events with which it tells what it did; none if left out. */
    tells?: {
      /** Pause before the relay looks for new events, or tries again. From 100us to 3600s. Default: `"10ms"`. */
      poll?: string;
      /** Topic for what was refused; nothing is told if left out. */
      refused?: string | null;
      /** Topic for what was given back; nothing is told if left out. */
      returned?: string | null;
      /** Topic for what was taken; nothing is told if left out. */
      taken?: string | null;
      /** The broker that has the topics. */
      to: string;
    } | null;
    /** Effects of events on an order. */
    transitions?: {
      /** Its effect. Default: `"nothing"`. */
      does?: "nothing" | "take" | "return";
      /** The guard: the states in which it may happen. */
      from: string[];
      /** The state after it, also if there was nothing to take. */
      into: string;
      /** Topic of the event. */
      on: string;
    }[];
    /** Time of work for an event. Default: `"5ms"`. */
    work?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Requests that it works on at once. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "limiter";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** The limit, by rate or by window. */
    limit?: {
      /** Calls that may pass at once after a quiet time. From 1 to 1000000. Default: `10`. */
      burst?: number;
      by: "token-bucket";
      /** Calls a second. From 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
      /** Time that a call may wait for its turn; it is refused at once if that would take longer. From 0s to 3600s. Default: `"0s"`. */
      wait?: string;
    } | {
      by: "leaky-bucket";
      /** Calls that may wait; more are refused. From 0 to 1000000. Default: `100`. */
      queue?: number;
      /** Calls a second. From 0.001/s to 1000000/s. Default: `"100/s"`. */
      rate?: string;
    } | {
      by: "fixed-window";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-log";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "sliding-window";
      /** Calls in a window. From 1 to 10000000. Default: `100`. */
      limit?: number;
      /** Length of the window. From 1ms to 86400s. Default: `"1s"`. */
      window?: string;
    } | {
      by: "aimd";
      /** Calls at once at first. From 1 to 100000. Default: `20`. */
      initial?: number;
      /** The greatest limit. From 1 to 100000. Default: `200`. */
      max?: number;
      /** The least limit. From 1 to 100000. Default: `1`. */
      min?: number;
      /** A call that takes longer is as bad as one that fails. From 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "gradient";
      /** Calls at once at first. From 1 to 100000. Default: `20`. */
      initial?: number;
      /** The greatest limit. From 1 to 100000. Default: `200`. */
      max?: number;
      /** The least limit. From 1 to 100000. Default: `1`. */
      min?: number;
      /** A call that takes longer is as bad as one that fails. From 10us to 3600s. Default: `"5s"`. */
      slow?: string;
    } | {
      by: "throttle";
      /** Calls for each one that is accepted, before any is refused. From 1 to 100. Default: `2.0`. */
      multiplier?: number;
      /** Time for which calls and their answers count. From 100ms to 3600s. Default: `"120s"`. */
      window?: string;
    };
    /** Each key has the limit for itself, as where keys are customers. Default: `false`. */
    per_key?: boolean;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a request. Default: `"200us"`. */
    work?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Amount that each step takes or gives, in dollars. From 1 to 1000000. Default: `100`. */
    amount?: number;
    /** All steps of a saga are ordered at once, and compensated at once where one fails, instead of one after the other. Default: `false`. */
    at_once?: boolean;
    /** Attempts of an action before the saga turns back. From 1 to 100. Default: `5`. */
    attempts?: number;
    /** Attempts of a compensation before the saga is given up and left to a person; without limit if left out. From 1 to 1000. */
    compensations?: number | null;
    /** Requests that it works on at once; one holds its slot until its saga has ended. From 1 to 100000. Default: `256`. */
    concurrency?: number;
    /** Processes of a coordinator of two-phase commit, which agree on its log by Raft: if the one that leads is gone, the next knows what was decided. From 1 to 7. Default: `1`. */
    copies?: number;
    /** Time the disk takes to make the log of the sagas durable. Default: `"1ms"`. */
    fsync?: string;
    kind: "orchestrator";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Time from the beginning of a saga until it turns back, however far it is; without limit if left out. From 1ms to 86400s. */
    limit?: string | null;
    /** The longest such wait. From 1ms to 3600s. Default: `"30s"`. */
    longest?: string;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of the process a month. From $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** How all of them happen or none: compensated where one fails, or promised by all before any is done. Default: `"saga"`. */
    protocol?: "saga" | "two-phase" | "three-phase" | "cooperative";
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Participants among which the accounts are divided, by the remainder of their numbers, for two-phase commit. A step that names one of them goes to the one that has its account: the key of the request for the first step, any account for the others. */
    shards?: string[];
    /** Steps of a saga, in order: `{"debit": node}` takes the amount, `{"credit": node}` gives it, `{"action": node}` does something that moves no money. */
    steps: {
      debit: string;
    } | {
      credit: string;
    } | {
      action: string;
    }[];
    /** Wait for the answer to the first attempt; twice as long for each further one, and up to half more. From 1ms to 3600s. Default: `"1s"`. */
    timeout?: string;
    /** Time of work for a request, before its saga begins. Default: `"1ms"`. */
    work?: string;
    /** Zone the orchestrator is in, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Number of accounts. The key of a request, modulo this, is its account. From 1 to 100000. Default: `100`. */
    accounts?: number;
    /** Balance of each account at the start, in dollars. A debit without cover is refused. From 0 to 1000000000. Default: `1000000`. */
    balance?: number;
    /** Service that it calls after that work, with a write, before it promises: if the call fails, it votes no. An abort does not undo what the service did. Not for sagas. */
    call?: string | null;
    /** Time the disk takes to make what was done durable, unless it has a store. Default: `"1ms"`. */
    fsync?: string;
    kind: "participant";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of the process a month. From $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Share of the sagas whose action it refuses though the account would allow it. From 0% to 100%. Default: `"0%"`. */
    refuse?: string;
    /** Store that keeps its log in the place of its disk. Promises and commits wait for the store, and after a restart it knows only what the store returns. A call that fails is made again after the timeout of the coordinator; one without a timeout of its own waits for ever for a host that was down. Not for sagas. */
    store?: string | null;
    /** Time of work for an order, before what it does is made durable. Default: `"1ms"`. */
    work?: string;
    /** Zone the participant is in, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Conditions that each row should meet at the end of the run, where several transactions belong together. Rows whose last request has not ended are left out. */
    at_rest?: string[];
    /** Transactions that it works on at once; one that waits for a lock holds its place. From 1 to 100000. Default: `100`. */
    concurrency?: number;
    /** Limits the connections to one process, and says what each costs; without limit, and free, if left out. */
    connections?: {
      /** The most connections at once, used or not (`max_connections`). Others are refused. From 1 to 1000000. Default: `100`. */
      most?: number;
      /** Time of work for each that is opened, in one of its slots. Default: `"5ms"`. */
      work?: string;
    } | null;
    /** Aborts transactions that come under a lock that somebody else has got since, by their tokens (fencing). Default: `false`. */
    fencing?: boolean;
    /** Time the disk takes to make commits durable. Default: `"1ms"`. */
    fsync?: string;
    /** How far transactions are kept from noticing each other. Default: `"serializable"`. */
    isolation?: "read-committed" | "snapshot" | "serializable" | "serializable-snapshot";
    kind: "database";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Requests that may wait for a place; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Number of rows. The key of a request, modulo this, is its row. From 1 to 100000. Default: `1`. */
    rows?: number;
    /** Conditions that each row should meet after every commit, such as `a + b >= 0`. They are judged, not enforced. */
    rules?: string[];
    /** Time of work for a statement. Default: `"200us"`. */
    statement?: string;
    /** The transactions that callers may ask for, by name, each statement by statement. */
    transactions: Record<string, {
      read: string[];
    } | {
      require: string;
    } | {
      write: Record<string, string>;
    } | {
      /** Time that passes while the transaction is open, such as that of a caller who computes. */
      work: string;
    }[]>;
    /** The columns of a row, each with its whole number at the start. */
    values: Record<string, number>;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Requests that it works on at once; those that wait for a lock are not among them. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "locks";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Time after which a lock expires if its owner does not give it back, by the clock here. Others get it then, whether the owner has crashed or is only slow. From 1ms to 3600s. Default: `"5s"`. */
    lease?: string;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a request. Default: `"200us"`. */
    work?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Share of the events that its code adds twice to the balance: a bug. The events themselves are right. From 0% to 100%. Default: `"0%"`. */
    bug?: string;
    /** Requests that it works on at once. From 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** Time the disk takes to make events durable; those that come meanwhile share the next time. Default: `"1ms"`. */
    fsync?: string;
    kind: "event-store";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a read. Default: `"1ms"`. */
    read?: string;
    /** Time to replay one event after a restart. It serves no request until that is done. From 0s to 1s. Default: `"100us"`. */
    replay?: string;
    /** Time to write one entity to a snapshot, or to read it again after a restart. Events that come while a snapshot is written wait for the disk. From 0s to 1s. Default: `"20us"`. */
    save?: string;
    /** Events after which it writes a snapshot of the state of all entities; never if left out. From 1 to 1000000. */
    snapshots?: number | null;
    /** The snapshot from which it begins after a restart. Default: `"same-code"`. */
    trusts?: "same-code" | "any";
    /** Time of work for a write, before it is made durable. Default: `"1ms"`. */
    write?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  } | {
    /** Time of work for each event. One process takes one after the other, and they need no slot. Default: `"100us"`. */
    apply?: string;
    /** Events that it asks for at once. From 1 to 100000. Default: `100`. */
    batch?: number;
    /** Moment of the run from which it is rebuilt after a flush, or a crash that takes its state: at its first look from then on it saves its state and position to its disk, and later replays only the events after them. From the first event if left out. From 0s to 86400s. */
    checkpoint?: string | null;
    /** Requests that one process works on at once. From 1 to 100000. Default: `32`. */
    concurrency?: number;
    /** The event store. */
    follows: string;
    /** Storage of its state. Default: `"disk"`. */
    keeps?: "disk" | "memory";
    kind: "projection";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Pause before it asks for new events, once it has seen all. From 100us to 3600s. Default: `"100ms"`. */
    poll?: string;
    /** Price of one process a month. From $0 to $1000000. Default: `"$200"`. */
    price?: string;
    /** Requests that may wait for a slot in one process; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time of work for a read. Default: `"1ms"`. */
    read?: string;
    /** Number of processes. Each follows the events on its own. From 1 to 1000. Default: `1`. */
    replicas?: number;
    /** Time that it waits for them before it asks again. From 100us to 3600s. Default: `"1s"`. */
    timeout?: string;
    /** Zones of the processes, in turn, each written `region/zone`. */
    zones?: string[];
  } | {
    /** Requests that one process works on at once. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    /** How they notice that one of them has failed. */
    detector?: {
      by: "timeout";
      /** The longest silence that raises no suspicion. From 1ms to 3600s. Default: `"3s"`. */
      timeout?: string;
    } | {
      by: "phi";
      /** The least standard deviation that pauses are assumed to have. From 0s to 3600s. Default: `"100ms"`. */
      least_deviation?: string;
      /** How unlikely: one time in 10 for 1, in 1000 for 3, in 100 million for 8. From 0.1 to 100. Default: `8.0`. */
      phi?: number;
      /** Pauses that are remembered. From 2 to 10000. Default: `100`. */
      window?: number;
    } | {
      by: "probe";
      /** Questions in a row without an answer that raise suspicion. From 1 to 1000. Default: `3`. */
      failures?: number;
      /** Answers in a row that end it. From 1 to 1000. Default: `1`. */
      successes?: number;
      /** Time limit for an answer; no longer than the interval. From 1ms to 3600s. Default: `"500ms"`. */
      timeout?: string;
    } | {
      by: "swim";
      /** Number of others that are asked. From 0 to 100. Default: `3`. */
      helpers?: number;
      /** All others are asked in turn, in an order that is drawn anew each time; else each time any one. Default: `true`. */
      in_turn?: boolean;
      /** Time that an answer may take before others are asked to ask; less than the interval. From 1ms to 3600s. Default: `"300ms"`. */
      timeout?: string;
    };
    /** Time for which a process is only suspected before it counts as failed. If it shows meanwhile that it is up, there is no alarm. From 0s to 3600s. Default: `"0s"`. */
    grace?: string;
    /** Time between two heartbeats, or two questions. From 1ms to 3600s. Default: `"1s"`. */
    interval?: string;
    kind: "cluster";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price of one process a month. From $0 to $1000000. Default: `"$50"`. */
    price?: string;
    /** Requests that may wait for a slot in one process; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Number of processes. From 2 to 100. Default: `5`. */
    replicas?: number;
    /** All begin their intervals when they start; else each begins at a moment of its own. Default: `false`. */
    together?: boolean;
    /** Time of work for a request. Default: `"1ms"`. */
    work?: string;
    /** Zones of the processes, in turn, each written `region/zone`. */
    zones?: string[];
  } | {
    /** Requests that it works on at once. From 1 to 100000. Default: `64`. */
    concurrency?: number;
    kind: "registry";
    /** The name shown in the diagram; the name of the node if left out. */
    label?: string | null;
    /** Place of the node in the diagram; chosen automatically if left out. */
    place?: {
      /** Column, from the left. From 0 to 100. */
      x: number;
      /** Row, from the top. From 0 to 100. */
      y: number;
    } | null;
    /** Price a month. From $0 to $1000000. Default: `"$100"`. */
    price?: string;
    /** Requests that may wait for a slot; without limit if left out. From 0 to 10000000. */
    queue?: number | null;
    /** Order of the queue, and whom it drops. */
    queueing?: {
      /** Sends away requests that have waited too long while the queue stands; none if left out. */
      codel?: {
        /** Time that waits may stay above it. From 100us to 600s. Default: `"100ms"`. */
        interval?: string;
        /** Acceptable wait. From 10us to 60s. Default: `"5ms"`. */
        target?: string;
      } | null;
      /** Order in which requests get a slot. Default: `"fifo"`. */
      order?: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares";
    };
    /** Time for which a process is listed after its last heartbeat. From 1ms to 86400s. Default: `"10s"`. */
    ttl?: string;
    /** Time of work for a request. Default: `"200us"`. */
    work?: string;
    /** Zone of its host, written `region/zone`. Default: `"home/a"`. */
    zone?: string;
  }>;
  /** Objectives that should hold. */
  objectives?: {
    /** A sentence such as `availability >= 99.9%`, `p99 <= 250ms`, or the name of a verdict. */
    want: string;
  }[];
  /** Types of requests that clients may send and services may tell apart, by name. */
  requests?: Record<string, {
    /** Operation of such a request. Default: `"read"`. */
    does?: "read" | "write";
    /** Number of keys. From 1 to 1000000. Default: `1000`. */
    keys?: number;
    /** Priority in a queue that is ordered by it: greater ones go first. From 0 to 9. Default: `0`. */
    priority?: number;
    /** Weight among the types of requests that a client sends. From 0 to 1000000. Default: `1.0`. */
    share?: number;
    /** Skew of the keys, the exponent of Zipf's law: 0 is uniform, 1 is typical of the web. From 0 to 5. Default: `0.0`. */
    skew?: number;
    /** Cost of a stale answer to such a read, such as the refund to somebody who was charged the old price. From $0 to $1000000. Default: `"$0"`. */
    stale_cost?: string;
  }>;
  /** Story that the page tells about it. */
  story?: {
    /** The lesson, in one or two sentences. Default: `""`. */
    claim?: string;
    /** Moments worth seeing. */
    cues?: {
      /** Its moment. From 0s to 86400s. */
      at: string;
      /** Event of that moment. */
      says: string;
    }[];
    /** Things that are not modelled. */
    not_modelled?: string[];
    /** Its source. Default: `""`. */
    source?: string;
    /** A table of its source, beside what is measured. */
    table?: {
      /** Properties that are compared. */
      columns: {
        /** The metric that measures it. */
        metric: string;
        /** Its title, in the words of the source. */
        name: string;
      }[];
      /** The choices. */
      rows: {
        /** Measured values on the default seed, by column. */
        measured: string[];
        /** Its name in the source. */
        name: string;
        /** Words of the source, by column. */
        says: string[];
        /** Values of controls or paths that differ from the lab's. */
        set?: Record<string, unknown>;
      }[];
    } | null;
    /** Things to try, in their order. */
    tries?: (string | {
      /** Moment that the cursor goes to; evidence that is opened has one of its own. From 0s to 86400s. */
      at?: string | null;
      /** The step to try and the effect to look at, in words. */
      says: string;
      /** Values of controls or paths that differ from the lab's. */
      set?: Record<string, unknown>;
      /** Parts of the page that are opened or pointed at. Each metric changes by what is set; each verdict changes or has evidence. */
      shows?: {
        metric: string;
      } | {
        verdict: string;
      } | {
        tab: "charts" | "latencies" | "operations" | "space-time" | "log";
      } | {
        select: string;
      }[];
    })[];
    /** Things to watch. Default: `""`. */
    watch?: string;
  };
  /** Title. Default: `"Untitled"`. */
  title?: string;
  /** Version of the format. From 1 to 1. */
  v: number;
  /** Requests that come in this first part are not measured. From 0s to 86400s. Default: `"0s"`. */
  warm_up?: string;
  /** Load of each client, by its name. */
  workload: Record<string, {
    /** How requests are spaced. Default: `"poisson"`. */
    arrivals?: "constant" | "poisson";
    loop: "open";
    /** Operations and keys. */
    mix?: {
      /** The first of the keys that the client asks for, also by types of requests: clients may have ranges of their own. From 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of keys. From 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Share of requests that are reads; the rest are writes. From 0% to 100%. Default: `"80%"`. */
      reads?: string;
      /** Names of the types of requests that the client sends, by their shares; if empty, plain reads and writes. */
      requests?: string[];
      /** Skew of the keys, the exponent of Zipf's law: 0 is uniform, 1 is typical of the web. From 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** A rate that changes steadily to another. */
    ramp?: {
      /** Start of the ramp. From 0s to 86400s. Default: `"0s"`. */
      at?: string;
      /** Duration of the ramp. From 1ms to 86400s. Default: `"10s"`. */
      over?: string;
      /** Rate at the end of the ramp, kept from then on. From 0.001/s to 1000000/s. Default: `"300/s"`. */
      to?: string;
    } | null;
    /** Requests a second. From 0.001/s to 1000000/s. Default: `"100/s"`. */
    rate?: string;
    /** A burst at another rate. */
    spike?: {
      /** Start of the spike. From 0s to 86400s. Default: `"10s"`. */
      at?: string;
      /** Duration of the spike. From 1ms to 86400s. Default: `"5s"`. */
      lasts?: string;
      /** Rate during the spike. From 0.001/s to 1000000/s. Default: `"500/s"`. */
      rate?: string;
    } | null;
    /** Node that the requests go to. */
    to: string;
    /** Number of users whom the requests come from, each from one of them by chance. Without it each comes from somebody new, who has seen and written nothing before. From 1 to 100000. */
    users?: number | null;
  } | {
    /** Operations of each user, in this order and again from the start; if empty, reads and writes by chance as the mix says. */
    journey?: ("read" | "write")[];
    loop: "closed";
    /** Operations and keys. */
    mix?: {
      /** The first of the keys that the client asks for, also by types of requests: clients may have ranges of their own. From 0 to 1000000. Default: `0`. */
      first?: number;
      /** Number of keys. From 1 to 1000000. Default: `1000`. */
      keys?: number;
      /** Share of requests that are reads; the rest are writes. From 0% to 100%. Default: `"80%"`. */
      reads?: string;
      /** Names of the types of requests that the client sends, by their shares; if empty, plain reads and writes. */
      requests?: string[];
      /** Skew of the keys, the exponent of Zipf's law: 0 is uniform, 1 is typical of the web. From 0 to 5. Default: `0.0`. */
      skew?: number;
    };
    /** Number of requests that each user sends; without end if left out. From 1 to 1000000000. */
    requests?: number | null;
    /** Time a user thinks between an answer and the next request. Default: `"100ms"`. */
    think?: string;
    /** Node that the requests go to. */
    to: string;
    /** True if each read names the last write of its user that was confirmed. A projection answers once it shows that one; others take no notice. Default: `false`. */
    tokens?: boolean;
    /** Number of users. From 1 to 100000. Default: `10`. */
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
  /** The steps that follow where one of those fails. Without any the handler goes on as if nothing had failed. */
  else?: Step[];
  /** The steps that are tried. */
  try: Step[];
} | {
  /** The cache. */
  cached: string;
  /** The steps that find the value, or write it. What a read finds is put into the cache. */
  load: Step[];
  /** Fate of the cached value after a write. Default: `"invalidate"`. */
  on_write?: "invalidate" | "event" | "update" | "nothing";
} | {
  /** Calls at once. From 1 to 1000. Default: `10`. */
  calls?: number;
  /** The node. */
  fan_out: string;
  /** Answers that are enough to go on; all if left out, or if more than there are calls. What is missing then makes the answer a partial one, which counts as a fallback. From 0 to 1000. */
  need?: number | null;
  /** Time to wait for all answers before fewer are enough; none if left out. From 10us to 3600s. */
  within?: string | null;
} | {
  /** The steps. After them the lock is given back, whether they succeed or not. A crash gives nothing back, nor does a deadline that ends the handler. */
  do: Step[];
  /** The lock service. */
  locked: string;
} | {
  /** The database. */
  at: string;
  /** Name of the transaction, as the database declares it. */
  transaction: string;
} | {
  /** The handler goes on when the broker has the event, and fails if the broker does not say so. Default: `true`. */
  confirmed?: boolean;
  /** The topic. */
  publish: string;
  /** The broker that has the topic. */
  to: string;
  /** The event goes with the acknowledgement of the one that is handled: the broker takes both or neither, and nobody sees it before (a transaction from read to write). Only for an answer to what the same broker has delivered. Default: `false`. */
  transactional?: boolean;
};
