//! Checks exactly-once processing: each consumed event produces its output events once, despite crashes.
//!
//! The check compares the durable log with the events that each handler should have published, so a subscriber may handle an event twice
//! and still pass. A subscriber that publishes nothing must process each event once, unless it is idempotent and an outbox has sent a copy.

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_engine::observer::{CheckResult, EvaluationContext, IN_TRANSIT, VerdictDefinition};
use netsplit_engine::plan::{Op, Plan};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome, pending_predicate};
use super::repeats::{IdempotentConsumers, inconclusive_if_repeated};
use super::republished::Republication;
use super::{backlog, guarantees};
use crate::node_kinds::broker::plan::{Settings, SubscriptionPlan};
use crate::violations;

pub(super) const VERDICT: VerdictDefinition = VerdictDefinition {
    id: "exactly-once",
    name: "Exactly-once processing",
    applies: |plan| plan.wants("exactly-once"),
    check,
};

/// The events that the handler of a topic publishes.
pub(super) struct Transform {
    input_topic: RequestKind,
    /// The route to the subscriber.
    route: u16,
    pub(super) output_topic: RequestKind,
    /// The number of output events per input event.
    outputs_per_input: usize,
}

/// The events that each handler publishes, according to its steps.
pub(super) fn transforms(plan: &Plan) -> Vec<Transform> {
    let brokers = plan.nodes_with::<Settings>();
    let subscriptions = brokers.flat_map(|(_, settings)| &settings.subscriptions);
    let handler_transforms = |subscription: &SubscriptionPlan| {
        let node = plan.shape.routes[subscription.route as usize].to;
        let handlers = &plan.settings[0].nodes[node as usize].handlers;
        let mut topics: SortedMap<RequestKind, usize> = SortedMap::new();
        for op in handlers.of(Verb::Event, subscription.topic).ops() {
            if let Op::Publish { topic, .. } | Op::Enclose(topic) = op {
                *topics.entry(*topic).or_default() += 1;
            }
        }
        let outputs = topics.into_iter().map(|(to, times)| Transform {
            input_topic: subscription.topic,
            route: subscription.route,
            output_topic: to,
            outputs_per_input: times,
        });
        outputs.collect::<Vec<_>>()
    };
    subscriptions.flat_map(handler_transforms).collect()
}

/// The number of distinct events in a topic, by request.
pub(super) fn event_counts_by_request(
    histories: &DeliveryHistories,
    topic: RequestKind,
) -> SortedMap<u32, usize> {
    let mut events: Vec<_> =
        histories.0.iter().map(|history| (history.event, history.request)).collect();
    events.retain(|(event, _)| event.topic() == topic);
    events.dedup();
    let mut counts = SortedMap::new();
    for (_, request) in events {
        *counts.entry(request).or_default() += 1;
    }
    counts
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<DeliveryHistories>();
    let transforms = transforms(facts.plan);
    let is_sink = |history: &&DeliveryHistory| {
        let mut candidates = transforms.iter();
        !candidates.any(|transform| {
            transform.input_topic == history.event.topic() && transform.route == history.route
        })
    };
    let sinks = histories.0.iter().filter(is_sink);
    let result = if transforms.is_empty() {
        check_sinks(facts, sinks)
    } else if sinks.clone().next().is_none() {
        check_transforms(facts, &histories, &transforms)
    } else {
        combine(check_transforms(facts, &histories, &transforms), check_sinks(facts, sinks))
    };
    inconclusive_if_repeated(facts, result)
        .unless_unfinished(backlog::at_risk_count(facts), backlog::AT_RISK_DESCRIPTION)
}

/// Returns the worse of two results. If both are conclusive, their summaries are joined.
fn combine(outputs: CheckResult, sinks: CheckResult) -> CheckResult {
    let summary = format!("{} {}", outputs.says, sinks.says);
    match (outputs.holds, sinks.holds) {
        (CheckOutcome::Undecided, CheckOutcome::No)
        | (CheckOutcome::Yes, CheckOutcome::Undecided) => sinks,
        (CheckOutcome::Undecided, _) | (_, CheckOutcome::Undecided) => outputs,
        (CheckOutcome::No, _) => CheckResult { says: summary, ..outputs },
        (CheckOutcome::Yes, _) => CheckResult { says: summary, ..sinks },
    }
}

