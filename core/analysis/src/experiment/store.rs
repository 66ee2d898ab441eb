//! Keeps what is known about recent runs, and computes what is missing in slices.
//!
//! A run is a pure function of its key, so anything that is evicted can be computed again. Results take tens of kilobytes and recordings
//! megabytes, so a run loses its recording first. The pinned run and the most recently used run are never evicted.

mod eviction;

use std::cell::OnceCell;
use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::frame::Frame;
use netsplit_base::params::Issues;
use netsplit_base::random::Seed;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::{Progress, RequestTrace, Simulation};
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::replay::{Replay, narration};
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::evaluation::incident::is_incident_metric;
use netsplit_scenario::evaluation::recordings::{Effort, Recordings};
use netsplit_scenario::runner::evaluate;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::{Document, POSITIONS};
use serde::{Deserialize, Serialize};

use super::Tracer;
use super::first_trace::FirstRun;
use super::other_seeds::SeedFindings;
use super::seeds::{Design, RunResults};
use crate::diagnosis::cause::change::{Profile, Profiler};
use crate::diagnosis::review::Review;
use crate::diagnosis::sliced::RunDiagnosis;
use crate::guidance::RunOutcome;
use crate::guidance::simulator::Run as MeasuredRun;
use crate::views::Viewer;

/// The inputs that determine a run, for a given engine version.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunKey {
    /// The seed of the run.
    pub seed: u32,
    /// Compared before `scenario`, because the texts of a slider's positions differ in only a few bytes.
    checksum: u64,
    /// The scenario's JSON without node positions, which do not affect the run.
    pub scenario: ScenarioText,
    /// The number of events after which the run was cut short by its caller.
    pub stopped_after: Option<u64>,
}

impl RunKey {
    /// The key of the complete run of a design.
    pub fn of(document: &Document, seed: u32) -> Self {
        let json: Arc<str> = without_positions(document).unwrap_or_else(|| document.text()).into();
        Self {
            seed,
            checksum: json
                .bytes()
                .fold(0, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into())),
            scenario: ScenarioText { json, is_lab: is_lab(document) },
            stopped_after: None,
        }
    }

    fn has_design_of(&self, other: &Self) -> bool {
        self.checksum == other.checksum && self.scenario == other.scenario
    }
}

fn without_positions(document: &Document) -> Option<String> {
    document.get(POSITIONS)?;
    document.scenario().ok()?;
    let entries = document.value().as_object()?.iter();
    let other_entries: SortedMap<_, _> = entries.filter(|(key, _)| *key != POSITIONS).collect();
    serde_json::to_string(&other_entries).ok()
}

/// A run that a [`RunStore`] can compute.
#[derive(Clone)]
pub struct PlannedRun {
    /// The design and the seed.
    pub key: RunKey,
    /// The plan of that design.
    pub plan: Arc<Plan>,
}

impl PlannedRun {
    /// The same design with another seed.
    #[must_use]
    pub fn with_seed(&self, seed: u32) -> Self {
        Self { key: RunKey { seed, ..self.key.clone() }, plan: Arc::clone(&self.plan) }
    }
}

/// How much of a run is needed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Detail {
    /// Its metrics and check outcomes. The simulation records no trace.
    Answers,
    /// Its results and its harms, to compare another run with. The simulation records no trace.
    Harms,
    /// Its metrics, check outcomes, charts and caveats. The simulation records no trace.
    Summary,
    /// Also its recording, with the trace.
    Recording,
    /// Its summary and the causes of its results, which may take a second simulation. A truncated run has no profile.
    Profile,
}

/// The cursor and the figure that a picture is drawn for.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct View {
    /// The playback cursor.
    pub at: Instant,
    /// The figure.
    pub figure: Query,
}

/// The first picture of a run. It outlives the recording.
pub struct Picture {
    /// The view that it was drawn for.
    pub view: View,
    /// The state at the cursor.
    pub frame: Frame,
    /// The figure, if the run has it.
    pub figure: Option<Figure>,
}

