//! Extra delays by message kind, on top of link latency.

use netsplit_base::params::{Issues, Path, unknown};
use netsplit_engine::plan::MessageTimes;
use netsplit_engine::vocabulary::MessageKind;

use crate::node_kinds;
use crate::scenario::Scenario;

/// Resolves the extra message delays of a route.
pub(super) fn resolve(scenario: &Scenario, route: &str) -> MessageTimes {
    let Some(link) = scenario.network.links.get(route) else {
        return MessageTimes::default();
    };
    let kinds = message_kinds(scenario, route).iter();
    let delays = kinds.filter_map(|kind| Some((*kind, link.kinds.get(kind.word())?.sampler())));
    MessageTimes::of_kinds(delays.collect())
}

/// Reports kinds of messages that never travel on a link. Links of unknown name are reported elsewhere.
pub(super) fn check(scenario: &Scenario, known: &[String], issues: &mut Issues) {
    let links = scenario.network.links.iter();
    for (route, link) in links.filter(|(route, _)| known.contains(route)) {
        let words = || {
            message_kinds(scenario, route)
                .iter()
                .map(|kind| kind.word())
        };
        let path = Path::root().child("network").child("links").child(route);
        for word in link
            .kinds
            .keys()
            .filter(|word| words().all(|known| known != *word))
        {
            let problem = unknown("message type", word, words());
            issues.add(&path.child("kinds").child(word), problem);
        }
    }
}

/// The kinds of messages that travel on the route of that name.
fn message_kinds(scenario: &Scenario, route: &str) -> &'static [MessageKind] {
    let (caller, callee) = route.split_once("->").unwrap_or((route, route));
    let kind = scenario.nodes.get(callee).map(node_kinds::of);
    kind.map_or(&[], |kind| {
        if caller == callee {
            kind.peer_messages()
        } else {
            kind.messages()
        }
    })
}
