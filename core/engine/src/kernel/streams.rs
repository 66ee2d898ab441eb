//! Ordered streams: TCP connections that carry several messages at once.
//!
//! ```text
//! sender     1 -x   2 --.        .--> 1 again --.        fast retransmit
//! receiver               `-> gap '               `-> delivers 1, then 2
//! ```
//!
//! A lost message blocks the later ones of its stream (head-of-line blocking). The sender retransmits it as soon as a later
//! transmission is acknowledged, as RACK does (RFC 8985), or else after a timeout that doubles each time. Acknowledgements are
//! never lost, and there is no congestion control.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::{Instant, Span};

use super::network::{backed_off, transmissions};

/// Sequence numbers below this one are for messages that rejoin their stream ahead of its backlog.
const FIRST_SEQUENCE: u64 = 1 << 63;

/// One direction of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) struct StreamId {
    /// The sending process.
    pub(crate) sender: u32,
    pub(crate) link: u32,
    /// Tells the connections of a link apart; 0 on a link that has only one.
    pub(crate) connection: u64,
}

/// A message in the backlog of a stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SegmentId {
    pub(crate) stream: StreamId,
    sequence: u64,
}

impl SegmentId {
    /// A placeholder id for the messages of a stream whose receiver's host is down. They are in no backlog, and their timer ends the connection.
    pub(crate) fn none(stream: StreamId) -> Self {
        Self {
            stream,
            sequence: u64::MAX,
        }
    }
}

/// The result of an expired retransmission timer.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Expiry<M> {
    /// Transmit the message again. It has been lost this many times.
    Retransmit(M, u32),
    /// The message has reached the retransmission limit and is discarded.
    GiveUp,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    /// Lost, and retransmitted after its timeout.
    TimesOut(Instant),
    /// Lost, and retransmitted when an acknowledgement reveals the gap.
    Detected(Instant),
    Arrives(Instant),
}

struct Segment<M> {
    message: M,
    status: Status,
    losses: u32,
    timeouts: u32,
    /// True if the stream gives up at the next timeout.
    is_last_try: bool,
}

/// The messages of a stream from its first lost one on.
struct Backlog<M> {
    segments: SortedMap<u64, Segment<M>>,
    /// The segments lost since the last transmission that arrives.
    undetected: Vec<u64>,
}

/// The state of every ordered stream. `M` is a message.
pub(crate) struct Streams<M> {
    /// The time of the latest delivery on each link that has only one connection.
    last_on_link: Vec<Instant>,
    /// The time of the latest delivery on each pooled connection.
    last_on_connection: SortedMap<StreamId, Instant>,
    backlogs: SortedMap<StreamId, Backlog<M>>,
    /// The number of segments ever created.
    created: u64,
    /// The number of segments in all backlogs.
    len: usize,
}

impl<M: Copy> Streams<M> {
    pub(crate) fn new(links: usize) -> Self {
        Self {
            last_on_link: vec![Instant::ZERO; links],
            last_on_connection: SortedMap::new(),
            backlogs: SortedMap::new(),
            created: 0,
            len: 0,
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// True if a new message would have to wait for a retransmission.
    #[inline]
    pub(crate) fn is_blocked(&self, stream: StreamId) -> bool {
        self.len > 0 && self.backlogs.contains_key(&stream)
    }

    /// The delivery time of a stream's next message, which cannot overtake the previous one.
    #[inline]
    pub(crate) fn in_order(&mut self, stream: StreamId, arrives: Instant) -> Instant {
        let last = match stream.connection {
            0 => &mut self.last_on_link[stream.link as usize],
            _ => self.last_on_connection.entry(stream).or_default(),
        };
        *last = arrives.max(*last);
        *last
    }

    /// Appends a message to the backlog. [`Self::lose`] or [`Self::arrive`] must follow.
    pub(crate) fn push(&mut self, stream: StreamId, message: M) -> SegmentId {
        self.insert(stream, FIRST_SEQUENCE, message)
    }

    /// As [`Self::push`], for a message that was already in flight and so precedes the backlog.
    pub(crate) fn reinsert(&mut self, stream: StreamId, message: M) -> SegmentId {
        self.insert(stream, 0, message)
    }

    fn insert(&mut self, stream: StreamId, base: u64, message: M) -> SegmentId {
        let backlog = self.backlogs.entry(stream).or_insert_with(|| Backlog {
            segments: SortedMap::new(),
            undetected: Vec::new(),
        });
        let segment = Segment {
            message,
            status: Status::TimesOut(Instant::NEVER),
            losses: 0,
            timeouts: 0,
            is_last_try: false,
        };
        let sequence = base + self.created;
        backlog.segments.insert(sequence, segment);
        self.created += 1;
        self.len += 1;
        SegmentId { stream, sequence }
    }

    /// Marks a transmission as lost. Returns the time at which its retransmission timer expires.
    pub(crate) fn lose(&mut self, id: SegmentId, now: Instant, timeout: Span) -> Option<Instant> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.get_mut(&id.sequence)?;
        let expires = now + backed_off(timeout, segment.timeouts);
        segment.is_last_try = transmissions(timeout)
            .nth(segment.timeouts as usize + 1)
            .is_none();
        segment.status = Status::TimesOut(expires);
        segment.losses += 1;
        backlog.undetected.push(id.sequence);
        Some(expires)
    }

    /// Sets a transmission's arrival time. Returns the lost segments whose timers now expire when it is acknowledged.
    pub(crate) fn arrive(
        &mut self,
        id: SegmentId,
        arrives: Instant,
        acknowledged: Instant,
    ) -> Vec<SegmentId> {
        let Some(backlog) = self.backlogs.get_mut(&id.stream) else {
            return Vec::new();
        };
        if let Some(segment) = backlog.segments.get_mut(&id.sequence) {
            segment.status = Status::Arrives(arrives);
        }
        let mut detected = Vec::new();
        for sequence in backlog.undetected.drain(..) {
            if let Some(lost) = backlog.segments.get_mut(&sequence)
                && matches!(lost.status, Status::TimesOut(at) if acknowledged < at)
            {
                lost.status = Status::Detected(acknowledged);
                detected.push(SegmentId { sequence, ..id });
            }
        }
        detected
    }

    /// Handles an expired retransmission timer. Returns `None` if another timer has replaced it.
    pub(crate) fn expire(&mut self, id: SegmentId, now: Instant) -> Option<Expiry<M>> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.get_mut(&id.sequence)?;
        if segment.status == Status::TimesOut(now) {
            segment.timeouts += 1;
        } else if segment.status != Status::Detected(now) {
            return None;
        }
        Some(if segment.is_last_try {
            Expiry::GiveUp
        } else {
            Expiry::Retransmit(segment.message, segment.losses)
        })
    }

