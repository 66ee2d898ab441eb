//! The system figure: real requests on their way through all nodes. Other families show a part of it, and add their own state.
//!
//! `selection` chooses the cards, `requests` picks a fair sample of requests, and `script` turns each into moves. `tokens`, `cards`
//! and `wires` add the state at the cursor, and `callout` sums it up. For the user's own design, `design` adds the diagram's labels and
//! the path, and `load` the meters.

mod bulkheads;
mod callout;
pub(super) mod cards;
mod clients;
mod design;
mod gates;
mod load;
mod partition;
mod reason;
mod requests;
mod script;
mod selection;
mod threads;
mod tokens;
pub(super) mod wires;

use std::ops::Range;
use std::sync::OnceLock;

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{ConnectionChange, Observed};
use netsplit_scenario::assumptions::custom_document;

use super::architecture::blueprint::Blueprint;
use super::architecture::graph::Graph;
use super::architecture::partition::Partition;
use super::cursor::playback_second;
use super::drawing::Drawing;
use super::history::History;
use super::queue::attempts::Attempts;
use super::queue::cache::CacheIndex;
use super::queue::gate::GateHistory;
use super::request::call_tree::Outage;
use super::{Body, FigureFamily, Source, Subject};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::episode::Episode;
use bulkheads::Bulkheads;
use design::DesignIndex;
use requests::RequestIndex;
use script::Leg;

/// The family of the system figure.
pub const SYSTEM: &str = "system";

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: SYSTEM,
    subjects: |plan| {
        let subject = Subject {
            name: "requests".to_owned(),
            title: "Requests through the system".to_owned(),
            index: 0,
        };
        super::has_clients(plan).then_some(subject).into_iter().collect()
    },
    build_source: |plan, recording, _| Box::new(SystemSource::new(plan, recording, None, &[])),
};

/// If there are more circuit breakers than this, only the breakers that open during the run are drawn.
const MAX_IDLE_BREAKERS: usize = 2;

#[derive(Debug)]
pub(super) struct SystemSource {
    pub attempts: Attempts,
    pub gates: GateHistory,
    pub caches: Vec<CacheIndex>,
    pub history: History,
    pub graph: Graph,
    /// Set if the figure shows the whole of a user's design.
    design: Option<DesignIndex>,
    requests: RequestIndex,
    /// By request: the range of `attempts` that holds all of its attempts.
    attempt_ranges: Vec<Range<u32>>,
    legs: Vec<Leg>,
    /// The time and target of each request sent to a process that no longer existed, in time order.
    misdirected_requests: Vec<(Instant, u32)>,
    /// By process: its outages; indexed once a process is down.
    outages: OnceLock<Vec<Vec<Outage>>>,
    bulkheads: Option<Bulkheads>,
    /// By node: the most busy threads and the longest queue of any replica.
    peak_loads: Vec<(u32, u32)>,
    /// By node: true if it ever refuses a connection.
    limits_connections: Vec<bool>,
    /// The node that the figure is about.
    subject: Option<usize>,
    /// By route: true if its gate is shown.
    pub gated: Vec<bool>,
}

