//! Minimal processes, disks and network, to run the machine under faults.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};

use super::*;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

/// An operation that was answered. A version of `None` means that the key has no value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct CompletedOperation {
    pub(super) is_write: bool,
    pub(super) start: Instant,
    pub(super) end: Instant,
    pub(super) version: Option<Version>,
}

/// Finds two non-overlapping operations whose version order contradicts their real-time order. If there are none, the history is linearizable in
/// version order.
pub(super) fn first_inversion(
    operations: &[CompletedOperation],
) -> Option<(CompletedOperation, CompletedOperation)> {
    let pairs = operations
        .iter()
        .flat_map(|earlier| operations.iter().map(move |later| (*earlier, *later)));
    pairs.into_iter().find(|(earlier, later)| {
        let is_inverted =
            later.version < earlier.version || (later.is_write && later.version == earlier.version);
        earlier.end < later.start && is_inverted
    })
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Begin(u32),
    Leave { to: u32, message: QuorumMessage },
    QuorumReply { request: u32, answer: QuorumReply },
    Arrive { from: u32, message: QuorumMessage },
    Durable(Record),
    Timer(Timer),
    Crash,
    Restart,
}

/// The nodes of a ring, all of which coordinate.
pub(super) struct Cluster {
    rng: Rng,
    draws: u64,
    now: Instant,
    settings: QuorumSettings,
    key: u32,
    processes: Vec<Option<Quorum<u32>>>,
    incarnations: Vec<u32>,
    logs: Vec<Vec<Record>>,
    /// For each process, the number of records synced since it last started.
    synced_records: Vec<u64>,
    clock_skews: Vec<Span>,
    /// Pending events as `(time, event ID)`, earliest first.
    event_queue: BinaryHeap<Reverse<(Instant, u64)>>,
    /// By event ID: the target process, its incarnation if a crash should cancel the event, and the event itself.
    events_by_id: BTreeMap<u64, (u32, Option<u32>, Event)>,
    started_requests: BTreeMap<u32, (Instant, bool)>,
    completed_operations: Vec<CompletedOperation>,
}

impl Cluster {
    pub(super) fn new(settings: QuorumSettings, seed: u64, skew: Span) -> Self {
        let node_count = settings.ring().nodes();
        let process = |me| Some(Quorum::recover(settings, me, 0, &[]));
        Self {
            rng: Rng::new(Seed(seed)),
            draws: 0,
            now: Instant::ZERO,
            settings,
            key: seed as u32,
            processes: (0..node_count).map(process).collect(),
            incarnations: vec![0; node_count as usize],
            logs: vec![Vec::new(); node_count as usize],
            synced_records: vec![0; node_count as usize],
            clock_skews: (0..node_count).map(|me| skew * u64::from(me)).collect(),
            event_queue: BinaryHeap::new(),
            events_by_id: BTreeMap::new(),
            started_requests: BTreeMap::new(),
            completed_operations: Vec::new(),
        }
    }

    /// Makes requests while processes crash, and returns the operations that were answered.
    pub(super) fn run_with_crashes(mut self, requests: u32) -> Vec<CompletedOperation> {
        let node_count = self.processes.len() as u32;
        let has_hints = self.settings.variants.coordinator_hints;
        for process in (0..node_count).filter(|_| has_hints) {
            for tick in 0..15 {
                self.schedule(
                    Span::from_millis(200 * tick),
                    process,
                    None,
                    Event::Timer(Timer::HandOver),
                );
            }
        }
        for request in 0..requests {
            let start_delay = Span::from_millis(u64::from(self.draw().below(2_000)));
            let process = self.draw().below(node_count);
            self.schedule(start_delay, process, None, Event::Begin(request));
        }
        for _ in 0..4 {
            let crash_delay = Span::from_millis(u64::from(self.draw().below(2_000)));
            let process = self.draw().below(node_count);
            self.schedule(crash_delay, process, None, Event::Crash);
            self.schedule(crash_delay + Span::from_millis(150), process, None, Event::Restart);
        }
        while let Some(Reverse((event_time, event_id))) = self.event_queue.pop() {
            self.now = event_time;
            if let Some((process, incarnation, event)) = self.events_by_id.remove(&event_id) {
                let is_current = incarnation
                    .is_none_or(|scheduled_in| scheduled_in == self.incarnations[process as usize]);
                if is_current {
                    self.handle_event(process, event);
                }
            }
        }
        self.completed_operations
    }

    fn draw(&mut self) -> Draw {
        self.draws += 1;
        let key = DrawKey::ordinal(self.draws);
        self.rng.draw(Entity::named("cluster"), Purpose::Latency, key)
    }

