//! What a change of leader leaves behind: a leader that is further away, and callers that have not followed it.

use netsplit_base::sort;
use netsplit_scenario::cause::words::Site;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place};

use super::call_tree::CallTree;
use super::critical_path::TracedRun;

/// A leader is further away if its latency is this many times that of the first leader.
const MIN_DISTANCE_FACTOR: f64 = 2.0;

impl TracedRun<'_> {
    /// The leader behind a route, if it has moved to a region from which the round trips of `delay` take longer.
    pub(super) fn moved_leader(
        &self,
        journey: &CallTree,
        route: u16,
        delay: Delay,
    ) -> Option<Cause> {
        let shape = &self.plan.shape;
        let node = Place::Call(route).node(shape);
        let store = &shape.topology.nodes[usize::from(node)];
        let call = journey.calls.iter().find(|call| Place::Call(call.route).node(shape) == node)?;
        let leaders = self.observation_index.leaders(store, call.from);
        let [(_, first), (_, current)] = [*leaders.iter().min()?, *leaders.iter().max()?];
        let latency = |from, to| {
            self.conditions.mean_latency(self.conditions.request_link(route, from, to), call.from)
        };
        let distance = |leader: u32| {
            if delay == Delay::Network {
                return (call.route == route)
                    .then(|| latency(self.caller_of(journey, call), leader));
            }
            let followers = store.member_processes().filter(|member| *member != leader);
            let mut latencies: Vec<_> = followers.map(|member| latency(leader, member)).collect();
            sort::by(&mut latencies, f64::total_cmp);
            latencies.get(latencies.len().checked_sub(1)? / 2).copied()
        };
        let region = |process: u32| Site::new(shape, Place::Process(process), true).region();
        (region(first) != region(current)
            && distance(current)? > MIN_DISTANCE_FACTOR * distance(first)?)
        .then(|| Mechanism::MovedLeader.at(current))
    }

    /// The route of a request's call that ended at a former leader of a store, although the store had a new one when the call began.
    pub(super) fn former_leader(&self, journey: &CallTree, node: u16) -> Option<Cause> {
        let store = &self.plan.shape.topology.nodes[usize::from(node)];
        journey.calls.iter().find_map(|call| {
            let callee = call.decisive()?.to.filter(|to| store.processes().contains(to))?;
            let leaders = self.observation_index.leaders(store, call.from);
            let route = &self.plan.settings[0].routes[usize::from(call.route)];
            let has_led = leaders.iter().any(|(_, leader)| *leader == callee);
            // A read may go to any replica.
            let is_misdirected = !route.spreads_reads
                || self.observation_index.leader_term(callee, call.from).is_some()
                    && self.conditions.outage_at(callee, call.from).is_none();
            (has_led && is_misdirected && leaders.iter().max()?.1 != callee)
                .then(|| Mechanism::FormerLeader.on(call.route))
        })
    }
}
