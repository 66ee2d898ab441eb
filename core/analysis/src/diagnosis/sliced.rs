//! The trigger and the cause of each failed SLO of a run, computed in slices so that a drag can preempt them.
//!
//! It leaves out the fix, whose search would enlarge the page's binary.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::evaluation::defaults::symptom_ids;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;

use super::cause::change::{CauseChain, FocusedProfiler, Profile};
use super::check::Check;
use super::reruns::{Budget, Reruns};
use super::trigger::{ClearedFaults, TriggerSearch, Triggers};
use crate::diagnosis::answer::{EXPERIMENT_EVENT_BUDGET, MAX_EVENTS_TO_TRACE};
use crate::executor::Slices;
use crate::experiment::store::{Detail, RunKey};
use crate::guidance::Simulator;

/// Why a run fails its first failed SLO, or else has its worst symptom.
#[derive(Clone, Debug)]
pub struct RunDiagnosis {
    /// The id of the metric or verdict.
    pub subject: String,
    /// The triggers of that SLO.
    pub triggers: Triggers,
    /// The cause, if it is known.
    pub cause: Option<CauseChain>,
    /// The indices of the scenario's faults that the reruns have cleared for every failed SLO.
    pub harmless_faults: Vec<u32>,
    pub(super) cleared: ClearedFaults,
    /// The diagnoses of the other failed SLOs, each with the id of its metric or verdict.
    others: Vec<(String, RunDiagnosis)>,
}

impl RunDiagnosis {
    /// The diagnosis of the failed SLO on this metric or verdict, or else this one.
    pub fn about(&self, id: Option<&str>) -> &Self {
        let mut others = self.others.iter();
        others.find(|(other, _)| Some(other.as_str()) == id).map_or(self, |(_, found)| found)
    }

    /// Diagnoses a run of `document`; `None` if it has no symptom.
    pub async fn of(run: &Run, document: &Document, key: &RunKey, slices: &Slices) -> Option<Self> {
        let symptoms =
            symptom_ids(&EvaluationContext::new(&run.plan, &run.recording), &run.summary);
        symptoms.first()?;
        let profile = trace(run, key, &symptoms, slices).await;
        let failures = search_triggers(run, document, key.seed, slices).await;
        Some(Self::new(&symptoms, profile.as_ref(), &failures))
    }

    fn new(symptoms: &[String], profile: Option<&Profile>, failures: &[(Check, Triggers)]) -> Self {
        let cleared = failures
            .iter()
            .map(|(check, triggers)| (check.id().to_owned(), triggers.cleared.clone()));
        let cleared = ClearedFaults(cleared.collect());
        let diagnose = |subjects: &[String], triggers: &Triggers| {
            let explain = |id: &String| profile?.explain_without(id, &triggers.cleared);
            let cause = subjects.iter().find_map(explain).map(|chain| chain.starting_at(triggers));
            let mut harmless_faults = triggers.cleared.clone();
            harmless_faults
                .retain(|fault| failures.iter().all(|(_, other)| other.cleared.contains(fault)));
            Self {
                subject: cause.as_ref().map_or(&subjects[0], |chain| &chain.subject).clone(),
                triggers: triggers.clone(),
                cause,
                harmless_faults,
                cleared: cleared.clone(),
                others: Vec::new(),
            }
        };
        let mut of_slos = failures.iter().map(|(check, triggers)| {
            (check.id().to_owned(), diagnose(&[check.id().to_owned()], triggers))
        });
        match of_slos.next() {
            Some((first_id, first)) => {
                Self { others: of_slos.filter(|(id, _)| *id != first_id).collect(), ..first }
            }
            None => diagnose(symptoms, &Triggers::default()),
        }
    }
}

/// The causes of the symptoms. Their trace also gives the store the run's [`Detail::Profile`].
async fn trace(run: &Run, key: &RunKey, symptoms: &[String], slices: &Slices) -> Option<Profile> {
    let tracer = slices.store().tracer(key, &run.plan, &run.recording);
    let mut profiler = FocusedProfiler::new(run, tracer, symptoms, MAX_EVENTS_TO_TRACE)?;
    if slices.store().peek(key, Detail::Profile).is_none() {
        profiler = profiler.with_whole_run();
    }
    slices.finish(|events| profiler.advance(events)).await;
    let (profile, of_whole_run) = profiler.finish();
    if let Some(of_whole_run) = of_whole_run {
        slices.store().insert_profile(key, of_whole_run);
    }
    Some(profile)
}

/// Each failed SLO with its triggers.
async fn search_triggers(
    Run { plan, summary, .. }: &Run,
    document: &Document,
    seed: u32,
    slices: &Slices,
) -> Vec<(Check, Triggers)> {
    let simulator = Simulator::sharing_runs(slices);
    let reruns = &Reruns::new(&simulator, Budget::of(EXPERIMENT_EVENT_BUDGET), summary.events);
    let mut failures = Vec::new();
    for (index, slo) in summary.objectives.iter().enumerate() {
        if slo.holds == CheckOutcome::No {
            let check = Check::of_slo(plan, index);
            let search = TriggerSearch { check: &check, document, plan, summary, seed, reruns };
            let triggers = search.run().await.unwrap_or_default();
            failures.push((check, triggers));
        }
    }
    failures
}
