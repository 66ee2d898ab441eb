//! Draws a transaction as a sequence diagram.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;

use super::index::{Change, Index, Record};
use super::state::{self, State};
use super::{Protocol, caption};
use crate::figures::axis::Axis;
use crate::figures::consensus::outage;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Label, Lane, Style};

/// The whole transaction. The callout describes it at the cursor.
pub(super) fn of(index: &Index, cursor: &Cursor<'_>, record: &Record) -> Drawing {
    let (plan, axis) = (cursor.plan, record.axis(Instant::NEVER));
    let until = cursor.at.min(record.ended).max(record.started);
    let (mut drawing, mut faults) = (Drawing::default(), Vec::new());
    for (&process, rank) in record.lanes.iter().zip(0..) {
        let shape = &plan.shape.topology.processes[process as usize];
        let mut lane = Lane {
            rank,
            ..Lane::new(&shape.name, &shape.label)
        };
        lane.bars.push(Style::Plain.says("").during(0.0, 1.0));
        add_states(&mut lane, index, record, process, &axis);
        let statuses = &index.statuses[process as usize];
        let ends = statuses
            .iter()
            .skip(1)
            .map(|&(since, _)| since)
            .chain([Instant::NEVER]);
        let mut fault = "";
        for (&(from, status), to) in statuses.iter().zip(ends) {
            if let Some(word) =
                outage(status).filter(|_| from <= record.ended && record.started < to)
            {
                let (start, end) = (axis.x(from), axis.x(to));
                if start < end {
                    lane.interrupt(status, start, end);
                }
                if (from..to).contains(&until) {
                    fault = word;
                }
            }
        }
        faults.push(super::Lane {
            name: shape.label.clone(),
            fault: fault.to_owned(),
            ..super::Lane::default()
        });
        drawing.lanes.push(lane);
    }
    add_messages(&mut drawing, (index, plan), record, until, &axis);
    let caption = caption::of(index, record, &faults, until);
    if drawing.callout.text.is_empty() {
        let stopped = faults.iter().find(|lane| !lane.fault.is_empty());
        drawing.callout = match (stopped, &*caption.headline) {
            (Some(lane), "Commit phase" | "Aborting" | "Prepare phase") => Style::Bad.says(
                format!("{} is {}: the transaction is stuck", lane.name, lane.fault),
            ),
            (Some(lane), "Aborted" | "Saga partly applied") => Style::Bad.says(format!(
                "{} is {}: {}",
                lane.name,
                lane.fault,
                caption.headline.to_lowercase()
            )),
            (_, "Saga compensated") => Style::Plain.says("A step fails, so the saga is undone"),
            _ => Style::from(caption.tone).says(caption.headline),
        };
    }
    drawing.ticks = axis.ticks();
    drawing.focus = Focus::request(cursor.recording, record.request);
    if record.ended == Instant::NEVER {
        drawing.now = axis.now(cursor.at);
    } else {
        axis.place(cursor, &mut drawing);
    }
    drawing
}

fn add_states(lane: &mut Lane, index: &Index, record: &Record, process: u32, axis: &Axis) {
    let changes = record
        .changes
        .iter()
        .filter(|change| change.process == process);
    let changes: Vec<_> = changes.collect();
    let is_stuck = index.protocol == Protocol::Choreography && record.ended == Instant::NEVER;
    for (position, change) in changes.iter().enumerate() {
        let from = axis.x(change.at);
        let to = changes
            .get(position + 1)
            .map_or(1.0, |next| axis.x(next.at));
        if let Some((amount, balance)) = change.money {
            let dollars = |amount: i64| Unit::Dollars.print(amount as f64);
            if position == 0 {
                lane.bars.push(
                    Style::Plain
                        .says(dollars(balance - i64::from(amount)))
                        .during(0.0, from),
                );
            }
            let (style, verb) = match change.state {
                State::Refused => (Style::Plain, ""),
                State::Compensated => (
                    Style::Plain,
                    if amount > 0 { "refund" } else { "take back" },
                ),
                _ => (Style::Active, if amount < 0 { "debit" } else { "credit" }),
            };
            lane.bars
                .push(style.says(dollars(balance)).during(from, to));
            let mark = match verb {
                "" => Style::Bad.says("rejects"),
                _ => Style::Good.says(format!("{verb} {}", dollars(amount.abs().into()))),
            };
            lane.bars.push(mark.at(from));
        } else {
            lane.bars
                .push(label(index.protocol, change).during(from, to));
        }
    }
    if is_stuck && record.participants.contains(&process) {
        match changes.last().map(|last| last.state) {
            None => lane.bars.push(Style::Bad.says("never acts on it").at(0.99)),
            Some(State::Done) => lane.bars.push(Style::Bad.says("never released").at(0.99)),
            Some(_) => {}
        }
    }
}

fn label(protocol: Protocol, change: &Change) -> Label {
    let (text, tone) = change.state.label();
    match change.state {
        State::Done if protocol == Protocol::Choreography => Style::Good.says("reserved"),
        State::Compensated if protocol == Protocol::Choreography => Style::Idle.says("released"),
        State::Voting | State::Running => Style::Active.says(text),
        _ if tone == Tone::Plain => Style::Idle.says(text),
        _ => Style::from(tone).says(text),
    }
}

fn add_messages(
    drawing: &mut Drawing,
    (index, plan): (&Index, &Plan),
    record: &Record,
    until: Instant,
    axis: &Axis,
) {
    let lane = |process| {
        record
            .lanes
            .iter()
            .take_while(|lane_process| **lane_process != process)
            .count() as u32
    };
    let messages: Vec<_> = record.messages.iter().collect();
    for (position, message) in messages.iter().enumerate() {
        let (word, tone) = state::message_label(message.kind, index.protocol);
        let word = message
            .topic
            .map_or(word, |topic| plan.shape.topic_name(topic));
        let mut earlier = messages[..position]
            .iter()
            .filter(|other| (other.from, other.to) == (message.from, message.to));
        let style = match tone {
            _ if earlier
                .clone()
                .any(|other| (other.kind, other.topic) == (message.kind, message.topic)) =>
            {
                Style::Repeat
            }
            Tone::Plain | Tone::Busy => Style::Network,
            other => other.into(),
        };
        let statuses = &index.statuses[message.to as usize];
        let status = statuses
            .iter()
            .rfind(|&&(since, _)| since <= message.arrives);
        let is_down = status.is_some_and(|&(_, status)| outage(status) == Some("down"));
        let bar = style
            .says(word)
            .during(axis.x(message.sent), axis.x(message.arrives));
        let mut arrow = bar.between(lane(message.from), lane(message.to));
        arrow.is_lost = message.is_lost || is_down;
        // An event overtakes one that was sent before it and arrives later.
        let is_late = |first: &&&super::index::Message| {
            let mut copies = messages
                .iter()
                .filter(|copy| (copy.to, copy.topic) == (first.to, first.topic) && !copy.is_lost);
            first.topic != message.topic
                && copies
                    .next()
                    .is_some_and(|copy| copy.arrives > message.arrives)
        };
        if message.topic.is_some()
            && !arrow.is_lost
            && lane(message.from) == 0
            && let Some(first) = earlier.find(is_late).and_then(|first| first.topic)
        {
            let mark = Style::Waiting.says("arrives first").at(arrow.bar.to);
            drawing.lanes[arrow.lanes[1] as usize].bars.push(mark);
            if message.arrives <= until {
                drawing.callout =
                    Style::Bad.says(format!("{word} overtakes {}", plan.shape.topic_name(first)));
            }
        }
        drawing.arrows.push(arrow);
    }
}
