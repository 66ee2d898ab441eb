//! Warnings about topics: no publisher, event cycles, too short a retention, or fewer partitions than consumers.

use netsplit_base::params::Path;
use netsplit_engine::plan::{Notice, lasts};

use super::params::{Acknowledge, Broker, Topic};
use crate::node_kinds::compile::status_outcome;
use crate::node_kinds::contract::Site;
use crate::scenario::Step;
use netsplit_base::params::counted;

/// The amplification from which an event cycle never ends: 1, less a rounding tolerance.
const ENDLESS_AMPLIFICATION: f64 = 0.999_999;

impl Broker {
    pub(super) fn topic_notices(&self, site: Site<'_>, path: &Path) -> Vec<Notice> {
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
                Notice::new(
                    &path,
                    problem,
                    "remove the `publish` step from one of the handlers",
                )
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
    fn event_cycle(&self, site: Site<'_>, topic: &str) -> Option<(Vec<String>, f64)> {
        let mut chains = vec![(vec![topic.to_owned()], 1.0)];
        let mut seen = Vec::new();
        while let Some((chain, events)) = chains.pop() {
            let last = &chain[chain.len() - 1];
            let last_topic = self.topics.get(last);
            for (next, more) in last_topic
                .into_iter()
                .flat_map(|declared| caused_events(site, declared, last))
            {
                let (longer, events) = ([&chain[..], &[next.to_owned()]].concat(), events * more);
                if next == topic && events >= ENDLESS_AMPLIFICATION {
                    return Some((longer, events));
                }
                if next != topic && !seen.contains(&next) {
                    seen.push(next);
                    chains.push((longer, events));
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
fn caused_events<'a>(site: Site<'a>, topic: &Topic, name: &str) -> Vec<(&'a str, f64)> {
    let subscribers = topic.to.iter();
    let subscribers = subscribers.filter_map(|to| site.kind_of(to)?.handlers());
    let mut caused: Vec<(&str, f64)> = Vec::new();
    for steps in subscribers.filter_map(|handlers| handlers.get(name)) {
        let mut reached = ReachProbability::default();
        for step in steps {
            reached.pass(step);
            let events = step.events().into_iter();
            for event in events.filter(|event| event.to == site.name) {
                let (next, share) = (event.publish.as_str(), reached.share(topic));
                match caused.iter_mut().find(|(known, _)| *known == next) {
                    Some((_, events)) => *events += share,
                    None => caused.push((next, share)),
                }
            }
        }
    }
    caused
}

/// The probability that an event reaches a step of its handler.
struct ReachProbability {
    /// The fraction of events without a permanent failure before the step.
    not_failed: f64,
    /// The probability that one delivery of such an event reaches the step.
    per_delivery: f64,
}

impl Default for ReachProbability {
    fn default() -> Self {
        Self {
            not_failed: 1.0,
            per_delivery: 1.0,
        }
    }
}

impl ReachProbability {
    fn pass(&mut self, step: &Step) {
        let Step::Fail(shares) = step else {
            return;
        };
        for (status, share) in shares {
            let passes = if status_outcome(status).is_some_and(lasts) {
                &mut self.not_failed
            } else {
                &mut self.per_delivery
            };
            *passes *= 1.0 - share.0;
        }
    }

    /// The fraction of events that reach the step in at least one delivery.
    fn share(&self, topic: &Topic) -> f64 {
        let deliveries = match topic.acknowledge {
            Acknowledge::Before => Some(1),
            Acknowledge::After => topic.deliveries,
        };
        let never = deliveries.map_or(0.0, |max| {
            libm::pow(1.0 - self.per_delivery, f64::from(max))
        });
        self.not_failed * (1.0 - never)
    }
}

/// Warns about a topic without a publisher.
fn no_publisher_notice(site: Site<'_>, name: &str, path: &Path) -> Option<Notice> {
    let is_silent = !site.is_published(name);
    is_silent.then(|| {
        let problem = "no handler publishes to this topic, so its subscribers receive no events";
        let advice = format!("publish {name} from a handler, or remove the topic");
        Notice::new(path, problem.to_owned(), advice)
    })
}

/// Warns about a consumer group with more members than partitions.
fn idle_consumers_notice(site: Site<'_>, topic: &Topic, path: &Path) -> Option<Notice> {
    topic.group.as_ref()?;
    let partitions = topic.parallel;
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
    let comes_again = topic.acknowledge == Acknowledge::After && topic.deliveries != Some(1);
    let pause = comes_again.then_some((topic.pause, "a failed event is redelivered"));
    let session = topic.group.as_ref().map(|group| group.session);
    let session =
        session.map(|session| (session, "a crashed consumer's partitions are reassigned"));
    let mut lags = session.into_iter().chain(pause);
    let (lag, setting) = lags.find(|(lag, _)| *lag >= retention)?;
    let problem = format!(
        "the retention period is {retention}, but {setting} only after {lag}, so events expire first"
    );
    Some(Notice::new(
        &path.child("retention"),
        problem,
        "increase the retention period",
    ))
}