/// A recording with its indices.
pub struct RecordedRun {
    /// The plan of the run.
    pub plan: Arc<Plan>,
    /// The recording, with its trace.
    pub recording: Arc<Recording>,
    /// The index of its operations and messages.
    pub viewer: Viewer,
    replay: OnceCell<Replay>,
}

impl RecordedRun {
    fn new(plan: &Arc<Plan>, recording: Arc<Recording>) -> Self {
        let viewer = Viewer::new(Arc::clone(plan), Arc::clone(&recording));
        Self { plan: Arc::clone(plan), recording, viewer, replay: OnceCell::new() }
    }

    /// The index of its frames and figures.
    pub fn replay(&self) -> &Replay {
        self.replay.get_or_init(|| Replay::new(Arc::clone(&self.plan), Arc::clone(&self.recording)))
    }
}

/// The parts of a run that are kept.
#[derive(Default)]
pub struct StoredRun {
    /// See [`Detail::Answers`].
    pub answers: Option<Arc<RunResults>>,
    /// See [`Detail::Summary`]. It includes the narration once the run has a picture.
    pub summary: Option<Summary>,
    /// See [`Detail::Recording`].
    pub recorded: Option<RecordedRun>,
    /// See [`Detail::Profile`].
    pub profile: Option<Arc<Profile>>,
    /// The run's diagnosis, once a caller has computed it.
    pub diagnosis: Option<Arc<RunDiagnosis>>,
    /// The run's Impact, once a caller has computed it.
    pub review: Option<Arc<Review>>,
    /// The results of its further seeds, once a caller has computed them.
    pub seed_findings: Option<SeedFindings>,
    /// The result of the last [`Self::draw`].
    pub picture: Option<Picture>,
    /// See [`Detail::Harms`].
    pub(crate) outcome: Option<Box<RunOutcome>>,
    /// The results that advice and the search for a fix compare.
    measured: Option<Arc<MeasuredRun>>,
}

impl StoredRun {
    fn has(&self, detail: Detail) -> bool {
        match detail {
            Detail::Answers => self.answers.is_some(),
            Detail::Harms => self.outcome.is_some(),
            Detail::Summary => self.summary.is_some(),
            Detail::Recording => self.summary.is_some() && self.recorded.is_some(),
            Detail::Profile => {
                self.profile.is_some()
                    || self.answers.as_deref().is_some_and(RunResults::is_truncated)
            }
        }
    }

    /// Draws the run's picture. This needs [`Detail::Recording`].
    pub fn draw(&mut self, view: View) {
        let (Some(summary), Some(recorded)) = (&mut self.summary, &self.recorded) else {
            return;
        };
        if self.picture.is_none() {
            narration::add(summary, &recorded.plan, &recorded.recording);
        }
        let frame = recorded.replay().frame(view.at);
        let figure = recorded.replay().figure_for(&view.figure, view.at);
        self.picture = Some(Picture { view, frame, figure });
    }
}

/// The work in progress.
struct Task {
    run: PlannedRun,
    is_traced: bool,
    /// Events simulated so far, rounded up to whole slices.
    events: u64,
    stage: Stage,
}

enum Stage {
    Simulate(Box<FirstRun>),
    /// Evaluation cannot be interrupted, so it has a slice of its own.
    Evaluate(Arc<Recording>),
    Profile(Box<Profiler>),
}

/// A cache of runs that evicts the least recently used. It works on one run at a time, and abandons that work if it is asked for another.
#[derive(Default)]
pub struct RunStore {
    /// The most recently used run is the last.
    runs: Vec<(RunKey, StoredRun)>,
    task: Option<Task>,
    pinned: Option<RunKey>,
    /// The run whose causes will probably be asked for, with its trace once it has one.
    explained: Option<(RunKey, Option<Arc<RequestTrace>>)>,
    skips_incidents: bool,
    pub(crate) recordings: Recordings,
}

impl RunStore {
    /// The maximum number of recordings.
    pub const MAX_RECORDINGS: u64 = 8;
    /// The memory limit of all recordings.
    pub const MAX_RECORDING_BYTES: u64 = 96_000_000;
    /// The limit on the estimated size of all other results.
    pub(crate) const MAX_RESULT_BYTES: u64 = 16_000_000;
    const MAX_PROFILES: u64 = 4;

