//! The architecture diagram: the cards and wires of a whole topology, with the state that a [`Frame`] holds.

use netsplit_base::frame::{Frame, Impairment, InFlightMessage, Kind, RouteFrame};
use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::sort;
use netsplit_base::status::Status;
use netsplit_base::topology::Topology;

use super::annotate::{Annotator, ReplicaState};
use super::blueprint::Blueprint;
use super::graph::{Edge, Graph, Vertex};
use super::highlight::Highlight;
use super::partition::Partition;
use super::path::Path;
use super::replicas::Health;
use crate::figures::design::{DesignView, HIGH_UTILISATION, busy_label};
use crate::figures::drawing::{Card, Drawing, Label, Stop, Style, Tag, Token, Wire};

/// The maximum number of messages that are drawn.
const MAX_MESSAGES: usize = 60;

/// A wire states its failures from this ratio on. A lower one would flicker, because a frame counts few requests.
const NOTABLE_FAILURES: f64 = 0.25;

/// A queue longer than this is a problem.
const SHORT_QUEUE: u32 = 4;

/// The cards and wires of a topology, which draw any frame of its runs.
#[derive(Debug)]
pub struct Architecture {
    graph: Graph,
    blueprint: Blueprint,
    tags: Vec<Tag>,
}

impl Architecture {
    /// Arranges every node and call, with the labels of their design and the values of their sliders.
    pub fn of(topology: &Topology, blueprint: Blueprint, tags: Vec<Tag>) -> Self {
        Self { graph: Graph::of_design(topology, &blueprint), blueprint, tags }
    }

    /// The drawing of a frame. The node with the index `selected` is its subject.
    pub fn drawing(
        &self,
        topology: &Topology,
        frame: &Frame,
        selected: Option<usize>,
        highlight: &Highlight,
    ) -> Drawing {
        let graph = &self.graph;
        let state = FrameState::new(topology, frame, highlight);
        let mut drawing = graph.blank_drawing(topology, &|process| state.health(process));
        let mut notable = Vec::new();
        for (index, vertex) in (0..).zip(&graph.vertices) {
            let is_selected = selected == Some(vertex.node);
            let card = state.card(topology, vertex);
            let has_problem = card.name.style != Style::Plain;
            notable.extend((is_selected || has_problem).then_some(index));
            drawing.cards.push(card);
        }
        drawing.wires =
            graph.edges.iter().map(|edge| self.wire(&state, edge, &drawing.cards)).collect();
        let failing = drawing.wires.iter().filter(|wire| wire.label.style == Style::Bad);
        notable.extend(failing.map(|wire| wire.ends[1]));
        let chain = graph.mark_causes(&mut drawing, highlight, frame.at);
        notable.extend(&chain);
        let is_selected = |card: &u32| selected == Some(graph.vertices[*card as usize].node);
        let has_fault = |card: &u32| drawing.cards[*card as usize].status.style != Style::Plain;
        let rank = |card: &u32| (!is_selected(card), chain.first() != Some(card), !has_fault(card));
        let subject = notable.iter().copied().min_by_key(rank);
        drawing.subject = subject.or((!drawing.cards.is_empty()).then_some(0));
        let mut flights: Vec<_> = frame.messages.iter().collect();
        // The sample keeps the messages of a request together, whatever their outcome.
        sort::by_key(&mut flights, |flight| flight.request.wrapping_mul(0x9e37_79b9));
        let tokens = flights.into_iter().filter_map(|flight| self.token(topology, flight));
        drawing.tokens = tokens.take(MAX_MESSAGES).collect();
        let annotator = Annotator {
            graph,
            topology,
            blueprint: &self.blueprint,
            latencies: &self.blueprint.latencies,
            tags: &self.tags,
            state_of: &|process| state.replica(process),
            are_separated: &|processes| state.partition.divides(processes),
        };
        annotator
            .annotate(&mut drawing, DesignView { keeps_detail: true, ..DesignView::default() });
        Path::of(topology, (highlight, &highlight.faults), &|_| 0).mark(graph, &mut drawing);
        drawing
    }

