//! The driver of a lock service: grants, waiters and lease expiry.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::driver::replicated_log::{self, Cursor, LeadershipChange, ReplicatedLog};
use netsplit_engine::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{CallId, Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{LeaseChange, Observed, Outcome, ReportName};
use netsplit_machines::resilience::Deadline;
use netsplit_machines::transactions::leases::{Grant, Leases};

use super::plan::Settings;

/// A call, and the number of its attempt.
type AttemptId = (CallId, u16);

/// The locks, and the timers of their leases.
#[derive(Clone)]
pub(super) struct LocksDriver {
    settings: Settings,
    leases: Leases<LockRequest>,
    /// The active leases by fencing token, which also identifies their timers.
    active_leases: SortedMap<u32, Lease>,
    /// The incarnation: the number of crashes so far.
    life: u32,
    /// The replicated log, or `None` for a single instance. A grant waits in the log until it is committed.
    log: Option<Box<ReplicatedLog<Entry, Grant<LockRequest>>>>,
    /// Requests for a lock that have no response yet, each with its key. A duplicated datagram gives an attempt two tasks.
    pending_requests: SortedMap<AttemptId, Vec<(TaskId, u32)>>,
    /// The token of each running lease, by the attempt that acquired it.
    tokens: SortedMap<AttemptId, u32>,
    cursor: Cursor,
    checkpoint: Checkpoint,
}

/// The state of the replicated log up to the cursor.
#[derive(Clone, Default)]
struct Checkpoint {
    last_token: u32,
    leases: SortedMap<u32, Lease>,
}

/// An entry of the replicated log.
#[derive(Clone, Copy)]
enum Entry {
    Granted { token: u32, lease: Lease },
    Ended { token: u32 },
}

/// An active lease.
#[derive(Clone, Copy)]
struct Lease {
    attempt: AttemptId,
    key: u32,
    /// The client request that the lock holder is serving.
    request: u32,
}

/// A request for a lock.
#[derive(Clone, Copy)]
struct LockRequest {
    task: TaskId,
    /// The client request that needs the lock.
    request: u32,
    requested_at: Instant,
    attempt: AttemptId,
    /// The caller's propagated deadline, on the local clock.
    deadline: Deadline,
}

impl LockRequest {
    fn lease(self, key: u32) -> Lease {
        Lease { attempt: self.attempt, key, request: self.request }
    }
}

/// The lease expiry timer. Its generation is the fencing token.
const LEASE_TIMER: u32 = replicated_log::TIMERS;

/// The timer that ends the wait after a restart. Its generation is the incarnation.
const RESTART_WAIT_TIMER: u32 = LEASE_TIMER + 1;

impl LocksDriver {
    pub(super) fn new(settings: Settings, number: u32, replicas: u32) -> Self {
        Self {
            settings,
            leases: Leases::default(),
            active_leases: SortedMap::new(),
            life: 0,
            log: (replicas > 1).then(|| Box::new(ReplicatedLog::new(number, replicas))),
            pending_requests: SortedMap::new(),
            tokens: SortedMap::new(),
            cursor: Cursor::default(),
            checkpoint: Checkpoint::default(),
        }
    }

    /// Starts a timer for one lease duration.
    fn start_timer(&self, timer: u32, generation: u32, run: &mut dyn Runtime) {
        let Settings { lease_duration: lease } = self.settings;
        run.set_timer(TimerKey { timer, setting: generation }, lease, lease);
    }

    /// Grants a lock: at once, or when a majority has logged the grant.
    fn grant(&mut self, mut grant: Grant<LockRequest>, run: &mut dyn Runtime) {
        // A waiter past its deadline would never release the lock.
        while grant.owner.deadline.is_over(run.monotonic_now()) {
            self.take_pending(grant.owner);
            run.reply(grant.owner.task, Outcome::Timeout, 0);
            match self.leases.end(grant.key, grant.token) {
                Some(next_grant) => grant = next_grant,
                None => return,
            }
        }
        let Some(log) = &mut self.log else {
            return self.start_lease(grant, run);
        };
        let Grant { owner, key, token } = grant;
        let lease = owner.lease(key);
        let index = log.append(Entry::Granted { token, lease }, run);
        log.wait(index, grant);
    }

    /// Removes a request from the pending requests. Returns false if it was already cancelled.
    fn take_pending(&mut self, lock_request: LockRequest) -> bool {
        let Some(mut tasks) = self.pending_requests.remove(&lock_request.attempt) else {
            return false;
        };
        tasks.retain(|(task, _)| *task != lock_request.task);
        if !tasks.is_empty() {
            self.pending_requests.insert(lock_request.attempt, tasks);
        }
        true
    }

    /// Starts a lease and sends its token to the holder.
    fn start_lease(&mut self, grant: Grant<LockRequest>, run: &mut dyn Runtime) {
        let Grant { owner, key, token } = grant;
        let is_cancelled = !self.take_pending(owner);
        self.tokens.insert(owner.attempt, token);
        let lease = owner.lease(key);
        self.active_leases.insert(token, lease);
        self.start_timer(LEASE_TIMER, token, run);
        let waited = run.now() - owner.requested_at;
        observe_lease(lease, LeaseChange::Granted { waited }, run);
        if is_cancelled {
            self.end_lease(token, LeaseChange::Returned, run);
        } else {
            run.reply(owner.task, Outcome::Success, token);
        }
    }

    /// Ends a lease if it is still active, and grants the lock to the next waiter.
    fn end_lease(&mut self, token: u32, reason: LeaseChange, run: &mut dyn Runtime) {
        let Some(lease) = self.active_leases.remove(&token) else {
            return;
        };
        self.tokens.remove(&lease.attempt);
        observe_lease(lease, reason, run);
        if let Some(log) = &mut self.log {
            log.append(Entry::Ended { token }, run);
        }
        if let Some(next_grant) = self.leases.end(lease.key, token) {
            self.grant(next_grant, run);
        }
    }

    /// Follows changes of leadership, and starts the leases whose grants are committed.
    fn follow_log(&mut self, run: &mut dyn Runtime) {
        while let Some(role_change) = self.log.as_mut().and_then(|log| log.turn(&mut self.cursor)) {
            match role_change {
                LeadershipChange::Serves(_, entries) => self.take_over(&entries, run),
                LeadershipChange::Deposed => self.step_down(run),
            }
        }
        while let Some(grant) = self.log.as_mut().and_then(|log| log.next_ready()) {
            self.start_lease(grant, run);
        }
        self.report_state(run);
    }

    /// Restores the held locks. Their remaining time is unknown, so each gets a full lease.
    fn take_over(&mut self, entries: &[Entry], run: &mut dyn Runtime) {
        if self.cursor.is_rewound {
            self.checkpoint = Checkpoint::default();
        }
        let Checkpoint { last_token, leases } = &mut self.checkpoint;
        for entry in entries {
            match *entry {
                Entry::Granted { token, lease } => {
                    *last_token = token;
                    leases.insert(token, lease);
                }
                Entry::Ended { token } => {
                    leases.remove(&token);
                }
            }
        }
        self.active_leases.clone_from(leases);
        let held_locks = self.active_leases.iter().map(|(token, lease)| (lease.key, *token));
        self.leases = Leases::restored(*last_token, held_locks);
        for token in self.active_leases.keys() {
            self.start_timer(LEASE_TIMER, *token, run);
        }
    }

    /// Fails the pending requests after losing leadership. Their outcome is unknown, because an uncommitted grant may still commit.
    fn step_down(&mut self, run: &mut dyn Runtime) {
        for (task, _) in std::mem::take(&mut self.pending_requests).into_values().flatten() {
            run.reply(task, Outcome::Deposed, 0);
        }
        self.leases = Leases::default();
        self.active_leases.clear();
        self.tokens.clear();
    }

    fn report_state(&self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Locks, self.leases.held() as u64),
            (ReportName::Waiting, self.leases.waiting() as u64),
        ]);
    }
}

