//! Ordered streams: TCP connections that carry several messages at once.
//!
//! ```text
//! sender     1 -x   2 --.        .--> 1 again --.        fast retransmit
//! receiver               `-> gap '               `-> delivers 1, then 2
//! ```
//!
//! A lost segment blocks the later ones of its stream (head-of-line blocking). The sender retransmits it as soon as a later
//! transmission is acknowledged, as RACK does (RFC 8985), or else after a timeout that doubles each time.
//!
//! From its first random loss, a stream has a [`CongestionWindow`]. Messages that wait for it are coalesced into segments of [`SEGMENT_BYTES`].
//! ACKs are neither lost nor delayed, because traffic in the other direction soon repeats them.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};

use super::congestion::CongestionWindow;
use super::network::{backoff_rto, transmission_offsets};

/// The base sequence number of new messages. Lower numbers are reserved for in-flight messages that are reinserted ahead of the backlog.
const FIRST_SEQUENCE: u64 = 1 << 63;

/// The payload of one TCP segment on Ethernet (the maximum segment size).
pub const SEGMENT_BYTES: u64 = 1460;

/// One direction of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) struct StreamId {
    /// The sending process.
    pub(crate) sender: u32,
    pub(crate) link: u32,
    /// The connection's id within its link; 0 if the link has a single connection.
    pub(crate) connection: u64,
}

/// A segment in the backlog of a stream.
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

    /// The id for the timers of a stream's congestion window, which belong to no segment.
    pub(crate) fn of_window(stream: StreamId) -> Self {
        Self { stream, sequence: u64::MAX - 1 }
    }
}

/// A segment that is due for transmission.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct Outgoing<M> {
    pub(crate) id: SegmentId,
    pub(crate) messages: Vec<M>,
    /// The number of times it has been lost.
    pub(crate) losses: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SegmentStatus {
    /// The segment is sent as soon as the congestion window has room.
    Ready,
    /// The segment was lost, and will be retransmitted when its timer expires at this time.
    TimesOut(Instant),
    /// The segment was lost, and will be retransmitted at this time, when an acknowledgement reveals the gap.
    Detected(Instant),
    Arrives(Instant),
}

#[derive(Clone)]
struct Segment<M> {
    messages: Vec<M>,
    status: SegmentStatus,
    losses: u32,
    timeouts: u32,
    /// True if the stream gives up at the next timeout.
    is_last_try: bool,
}

/// The undelivered messages of a stream: the oldest lost or unsent message and all messages behind it.
#[derive(Clone)]
struct Backlog<M> {
    segments: SortedMap<u64, Segment<M>>,
    /// The sequence numbers of the segments lost since the last successful transmission.
    undetected_losses: Vec<u64>,
    /// The sequence numbers of the segments that are [`SegmentStatus::Ready`].
    ready: SortedSet<u64>,
    /// The bytes that still fit in the unsent segments. A byte stream splits a message at the end of a segment, so they carry over.
    spare_bytes: u64,
}

impl<M> Backlog<M> {
    fn make_ready(&mut self, sequence: u64) {
        if let Some(segment) = self.segments.get_mut(&sequence) {
            segment.status = SegmentStatus::Ready;
            self.ready.insert(sequence);
        }
    }

    /// Retransmits a lost segment early, unless that is already arranged.
    fn preempt_timeout(&mut self, sequence: u64) {
        let segment = self.segments.get(&sequence);
        if segment.is_some_and(|segment| matches!(segment.status, SegmentStatus::TimesOut(_))) {
            self.make_ready(sequence);
        }
    }
}

/// The state of every ordered stream. `M` is a message.
#[derive(Clone)]
pub(crate) struct Streams<M> {
    /// The time of the latest delivery on each link that has only one connection.
    last_on_link: Vec<Instant>,
    /// The time of the latest delivery on each pooled connection.
    last_on_connection: SortedMap<StreamId, Instant>,
    backlogs: SortedMap<StreamId, Backlog<M>>,
    windows: SortedMap<StreamId, CongestionWindow>,
    /// The number of segments ever created.
    segments_created: u64,
    /// The number of messages in all backlogs.
    len: usize,
}

