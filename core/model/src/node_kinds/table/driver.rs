//! The process of a table: transactions, a disk, and the relay of the outbox.

use std::collections::BTreeMap;

use netsplit_base::time::Span;
use netsplit_engine::driver::{
    Driver, MachineSettings, Outgoing, Relay, Runtime, TaskId, TimerKey, begin_sync,
};
use netsplit_engine::kernel::Disk;
use netsplit_engine::letters::Letter;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName};

use super::plan::Settings;

/// Rows, and the events that were written with them.
pub(super) struct TableDriver {
    settings: Settings,
    /// Values by key.
    rows: BTreeMap<u32, u32>,
    relay: Relay,
    disk: Disk<Record, (TaskId, u32, Request)>,
    /// Transactions so far, of all lives.
    transactions: u32,
    /// Events that were published since the disk was last told.
    unnoted: u32,
}

/// A record on the disk.
#[derive(Clone, Copy)]
enum Record {
    /// A transaction: a row, and with an outbox the event of it.
    Committed { transaction: u32, request: Request },
    /// The events up to this one are published.
    Relayed(u32),
}

impl TableDriver {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings,
            rows: BTreeMap::new(),
            relay: Relay::default(),
            disk: Disk::default(),
            transactions: 0,
            unnoted: 0,
        }
    }

    /// The event of a transaction is durable, as the row is.
    fn relay(&mut self, transaction: u32, request: Request, run: &mut dyn Runtime) {
        if let Some(poll) = self.settings.poll {
            let event = Outgoing {
                program: 0,
                request,
            };
            let pause = self.settings.checkpoint.map_or(poll, |_| Span::ZERO);
            self.relay.add(transaction, event, pause, run);
        }
    }

    fn note_relayed(&mut self, event: u32, run: &mut dyn Runtime) {
        self.unnoted += 1;
        if self.unnoted >= self.settings.checkpoint.unwrap_or(1) {
            self.unnoted = 0;
            self.disk.append(Record::Relayed(event));
            begin_sync(&mut self.disk, run);
        }
    }

    /// The durable transactions that the disk does not mark as relayed.
    fn outbox(&self) -> BTreeMap<u32, Request> {
        let mut waiting = BTreeMap::new();
        for record in self.disk.durable() {
            match *record {
                Record::Committed {
                    transaction,
                    request,
                } => waiting.extend([(transaction, request)]),
                Record::Relayed(event) => waiting = waiting.split_off(&(event + 1)),
            }
        }
        waiting
    }

    fn report(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Keys, self.rows.len() as u64)]);
        if self.settings.poll.is_some() {
            run.report(&[(ReportName::Backlog, self.relay.waiting())]);
        }
    }
}

impl Driver for TableDriver {
    /// The relay goes on with what it had not published, or does not know to be.
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        for record in self.disk.durable() {
            if let Record::Committed { request, .. } = record {
                self.rows.insert(request.key, request.written());
            }
        }
        for (transaction, request) in self.outbox() {
            self.relay(transaction, request, run);
        }
        self.report(run);
    }

    fn deferred_requests(&self) -> Vec<u32> {
        let outbox = self.settings.poll.map(|_| self.outbox());
        let requests = outbox.into_iter().flat_map(BTreeMap::into_values);
        requests.map(|request| request.request).collect()
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if !request.verb.mutates() {
            let value = self.rows.get(&request.key).copied();
            return run.reply(task, Outcome::Success, value.unwrap_or(0));
        }
        self.transactions += 1;
        let transaction = self.transactions;
        self.disk.append(Record::Committed {
            transaction,
            request: *request,
        });
        // It cannot be durable yet.
        self.disk.wait((task, transaction, *request));
        begin_sync(&mut self.disk, run);
    }

    /// The relay has published an event, or has not.
    fn finished(&mut self, _: u16, _: &Request, outcome: Outcome, _: u32, run: &mut dyn Runtime) {
        let poll = self.settings.poll.unwrap_or_default();
        if let Some(event) = self.relay.finished(outcome, poll, run) {
            self.note_relayed(event, run);
        }
        self.report(run);
    }

    fn receive(&mut self, _: u32, _: &Packet, _: Letter, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        let poll = self.settings.poll.unwrap_or_default();
        self.relay.timer(key, poll, run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some((task, transaction, request)) = self.disk.next_ready() {
            run.observe(Observed::Stored {
                key: request.key,
                value: request.written(),
                timestamp: u64::from(transaction),
                coordinator: 0,
            });
            self.rows.insert(request.key, request.written());
            run.reply(task, Outcome::Success, 0);
            self.relay(transaction, request, run);
        }
        begin_sync(&mut self.disk, run);
        self.report(run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        self.rows.clear();
        self.relay.crash();
        self.unnoted = 0;
        self.report(run);
    }

    fn lose_disk(&mut self) {
        self.disk = Disk::default();
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.as_any().downcast_ref::<Settings>() {
            self.settings = *settings;
        }
    }
}
