//! Projection lag and completeness.

use netsplit_base::summary::{Evidence, Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, CheckResult, Derived, DisplayPriority, EvaluationContext, MetricDefinition,
    Observer, TimeAxis, VerdictDefinition, mean, no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::SourceChange;

use crate::censoring::{censoring_time, overrun};
use crate::node_kinds::event_store::plan::{ProjectionSettings, Settings};

/// The observer of projections.
pub(in crate::node_kinds) const PROJECTIONS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "projection_lag",
            name: "p99 projection lag",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: Some(("projections", "maximum")),
            text: "Projection lag (p99): the time from appending an event until a projection instance applied it. If the projection never applies an event, that event's lag is measured until the run ends.",
            applies: has_projections,
            measure: |facts| {
                let [p99] = quantiles(&mut event_lags(facts), [0.99]);
                p99.map(Span::as_secs)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "projection_mean",
            name: "Mean projection lag",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: Some(("projections", "maximum")),
            text: "The mean time from appending an event until a projection instance applied it.",
            applies: has_projections,
            measure: |facts| mean(&event_lags(facts)),
            note: no_note,
        },
        MetricDefinition {
            id: "projection_behind",
            name: "Peak projection backlog",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: Some(("projections", "maximum")),
            text: "Peak projection backlog: the largest number of events waiting for one projection instance to apply them in the measurement window.",
            applies: has_projections,
            measure: max_lag,
            note: no_note,
        },
        MetricDefinition {
            id: "rebuilt",
            name: "Projection rebuild time",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "The longest time that a projection took to rebuild its state by replaying events. A projection rejects reads during a rebuild. The rebuild time is not reported if no projection was rebuilt.",
            applies: has_projections,
            measure: |facts| {
                let observations = facts.recording.observations.iter();
                let durations = observations.filter_map(|observation| match observation.what {
                    Observed::Source(SourceChange::Rebuilt { took }) => Some(Span::from(took)),
                    _ => None,
                });
                let histories = facts.get::<ProjectionHistories>();
                let is_unfinished = histories.replicas.iter().any(ProjectionReplica::is_rebuilding);
                Some((durations.max()? + overrun(facts, is_unfinished)).as_secs())
            },
            note: no_note,
        },
    ],
    verdicts: &[VerdictDefinition {
        id: "projections-whole",
        name: "Projection completeness",
        applies: has_projections,
        check,
    }],
    charts: &[ChartDefinition {
        id: "projections",
        title: "Projection backlog",
        unit: Unit::Count,
        applies: has_projections,
        lines: lag_lines,
    }],
    ..Observer::NONE
};

fn has_projections(plan: &Plan) -> bool {
    plan.nodes_with::<ProjectionSettings>().next().is_some()
}

/// A process that follows an event store.
struct ProjectionReplica {
    process: u32,
    /// The route to the event store.
    route: u16,
    /// Index of the event store in [`ProjectionHistories::append_times`].
    store: usize,
    /// When each event first became visible in the projection.
    visible_at: Vec<Instant>,
    /// The time and new value of each change of the offset.
    offset_history: Vec<(Instant, u32)>,
}

/// The history of all event stores and their projections.
struct ProjectionHistories {
    /// When each event was appended, by event store.
    append_times: Vec<Vec<Instant>>,
    /// The event ids, indexed like `append_times`.
    event_ids: Vec<Vec<u32>>,
    replicas: Vec<ProjectionReplica>,
}

impl Derived for ProjectionHistories {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let stores: Vec<_> = facts.plan.nodes_with::<Settings>().collect();
        let events = stores.iter().map(|(store, _)| {
            let observations = facts.observations_of(store);
            let appends = observations.filter_map(|observation| match observation.what {
                Observed::Source(SourceChange::Appended { id, .. }) => Some((observation.at, id)),
                _ => None,
            });
            appends.collect::<(Vec<_>, Vec<_>)>()
        });
        let (appended, ids) = events.unzip();
        let shape = &facts.plan.shape;
        let mut followers = Vec::new();
        for (node, settings) in facts.plan.nodes_with::<ProjectionSettings>() {
            let store_node = shape.routes[settings.route as usize].to as usize;
            let store_process = shape.topology.nodes[store_node].first;
            let store = stores.iter().position(|(store, _)| store.first == store_process);
            let instances = node.processes().map(|process| ProjectionReplica {
                process,
                route: settings.route,
                store: store.unwrap_or_default(),
                visible_at: Vec::new(),
                offset_history: Vec::new(),
            });
            let first_follower = followers.len();
            followers.extend(instances);
            for observation in facts.observations_of(node) {
                if let Observed::Source(SourceChange::Shown { events }) = observation.what {
                    followers[first_follower + (observation.process - node.first) as usize]
                        .record_offset(observation.at, events);
                }
            }
        }
        Self { append_times: appended, event_ids: ids, replicas: followers }
    }
}

