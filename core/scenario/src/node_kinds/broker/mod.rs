//! Message brokers: they store published events and deliver them to subscribers, see [`netsplit_machines::events`].
//!
//! ```text
//! service -- publish --> [ slots ] --> disk --> each subscription --> a request of the subscriber, under its topic
//!        <-- confirmed ----------------+             ^                    |
//!                                                    +-- acknowledged ----+
//! ```
//!
//! A delivery is an ordinary request to the subscriber, made by a background program of the broker, so concurrency limits, call policies,
//! links and faults apply to it. The response is the acknowledgement. The consumers of a queue pull.
//!
//! A subscriber's processes may form a consumer group. Each member then sends heartbeats to the broker, as it would to a registry, and an event goes
//! only to the owner of its partition.
//!
//! A broker with several processes replicates its log ([`netsplit_machines::replication::in_sync`]). Only the leader accepts and delivers events.

mod ages;
mod consumers;
mod driver;
mod log;
pub(crate) mod loops;
mod members;
mod notices;
pub(crate) mod observer;
pub mod params;
mod plan;
mod replicated;
pub(crate) mod transactional;

pub(super) use observer::causes::misdeliveries;
pub(super) use observer::{EVENTS, GROUPS, REPLICAS, TRANSFORMS, pending_predicate};

/// True for a broker with a consumer group that has a maximum poll interval.
pub(crate) fn limits_poll_interval(node: &netsplit_engine::plan::NodeSettings) -> bool {
    node.machine_as::<plan::Settings>().is_some_and(|broker| {
        let mut groups = broker.subscriptions.iter().filter_map(|subscription| subscription.group);
        groups.any(|group| group.max_poll_interval.is_some())
    })
}

/// True if a broker deletes old events.
pub(crate) fn has_retention(node: &netsplit_engine::plan::NodeSettings) -> bool {
    let broker = node.machine_as::<plan::Settings>();
    broker.is_some_and(|broker| broker.subscriptions.iter().any(|topic| topic.retention.is_some()))
}

/// True for a broker whose controlled shutdown may wait for the minimum ISR.
pub(crate) fn guards_minimum_isr(node: &netsplit_engine::plan::NodeSettings) -> bool {
    let replication = node.machine_as::<plan::Settings>().and_then(|broker| broker.replication);
    replication.is_some_and(|log| log.minimum > 1)
}

/// True if a broker delivers to a consumer group on a route.
pub(crate) fn delivers_to_group(node: &netsplit_engine::plan::NodeSettings, route: usize) -> bool {
    node.machine_as::<plan::Settings>().is_some_and(|broker| {
        let mut subscriptions = broker.subscriptions.iter();
        subscriptions.any(|subscription| {
            usize::from(subscription.route) == route && subscription.group.is_some()
        })
    })
}

/// True if a broker delivers some topic at least once on this route.
pub(crate) fn redelivers(node: &netsplit_engine::plan::NodeSettings, route: usize) -> bool {
    node.machine_as::<plan::Settings>().is_some_and(|broker| {
        let mut subscriptions = broker.subscriptions.iter();
        subscriptions.any(|it| usize::from(it.route) == route && !it.settings.commits_first)
    })
}

/// The routes on which a broker delivers a topic.
pub(crate) fn subscriber_routes(
    node: &netsplit_engine::plan::NodeSettings,
    topic: netsplit_engine::vocabulary::RequestKind,
) -> impl Iterator<Item = u16> {
    let subscriptions =
        node.machine_as::<plan::Settings>().into_iter().flat_map(|broker| &broker.subscriptions);
    subscriptions
        .filter(move |subscription| subscription.topic == topic)
        .map(|subscription| subscription.route)
}
