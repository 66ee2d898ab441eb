//! Typed request payloads.
//!
//! A [`Payload`] is `Copy` and never allocates. In a packet it takes six bytes: a [`PayloadTag`] and the 32-bit `value` field. Read it
//! with [`Request::payload`] and set it with [`Request::with_payload`], which keep the two parts together.
//!
//! A driver may ignore the tag and use only `value`, whose encoding does not depend on the tag. The simulation derives the tag for the requests of
//! such a driver.
//!
//! Larger content is passed by handle: protocol messages through the [payload store](crate::payload_store), key versions as [`SessionVersions`], and
//! endpoint lists through [`Runtime::reply_with_instances`](crate::driver::Runtime::reply_with_instances).

use crate::driver::MachineSettings;
use crate::packet::{Request, SessionToken, TransactionCall};
use crate::vocabulary::{DROP, EventId, Verb};

/// The typed body of a request: its data other than the operation and the key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Payload {
    /// The value to write, or the value that a compare-and-set expects; 0 if there is none.
    Value(u32),
    /// A cache fill: the value loaded after a miss. It does not replace a newer cache entry.
    Loaded(u32),
    /// Removes the key from a cache.
    Invalidate,
    /// A session token, which sets the oldest state that a read may return.
    Session(SessionToken),
    /// An event to publish or to deliver.
    Event(EventId),
    /// Runs a named transaction of a database.
    Transaction(TransactionCall),
    /// Releases the lock with this fencing token.
    Unlock(u32),
    /// A heartbeat of a process that has restarted this many times.
    Heartbeat(u32),
    /// The sender leaves a service registry or a consumer group.
    Leave,
    /// Runs a named transaction that only reads, on any replica that may serve reads.
    ReadOnly {
        /// Index of the transaction among those of the database.
        transaction: u32,
        /// The log position that the replica must have reached; `u32::MAX` requires the primary.
        position: u32,
    },
    /// An untyped write value, passed to [`Runtime::start`](crate::driver::Runtime::start). The first stateful node that receives the
    /// write decodes it.
    Encoded(u32),
}

/// A handle to an immutable version vector. For each store, the vector holds the newest version of the request's key that the user's
/// session has seen.
///
/// The handle travels in requests and responses, so a lost response does not advance the caller's session. Drivers use
/// [`Runtime::version_seen`](crate::driver::Runtime::version_seen) and [`Runtime::note_version`](crate::driver::Runtime::note_version).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct SessionVersions(pub(crate) u32);

impl SessionVersions {
    /// The request has no session that tracks versions.
    pub const NONE: Self = Self(0);

    #[inline]
    pub(crate) fn is_some(self) -> bool {
        self != Self::NONE
    }
}

/// The type tag of an encoded [`Payload`], which says how to decode a request's `value` field.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct PayloadTag(Tag);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
enum Tag {
    #[default]
    Value,
    Loaded,
    Invalidate,
    Session,
    Event,
    /// A transaction call. The field is the high byte of the fencing token, which does not fit in `value`.
    Transaction(u8),
    Unlock,
    Heartbeat,
    Leave,
    ReadOnly(u8),
    Encoded,
    /// The value is a handle to another payload and its session versions. This tag appears only in packets.
    Versioned,
    /// The expected value of a compare-and-set. The field is the write's index among its client request's writes to one store.
    Expected(u8),
}

impl PayloadTag {
    /// The tag of a plain value.
    pub(crate) const VALUE: Self = Self(Tag::Value);

    pub(crate) const VERSIONED: Self = Self(Tag::Versioned);

    /// Creates the tag of a compare-and-set. `ordinal` is its index among its client request's writes to one store.
    pub(crate) fn compare_and_set(ordinal: u8) -> Self {
        Self(Tag::Expected(ordinal))
    }

    /// The index of a compare-and-set among its client request's writes to one store; 0 for any other payload.
    #[inline]
    pub(crate) fn cas_ordinal(self) -> u8 {
        if let Tag::Expected(ordinal) = self.0 { ordinal } else { 0 }
    }

