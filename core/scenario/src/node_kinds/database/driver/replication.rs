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

use netsplit_base::internal::SortedMap;
use netsplit_base::luck::{Entity, Fortune};
use netsplit_engine::driver::{Driver, EmbeddedStore, Runtime, StoreReply, TaskId};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::Verb;

use super::Query;
use super::log::LogEvent;
use super::wal::{Lsn, Record, Wal};

/// The store's keys.
const HEAD: u32 = 0;
const BARRIER: u32 = 1;

/// The reason for a request to the store.
enum Purpose {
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
pub(super) struct Replication {
    store: EmbeddedStore,
    replica: u32,
    /// The term in which the store leads.
    term: Option<u64>,
    is_promoted: bool,
    pending: SortedMap<TaskId, Purpose>,
    /// Writes that arrived during the promotion.
    held: VecDeque<Query>,
}

/// The key and value of the user write that an entry in the store's log represents, or zeros if it represents none.
fn user_write(wal: &Wal, key: u32, value: u32) -> (u32, u32) {
    match wal.record(Lsn(value)) {
        Some(Record::Committed(commit)) if key == HEAD => commit
            .value
            .map_or((0, 0), |value| (commit.request.key, value)),
        Some(_) | None => (0, 0),
    }
}

impl Replication {
    pub(super) fn new(store: Box<dyn Driver>, replica: u32) -> Self {
        Self {
            store: EmbeddedStore::new(store),
            replica,
            term: None,
            is_promoted: false,
            pending: SortedMap::new(),
            held: VecDeque::new(),
        }
    }

    pub(super) fn store(&self) -> &dyn Driver {
        self.store.driver()
    }

    pub(super) fn store_mut(&mut self) -> &mut dyn Driver {
        self.store.driver_mut()
    }

    pub(super) fn position(&self) -> u32 {
        self.store.position()
    }

    pub(super) fn drive(
        &mut self,
        wal: &Wal,
        run: &mut dyn Runtime,
        action: impl FnOnce(&mut dyn Driver, &mut dyn Runtime),
    ) {
        self.store
            .drive(run, &|key, value| user_write(wal, key, value), action);
    }

    fn submit(&mut self, purpose: Purpose, wal: &Wal, run: &mut dyn Runtime) {
        let (internal_task, number) = self.store.internal_task();
        // Consensus modes deduplicate writes by this number.
        let fortune = Fortune::of_request(Entity::named("wal"), self.replica, number);
        let (task, verb, key, payload) = match &purpose {
            Purpose::Barrier(_) | Purpose::Redirect(_) => {
                (internal_task, Verb::Write, BARRIER, Payload::Value(1))
            }
            Purpose::Head(_) => (internal_task, Verb::Read, HEAD, Payload::NONE),
            Purpose::Append(_, lsn) => (internal_task, Verb::Write, HEAD, Payload::Value(lsn.0)),
            Purpose::Read(query) => {
                let session = Payload::Session(query.request.payload().session());
                (query.task, Verb::Read, HEAD, session)
            }
        };
        let request = Request {
            verb,
            key,
            ..Request::internal(fortune).with_payload(payload)
        };
        self.pending.insert(task, purpose);
        self.drive(wal, run, |store, run| store.act(task, &request, run));
    }

    /// Replicates a record. If the term has just ended, the record is dropped, and the next poll reports the demotion.
    pub(super) fn append(&mut self, lsn: Lsn, wal: &Wal, run: &mut dyn Runtime) {
        if let Some(term) = self.term.filter(|term| self.store().leads() == Some(*term)) {
            self.submit(Purpose::Append(term, lsn), wal, run);
        }
    }

    pub(super) fn read(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        self.submit(Purpose::Read(query), wal, run);
    }

    /// Holds a write during a promotion. On a follower, passes the write to the store, which rejects it and names the leader.
    pub(super) fn redirect(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        if self.store().leads().is_some() {
            self.held.push_back(query);
        } else {
            self.submit(Purpose::Redirect(query), wal, run);
        }
    }

    pub(super) fn poll(&mut self, wal: &Wal, run: &mut dyn Runtime) -> Option<LogEvent> {
        loop {
            let leader_term = self.store().leads();
            if let Some(reply) = self.store.next_reply() {
                if let Some(event) = self.handle_reply(reply, wal, run) {
                    return Some(event);
                }
            } else if self.term.is_some() && self.term != leader_term {
                (self.term, self.is_promoted) = (None, false);
                return Some(LogEvent::Demoted);
            } else if let (None, Some(term)) = (self.term, leader_term) {
                self.term = leader_term;
                self.submit(Purpose::Barrier(term), wal, run);
            } else if self.is_promoted || self.term.is_none() {
                return self.held.pop_front().map(LogEvent::Writable);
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
        let confirmed_term = self.term.filter(|_| succeeded);
        match self.pending.remove(&reply.task)? {
            Purpose::Barrier(term) if confirmed_term == Some(term) => {
                self.submit(Purpose::Head(term), wal, run);
            }
            Purpose::Head(term) if confirmed_term == Some(term) => {
                self.is_promoted = true;
                return Some(LogEvent::Promoted(Lsn(reply.value)));
            }
            Purpose::Append(term, lsn) if confirmed_term == Some(term) => {
                return Some(LogEvent::Acknowledged(lsn));
            }
            Purpose::Read(query) if succeeded => {
                return Some(LogEvent::Readable(query, Lsn(reply.value)));
            }
            Purpose::Read(query) | Purpose::Redirect(query) => {
                run.reply(query.task, reply.outcome, reply.value);
            }
            Purpose::Barrier(_) | Purpose::Head(_) | Purpose::Append(..) => {}
        }
        None
    }

    pub(super) fn crash(&mut self, wal: &Wal, run: &mut dyn Runtime) {
        (self.term, self.is_promoted) = (None, false);
        self.pending.clear();
        self.held.clear();
        self.drive(wal, run, |store, run| store.crash(run));
    }
}
