//! Packets: the messages that travel on links.
//!
//! ```text
//! packet = header (link, random key, request, kind) + body
//! body   = request | response | handle to a large protocol message
//! ```
//!
//! Packets are copied often, so the body holds only the fields that nearly every call needs. Larger content, such as log entries, is
//! [stored separately](crate::payload_store), and the packet carries a handle.

use netsplit_base::random::RandomKey;
use netsplit_base::time::Span;
use slotmap::new_key_type;

use crate::payload::{PayloadTag, SessionVersions};
use crate::payload_store::PayloadHandle;
use crate::vocabulary::{EventId, MessageKind, Outcome, Verb};
use crate::write_values::write_value;

new_key_type! {
    /// The id of a call in flight.
    pub struct CallId;
}

/// The value of a `Refused` response whose connection was reset after the request arrived. The request may have taken effect.
pub(crate) const CONNECTION_RESET: u32 = 1;

/// The first loopback link number. Numbers at or above it are not in the topology; they identify probes on a process's own host.
pub(crate) const FIRST_LOOPBACK_LINK: u32 = 1 << 31;

/// A message between two processes. It is self-contained, because the sender may have given up before it arrives.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    /// The key from which the packet's random numbers, such as its latency, derive. It comes from the packet's call or distributed transaction.
    pub random_key: RandomKey,
    /// Index of the network link that carries the packet.
    pub link: u32,
    /// The id of the client request that the packet belongs to; `NO_REQUEST` if none.
    pub request: u32,
    /// For a call, the attempt number, from 1. For a protocol message, a sequence number that distinguishes it from others in flight on the link.
    pub attempt: u16,
    /// Kind of the message.
    pub kind: MessageKind,
    /// True if the packet is traced.
    pub traced: bool,
    /// The request, response or protocol message that the packet carries.
    pub body: Body,
}

/// The body of a packet: a request, a response, a control message or a handle to a protocol message.
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// The request that one attempt of a call sends.
    Request {
        /// The caller's id for the call.
        call: CallId,
        /// The data key that is read or written.
        key: u32,
        /// The value to write, or another encoded payload; see [`Request::value`].
        value: u32,
        /// The type of payload that `value` encodes; see [`Request::tag`].
        tag: PayloadTag,
        /// The 1-based id of the callee's named API endpoint; 0 for none.
        endpoint: u16,
        /// The time left until the caller's deadline.
        left: RemainingDeadline,
        /// The kind of operation, such as a read or a write.
        verb: Verb,
        /// True if the request is neither a retry nor caused by one.
        original: bool,
    },
    /// A response to a request.
    Response {
        /// The caller's id for the call.
        call: CallId,
        /// The value that was read; 0 if none.
        value: u32,
        /// How the attempt ended.
        outcome: Outcome,
        /// The log position that the session's later reads must reflect; 0 for no requirement.
        seen: LogPosition,
        /// The versions of the key that the user's session has seen; see [`Request::versions`].
        versions: SessionVersions,
    },
    /// Cancels an attempt.
    Cancel {
        /// The caller's id for the call.
        call: CallId,
    },
    /// The callee has begun to work on an attempt.
    Begun {
        /// The caller's id for the call.
        call: CallId,
    },
    /// A connection is closed, by either side.
    Close {
        /// The caller's id for the call that opened the connection.
        call: CallId,
    },
    /// A handle to a protocol message.
    Letter(PayloadHandle),
}

/// A request to execute one of a database's predefined transactions, like a stored procedure call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TransactionCall {
    /// Index of the transaction in the database's list.
    pub transaction: u32,
    /// The fencing token of the caller's lock; 0 if none.
    pub token: u32,
}

impl TransactionCall {
    /// Encodes the call for [`Request::value`]: the transaction in the low byte, and the low 24 bits of the token above it.
    pub fn value(self) -> u32 {
        self.token << 8 | self.transaction
    }

    /// The inverse of [`Self::value`].
    pub fn of(value: u32) -> Self {
        Self { transaction: value & 0xff, token: value >> 8 }
    }
}

/// A log position in a response, packed into 24 bits to keep packets small. No run has enough writes to exceed that.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LogPosition([u8; 3]);

impl LogPosition {
    /// The highest log position that fits in 24 bits.
    const MAX_POSITION: u32 = (1 << 24) - 1;

    /// Packs a position, saturating at the 24-bit maximum.
    pub fn new(position: u32) -> Self {
        let [_, high, middle, low] = position.min(Self::MAX_POSITION).to_be_bytes();
        Self([high, middle, low])
    }

    /// The unpacked log position.
    pub fn position(self) -> u32 {
        let [high, middle, low] = self.0;
        u32::from_be_bytes([0, high, middle, low])
    }
}

/// A session token: the write or log position that a read must reflect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SessionToken {
    /// No requirement, or no session.
    Nothing,
    /// The read must reflect a specific earlier write, identified by the unique value that it wrote.
    Write(u32),
    /// The read must reflect the store's log up to this position.
    Position(u32),
}

