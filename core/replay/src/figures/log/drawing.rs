//! Adds the partitions of a log, and the lag of its readers, to the cards of the system figure.

use netsplit_base::panel::Tone;
use netsplit_base::params::{capital, counted};
use netsplit_engine::observer::Moment;
use netsplit_scenario::internal::log_history::{Assignment, SubscriptionHistory};

use super::{Index, Partition, Subscription, subscription};
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Content, Drawing, Label, Row, Style};

/// The maximum number of rows on the log's card, and of events per row.
const MAX_ROWS: usize = 4;
const MAX_ROW_EVENTS: u32 = 10;

pub(super) fn of(index: &Index, moment: &Cursor<'_>) -> Drawing {
    let (log, system, steady) = (&index.log, &index.system, moment.steady());
    let mut drawing = system.drawing(moment);
    let active = subscriptions(index, &steady);
    let (mut rows, mut notes, mut worst) = (Vec::new(), Vec::new(), (0, Label::default()));
    for (history, state) in active.iter().take(MAX_ROWS) {
        let lag: u32 = state.partitions.iter().map(|partition| partition.lag).sum();
        notes.extend(state.counters.iter().map(counter));
        let mut status = status(history, state, active.len());
        match (history.route, &state.partitions[..]) {
            (None, [only]) => rows.push(Row {
                label: history.subscriber.clone(),
                content: Content::Pool,
                places: only.end,
                slots: vec![(only.offset, Style::Good)],
                ..Row::default()
            }),
            (_, [only]) if history.poll.is_some() => {
                rows = vec![events(only.end, only.end)];
                if let Some(card) = system.card(&mut drawing, history.processes.start) {
                    card.rows = vec![events(only.offset, only.end)];
                    card.notes = vec![staleness(lag)];
                }
                if lag > 0 && state.tone != Tone::Bad {
                    let reader = &history.subscriber;
                    status = Style::Waiting.says(format!("{reader} lacks the newest events"));
                }
            }
            _ => {
                let shown = state.most_lagging(MAX_ROWS / active.len().min(MAX_ROWS));
                rows.extend(
                    shown
                        .into_iter()
                        .map(|partition| backlog(index, &steady, history, partition)),
                );
                if lag >= super::SIGNIFICANT_LAG && state.tone != Tone::Good {
                    notes.push(Style::Waiting.says(format!("{} waiting", counted(lag, "event"))));
                }
            }
        }
        if state.tone != Tone::Plain && history.replaying.at(steady.at) > 0 {
            notes.insert(0, status.clone());
        }
        let harm = state
            .counters
            .first()
            .filter(|&&(_, tone)| tone == Tone::Bad && state.tone != Tone::Bad);
        let (rank, label) = harm.map_or((state.severity() * 2, status), |(text, _)| {
            (3, Style::Bad.says(format!("{text} so far")))
        });
        if rank.max(2 * u32::from(history.poll.is_some() && lag > 0)) > worst.0 {
            worst = (rank.max(2), label);
        }
    }
    // Each queue stands opposite its consumer.
    netsplit_base::sort::by_key(&mut rows, |row| row.callees.first().copied());
    let card = system.card(&mut drawing, log.leader(moment.at));
    if let Some(card) = card.filter(|_| !rows.is_empty()) {
        (card.rows, card.notes) = (rows, notes);
    }
    if let (2.., Label { style, text }) = worst {
        let text = capital(&text);
        (drawing.callout, drawing.subject) = (Label { style, text }, None);
    }
    drawing
}

/// The subscriptions that get events, with their state. Those that ever lose or repeat one come first.
fn subscriptions<'a>(
    index: &'a Index,
    moment: &Moment<'_>,
) -> Vec<(&'a SubscriptionHistory, Subscription)> {
    let log = &index.log;
    let mut active: Vec<_> = log
        .subscriptions
        .iter()
        .filter(|history| history.assignment != Assignment::Snapshot)
        .map(|history| (history, subscription(log, history, moment).0))
        .collect();
    active.retain(|(history, _)| {
        history
            .partitions
            .iter()
            .any(|partition| !partition.published.is_empty())
    });
    netsplit_base::sort::by_key(&mut active, |(history, _)| {
        history
            .counters
            .iter()
            .all(|counter| counter.series.at(moment.recording.end) == 0)
    });
    active
}

fn counter((text, tone): &(String, Tone)) -> Label {
    let is_harm = *tone == Tone::Bad;
    if is_harm { Style::Bad } else { Style::Repeat }.says(text)
}

fn staleness(lag: u32) -> Label {
    match lag {
        0 => Style::Good.says("up to date"),
        _ => Style::Waiting.says(format!("stale: {} behind", counted(lag, "event"))),
    }
}

/// The newest events of a log that ends at `end`, as a reader at `offset` has them.
fn events(offset: u32, end: u32) -> Row {
    let chip = |event: u32| {
        if event <= offset {
            Style::Active.says(event.to_string())
        } else {
            Label::default()
        }
    };
    Row {
        content: Content::Log,
        chips: (end.saturating_sub(MAX_ROW_EVENTS) + 1..=end)
            .map(chip)
            .collect(),
        ..Row::default()
    }
}

/// The status of one of `count` subscriptions.
fn status(history: &SubscriptionHistory, state: &Subscription, count: usize) -> Label {
    let style = Style::from(state.tone);
    if count > 1 {
        style.says(format!("{}: {}", history.subscriber, state.status))
    } else {
        style.says(&state.status)
    }
}

/// The row of a partition. It is named after its topic, or after its subscriber if the topic has several.
fn backlog(
    index: &Index,
    moment: &Moment<'_>,
    history: &SubscriptionHistory,
    partition: &Partition,
) -> Row {
    let readers = index
        .log
        .subscriptions
        .iter()
        .filter(|other| other.topic == history.topic);
    let name = if readers.count() > 1 {
        &history.subscriber
    } else {
        &history.topic
    };
    let node = moment.plan.shape.processes[history.processes.start as usize].node;
    let (label, callees) = match history.partitions.len() {
        1 => (name.clone(), index.system.graph.cards_of(node.into())),
        _ => (format!("{name} P{}", partition.number), Vec::new()),
    };
    let first = partition.in_flight.saturating_sub(partition.redelivered);
    Row {
        label,
        queue: vec![(
            partition.lag.saturating_sub(partition.in_flight),
            Style::Waiting,
        )],
        queue_scale: index.log.scale(moment.at).max(1),
        callees,
        slots: vec![
            (partition.redelivered, Style::Repeat),
            (first, Style::Active),
        ],
        places: partition.in_flight.max(16),
        ..Row::default()
    }
}
