//! Reconstructs every attempt from the trace: when it was sent, queued, started and answered.
//!
//! The trace records only messages and queue lengths. When a queue shrinks, the queue discipline determines which request has started.

use std::collections::VecDeque;

use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
pub(in crate::figures) use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Plan, Settings};
use netsplit_engine::recording::failures::{FailureSource, traced_failures};
use netsplit_engine::recording::{Entry, Recording, TraceEvent};
use netsplit_engine::vocabulary::{MessageKind, Outcome};
use netsplit_machines::traffic::{QueueDiscipline, STANDING};

use super::latest::{Key, Latest};

/// One attempt of a call. The timestamp of an event that never happened is [`Instant::NEVER`].
#[derive(Clone, Copy, Debug)]
pub(in crate::figures) struct Attempt {
    pub route: u16,
    pub link: u32,
    pub request: u32,
    /// The attempt number within the call, from 1.
    pub number: u16,
    pub kind: MessageKind,
    pub sent: Instant,
    pub arrived: Instant,
    pub started: Instant,
    /// When the attempt left the callee.
    pub left: Instant,
    /// When the caller stopped waiting.
    pub ended: Instant,
    /// When the attempt's caller, or a caller further upstream, times out.
    pub expires: Instant,
    /// Whether the response was a success, if there was one.
    pub succeeded: Option<bool>,
    /// The index of the attempt that the caller was handling when it sent this attempt.
    pub parent: Option<usize>,
    /// The previous attempt with the same link, request and attempt number. Upstream retries produce such duplicate keys.
    previous_with_key: Option<usize>,
    is_lost: bool,
    /// True if any transmission of the attempt was lost.
    pub was_lost: bool,
    pub response: ResponseFate,
}

impl Attempt {
    /// The outcome in the attempt's error response, if the callee sent one.
    pub(in crate::figures) fn failure(&self, recording: &Recording) -> Option<Outcome> {
        let mut failures = traced_failures(recording, self.left, self.left).iter();
        let response_failure = failures.find(|failure| {
            (failure.request, failure.source)
                == (self.request, FailureSource::Response(self.link ^ 1))
        });
        response_failure.map(|failure| failure.outcome)
    }

    /// True if the callee sent a successful response while the caller still waited.
    pub(in crate::figures) fn has_succeeded(&self) -> bool {
        self.succeeded == Some(true) && self.left <= self.ended
    }

    pub(in crate::figures) fn is_handshake(&self) -> bool {
        self.kind == MessageKind::Connect
    }
}

/// The attempts of a run.
#[derive(Debug, Default)]
pub(in crate::figures) struct Attempts {
    pub all: Vec<Attempt>,
    /// The indices of the attempts that each process sent, in order.
    pub sent: Vec<Vec<usize>>,
    /// The indices of the attempts that each process received, in order.
    pub received: Vec<Vec<usize>>,
    /// The longest time that each process waited for an attempt.
    longest_waits: Vec<Span>,
}

/// The queue of one process.
#[derive(Clone, Default)]
struct ProcessQueue {
    /// One queue per priority. Requests that have already left are skipped on dequeue.
    by_priority: Vec<VecDeque<usize>>,
    length: u32,
    /// When the queue was last empty.
    non_empty_since: Instant,
    /// The numbers of attempts sent and received before the last crash.
    crashed_after: (usize, usize),
}

struct TraceReader<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    settings: &'a Settings,
    attempts: Attempts,
    queues: Vec<ProcessQueue>,
    latest_sent: Latest,
    /// The latest attempt that each process has received for each request. The key is `(process, request, 0)`.
    latest_received: Latest,
    /// True once a message has been lost. Only then can a message be a retransmission.
    any_lost: bool,
}

/// The maximum number of attempts with one key that a message is compared with.
const MAX_SAME_KEY: usize = 32;

const NEVER: Instant = Instant::NEVER;

