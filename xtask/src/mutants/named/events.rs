//! Named mutants of event delivery, sagas and commit protocols.

use super::KillingTest::{Claims, Commits, Deliveries, Figures};
use super::Mutant;

pub(super) static MUTANTS: &[Mutant] = &[
    Mutant {
        name: "an offset is committed before the work",
        file: "machines/src/events/subscription.rs",
        original: "self.settings.commits_first",
        replacement: "true",
        killed_by: Deliveries,
    },
    Mutant {
        name: "an event counts as kept before the followers have it",
        file: "machines/src/replication/in_sync/leader.rs",
        original: "stored_indexes.fold(durable_index, u64::min)",
        replacement: "durable_index",
        killed_by: Deliveries,
    },
    Mutant {
        name: "a broker does not deduplicate a retried publish",
        file: "scenario/src/node_kinds/broker/driver/mod.rs",
        original: "!self.seen_publish_calls.insert(request.call)",
        replacement: "false",
        killed_by: Deliveries,
    },
    Mutant {
        name: "an event is delivered once more than allowed",
        file: "machines/src/events/subscription.rs",
        original: "outstanding.delivery_count >= limit",
        replacement: "outstanding.delivery_count > limit",
        killed_by: Figures("events"),
    },
    Mutant {
        name: "an outbox drops a row before its event is published",
        file: "machines/src/events/outbox.rs",
        original: "self.unpublished_events.front().copied()",
        replacement: "self.unpublished_events.pop_front()",
        killed_by: Claims("outbox"),
    },
    Mutant {
        name: "a replay skips the first event after the snapshot",
        file: "machines/src/events/event_store.rs",
        original: "log.get(self.snapshot.event_count..)",
        replacement: "log.get(self.snapshot.event_count + 1..)",
        killed_by: Claims("event-sourcing"),
    },
    Mutant {
        name: "a projection skips an event after each batch",
        file: "machines/src/events/log_reader.rs",
        original: "self.position + count",
        replacement: "self.position + count + 1",
        killed_by: Claims("cqrs"),
    },
    Mutant {
        name: "a ledger applies duplicate events",
        file: "machines/src/events/ledger.rs",
        original: "is_duplicate && rule != Rule::Trust",
        replacement: "false",
        killed_by: Claims("out-of-order-events"),
    },
    Mutant {
        name: "a participant forgets its vote in a crash",
        file: "scenario/src/node_kinds/two_phase/participant.rs",
        original: "self.disk.durable()",
        replacement: "&[]",
        killed_by: Commits,
    },
    Mutant {
        name: "a duplicate saga command is executed again",
        file: "machines/src/transactions/saga/participant.rs",
        original: "entry(effect, 0)",
        replacement: "entry(effect, change)",
        killed_by: Commits,
    },
    Mutant {
        name: "a coordinator commits when the first has voted",
        file: "machines/src/transactions/two_phase/transaction.rs",
        original: "self.pending_branches.is_empty()",
        replacement: "true",
        killed_by: Commits,
    },
    Mutant {
        name: "an idempotency key expires early, and is taken for a new one",
        file: "machines/src/transactions/idempotency.rs",
        original: "*expiry <= now",
        replacement: "true",
        killed_by: Claims("idempotency-keys"),
    },
    Mutant {
        name: "a partition stays assigned to a departed consumer",
        file: "machines/src/events/subscription.rs",
        original: "event.is_in_flight",
        replacement: "false",
        killed_by: Deliveries,
    },
];