    #[inline]
    pub(crate) fn is_versioned(self) -> bool {
        matches!(self.0, Tag::Versioned)
    }

    #[inline]
    pub(crate) fn is_encoded(self) -> bool {
        matches!(self.0, Tag::Encoded)
    }

    /// True if the request calls a transaction on the primary.
    #[inline]
    pub(crate) fn is_transaction(self) -> bool {
        matches!(self.0, Tag::Transaction(_))
    }

    /// True if the request removes a key from a cache.
    #[inline]
    pub(crate) fn is_invalidation(self) -> bool {
        matches!(self.0, Tag::Invalidate)
    }
}

impl Payload {
    /// The empty payload.
    pub const NONE: Self = Self::Value(0);

    /// Encodes the payload as the tag and value that a packet carries.
    #[inline]
    pub(crate) fn pack(self) -> (PayloadTag, u32) {
        let (tag, value) = match self {
            Self::Value(value) => (Tag::Value, value),
            Self::Loaded(value) => (Tag::Loaded, value),
            Self::Invalidate => (Tag::Invalidate, DROP),
            Self::Session(
                SessionToken::Nothing | SessionToken::Write(0) | SessionToken::Position(0),
            ) => (Tag::Value, 0),
            Self::Session(token) => (Tag::Session, token.value()),
            Self::Event(event) => (Tag::Event, event.0),
            Self::Transaction(order) => {
                (Tag::Transaction((order.token >> 24) as u8), order.value())
            }
            Self::Leave => (Tag::Leave, 0),
            Self::Unlock(token) => (Tag::Unlock, token),
            Self::ReadOnly { transaction, position } => {
                (Tag::ReadOnly(transaction as u8), position)
            }
            Self::Heartbeat(restarts) => (Tag::Heartbeat, restarts),
            Self::Encoded(value) => (Tag::Encoded, value),
        };
        (PayloadTag(tag), value)
    }

    /// The inverse of [`Self::pack`].
    #[inline]
    pub(crate) fn unpack(tag: PayloadTag, value: u32) -> Self {
        match tag.0 {
            Tag::Value | Tag::Versioned | Tag::Expected(_) => Self::Value(value),
            Tag::Encoded => Self::Encoded(value),
            Tag::Loaded => Self::Loaded(value),
            Tag::Invalidate => Self::Invalidate,
            Tag::Session => Self::Session(SessionToken::of(value)),
            Tag::Event => Self::Event(EventId(value)),
            Tag::Transaction(high) => {
                let mut order = TransactionCall::of(value);
                order.token |= u32::from(high) << 24;
                Self::Transaction(order)
            }
            Tag::Leave => Self::Leave,
            Tag::Unlock => Self::Unlock(value),
            Tag::ReadOnly(transaction) => {
                Self::ReadOnly { transaction: transaction.into(), position: value }
            }
            Tag::Heartbeat => Self::Heartbeat(value),
        }
    }

    /// Decodes an untagged value. A write is decoded by the callee's settings, because its meaning depends on the callee.
    pub(crate) fn decode_untagged(
        verb: Verb,
        value: u32,
        callee: Option<&dyn MachineSettings>,
    ) -> Self {
        match verb {
            Verb::Read => Self::Session(SessionToken::of(value)),
            Verb::Event => Self::Event(EventId(value)),
            Verb::Write if value == DROP => Self::Invalidate,
            Verb::Write => {
                callee.map_or(Self::Value(value), |settings| settings.decode_write(value))
            }
            Verb::CompareAndSet => Self::Value(value),
        }
    }

    /// The session token in the payload, or [`SessionToken::Nothing`].
    #[inline]
    pub fn session(self) -> SessionToken {
        match self {
            Self::Session(token) => token,
            Self::ReadOnly { position, .. } if position > 0 => SessionToken::Position(position),
            _ => SessionToken::Nothing,
        }
    }

