//! Checks that each entity's state matches its events, and measures replay after a restart.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::summary::{Evidence, Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, CheckResult, Derived, DisplayPriority, EvaluationContext, MetricDefinition,
    Observer, TimeAxis, VerdictDefinition, checked_ratio, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{NO_REQUEST, Observed, Outcome, Verb, written_by};
use netsplit_machines::events::SourceChange;

use super::table;
use crate::cause::{Mechanism, Part, divide_by_total};
use crate::node_kinds::event_store::plan::Settings;
use netsplit_base::params::counted;

/// The observer of event-sourced entities.
pub(in crate::node_kinds) const ENTITIES: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "replay-equals-state",
        name: "Consistency of state with the event log",
        applies: has_event_stores,
        check,
    }],
    charts: &[
        ChartDefinition {
            id: "to_replay",
            title: "Events since the snapshot",
            unit: Unit::Count,
            applies: has_event_stores,
            lines: |facts| chart_lines(facts, History::replay_backlog_at),
        },
        ChartDefinition {
            id: "wrong_states",
            title: "Wrong balances",
            unit: Unit::Count,
            applies: has_event_stores,
            lines: |facts| chart_lines(facts, |history, at| history.wrong_count_at(at) as f64),
        },
    ],
    tables: &[table::node_table],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "replay_time",
        name: "Replay time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Recovery time: the longest time that a restarted event store took to load its snapshot and replay the later events. An event store serves no requests while it replays events. The replay time is not reported if no event store restarted, or if an event store has not recovered when the run ends.",
        applies: has_event_stores,
        measure: |facts| {
            let longest_replay = replays(facts).map(|(_, duration)| duration).max();
            longest_replay.map(Span::as_secs)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "replayed",
        name: "Events replayed",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("to_replay", "all")),
        text: "The largest number of events that an event store replayed after a restart. The number of replayed events is not reported if no event store restarted.",
        applies: has_event_stores,
        measure: |facts| replays(facts).map(|(events, _)| f64::from(events)).reduce(f64::max),
        note: no_note,
    },
    MetricDefinition {
        id: "wrong_states",
        name: "Wrong balances at the end",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("wrong_states", "all")),
        text: "Number of event-sourced entities whose balance at the end of the run differs from the sum of their event amounts.",
        applies: has_event_stores,
        measure: |facts| {
            let wrong_count =
                facts.get::<Histories>().0.iter().map(History::final_wrong_count).sum::<usize>();
            Some(wrong_count as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "wrong_answers",
        name: "Reads of a wrong balance",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The percentage of successful event store reads in the measurement window that saw a wrong balance. A balance is wrong if it differs from the sum of the amounts in the entity's events.",
        applies: has_event_stores,
        measure: wrong_read_ratio,
        note: no_note,
    },
];

fn has_event_stores(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

/// Every replay after a restart: how many events, and how long it took.
fn replays<'a>(facts: &EvaluationContext<'a>) -> impl Iterator<Item = (u32, Span)> + use<'a> {
    // An unfinished replay may turn out to be the longest, so no replays are returned until all have finished.
    let mut stores = facts.plan.nodes_with::<Settings>();
    let all_ready = !stores.any(|(node, _)| facts.recording.unfinished.is_unready(node.first));
    let observations = facts.recording.observations.iter().take_while(move |_| all_ready);
    observations.filter_map(|observation| match observation.what {
        Observed::Source(SourceChange::Replayed { events, took }) => Some((events, took.into())),
        _ => None,
    })
}

/// An entity's expected balance from its events, and the balance that its store reports.
#[derive(Clone, Debug, Default)]
struct Account {
    event_count: u32,
    expected_balance: i32,
    reported_balance: i32,
    /// The times at which `expected_balance` and `reported_balance` alternately diverged and converged. Each time comes with the event that caused the change, if any.
    divergence_changes: Vec<(Instant, Option<u32>)>,
}

impl Account {
    fn is_wrong(&self) -> bool {
        self.expected_balance != self.reported_balance
    }

    fn was_wrong_at(&self, at: Instant) -> bool {
        self.divergence_changes.partition_point(|(changed_at, _)| *changed_at <= at) % 2 == 1
    }

    /// Records whether the balances have diverged or converged after an event or a restart.
    fn track_divergence(&mut self, at: Instant, event: Option<u32>) {
        if self.is_wrong() != (self.divergence_changes.len() % 2 == 1) {
            self.divergence_changes.push((at, event));
        }
    }
}

