//! Plain reads and writes: each key has one value, as in a store. A write is a transaction of one statement that takes no locks.

use netsplit_base::random::DrawKey;
use netsplit_engine::driver::{Runtime, TimerKey};
use netsplit_engine::vocabulary::{Outcome, Verb};

use super::commit::Completion;
use super::wal::{CommitRecord, Lsn};
use super::{DatabaseDriver, Query, timers};

impl DatabaseDriver {
    /// Spends the service time of a plain request, unless the node's handlers have done so.
    pub(super) fn begin_plain(&mut self, query: Query, run: &mut dyn Runtime) {
        let Some(times) = &self.settings.plain_times else {
            return self.dispatch_query(query, run);
        };
        let request = &query.request;
        let sampler = if request.verb.mutates() { &times.write } else { &times.read };
        let service_time = run.work(DrawKey::leg(request.random_key, request.attempt, 0), sampler);
        run.note_work(query.task, request.request, service_time);
        self.last_request_number += 1;
        self.plain_requests.insert(self.last_request_number, (query, service_time));
        let key = TimerKey { timer: timers::PLAIN_REQUEST, setting: self.last_request_number };
        run.wake_after(service_time, key);
    }

    pub(super) fn finish_plain_work(&mut self, number: u32, run: &mut dyn Runtime) {
        if let Some((query, service_time)) = self.plain_requests.remove(&number) {
            run.note_worked(query.task, service_time);
            self.dispatch_query(query, run);
        }
    }

    pub(super) fn read_plain(&self, query: Query, head: Lsn, run: &mut dyn Runtime) {
        let value = self.log.wal().value_at(head, query.request.key);
        run.reply(query.task, Outcome::Success, value.unwrap_or(0));
    }

    pub(super) fn write_plain(&mut self, query: Query, run: &mut dyn Runtime) {
        let request = query.request;
        if request.verb == Verb::CompareAndSet
            && self.log.wal().value_at(self.log.last_lsn(), request.key) != request.expected()
        {
            return self.when_acknowledged(Completion::Reply(query, Outcome::Conflict, 0), run);
        }
        let commit = CommitRecord {
            request,
            at: run.local_now(),
            number: 0,
            writes: Vec::new(),
            value: Some(request.written()),
            branch: None,
        };
        let reply = Completion::Reply(query, Outcome::Success, 0);
        self.commit(commit, Vec::new(), reply, run);
    }
}
