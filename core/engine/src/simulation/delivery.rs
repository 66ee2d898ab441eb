//! Sends packets, and delivers them according to the state of the network and the receiver.

use netsplit_base::random::{DrawKey, Entity, Purpose};
use netsplit_base::time::Instant;
use slotmap::KeyData;

use super::event::{LostPacketId, TimerOwner};
use super::run::Simulation;
use super::state::call::{Attempt, Call};
use super::state::transport::{ConnectionSharing, DeliverySink, LinkContext};
use crate::kernel::{RETRANSMISSION_LIMIT, SegmentId, StreamId};
use crate::packet::{Body, Packet, Request};
use crate::payload_store::PayloadHandle;
use crate::vocabulary::{MessageKind, Outcome, Verb};

impl Simulation {
    /// The process at the end of a link.
    #[inline]
    pub(super) fn receiver(&self, link: u32) -> u32 {
        self.shape.topology.links[link as usize].to
    }

    /// The route of a link.
    pub(super) fn route_of(&self, link: u32) -> u16 {
        self.shape.topology.links[link as usize].route as u16
    }

    /// Decides whether trace sampling selects the request or message with this random key.
    pub(super) fn is_traced(&self, entity: Entity, key: DrawKey) -> bool {
        let sample_rate = self.plan.tracing.share;
        sample_rate >= 1.0 || self.rng.draw(entity, Purpose::Sample, key).chance(sample_rate)
    }

    /// Sends or retransmits a packet.
    pub(super) fn send(&mut self, packet: Packet) {
        if self.faults.find_link_condition(packet.link).is_none() {
            return self.receive_probe_response(packet);
        }
        if !self.shape.topics.is_empty() && self.is_inside_batch(&packet) {
            let path =
                LinkContext::new(self.rng, &self.settings, self.faults.link_condition(packet.link));
            let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
            return self.transport.send_batched(packet, path, out);
        }
        self.send_on_stream(self.stream_of(&packet), packet);
    }

    /// True if the packet is part of an event batch, but is neither its first request nor its last response. Only those two messages pay for the
    /// batch's single round trip.
    #[inline(never)]
    fn is_inside_batch(&self, packet: &Packet) -> bool {
        let (Body::Request { call, .. } | Body::Response { call, .. }) = packet.body else {
            return false;
        };
        let call = self
            .calls
            .get(call)
            .filter(|call| call.context.verb == Verb::Event && packet.attempt == 1);
        let neighbours = call.and_then(|call| {
            let driver = self.processes.driver(call.process)?;
            let task = call.caller.task().and_then(|task| self.tasks.get(task));
            task.and_then(|task| driver.publish_neighbours(&task.request)).or_else(|| {
                Some(driver.batch_neighbours(call.route, call.context.key, call.context.value))
            })
        });
        let is_request = matches!(packet.body, Body::Request { .. });
        neighbours.is_some_and(
            |(has_previous, has_next)| if is_request { has_previous } else { has_next },
        )
    }

    /// Sends a packet on an ordered stream, or else on a connection of its own.
    #[inline(always)]
    pub(super) fn send_on_stream(&mut self, stream: Option<StreamId>, packet: Packet) {
        let path =
            LinkContext::new(self.rng, &self.settings, self.faults.link_condition(packet.link));
        let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        match stream {
            None => self.transport.send(packet, path, out),
            Some(stream) => self.transport.send_ordered(stream, packet, path, out),
        }
    }

    /// The ordered stream of a packet; `None` if it shares its connection with no other message.
    #[inline(always)]
    fn stream_of(&self, packet: &Packet) -> Option<StreamId> {
        match self.transport.connection_sharing(packet.link) {
            ConnectionSharing::Exclusive => None,
            ConnectionSharing::Replication => Some(self.transport.stream_id(packet.link, None)),
            ConnectionSharing::Multiplexed => self.stream_of_call(packet),
        }
    }

    /// The multiplexed stream that carries a call's packet. Returns `None` for an abandoned attempt, whose response the caller ignores.
    #[inline(never)]
    fn stream_of_call(&self, packet: &Packet) -> Option<StreamId> {
        let (Body::Request { call, .. } | Body::Response { call, .. } | Body::Begun { call }) =
            packet.body
        else {
            return None;
        };
        let call = self.calls.get(call)?;
        self.stream_of_attempt(packet.link, call, call.in_flight.get(packet.attempt)?)
    }

    /// One direction of the multiplexed connection that an attempt uses, if it uses one.
    pub(super) fn stream_of_attempt(
        &self,
        link: u32,
        call: &Call,
        attempt: &Attempt,
    ) -> Option<StreamId> {
        if self.transport.connection_sharing(link) != ConnectionSharing::Multiplexed {
            return None;
        }
        let policies = &self.policies;
        let connection = policies.connection_of(call.process, call.route, attempt.tickets)?;
        Some(self.transport.stream_id(link, Some(connection)))
    }

