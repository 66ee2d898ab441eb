//! What limits the deliveries to a subscriber: redeliveries, an activity of its handler, or the number of events that it gets at once.

use netsplit_base::time::Instant;
use netsplit_engine::plan::Shape;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_machines::events::DeliveryOrder;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, Witness, words};
use netsplit_scenario::node_kinds::{Subscription, subscriptions};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{HAS, Piece, Quantity, Sentence, verb};

use super::critical_path::TracedRun;
use super::deliveries::{Delivery, collect_deliveries};

/// A limit on deliveries holds events back if they use this fraction of it. Keys spread unevenly, so some partitions are idle.
const MIN_USED_RATIO: f64 = 0.6;

impl TracedRun<'_> {
    pub(super) fn deliveries_on(&self, route: u16) -> impl Iterator<Item = &Delivery> {
        let all =
            self.deliveries.get_or_init(|| collect_deliveries(&self.plan.shape, self.recording));
        all.iter().filter(move |delivery| delivery.route == route)
    }

    /// The seconds of a time range that these deliveries spend before their last attempt, and in it if it succeeds.
    fn delivery_seconds<'d>(
        deliveries: impl Iterator<Item = &'d Delivery>,
        (from, to): (Instant, Instant),
    ) -> [f64; 2] {
        let overlap = |start: Instant, end: Instant| end.min(to).since(start.max(from)).as_secs();
        let mut seconds = [0.0; 2];
        for delivery in deliveries {
            if let Some((first, last)) = delivery.attempt_times {
                seconds[0] += overlap(first, last);
                seconds[1] += delivery.handled_at.map_or(0.0, |end| overlap(last, end));
            }
        }
        seconds
    }

    /// The activity that takes most of the time of the deliveries to a subscriber in a time range.
    pub(super) fn delivery_bottleneck(
        &self,
        route: u16,
        from: Instant,
        to: Instant,
    ) -> Option<(Delay, Place)> {
        let mut segments = Vec::new();
        for journey in self.request_traces.values() {
            let mut path = self.path_builder(journey);
            for call in journey
                .background()
                .filter(|call| call.route == route && call.from <= to && from <= call.to)
            {
                // A call never ends if its broker crashes. The rest of the run is then no wait for the response.
                let task = call.decisive().and_then(|attempt| attempt.task);
                let end = match task {
                    Some(task) if call.to == Instant::NEVER => journey.tasks[task].left,
                    _ => call.to,
                };
                path.add_call(
                    call,
                    self.first_caller(route),
                    call.from,
                    end.min(self.recording.end),
                );
            }
            segments.append(&mut path.segments);
        }
        let activity = self.dominant_delay(&segments);
        // A trace has the attempts, but not the pauses between them.
        let [repeating, succeeding] = Self::delivery_seconds(self.deliveries_on(route), (from, to));
        if repeating > succeeding {
            Some((Delay::Redelivery, Place::Call(route)))
        } else {
            activity
        }
    }

    /// The subscription on a route to this topic, or else to the topic on which the events of these requests wait longest.
    pub(super) fn subscription(
        &self,
        place: Place,
        topic: Option<&str>,
        witnesses: &[Witness],
    ) -> Option<Subscription> {
        let Place::Call(route) = place else { return None };
        let shape = &self.plan.shape;
        let mut candidates: Vec<_> =
            subscriptions(self.plan).filter(|known| known.route == route).collect();
        candidates.retain(|known| topic.is_none_or(|topic| shape.topic_name(known.topic) == topic));
        if candidates.len() < 2 {
            return candidates.pop();
        }
        let mut requests: Vec<_> = witnesses.iter().filter_map(|witness| witness.request).collect();
        requests.sort_unstable();
        candidates.into_iter().max_by_key(|known| {
            let harmed = self.deliveries_on(route).filter(|delivery| {
                delivery.topic == known.topic && requests.binary_search(&delivery.request).is_ok()
            });
            let waits = harmed.map(|delivery| {
                delivery.handled_at.unwrap_or(self.recording.end).since(delivery.published_at).0
            });
            waits.fold(0, u64::saturating_add)
        })
    }

    /// The limit on concurrent deliveries and its clause, if events wait for it and the subscriber could take more.
    pub(super) fn delivery_limit(
        &self,
        subscription: Subscription,
        bottleneck: Cause,
        witnesses: &[Witness],
    ) -> Option<(Cause, Sentence)> {
        let Subscription { topic, route, settings } = subscription;
        let times = witnesses.iter().map(|witness| witness.at);
        let range = (times.clone().min()?, times.max()?);
        let deliveries = self.deliveries_on(route).filter(|delivery| delivery.topic == topic);
        let [_, busy_seconds] = Self::delivery_seconds(deliveries, range);
        let limit = f64::from(settings.parallel);
        let shape = &self.plan.shape;
        let node = usize::from(shape.routes[usize::from(route)].to);
        let threads = settings_at(self.plan, range.0).nodes[node].pool.slots;
        let has_spare_threads = threads.is_none_or(|threads| {
            threads.saturating_mul(shape.topology.nodes[node].members()) > settings.parallel
        });
        let is_binding = matches!(
            bottleneck.mechanism.delay(),
            Some(Delay::Work | Delay::Network | Delay::Replication | Delay::Replica)
        ) && has_spare_threads
            && busy_seconds > MIN_USED_RATIO * limit * range.1.since(range.0).as_secs();
        let count = u64::from(settings.parallel);
        let reason = match settings.order {
            DeliveryOrder::ByKey => sentence![HAS, Quantity::count(count, "partition")],
            DeliveryOrder::Free => "allows no more in flight".into(),
        };
        let subscriber = words::Site::new(shape, Place::Call(route), false).node();
        let name = Piece::Topic(shape.topic_name(topic).to_string());
        let clause = sentence![
            subscriber,
            verb("handles", "handled"),
            "only",
            Quantity::count(count, "event"),
            "at a time, because the topic",
            name,
            reason
        ];
        is_binding.then(|| (Mechanism::DeliveryLimit.on(route), clause))
    }
}

/// The clause for the last delivery of an event.
pub(super) fn last_delivery(shape: &Shape, subscription: Subscription) -> Option<Sentence> {
    let Subscription { route, settings, .. } = subscription;
    let count = settings.deliveries?;
    let broker = words::Site::new(shape, Place::Call(route), false).caller();
    let attempts = Quantity::count(count.into(), "delivery attempt");
    let pause = (count > 1 && settings.pause.0 > 0)
        .then(|| sentence![",", Quantity::exact(settings.pause), "apart"]);
    Some(sentence![broker, verb("gives", "gave"), "up after", attempts, pause])
}