impl SystemSource {
    /// With a `subject`, the figure has only that node, its callers up to the clients, its callees and `extra`.
    pub(super) fn new(
        plan: &Plan,
        recording: &Recording,
        subject: Option<usize>,
        extra: &[usize],
    ) -> Self {
        let attempts = Attempts::of(plan, recording);
        let history = History::of(plan, recording);
        let document = custom_document(plan).filter(|_| subject.is_none());
        let blueprint = document.map(|document| Blueprint::of(document, None));
        let graph = selection::graph(plan, &history, blueprint.as_ref(), subject, extra);
        let mut nodes: Vec<_> = graph.vertices.iter().map(|vertex| vertex.node).collect();
        sort::ascending(&mut nodes);
        nodes.dedup();
        let instances = |node: &usize| CacheIndex::of_instances(plan, recording, &attempts, *node);
        let caches = nodes.iter().flat_map(instances).collect();
        nodes.retain(|node| plan.shape.traits[*node].sends);
        let mut peaks = vec![(0, 0); plan.shape.traits.len()];
        for (loads, process) in history.loads.iter().zip(&plan.shape.processes) {
            let peak = &mut peaks[usize::from(process.node)];
            *peak = loads.iter().fold(*peak, |peak, load| (load.1.max(peak.0), load.2.max(peak.1)));
        }
        let mut limits_connections = vec![false; peaks.len()];
        let mut misdirected = Vec::new();
        for seen in &recording.observations {
            match seen.what {
                Observed::Connections { change: ConnectionChange::Refused, .. } => {
                    limits_connections
                        [usize::from(plan.shape.processes[seen.process as usize].node)] = true;
                }
                Observed::Misdirected { callee } => misdirected.push((seen.at, callee)),
                _ => {}
            }
        }
        let breaker_count =
            (0..recording.routes.len()).filter(|route| plan.has_breaker(*route)).count();
        let is_gated = |route: usize| {
            recording.routes[route].refused.iter().any(|count| *count > 0)
                || plan.settings[0].routes[route].has_pool
                || breaker_count <= MAX_IDLE_BREAKERS && plan.has_breaker(route)
        };
        let mut system = Self {
            attempt_ranges: attempt_ranges(recording, &attempts),
            requests: RequestIndex::of(plan, recording, &attempts, &nodes),
            gates: GateHistory::new(recording),
            gated: (0..recording.routes.len()).map(is_gated).collect(),
            legs: Vec::new(),
            misdirected_requests: misdirected,
            outages: OnceLock::new(),
            bulkheads: Bulkheads::of((plan, recording), &graph, &attempts)
                .filter(|_| blueprint.is_none()),
            design: blueprint
                .map(|blueprint| DesignIndex::new((plan, recording), blueprint, &history)),
            attempts,
            caches,
            history,
            graph,
            peak_loads: peaks,
            limits_connections,
            subject,
        };
        system.legs = system.request_legs(
            (plan, recording),
            &system.requests.followed,
            playback_second(plan),
        );
        system
    }

    /// The card of a process.
    pub(super) fn card_mut<'a>(
        &self,
        drawing: &'a mut Drawing,
        process: u32,
    ) -> Option<&'a mut super::drawing::Card> {
        drawing.cards.get_mut(self.graph.vertex_of(process)? as usize)
    }

    pub(super) fn drawing(&self, moment: &Cursor<'_>) -> Drawing {
        let topology = &moment.plan.shape.topology;
        let highlight = moment.highlight();
        let at = moment.at.as_secs();
        let is_cut = |link: u32| {
            moment.conditions.links[link as usize].cut && !highlight.mutes_links(&[link], at)
        };
        let partition = Partition::of(topology, &is_cut);
        let mut drawing =
            self.graph.blank_drawing(topology, &|process| self.health(moment, &partition, process));
        let mut symptoms = Vec::new();
        let sides = partition::process_sides(moment.plan, &is_cut);
        for (index, vertex) in (0..).zip(&self.graph.vertices) {
            let card = cards::build_card(self, moment, &partition, index, &mut symptoms);
            let side = partition::common_side(&sides, &vertex.processes);
            drawing.cards.push(super::drawing::Card { side, ..card });
        }
        self.add_wires(moment, &mut drawing, &mut symptoms);
        let path = self.path(moment);
        self.add_requests(moment, &mut drawing, &symptoms, &path);
        let chain = self.graph.mark_causes(&mut drawing, highlight, at);
        self.set_callout(moment, &mut drawing, &symptoms);
        let problems = symptoms
            .iter()
            .filter(|(symptom, ..)| !matches!(symptom, callout::Symptom::LongHop(_)));
        let subject_cards = self.subject.map_or(&[][..], |node| self.graph.cards_of(node));
        let notable = problems
            .map(|&(.., card)| card)
            .chain(drawing.subject)
            .chain(chain.iter().copied())
            .chain(subject_cards.iter().copied())
            .collect();
        match &self.design {
            Some(design) => self.show_design(moment, (design, &path), &partition, &mut drawing),
            None => self.graph.close_other_cards(&mut drawing, notable),
        }
        path.mark(&self.graph, &mut drawing);
        if let Some(bulkheads) = &self.bulkheads {
            bulkheads.color_names(&mut drawing);
        }
        drawing
    }
}

fn attempt_ranges(recording: &Recording, attempts: &Attempts) -> Vec<Range<u32>> {
    let mut ranges = vec![0..0; recording.operations.len()];
    for (index, attempt) in (0..).zip(&attempts.all) {
        if let Some(range) = ranges.get_mut(attempt.request as usize) {
            *range = if range.end == 0 { index } else { range.start }..index + 1;
        }
    }
    ranges
}

impl Source for SystemSource {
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
