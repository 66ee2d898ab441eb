//! Adds the partitions of a log, and the lag of its readers, to the cards of the system figure.

use netsplit_base::panel::Tone;
use netsplit_base::params::{capitalize, counted};
use netsplit_engine::observer::RunSnapshot;
use netsplit_scenario::cause::Cause;
use netsplit_scenario::node_kinds::log_history::{Assignment, SubscriptionHistory};

use super::{LogSource, Partition, Subscription, describe_subscription};
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Content, Drawing, Label, Row, Style};

/// The maximum number of rows on the log's card, and of events per row.
const MAX_ROWS: usize = 4;
const MAX_ROW_EVENTS: u32 = 10;

pub(super) fn of(index: &LogSource, moment: &Cursor<'_>) -> Drawing {
    let system = &index.system;
    let steady_moment = moment.sampled_moment();
    let mut drawing = system.drawing(moment);
    let active_subscriptions = active_subscriptions_at(index, moment);
    let mut rows = Vec::new();
    let mut notes = Vec::new();
    let mut worst_status = (0, Label::default(), None);
    for (history, state, cause) in active_subscriptions.iter().take(MAX_ROWS) {
        let lag: u32 = state.partitions.iter().map(|partition| partition.lag).sum();
        notes.extend(state.counters.iter().map(counter_label));
        let mut status = Style::from(state.tone).label(&state.status);
        match (history.route, &state.partitions[..]) {
            (None, [only]) => rows.push(Row {
                label: history.subscriber.clone(),
                content: Content::Pool,
                places: only.end,
                slots: vec![(only.offset, Style::Good)],
                ..Row::default()
            }),
            (_, [only]) if history.poll.is_some() => {
                rows = vec![event_row(only.end, only.end)];
                if let Some(card) = system.card_mut(&mut drawing, history.processes.start) {
                    card.rows = vec![event_row(only.offset, only.end)];
                    card.notes = vec![staleness_label(lag)];
                }
                if lag > 0 && state.tone != Tone::Bad {
                    let reader = super::status::subscriber_subject(history, moment.plan);
                    status = Style::Waiting.label(format!("{reader} lacks the newest events"));
                }
            }
            _ => {
                let shown_partitions =
                    state.most_lagging(MAX_ROWS / active_subscriptions.len().min(MAX_ROWS));
                rows.extend(
                    shown_partitions
                        .into_iter()
                        .map(|partition| backlog_row(index, &steady_moment, history, partition)),
                );
                if lag >= super::SIGNIFICANT_LAG && state.tone != Tone::Good {
                    notes.push(Style::Waiting.label(format!("{} waiting", counted(lag, "event"))));
                }
            }
        }
        if state.tone != Tone::Plain && history.replaying.at(steady_moment.at) > 0 {
            notes.insert(0, status.style.label("replaying the log"));
        }
        let error_counter = state
            .counters
            .first()
            .filter(|&&(_, tone)| tone == Tone::Bad && state.tone != Tone::Bad);
        let (rank, label) = error_counter.map_or((state.severity() * 2, status), |(text, _)| {
            (3, Style::Bad.label(format!("{text} so far")))
        });
        if rank.max(2 * u32::from(history.poll.is_some() && lag > 0)) > worst_status.0 {
            worst_status = (rank.max(2), label, cause.filter(|_| error_counter.is_none()));
        }
    }
    // Order the rows so that each queue is drawn opposite its consumer.
    netsplit_base::sort::by_key(&mut rows, |row| row.callees.first().copied());
    let card = system.card_mut(&mut drawing, index.log.leader(moment.at));
    if let Some(card) = card.filter(|_| !rows.is_empty()) {
        (card.rows, card.notes) = (rows, notes);
    }
    if let (2.., Label { style, text }, cause) = worst_status {
        drawing.set_callout(style.label(capitalize(&text)), cause, moment.plan);
        drawing.subject = None;
    }
    drawing
}

/// The subscriptions that receive events, each with its state and the cause of its lag. Subscriptions that lose or repeat an event at any time in the run come first.
fn active_subscriptions_at<'a>(
    index: &'a LogSource,
    moment: &Cursor<'_>,
) -> Vec<(&'a SubscriptionHistory, Subscription, Option<Cause>)> {
    let log = &index.log;
    let sampled = moment.sampled_moment();
    let moment = &Cursor { moment: &sampled, ..*moment };
    let mut active: Vec<_> = log
        .subscriptions
        .iter()
        .filter(|history| history.assignment != Assignment::Snapshot)
        .map(|history| {
            let (state, _, cause) = describe_subscription(log, history, moment);
            (history, state, cause)
        })
        .collect();
    active.retain(|(history, ..)| {
        history.partitions.iter().any(|partition| !partition.published.is_empty())
    });
    netsplit_base::sort::by_key(&mut active, |(history, ..)| {
        history.counters.iter().all(|counter| counter.series.at(moment.recording.end) == 0)
    });
    active
}

fn counter_label((text, tone): &(String, Tone)) -> Label {
    let is_error = *tone == Tone::Bad;
    if is_error { Style::Bad } else { Style::Repeat }.label(text)
}

fn staleness_label(lag: u32) -> Label {
    match lag {
        0 => Style::Good.label("up to date"),
        _ => Style::Waiting.label(format!("stale: {} behind", counted(lag, "event"))),
    }
}

/// A row with the newest events of a log that ends at `end`. Events beyond the reader's `offset` are blank.
fn event_row(offset: u32, end: u32) -> Row {
    let chip = |event: u32| {
        if event <= offset { Style::Active.label(event.to_string()) } else { Label::default() }
    };
    Row {
        content: Content::Log,
        chips: (end.saturating_sub(MAX_ROW_EVENTS) + 1..=end).map(chip).collect(),
        ..Row::default()
    }
}

/// The row of a partition. It is named after its topic, or after its subscriber if the topic has several.
fn backlog_row(
    index: &LogSource,
    moment: &RunSnapshot<'_>,
    history: &SubscriptionHistory,
    partition: &Partition,
) -> Row {
    let readers = index.log.subscriptions.iter().filter(|other| other.topic == history.topic);
    let name = if readers.count() > 1 { &history.subscriber } else { &history.topic };
    let node = moment.plan.shape.processes[history.processes.start as usize].node;
    let (label, callees) = match history.partitions.len() {
        1 => (name.clone(), index.system.graph.cards_of(node.into()).to_vec()),
        _ => (format!("{name} P{}", partition.number), Vec::new()),
    };
    let first_deliveries = partition.in_flight.saturating_sub(partition.redelivered);
    Row {
        label,
        queue: vec![(partition.lag.saturating_sub(partition.in_flight), Style::Waiting)],
        queue_scale: index.log.scale(moment.at).max(1),
        callees,
        slots: vec![(partition.redelivered, Style::Repeat), (first_deliveries, Style::Active)],
        places: partition.in_flight.max(16),
        ..Row::default()
    }
}
