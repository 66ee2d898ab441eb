//! Events of a simulation.

use crate::driver::{TaskId, TimerKey};
use crate::kernel::SegmentId;
use crate::packet::{CallId, Packet};
use crate::plan::Change;
use crate::vocabulary::{CrashCause, Outcome};

/// A scheduled simulation event. It is kept small, because it is copied in and out of the queue.
///
/// The enum tag takes four bytes, so that a packet follows the tag without padding and no field shares its word.
#[derive(Clone, Copy, Debug)]
#[repr(u32)]
pub enum Event {
    /// The next request of an open-loop client arrives.
    Arrival {
        /// Node index of the client.
        client: u16,
        /// The request's sequence number at its client, from 0.
        ordinal: u32,
    },
    /// The think time of a closed-loop user ends.
    Thought {
        /// Node index of the client.
        client: u16,
        /// Index of the user within the client.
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
        /// The id of the task (a request in progress inside a process).
        task: TaskId,
        /// Index of the scatter-gather instruction.
        place: u16,
    },
    /// A task (request in progress) finishes a work step.
    Worked(TaskId),
    /// An attempt times out.
    TimedOut {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The attempt number within the call.
        attempt: u16,
    },
    /// Client-side admission control, such as a circuit breaker, rejected a call.
    FailedFast {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The outcome of the attempt.
        outcome: Outcome,
    },
    /// Client-side admission control, such as a bulkhead, admits a queued call.
    Admitted {
        /// The id of the call, which all its attempts share.
        call: CallId,
    },
    /// An attempt times out while it is queued in client-side admission control.
    WaitedEnough {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// Number of earlier attempts.
        attempt: u16,
    },
    /// The backoff before a retry ends.
    Retry {
        /// The id of the call, which all its attempts share.
        call: CallId,
    },
    /// The hedge delay of an attempt ends.
    Hedge {
        /// The id of the call, which all its attempts share.
        call: CallId,
        /// The attempt number within the call.
        attempt: u16,
    },
    /// A disk has finished a sync.
    Synced {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The incarnation (crash count) of the process when it started the sync, to detect a stale event.
        life: u32,
    },
    /// A driver's timer expires.
    Timer {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The timer and its generation.
        key: TimerKey,
    },
    /// A timer expires on a process's local clock, whose drift rate may change while the timer runs.
    Local {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The id of the timer.
        number: u32,
        /// The number of clock rate changes at scheduling time. A later change makes the event stale.
        version: u32,
    },
    /// The timer of a gate (admission control policy) expires.
    WakeGate {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// Index of the route (caller-to-callee edge).
        route: u16,
        /// Index of the gate (admission control policy) among those of the call.
        gate: u8,
        /// The timer id that the gate (admission control policy) chose.
        number: u32,
    },
    /// A process finishes booting.
    Booted {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// A process's next startup probe runs.
    Probe {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// A process that was stopped is started again.
    Restart {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
    },
    /// A fault begins or ends, or an intervention changes settings.
    Change(Change),
    /// A random outage of a process starts or ends.
    Outage(Outage),
    /// A process's CPU scheduler wakes up, because work may have finished, the quota may have run out, or a new quota period begins.
    WakeCpu {
        /// Index of the process, among all processes of the simulation.
        process: u32,
    },
    /// The deadline of a task (request in progress) expires, possibly while the task is running on a CPU.
    CpuDeadline(TaskId),
    /// An active health check is sent. The second field is its sequence number, from 0.
    HealthCheck(HealthCheck, u32),
    /// A readiness or liveness probe starts, reaches its process, passes or fails.
    Kubelet(ProbeId, ProbeStage),
    /// A process crashes by running out of memory or handling a poison message.
    Crash {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The process's count of starts and stops at scheduling time, to detect a stale event.
        starts: u32,
        /// Why the process crashes.
        cause: CrashCause,
    },
    /// A timer of a deployment controller or of a replica's lifecycle expires.
    Deployment(DeploymentEvent),
    /// The earliest timer in a list of timers expires.
    FirstTimer(TimerList),
}

/// Identifies a group of timers that is kept outside the event queue: attempt timeouts, hedge delays or retransmission timers.
#[derive(Clone, Copy, Debug)]
pub struct TimerList(pub(super) TimerOwner);

#[derive(Clone, Copy, Debug)]
pub(super) enum TimerOwner {
    Attempts(RouteTimers),
    /// The timers of an ordered stream: those of a segment, or of its congestion window.
    Segment(SegmentId),
    /// The retransmission timer of a packet that has a connection to itself.
    LostPacket {
        link: u32,
        id: LostPacketId,
    },
}

slotmap::new_key_type! {
    /// The id of a packet that waits for its retransmission.
    pub(crate) struct LostPacketId;
}

impl From<TimerOwner> for Event {
    fn from(owner: TimerOwner) -> Self {
        Self::FirstTimer(TimerList(owner))
    }
}

/// Identifies one route's list of attempt timeouts or of hedge delays.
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
    pub(super) fn for_route(self, route: u16) -> RouteTimers {
        RouteTimers { route, kind: self }
    }

    /// The event of an expired timer.
    pub(super) fn expiry_event(self, call: CallId, attempt: u16) -> Event {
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
    /// The index of the checked replica within the callee.
    pub(super) callee: u32,
    /// The caller's count of starts and stops at scheduling time, to detect a stale event.
    pub(super) start_stop_count: u32,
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

/// The stages of one readiness or liveness check.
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

/// The expiry of a timer of a deployment controller or of a replica's lifecycle.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum DeploymentEvent {
    /// A timer of the deployment controller with this index.
    Controller(u32, ControllerTimer),
    /// A lifecycle timer of the replica with this process index.
    Replica(u32, ReplicaTimer),
}

/// The timers of a deployment controller.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum ControllerTimer {
    /// The controller reconciles the actual replicas with the desired state.
    Reconcile,
    /// The autoscaler evaluates its metric.
    Autoscale,
    /// The controller checks the error rate of a software version that is being rolled out. The field is the version number.
    Analyse(u32),
}

/// The lifecycle timers of a replica. A `u32` field is the replica's generation when the timer was set, to detect stale timers.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum ReplicaTimer {
    /// The process of a pending replica starts.
    Launch(u32),
    /// A terminating replica checks whether it has drained its requests.
    Drain(u32),
    /// The replica's removal from load balancing has propagated to its callers.
    Unlist,
}

/// The start or end of a random outage of one process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// Index of the fault that causes the outages.
    pub fault: u32,
    /// Index of the process, among all processes of the simulation.
    pub process: u32,
    /// Number of up/down transitions that this fault has caused in the process so far. After an even number, the process is up.
    pub number: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_small() {
        // An event and its queue key fit in one cache line.
        assert!(size_of::<Event>() <= 48, "{}", size_of::<Event>());
    }
}
