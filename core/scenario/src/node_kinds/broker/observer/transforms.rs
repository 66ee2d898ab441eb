//! Checks exactly-once processing: each consumed event produces its output events once, despite crashes.
//!
//! The check compares the durable log with the events that each handler should have published, so a subscriber may handle an event twice
//! and still pass. A subscriber that publishes nothing must process each event once.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::{Evidence, Holds};
use netsplit_engine::observer::{Facts, IN_TRANSIT, Judgement, VerdictDefinition};
use netsplit_engine::plan::{Op, Plan};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::journeys::{Fate, Journey, Journeys, is_pending};
use super::{backlog, guarantees};
use crate::node_kinds::broker::plan::{Settings, SubscriptionPlan};

pub(super) const VERDICT: VerdictDefinition = VerdictDefinition {
    id: "exactly-once",
    name: "Exactly-once processing",
    applies: |plan| plan.wants("exactly-once"),
    check,
};

/// The events that the handler of a topic publishes.
pub(super) struct Transform {
    from: RequestKind,
    /// The route to the subscriber.
    by: u16,
    pub(super) to: RequestKind,
    /// Number of times for each event.
    times: usize,
}

/// The events that each handler publishes, as its steps say.
pub(super) fn transforms(plan: &Plan) -> Vec<Transform> {
    let all = plan.nodes_with::<Settings>();
    let all = all.flat_map(|(_, settings)| &settings.subscriptions);
    let of_handler = |own: &SubscriptionPlan| {
        let node = plan.shape.routes[own.route as usize].to;
        let handlers = &plan.settings[0].nodes[node as usize].handlers;
        let mut topics: SortedMap<RequestKind, usize> = SortedMap::new();
        for op in handlers.of(Verb::Event, own.topic).ops() {
            if let Op::Publish { topic, .. } | Op::Enclose(topic) = op {
                *topics.entry(*topic).or_default() += 1;
            }
        }
        let made = topics.into_iter().map(|(to, times)| Transform {
            from: own.topic,
            by: own.route,
            to,
            times,
        });
        made.collect::<Vec<_>>()
    };
    all.flat_map(of_handler).collect()
}

/// Events of a topic for each request, each counted once however many subscribe.
pub(super) fn published(journeys: &Journeys, topic: RequestKind) -> SortedMap<u32, usize> {
    let mut events: Vec<_> = journeys
        .0
        .iter()
        .map(|own| (own.event, own.request))
        .collect();
    events.retain(|(event, _)| event.topic() == topic);
    events.dedup();
    let mut all = SortedMap::new();
    for (_, request) in events {
        *all.entry(request).or_default() += 1;
    }
    all
}

fn check(facts: &Facts<'_>) -> Judgement {
    let (journeys, transforms) = (facts.get::<Journeys>(), transforms(facts.plan));
    let is_sink = |own: &&Journey| {
        let mut ways = transforms.iter();
        !ways.any(|way| way.from == own.event.topic() && way.by == own.to)
    };
    let sinks = journeys.0.iter().filter(is_sink);
    let result = if transforms.is_empty() {
        check_sinks(facts, sinks)
    } else if sinks.clone().next().is_none() {
        check_transforms(facts, &journeys, &transforms)
    } else {
        combine(
            check_transforms(facts, &journeys, &transforms),
            check_sinks(facts, sinks),
        )
    };
    result.unless_unfinished(backlog::at_risk(facts), backlog::AT_RISK)
}

/// The worse of two results, with the counts of both if both are conclusive.
fn combine(outputs: Judgement, sinks: Judgement) -> Judgement {
    let says = format!("{} {}", outputs.says, sinks.says);
    match (outputs.holds, sinks.holds) {
        (Holds::Undecided, Holds::No) | (Holds::Yes, Holds::Undecided) => sinks,
        (Holds::Undecided, _) | (_, Holds::Undecided) => outputs,
        (Holds::No, _) => Judgement { says, ..outputs },
        (Holds::Yes, _) => Judgement { says, ..sinks },
    }
}

