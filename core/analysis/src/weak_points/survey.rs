//! Runs the incidents of one design, each against the same run without it.

use std::cmp::Reverse;
use std::sync::{Arc, OnceLock};

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{Field, Issue, Issues};
use netsplit_base::sort;
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::time::Span;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::evaluation::harm_list::{HarmList, Victim};
use netsplit_scenario::evaluation::recordings::{Effort, Recordings};
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Names;
use serde::{Deserialize, Serialize};

use super::cell::{
    BrokenCheck, Cell, CellHarm, Evidence, State, state_of_count, state_of_suffering,
};
use super::incident::{
    CellKey, Incident, Incidents, has_incidents, with_duration, without_incidents,
};
use super::suffering::{Suffering, share_of_requests};
use super::timing::Timing;
use super::untested::Untested;
use super::usage::Usage;
use super::words::{CELL_WIDTH, NARROW_CELL_WIDTH, Wording};
use crate::diagnosis::review::{Impact, MeasuredHarm, Rerun};
use crate::distinct::distinct;
use crate::experiment::activity::Activity;
use crate::experiment::diagnosis::diagnosed_run;
use crate::guidance::simulator::{Sample, without_lesson};

/// A harm that ends within this many seconds of the end of the run may not be over.
const END_MARGIN: f64 = 1.0;

/// A run without an incident.
struct Baseline {
    rerun: Rerun,
    activity: Activity,
}

impl Baseline {
    fn of(run: Run, harms: HarmList) -> Self {
        let activity = Activity::of(&run.plan, &run.recording);
        Self { rerun: Rerun { summary: run.summary, harms }, activity }
    }
}

/// How much a survey learns from its calm run.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum CalmRun {
    /// Also its notices about unset defaults.
    Diagnosed,
    /// Only what a comparison with another design needs.
    Compared,
}

/// A design without its own incidents, its calm run, and the incidents to try on it.
pub struct Survey {
    design: Document,
    /// The design with its own incidents, if it has any.
    pub(super) as_written: Option<Document>,
    pub(super) plan: Arc<Plan>,
    pub(super) seed: u32,
    incidents: Incidents,
    pub(super) usage: Usage,
    pub(super) calm_run: CalmRun,
    calm: Baseline,
    /// The same run, as the search for a fix compares it.
    pub(super) calm_sample: Sample,
    /// The calm run for each other duration that an incident may need. Each is simulated on first use.
    baselines: Vec<(Span, OnceLock<Option<Baseline>>)>,
    pub(super) recordings: Recordings,
}

impl Survey {
    /// Removes the incidents of a design, and runs it once.
    ///
    /// # Errors
    /// If the scenario is invalid, or that run is truncated.
    pub fn new(document: &Document, seed: u32) -> Result<Self, Issues> {
        Self::with(document, seed, CalmRun::Diagnosed, Recordings::default())
    }

    /// The survey of a design that is only compared with another.
    pub(super) fn for_comparison(
        document: &Document,
        seed: u32,
        recordings: &Recordings,
    ) -> Option<Self> {
        Self::with(document, seed, CalmRun::Compared, recordings.clone()).ok()
    }

    pub(crate) fn with(
        document: &Document,
        seed: u32,
        calm_run: CalmRun,
        recordings: Recordings,
    ) -> Result<Self, Issues> {
        runner::plan(document)?;
        let design = without_incidents(document)?;
        let scenario = design.scenario()?;
        let plan = Arc::new(runner::plan(&design)?);
        let run = match calm_run {
            CalmRun::Diagnosed => {
                let run = diagnosed_run(&plan, seed);
                recordings.count(Effort::of(&run.recording));
                run
            }
            // `Usage` reads the trace.
            CalmRun::Compared => traced_run(&recordings, &plan, seed),
        };
        if run.summary.truncated.is_some() {
            let problem = "the run without failures was truncated, so there is nothing to compare with; shorten the duration or lower the request rate";
            return Err(Issue::whole(problem.to_owned()).into());
        }
        let incidents = Incidents::of(&plan, &scenario.write());
        let timings = incidents.usual.iter().chain(&incidents.total_outages).map(|it| it.timing);
        let durations = distinct(timings.flat_map(|it| [it.duration, it.extended().duration]));
        let calm_sample = Sample::of_run(&design, &run, seed);
        Ok(Self {
            usage: Usage::of(&scenario, &plan, &run.recording),
            calm: Baseline::of(run, calm_sample.runs[0].harms().clone()),
            calm_sample,
            calm_run,
            baselines: durations.into_iter().map(|it| (it, OnceLock::new())).collect(),
            recordings,
            as_written: Some(without_lesson(document)).filter(|it| has_incidents(it, &design)),
            design,
            plan,
            seed,
            incidents,
        })
    }

    /// The design without its incidents. [`Incident::scenario`] turns it into the scenario of a cell.
    pub fn design(&self) -> &Document {
        &self.design
    }

    /// The results of the calm run. Each cell simulates about as many events.
    pub fn calm(&self) -> &Summary {
        &self.calm.rerun.summary
    }

