//! Adds the network to the drawing of a cluster: its clients, links, partitions and messages in flight.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::MessageKind;

use super::{MAX_MESSAGES, message_label, time_fraction};
use crate::figures::appends::WritePath;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Card, Drawing, Message, Stop, Style, Token, Wire};

/// The maximum number of calling nodes that are drawn.
const MAX_CLIENTS: usize = 2;

/// Adds the network to a drawing that already has a card for each of the `servers`. During an election, `votes` holds the candidate that each server
/// voted for.
pub(super) fn add_to_drawing(
    drawing: &mut Drawing,
    cursor: &Cursor<'_>,
    servers: &Range<u32>,
    votes: &[Option<u32>],
    path: Option<&WritePath>,
) {
    let topology = &cursor.plan.shape.topology;
    let store_node = topology.processes[servers.start as usize].node;
    // The processes of each card.
    let mut processes: Vec<_> =
        servers.clone().map(|server| Range { start: server, end: server + 1 }).collect();
    let inbound_routes =
        topology.routes.iter().filter(|route| route.to == store_node && route.from != store_node);
    for route in inbound_routes.take(MAX_CLIENTS) {
        let client = &topology.nodes[route.from as usize];
        processes.push(client.processes());
        drawing.cards.push(Card {
            id: client.name.clone(),
            name: Style::Plain.label(&client.label),
            ..Card::default()
        });
    }
    let cards_of = |link: u32| {
        let link = &topology.links[link as usize];
        let card_index = |process| processes.iter().position(|range| range.contains(&process));
        Some([card_index(link.from)? as u32, card_index(link.to)? as u32])
    };
    let cut_links = (0..).zip(&cursor.conditions.links).filter(|(_, link)| link.cut);
    let cut_pairs: Vec<_> = cut_links.filter_map(|(link, _)| cards_of(link)).collect();
    let is_cut =
        |from: u32, to: u32| cut_pairs.contains(&[from, to]) || cut_pairs.contains(&[to, from]);
    add_wires(drawing, votes, &is_cut);
    assign_sides(&mut drawing.cards, votes.len() as u32, &is_cut);
    add_messages(drawing, cursor, path, &cards_of);
}

/// Adds the wires. A voter's wire points at its candidate. A client's wire is idle unless it leads to a reachable leader.
fn add_wires(drawing: &mut Drawing, votes: &[Option<u32>], is_cut: &dyn Fn(u32, u32) -> bool) {
    let server_count = votes.len() as u32;
    for high in 0..drawing.cards.len() as u32 {
        for low in 0..high.min(server_count) {
            let is_leader = drawing.cards[low as usize].tag.style == Style::Good;
            let (style, ends) = match (high < server_count, is_cut(low, high)) {
                (false, false) if is_leader => (Style::Active, [high, low]),
                (false, _) => (Style::Idle, [high, low]),
                (true, true) => (Style::Bad, [low, high]),
                _ if votes[high as usize] == Some(low) => (Style::Good, [high, low]),
                _ if votes[low as usize] == Some(high) => (Style::Good, [low, high]),
                _ => (Style::Plain, [low, high]),
            };
            drawing.wires.push(Wire { ends, label: style.label(""), ..Wire::default() });
        }
    }
}

/// Numbers the connected groups of servers, the largest as side 1. A client joins the largest group that it reaches.
fn assign_sides(cards: &mut [Card], servers: u32, is_cut: &dyn Fn(u32, u32) -> bool) {
    // By card: the lowest card of its group.
    let mut groups: Vec<u32> = (0..cards.len() as u32).collect();
    for server in (0..servers).cycle().take((servers * servers) as usize) {
        for peer in (0..servers).filter(|peer| !is_cut(server, *peer)) {
            groups[server as usize] = groups[server as usize].min(groups[peer as usize]);
        }
    }
    let (server_groups, client_groups) = groups.split_at_mut(servers as usize);
    let group_size = |group: &u32| server_groups.iter().filter(|other| *other == group).count();
    let largest = (0..servers).max_by_key(group_size);
    for client in client_groups {
        let reached = (0..servers).filter(|server| !is_cut(*client, *server));
        *client = reached
            .map(|server| server_groups[server as usize])
            .max_by_key(group_size)
            .unwrap_or(*client);
    }
    if groups.iter().any(|group| Some(*group) != largest) {
        for (card, group) in cards.iter_mut().zip(groups) {
            card.side = if Some(group) == largest { 1 } else { group as u8 + 2 };
        }
    }
}

/// Adds the messages in flight and labels the messages of the followed write. If that write has no message in flight, a paused figure labels every
/// message.
fn add_messages(
    drawing: &mut Drawing,
    cursor: &Cursor<'_>,
    path: Option<&WritePath>,
    cards_of: &dyn Fn(u32) -> Option<[u32; 2]>,
) {
    let plan = cursor.plan;
    let mut transits = path.iter().flat_map(|path| &path.transits);
    let should_label_all = !cursor.is_playing
        && !transits.any(|transit| (transit.sent..transit.arrives).contains(&cursor.at));
    for flight in &cursor.state.flights {
        let token = cards_of(flight.link).and_then(|cards| {
            token_in_flight(&drawing.wires, cards, (flight.sent, flight.arrives), cursor.at)
        });
        let Some(token) = token.filter(|_| drawing.tokens.len() < MAX_MESSAGES) else {
            continue;
        };
        let link = &plan.shape.topology.links[flight.link as usize];
        let ends = [link.from, link.to];
        let (name, tone) = message_label(flight.kind);
        let followed_message = path.and_then(|path| {
            let mut transits = path.transits.iter();
            let transit = transits.find(|transit| {
                (transit.ends, transit.sent, transit.kind) == (ends, flight.sent, flight.kind)
            })?;
            Some(path.message(plan, transit))
        });
        let style = if path.is_some() && followed_message.is_none() {
            Style::Network
        } else {
            message_style(flight.kind, tone, followed_message.is_some())
        };
        let is_named = followed_message.is_some() || should_label_all;
        drawing.tokens.push(Token {
            serial: drawing.tokens.len() as u32,
            label: style.label(if is_named { name } else { "" }),
            message: followed_message
                .or_else(|| Some(Message::new(plan, name, ends, (flight.sent, flight.arrives)))),
            ..token
        });
    }
}

/// The bare token of a message between two cards; `None` unless it is in flight and a wire joins them.
pub(in crate::figures) fn token_in_flight(
    wires: &[Wire],
    [from, to]: [u32; 2],
    (sent, arrives): (Instant, Instant),
    at: Instant,
) -> Option<Token> {
    let wire = wires.iter().position(|wire| wire.ends == [from, to] || wire.ends == [to, from])?;
    (sent..arrives).contains(&at).then(|| Token {
        is_on_wire: true,
        place: wire as u32,
        way: if wires[wire].ends[0] == from {
            [Stop::Exit, Stop::Entrance]
        } else {
            [Stop::Entrance, Stop::Exit]
        },
        progress: time_fraction(sent, arrives, at),
        ..Token::default()
    })
}

fn message_style(kind: MessageKind, tone: Tone, is_followed: bool) -> Style {
    use MessageKind as Kind;
    match (kind, tone) {
        (Kind::Read | Kind::Write | Kind::Entries | Kind::Accept, _) => Style::Active,
        (Kind::Failure, _) | (_, Tone::Bad) => Style::Bad,
        (Kind::Success, _) | (_, Tone::Good) => Style::Good,
        _ if is_followed => Style::Good,
        _ => Style::Network,
    }
}