    /// Attaches a session token to the payload of a read. A [`Self::Transaction`] needs no token, because it always goes to the primary.
    pub(crate) fn with_session_token(self, token: SessionToken) -> Self {
        match self {
            Self::ReadOnly { transaction, .. } => Self::ReadOnly {
                transaction,
                position: u32::try_from(token.position()).unwrap_or(u32::MAX),
            },
            Self::Transaction(_) => self,
            _ => Self::Session(token),
        }
    }
}

impl Request {
    /// Decodes the request's typed payload.
    #[inline]
    pub fn payload(&self) -> Payload {
        Payload::unpack(self.tag, self.value)
    }

    /// Returns the request with its payload replaced.
    #[must_use]
    #[inline]
    pub fn with_payload(self, payload: Payload) -> Self {
        let (tag, value) = payload.pack();
        Self { value, tag, ..self }
    }

    /// Returns the request with the payload that its `verb` and `value` imply, after a driver may have replaced either. The value of a
    /// write is decoded by its callee.
    #[must_use]
    pub fn retagged(self) -> Self {
        let can_trust_tag = match self.tag.0 {
            Tag::Value
            | Tag::Invalidate
            | Tag::Session
            | Tag::Event
            | Tag::Encoded
            | Tag::Expected(_)
            | Tag::Versioned => false,
            Tag::ReadOnly(_) => self.verb == Verb::Read,
            Tag::Loaded | Tag::Transaction(_) | Tag::Unlock | Tag::Heartbeat | Tag::Leave => {
                self.verb == Verb::Write
            }
        };
        self.with_payload(if can_trust_tag {
            self.payload()
        } else if self.verb == Verb::Write && self.value != DROP {
            Payload::Encoded(self.value)
        } else {
            Payload::decode_untagged(self.verb, self.value, None)
        })
    }

    /// The id of the event that the request publishes or delivers; `EventId(0)` if there is none. The id's event number is 0 until a
    /// broker assigns one.
    pub fn event_id(&self) -> EventId {
        EventId(if self.tag.0 == Tag::Event { self.value } else { 0 })
    }

    /// The payload that stores this request's write in a cache.
    pub(crate) fn cache_write_payload(&self) -> Payload {
        match self.verb {
            Verb::Write => self.payload(),
            Verb::Read | Verb::CompareAndSet | Verb::Event => Payload::Value(self.written()),
        }
    }

    /// The operation and payload of the downstream calls made while handling this request. Calls made for an event are writes.
    #[inline]
    pub(crate) fn forwarded(&self) -> (Verb, Payload) {
        match self.verb {
            Verb::Read | Verb::Write | Verb::CompareAndSet => (self.verb, self.payload()),
            Verb::Event => (Verb::Write, Payload::Value(self.written())),
        }
    }
}

/// The command in the 2PC prepare message to a database: run this transaction, then hold its locks until the decision arrives.
///
/// All messages from a coordinator to a database have the type `two_phase::Order<PreparedTransaction>`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PreparedTransaction {
    /// Index of the transaction among those of the database.
    pub transaction: u32,
    /// The key of the client's request.
    pub key: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_payload_round_trips_through_a_packet() {
        let transaction_call = TransactionCall { transaction: 255, token: u32::MAX };
        for payload in [
            Payload::Value(u32::MAX),
            Payload::Loaded(u32::MAX),
            Payload::Invalidate,
            Payload::Session(SessionToken::Write(u32::MAX >> 1)),
            Payload::Session(SessionToken::Position(u32::MAX >> 1)),
            Payload::Event(EventId(u32::MAX)),
            Payload::Transaction(transaction_call),
            Payload::Unlock(u32::MAX),
            Payload::ReadOnly { transaction: 255, position: u32::MAX },
            Payload::Heartbeat(2),
            Payload::Encoded(u32::MAX),
        ] {
            let (tag, value) = payload.pack();
            assert_eq!(Payload::unpack(tag, value), payload);
        }
    }

    #[test]
    fn an_empty_session_token_encodes_as_an_empty_payload() {
        for token in [SessionToken::Nothing, SessionToken::Write(0), SessionToken::Position(0)] {
            assert_eq!(Payload::Session(token).pack(), Payload::NONE.pack());
        }
    }
}
