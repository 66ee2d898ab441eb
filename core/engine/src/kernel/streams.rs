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

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};

use super::network::{backoff_rto, transmission_offsets};

/// The base sequence number of new messages. Lower numbers are reserved for in-flight messages that are reinserted ahead of the backlog.
const FIRST_SEQUENCE: u64 = 1 << 63;

/// One direction of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) struct StreamId {
    /// The sending process.
    pub(crate) sender: u32,
    pub(crate) link: u32,
    /// The connection's id within its link; 0 if the link has a single connection.
    pub(crate) connection: u64,
}

/// A message in the backlog of a stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SegmentId {
    pub(crate) stream: StreamId,
    sequence: u64,
}

impl SegmentId {
    /// A placeholder id for messages sent to a host that is down. Such messages are in no backlog, and the connection closes when their timer expires.
    pub(crate) fn placeholder(stream: StreamId) -> Self {
        Self { stream, sequence: u64::MAX }
    }
}

/// The result of an expired retransmission timer.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Expiry<M> {
    /// The message must be retransmitted. The second field is the number of times it has been lost.
    Retransmit(M, u32),
    /// The message has reached the retransmission limit and is discarded.
    GiveUp,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SegmentStatus {
    /// The segment was lost, and will be retransmitted when its timer expires at this time.
    TimesOut(Instant),
    /// The segment was lost, and will be retransmitted at this time, when an acknowledgement reveals the gap.
    Detected(Instant),
    Arrives(Instant),
}

struct Segment<M> {
    message: M,
    status: SegmentStatus,
    losses: u32,
    timeouts: u32,
    /// True if the stream gives up at the next timeout.
    is_last_try: bool,
}

/// The undelivered messages of a stream: the oldest lost message and all messages behind it.
struct Backlog<M> {
    segments: SortedMap<u64, Segment<M>>,
    /// The sequence numbers of the segments lost since the last successful transmission.
    undetected_losses: Vec<u64>,
}

/// The state of every ordered stream. `M` is a message.
pub(crate) struct Streams<M> {
    /// The time of the latest delivery on each link that has only one connection.
    last_on_link: Vec<Instant>,
    /// The time of the latest delivery on each pooled connection.
    last_on_connection: SortedMap<StreamId, Instant>,
    backlogs: SortedMap<StreamId, Backlog<M>>,
    /// The number of segments ever created.
    segments_created: u64,
    /// The number of segments in all backlogs.
    len: usize,
}