fn observe_lease(lease: Lease, change: LeaseChange, run: &mut dyn Runtime) {
    run.observe(Observed::Lease { request: lease.request, change });
}

impl Driver for LocksDriver {
    /// A restarted single instance waits one lease period, because earlier leases may still be active.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.life = incarnation;
        if let Some(log) = &mut self.log {
            log.replica.recover(incarnation, run);
        } else if incarnation > 0 {
            self.start_timer(RESTART_WAIT_TIMER, incarnation, run);
        }
        self.report_state(run);
    }

    /// A request without a token acquires its key's lock; a request with a token releases it.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if let Some(log) = self.log.as_ref().filter(|log| !log.serves()) {
            return run.reply(task, Outcome::NotLeader, log.hint());
        }
        if let Payload::Unlock(token @ 1..) = request.payload() {
            run.reply(task, Outcome::Success, 0);
            self.end_lease(token, LeaseChange::Returned, run);
        } else {
            let lock_request = LockRequest {
                task,
                request: request.request,
                requested_at: run.now(),
                attempt: (request.call, request.attempt),
                deadline: Deadline::on_arrival(run.monotonic_now(), request.left.span()),
            };
            self.pending_requests
                .entry(lock_request.attempt)
                .or_default()
                .push((task, request.key));
            match self.leases.acquire(request.key, lock_request) {
                Some(grant) => self.grant(grant, run),
                None => run.park(task),
            }
        }
        self.report_state(run);
    }

    /// Removes a cancelled waiter from the queue. If the lock was granted before the cancellation arrived, releases the lock.
    fn cancelled(&mut self, call: CallId, attempt: u16, run: &mut dyn Runtime) {
        for (task, key) in self.pending_requests.remove(&(call, attempt)).unwrap_or_default() {
            self.leases.cancel(key, |lock_request| lock_request.task == task);
            run.reply(task, Outcome::Timeout, 0);
        }
        if let Some(&token) = self.tokens.get(&(call, attempt)) {
            self.end_lease(token, LeaseChange::Returned, run);
        }
        self.report_state(run);
    }

    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        if let Some(log) = &mut self.log {
            log.replica.receive(from, packet, payload, run);
        }
        self.follow_log(run);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let Some(log) = self.log.as_mut().filter(|_| key.timer < LEASE_TIMER) {
            log.replica.timer(key, run);
        } else if key.timer == LEASE_TIMER {
            self.end_lease(key.setting, LeaseChange::Expired, run);
        } else if key.setting == self.life {
            for grant in self.leases.open() {
                self.grant(grant, run);
            }
        }
        self.follow_log(run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        if let Some(log) = &mut self.log {
            log.replica.synced(run);
        }
        self.follow_log(run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        if let Some(log) = &mut self.log {
            log.crash(run);
        }
        self.pending_requests.clear();
        self.leases.crash();
        self.active_leases.clear();
        self.tokens.clear();
        self.report_state(run);
    }

    fn lose_disk(&mut self) {
        if let Some(log) = &mut self.log {
            log.replica.lose_disk();
            self.cursor = Cursor::default();
        }
    }

    fn records(&self) -> u64 {
        self.log.as_ref().map_or(0, |log| log.replica.records())
    }

    fn deregister(&mut self, run: &mut dyn Runtime) {
        if let Some(log) = &mut self.log {
            log.replica.deregister(run);
        }
        self.follow_log(run);
    }

    fn must_hand_over(&self) -> Option<bool> {
        self.log.as_ref()?.replica.must_hand_over()
    }

    fn leads(&self) -> Option<u64> {
        self.log.as_ref()?.replica.leads()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = *settings;
        }
    }
}
