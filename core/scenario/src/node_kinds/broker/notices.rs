//! Warnings about topics: no publisher, event cycles, too short a retention, or fewer partitions than consumers.

use netsplit_base::params::{Path, counted};
use netsplit_engine::plan::{Notice, is_permanent};

use super::params::{Acknowledge, Broker, Topic};
use crate::node_kinds::compile::status_outcome;
use crate::node_kinds::contract::NodeContext;
use crate::scenario::Step;

/// An event cycle never ends if its amplification reaches this threshold, which is 1 minus a rounding tolerance.
const ENDLESS_AMPLIFICATION: f64 = 0.999_999;

impl Broker {
    pub(super) fn topic_notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        let path = path.child("topics");
        let topics = self.topics.iter();
        let notices = topics.flat_map(|(name, topic)| {
            let path = path.child(name);
            let event_cycle = self.event_cycle(site, name).map(|(cycle, events)| {
                let problem = format!(
                    "{} in an endless cycle: {}",
                    describe_amplification(events),
                    cycle.join(" -> ")
                );
                Notice::new(&path, problem, "remove the `publish` step from one of the handlers")
            });
            let warnings = [
                no_publisher_notice(site, name, &path),
                event_cycle,
                idle_consumers_notice(site, topic, &path),
                short_retention_notice(topic, &path),
            ];
            warnings.into_iter().flatten()
        });
        notices.collect()
    }

    /// Finds an endless event cycle through `topic`. Returns its topics and the number of events that each event causes.
    fn event_cycle(&self, site: NodeContext<'_>, topic: &str) -> Option<(Vec<String>, f64)> {
        let mut chains = vec![(vec![topic.to_owned()], 1.0)];
        let mut visited_topics = Vec::new();
        while let Some((chain, events)) = chains.pop() {
            let last_name = &chain[chain.len() - 1];
            let last_topic = self.topics.get(last_name);
            for (next_topic, fan_out) in
                last_topic.into_iter().flat_map(|declared| caused_events(site, declared, last_name))
            {
                let extended_chain = [&chain[..], &[next_topic.to_owned()]].concat();
                let events = events * fan_out;
                if next_topic == topic && events >= ENDLESS_AMPLIFICATION {
                    return Some((extended_chain, events));
                }
                if next_topic != topic && !visited_topics.contains(&next_topic) {
                    visited_topics.push(next_topic);
                    chains.push((extended_chain, events));
                }
            }
        }
        None
    }
}

/// Describes the amplification of an event cycle.
fn describe_amplification(events: f64) -> String {
    if events < 1.05 {
        return "each event triggers another event".to_owned();
    }
    format!("each event triggers {events:.1} more events")
}

/// The topics to which the subscribers of a topic publish, each with the mean number of events per consumed event.
fn caused_events<'a>(site: NodeContext<'a>, topic: &Topic, name: &str) -> Vec<(&'a str, f64)> {
    let subscribers = topic.to.iter();
    let subscribers = subscribers.filter_map(|to| site.kind_of(to)?.handlers());
    let mut events_by_topic: Vec<(&str, f64)> = Vec::new();
    for steps in subscribers.filter_map(|handlers| handlers.get(name)) {
        let mut reach_probability = ReachProbability::default();
        for step in steps {
            reach_probability.apply_step(step);
            let events = step.events().into_iter();
            for event in events.filter(|event| event.to == site.name) {
                let next_topic = event.publish.as_str();
                let probability = reach_probability.reached_ratio(topic);
                match events_by_topic.iter_mut().find(|(known_topic, _)| *known_topic == next_topic)
                {
                    Some((_, events)) => *events += probability,
                    None => events_by_topic.push((next_topic, probability)),
                }
            }
        }
    }
    events_by_topic
}

/// The probability that an event reaches a step of its handler.
struct ReachProbability {
    /// The fraction of events without a permanent failure before the step.
    not_failed: f64,
    /// The probability that one delivery reaches the step, given that the event has no permanent failure.
    per_delivery: f64,
}

impl Default for ReachProbability {
    fn default() -> Self {
        Self { not_failed: 1.0, per_delivery: 1.0 }
    }
}

impl ReachProbability {
    fn apply_step(&mut self, step: &Step) {
        let Step::Fail(failure_rates) = step else {
            return;
        };
        for (status, failure_rate) in failure_rates {
            let pass_probability = if status_outcome(status).is_some_and(is_permanent) {
                &mut self.not_failed
            } else {
                &mut self.per_delivery
            };
            *pass_probability *= 1.0 - failure_rate.0;
        }
    }

    /// The fraction of events that reach the step in at least one delivery.
    fn reached_ratio(&self, topic: &Topic) -> f64 {
        let deliveries = match topic.acknowledge {
            Acknowledge::Before => Some(1),
            Acknowledge::After => topic.deliveries,
        };
        let miss_probability =
            deliveries.map_or(0.0, |max| libm::pow(1.0 - self.per_delivery, f64::from(max)));
        self.not_failed * (1.0 - miss_probability)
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