    /// A wire with the most notable state of its call.
    fn wire(&self, state: &FrameState<'_>, edge: &Edge, cards: &[Card]) -> Wire {
        let mut route = state.frame.routes.get(edge.route).cloned().unwrap_or_default();
        let callee = &self.graph.vertices[edge.callee_card() as usize];
        // The callee's rows then show the partition.
        if route.cut < 1.0
            && callee.processes.iter().any(|callee| state.partition.cuts_off(*callee))
        {
            route.cut = 0.0;
        }
        let ids = edge.wire.ends.map(|card| cards[card as usize].id.as_str());
        if self.tags.iter().any(|tag| tag.affects_wire(&ids)) {
            route.impairments.clear();
        }
        let mut wire =
            Wire { is_cut: route.cut >= 1.0, label: call_state(&route), ..edge.wire.clone() };
        let is_harmlessly_down = |process: &u32| {
            state.health(*process).is_some_and(|health| health.is_down && !health.has_failed())
        };
        if state.highlight.mutes_links(&edge.links, state.frame.at)
            && (wire.is_cut || route.failed == 0.0)
            || !state.highlight.nodes.contains(&(callee.node as u32))
                && callee.processes.iter().all(is_harmlessly_down)
        {
            wire.mute();
        }
        wire
    }

    fn token(&self, topology: &Topology, flight: &InFlightMessage) -> Option<Token> {
        let link = topology.links.get(flight.link as usize)?;
        let opposite = || self.graph.edge_of.get(flight.link as usize ^ 1)?.as_ref();
        let (edge, _) = self.graph.edge_of.get(flight.link as usize)?.as_ref().or_else(opposite)?;
        let is_forward =
            self.graph.vertex_of(link.from)? == self.graph.edges[*edge as usize].caller_card();
        let style = match flight.tone {
            Tone::Good => Style::Good,
            Tone::Bad => Style::Bad,
            _ if flight.request == u32::MAX => Style::Network,
            _ if flight.attempt > 1 => Style::Repeat,
            _ => Style::Active,
        };
        Some(Token {
            is_on_wire: true,
            place: *edge,
            way: if is_forward {
                [Stop::Exit, Stop::Entrance]
            } else {
                [Stop::Entrance, Stop::Exit]
            },
            progress: if flight.progress.is_finite() { flight.progress } else { 0.0 },
            band: self.graph.band_of(topology, if is_forward { link.to } else { link.from }),
            label: style.label(""),
            ..Token::default()
        })
    }
}

/// A frame, with what follows from its partitions and from the diagnosis of its run.
struct FrameState<'a> {
    frame: &'a Frame,
    highlight: &'a Highlight,
    partition: Partition,
}

impl<'a> FrameState<'a> {
    fn new(topology: &Topology, frame: &'a Frame, highlight: &'a Highlight) -> Self {
        let is_cut = |link: u32| {
            let route = frame.routes.get(topology.links[link as usize].route as usize);
            (route.is_some_and(|route| route.cut >= 1.0)
                || frame.cut.contains(&link)
                || highlight.cuts(link, frame.at))
                && !highlight.mutes_links(&[link], frame.at)
        };
        Self { frame, highlight, partition: Partition::of(topology, &is_cut) }
    }

    /// A card with its worst fault and its load.
    fn card(&self, topology: &Topology, vertex: &Vertex) -> Card {
        let mut card = Graph::blank_card(topology, vertex);
        let faults = vertex.processes.iter().filter_map(|process| self.fault(*process));
        card.status = faults.min_by_key(|fault| fault.style == Style::Idle).unwrap_or_default();
        if card.status.style != Style::Idle {
            card.name.style = card.status.style;
        }
        let states = vertex
            .processes
            .iter()
            .filter_map(|process| self.frame.processes.get(*process as usize));
        let running = states.clone().filter(|state| state.status == Status::Up);
        let utilisation = running.clone().map(|state| state.utilisation).sum::<f64>()
            / running.count().max(1) as f64;
        let queued = states.clone().map(|state| state.queued).fold(0, u32::saturating_add);
        card.design.busy = (utilisation > HIGH_UTILISATION).then(|| busy_label(utilisation));
        if queued > SHORT_QUEUE {
            card.notes.push(Style::Waiting.label(format!("{queued} queued")));
            card.name.style = card.name.style.or(Style::Waiting);
        }
        card.notes.extend(self.partition.inner_cut_note(&vertex.processes));
        card
    }

