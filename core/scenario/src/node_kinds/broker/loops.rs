//! Detects event loops: cycles of topics in which each event causes, on average, at least one more, so that a run would never drain.
//!
//! A loop that only some events take, such as a retry topic behind a `branch` or an `else`, ends by itself and is valid.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::{Issues, Path, shorten};
use netsplit_engine::plan::is_permanent;

use super::params::Acknowledge;
use crate::node_kinds::compile::status_outcome;
use crate::node_kinds::{self, validation_site};
use crate::scenario::{Arm, Kind, Scenario, Step};

/// A loop never ends if its amplification reaches this threshold, which is 1 minus a rounding tolerance.
const ENDLESS_AMPLIFICATION: f64 = 0.999_999;

/// The mean number of events that are published to each topic.
type Events<'a> = SortedMap<&'a str, f64>;

/// The events of another topic that one event causes.
struct Hop<'a> {
    /// One of the subscribers that publish them.
    subscriber: &'a str,
    events: f64,
}

/// For each topic, its hops by the topic that they lead to.
type TopicGraph<'a> = SortedMap<&'a str, SortedMap<&'a str, Hop<'a>>>;

/// Reports the first event loop. The call graph must be acyclic.
pub(crate) fn check(scenario: &Scenario, issues: &mut Issues) {
    let mut search = PublishSearch { scenario, deliveries: None, by_handler: SortedMap::new() };
    let mut graph = TopicGraph::new();
    let mut paths = Vec::new();
    for (broker_name, node) in &scenario.nodes {
        let Kind::Broker(broker) = &node.kind else {
            continue;
        };
        for (name, topic) in &broker.topics {
            search.deliveries = match topic.acknowledge {
                Acknowledge::Before => Some(1),
                Acknowledge::After => topic.deliveries,
            };
            let hops = graph.entry(name.as_str()).or_default();
            for subscriber in &topic.to {
                for (next, events) in search.of_node(subscriber, Some(name)) {
                    hops.entry(next).or_insert(Hop { subscriber, events: 0.0 }).events += events;
                }
            }
            paths.push((broker_name, name));
        }
    }
    for (broker, topic) in paths {
        if let Some((cycle, events)) = find_loop(&graph, topic) {
            let amplification =
                if events < 1.05 { "another".to_owned() } else { format!("{events:.1} more") };
            let problem = format!(
                "expected events that end, found the endless loop {cycle}, in which each event triggers {amplification}; remove a `publish` step or a subscription"
            );
            let path = Path::root().child("nodes").child(broker).child("topics").child(topic);
            return issues.add(&path, problem);
        }
    }
}

/// Finds an endless loop through `start`. Returns its description, and the number of events that each event causes.
fn find_loop(graph: &TopicGraph<'_>, start: &str) -> Option<(String, f64)> {
    let mut chains = vec![(start, format!("topic {}", shorten(start)), 1.0)];
    let mut visited = SortedSet::new();
    while let Some((topic, chain, events)) = chains.pop() {
        for (next, hop) in graph.get(topic).into_iter().flatten() {
            let extended = || format!("{chain} -> {} -> topic {}", hop.subscriber, shorten(next));
            let events = events * hop.events;
            if *next == start && events >= ENDLESS_AMPLIFICATION {
                return Some((extended(), events));
            }
            if *next != start && visited.insert(*next) {
                chains.push((*next, extended(), events));
            }
        }
    }
    None
}

/// Counts the events that the handler of an event publishes, directly or through its calls.
struct PublishSearch<'a> {
    scenario: &'a Scenario,
    /// The maximum number of deliveries of the event.
    deliveries: Option<u32>,
    by_handler: SortedMap<(&'a str, Option<&'a str>, Option<u32>), Events<'a>>,
}

