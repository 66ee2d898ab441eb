//! Startup probes and restart backoff.

use netsplit_base::time::{Instant, Span};

use crate::detection::{self, Probe};

/// The timing, failure threshold and restart backoff of a startup probe.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ProbeSettings {
    /// Delay before the first probe.
    pub delay: Span,
    /// Interval between probes.
    pub period: Span,
    /// Failures in a row after which the process is restarted.
    pub failures: u32,
    /// The initial restart backoff. The first restart is immediate, the second waits this long, and each later one doubles the delay.
    pub back_off: Span,
    /// Maximum restart backoff.
    pub longest: Span,
}

impl ProbeSettings {
    /// The default probe and restart backoff settings of Kubernetes.
    pub const KUBERNETES: Self = Self {
        delay: Span::ZERO,
        period: Span::from_millis(10_000),
        failures: 3,
        back_off: Span::from_millis(10_000),
        longest: Span::from_millis(300_000),
    };
}

/// The action to take after a startup probe.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ProbeAction {
    /// The process is ready for traffic.
    Serves,
    /// Probe again after this delay.
    Again(Span),
    /// Kill the process, and restart it after this delay.
    Restart(Span),
}

/// A startup probe, which polls a new process until it is ready and restarts it after too many failures.
///
/// ```text
///            delay         ready
/// started ---------> probe ------> serves
///    ^                |  ^
///    |        not yet |  | period
///    |                +--+
///    |                | failure threshold reached
///    +--- back-off ---+
/// ```
///
/// The first restart is immediate. Later ones wait for a backoff that doubles up to a maximum, and resets after ten minutes in service. Use
/// it when startup is slow or has dependencies: the process receives no traffic until a probe succeeds. The risk is restarting a process
/// that was almost ready.
///
/// Source: Kubernetes, "Configure Liveness, Readiness and Startup Probes" (`initialDelaySeconds`, `periodSeconds`,
/// `failureThreshold`) and "Pod Lifecycle", section on how pods handle problems with containers: 10 s, 20 s, 40 s... up to 300 s, reset
/// after ten minutes without a problem.
#[doc(alias = "CrashLoopBackOff")]
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct StartupProbe {
    /// Counts the failed probes since the process last started; `None` until a probe fails.
    failure_detector: Option<Probe>,
    /// Number of restarts since the backoff was last reset.
    restarts: u32,
    /// When the process became ready; `None` if it is not ready.
    ready_since: Option<Instant>,
}

/// The uptime after which the restart backoff resets.
const BACKOFF_RESET_AFTER: Span = Span::from_millis(600_000);

impl StartupProbe {
    /// Records a process start, and returns the delay before the first probe.
    pub fn started(&mut self, now: Instant, settings: &ProbeSettings) -> Span {
        let ready_time = self.ready_since.take().map(|since| now - since);
        if ready_time.is_some_and(|duration| duration >= BACKOFF_RESET_AFTER) {
            self.restarts = 0;
        }
        self.failure_detector = None;
        settings.delay
    }

    /// Records a probe result, and returns the next action.
    pub fn probed(&mut self, ready: bool, now: Instant, settings: &ProbeSettings) -> ProbeAction {
        if ready {
            self.ready_since = Some(now);
            return ProbeAction::Serves;
        }
        let thresholds = detection::ProbeSettings::failing_after(settings.failures);
        let probe = self.failure_detector.get_or_insert(Probe::new(true));
        probe.ended(thresholds, false);
        if probe.is_ready() {
            return ProbeAction::Again(settings.period);
        }
        self.restarts += 1;
        ProbeAction::Restart(self.restart_delay(settings))
    }

    /// Records that the process was killed after running for `uptime`, for example by a liveness probe. Returns the delay before its restart.
    pub fn killed(&mut self, uptime: Span, settings: &ProbeSettings) -> Span {
        if uptime >= BACKOFF_RESET_AFTER {
            self.restarts = 0;
        }
        self.ready_since = None;
        self.restarts += 1;
        self.restart_delay(settings)
    }

    /// The wait before the current restart.
    fn restart_delay(&self, settings: &ProbeSettings) -> Span {
        let Some(doublings) = self.restarts.checked_sub(2) else {
            return Span::ZERO;
        };
        let factor = 1_u64 << doublings.min(32);
        Span(settings.back_off.0.saturating_mul(factor)).min(settings.longest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: u64 = 1_000_000_000;

    const SETTINGS: ProbeSettings = ProbeSettings {
        delay: Span(10 * SECOND),
        period: Span(5 * SECOND),
        failures: 3,
        back_off: Span(10 * SECOND),
        longest: Span(60 * SECOND),
    };

    #[test]
    fn a_process_must_be_ready_within_the_failure_threshold() {
        let mut probe = StartupProbe::default();
        assert_eq!(probe.started(Instant::ZERO, &SETTINGS), SETTINGS.delay);
        for _ in 0..2 {
            let action = probe.probed(false, Instant::ZERO, &SETTINGS);
            assert_eq!(action, ProbeAction::Again(SETTINGS.period));
        }
        assert_eq!(probe.clone().probed(true, Instant::ZERO, &SETTINGS), ProbeAction::Serves);
        assert_eq!(probe.probed(false, Instant::ZERO, &SETTINGS), ProbeAction::Restart(Span::ZERO));
    }

    /// The backoffs before consecutive restarts.
    fn crash_loop_backoffs(probe: &mut StartupProbe, restarts: u32, from: Instant) -> Vec<u64> {
        let mut wait = |_| {
            probe.started(from, &SETTINGS);
            let actions = [(); 3].map(|()| probe.probed(false, from, &SETTINGS));
            match actions.last() {
                Some(ProbeAction::Restart(wait)) => wait.0 / SECOND,
                other => panic!("{other:?}"),
            }
        };
        (0..restarts).map(&mut wait).collect()
    }

    #[test]
    fn restarts_wait_longer_each_time() {
        let mut probe = StartupProbe::default();
        let waits = crash_loop_backoffs(&mut probe, 6, Instant::ZERO);
        assert_eq!(waits, [0, 10, 20, 40, 60, 60]);
        assert_eq!(crash_loop_backoffs(&mut probe, 40, Instant::ZERO)[39], 60);
    }

    #[test]
    fn kills_and_failed_starts_share_the_backoff() {
        let mut probe = StartupProbe::default();
        crash_loop_backoffs(&mut probe, 1, Instant::ZERO);
        let waits = [5, 599, 600, 5]
            .map(|uptime| probe.killed(Span(uptime * SECOND), &SETTINGS).0 / SECOND);
        assert_eq!(waits, [10, 20, 0, 10]);
    }

    #[test]
    fn ten_minutes_of_uptime_reset_the_backoff() {
        for (uptime, expected_backoff) in [(599, 20), (600, 0)] {
            let mut probe = StartupProbe::default();
            crash_loop_backoffs(&mut probe, 2, Instant::ZERO);
            probe.probed(true, Instant::ZERO, &SETTINGS);
            let waits = crash_loop_backoffs(&mut probe, 1, Instant(uptime * SECOND));
            assert_eq!(waits, [expected_backoff], "served for {uptime} s");
        }
    }
}