impl ProjectionReplica {
    fn record_offset(&mut self, at: Instant, events: u32) {
        self.offset_history.push((at, events));
        let highest_offset = self.visible_at.len().max(events as usize);
        self.visible_at.resize(highest_offset, at);
    }

    /// True if the projection made no progress during the cool-down, and has been idle for more than twice its longest earlier pause.
    fn has_stalled(&self, cool_down: Instant, end: Instant) -> bool {
        let last_progress = self.offset_history.last().map_or(Instant::ZERO, |(at, _)| *at);
        let pauses = self.offset_history.windows(2).map(|pair| pair[1].0 - pair[0].0);
        last_progress < cool_down && end - last_progress > pauses.max().unwrap_or(Span::ZERO) * 2
    }

    /// True if the projection ends the run below an offset that it had reached.
    fn is_rebuilding(&self) -> bool {
        (self.offset_at(Instant::NEVER) as usize) < self.visible_at.len()
    }

    /// The projection's offset at an instant.
    fn offset_at(&self, at: Instant) -> u32 {
        let steps = self.offset_history.partition_point(|(step, _)| *step <= at);
        steps.checked_sub(1).map_or(0, |last| self.offset_history[last].1)
    }
}

/// For each event in the measurement window, the time until a projection applied it, or until the end of the run if it never did.
fn event_lags(facts: &EvaluationContext<'_>) -> Vec<Span> {
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let histories = facts.get::<ProjectionHistories>();
    let follower_lags = |follower: &ProjectionReplica| {
        let append_times = histories.append_times[follower.store].iter().enumerate();
        let measured_events = append_times.filter(|(_, at)| (from..to).contains(*at));
        let lag =
            |(event, at): (usize, &Instant)| *follower.visible_at.get(event).unwrap_or(&end) - *at;
        measured_events.map(lag).collect::<Vec<_>>()
    };
    histories.replicas.iter().flat_map(follower_lags).collect()
}

fn max_lag(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let histories = facts.get::<ProjectionHistories>();
    let peak_backlog = |follower: &ProjectionReplica| {
        let append_times = (1_u32..).zip(&histories.append_times[follower.store]);
        let measured_events = append_times.filter(|(_, at)| (from..to).contains(*at));
        let backlogs =
            measured_events.map(|(events, at)| events.saturating_sub(follower.offset_at(*at)));
        backlogs.max()
    };
    let max = histories.replicas.iter().filter_map(peak_backlog).max();
    max.map(f64::from)
}

/// The lag of the slowest projection instance over time, in events.
fn lag_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let course = TimeAxis::of(facts.recording);
    let histories = facts.get::<ProjectionHistories>();
    let bin = facts.recording.bin.0;
    let backlog = |follower: &ProjectionReplica, at: Instant| {
        let log_length =
            histories.append_times[follower.store].partition_point(|event| *event <= at);
        log_length as f64 - f64::from(follower.offset_at(at))
    };
    let max_backlog = |sample: usize| {
        let at = Instant(sample as u64 * bin).min(facts.recording.end);
        let lags = histories.replicas.iter().map(|follower| backlog(follower, at));
        lags.fold(0.0, f64::max)
    };
    vec![Line::new("maximum", course.moments().map(max_backlog).collect())]
}

/// Compares the final state of each projection with the log of its event store.
///
/// A projection that is behind at the end fails the check only if it has stalled. If it is still making progress, it counts as unfinished.
fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<ProjectionHistories>();
    let (_, to) = facts.window();
    let expected_events = |follower: &ProjectionReplica| {
        histories.append_times[follower.store].partition_point(|at| *at < to)
    };
    let end = facts.recording.end;
    let lagging_followers = histories.replicas.iter().filter_map(|follower| {
        let is_missing = |id: &u32| {
            !facts.recording.unfinished.stores_event(follower.process, follower.route, *id)
        };
        let first_missing = histories.event_ids[follower.store][..expected_events(follower)]
            .iter()
            .position(is_missing)?;
        Some((follower, first_missing))
    });
    let lagging_followers: Vec<_> = lagging_followers.collect();
    let Some(&(follower, applied_count)) =
        lagging_followers.iter().find(|(follower, _)| follower.has_stalled(to, end))
    else {
        let summary = "Every projection applied all events of the measurement window.".to_owned();
        let events = histories.replicas.iter().map(expected_events).sum();
        return CheckResult::checked(events, "events to project", summary, None)
            .unless_unfinished(lagging_followers.len(), "projections")
            .of_final_state(facts);
    };
    let name = facts.plan.process_label(follower.process);
    let expected_count = expected_events(follower);
    let summary = format!(
        "{name} had stalled at event {applied_count} of {expected_count} when the run ended."
    );
    let appended_at = histories.append_times[follower.store][applied_count];
    let evidence = Evidence {
        at: appended_at.as_secs(),
        requests: Vec::new(),
        processes: vec![follower.process],
        says: format!(
            "The first event that the projection did not apply was appended at {appended_at}."
        ),
    };
    CheckResult::failed(summary, evidence).of_final_state(facts)
}
