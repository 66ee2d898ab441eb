//! Warnings about topics: no publisher, too short a retention, or fewer partitions than consumers.

use netsplit_base::params::{Path, counted};
use netsplit_engine::plan::Notice;

use super::params::{Acknowledge, Broker, Delivery, Topic};
use crate::node_kinds::contract::NodeContext;

impl Broker {
    /// True if every topic of a subscriber is a queue.
    pub(crate) fn has_only_queues_for(&self, subscriber: &str) -> bool {
        let mut topics = self.topics.values().filter(|it| it.to.iter().any(|to| to == subscriber));
        topics.all(|topic| topic.delivery == Delivery::Queue)
    }

    pub(super) fn topic_notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        let path = path.child("topics");
        let topics = self.topics.iter();
        let notices = topics.flat_map(|(name, topic)| {
            let path = path.child(name);
            let warnings = [
                no_publisher_notice(site, name, &path),
                idle_consumers_notice(site, topic, &path),
                short_retention_notice(topic, &path),
            ];
            warnings.into_iter().flatten()
        });
        notices.collect()
    }
}

/// Warns about a topic without a publisher.
fn no_publisher_notice(site: NodeContext<'_>, name: &str, path: &Path) -> Option<Notice> {
    let has_no_publisher = !site.is_published(name);
    has_no_publisher.then(|| {
        let problem = "no handler publishes to this topic, so its subscribers receive no events";
        let advice = format!("publish {name} from a handler, or remove the topic");
        Notice::new(path, problem.to_owned(), advice)
    })
}

/// Warns about a consumer group with more members than partitions.
fn idle_consumers_notice(site: NodeContext<'_>, topic: &Topic, path: &Path) -> Option<Notice> {
    topic.group.as_ref()?;
    let partitions = topic.parallel?;
    let mut subscribers = topic.to.iter();
    subscribers.find_map(|name| {
        let processes = site.kind_of(name)?.hosting().processes();
        (processes > partitions).then(|| {
            let problem = format!(
                "{name} has {processes} consumers for {}, which leaves {} idle",
                counted(partitions, "partition"),
                counted(processes - partitions, "consumer")
            );
            Notice::new(&path.child("parallel"), problem, "add partitions")
        })
    })
}

/// Warns if events expire before they can be redelivered.
fn short_retention_notice(topic: &Topic, path: &Path) -> Option<Notice> {
    let retention = topic.retention?;
    let redelivers = topic.acknowledge == Acknowledge::After && topic.deliveries != Some(1);
    let redelivery_delay = redelivers.then_some((topic.pause, "a failed event is redelivered"));
    let session = topic.group.as_ref().map(|group| group.session);
    let session =
        session.map(|session| (session, "a crashed consumer's partitions are reassigned"));
    let mut delays = session.into_iter().chain(redelivery_delay);
    let (delay, recovery) = delays.find(|(lag, _)| *lag >= retention)?;
    let problem = format!(
        "the retention period is {retention}, but {recovery} only after {delay}, so events expire first"
    );
    Some(Notice::new(&path.child("retention"), problem, "increase the retention period"))
}
