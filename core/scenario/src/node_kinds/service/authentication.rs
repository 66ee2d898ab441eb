//! The notice that `authenticate` cannot reject events.

use netsplit_base::params::Path;
use netsplit_engine::plan::Notice;

use super::params::Service;
use crate::node_kinds::contract::NodeContext;
use crate::scenario::Kind;

/// Warns if a service with `authenticate` consumes a topic to which forged requests can publish events.
pub(super) fn forged_events_notice(
    service: &Service,
    site: NodeContext<'_>,
    path: &Path,
) -> Option<Notice> {
    let has_forgeries = site.scenario.requests.values().any(|request_type| request_type.forged);
    if service.authenticate.is_none() || !has_forgeries {
        return None;
    }
    let (publisher, topic) = site.scenario.nodes.iter().find_map(|(name, node)| {
        if matches!(&node.kind, Kind::Service(publishing_service) if publishing_service.authenticate.is_some()) {
            return None;
        }
        let mut topics = site.kind_of(name)?.publishes().into_iter();
        Some((name, topics.find(|topic| site.hears_of(topic))?))
    })?;
    let problem = format!(
        "events carry no credentials, so `authenticate` rejects none of the {topic} events that {publisher} publishes"
    );
    let fix = "authenticate requests before their events are published";
    Some(Notice::new(&path.child("authenticate"), problem, fix))
}
