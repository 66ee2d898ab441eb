//! Sending and receiving: what the network and the state of the receiver make of a packet.

use netsplit_base::luck::{DrawKey, Entity, Purpose};

use super::run::Simulation;
use super::state::transport::Output;
use crate::letters::Letter;
use crate::packet::{Body, Packet, Request};
use crate::vocabulary::{MessageKind, Outcome};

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

    /// True if what has this luck is written to the trace. Where all is traced, nothing needs to be drawn.
    pub(super) fn is_traced(&self, entity: Entity, key: DrawKey) -> bool {
        let share = self.plan.tracing.share;
        share >= 1.0 || self.luck.draw(entity, Purpose::Sample, key).chance(share)
    }

    /// Sends a packet, for the first time or again.
    pub(super) fn send(&mut self, packet: Packet) {
        let Some(condition) = self.faults.find_link(packet.link) else {
            return self.receive_probe_response(packet);
        };
        let out = Output::new(self.now, &mut self.queue, &mut self.recorder);
        self.transport
            .send(packet, self.luck, &self.settings, condition, out);
    }

    /// A packet is at the end of its link.
    pub(super) fn deliver(&mut self, packet: Packet) {
        let process = self.receiver(packet.link);
        let mut out = Output::new(self.now, &mut self.queue, &mut self.recorder);
        if self.faults.link(packet.link).cut {
            return self.transport.block(packet, &self.settings, out);
        }
        let condition = *self.faults.process(process);
        match packet.body {
            Body::Letter(_) if !condition.is_running() => self.transport.lose(packet, out),
            Body::Letter(letter) => {
                out.note_received(&packet);
                self.receive_payload(process, &packet, letter);
            }
            _ if condition.host_down => self.transport.lose(packet, out),
            Body::Request {
                call,
                key,
                value,
                tag,
                endpoint,
                left,
                verb,
                original,
            } => {
                out.note_received(&packet);
                let (tag, value, versions) = self.clients.versions.unpack(tag, value);
                let request = Request {
                    fortune: packet.fortune,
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
            _ if condition.crashed => out.note_received(&packet),
            Body::Cancel { call } => {
                out.note_received(&packet);
                self.cancelled(call, packet.attempt);
            }
            Body::Begun { call } => {
                out.note_received(&packet);
                self.begun(call, packet.attempt);
            }
            Body::Close { call } => {
                out.note_received(&packet);
                self.close_connection(process, packet.link, call);
            }
            Body::Response {
                call,
                value,
                outcome,
                seen,
                versions,
            } => {
                out.note_received(&packet);
                self.receive_session((call, packet.attempt), seen, versions);
                self.settle(call, packet.attempt, outcome, value);
            }
        }
    }

    /// A request reached a host that is up. A process that has crashed, is starting or is draining refuses it.
    #[inline]
    fn receive_request(
        &mut self,
        process: u32,
        crashed: bool,
        kind: MessageKind,
        request: Request,
    ) {
        if crashed || self.processes.refuses(process) {
            return self.send(request.response(Outcome::Refused, 0));
        }
        match kind {
            MessageKind::Connect => self.accept_connection(&request),
            MessageKind::Ping => self.receive_health_check(process, request),
            _ => self.accept(request),
        }
    }

    /// A message of a protocol reached a process that runs.
    #[inline]
    fn receive_payload(&mut self, process: u32, packet: &Packet, letter: Letter) {
        let sender = self.shape.topology.links[packet.link as usize].from;
        let from = self.shape.processes[sender as usize].replica;
        self.drive(process, |driver, run| {
            driver.receive(from, packet, letter, run);
        });
    }
}