    /// A store whose summaries are not displayed, and so need no fault-free run for the cost of an incident.
    pub fn for_studies() -> Self {
        Self { skips_incidents: true, ..Self::default() }
    }

    /// Plans a run, unless its design is in use.
    ///
    /// # Errors
    /// If the design is invalid.
    pub fn plan(&self, document: &Document, seed: u32) -> Result<PlannedRun, Issues> {
        self.plan_with(RunKey::of(document, seed), &|| {
            netsplit_scenario::runner::plan(document).map(Arc::new)
        })
    }

    /// Like [`Self::plan`], with the planner of the key's design.
    ///
    /// # Errors
    /// Those of `planner`.
    pub fn plan_with(
        &self,
        mut key: RunKey,
        planner: &dyn Fn() -> Result<Arc<Plan>, Issues>,
    ) -> Result<PlannedRun, Issues> {
        // Keys that share their text compare without reading it.
        let mut keys =
            self.runs.iter().map(|(key, _)| key).chain(self.task.iter().map(|task| &task.run.key));
        if let Some(known) = keys.find(|other| other.has_design_of(&key)) {
            key.scenario.clone_from(&known.scenario);
        }
        let recorded =
            self.runs.iter().filter_map(|(key, run)| Some((key, &run.recorded.as_ref()?.plan)));
        let mut plans =
            recorded.chain(self.task.iter().map(|task| (&task.run.key, &task.run.plan)));
        let known = plans.find(|(other, _)| other.has_design_of(&key));
        Ok(PlannedRun { plan: known.map_or_else(planner, |(_, plan)| Ok(Arc::clone(plan)))?, key })
    }

    /// The parts of a run, if they include `detail`.
    pub fn peek(&self, key: &RunKey, detail: Detail) -> Option<&StoredRun> {
        self.find(key).filter(|run| run.has(detail))
    }

    /// The plan and the recording of a valid design. A run that is not stored is simulated in one call, but is neither evaluated nor kept, so it
    /// displaces no other run and no work in progress.
    pub fn recording(&self, document: &Document, seed: u32) -> Option<(Arc<Plan>, Arc<Recording>)> {
        let PlannedRun { key, plan } = self.plan(document, seed).ok()?;
        let recording = match self.find(&key).and_then(|run| run.recorded.as_ref()) {
            Some(recorded) => Arc::clone(&recorded.recording),
            None => Arc::new(netsplit_scenario::runner::simulation(&plan, seed, None).run()),
        };
        Some((plan, recording))
    }

    /// Like [`Self::peek`], and marks the run as recently used.
    pub fn get(&mut self, key: &RunKey, detail: Detail) -> Option<&mut StoredRun> {
        self.peek(key, detail)?;
        Some(self.entry(key))
    }

    /// Simulates up to `events` events towards a run, and returns the run once it has `detail`.
    pub fn advance(
        &mut self,
        run: &PlannedRun,
        detail: Detail,
        events: u32,
    ) -> Option<&mut StoredRun> {
        if self.peek(&run.key, detail).is_none() {
            let is_traced = detail >= Detail::Recording;
            let task = self.task.take();
            let task = task.filter(|task| task.run.key == run.key && task.is_traced >= is_traced);
            let task = task.unwrap_or_else(|| self.start(run, detail));
            self.task = self.resume(task, detail, events);
        }
        self.get(&run.key, detail)
    }

    /// Computes a run in one call.
    pub fn complete(&mut self, run: &PlannedRun, detail: Detail) -> &mut StoredRun {
        while self.advance(run, detail, u32::MAX).is_none() {}
        self.entry(&run.key)
    }

    /// Adds the recording of a run that was simulated elsewhere.
    pub fn insert(&mut self, run: &PlannedRun, recording: Arc<Recording>) {
        let recorded = Some(RecordedRun::new(&run.plan, recording));
        *self.entry(&run.key) = StoredRun { recorded, ..StoredRun::default() };
        self.trim();
    }