impl Attempts {
    pub(in crate::figures) fn of(plan: &Plan, recording: &Recording) -> Self {
        let process_count = plan.shape.processes.len();
        let is_sent_request = |entry: &&Entry| matches!(entry.what, TraceEvent::Sent { kind, .. } if is_request(kind));
        let request_count = recording.entries.iter().filter(is_sent_request).count();
        let mut reader = TraceReader {
            plan,
            recording,
            settings: &plan.settings[0],
            attempts: Self {
                all: Vec::with_capacity(request_count),
                sent: vec![Vec::new(); process_count],
                received: vec![Vec::new(); process_count],
                ..Self::default()
            },
            queues: vec![ProcessQueue::default(); process_count],
            latest_sent: Latest::with_capacity(request_count),
            latest_received: Latest::with_capacity(request_count),
            any_lost: false,
        };
        for entry in &recording.entries {
            reader.apply(entry.at, entry.what);
        }
        let mut attempts = reader.attempts;
        for index in 0..attempts.all.len() {
            // A parent that answered in time does not wait for this attempt: the call was asynchronous.
            let parent = attempts.all[index].parent.map(|parent| &attempts.all[parent]);
            if let Some(parent) = parent.filter(|parent| parent.left >= parent.expires) {
                attempts.all[index].expires = attempts.all[index].expires.min(parent.expires);
            }
        }
        let wait_time = |index: &usize| attempts.all[*index].ended - attempts.all[*index].sent;
        let longest_wait =
            |sent: &Vec<usize>| sent.iter().map(wait_time).max().unwrap_or(Span::ZERO);
        attempts.longest_waits = attempts.sent.iter().map(longest_wait).collect();
        attempts
    }

    /// The attempts that a process has sent up to an instant, newest first.
    pub(in crate::figures) fn sent_by(
        &self,
        process: u32,
        at: Instant,
    ) -> impl Iterator<Item = &Attempt> {
        let sent = &self.sent[process as usize];
        let end = sent.partition_point(|index| self.all[*index].sent <= at);
        sent[..end].iter().rev().map(|index| &self.all[*index])
    }

    /// The attempts for which a process is waiting.
    pub(in crate::figures) fn in_flight(
        &self,
        process: u32,
        at: Instant,
    ) -> impl Iterator<Item = &Attempt> {
        let longest = self.longest_waits[process as usize];
        self.sent_by(process, at)
            .take_while(move |attempt| at - attempt.sent <= longest)
            .filter(move |attempt| attempt.ended > at && !attempt.is_handshake())
    }

    /// The attempts that a process has received up to an instant, newest first, each with its position.
    pub(in crate::figures) fn received_by(
        &self,
        process: u32,
        at: Instant,
    ) -> impl Iterator<Item = (usize, &Attempt)> {
        let received = &self.received[process as usize];
        let end = received.partition_point(|index| self.all[*index].arrived <= at);
        let attempts = received[..end].iter().map(|index| &self.all[*index]);
        attempts.enumerate().rev()
    }
}

fn is_request(kind: MessageKind) -> bool {
    use MessageKind::{CompareAndSet, Connect, Drop, Event, Read, Write};
    matches!(kind, Read | Write | CompareAndSet | Drop | Event | Connect)
}

/// Whether the network has lost the response of an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::figures) enum ResponseFate {
    Intact,
    Lost,
    Retransmitted,
}

