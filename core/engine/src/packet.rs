//! Packets: everything that travels on a link, whatever it says.
//!
//! ```text
//! packet = header (link, luck, request, kind) + body
//! body   = request of a call | response to it | letter, which is kept apart because it is large
//! ```
//!
//! A packet is copied often, from queue to queue, so its body holds only what nearly every call needs. What a protocol says
//! beyond that (entries of a log, versions, tokens, topics) is a [letter](crate::letters), and the packet carries its number.

use netsplit_base::luck::Fortune;
use netsplit_base::time::Span;
use slotmap::new_key_type;

use crate::letters::Letter;
use crate::payload::{PayloadTag, SessionVersions};
use crate::vocabulary::{EventId, MessageKind, Outcome, Verb, written_by};

new_key_type! {
    /// A call that somebody waits for.
    pub struct CallId;
}

/// Link numbers from this one on name no link of the topology, but a probe on the process's own host.
pub(crate) const LOOPBACK: u32 = 1 << 31;

/// Something that travels between two processes. It carries all that its receiver needs: the sender may have given up.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    /// The luck of what it belongs to.
    pub fortune: Fortune,
    /// The link that it travels on.
    pub link: u32,
    /// The request of a client that it is about; `NO_REQUEST` if none.
    pub request: u32,
    /// Attempt of the call, from 1. Tells letters in flight on one link apart.
    pub attempt: u16,
    /// Kind of the message.
    pub kind: MessageKind,
    /// True if it is written to the trace.
    pub traced: bool,
    /// Its content.
    pub body: Body,
}

/// Content of a packet.
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// A request of a call.
    Request {
        /// The call, at the caller.
        call: CallId,
        /// The key.
        key: u32,
        /// See [`Request::value`].
        value: u32,
        /// See [`Request::tag`].
        tag: PayloadTag,
        /// See [`Request::endpoint`].
        endpoint: u16,
        /// Time that the caller will still wait.
        left: TimeLeft,
        /// The operation.
        verb: Verb,
        /// True if it is neither a retry nor caused by one.
        original: bool,
    },
    /// A response to a request.
    Response {
        /// The call, at the caller.
        call: CallId,
        /// The value that was read; 0 if none.
        value: u32,
        /// How the attempt ended.
        outcome: Outcome,
        /// The position in a log that later reads of the session must include; 0 if it does not matter.
        seen: Seen,
        /// See [`Request::versions`].
        versions: SessionVersions,
    },
    /// Nobody waits for an attempt any more.
    Cancel {
        /// The call, at the caller.
        call: CallId,
    },
    /// The callee has begun to work on an attempt.
    Begun {
        /// The call, at the caller.
        call: CallId,
    },
    /// A connection is closed, by either side.
    Close {
        /// The call that opened it, at the caller.
        call: CallId,
    },
    /// A message of a protocol.
    Letter(Letter),
}

/// A call of a named transaction of a database.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Order {
    /// Place of the transaction among those of the database.
    pub transaction: u32,
    /// Token of the lock that the caller has; 0 if none.
    pub token: u32,
}

impl Order {
    /// The order as [`Request::value`] holds it: the transaction in the low byte, below the low 24 bits of the token.
    pub fn value(self) -> u32 {
        self.token << 8 | self.transaction
    }

    /// The inverse of [`Self::value`].
    pub fn of(value: u32) -> Self {
        Self {
            transaction: value & 0xff,
            token: value >> 8,
        }
    }
}

/// Position in a log as a response carries it: in 24 bits, so that packets stay small. No run has room for as many writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Seen([u8; 3]);

impl Seen {
    /// The highest position that fits.
    const MOST: u32 = (1 << 24) - 1;

    /// That position.
    pub fn new(position: u32) -> Self {
        let [_, high, middle, low] = position.min(Self::MOST).to_be_bytes();
        Self([high, middle, low])
    }

    /// The position.
    pub fn position(self) -> u32 {
        let [high, middle, low] = self.0;
        u32::from_be_bytes([0, high, middle, low])
    }
}

/// Write or state that a read must include, as its session says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Token {
    /// The session does not say, or there is none.
    Nothing,
    /// The write of that value.
    Write(u32),
    /// All up to that position in the log of a store.
    Position(u32),
}

