//! The state of the wires: partitions, latency, packet loss and the messages of protocols.

use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_scenario::cause::Place;

use super::SystemSource;
use super::callout::{LocatedSymptom, Symptom};
use super::cards::is_down;
use crate::figures::architecture::graph::Edge;
use crate::figures::consensus::time_fraction;
use crate::figures::cursor::{Cursor, playback_second};
use crate::figures::drawing::{Drawing, Emphasis, Label, Stop, Style, Token, Wire};

/// The minimum latency, in seconds, that gets a label.
const NOTABLE_LATENCY: f64 = 0.008;

/// The mean one-way latency of a link without faults, in seconds.
pub(super) fn base_latency(plan: &Plan, link: u32, at: Instant) -> f64 {
    let profile = usize::from(plan.shape.link_profiles[link as usize]);
    settings_at(plan, at).profiles[profile].latency.mean().unwrap_or(0.0)
}

impl SystemSource {
    pub(super) fn add_wires(
        &self,
        moment: &Cursor<'_>,
        drawing: &mut Drawing,
        symptoms: &mut Vec<LocatedSymptom>,
    ) {
        let edges = &self.graph.edges;
        for (index, edge) in edges.iter().enumerate() {
            let is_unused = edge.wire.emphasis == Emphasis::Idle && !self.gated[edge.route];
            let condition =
                if is_unused { WireCondition::Usual } else { WireCondition::of(moment, edge) };
            let mut wire = Wire {
                label: condition.label(),
                is_cut: matches!(condition, WireCondition::Partitioned),
                emphasis: if is_unused { Emphasis::Idle } else { Emphasis::Usual },
                gate_room: self.gate_room(moment.plan, edge),
                ..edge.wire.clone()
            };
            if moment.plan.shape.is_between_peers(edge.route as u16) {
                self.describe_peer_wire(moment, drawing, &mut wire);
            }
            let mut add_symptom = |symptom| {
                symptoms.push((symptom, Place::Call(edge.route as u16), edge.caller_card()));
            };
            match condition {
                _ if moment.highlight().mutes_links(&edge.links, moment.at.as_secs()) => {
                    wire.mute();
                }
                WireCondition::Partitioned => add_symptom(Symptom::Partition),
                WireCondition::Lossy(_) => add_symptom(Symptom::PacketLoss),
                WireCondition::Slow(millis @ 30.., _) => add_symptom(Symptom::LongHop(millis)),
                WireCondition::Slow(..) | WireCondition::Usual => {}
            }
            // The first wire of a route carries its gate, because it has a free side.
            if edges[..index].last().is_none_or(|previous| previous.route != edge.route) {
                wire.gate = self.route_gate(
                    moment,
                    edge,
                    &drawing.cards[edge.caller_card() as usize],
                    &mut add_symptom,
                );
            }
            if wire.emphasis != Emphasis::Hidden {
                drawing
                    .tokens
                    .extend(edge.links.iter().find_map(|link| self.protocol_token(moment, *link)));
            }
            drawing.wires.push(wire);
        }
    }

    /// Names the protocol of a wire between replicas, and hides the wire if it joins two followers.
    fn describe_peer_wire(&self, moment: &Cursor<'_>, drawing: &Drawing, wire: &mut Wire) {
        let vertex = &self.graph.vertices[wire.ends[0] as usize];
        let leads = |card: &u32| {
            let mut processes = self.graph.vertices[*card as usize].processes.iter();
            processes.any(|process| {
                self.history.process_state_at(*process, moment.at).leads
                    && !is_down(moment, *process)
            })
        };
        if !wire.ends.iter().any(leads) && self.graph.cards_of(vertex.node).iter().any(leads) {
            wire.emphasis = Emphasis::Hidden;
        }
        if wire.label.style != Style::Waiting && !wire.is_cut {
            let protocol = &vertex.protocol;
            // The latencies between zones are listed below the figure.
            let has_frame =
                !drawing.zones[drawing.cells[vertex.cell as usize].zone as usize].text.is_empty();
            let latency = if has_frame { "" } else { &wire.label.text };
            wire.label = Style::Network.label(format!("{protocol} {latency}").trim());
        }
    }

    /// A message of a protocol on a link.
    fn protocol_token(&self, moment: &Cursor<'_>, link: u32) -> Option<Token> {
        let (edge, is_forward) = self.graph.edge_of[link as usize]?;
        protocol_token(moment, &self.history.protocol_sends[link as usize], link).map(
            |mut token| {
                token.place = edge;
                if !is_forward {
                    token.way = token.way.map(|stop| match stop {
                        Stop::Exit => Stop::Entrance,
                        Stop::Entrance => Stop::Exit,
                        other => other,
                    });
                }
                token
            },
        )
    }
}

/// The protocol message in flight on a link, given its send times. During playback it is the latest message, slowed down. A message
/// on a partitioned link gets halfway.
fn protocol_token(moment: &Cursor<'_>, times: &[Instant], link: u32) -> Option<Token> {
    let mut sent_at = *times[..times.partition_point(|sent| *sent <= moment.at)].last()?;
    let sender = moment.plan.shape.topology.links[link as usize].from;
    let progress = if moment.is_playing {
        time_fraction(sent_at, sent_at + playback_second(moment.plan), moment.at)
    } else {
        let mut flights = moment.state.flights.iter();
        let flight = flights.find(|flight| flight.link == link && moment.at < flight.arrives)?;
        sent_at = flight.sent;
        time_fraction(flight.sent, flight.arrives, moment.at)
    };
    let is_cut = moment.conditions.links[link as usize].cut;
    (progress < 1.0 && moment.condition(sender).is_running()).then(|| Token {
        serial: !link,
        message: crate::figures::transmissions::message_sent_on(moment, link, sent_at),
        is_on_wire: true,
        way: [Stop::Exit, if is_cut { Stop::Middle } else { Stop::Entrance }],
        progress,
        label: Style::Network.label(""),
        ..Token::default()
    })
}

/// The most notable property of a wire.
#[derive(Clone, Copy)]
enum WireCondition {
    Partitioned,
    /// The link loses this ratio of its packets.
    Lossy(f64),
    /// The link's latency in milliseconds, and whether a fault adds to it.
    Slow(u32, bool),
    Usual,
}

impl WireCondition {
    fn of(moment: &RunSnapshot<'_>, edge: &Edge) -> Self {
        let plan = moment.plan;
        let links = &moment.conditions.links;
        let is_cut = |link: &u32| links[*link as usize].cut || links[*link as usize ^ 1].cut;
        let link = edge.links[0];
        let condition = &links[link as usize];
        let profile = usize::from(plan.shape.link_profiles[link as usize]);
        let profile = &settings_at(plan, moment.at).profiles[profile];
        let loss = condition.loss.max(profile.loss + profile.added_loss);
        let latency = base_latency(plan, link, moment.at) + condition.extra.as_secs();
        if edge.links.iter().all(is_cut) {
            Self::Partitioned
        } else if loss > 0.0 {
            Self::Lossy(loss)
        } else if latency >= NOTABLE_LATENCY {
            Self::Slow((latency * 1e3).round() as u32, condition.extra.0 > 0)
        } else {
            Self::Usual
        }
    }

    fn label(self) -> Label {
        match self {
            Self::Lossy(loss) => Style::Waiting.label(format!("{} loss", Unit::Share.print(loss))),
            Self::Slow(millis, true) => Style::Waiting.label(format!("{millis} ms")),
            Self::Slow(millis, false) => Style::Network.label(format!("{millis} ms")),
            Self::Partitioned | Self::Usual => Label::default(),
        }
    }
}
