//! Makes WAL records durable, on a local disk or through replication, and tracks whether this process is the primary.

use std::collections::VecDeque;
use std::ops::Deref;
use std::sync::Arc;

use netsplit_base::random::RandomKey;
use netsplit_engine::driver::operation_keys::{request_key, with_random_key};
use netsplit_engine::driver::{Driver, Runtime};
use netsplit_engine::kernel::Disk;
use netsplit_engine::payload_store::{PayloadStore, Shared};
use netsplit_engine::vocabulary::Observed;

use super::Query;
use super::replication::Replication;
use super::wal::{Checkpoint, Lsn, Record, Wal};
use crate::node_kinds::database::settings::{Settings, Storage};

/// A change of the log that the driver must handle.
#[derive(Clone)]
pub(super) enum LogEvent {
    /// This process is now the primary, and its log ends at this LSN.
    Promoted(Lsn),
    /// This process is no longer the primary. The fate of its unacknowledged records is unknown.
    Demoted,
    /// The records up to this LSN are durable.
    Acknowledged(Lsn),
    /// A read may see the log up to this LSN.
    Readable(Query, Lsn),
    /// A write that was held during a promotion can now be routed again.
    Writable(Query),
}

/// One process's access to the WAL.
#[derive(Clone)]
pub(super) struct Log {
    wal: Shared<Wal>,
    /// The timeline and the last record, while this process is the primary.
    tail: Option<(usize, Lsn)>,
    acknowledged_lsn: Lsn,
    /// The records of an unreplicated database.
    disk: Disk<Lsn, ()>,
    /// The random key of the first request that waits for the next sync.
    sync_key: Option<RandomKey>,
    /// True if records are acknowledged before they reach the disk.
    is_volatile: bool,
    replication: Option<Replication>,
    events: VecDeque<LogEvent>,
}

impl Log {
    pub(super) fn new(settings: &Settings, number: u32, processes: u32) -> Self {
        let replication = match &settings.storage {
            Storage::Disk | Storage::Memory => None,
            Storage::Replicated(store) => {
                Some(Replication::new(store.driver(number, processes), number))
            }
        };
        Self {
            wal: Shared::default(),
            tail: None,
            acknowledged_lsn: Lsn::default(),
            disk: Disk::default(),
            sync_key: None,
            is_volatile: matches!(settings.storage, Storage::Memory),
            replication,
            events: VecDeque::new(),
        }
    }

    pub(super) fn wal(&self) -> impl Deref<Target = Wal> {
        self.wal.read()
    }

    pub(super) fn checkpoint(&self, head: Lsn, run: &dyn Runtime) -> Checkpoint {
        self.wal.write().checkpoint(head, run)
    }

    pub(super) fn mark_published(&self, lsn: Lsn) {
        self.wal.write().mark_published(lsn);
    }

    pub(super) fn is_primary(&self) -> bool {
        self.tail.is_some()
    }

    /// The timeline to which the primary appends.
    pub(super) fn timeline(&self) -> u32 {
        self.tail.map_or(0, |(timeline, _)| timeline as u32)
    }

    /// The last record of the primary, durable or not.
    pub(super) fn last_lsn(&self) -> Lsn {
        self.tail.map_or(self.acknowledged_lsn, |(_, last_lsn)| last_lsn)
    }

    pub(super) fn acknowledged_lsn(&self) -> Lsn {
        self.acknowledged_lsn
    }

    /// The session position that includes all acknowledged records.
    pub(super) fn session_position(&self) -> u32 {
        self.replication.as_ref().map_or(0, Replication::session_position)
    }

    /// Appends a record on the primary. `observations` are emitted when a replica first makes the record visible.
    pub(super) fn append(
        &mut self,
        record: Arc<Record>,
        observations: Vec<Observed>,
        run: &mut dyn Runtime,
    ) -> Lsn {
        let Some((timeline, previous)) = self.tail else {
            return self.acknowledged_lsn;
        };
        self.sync_key = self.sync_key.or_else(|| match &*record {
            Record::Committed(commit) => Some(request_key(&commit.request, 0)),
            Record::Prepared(prepared) => Some(request_key(&prepared.request, 1)),
            Record::RolledBack(branch) => run.transaction_key(branch.transaction, branch.part, 0),
            Record::Relayed(_) => None,
        });
        let tail = (timeline, previous);
        let lsn = self.wal.write().append(tail, record, observations);
        self.tail = Some((timeline, lsn));
        if let Some(replication) = &mut self.replication {
            replication.append(lsn, &self.wal.read(), run);
        } else {
            self.disk.append(lsn);
            if self.is_volatile {
                self.events.push_back(LogEvent::Acknowledged(lsn));
            }
        }
        lsn
    }

    /// Asks how much of the log a read may see. The read fails instead if this replica may not serve it.
    pub(super) fn request_read(&mut self, query: Query, run: &mut dyn Runtime) {
        if let Some(replication) = &mut self.replication {
            replication.read(query, &self.wal.read(), run);
        } else {
            let event = LogEvent::Readable(query, self.acknowledged_lsn);
            self.events.push_back(event);
        }
    }