impl Token {
    /// The bit that tells a position from the value of a write.
    const POSITION: u32 = 1 << 31;

    /// The token as [`Request::value`] holds it. A position has 31 bits.
    #[inline]
    pub fn value(self) -> u32 {
        match self {
            Self::Nothing | Self::Position(0) => 0,
            Self::Write(value) => value,
            Self::Position(position) => Self::POSITION | position,
        }
    }

    /// The inverse of [`Self::value`].
    #[inline]
    pub fn of(value: u32) -> Self {
        match value {
            0 => Self::Nothing,
            Self::POSITION.. => Self::Position(value & !Self::POSITION),
            _ => Self::Write(value),
        }
    }

    /// The position in a log that a replica must have reached. Nobody there knows a write by its value: only the leader has all that there is.
    pub fn position(self) -> u64 {
        match self {
            Self::Nothing => 0,
            Self::Position(position) => u64::from(position),
            Self::Write(_) => u64::MAX,
        }
    }

    /// The token of a session that has seen a position since. One that names a write stays.
    #[must_use]
    pub fn after(self, seen: u32) -> Self {
        match self {
            Self::Nothing if seen > 0 => Self::Position(seen),
            Self::Position(position) => Self::Position(position.max(seen)),
            Self::Nothing | Self::Write(_) => self,
        }
    }
}

/// A request of a call, as its receiver keeps it.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// The luck of the call.
    pub fortune: Fortune,
    /// The call, at the caller.
    pub call: CallId,
    /// The link that it came on.
    pub link: u32,
    /// The request of a client that it is about.
    pub request: u32,
    /// The key.
    pub key: u32,
    /// The value that is written or that a compare-and-set expects; 0 if none. Other content is encoded, as by [`Token::value`]
    /// and [`Order::value`]; [`Self::payload`] decodes it.
    pub value: u32,
    /// What `value` holds.
    pub tag: PayloadTag,
    /// The versions of the key that the user's session has seen. The response returns them.
    pub versions: SessionVersions,
    /// The named endpoint of the callee, from 1; 0 if the request names none.
    pub endpoint: u16,
    /// Attempt of the call, from 1.
    pub attempt: u16,
    /// Time that the caller will still wait.
    pub left: TimeLeft,
    /// The operation.
    pub verb: Verb,
    /// True if it is neither a retry nor caused by one.
    pub original: bool,
    /// True if it is written to the trace.
    pub traced: bool,
}

impl Request {
    /// An untraced read that belongs to no call or client request: the base of probes, jobs and handshakes.
    #[doc(hidden)]
    pub fn internal(fortune: Fortune) -> Self {
        Self {
            fortune,
            call: CallId::default(),
            link: 0,
            request: crate::vocabulary::NO_REQUEST,
            key: 0,
            value: 0,
            tag: PayloadTag::VALUE,
            versions: SessionVersions::NONE,
            endpoint: 0,
            attempt: 1,
            left: TimeLeft::UNSAID,
            verb: Verb::Read,
            original: true,
            traced: false,
        }
    }

    /// True for the request of a readiness or liveness probe, which has no link and no route.
    #[inline]
    pub(crate) fn is_probe(&self) -> bool {
        self.link >= LOOPBACK
    }