/// Checks that each event is handled exactly once, and is not lost, dead-lettered or repeated.
fn check_sinks<'a>(
    facts: &EvaluationContext<'_>,
    histories: impl Iterator<Item = &'a DeliveryHistory> + Clone,
) -> CheckResult {
    let idempotent = facts.get::<IdempotentConsumers>();
    let duplicates = histories.clone().filter_map(|history| {
        let is_absorbed = history.handled_at[1].is_none() && idempotent.includes(history);
        let at = history.repeated_at().filter(|_| !is_absorbed)?;
        Some((history, at, "was processed a second time"))
    });
    let losses = histories.clone().filter_map(|history| match history.outcome() {
        DeliveryOutcome::Lost(at) => Some((history, at, "was lost")),
        DeliveryOutcome::Handled | DeliveryOutcome::DeadLettered | DeliveryOutcome::Pending => None,
    });
    let dead_letters = histories.clone().filter(|history| is_abandoned(facts, history));
    let dead_letters = dead_letters
        .filter_map(|history| Some((history, history.finished_at()?, "was dead-lettered")));
    let originals = histories.filter(|history| history.republication != Republication::Copy);
    let handled_count =
        originals.filter(|history| history.outcome() == DeliveryOutcome::Handled).count();
    let duplicate_count = duplicates.clone().count();
    let lost_count = losses.clone().count();
    let summary = format!(
        "Events that final subscribers processed once: {}; more than once: {duplicate_count}; lost: {lost_count}; dead-lettered: {}.",
        handled_count.saturating_sub(duplicate_count),
        dead_letters.clone().count()
    );
    violations::report(facts, duplicate_count + lost_count + dead_letters.clone().count());
    let first_problem = duplicates.chain(losses).chain(dead_letters).min_by_key(|(_, at, _)| *at);
    let violation = first_problem.map(|(history, at, problem)| {
        let shape = &facts.plan.shape;
        let event = guarantees::event_name(shape, history);
        let to = guarantees::subscriber_label(shape, history);
        let description = format!("Event {event} for {to} {problem} at {:.3} s.", at.as_secs());
        guarantees::evidence(shape, history, at, vec![history.request], description)
    });
    CheckResult::checked(handled_count, "processed events", summary, violation)
}

/// True if an event was dead-lettered, and its subscriber is not still processing it.
fn is_abandoned(facts: &EvaluationContext<'_>, history: &DeliveryHistory) -> bool {
    let subscriber = facts.plan.shape.routes[history.route as usize].to;
    history.outcome() == DeliveryOutcome::DeadLettered
        && !facts.recording.unfinished.has_at(history.request, subscriber)
}

/// Checks that each input event produces its handler's output events exactly once.
fn check_transforms(
    facts: &EvaluationContext<'_>,
    histories: &DeliveryHistories,
    transforms: &[Transform],
) -> CheckResult {
    let (_, cool_down) = facts.window();
    let is_pending = pending_predicate(facts);
    let is_recent = |history: &DeliveryHistory| {
        history.finished_at().is_some_and(|at| at + IN_TRANSIT > facts.recording.end)
    };
    let mut exact_count = 0;
    let mut missing = 0;
    let mut duplicated = 0;
    let mut pending = 0;
    let mut first_mismatch: Option<(&DeliveryHistory, RequestKind, usize)> = None;
    for transform in transforms {
        let output_counts = event_counts_by_request(histories, transform.output_topic);
        let inputs = histories.0.iter().filter(|history| {
            history.event.topic() == transform.input_topic
                && history.route == transform.route
                && history.republication != Republication::Copy
        });
        let mut input_counts = SortedMap::new();
        for history in inputs.clone() {
            *input_counts.entry(history.request).or_default() += 1;
        }
        let finished_events = inputs.filter(|history| {
            matches!(history.outcome(), DeliveryOutcome::Handled | DeliveryOutcome::Lost(_))
                || is_abandoned(facts, history)
        });
        for history in finished_events {
            let count =
                |counts: &SortedMap<u32, usize>| counts.get(&history.request).copied().unwrap_or(0);
            let actual = count(&output_counts);
            let expected = count(&input_counts) * transform.outputs_per_input;
            match actual.cmp(&expected) {
                std::cmp::Ordering::Equal => exact_count += 1,
                // The output of an event published during the cool-down may still be in flight.
                std::cmp::Ordering::Less
                    if history.published_at >= cool_down
                        && (is_pending(history.request) || is_recent(history)) =>
                {
                    continue;
                }
                std::cmp::Ordering::Less if is_pending(history.request) => {
                    pending += 1;
                    continue;
                }
                std::cmp::Ordering::Less => missing += 1,
                std::cmp::Ordering::Greater => duplicated += 1,
            }
            if actual != expected {
                first_mismatch.get_or_insert((history, transform.output_topic, actual));
            }
        }
    }
    violations::report(facts, missing + duplicated);
    let summary = format!(
        "Consumed events: {} (with exactly one output event: {exact_count}; with duplicate output: {duplicated}; with missing output: {missing}).",
        exact_count + missing + duplicated
    );
    let violation =
        first_mismatch.map(|(history, to, actual)| evidence(facts, history, to, actual));
    CheckResult::checked(exact_count, "processed events", summary, violation)
        .unless_unfinished(pending, "events")
}

fn evidence(
    facts: &EvaluationContext<'_>,
    history: &DeliveryHistory,
    to: RequestKind,
    output_count: usize,
) -> Evidence {
    let shape = &facts.plan.shape;
    let route = &shape.routes[history.route as usize];
    let node = |node: u16| &shape.topology.nodes[node as usize];
    let input_topic = shape.topic_name(history.event.topic());
    let output_topic = shape.topic_name(to);
    let at = history.finished_at().unwrap_or(history.published_at).as_secs();
    Evidence {
        at,
        requests: vec![history.request],
        processes: vec![node(route.from).first, node(route.to).first],
        says: format!(
            "{} finished input event {input_topic} {} at {at:.3} s. Output events that it published to topic {output_topic}: {output_count}.",
            node(route.to).label,
            history.event.number()
        ),
    }
}
