//! The state of a process: its driver, clock, timers and connections.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};

use super::cpu::Cpu;
use crate::driver::Driver;
use crate::kernel::{Clock, Effect};
use crate::packet::CallId;
use crate::plan::{Plan, ProcessPlan};
use crate::simulation::event::Event;

/// A process of a node.
#[derive(Clone)]
pub(crate) struct Process {
    pub(crate) node: u16,
    /// The time at which the process last started.
    pub(crate) up_since: Instant,
    /// The process's driver state, if it has a driver.
    pub(crate) driver_state: Option<DriverState>,
    /// The host's wall clock, used for timestamps and for the expiry of stored data.
    pub(crate) wall_clock: Clock,
    /// The host's monotonic clock, used for durations. It may drift, but never jumps.
    pub(crate) monotonic_clock: Clock,
    /// The process's timers, if a fault may change its clock rate.
    pub(crate) timers: Option<DriftTimers>,
    /// The process's connections.
    pub(crate) connections: Connections,
    /// The CPU that the process's threads share, if it has `cpu` settings.
    pub(crate) cpu: Option<Box<Cpu>>,
}

impl Process {
    pub(crate) fn new(plan: &Plan, index: u32, epoch: Instant) -> Self {
        let process = &plan.shape.processes[index as usize];
        let cpu = plan.settings[0].nodes[process.node as usize].cpu;
        Self {
            node: process.node,
            up_since: Instant::ZERO,
            driver_state: DriverState::of(plan, process),
            wall_clock: Clock::starting_at(epoch),
            monotonic_clock: Clock::default(),
            timers: plan.clock_may_drift(index).then(DriftTimers::default),
            connections: Connections::default(),
            cpu: cpu.map(|settings| Box::new(Cpu::new(settings))),
        }
    }
}

/// A process's driver and its counters.
#[derive(Clone)]
pub(crate) struct DriverState {
    /// The driver; `None` while it is running a step.
    pub(crate) driver: Option<Box<dyn Driver>>,
    /// The incarnation: the number of crashes so far. Work from earlier incarnations is ignored.
    pub(crate) life: u32,
    /// Number of syncs so far, across restarts.
    pub(crate) sync_count: u64,
    /// The end of the latest sync that took abnormally long.
    pub(crate) stalled_until: Instant,
    /// Number of work items in progress that hold no thread.
    pub(crate) active_work_items: u32,
    /// The number of records on the process's disk.
    pub(crate) disk_records: u64,
}

impl DriverState {
    /// Creates the driver state of a process, if its plan has a driver.
    pub(crate) fn of(plan: &Plan, process: &ProcessPlan) -> Option<Self> {
        let node = process.node as usize;
        let replica_count = plan.shape.topology.nodes[node].replicas;
        let machine = plan.settings[0].nodes[node].machine.as_ref()?;
        Some(Self {
            driver: Some(machine.driver(process.replica, replica_count)),
            life: 0,
            sync_count: 0,
            stalled_until: Instant::ZERO,
            active_work_items: 0,
            disk_records: 0,
        })
    }
}

/// Connections of a process.
#[derive(Clone, Default)]
pub(crate) struct Connections {
    /// The accepted connections, each with the link from its caller.
    accepted: SortedMap<CallId, u32>,
    /// The connections lost in a host failure, whose callers have not been notified.
    lost: SortedMap<CallId, u32>,
    /// Number of connections opened and closed so far.
    operation_count: u32,
}

impl Connections {
    /// Accepts a connection unless `max` are open.
    pub(crate) fn accept(&mut self, call: CallId, link: u32, max: Option<u32>) -> bool {
        let has_room = max.is_none_or(|max| self.open_count() < max);
        if has_room {
            self.accepted.insert(call, link);
        }
        has_room
    }

    pub(crate) fn is_open(&self, call: CallId) -> bool {
        self.accepted.contains_key(&call)
    }

    /// Closes a connection. Returns true if it was open.
    pub(crate) fn close(&mut self, call: CallId) -> bool {
        self.accepted.remove(&call).is_some()
    }

