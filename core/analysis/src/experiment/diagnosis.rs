//! Finds the main causes of a run's bad results, and the implicit default settings that contribute to them.

use std::sync::Arc;

use netsplit_base::internal::Caveat;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_model::internal::cause::{Cause, Factor};
use netsplit_model::internal::{default_notices, evaluate, skip_fault_free_run, symptom_ids};
use netsplit_model::runner::record;
use netsplit_model::scenario::{Document, change};

use super::Run;
use super::seeds::{Answers, Design};
use crate::views::why::change::{CausePart, Profile};

/// The most events that a diagnosis repeats with tracing.
const MAX_EVENTS_TO_TRACE: f64 = 1e6;

/// The explanation of a run. It is empty for a healthy run, and for a lab, because the lab's text already explains the run.
#[derive(Debug, Default)]
pub struct Diagnosis {
    /// The ids of the bad results, and the profile that explains them.
    measured: Option<(Vec<String>, Profile)>,
    /// Notices about settings that the scenario left at their defaults.
    pub caveats: Vec<Caveat>,
    /// True if the causes were not measured, because tracing them would take too long.
    pub is_too_large: bool,
}

impl Diagnosis {
    /// Explains the bad results of `run`, and repeats as much of it as that needs. `seed` must be the seed that produced `run`.
    pub fn of(run: &Run, seed: u32) -> Self {
        let ids = symptom_ids(&Facts::new(&run.plan, &run.recording), &run.summary);
        if ids.is_empty() {
            return Self::default();
        }
        let Some(profile) = Profile::of_results(run, seed, &ids, MAX_EVENTS_TO_TRACE, &|| false)
        else {
            return Self {
                measured: None,
                caveats: default_notices(
                    &Facts::new(&run.plan, &run.recording),
                    &run.summary,
                    &|_| None,
                    replan,
                ),
                is_too_large: true,
            };
        };
        Self {
            caveats: unset_defaults(&profile, &run.recording),
            measured: Some((ids, profile)),
            is_too_large: false,
        }
    }

    /// Explains one metric of a complete, unsampled run, even if its value is good. The result has no caveats.
    pub fn of_metric(run: &Run, seed: u32, id: &str) -> Self {
        let ids = vec![id.to_owned()];
        let profile = Profile::of_results(run, seed, &ids, MAX_EVENTS_TO_TRACE, &|| false);
        Self {
            is_too_large: profile.is_none(),
            measured: profile.map(|profile| (ids, profile)),
            caveats: Vec::new(),
        }
    }

    /// The causes of each degraded metric and failed verdict that has any.
    pub fn causes(&self) -> Vec<ResultCauses> {
        let Some((ids, profile)) = &self.measured else {
            return Vec::new();
        };
        ids.iter()
            .map(|id| ResultCauses {
                id: id.clone(),
                main: profile.diagnose(id),
                parts: profile.cause_parts(id),
            })
            .filter(|result| result.main.is_some() || result.parts.len() > 1)
            .collect()
    }
}

/// The measured causes of a metric or verdict.
#[derive(Debug)]
pub struct ResultCauses {
    /// The id of the metric or verdict.
    pub id: String,
    /// The main cause, a factor that contributes to it, and the clause that states both.
    pub main: Option<(Cause, Option<Factor>, String)>,
    /// All parts of a metric, largest first.
    pub parts: Vec<CausePart>,
}

/// Returns notices about the default settings that contribute to a traced run's bad results.
pub fn unset_defaults(profile: &Profile, recording: &Recording) -> Vec<Caveat> {
    default_notices(
        &Facts::new(profile.plan(), recording),
        profile.summary(),
        &|id| profile.diagnose(id),
        replan,
    )
}

fn replan(document: &Document, setting: (String, String)) -> Option<Plan> {
    let mut document = document.clone();
    change(&mut document, &[setting]).ok()?;
    super::plan(&document).ok()
}

/// Simulates one run of a study, and returns it with all its caveats.
pub(crate) fn diagnosed_run(plan: &Arc<Plan>, seed: u32) -> (Run, Vec<Caveat>) {
    let recording = Arc::new(record(plan, seed, Level::Full));
    let facts = Facts::new(plan, &recording);
    skip_fault_free_run(&facts);
    let (summary, mut caveats) = evaluate(&facts);
    let run = Run { plan: Arc::clone(plan), recording: Arc::clone(&recording), summary };
    caveats.extend(Diagnosis::of(&run, seed).caveats);
    (run, caveats)
}

/// Like [`Design::run`], or [`Design::run_for`] if `metrics` are given, with the caveats of the run.
pub fn run_design_with_caveats(
    design: &Design,
    seed: u32,
    metrics: Option<&[&str]>,
) -> (Answers, Vec<Caveat>) {
    let (run, caveats) = diagnosed_run(&design.0, seed);
    let ids = metrics.map(|metrics| design.with_slo_metrics(metrics));
    (Design::evaluate_facts(&Facts::new(&run.plan, &run.recording), ids.as_deref()), caveats)
}
