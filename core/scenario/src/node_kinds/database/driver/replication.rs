//! Option `replication`: the WAL's head is one key of a replicated store, in any mode that has a leader.
//!
//! ```text
//! append LSN 7     write HEAD = 7     acknowledged as the mode requires: async, sync or by a majority
//! read             read HEAD          served or redirected as the mode's `reads` allows
//! promotion        write BARRIER, then read HEAD
//! ```
//!
//! Each record is one entry of the store's log, so lag, failover and lost writes are the store's. The barrier makes the store apply all
//! entries of earlier leaders, so the read that follows returns the last record that survived. Every mode keeps primary order: no
//! entry of an earlier leader is applied after the barrier, where it would move the head back to a timeline that has ended.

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
    /// The first step of the promotion in a term.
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

/// The user's write that an entry of the store's log stands for; zeros if there is none.
fn label(wal: &Wal, key: u32, value: u32) -> (u32, u32) {
    match wal.record(Lsn(value)) {
        Some(Record::Committed(committed)) if key == HEAD => committed
            .value
            .map_or((0, 0), |value| (committed.request.key, value)),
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
        act: impl FnOnce(&mut dyn Driver, &mut dyn Runtime),
    ) {
        self.store
            .drive(run, &|key, value| label(wal, key, value), act);
    }

    fn submit(&mut self, purpose: Purpose, wal: &Wal, run: &mut dyn Runtime) {
        let (internal, number) = self.store.internal_task();
        // Consensus modes deduplicate writes by this number.
        let fortune = Fortune::of_request(Entity::named("wal"), self.replica, number);
        let (task, verb, key, payload) = match &purpose {
            Purpose::Barrier(_) | Purpose::Redirect(_) => {
                (internal, Verb::Write, BARRIER, Payload::Value(1))
            }
            Purpose::Head(_) => (internal, Verb::Read, HEAD, Payload::NONE),
            Purpose::Append(_, lsn) => (internal, Verb::Write, HEAD, Payload::Value(lsn.0)),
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

    /// A record of a term that has just ended is never replicated; the demotion follows.
    pub(super) fn append(&mut self, lsn: Lsn, wal: &Wal, run: &mut dyn Runtime) {
        if let Some(term) = self.term.filter(|term| self.store().leads() == Some(*term)) {
            self.submit(Purpose::Append(term, lsn), wal, run);
        }
    }

    pub(super) fn read(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        self.submit(Purpose::Read(query), wal, run);
    }

    /// A follower's store refuses the write and names the leader.
    pub(super) fn redirect(&mut self, query: Query, wal: &Wal, run: &mut dyn Runtime) {
        if self.store().leads().is_some() {
            self.held.push_back(query);
        } else {
            self.submit(Purpose::Redirect(query), wal, run);
        }
    }

    pub(super) fn poll(&mut self, wal: &Wal, run: &mut dyn Runtime) -> Option<LogEvent> {
        loop {
            let leads = self.store().leads();
            if let Some(reply) = self.store.next_reply() {
                if let Some(event) = self.take(reply, wal, run) {
                    return Some(event);
                }
            } else if self.term.is_some() && self.term != leads {
                (self.term, self.is_promoted) = (None, false);
                return Some(LogEvent::Demoted);
            } else if let (None, Some(term)) = (self.term, leads) {
                self.term = leads;
                self.submit(Purpose::Barrier(term), wal, run);
            } else if self.is_promoted || self.term.is_none() {
                return self.held.pop_front().map(LogEvent::Writable);
            } else {
                return None;
            }
        }
    }

    fn take(&mut self, reply: StoreReply, wal: &Wal, run: &mut dyn Runtime) -> Option<LogEvent> {
        let succeeded = reply.outcome.is_success();
        let current = self.term.filter(|_| succeeded);
        match self.pending.remove(&reply.task)? {
            Purpose::Barrier(term) if current == Some(term) => {
                self.submit(Purpose::Head(term), wal, run);
            }
            Purpose::Head(term) if current == Some(term) => {
                self.is_promoted = true;
                return Some(LogEvent::Promoted(Lsn(reply.value)));
            }
            Purpose::Append(term, lsn) if current == Some(term) => {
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
