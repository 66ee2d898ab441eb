//! Collects the caveats that do not depend on the results of SLOs, and gives each source its code.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Notice, Plan};
use netsplit_engine::recording::{Budget, Recording};

use super::bounds::ambiguous_bound;
use super::hidden_causes;
use super::model_limits::ModelLimits;
use crate::evaluation::{self, doubts};
use crate::scenario::aliases::standard::standard_path;

/// A notice with its path in standard terms.
pub fn notice_text(notice: &Notice) -> String {
    format!("{}: {}", standard_path(&notice.path), notice.problem)
}

/// The caveats that every seed of a plan has, apart from its assumptions.
pub fn plan_caveats(plan: &Plan) -> Vec<Caveat> {
    let mut caveats: Vec<_> =
        plan.notices.iter().map(|notice| CaveatCode::Setting.with(notice_text(notice))).collect();
    let bounds = plan.goals.iter().filter_map(|(want, goal)| ambiguous_bound(want, goal));
    caveats.extend(bounds.map(|text| CaveatCode::BareThreshold.with(text)));
    caveats.extend(doubts::unmeasured_faults(plan, &[]));
    caveats
}

pub(super) fn run_caveats(facts: &EvaluationContext<'_>) -> Vec<Caveat> {
    let (plan, recording) = (facts.plan, facts.recording);
    let texts = |notices: &[Notice]| notices.iter().map(notice_text).collect();
    let assumptions = &plan.assumptions;
    let missed = doubts::missed_fault_paths(plan, recording);
    let mut of_plan = plan.notices.clone();
    of_plan.retain(|notice| recording.truncated.is_some() || !missed.contains(&&*notice.path));
    let sources = [
        (CaveatCode::Truncated, Vec::from_iter(truncation_warning(plan, recording))),
        (
            CaveatCode::Assumption,
            [&assumptions.fit, &assumptions.capacity, &assumptions.roles]
                .into_iter()
                .flatten()
                .cloned()
                .collect(),
        ),
        (CaveatCode::Sampled, Vec::from_iter(sampling_warning(recording))),
        (CaveatCode::Setting, texts(&of_plan)),
        (
            CaveatCode::Setting,
            texts(evaluation::postponed_replica_notice(plan, recording).as_slice()),
        ),
        (CaveatCode::HiddenCause, hidden_causes::notices(plan, recording)),
        (CaveatCode::ModelLimit, ModelLimits::notices(facts)),
    ];
    let mut caveats = Vec::new();
    for (code, texts) in sources {
        caveats.extend(texts.into_iter().map(|text| code.with(text)));
    }
    caveats
}

/// The reason why a run ended early.
pub(super) fn truncation_warning(plan: &Plan, recording: &Recording) -> Option<String> {
    let why = match recording.truncated? {
        Budget::Events => format!("it reached the limit of {} events", recording.events),
        Budget::Memory => {
            format!("it reached the limit of {} MB of memory", plan.limits.memory.0 as f64 / 1e6)
        }
        Budget::Time => "simulating the rest would take too long".to_owned(),
    };
    Some(format!(
        "The run was truncated at {:.3} s because {why}. Results cover only the time before the truncation.",
        recording.end.as_secs()
    ))
}

fn sampling_warning(recording: &Recording) -> Option<String> {
    (recording.sampled > 0).then(|| {
        format!(
            "Only one request in {} was recorded (sampling). Request metrics still count every request, and percentiles are at most 1.6 % too high. Correctness checks and the metrics of node kinds are skipped, because they need the record of every request. So are the caveats that rely on them: this run cannot see unwritten defaults, or reads that skip a transaction.",
            recording.sampled
        )
    })
}
