//! The system figure: real requests on their way through all nodes. Other families show a part of it, and add their own state.
//!
//! `graph` places the cards, `requests` picks a fair sample of requests, and `script` turns each into moves. `tokens`, `cards`
//! and `wires` add the state at the cursor.

pub(super) mod cards;
pub(super) mod graph;
mod reason;
mod requests;
mod script;
mod threads;
mod tokens;
pub(super) mod wires;

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{ConnectionChange, HealthChange, Observed, Status};

use super::cursor::playback_second;
use super::drawing::{Drawing, Label, Style};
use super::history::History;
use super::queue::attempts::Attempts;
use super::queue::cache::CacheIndex;
use super::queue::gate::Gates;
use super::{Body, Family, Source, Subject};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::episode::Episode;
use graph::Graph;
use requests::{ClientOutcome, Requests};
use script::Leg;

pub(super) const FAMILY: Family = Family {
    word: "system",
    subjects: |plan| {
        let subject = Subject {
            name: "requests".to_owned(),
            title: "Requests through the system".to_owned(),
            index: 0,
        };
        super::has_clients(plan)
            .then_some(subject)
            .into_iter()
            .collect()
    },
    prepare: |plan, recording, _| Box::new(System::new(plan, recording, None, &[])),
};

/// Something wrong that a card or wire shows: its priority, its card and a clause for the callout.
type Finding = (u8, u32, Label);

#[derive(Debug)]
pub(super) struct System {
    pub attempts: Attempts,
    pub gates: Gates,
    pub caches: Vec<CacheIndex>,
    pub history: History,
    pub graph: Graph,
    requests: Requests,
    legs: Vec<Leg>,
    /// When a caller sent a request to a process that was gone, in order.
    misdirected: Vec<(Instant, u32)>,
    /// When a liveness probe killed a process, in order.
    killed: Vec<(Instant, u32)>,
    /// By node: the most busy threads and the longest queue of any replica.
    peaks: Vec<(u32, u32)>,
    /// By node: true if it ever refuses a connection.
    limits_connections: Vec<bool>,
    /// By route: true if its gate is shown.
    pub gated: Vec<bool>,
}

impl System {
    /// With a `subject`, the figure has only that node, its callers up to the clients, its callees and `extra`.
    pub(super) fn new(
        plan: &Plan,
        recording: &Recording,
        subject: Option<usize>,
        extra: &[usize],
    ) -> Self {
        let (attempts, history) = (Attempts::of(plan, recording), History::of(plan, recording));
        let graph = Graph::new((plan, recording), &history, subject, extra);
        let mut nodes: Vec<_> = graph.vertices.iter().map(|vertex| vertex.node).collect();
        sort::ascending(&mut nodes);
        nodes.dedup();
        let caches = nodes
            .iter()
            .filter_map(|node| CacheIndex::new(plan, recording, &attempts, *node));
        let caches = caches.collect();
        nodes.retain(|node| plan.shape.traits[*node].sends);
        let mut peaks = vec![(0, 0); plan.shape.traits.len()];
        for (loads, process) in history.loads.iter().zip(&plan.shape.processes) {
            let peak = &mut peaks[usize::from(process.node)];
            *peak = loads
                .iter()
                .fold(*peak, |peak, load| (load.1.max(peak.0), load.2.max(peak.1)));
        }
        let mut limits_connections = vec![false; peaks.len()];
        let (mut misdirected, mut killed) = (Vec::new(), Vec::new());
        for seen in &recording.observations {
            match seen.what {
                Observed::Connections {
                    change: ConnectionChange::Refused,
                    ..
                } => {
                    limits_connections
                        [usize::from(plan.shape.processes[seen.process as usize].node)] = true;
                }
                Observed::Health {
                    of,
                    change: HealthChange::Killed,
                } => killed.push((seen.at, of)),
                Observed::Misdirected { callee } => misdirected.push((seen.at, callee)),
                _ => {}
            }
        }
        let is_gated = |route: usize| {
            graph::is_gated(recording, route) || plan.settings[0].routes[route].has_pool
        };
        let mut system = Self {
            requests: Requests::of(plan, recording, &attempts, &nodes),
            gates: Gates::new(recording),
            gated: (0..recording.routes.len()).map(is_gated).collect(),
            legs: Vec::new(),
            misdirected,
            killed,
            attempts,
            caches,
            history,
            graph,
            peaks,
            limits_connections,
        };
        system.legs = system.follow(
            (plan, recording),
            &system.requests.followed,
            playback_second(plan),
        );
        system
    }

