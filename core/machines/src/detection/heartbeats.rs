//! All-to-all heartbeats.

use netsplit_base::random::Draw;
use netsplit_base::time::Instant;

use super::{
    Detector, HeartbeatMonitor, Input, MemberStatus, NEXT_INTERVAL, Output, TimeoutPolicy, Timing,
    other_members, schedule_first_interval, schedule_next_interval,
};

/// A heartbeat message, which shows that its sender is alive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Heartbeat;

/// A failure detector in which every member sends heartbeats to all others and monitors theirs.
///
/// ```text
/// a --heartbeat--> b, c, d     every interval                b: a was silent for too long -> suspected
/// ```
///
/// The [`TimeoutPolicy`] policy decides when a heartbeat is overdue. Use it in small groups: each member sends n-1 messages per interval, n(n-1)
/// in total.
#[derive(Clone, Debug)]
pub struct Heartbeats<S: TimeoutPolicy> {
    timing: Timing,
    me: u32,
    member_count: u32,
    listener: HeartbeatMonitor<S>,
}

impl<S: TimeoutPolicy> Heartbeats<S> {
    /// Creates the failure detector for member index `me` in a group of `size` members.
    pub fn new(pace: Timing, settings: S::Settings, me: u32, size: u32) -> Self {
        Self {
            timing: pace,
            me,
            member_count: size,
            listener: HeartbeatMonitor::new(pace.grace, settings, size),
        }
    }

    /// Replaces the settings.
    pub fn configure(&mut self, pace: Timing, settings: S::Settings) {
        self.timing = pace;
        self.listener.configure(pace.grace, settings);
    }

    fn send_heartbeats(&self, out: &mut Vec<Output<Heartbeat>>) {
        let heartbeat_to = |to| Output::Send { to, message: Heartbeat };
        out.extend(other_members(self.member_count, self.me).map(heartbeat_to));
        schedule_next_interval(self.timing, out);
    }
}

impl<S: TimeoutPolicy> Detector for Heartbeats<S> {
    type Message = Heartbeat;

    fn step(
        &mut self,
        now: Instant,
        input: Input<Heartbeat>,
        _: Draw,
        out: &mut Vec<Output<Heartbeat>>,
    ) {
        match input {
            Input::Started => {
                schedule_first_interval(self.timing, out);
                let others = other_members(self.member_count, self.me);
                self.listener.listen(now, others, out);
            }
            Input::Received { from, message } => {
                let Heartbeat = message;
                self.listener.heard(now, from, out);
            }
            Input::Woken(NEXT_INTERVAL) => self.send_heartbeats(out),
            Input::Woken(wake) => self.listener.woken(now, wake, out),
        }
    }

    fn opinion(&self, of: u32) -> MemberStatus {
        self.listener.opinion(of)
    }
}
