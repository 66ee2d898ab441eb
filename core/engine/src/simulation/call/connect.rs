//! Pooled connections: a caller sends a connect message, and the callee accepts or refuses it.
//!
//! ```text
//! caller --- connect ---> callee: room? then work for it
//!        <-- success ----          with TLS, one or two more round trips; the work is in the last
//!        --- calls ----->          one at a time, or several if multiplexed
//!        --- close -----> (or the callee closes it, because it is gone)
//! ```
//!
//! A connection is identified by the id of the call that opened it. That call bypasses admission control and is not counted as an attempt.

use netsplit_base::random::{DrawKey, Purpose, RandomKey};

use crate::gate::{Connection, GATES};
use crate::packet::{Body, CallId, Packet, Request};
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Call, CallContext, Caller, Permits};
use crate::vocabulary::{MessageKind, NO_REQUEST, Outcome};

impl Simulation {
    /// Starts opening a pool connection on a route, to `instance` or to any instance. Returns the connection's id.
    pub(super) fn connect(
        &mut self,
        caller: (u32, u16),
        gate: u8,
        instance: Option<u32>,
    ) -> CallId {
        let (id, call, has_endpoint) = self.new_connection(caller, gate, instance);
        if has_endpoint {
            self.send_connect(id, &call);
        } else {
            let outcome = Outcome::Refused;
            self.schedule(self.now, Event::FailedFast { call: id, outcome });
        }
        id
    }

    /// Starts a round trip of a handshake. Each round trip is one attempt of the call.
    fn send_connect(&mut self, id: CallId, call: &Call) {
        let process = call.process;
        let route = call.route;
        let context = call.context;
        let caller_replica = self.shape.processes[process as usize].replica;
        let request = Request {
            call: id,
            link: self.shape.routes[route as usize].link(caller_replica, call.callee),
            attempt: call.attempt,
            verb: context.verb,
            original: false,
            traced: context.traced,
            ..Request::synthetic(context.stream_key)
        };
        self.send(Packet { kind: MessageKind::Connect, ..request.packet() });
        if let Some(timeout) = self.settings.routes[route as usize].connect_timeout {
            let attempt = call.attempt;
            self.schedule_on_local_clock(process, timeout, Event::TimedOut { call: id, attempt });
        }
    }

    /// Creates the handshake call to `instance`, or to an instance that load balancing picks. The returned flag is false if the endpoint list is
    /// empty.
    fn new_connection(
        &mut self,
        (process, route): (u32, u16),
        gate: u8,
        instance: Option<u32>,
    ) -> (CallId, Call, bool) {
        let connection_number = self.processes[process].connections.next_sequence();
        let entity = self.shape.processes[process as usize].entity;
        let route_entity = self.shape.routes[route as usize].entity;
        // `u64::MAX` keeps these random draws separate from those of a driver's calls on this route.
        let stream_key = RandomKey::of_request(entity, u32::from(route), connection_number)
            .call(route_entity, u64::MAX);
        let key = DrawKey::leg(stream_key, 0, 0);
        let draw = self.rng.draw(route_entity, Purpose::Balance, key);
        let excluded = self.excluded_replicas(process, route);
        let load_balancer = self.policies.load_balancer(process, route);
        let callee = if let Some(instance) = instance {
            load_balancer.bind(instance);
            instance
        } else {
            // The data key is unused here: consistent hashing uses per-instance pools, which always specify the instance.
            let avoid = excluded.as_deref().unwrap_or_default();
            self.settings.routes[route as usize].pick_instance(load_balancer, 0, draw, avoid)
        };
        let context = CallContext::without_request(stream_key, self.is_traced(entity, key));
        let mut call = Call::new(Caller::Gate(gate), process, route, callee, context);
        call.start_attempt(callee, Permits::default(), self.now);
        (self.calls.insert(call), call, instance.is_some() || excluded.is_some())
    }

