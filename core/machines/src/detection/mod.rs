//! Failure detectors: each member of a group estimates which other members are up.
//!
//! ```text
//! Started --------+                      +--> Send   a heartbeat, probe or acknowledgement
//! Received -------+--> Detector::step -->+--> Wake   set a timer
//! Woken ----------+                      +--> Thinks a member is up, suspected or failed
//! ```
//!
//! A crashed member is indistinguishable from one that is slow or whose messages are lost (Fischer, Lynch and Paterson 1985).
//! Every detector therefore has a threshold that trades detection time against false positives. Its quality is measured by detection time,
//! mistake rate and mistake duration (Chen, Toueg and Aguilera 2002, "On the quality of service of failure detectors").
//!
//! | detector | detects | cost for each member, in a group of n |
//! |---|---|---|
//! | [`Heartbeats`] with [`FixedTimeout`] | silence longer than a fixed timeout | n-1 messages an interval |
//! | [`Heartbeats`] with [`PhiAccrual`] | silence that is improbable given past intervals | n-1 messages an interval |
//! | [`Probes`] | several consecutive unanswered probes | 2(n-1) messages an interval |
//! | [`Swim`] | a probe that fails both directly and indirectly | 2 messages an interval, plus a few |

mod fixed_timeout;
mod health_checks;
mod heartbeats;
mod monitor;
mod phi_accrual;
mod probe;
mod suspicion;
mod swim;
#[cfg(test)]
mod tests;

pub use fixed_timeout::FixedTimeout;
pub use health_checks::HealthChecks;
pub use heartbeats::{Heartbeat, Heartbeats};
pub use monitor::{HeartbeatMonitor, TimeoutPolicy};
pub use phi_accrual::{PhiAccrual, PhiSettings};
pub use probe::{Probe, ProbeMessage, ProbeSettings, Probes};
pub use suspicion::Suspicions;
pub use swim::{MembershipUpdate, Swim, SwimMessage, SwimSettings};

use netsplit_base::random::Draw;
use netsplit_base::time::{Instant, Span};

/// A member's status, as seen by another member's failure detector.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum MemberStatus {
    /// The member is considered alive.
    #[default]
    Up,
    /// The member is unresponsive. It is marked as failed unless it responds within the grace period.
    Suspected,
    /// The member is considered dead.
    Failed,
}

/// The timing settings common to all failure detectors.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Timing {
    /// Interval between heartbeats or probes.
    pub interval: Span,
    /// The grace period: how long an unresponsive member stays suspected before it is marked as failed.
    pub grace: Span,
    /// True to send the first heartbeat or probe at startup; false to start at a random offset within the interval.
    pub together: bool,
}

/// A timer ID, with a generation number that identifies stale timers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct TimerId {
    /// Which timer this is. Each detector defines its own numbering.
    pub reason: u32,
    /// The timer's generation number, which lets the detector ignore a timer that it has since replaced.
    pub setting: u32,
}

/// An input to a failure detector with message type `M`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<M> {
    /// The member starts or restarts with empty state. The driver must discard its earlier timers.
    Started,
    /// A message arrives from another member.
    Received {
        /// Index of the sending member.
        from: u32,
        /// The received message.
        message: M,
    },
    /// A timer set by [`Output::Wake`] expires.
    Woken(TimerId),
}

/// An output of a failure detector.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Output<M> {
    /// Send a message to another member.
    Send {
        /// Index of the destination member.
        to: u32,
        /// The message to send.
        message: M,
    },
    /// Set a timer for a random duration between `min` and `max`.
    Wake {
        /// The timer ID to pass back in [`Input::Woken`].
        wake: TimerId,
        /// Minimum delay before the timer fires.
        min: Span,
        /// Maximum delay before the timer fires.
        max: Span,
    },
    /// A member's status changed.
    Thinks {
        /// Index of the member whose status is reported.
        of: u32,
        /// The new status.
        opinion: MemberStatus,
    },
}

/// The failure detector of one group member. Members are numbered from 0.
pub trait Detector {
    /// Message between members.
    type Message: Clone + 'static;

    /// Handles an input at the local time, and appends the outputs to `out`. `draw` supplies this step's randomness.
    fn step(
        &mut self,
        now: Instant,
        input: Input<Self::Message>,
        draw: Draw,
        out: &mut Vec<Output<Self::Message>>,
    );

    /// The status of member `of`. A member always considers itself up.
    fn opinion(&self, of: u32) -> MemberStatus;
}

/// The periodic heartbeat or probe timer.
const NEXT_INTERVAL: TimerId = TimerId { reason: u16::MAX as u32, setting: 0 };

/// All members except `me`.
fn other_members(size: u32, me: u32) -> impl Iterator<Item = u32> + Clone {
    (0..size).filter(move |member| *member != me)
}

/// Schedules the first interval.
fn schedule_first_interval<M>(pace: Timing, out: &mut Vec<Output<M>>) {
    let max_delay = if pace.together { Span::ZERO } else { pace.interval };
    out.push(Output::Wake { wake: NEXT_INTERVAL, min: Span::ZERO, max: max_delay });
}

/// Schedules the next interval.
fn schedule_next_interval<M>(pace: Timing, out: &mut Vec<Output<M>>) {
    wake_after(pace.interval, NEXT_INTERVAL, out);
}

fn wake_after<M>(delay: Span, wake: TimerId, out: &mut Vec<Output<M>>) {
    out.push(Output::Wake { wake, min: delay, max: delay });
}
