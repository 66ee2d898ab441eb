//! The state of a run at one instant, rebuilt from the trace.

use std::fmt;

use netsplit_base::panel::StateTable;
use netsplit_base::time::Instant;

use crate::kernel::{Conditions, ProcessCondition};
use crate::plan::Plan;
use crate::recording::{Entry, Recording, TraceEvent};
use crate::vocabulary::{BreakerState, MessageKind, ReportName};
use netsplit_base::status::Status;

/// A snapshot of a run at one instant.
#[derive(Clone, Copy, Debug)]
pub struct RunSnapshot<'a> {
    /// The resolved scenario that was simulated.
    pub plan: &'a Plan,
    /// The recording of the run.
    pub recording: &'a Recording,
    /// The instant. Events at exactly this time are included.
    pub at: Instant,
    /// State of processes and routes (caller-to-callee edges) at the moment.
    pub state: &'a State,
    /// The effects of the active faults.
    pub conditions: &'a Conditions,
}

/// A table of the data in a node's processes, which can be read at any instant of a recording.
pub trait NodeTable: Send + Sync {
    /// The contents of the table at the snapshot's instant.
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable;
}

/// A supertrait would put the formatting code of every implementation into the page's download.
impl fmt::Debug for dyn NodeTable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("NodeTable").finish_non_exhaustive()
    }
}

impl RunSnapshot<'_> {
    /// The status of a process at this instant, such as up, paused or crashed.
    pub fn status(&self, process: u32) -> Status {
        self.state.processes[process as usize].status
    }

    /// The last value that a process reported under `name`.
    pub fn report(&self, process: u32, name: ReportName) -> Option<u64> {
        self.state.processes[process as usize].reports[name as usize]
    }

    /// The state of the circuit breaker that a calling process has for a route (caller-to-callee edge).
    pub fn breaker(&self, process: u32, route: u16) -> BreakerState {
        self.state.breakers[self.plan.shape.load_balancer(process, route)]
    }

    /// The combined effect of the active faults on a process at this instant.
    pub fn condition(&self, process: u32) -> &ProcessCondition {
        &self.conditions.processes[process as usize]
    }

    /// Name of a process.
    pub fn name(&self, process: u32) -> &str {
        self.plan.process_label(process)
    }
}

/// The state of all processes, messages and faults after a prefix of the trace.
#[derive(Clone, Debug)]
pub struct State {
    /// Number of trace entries applied so far.
    pub applied: usize,
    /// The state of each process, by index.
    pub processes: Vec<ProcessState>,
    /// Messages in flight.
    pub flights: Vec<FlightState>,
    /// Breaker states by caller and route, see [`crate::plan::Shape::load_balancers`].
    breakers: Vec<BreakerState>,
    /// Whether each fault is active, by index.
    pub active: Vec<bool>,
}

/// State of a process.
#[derive(Clone, Debug, Default)]
pub struct ProcessState {
    /// Whether the process is up, paused or down.
    pub status: Status,
    /// Number of requests that hold a thread.
    pub busy: u32,
    /// Number of requests queued for a thread.
    pub queued: u32,
    reports: [Option<u64>; ReportName::COUNT],
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub struct FlightState {
    /// Index of the network link that carries the message.
    pub link: u32,
    /// The id of the client request that the message belongs to.
    pub request: u32,
    /// The attempt number of the message's call.
    pub attempt: u16,
    /// The kind of message.
    pub kind: MessageKind,
    /// The send time.
    pub sent: Instant,
    /// The arrival time, as expected when the message was sent.
    pub arrives: Instant,
}

impl State {
    /// The state at the start of a run.
    pub fn start(plan: &Plan) -> Self {
        let mut processes = vec![ProcessState::default(); plan.shape.processes.len()];
        for process in plan.absent_processes() {
            processes[process as usize].status = Status::Absent;
        }
        Self {
            applied: 0,
            processes,
            flights: Vec::new(),
            breakers: vec![BreakerState::Closed; plan.shape.load_balancers().count()],
            active: vec![false; plan.faults.len()],
        }
    }

    /// Applies a trace entry while building a snapshot for time `at` or later. Messages that arrive by `at` are not tracked as in flight.
    pub fn apply(&mut self, plan: &Plan, entry: &Entry, at: Instant) {
        self.applied += 1;
        match entry.what {
            TraceEvent::Sent { arrives, .. } if arrives <= at => {}
            TraceEvent::Sent { link, request, arrives, kind, attempt } => {
                self.flights.push(FlightState {
                    link,
                    request,
                    attempt,
                    kind,
                    sent: entry.at,
                    arrives,
                });
            }
            TraceEvent::Received { link, request, kind, attempt }
            | TraceEvent::Lost { link, request, kind, attempt } => {
                self.remove_in_flight((link, request, kind, attempt));
            }
            TraceEvent::Load { process, busy, queued } => {
                let process = &mut self.processes[process as usize];
                (process.busy, process.queued) = (busy, queued);
            }
            TraceEvent::Status { process, status } => {
                self.processes[process as usize].status = status;
            }
            TraceEvent::Report { process, name, value } => {
                self.processes[process as usize].reports[name as usize] = Some(value);
            }
            TraceEvent::Breaker { process, route, state } => {
                self.breakers[plan.shape.load_balancer(process, route)] = state;
            }
            TraceEvent::Fault { fault, begins } => self.active[fault as usize] = begins,
            _ => {}
        }
    }

    fn remove_in_flight(&mut self, message: (u32, u32, MessageKind, u16)) {
        let is_same_message = |flight: &FlightState| {
            (flight.link, flight.request, flight.kind, flight.attempt) == message
        };
        if let Some(index) = self.flights.iter().position(is_same_message) {
            self.flights.remove(index);
        }
    }
}
