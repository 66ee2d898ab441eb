//! Replicated routers. Every replica forwards requests. The first replica also migrates keys, and coordinates each migration with the other replicas;
//! see [`Handovers`].

use netsplit_base::time::Span;
use netsplit_engine::driver::Runtime;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::traffic::{FrozenKeys, HandoverMessage, HandoverStep, Handovers, Migration};

use super::{RouterDriver, Timer};

/// The replica that migrates keys.
const COORDINATOR: u32 = 0;

/// How long the coordinator waits for the other replicas to drain a key.
const DRAIN_TIMEOUT: Span = Span::from_millis(1_000);

/// The interval at which a replica asks about a key that is still frozen.
const POLL_INTERVAL: Span = Span::from_millis(500);

/// The state with which a router replica coordinates migrations with its peers.
#[derive(Clone, Default)]
pub(super) struct PeerState {
    replica_number: u32,
    replica_count: u32,
    pub(super) handovers: Handovers,
    frozen_keys: FrozenKeys,
    /// The number of messages sent so far.
    messages_sent: u32,
}

impl PeerState {
    pub(super) fn new(number: u32, count: u32) -> Self {
        Self { replica_number: number, replica_count: count, ..Self::default() }
    }

    pub(super) fn is_coordinator(&self) -> bool {
        self.replica_number == COORDINATOR
    }

    pub(super) fn is_only_replica(&self) -> bool {
        self.replica_count == 1
    }

    fn send(&mut self, to: u32, message: HandoverMessage, run: &mut dyn Runtime) {
        let kind = match message.step {
            HandoverStep::Freeze => MessageKind::Prepare,
            HandoverStep::Thaw(_) => MessageKind::Commit,
            _ => MessageKind::Acknowledge,
        };
        self.messages_sent += 1;
        let payload = run.letters().post(message);
        run.send(to, self.messages_sent, kind, payload);
    }

    fn broadcast(&mut self, message: HandoverMessage, run: &mut dyn Runtime) {
        for to in 1..self.replica_count {
            self.send(to, message, run);
        }
    }
}

impl RouterDriver {
    /// Continues a migration once this replica has no request in flight for the key.
    pub(super) fn handle_key_drained(&mut self, migration: Migration, run: &mut dyn Runtime) {
        if !self.peer_state.is_coordinator() {
            return self.report_drained(migration.key, run);
        }
        if self.peer_state.is_only_replica() || migration.from == migration.to {
            return self.begin_migration(migration, run);
        }
        let number = self.peer_state.handovers.start(migration, 1..self.peer_state.replica_count);
        let freeze = HandoverMessage::new(number, migration.key, HandoverStep::Freeze);
        self.peer_state.broadcast(freeze, run);
        run.wake_after(DRAIN_TIMEOUT, Timer::Drain.key(number));
    }

    /// Tells the other replicas where a key is, now that its move has finished or failed.
    pub(super) fn end_handover(&mut self, key: u32, run: &mut dyn Runtime) {
        if let Some(number) = self.peer_state.handovers.end(key) {
            self.peer_state.broadcast(self.thaw_message(number, key), run);
        }
    }

    pub(super) fn handle_handover_message(
        &mut self,
        from: u32,
        message: HandoverMessage,
        run: &mut dyn Runtime,
    ) {
        let HandoverMessage { number, key, .. } = message;
        match message.step {
            HandoverStep::Freeze => {
                if self.peer_state.frozen_keys.freeze(number, key) {
                    self.freeze(key, run);
                }
            }
            HandoverStep::Thaw(shard) => {
                if self.peer_state.frozen_keys.thaw(number, key) {
                    self.durable_placement[key as usize] = shard;
                    let blocked_operations = self.directory.thaw(key, shard);
                    self.route_waiting(blocked_operations, run);
                }
            }
            _ if !self.peer_state.handovers.is_open(number) => {
                self.peer_state.send(from, self.thaw_message(number, key), run);
            }
            _ => {
                if let Some(migration) = self.peer_state.handovers.drained(number, from) {
                    self.begin_migration(migration, run);
                }
            }
        }
    }

    /// Keys that were frozen before a crash stay frozen: they may have moved since.
    pub(super) fn recover_frozen(&mut self, run: &mut dyn Runtime) {
        for key in self.peer_state.frozen_keys.keys() {
            self.freeze(key, run);
        }
    }

    /// Aborts a handover if a replica has not drained its key in time.
    pub(super) fn handle_drain_timeout(&mut self, number: u32, run: &mut dyn Runtime) {
        if let Some(key) = self.peer_state.handovers.timed_out(number) {
            self.abort_migration(key, run);
        }
    }

    /// Asks again about a key that is still frozen, because a message or the coordinator's state may be lost.
    pub(super) fn poll_frozen_key(&mut self, key: u32, run: &mut dyn Runtime) {
        if self.peer_state.frozen_keys.number_of(key).is_some() {
            self.freeze(key, run);
        }
    }

    fn freeze(&mut self, key: u32, run: &mut dyn Runtime) {
        if self.directory.freeze(key) {
            self.report_drained(key, run);
        }
    }

    fn report_drained(&mut self, key: u32, run: &mut dyn Runtime) {
        if let Some(number) = self.peer_state.frozen_keys.number_of(key) {
            let message = HandoverMessage::new(number, key, HandoverStep::Drained);
            self.peer_state.send(COORDINATOR, message, run);
            run.wake_after(POLL_INTERVAL, Timer::Poll.key(key));
        }
    }

    fn thaw_message(&self, number: u32, key: u32) -> HandoverMessage {
        HandoverMessage::new(number, key, HandoverStep::Thaw(self.durable_placement[key as usize]))
    }
}
