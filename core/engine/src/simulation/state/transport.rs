//! Transport: moves packets over links, and stores protocol payloads while they are in flight.

mod exclusive;
mod ordered;

pub(crate) use ordered::ConnectionSharing;

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{Purpose, Rng};
use netsplit_base::time::Instant;
use slotmap::SlotMap;

use crate::driver::operation_keys::OperationKeys;
use crate::driver::{Address, TransactionMessages};
use crate::kernel::{
    Class, LinkCondition, LinkProfile, MessageRng, Network, Queue, RETRANSMISSION_LIMIT, Streams,
    Transit,
};
use crate::packet::{Body, Packet};
use crate::payload_store::{PayloadHandle, PayloadStore};
use crate::plan::{Plan, Settings, Shape};
use crate::recording::failures::FailureSource;
use crate::recording::{MessageNote, Recorder};
use crate::simulation::event::{Event, LostPacketId};
use crate::vocabulary::MessageKind;

/// The wire size of a message between replicas, in bytes.
const PEER_MESSAGE_BYTES: u64 = 500;

impl Packet {
    fn trace_note(&self) -> MessageNote {
        MessageNote {
            link: self.link,
            request: self.request,
            kind: self.kind,
            attempt: self.attempt,
        }
    }

    /// The part of the draw key that separates the attempts of a call. Protocol messages already have distinct keys.
    fn attempt_key(&self) -> u16 {
        match self.body {
            Body::Request { .. }
            | Body::Response { .. }
            | Body::Cancel { .. }
            | Body::Begun { .. }
            | Body::Close { .. } => self.attempt,
            Body::Letter(_) => 0,
        }
    }
}

/// The inputs that decide whether and when a packet arrives.
#[derive(Clone, Copy)]
pub(crate) struct LinkContext<'a> {
    rng: Rng,
    settings: &'a Settings,
    condition: LinkCondition,
}

impl<'a> LinkContext<'a> {
    #[inline]
    pub(crate) fn new(luck: Rng, settings: &'a Settings, condition: LinkCondition) -> Self {
        Self { rng: luck, settings, condition }
    }

    /// Returns the packet's source of randomness and the link's condition, including any extra latency configured for the message type.
    #[inline(always)]
    fn rng_and_condition(&self, packet: &Packet, shape: &Shape) -> (MessageRng, LinkCondition) {
        let route = shape.topology.links[packet.link as usize].route as usize;
        let message_rng = MessageRng {
            luck: self.rng,
            entity: shape.routes[route].entity,
            random_key: packet.random_key,
            attempt: packet.attempt_key(),
            answer: packet.kind.is_response(),
        };
        let mut condition = self.condition;
        if let Some(extra_delay) = self.settings.routes[route].message_times.of(packet.kind) {
            condition.extra =
                condition.extra + extra_delay.sample(message_rng.draw(Purpose::Kind, 0));
        }
        (message_rng, condition)
    }
}

/// The event queue and recorder through which the transport schedules and traces deliveries.
pub(crate) struct DeliverySink<'a> {
    now: Instant,
    queue: &'a mut Queue<Event>,
    recorder: &'a mut Recorder,
}

impl<'a> DeliverySink<'a> {
    #[inline]
    pub(crate) fn new(
        now: Instant,
        queue: &'a mut Queue<Event>,
        recorder: &'a mut Recorder,
    ) -> Self {
        Self { now, queue, recorder }
    }

    #[inline(always)]
    fn schedule_delivery(&mut self, packet: Packet, arrival_time: Instant) {
        self.record_sent(&packet, arrival_time);
        self.schedule(arrival_time, Event::Deliver(packet));
    }

    #[inline(always)]
    fn schedule(&mut self, at: Instant, event: Event) {
        self.queue.schedule(at, Class::Normal, event);
    }

    #[inline(always)]
    fn record_sent(&mut self, packet: &Packet, arrival_time: Instant) {
        if packet.traced {
            self.recorder.sent(self.now, packet.trace_note(), arrival_time);
            self.record_failure(packet);
        }
    }

    fn record_lost(&mut self, packet: &Packet) {
        if packet.traced {
            self.recorder.lost(self.now, packet.trace_note());
            self.record_failure(packet);
        }
    }

    #[inline(always)]
    fn record_failure(&mut self, packet: &Packet) {
        if packet.kind == MessageKind::Failure
            && let Body::Response { outcome, .. } = packet.body
        {
            let source = FailureSource::Response(packet.link);
            self.recorder.record_failure(self.now, packet.request, source, outcome);
        }
    }

    #[inline(always)]
    pub(crate) fn record_received(&mut self, packet: &Packet) {
        if packet.traced {
            self.recorder.received(self.now, packet.trace_note());
        }
    }
}