impl<M: Copy> Streams<M> {
    pub(crate) fn new(links: usize) -> Self {
        Self {
            last_on_link: vec![Instant::ZERO; links],
            last_on_connection: SortedMap::new(),
            backlogs: SortedMap::new(),
            segments_created: 0,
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
    pub(crate) fn reserve_delivery_time(
        &mut self,
        stream: StreamId,
        arrival_time: Instant,
    ) -> Instant {
        let last_delivery = match stream.connection {
            0 => &mut self.last_on_link[stream.link as usize],
            _ => self.last_on_connection.entry(stream).or_default(),
        };
        *last_delivery = arrival_time.max(*last_delivery);
        *last_delivery
    }

    /// Appends a message to the backlog. [`Self::mark_lost`] or [`Self::record_arrival`] must follow.
    pub(crate) fn push(&mut self, stream: StreamId, message: M) -> SegmentId {
        self.insert(stream, FIRST_SEQUENCE, message)
    }

    /// As [`Self::push`], for a message that was already in flight and so precedes the backlog.
    pub(crate) fn reinsert(&mut self, stream: StreamId, message: M) -> SegmentId {
        self.insert(stream, 0, message)
    }

    fn insert(&mut self, stream: StreamId, base_sequence: u64, message: M) -> SegmentId {
        let backlog = self.backlogs.entry(stream).or_insert_with(|| Backlog {
            segments: SortedMap::new(),
            undetected_losses: Vec::new(),
        });
        let segment = Segment {
            message,
            status: SegmentStatus::TimesOut(Instant::NEVER),
            losses: 0,
            timeouts: 0,
            is_last_try: false,
        };
        let sequence = base_sequence + self.segments_created;
        backlog.segments.insert(sequence, segment);
        self.segments_created += 1;
        self.len += 1;
        SegmentId { stream, sequence }
    }

    /// Marks a transmission as lost. Returns the time at which its retransmission timer expires.
    pub(crate) fn mark_lost(
        &mut self,
        id: SegmentId,
        now: Instant,
        timeout: Span,
    ) -> Option<Instant> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.get_mut(&id.sequence)?;
        let expires_at = now + backoff_rto(timeout, segment.timeouts);
        segment.is_last_try =
            transmission_offsets(timeout).nth(segment.timeouts as usize + 1).is_none();
        segment.status = SegmentStatus::TimesOut(expires_at);
        segment.losses += 1;
        backlog.undetected_losses.push(id.sequence);
        Some(expires_at)
    }

    /// Records that a transmission arrives. Returns the lost segments that its acknowledgement reveals; their retransmission moves up to `acked_at`.
    pub(crate) fn record_arrival(
        &mut self,
        id: SegmentId,
        arrival_time: Instant,
        acked_at: Instant,
    ) -> Vec<SegmentId> {
        let Some(backlog) = self.backlogs.get_mut(&id.stream) else {
            return Vec::new();
        };
        if let Some(segment) = backlog.segments.get_mut(&id.sequence) {
            segment.status = SegmentStatus::Arrives(arrival_time);
        }
        let mut detected_losses = Vec::new();
        for sequence in backlog.undetected_losses.drain(..) {
            if let Some(lost_segment) = backlog.segments.get_mut(&sequence)
                && matches!(lost_segment.status, SegmentStatus::TimesOut(at) if acked_at < at)
            {
                lost_segment.status = SegmentStatus::Detected(acked_at);
                detected_losses.push(SegmentId { sequence, ..id });
            }
        }
        detected_losses
    }

    /// Handles an expired retransmission timer. Returns `None` if another timer has replaced it.
    pub(crate) fn expire_timer(&mut self, id: SegmentId, now: Instant) -> Option<Expiry<M>> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.get_mut(&id.sequence)?;
        if segment.status == SegmentStatus::TimesOut(now) {
            segment.timeouts += 1;
        } else if segment.status != SegmentStatus::Detected(now) {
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

    /// Removes and returns the first message of a backlog with its delivery time; `None` while that message awaits retransmission.
    pub(crate) fn pop_deliverable(
        &mut self,
        stream: StreamId,
        now: Instant,
    ) -> Option<(Instant, M)> {
        let (&sequence, head_segment) = self.backlogs.get(&stream)?.segments.first_key_value()?;
        let SegmentStatus::Arrives(at) = head_segment.status else {
            return None;
        };
        let message = self.remove(SegmentId { stream, sequence })?;
        Some((self.reserve_delivery_time(stream, at.max(now)), message))
    }

    /// Frees the state of a closed connection. Its backlog still drains.
    pub(crate) fn close(&mut self, stream: StreamId) {
        self.last_on_connection.remove(&stream);
    }

    /// Removes and returns all backlogged messages of a crashed process.
    pub(crate) fn drain_sender(&mut self, sender: u32) -> Vec<M> {
        let first_stream = |sender| StreamId { sender, ..StreamId::default() };
        let mut messages = Vec::new();
        while let Some((&stream, _)) =
            self.backlogs.range(first_stream(sender)..first_stream(sender + 1)).next()
            && let Some(backlog) = self.backlogs.remove(&stream)
        {
            messages.extend(backlog.segments.into_values().map(|segment| segment.message));
        }
        self.len -= messages.len();
        messages
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STREAM: StreamId = StreamId { sender: 3, link: 0, connection: 0 };
    const TIMEOUT: Span = Span(200);

    fn with_lost_message() -> (Streams<char>, SegmentId) {
        let mut streams = Streams::new(1);
        let lost_segment = streams.push(STREAM, 'a');
        assert_eq!(streams.mark_lost(lost_segment, Instant(0), TIMEOUT), Some(Instant(200)));
        (streams, lost_segment)
    }

    #[test]
    fn later_traffic_repairs_a_loss_and_waits_for_it() {
        let (mut streams, lost_segment) = with_lost_message();
        let later_segment = streams.push(STREAM, 'b');
        assert_eq!(streams.record_arrival(later_segment, Instant(11), Instant(21)), [lost_segment]);
        assert_eq!(streams.pop_deliverable(STREAM, Instant(1)), None);
        let now = Instant(21);
        assert_eq!(streams.expire_timer(lost_segment, now), Some(Expiry::Retransmit('a', 1)));
        assert_eq!(streams.record_arrival(lost_segment, Instant(31), Instant(41)), []);
        assert_eq!(streams.pop_deliverable(STREAM, now), Some((Instant(31), 'a')));
        assert_eq!(streams.pop_deliverable(STREAM, now), Some((Instant(31), 'b')));
        assert!(!streams.is_blocked(STREAM));
        assert_eq!(streams.expire_timer(lost_segment, Instant(200)), None);
    }

    #[test]
    fn without_traffic_the_timeout_doubles_until_the_stream_gives_up() {
        let mut streams = Streams::new(1);
        let timeout = Span::from_millis(200);
        let lost_segment = streams.push(STREAM, 'a');
        let mut now = streams.mark_lost(lost_segment, Instant::ZERO, timeout).unwrap();
        // As in Linux: 15 retransmissions, of which the last five are 120 s apart.
        for losses in 1..=15 {
            let expiry = streams.expire_timer(lost_segment, now);
            assert_eq!(expiry, Some(Expiry::Retransmit('a', losses)));
            let next_expiry = streams.mark_lost(lost_segment, now, timeout).unwrap();
            assert_eq!(next_expiry - now, Span::from_millis(120_000.min(200 << losses)));
            now = next_expiry;
        }
        assert_eq!(now, Instant::ZERO + Span::from_millis(924_600));
        assert_eq!(streams.expire_timer(lost_segment, now), Some(Expiry::GiveUp));
    }

    #[test]
    fn other_connections_of_the_link_are_independent() {
        let (mut streams, _) = with_lost_message();
        let other_stream = StreamId { connection: 1, ..STREAM };
        assert!(streams.is_blocked(STREAM) && !streams.is_blocked(other_stream));
        assert_eq!(streams.reserve_delivery_time(STREAM, Instant(50)), Instant(50));
        assert_eq!(streams.reserve_delivery_time(other_stream, Instant(20)), Instant(20));
        assert_eq!(streams.reserve_delivery_time(other_stream, Instant(10)), Instant(20));
    }

    #[test]
    fn a_crash_takes_the_backlog_of_its_process_in_order() {
        let (mut streams, _) = with_lost_message();
        streams.reinsert(STREAM, 'x');
        streams.reinsert(STREAM, 'y');
        assert_eq!(streams.drain_sender(2), []);
        assert_eq!(streams.drain_sender(3), ['x', 'y', 'a']);
        assert_eq!(streams.len(), 0);
    }
}
