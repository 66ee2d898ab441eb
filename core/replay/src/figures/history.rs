//! What each process and link did over a run, from one pass over the trace.

use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};
use netsplit_engine::vocabulary::{MessageKind, ReplicaRole, ReportName};

use super::cursor::{Cursor, playback_second};
use crate::replay::spares::is_rollout_target;

/// The state of a process from an instant on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct ProcessState {
    pub since: Instant,
    pub status: Status,
    /// The deployed version, from 1; 0 if it is not reported.
    pub version: u64,
    /// True if the process considers itself the leader.
    pub leads: bool,
}

/// The busy threads and the queue length of a process from an instant on.
pub(super) type LoadSample = (Instant, u32, u32);

#[derive(Debug)]
pub(super) struct History {
    /// The state history of each process, from time zero.
    pub process_states: Vec<Vec<ProcessState>>,
    /// The load of each process: five samples per playback second to avoid flicker, plus one at each large change.
    pub loads: Vec<Vec<LoadSample>>,
    /// By link: the number of messages that start an exchange.
    pub sent: Vec<u32>,
    /// The times at which each link carried a protocol message, at most one per playback second.
    pub protocol_sends: Vec<Vec<Instant>>,
}

impl History {
    pub(super) fn of(plan: &Plan, recording: &Recording) -> Self {
        let processes = plan.shape.processes.len();
        let links = &plan.shape.topology.links;
        let mut history = Self {
            process_states: vec![vec![ProcessState::default()]; processes],
            loads: vec![vec![LoadSample::default()]; processes],
            sent: vec![0; links.len()],
            protocol_sends: vec![Vec::new(); links.len()],
        };
        for process in plan.absent_processes() {
            history.process_states[process as usize][0].status = Status::Absent;
        }
        let playback_second = playback_second(plan);
        // By process: its load, and the time of its next sample.
        let mut current = vec![LoadSample::default(); processes];
        for entry in &recording.entries {
            match entry.what {
                TraceEvent::Load { process, busy, queued } => {
                    let index = process as usize;
                    let load = (entry.at, busy, queued);
                    sample_load(
                        &mut history.loads[index],
                        &mut current[index],
                        load,
                        playback_second,
                    );
                }
                TraceEvent::Sent { link, kind, .. } => {
                    history.record_send(plan, entry.at, link, kind, playback_second);
                }
                TraceEvent::Status { process, .. }
                | TraceEvent::Report {
                    process,
                    name: ReportName::Version | ReportName::Role | ReportName::Leader,
                    ..
                } => history.record_state_change(plan, entry.at, process, entry.what),
                _ => {}
            }
        }
        for (loads, last) in history.loads.iter_mut().zip(current) {
            loads.push(last);
        }
        history
    }

    #[inline]
    fn record_send(
        &mut self,
        plan: &Plan,
        now: Instant,
        link: u32,
        kind: MessageKind,
        playback_second: Span,
    ) {
        use MessageKind as Kind;
        let is_protocol_message = match kind {
            Kind::Read | Kind::Write => {
                let route = plan.shape.topology.links[link as usize].route;
                plan.shape.is_between_peers(route as u16)
            }
            Kind::CompareAndSet | Kind::Drop | Kind::Event | Kind::Connect => false,
            Kind::Entries
            | Kind::Accept
            | Kind::Heartbeat
            | Kind::Hint
            | Kind::Ping
            | Kind::Act
            | Kind::Prepare
            | Kind::Snapshot => true,
            _ => return,
        };
        self.sent[link as usize] += 1;
        let protocol_sends = &mut self.protocol_sends[link as usize];
        if is_protocol_message
            && protocol_sends.last().is_none_or(|last| now - *last >= playback_second)
        {
            protocol_sends.push(now);
        }
    }

    fn record_state_change(&mut self, plan: &Plan, now: Instant, process: u32, what: TraceEvent) {
        let before = self.process_state_at(process, Instant::NEVER);
        let mut state = before;
        match what {
            TraceEvent::Status { status: Status::Crashed, .. }
                if now == Instant::ZERO && is_rollout_target(plan, process) =>
            {
                state.status = Status::Absent;
            }
            TraceEvent::Status { status, .. } => state.status = status,
            TraceEvent::Report { name, value, .. } => match name {
                ReportName::Version => state.version = value,
                ReportName::Role => state.leads = value == ReplicaRole::Leader as u64,
                _ => {
                    let replica = plan.shape.processes[process as usize].replica;
                    state.leads = value == u64::from(replica) + 1;
                }
            },
            _ => {}
        }
        if state != before {
            let process_states = &mut self.process_states[process as usize];
            process_states.pop_if(|last| last.since == now);
            process_states.push(ProcessState { since: now, ..state });
        }
    }

    pub(super) fn process_state_at(&self, process: u32, at: Instant) -> ProcessState {
        let process_states = &self.process_states[process as usize];
        process_states[process_states.partition_point(|state| state.since <= at) - 1]
    }

    /// The load at the cursor, or its last sample during playback.
    pub(super) fn load_at(&self, process: u32, cursor: &Cursor<'_>) -> LoadSample {
        let at = cursor.at;
        let state = &cursor.state.processes[process as usize];
        if !cursor.is_playing || !cursor.condition(process).is_running() {
            return (at, state.busy, state.queued);
        }
        let loads = &self.loads[process as usize];
        loads[loads.partition_point(|load| load.0 <= at) - 1]
    }

    /// True if a process takes part in the run. A spare replica is absent from the start to the end.
    pub(super) fn ever_exists(&self, process: u32) -> bool {
        let mut process_states = self.process_states[process as usize].iter();
        process_states.any(|state| state.status != Status::Absent)
    }
}

#[inline]
fn sample_load(
    loads: &mut Vec<LoadSample>,
    current: &mut LoadSample,
    (now, busy, queued): LoadSample,
    playback_second: Span,
) {
    if now > current.0 {
        loads.push(*current);
        let step = playback_second.0 / 5 + 1;
        current.0 = Instant((now.0 / step + 1) * step);
    }
    (current.1, current.2) = (busy, queued);
    let last = loads[loads.len() - 1];
    if (busy + queued).abs_diff(last.1 + last.2) > 8.max((last.1 + last.2) / 4) {
        loads.push((now, busy, queued));
    }
}