/// History of one event store.
struct History {
    /// The index of the event store's node.
    node: usize,
    accounts: SortedMap<u32, Account>,
    /// Time of each event.
    append_times: Vec<Instant>,
    /// Snapshots: the time, and the number of events that each covers.
    snapshots: Vec<(Instant, u32)>,
    /// The times at which a balance became wrong. `converged_at` holds the times at which a balance became correct again.
    diverged_at: Vec<Instant>,
    converged_at: Vec<Instant>,
}

impl History {
    fn of(facts: &EvaluationContext<'_>, node: usize, shape: &NodeShape) -> Self {
        let mut history = Self {
            node,
            accounts: SortedMap::new(),
            append_times: Vec::new(),
            snapshots: Vec::new(),
            diverged_at: Vec::new(),
            converged_at: Vec::new(),
        };
        for observation in facts.observations_of(shape) {
            if let Observed::Source(change) = observation.what {
                history.record_change(observation.at, change);
            }
        }
        for account in history.accounts.values() {
            let change_times = account.divergence_changes.iter().map(|(at, _)| *at);
            history.diverged_at.extend(change_times.clone().step_by(2));
            history.converged_at.extend(change_times.skip(1).step_by(2));
        }
        sort::ascending(&mut history.diverged_at);
        sort::ascending(&mut history.converged_at);
        history
    }

    fn record_change(&mut self, at: Instant, change: SourceChange) {
        match change {
            SourceChange::Appended { entity, id, amount, balance } => {
                self.append_times.push(at);
                let account = self.accounts.entry(entity).or_default();
                account.event_count += 1;
                account.expected_balance += amount;
                account.reported_balance = balance;
                account.track_divergence(at, Some(id));
            }
            SourceChange::Restored { entity, balance } => {
                let account = self.accounts.entry(entity).or_default();
                account.reported_balance = balance;
                account.track_divergence(at, None);
            }
            SourceChange::Snapshot { events } => self.snapshots.push((at, events)),
            SourceChange::Replayed { .. }
            | SourceChange::Shown { .. }
            | SourceChange::Rebuilt { .. } => {}
        }
    }

    /// Number of balances that are wrong at the end.
    fn final_wrong_count(&self) -> usize {
        self.diverged_at.len() - self.converged_at.len()
    }

    fn wrong_count_at(&self, at: Instant) -> usize {
        let count_so_far = |times: &[Instant]| times.partition_point(|time| *time <= at);
        count_so_far(&self.diverged_at) - count_so_far(&self.converged_at)
    }

    /// The number of events that a restart at time `at` would have to replay.
    fn replay_backlog_at(&self, at: Instant) -> f64 {
        let events = self.append_times.partition_point(|appended_at| *appended_at <= at);
        let snapshots = self.snapshots.partition_point(|(taken_at, _)| *taken_at <= at);
        let snapshot_events = snapshots.checked_sub(1).map(|last| self.snapshots[last].1);
        events as f64 - f64::from(snapshot_events.unwrap_or(0))
    }
}

/// The histories of all event stores.
struct Histories(Vec<History>);

impl Derived for Histories {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let stores = facts.plan.nodes_with::<Settings>();
        let histories = stores.map(|(shape, _)| {
            let node = facts.plan.shape.processes[shape.first as usize].node;
            History::of(facts, node as usize, shape)
        });
        Self(histories.collect())
    }
}

/// The balances that are wrong at the end of the run, each attributed to the event or replay that corrupted it.
pub(crate) fn wrong_states(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let mut parts = Vec::new();
    for history in &facts.get::<Histories>().0 {
        let cause =
            Mechanism::FaultyHandler.at(facts.plan.shape.topology.nodes[history.node].first);
        let wrong_accounts = history.accounts.values().filter(|account| account.is_wrong());
        for (at, event) in wrong_accounts.filter_map(|account| account.divergence_changes.last()) {
            let request = event.and_then(|id| id.checked_sub(written_by(0)));
            parts.push(cause.hits(request.unwrap_or(NO_REQUEST), *at));
        }
    }
    parts
}

/// Every change in the number of wrong balances of an event store.
pub(super) fn wrong_balances(facts: &EvaluationContext<'_>, node: usize) -> Vec<(Instant, i64)> {
    let history = History::of(facts, node, &facts.plan.shape.topology.nodes[node]);
    let increments = history.diverged_at.iter().map(|at| (*at, 1));
    increments.chain(history.converged_at.iter().map(|at| (*at, -1))).collect()
}

