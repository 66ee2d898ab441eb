//! Warns about call policies that cannot have an effect on their callee.

use netsplit_base::params::{Field, Path, shorten};
use netsplit_engine::plan::Notice;

use crate::node_kinds;
use crate::scenario::{
    Balance, Call, Fallback, Kind, Limit, Node, OutlierDetection, Replication, Scenario, Workload,
};

/// One notice for each call policy that has no effect.
pub(super) fn notices(scenario: &Scenario) -> Vec<Notice> {
    let mut notices = Vec::new();
    for (route, call) in &scenario.calls {
        let (caller, callee) = route.split_once("->").unwrap_or_default();
        let Some(node) = scenario.nodes.get(callee) else {
            continue;
        };
        for (key, reason) in ineffective_policies(call, node) {
            let path = Path::root().child("calls").child(route).child(key);
            let problem = format!("has no effect, because {} {reason}", shorten(callee));
            notices.push(Notice::new(&path, problem, "remove it"));
        }
        if scenario.nodes.get(caller).is_some_and(|caller| has_only_queues_for(caller, callee)) {
            notices.extend(steering_notices(call, &Path::root().child("calls").child(route)));
        }
        let path = Path::root().child("calls").child(route).child("eject");
        notices.extend(call.eject.as_ref().and_then(|eject| ejection_notice(eject, &path)));
        if call.limit.as_ref().is_some_and(Limit::is_per_user) {
            notices.extend(user_limit_notice(scenario, &format!("calls.{route}.limit")));
        }
    }
    notices
}

fn has_only_queues_for(caller: &Node, subscriber: &str) -> bool {
    matches!(&caller.kind, Kind::Broker(broker) if broker.has_only_queues_for(subscriber))
}

/// Warns about the policies that would choose among a queue's consumers.
fn steering_notices(call: &Call, path: &Path) -> impl Iterator<Item = Notice> {
    let policies = [
        ("backups", call.backups > 0),
        ("discovery", call.discovery.is_some()),
        ("dns", call.dns.is_some()),
        ("eject", call.eject.is_some()),
        ("health_check", call.health_check.is_some()),
    ];
    let problem = "steers no job, because the consumers of a queue pull their jobs";
    let written = policies.into_iter().filter(|(_, is_set)| *is_set);
    written.map(move |(key, _)| Notice::new(&path.child(key), problem.to_owned(), "remove it"))
}

/// Warns about a per-user rate limit if no user ever sends a second request.
fn user_limit_notice(scenario: &Scenario, policy_path: &str) -> Option<Notice> {
    let is_anonymous =
        |workload: &Workload| matches!(workload, Workload::Open(open) if open.users.is_none());
    scenario.workload.values().all(is_anonymous).then(|| {
        let problem = "the rate limit rejects nothing, because every request of a workload without `users` comes from a new user";
        Notice::new(&Path::root().child(policy_path).child("per_user"), problem.to_owned(), "set the workload's `users`")
    })
}

/// Warns if outlier detection can never eject an instance, or never for as long as `duration`.
fn ejection_notice(eject: &OutlierDetection, path: &Path) -> Option<Notice> {
    let (key, problem, fix) = if eject.on.is_empty() {
        let problem = "`on` lists no failure type, so no instance is ever ejected";
        ("on", problem, "list a failure, or remove `outlier_detection`")
    } else if eject.most.0 <= 0.0 && !eject.always_one {
        let problem = "the maximum ejection percentage is 0% and `always_one` is off, so no instance is ever ejected";
        ("most", problem, "raise `max`, or remove `outlier_detection`")
    } else if eject.longest < eject.lasts {
        let problem = "the maximum ejection time (`max_duration`) is below the base ejection time (`duration`), so it cuts every ejection short";
        ("lasts", problem, "raise `max_duration`, or lower `duration`")
    } else {
        return None;
    };
    Some(Notice::new(&path.child(key), problem.to_owned(), fix))
}

/// The keys of the policies that have no effect, each with the property of the callee that explains it.
fn ineffective_policies(
    call: &Call,
    callee: &Node,
) -> impl Iterator<Item = (&'static str, &'static str)> {
    let kind = node_kinds::of(callee);
    let is_replicated = kind.hosting().processes() > 1;
    // Nodes that can be scaled are exempt, because a design keeps its balancing policies when its replica count is lowered to 1.
    let may_scale = matches!(callee.kind, Kind::Store(_)) || callee.find(&["replicas"]).is_some();
    let is_single = !is_replicated && !may_scale;
    let has_primary = is_replicated && elects_primary(callee);
    let is_service = matches!(callee.kind, Kind::Service(_));
    let single_instance_reason = "has a single instance";
    let policies = [
        ("balance", is_single && call.balance != Balance::RoundRobin, single_instance_reason),
        ("weights", is_single && !call.weights.is_empty(), single_instance_reason),
        ("balance_factor", is_single && call.balance_factor.is_some(), single_instance_reason),
        (
            "eject",
            is_single && call.eject.as_ref().is_some_and(|eject| eject.most.0 < 1.0),
            single_instance_reason,
        ),
        (
            "dns",
            call.dns.is_some() && !has_primary && !is_service,
            "has no failover and its instances never change",
        ),
        (
            "failover_wait",
            call.failover_wait.is_some() && !has_primary_replica(callee),
            "is no store with a primary",
        ),
        (
            "fallback",
            call.fallback != Fallback::None && kind.traits().is_registry,
            "is a registry, whose callers keep their last list of instances anyway",
        ),
    ];
    policies.into_iter().filter_map(|(key, applies, reason)| applies.then_some((key, reason)))
}

/// True for a store or a database whose writes need one replica.
pub(super) fn has_primary_replica(node: &Node) -> bool {
    node.replication().is_some() && elects_primary(node)
}

/// True if one of the node's replicas leads the others.
pub(super) fn elects_primary(node: &Node) -> bool {
    let traits = node_kinds::of(node).traits();
    let is_leaderless = |mode: &Replication| {
        matches!(mode, Replication::Quorum(_) | Replication::MultiLeader(_) | Replication::Paxos(_))
    };
    match &node.kind {
        Kind::Store(store) => !is_leaderless(&store.replication),
        Kind::Database(database) => !is_leaderless(&database.replication),
        Kind::Router(_) => false,
        _ => traits.is_store || traits.is_led,
    }
}
