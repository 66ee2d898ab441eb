//! The receiving side of heartbeat failure detection.

use std::fmt::Debug;

use netsplit_base::time::{Instant, Span};

use super::{MemberStatus, Output, Suspicions, TimerId, wake_after};

/// A heartbeat timeout policy, which decides when a silent member becomes suspected.
pub trait TimeoutPolicy {
    /// The policy's configuration, such as a timeout.
    type Settings: Copy + Debug;

    /// Starts monitoring a member, as if a heartbeat had arrived at `now`.
    fn begin(settings: Self::Settings, now: Instant) -> Self;

    /// Replaces the settings.
    fn configure(&mut self, settings: Self::Settings);

    /// Records a heartbeat.
    fn heard(&mut self, now: Instant);

    /// When the member becomes suspected, unless a heartbeat arrives first.
    fn suspects_at(&self) -> Instant;
}

/// A heartbeat monitor, which marks members as failed when their heartbeats stop. Members are numbered from 0.
///
/// ```text
/// heartbeat --> the timeout restarts --> it expires --> suspected --> the grace period ends --> failed
/// ```
///
/// The [`TimeoutPolicy`] policy decides when a heartbeat is overdue. Group members monitor each other ([`Heartbeats`](super::Heartbeats)), and a
/// service registry monitors its instances.
#[derive(Clone, Debug)]
pub struct HeartbeatMonitor<S: TimeoutPolicy> {
    settings: S::Settings,
    members: Vec<MonitoredMember<S>>,
    member_count: u32,
    suspicions: Suspicions,
}

/// A monitored member.
#[derive(Clone, Debug)]
struct MonitoredMember<S> {
    timeout_detector: S,
    /// When the member's timer fires, if it is set.
    expires_at: Option<Instant>,
    /// The timer generation. Timers of earlier generations are ignored.
    timer_generation: u32,
}

/// The minimum timer duration, so that the local clock always advances before a timer fires.
const MIN_TIMER_DELAY: Span = Span(1_000);

impl<S: TimeoutPolicy> HeartbeatMonitor<S> {
    /// Creates a monitor for up to `size` members. A suspected member is marked as failed after `grace`.
    pub fn new(grace: Span, settings: S::Settings, size: u32) -> Self {
        Self {
            settings,
            members: Vec::new(),
            member_count: size,
            suspicions: Suspicions::new(grace, size, size),
        }
    }

    /// Replaces the settings.
    pub fn configure(&mut self, grace: Span, settings: S::Settings) {
        self.settings = settings;
        self.suspicions.configure(grace);
        for member in &mut self.members {
            member.timeout_detector.configure(settings);
        }
    }

    /// Clears all suspicions, and starts monitoring the members in `to`.
    pub fn listen<M>(
        &mut self,
        now: Instant,
        to: impl Iterator<Item = u32>,
        out: &mut Vec<Output<M>>,
    ) {
        self.suspicions.forget();
        self.go_on(now, to, out);
    }

    /// Resumes monitoring the members in `to` after the monitor itself was down. Failed members stay failed; the others are marked as up and
    /// get a fresh timeout.
    #[doc(alias = "resume")]
    pub fn go_on<M>(
        &mut self,
        now: Instant,
        to: impl Iterator<Item = u32>,
        out: &mut Vec<Output<M>>,
    ) {
        let new_member = |_| MonitoredMember {
            timeout_detector: S::begin(self.settings, now),
            expires_at: None,
            timer_generation: 0,
        };
        self.members = (0..self.member_count).map(new_member).collect();
        for member in to {
            if self.opinion(member) != MemberStatus::Failed {
                self.suspicions.change(member, MemberStatus::Up, out);
                self.arm_timer(now, member, out);
            }
        }
    }

    /// Records a heartbeat, and marks the member as up.
    pub fn heard<M>(&mut self, now: Instant, member: u32, out: &mut Vec<Output<M>>) {
        self.members[member as usize].timeout_detector.heard(now);
        self.suspicions.change(member, MemberStatus::Up, out);
        self.arm_timer(now, member, out);
    }

    /// Marks a member that left gracefully as failed, until its next heartbeat.
    pub fn left<M>(&mut self, member: u32, out: &mut Vec<Output<M>>) {
        if let Some(monitored) = self.members.get_mut(member as usize) {
            monitored.expires_at = None;
            monitored.timer_generation += 1;
        }
        self.suspicions.change(member, MemberStatus::Failed, out);
    }

    /// Handles an expired timer.
    pub fn woken<M>(&mut self, now: Instant, wake: TimerId, out: &mut Vec<Output<M>>) {
        match self.suspicions.member(wake) {
            None => self.check_timeout(now, wake, out),
            Some(member) if self.suspicions.is_over(member, wake) => {
                self.suspicions.change(member, MemberStatus::Failed, out);
            }
            Some(_) => {}
        }
    }

    /// Whether the given member is considered up, suspected or failed.
    pub fn opinion(&self, of: u32) -> MemberStatus {
        self.suspicions.of(of)
    }

    /// Sets the member's timer, unless the existing timer fires early enough. It may not, because an adaptive timeout can shrink.
    fn arm_timer<M>(&mut self, now: Instant, member: u32, out: &mut Vec<Output<M>>) {
        let monitored = &mut self.members[member as usize];
        let deadline = monitored.timeout_detector.suspects_at().max(now + MIN_TIMER_DELAY);
        if monitored.expires_at.is_some_and(|expires_at| expires_at <= deadline) {
            return;
        }
        monitored.expires_at = Some(deadline);
        monitored.timer_generation += 1;
        let wake = TimerId { reason: member, setting: monitored.timer_generation };
        wake_after(deadline - now, wake, out);
    }

    /// Suspects an overdue member, or rearms the timer if a heartbeat has arrived since the timer was set.
    fn check_timeout<M>(&mut self, now: Instant, wake: TimerId, out: &mut Vec<Output<M>>) {
        let member = wake.reason;
        let monitored = &mut self.members[member as usize];
        if wake.setting != monitored.timer_generation {
            return;
        }
        monitored.expires_at = None;
        if monitored.timeout_detector.suspects_at() > now {
            self.arm_timer(now, member, out);
        } else {
            self.suspicions.suspect(member, out);
        }
    }
}
