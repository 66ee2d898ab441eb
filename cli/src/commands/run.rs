//! `run`: simulates a scenario and prints the results.

use std::sync::Arc;
use std::time::Duration;

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis, MAX_EVENTS_TO_TRACE};
use netsplit_analysis::executor::block_on;
use netsplit_analysis::experiment::other_seeds::SeedCheck;
use netsplit_base::params::Issues;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::{self, Simulation};
use netsplit_labs::link::Link;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner;
use netsplit_scenario::runner::evaluate;

use crate::arguments::{Run, max_events};
use crate::cores::AllCores;
use crate::progress::Progress;
use crate::report::{self, Report};
use crate::{files, output};

/// The number of events between progress updates, which gives a few updates per second.
const EVENTS_PER_SLICE: u32 = 100_000;

/// Runs a scenario. Returns true if its objectives hold.
///
/// # Errors
/// If the scenario is invalid.
pub(super) fn run(run: &Run) -> Result<bool, Issues> {
    let junit = run.junit.as_deref();
    let markdown = run.markdown.as_deref();
    files::check_outputs(&run.selection.source, &[("--junit", junit), ("--markdown", markdown)])?;
    let link = run.selection.load()?;
    let scenario = link.document.scenario()?;
    let time_limit = run.max_seconds.map(Duration::from_secs);
    let plan = Arc::new(runner::plan(&link.document)?);
    let mut simulation = runner::simulation(&plan, link.seed, run.sample);
    if let Some(events) = max_events() {
        simulation = simulation.with_budget(events);
    }
    let is_timed_out = start_deadline_timer(time_limit);
    let (finished_run, recordings) = simulate(plan, simulation, &is_timed_out);
    let mut settled_run = finished_run.clone();
    let mut diagnosis = Diagnosis::default();
    let seed = link.seed;
    let progress = rayon::in_place_scope(|scope| {
        scope.spawn(|_| SeedCheck::settle(&mut settled_run, seed, &is_timed_out));
        if !run.no_diagnosis {
            diagnosis = diagnose(&link, (&finished_run, &recordings), Depth::Report, &is_timed_out);
        } else if !is_timed_out() {
            diagnosis = Diagnosis::minimal(&finished_run, seed, &recordings);
        }
        Progress::spinner("trying further seeds")
    });
    drop(progress);
    if !run.no_diagnosis && run.sample.is_none() {
        let answers = answers_on_other_seed(&link, &settled_run.summary, &is_timed_out)?;
        diagnosis.answers.retain(|answer| answer.slo.is_some() || answers.is_empty());
        diagnosis.answers.extend(answers);
    }
    let report = Report::new(&settled_run, &scenario, link.seed, diagnosis);
    let write_results = [
        junit.map(|file| files::write(file, &report::junit_xml(&report))),
        markdown.map(|file| files::write(file, &report::markdown_report(&report))),
    ];
    if run.json {
        output::print_json(&report::run_json(&report))?;
    } else {
        let tables = run.verbose.then(|| report::format_tables(&finished_run));
        output::print(&report::text_report(&report, tables.as_deref()))?;
    }
    if report.summary.truncated.is_some() && time_limit.is_none() && !run.json {
        output::print_note(output::RAISE_LIMITS_ADVICE);
    }
    let write_errors = write_results.into_iter().flatten().filter_map(Result::err);
    Issues(write_errors.flat_map(|issues| issues.0).collect())
        .or(report.summary.outcome() == CheckOutcome::Yes)
}

/// The answers for the SLOs of `settled` that fail only on other seeds, on the first of those seeds.
fn answers_on_other_seed(
    link: &Link,
    settled: &Summary,
    is_timed_out: &dyn Fn() -> bool,
) -> Result<Vec<Answer>, Issues> {
    let failed = settled.objectives.iter().filter(|slo| slo.holds == CheckOutcome::No);
    let failed: Vec<_> = failed.filter_map(|slo| Some((slo.failing_seed?, &slo.want))).collect();
    let Some(&(seed, _)) = failed.first() else { return Ok(Vec::new()) };
    let link = Link { seed, ..link.clone() };
    let (run, recordings) = run_for_diagnosis(&link)?;
    let mut diagnosis = Diagnosis::tracing_at_most(&run, seed, f64::INFINITY, is_timed_out);
    diagnosis.answers.retain(|it| failed.iter().any(|(_, want)| it.slo.as_ref() == Some(want)));
    diagnosis.recordings = recordings;
    let progress = Progress::counter("diagnosing", "reruns");
    block_on(diagnosis.experiment(
        &link.document,
        (&run, seed),
        &AllCores(&progress),
        is_timed_out,
    ));
    Ok(diagnosis.answers)
}

/// Like [`netsplit_scenario::runner::run`], with a progress bar.
///
/// # Errors
/// If the scenario is invalid.
pub(super) fn run_with_progress(link: &Link) -> Result<runner::Run, Issues> {
    Ok(run_for_diagnosis(link)?.0)
}

/// Like [`run_with_progress`], with the fault-free run that the verdicts may have needed.
pub(super) fn run_for_diagnosis(link: &Link) -> Result<(runner::Run, Recordings), Issues> {
    let plan = Arc::new(runner::plan(&link.document)?);
    let simulation = runner::simulation(&plan, link.seed, None);
    Ok(simulate(plan, simulation, &|| false))
}

