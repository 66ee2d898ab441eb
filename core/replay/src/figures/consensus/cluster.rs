//! Draws a cluster that elects a leader: its members in a circle, their votes and their logs.

use netsplit_base::panel::Tone;
use netsplit_engine::observer::Moment;

use super::{Consensus, Member};
use crate::figures::drawing::{Card, Content, Drawing, Label, Row, Stop, Style, Token, Wire};
use crate::figures::system::{cards, graph};

/// The number of log entries shown, and the maximum number of them after the focused entry.
const SHOWN_ENTRIES: u32 = 12;
const AFTER_FOCUS: u32 = 4;

/// A larger cluster has too many wires to draw.
const MAX_MESH: usize = 9;

/// `order` lists the members as they stand in the circle. `votes` has the candidate of each member during an election.
pub(super) fn draw(
    moment: &Moment<'_>,
    state: &Consensus,
    (first, order): (u32, &[u32]),
    votes: &[Option<u32>],
) -> Drawing {
    let mut drawing = Drawing {
        callout: Style::from(state.caption.tone).says(&state.caption.headline),
        is_cluster: true,
        ..Drawing::default()
    };
    let sides = graph::sides(moment.plan, moment.conditions);
    for &replica in order {
        let (member, process) = (&state.members[replica as usize], first + replica);
        let status = cards::status(moment, process).0;
        let role = format!("{}, {}", member.role, member.term);
        drawing.cards.push(Card {
            id: member.id.clone(),
            name: status.style.says(&member.name),
            side: sides[process as usize],
            tag: Style::from(member.tone).says(if member.tone == Tone::Plain {
                &member.role
            } else {
                &role
            }),
            // A follower's timer is reset many times a second while it hears its leader.
            timer: member
                .timer
                .filter(|_| state.members.iter().all(|peer| peer.tone != Tone::Good)),
            rows: vec![log(state, member)],
            status,
            is_down: cards::is_down(moment, process),
            ..Card::default()
        });
    }
    for (low, high) in
        (0..order.len() as u32).flat_map(|high| (0..high).map(move |low| (low, high)))
    {
        let (from, to) = if votes[high as usize] == Some(low) {
            (high, low)
        } else {
            (low, high)
        };
        let label = match votes[from as usize] {
            _ if state.partitioned.contains(&(low, high)) => Style::Bad.says(""),
            Some(choice) if choice == to => Style::Good.says("vote"),
            _ if order.len() > MAX_MESH => continue,
            _ => Label::default(),
        };
        let path = vec![circle_index(order, from), circle_index(order, to)];
        drawing.wires.push(Wire {
            path,
            label,
            ..Wire::default()
        });
    }
    add_messages(&mut drawing, state, order);
    drawing
}

/// Adds the messages in flight to the wires.
fn add_messages(drawing: &mut Drawing, state: &Consensus, order: &[u32]) {
    for (message, serial) in state.messages.iter().zip(0..) {
        let path = [
            circle_index(order, message.from),
            circle_index(order, message.to),
        ];
        let joins = |wire: &Wire| path.iter().all(|end| wire.path.contains(end));
        let Some(wire) = drawing.wires.iter().position(joins) else {
            continue;
        };
        let style = match message.tone {
            Tone::Plain | Tone::Busy => Style::Network,
            tone => tone.into(),
        };
        drawing.tokens.push(Token {
            serial,
            is_on_wire: true,
            place: wire as u32,
            way: if drawing.wires[wire].path == path {
                [Stop::Exit, Stop::Entrance]
            } else {
                [Stop::Entrance, Stop::Exit]
            },
            progress: message.progress,
            label: style.says(""),
            ..Token::default()
        });
    }
}

/// The position of a replica in the circle.
fn circle_index(order: &[u32], replica: u32) -> u32 {
    order
        .iter()
        .take_while(|member| **member != replica)
        .count() as u32
}

/// The entries around the first conflict or the commit index, each with its index.
fn log(state: &Consensus, member: &Member) -> Row {
    let longest = state
        .members
        .iter()
        .map(|peer| peer.log.len())
        .max()
        .unwrap_or(0) as u32;
    let end = (state.first_index + longest).min(state.focus_index + 1 + AFTER_FOCUS);
    let chip = |index: u32| match member.log.get((index - state.first_index) as usize) {
        Some((_, Tone::Plain)) => Style::Idle.says(index.to_string()),
        Some((_, tone)) => Style::from(*tone).says(index.to_string()),
        None => Label::default(),
    };
    Row {
        content: Content::Log,
        chips: (end.saturating_sub(SHOWN_ENTRIES).max(state.first_index)..end)
            .map(chip)
            .collect(),
        ..Row::default()
    }
}
