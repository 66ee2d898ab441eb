//! Fetches the runs that an explanation needs from a [`RunStore`].
//!
//! The explanation is a pure function of the runs so far, which either concludes or names the next run.

use std::cell::Cell;
use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issues;
use netsplit_engine::plan::Slo;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Sentence;

use super::{Change, Profile, sentence, settings, statement};
use crate::executor::{Slices, Task};
use crate::experiment::seeds::RunResults;
use crate::experiment::store::{Detail, PlannedRun, RunStore};
use crate::judge::seeds::MAX_SEEDS;

/// The displayed results that the explanation must match.
pub enum Scope {
    /// One run of each design, with these seeds.
    Runs([u32; 2]),
    /// The means of these runs of each design, on the seeds from 1.
    Means([Vec<RunResults>; 2]),
}

/// The reader's change, as the start of a statement.
#[derive(Clone, Debug)]
pub struct Opening {
    /// The words, which end with a comma or a full stop.
    pub text: Sentence,
    /// True for a fault by hand.
    pub is_event: bool,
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
    detail: Detail,
}

/// Concludes from the runs so far, or names the next run.
type Explanation = fn(&ChangeStudy) -> Result<Change, RequiredRun>;

/// A design, and the runs that the explanation has read, by seed. Sharing them with the store protects them from its eviction.
struct DesignRuns {
    first_run: PlannedRun,
    results: SortedMap<u32, Arc<RunResults>>,
    profiles: SortedMap<u32, Arc<Profile>>,
}

impl DesignRuns {
    fn new(document: &Document, seed: u32, store: &RunStore) -> Result<Self, Issues> {
        let first_run = store.plan(document, seed)?;
        Ok(Self { first_run, results: SortedMap::new(), profiles: SortedMap::new() })
    }
}

/// Finds out why two designs differ.
#[derive(Default)]
pub struct ChangeStudy {
    designs: Vec<DesignRuns>,
    /// The number of seeds whose results are displayed.
    pub(super) displayed_seed_count: usize,
    /// The fewest seeds that may settle the comparison. Fewer have been examined already.
    pub(super) min_seed_count: Cell<usize>,
    /// The ids of the displayed metrics.
    pub focus: Vec<String>,
    /// The ids of the metrics and verdicts that a step asks about. Their side of a trade-off comes first.
    pub topics: Vec<String>,
    /// The name of the mechanism that a step teaches. A long explanation keeps this cause.
    pub taught_cause: Option<String>,
    /// The path of each differing setting, and the design without it if that is valid.
    pub(super) reverted_designs: Vec<(String, Option<DesignId>)>,
    /// The control or the setting that differs, if it is the only one.
    pub sole_change: Option<String>,
    /// The words for that change, with which the statement starts.
    pub opening: Option<Opening>,
    /// True for a full explanation, and false for the statement of a screen.
    pub(super) is_full: bool,
}

impl ChangeStudy {
    /// The expression and goal of each SLO after the change.
    pub(super) fn slos(&self) -> &[(String, Slo)] {
        &self.designs[AFTER.0].first_run.plan.goals
    }

    pub(super) fn has_same_slos(&self) -> bool {
        self.designs[BEFORE.0].first_run.plan.goals == self.slos()
    }