fn simulate(
    plan: Arc<Plan>,
    simulation: Simulation,
    is_timed_out: &dyn Fn() -> bool,
) -> (runner::Run, Recordings) {
    let recording = Arc::new(simulate_in_slices(simulation, is_timed_out));
    let _progress = Progress::spinner("checking the run");
    let recordings = Recordings::default();
    let facts = EvaluationContext::new(&plan, &recording);
    recordings.offer_to(&facts);
    let summary = evaluate(&facts);
    drop(facts);
    (runner::Run { plan, recording, summary }, recordings)
}

/// What a diagnosis is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Depth {
    /// A whole report, with the Impact.
    Report,
    /// Only the answers, however long their causes take to trace.
    Causes,
}

/// Finds the trigger, the cause and a fix of each failed SLO.
pub(super) fn diagnose(
    link: &Link,
    (run, recordings): (&runner::Run, &Recordings),
    depth: Depth,
    is_timed_out: &dyn Fn() -> bool,
) -> Diagnosis {
    let progress = Progress::counter("diagnosing", "reruns");
    let max_events = if depth == Depth::Report { MAX_EVENTS_TO_TRACE } else { f64::INFINITY };
    let mut diagnosis = Diagnosis::tracing_at_most(run, link.seed, max_events, is_timed_out);
    diagnosis.recordings = recordings.clone();
    let (design, run, cores) = (&link.document, (run, link.seed), AllCores(&progress));
    if depth == Depth::Report {
        block_on(diagnosis.review_and_experiment(design, run, &cores, is_timed_out));
    } else {
        block_on(diagnosis.experiment(design, run, &cores, is_timed_out));
    }
    diagnosis
}

/// Simulates in slices, to show progress and to stop at the time limit. Slicing does not change the results.
fn simulate_in_slices(mut simulation: Simulation, is_timed_out: &dyn Fn() -> bool) -> Recording {
    let progress = Progress::percent_bar("simulating");
    let mut log = ProgressLog::default();
    while simulation.advance(EVENTS_PER_SLICE) == simulation::Progress::Running {
        progress.set_fraction(simulation.progress());
        if let Some(line) = log.record_slice(simulation.progress()) {
            progress.log_if_hidden(&line);
        }
        if is_timed_out() {
            simulation.cut_short();
        }
    }
    simulation.finish()
}

/// Decides when a long run without a progress bar logs its progress: first after two million events, then every 10 % of the run.
#[derive(Default)]
struct ProgressLog {
    slice_count: u32,
    last_logged_tenths: Option<u32>,
}

impl ProgressLog {
    /// The number of slices before the first progress line.
    const QUIET_SLICES: u32 = 20;

    /// Maximum number of slices between two progress lines.
    const MAX_GAP_SLICES: u32 = 300;

    /// Counts a slice, and returns a progress line if it is time to print one.
    fn record_slice(&mut self, fraction: f64) -> Option<String> {
        self.slice_count += 1;
        let tenths = Some((fraction * 10.0) as u32);
        if self.slice_count < Self::QUIET_SLICES
            || tenths == self.last_logged_tenths && self.slice_count < Self::MAX_GAP_SLICES
        {
            return None;
        }
        (self.slice_count, self.last_logged_tenths) = (0, tenths);
        Some(format!("Still simulating: {:.0} % done.", fraction * 100.0))
    }
}

/// Starts a timer, and returns a function that tests whether `limit` has elapsed.
#[expect(
    clippy::disallowed_types,
    reason = "whoever waits at a terminal has a clock of another kind than the simulation"
)]
fn start_deadline_timer(limit: Option<Duration>) -> impl Fn() -> bool {
    let started_at = std::time::Instant::now();
    move || limit.is_some_and(|limit| started_at.elapsed() >= limit)
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_engine::recording::Digest;
    use netsplit_labs::presets;
    use netsplit_scenario::runner;
    use netsplit_scenario::scenario::Document;

    fn simulate_document(
        document: &Document,
        seed: u32,
        limit: Option<Duration>,
    ) -> (Summary, Digest) {
        let plan = Arc::new(runner::plan(document).unwrap());
        let simulation = runner::simulation(&plan, seed, None);
        let (run, _) = simulate(plan, simulation, &start_deadline_timer(limit));
        (run.summary, run.recording.digest())
    }

    #[test]
    fn only_a_long_run_logs_progress() {
        let logged_lines = |slices: u32| -> Vec<_> {
            let mut log = ProgressLog::default();
            let fractions = (1..slices).map(|slice| f64::from(slice) / f64::from(slices));
            fractions.filter_map(|fraction| log.record_slice(fraction)).collect()
        };
        assert_eq!(logged_lines(20), [""; 0]);
        assert_eq!(logged_lines(40), ["Still simulating: 50 % done."]);
        assert_eq!(logged_lines(2000).len(), 10);
        assert!(logged_lines(100_000).len() >= 100);
    }

    #[test]
    fn simulating_in_slices_gives_the_same_run() {
        let document = presets::first().document();
        let (_, sliced_digest) = simulate_document(&document, 5, None);
        let recording = runner::run(&document, 5).unwrap().recording;
        assert_eq!(sliced_digest, recording.digest());
    }

    #[test]
    fn a_time_limit_marks_the_run_as_truncated() {
        let mut document = presets::first().document();
        document.set("duration", "600s".into()).unwrap();
        let (summary, _) = simulate_document(&document, 1, Some(Duration::ZERO));
        let reason = summary.truncated.clone().expect("it is cut short");
        assert!(reason.contains("would take too long"), "{reason}");
        assert_eq!(summary.outcome(), CheckOutcome::Undecided);
    }
}
