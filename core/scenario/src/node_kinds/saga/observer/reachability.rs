//! Finds the participants that an orchestrator or coordinator cannot reach when a run ends.

use netsplit_base::collections::SortedSet;
use netsplit_engine::kernel::Conditions;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::RoutePlan;

/// True if a majority of the caller's replicas can each exchange messages with at least half of the callee's replicas.
fn is_usable(facts: &EvaluationContext<'_>, conditions: &Conditions, route: &RoutePlan) -> bool {
    let nodes = &facts.plan.shape.topology.nodes;
    let (from, to) = (&nodes[route.from as usize], &nodes[route.to as usize]);
    let is_up = |process: u32| {
        let condition = &conditions.processes[process as usize];
        !facts.recording.unfinished.is_unready(process)
            && condition.is_running()
            && !condition.stands_still()
            && condition.errors < 1.0
    };
    let is_open = |link: u32| {
        let condition = conditions.links[link as usize];
        !condition.cut && condition.loss < 1.0
    };
    let reaches = |caller: u32, callee: u32| {
        let link = route.link(caller, callee);
        is_up(from.first + caller) && is_up(to.first + callee) && is_open(link) && is_open(link ^ 1)
    };
    let connected_callers = (0..from.members()).filter(|caller| {
        let reachable_callees = (0..to.members()).filter(|callee| reaches(*caller, *callee));
        reachable_callees.count() as u32 * 2 >= to.members()
    });
    connected_callers.count() as u32 * 2 > from.members()
}

/// The (caller, callee) node pairs that cannot communicate at the end of the run because of faults.
pub(in crate::node_kinds) fn separated(facts: &EvaluationContext<'_>) -> SortedSet<(u16, u16)> {
    let plan = facts.plan;
    let recording = facts.recording;
    let is_active = |fault: usize| {
        let fault_plan = &plan.faults[fault];
        fault_plan.from < recording.end && recording.end <= fault_plan.to
    };
    let conditions = plan.conditions(is_active, &recording.resolved_targets);
    let routes = plan.shape.routes.iter();
    let broken_routes = routes.filter(|route| !is_usable(facts, &conditions, route));
    broken_routes.map(|route| (route.from, route.to)).collect()
}