impl<M: Copy> Streams<M> {
    pub(crate) fn new(links: usize) -> Self {
        Self {
            last_on_link: vec![Instant::ZERO; links],
            last_on_connection: SortedMap::new(),
            backlogs: SortedMap::new(),
            windows: SortedMap::new(),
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

    /// True if a stream has a congestion window.
    #[inline]
    pub(crate) fn has_window(&self, stream: StreamId) -> bool {
        !self.windows.is_empty() && self.windows.contains_key(&stream)
    }

    /// Gives a stream a congestion window, unless it has one.
    pub(crate) fn start_window(&mut self, stream: StreamId, round_trip: Span) {
        self.windows.entry(stream).or_insert_with(|| CongestionWindow::new(round_trip));
    }

    /// Removes a stream's congestion window, unless its backlog still depends on it.
    pub(crate) fn end_window(&mut self, stream: StreamId) {
        if !self.is_blocked(stream) {
            self.windows.remove(&stream);
        }
    }

    /// True if a new message would have to wait for the congestion window.
    pub(crate) fn is_window_limited(&mut self, stream: StreamId, now: Instant) -> bool {
        self.windows.get_mut(&stream).is_some_and(|window| !window.has_room(now))
            || self.backlogs.get(&stream).is_some_and(|backlog| !backlog.ready.is_empty())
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

    /// Appends a message that waits for the congestion window. It joins the last segment if that has room, and has not been sent yet.
    pub(crate) fn enqueue(&mut self, stream: StreamId, message: M, bytes: u64) {
        let mut spare_bytes = 0;
        if let Some(backlog) = self.backlogs.get_mut(&stream)
            && let Some((_, last)) = backlog.segments.iter_mut().next_back()
            && last.status == SegmentStatus::Ready
            && last.losses == 0
        {
            spare_bytes = backlog.spare_bytes;
            if let Some(rest) = spare_bytes.checked_sub(bytes) {
                last.messages.push(message);
                backlog.spare_bytes = rest;
                self.len += 1;
                return;
            }
        }
        let id = self.push(stream, message);
        if let Some(backlog) = self.backlogs.get_mut(&stream) {
            backlog.make_ready(id.sequence);
            backlog.spare_bytes = (spare_bytes + SEGMENT_BYTES).saturating_sub(bytes);
        }
    }

    fn insert(&mut self, stream: StreamId, base_sequence: u64, message: M) -> SegmentId {
        let backlog = self.backlogs.entry(stream).or_insert_with(|| Backlog {
            segments: SortedMap::new(),
            undetected_losses: Vec::new(),
            ready: SortedSet::new(),
            spare_bytes: 0,
        });
        let segment = Segment {
            messages: vec![message],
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

    /// The oldest segment that may be sent now. [`Self::mark_lost`], [`Self::record_arrival`] or [`Self::remove`] must follow.
    pub(crate) fn pop_ready(&mut self, stream: StreamId, now: Instant) -> Option<Outgoing<M>> {
        let backlog = self.backlogs.get_mut(&stream)?;
        if self.windows.get_mut(&stream).is_some_and(|window| !window.has_room(now)) {
            return None;
        }
        let sequence = backlog.ready.pop_first()?;
        let segment = backlog.segments.get(&sequence)?;
        let id = SegmentId { stream, sequence };
        Some(Outgoing { id, messages: segment.messages.clone(), losses: segment.losses })
    }

    /// The time at which an ACK may make room for a waiting segment, unless a timer is already set for it.
    pub(crate) fn request_wakeup(&mut self, stream: StreamId) -> Option<Instant> {
        self.backlogs.get(&stream).filter(|backlog| !backlog.ready.is_empty())?;
        self.windows.get_mut(&stream)?.request_wakeup()
    }

    /// Counts a lost transmission against the congestion window. Returns the time of a tail loss probe, if one is due.
    pub(crate) fn count_lost(&mut self, stream: StreamId, now: Instant) -> Option<Instant> {
        self.windows.get_mut(&stream)?.send_lost(now)
    }

    /// Counts a transmission that will arrive against the congestion window. Returns the time at which the sender gets its ACK.
    pub(crate) fn count_delivered(
        &mut self,
        stream: StreamId,
        now: Instant,
        acked_at: Instant,
    ) -> Instant {
        let window = self.windows.get_mut(&stream);
        window.map_or(acked_at, |window| window.send_delivered(now, acked_at))
    }

    /// Marks a transmission as lost. Returns the time at which its retransmission timer expires.
    ///
    /// As in Linux, the timeout is `min_rto` plus the round-trip time, which only a stream with a congestion window measures.
    pub(crate) fn mark_lost(
        &mut self,
        id: SegmentId,
        now: Instant,
        min_rto: Span,
    ) -> Option<Instant> {
        let backlog = self.backlogs.get_mut(&id.stream)?;
        let segment = backlog.segments.get_mut(&id.sequence)?;
        let timeout =
            min_rto + self.windows.get(&id.stream).map_or(Span::ZERO, CongestionWindow::round_trip);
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

    /// Handles an expired timer, which may make segments ready. Returns true if the segment has reached the retransmission limit.
    pub(crate) fn expire_timer(&mut self, id: SegmentId, now: Instant) -> bool {
        let Some(backlog) = self.backlogs.get_mut(&id.stream) else {
            return false;
        };
        let mut window = self.windows.get_mut(&id.stream);
        if let Some(window) = &mut window {
            window.apply_acks(now);
            if window.start_probe(now)
                && let Some(last_lost) = backlog.undetected_losses.pop()
            {
                backlog.preempt_timeout(last_lost);
            }
        }
        let Some(segment) = backlog.segments.get_mut(&id.sequence) else {
            return false;
        };
        let is_last_try = segment.is_last_try;
        if segment.status == SegmentStatus::TimesOut(now) {
            segment.timeouts += 1;
            if let Some(window) = window {
                window.time_out();
                while let Some(sequence) = backlog.undetected_losses.pop() {
                    backlog.preempt_timeout(sequence);
                }
            }
        } else if segment.status != SegmentStatus::Detected(now) {
            return false;
        }
        backlog.make_ready(id.sequence);
        is_last_try
    }

    /// Removes and returns the messages of all ready segments, for a stream that gives up.
    pub(crate) fn drain_ready(&mut self, stream: StreamId) -> Vec<M> {
        let mut messages = Vec::new();
        while let Some(sequence) =
            self.backlogs.get_mut(&stream).and_then(|backlog| backlog.ready.pop_first())
        {
            messages.extend(self.remove(SegmentId { stream, sequence }));
        }
        messages
    }

    /// Takes a segment out of its backlog, and returns its messages.
    pub(crate) fn remove(&mut self, id: SegmentId) -> Vec<M> {
        let Some(backlog) = self.backlogs.get_mut(&id.stream) else {
            return Vec::new();
        };
        let segment = backlog.segments.remove(&id.sequence);
        if backlog.segments.is_empty() {
            self.backlogs.remove(&id.stream);
        }
        let messages = segment.map_or_else(Vec::new, |segment| segment.messages);
        self.len -= messages.len();
        messages
    }

    /// Removes the first segment of a backlog, and returns its delivery time and messages; `None` while that segment awaits transmission.
    pub(crate) fn pop_deliverable(
        &mut self,
        stream: StreamId,
        now: Instant,
    ) -> Option<(Instant, Vec<M>)> {
        let (&sequence, head_segment) = self.backlogs.get(&stream)?.segments.first_key_value()?;
        let SegmentStatus::Arrives(at) = head_segment.status else {
            return None;
        };
        let messages = self.remove(SegmentId { stream, sequence });
        Some((self.reserve_delivery_time(stream, at.max(now)), messages))
    }

    /// Frees the state of a closed connection. Its backlog still drains.
    pub(crate) fn close(&mut self, stream: StreamId) {
        self.last_on_connection.remove(&stream);
        self.end_window(stream);
    }

    /// Removes and returns all backlogged messages of a crashed process.
    pub(crate) fn drain_sender(&mut self, sender: u32) -> Vec<M> {
        let first_stream = |sender| StreamId { sender, ..StreamId::default() };
        let streams = first_stream(sender)..first_stream(sender + 1);
        while let Some((&stream, _)) = self.windows.range(streams.clone()).next() {
            self.windows.remove(&stream);
        }
        let mut messages = Vec::new();
        while let Some((&stream, _)) = self.backlogs.range(streams.clone()).next()
            && let Some(backlog) = self.backlogs.remove(&stream)
        {
            messages.extend(backlog.segments.into_values().flat_map(|segment| segment.messages));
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

    /// Expires a timer, and returns the messages and the loss count of the segment to send.
    fn resend(streams: &mut Streams<char>, id: SegmentId, now: Instant) -> Option<(String, u32)> {
        assert!(!streams.expire_timer(id, now));
        let segment = streams.pop_ready(STREAM, now)?;
        Some((segment.messages.iter().collect(), segment.losses))
    }

    /// A stream with a round trip of 10, whose only segment has been lost, has timed out, and has been lost again at time 210.
    fn stalled() -> (Streams<char>, SegmentId) {
        let mut streams = Streams::new(1);
        streams.start_window(STREAM, Span(10));
        let id = streams.push(STREAM, 'a');
        streams.count_lost(STREAM, Instant(0));
        assert_eq!(streams.mark_lost(id, Instant(0), TIMEOUT), Some(Instant(210)));
        assert_eq!(resend(&mut streams, id, Instant(210)), Some(("a".into(), 1)));
        streams.count_lost(STREAM, Instant(210));
        assert_eq!(streams.mark_lost(id, Instant(210), TIMEOUT), Some(Instant(630)));
        (streams, id)
    }

    #[test]
    fn later_traffic_repairs_a_loss_and_waits_for_it() {
        let (mut streams, lost_segment) = with_lost_message();
        let later_segment = streams.push(STREAM, 'b');
        assert_eq!(streams.record_arrival(later_segment, Instant(11), Instant(21)), [lost_segment]);
        assert_eq!(streams.pop_deliverable(STREAM, Instant(1)), None);
        let now = Instant(21);
        assert_eq!(resend(&mut streams, lost_segment, now), Some(("a".into(), 1)));
        assert_eq!(streams.record_arrival(lost_segment, Instant(31), Instant(41)), []);
        assert_eq!(streams.pop_deliverable(STREAM, now), Some((Instant(31), vec!['a'])));
        assert_eq!(streams.pop_deliverable(STREAM, now), Some((Instant(31), vec!['b'])));
        assert!(!streams.is_blocked(STREAM));
        assert_eq!(resend(&mut streams, lost_segment, Instant(200)), None);
    }

    #[test]
    fn without_traffic_the_timeout_doubles_until_the_stream_gives_up() {
        let mut streams = Streams::new(1);
        let timeout = Span::from_millis(200);
        let lost_segment = streams.push(STREAM, 'a');
        let mut now = streams.mark_lost(lost_segment, Instant::ZERO, timeout).unwrap();
        // As in Linux: 15 retransmissions, of which the last five are 120 s apart.
        for losses in 1..=15 {
            assert_eq!(resend(&mut streams, lost_segment, now), Some(("a".into(), losses)));
            let next_expiry = streams.mark_lost(lost_segment, now, timeout).unwrap();
            assert_eq!(next_expiry - now, Span::from_millis(120_000.min(200 << losses)));
            now = next_expiry;
        }
        assert_eq!(now, Instant::ZERO + Span::from_millis(924_600));
        assert!(streams.expire_timer(lost_segment, now));
        assert_eq!(streams.drain_ready(STREAM), ['a']);
    }

    #[test]
    fn messages_that_wait_for_the_window_share_a_segment() {
        let (mut streams, lost_segment) = stalled();
        assert!(streams.is_window_limited(STREAM, Instant(300)));
        streams.enqueue(STREAM, 'b', 100);
        streams.enqueue(STREAM, 'c', 100);
        assert_eq!((streams.len(), streams.request_wakeup(STREAM)), (3, None));
        let now = Instant(630);
        assert_eq!(resend(&mut streams, lost_segment, now), Some(("a".into(), 2)));
        let acked_at = streams.count_delivered(STREAM, now, Instant(640));
        streams.record_arrival(lost_segment, Instant(635), acked_at);
        assert_eq!(streams.pop_ready(STREAM, now), None);
        assert_eq!(streams.request_wakeup(STREAM), Some(acked_at));
        let wakeup = SegmentId::of_window(STREAM);
        assert_eq!(resend(&mut streams, wakeup, acked_at), Some(("bc".into(), 0)));
    }

    #[test]
    fn a_crash_takes_the_window_and_the_messages_that_wait_for_it() {
        let (mut streams, _) = stalled();
        streams.enqueue(STREAM, 'b', 100);
        streams.enqueue(STREAM, 'c', 100);
        assert_eq!(streams.drain_sender(3), ['a', 'b', 'c']);
        assert!(streams.len() == 0 && !streams.has_window(STREAM));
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
