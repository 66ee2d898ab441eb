//! Short labels of faults, for the timeline and the log.

use netsplit_base::params::Field;
use netsplit_base::time::Span;
use netsplit_engine::plan::Shape;

use super::deployments::strategy_name;
use crate::scenario::extension::FaultKeys;
use crate::scenario::fault_sentence::MESSAGE_LOSS;
use crate::scenario::part_slider::PartSlider;
use crate::scenario::{Crash, Fault, FaultKind, Restart, Scenario, Scope};
use crate::sentence::Names;

/// The label for a process that is crashed from time zero.
pub const NOT_STARTED: &str = "not started";

/// A short label for the fault with this index in the scenario, or for one that it has generated.
pub(super) fn label(fault: &Fault, index: usize, scenario: &Scenario, shape: &Shape) -> String {
    let hits_disk = FaultKeys::hits_disk(scenario, index);
    let subject = |target: &str| subject(target, shape);
    let display_name = |target: &str| display_name(target, shape);
    let label_list = |targets: &[String]| {
        let display_name = targets.iter().map(|target| display_name(target));
        display_name.collect::<Vec<_>>().join(", ")
    };
    let place = PartSlider::at(scenario, index)
        .map_or_else(String::new, |slider| slider.part_label(&shape.topology) + " ");
    match &fault.kind {
        FaultKind::Crash(Crash { target, .. }) | FaultKind::Restart(Restart { target, .. })
            if hits_disk =>
        {
            format!("{} loses its disk", subject(target))
        }
        FaultKind::Slow(fault) if hits_disk => {
            format!("disk of {} slowed {}x", display_name(&fault.target), fault.factor)
        }
        FaultKind::Crash(crash) if crash.scope == Scope::Process && fault.at() == Span::ZERO => {
            let name = fault.name().map_or(String::new(), |name| format!(" ({name})"));
            format!("{} {NOT_STARTED}{name}", display_name(&crash.target))
        }
        FaultKind::Crash(fault) => match fault.scope {
            Scope::Process => format!("{} crashes", subject(&fault.target)),
            Scope::Host if fault.target.contains(':') => {
                format!("{} down", display_name(&fault.target))
            }
            Scope::Host => format!("host of {} down", display_name(&fault.target)),
        },
        FaultKind::Restart(fault) => format!("{} restarts", subject(&fault.target)),
        FaultKind::Rollout(fault) => {
            let strategy = strategy_name(scenario, fault);
            format!("{strategy} of {}", display_name(&fault.target))
        }
        FaultKind::Flush(fault) => format!("{} flushed", display_name(&fault.target)),
        FaultKind::Outages(fault) => format!("{} fails at random", subject(&fault.target)),
        FaultKind::Chaos(fault) => format!("chaos in {}", label_list(&fault.targets)),
        FaultKind::Pause(fault) => format!("{} paused", display_name(&fault.target)),
        FaultKind::Slow(fault) => {
            format!("{} slowed {}x", display_name(&fault.target), fault.factor)
        }
        FaultKind::Cut(fault) => match &fault.to {
            Some(to) if fault.one_way && fault.lasts == Some(MESSAGE_LOSS) => {
                format!("message from {} to {} lost", label_list(&fault.from), label_list(to))
            }
            Some(to) => format!("{} partitioned from {}", label_list(&fault.from), label_list(to)),
            None => format!("{} partitioned", label_list(&fault.from)),
        },
        FaultKind::Latency(fault) => format!("{place}latency +{}", fault.add),
        FaultKind::Loss(fault) => format!("{place}packet loss {}", fault.share),
        FaultKind::Errors(fault) => {
            format!("{} error rate {}", display_name(&fault.target), fault.share)
        }
        FaultKind::Clock(fault) if fault.offset == Span::ZERO && fault.rate == 1.0 => {
            format!("no clock skew on {}", display_name(&fault.target))
        }
        FaultKind::Clock(fault) => format!("clock skew on {}", display_name(&fault.target)),
        // A named fault is labelled with its name.
        FaultKind::Set(set) => {
            fault.name().map_or_else(|| format!("{} changed", set.path), str::to_owned)
        }
    }
}

/// The display name of a fault target as the subject of a singular verb.
fn subject(target: &str, shape: &Shape) -> String {
    let node = shape.node(target).map(|node| Names(&shape.topology).node(node.into()));
    node.map_or_else(|| display_name(target, shape), |node| node.subject())
}

/// The display name of a fault target.
fn display_name(target: &str, shape: &Shape) -> String {
    if let Some((kind @ ("zone" | "region"), name)) = target.split_once(':') {
        return format!("{kind} {name}");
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
    entry.map_or(target, |(_, label)| label).to_owned()
}