impl<'a> PublishSearch<'a> {
    /// `handler` is the topic or endpoint that selects a handler, if there is one.
    fn of_node(&mut self, name: &'a str, handler: Option<&'a str>) -> Events<'a> {
        let key = (name, handler, self.deliveries);
        if let Some(events) = self.by_handler.get(&key) {
            return events.clone();
        }
        self.by_handler.insert(key, Events::new());
        let scenario = self.scenario;
        let Some(kind) = scenario.nodes.get(name).map(node_kinds::of) else {
            return Events::new();
        };
        let mut alternatives = Vec::new();
        if let Some(handlers) = kind.handlers() {
            let mut names = handler.into_iter().chain(["write", "any"]);
            let steps = names.find_map(|name| handlers.get(name)).map_or(&[][..], Vec::as_slice);
            // A plain call keeps the type of the client's request, which may have its own handler.
            let types = scenario.requests.keys().filter(|_| handler.is_none());
            let typed = types.filter_map(|name| handlers.get(name)).map(Vec::as_slice);
            alternatives.extend(typed.chain([steps]).map(|steps| self.of_steps(steps)));
        } else if kind.traits().forwards {
            let callees = kind.callees(validation_site(scenario, name));
            let nodes = callees.iter().filter_map(|callee| scenario.nodes.get_key_value(callee));
            alternatives.extend(nodes.map(|(callee, _)| self.of_node(callee, handler)));
        }
        let events = alternatives.into_iter().reduce(|mut fewest, other| {
            fewest.retain(|topic, count| {
                *count = count.min(other.get(topic).copied().unwrap_or_default());
                *count > 0.0
            });
            fewest
        });
        let events = events.unwrap_or_default();
        self.by_handler.insert(key, events.clone());
        events
    }

    fn of_steps(&mut self, steps: &'a [Step]) -> Events<'a> {
        let mut events = Events::new();
        let (mut not_failed, mut per_delivery) = (1.0, 1.0);
        for step in steps {
            // A transient failure only delays the step, unless the deliveries run out.
            let missed =
                self.deliveries.map_or(0.0, |max| libm::pow(1.0 - per_delivery, f64::from(max)));
            add(&mut events, self.of_step(step), not_failed * (1.0 - missed));
            not_failed *= pass_probability(step, true);
            per_delivery *= pass_probability(step, false);
        }
        events
    }

    fn of_step(&mut self, step: &'a Step) -> Events<'a> {
        let mut events = Events::new();
        match step {
            Step::Publish(publish) => return Events::from([(publish.publish.as_str(), 1.0)]),
            Step::Endpoint(call) => return self.of_node(&call.call, Some(&call.endpoint)),
            Step::Try(step) => return self.of_steps(&step.r#try.0),
            Step::FanOut(step) => {
                add(&mut events, self.of_node(&step.fan_out, None), step.calls.into());
            }
            Step::Repeat(step) => add(&mut events, self.of_steps(&step.r#do.0), step.repeat.into()),
            Step::Branch(arms) => {
                for (probability, steps) in weighted_arms(arms) {
                    add(&mut events, self.of_steps(steps), probability);
                }
            }
            _ => {
                for callee in step.own_callees() {
                    add(&mut events, self.of_node(callee, None), 1.0);
                }
                for (_, steps) in step.bodies() {
                    add(&mut events, self.of_steps(steps), 1.0);
                }
            }
        }
        events
    }
}

fn add<'a>(total: &mut Events<'a>, events: Events<'a>, factor: f64) {
    for (topic, count) in events {
        *total.entry(topic).or_default() += count * factor;
    }
}

/// The steps of each arm, with their probability.
fn weighted_arms(arms: &[Arm]) -> impl Iterator<Item = (f64, &[Step])> {
    let total: f64 = arms.iter().map(|arm| arm.weight).sum();
    arms.iter().map(move |arm| (arm.weight / total, &arm.r#do.0[..]))
}

/// The probability that a step injects no permanent failure, or no transient one.
fn pass_probability(step: &Step, counts_permanent: bool) -> f64 {
    match step {
        Step::Fail(rates) => {
            let counted = rates.iter().filter(|(status, _)| {
                status_outcome(status).is_some_and(is_permanent) == counts_permanent
            });
            counted.map(|(_, rate)| 1.0 - rate.0).product()
        }
        Step::Branch(arms) => {
            let of_arm = |(probability, steps): (f64, &[Step])| {
                let passes = steps.iter().map(|step| pass_probability(step, counts_permanent));
                probability * passes.product::<f64>()
            };
            weighted_arms(arms).map(of_arm).sum()
        }
        _ => 1.0,
    }
}
