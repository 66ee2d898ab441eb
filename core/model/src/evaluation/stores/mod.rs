//! Consistency verdicts and staleness metrics for stores.

mod answers;
mod bounded;
mod causal;
mod dependencies;
mod freshness;
mod linearizable;
mod load;
mod ribbon;
mod sequential;
mod sessions;
mod settled;
mod staleness;

#[doc(hidden)]
pub use linearizable::{completion, deciding_history};

use netsplit_base::summary::{Better, Line};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::driver::ReadPromise;
use netsplit_engine::observer::{
    ChartDefinition, Course, CurveDefinition, Facts, MetricDefinition, Observer, Shown,
    VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;

use answers::Answers;
use freshness::Ages;
use staleness::Reads;

/// Observer of every store, however it replicates.
pub(super) const STORES: Observer = Observer {
    metrics: &METRICS,
    verdicts: &VERDICTS,
    charts: &[ChartDefinition {
        id: "staleness",
        title: "Stale reads",
        unit: Unit::Share,
        applies: has_stores,
        lines: stale,
    }],
    curves: &CURVES,
    timelines: &[ribbon::RIBBON],
    ..Observer::NONE
};

/// Promises of stores that keep sessions. Every guarantee of a session is judged there, to show which of them it gives.
const SESSIONS: [ReadPromise; 3] = [
    ReadPromise::Session,
    ReadPromise::Dependencies,
    ReadPromise::Causal,
];

const VERDICTS: [VerdictDefinition; 8] = [
    VerdictDefinition {
        id: "linearizable",
        name: "Linearizable",
        applies: has_stores,
        check: |facts| facts.get::<linearizable::Judged>().0.clone(),
    },
    VerdictDefinition {
        id: "sequential",
        name: "Sequentially consistent",
        applies: |plan| has_promise(plan, "sequential", &SESSIONS),
        check: |facts| answers::if_reads_have_values(facts, sequential::check),
    },
    sessions::READ_YOUR_WRITES,
    sessions::MONOTONIC_READS,
    VerdictDefinition {
        id: "monotonic-writes",
        name: "Writes are seen in order",
        applies: |plan| has_promise(plan, "monotonic-writes", &SESSIONS),
        check: |facts| answers::if_reads_have_values(facts, dependencies::monotonic_writes),
    },
    VerdictDefinition {
        id: "writes-follow-reads",
        name: "Writes follow reads",
        applies: |plan| has_promise(plan, "writes-follow-reads", &SESSIONS),
        check: |facts| answers::if_reads_have_values(facts, dependencies::writes_follow_reads),
    },
    causal::CAUSAL_READS,
    bounded::BOUNDED_STALENESS,
];

const METRICS: [MetricDefinition; 7] = [
    MetricDefinition {
        id: "stale_reads",
        name: "Stale reads",
        unit: Unit::Share,
        better: Better::Lower,
        shown: Shown::First,
        line: Some(("staleness", "stale")),
        text: "Share of the successful reads of stores, begun in the measured window, that returned a value (or none) although a write that began after that value was confirmed had itself been confirmed before the read began. Writes that overlap count as of equal age.",
        applies: has_stores,
        measure: stale_reads,
        note: no_note,
    },
    MetricDefinition {
        id: "outdated",
        name: "Out of date by up to",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The longest time for which what a successful read of a store returned, begun in the measured window, had been out of date when the read began: counted from the confirmation of the first write that began after the value that it returned was confirmed.",
        applies: has_stores,
        measure: |facts| {
            let reads = facts.get::<Reads>();
            staleness::longest(reads.measured(facts)).map(Span::as_secs)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "stale_answers",
        name: "Stale answers",
        unit: Unit::Share,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Share of the successful reads of clients, begun in the measured window, that returned a value (or none) although a write that began after that value was confirmed had itself been confirmed to its client before the read began: what caches and backends together make of it. A cached answer of a database or a service is as old as the read that loaded it. Writes that share no backend and no cache with the read do not count.",
        applies: |plan| has_caches(plan) || plan.wants("stale_answers"),
        measure: |facts| facts.get::<Answers>().stale(facts),
        note: no_note,
    },
    MetricDefinition {
        id: "stale_cost",
        name: "Stale answers cost",
        unit: Unit::Dollars,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Sum over all stale answers to clients, begun in the measured window, of what one costs (`stale_cost` of the type of the request). An answer is stale if it has a value (or none) although a write that began after that value was confirmed had itself been confirmed to its client before the request was sent.",
        applies: |plan| plan.stale_costs.iter().any(|cost| *cost > 0.0),
        measure: |facts| Some(facts.get::<Answers>().cost(facts)),
        note: no_note,
    },
    MetricDefinition {
        id: "settled",
        name: "In all stores after",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "99 in 100 writes of clients, sent in the measured window and confirmed, were done at most this long after that: every call that writes them to a store had ended, in each of the stores that writes of their type reach. What is not done when the run ends counts with the time until then.",
        applies: |plan| plan.wants("settled"),
        measure: settled::p99,
        note: no_note,
    },
    MetricDefinition {
        id: "visible_after",
        name: "Visible after",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "How old the newest write that reads of stores had to see must be, counted from its confirmation, for all but one in a thousand of them, begun in the measured window, to see it: that one and all older ones together.",
        applies: has_stores,
        measure: |facts| facts.get::<Ages>().visible_after().map(Span::as_secs),
        note: no_note,
    },
    MetricDefinition {
        id: "store_peak",
        name: "Store calls at once",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The most calls to one store, begun in the measured window, that were under way at once.",
        applies: has_stores,
        measure: load::peak,
        note: no_note,
    },
];

const CURVES: [CurveDefinition; 2] = [
    CurveDefinition {
        id: "freshness",
        title: "Fresh reads, by age of the last write",
        text: "Share of reads that returned the newest write that they had to see, by the time from its confirmation to the beginning of the read.",
        x: Unit::Seconds,
        unit: Unit::Share,
        applies: has_stores,
        points: |facts| facts.get::<Ages>().points(),
    },
    CurveDefinition {
        id: "versions",
        title: "Reads within the newest versions",
        text: "Share of reads that returned one of so many newest versions, counted back from the newest write that they had to see.",
        x: Unit::Count,
        unit: Unit::Share,
        applies: has_stores,
        points: |facts| freshness::by_versions(facts.get::<Reads>().measured(facts)),
    },
];

/// Promises of stores to those who read them, each with the index of the store's node.
fn promises(plan: &Plan) -> impl Iterator<Item = (usize, ReadPromise)> {
    let nodes = plan.settings[0].nodes.iter().enumerate();
    nodes.filter_map(|(node, settings)| Some((node, settings.machine.as_ref()?.read_promise())))
}

/// True if a scenario wants a verdict, or a store makes one of the promises that it judges.
fn has_promise(plan: &Plan, verdict: &str, kept: &[ReadPromise]) -> bool {
    plan.wants(verdict) || promises(plan).any(|(_, promise)| kept.contains(&promise))
}

/// True if stores are to be linearizable, or something else is judged of them.
fn has_guarantees(plan: &Plan) -> bool {
    let mut others = VERDICTS.iter().skip(1);
    plan.wants("linearizable") || others.any(|verdict| (verdict.applies)(plan))
}

/// True if anything of a scenario is a store.
fn has_stores(plan: &Plan) -> bool {
    plan.shape.traits.iter().any(|traits| traits.is_store)
}

/// True if clients may be answered by a cache.
fn has_caches(plan: &Plan) -> bool {
    plan.shape.traits.iter().any(|traits| traits.is_cache)
}

fn stale_reads(facts: &Facts<'_>) -> Option<f64> {
    staleness::share(facts.get::<Reads>().measured(facts))
}

/// Of the reads that ended in the window before each moment.
fn stale(facts: &Facts<'_>) -> Vec<Line> {
    let (course, reads) = (Course::of(facts.recording), facts.get::<Reads>());
    let ends = |stale_only: bool| {
        let wanted = reads
            .0
            .iter()
            .filter(move |read| !stale_only || read.is_stale());
        course.count(wanted.map(|read| read.completed))
    };
    let values = course.shares(&ends(true), &ends(false));
    vec![Line::new("stale", values)]
}
