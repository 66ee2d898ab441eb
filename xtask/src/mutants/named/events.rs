//! Named mutants of event delivery, sagas and commit protocols.

use super::KillingTest::{Claims, Commits, Deliveries, Figures};
use super::Mutant;

pub(super) static MUTANTS: &[Mutant] = &[
    Mutant {
        name: "an offset is committed before the work",
        file: "machines/src/events/subscription.rs",
        from: "self.settings.commits_first",
        to: "true",
        killed_by: Deliveries,
    },
    Mutant {
        name: "an event counts as kept before the followers have it",
        file: "machines/src/replication/in_sync/leader.rs",
        from: "stored_indexes.fold(durable_index, u64::min)",
        to: "durable_index",
        killed_by: Deliveries,
    },
    Mutant {
        name: "a broker takes what is published again for another event",
        file: "scenario/src/node_kinds/broker/driver/mod.rs",
        from: "!self.known.insert(request.call)",
        to: "false",
        killed_by: Deliveries,
    },
    Mutant {
        name: "an event is delivered once more than allowed",
        file: "machines/src/events/subscription.rs",
        from: "outstanding.deliveries >= limit",
        to: "outstanding.deliveries > limit",
        killed_by: Figures("events"),
    },
    Mutant {
        name: "an outbox drops a row before its event is published",
        file: "machines/src/events/outbox.rs",
        from: "self.waiting.front().copied()",
        to: "self.waiting.pop_front()",
        killed_by: Claims("outbox"),
    },
    Mutant {
        name: "a replay skips the first event after the snapshot",
        file: "machines/src/events/event_store.rs",
        from: "log.get(self.snapshot.events..)",
        to: "log.get(self.snapshot.events + 1..)",
        killed_by: Claims("event-sourcing"),
    },
    Mutant {
        name: "a projection skips an event after each batch",
        file: "machines/src/events/log_reader.rs",
        from: "self.position + count",
        to: "self.position + count + 1",
        killed_by: Claims("cqrs"),
    },
    Mutant {
        name: "a ledger does not know what it has heard",
        file: "machines/src/events/ledger.rs",
        from: "is_duplicate && rule != Rule::Trust",
        to: "false",
        killed_by: Claims("out-of-order-events"),
    },
    Mutant {
        name: "a participant forgets its vote in a crash",
        file: "scenario/src/node_kinds/two_phase/participant.rs",
        from: "self.disk.durable()",
        to: "&[]",
        killed_by: Commits,
    },
    Mutant {
        name: "an order that is repeated is carried out again",
        file: "machines/src/transactions/saga/participant.rs",
        from: "entry(effect, 0)",
        to: "entry(effect, change)",
        killed_by: Commits,
    },
    Mutant {
        name: "a coordinator commits when the first has voted",
        file: "machines/src/transactions/two_phase/transaction.rs",
        from: "self.missing.is_empty()",
        to: "true",
        killed_by: Commits,
    },
    Mutant {
        name: "an idempotency key expires early, and is taken for a new one",
        file: "machines/src/transactions/idempotency.rs",
        from: "*expiry <= now",
        to: "true",
        killed_by: Claims("idempotency-keys"),
    },
    Mutant {
        name: "a partition stays with who is gone",
        file: "machines/src/events/subscription.rs",
        from: "event.is_in_flight",
        to: "false",
        killed_by: Deliveries,
    },
];
