//! Transport for packets that share a connection. It schedules and records the deliveries and retransmissions that [`Streams`](crate::kernel::Streams)
//! computes.

use netsplit_base::random::Purpose;
use netsplit_base::time::{Instant, Span};
use slotmap::Key;

use super::{DeliverySink, LinkContext, Transport, message_size, profile_of};
use crate::kernel::{Outgoing, SegmentId, StreamId, is_lossy};
use crate::packet::{CallId, Packet};
use crate::plan::{Plan, Settings};
use crate::simulation::event::{Event, TimerOwner};

/// How the messages of a link share connections.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ConnectionSharing {
    /// No sharing: the messages are datagrams, or each attempt has a dedicated connection.
    Exclusive,
    /// Each connection of the caller's pool carries several attempts.
    Multiplexed,
    /// One connection carries all messages between two replicas. A network partition breaks the connection, and the replication protocol must recover
    /// the lost messages.
    Replication,
}

impl ConnectionSharing {
    pub(super) fn of_links(plan: &Plan) -> Vec<Self> {
        let shape = &plan.shape;
        let sharing_of = |(profile, &(route, _)): (usize, &(u16, _))| {
            let routes = plan.settings.iter().map(|settings| &settings.routes[route as usize]);
            let mut gates = routes.flat_map(|route| route.gates.iter().flatten());
            if !plan.settings[0].profiles[profile].stream {
                Self::Exclusive
            } else if shape.is_between_peers(route) {
                Self::Replication
            } else if gates.any(|gate| gate.multiplexes()) {
                Self::Multiplexed
            } else {
                Self::Exclusive
            }
        };
        let by_profile: Vec<_> = shape.distances.iter().enumerate().map(sharing_of).collect();
        let links = shape.link_profiles.iter();
        links.map(|profile| by_profile[*profile as usize]).collect()
    }
}

impl Transport {
    #[inline]
    pub(crate) fn connection_sharing(&self, link: u32) -> ConnectionSharing {
        self.connection_sharing[link as usize]
    }

    /// The stream id of a pooled `connection` on a link, or of the link's only stream if `connection` is `None`.
    #[inline]
    pub(crate) fn stream_id(&self, link: u32, connection: Option<CallId>) -> StreamId {
        StreamId {
            sender: self.shape.topology.links[link as usize].from,
            link,
            connection: connection.map_or(0, |id| id.data().as_ffi()),
        }
    }

    /// Frees both streams of a pool's connection.
    pub(crate) fn close_streams(&mut self, link: u32, connection: CallId) {
        for link in [link, link ^ 1] {
            self.streams.close(self.stream_id(link, Some(connection)));
        }
    }

    /// Sends a packet on an ordered stream.
    #[inline]
    pub(crate) fn send_ordered(
        &mut self,
        stream: StreamId,
        packet: Packet,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) {
        let has_window = self.streams.has_window(stream);
        if has_window && self.streams.is_window_limited(stream, out.now) {
            return self.wait_for_window(stream, packet, path, out);
        }
        match self.transmit(&packet, 0, path, out.now) {
            Some(at) if !self.streams.is_blocked(stream) => {
                if has_window {
                    self.acknowledge(stream, &packet, at, path, out.now);
                }
                out.schedule_delivery(packet, self.streams.reserve_delivery_time(stream, at));
            }
            None if self.is_replication_partitioned(stream, path) => self.drop_packet(packet, out),
            arrives => {
                let id = self.streams.push(stream, packet);
                self.track_transmission(id, &[packet], arrives, path, &mut out);
            }
        }
    }

    #[cold]
    fn wait_for_window(
        &mut self,
        stream: StreamId,
        packet: Packet,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) {
        if self.is_replication_partitioned(stream, path) {
            return self.drop_packet(packet, out);
        }
        self.streams.enqueue(stream, packet, message_size(&self.shape, path.settings, packet.link));
        self.send_ready(stream, path, &mut out);
    }

    /// Handles an expired timer of a stream. Returns true if the stream has reached its retransmission limit.
    pub(crate) fn retransmit(
        &mut self,
        id: SegmentId,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) -> bool {
        let gives_up = self.streams.expire_timer(id, out.now);
        if gives_up {
            let packets = self.streams.drain_ready(id.stream);
            self.abandon(id.stream, &packets, &mut out);
        } else {
            self.send_ready(id.stream, path, &mut out);
        }
        gives_up
    }

    /// Sends the segments for which the congestion window has room, and sets a timer for the others.
    fn send_ready(&mut self, stream: StreamId, path: LinkContext<'_>, out: &mut DeliverySink<'_>) {
        while let Some(segment) = self.streams.pop_ready(stream, out.now) {
            if self.is_replication_partitioned(stream, path) {
                let packets = self.streams.remove(segment.id);
                if segment.losses == 0 {
                    for packet in &packets {
                        out.record_lost(packet);
                    }
                }
                self.abandon(stream, &packets, out);
            } else {
                let arrival = self.transmit_segment(&segment, path, out.now);
                self.track_transmission(segment.id, &segment.messages, arrival, path, out);
            }
        }
        if let Some(at) = self.streams.request_wakeup(stream) {
            out.schedule(at, TimerOwner::Segment(SegmentId::of_window(stream)).into());
        }
    }