    /// Takes a message out of its backlog.
    pub(crate) fn remove(&mut self, id: SegmentId) -> Option<M> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.remove(&id.sequence)?;
        if backlog.segments.is_empty() {
            self.backlogs.remove(&id.stream);
        }
        self.len -= 1;
        Some(segment.message)
    }

    /// Takes the first message of a backlog, with its delivery time, unless it is still lost.
    pub(crate) fn pop(&mut self, stream: StreamId, now: Instant) -> Option<(Instant, M)> {
        let (&sequence, first) = self.backlogs.get(&stream)?.segments.first_key_value()?;
        let Status::Arrives(at) = first.status else {
            return None;
        };
        let message = self.remove(SegmentId { stream, sequence })?;
        Some((self.in_order(stream, at.max(now)), message))
    }

    /// Frees the state of a closed connection. Its backlog still drains.
    pub(crate) fn close(&mut self, stream: StreamId) {
        self.last_on_connection.remove(&stream);
    }

    /// Takes all backlogs of a process that has crashed.
    pub(crate) fn forget(&mut self, sender: u32) -> Vec<M> {
        let first = |sender| StreamId {
            sender,
            ..StreamId::default()
        };
        let mut messages = Vec::new();
        while let Some((&stream, _)) = self.backlogs.range(first(sender)..first(sender + 1)).next()
            && let Some(backlog) = self.backlogs.remove(&stream)
        {
            messages.extend(
                backlog
                    .segments
                    .into_values()
                    .map(|segment| segment.message),
            );
        }
        self.len -= messages.len();
        messages
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STREAM: StreamId = StreamId {
        sender: 3,
        link: 0,
        connection: 0,
    };
    const TIMEOUT: Span = Span(200);

    fn with_lost_message() -> (Streams<char>, SegmentId) {
        let mut streams = Streams::new(1);
        let lost = streams.push(STREAM, 'a');
        assert_eq!(streams.lose(lost, Instant(0), TIMEOUT), Some(Instant(200)));
        (streams, lost)
    }

    #[test]
    fn later_traffic_repairs_a_loss_and_waits_for_it() {
        let (mut streams, lost) = with_lost_message();
        let later = streams.push(STREAM, 'b');
        assert_eq!(streams.arrive(later, Instant(11), Instant(21)), [lost]);
        assert_eq!(streams.pop(STREAM, Instant(1)), None);
        let now = Instant(21);
        assert_eq!(streams.expire(lost, now), Some(Expiry::Retransmit('a', 1)));
        assert_eq!(streams.arrive(lost, Instant(31), Instant(41)), []);
        assert_eq!(streams.pop(STREAM, now), Some((Instant(31), 'a')));
        assert_eq!(streams.pop(STREAM, now), Some((Instant(31), 'b')));
        assert!(!streams.is_blocked(STREAM));
        assert_eq!(streams.expire(lost, Instant(200)), None);
    }

    #[test]
    fn without_traffic_the_timeout_doubles_until_the_stream_gives_up() {
        let (mut streams, timeout) = (Streams::new(1), Span::from_millis(200));
        let lost = streams.push(STREAM, 'a');
        let mut now = streams.lose(lost, Instant::ZERO, timeout).unwrap();
        // As in Linux: 15 retransmissions, of which the last five are 120 s apart.
        for losses in 1..=15 {
            let expiry = streams.expire(lost, now);
            assert_eq!(expiry, Some(Expiry::Retransmit('a', losses)));
            let next = streams.lose(lost, now, timeout).unwrap();
            assert_eq!(next - now, Span::from_millis(120_000.min(200 << losses)));
            now = next;
        }
        assert_eq!(now, Instant::ZERO + Span::from_millis(924_600));
        assert_eq!(streams.expire(lost, now), Some(Expiry::GiveUp));
    }

    #[test]
    fn other_connections_of_the_link_are_independent() {
        let (mut streams, _) = with_lost_message();
        let other = StreamId {
            connection: 1,
            ..STREAM
        };
        assert!(streams.is_blocked(STREAM) && !streams.is_blocked(other));
        assert_eq!(streams.in_order(STREAM, Instant(50)), Instant(50));
        assert_eq!(streams.in_order(other, Instant(20)), Instant(20));
        assert_eq!(streams.in_order(other, Instant(10)), Instant(20));
    }

    #[test]
    fn a_crash_takes_the_backlog_of_its_process_in_order() {
        let (mut streams, _) = with_lost_message();
        streams.reinsert(STREAM, 'x');
        streams.reinsert(STREAM, 'y');
        assert_eq!(streams.forget(2), []);
        assert_eq!(streams.forget(3), ['x', 'y', 'a']);
        assert_eq!(streams.len(), 0);
    }
}
