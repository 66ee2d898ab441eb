//! Finds the participants that an orchestrator or coordinator cannot reach when a run ends.

use netsplit_base::internal::SortedSet;
use netsplit_engine::kernel::Conditions;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::RoutePlan;

/// True if a majority of the caller's replicas can each exchange messages with half of the callee's.
fn is_usable(facts: &Facts<'_>, conditions: &Conditions, route: &RoutePlan) -> bool {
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
    let connected = (0..from.members()).filter(|caller| {
        let reached = (0..to.members()).filter(|callee| reaches(*caller, *callee));
        reached.count() as u32 * 2 >= to.members()
    });
    connected.count() as u32 * 2 > from.members()
}

/// The pairs of a calling and a called node that faults separate at the end of the run.
pub(in crate::node_kinds) fn separated(facts: &Facts<'_>) -> SortedSet<(u16, u16)> {
    let (plan, recording) = (facts.plan, facts.recording);
    let is_active = |fault: usize| {
        let planned = &plan.faults[fault];
        planned.from < recording.end && recording.end <= planned.to
    };
    let conditions = plan.conditions(is_active, &recording.resolved_targets);
    let routes = plan.shape.routes.iter();
    let broken = routes.filter(|route| !is_usable(facts, &conditions, route));
    broken.map(|route| (route.from, route.to)).collect()
}
