//! Transport for packets that share a connection. It schedules and records the deliveries and retransmissions that [`Streams`](crate::kernel::Streams)
//! computes.

use netsplit_base::random::Purpose;
use netsplit_base::time::Instant;
use slotmap::Key;

use super::{DeliverySink, LinkContext, Transport, message_size, profile_of};
use crate::kernel::{Expiry, SegmentId, StreamId};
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
        match self.transmit(&packet, 0, path, out.now) {
            Some(at) if !self.streams.is_blocked(stream) => {
                out.schedule_delivery(packet, self.streams.reserve_delivery_time(stream, at));
            }
            None if self.is_replication_partitioned(stream, path) => self.drop_packet(packet, out),
            arrives => {
                let id = self.streams.push(stream, packet);
                self.track_transmission(id, &packet, arrives, path, &mut out);
            }
        }
    }

    /// Handles an expired retransmission timer. Returns true if the stream abandons the message.
    pub(crate) fn retransmit(
        &mut self,
        id: SegmentId,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) -> bool {
        match self.streams.expire_timer(id, out.now) {
            None => {}
            Some(Expiry::Retransmit(packet, losses))
                if !self.is_replication_partitioned(id.stream, path) =>
            {
                let arrival_time = self.transmit(&packet, losses, path, out.now);
                self.track_transmission(id, &packet, arrival_time, path, &mut out);
            }
            Some(Expiry::Retransmit(..) | Expiry::GiveUp) => {
                if let Some(packet) = self.streams.remove(id) {
                    self.time_out_attempt(&packet, out.now, &mut out);
                    self.free_payload(&packet);
                }
                self.deliver_unblocked(id.stream, &mut out);
                return true;
            }
        }
        false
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
        self.start_timeout(id, &packet, settings, &mut out);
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

    /// Handles the arrival or loss of a transmission from the backlog.
    #[cold]
    fn track_transmission(
        &mut self,
        id: SegmentId,
        packet: &Packet,
        arrival: Option<Instant>,
        path: LinkContext<'_>,
        out: &mut DeliverySink<'_>,
    ) {
        let Some(arrival_time) = arrival else {
            return self.start_timeout(id, packet, path.settings, out);
        };
        out.record_sent(packet, arrival_time);
        let draw = path.rng_and_condition(packet, &self.shape).0.draw(Purpose::Latency, 1);
        let latency = &profile_of(&self.shape, path.settings, packet.link).latency;
        let acked_at = arrival_time + path.condition.extra + latency.sample(draw);
        for lost_segment in self.streams.record_arrival(id, arrival_time, acked_at) {
            out.schedule(acked_at, TimerOwner::Segment(lost_segment).into());
        }
        self.deliver_unblocked(id.stream, out);
    }

    fn start_timeout(
        &mut self,
        id: SegmentId,
        packet: &Packet,
        settings: &Settings,
        out: &mut DeliverySink<'_>,
    ) {
        out.record_lost(packet);
        let timeout = profile_of(&self.shape, settings, packet.link).retransmit;
        if let Some(expires_at) = self.streams.mark_lost(id, out.now, timeout) {
            out.schedule(expires_at, TimerOwner::Segment(id).into());
        }
    }

    fn deliver_unblocked(&mut self, stream: StreamId, out: &mut DeliverySink<'_>) {
        while let Some((at, packet)) = self.streams.pop_deliverable(stream, out.now) {
            out.schedule(at, Event::Deliver(packet));
        }
    }
}
