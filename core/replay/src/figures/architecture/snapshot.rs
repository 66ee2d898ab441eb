//! The architecture diagram: the cards and wires of a whole topology, with the state that a [`Frame`] holds.

use netsplit_base::frame::{Frame, Impairment, InFlightMessage, Kind, ProcessFrame, RouteFrame};
use netsplit_base::panel::{Mark, Tone};
use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::{MessageKind, Status};
use netsplit_scenario::internal::Badge;

use super::graph::{Edge, Graph, Selection, Vertex};
use super::highlight::Highlight;
use super::partition::Partition;
use super::replicas::Health;
use crate::figures::drawing::{Card, Content, Drawing, Gate, Label, Row, Stop, Style, Token, Wire};

/// The maximum number of messages that are drawn.
const MAX_MESSAGES: usize = 60;

/// A card shows its queue and threads from this utilisation on, or if it has at most [`FEW_THREADS`].
const HIGH_UTILISATION: f64 = 0.7;
const FEW_THREADS: u32 = 8;

/// A queue longer than this is a problem.
const SHORT_QUEUE: u32 = 4;

/// The cards and wires of a topology, which draw any frame of its runs.
#[derive(Debug)]
pub struct Architecture(Graph);

impl Architecture {
    /// Arranges every node and call.
    pub fn of(topology: &Topology) -> Self {
        let everything = Selection {
            has_node: &|_| true,
            is_replica: &|_| false,
            is_split: &|_| false,
            has_link: &|_| true,
        };
        Self(Graph::new(topology, &everything))
    }

    /// The drawing of a frame. The node with the index `selected` is open.
    pub fn drawing(
        &self,
        topology: &Topology,
        frame: &Frame,
        selected: Option<usize>,
        highlight: &Highlight,
    ) -> Drawing {
        let graph = &self.0;
        let state = FrameState::new(topology, frame, highlight);
        let mut drawing = graph.blank_drawing(topology, &|process| state.health(process));
        let mut notable = Vec::new();
        for (index, vertex) in (0..).zip(&graph.vertices) {
            let is_selected = selected == Some(vertex.node);
            let card = self.card(topology, &state, vertex, is_selected);
            let has_problem = card.name.style != Style::Plain
                || card.notes.iter().any(|note| note.style == Style::Bad);
            notable.extend((is_selected || has_problem).then_some(index));
            drawing.cards.push(card);
        }
        for edges in graph.edges.chunk_by(|edge, next| edge.route == next.route) {
            drawing.wires.extend(self.route_wires(topology, &state, edges, &drawing.cards));
        }
        let failing = drawing.wires.iter().filter(|wire| wire.label.style == Style::Bad);
        notable.extend(failing.map(|wire| wire.ends[1]));
        let chain = graph.mark_causes(&mut drawing, highlight, frame.at);
        notable.extend(&chain);
        let is_selected = |card: &u32| selected == Some(graph.vertices[*card as usize].node);
        let has_fault = |card: &u32| drawing.cards[*card as usize].status.style != Style::Plain;
        let rank = |card: &u32| (!is_selected(card), chain.first() != Some(card), !has_fault(card));
        let subject = notable.iter().copied().min_by_key(rank);
        drawing.subject = subject.or((!drawing.cards.is_empty()).then_some(0));
        graph.close_other_cards(&mut drawing, notable);
        graph.darken_path(&mut drawing, highlight, &chain);
        let mut flights: Vec<_> = frame.messages.iter().collect();
        // The sample keeps the messages of a request together, whatever their outcome.
        sort::by_key(&mut flights, |flight| flight.request.wrapping_mul(0x9e37_79b9));
        let tokens = flights.into_iter().filter_map(|flight| self.token(topology, flight));
        drawing.tokens = tokens.take(MAX_MESSAGES).collect();
        drawing
    }

