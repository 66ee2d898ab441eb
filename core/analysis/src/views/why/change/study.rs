//! Runs the simulations that an explanation needs, in slices.
//!
//! The explanation is a pure function of the runs so far, which either concludes or names the next run. Runs are cached across comparisons, because
//! dragging a control reuses the same baseline design.

use std::sync::Arc;

use netsplit_base::internal::SortedMap;
use netsplit_base::luck::Seed;
use netsplit_base::params::Issues;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Goal, Plan};
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_model::internal::{evaluate, skip_fault_free_run};
use netsplit_model::scenario::Document;

use super::{Change, Profile, Profiler, sentence, settings};
use crate::experiment::{
    self,
    seeds::{Answers, Design},
};

/// The number of designs from earlier comparisons whose runs stay cached.
const MAX_CACHED_DESIGNS: usize = 2;

/// The displayed results that the explanation must match.
pub enum Scope {
    /// One run of each design, with these seeds.
    Runs([u32; 2]),
    /// The means of these runs of each design, on the seeds from 1.
    Means([Vec<Answers>; 2]),
}

/// The index of a design in a study: 0 before the change, 1 after it, and then those with one setting undone.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct DesignId(pub(super) usize);

pub(super) const BEFORE: DesignId = DesignId(0);
pub(super) const AFTER: DesignId = DesignId(1);

/// A run that the explanation needs.
#[derive(Clone, Copy)]
pub(super) struct RequiredRun {
    design: DesignId,
    seed: u32,
    is_traced: bool,
}

/// A design and its runs, by seed.
struct DesignRuns {
    document: Document,
    plan: Arc<Plan>,
    results: SortedMap<u32, Answers>,
    profiles: SortedMap<u32, Profile>,
    task: Option<(RequiredRun, Task)>,
}

enum Task {
    Simulate(Box<Simulation>),
    Evaluate(Arc<Recording>),
    Trace(Box<Profiler>),
}

/// Finds out why two designs differ.
#[derive(Default)]
pub struct ChangeStudy {
    designs: Vec<DesignRuns>,
    /// The first seed of both designs.
    first_seeds: [u32; 2],
    /// The number of seeds whose results are displayed.
    pub(super) displayed_seed_count: usize,
    /// The ids of the displayed metrics.
    pub focus: Vec<String>,
    /// The ids of the metrics and verdicts that a step asks about. Their side of a trade-off comes first.
    pub topics: Vec<String>,
    /// The name of the mechanism that a step teaches. A long explanation keeps this cause.
    pub taught_cause: Option<String>,
    /// The path of each differing setting, and the design without it if that is valid.
    pub(super) reverted_designs: Vec<(String, Option<DesignId>)>,
    /// True if only one setting differs.
    pub(super) is_single: bool,
    /// The design whose run is in progress.
    running_design: Option<DesignId>,
}

impl ChangeStudy {
    /// The expression and goal of each SLO after the change.
    pub(super) fn slos(&self) -> &[(String, Goal)] {
        &self.designs[AFTER.0].plan.goals
    }

    /// Sets the two designs to compare, replacing any earlier comparison.
    ///
    /// # Errors
    /// If a design is invalid. The study then has no question.
    pub fn ask(
        &mut self,
        documents: [&Document; 2],
        scope: Scope,
        focus: &[String],
    ) -> Result<(), Issues> {
        let mut cached_designs = std::mem::take(self).designs;
        let mut runs = |document: &Document| match cached_designs
            .iter()
            .position(|runs| runs.document == *document)
        {
            Some(index) => Ok(cached_designs.remove(index)),
            None => experiment::plan(document).map(|plan| DesignRuns {
                document: document.clone(),
                plan: Arc::new(plan),
                results: SortedMap::new(),
                profiles: SortedMap::new(),
                task: None,
            }),
        };
        self.designs = vec![runs(documents[0])?, runs(documents[1])?];
        let undone = settings::revert_each_setting(documents[0], documents[1]);
        self.is_single = undone.as_ref().is_some_and(Vec::is_empty);
        for (path, document) in undone.unwrap_or_default() {
            let design = document.and_then(|document| runs(&document).ok());
            self.reverted_designs
                .push((path, design.is_some().then_some(DesignId(self.designs.len()))));
            self.designs.extend(design);
        }
        self.designs.extend(
            cached_designs
                .into_iter()
                .take(MAX_CACHED_DESIGNS)
                .map(|runs| DesignRuns { task: None, ..runs }),
        );
        self.focus = focus.to_vec();
        match scope {
            Scope::Runs(seeds) => (self.first_seeds, self.displayed_seed_count) = (seeds, 1),
            Scope::Means(answers) => {
                (self.first_seeds, self.displayed_seed_count) = ([1, 1], answers[0].len().max(1));
                for (runs, answers) in self.designs.iter_mut().zip(answers) {
                    runs.results.extend((1..).zip(answers));
                }
            }
        }
        for runs in &mut self.designs {
            runs.profiles.retain(|seed, _| self.first_seeds.contains(seed));
        }
        Ok(())
    }

