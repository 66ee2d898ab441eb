//! Saga metrics and verdicts: outcomes, guarantees and progress.

mod balance;
mod charts;
mod commits;
mod effects;
mod fold;
pub mod guarantees;
mod handler_counts;
mod handler_pairs;
mod log_lines;
mod nested;
mod reachability;
mod read_only;
mod required_writes;
mod stalls;
mod table;
pub(crate) mod torn;
mod transactions;
mod untracked;
mod words;

pub use fold::{Saga, SagaStep, sagas};
pub(in crate::node_kinds) use reachability::separated;

use netsplit_base::collections::SortedSet;
use netsplit_base::summary::Polarity;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer, checked_ratio,
    no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::{Observed, SagaChange};
use netsplit_machines::transactions::saga::SagaOutcome;

use crate::cause::{Mechanism, Part, divide_by_total};
use crate::censoring::censoring_time;

/// The observer (metric, check and chart definitions) for sagas.
pub(crate) const SAGAS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &guarantees::VERDICTS,
    charts: &charts::CHARTS,
    tables: &[table::node_table],
    tells: &[log_lines::log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "sagas_compensated",
        name: "Compensated sagas",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Compensation rate: the percentage of finished sagas that were compensated (rolled back), counting only sagas started in the measurement window.",
        applies: Plan::has_sagas,
        measure: compensation_rate,
        note: no_note,
    },
    MetricDefinition {
        id: "saga_p99",
        name: "p99 saga duration",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("saga_duration", "p99")),
        text: "Saga duration (p99): the 99th percentile of the time from a saga's logged start to its end, for sagas started in the measurement window. A saga that is abandoned, or still running when the run ends, counts with its age.",
        applies: Plan::has_sagas,
        measure: |facts| p99_saga(facts).map(|part| part.amount),
        note: no_note,
    },
    MetricDefinition {
        id: "money_in_transit",
        name: "Money in transit",
        unit: Unit::Dollars,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The largest amount that sagas had debited but not yet credited or refunded, at any instant of the measurement window.",
        applies: guarantees::has_accounts,
        measure: |facts| Some(peak_money_in_transit(facts) as f64),
        note: no_note,
    },
];

/// Every saga of a run, as it was at the end.
struct AllSagas(Vec<Saga>);

impl Derived for AllSagas {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(sagas(facts.plan, facts.recording, Instant::NEVER))
    }
}

impl AllSagas {
    /// The sagas that started in the measured window and have ended.
    fn measured_finished(&self, facts: &EvaluationContext<'_>) -> impl Iterator<Item = &Saga> {
        let (from, to) = facts.window();
        let ended_sagas = self.0.iter().filter(|saga| saga.outcome().is_some());
        ended_sagas.filter(move |saga| (from..to).contains(&saga.begun))
    }
}

/// The client requests whose saga has neither ended nor been abandoned at the end of the run.
pub(in crate::node_kinds) fn unfinished_requests(facts: &EvaluationContext<'_>) -> SortedSet<u32> {
    let sagas = facts.get::<AllSagas>();
    let running_sagas = sagas.0.iter().filter(|saga| saga.is_under_way());
    running_sagas.map(Saga::request).collect()
}

fn compensation_rate(facts: &EvaluationContext<'_>) -> Option<f64> {
    let sagas = facts.get::<AllSagas>();
    let is_compensated = |saga: &&Saga| saga.outcome() == Some(SagaOutcome::Compensated);
    let compensated_count = sagas.measured_finished(facts).filter(is_compensated).count();
    checked_ratio(compensated_count as u64, sagas.measured_finished(facts).count() as u64)
}

fn peak_money_in_transit(facts: &EvaluationContext<'_>) -> i64 {
    let (from, to) = facts.window();
    let mut in_transit = 0;
    let mut peak = 0;
    for observation in facts.recording.observations.iter().take_while(|seen| seen.at < to) {
        if let Observed::Saga { change: SagaChange::Step { change, .. }, .. } = observation.what {
            in_transit -= i64::from(change);
            peak = in_transit.max(if observation.at < from { 0 } else { peak });
        }
    }
    peak
}

/// The compensated sagas, each at its orchestrator.
pub(crate) fn compensations(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let sagas = facts.get::<AllSagas>();
    let compensated_sagas = sagas
        .measured_finished(facts)
        .filter(|saga| saga.outcome() == Some(SagaOutcome::Compensated));
    let parts = compensated_sagas
        .map(|saga| Mechanism::Unknown.at(saga.process).hits(saga.request(), saga.begun));
    divide_by_total(sagas.measured_finished(facts).count(), parts.collect())
}

/// The saga at the 99th percentile of duration.
pub(crate) fn p99_saga(facts: &EvaluationContext<'_>) -> Option<Part> {
    let sagas = facts.get::<AllSagas>();
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let duration = |saga: &Saga| saga.duration(end);
    let mut measured_sagas = sagas.0.iter().filter(|saga| (from..to).contains(&saga.begun));
    let mut durations: Vec<Span> = measured_sagas.clone().map(duration).collect();
    let [p99] = quantiles(&mut durations, [0.99]);
    let saga = measured_sagas.find(|saga| Some(duration(saga)) == p99)?;
    Some(Part {
        amount: p99?.as_secs(),
        ..Mechanism::Unknown.at(saga.process).hits(saga.request(), saga.begun)
    })
}

/// The abandoned sagas, each attributed to the participant whose compensation was outstanding.
pub(crate) fn abandoned_sagas(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let part = |saga: &Saga| {
        let process =
            saga.waits_for().map_or(saga.process, |step| saga.steps[step as usize].participant);
        Mechanism::Unknown.at(process).hits(saga.request(), saga.progress)
    };
    facts.get::<AllSagas>().0.iter().filter(|saga| saga.given_up).map(part).collect()
}

/// The finished sagas that break atomicity, each attributed to the call of its faulty step.
pub(crate) fn torn_sagas(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let mut effects = effects::StepEffects::of(facts);
    let sagas = facts.get::<AllSagas>();
    let finished = sagas.0.iter().filter(|saga| saga.outcome().is_some());
    let part = |saga: &Saga| Some(effects.cause(saga)?.hits(saga.request(), saga.begun));
    finished.filter_map(part).collect()
}
