//! Registry metrics: how long dead instances stay listed, and the requests sent to them.

use netsplit_base::internal::SortedMap;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::Better;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, Facts, MetricDefinition, Observer, Shown, TimelineDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{DeploymentChange, Observed};
use netsplit_machines::detection::Opinion;

use super::plan::Settings;

/// The observer of service registries.
pub(in crate::node_kinds) const REGISTRIES: Observer = Observer {
    metrics: &METRICS,
    timelines: &[TimelineDefinition {
        applies: has_registries,
        find: timelines,
    }],
    tells: &[tell],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "misdirected",
        name: "Calls to dead instances",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Number of attempts in the measurement window that went to a crashed instance because the caller's list of instances was stale.",
        applies: has_registries,
        measure: |facts| Some(count(facts, &facts.get::<Lists>().misdirected)),
        note: no_note,
    },
    MetricDefinition {
        id: "delisted",
        name: "Time to deregister",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "The mean time from an instance's crash until the registry removed it. If a crashed instance is never removed from the registry and does not restart, its deregistration time is measured until the run ends.",
        applies: has_registries,
        measure: |facts| mean_time(facts, |crash| crash.delisted),
        note: no_note,
    },
    MetricDefinition {
        id: "forgotten",
        name: "Stale routing time",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "The mean time for which callers kept sending requests to an instance after it crashed. Callers cache the instance list, so they keep calling a crashed instance even after the registry removes it.",
        applies: has_registries,
        measure: |facts| mean_time(facts, |crash| Some(crash.last_call)),
        note: no_note,
    },
    MetricDefinition {
        id: "wrongly_delisted",
        name: "False deregistrations",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "The number of times in the measurement window that a registry removed a running instance because its TTL expired before its next heartbeat.",
        applies: has_registries,
        measure: |facts| Some(count(facts, &facts.get::<Lists>().mistakes)),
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
    /// Time at which it was dropped from the list.
    delisted: Option<Instant>,
    /// Time of the last attempt that went there; of its crash, if none did.
    last_call: Instant,
    /// Time at which it was back.
    over: Option<Instant>,
}

/// Whether a process is up, and whether it is listed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct State {
    is_down: bool,
    is_unlisted: bool,
}

/// Crashes and listings of the processes that register.
#[derive(Default)]
struct Lists {
    crashes: Vec<Crash>,
    misdirected: Vec<Instant>,
    /// Times at which a process that was up was dropped.
    mistakes: Vec<Instant>,
    /// Changes of state of each process.
    states: SortedMap<u32, Vec<(Instant, State)>>,
}

impl Derived for Lists {
    fn of(facts: &Facts<'_>) -> Self {
        let registries = facts.plan.nodes_with::<Settings>();
        let services = registries.flat_map(|(_, own)| &own.services);
        let processes = services.flat_map(|(_, processes)| processes.clone());
        let mut known = processes
            .map(|process| (process, Known::default()))
            .collect();
        let mut lists = Self::default();
        for seen in &facts.recording.observations {
            lists.observe(seen, &mut known);
        }
        lists
    }
}

/// A process that registers.
#[derive(Clone, Copy, Debug, Default)]
struct Known {
    state: State,
    /// Its crash, while it is down.
    crash: Option<usize>,
    /// True from the start of a graceful shutdown until the replica is created again.
    is_leaving: bool,
}

impl Lists {
    fn observe(&mut self, seen: &Observation, known: &mut SortedMap<u32, Known>) {
        match seen.what {
            Observed::Thinks { of, opinion } => {
                if let Some(own) = known.get_mut(&of) {
                    let is_gone = opinion == Opinion::Failed;
                    if of == seen.process {
                        self.comes_or_goes(seen.at, is_gone, own);
                        own.is_leaving &= is_gone;
                    } else {
                        self.is_listed(seen.at, !is_gone, own);
                    }
                    let states = self.states.entry(of).or_default();
                    states.push((seen.at, own.state));
                }
            }
            Observed::Deployment(
                change @ (DeploymentChange::Terminating | DeploymentChange::Created { .. }),
            ) => {
                if let Some(own) = known.get_mut(&seen.process) {
                    own.is_leaving = change == DeploymentChange::Terminating;
                }
            }
            Observed::Misdirected { callee } => {
                self.misdirected.push(seen.at);
                if let Some(crash) = known.get(&callee).and_then(|own| own.crash) {
                    self.crashes[crash].last_call = seen.at;
                }
            }
            _ => {}
        }
    }

