//! Registry metrics: how long dead instances stay listed, and the requests sent to them.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::Polarity;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimelineDefinition,
    no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{DeploymentChange, Observed};
use netsplit_machines::detection::MemberStatus;

use super::plan::Settings;
use crate::censoring::{censoring_time, overrun};

/// The observer of service registries.
pub(in crate::node_kinds) const REGISTRIES: Observer = Observer {
    metrics: &METRICS,
    timelines: &[TimelineDefinition { applies: has_registries, find: timelines }],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "misdirected",
        name: "Calls to dead instances",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of attempts in the measurement window that went to a crashed instance because the caller's list of instances was stale.",
        applies: has_registries,
        measure: |facts| {
            Some(count_in_window(facts, &facts.get::<RegistrationHistory>().misdirected_call_times))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "delisted",
        name: "Time to deregister",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The mean time from an instance's crash until the registry removed it. If a crashed instance is never removed from the registry and does not restart, its deregistration time is measured until the run ends.",
        applies: has_registries,
        measure: |facts| mean_time_after_crash(facts, |crash| crash.deregistered_at),
        note: no_note,
    },
    MetricDefinition {
        id: "forgotten",
        name: "Stale routing time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The mean time for which callers kept sending requests to an instance after it crashed. Callers cache the instance list, so they keep calling a crashed instance even after the registry removes it.",
        applies: has_registries,
        measure: stale_routing_time,
        note: no_note,
    },
    MetricDefinition {
        id: "wrongly_delisted",
        name: "False deregistrations",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The number of times in the measurement window that a registry removed a running instance because its TTL expired before its next heartbeat.",
        applies: has_registries,
        measure: |facts| {
            Some(count_in_window(facts, &facts.get::<RegistrationHistory>().false_removals))
        },
        note: no_note,
    },
];

fn has_registries(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

/// A crash of a process that registers.
#[derive(Clone, Copy, Debug)]
struct Crash {
    at: Instant,
    /// When the registry removed the process.
    deregistered_at: Option<Instant>,
    /// The time of the last attempt sent to the crashed process, or of the crash if there was none.
    last_call: Instant,
    /// When the process restarted.
    restarted_at: Option<Instant>,
}

/// Whether a process is up, and whether it is listed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct InstanceState {
    is_down: bool,
    is_unlisted: bool,
}

/// Crashes and listings of the processes that register.
#[derive(Default)]
struct RegistrationHistory {
    crashes: Vec<Crash>,
    misdirected_call_times: Vec<Instant>,
    /// The times at which the registry removed a running process (false positives).
    false_removals: Vec<Instant>,
    /// Changes of state of each process.
    state_changes: SortedMap<u32, Vec<(Instant, InstanceState)>>,
}

impl Derived for RegistrationHistory {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let registries = facts.plan.nodes_with::<Settings>();
        let services = registries.flat_map(|(_, registry)| &registry.services);
        let processes = services.flat_map(|(_, processes)| processes.clone());
        let mut instances = processes.map(|process| (process, Instance::default())).collect();
        let mut history = Self::default();
        for observation in &facts.recording.observations {
            history.observe(observation, &mut instances);
        }
        history
    }
}

/// A process that registers.
#[derive(Clone, Copy, Debug, Default)]
struct Instance {
    state: InstanceState,
    /// The index of the process's crash, while it is down.
    crash_index: Option<usize>,
    /// True from the start of a graceful shutdown until the replica is created again.
    is_leaving: bool,
}

impl RegistrationHistory {
    fn observe(&mut self, observation: &Observation, instances: &mut SortedMap<u32, Instance>) {
        match observation.what {
            Observed::Thinks { of, opinion } => {
                if let Some(instance) = instances.get_mut(&of) {
                    let is_failed = opinion == MemberStatus::Failed;
                    if of == observation.process {
                        self.set_down(observation.at, is_failed, instance);
                        instance.is_leaving &= is_failed;
                    } else {
                        self.set_listed(observation.at, !is_failed, instance);
                    }
                    let states = self.state_changes.entry(of).or_default();
                    states.push((observation.at, instance.state));
                }
            }
            Observed::Deployment(
                change @ (DeploymentChange::Terminating | DeploymentChange::Created { .. }),
            ) => {
                if let Some(instance) = instances.get_mut(&observation.process) {
                    instance.is_leaving = change == DeploymentChange::Terminating;
                }
            }
            Observed::Misdirected { callee } => {
                self.misdirected_call_times.push(observation.at);
                if let Some(crash) =
                    instances.get(&callee).and_then(|instance| instance.crash_index)
                {
                    self.crashes[crash].last_call = observation.at;
                }
            }
            _ => {}
        }
    }