impl TraceReader<'_> {
    fn apply(&mut self, now: Instant, what: TraceEvent) {
        match what {
            TraceEvent::Sent { link, request, kind, attempt, .. } => {
                self.record_send(now, (link, request, attempt), kind);
            }
            TraceEvent::Received { link, request, kind, attempt } => {
                self.record_receive(now, (link, request, attempt), kind);
            }
            TraceEvent::Lost { link, request, kind, attempt } if kind.is_response() => {
                self.mark_response_lost(now, (link, request, attempt), kind);
            }
            TraceEvent::Lost { link, request, kind, attempt } => {
                self.mark_lost(now, (link, request, attempt), kind);
            }
            TraceEvent::Load { process, queued, .. } => self.dequeue(now, process, queued),
            TraceEvent::Status {
                process,
                status: Status::Crashed | Status::HostDown | Status::Absent,
            } => self.record_crash(now, process),
            TraceEvent::Fault { .. } if self.plan.settings.len() > 1 => {
                self.settings = settings_at(self.plan, now);
            }
            _ => {}
        }
    }

    /// The index of the oldest recent attempt that has `key` and satisfies `predicate`.
    #[inline]
    fn find_attempt(&self, key: Key, predicate: impl Fn(&Attempt) -> bool) -> Option<usize> {
        let mut next = self.latest_sent.get(key);
        let mut oldest = None;
        for _ in 0..MAX_SAME_KEY {
            let Some(index) = next else { break };
            let attempt = &self.attempts.all[index];
            if predicate(attempt) {
                oldest = next;
            }
            next = attempt.previous_with_key;
        }
        oldest
    }

    /// Marks an attempt as lost. A request sent into a network partition has no send entry in the trace, but its caller still waits, so the attempt is
    /// created here.
    fn mark_lost(&mut self, now: Instant, key: Key, kind: MessageKind) {
        let is_in_transit = |attempt: &Attempt| attempt.arrived == NEVER;
        if is_request(kind) && self.find_attempt(key, is_in_transit).is_none() {
            self.record_send(now, key, kind);
        }
        if let Some(index) = self.find_attempt(key, is_in_transit) {
            let attempt = &mut self.attempts.all[index];
            (attempt.is_lost, attempt.was_lost) = (true, true);
            self.any_lost = true;
        }
    }

    /// A response that is lost as it is sent has no send entry, but its attempt leaves the callee all the same.
    fn mark_response_lost(&mut self, now: Instant, key: Key, kind: MessageKind) {
        let request_key = (key.0 ^ 1, key.1, key.2);
        if self.find_lost_response(request_key).is_none() {
            self.record_send(now, key, kind);
            if let Some(index) = self.find_attempt(request_key, |attempt| attempt.left == now) {
                self.attempts.all[index].response = ResponseFate::Lost;
                self.any_lost = true;
            }
        }
    }

    /// The attempt whose response waits for its retransmission.
    fn find_lost_response(&self, key: Key) -> Option<usize> {
        if !self.any_lost || !self.is_stream(key.0) {
            return None;
        }
        self.find_attempt(key, |attempt| attempt.response == ResponseFate::Lost)
    }

    fn is_stream(&self, link: u32) -> bool {
        self.settings.profiles[usize::from(self.plan.shape.link_profiles[link as usize])].stream
    }

    fn record_send(&mut self, now: Instant, key: Key, kind: MessageKind) {
        let link = &self.plan.shape.topology.links[key.0 as usize];
        if kind.is_response() {
            let key = (key.0 ^ 1, key.1, key.2);
            if let Some(index) = self.find_lost_response(key) {
                self.attempts.all[index].response = ResponseFate::Retransmitted;
                return;
            }
            let is_at_callee =
                |attempt: &Attempt| attempt.arrived != NEVER && attempt.left == NEVER;
            let is_rejected = |attempt: &Attempt| attempt.arrived == now && is_at_callee(attempt);
            let rejected_attempt =
                kind.is_bad().then(|| self.find_attempt(key, is_rejected)).flatten();
            if let Some(index) = rejected_attempt.or_else(|| self.find_attempt(key, is_at_callee)) {
                self.record_departure(now, link.from, index);
                self.attempts.all[index].succeeded = Some(!kind.is_bad());
            }
        } else if self.any_lost
            && let Some(index) = self.find_attempt(key, |attempt| {
                attempt.is_lost && (attempt.ended > now || self.is_stream(key.0))
            })
        {
            self.attempts.all[index].is_lost = false;
        } else if is_request(kind) && !self.plan.shape.is_between_peers(link.route as u16) {
            let timeout = self.settings.routes[link.route as usize].timeout;
            let ended = timeout.map_or(NEVER, |timeout| now + timeout);
            let index = self.attempts.all.len();
            self.attempts.sent[link.from as usize].push(index);
            self.attempts.all.push(Attempt {
                route: link.route as u16,
                link: key.0,
                request: key.1,
                number: key.2,
                kind,
                sent: now,
                arrived: NEVER,
                started: NEVER,
                left: NEVER,
                ended,
                expires: ended,
                parent: self.latest_received.get((link.from, key.1, 0)),
                succeeded: None,
                previous_with_key: self.latest_sent.insert(key, index),
                is_lost: false,
                was_lost: false,
                response: ResponseFate::Intact,
            });
        }
    }

    fn record_receive(&mut self, now: Instant, key: Key, kind: MessageKind) {
        let process = self.plan.shape.topology.links[key.0 as usize].to;
        if kind.is_response() {
            let key = (key.0 ^ 1, key.1, key.2);
            if let Some(index) =
                self.find_attempt(key, |attempt| attempt.left != NEVER && attempt.ended > now)
            {
                self.attempts.all[index].ended = now;
            }
        } else if kind == MessageKind::Cancel {
            if let Some(index) = self.find_attempt(key, |attempt| attempt.left == NEVER) {
                let attempt = &mut self.attempts.all[index];
                (attempt.ended, attempt.expires) =
                    (attempt.ended.min(now), attempt.expires.min(now));
                if attempt.started != NEVER {
                    attempt.left = now;
                }
            }
        } else if let Some(index) = self.find_attempt(key, |attempt| {
            attempt.kind == kind && attempt.arrived == NEVER && !attempt.is_lost
        }) {
            self.attempts.all[index].arrived = now;
            self.attempts.received[process as usize].push(index);
            self.latest_received.insert((process, key.1, 0), index);
            let priority_class = match self.queue_discipline(process) {
                QueueDiscipline::Priority => self.priority(key.1),
                _ => 0,
            };
            let queue = &mut self.queues[process as usize];
            if queue.by_priority.len() <= priority_class {
                queue.by_priority.resize(priority_class + 1, VecDeque::new());
            }
            queue.by_priority[priority_class].push_back(index);
            if queue.length == 0 {
                queue.non_empty_since = now;
            }
            queue.length += 1;
        }
    }

    fn queue_discipline(&self, process: u32) -> QueueDiscipline {
        let node = self.plan.shape.processes[process as usize].node;
        self.settings.nodes[usize::from(node)].pool.order
    }

    fn priority(&self, request: u32) -> usize {
        let kind = self.recording.kinds.get(request as usize);
        usize::from(self.settings.priorities[kind.map_or(0, |kind| usize::from(kind.0))])
    }

    fn record_departure(&mut self, now: Instant, process: u32, index: usize) {
        let attempt = &mut self.attempts.all[index];
        attempt.left = now;
        if attempt.started == NEVER {
            self.queues[process as usize].length -= 1;
        }
    }

    /// Starts requests until the queue has the recorded length.
    fn dequeue(&mut self, now: Instant, process: u32, length: u32) {
        if self.queues[process as usize].length <= length {
            return;
        }
        let order = self.queue_discipline(process);
        let queue = &mut self.queues[process as usize];
        let has_standing_queue = now - queue.non_empty_since >= STANDING;
        let is_lifo = order == QueueDiscipline::Lifo
            || order == QueueDiscipline::Adaptive && has_standing_queue;
        while queue.length > length {
            let next = queue
                .by_priority
                .iter_mut()
                .rev()
                .find_map(|class| if is_lifo { class.pop_back() } else { class.pop_front() });
            let Some(attempt) = next.map(|index| &mut self.attempts.all[index]) else {
                return;
            };
            if attempt.left == NEVER {
                attempt.started = now;
                queue.length -= 1;
                // A cancelled request is dropped when it is dequeued.
                let route = &self.settings.routes[usize::from(attempt.route)];
                if route.cancels && attempt.ended < now {
                    attempt.left = now;
                }
            }
        }
    }

    /// Drops the requests and outbound calls of a crashed process.
    fn record_crash(&mut self, now: Instant, process: u32) {
        let Attempts { all, sent, received, .. } = &mut self.attempts;
        let sent = &sent[process as usize];
        let received = &received[process as usize];
        let queue = &mut self.queues[process as usize];
        for index in &sent[queue.crashed_after.0..] {
            all[*index].ended = all[*index].ended.min(now);
        }
        for index in &received[queue.crashed_after.1..] {
            all[*index].left = all[*index].left.min(now);
        }
        *queue =
            ProcessQueue { crashed_after: (sent.len(), received.len()), ..ProcessQueue::default() };
    }
}
