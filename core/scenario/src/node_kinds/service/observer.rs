//! Startup metrics: startup time, ready replicas and crash loops.

use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, CheckResult, Derived, DisplayPriority, EvaluationContext, MetricDefinition,
    Observer, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{CrashCause, HealthChange, Observed, StartupChange};

use crate::censoring::censoring_time;

/// The observer of process startups.
pub(in crate::node_kinds) const STARTUPS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "no-crash-loop",
        name: "Absence of crash loops",
        applies: |plan| has_startup_probes(plan) || can_be_killed(plan),
        check: check_crash_loops,
    }],
    charts: &[ChartDefinition {
        id: "serving",
        title: "Ready replicas",
        unit: Unit::Count,
        applies: has_startup_probes,
        lines: |facts| {
            let readiness_level =
                |(observation, change)| (observation, i64::from(change == StartupChange::Done));
            facts.levels(startup_changes(facts).map(readiness_level))
        },
    }],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "serving",
        name: "Ready at the end",
        unit: Unit::Count,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of replicas that are running and have passed their startup probe when the run ends.",
        applies: has_startup_probes,
        measure: |facts| Some(facts.get::<Starts>().serving as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "started",
        name: "Replicas started",
        unit: Unit::Count,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of times that a replica started and passed its startup probe, over the whole run. Replicas that were already running when the run began do not count as startups.",
        applies: has_startup_probes,
        measure: |facts| {
            let starts = facts.get::<Starts>();
            let completed_starts = starts.all.iter().filter(|start| start.ready.is_some());
            Some(completed_starts.count() as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "longest_start",
        name: "Longest startup",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The longest time that a replica took to become ready, including restarts after failed startup probes. If a replica never becomes ready, its startup time is measured until the run ends.",
        applies: has_startup_probes,
        measure: longest_startup,
        note: no_note,
    },
    MetricDefinition {
        id: "restarts",
        name: "Restarts",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of restarts caused by failed startup probes, over the whole run.",
        applies: has_startup_probes,
        measure: |facts| {
            let starts = facts.get::<Starts>();
            let restart_counts = starts.all.iter().map(|start| start.given_up.len());
            Some(restart_counts.sum::<usize>() as f64)
        },
        note: no_note,
    },
];

/// One startup of a process, including its restarts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Start {
    /// The index of the process.
    pub process: u32,
    /// The start time.
    pub begun: Instant,
    /// The times at which a failed probe restarted the process.
    pub given_up: Vec<Instant>,
    /// The time at which the process became ready, if it did.
    pub ready: Option<Instant>,
    /// True if the process was stopped for another reason before it was ready.
    pub is_broken_off: bool,
}

/// The starts of all processes, in the order in which they began.
#[derive(Default)]
pub struct Starts {
    /// Every start.
    pub all: Vec<Start>,
    /// The number of processes that are ready at the end of the run.
    pub serving: usize,
}

impl Derived for Starts {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let processes = facts.plan.shape.processes.len();
        let events = startup_changes(facts)
            .map(|(observation, change)| (observation.process, observation.at, change));
        starts(processes, events)
    }
}

/// Groups the startup observations of each process into startups.
pub fn starts(
    processes: usize,
    events: impl Iterator<Item = (u32, Instant, StartupChange)>,
) -> Starts {
    let mut startups = Starts::default();
    let mut is_ready = vec![false; processes];
    let mut current_start: Vec<Option<usize>> = vec![None; processes];
    for (process, at, change) in events {
        let index = process as usize;
        is_ready[index] = change == StartupChange::Done;
        match (change, current_start[index]) {
            (StartupChange::Begun, None) => {
                current_start[index] = Some(startups.all.len());
                startups.all.push(Start {
                    process,
                    begun: at,
                    given_up: Vec::new(),
                    ready: None,
                    is_broken_off: false,
                });
            }
            (StartupChange::Done, Some(start_index)) => {
                startups.all[start_index].ready = Some(at);
                current_start[index] = None;
            }
            (StartupChange::GivenUp, Some(start_index)) => {
                startups.all[start_index].given_up.push(at);
            }
            // A stop after a failed probe is followed by a restart, within the same startup.
            (StartupChange::Stopped, Some(start_index))
                if startups.all[start_index].given_up.last() == Some(&at) => {}
            (StartupChange::Stopped, Some(start_index)) => {
                startups.all[start_index].is_broken_off = true;
                current_start[index] = None;
            }
            (StartupChange::Begun, Some(_)) | (_, None) => {}
        }
    }
    startups.serving = is_ready.into_iter().filter(|ready| *ready).count();
    startups
}

fn has_startup_probes(plan: &Plan) -> bool {
    let mut nodes = plan.settings[0].nodes.iter();
    nodes.any(|node| node.startup.is_some())
}

