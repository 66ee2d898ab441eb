//! Extra delays by message kind, on top of link latency.

use netsplit_base::params::{Issues, Path, unknown};
use netsplit_engine::plan::MessageTimes;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_engine::vocabulary::stable_ids::message_kind_id;

use crate::node_kinds;
use crate::scenario::Scenario;

/// Resolves the extra message delays of a route.
pub(super) fn resolve(scenario: &Scenario, route: &str) -> MessageTimes {
    let Some(link) = scenario.network.links.get(route) else {
        return MessageTimes::default();
    };
    let kinds = message_kinds(scenario, route).iter();
    let delays =
        kinds.filter_map(|kind| Some((*kind, link.kinds.get(message_kind_id(*kind))?.sampler())));
    MessageTimes::of_kinds(delays.collect())
}

/// Reports kinds of messages that never travel on a link. Links of unknown name are reported elsewhere.
pub(super) fn check(scenario: &Scenario, route_names: &[String], issues: &mut Issues) {
    let links = scenario.network.links.iter();
    for (route, link) in links.filter(|(route, _)| route_names.contains(route)) {
        let kind_names =
            || message_kinds(scenario, route).iter().map(|kind| message_kind_id(*kind));
        let path = Path::root().child("network").child("links").child(route);
        for kind_name in
            link.kinds.keys().filter(|name| kind_names().all(|valid_name| valid_name != *name))
        {
            let problem = unknown("message type", kind_name, kind_names());
            issues.add(&path.child("kinds").child(kind_name), problem);
        }
    }
}

/// The kinds of messages that travel on the route of that name.
fn message_kinds(scenario: &Scenario, route: &str) -> &'static [MessageKind] {
    let (caller, callee) = route.split_once("->").unwrap_or((route, route));
    let kind = scenario.nodes.get(callee).map(node_kinds::of);
    kind.map_or(&[], |kind| if caller == callee { kind.peer_messages() } else { kind.messages() })
}