/// Chart lines for a value of the event stores over time.
fn chart_lines(
    facts: &EvaluationContext<'_>,
    value: impl Fn(&History, Instant) -> f64,
) -> Vec<Line> {
    let course = TimeAxis::of(facts.recording);
    let histories = facts.get::<Histories>();
    let bin = facts.recording.bin.0;
    let sample_time = |sample: usize| Instant(sample as u64 * bin).min(facts.recording.end);
    let sum = |sample| {
        let stores = histories.0.iter();
        stores.map(|history| value(history, sample_time(sample))).sum()
    };
    vec![Line::new("all", course.moments().map(sum).collect())]
}

fn wrong_read_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (bad_reads, total) = check_reads(facts);
    checked_ratio(bad_reads.len() as u64, total as u64)
}

pub(crate) fn wrong_reads(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (bad_reads, total) = check_reads(facts);
    divide_by_total(total, bad_reads)
}

/// The measured reads of a wrong balance, and the number of all measured reads.
fn check_reads(facts: &EvaluationContext<'_>) -> (Vec<Part>, usize) {
    let (from, to) = facts.window();
    let mut bad_reads = Vec::new();
    let mut total = 0;
    for history in &facts.get::<Histories>().0 {
        let cause =
            Mechanism::FaultyHandler.at(facts.plan.shape.topology.nodes[history.node].first);
        for call in facts.calls_of(history.node) {
            let is_successful_read =
                call.kind == Verb::Read && call.outcome == Some(Outcome::Success);
            if is_successful_read && (from..to).contains(&call.invoked) {
                let account = history.accounts.get(&call.key);
                total += 1;
                if account.is_some_and(|account| account.was_wrong_at(call.completed)) {
                    bad_reads.push(cause.hits(call.request, call.invoked));
                }
            }
        }
    }
    (bad_reads, total)
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<Histories>();
    // A store that is down or replaying has no state to compare yet.
    let (unready_stores, ready_stores): (Vec<_>, Vec<_>) =
        histories.0.iter().partition(|history| {
            let process = facts.plan.shape.topology.nodes[history.node].first;
            facts.recording.unfinished.is_unready(process)
        });
    let accounts = ready_stores.iter().flat_map(|history| history.accounts.values());
    let entities = accounts.clone().count();
    let wrong_count = accounts.clone().filter(|account| account.is_wrong()).count();
    let events: u32 = accounts.map(|account| account.event_count).sum();
    let summary = if wrong_count == 0 {
        format!(
            "Every entity's balance equals the sum of its event amounts (entities: {entities}; events: {events})."
        )
    } else {
        format!(
            "Entities whose balance differs from the sum of their event amounts: {wrong_count} of {entities}."
        )
    };
    let violation = ready_stores.iter().find_map(|history| evidence(facts, history));
    CheckResult::checked(events as usize, "stored events", summary, violation)
        .unless_unfinished(unready_stores.len(), "event store replays")
        .of_final_state(facts)
}

/// The entity whose balance has been wrong for longest.
fn evidence(facts: &EvaluationContext<'_>, history: &History) -> Option<Evidence> {
    let wrong_accounts = history.accounts.iter().filter(|(_, account)| account.is_wrong());
    let last_divergence = |account: &Account| account.divergence_changes.last().copied();
    let (entity, account) =
        wrong_accounts.min_by_key(|(_, account)| last_divergence(account).map(|(at, _)| at))?;
    let (at, event) = last_divergence(account)?;
    let request = event.and_then(|id| id.checked_sub(written_by(0)));
    let store = &facts.plan.shape.topology.nodes[history.node];
    let origin = match request {
        Some(request) => format!("since the event of request {request}"),
        None => "since a restart".to_owned(),
    };
    Some(Evidence {
        at: at.as_secs(),
        requests: request.into_iter().collect(),
        processes: vec![store.first],
        says: format!(
            "{}, entity {entity}: the sum of {} is {}, but the balance is {}. The balance has been wrong {origin} at {:.3} s.",
            store.label,
            counted(account.event_count, "event"),
            account.expected_balance,
            account.reported_balance,
            at.as_secs()
        ),
    })
}

/// The log line for a replay.
fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    match observation.what {
        Observed::Source(SourceChange::Replayed { events, took }) => {
            Some((format!("replayed {} in {}", counted(events, "event"), Span::from(took)), false))
        }
        Observed::Source(SourceChange::Rebuilt { took }) => {
            Some((format!("rebuilt its projection in {}", Span::from(took)), false))
        }
        _ => None,
    }
}