    /// Adds the metrics and check outcomes of a run that was simulated elsewhere.
    pub fn insert_answers(&mut self, key: &RunKey, answers: RunResults) {
        self.entry(key).answers.get_or_insert_with(|| Arc::new(answers));
        self.trim();
    }

    /// The results of a run that a [`Simulator`](crate::guidance::Simulator) has added. It marks the run as recently used.
    pub(crate) fn measured(&mut self, key: &RunKey) -> Option<Arc<MeasuredRun>> {
        self.find(key)?;
        self.entry(key).measured.clone()
    }

    /// All such runs, the most recently used first.
    pub(crate) fn all_measured(&self) -> impl Iterator<Item = &MeasuredRun> {
        self.runs.iter().rev().filter_map(|(_, run)| run.measured.as_deref())
    }

    pub(crate) fn has_measured(&self, key: &RunKey) -> bool {
        self.find(key).is_some_and(|run| run.measured.is_some())
    }

    pub(crate) fn insert_measured(&mut self, key: &RunKey, run: Arc<MeasuredRun>) {
        self.entry(key).measured = Some(run);
        self.trim();
    }

    pub(crate) fn insert_profile(&mut self, key: &RunKey, profile: Profile) {
        self.entry(key).profile = Some(Arc::new(profile));
        self.trim();
    }

    /// Protects a run from eviction, in place of the last pinned run.
    pub fn pin(&mut self, key: &RunKey) {
        self.pinned = Some(key.clone());
        self.trim();
    }

    /// Announces that the causes of a run will be asked for. If it is still to be simulated, it may trace them at once.
    pub fn expect_causes(&mut self, key: &RunKey) {
        self.explained.take_if(|(other, _)| other != key);
        self.explained.get_or_insert_with(|| (key.clone(), None));
    }

    /// The trace of a run whose causes need no rerun.
    pub fn trace(&self, key: &RunKey) -> Option<&Arc<RequestTrace>> {
        self.explained.as_ref().filter(|(other, _)| other == key)?.1.as_ref()
    }

    /// The source of the steps of a run's requests.
    pub(crate) fn tracer(&self, key: &RunKey, plan: &Arc<Plan>, recording: &Recording) -> Tracer {
        self.trace(key).cloned().map_or_else(
            || {
                self.recordings.count(Effort::STARTED);
                Tracer::rerun(plan, recording, key.seed)
            },
            Tracer::Known,
        )
    }

    /// The simulation of a run that is in progress, and the number of its events so far.
    pub fn simulation(&self, key: &RunKey) -> Option<(&Simulation, u64)> {
        match self.task.as_ref().filter(|task| task.run.key == *key)? {
            Task { stage: Stage::Simulate(first), events, .. } => {
                Some((&first.simulation, *events))
            }
            _ => None,
        }
    }

    /// True for the run that the work in progress belongs to.
    pub fn is_computing(&self, key: &RunKey) -> bool {
        self.task.as_ref().is_some_and(|task| task.run.key == *key)
    }

    /// Truncates a run that is being simulated, and changes its key so that it never stands in for the complete run.
    pub fn cut_short(&mut self, run: &mut PlannedRun) {
        if let Some(task) = self.task.as_mut().filter(|task| task.run.key == run.key)
            && let Stage::Simulate(first) = &mut task.stage
        {
            first.simulation.cut_short();
            run.key.stopped_after = Some(task.events);
            task.run.key.stopped_after = Some(task.events);
        }
    }

    /// Abandons the work in progress.
    pub fn cancel(&mut self) {
        self.task = None;
    }

    /// The simulations so far, with those of its analyses and evaluations. The request figure may repeat a run on its own.
    pub fn effort(&self) -> Effort {
        self.recordings.effort()
    }

    fn find(&self, key: &RunKey) -> Option<&StoredRun> {
        self.runs.iter().rfind(|(other, _)| other == key).map(|(_, run)| run)
    }

    /// Finds or adds a run, and marks it as recently used.
    fn entry(&mut self, key: &RunKey) -> &mut StoredRun {
        let entry = match self.runs.iter().rposition(|(other, _)| other == key) {
            Some(index) => self.runs.remove(index),
            None => (key.clone(), StoredRun::default()),
        };
        let index = self.runs.len();
        self.runs.push(entry);
        &mut self.runs[index].1
    }