    fn replica(&self, process: u32) -> Option<ReplicaState> {
        let state = self.frame.processes.get(process as usize);
        let running = state.filter(|state| state.status == Status::Up);
        let mark = state.and_then(|state| state.mark.as_ref());
        let version = mark
            .filter(|mark| mark.has(Badge::NewVersion))
            .map(|_| Style::Network.label("new version"));
        Some(ReplicaState {
            health: self.health(process)?,
            fault: self.fault(process).or(version).unwrap_or_default(),
            is_flaky: running
                .and_then(|state| state.impairments.first())
                .is_some_and(|first| first.kind == Kind::Faulty),
        })
    }

    /// The health of a process; `None` if it does not exist at the moment.
    fn health(&self, process: u32) -> Option<Health> {
        let state = self.frame.processes.get(process as usize);
        let status = state.map_or(Status::Up, |state| state.status);
        (status != Status::Absent).then(|| Health {
            style: self.fault(process).map_or(Style::Good, |label| label.style),
            is_down: matches!(status, Status::Crashed | Status::HostDown),
            is_cut_off: self.partition.cuts_off(process),
            leads: state
                .and_then(|state| state.mark.as_ref())
                .is_some_and(|mark| mark.has(Badge::Leader)),
        })
    }

    /// The fault of a process.
    fn fault(&self, process: u32) -> Option<Label> {
        let state = self.frame.processes.get(process as usize)?;
        let mut label = match state.status {
            Status::Crashed | Status::HostDown => Style::Bad.label(state.status.word()),
            Status::Paused | Status::Starting => Style::Waiting.label(state.status.word()),
            Status::Up | Status::Terminating | Status::Absent => {
                impairment_label(&state.impairments)?
            }
        };
        if self.highlight.mutes_process(process, self.frame.at) {
            label.style = Style::Idle;
        }
        Some(label)
    }
}

fn impairment_label(impairments: &[Impairment]) -> Option<Label> {
    Some(match impairments.first()?.kind {
        Kind::Slow => Style::Waiting.label("slow"),
        Kind::Faulty => Style::Waiting.label("errors"),
        Kind::Clock => Style::Waiting.label("clock skew"),
        Kind::Lossy => Style::Waiting.label("packet loss"),
    })
}

fn call_state(state: &RouteFrame) -> Label {
    let tripped_breaker = state
        .mark
        .as_ref()
        .filter(|mark| mark.has(Badge::BreakerOpen) || mark.has(Badge::BreakerHalfOpen));
    let hides_failures = |mark: &Mark| mark.has(Badge::Retrying) && mark.tone == Tone::Busy;
    let failed = format!("{:.0} %", state.failed * 100.0);
    let is_failing = state.failed >= NOTABLE_FAILURES;
    match tripped_breaker {
        Some(mark) if mark.has(Badge::BreakerHalfOpen) => Style::Waiting.label("breaker half-open"),
        Some(_) => Style::Bad.label("breaker open"),
        None if state.cut >= 1.0 => Style::Bad.label(""),
        None if state.cut > 0.0 => Style::Bad.label("partly partitioned"),
        None if is_failing && state.mark.as_ref().is_some_and(hides_failures) => {
            Style::Repeat.label(format!("{failed} retried"))
        }
        None if is_failing => Style::Bad.label(format!("{failed} failed")),
        None => impairment_label(&state.impairments).unwrap_or_default(),
    }
}
