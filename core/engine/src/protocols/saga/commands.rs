//! Commands in flight between a saga orchestrator or 2PC coordinator and its participants.

use std::ops::RangeInclusive;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Purpose, Sampler};
use netsplit_base::time::Instant;

use crate::driver::{Address, Runtime, TimerKey};
use crate::packet::Packet;
use crate::vocabulary::{MessageKind, Outcome};

/// The key of the random draws for one attempt of a command.
fn draw_key(packet: &Packet) -> DrawKey {
    DrawKey::leg(packet.random_key, packet.attempt, 0)
}

/// The orchestrator or coordinator process that sent a command.
#[derive(Clone, Copy, Debug)]
pub struct Sender {
    /// Index of the route (caller-to-callee edge) on which the command arrived.
    pub route: u16,
    /// Index of the sending process within its node.
    pub process: u32,
}

impl Sender {
    /// Identifies the sender of the command in `packet`; `None` if error injection drops the command, which the sender will then retry.
    pub fn of(process: u32, packet: &Packet, run: &dyn Runtime) -> Option<Self> {
        let route = run.route_of(packet);
        (!run.errs(draw_key(packet))).then_some(Self { route, process })
    }

    /// Packs the sender into the `u32` address by which a state machine refers to it: `process` in the high 16 bits, `route` in the low 16.
    pub fn address(self) -> u32 {
        self.process << u16::BITS | u32::from(self.route)
    }

    /// The inverse of [`Self::address`].
    pub fn at(address: u32) -> Self {
        Self { route: address as u16, process: address >> u16::BITS }
    }

    /// Sends a reply about a transaction to this sender.
    pub fn reply<M: Clone + Send + Sync + 'static>(
        self,
        transaction: u64,
        kind: MessageKind,
        message: M,
        run: &mut dyn Runtime,
    ) {
        let address = Address { route: self.route, back: true, caller: self.process };
        let payload_handle = run.letters().post(message);
        run.converse(transaction, address, kind, payload_handle);
    }
}

/// The commands that an orchestrator or coordinator has sent and that await a response. Each counts as an in-flight attempt in the call statistics.
#[derive(Clone)]
pub struct PendingCommands<K>(SortedMap<K, u16>);

impl<K> Default for PendingCommands<K> {
    fn default() -> Self {
        Self(SortedMap::new())
    }
}

impl<K: Copy + Ord> PendingCommands<K> {
    /// Records that the command `key` was sent. `original` is false for a retry.
    pub fn start(&mut self, key: K, route: u16, original: bool, run: &mut dyn Runtime) {
        self.0.insert(key, route);
        run.attempt(route, original);
    }

    /// Records the outcome of the command `key`. Returns false if the command was not awaiting a response.
    pub fn end(&mut self, key: K, outcome: Outcome, run: &mut dyn Runtime) -> bool {
        let route = self.0.remove(&key);
        if let Some(route) = route {
            run.attempt_ended(route, outcome);
        }
        route.is_some()
    }

    /// Records a timeout for every unanswered command whose key is in `keys`.
    pub(crate) fn time_out(&mut self, keys: RangeInclusive<K>, run: &mut dyn Runtime) {
        while let Some((&key, _)) = self.0.range(keys.clone()).next() {
            self.end(key, Outcome::Timeout, run);
        }
    }

    /// Records a cancellation for every unanswered command and forgets them all. Call it when the sender crashes or loses leadership.
    pub fn clear(&mut self, run: &mut dyn Runtime) {
        for route in std::mem::take(&mut self.0).into_values() {
            run.attempt_ended(route, Outcome::Cancelled);
        }
    }
}

/// The commands that a participant is processing until their service time elapses. They hold no thread, but count as load.
#[derive(Clone)]
pub struct InService<C> {
    /// The commands by id, each with its arrival time.
    commands: SortedMap<u32, (Instant, C)>,
    /// Number of commands so far, across restarts.
    started_count: u32,
}

impl<C> Default for InService<C> {
    fn default() -> Self {
        Self { commands: SortedMap::new(), started_count: 0 }
    }
}

impl<C> InService<C> {
    /// Starts processing a command, with a service time sampled from `work`.
    ///
    /// When that time has elapsed, the driver's timer with id 0 expires. Its [`TimerKey::setting`] holds the command id to pass to [`Self::finish`].
    pub fn start(&mut self, command: C, packet: &Packet, work: &Sampler, run: &mut dyn Runtime) {
        let service_time = run.work(draw_key(packet), work);
        self.started_count += 1;
        let command_id = self.started_count;
        self.commands.insert(command_id, (run.now(), command));
        run.wake_after(service_time, TimerKey { timer: 0, setting: command_id });
        run.entered();
        run.note_load();
    }

    /// The in-progress command with the id `number`; `None` if it has finished or was lost in a crash.
    pub fn get(&self, number: u32) -> Option<&C> {
        self.commands.get(&number).map(|(_, command)| command)
    }

    /// Removes and returns a command whose service time has elapsed; `None` if it has already finished or was lost in a crash.
    pub fn finish(&mut self, number: u32, run: &mut dyn Runtime) -> Option<C> {
        let (arrival_time, command) = self.commands.remove(&number)?;
        run.left(arrival_time);
        run.note_load();
        Some(command)
    }

    /// Drops all commands.
    pub fn crash(&mut self, run: &mut dyn Runtime) {
        for (arrival_time, _) in std::mem::take(&mut self.commands).into_values() {
            run.left(arrival_time);
        }
        run.note_load();
    }

    /// The arrival times of the commands being processed, for [`crate::driver::Driver::under_way`].
    pub fn arrivals(&self) -> Vec<Instant> {
        self.commands.values().map(|(arrival_time, _)| *arrival_time).collect()
    }
}

/// Decides at random whether a participant accepts a transaction's step. Retries get the same result.
pub fn accepts(transaction: u64, step: u32, rejection_rate: f64, run: &mut dyn Runtime) -> bool {
    let Some(conversation) = run.conversation(transaction) else {
        return true;
    };
    let key = DrawKey::leg(conversation.random_key, 0, step as u16);
    !run.draw(Purpose::Refusal, key).chance(rejection_rate)
}
