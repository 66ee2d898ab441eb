//! Shows a design's diagnosis in its architecture: the path to the cause is dark, and harmless faults are quiet.

use netsplit_scenario::internal::cause::{Cause, Harm};
use serde::{Deserialize, Serialize};

use super::graph::Graph;
use crate::figures::drawing::{Drawing, Emphasis, Label, Style, Wire};

/// What a picture takes from the diagnosis of its run. The default highlights nothing. Times are in seconds.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Highlight {
    /// The root cause and its effect.
    pub headline: Label,
    /// The root cause and the harm, unless that is a latency. Only the figures of a replay need them.
    #[serde(skip)]
    pub root: Option<(Cause, Option<Harm>)>,
    /// The time ranges in which the cause does its harm.
    pub periods: Vec<(f64, f64)>,
    /// The node of the root cause; `None` if that is in the network.
    pub root_node: Option<u32>,
    /// The nodes of the chain of causes, root first.
    pub nodes: Vec<u32>,
    /// The routes of that chain.
    pub routes: Vec<u32>,
    /// The faults of the run.
    pub faults: Vec<DiagnosedFault>,
}

/// A fault, and what the reruns have shown about it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DiagnosedFault {
    /// Its start and end.
    pub period: (f64, f64),
    /// The processes that it hits.
    pub processes: Vec<u32>,
    /// The links that it hits, in ascending order.
    pub links: Vec<u32>,
    /// True if it cuts those links.
    pub is_partition: bool,
    /// True if it triggers no failed SLO.
    pub is_harmless: bool,
}

impl Highlight {
    /// Highlights nothing.
    pub const NONE: &'static Self = &Self {
        headline: Label { style: Style::Plain, text: String::new() },
        root: None,
        periods: Vec::new(),
        root_node: None,
        nodes: Vec::new(),
        routes: Vec::new(),
        faults: Vec::new(),
    };

    pub(in crate::figures) fn is_active(&self, at: f64) -> bool {
        self.periods.iter().any(|(from, to)| (*from..=*to).contains(&at))
    }

    /// True if a process has faults, and all of them are harmless.
    pub(in crate::figures) fn mutes_process(&self, process: u32, at: f64) -> bool {
        self.are_harmless(at, &|fault| fault.processes.contains(&process))
    }

    /// True if some links have faults in either direction, and all of them are harmless.
    pub(in crate::figures) fn mutes_links(&self, links: &[u32], at: f64) -> bool {
        self.are_harmless(at, &|fault| {
            let hits = |link: u32| fault.links.binary_search(&link).is_ok();
            links.iter().any(|link| hits(*link) || hits(link ^ 1))
        })
    }

    /// True if a partition cuts a link. A frame does not say which links of a call are cut.
    pub(super) fn cuts(&self, link: u32, at: f64) -> bool {
        self.faults.iter().any(|fault| {
            fault.is_partition
                && (fault.period.0..fault.period.1).contains(&at)
                && fault.links.binary_search(&link).is_ok()
        })
    }

    fn are_harmless(&self, at: f64, hits: &dyn Fn(&DiagnosedFault) -> bool) -> bool {
        let active = self
            .faults
            .iter()
            .filter(|fault| (fault.period.0..=fault.period.1).contains(&at) && hits(fault));
        active.map(|fault| fault.is_harmless).min() == Some(true)
    }
}

impl Wire {
    /// Draws the wire's fault quietly.
    pub(in crate::figures) fn mute(&mut self) {
        if std::mem::take(&mut self.is_cut) {
            self.label = Style::Idle.label("partitioned");
            self.emphasis = Emphasis::Idle;
        } else if matches!(self.label.style, Style::Bad | Style::Waiting) {
            self.label.style = Style::Idle;
        }
    }
}

impl Graph {
    /// Colours the name of the root cause, and returns the cards of the chain, root first. Of a node's cards, those with a problem count.
    pub(in crate::figures) fn mark_causes(
        &self,
        drawing: &mut Drawing,
        highlight: &Highlight,
        at: f64,
    ) -> Vec<u32> {
        let mut chain = Vec::new();
        for node in highlight.nodes.iter().filter(|_| highlight.is_active(at)) {
            let cards = self.cards_of(*node as usize);
            if let ([card], true) = (cards, highlight.root_node == Some(*node)) {
                let name = &mut drawing.cards[*card as usize].name;
                name.style = name.style.or(highlight.headline.style);
            }
            let has_problem = |card: &u32| drawing.cards[*card as usize].name.style != Style::Plain;
            let is_any = cards.iter().any(has_problem);
            chain.extend(cards.iter().filter(|card| !is_any || has_problem(card)));
        }
        chain
    }

    /// Makes the way from the clients to the cards of a `chain` the only dark path, unless the chain is empty.
    pub(in crate::figures) fn darken_path(
        &self,
        drawing: &mut Drawing,
        highlight: &Highlight,
        chain: &[u32],
    ) {
        for wire in &mut drawing.wires {
            if wire.emphasis == Emphasis::OnPath && !chain.is_empty() {
                wire.emphasis = Emphasis::Usual;
            }
        }
        let mut pending = chain.to_vec();
        while let Some(card) = pending.pop() {
            let cards = &drawing.cards;
            let inbound = drawing.wires.iter_mut().zip(&self.edges).filter(|(wire, _)| {
                let [from, to] = wire.ends;
                to == card && from < to && cards[from as usize].node != cards[to as usize].node
            });
            let best = inbound.min_by_key(|(wire, edge)| {
                let caller = &cards[wire.ends[0] as usize];
                [
                    wire.emphasis == Emphasis::Idle,
                    !highlight.routes.contains(&(edge.route as u32)),
                    caller.is_down,
                    !chain.contains(&wire.ends[0]),
                    wire.label.style != Style::Bad,
                    wire.is_event,
                ]
            });
            if let Some((wire, _)) = best.filter(|(wire, _)| wire.emphasis == Emphasis::Usual) {
                wire.emphasis = Emphasis::OnPath;
                pending.push(wire.ends[0]);
            }
        }
    }
}
