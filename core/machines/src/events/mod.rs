//! Messaging state machines: subscriptions, consumer groups, the transactional outbox and event sourcing.
//!
//! | types | purpose |
//! |---|---|
//! | [`Subscription`], [`ConsumerGroup`], [`LogReader`] | delivery from a log or a queue, and partition assignment |
//! | [`Sequences`] | per-entity sequence numbers |
//! | [`Outbox`] | publishing events that were written in a database transaction |
//! | [`EventStore`], [`Ledger`] | event sourcing, and reservations driven by events |
//! | [`EventChange`], [`SourceChange`] | the observations that drivers report |

mod change;
mod event_store;
mod group;
mod ledger;
mod log_reader;
mod outbox;
mod sequences;
mod subscription;

pub use change::{CompactDuration, EventChange, SourceChange};
pub use event_store::{Appended, Entity, EntityEvent, EventStore, ExpectedVersion};
pub use group::{ConsumerGroup, GroupChange, Rebalance};
pub use ledger::{Change, Effect, EventType, Ledger, Rule, Transition};
pub use log_reader::{LogReader, ReaderInput, ReaderOutput};
pub use outbox::{Outbox, OutboxInput, OutboxOutput};
pub use sequences::Sequences;
pub use subscription::{DeliveryOrder, End, Input, Output, Subscription, SubscriptionSettings};