    fn set_down(&mut self, at: Instant, is_down: bool, instance: &mut Instance) {
        instance.state.is_down = is_down;
        if is_down && !instance.is_leaving {
            instance.crash_index = Some(self.crashes.len());
            self.crashes.push(Crash {
                at,
                deregistered_at: instance.state.is_unlisted.then_some(at),
                last_call: at,
                restarted_at: None,
            });
        } else if let Some(crash) = instance.crash_index.take() {
            self.crashes[crash].restarted_at = Some(at);
        }
    }

    fn set_listed(&mut self, at: Instant, is_listed: bool, instance: &mut Instance) {
        instance.state.is_unlisted = !is_listed;
        match instance.crash_index {
            _ if is_listed || instance.is_leaving => {}
            Some(crash) => {
                self.crashes[crash].deregistered_at.get_or_insert(at);
            }
            None => self.false_removals.push(at),
        }
    }
}

fn mean_time_after_crash(
    facts: &EvaluationContext<'_>,
    end_time: impl Fn(&Crash) -> Option<Instant>,
) -> Option<f64> {
    let (from, to) = facts.window();
    let history = facts.get::<RegistrationHistory>();
    let crashes = history.crashes.iter();
    let measured_crashes = crashes.filter(|crash| (from..to).contains(&crash.at));
    let times = measured_crashes.filter_map(|crash| match (end_time(crash), crash.restarted_at) {
        (Some(at), _) => Some(at - crash.at),
        (None, None) => Some(censoring_time(facts) - crash.at),
        (None, Some(_)) => None,
    });
    let times: Vec<_> = times.map(netsplit_base::time::Span::as_secs).collect();
    (!times.is_empty()).then(|| times.iter().sum::<f64>() / times.len() as f64)
}

/// Counts the instants that fall in the measured window.
fn count_in_window(facts: &EvaluationContext<'_>, times: &[Instant]) -> f64 {
    let (from, to) = facts.window();
    let in_window = times.iter().filter(|at| (from..to).contains(at));
    in_window.count() as f64
}

/// State timelines of the processes that register: down or up, listed or not.
fn timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let registry_timeline = |(node, settings): (&netsplit_base::topology::NodeShape, &Settings)| {
        let history = facts.get::<RegistrationHistory>();
        let services = settings.services.iter();
        let processes = services.flat_map(|(_, processes)| processes.clone());
        StateTimeline {
            id: format!("listed-{}", node.name),
            title: format!("Registrations in {}", node.label),
            definition:
                "Shows when each instance was down but still registered, and when it was running but not registered."
                    .to_owned(),
            rows: processes
                .map(|process| row(facts, &history, process))
                .collect(),
        }
    };
    facts.plan.nodes_with::<Settings>().map(registry_timeline).collect()
}

fn row(
    facts: &EvaluationContext<'_>,
    history: &RegistrationHistory,
    process: u32,
) -> StateTimelineRow {
    let changes = history.state_changes.get(&process).into_iter().flatten().copied();
    let end = (facts.recording.end, InstanceState::default());
    let mut last_change = (Instant::ZERO, InstanceState::default());
    let spans = changes.chain([end]).filter_map(|change| {
        let previous_change = std::mem::replace(&mut last_change, change);
        timeline_span(previous_change, change.0)
    });
    StateTimelineRow { label: facts.plan.process_label(process).to_owned(), spans: spans.collect() }
}

fn timeline_span(
    (from, state): (Instant, InstanceState),
    to: Instant,
) -> Option<StateTimelineSpan> {
    let (label, tone) = match (state.is_down, state.is_unlisted) {
        (false, false) => return None,
        (false, true) => ("up, but not registered", Tone::Busy),
        (true, false) => ("down, but still registered", Tone::Bad),
        (true, true) => ("down and deregistered", Tone::Good),
    };
    (from < to).then(|| StateTimelineSpan {
        from: from.as_secs(),
        to: to.as_secs(),
        says: label.to_owned(),
        tone,
    })
}

fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Misdirected { callee } = observation.what else {
        return None;
    };
    let name = facts.plan.process_label(callee);
    Some((format!("calls {name}, which is down but still in its endpoint list"), true))
}

/// Callers may keep calling a dead instance for as long as it is registered.
fn stale_routing_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    mean_time_after_crash(facts, |crash| {
        let is_registered = crash.deregistered_at.or(crash.restarted_at).is_none();
        Some(crash.last_call + overrun(facts, is_registered))
    })
}