    /// The wires of one route. The middle one has its label.
    fn route_wires(
        &self,
        topology: &Topology,
        state: &FrameState<'_>,
        edges: &[Edge],
        cards: &[Card],
    ) -> Vec<Wire> {
        let frame = state.frame;
        let mut route = frame.routes.get(edges[0].route).cloned().unwrap_or_default();
        let is_call = !topology.routes[edges[0].route].is_between_peers();
        // A frame has only the ratio of a call's links that are cut. It matches those that cross to the side that is cut off, or else all others.
        let crosses = |edge: &Edge| {
            cards[edge.caller_card() as usize].is_cut_off
                != cards[edge.callee_card() as usize].is_cut_off
        };
        let link_count = |is_crossing| {
            edges
                .iter()
                .filter(|edge| crosses(edge) == is_crossing)
                .map(|edge| edge.links.len() as f64)
                .sum::<f64>()
        };
        let cut_side = [true, false].into_iter().find(|side| {
            let ratio = link_count(*side) / (link_count(true) + link_count(false));
            is_call && route.cut > 0.0 && route.cut < 1.0 && (ratio - route.cut).abs() < 1e-9
        });
        let mut callees =
            edges.iter().flat_map(|edge| &self.0.vertices[edge.callee_card() as usize].processes);
        // The cut wires or the callee's chips then show the partition.
        if cut_side.is_some()
            || route.cut < 1.0 && callees.any(|callee| state.partition.cuts_off(*callee))
        {
            route.cut = 0.0;
        }
        let links: Vec<_> = edges.iter().flat_map(|edge| &edge.links).copied().collect();
        let is_muted = state.highlight.mutes_links(&links, frame.at);
        let wire = |(index, edge): (usize, &Edge)| {
            // A client's card has its rate.
            let is_client = cards[edge.caller_card() as usize].kind == "client";
            let mut wire = call_wire(edge, frame, &route, !self.0.is_dense && !is_client);
            wire.is_cut |= cut_side == Some(crosses(edge));
            let is_of_cause =
                state.highlight.nodes.contains(&cards[edge.callee_card() as usize].node);
            let mut callees = self.0.vertices[edge.callee_card() as usize].processes.iter();
            if is_muted && (wire.is_cut || route.failed == 0.0)
                || !is_of_cause
                    && callees.all(|callee| {
                        state
                            .health(*callee)
                            .is_some_and(|health| health.is_down && !health.has_failed())
                    })
            {
                wire.mute();
            }
            if index != edges.len() / 2 || !is_call {
                wire.label = Label::default();
                wire.gate = None;
            }
            wire
        };
        edges.iter().enumerate().map(wire).collect()
    }

    fn card(
        &self,
        topology: &Topology,
        state: &FrameState<'_>,
        vertex: &Vertex,
        is_selected: bool,
    ) -> Card {
        let frame = state.frame;
        let node = &topology.nodes[vertex.node];
        let mut card = Graph::blank_card(topology, vertex);
        let states =
            || vertex.processes.iter().filter_map(|process| frame.processes.get(*process as usize));
        let faults = vertex.processes.iter().filter_map(|process| state.fault(*process));
        card.status = faults.min_by_key(|fault| fault.style == Style::Idle).unwrap_or_default();
        if node.kind == "client" {
            let routes = topology.routes.iter().zip(&frame.routes);
            let rates = routes.filter(|(route, _)| route.from as usize == vertex.node);
            card.tag = rate_label(rates.map(|(_, state)| state.rate).sum());
            return card;
        }
        self.0.show_replicas(topology, (vertex, &mut card), &|process| state.health(process));
        let running = states().filter(|state| status_of(state) == Status::Up);
        let count = running.clone().count() as u32;
        let utilisation =
            running.map(|state| state.utilisation).sum::<f64>() / f64::from(count.max(1));
        let [busy, queued] = states().fold([0_u32; 2], |sums, state| {
            [sums[0].saturating_add(state.busy), sums[1].saturating_add(state.queued)]
        });
        if card.status.style != Style::Idle {
            card.name.style = card.status.style;
        }
        if queued > SHORT_QUEUE {
            card.notes.push(Style::Waiting.label(format!("{queued} queued")));
            card.name.style = card.name.style.or(Style::Waiting);
        }
        if let Some(threads) = node.concurrency.filter(|_| count > 0) {
            let is_noteworthy = utilisation
                >= if self.0.is_dense || !card.tag.text.is_empty() {
                    HIGH_UTILISATION
                } else {
                    0.005
                };
            card.notes.extend(
                is_noteworthy
                    .then(|| Style::Plain.label(format!("{:.0} % busy", utilisation * 100.0))),
            );
            let is_open = is_selected
                || threads <= FEW_THREADS
                || utilisation >= HIGH_UTILISATION
                || queued > SHORT_QUEUE;
            let rows = if is_open { &mut card.rows } else { &mut card.hidden_rows };
            rows.push(thread_row(threads.saturating_mul(count), busy, queued));
        }
        card.notes.extend(state.partition.inner_cut_note(&vertex.processes));
        let marks = states().filter_map(|state| state.mark.as_ref());
        card.notes.extend(
            marks
                .filter(|mark| Badge::NewVersion.is_in(mark))
                .take(1)
                .map(|mark| Style::Network.label(&mark.says)),
        );
        card
    }

