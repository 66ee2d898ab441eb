//! Shows a design's diagnosis in its architecture: the path to the cause is dark, and harmless faults are quiet.

use netsplit_base::sort;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::cause::{Cause, Harm};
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
    /// The clients whose requests suffer.
    pub victims: Vec<u32>,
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

impl DiagnosedFault {
    /// The faults that act in a run. `harmless` has the indices of those that the reruns have cleared.
    pub fn all(plan: &Plan, recording: &Recording, harmless: &[u32]) -> Vec<Self> {
        let faults = (0..).zip(&plan.faults);
        let acting = faults.filter(|(_, fault)| fault.from < fault.to && fault.does_something());
        let diagnosed = acting.map(|(index, fault)| {
            let mut processes = fault.processes.clone();
            let mut links = fault.links.clone();
            for target in recording.resolved_targets.iter().filter(|target| target.fault == index) {
                processes.extend(&target.processes);
                links.extend(&target.links);
            }
            sort::ascending(&mut links);
            Self {
                period: (fault.from.as_secs(), fault.to.as_secs()),
                processes,
                links,
                is_partition: fault.effect == Some(Effect::Cut),
                is_harmless: harmless.contains(&fault.origin),
            }
        });
        diagnosed.collect()
    }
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
        victims: Vec::new(),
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
}
