//! Notices of causes that no metric of a run shows: a saturated link, keys that a router lacks, and failures that a call's retries do not cover.

use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;

use crate::node_kinds::routed_keys;

/// The fraction of a call's attempts above which unretried conflicts are reported.
const MIN_CONFLICT_RATIO: f64 = 0.01;

/// The notices of a run.
pub(super) fn notices(plan: &Plan, recording: &Recording) -> Vec<String> {
    let routes = 0..recording.routes.len();
    let calls = routes.filter(|route| !plan.shape.is_between_peers(*route as u16));
    let call_notices = |route: usize| {
        let causes = [saturated_link, unretried_conflicts, unknown_keys]
            .map(|find| find(plan, recording, route));
        let name = &plan.shape.topology.routes[route].name;
        let causes = causes.into_iter().flatten();
        causes.map(move |problem| format!("calls.{name}: {problem}"))
    };
    calls.flat_map(call_notices).collect()
}

/// Reports a call whose messages exceed the bandwidth of all its links together, on average over the run.
fn saturated_link(plan: &Plan, recording: &Recording, route: usize) -> Option<String> {
    let (shape, [settings]) = (&plan.shape, &plan.settings[..]) else {
        return None;
    };
    let route_shape = &shape.routes[route];
    let series = &recording.routes[route];
    let mut bandwidth = 0.0;
    for caller in 0..shape.replicas(route_shape.from) {
        for callee in route_shape.endpoints.0..route_shape.endpoints.1 {
            let profile = shape.link_profiles[route_shape.link(caller, callee) as usize];
            bandwidth += settings.profiles[profile as usize].bandwidth? as f64;
        }
    }
    let attempt_rate = series.outcomes.iter().sum::<u64>() as f64 / recording.end.as_secs();
    let call = &settings.routes[route];
    let load = attempt_rate * call.request_size.max(call.response_size) as f64 / bandwidth;
    (load > 1.0).then(|| {
        format!(
            "its attempts need {} of the `bandwidth` of its links, so messages queue in the network",
            Unit::Share.print(load)
        )
    })
}

fn unretried_conflicts(plan: &Plan, recording: &Recording, route: usize) -> Option<String> {
    let call = &plan.settings[0].routes[route];
    let outcomes = &recording.routes[route].outcomes;
    let conflicts = outcomes[Outcome::Conflict as usize];
    let is_common = conflicts as f64 > MIN_CONFLICT_RATIO * outcomes.iter().sum::<u64>() as f64;
    (is_common && call.retry.attempts > 1 && !call.retried.contain(Outcome::Conflict)).then(|| {
        format!("{conflicts} attempts ended in a conflict, which this call does not retry; to retry them, add `conflict` to `retry.on`, with a backoff that outlasts the conflict")
    })
}

/// Reports requests for keys beyond the range of a router.
fn unknown_keys(plan: &Plan, recording: &Recording, route: usize) -> Option<String> {
    let callee = usize::from(plan.shape.routes[route].to);
    let (keys, shards) = routed_keys(&plan.settings[0].nodes[callee])?;
    let not_found = |route: usize| recording.routes[route].outcomes[Outcome::NotFound as usize];
    let count = not_found(route);
    let mut to_shards = shards.iter();
    (count > 0 && to_shards.all(|shard_route| not_found(usize::from(*shard_route)) == 0)).then(|| {
        format!("{count} attempts failed as not found, because the router has only {keys} keys; raise its `keys` to those of the workload")
    })
}
