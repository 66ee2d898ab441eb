//! Short labels of faults, for the timeline and the log.

use netsplit_base::params::Field;
use netsplit_base::time::Span;
use netsplit_engine::plan::{FaultLabel, Shape};

use super::deployments::strategy_name;
use super::target::{self, Lookup};
use crate::scenario::fault_sentence::MESSAGE_LOSS;
use crate::scenario::part_slider::PartSlider;
use crate::scenario::{Crash, Fault, FaultKind, Restart, Scenario, Scope};
use crate::sentence::Names;

/// The label for a process that is crashed from time zero.
pub const NOT_STARTED: &str = "not started";

/// A short label for the fault with this index in the scenario, or for one that it has generated.
pub(super) fn label(fault: &Fault, index: usize, scenario: &Scenario, shape: &Shape) -> FaultLabel {
    let hits_disk = fault.kind.hits_disk();
    let subject = |target: &str| subject(target, shape);
    let name = |target: &str| display_name(target, shape);
    let names = |targets: &[String]| {
        let names = targets.iter().map(|target| name(target));
        names.reduce(|list, name| list.then(", ").then(name)).unwrap_or_default()
    };
    let text = |text: &str| FaultLabel::from(text);
    let place = PartSlider::at(scenario, index)
        .map_or_else(String::new, |slider| slider.part_label(&shape.topology) + " ");
    match &fault.kind {
        FaultKind::Crash(Crash { target, .. }) | FaultKind::Restart(Restart { target, .. })
            if hits_disk =>
        {
            subject(target).then(" loses its disk")
        }
        FaultKind::Slow(fault) => {
            let part = text(if hits_disk { "disk of " } else { "" }).then(name(&fault.target));
            part.then(format!(" slowed {}x", fault.factor))
        }
        FaultKind::Crash(crash) if crash.scope == Scope::Process && fault.at() == Span::ZERO => {
            let fault_name = fault.name().map_or(String::new(), |name| format!(" ({name})"));
            name(&crash.target).then(format!(" {NOT_STARTED}{fault_name}"))
        }
        FaultKind::Crash(fault) => match fault.scope {
            Scope::Process => subject(&fault.target).then(" crashes"),
            Scope::Host if fault.target.contains(':') => name(&fault.target).then(" down"),
            Scope::Host => text("host of ").then(name(&fault.target)).then(" down"),
        },
        FaultKind::Restart(fault) => subject(&fault.target).then(" restarts"),
        FaultKind::Rollout(fault) => {
            text(strategy_name(scenario, fault)).then(" of ").then(name(&fault.target))
        }
        FaultKind::Flush(fault) => name(&fault.target).then(" flushed"),
        FaultKind::Outages(fault) => subject(&fault.target).then(" fails at random"),
        FaultKind::Chaos(fault) => text("chaos in ").then(names(&fault.targets)),
        FaultKind::Pause(fault) => name(&fault.target).then(" paused"),
        FaultKind::Cut(fault) => match &fault.to {
            Some(to) if fault.one_way && fault.lasts == Some(MESSAGE_LOSS) => {
                let message = text("message from ").then(names(&fault.from));
                message.then(" to ").then(names(to)).then(" lost")
            }
            Some(to) => names(&fault.from).then(" partitioned from ").then(names(to)),
            None => names(&fault.from).then(" partitioned"),
        },
        FaultKind::Latency(fault) => format!("{place}latency +{}", fault.add).into(),
        FaultKind::Loss(fault) => format!("{place}packet loss {}", fault.share).into(),
        FaultKind::Errors(fault) => {
            name(&fault.target).then(format!(" error rate {}", fault.share))
        }
        FaultKind::Clock(fault) if fault.offset == Span::ZERO && fault.rate == 1.0 => {
            text("no clock skew on ").then(name(&fault.target))
        }
        FaultKind::Clock(fault) => text("clock skew on ").then(name(&fault.target)),
        // A named fault is labelled with its name.
        FaultKind::Set(set) => fault.name().map_or_else(|| text(&set.path).then(" changed"), text),
    }
}

/// The display name of a fault target as the subject of a singular verb.
fn subject(target: &str, shape: &Shape) -> FaultLabel {
    let node = shape.node(target).map(|node| Names(&shape.topology).node(node.into()));
    node.map_or_else(|| display_name(target, shape), |node| node.subject().into())
}

/// The display name of a fault target.
fn display_name(target: &str, shape: &Shape) -> FaultLabel {
    if let Lookup::Leader { .. } = target::find(shape, target) {
        return FaultLabel::leader(target);
    }
    if let Some((kind @ ("zone" | "region"), name)) = target.split_once(':') {
        return format!("{kind} {name}").into();
    }
    let topology = &shape.topology;
    let find = |target_name: &str| {
        let nodes = topology.nodes.iter().map(|node| (&node.name, &node.label));
        let processes = topology.processes.iter();
        let processes = processes.map(|process| (&process.name, &process.label));
        nodes.chain(processes).find(|(name, _)| *name == target_name)
    };
    // The only process of a node has the node's name.
    let entry = find(target).or_else(|| find(target.strip_suffix("/1")?));
    entry.map_or(target, |(_, label)| label).into()
}