    pub(super) fn calm_harms(&self) -> &HarmList {
        &self.calm.rerun.harms
    }

    /// The simulations so far.
    pub fn effort(&self) -> Effort {
        self.recordings.effort()
    }

    /// The caveats of the calm run, and the guesses of an import that every cell rests on.
    pub fn caveats(&self) -> Vec<Caveat> {
        let (design, topology) = (&self.design, &self.plan.shape.topology);
        let is_assumed = |path: String| design.is_assumed(&path);
        let mut guesses = self.plan.assumptions.caveats();
        if topology.routes.iter().any(|call| is_assumed(format!("calls.{}.timeout", call.name))) {
            guesses.push("Where the imported files show no timeout, retry or fallback, the model assumes that there is none. Set the real policies under `calls`.".to_owned());
        }
        let mut rates = topology.nodes.iter().map(|node| format!("workload.{}.rate", node.name));
        if rates.any(|path| design.get(&path).is_some() && is_assumed(path)) {
            guesses.push(
                "The request rate is assumed. Set the real rate under `workload`.".to_owned(),
            );
        }
        let others = self.calm().caveats.iter().filter(|it| it.code != CaveatCode::Assumption);
        let others = others.map(|caveat| caveat.code.with(caveat.text.clone()));
        distinct(guesses.into_iter().map(|text| CaveatCode::Assumption.with(text)).chain(others))
    }

    /// The incidents of the table, row by row.
    pub fn incidents(&self) -> &[Incident] {
        &self.incidents.usual
    }

    /// The incidents that are tried only on request: the loss of a lone zone, or of all instances of a node.
    pub fn total_outages(&self) -> &[Incident] {
        &self.incidents.total_outages
    }

    /// The incident of a cell, if the design has that part.
    pub fn incident(&self, key: &CellKey) -> Option<&Incident> {
        self.incidents().iter().chain(self.total_outages()).find(|incident| incident.key == *key)
    }

    /// Lets the incidents of another design's cells share their calm runs too.
    pub(super) fn with_calm_runs_for(mut self, cells: &[Cell]) -> Self {
        let durations = distinct(cells.iter().map(|cell| cell.incident.timing.duration));
        self.baselines.extend(durations.into_iter().map(|it| (it, OnceLock::new())));
        self
    }

    /// Runs one incident, for longer if its harm lasts. An incident that may lose data by chance also gets further seeds.
    pub fn cell(&self, incident: &Incident) -> Cell {
        self.settle(self.unsettled_cell(incident))
    }

    /// Like [`Self::cell`], without the further seeds.
    pub fn unsettled_cell(&self, incident: &Incident) -> Cell {
        if let Some(reason) = Untested::before_run(incident, &self.design, self.calm()) {
            return Cell::not_tested(incident, self.seed, reason);
        }
        let cell = self.cell_on_seed(incident, self.seed);
        let longer = cell.harms.iter().any(|it| persists(&it.harm, incident.timing)).then(|| {
            let timing = incident.timing.extended();
            self.cell_on_seed(&Incident { timing, ..incident.clone() }, self.seed)
        });
        longer.filter(|longer| longer.untested.is_none()).unwrap_or(cell)
    }

    /// Runs an incident exactly as it is.
    pub(super) fn cell_on_seed(&self, incident: &Incident, seed: u32) -> Cell {
        let scenario = incident.scenario(&self.design);
        let Ok(plan) = runner::plan(&scenario) else {
            return Cell::not_tested(incident, seed, Untested::Impossible);
        };
        let duration = incident.timing.duration;
        let (run, harms) = self.simulate(&Arc::new(plan), seed);
        let judge = |baseline: Option<&Baseline>| {
            let baseline = baseline.filter(|_| run.summary.truncated.is_none())?;
            let calm = &baseline.rerun;
            let impact = Impact::of_last_fault(&scenario, (&run, &harms), calm)?;
            let mut activity = Activity::of(&run.plan, &run.recording);
            activity.add(&baseline.activity);
            activity.add(&self.calm.activity);
            let cell = self.judge(incident, seed, (&run, &harms), &calm.summary, impact);
            Some(Cell { activity, ..cell })
        };
        let simulate_calm = || {
            let plan = runner::plan(&with_duration(&self.design, duration)).ok()?;
            let (run, harms) = self.simulate(&Arc::new(plan), seed);
            run.summary.truncated.is_none().then(|| Baseline::of(run, harms))
        };
        let unshared = OnceLock::new();
        let mut shared = self.baselines.iter().filter(|_| seed == self.seed);
        let baseline = shared.find(|it| it.0 == duration).map_or(&unshared, |it| &it.1);
        let cell = judge(if (duration, seed) == (self.plan.duration, self.seed) {
            Some(&self.calm)
        } else {
            baseline.get_or_init(simulate_calm).as_ref()
        });
        let is_missed = run.summary.truncated.is_none()
            && !run.summary.faults.last().is_some_and(FaultSpan::is_ever_active);
        let reason = if is_missed { Untested::Impossible } else { Untested::Truncated };
        cell.unwrap_or_else(|| Cell::not_tested(incident, seed, reason))
    }