    /// Simulates up to `events` events, and returns the explanation once it is complete.
    ///
    /// `recorded` may supply the full recording of the run that the reader sees before (0) or after (1) the change.
    ///
    /// # Panics
    /// If the study has no question.
    pub fn advance(
        &mut self,
        events: u32,
        recorded: &dyn Fn(usize) -> Option<Arc<Recording>>,
    ) -> Option<Change> {
        if !self.resume_run(events) {
            match sentence::explain(self) {
                Ok(change) => return Some(change),
                Err(need) => self.start_run(need, recorded),
            }
        }
        None
    }

    /// Like [`Self::advance`], but works only towards [`Self::shown_profile`].
    pub fn trace(
        &mut self,
        side: usize,
        events: u32,
        recorded: &dyn Fn(usize) -> Option<Arc<Recording>>,
    ) {
        if !self.resume_run(events)
            && let Err(need) = self.profile(DesignId(side), 0)
        {
            self.start_run(need, recorded);
        }
    }

    /// The profile of the run that the reader sees before (0) or after (1) the change, once it is traced.
    pub fn shown_profile(&self, side: usize) -> Option<&Profile> {
        self.profile(DesignId(side), 0).ok()
    }

    /// Continues the run in progress, and returns false if there is none.
    fn resume_run(&mut self, events: u32) -> bool {
        let runs = self.running_design.map(|design| &mut self.designs[design.0]);
        runs.filter(|runs| runs.task.is_some()).map(|runs| runs.advance(events)).is_some()
    }

    fn start_run(&mut self, need: RequiredRun, recorded: &dyn Fn(usize) -> Option<Arc<Recording>>) {
        let (DesignId(index), seed) = (need.design, need.seed);
        let is_shown = self.first_seeds.get(index) == Some(&seed);
        let (runs, is_traced) = (&mut self.designs[index], need.is_traced || is_shown);
        runs.task.get_or_insert_with(|| {
            let level = if is_traced { Level::Full } else { Level::Totals };
            let simulate = || {
                Task::Simulate(Box::new(Simulation::at_level(
                    Arc::clone(&runs.plan),
                    Seed(u64::from(seed)),
                    level,
                )))
            };
            let recording = is_shown.then(|| recorded(index)).flatten();
            (RequiredRun { is_traced, ..need }, recording.map_or_else(simulate, Task::Evaluate))
        });
        self.running_design = Some(need.design);
    }

    /// Explains a change in one call.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn explain(
        documents: [&Document; 2],
        scope: Scope,
        focus: &[String],
    ) -> Result<Change, Issues> {
        let mut study = Self::default();
        study.ask(documents, scope, focus)?;
        loop {
            if let Some(change) = study.advance(u32::MAX, &|_| None) {
                return Ok(change);
            }
        }
    }

    /// The node labels of both designs.
    pub(super) fn labels(&self) -> Vec<&str> {
        let mut labels = Vec::new();
        for runs in &self.designs[..2] {
            for node in &runs.plan.shape.topology.nodes {
                labels.push(node.label.as_str());
            }
        }
        labels
    }

    /// All but the first pair of runs share their seed.
    fn seed(&self, design: DesignId, index: usize) -> u32 {
        self.first_seeds[usize::from(design.0 > 0 || index > 0)].wrapping_add(index as u32)
    }

    pub(super) fn results(&self, design: DesignId, index: usize) -> Result<&Answers, RequiredRun> {
        let seed = self.seed(design, index);
        self.designs[design.0].results.get(&seed).ok_or(RequiredRun {
            design,
            seed,
            is_traced: false,
        })
    }

    pub(super) fn profile(&self, design: DesignId, index: usize) -> Result<&Profile, RequiredRun> {
        let seed = self.seed(design, index);
        self.designs[design.0].profiles.get(&seed).ok_or(RequiredRun {
            design,
            seed,
            is_traced: true,
        })
    }
}

impl DesignRuns {
    fn advance(&mut self, events: u32) {
        let Some((need, task)) = self.task.take() else {
            return;
        };
        let next = match task {
            Task::Simulate(mut simulation) => match simulation.advance(events) {
                Progress::Running => Task::Simulate(simulation),
                Progress::Ended => Task::Evaluate(Arc::new(simulation.finish())),
            },
            Task::Evaluate(recording) if need.is_traced && recording.truncated.is_none() => {
                let (summary, _) = evaluate(&facts_without_incident_cost(&self.plan, &recording));
                let holds = summary
                    .verdicts
                    .iter()
                    .map(|verdict| (verdict.name.clone(), verdict.holds))
                    .collect();
                self.results
                    .entry(need.seed)
                    .or_insert_with(|| Answers { metrics: summary.metrics.clone(), holds });
                Task::Trace(Box::new(Profiler::new(&self.plan, &recording, summary, need.seed)))
            }
            Task::Evaluate(recording) => {
                self.results.insert(
                    need.seed,
                    Design::evaluate_facts(
                        &facts_without_incident_cost(&self.plan, &recording),
                        None,
                    ),
                );
                return;
            }
            Task::Trace(mut profiler) => {
                if profiler.advance(events) == Progress::Ended {
                    self.profiles.insert(need.seed, profiler.finish());
                    return;
                }
                Task::Trace(profiler)
            }
        };
        self.task = Some((need, next));
    }
}

/// The cost of an incident follows from availability, so an explanation makes no second run for it.
fn facts_without_incident_cost<'a>(plan: &'a Plan, recording: &'a Recording) -> Facts<'a> {
    let facts = Facts::new(plan, recording);
    skip_fault_free_run(&facts);
    facts
}
