//! The trigger and the cause of each failed SLO of a run, computed in slices so that a drag can preempt them.
//!
//! It leaves out the fix, whose search would enlarge the page's binary.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::simulation::Progress;
use netsplit_scenario::evaluation::defaults::symptom_ids;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;

use super::TRIGGER_BUDGET_RATIO;
use super::cause::change::{CauseChain, FocusedProfiler, Profile};
use super::check::Check;
use super::sliced_reruns::SlicedReruns;
use super::trigger::{ClearedFaults, TriggerSearch, Triggers};
use crate::diagnosis::answer::{EXPERIMENT_EVENT_BUDGET, MAX_EVENTS_TO_TRACE};
use crate::experiment::store::{Detail, RunKey, RunStore};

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
}

/// A [`RunDiagnosis`] in progress.
pub struct DiagnosisJob {
    run: Run,
    key: RunKey,
    symptoms: Vec<String>,
    profiler: Option<FocusedProfiler>,
    profile: Option<Profile>,
    reruns: SlicedReruns,
}

impl DiagnosisJob {
    /// Starts the diagnosis; `None` if the run has no symptom. Its traced rerun also gives the store the run's [`Detail::Profile`].
    pub fn new(run: Run, key: &RunKey, store: &mut RunStore) -> Option<Self> {
        let symptoms =
            symptom_ids(&EvaluationContext::new(&run.plan, &run.recording), &run.summary);
        symptoms.first()?;
        let needs_profile = store.peek(key, Detail::Profile).is_none();
        let profiler = FocusedProfiler::new(&run, key.seed, &symptoms, MAX_EVENTS_TO_TRACE);
        let profiler = profiler.map(|it| if needs_profile { it.with_whole_run() } else { it });
        if profiler.is_some() {
            store.count_simulation();
        }
        let reruns = SlicedReruns::default();
        Some(Self { run, key: key.clone(), symptoms, profiler, profile: None, reruns })
    }

    /// Simulates up to `events` events, and returns the diagnosis once it is complete. `document` must be the design of the run.
    pub fn advance(
        &mut self,
        document: &Document,
        events: u32,
        store: &mut RunStore,
    ) -> Option<RunDiagnosis> {
        if self.profiler.is_some() {
            let traced = self.profiler.take_if(|it| it.advance(events) == Progress::Ended);
            let (profile, of_whole_run) = traced?.finish();
            self.profile = Some(profile);
            store.insert_profile(&self.key, of_whole_run?);
            return None;
        }
        if self.reruns.advance(events, store) == Progress::Running {
            return None;
        }
        let failures = self.search_triggers(document, store);
        self.reruns.are_complete().then(|| self.finish(&failures))
    }

    /// Each failed SLO with its triggers. They are valid only if no rerun is pending afterwards.
    fn search_triggers(&self, document: &Document, store: &RunStore) -> Vec<(Check, Triggers)> {
        let Run { plan, summary, .. } = &self.run;
        let events = self.reruns.spent_events() + summary.events;
        let is_affordable = events as f64 <= TRIGGER_BUDGET_RATIO * EXPERIMENT_EVENT_BUDGET;
        let rerun = |document: &Document, seed| {
            Some(self.reruns.get((document, seed), is_affordable, store)?.summary.clone())
        };
        let failed =
            summary.objectives.iter().enumerate().filter(|(_, slo)| slo.holds == CheckOutcome::No);
        let with_triggers = failed.map(|(index, _)| {
            let check = Check::of_slo(plan, index);
            let search = TriggerSearch {
                check: &check,
                document,
                plan,
                summary,
                seed: self.key.seed,
                rerun: &rerun,
            };
            let triggers = search.run().unwrap_or_default();
            (check, triggers)
        });
        with_triggers.collect()
    }

    fn finish(&mut self, failures: &[(Check, Triggers)]) -> RunDiagnosis {
        let profile = self.profile.take();
        let cleared = failures
            .iter()
            .map(|(check, triggers)| (check.id().to_owned(), triggers.cleared.clone()));
        let cleared = ClearedFaults(cleared.collect());
        let diagnose = |subjects: &[String], triggers: &Triggers| {
            let explain = |id: &String| profile.as_ref()?.explain_without(id, &triggers.cleared);
            let cause = subjects.iter().find_map(explain).map(|chain| chain.starting_at(triggers));
            let mut harmless_faults = triggers.cleared.clone();
            harmless_faults
                .retain(|fault| failures.iter().all(|(_, other)| other.cleared.contains(fault)));
            RunDiagnosis {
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
            Some((first_id, first)) => RunDiagnosis {
                others: of_slos.filter(|(id, _)| *id != first_id).collect(),
                ..first
            },
            None => diagnose(&self.symptoms, &Triggers::default()),
        }
    }
}