    fn comes_or_goes(&mut self, at: Instant, is_gone: bool, own: &mut Known) {
        own.state.is_down = is_gone;
        if is_gone && !own.is_leaving {
            own.crash = Some(self.crashes.len());
            self.crashes.push(Crash {
                at,
                delisted: own.state.is_unlisted.then_some(at),
                last_call: at,
                over: None,
            });
        } else if let Some(crash) = own.crash.take() {
            self.crashes[crash].over = Some(at);
        }
    }

    fn is_listed(&mut self, at: Instant, is_listed: bool, own: &mut Known) {
        own.state.is_unlisted = !is_listed;
        match own.crash {
            _ if is_listed || own.is_leaving => {}
            Some(crash) => {
                self.crashes[crash].delisted.get_or_insert(at);
            }
            None => self.mistakes.push(at),
        }
    }
}

fn mean_time(facts: &Facts<'_>, until: fn(&Crash) -> Option<Instant>) -> Option<f64> {
    let (from, to) = facts.window();
    let lists = facts.get::<Lists>();
    let measured = lists.crashes.iter();
    let measured = measured.filter(|crash| (from..to).contains(&crash.at));
    let times = measured.filter_map(|crash| match (until(crash), crash.over) {
        (Some(until), _) => Some(until - crash.at),
        (None, None) => Some(facts.recording.end - crash.at),
        (None, Some(_)) => None,
    });
    let times: Vec<_> = times.map(netsplit_base::time::Span::as_secs).collect();
    (!times.is_empty()).then(|| times.iter().sum::<f64>() / times.len() as f64)
}

/// Number of these moments that are in the measured window.
fn count(facts: &Facts<'_>, moments: &[Instant]) -> f64 {
    let (from, to) = facts.window();
    let measured = moments.iter().filter(|at| (from..to).contains(at));
    measured.count() as f64
}

/// State timelines of the processes that register: down or up, listed or not.
fn timelines(facts: &Facts<'_>) -> Vec<StateTimeline> {
    let of = |(node, settings): (&netsplit_base::topology::NodeShape, &Settings)| {
        let lists = facts.get::<Lists>();
        let services = settings.services.iter();
        let processes = services.flat_map(|(_, processes)| processes.clone());
        StateTimeline {
            id: format!("listed-{}", node.name),
            title: format!("Registrations in {}", node.label),
            definition:
                "Shows when each instance was down but still registered, and when it was running but not registered."
                    .to_owned(),
            rows: processes
                .map(|process| row(facts, &lists, process))
                .collect(),
        }
    };
    facts.plan.nodes_with::<Settings>().map(of).collect()
}

fn row(facts: &Facts<'_>, lists: &Lists, process: u32) -> StateTimelineRow {
    let changes = lists.states.get(&process).into_iter().flatten().copied();
    let end = (facts.recording.end, State::default());
    let mut since = (Instant::ZERO, State::default());
    let spans = changes.chain([end]).filter_map(|next| {
        let before = std::mem::replace(&mut since, next);
        span(before, next.0)
    });
    StateTimelineRow {
        label: facts.plan.process_label(process).to_owned(),
        spans: spans.collect(),
    }
}

fn span((from, state): (Instant, State), to: Instant) -> Option<StateTimelineSpan> {
    let (says, tone) = match (state.is_down, state.is_unlisted) {
        (false, false) => return None,
        (false, true) => ("up, but not registered", Tone::Busy),
        (true, false) => ("down, but still registered", Tone::Bad),
        (true, true) => ("down and deregistered", Tone::Good),
    };
    (from < to).then(|| StateTimelineSpan {
        from: from.as_secs(),
        to: to.as_secs(),
        says: says.to_owned(),
        tone,
    })
}

fn tell(facts: &Facts<'_>, seen: &Observation) -> Option<(String, bool)> {
    let Observed::Misdirected { callee } = seen.what else {
        return None;
    };
    let name = facts.plan.process_label(callee);
    Some((
        format!("calls {name}, which is down but still in its endpoint list"),
        true,
    ))
}
