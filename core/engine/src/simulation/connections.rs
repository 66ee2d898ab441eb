//! The server side of connections: connection limits and the work of accepting a connection.
//!
//! A host that goes down closes nothing, so its outgoing connections still count against its callees' limits. Its incoming connections are
//! reset when it comes back.

use netsplit_base::collections::SortedMap;

use super::run::Simulation;
use crate::packet::{CallId, Packet, Request};
use crate::vocabulary::{ConnectionChange, MessageKind, Observed, Outcome, ReportName};

impl Simulation {
    /// Handles one round trip of a connection handshake at the callee.
    pub(super) fn accept_connection(&mut self, request: &Request) {
        // Ignore the handshake if the caller has given up. The caller resets the connection, and its close message may already have arrived.
        if !self.calls.is_awaited(request) {
            return;
        }
        let process = self.receiver(request.link);
        let is_accepted = if request.attempt == 1 {
            self.try_accept(request.call, request.link)
        } else {
            // A process that restarted during the handshake does not know the connection.
            self.processes[process].connections.is_open(request.call)
        };
        if !is_accepted {
            return self.send(request.response(Outcome::Refused, 0));
        }
        let node = self.processes[process].node;
        let route_settings = &self.settings.routes[self.route_of(request.link) as usize];
        let is_last_round_trip = request.attempt >= route_settings.connect_round_trips;
        if is_last_round_trip && self.settings.nodes[node as usize].accepts.is_some() {
            self.queue_handshake(*request);
        } else {
            self.send(request.response(Outcome::Success, 0));
        }
    }

    /// True for a TCP handshake, which the host's kernel answers even if the process is paused. TLS and `connections.work` require the process to run.
    pub(super) fn is_tcp_handshake(&self, packet: &Packet) -> bool {
        packet.kind == MessageKind::Connect && packet.attempt == 1 && {
            let node = self.processes[self.receiver(packet.link)].node;
            self.settings.nodes[node as usize].accepts.is_none()
        }
    }

    /// Accepts a connection at its callee. Returns false at the connection limit.
    pub(super) fn try_accept(&mut self, call: CallId, link: u32) -> bool {
        let process = self.receiver(link);
        let node = self.processes[process].node;
        let max_connections = self.settings.nodes[node as usize].accepts;
        let has_room = self.processes[process].connections.accept(call, link, max_connections);
        self.record_connection_change(
            process,
            if has_room { ConnectionChange::Opened } else { ConnectionChange::Refused },
        );
        has_room
    }

    /// Handles a close message. It comes from the caller if `link` carries requests, and from the callee if `link` carries responses.
    pub(super) fn close_connection(&mut self, process: u32, link: u32, call: CallId) {
        self.transport.close_streams(link, call);
        if !link.is_multiple_of(2) {
            return self.on_disconnect(process, self.route_of(link), call);
        }
        if self.processes[process].connections.close(call) {
            self.record_connection_change(process, ConnectionChange::Closed);
        }
    }

    /// Drops the accepted connections of a crashed process. If its host is up, the callers are notified.
    pub(super) fn drop_connections_of(&mut self, process: u32, host_is_up: bool) {
        let connections = &mut self.processes[process].connections;
        if connections.open_count() == 0 {
            return;
        }
        let closed_connections = connections.crash(host_is_up);
        self.record_connection_change(process, ConnectionChange::Closed);
        self.close_connections(closed_connections);
    }

    /// Resets the connections that were lost in a host failure, once the process is back.
    pub(super) fn close_lost_connections(&mut self, process: u32) {
        let lost_connections = self.processes[process].connections.take_lost();
        self.close_connections(lost_connections);
    }

    fn close_connections(&mut self, connections: SortedMap<CallId, u32>) {
        for (call, link) in connections {
            self.send_close(link ^ 1, call);
        }
    }

    fn record_connection_change(&mut self, process: u32, change: ConnectionChange) {
        let open = self.processes[process].connections.open_count();
        let observation = Observed::Connections { open, change };
        self.recorder.observe(self.now, process, observation);
        let report = (ReportName::Connections, u64::from(open));
        self.recorder.report(self.now, process, &[report]);
    }
}
