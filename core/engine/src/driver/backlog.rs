//! The work that a replica does for other replicas. Each job occupies one of the process's threads for a service time.

use std::collections::VecDeque;
use std::ops::Range;

use netsplit_base::collections::{IdMap, SortedSet};

use super::Runtime;
use crate::vocabulary::RequestKind;

/// How many [`Job::Apply`] jobs may be in the thread pool, in addition to one per thread. Without these extra jobs, a busy single thread would apply
/// only one write per pass through its queue, and fall behind despite spare capacity.
const EXTRA_APPLY_JOBS: usize = 3;

/// A kind of work that a replica does for another replica.
///
/// ```text
/// quorum request --------------------------------> thread pool --> the machine receives it
/// replicated write --> backlog --> a few at a time --> thread pool --> the machine receives it
/// stored log entry --> backlog --> a few at a time --> thread pool --> the machine may apply it, in log order
/// ```
///
/// The backlog stays outside the thread pool's queue. A follower that is minutes behind therefore still serves (stale) reads, and the
/// queue limit never loses a replicated write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Job {
    /// Serves a read for a quorum coordinator. The job is rejected if the thread pool's queue is full.
    Read,
    /// Serves a write for a quorum coordinator. The job is rejected if the thread pool's queue is full.
    Write,
    /// Applies a replicated write. The queue limit does not apply.
    Apply,
}

impl Job {
    /// The reserved request type that selects the handler for this job.
    pub const fn kind(self) -> RequestKind {
        match self {
            Self::Read => RequestKind::REPLICA_READ,
            Self::Write | Self::Apply => RequestKind::REPLICA_WRITE,
        }
    }
}

/// The thread pool work that an incoming message costs before it is delivered to the state machine.
#[non_exhaustive]
pub enum Incoming<M> {
    /// The message costs no work and is delivered at once.
    Free(M),
    /// The message costs one job, and is dropped if that job is rejected or shed.
    Request(Job, M),
    /// One [`Job::Apply`] for each of these messages, which may finish in any order.
    Writes(Vec<M>),
}

/// The purpose of a running job.
#[derive(Clone)]
enum RunningJob<M> {
    Request(u32, M),
    Write(u32, M),
    /// The log entry at this position, counted from 0.
    Entry(u64),
}

/// The result of a job.
pub(super) enum JobResult<M> {
    /// A message to deliver to the state machine, with its sender's index.
    Message(u32, M),
    /// The state machine may apply more log entries.
    Entries,
}

/// The running and waiting jobs of a replica. `M` is the type of its messages.
#[derive(Clone)]
pub(super) struct Backlog<M> {
    running: IdMap<RunningJob<M>>,
    /// Replicated writes that wait for a job, each with its sender.
    queued_writes: VecDeque<(u32, M)>,
    /// The number of log entries whose work has started.
    started_entries: u64,
    /// The positions of the started entries whose work is not finished.
    unfinished_entries: SortedSet<u64>,
    /// The number of jobs submitted so far. A crash does not reset it.
    submitted_jobs: u32,
}

impl<M> Default for Backlog<M> {
    fn default() -> Self {
        Self {
            running: IdMap::default(),
            queued_writes: VecDeque::new(),
            started_entries: 0,
            unfinished_entries: SortedSet::new(),
            submitted_jobs: 0,
        }
    }
}

impl<M> Backlog<M> {
    /// The number of log entries that the machine may apply.
    pub(super) fn apply_limit(&self) -> u64 {
        self.unfinished_entries.first().copied().unwrap_or(self.started_entries)
    }

    /// Queues a message that needs thread pool work. A message that needs none is returned for immediate delivery.
    pub(super) fn receive(
        &mut self,
        from: u32,
        incoming: Incoming<M>,
        run: &mut dyn Runtime,
    ) -> Option<M> {
        match incoming {
            Incoming::Request(job, message) if run.job_threads(job) > 0 => {
                self.start_job(job, RunningJob::Request(from, message), run);
            }
            Incoming::Free(message) | Incoming::Request(_, message) => return Some(message),
            Incoming::Writes(writes) => {
                self.queued_writes.extend(writes.into_iter().map(|write| (from, write)));
                self.start_writes(run);
            }
        }
        None
    }

    /// Starts jobs for unapplied log entries. Returns true if applying takes no time, in which case the apply limit has already advanced.
    pub(super) fn start_entries(&mut self, unapplied: Range<u64>, run: &mut dyn Runtime) -> bool {
        if self.started_entries.max(unapplied.start) >= unapplied.end {
            return false;
        }
        self.started_entries = self.started_entries.max(unapplied.start);
        let threads = run.job_threads(Job::Apply) as usize;
        if threads == 0 {
            self.started_entries = unapplied.end;
            return true;
        }
        while self.started_entries < unapplied.end
            && self.unfinished_entries.len() < threads.saturating_add(EXTRA_APPLY_JOBS)
        {
            self.unfinished_entries.insert(self.started_entries);
            self.start_job(Job::Apply, RunningJob::Entry(self.started_entries), run);
            self.started_entries += 1;
        }
        false
    }

    /// Ends a job. A replicated write that was shed is queued again.
    pub(super) fn finish_job(
        &mut self,
        job_id: u32,
        completed: bool,
        run: &mut dyn Runtime,
    ) -> Option<JobResult<M>> {
        match self.running.remove(job_id)? {
            RunningJob::Request(from, message) => {
                completed.then_some(JobResult::Message(from, message))
            }
            shed if !completed => {
                self.start_job(Job::Apply, shed, run);
                None
            }
            RunningJob::Write(from, message) => {
                self.start_writes(run);
                Some(JobResult::Message(from, message))
            }
            RunningJob::Entry(position) => {
                self.unfinished_entries.remove(&position);
                Some(JobResult::Entries)
            }
        }
    }

    /// Drops all jobs. Entries that were applied stay applied, as after a checkpoint.
    pub(super) fn crash(&mut self) {
        self.started_entries = self.apply_limit();
        self.running.clear();
        self.queued_writes.clear();
        self.unfinished_entries.clear();
    }

    /// Resets the apply progress, because a replica with an empty disk must apply every entry again.
    pub(super) fn lose_disk(&mut self) {
        self.crash();
        self.started_entries = 0;
    }

    fn start_writes(&mut self, run: &mut dyn Runtime) {
        let threads = run.job_threads(Job::Apply) as usize;
        while self.running.len() < threads.saturating_add(EXTRA_APPLY_JOBS)
            && let Some((from, write)) = self.queued_writes.pop_front()
        {
            self.start_job(Job::Apply, RunningJob::Write(from, write), run);
        }
    }

    fn start_job(&mut self, job: Job, purpose: RunningJob<M>, run: &mut dyn Runtime) {
        self.submitted_jobs += 1;
        if run.start_job(self.submitted_jobs, job) {
            self.running.push(self.submitted_jobs, purpose);
        }
    }
}
