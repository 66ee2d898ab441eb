//! Bulkheads as compartments of their caller's card. Each callee's requests have its colour and its initial.

use netsplit_base::params::counted;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::Recording;
use netsplit_engine::recording::failures::{FailureSource, traced_failures};
use netsplit_scenario::policies::resolved::ResolvedBulkhead;

use super::cards::CardBuilder;
use crate::figures::architecture::graph::Graph;
use crate::figures::drawing::{Content, Drawing, Row, Style, Token};
use crate::figures::queue::attempts::Attempts;

const CALLEE_STYLES: [Style; 4] =
    [Style::FirstCallee, Style::SecondCallee, Style::ThirdCallee, Style::FourthCallee];

/// A node with more replicas than this has no room for compartments, so its bulkheads are drawn on the wires.
const MAX_REPLICAS: usize = 2;

#[derive(Debug)]
struct Callee {
    route: u16,
    name: String,
    cards: Vec<u32>,
}

/// An attempt, or a rejection, on the route to a callee.
#[derive(Debug)]
struct Call {
    request: u32,
    sent: Instant,
    ended: Instant,
    callee: usize,
}

/// The calls of the first node with a bulkhead.
#[derive(Debug)]
pub(super) struct Bulkheads {
    pub node: usize,
    /// The callees, in their order on screen.
    callees: Vec<Callee>,
    /// Sorted by request and end.
    calls: Vec<Call>,
}

fn callees(plan: &Plan, graph: &Graph, node: usize) -> Option<Vec<Callee>> {
    let shape = &plan.shape;
    let mut callees = Vec::new();
    let mut has_bulkhead = false;
    for &route in &shape.routes_of[node] {
        let to = usize::from(shape.routes[usize::from(route)].to);
        let name = shape.topology.nodes[to].label.clone();
        let cards = graph.cards_of(to).to_vec();
        if to != node && !cards.is_empty() {
            has_bulkhead |=
                plan.settings[0].routes[usize::from(route)].gate_as::<ResolvedBulkhead>().is_some();
            callees.push(Callee { route, name, cards });
        }
    }
    sort::by_key(&mut callees, |callee| callee.cards[0]);
    let has_room =
        callees.len() <= CALLEE_STYLES.len() && graph.cards_of(node).len() <= MAX_REPLICAS;
    (has_bulkhead && has_room && !shape.traits[node].sends && !shape.traits[node].forwards)
        .then_some(callees)
}

impl Bulkheads {
    pub(super) fn of(
        (plan, recording): (&Plan, &Recording),
        graph: &Graph,
        attempts: &Attempts,
    ) -> Option<Self> {
        let mut callers = graph.vertices.iter().filter(|vertex| {
            vertex.processes.len() == 1 && plan.tracing.share >= 1.0 && !graph.is_dense
        });
        let (node, callees) =
            callers.find_map(|vertex| Some((vertex.node, callees(plan, graph, vertex.node)?)))?;
        let mut calls = Vec::new();
        let mut add = |route, request, sent, ended| {
            let callee = callees.iter().position(|callee| callee.route == route);
            calls.extend(callee.map(|callee| Call { request, sent, ended, callee }));
        };
        for attempt in &attempts.all {
            add(attempt.route, attempt.request, attempt.sent, attempt.ended);
        }
        for failure in traced_failures(recording, Instant::ZERO, Instant::NEVER) {
            if let FailureSource::Policy(route) = failure.source {
                add(route, failure.request, failure.at, failure.at);
            }
        }
        sort::by_key(&mut calls, |call| (call.request, call.ended));
        Some(Self { node, callees, calls })
    }

    /// The current or next call of a request.
    fn current_or_next_call(&self, request: u32, at: Instant) -> Option<&Call> {
        let next = self.calls.partition_point(|call| (call.request, call.ended) < (request, at));
        self.calls.get(next).filter(|call| call.request == request)
    }

    /// Groups `total` requests into runs of dots by callee. Requests without a further call have the style `rest`.
    fn dot_runs(
        &self,
        requests: &[u32],
        total: u32,
        at: Instant,
        rest: Style,
    ) -> Vec<(u32, Style)> {
        let mut runs = CALLEE_STYLES.map(|style| (0, style)).to_vec();
        let mut remaining = total;
        for call in requests.iter().filter_map(|request| self.current_or_next_call(*request, at)) {
            runs[call.callee].0 += 1;
            remaining = remaining.saturating_sub(1);
        }
        runs.push((remaining, rest));
        runs
    }