    /// The packet that carries it. The simulation adds the session versions when it sends the packet.
    pub fn packet(&self) -> Packet {
        Packet {
            fortune: self.fortune,
            link: self.link,
            request: self.request,
            attempt: self.attempt,
            kind: if self.tag.invalidates() {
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

    /// The news that it is being worked on, on the link back.
    pub fn begun(&self) -> Packet {
        Packet {
            fortune: self.fortune,
            link: self.link ^ 1,
            request: self.request,
            attempt: self.attempt,
            kind: MessageKind::Begun,
            traced: self.traced,
            body: Body::Begun { call: self.call },
        }
    }

    /// The response to it, on the link back, that says nothing to its session.
    pub fn response(&self, outcome: Outcome, value: u32) -> Packet {
        self.answer(outcome, value, 0)
    }

    /// The response to it, and the position in a log that later reads of the session must include.
    pub fn answer(&self, outcome: Outcome, value: u32, seen: u32) -> Packet {
        let kind = if outcome.is_success() {
            MessageKind::Success
        } else {
            MessageKind::Failure
        };
        Packet {
            fortune: self.fortune,
            // The two directions between two processes are neighbours, see `RoutePlan::link`.
            link: self.link ^ 1,
            request: self.request,
            attempt: self.attempt,
            kind,
            traced: self.traced,
            body: Body::Response {
                call: self.call,
                value,
                outcome,
                seen: Seen::new(seen),
                versions: self.versions,
            },
        }
    }

    /// The value to be written.
    pub fn written(&self) -> u32 {
        match self.verb {
            Verb::Read | Verb::Write => self.value,
            Verb::CompareAndSet | Verb::Event => written_by(self.request),
        }
    }

    /// The event that it tells of, if a broker has numbered it.
    pub fn event(&self) -> Option<EventId> {
        (self.verb == Verb::Event)
            .then(|| self.event_id())
            .filter(|event| event.number() > 0)
    }

    /// The value that a compare-and-set expects; `None`: the key must have none.
    pub fn expected(&self) -> Option<u32> {
        (self.value != 0).then_some(self.value)
    }
}

/// Time that a caller will still wait, as a message carries it: in 16 bits, rounded down by less than a thousandth.
///
/// A floating number without a sign, `mantissa x 2^exponent` nanoseconds with 11 bits and 5: up to 73 minutes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimeLeft(u16);

impl TimeLeft {
    /// The caller does not say.
    pub const UNSAID: Self = Self(u16::MAX);

    /// Bits of the mantissa.
    const BITS: u32 = 11;

    /// So much time.
    pub fn new(left: Option<Span>) -> Self {
        let Some(Span(nanos)) = left else {
            return Self::UNSAID;
        };
        let exponent = (u64::BITS - nanos.leading_zeros()).saturating_sub(Self::BITS);
        // The longest that fits is longer than any deadline of a scenario.
        let most = u16::MAX - 1;
        if exponent > u32::from(most >> Self::BITS) {
            return Self(most);
        }
        Self(((exponent as u16) << Self::BITS | (nanos >> exponent) as u16).min(most))
    }

    /// The time, if the caller says.
    pub fn span(self) -> Option<Span> {
        let mantissa = u64::from(self.0) & ((1 << Self::BITS) - 1);
        (self != Self::UNSAID).then(|| Span(mantissa << (self.0 >> Self::BITS)))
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
    fn a_token_grows_with_what_is_seen() {
        let tokens = [Token::Nothing, Token::Position(7), Token::Write(7)];
        assert_eq!(tokens.map(Token::position), [0, 7, u64::MAX]);
        assert_eq!(Token::Nothing.after(0), Token::Nothing);
        assert_eq!(Token::Nothing.after(5), Token::Position(5));
        assert_eq!(Token::Position(7).after(5), Token::Position(7));
        assert_eq!(Token::Write(3).after(5), Token::Write(3));
    }

    #[test]
    fn a_response_carries_positions_of_three_bytes() {
        let carried = |position| Seen::new(position).position();
        assert_eq!(
            [0, 7, 70_000, 1 << 24].map(carried),
            [0, 7, 70_000, Seen::MOST]
        );
    }

    #[test]
    fn time_left_is_rounded_down_by_less_than_a_thousandth() {
        assert_eq!(TimeLeft::new(None).span(), None);
        for nanos in [
            0,
            1,
            999,
            2047,
            2048,
            123_456_789,
            5_000_000_000,
            3_600_000_000_000,
        ] {
            let told = TimeLeft::new(Some(Span(nanos)))
                .span()
                .expect("it is said")
                .0;
            assert!(
                told <= nanos && told >= nanos - nanos / 1000,
                "{nanos}: {told}"
            );
        }
    }

    #[test]
    fn more_than_fits_is_the_most_that_does() {
        let most = TimeLeft::new(Some(Span(u64::MAX)))
            .span()
            .expect("it is said");
        assert!(most > Span::from_secs(3600.0));
    }
}
