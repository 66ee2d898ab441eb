//! The consumers of a queue. They pull: a job goes to an instance that is connected, and holds fewer jobs than its prefetch count.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::driver::Callee;
use netsplit_engine::vocabulary::Outcome;

use super::members::DeliveryId;

/// The jobs that the instances of one subscriber hold.
#[derive(Clone, Default)]
pub(super) struct Consumers {
    instances: Vec<Consumer>,
    holders: SortedMap<DeliveryId, u32>,
}

#[derive(Clone, Copy, Default)]
struct Consumer {
    up_since: Instant,
    /// The jobs that it may hold; 0 while it is disconnected.
    prefetch: u32,
    /// Its deliveries that have not ended, or have failed and await their redelivery.
    held: u32,
    /// Its deliveries that have timed out, and on which it may still work.
    overdue: u32,
}

impl Consumer {
    fn room(self) -> u32 {
        self.prefetch.saturating_sub(self.held + self.overdue)
    }
}

impl Consumers {
    /// Updates the instances. Returns the deliveries that a restart has ended without a response.
    pub(super) fn update(&mut self, callees: &[Callee], prefetch: Option<u32>) -> Vec<DeliveryId> {
        self.instances.resize(callees.len(), Consumer::default());
        let mut orphans = Vec::new();
        for (instance, (consumer, callee)) in (0..).zip(self.instances.iter_mut().zip(callees)) {
            if consumer.up_since != callee.up_since {
                *consumer = Consumer { up_since: callee.up_since, ..Consumer::default() };
                let held = self.holders.iter().filter(|(_, holder)| **holder == instance);
                orphans.extend(held.map(|(delivery, _)| *delivery));
                self.holders.retain(|_, holder| *holder != instance);
            }
            let limit = prefetch.or(callee.threads).unwrap_or(u32::MAX);
            consumer.prefetch = if callee.is_connected { limit } else { 0 };
            if let Some(requests) = callee.requests {
                consumer.overdue = consumer.overdue.min(requests.saturating_sub(consumer.held));
            }
        }
        orphans
    }

    /// True until the first update, and while an instance may be busy with a job that has timed out.
    pub(super) fn is_stale(&self) -> bool {
        self.instances.is_empty() || self.instances.iter().any(|consumer| consumer.overdue > 0)
    }

    /// The further jobs that all instances can take.
    pub(super) fn room(&self) -> u32 {
        self.instances.iter().map(|consumer| consumer.room()).fold(0, u32::saturating_add)
    }

    /// The instances that can take no job, in ascending order.
    pub(super) fn full(&self) -> Vec<u32> {
        let instances = (0..).zip(&self.instances);
        instances.filter(|(_, consumer)| consumer.room() == 0).map(|(index, _)| index).collect()
    }

    pub(super) fn assign(&mut self, delivery: DeliveryId, instance: u32) {
        self.holders.insert(delivery, instance);
        self.instances[instance as usize].held += 1;
    }

    /// The instance that got the latest delivery of an event.
    pub(super) fn holder(&self, event: u32) -> Option<u32> {
        self.holders.range((event, 0)..(event + 1, 0)).last().map(|(_, instance)| *instance)
    }

    pub(super) fn release_latest(&mut self, event: u32) {
        if let Some((&delivery, _)) = self.holders.range((event, 0)..(event + 1, 0)).last() {
            self.release(delivery, Outcome::Error);
        }
    }

    pub(super) fn release(&mut self, delivery: DeliveryId, outcome: Outcome) {
        if let Some(instance) = self.holders.remove(&delivery) {
            let consumer = &mut self.instances[instance as usize];
            consumer.held -= 1;
            consumer.overdue += u32::from(outcome == Outcome::Timeout);
        }
    }
}