impl SessionToken {
    /// The flag that distinguishes a log position from a written value.
    const POSITION_FLAG: u32 = 1 << 31;

    /// Encodes the token for [`Request::value`]. A log position is limited to 31 bits.
    #[inline]
    pub fn value(self) -> u32 {
        match self {
            Self::Nothing | Self::Position(0) => 0,
            Self::Write(value) => value,
            Self::Position(position) => Self::POSITION_FLAG | position,
        }
    }

    /// The inverse of [`Self::value`].
    #[inline]
    pub fn of(value: u32) -> Self {
        match value {
            0 => Self::Nothing,
            Self::POSITION_FLAG.. => Self::Position(value & !Self::POSITION_FLAG),
            _ => Self::Write(value),
        }
    }

    /// The log position that a replica must have reached to serve the read; 0 for no requirement. A [`Self::Write`] token gives
    /// `u64::MAX`, so only the leader qualifies.
    pub fn position(self) -> u64 {
        match self {
            Self::Nothing => 0,
            Self::Position(position) => u64::from(position),
            Self::Write(_) => u64::MAX,
        }
    }

    /// Returns a token that requires at least the log position `seen`. A [`Self::Write`] token is returned unchanged.
    #[must_use]
    pub fn after(self, seen: u32) -> Self {
        match self {
            Self::Nothing if seen > 0 => Self::Position(seen),
            Self::Position(position) => Self::Position(position.max(seen)),
            Self::Nothing | Self::Write(_) => self,
        }
    }
}

/// A request, as the callee receives it.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// The key from which the call's random numbers derive.
    pub random_key: RandomKey,
    /// The caller's id for the call.
    pub call: CallId,
    /// Index of the network link on which the request arrived.
    pub link: u32,
    /// The id of the client request that caused this request.
    pub request: u32,
    /// The data key that is read or written.
    pub key: u32,
    /// The value that is written or that a compare-and-set expects; 0 if none. Other content is encoded, as by [`SessionToken::value`]
    /// and [`TransactionCall::value`]; [`Self::payload`] decodes it.
    pub value: u32,
    /// The type of payload that `value` encodes.
    pub tag: PayloadTag,
    /// A handle to the newest version of the key that the user's session has seen at each store. The response carries this state back to the caller.
    pub versions: SessionVersions,
    /// The 1-based id of the callee's named API endpoint; 0 for none.
    pub endpoint: u16,
    /// The attempt number within the call, from 1.
    pub attempt: u16,
    /// The time left until the caller's deadline.
    pub left: RemainingDeadline,
    /// The kind of operation, such as a read or a write.
    pub verb: Verb,
    /// True if the request is neither a retry nor caused by one.
    pub original: bool,
    /// True if the request is traced.
    pub traced: bool,
}

impl Request {
    /// Creates an untraced read that belongs to no call or client request, as a template for probes, replica jobs and handshakes.
    pub fn synthetic(random_key: RandomKey) -> Self {
        Self {
            random_key,
            call: CallId::default(),
            link: 0,
            request: crate::vocabulary::NO_REQUEST,
            key: 0,
            value: 0,
            tag: PayloadTag::VALUE,
            versions: SessionVersions::NONE,
            endpoint: 0,
            attempt: 1,
            left: RemainingDeadline::UNSAID,
            verb: Verb::Read,
            original: true,
            traced: false,
        }
    }

    /// True for the request of a readiness or liveness probe, which has no link and no route.
    #[inline]
    pub(crate) fn is_probe(&self) -> bool {
        self.link >= FIRST_LOOPBACK_LINK
    }

    /// Wraps the request in a packet. The simulation adds the session versions when it sends the packet.
    pub fn packet(&self) -> Packet {
        Packet {
            random_key: self.random_key,
            link: self.link,
            request: self.request,
            attempt: self.attempt,
            kind: if self.tag.is_invalidation() {
                MessageKind::Drop
            } else {
                self.verb.traits().message
            },
            traced: self.traced,
            body: Body::Request {
                call: self.call,
                key: self.key,
                value: self.value,
                tag: self.tag,
                endpoint: self.endpoint,
                left: self.left,
                verb: self.verb,
                original: self.original,
            },
        }
    }

    /// The packet that tells the caller that work on this request has started.
    pub fn begun(&self) -> Packet {
        Packet {
            random_key: self.random_key,
            link: self.link ^ 1,
            request: self.request,
            attempt: self.attempt,
            kind: MessageKind::Begun,
            traced: self.traced,
            body: Body::Begun { call: self.call },
        }
    }

    /// Creates the response packet for this request. Unlike [`Self::answer`], it sets no minimum log position for the session's later reads.
    pub fn response(&self, outcome: Outcome, value: u32) -> Packet {
        self.answer(outcome, value, 0)
    }

