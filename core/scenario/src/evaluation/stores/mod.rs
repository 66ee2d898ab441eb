//! Consistency verdicts and staleness metrics for stores.

pub(super) mod answers;
mod bounded;
mod client_view;
pub mod freshness;
pub(crate) mod history;
mod key_spaces;
pub(crate) mod linearizable;
pub mod load;
pub(super) mod races;
pub(super) mod scope;
mod sessions;
mod settled;
pub mod stale_causes;
pub mod staleness;
mod timeline;

pub use history::{completion, for_checker, users_of, value};
pub use linearizable::{StoresVerdict, deciding_history};
pub use sessions::session_history;

use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::driver::ConsistencyLevel;
use netsplit_engine::observer::{
    ChartDefinition, CurveDefinition, DisplayPriority, EvaluationContext, MetricDefinition,
    Observer, TimeAxis, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;

use crate::stores::multi_leader;

use answers::ClientReads;
use freshness::Ages;
use staleness::StoreReads;

/// Observer of every store, however it replicates.
pub(super) const STORES: Observer = Observer {
    metrics: &METRICS,
    verdicts: &VERDICTS,
    charts: &[ChartDefinition {
        id: "staleness",
        title: "Stale reads",
        unit: Unit::Share,
        applies: has_stores,
        lines: stale_ratio_lines,
    }],
    curves: &CURVES,
    timelines: &[timeline::GUARANTEE_TIMELINE],
    ..Observer::NONE
};

const VERDICTS: [VerdictDefinition; 8] = [
    VerdictDefinition {
        id: "linearizable",
        name: "Linearizability",
        applies: has_stores,
        check: |facts| {
            let of_stores = facts.get::<linearizable::StoresVerdict>().0.clone();
            scope::with_stale_responses(facts, ("linearizable", None), of_stores)
        },
    },
    sessions::SEQUENTIAL,
    sessions::READ_YOUR_WRITES,
    sessions::MONOTONIC_READS,
    sessions::MONOTONIC_WRITES,
    sessions::WRITES_FOLLOW_READS,
    sessions::CAUSAL_READS,
    bounded::BOUNDED_STALENESS,
];

const METRICS: [MetricDefinition; 8] = [
    MetricDefinition {
        id: "stale_reads",
        name: "Stale reads",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("staleness", "stale")),
        text: "Percentage of successful store reads in the measurement window that returned stale data. No staleness metric judges a store of counters or sets; use `everywhere` for those. A read is stale if it misses a newer write that was acknowledged before the read began. Of two writes, the second counts as newer only if it began after the store acknowledged the first. Missing a concurrent write does not make a read stale. In your own design, an SLO on this metric counts the responses to clients, so a cache's stale response is a stale read.",
        applies: has_stores,
        measure: stale_read_ratio,
        note: no_note,
    },
    MetricDefinition {
        id: "outdated",
        name: "Maximum staleness",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Maximum staleness: the longest time that a value had been out of date when a store or a cache returned it, in the measurement window. A read's staleness is the time from the acknowledgement of the first write that it missed to the start of the read. A store that is fed by events counts only if an SLO names `outdated` or `stale_answers`.",
        applies: |plan| has_stores(plan) || has_caches(plan),
        measure: max_staleness,
        note: no_note,
    },
    MetricDefinition {
        id: "stale_answers",
        name: "Stale responses",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Percentage of successful client reads in the measurement window that returned stale data. A read is stale if it misses a newer write that was acknowledged before the read began. Staleness is measured end to end, so an outdated value from a cache also counts as a stale read. A response is compared with the writes to the stores from which it, or its cache entry, was read.",
        applies: |plan| has_caches(plan) || plan.wants("stale_answers"),
        measure: |facts| facts.get::<ClientReads>().stale_ratio(facts),
        note: no_note,
    },
    MetricDefinition {
        id: "stale_cost",
        name: "Cost of stale responses",
        unit: Unit::Dollars,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Total cost of stale client responses in the measurement window, using the `stale_cost` of each request type. A response is stale if it misses a newer write that was acknowledged before the request was sent.",
        applies: |plan| plan.stale_costs.iter().any(|cost| *cost > 0.0),
        measure: |facts| Some(facts.get::<ClientReads>().stale_read_cost(facts)),
        note: no_note,
    },
    MetricDefinition {
        id: "settled",
        name: "Write propagation time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The 99th percentile of write propagation time: from the acknowledgement of a client's write until every affected store has applied the write. Only writes in the measurement window count towards propagation time; a write that is still propagating is timed up to the end of the run. Replication within a store is excluded.",
        applies: |plan| plan.wants("settled"),
        measure: settled::p99_propagation_time,
        note: no_note,
    },
    MetricDefinition {
        id: "visible_after",
        name: "Time to visibility",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Time from the acknowledgement of a write until 99.9 % of store reads return that write or a newer value (t-visibility), in the measurement window.",
        applies: has_stores,
        measure: freshness::time_to_visibility,
        note: freshness::resolution_note,
    },
    MetricDefinition {
        id: "updates_lost",
        name: "Lost updates",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of lost updates over the whole run: counter increments and set additions that a merge of replicas has dropped, and writes that overwrote a value which had changed since their request read it.",
        applies: |plan| {
            multi_leader::has_counters_or_sets(plan)
                || plan.wants("updates_lost") && has_stores(plan)
        },
        measure: |facts| {
            let overwritten = facts.get::<races::Races>().blind_writes.len();
            Some((multi_leader::merged_away_count(facts) + overwritten) as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "store_peak",
        name: "Peak store concurrency",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The largest number of concurrent calls to any one store in the measurement window. It includes calls that wait at their caller, for a connection or a retry, and the branches of a two-phase commit.",
        applies: has_stores,
        measure: load::peak_concurrent_calls,
        note: load::connection_pool_note,
    },
];

const CURVES: [CurveDefinition; 2] = [
    CurveDefinition {
        id: "freshness",
        title: "Fresh reads by time since the last write",
        text: "Percentage of reads that returned the latest acknowledged write, plotted against the time between that acknowledgement and the start of the read.",
        x: Unit::Seconds,
        unit: Unit::Share,
        applies: has_stores,
        points: |facts| facts.get::<Ages>().points(),
    },
    CurveDefinition {
        id: "versions",
        title: "Reads that return one of the last k versions (k-staleness)",
        text: "Percentage of reads that returned one of the last k acknowledged versions of their key (k-staleness).",
        x: Unit::Count,
        unit: Unit::Share,
        applies: has_stores,
        points: |facts| freshness::by_versions(facts.get::<StoreReads>().measured(facts)),
    },
];

/// The read consistency level of each store, with its node index.
fn read_guarantees(plan: &Plan) -> impl Iterator<Item = (usize, ConsistencyLevel)> {
    let nodes = plan.settings[0].nodes.iter().enumerate();
    nodes.filter_map(|(node, settings)| Some((node, settings.machine.as_ref()?.read_promise())))
}

/// True if an objective requires linearizability, or another store verdict applies.
fn has_guarantees(plan: &Plan) -> bool {
    let mut other_verdicts = VERDICTS.iter().skip(1);
    plan.wants("linearizable") || other_verdicts.any(|verdict| (verdict.applies)(plan))
}

/// True if the scenario has a store.
fn has_stores(plan: &Plan) -> bool {
    plan.shape.traits.iter().any(|traits| traits.is_store)
}

/// True if clients may be answered by a cache.
fn has_caches(plan: &Plan) -> bool {
    plan.shape.traits.iter().any(|traits| traits.is_cache)
}

fn max_staleness(facts: &EvaluationContext<'_>) -> Option<f64> {
    let at_stores = staleness::longest(facts.get::<StoreReads>().measured(facts));
    // A store that is fed by events is out of date only as the clients see it.
    let plan = facts.plan;
    let is_event_fed =
        !plan.shape.topics.is_empty() && (plan.wants("outdated") || plan.wants("stale_answers"));
    let at_clients =
        (has_caches(plan) || is_event_fed).then(|| facts.get::<ClientReads>().max_staleness(facts));
    at_stores.max(at_clients.flatten()).map(Span::as_secs)
}

fn stale_read_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    match scope::stale_client_reads(facts) {
        Some(responses) => responses.stale_ratio(facts),
        None => staleness::stale_ratio(facts.get::<StoreReads>().measured(facts)),
    }
}

/// The chart of the stale read ratio, by completion time.
fn stale_ratio_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    if let Some(responses) = scope::stale_client_reads(facts) {
        let requests = facts.recording.operations.iter();
        let served = requests.filter(|request| request.is_success() && !request.kind.mutates());
        let served = time_axis.count(served.map(|request| request.completed));
        let stale = time_axis.count(responses.0.iter().map(|(read, _)| read.completed));
        return vec![Line::new("stale", time_axis.shares(&stale, &served))];
    }
    let reads = facts.get::<StoreReads>();
    let completions = |stale_only: bool| {
        let wanted = reads.0.iter().filter(move |read| !stale_only || read.is_stale());
        time_axis.count(wanted.map(|read| read.completed))
    };
    let values = time_axis.shares(&completions(true), &completions(false));
    vec![Line::new("stale", values)]
}