    /// Starts to compare two designs.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn new(documents: [&Document; 2], scope: Scope, store: &RunStore) -> Result<Self, Issues> {
        let (seeds, displayed) = match scope {
            Scope::Runs(seeds) => (seeds, Default::default()),
            Scope::Means(answers) => ([1, 1], answers),
        };
        let displayed_seed_count = displayed[0].len().max(1);
        let mut study = Self {
            designs: vec![
                DesignRuns::new(documents[0], seeds[0], store)?,
                DesignRuns::new(documents[1], seeds[1], store)?,
            ],
            displayed_seed_count,
            min_seed_count: displayed_seed_count.into(),
            sole_change: settings::sole_change(documents[0], documents[1]),
            ..Self::default()
        };
        for (runs, answers) in study.designs.iter_mut().zip(displayed) {
            runs.results.extend((1..).zip(answers.into_iter().map(Arc::new)));
        }
        Ok(study)
    }

    /// The statement of a screen.
    pub async fn statement(&mut self, slices: &Slices) -> Change {
        self.conclude(statement::state, slices).await
    }

    /// Measures [`Self::shown_profile`]. A truncated run has none.
    pub async fn trace(&mut self, side: usize, slices: &Slices) {
        if let Some(need) = self.profile(DesignId(side), 0).err() {
            self.fetch(need, slices).await;
        }
    }

    async fn conclude(&mut self, explain: Explanation, slices: &Slices) -> Change {
        loop {
            match explain(self) {
                Ok(change) => return change,
                Err(need) => self.fetch(need, slices).await,
            }
        }
    }

    /// The run that the reader sees before (0) or after (1) the change.
    pub fn shown_run(&self, side: usize) -> &PlannedRun {
        &self.designs[side].first_run
    }

    /// The profile of [`Self::shown_run`], once it is traced.
    pub fn shown_profile(&self, side: usize) -> Option<&Profile> {
        self.profile(DesignId(side), 0).ok()
    }

    /// The runs on further seeds that the statement has not read, in the order in which it would need them. Each comes with its side.
    pub fn further_runs(&self) -> impl Iterator<Item = (usize, PlannedRun)> {
        let runs = (1..MAX_SEEDS)
            .flat_map(|index| [BEFORE, AFTER].map(|design| self.results(design, index)));
        runs.filter_map(Result::err).map(|need| (need.design.0, self.planned(need)))
    }

    fn planned(&self, need: RequiredRun) -> PlannedRun {
        self.designs[need.design.0].first_run.with_seed(need.seed)
    }

    async fn fetch(&mut self, need: RequiredRun, slices: &Slices) {
        let stored = slices.fetch(&self.planned(need), need.detail).await;
        let runs = &mut self.designs[need.design.0];
        if let Some(answers) = &stored.answers {
            runs.results.entry(need.seed).or_insert_with(|| Arc::clone(answers));
        }
        if let Some(profile) = &stored.profile {
            runs.profiles.insert(need.seed, Arc::clone(profile));
        }
    }

    /// Explains a change in full and in one call, with its trade-off and the settings that matter.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn explain(
        documents: [&Document; 2],
        scope: Scope,
        focus: &[String],
    ) -> Result<Change, Issues> {
        let mut store = RunStore::for_studies();
        let mut study =
            Self { focus: focus.to_vec(), is_full: true, ..Self::new(documents, scope, &store)? };
        let seed = study.shown_run(1).key.seed;
        for (path, document) in settings::revert_each_setting(documents[0], documents[1]) {
            let runs = document.and_then(|document| DesignRuns::new(&document, seed, &store).ok());
            let id = runs.is_some().then_some(DesignId(study.designs.len()));
            study.reverted_designs.push((path, id));
            study.designs.extend(runs);
        }
        let task = Task::new(async move |slices| study.conclude(sentence::explain, slices).await);
        Ok(task.complete(&mut store))
    }

    /// All but the first pair of runs share their seed.
    fn seed(&self, design: DesignId, index: usize) -> u32 {
        let side = usize::from(design != BEFORE || index > 0);
        self.shown_run(side).key.seed.wrapping_add(index as u32)
    }

    pub(super) fn results(
        &self,
        design: DesignId,
        index: usize,
    ) -> Result<&RunResults, RequiredRun> {
        let seed = self.seed(design, index);
        // The causes of the runs on screen are nearly always needed too.
        let is_shown = index == 0 && matches!(design, BEFORE | AFTER);
        let detail = if is_shown { Detail::Profile } else { Detail::Answers };
        let answers = self.designs[design.0].results.get(&seed);
        answers.map(Arc::as_ref).ok_or(RequiredRun { design, seed, detail })
    }

    pub(super) fn profile(&self, design: DesignId, index: usize) -> Result<&Profile, RequiredRun> {
        let seed = self.seed(design, index);
        let profile = self.designs[design.0].profiles.get(&seed);
        profile.map(Arc::as_ref).ok_or(RequiredRun { design, seed, detail: Detail::Profile })
    }
}