    fn start(&mut self, run: &PlannedRun, detail: Detail) -> Task {
        let (seed, is_traced) = (run.key.seed, detail >= Detail::Recording);
        let stage = match self.find(&run.key).map(|stored| (&stored.recorded, &stored.summary)) {
            Some((Some(RecordedRun { plan, recording, .. }), Some(summary)))
                if detail == Detail::Profile =>
            {
                let tracer = self.tracer(&run.key, plan, recording);
                Stage::Profile(Box::new(Profiler::with(plan, recording, summary.clone(), tracer)))
            }
            Some((Some(recorded), _)) => Stage::Evaluate(Arc::clone(&recorded.recording)),
            _ if !is_traced && let Some(recording) = self.recordings.find(&run.plan, seed) => {
                Stage::Evaluate(recording)
            }
            _ => {
                let level = if is_traced { Level::Full } else { Level::Totals };
                let simulation =
                    Simulation::at_level(Arc::clone(&run.plan), Seed(seed.into()), level);
                let is_explained = self.explained.as_ref().is_some_and(|(key, _)| *key == run.key);
                self.recordings.count(Effort::STARTED);
                Stage::Simulate(
                    FirstRun::new(simulation, &run.plan, is_traced && is_explained).into(),
                )
            }
        };
        Task { run: run.clone(), is_traced, events: 0, stage }
    }

    /// Does one slice of a task, and returns the task unless it is done.
    fn resume(&mut self, mut task: Task, detail: Detail, events: u32) -> Option<Task> {
        task.events += u64::from(events);
        task.stage = match task.stage {
            Stage::Simulate(mut first) => match first.advance(events) {
                Progress::Running => Stage::Simulate(first),
                Progress::Ended => {
                    let (PlannedRun { key, plan }, recording) =
                        (&task.run, Arc::new(first.simulation.finish()));
                    if let Some(trace) = first.trace {
                        self.explained = Some((key.clone(), Some(trace.into())));
                    }
                    self.recordings.count(Effort { simulations: 0, events: recording.events });
                    if detail == Detail::Harms && !task.is_traced && key.stopped_after.is_none() {
                        self.recordings.insert(plan, key.seed, &recording);
                    }
                    Stage::Evaluate(recording)
                }
            },
            Stage::Profile(mut profiler) => {
                if profiler.advance(events) == Progress::Ended {
                    self.insert_profile(&task.run.key, profiler.finish());
                    return None;
                }
                Stage::Profile(profiler)
            }
            Stage::Evaluate(recording) => {
                let is_shown = task.is_traced && detail != Detail::Harms;
                self.evaluate(
                    &task.run,
                    &recording,
                    if is_shown { Detail::Summary } else { detail },
                );
                if task.is_traced {
                    let recorded = RecordedRun::new(&task.run.plan, recording);
                    self.entry(&task.run.key).recorded = Some(recorded);
                }
                self.trim();
                return None;
            }
        };
        Some(task)
    }

    /// Evaluation reads no trace, so a run that is repeated for its trace keeps its summary.
    fn evaluate(&mut self, run: &PlannedRun, recording: &Recording, detail: Detail) {
        let needs_summary = detail >= Detail::Summary;
        let facts = EvaluationContext::new(&run.plan, recording);
        self.recordings.offer_to(&facts);
        let shows_incident = run.plan.source.shown_metrics.iter().any(|id| is_incident_metric(id));
        if self.skips_incidents || !needs_summary || !shows_incident {
            skip_fault_free_run(&facts);
        }
        let stored = self.entry(&run.key);
        if detail == Detail::Harms {
            stored.outcome = Some(RunOutcome::of_trial(&facts).into());
        }
        if !needs_summary {
            stored.answers.get_or_insert_with(|| Arc::new(Design::evaluate_facts(&facts, None)));
        } else if stored.summary.is_none() {
            let summary = stored.summary.insert(evaluate(&facts));
            stored.answers = Some(Arc::new(RunResults::of(summary, recording)));
        }
    }
}
