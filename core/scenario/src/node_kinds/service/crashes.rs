//! Replicas that crash because of their requests: out-of-memory kills and poison messages.

use netsplit_base::params::declare;
use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, no_note,
};
use netsplit_engine::plan::{NodeSettings, Plan};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{CrashCause, Observed};

declare! {
    /// An out-of-memory (OOM) kill: a replica crashes when it holds too many requests, and restarts with the backoff of `startup`.
    pub struct OutOfMemory {
        /// Maximum number of running and queued requests that a replica can hold before it runs out of memory.
        requests: u32 = 1000, in 1.0..=10_000_000.0;
    }
}

/// Crashes caused by requests.
pub(in crate::node_kinds) const CRASHES: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "oom_kills",
            name: "Out-of-memory kills",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of times that a replica crashed because it held more requests than `out_of_memory` allows, over the whole run.",
            applies: |plan| all_node_settings(plan).any(|node| node.max_requests.is_some()),
            measure: |facts| count_crashes(facts, CrashCause::OutOfMemory),
            note: no_note,
        },
        MetricDefinition {
            id: "poison_crashes",
            name: "Crashes on poison messages",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of times that a poison message (a `poison` step) crashed a replica, over the whole run.",
            applies: |plan| all_node_settings(plan).any(|node| node.handlers.has_poison()),
            measure: |facts| count_crashes(facts, CrashCause::Poison),
            note: no_note,
        },
    ],
    tells: &[log_line],
    ..Observer::NONE
};

fn all_node_settings(plan: &Plan) -> impl Iterator<Item = &NodeSettings> {
    plan.settings.iter().flat_map(|settings| &settings.nodes)
}

/// Counts the crashes with this cause. Returns `None` for a sampled run, which keeps no observations.
fn count_crashes(facts: &EvaluationContext<'_>, cause: CrashCause) -> Option<f64> {
    let observations = facts.recording.observations.iter();
    let crashes = observations.filter(|observation| observation.what == Observed::Killed(cause));
    (facts.recording.sampled == 0).then(|| crashes.count() as f64)
}

fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    match observation.what {
        Observed::Killed(cause) => Some((cause.word().to_owned(), true)),
        _ => None,
    }
}