    /// Discards packets that have left the backlog undelivered.
    fn abandon(&mut self, stream: StreamId, packets: &[Packet], out: &mut DeliverySink<'_>) {
        for packet in packets {
            self.time_out_attempt(packet, out.now, out);
            self.free_payload(packet);
        }
        self.deliver_unblocked(stream, out);
    }

    /// Handles a packet that a network partition has stopped in flight.
    pub(crate) fn block_ordered(
        &mut self,
        stream: StreamId,
        packet: Packet,
        settings: &Settings,
        mut out: DeliverySink<'_>,
    ) {
        if self.connection_sharing(stream.link) == ConnectionSharing::Replication {
            return self.drop_packet(packet, out);
        }
        let id = self.streams.reinsert(stream, packet);
        self.start_timeout(id, &[packet], settings, &mut out);
    }

    fn is_replication_partitioned(&self, stream: StreamId, path: LinkContext<'_>) -> bool {
        path.condition.cut && self.connection_sharing(stream.link) == ConnectionSharing::Replication
    }

    /// The arrival time of one transmission; `None` if it is lost.
    #[inline(always)]
    pub(super) fn transmit(
        &mut self,
        packet: &Packet,
        losses: u32,
        path: LinkContext<'_>,
        now: Instant,
    ) -> Option<Instant> {
        let shape = &self.shape;
        let link = packet.link;
        let (rng, condition) = path.rng_and_condition(packet, shape);
        let profile = profile_of(shape, path.settings, link);
        let size = || message_size(shape, path.settings, link);
        self.network.transmit(now, link, (profile, condition), size, (rng, losses))
    }

    /// The arrival time of a segment's last packet; `None` if the segment is lost, which its first packet decides.
    fn transmit_segment(
        &mut self,
        segment: &Outgoing<Packet>,
        path: LinkContext<'_>,
        now: Instant,
    ) -> Option<Instant> {
        let (first, coalesced) = segment.messages.split_first()?;
        let mut arrival_time = self.transmit(first, segment.losses, path, now)?;
        let profile = profile_of(&self.shape, path.settings, first.link);
        let size = message_size(&self.shape, path.settings, first.link);
        for packet in coalesced {
            let (rng, condition) = path.rng_and_condition(packet, &self.shape);
            let at =
                self.network.transmit_coalesced(now, first.link, (profile, condition), size, rng);
            arrival_time = arrival_time.max(at);
        }
        Some(arrival_time)
    }

    /// Handles the arrival or loss of a transmission from the backlog.
    #[cold]
    fn track_transmission(
        &mut self,
        id: SegmentId,
        packets: &[Packet],
        arrival: Option<Instant>,
        path: LinkContext<'_>,
        out: &mut DeliverySink<'_>,
    ) {
        let stream = id.stream;
        let Some(arrival_time) = arrival else {
            if !path.condition.cut {
                self.streams.start_window(stream, self.ack_latency(&packets[0], path) * 2);
            }
            if let Some(probe_at) = self.streams.count_lost(stream, out.now) {
                out.schedule(probe_at, TimerOwner::Segment(SegmentId::of_window(stream)).into());
            }
            return self.start_timeout(id, packets, path.settings, out);
        };
        for packet in packets {
            out.record_sent(packet, arrival_time);
        }
        let acked_at = self.acknowledge(stream, &packets[0], arrival_time, path, out.now);
        for lost_segment in self.streams.record_arrival(id, arrival_time, acked_at) {
            out.schedule(acked_at, TimerOwner::Segment(lost_segment).into());
        }
        self.deliver_unblocked(stream, out);
    }

    /// Returns the time at which the ACK of a transmission reaches its sender. The congestion window ends once the packet loss is over.
    #[inline(never)]
    fn acknowledge(
        &mut self,
        stream: StreamId,
        packet: &Packet,
        arrival_time: Instant,
        path: LinkContext<'_>,
        now: Instant,
    ) -> Instant {
        if !is_lossy(profile_of(&self.shape, path.settings, stream.link), path.condition) {
            self.streams.end_window(stream);
        }
        let acked_at = arrival_time + self.ack_latency(packet, path);
        self.streams.count_delivered(stream, now, acked_at)
    }

    fn ack_latency(&self, packet: &Packet, path: LinkContext<'_>) -> Span {
        let draw = path.rng_and_condition(packet, &self.shape).0.draw(Purpose::Latency, 1);
        let latency = &profile_of(&self.shape, path.settings, packet.link).latency;
        path.condition.extra + latency.sample(draw)
    }

    fn start_timeout(
        &mut self,
        id: SegmentId,
        packets: &[Packet],
        settings: &Settings,
        out: &mut DeliverySink<'_>,
    ) {
        for packet in packets {
            out.record_lost(packet);
        }
        let min_rto = profile_of(&self.shape, settings, id.stream.link).retransmit;
        if let Some(expires_at) = self.streams.mark_lost(id, out.now, min_rto) {
            out.schedule(expires_at, TimerOwner::Segment(id).into());
        }
    }

    fn deliver_unblocked(&mut self, stream: StreamId, out: &mut DeliverySink<'_>) {
        while let Some((at, packets)) = self.streams.pop_deliverable(stream, out.now) {
            for packet in packets {
                out.schedule(at, Event::Deliver(packet));
            }
        }
    }
}