    /// Handles the end of a handshake round trip. Starts the next round trip, or reports the result to the connection pool.
    pub(super) fn continue_handshake(&mut self, id: CallId, outcome: Outcome) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        let round_trips = self.settings.routes[call.route as usize].connect_round_trips;
        if !outcome.is_success() || call.attempt >= round_trips {
            return self.finish_handshake(id, outcome);
        }
        call.start_attempt(call.callee, Permits::default(), self.now);
        let call = *call;
        self.send_connect(id, &call);
    }

    /// Ends a handshake that succeeded, was refused or timed out.
    fn finish_handshake(&mut self, id: CallId, outcome: Outcome) {
        let Some(call) = self.calls.remove(id) else {
            return;
        };
        self.report_handshake_end(&call, outcome);
        let Caller::Gate(gate) = call.caller else {
            return;
        };
        let connection = Connection { call: id, callee: call.callee };
        let is_open = outcome.is_success();
        if !is_open && !self.settings.routes[call.route as usize].pools_per_instance {
            // With per-instance pools, outlier detection counts the failed attempts instead of the handshake.
            self.record_health(call.origin(), call.callee, outcome);
        }
        if !is_open && outcome != Outcome::Refused {
            // The callee may have accepted the connection although the handshake failed.
            self.disconnect(call.process, call.route, connection);
        }
        let gate = usize::from(gate);
        self.with_gate(call.origin(), gate, |pool, run| {
            if outcome == Outcome::Timeout {
                pool.connect_timed_out(connection, run);
            } else {
                pool.connected(connection, is_open, run);
            }
        });
        self.admit_waiting(call.origin(), gate);
    }

    /// Aborts the handshake of a crashed caller, and closes the connection in case the callee accepts it.
    pub(super) fn abort_handshake(&mut self, id: CallId, call: &Call) {
        self.report_handshake_end(call, Outcome::Refused);
        let connection = Connection { call: id, callee: call.callee };
        self.disconnect(call.process, call.route, connection);
    }

    /// Tells the load balancer that a handshake has ended.
    fn report_handshake_end(&mut self, call: &Call, outcome: Outcome) {
        self.policies
            .load_balancer(call.process, call.route)
            .done(call.callee, outcome.is_success());
    }

    /// Creates a pre-warmed connection, treated as opened before the run began. Fails if the callee is at its connection limit.
    pub(super) fn prewarm_connection(
        &mut self,
        (process, route): (u32, u16),
        gate: u8,
        instance: Option<u32>,
    ) -> Option<Connection> {
        let (id, call, has_endpoint) = self.new_connection((process, route), gate, instance);
        self.calls.remove(id);
        self.report_handshake_end(&call, Outcome::Success);
        let caller_replica = self.shape.processes[process as usize].replica;
        let link = self.shape.routes[route as usize].link(caller_replica, call.callee);
        (has_endpoint && self.try_accept(id, link))
            .then_some(Connection { call: id, callee: call.callee })
    }

    /// Tells the callee that a connection is closed. Nothing is sent if the caller's host is down.
    pub(super) fn disconnect(&mut self, process: u32, route: u16, connection: Connection) {
        if self.faults.process_condition(process).host_down {
            return;
        }
        let caller_replica = self.shape.processes[process as usize].replica;
        let link = self.shape.routes[route as usize].link(caller_replica, connection.callee);
        self.send_close(link, connection.call);
    }

    /// Notifies the peer that a connection is closed.
    pub(in crate::simulation) fn send_close(&mut self, link: u32, call: CallId) {
        let sender = self.shape.topology.links[link as usize].from;
        let entity = self.shape.processes[sender as usize].entity;
        let sequence = self.processes[sender].connections.next_sequence();
        let stream_key = RandomKey::of_request(entity, link, sequence);
        self.send(Packet {
            random_key: stream_key,
            link,
            request: NO_REQUEST,
            attempt: 0,
            kind: MessageKind::Close,
            traced: self.is_traced(entity, DrawKey::leg(stream_key, 0, 0)),
            body: Body::Close { call },
        });
    }

    /// Handles a connection that the callee has closed.
    pub(in crate::simulation) fn on_disconnect(&mut self, process: u32, route: u16, call: CallId) {
        for gate in 0..GATES {
            let caller = (process, route, NO_REQUEST);
            self.with_gate(caller, gate, |pool, run| pool.disconnected(call, run));
        }
    }

    /// Starts the connection pools of a process.
    pub(in crate::simulation) fn start_pools(&mut self, process: u32) {
        self.for_each_pool(process, |pool, run| pool.start(run));
    }

    /// Pre-opens a process's connections at the start of the run. Returns false if any required connection is missing.
    pub(in crate::simulation) fn prewarm_pools(&mut self, process: u32) -> bool {
        self.for_each_pool(process, |pool, run| pool.resume(run));
        self.has_required_connections(process)
    }

    /// True if a process has the connections that it needs before it can serve.
    pub(in crate::simulation) fn has_required_connections(&mut self, process: u32) -> bool {
        let mut all_pools_ready = true;
        self.for_each_pool(process, |pool, _| all_pools_ready &= pool.is_complete());
        all_pools_ready
    }
}
