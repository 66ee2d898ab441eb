//! The architecture diagram: the cards and wires of a whole topology, with the state that a [`Frame`] holds.

use netsplit_base::frame::{Frame, Impairment, InFlightMessage, Kind, ProcessFrame, RouteFrame};
use netsplit_base::panel::{Mark, Tone};
use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Status;

use super::graph::{Edge, Graph, Selection, Vertex};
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
    pub fn drawing(&self, topology: &Topology, frame: &Frame, selected: Option<usize>) -> Drawing {
        let graph = &self.0;
        let mut drawing = graph.blank_drawing(topology, &|process| {
            health(frame.processes.get(process as usize)).is_none_or(|health| health.is_down)
        });
        let mut notable = Vec::new();
        for (index, vertex) in (0..).zip(&graph.vertices) {
            let is_selected = selected == Some(vertex.node);
            let card = self.card(topology, frame, vertex, is_selected);
            notable.extend((is_selected || card.name.style != Style::Plain).then_some(index));
            drawing.cards.push(card);
        }
        for edges in graph.edges.chunk_by(|edge, next| edge.route == next.route) {
            let state = frame.routes.get(edges[0].route).cloned().unwrap_or_default();
            for (index, edge) in edges.iter().enumerate() {
                // A client's card has its rate.
                let is_client = drawing.cards[edge.caller_card() as usize].kind == "client";
                let mut wire = call_wire(edge, frame, &state, !graph.is_dense && !is_client);
                if index != edges.len() / 2 || topology.routes[edge.route].is_between_peers() {
                    wire.label = Label::default();
                    wire.gate = None;
                }
                notable.extend((wire.label.style == Style::Bad).then_some(edge.callee_card()));
                drawing.wires.push(wire);
            }
        }
        let is_selected = |card: &u32| selected == Some(graph.vertices[*card as usize].node);
        let has_fault = |card: &u32| drawing.cards[*card as usize].status.style != Style::Plain;
        let subject =
            notable.iter().copied().min_by_key(|card| (!is_selected(card), !has_fault(card)));
        drawing.subject = subject.or((!drawing.cards.is_empty()).then_some(0));
        graph.close_other_cards(&mut drawing, notable);
        let mut flights: Vec<_> = frame.messages.iter().collect();
        // The sample keeps the messages of a request together, whatever their outcome.
        sort::by_key(&mut flights, |flight| flight.request.wrapping_mul(0x9e37_79b9));
        let tokens = flights.into_iter().filter_map(|flight| self.token(topology, flight));
        drawing.tokens = tokens.take(MAX_MESSAGES).collect();
        drawing
    }

    fn card(&self, topology: &Topology, frame: &Frame, vertex: &Vertex, is_selected: bool) -> Card {
        let node = &topology.nodes[vertex.node];
        let mut card = Graph::blank_card(topology, vertex);
        let states =
            || vertex.processes.iter().filter_map(|process| frame.processes.get(*process as usize));
        card.status = states().find_map(fault_label).unwrap_or_default();
        if node.kind == "client" {
            let routes = topology.routes.iter().zip(&frame.routes);
            let rates = routes.filter(|(route, _)| route.from as usize == vertex.node);
            card.tag = rate_label(rates.map(|(_, state)| state.rate).sum());
            return card;
        }
        self.0.show_replicas(topology, (vertex, &mut card), &|process| {
            health(frame.processes.get(process as usize))
        });
        let running = states().filter(|state| state.status == Status::Up.word());
        let count = running.clone().count() as u32;
        let utilisation =
            running.map(|state| state.utilisation).sum::<f64>() / f64::from(count.max(1));
        let [busy, queued] = states().fold([0_u32; 2], |sums, state| {
            [sums[0].saturating_add(state.busy), sums[1].saturating_add(state.queued)]
        });
        card.name.style = card.status.style;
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
            if is_selected
                || threads <= FEW_THREADS
                || utilisation >= HIGH_UTILISATION
                || queued > SHORT_QUEUE
            {
                card.rows.push(thread_row(threads.saturating_mul(count), busy, queued));
            }
        }
        let mut peer_routes =
            topology.routes.iter().zip(&frame.routes).filter(|(route, _)| route.is_between_peers());
        if vertex.processes.len() > 1
            && peer_routes
                .any(|(route, state)| route.from as usize == vertex.node && state.cut > 0.0)
        {
            card.notes.insert(0, Style::Bad.label("partitioned"));
            (card.name.style, card.status.style) = (Style::Bad, Style::Bad);
        }
        let marks = states().filter_map(|state| state.mark.as_ref());
        card.notes.extend(
            marks
                .filter(|mark| mark.letter == "N")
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
        let style = match flight.kind.as_str() {
            "success" | "acted" | "compensated" => Style::Good,
            "failure" | "refused" => Style::Bad,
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

/// The health of a process; `None` if it does not exist at the moment.
fn health(state: Option<&ProcessFrame>) -> Option<Health> {
    let Some(state) = state else {
        return Some(Health { style: Style::Good, is_down: false, leads: false });
    };
    let is_down =
        [Status::Crashed, Status::HostDown].iter().any(|status| state.status == status.word());
    let style = fault_label(state).map_or(Style::Good, |label| label.style);
    let leads = state.mark.as_ref().is_some_and(|mark| mark.letter.contains('L'));
    (state.status != Status::Absent.word()).then_some(Health { style, is_down, leads })
}

/// The fault of a process.
fn fault_label(state: &ProcessFrame) -> Option<Label> {
    let is_any =
        |statuses: [Status; 2]| statuses.iter().any(|status| state.status == status.word());
    if is_any([Status::Crashed, Status::HostDown]) {
        Some(Style::Bad.label(&state.status))
    } else if is_any([Status::Paused, Status::Starting]) {
        Some(Style::Waiting.label(&state.status))
    } else {
        impairment_label(&state.impairments)
    }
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
    let tripped_breaker = state.mark.as_ref().filter(|mark| mark.letter != "R");
    let hides_failures = |mark: &Mark| mark.letter == "R" && mark.tone == Tone::Busy;
    let failed = Unit::Share.print(state.failed);
    let label = match tripped_breaker {
        Some(mark) if mark.letter == "H" => Style::Waiting.label("breaker half-open"),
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