/// True if a liveness probe, an out-of-memory kill or a poison message can restart a running replica.
fn can_be_killed(plan: &Plan) -> bool {
    let mut nodes = plan.settings.iter().flat_map(|settings| &settings.nodes);
    nodes.any(|node| {
        node.liveness.is_some() || node.max_requests.is_some() || node.handlers.has_poison()
    })
}

fn startup_changes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, StartupChange)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|observation| match observation.what {
        Observed::Startup(change) => Some((observation, change)),
        _ => None,
    })
}

fn longest_startup(facts: &EvaluationContext<'_>) -> Option<f64> {
    let starts = facts.get::<Starts>();
    let uninterrupted_starts = starts.all.iter().filter(|start| !start.is_broken_off);
    let durations = uninterrupted_starts
        .map(|start| start.ready.unwrap_or(censoring_time(facts)) - start.begun);
    durations.max().map(Span::as_secs)
}

/// Checks for crash loops. A process is in a crash loop if it was restarted twice before becoming ready, or killed twice within ten minutes.
fn check_crash_loops(facts: &EvaluationContext<'_>) -> CheckResult {
    if let Some(failure) = repeated_kill_failure(facts) {
        return failure;
    }
    let starts = facts.get::<Starts>();
    let crash_loops = starts.all.iter().filter(|start| start.given_up.len() > 1);
    let crash_loops: Vec<_> = crash_loops.collect();
    let is_killable = can_be_killed(facts.plan);
    let summary = match crash_loops.len() {
        0 if is_killable => "No crash loop occurred: no replica was killed twice within 10 minutes or restarted more than once before it became ready.".to_owned(),
        0 => format!(
            "No replica was restarted more than once before it became ready (startups checked: {}).",
            starts.all.len()
        ),
        count => format!(
            "A crash loop occurred in {count} of {} startups: the replica was restarted more than once before it became ready.",
            starts.all.len()
        ),
    };
    let evidence = crash_loops.first().map(|start| Evidence {
        at: start.given_up[1].as_secs(),
        requests: Vec::new(),
        processes: vec![start.process],
        says: format!(
            "The replica started at {:.1} s and was restarted {} times without becoming ready.",
            start.begun.as_secs(),
            start.given_up.len()
        ),
    });
    let completed_starts = starts.all.iter().filter(|start| start.ready.is_some());
    let unfinished_starts =
        starts.all.iter().filter(|start| start.ready.is_none() && !start.is_broken_off);
    let unfinished_restarts = facts.recording.observations.iter().filter(|seen| {
        kill_cause(seen).is_some() && facts.recording.unfinished.is_unready(seen.process)
    });
    // If replicas can be killed, the check is conclusive even when no replica started during the run.
    let cases = completed_starts.count() + usize::from(is_killable);
    CheckResult::checked(cases, "completed replica startups", summary, evidence)
        .unless_unfinished(unfinished_restarts.count(), "restarts")
        .unless_unfinished(unfinished_starts.count(), "startups")
}

/// The cause of the kill that an observation records, if any.
fn kill_cause(observation: &Observation) -> Option<&'static str> {
    match observation.what {
        Observed::Health { change: HealthChange::Killed, .. } => Some("failed its liveness probe"),
        Observed::Killed(CrashCause::OutOfMemory) => Some("ran out of memory"),
        Observed::Killed(CrashCause::Poison) => Some("crashed on a poison message"),
        _ => None,
    }
}

/// Fails if a process was killed twice within the ten minutes after which Kubernetes resets its backoff.
fn repeated_kill_failure(facts: &EvaluationContext<'_>) -> Option<CheckResult> {
    let mut last_kills = vec![None; facts.plan.shape.processes.len()];
    let observations = facts.recording.observations.iter();
    let mut kills =
        observations.filter_map(|observation| Some((observation, kill_cause(observation)?)));
    let (second_kill, cause) = kills.find(|(observation, _)| {
        let previous = last_kills[observation.process as usize].replace(observation.at);
        previous.is_some_and(|at| observation.at - at < Span::from_millis(600_000))
    })?;
    let evidence = Evidence {
        at: second_kill.at.as_secs(),
        requests: Vec::new(),
        processes: vec![second_kill.process],
        says: format!("The replica {cause} after an earlier restart."),
    };
    let summary = "A crash loop occurred: a replica was killed twice within 10 minutes.";
    Some(CheckResult::failed(summary.to_owned(), evidence))
}

fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    match observation.what {
        Observed::Startup(change @ (StartupChange::Done | StartupChange::GivenUp)) => {
            Some((change.word().to_owned(), change == StartupChange::GivenUp))
        }
        _ => None,
    }
}
