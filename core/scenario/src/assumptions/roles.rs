//! Finds nodes whose role the importer could not establish, and on which the result of a run depends.
//!
//! A wrong role changes what a fault at the node does, and where events go. It does not change the requests of a run without such a fault.

use netsplit_engine::plan::{Plan, PlannedFault, Slo};

use crate::cause::Family;
use crate::scenario::recorded::{PossibleRole, Recorded};
use crate::scenario::{Document, Kind, Scenario};

/// Returns a caveat that lists the uncertain roles that a fault or an SLO puts to the test, or `None` if there are none.
pub(super) fn caveat(
    document: &Document,
    scenario: &Scenario,
    recorded: &Recorded,
    plan: &Plan,
) -> Option<String> {
    let has_event_slo = plan.goals.iter().any(|(_, goal)| follows_events(goal));
    let doubts = recorded.possible_roles.iter().filter(|(name, role)| {
        is_open(scenario, name, **role)
            && document.is_assumed(&format!("nodes.{name}.kind"))
            && plan.shape.node(name).is_some_and(|node| has_event_slo || is_faulted(plan, node))
    });
    let sentences: Vec<_> = doubts.map(|(name, role)| role.sentence(name)).collect();
    (!sentences.is_empty()).then(|| format!(
        "The result depends on an assumed role. {} If the model is right, remove the node from `recorded.possible_roles`.",
        sentences.join(" ")
    ))
}

/// False once the scenario gives the node the role in question.
fn is_open(scenario: &Scenario, name: &str, role: PossibleRole) -> bool {
    let mut brokers = scenario.nodes.iter().filter_map(|(name, node)| match &node.kind {
        Kind::Broker(broker) => Some((name, broker)),
        _ => None,
    });
    if role == PossibleRole::JobQueue {
        return !brokers.any(|(broker, _)| broker == name);
    }
    let topics = brokers.flat_map(|(_, broker)| broker.topics.values());
    let is_subscriber = topics.flat_map(|topic| &topic.to).any(|subscriber| subscriber == name);
    is_subscriber == (role == PossibleRole::Publisher)
}

/// True for an SLO about backlogs or data, which depends on where events go.
fn follows_events(goal: &Slo) -> bool {
    let family = Family::of(goal.id());
    family == Family::Backlog || family.is_about_data()
}

/// True if a fault hits a process of the node, or a link from or to it.
fn is_faulted(plan: &Plan, node: u16) -> bool {
    let shape = &plan.shape;
    let is_own = |process: u32| shape.processes[process as usize].node == node;
    let hits = |fault: &PlannedFault| {
        let mut routes = fault
            .links
            .iter()
            .map(|link| &shape.routes[shape.topology.links[*link as usize].route as usize]);
        let mut leaders = fault.dynamic_target.iter().flat_map(|target| &target.leaders);
        fault.processes.iter().copied().any(is_own)
            || routes.any(|route| route.from == node || route.to == node)
            || leaders.any(|leader| leader.store == node)
    };
    plan.faults.iter().any(|fault| fault.does_something() && hits(fault))
}
