//! Observations of stores with a leader and a log: leader changes, leaderless time and replica logs.
//!
//! A replica's log is rebuilt from the records that it persists, which are never sampled. The checkers therefore see what a crash lost
//! without inspecting the state machine.

mod guarantees;
pub mod invariants;
mod leaders;
mod log_lines;
pub mod logs;
mod losses;
mod replica_log;
pub mod vacancies;

pub(super) use guarantees::{check_property, first_violations};
pub(super) use invariants::InvariantChecker;
pub(crate) use losses::{final_log, inconclusive_during_failover, stranded_writes};
pub use replica_log::{ReplicaLog, ReplicaLogs};

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, LossDefinition, MetricDefinition, Observer, TimelineDefinition, no_note,
};
use netsplit_engine::plan::Plan;

use leaders::{LeaderlessPeriods, max_leaderless_secs};

/// The observer of stores with a leader.
pub(super) const LEADERSHIP: Observer = Observer {
    metrics: &METRICS,
    verdicts: &guarantees::VERDICTS,
    timelines: &[TimelineDefinition { applies: has_leader, find: leaders::role_timelines }],
    losses: &[LossDefinition { applies: has_leader, find: losses::find_losses }],
    tables: &[logs::build_table],
    tells: &[log_lines::log_line],
    marks: &[log_lines::leader_badge],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "leaderless",
        name: "Time without a leader",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Total time in the measurement window during which a store had no working leader. A leader counts as working only while it is running and, under consensus, can reach a quorum. An isolated leader of a leader-follower store counts as working until it is replaced. If there are several stores, the longest time without a leader is reported.",
        applies: has_leader,
        measure: |facts| max_leaderless_secs(facts, LeaderlessPeriods::total_duration),
        note: no_note,
    },
    MetricDefinition {
        id: "first_leader",
        name: "Time to first leader",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Time from the end of `warm_up`, or without it from the start of the run, until a store first has a leader. If the store never elects a leader, the whole length of the measurement window is reported. If there are several stores, the longest wait for a first leader is reported.",
        applies: has_leader,
        measure: |facts| max_leaderless_secs(facts, LeaderlessPeriods::time_to_first_leader),
        note: no_note,
    },
    MetricDefinition {
        id: "terms",
        name: "Terms",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Number of leader terms (ballots in Multi-Paxos) started during the run. A new term starts with each election attempt or leader appointment.",
        applies: has_leader,
        measure: leaders::count_terms,
        note: no_note,
    },
];

/// True if any store has a leader.
fn has_leader(plan: &Plan) -> bool {
    plan.led_stores().next().is_some()
}
