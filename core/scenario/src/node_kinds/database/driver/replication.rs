//! The `replication` option. The WAL's head is stored under one key of a replicated store, which may use any leader-based mode.
//!
//! ```text
//! append LSN 7     write HEAD = 7     acknowledged as the mode requires: async, sync or by a majority
//! read             read HEAD          served or redirected as the mode's `reads` allows
//! promotion        write BARRIER, then read HEAD
//! ```
//!
//! Each WAL record is one entry in the store's log, so the database inherits the store's lag, failover and lost writes. The barrier makes the store
//! apply all entries of earlier leaders, so the following read returns the last surviving record. Every mode preserves primary order: it never applies
//! an earlier leader's entry after the barrier. Such an entry would move the head back to a timeline that has ended.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{Entity, RandomKey};
use netsplit_engine::driver::{Driver, EmbeddedStore, Runtime, StoreReply, TaskId};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::Verb;

use super::Query;
use super::log::LogEvent;
use super::wal::{Lsn, Record, Wal};

/// The store's keys.
const HEAD_KEY: u32 = 0;
const BARRIER_KEY: u32 = 1;

/// The reason for a request to the store.
#[derive(Clone)]
enum RequestPurpose {
    /// The first step of a promotion in this term: writes the barrier.
    Barrier(u64),
    /// The second step of the promotion: reads the head.
    Head(u64),
    Append(u64, Lsn),
    Read(Query),
    /// Finds out where the primary is.
    Redirect(Query),
}

/// The store of one process, and the requests that it has not answered.
#[derive(Clone)]
pub(super) struct Replication {
    store: EmbeddedStore,
    replica: u32,
    /// The term in which the store leads.
    leader_term: Option<u64>,
    is_promoted: bool,
    pending: SortedMap<TaskId, RequestPurpose>,
    /// Writes that arrived during the promotion.
    deferred_writes: VecDeque<Query>,
}

/// The key and value of the user write that an entry in the store's log represents, or zeros if it represents none.
fn user_write(wal: &Wal, key: u32, value: u32) -> (u32, u32) {
    match wal.record(Lsn(value)) {
        Some(Record::Committed(commit)) if key == HEAD_KEY => {
            commit.value.map_or((0, 0), |value| (commit.request.key, value))
        }
        Some(_) | None => (0, 0),
    }
}

impl Replication {
    pub(super) fn new(store: Box<dyn Driver>, replica: u32) -> Self {
        Self {
            store: EmbeddedStore::new(store),
            replica,
            leader_term: None,
            is_promoted: false,
            pending: SortedMap::new(),
            deferred_writes: VecDeque::new(),
        }
    }

    pub(super) fn store(&self) -> &dyn Driver {
        self.store.driver()
    }

    pub(super) fn store_mut(&mut self) -> &mut dyn Driver {
        self.store.driver_mut()
    }

    pub(super) fn session_position(&self) -> u32 {
        self.store.position()
    }

    pub(super) fn drive(
        &mut self,
        wal: &Wal,
        run: &mut dyn Runtime,
        action: impl FnOnce(&mut dyn Driver, &mut dyn Runtime),
    ) {
        self.store.drive(run, &|key, value| user_write(wal, key, value), action);
    }

    fn submit(&mut self, purpose: RequestPurpose, wal: &Wal, run: &mut dyn Runtime) {
        let (internal_task, number) = self.store.internal_task();
        // Consensus modes deduplicate writes by this number.
        let random_key = RandomKey::of_request(Entity::named("wal"), self.replica, number);
        let (task, verb, key, payload) = match &purpose {
            RequestPurpose::Barrier(_) | RequestPurpose::Redirect(_) => {
                (internal_task, Verb::Write, BARRIER_KEY, Payload::Value(1))
            }
            RequestPurpose::Head(_) => (internal_task, Verb::Read, HEAD_KEY, Payload::NONE),
            RequestPurpose::Append(_, lsn) => {
                (internal_task, Verb::Write, HEAD_KEY, Payload::Value(lsn.0))
            }
            RequestPurpose::Read(query) => {
                let session = Payload::Session(query.request.payload().session());
                (query.task, Verb::Read, HEAD_KEY, session)
            }
        };
        let request = Request { verb, key, ..Request::synthetic(random_key).with_payload(payload) };
        self.pending.insert(task, purpose);
        self.drive(wal, run, |store, run| store.act(task, &request, run));
    }

    /// Replicates a record. If the term has just ended, the record is dropped, and the next poll reports the demotion.
    pub(super) fn append(&mut self, lsn: Lsn, wal: &Wal, run: &mut dyn Runtime) {
        if let Some(term) = self.leader_term.filter(|term| self.store().leads() == Some(*term)) {
            self.submit(RequestPurpose::Append(term, lsn), wal, run);
        }
    }

    pub(super) fn read(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        self.submit(RequestPurpose::Read(query), wal, run);
    }

    /// Holds a write during a promotion. On a follower, passes the write to the store, which rejects it and names the leader.
    pub(super) fn redirect_write(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        if self.store().leads().is_some() {
            self.deferred_writes.push_back(query);
        } else {
            self.submit(RequestPurpose::Redirect(query), wal, run);
        }
    }

    pub(super) fn poll(&mut self, wal: &Wal, run: &mut dyn Runtime) -> Option<LogEvent> {
        loop {
            let leader_term = self.store().leads();
            if let Some(reply) = self.store.next_reply() {
                if let Some(event) = self.handle_reply(reply, wal, run) {
                    return Some(event);
                }
            } else if self.leader_term.is_some() && self.leader_term != leader_term {
                (self.leader_term, self.is_promoted) = (None, false);
                return Some(LogEvent::Demoted);
            } else if let (None, Some(term)) = (self.leader_term, leader_term) {
                self.leader_term = leader_term;
                self.submit(RequestPurpose::Barrier(term), wal, run);
            } else if self.is_promoted || self.leader_term.is_none() {
                return self.deferred_writes.pop_front().map(LogEvent::Writable);
            } else {
                return None;
            }
        }
    }

    fn handle_reply(
        &mut self,
        reply: StoreReply,
        wal: &Wal,
        run: &mut dyn Runtime,
    ) -> Option<LogEvent> {
        let succeeded = reply.outcome.is_success();
        let confirmed_term = self.leader_term.filter(|_| succeeded);
        match self.pending.remove(&reply.task)? {
            RequestPurpose::Barrier(term) if confirmed_term == Some(term) => {
                self.submit(RequestPurpose::Head(term), wal, run);
            }
            RequestPurpose::Head(term) if confirmed_term == Some(term) => {
                self.is_promoted = true;
                return Some(LogEvent::Promoted(Lsn(reply.value)));
            }
            RequestPurpose::Append(term, lsn) if confirmed_term == Some(term) => {
                return Some(LogEvent::Acknowledged(lsn));
            }
            RequestPurpose::Read(query) if succeeded => {
                return Some(LogEvent::Readable(query, Lsn(reply.value)));
            }
            RequestPurpose::Read(query) | RequestPurpose::Redirect(query) => {
                run.reply(query.task, reply.outcome, reply.value);
            }
            RequestPurpose::Barrier(_) | RequestPurpose::Head(_) | RequestPurpose::Append(..) => {}
        }
        None
    }

    pub(super) fn crash(&mut self, wal: &Wal, run: &mut dyn Runtime) {
        (self.leader_term, self.is_promoted) = (None, false);
        self.pending.clear();
        self.deferred_writes.clear();
        self.drive(wal, run, |store, run| store.crash(run));
    }
}
