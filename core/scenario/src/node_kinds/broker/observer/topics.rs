//! The subscriptions of a design, and the metrics of events for one topic or for all.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Metric;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{EvaluationContext, TimeAxis, levels, mean, quantiles};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::RequestKind;
use netsplit_machines::events::SubscriptionSettings;

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use super::{METRICS, longest_backlog};
use crate::censoring::censoring_time;
use crate::node_kinds::broker::plan::Settings;
use crate::node_kinds::table::OutboxPeriods;
use crate::scenario::phrase::scope_title;

/// One subscriber's subscription to a topic.
#[derive(Clone, Copy, Debug)]
pub struct Subscription {
    /// The topic.
    pub topic: RequestKind,
    /// The route from the broker to the subscriber.
    pub route: u16,
    /// How its events are delivered.
    pub settings: SubscriptionSettings,
}

/// Every subscription of a design.
pub fn subscriptions(plan: &Plan) -> impl Iterator<Item = Subscription> {
    let plans = plan.nodes_with::<Settings>().flat_map(|(_, broker)| &broker.subscriptions);
    plans.map(|plan| Subscription { topic: plan.topic, route: plan.route, settings: plan.settings })
}

/// Applies a function to the deliveries of one topic, or of all.
pub(super) fn with_histories<T>(
    facts: &EvaluationContext<'_>,
    topic: Option<&str>,
    read: &dyn Fn(&[DeliveryHistory]) -> T,
) -> T {
    let all = facts.get::<DeliveryHistories>();
    let Some(topic) = topic else {
        return read(&all.0);
    };
    let is_wanted =
        |history: &&DeliveryHistory| facts.plan.shape.topic_name(history.event.topic()) == topic;
    read(&all.0.iter().filter(is_wanted).copied().collect::<Vec<_>>())
}

/// True if every event went to a consumer that ignores a repeated one.
pub(crate) fn absorbs_repeats(facts: &EvaluationContext<'_>) -> bool {
    let idempotent = facts.get::<super::repeats::IdempotentConsumers>();
    facts.get::<DeliveryHistories>().0.iter().all(|history| idempotent.includes(history))
}

/// The value of a metric that is declared for single topics.
pub(crate) fn value(facts: &EvaluationContext<'_>, id: &str, topic: Option<&str>) -> Option<f64> {
    with_histories(facts, topic, &|histories| {
        let count = |is_counted: fn(&DeliveryHistory) -> bool| {
            Some(histories.iter().filter(|history| is_counted(history)).count() as f64)
        };
        match id {
            "event_p99" => quantiles(&mut latencies(facts, topic), [0.99])[0].map(Span::as_secs),
            "event_mean" => mean(&latencies(facts, topic)),
            "backlog" => Some(longest_backlog(histories).0 as f64),
            "events_lost" => count(|history| matches!(history.outcome(), DeliveryOutcome::Lost(_))),
            "dead_letters" => count(DeliveryHistory::is_dead_letter),
            "events_twice" => count(|history| history.repeated_at().is_some()),
            _ => None,
        }
    })
}

/// The metric with an id such as `event_p99 of rides`.
pub(crate) fn metric(facts: &EvaluationContext<'_>, id: &str) -> Option<Metric> {
    let (name, topic) = split_metric_id(id);
    let topic = topic?;
    let definition = METRICS.iter().find(|definition| definition.id == name)?;
    Some(Metric {
        id: id.to_owned(),
        name: format!("{} for {}", definition.name, scope_title(topic)),
        value: value(facts, name, Some(topic)),
        is_lower_bound: false,
        extra_decimals: 0,
        unit: definition.unit,
        definition: format!("For the topic `{topic}` only. {}", definition.text),
        better: definition.better,
        note: None,
        line: None,
    })
}

/// The creation time of each delivery of one topic or of all, and the time when it was handled: never if it is pending, and `None` if it was dropped.
///
/// An event that is still in an outbox is pending.
pub(crate) fn delivery_times(
    facts: &EvaluationContext<'_>,
    topic: Option<&str>,
) -> Vec<(Instant, Option<Instant>)> {
    let times = |history: &DeliveryHistory| (history.created_at, handled_at(history));
    let mut all: Vec<_> =
        with_histories(facts, topic, &|histories| histories.iter().map(times).collect());
    for ((kind, _), (entered_at, left_at)) in &facts.get::<OutboxPeriods>().0 {
        if *left_at == Instant::NEVER
            && topic.is_none_or(|topic| facts.plan.shape.topic_name(*kind) == topic)
        {
            all.push((*entered_at, Some(Instant::NEVER)));
        }
    }
    all
}

/// The consumer lag of one topic or of all, at each sample point.
pub(crate) fn backlog_levels(facts: &EvaluationContext<'_>, topic: Option<&str>) -> Vec<f64> {
    let time_axis = TimeAxis::of(facts.recording);
    with_histories(facts, topic, &|histories| {
        let mut changes = vec![0; time_axis.bins()];
        for history in histories {
            changes[time_axis.bin_of(history.published_at)] += 1;
            if let Some(at) = history.finished_at() {
                changes[time_axis.bin_of(at)] -= 1;
            }
        }
        levels(0, &changes)
    })
}

fn handled_at(history: &DeliveryHistory) -> Option<Instant> {
    match history.outcome() {
        DeliveryOutcome::Handled => history.handled_at[0],
        DeliveryOutcome::Pending => Some(Instant::NEVER),
        DeliveryOutcome::DeadLettered | DeliveryOutcome::Lost(_) => None,
    }
}

/// The latency of each event in the measurement window. For a pending event, it is measured up to the end of the run.
fn latencies(facts: &EvaluationContext<'_>, topic: Option<&str>) -> Vec<Span> {
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let latency = |(created_at, handled_at): (Instant, Option<Instant>)| {
        let handled_at = handled_at.filter(|_| (from..to).contains(&created_at))?;
        Some(if handled_at == Instant::NEVER { end } else { handled_at } - created_at)
    };
    delivery_times(facts, topic).into_iter().filter_map(latency).collect()
}