    /// Handles a write that arrives while this process is not the primary.
    pub(super) fn redirect_write(&mut self, query: Query, run: &mut dyn Runtime) {
        if let Some(replication) = &mut self.replication {
            replication.redirect_write(query, &self.wal.read(), run);
        }
    }

    /// Emits the observations of the records up to `head`, whose effects are about to become visible.
    pub(super) fn emit_observations(&self, head: Lsn, run: &mut dyn Runtime) {
        self.wal.write().emit_observations(head, run);
    }

    /// Returns the next log event. If there is none, starts one fsync for all new records (group commit).
    pub(super) fn poll(&mut self, run: &mut dyn Runtime) -> Option<LogEvent> {
        let event = match &mut self.replication {
            Some(replication) => replication.poll(&self.wal.read(), run),
            None => self.events.pop_front(),
        };
        match event {
            Some(LogEvent::Promoted(head)) => {
                self.tail = Some((self.wal.write().fork_timeline(head, run), head));
                self.acknowledged_lsn = head;
            }
            Some(LogEvent::Demoted) => self.tail = None,
            Some(LogEvent::Acknowledged(lsn)) => {
                self.acknowledged_lsn = self.acknowledged_lsn.max(lsn);
                if let Some((timeline, _)) = self.tail {
                    let mut wal = self.wal.write();
                    wal.acknowledge(timeline, self.acknowledged_lsn);
                }
            }
            Some(LogEvent::Readable(..) | LogEvent::Writable(_)) => {}
            None => {
                if self.disk.begin_sync() {
                    with_random_key(run, self.sync_key.take(), |run| run.sync());
                }
            }
        }
        event
    }

    /// Passes an input to the replication protocol, if there is one.
    pub(super) fn drive_replication(
        &mut self,
        run: &mut dyn Runtime,
        action: impl FnOnce(&mut dyn Driver, &mut dyn Runtime),
    ) {
        if let Some(replication) = &mut self.replication {
            replication.drive(&self.wal.read(), run, action);
        }
    }

    fn durable_lsn(&self) -> Lsn {
        self.disk.durable().last().copied().unwrap_or_default()
    }

    /// Takes the log that the replicas of a node share.
    pub(super) fn attach(&mut self, node: u16, storage: &mut PayloadStore) {
        if self.replication.is_some() {
            self.wal = storage.shared(node);
        }
    }

    pub(super) fn recover(&mut self, node: u16, incarnation: u32, run: &mut dyn Runtime) {
        self.attach(node, run.letters());
        if self.replication.is_some() {
            self.drive_replication(run, |store, run| store.recover(incarnation, run));
        } else {
            self.events.push_back(LogEvent::Promoted(self.durable_lsn()));
        }
    }

    pub(super) fn handle_synced(&mut self, run: &mut dyn Runtime) {
        if self.replication.is_some() {
            self.drive_replication(run, |store, run| store.synced(run));
        } else {
            self.disk.end_sync();
            let event = LogEvent::Acknowledged(self.durable_lsn());
            self.events.push_back(event);
        }
    }

    pub(super) fn crash(&mut self, run: &mut dyn Runtime) {
        self.tail = None;
        self.disk.crash();
        if let Some(replication) = &mut self.replication {
            replication.crash(&self.wal.read(), run);
        }
    }

    pub(super) fn lose_disk(&mut self) {
        self.disk = Disk::default();
        if let Some(replication) = &mut self.replication {
            replication.store_mut().lose_disk();
        } else {
            self.wal = Shared::default();
        }
    }

    /// The LSN from which the next primary is expected to start.
    pub(super) fn surviving_head(&self) -> Lsn {
        if self.replication.is_some() || self.is_primary() {
            self.wal().acknowledged_lsn()
        } else {
            self.durable_lsn()
        }
    }

    pub(super) fn stored_commits(&self) -> Option<Vec<(u32, u32, u32)>> {
        self.replication.as_ref()?;
        self.wal().stored_commits()
    }

    pub(super) fn record_count(&self) -> u64 {
        let replication = self.replication.as_ref();
        replication.map_or(self.disk.records(), |replication| replication.store().records())
    }

    pub(super) fn must_hand_over(&self) -> Option<bool> {
        self.replication.as_ref()?.store().must_hand_over()
    }

    pub(super) fn leader_term(&self) -> Option<u64> {
        let replication = self.replication.as_ref();
        replication.map_or(Some(0), |replication| replication.store().leads())
    }

    pub(super) fn configure(&mut self, settings: &Settings) {
        self.is_volatile = matches!(settings.storage, Storage::Memory);
        if let (Some(replication), Storage::Replicated(store)) =
            (&mut self.replication, &settings.storage)
        {
            replication.store_mut().configure(&**store);
        }
    }
}
