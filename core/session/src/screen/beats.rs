//! Ties the statement to the marks of the figure that it names.

use netsplit_base::summary::Summary;
use netsplit_labs::view::View;
use netsplit_replay::figures::beats::{Beat, Beats};
use netsplit_scenario::sentence::Mention;

use super::{Results, Statement, current_finding};
use crate::finding::Finding;

/// The beats of a written text, or the one beat of a generated sentence.
pub(super) fn of(statement: &Statement, view: &View, results: &Results<'_>) -> Beats {
    let list = match statement {
        Statement::Answer(_) | Statement::Opening(_) => {
            results.clip.map_or_else(Vec::new, |clip| clip.beats().to_vec())
        }
        Statement::Cause(_) | Statement::Change(..) => {
            let stated = current_finding(results).zip(results.summary);
            stated.and_then(|(finding, run)| generated(finding, run)).into_iter().collect()
        }
        _ => Vec::new(),
    };
    let beats = Beats { list, current: None };
    let is_still = !results.is_playing && view.at.is_none();
    if is_still || !beats.are_written() { beats } else { beats.at(results.cursor) }
}

/// The parts that a statement names or the reader has changed, and the clients, at which every harm shows. `None` if it names no part.
fn generated(finding: &Finding, summary: &Summary) -> Option<Beat> {
    let named = finding.says.spans().into_iter().filter_map(|span| match span.mention? {
        Mention::Node(id) | Mention::Replica(id) => Some(id),
        _ => None,
    });
    let clients = summary.topology.nodes.iter().filter(|node| node.kind == "client");
    let clients: Vec<_> = clients.map(|node| node.name.clone()).collect();
    let named: Vec<_> = named.filter(|id| !clients.contains(id)).collect();
    (!named.is_empty()).then(|| Beat {
        clause: None,
        from: 0.0,
        at: summary.duration,
        parts: [named, clients, finding.topic.changed_parts.clone()].concat(),
    })
}