    fn token(&self, topology: &Topology, flight: &InFlightMessage) -> Option<Token> {
        let link = topology.links.get(flight.link as usize)?;
        let opposite = || self.0.edge_of.get(flight.link as usize ^ 1)?.as_ref();
        let (edge, _) = self.0.edge_of.get(flight.link as usize)?.as_ref().or_else(opposite)?;
        let is_forward = self.0.vertex_of(link.from)? == self.0.edges[*edge as usize].caller_card();
        let style = match kind_of(flight) {
            Some(MessageKind::Success | MessageKind::Acted | MessageKind::Compensated) => {
                Style::Good
            }
            Some(MessageKind::Failure | MessageKind::Refused) => Style::Bad,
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

    /// The health of a process; `None` if it does not exist at the moment.
    fn health(&self, process: u32) -> Option<Health> {
        let state = self.frame.processes.get(process as usize);
        let status = state.map_or(Status::Up, status_of);
        (status != Status::Absent).then(|| Health {
            style: self.fault(process).map_or(Style::Good, |label| label.style),
            is_down: matches!(status, Status::Crashed | Status::HostDown),
            is_cut_off: self.partition.cuts_off(process),
            leads: state
                .and_then(|state| state.mark.as_ref())
                .is_some_and(|mark| Badge::Leader.is_in(mark)),
        })
    }

    /// The fault of a process.
    fn fault(&self, process: u32) -> Option<Label> {
        let state = self.frame.processes.get(process as usize)?;
        let mut label = match status_of(state) {
            Status::Crashed | Status::HostDown => Style::Bad.label(&state.status),
            Status::Paused | Status::Starting => Style::Waiting.label(&state.status),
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

// The released `Frame` holds a status and a message kind as words. Only these two functions read them.

fn status_of(process: &ProcessFrame) -> Status {
    Status::ALL.into_iter().find(|status| status.word() == process.status).unwrap_or(Status::Up)
}

fn kind_of(message: &InFlightMessage) -> Option<MessageKind> {
    MessageKind::ALL.into_iter().find(|kind| kind.word() == message.kind)
}

fn impairment_label(impairments: &[Impairment]) -> Option<Label> {
    Some(match impairments.first()?.kind {
        Kind::Slow => Style::Waiting.label("slow"),
        Kind::Faulty => Style::Bad.label("errors"),
        Kind::Clock => Style::Waiting.label("clock skew"),
        Kind::Lossy => Style::Waiting.label("packet loss"),
    })
}

fn rate_label(rate: f64) -> Label {
    let decimals = usize::from(rate < 9.95);
    Style::Plain.label(if rate >= 0.05 { format!("{rate:.decimals$}/s") } else { String::new() })
}

fn thread_row(threads: u32, busy: u32, queued: u32) -> Row {
    let mut row = Row {
        content: Content::Pool,
        places: threads,
        slots: vec![(busy.min(threads), Style::Active)],
        ..Row::default()
    };
    row.captions[1] = Style::Plain.label(netsplit_base::params::counted(threads, "thread"));
    if queued > SHORT_QUEUE {
        row.queue = vec![(queued, Style::Waiting)];
        row.queue_scale = queued.max(16);
    }
    row
}

/// A wire with the most notable state of its call.
fn call_wire(edge: &Edge, frame: &Frame, state: &RouteFrame, shows_rate: bool) -> Wire {
    let tripped_breaker = state
        .mark
        .as_ref()
        .filter(|mark| Badge::BreakerOpen.is_in(mark) || Badge::BreakerHalfOpen.is_in(mark));
    let hides_failures = |mark: &Mark| Badge::Retrying.is_in(mark) && mark.tone == Tone::Busy;
    let failed = Unit::Share.print(state.failed);
    let label = match tripped_breaker {
        Some(mark) if Badge::BreakerHalfOpen.is_in(mark) => {
            Style::Waiting.label("breaker half-open")
        }
        Some(_) => Style::Bad.label("breaker open"),
        None if state.cut >= 1.0 => Style::Bad.label(""),
        None if state.cut > 0.0 => Style::Bad.label("partly partitioned"),
        None if state.mark.as_ref().is_some_and(hides_failures) => {
            Style::Repeat.label(format!("{failed} retried"))
        }
        None if state.failed > 0.0 => Style::Bad.label(format!("{failed} failed")),
        None => impairment_label(&state.impairments)
            .unwrap_or_else(|| rate_label(state.rate * f64::from(shows_rate))),
    };
    Wire {
        is_cut: state.cut >= 1.0 || edge.links.iter().any(|link| frame.cut.contains(link)),
        gate: tripped_breaker.map(|_| Gate { style: label.style, ..Gate::default() }),
        label,
        ..edge.wire.clone()
    }
}