/// The network, the payloads in flight and the conversations between drivers.
#[derive(Clone)]
pub(crate) struct Transport {
    shape: Arc<Shape>,
    network: Network<Packet>,
    streams: Streams<Packet>,
    lost_packets: SlotMap<LostPacketId, exclusive::LostPacket>,
    /// How each link shares connections.
    connection_sharing: Vec<ConnectionSharing>,
    payloads: PayloadStore,
    /// A conversation that serves no single operation, such as polling, has no keys and draws by its message count.
    conversations: SortedMap<u64, (TransactionMessages, Option<OperationKeys>)>,
    /// The end of the run.
    run_end: Instant,
}

impl Transport {
    pub(crate) fn new(plan: &Plan) -> Self {
        let shape = &plan.shape;
        let links = shape.topology.links.iter();
        Self {
            shape: Arc::clone(shape),
            streams: Streams::new(links.len()),
            lost_packets: SlotMap::with_key(),
            connection_sharing: ConnectionSharing::of_links(plan),
            network: Network::new(links.map(|link| link.from).collect()),
            payloads: PayloadStore::default(),
            conversations: SortedMap::new(),
            run_end: Instant::ZERO + plan.duration,
        }
    }

    /// Sends or retransmits a datagram, or a packet that has a connection to itself.
    #[inline]
    pub(crate) fn send(
        &mut self,
        packet: Packet,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) {
        let shape = &self.shape;
        let link = packet.link;
        let profile = profile_of(shape, path.settings, link);
        if profile.stream && !path.condition.cut {
            return self.send_exclusive(packet, 0, path, out);
        }
        let (rng, condition) = path.rng_and_condition(&packet, shape);
        let size = || message_size(shape, path.settings, link);
        let network = &mut self.network;
        match network.send(out.now, link, profile, condition, size, rng) {
            Transit::Arrives(at, second) => {
                out.schedule_delivery(packet, at);
                if let Some(second) = second {
                    self.duplicate(packet, second, out);
                }
            }
            Transit::Lost => self.drop_packet(packet, out),
            Transit::Held => self.hold_for_retransmission(packet, out),
        }
    }

    /// Sends a packet as part of a batch, so that it uses bandwidth but adds no latency. Datagrams are not batched.
    #[cold]
    pub(crate) fn send_batched(
        &mut self,
        packet: Packet,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) {
        let shape = &self.shape;
        let link = packet.link;
        let profile = profile_of(shape, path.settings, link);
        if path.condition.cut || !profile.stream {
            return self.send(packet, path, out);
        }
        let size = message_size(shape, path.settings, link);
        out.schedule_delivery(packet, self.network.reserve_bandwidth(out.now, link, profile, size));
    }

    /// Handles a packet on a partitioned link: a stream keeps it for retransmission, other links lose it.
    pub(crate) fn block_at_partition(
        &mut self,
        packet: Packet,
        settings: &Settings,
        out: DeliverySink<'_>,
    ) {
        if profile_of(&self.shape, settings, packet.link).stream {
            self.hold_for_retransmission(packet, out);
        } else {
            self.drop_packet(packet, out);
        }
    }

    /// Schedules a duplicate of a packet, with a copy of its payload.
    #[cold]
    fn duplicate(&mut self, packet: Packet, arrival_time: Instant, mut out: DeliverySink<'_>) {
        let body = match packet.body {
            Body::Letter(letter) => self.payloads.copy(letter).map(Body::Letter),
            Body::Request { .. }
            | Body::Response { .. }
            | Body::Cancel { .. }
            | Body::Begun { .. }
            | Body::Close { .. } => Some(packet.body),
        };
        if let Some(body) = body {
            out.schedule_delivery(Packet { body, ..packet }, arrival_time);
        }
    }

    pub(crate) fn drop_packet(&mut self, packet: Packet, mut out: DeliverySink<'_>) {
        out.record_lost(&packet);
        self.free_payload(&packet);
    }

    /// Drops a packet that no retransmission can deliver. On a stream, its attempt times out at the retransmission limit.
    #[cold]
    pub(crate) fn drop_permanently(
        &mut self,
        packet: Packet,
        settings: &Settings,
        mut out: DeliverySink<'_>,
    ) {
        if profile_of(&self.shape, settings, packet.link).stream {
            self.time_out_attempt(&packet, out.now + RETRANSMISSION_LIMIT, &mut out);
        }
        self.drop_packet(packet, out);
    }

    /// Schedules a timeout of the packet's attempt for time `at`, when its connection stops retransmitting.
    fn time_out_attempt(&self, packet: &Packet, at: Instant, out: &mut DeliverySink<'_>) {
        if let Body::Request { call, .. } | Body::Response { call, .. } = packet.body
            && at < self.run_end
        {
            let attempt = packet.attempt;
            out.schedule(at, Event::TimedOut { call, attempt });
        }
    }

