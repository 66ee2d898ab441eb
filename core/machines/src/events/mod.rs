//! Messaging state machines: subscriptions, consumer groups, the transactional outbox and event sourcing.
//!
//! | files | job |
//! |---|---|
//! | `subscription`, `group`, `log_reader` | delivery from a log or a queue, and partition assignment |
//! | `sequences`, `change` | per-entity sequence numbers, and the changes that drivers report |
//! | `outbox` | publishing events that were written in a database transaction |
//! | `event_store`, `ledger` | event sourcing, and reservations driven by events |

mod change;
mod event_store;
mod group;
mod ledger;
mod log_reader;
mod outbox;
mod sequences;
mod subscription;

pub use change::{EventChange, SourceChange, Took};
pub use event_store::{Appended, Entity, EntityEvent, EventStore, Expected};
pub use group::{Group, GroupChange, Rebalance};
pub use ledger::{Change, Effect, Ledger, Meaning, Rule, Transition};
pub use log_reader::{LogReader, ReaderInput, ReaderOutput};
pub use outbox::{Outbox, OutboxInput, OutboxOutput};
pub use sequences::Sequences;
pub use subscription::{End, Input, Order, Output, Subscription, SubscriptionSettings};
