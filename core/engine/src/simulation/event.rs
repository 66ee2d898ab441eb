//! Events of a simulation.

use crate::driver::{TaskId, TimerKey};
use crate::kernel::SegmentId;
use crate::packet::{CallId, Packet};
use crate::plan::Change;
use crate::vocabulary::{CrashCause, Outcome};

/// A scheduled simulation event. It is kept small, because it is copied in and out of the queue.
///
/// The tag takes four bytes, so that a packet follows it without padding and no field shares a word with it.
#[derive(Clone, Copy, Debug)]
#[repr(u32)]
pub enum Event {
    /// The next request of an open loop arrives.
    Arrival {
        /// The client.
        client: u16,
        /// Number of the request, from 0.
        ordinal: u32,
    },
    /// The think time of a closed-loop user ends.
    Thought {
        /// The client.
        client: u16,
        /// The user.
        user: u32,
        /// Number of the user's next request, from 0.
        ordinal: u32,
    },
    /// A packet is sent again after its link healed.
    Resend(Packet),
    /// A packet arrives.
    Deliver(Packet),
    /// A scatter-gather step stops waiting for all responses, and accepts the required minimum.
    WaitedForAll {
        /// The task.
        task: TaskId,
        /// Index of the scatter-gather instruction.
        place: u16,
    },
    /// A task finishes a work step.
    Worked(TaskId),
    /// An attempt times out.
    TimedOut {
        /// The call.
        call: CallId,
        /// The attempt.
        attempt: u16,
    },
    /// A call was refused by a gate of its caller.
    FailedFast {
        /// The call.
        call: CallId,
        /// The outcome of the attempt.
        outcome: Outcome,
    },
    /// A gate admits a queued call.
    Admitted {
        /// The call.
        call: CallId,
    },
    /// An attempt times out in a gate's queue.
    WaitedEnough {
        /// The call.
        call: CallId,
        /// Number of earlier attempts.
        attempt: u16,
    },
    /// The backoff before a retry ends.
    Retry {
        /// The call.
        call: CallId,
    },
    /// The hedge delay of an attempt ends.
    Hedge {
        /// The call.
        call: CallId,
        /// The attempt.
        attempt: u16,
    },
    /// A disk has finished a sync.
    Synced {
        /// The process.
        process: u32,
        /// The incarnation of the process that started the sync.
        life: u32,
    },
    /// A driver's timer expires.
    Timer {
        /// The process.
        process: u32,
        /// The timer and its generation.
        key: TimerKey,
    },
    /// A timer expires on a clock whose rate may change.
    Local {
        /// The process.
        process: u32,
        /// The number of the timer.
        number: u32,
        /// The number of clock rate changes at scheduling time. A later change makes the event stale.
        version: u32,
    },
    /// A gate's timer expires.
    WakeGate {
        /// The process.
        process: u32,
        /// The route.
        route: u16,
        /// The gate.
        gate: u8,
        /// The gate's own id for the timer.
        number: u32,
    },
    /// A process finishes booting.
    Booted {
        /// The process.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// A startup probe is due.
    Probe {
        /// The process.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// A process that was stopped is started again.
    Restart {
        /// The process.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// Never scheduled: rollouts use [`Event::Deployment`].
    RollOn {
        /// Index of the rollout fault.
        fault: u32,
    },
    /// A fault begins or ends, or an intervention changes settings.
    Change(Change),
    /// A random outage of a process starts or ends.
    Outage(Outage),
    /// The CPU of a process may have finished some work, run out of quota or begun a period.
    WakeCpu {
        /// The process.
        process: u32,
    },
    /// The deadline of a task expires, perhaps while it is on a CPU.
    CpuDeadline(TaskId),
    /// The health check with this number is due.
    HealthCheck(HealthCheck, u32),
    /// A readiness or liveness probe reaches a stage.
    Kubelet(ProbeId, ProbeStage),
    /// A process crashes because of its requests.
    Crash {
        /// The process.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
        /// The cause.
        cause: CrashCause,
    },
    /// A timer of a controller or a replica.
    Deployment(DeploymentEvent),
    /// The first timer of a list expires.
    FirstTimer(TimerList),
}

/// Timers whose state is kept outside the event queue.
#[derive(Clone, Copy, Debug)]
pub struct TimerList(pub(super) TimerOwner);

#[derive(Clone, Copy, Debug)]
pub(super) enum TimerOwner {
    Attempts(RouteTimers),
    /// The retransmission timers of a message on an ordered stream.
    Segment(SegmentId),
}

impl From<TimerOwner> for Event {
    fn from(owner: TimerOwner) -> Self {
        Self::FirstTimer(TimerList(owner))
    }
}

/// The timeouts or the hedge delays of one route.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RouteTimers {
    pub(super) route: u16,
    pub(super) kind: AttemptTimer,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AttemptTimer {
    Timeout,
    Hedge,
}

impl AttemptTimer {
    pub(super) fn of(self, route: u16) -> RouteTimers {
        RouteTimers { route, kind: self }
    }

    /// The event of an expired timer.
    pub(super) fn event(self, call: CallId, attempt: u16) -> Event {
        match self {
            Self::Timeout => Event::TimedOut { call, attempt },
            Self::Hedge => Event::Hedge { call, attempt },
        }
    }
}

/// The health checks that one process sends to another.
#[derive(Clone, Copy, Debug)]
pub struct HealthCheck {
    pub(super) process: u32,
    pub(super) route: u16,
    /// The replica of the callee.
    pub(super) callee: u32,
    /// Number of starts and stops of the caller.
    pub(super) starts: u32,
}

/// One check of a readiness or liveness probe.
#[derive(Clone, Copy, Debug)]
pub struct ProbeId {
    pub(super) process: u32,
    pub(super) kind: ProbeKind,
    pub(super) number: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ProbeKind {
    Readiness,
    Liveness,
}

/// The stages of a check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProbeStage {
    /// The check starts.
    Due,
    /// The probe's request reaches the process.
    Arrived,
    /// The check succeeded.
    Passed,
    /// The check failed or timed out.
    Failed,
}

/// A timer of a lifecycle machine.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum DeploymentEvent {
    /// A timer of the controller with this index.
    Controller(u32, ControllerTimer),
    /// A timer of the replica of this process.
    Replica(u32, ReplicaTimer),
}

/// The timers of a controller.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum ControllerTimer {
    /// The controller compares the replicas with its goal.
    Reconcile,
    /// The autoscaler evaluates its metric.
    Autoscale,
    /// The analysis of a rollout checks this version.
    Analyse(u32),
}

/// The timers of a replica. A number is the generation that set the timer.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum ReplicaTimer {
    /// The process of a pending replica starts.
    Launch(u32),
    /// A terminating replica checks whether it has drained its requests.
    Drain(u32),
    /// The removal of its endpoint reaches the callers.
    Unlist,
}

/// The start or end of a random outage of one process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// The fault.
    pub fault: u32,
    /// The process.
    pub process: u32,
    /// Number of changes by this fault so far; after an even number the process is up.
    pub number: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_small() {
        // With its place in the queue it fits in a cache line.
        assert!(size_of::<Event>() <= 48, "{}", size_of::<Event>());
    }
}