    /// Buffers an undeliverable stream packet for retransmission.
    fn hold_for_retransmission(&mut self, packet: Packet, mut out: DeliverySink<'_>) {
        self.time_out_attempt(&packet, out.now + RETRANSMISSION_LIMIT, &mut out);
        out.record_lost(&packet);
        self.network.hold(packet.link, out.now, packet);
    }

    /// Frees the payload of a packet that will not be delivered.
    fn free_payload(&mut self, packet: &Packet) {
        if let Body::Letter(letter) = packet.body {
            self.payloads.discard(letter);
        }
    }

    /// Drops the packets that a crashed process was retransmitting.
    pub(crate) fn drop_held_by(&mut self, process: u32) {
        let mut dropped_packets = self.streams.drain_sender(process);
        dropped_packets.extend(self.network.forget(process));
        for packet in &dropped_packets {
            self.free_payload(packet);
        }
    }

    /// Retransmits the packets held at links that have healed.
    pub(crate) fn release_held(
        &mut self,
        healed: &[u32],
        settings: &Settings,
        out: &mut DeliverySink<'_>,
    ) {
        let shape = &self.shape;
        let with_initial_rto = |link: &u32| (*link, profile_of(shape, settings, *link).retransmit);
        let healed = healed.iter().map(with_initial_rto);
        for (resend_at, packet) in self.network.release(out.now, healed) {
            match resend_at {
                Some(next) => out.schedule(next, Event::Resend(packet)),
                None => self.free_payload(&packet),
            }
        }
    }

    #[inline]
    pub(crate) fn payloads(&mut self) -> &mut PayloadStore {
        &mut self.payloads
    }

    pub(crate) fn payload_count(&self) -> u64 {
        self.payloads.count() as u64
    }

    /// The number of packets that streams keep for retransmission.
    pub(crate) fn held_count(&self) -> u64 {
        (self.network.held() + self.streams.len() + self.lost_packets.len()) as u64
    }

    pub(crate) fn conversation(&mut self, id: u64) -> Option<&mut TransactionMessages> {
        self.conversations.get_mut(&id).map(|(messages, _)| messages)
    }

    pub(crate) fn transaction_keys(&mut self, id: u64) -> Option<&mut OperationKeys> {
        self.conversations.get_mut(&id)?.1.as_mut()
    }

    /// Creates the message bookkeeping ([`TransactionMessages`]) of a distributed transaction, unless it already exists.
    pub(crate) fn begin_conversation(
        &mut self,
        id: u64,
        messages: TransactionMessages,
        keys: Option<OperationKeys>,
    ) {
        self.conversations.entry(id).or_insert_with(|| (messages, keys));
    }

    /// Wraps the next payload of a conversation in a packet. Discards the payload if the conversation is unknown.
    pub(crate) fn conversation_packet(
        &mut self,
        id: u64,
        (address, callee): (Address, u32),
        kind: MessageKind,
        payload: PayloadHandle,
    ) -> Option<Packet> {
        let route = &self.shape.routes[address.route as usize];
        let Some((conversation, keys)) = self.conversations.get_mut(&id) else {
            self.payloads.discard(payload);
            return None;
        };
        let message_count = &mut conversation.letters[usize::from(address.back)];
        *message_count += 1;
        let directed = |label: u64| label << 1 | u64::from(address.back);
        // The calling replica is no part of the key, so a transaction keeps its numbers under another leader.
        let random_key = match keys {
            Some(keys) => {
                keys.next_attempt(route.entity, directed(u64::from(callee) << 8 | kind as u64))
            }
            None => conversation.random_key.call(route.entity, directed(u64::from(*message_count))),
        };
        Some(Packet {
            random_key,
            link: route.link(address.caller, callee) ^ u32::from(address.back),
            request: id as u32,
            attempt: conversation.attempt,
            kind,
            traced: conversation.traced,
            body: Body::Letter(payload),
        })
    }
}

#[inline]
fn profile_of<'a>(shape: &Shape, settings: &'a Settings, link: u32) -> &'a LinkProfile {
    &settings.profiles[shape.link_profiles[link as usize] as usize]
}

/// The size of a message on a link, in bytes: requests go out on even links, responses come back on odd ones.
fn message_size(shape: &Shape, settings: &Settings, link: u32) -> u64 {
    let route = shape.topology.links[link as usize].route as usize;
    if shape.is_between_peers(route as u16) {
        PEER_MESSAGE_BYTES
    } else if link.is_multiple_of(2) {
        settings.routes[route].request_size
    } else {
        settings.routes[route].response_size
    }
}