    fn schedule(&mut self, delay: Span, process: u32, incarnation: Option<u32>, event: Event) {
        self.draws += 1;
        self.event_queue.push(Reverse((self.now + delay, self.draws)));
        self.events_by_id.insert(self.draws, (process, incarnation, event));
    }

    fn handle_event(&mut self, me: u32, event: Event) {
        match event {
            Event::Begin(request) => self.start_request(me, request),
            Event::Leave { to, message } => self.transmit(me, to, message),
            Event::QuorumReply { request, answer } => self.record_reply(request, answer),
            Event::Arrive { from, message } => self.step(me, Input::Received { from, message }),
            Event::Durable(record) => self.sync_record(me, record),
            Event::Timer(timer) => self.step(me, Input::Timer(timer)),
            Event::Crash => {
                self.processes[me as usize] = None;
                self.incarnations[me as usize] += 1;
                self.synced_records[me as usize] = 0;
            }
            Event::Restart => self.restart(me),
        }
    }

    fn sync_record(&mut self, me: u32, record: Record) {
        if let Record::Copy { key, .. } = record {
            assert!(self.settings.ring().stores(me, key));
        }
        self.logs[me as usize].push(record);
        self.synced_records[me as usize] += 1;
        let records = self.synced_records[me as usize];
        self.step(me, Input::Synced { records });
    }

    /// Restarts a crashed process. Does nothing if the process is already running.
    fn restart(&mut self, me: u32) {
        let incarnation = self.incarnations[me as usize];
        let process = &mut self.processes[me as usize];
        let log = &self.logs[me as usize];
        process.get_or_insert_with(|| Quorum::recover(self.settings, me, incarnation, log));
    }

    fn start_request(&mut self, me: u32, request: u32) {
        let is_write = self.draw().chance(0.4);
        self.started_requests.insert(request, (self.now, is_write));
        let key = self.key;
        let value = request;
        self.step(
            me,
            if is_write {
                Input::Write { request, key, value, seen: 0 }
            } else {
                Input::Read { request, key, seen: 0 }
            },
        );
    }

    /// Sends a message over a faulty network: 5% are lost, 5% are duplicated, and 20% take about ten times as long.
    fn transmit(&mut self, from: u32, to: u32, message: QuorumMessage) {
        let fault_draw = self.draw();
        let delivery_count = match fault_draw.below(20) {
            0 => 0,
            1 => 2,
            2.. => 1,
        };
        for _ in 0..delivery_count {
            let draw = self.draw();
            let max_delay_ms = if draw.second() < 0.2 { 100.0 } else { 10.0 };
            let delay = Span::from_millis(1).scaled(1.0 + max_delay_ms * draw.uniform());
            self.schedule(delay, to, None, Event::Arrive { from, message });
        }
    }

    fn record_reply(&mut self, request: u32, answer: QuorumReply) {
        let (start, wrote) = self.started_requests[&request];
        let version = match answer {
            QuorumReply::Value(copy) => copy.map(|copy| copy.version),
            QuorumReply::Written(version) => Some(version),
            QuorumReply::Unavailable { .. } => return,
        };
        let end = self.now;
        self.completed_operations.push(CompletedOperation { is_write: wrote, start, end, version });
    }

    fn step(&mut self, me: u32, input: Input<u32>) {
        let local_time = self.now + self.clock_skews[me as usize];
        let Some(process) = &mut self.processes[me as usize] else {
            return;
        };
        let mut out = Vec::new();
        process.step(local_time, input, &mut out);
        let incarnation = Some(self.incarnations[me as usize]);
        let fsync_time = Span::from_millis(2);
        let mut wait = Span::ZERO;
        for output in out {
            match output {
                Output::Send { to, message } => {
                    self.schedule(wait, me, incarnation, Event::Leave { to, message });
                }
                Output::Persist(record) => {
                    wait = fsync_time;
                    self.schedule(wait, me, incarnation, Event::Durable(record));
                }
                // Handoff timers are ignored because `run_with_crashes` schedules a fixed number, so that the run ends. Cancellations are ignored because a
                // finished operation's timer has no effect.
                Output::SetTimer { timer: Timer::HandOver, .. } | Output::CancelTimer(_) => {}
                Output::SetTimer { timer, max, .. } => {
                    self.schedule(max, me, incarnation, Event::Timer(timer));
                }

                Output::Reply { request, answer } => {
                    self.schedule(wait, me, incarnation, Event::QuorumReply { request, answer });
                }
            }
        }
    }
}
