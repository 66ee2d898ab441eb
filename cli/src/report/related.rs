//! Selects the settings that bear on a cause in one run. `Mechanism::settings` has those that depend only on the mechanism.

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::{Cause, Delay, Mechanism, Place, Vacancy};
use netsplit_core::vocabulary::Outcome;
use serde_json::Value;

use super::settings::Settings;

/// The maximum number of handler steps that are listed for one cause.
const MAX_STEPS: usize = 4;

/// The canonical paths of the settings that are related to a cause. Some may have no value.
pub(super) fn related_paths(run: &Run, cause: Cause, settings: &Settings<'_>) -> Vec<String> {
    let mut paths = setting_paths(run, cause);
    let name = &run.summary.topology.nodes[usize::from(cause.place.node(&run.plan.shape))].name;
    if cause.mechanism.delay() == Some(Delay::Work) {
        let handlers = &settings.effective["nodes"][name]["handlers"];
        paths.extend(
            service_time_paths(&format!("nodes.{name}.handlers"), handlers)
                .into_iter()
                .take(MAX_STEPS),
        );
    }
    if cause.mechanism.is_queueing() {
        let amplified =
            run.summary.routes.iter().filter(|totals| 2 * totals.attempts > 3 * totals.originals);
        let retries = amplified.map(|totals| format!("calls.{}.retry.attempts", totals.route));
        paths.extend(retries.filter(|path| settings.is_written(path)));
    }
    paths.extend(link_path(run, cause, settings));
    paths
}

/// The paths of the `work` and `wait` steps inside `value`.
fn service_time_paths(path: &str, value: &Value) -> Vec<String> {
    let children: Vec<_> = match value {
        Value::Object(fields) => fields.iter().map(|(key, child)| (key.clone(), child)).collect(),
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, child)| (index.to_string(), child)).collect()
        }
        _ if matches!(path.rsplit('.').next(), Some("work" | "wait")) => {
            return vec![path.to_owned()];
        }
        _ => Vec::new(),
    };
    children
        .iter()
        .flat_map(|(key, child)| service_time_paths(&format!("{path}.{key}"), child))
        .collect()
}

/// The path of the latency or packet loss setting behind a network delay, if the scenario sets it.
fn link_path(run: &Run, cause: Cause, settings: &Settings<'_>) -> Option<String> {
    let (route, key) = match (cause.place, cause.mechanism.delay()?) {
        (Place::Call(route), Delay::Network | Delay::Replication) => (route, "latency"),
        (Place::Call(route), Delay::Retransmission) => (route, "loss"),
        _ => return None,
    };
    let name = &run.summary.topology.routes[usize::from(route)].name;
    [format!("network.links.{name}.{key}"), format!("network.{key}")]
        .into_iter()
        .find(|path| settings.is_written(path))
}

/// False for a call that sends only datagrams, which the network never retransmits.
fn uses_stream(run: &Run, place: Place) -> bool {
    let mut links = run.summary.topology.links.iter().zip(&run.plan.shape.link_profiles);
    links.any(|(link, profile)| {
        let is_at_place = !matches!(place, Place::Call(route) if u32::from(route) != link.route);
        is_at_place && run.plan.settings[0].profiles[*profile as usize].stream
    })
}

/// The paths of the settings that affect a cause's mechanism, at its node and on the calls to that node.
fn setting_paths(run: &Run, Cause { mechanism, place }: Cause) -> Vec<String> {
    let (topology, node) = (&run.summary.topology, place.node(&run.plan.shape));
    let (name, mut paths) = (&topology.nodes[usize::from(node)].name, Vec::new());
    for (index, route) in (0_u16..).zip(&topology.routes) {
        if place == Place::Call(index)
            || matches!(place, Place::Process(_)) && route.to == u32::from(node)
        {
            paths.extend(mechanism.settings(name, &route.name).into_iter().map(|(path, _)| path));
        }
        // The timeout that expires may belong to any caller upstream.
        if matches!(mechanism, Mechanism::TimedOut(_) | Mechanism::Spent(Delay::FailedAttempt))
            && run.summary.routes[usize::from(index)].outcomes[Outcome::Timeout as usize] > 0
        {
            paths.extend(["timeout", "deadline"].map(|key| format!("calls.{}.{key}", route.name)));
        }
    }
    // An orchestrator waits for its timeout before it resends, even after an immediate refusal.
    if mechanism.is_stall() || mechanism == Mechanism::TimedOut(Delay::Unknown) {
        let inbound = topology
            .routes
            .iter()
            .filter(|route| route.to == u32::from(node) && !route.is_between_peers());
        let callers = inbound.map(|route| &topology.nodes[route.from as usize]);
        paths.extend(
            callers
                .filter(|caller| caller.kind == "orchestrator")
                .map(|caller| format!("nodes.{}.timeout", caller.name)),
        );
    }
    if matches!(mechanism.delay(), Some(Delay::Lock | Delay::InDoubtLock)) {
        paths.push(format!("nodes.{name}.accounts"));
    }
    if mechanism.delay() == Some(Delay::Leaderless(Vacancy::SlowVotes)) {
        paths.push(format!("network.links.{name}->{name}.latency"));
    }
    // More threads shorten a queue, which is a separate part, but not the work. Replicas still relieve a shared CPU.
    if mechanism.delay() == Some(Delay::Work) && !run.recording.cpus.contains_key(&node) {
        let capacity = ["concurrency", "replicas"].map(|key| format!("nodes.{name}.{key}"));
        paths.retain(|path| !capacity.contains(path));
    }
    if matches!(mechanism.delay(), Some(Delay::Retransmission | Delay::Partition))
        && uses_stream(run, place)
    {
        paths.push("network.retransmit".to_owned());
    }
    paths
}
