//! Detects event loops: topics whose every event causes another event on the same topic, so that a run would never drain.
//!
//! A loop that only some events take, such as a retry topic behind a `branch` or an `else`, ends by itself and is valid.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::{Issues, Path, shorten};

use crate::node_kinds::{self, validation_site};
use crate::scenario::{Scenario, Step};

type Topics<'a> = SortedSet<&'a str>;

/// A subscriber that publishes to `to` for each event of `from`.
#[derive(Clone, Copy)]
struct Hop<'a> {
    from: &'a str,
    subscriber: &'a str,
    to: &'a str,
}

/// Reports the first event loop. The call graph must be acyclic.
pub(crate) fn check(scenario: &Scenario, issues: &mut Issues) {
    let mut search = PublishSearch { scenario, by_handler: SortedMap::new() };
    let mut hops = Vec::new();
    for kind in scenario.nodes.values().map(node_kinds::of) {
        for from in kind.topics() {
            for subscriber in kind.subscribers(from) {
                let topics = search.of_node(subscriber, Some(from));
                hops.extend(topics.into_iter().map(|to| Hop { from, subscriber, to }));
            }
        }
    }
    let cycle = find_cycle(hops);
    let Some(last) = cycle.last() else {
        return;
    };
    let topic = shorten(last.to);
    let hops =
        cycle.iter().map(|hop| format!("topic {} -> {} -> ", shorten(hop.from), hop.subscriber));
    let problem = format!(
        "expected the events of a topic to end, found the loop {}topic {topic}, in which each event publishes another; remove a `publish` step or a subscription, or put the step in a `branch`",
        hops.collect::<Vec<_>>().concat()
    );
    issues.add(&Path::root().child("nodes").child(last.subscriber), problem);
}

/// The hops of one cycle, in order; empty if there is none.
fn find_cycle(mut hops: Vec<Hop<'_>>) -> Vec<Hop<'_>> {
    // Once the dead ends are gone, every walk runs into a cycle.
    loop {
        let sources: Topics<'_> = hops.iter().map(|hop| hop.from).collect();
        let count = hops.len();
        hops.retain(|hop| sources.contains(hop.to));
        if hops.len() == count {
            break;
        }
    }
    let mut walk = Vec::new();
    let mut next = hops.first();
    while let Some(hop) = next {
        walk.push(*hop);
        if let Some(start) = walk.iter().position(|earlier| earlier.from == hop.to) {
            return walk.split_off(start);
        }
        next = hops.iter().find(|other| other.from == hop.to);
    }
    Vec::new()
}

/// Finds the topics to which a write always publishes, directly or through its calls.
struct PublishSearch<'a> {
    scenario: &'a Scenario,
    by_handler: SortedMap<(&'a str, Option<&'a str>), Topics<'a>>,
}

impl<'a> PublishSearch<'a> {
    /// `handler` is the topic or endpoint that selects a handler, if there is one.
    fn of_node(&mut self, name: &'a str, handler: Option<&'a str>) -> Topics<'a> {
        if let Some(topics) = self.by_handler.get(&(name, handler)) {
            return topics.clone();
        }
        self.by_handler.insert((name, handler), Topics::new());
        let scenario = self.scenario;
        let Some(kind) = scenario.nodes.get(name).map(node_kinds::of) else {
            return Topics::new();
        };
        let topics = if let Some(handlers) = kind.handlers() {
            let mut names = handler.into_iter().chain(["write", "any"]);
            let steps = names.find_map(|name| handlers.get(name)).map_or(&[][..], Vec::as_slice);
            // A plain call keeps the request type of the client's request, which may have its own handler.
            let typed = scenario.requests.keys().filter(|_| handler.is_none());
            let candidates = typed.filter_map(|name| handlers.get(name)).map(Vec::as_slice);
            intersection(candidates.chain([steps]).map(|steps| self.of_steps(steps)))
        } else if kind.traits().forwards {
            let callees = kind.callees(validation_site(scenario, name));
            let names = callees.iter().filter_map(|callee| scenario.nodes.get_key_value(callee));
            intersection(names.map(|(callee, _)| self.of_node(callee, handler)))
        } else {
            Topics::new()
        };
        self.by_handler.insert((name, handler), topics.clone());
        topics
    }

    fn of_steps(&mut self, steps: &'a [Step]) -> Topics<'a> {
        let may_fail = |step: &Step| matches!(step, Step::Fail(rates) if rates.values().any(|rate| rate.0 > 0.0));
        let certain_steps = steps.iter().take_while(|step| !may_fail(step));
        certain_steps.flat_map(|step| self.of_step(step)).collect()
    }

    fn of_step(&mut self, step: &'a Step) -> Topics<'a> {
        match step {
            Step::Publish(publish) => Topics::from([publish.publish.as_str()]),
            Step::Endpoint(call) => self.of_node(&call.call, Some(&call.endpoint)),
            Step::Call(_) | Step::Parallel(_) | Step::Async(_) | Step::FanOut(_) => {
                step.own_callees().iter().flat_map(|callee| self.of_node(callee, None)).collect()
            }
            Step::Try(step) => self.of_steps(&step.r#try.0),
            Step::Branch(arms) => {
                let arms = arms.iter().filter(|arm| arm.weight > 0.0);
                intersection(arms.map(|arm| self.of_steps(&arm.r#do.0)))
            }
            Step::Repeat(step) if step.repeat == 0 => Topics::new(),
            _ => step.bodies().into_iter().flat_map(|(_, steps)| self.of_steps(steps)).collect(),
        }
    }
}

/// The topics that every alternative has.
fn intersection<'a>(alternatives: impl Iterator<Item = Topics<'a>>) -> Topics<'a> {
    let common = alternatives.reduce(|mut common, topics| {
        common.retain(|topic| topics.contains(topic));
        common
    });
    common.unwrap_or_default()
}