    pub(crate) fn open_count(&self) -> u32 {
        self.accepted.len() as u32
    }

    /// Drops all connections, and returns the connections whose callers are notified immediately. A host that is down notifies no caller.
    pub(crate) fn crash(&mut self, host_is_up: bool) -> SortedMap<CallId, u32> {
        if !host_is_up {
            self.lost.append(&mut self.accepted);
        }
        std::mem::take(&mut self.accepted)
    }

    pub(crate) fn take_lost(&mut self) -> SortedMap<CallId, u32> {
        std::mem::take(&mut self.lost)
    }

    /// Returns the next sequence number for a connection operation, from which its random numbers derive.
    pub(crate) fn next_sequence(&mut self) -> u32 {
        self.operation_count += 1;
        self.operation_count
    }
}

/// The timers of a process whose clock may change its rate.
#[derive(Clone, Default)]
pub(crate) struct DriftTimers {
    /// The running timers by id, each with its expiry on the monotonic clock and the event to fire.
    running: SortedMap<u32, (Instant, Event)>,
    /// Number of timers started so far.
    started_count: u32,
    /// The number of clock rate changes so far. A timer event scheduled before the latest change is stale.
    rate_version: u32,
}

impl DriftTimers {
    /// Starts a timer. Returns its number and the current version.
    pub(crate) fn start(&mut self, expires_at: Instant, event: Event) -> (u32, u32) {
        self.started_count += 1;
        self.running.insert(self.started_count, (expires_at, event));
        (self.started_count, self.rate_version)
    }

    /// The event of an expired timer, unless the clock rate changed after it was scheduled.
    pub(crate) fn expire(&mut self, timer_id: u32, version: u32) -> Option<Event> {
        if self.rate_version != version {
            return None;
        }
        self.running.remove(&timer_id).map(|(_, event)| event)
    }

    /// Notes a change of the clock rate. Returns the new version and the remaining local time of each timer.
    pub(crate) fn change_rate(&mut self, local_now: Instant) -> (u32, Vec<(u32, Span)>) {
        self.rate_version += 1;
        let timers = self.running.iter();
        let remaining_times =
            timers.map(|(timer_id, (expires_at, _))| (*timer_id, *expires_at - local_now));
        (self.rate_version, remaining_times.collect())
    }
}

impl Plan {
    /// The time that all wall clocks show at the start of the run. It is zero unless a fault could set a clock back below zero, which unsigned times
    /// cannot represent.
    pub(super) fn clock_epoch(&self) -> Instant {
        /// The epoch is a multiple of 1,001 days. Common window lengths divide this evenly, so time windows stay aligned.
        const EPOCH_GRANULARITY: u64 = 1001 * 86_400 * netsplit_base::time::SECOND;
        let mut total_setback = 0_u64;
        let mut first_setback_at = self.duration;
        let mut min_rate = 1.0_f64;
        for fault in self.faults.iter().filter(|fault| fault.from != Instant::NEVER) {
            if let Some(Effect::Clock { offset, rate }) = fault.effect {
                min_rate *= rate.min(1.0);
                if offset < 0 {
                    total_setback = total_setback.saturating_add(offset.unsigned_abs());
                    first_setback_at = first_setback_at.min(fault.from - Instant::ZERO);
                }
            }
        }
        let shortfall = total_setback.saturating_sub(first_setback_at.scaled(min_rate).0);
        Instant(shortfall.div_ceil(EPOCH_GRANULARITY).saturating_mul(EPOCH_GRANULARITY))
    }

    /// True if a fault may change the rate of a process's clock.
    fn clock_may_drift(&self, process: u32) -> bool {
        let mut faults = self.faults.iter();
        faults.any(|fault| {
            let changes_rate =
                matches!(fault.effect, Some(Effect::Clock { rate, .. }) if rate != 1.0);
            changes_rate && (fault.dynamic_target.is_some() || fault.processes.contains(&process))
        })
    }
}