    /// The response packet for this request. `seen` is the log position that later reads of the session must include.
    pub fn answer(&self, outcome: Outcome, value: u32, seen: u32) -> Packet {
        let kind = if outcome.is_success() { MessageKind::Success } else { MessageKind::Failure };
        Packet {
            random_key: self.random_key,
            // The two directions of a link have adjacent numbers, see `RoutePlan::link`.
            link: self.link ^ 1,
            request: self.request,
            attempt: self.attempt,
            kind,
            traced: self.traced,
            body: Body::Response {
                call: self.call,
                value,
                outcome,
                seen: LogPosition::new(seen),
                versions: self.versions,
            },
        }
    }

    /// The value that this request writes: `value` for a plain write, or the client request's unique value for a compare-and-set or an event.
    pub fn written(&self) -> u32 {
        match self.verb {
            Verb::Read | Verb::Write => self.value,
            Verb::CompareAndSet | Verb::Event => write_value(self.request, self.tag.cas_ordinal()),
        }
    }

    /// The id of the event that this request carries; `None` if it carries no event, or no broker has assigned an event number yet.
    pub fn event(&self) -> Option<EventId> {
        (self.verb == Verb::Event).then(|| self.event_id()).filter(|event| event.number() > 0)
    }

    /// The value that a compare-and-set expects; `None` if it expects the key to be absent.
    pub fn expected(&self) -> Option<u32> {
        (self.value != 0).then_some(self.value)
    }
}

/// A propagated deadline: the time that the caller will still wait, rounded down by less than 0.1 %.
///
/// It is stored as `mantissa x 2^exponent` nanoseconds, with an 11-bit mantissa and a 5-bit exponent: up to 73 minutes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RemainingDeadline(u16);

impl RemainingDeadline {
    /// No deadline is propagated.
    pub(crate) const UNSAID: Self = Self(u16::MAX);

    /// Bits of the mantissa.
    const MANTISSA_BITS: u32 = 11;

    /// Encodes the remaining time; `None` gives `UNSAID`.
    pub fn new(remaining: Option<Span>) -> Self {
        let Some(Span(nanos)) = remaining else {
            return Self::UNSAID;
        };
        let exponent = nanos.bit_width().saturating_sub(Self::MANTISSA_BITS);
        // The largest encodable duration exceeds any deadline that a scenario can set.
        let max_encoded = u16::MAX - 1;
        if exponent > u32::from(max_encoded >> Self::MANTISSA_BITS) {
            return Self(max_encoded);
        }
        Self(
            ((exponent as u16) << Self::MANTISSA_BITS | (nanos >> exponent) as u16)
                .min(max_encoded),
        )
    }

    /// The remaining time, if the caller propagates its deadline.
    pub fn span(self) -> Option<Span> {
        let mantissa = u64::from(self.0) & ((1 << Self::MANTISSA_BITS) - 1);
        (self != Self::UNSAID).then(|| Span(mantissa << (self.0 >> Self::MANTISSA_BITS)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packet_is_small() {
        assert!(size_of::<Packet>() <= 44, "{}", size_of::<Packet>());
    }

    #[test]
    fn a_session_token_grows_with_the_position_seen() {
        let tokens = [SessionToken::Nothing, SessionToken::Position(7), SessionToken::Write(7)];
        assert_eq!(tokens.map(SessionToken::position), [0, 7, u64::MAX]);
        assert_eq!(SessionToken::Nothing.after(0), SessionToken::Nothing);
        assert_eq!(SessionToken::Nothing.after(5), SessionToken::Position(5));
        assert_eq!(SessionToken::Position(7).after(5), SessionToken::Position(7));
        assert_eq!(SessionToken::Write(3).after(5), SessionToken::Write(3));
    }

    #[test]
    fn a_response_carries_positions_of_three_bytes() {
        let round_trip = |position| LogPosition::new(position).position();
        assert_eq!(
            [0, 7, 70_000, 1 << 24].map(round_trip),
            [0, 7, 70_000, LogPosition::MAX_POSITION]
        );
    }

    #[test]
    fn time_left_is_rounded_down_by_less_than_a_thousandth() {
        assert_eq!(RemainingDeadline::new(None).span(), None);
        for nanos in [0, 1, 999, 2047, 2048, 123_456_789, 5_000_000_000, 3_600_000_000_000] {
            let decoded_nanos =
                RemainingDeadline::new(Some(Span(nanos))).span().expect("it is said").0;
            assert!(
                decoded_nanos <= nanos && decoded_nanos >= nanos - nanos / 1000,
                "{nanos}: {decoded_nanos}"
            );
        }
    }

    #[test]
    fn an_oversized_duration_saturates() {
        let max_encoded = RemainingDeadline::new(Some(Span(u64::MAX))).span().expect("it is said");
        assert!(max_encoded > Span::from_secs(3600.0));
    }
}