/// Each event must be handled once: not lost, dead-lettered or repeated.
fn check_sinks<'a>(facts: &Facts<'_>, all: impl Iterator<Item = &'a Journey> + Clone) -> Judgement {
    let repeated = all
        .clone()
        .filter_map(|own| Some((own, own.handled[1]?, "was processed a second time")));
    let lost = all.clone().filter_map(|own| match own.fate() {
        Fate::Lost(at) => Some((own, at, "was lost")),
        Fate::Handled | Fate::Dead | Fate::Waits => None,
    });
    let dead = all.clone().filter(|own| is_abandoned(facts, own));
    let dead = dead.filter_map(|own| Some((own, own.over()?, "was dead-lettered")));
    let handled = all.filter(|own| own.fate() == Fate::Handled).count();
    let (twice, never) = (repeated.clone().count(), lost.clone().count());
    let says = format!(
        "Events that final subscribers processed once: {}; more than once: {twice}; lost: {never}; dead-lettered: {}.",
        handled - twice,
        dead.clone().count()
    );
    let first = repeated
        .chain(lost)
        .chain(dead)
        .min_by_key(|(_, at, _)| *at);
    let violation = first.map(|(own, at, what)| {
        let shape = &facts.plan.shape;
        let (event, to) = (
            guarantees::name(shape, own),
            guarantees::subscriber(shape, own),
        );
        let says = format!("Event {event} for {to} {what} at {:.3} s.", at.as_secs());
        guarantees::evidence(shape, own, at, vec![own.request], says)
    });
    Judgement::checked(handled, "processed events", says, violation)
}

/// True if an event was dead-lettered, and its subscriber is not still processing it.
fn is_abandoned(facts: &Facts<'_>, own: &Journey) -> bool {
    let subscriber = facts.plan.shape.routes[own.to as usize].to;
    own.fate() == Fate::Dead && !facts.recording.unfinished.has_at(own.request, subscriber)
}

/// Each input event must lead to the events that its handler publishes, once.
fn check_transforms(facts: &Facts<'_>, journeys: &Journeys, transforms: &[Transform]) -> Judgement {
    let (_, cool_down) = facts.window();
    let is_pending = is_pending(facts);
    let is_recent = |own: &Journey| {
        own.over()
            .is_some_and(|at| at + IN_TRANSIT > facts.recording.end)
    };
    let (mut right, mut never, mut often, mut pending) = (0, 0, 0, 0);
    let mut first: Option<(&Journey, RequestKind, usize)> = None;
    for way in transforms {
        let made = published(journeys, way.to);
        let causes = published(journeys, way.from);
        let handled = journeys.0.iter().filter(|own| {
            own.event.topic() == way.from
                && own.to == way.by
                && (matches!(own.fate(), Fate::Handled | Fate::Lost(_)) || is_abandoned(facts, own))
        });
        for own in handled {
            let count = |all: &SortedMap<u32, usize>| all.get(&own.request).copied().unwrap_or(0);
            let (found, due) = (count(&made), count(&causes) * way.times);
            match found.cmp(&due) {
                std::cmp::Ordering::Equal => right += 1,
                // The output of an event from the cool-down may still be on its way.
                std::cmp::Ordering::Less
                    if own.published >= cool_down
                        && (is_pending(own.request) || is_recent(own)) =>
                {
                    continue;
                }
                std::cmp::Ordering::Less if is_pending(own.request) => {
                    pending += 1;
                    continue;
                }
                std::cmp::Ordering::Less => never += 1,
                std::cmp::Ordering::Greater => often += 1,
            }
            if found != due {
                first.get_or_insert((own, way.to, found));
            }
        }
    }
    let says = format!(
        "Consumed events: {} (with exactly one output event: {right}; with duplicate output: {often}; with missing output: {never}).",
        right + never + often
    );
    let violation = first.map(|(own, to, found)| evidence(facts, own, to, found));
    Judgement::checked(right, "processed events", says, violation)
        .unless_unfinished(pending, "events")
}

fn evidence(facts: &Facts<'_>, own: &Journey, to: RequestKind, found: usize) -> Evidence {
    let shape = &facts.plan.shape;
    let route = &shape.routes[own.to as usize];
    let node = |node: u16| &shape.topology.nodes[node as usize];
    let (cause, made) = (shape.topic_name(own.event.topic()), shape.topic_name(to));
    let at = own.over().unwrap_or(own.published).as_secs();
    Evidence {
        at,
        requests: vec![own.request],
        processes: vec![node(route.from).first, node(route.to).first],
        says: format!(
            "{} finished input event {cause} {} at {at:.3} s. Output events that it published to topic {made}: {found}.",
            node(route.to).label,
            own.event.number()
        ),
    }
}