    /// True if a liveness probe has killed a process since it was last up.
    fn was_killed(&self, process: u32, at: Instant) -> bool {
        let mut process_states = self.history.process_states[process as usize].iter();
        let up = process_states.rfind(|life| life.since <= at && life.status == Status::Up);
        let range = up.map_or(Instant::ZERO, |life| life.since)..=at;
        let mut kills = self.killed.iter();
        kills.any(|(when, killed)| *killed == process && range.contains(when))
    }

    /// The card of a process.
    pub(super) fn card<'a>(
        &self,
        drawing: &'a mut Drawing,
        process: u32,
    ) -> Option<&'a mut super::drawing::Card> {
        drawing
            .cards
            .get_mut(self.graph.vertex_of(process)? as usize)
    }

    pub(super) fn drawing(&self, moment: &Cursor<'_>) -> Drawing {
        let (mut drawing, mut findings) = (Drawing::default(), Vec::new());
        for (index, side) in (0..).zip(self.graph.sides(moment.plan, moment.conditions)) {
            let card = cards::card(self, moment, index, &mut findings);
            drawing.cards.push(super::drawing::Card { side, ..card });
        }
        self.add_wires(moment, &mut drawing, &mut findings);
        self.add_requests(moment, &mut drawing);
        self.call_out(moment, &mut drawing, findings);
        drawing
    }

    /// States the most important finding, and what the clients see.
    fn call_out(&self, moment: &Cursor<'_>, drawing: &mut Drawing, findings: Vec<Finding>) {
        let clients = self
            .graph
            .vertices
            .iter()
            .filter(|vertex| moment.plan.shape.traits[vertex.node].sends);
        let tallies: Vec<_> = clients
            .map(|vertex| self.requests.ended(vertex.node, moment.recent()))
            .collect();
        let trouble = tallies
            .iter()
            .filter_map(requests::Tally::trouble)
            .max_by_key(|&(percent, _)| percent);
        let is_retried = tallies
            .iter()
            .any(|tally| tally.count(ClientOutcome::Retried) > 0);
        let has_ended = tallies.iter().any(|tally| tally.total() > 0);
        let finding = findings.into_iter().max_by_key(|finding| finding.0);
        drawing.subject = finding.as_ref().map(|finding| finding.1);
        drawing.callout = match (finding, trouble) {
            // Findings with these priorities already state their effect on requests.
            (Some((6 | 10.., _, cause)), _) => cause,
            (Some((1.., _, cause)), Some((_, effect))) => {
                let style = if cause.style == Style::Bad {
                    cause.style
                } else {
                    effect.style
                };
                style.says(format!("{}, and requests {}", cause.text, effect.text))
            }
            (Some((3.., _, cause)), None) if is_retried => {
                Style::Repeat.says(format!("{}, but retries succeed", cause.text))
            }
            (Some((_, _, cause)), None) => cause,
            (_, Some((percent, effect))) => effect
                .style
                .says(format!("{percent} % of requests {}", effect.text)),
            (None, None) if has_ended => self
                .witness_callout(moment, drawing)
                .unwrap_or_else(|| Style::Good.says("All requests succeed")),
            (None, None) => Style::Plain.says("Waiting for responses"),
        };
    }
}

impl Source for System {
    fn at(&self, _: &Cursor<'_>) -> (Body, String) {
        (Body::System, String::new())
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        self.drawing(moment)
    }
}