    /// Handles an expired retransmission timer on an ordered stream.
    #[cold]
    pub(super) fn retransmit(&mut self, id: SegmentId) {
        let path =
            LinkContext::new(self.rng, &self.settings, self.faults.link_condition(id.stream.link));
        let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        if id == SegmentId::placeholder(id.stream) || self.transport.retransmit(id, path, out) {
            self.abort_connection(id.stream);
        }
    }

    /// Handles the expired retransmission timer of a packet that has a connection to itself.
    #[cold]
    pub(super) fn retransmit_exclusive(&mut self, link: u32, id: LostPacketId) {
        let path = LinkContext::new(self.rng, &self.settings, self.faults.link_condition(link));
        let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        self.transport.retransmit_exclusive(id, path, out);
    }

    /// Handles a multiplexed connection that has reached its retransmission limit. If the caller was the sender, its pool replaces the connection.
    #[cold]
    fn abort_connection(&mut self, stream: StreamId) {
        if stream.connection != 0 && stream.link.is_multiple_of(2) {
            let connection = KeyData::from_ffi(stream.connection).into();
            self.close_connection(stream.sender, stream.link ^ 1, connection);
        }
    }

    /// Drops a packet that has reached a host that is down.
    #[cold]
    fn lose_at_host(&mut self, packet: Packet) {
        let stream = self.stream_of(&packet).filter(|stream| stream.connection != 0);
        let give_up_at = self.now + RETRANSMISSION_LIMIT;
        if let Some(stream) = stream.filter(|_| give_up_at < Instant::ZERO + self.plan.duration) {
            let id = SegmentId::placeholder(stream);
            self.schedule(give_up_at, TimerOwner::Segment(id).into());
        }
        let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        self.transport.drop_permanently(packet, &self.settings, out);
    }

    /// Handles a packet that was in flight when a network partition began.
    #[cold]
    fn block_at_partition(&mut self, packet: Packet) {
        let stream = self.stream_of(&packet);
        let out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        match stream {
            None => self.transport.block_at_partition(packet, &self.settings, out),
            Some(stream) => self.transport.block_ordered(stream, packet, &self.settings, out),
        }
    }

    /// Delivers a packet that has reached the end of its link. Faults are checked again, because they may have changed since it was sent.
    pub(super) fn deliver(&mut self, packet: Packet) {
        if self.faults.link_condition(packet.link).cut {
            return self.block_at_partition(packet);
        }
        let process = self.receiver(packet.link);
        let mut out = DeliverySink::new(self.now, &mut self.queue, &mut self.recorder);
        let condition = *self.faults.process_condition(process);
        match packet.body {
            Body::Letter(_) if !condition.is_running() => self.transport.drop_packet(packet, out),
            Body::Letter(letter) => {
                out.record_received(&packet);
                self.receive_payload(process, &packet, letter);
            }
            _ if condition.host_down => self.lose_at_host(packet),
            Body::Request { call, key, value, tag, endpoint, left, verb, original } => {
                out.record_received(&packet);
                let (tag, value, versions) = self.clients.versions.unpack(tag, value);
                let request = Request {
                    random_key: packet.random_key,
                    call,
                    link: packet.link,
                    request: packet.request,
                    key,
                    value,
                    tag,
                    versions,
                    endpoint,
                    attempt: packet.attempt,
                    left,
                    verb,
                    original,
                    traced: packet.traced,
                };
                self.receive_request(process, condition.crashed, packet.kind, request);
            }
            _ if condition.crashed => out.record_received(&packet),
            Body::Cancel { call } => {
                out.record_received(&packet);
                self.on_cancellation(process, call, packet.attempt);
            }
            Body::Begun { call } => {
                out.record_received(&packet);
                self.on_tied_request_start(call, packet.attempt);
            }
            Body::Close { call } => {
                out.record_received(&packet);
                self.close_connection(process, packet.link, call);
            }
            Body::Response { call, value, outcome, seen, versions } => {
                out.record_received(&packet);
                self.receive_session((call, packet.attempt), seen, versions);
                let is_late = !self.shape.topics.is_empty() && self.calls.get(call).is_none();
                self.finish_attempt(call, packet.attempt, outcome, value);
                if is_late {
                    self.notify_broker(process);
                }
            }
        }
    }

    /// Handles a request at a host that is up. A process that has crashed, is starting or is draining refuses it.
    #[inline]
    fn receive_request(
        &mut self,
        process: u32,
        crashed: bool,
        kind: MessageKind,
        request: Request,
    ) {
        if crashed || self.processes.refuses_connections(process) {
            return self.send(request.response(Outcome::Refused, 0));
        }
        match kind {
            MessageKind::Connect => self.accept_connection(&request),
            MessageKind::Ping => self.receive_health_check(process, request),
            _ => self.accept_request(request),
        }
    }

    /// Delivers a protocol message to a running process.
    #[inline]
    fn receive_payload(&mut self, process: u32, packet: &Packet, letter: PayloadHandle) {
        let sender = self.shape.topology.links[packet.link as usize].from;
        let from = self.shape.processes[sender as usize].replica;
        self.with_driver(process, |driver, run| {
            driver.receive(from, packet, letter, run);
        });
    }
}