    fn judge(
        &self,
        incident: &Incident,
        seed: u32,
        (run, list): (&Run, &HarmList),
        calm: &Summary,
        impact: Impact,
    ) -> Cell {
        let to_cell_harm = |harm: MeasuredHarm| {
            let spreads = !harm.is_unrelated && self.usage.avoids(&harm.victim, &incident.nodes);
            CellHarm::new(harm, spreads, list, incident.timing)
        };
        let harms: Vec<_> = impact.harms.into_iter().map(to_cell_harm).collect();
        let sufferings = Suffering::list(&harms, incident.timing);
        let lasting = harms.iter().filter(|it| persists(&it.harm, incident.timing));
        let evidence = Evidence {
            incident,
            share: share_of_requests(&sufferings, list, incident.timing),
            sufferings,
            counts: counted_harms(&harms),
            broken: BrokenCheck::list(run, calm),
            persisting: lasting.map(|it| it.harm.damage).min_by_key(|it| *it == Damage::Slow),
        };
        let doubt = (evidence.state() == State::NoHarm).then(|| {
            let recorded = (&*run.plan, &*run.recording);
            Untested::after_run(incident, &self.design, recorded, [&run.summary, calm])
        });
        if let Some(reason) = doubt.flatten() {
            return Cell { harms: harms.clone(), ..Cell::not_tested(incident, seed, reason) };
        }
        let mut worst_first = evidence.sufferings.clone();
        sort::by_key(&mut worst_first, |it| Reverse((state_of_suffering(it), it.hit as u64)));
        let victims = worst_first.iter().map(|it| &it.harm.victim);
        let victims = victims.filter(|victim| matches!(victim, Victim::Requests(_)));
        let wording = Wording { evidence: &evidence, survey: self };
        Cell {
            incident: incident.clone(),
            seed,
            state: evidence.state(),
            untested: None,
            rank: evidence.rank(),
            weakness: evidence.weakness(),
            broken: evidence.broken.iter().map(|check| check.name.clone()).collect(),
            guarantees: evidence.guarantees(),
            share: evidence.share,
            clients: distinct(victims.flat_map(|victim| self.usage.clients(victim, &self.plan))),
            words: wording.few_words(CELL_WIDTH),
            short_words: wording.few_words(NARROW_CELL_WIDTH),
            statement: wording.statement(),
            impact: impact.text,
            subjects: evidence.subjects(),
            harms: harms.clone(),
            activity: Activity::default(),
        }
    }

    pub(super) fn simulate(&self, plan: &Arc<Plan>, seed: u32) -> (Run, HarmList) {
        let recording = self.recordings.record(plan, seed);
        let facts = EvaluationContext::new(plan, &recording);
        let (summary, harms) = (summarise(&self.recordings, &facts), HarmList::of(&facts));
        drop(facts);
        (Run { plan: Arc::clone(plan), recording, summary }, harms)
    }

    pub(super) fn names(&self) -> Names<'_> {
        Names(&self.plan.shape.topology)
    }
}

/// A trial whose recording has the trace.
pub(super) fn traced_run(recordings: &Recordings, plan: &Arc<Plan>, seed: u32) -> Run {
    let recording = Arc::new(runner::record(plan, seed, Level::Full));
    recordings.count(Effort::of(&recording));
    let summary = summarise(recordings, &EvaluationContext::new(plan, &recording));
    Run { plan: Arc::clone(plan), recording, summary }
}

fn summarise(recordings: &Recordings, facts: &EvaluationContext<'_>) -> Summary {
    skip_fault_free_run(facts);
    recordings.offer_to(facts);
    runner::evaluate_trial(facts)
}

/// True if a failure or a delay is not over when the run ends.
fn persists(harm: &MeasuredHarm, timing: Timing) -> bool {
    harm.values.is_some()
        && (harm.is_lower_bound || harm.until + END_MARGIN >= timing.duration.as_secs())
}

/// The harms that the incident adds and that are only counted, the worst first.
pub(super) fn counted_harms(harms: &[CellHarm]) -> Vec<&MeasuredHarm> {
    let harms = harms.iter().map(|it| &it.harm);
    let all: Vec<_> = harms.filter(|harm| harm.values.is_none() && !harm.is_unrelated).collect();
    let total = |metric: Option<&str>| {
        let same = all.iter().filter(|harm| harm.metric.as_deref() == metric);
        same.map(|harm| harm.count).sum::<u64>()
    };
    // A redelivered event is also a duplicate write of its handler.
    let is_restated = |harm: &MeasuredHarm| {
        let metric = harm.metric.as_deref();
        let mut results = Declaration::all().filter(|it| it.restated_metric.is_some());
        results.any(|it| it.restated_metric == metric && total(Some(it.id)) >= total(metric))
    };
    let mut counted: Vec<_> = all.iter().copied().filter(|harm| !is_restated(harm)).collect();
    sort::by_key(&mut counted, |harm| Reverse((state_of_count(harm), harm.count)));
    counted
}
