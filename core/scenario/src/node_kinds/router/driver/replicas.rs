//! Replicated routers. Every replica forwards requests. The first replica also migrates keys, and coordinates each migration with the other replicas;
//! see [`Handovers`].

use netsplit_base::time::Span;
use netsplit_engine::driver::Runtime;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::traffic::{FrozenKeys, HandoverMessage, HandoverStep, Handovers, Move};

use super::{RouterDriver, Timer};

/// The replica that migrates keys.
const COORDINATOR: u32 = 0;

/// How long the coordinator waits for the other replicas to drain a key.
const DRAIN_TIMEOUT: Span = Span::from_millis(1_000);

/// The interval at which a replica asks about a key that is still frozen.
const POLL_INTERVAL: Span = Span::from_millis(500);

/// The state with which a router replica coordinates migrations with its peers.
#[derive(Default)]
pub(super) struct Replicas {
    number: u32,
    count: u32,
    pub(super) handovers: Handovers,
    frozen: FrozenKeys,
    /// The number of messages sent so far.
    sent: u32,
}

impl Replicas {
    pub(super) fn new(number: u32, count: u32) -> Self {
        Self {
            number,
            count,
            ..Self::default()
        }
    }

    pub(super) fn coordinates(&self) -> bool {
        self.number == COORDINATOR
    }

    pub(super) fn is_alone(&self) -> bool {
        self.count == 1
    }

    fn send(&mut self, to: u32, message: HandoverMessage, run: &mut dyn Runtime) {
        let kind = match message.step {
            HandoverStep::Freeze => MessageKind::Prepare,
            HandoverStep::Thaw(_) => MessageKind::Commit,
            _ => MessageKind::Acknowledge,
        };
        self.sent += 1;
        let payload = run.letters().post(message);
        run.send(to, self.sent, kind, payload);
    }

    fn broadcast(&mut self, message: HandoverMessage, run: &mut dyn Runtime) {
        for to in 1..self.count {
            self.send(to, message, run);
        }
    }
}

impl RouterDriver {
    /// Continues a migration once this replica has no request in flight for the key.
    pub(super) fn drained(&mut self, migration: Move, run: &mut dyn Runtime) {
        if !self.replicas.coordinates() {
            return self.report_drained(migration.key, run);
        }
        if self.replicas.is_alone() || migration.from == migration.to {
            return self.begin(migration, run);
        }
        let number = self
            .replicas
            .handovers
            .start(migration, 1..self.replicas.count);
        let freeze = HandoverMessage::new(number, migration.key, HandoverStep::Freeze);
        self.replicas.broadcast(freeze, run);
        run.wake_after(DRAIN_TIMEOUT, Timer::Drain.key(number));
    }

    /// Tells the other replicas where a key is, now that its move has finished or failed.
    pub(super) fn end_handover(&mut self, key: u32, run: &mut dyn Runtime) {
        if let Some(number) = self.replicas.handovers.end(key) {
            self.replicas.broadcast(self.thaw(number, key), run);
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
                if self.replicas.frozen.freeze(number, key) {
                    self.freeze(key, run);
                }
            }
            HandoverStep::Thaw(shard) => {
                if self.replicas.frozen.thaw(number, key) {
                    self.durable_placement[key as usize] = shard;
                    let blocked_operations = self.directory.thaw(key, shard);
                    self.route_waiting(blocked_operations, run);
                }
            }
            _ if !self.replicas.handovers.is_open(number) => {
                self.replicas.send(from, self.thaw(number, key), run);
            }
            _ => {
                if let Some(migration) = self.replicas.handovers.drained(number, from) {
                    self.begin(migration, run);
                }
            }
        }
    }

    /// Keys that were frozen before a crash stay frozen: they may have moved since.
    pub(super) fn recover_frozen(&mut self, run: &mut dyn Runtime) {
        for key in self.replicas.frozen.keys() {
            self.freeze(key, run);
        }
    }

    /// Aborts a handover if a replica has not drained its key in time.
    pub(super) fn drain_timed_out(&mut self, number: u32, run: &mut dyn Runtime) {
        if let Some(key) = self.replicas.handovers.timed_out(number) {
            self.abort_migration(key, run);
        }
    }

    /// Asks again about a key that is still frozen, because a message or the coordinator's state may be lost.
    pub(super) fn poll(&mut self, key: u32, run: &mut dyn Runtime) {
        if self.replicas.frozen.number_of(key).is_some() {
            self.freeze(key, run);
        }
    }

    fn freeze(&mut self, key: u32, run: &mut dyn Runtime) {
        if self.directory.freeze(key) {
            self.report_drained(key, run);
        }
    }

    fn report_drained(&mut self, key: u32, run: &mut dyn Runtime) {
        if let Some(number) = self.replicas.frozen.number_of(key) {
            let message = HandoverMessage::new(number, key, HandoverStep::Drained);
            self.replicas.send(COORDINATOR, message, run);
            run.wake_after(POLL_INTERVAL, Timer::Poll.key(key));
        }
    }

    fn thaw(&self, number: u32, key: u32) -> HandoverMessage {
        HandoverMessage::new(
            number,
            key,
            HandoverStep::Thaw(self.durable_placement[key as usize]),
        )
    }
}
