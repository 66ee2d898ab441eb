//! The process of a store of mode `single`, see [`netsplit_machines::replication::SingleNode`].

use netsplit_engine::driver::operation_keys::{request_key, with_random_key};
use netsplit_engine::driver::{
    Checkpoint, Driver, MachineSettings, Runtime, TaskId, TimerKey, begin_sync, end_sync,
};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName, Verb, written_by};
use netsplit_machines::replication::{Input, Output, Record, SingleNode, SingleReply};

use super::SingleSettings;
use super::keys::Deduplicator;

/// The machine and its disk.
#[derive(Clone, Default)]
pub(super) struct SingleDriver {
    machine: SingleNode,
    disk: Disk<Record, PendingReply>,
    checkpoint: Checkpoint<u32, Record>,
    /// The writes of an erased disk, until they are observed as lost.
    erased: Vec<Record>,
    durable: bool,
    /// A buffer that every step reuses.
    outputs: Vec<Output<TaskId>>,
    /// Each request writes a unique value, so its record serves as its idempotency key.
    idempotency_keys: Option<Deduplicator<Record>>,
}

/// A reply that waits for the disk.
#[derive(Clone, Copy, Debug)]
struct PendingReply {
    task: TaskId,
    reply: SingleReply,
    /// The write that the reply acknowledges, if any.
    write: Option<Record>,
}

impl PendingReply {
    fn send(self, keys: Option<&mut Deduplicator<Record>>, run: &mut dyn Runtime) {
        let (outcome, value) = match self.reply {
            SingleReply::Value(value) => (Outcome::Success, value.unwrap_or(0)),
            SingleReply::Written => (Outcome::Success, 0),
            SingleReply::Differs => (Outcome::Conflict, 0),
        };
        run.reply(self.task, outcome, value);
        if let Some((keys, record)) = keys.zip(self.write) {
            let request = record.value.saturating_sub(written_by(0));
            keys.record_outcome(record, request, (outcome, 0), run);
        }
    }
}

impl SingleDriver {
    pub(super) fn new(settings: &SingleSettings) -> Self {
        Self {
            durable: settings.durable,
            idempotency_keys: settings.idempotency.clone().map(Deduplicator::new),
            ..Self::default()
        }
    }

    /// Passes an input to the state machine and executes its outputs.
    fn step(&mut self, input: Input<TaskId>, run: &mut dyn Runtime) {
        let write = match input {
            Input::Write { record, .. } | Input::CompareAndSet { record, .. } => Some(record),
            Input::Read { .. } | Input::Synced { .. } => None,
        };
        let mut outputs = std::mem::take(&mut self.outputs);
        self.machine.step(self.durable, input, &mut outputs);
        let mut needs_sync = false;
        for output in outputs.drain(..) {
            match output {
                Output::Persist(record) => self.disk.append(record),
                Output::Sync => needs_sync = true,
                Output::Reply { request, answer } => {
                    let reply = PendingReply { task: request, reply: answer, write };
                    self.send_reply(reply, needs_sync, run);
                }
            }
        }
        self.outputs = outputs;
        begin_sync(&mut self.disk, run);
        self.report_gauges(run);
    }

    fn send_reply(&mut self, reply: PendingReply, needs_sync: bool, run: &mut dyn Runtime) {
        let ready_reply = if needs_sync { self.disk.wait(reply) } else { Some(reply) };
        if let Some(reply) = ready_reply {
            reply.send(self.idempotency_keys.as_mut(), run);
        }
    }

    fn report_gauges(&self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Keys, self.machine.keys()),
            (ReportName::Unsynced, self.machine.unsynced()),
        ]);
    }
}

impl Driver for SingleDriver {
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        let log = self.checkpoint.compact(self.disk.durable(), |latest, record| {
            latest.insert(record.key, record);
        });
        self.machine = SingleNode::recover(&log);
        self.report_gauges(run);
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        let key = request.key;
        let record = Record { key, value: request.written() };
        let keys = self.idempotency_keys.as_mut().filter(|_| request.verb.mutates());
        if keys.is_some_and(|keys| !keys.admit_write(task, record, run)) {
            return;
        }
        let input = match request.verb {
            Verb::Read => Input::Read { request: task, key },
            Verb::Write | Verb::Event => Input::Write { request: task, record },
            Verb::CompareAndSet => {
                Input::CompareAndSet { request: task, expected: request.expected(), record }
            }
        };
        with_random_key(run, Some(request_key(request, 0)), |run| self.step(input, run));
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, _: TimerKey, _: &mut dyn Runtime) {}

    /// Sends the replies that waited for the sync.
    fn synced(&mut self, run: &mut dyn Runtime) {
        let records = end_sync(&mut self.disk, run);
        self.step(Input::Synced { records }, run);
        while let Some(reply) = self.disk.next_ready() {
            reply.send(self.idempotency_keys.as_mut(), run);
        }
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        let unsynced = if self.durable { &[] } else { self.disk.fresh() };
        for &Record { key, value } in std::mem::take(&mut self.erased).iter().chain(unsynced) {
            run.observe(Observed::Lost { key, value });
        }
        self.disk.crash();
        if let Some(keys) = &mut self.idempotency_keys {
            keys.crash(self.disk.durable());
        }
        self.machine = SingleNode::default();
        self.report_gauges(run);
    }

    fn lose_disk(&mut self) {
        self.erased = std::mem::take(&mut self.disk).durable().to_vec();
        self.checkpoint = Checkpoint::default();
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<SingleSettings>() {
            self.durable = settings.durable;
        }
    }
}