    pub(super) fn color_names(&self, drawing: &mut Drawing) {
        for (callee, style) in self.callees.iter().zip(CALLEE_STYLES) {
            for card in &callee.cards {
                let card = &mut drawing.cards[*card as usize];
                card.name.style = style;
                for run in card
                    .rows
                    .iter_mut()
                    .flat_map(|row| &mut row.slots)
                    .filter(|run| run.1 == Style::Active)
                {
                    run.1 = style;
                }
            }
        }
    }

    /// Marks a request in progress with the callee at `card`, or else with that of its next call.
    pub(super) fn mark_callee(&self, token: &mut Token, card: u32, at: Instant) {
        let index = self.callees.iter().position(|callee| {
            callee.cards.contains(&card)
                || token.callee.is_some_and(|next| callee.cards.contains(&next))
        });
        let index = index.or_else(|| Some(self.current_or_next_call(token.serial, at)?.callee));
        if let Some(index) = index.filter(|_| token.label.style == Style::Active) {
            // Names such as "Service A" and "Service B" differ only after their common start.
            let name = &self.callees[index].name;
            let differs = |&(position, letter): &(usize, char)| {
                self.callees.iter().any(|other| other.name.chars().nth(position) != Some(letter))
            };
            let initial = name.chars().enumerate().find(differs).map(|(_, letter)| letter);
            token.initial.extend(initial.or(name.chars().next()));
            token.label.style = CALLEE_STYLES[index];
        }
    }
}

impl CardBuilder<'_> {
    /// Colours the threads and the queue by callee, and adds a compartment for each bulkhead that is smaller than the thread pool.
    pub(super) fn add_compartments(
        &mut self,
        bulkheads: &Bulkheads,
        at: Instant,
        (busy, queued): &(Vec<u32>, Vec<u32>),
    ) {
        let total = |runs: &[(u32, Style)]| runs.iter().map(|run| run.0).sum();
        self.row.slots = bulkheads.dot_runs(busy, total(&self.row.slots), at, Style::Active);
        self.row.queue = bulkheads.dot_runs(queued, total(&self.row.queue), at, Style::Waiting);
        let settings = settings_at(self.moment.plan, at);
        let threads = settings.nodes[bulkheads.node].pool.slots.unwrap_or(u32::MAX);
        for (index, (callee, style)) in bulkheads.callees.iter().zip(CALLEE_STYLES).enumerate() {
            let bulkhead = settings.routes[usize::from(callee.route)].gate_as::<ResolvedBulkhead>();
            let Some(ResolvedBulkhead { total: limits, .. }) =
                bulkhead.filter(|bulkhead| bulkhead.total.permits < threads)
            else {
                continue;
            };
            let calls = self.system.attempts.in_flight(self.vertex.processes[0], at);
            let used = (calls.filter(|call| call.route == callee.route).count() as u32)
                .min(limits.permits);
            let next =
                busy.iter().filter_map(|request| bulkheads.current_or_next_call(*request, at));
            let unsent = next
                .filter(|call| used == limits.permits && call.callee == index && at < call.sent);
            let waiting = (unsent.count() as u32).min(limits.queue);
            let queue = if limits.queue > 0 { format!("{waiting} waiting") } else { String::new() };
            self.card.rows.push(Row {
                content: Content::Compartment,
                captions: [
                    style.label(queue),
                    style.label(format!("{}: {used} of {}", callee.name, limits.permits)),
                ],
                callees: callee.cards.clone(),
                queue: vec![(waiting, style)],
                queue_scale: limits.queue.min(threads - limits.permits),
                slots: vec![(used, style)],
                places: limits.permits,
                ..Row::default()
            });
        }
        if !self.card.rows.is_empty() {
            self.add_note(Style::Plain, counted(self.card.rows.len(), "bulkhead"));
        }
        if !self.card.rows.is_empty() && self.row.places + self.row.queue_scale > 0 {
            self.card.rows.insert(0, self.row.clone());
        }
    }
}
