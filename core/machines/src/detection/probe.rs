//! Failure detection by periodic probes.

use netsplit_base::random::Draw;
use netsplit_base::time::{Instant, Span};

use super::{
    Detector, Input, MemberStatus, NEXT_INTERVAL, Output, Suspicions, TimerId, Timing,
    other_members, schedule_first_interval, schedule_next_interval, wake_after,
};

/// The timeout and the failure and success thresholds of health probes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ProbeSettings {
    /// How long to wait for a probe's response. It must not exceed the probe interval.
    pub timeout: Span,
    /// Number of consecutive failures after which a member is suspected.
    pub failures: u32,
    /// Number of consecutive successes after which a member is up again.
    pub successes: u32,
}

impl ProbeSettings {
    /// Settings for a [`Probe`] that becomes unhealthy after `failures` failures and healthy after one success. The caller enforces the timeout.
    pub(crate) fn failing_after(failures: u32) -> Self {
        Self { timeout: Span::ZERO, failures, successes: 1 }
    }
}

/// The health of one probed target, with failure and success thresholds. The caller sends the probes and reports their results.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Probe {
    is_ready: bool,
    /// Number of consecutive results that contradict the current state.
    contrary_results: u32,
}

impl Probe {
    /// Creates a probe with the given initial readiness.
    pub fn new(is_ready: bool) -> Self {
        Self { is_ready, contrary_results: 0 }
    }

    /// True if the probed target is considered healthy.
    pub fn is_ready(&self) -> bool {
        self.is_ready
    }

    /// Records a probe result; `answered` is true for a success. Returns true if the target changed from healthy to unhealthy or back.
    pub fn ended(&mut self, settings: ProbeSettings, answered: bool) -> bool {
        if answered == self.is_ready {
            self.contrary_results = 0;
            return false;
        }
        self.contrary_results += 1;
        let threshold = if self.is_ready { settings.failures } else { settings.successes };
        let has_changed = self.contrary_results >= threshold;
        if has_changed {
            *self = Self::new(answered);
        }
        has_changed
    }
}

/// A message between [`Probes`] failure detectors.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ProbeMessage {
    /// A probe, with its round number.
    Ping(u32),
    /// Acknowledges the `Ping` with the same round number.
    Ack(u32),
}

/// A failure detector that pings all other members, and suspects one after consecutive timeouts.
///
/// ```text
/// every interval   a --ping--> b        a: no answer within the timeout, three times in a row -> suspected
///                  a <--ack--- b        a: one answer -> up
/// ```
///
/// With period P, timeout T and failure threshold k, a crash is detected after (k-1) P + T to k P + T. The target need not know its
/// probers, which suits load balancers and kubelets. Probes take twice as many messages as heartbeats.
///
/// Source: Kubernetes, "Configure liveness, readiness and startup probes": `periodSeconds`, `timeoutSeconds`, `failureThreshold`,
/// `successThreshold`; the active health checks of Envoy and `HAProxy` are the same.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Probes {
    timing: Timing,
    settings: ProbeSettings,
    me: u32,
    /// The probe state of each member, including this one.
    members: Vec<ProbedMember>,
    /// Number of rounds so far, across restarts.
    round_count: u32,
    suspicions: Suspicions,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct ProbedMember {
    probe: Probe,
    /// True if this round's probe has been acknowledged or has timed out.
    has_ended: bool,
}

/// The timer for a round's probe timeout.
const PROBE_TIMER_ID: u32 = 0;

impl Probes {
    /// Creates the failure detector for member index `me` in a group of `size` members.
    pub fn new(pace: Timing, settings: ProbeSettings, me: u32, size: u32) -> Self {
        let initial_state = ProbedMember { probe: Probe::new(true), has_ended: false };
        Self {
            timing: pace,
            settings,
            me,
            members: vec![initial_state; size as usize],
            round_count: 0,
            suspicions: Suspicions::new(pace.grace, PROBE_TIMER_ID + 1, size),
        }
    }

    /// Replaces the settings.
    pub fn configure(&mut self, pace: Timing, settings: ProbeSettings) {
        self.timing = pace;
        self.settings = settings;
        self.suspicions.configure(pace.grace);
    }

    fn send_probes(&mut self, out: &mut Vec<Output<ProbeMessage>>) {
        self.round_count += 1;
        for to in other_members(self.members.len() as u32, self.me) {
            self.members[to as usize].has_ended = false;
            let message = ProbeMessage::Ping(self.round_count);
            out.push(Output::Send { to, message });
        }
        let wake = TimerId { reason: PROBE_TIMER_ID, setting: self.round_count };
        wake_after(self.settings.timeout, wake, out);
        schedule_next_interval(self.timing, out);
    }

    /// Records the result of a probe.
    fn record_probe_result(
        &mut self,
        member: u32,
        answered: bool,
        out: &mut Vec<Output<ProbeMessage>>,
    ) {
        let target = &mut self.members[member as usize];
        target.has_ended = true;
        if !target.probe.ended(self.settings, answered) {
            return;
        }
        if answered {
            self.suspicions.change(member, MemberStatus::Up, out);
        } else {
            self.suspicions.suspect(member, out);
        }
    }

    fn time_out_probes(&mut self, round: u32, out: &mut Vec<Output<ProbeMessage>>) {
        if round != self.round_count {
            return;
        }
        for member in other_members(self.members.len() as u32, self.me) {
            if !self.members[member as usize].has_ended {
                self.record_probe_result(member, false, out);
            }
        }
    }
}

impl Detector for Probes {
    type Message = ProbeMessage;

    fn step(
        &mut self,
        _: Instant,
        input: Input<ProbeMessage>,
        _: Draw,
        out: &mut Vec<Output<ProbeMessage>>,
    ) {
        match input {
            Input::Started => {
                let Self { timing: pace, settings, me, .. } = *self;
                let rounds = self.round_count;
                *self = Self::new(pace, settings, me, self.members.len() as u32);
                self.round_count = rounds;
                schedule_first_interval(pace, out);
            }
            Input::Received { from, message } => match message {
                ProbeMessage::Ping(round) => {
                    out.push(Output::Send { to: from, message: ProbeMessage::Ack(round) });
                }
                // Late and duplicate acknowledgements are ignored.
                ProbeMessage::Ack(round) => {
                    if round == self.round_count && !self.members[from as usize].has_ended {
                        self.record_probe_result(from, true, out);
                    }
                }
            },
            Input::Woken(NEXT_INTERVAL) => self.send_probes(out),
            Input::Woken(wake) => match self.suspicions.member(wake) {
                None => self.time_out_probes(wake.setting, out),
                Some(member) if self.suspicions.is_over(member, wake) => {
                    self.suspicions.change(member, MemberStatus::Failed, out);
                }
                Some(_) => {}
            },
        }
    }

    fn opinion(&self, of: u32) -> MemberStatus {
        self.suspicions.of(of)
    }
}
