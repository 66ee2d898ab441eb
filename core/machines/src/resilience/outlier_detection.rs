//! Outlier detection.

use netsplit_base::time::{Instant, Span};

/// Settings of outlier ejection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct EjectionSettings {
    /// Number of consecutive failures that eject a process. Default: 5.
    pub failures: u32,
    /// Base ejection time, multiplied by the number of times that the process has been ejected. Default: 30 s.
    #[doc(alias = "base_ejection_time")]
    pub lasts: Span,
    /// Maximum ejection time. Default: 5 min.
    #[doc(alias = "max_ejection_time")]
    pub longest: Span,
    /// Maximum fraction of ejected processes, in thousandths; see also [`EjectionRules::always_one`]. Default: 100.
    #[doc(alias = "max_ejection_percent")]
    pub most: u32,
}

impl Default for EjectionSettings {
    fn default() -> Self {
        Self {
            failures: 5,
            lasts: Span::from_millis(30_000),
            longest: Span::from_millis(300_000),
            most: 100,
        }
    }
}

/// Outlier detection options that reproduce the behaviour of specific proxies, such as Envoy and nginx. They supplement [`EjectionSettings`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct EjectionRules {
    /// A success resets the failure count only if the last failure is at least this old. Default: zero.
    pub window: Span,
    /// If true, an ejected backend rejoins load balancing only after a successful trial request, and each failure restarts its ejection.
    /// Default: false.
    pub half_open: bool,
    /// The interval between ejection sweeps, as in Envoy. Default: `None`, for no sweeps.
    ///
    /// An ejection ends only at a sweep. Each interval that a backend spends in service lowers its ejection time multiplier by one.
    pub interval: Option<Span>,
    /// Allows ejecting one process even if that exceeds the maximum ejected fraction, [`EjectionSettings::most`]. Default: true.
    pub always_one: bool,
    /// The panic threshold, in thousandths: if the fraction of non-ejected backends falls below it, load balancing ignores ejections.
    ///
    /// Default: `None`, which disables panic mode and never ejects the last remaining backend.
    pub panic: Option<u32>,
}

impl Default for EjectionRules {
    fn default() -> Self {
        Self { window: Span::ZERO, half_open: false, interval: None, always_one: true, panic: None }
    }
}

/// The failure and ejection history of one backend process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct BackendHistory {
    failures: u32,
    /// Number of ejections so far.
    ejection_count: u32,
    back_at: Instant,
    /// The earliest time at which a success resets `failures`.
    resets_at: Instant,
    half_open_state: HalfOpenState,
}

/// The state of a process under [`EjectionRules::half_open`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum HalfOpenState {
    #[default]
    NotNeeded,
    Due,
    Sent,
}

/// Outlier detection, which temporarily ejects a failing process from load balancing.
///
/// ```text
/// app/1  ok ok ok ok ok ok ...                     app/2 fails 5 times in a row: out for 30 s, the next time for 60 s
/// app/2  ok x  x  x  x  x  |--- out ---| ok ...
/// ```
///
/// Use it when one instance may fail while the rest are healthy; a circuit breaker would stop calls to all of them. Ejection reduces
/// capacity, so the ejected fraction is capped. If most instances fail, the cause is probably shared, and ejecting them would overload the
/// rest.
///
/// Source: Envoy 1.32, "Outlier detection": `consecutive_5xx`, `base_ejection_time`, `max_ejection_time`, `max_ejection_percent`.
/// [`EjectionRules`] adds Envoy's `interval` and panic threshold, and the `max_fails` and `fail_timeout` of nginx 1.22.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct OutlierDetection {
    settings: EjectionSettings,
    rules: EjectionRules,
    /// The ID of the first backend process.
    first_backend: u32,
    histories: Vec<BackendHistory>,
    /// The ejected processes, in ascending order.
    ejected: Vec<u32>,
    /// The number of processes that are in the endpoint list.
    listed_count: u32,
}

impl OutlierDetection {
    /// Creates an outlier detector for the backend processes with IDs `first..first + processes`.
    pub fn new(settings: EjectionSettings, first: u32, processes: u32) -> Self {
        Self {
            settings,
            rules: EjectionRules::default(),
            first_backend: first,
            histories: vec![BackendHistory::default(); processes as usize],
            ejected: Vec::new(),
            listed_count: processes,
        }
    }

    /// Replaces the settings, keeping the accumulated state.
    pub fn configure(&mut self, settings: EjectionSettings) {
        self.settings = settings;
    }

    /// Replaces the proxy-specific ejection rules.
    pub fn set_rules(&mut self, rules: EjectionRules) {
        self.rules = rules;
    }

    /// Excludes the `unlisted` processes (sorted ascending), which are not in the endpoint list. Their ejections end, and percentages count only the
    /// listed processes.
    pub fn set_unlisted(&mut self, unlisted: &[u32]) {
        self.listed_count = (self.histories.len() - unlisted.len()) as u32;
        self.ejected.retain(|process| unlisted.binary_search(process).is_err());
    }

    /// The currently ejected processes, in ascending order.
    pub fn out(&mut self, now: Instant) -> &[u32] {
        let first_id = self.first_backend;
        let records = &self.histories;
        self.ejected.retain(|process| now < records[(process - first_id) as usize].back_at);
        &self.ejected
    }

    /// IDs of the backends that load balancing should skip, which are the ejected ones. Empty in panic mode, when too few backends remain (see
    /// [`EjectionRules::panic`]).
    pub fn avoided(&mut self, now: Instant) -> &[u32] {
        let listed_count = u64::from(self.listed_count);
        let panic_threshold = u64::from(self.rules.panic.unwrap_or(0));
        let ejected = self.out(now);
        if listed_count.saturating_sub(ejected.len() as u64) * 1000 < listed_count * panic_threshold
        {
            &[]
        } else {
            ejected
        }
    }

    /// Records that a request was sent to `process`. If it is a half-open trial request, the process is ejected again
    /// until the trial succeeds or the base ejection time elapses.
    pub fn sent(&mut self, now: Instant, process: u32) {
        let history = &mut self.histories[(process - self.first_backend) as usize];
        if self.rules.half_open
            && history.half_open_state != HalfOpenState::NotNeeded
            && history.back_at <= now
        {
            history.half_open_state = HalfOpenState::Sent;
            self.eject_until(process, now + self.settings.lasts);
        }
    }

    /// Records the result of a call. Returns the ejection time if this result ejects the process.
    pub fn ended(&mut self, now: Instant, process: u32, success: bool) -> Option<Span> {
        let can_eject = self.may_eject(now, process);
        let settings = self.settings;
        let rules = self.rules;
        let history = &mut self.histories[(process - self.first_backend) as usize];
        if success {
            if history.half_open_state == HalfOpenState::Sent {
                (history.half_open_state, history.back_at, history.failures) =
                    (HalfOpenState::NotNeeded, now, 0);
            } else if history.resets_at <= now {
                history.failures = 0;
            }
            return None;
        }
        history.failures += 1;
        history.resets_at = now + rules.window;
        if rules.half_open && history.half_open_state == HalfOpenState::Due {
            let ejection_end = history.back_at.max(now + settings.lasts);
            self.eject_until(process, ejection_end);
            return None;
        }
        let failed_trial = rules.half_open && history.half_open_state == HalfOpenState::Sent;
        if !failed_trial && (history.failures < settings.failures || !can_eject) {
            return None;
        }
        let ejection_end = history.start_ejection(now, settings, rules);
        self.eject_until(process, ejection_end);
        Some(ejection_end - now)
    }

    fn eject_until(&mut self, process: u32, until: Instant) {
        self.histories[(process - self.first_backend) as usize].back_at = until;
        if let Err(index) = self.ejected.binary_search(&process) {
            self.ejected.insert(index, process);
        }
    }

    fn may_eject(&mut self, now: Instant, process: u32) -> bool {
        let listed_count = u64::from(self.listed_count);
        let ratio_limit = listed_count * u64::from(self.settings.most) / 1000;
        let min_remaining = u64::from(self.rules.panic.is_none());
        let max_ejected = (ratio_limit.max(u64::from(self.rules.always_one)))
            .min(listed_count.saturating_sub(min_remaining));
        let ejected = self.out(now);
        !ejected.contains(&process) && (ejected.len() as u64) < max_ejected
    }
}

impl BackendHistory {
    /// Counts an ejection that starts now, and returns its end.
    fn start_ejection(
        &mut self,
        now: Instant,
        settings: EjectionSettings,
        rules: EjectionRules,
    ) -> Instant {
        let interval = rules.interval.map(|interval| interval.0.max(1));
        if let Some(interval) = interval {
            // The multiplier stops growing at the maximum ejection time.
            let max_multiplier = settings.longest.0.div_ceil(settings.lasts.0.max(1));
            let healthy_intervals = now.0.saturating_sub(self.back_at.0) / interval;
            self.ejection_count = u64::from(self.ejection_count)
                .min(max_multiplier)
                .saturating_sub(healthy_intervals) as u32;
        }
        self.failures = 0;
        self.ejection_count += 1;
        self.half_open_state =
            if rules.half_open { HalfOpenState::Due } else { HalfOpenState::NotNeeded };
        let ejection_end =
            now + (settings.lasts * u64::from(self.ejection_count)).min(settings.longest);
        interval.map_or(ejection_end, |interval| Instant(ejection_end.0.next_multiple_of(interval)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant(seconds * 1_000_000_000)
    }

    fn record_failures(
        detector: &mut OutlierDetection,
        process: u32,
        seconds: u64,
        times: u32,
    ) -> Option<u64> {
        let ejection_times = (0..times).filter_map(|_| detector.ended(at(seconds), process, false));
        ejection_times.last().map(|span| span.0 / 1_000_000_000)
    }

    fn outlier_detector(processes: u32, max_ratio: u32) -> OutlierDetection {
        let settings = EjectionSettings { most: max_ratio, ..EjectionSettings::default() };
        OutlierDetection::new(settings, 10, processes)
    }

    #[test]
    fn five_consecutive_failures_eject_a_process_for_longer_each_time() {
        let mut detector = outlier_detector(20, 100);
        assert_eq!(record_failures(&mut detector, 12, 0, 4), None);
        assert_eq!(detector.ended(at(0), 12, true), None);
        assert_eq!(record_failures(&mut detector, 12, 1, 5), Some(30));
        assert_eq!(detector.out(at(30)), [12]);
        assert_eq!(detector.out(at(31)), [0; 0]);
        assert_eq!(record_failures(&mut detector, 12, 40, 5), Some(60));
        assert_eq!((detector.out(at(99)).len(), detector.out(at(100)).len()), (1, 0));
    }

    #[test]
    fn ejections_are_capped_by_percentage_but_one_is_allowed() {
        let mut detector = outlier_detector(20, 100);
        let ejected: Vec<_> = (10..30)
            .filter(|process| record_failures(&mut detector, *process, 0, 9).is_some())
            .collect();
        assert_eq!(ejected, [10, 11]);
        let mut three_hosts = outlier_detector(3, 100);
        assert_eq!(record_failures(&mut three_hosts, 10, 0, 5), Some(30));
        assert_eq!(record_failures(&mut three_hosts, 11, 0, 5), None);
        let mut single_host = outlier_detector(1, 1000);
        assert_eq!(record_failures(&mut single_host, 10, 0, 50), None);
    }

    fn with_rules(
        processes: u32,
        max_ratio: u32,
        change: fn(&mut EjectionRules),
    ) -> OutlierDetection {
        let mut detector = outlier_detector(processes, max_ratio);
        let mut rules = EjectionRules::default();
        change(&mut rules);
        detector.set_rules(rules);
        detector
    }

    #[test]
    fn a_percentage_below_one_process_ejects_none_without_always_one() {
        let ejects = |processes| {
            let mut detector = with_rules(processes, 100, |rules| rules.always_one = false);
            record_failures(&mut detector, 10, 0, 5).is_some()
        };
        assert_eq!((ejects(9), ejects(10)), (false, true));
    }

    #[test]
    fn ejections_are_ignored_below_the_panic_threshold() {
        let mut detector = with_rules(2, 1000, |rules| rules.panic = Some(500));
        record_failures(&mut detector, 10, 0, 5);
        assert_eq!(detector.avoided(at(0)), [10]);
        record_failures(&mut detector, 11, 0, 5);
        assert_eq!((detector.out(at(0)).len(), detector.avoided(at(0)).len()), (2, 0));
    }

    #[test]
    fn a_success_within_the_window_does_not_reset_the_count() {
        for (success_at, ejection_secs) in [(9, Some(30)), (10, None)] {
            let mut detector =
                with_rules(3, 1000, |rules| rules.window = Span::from_millis(10_000));
            record_failures(&mut detector, 10, 0, 4);
            detector.ended(at(success_at), 10, true);
            assert_eq!(record_failures(&mut detector, 10, 11, 1), ejection_secs);
        }
    }

    #[test]
    fn a_half_open_process_gets_one_trial_request() {
        let mut detector = with_rules(3, 1000, |rules| rules.half_open = true);
        record_failures(&mut detector, 10, 0, 5);
        assert_eq!(detector.out(at(30)), [0; 0]);
        detector.sent(at(30), 10);
        assert_eq!(detector.out(at(30)), [10]);
        assert_eq!(record_failures(&mut detector, 10, 31, 1), Some(60));
        detector.sent(at(91), 10);
        detector.ended(at(92), 10, true);
        detector.sent(at(92), 10);
        assert_eq!(detector.out(at(92)), [0; 0]);
    }

    #[test]
    fn an_interval_rounds_ejections_up_and_undoes_their_growth() {
        let mut detector = with_rules(3, 1000, |rules| {
            rules.interval = Some(Span::from_millis(10_000));
        });
        assert_eq!(record_failures(&mut detector, 10, 3, 5), Some(37));
        assert_eq!(record_failures(&mut detector, 10, 41, 5), Some(69));
        assert_eq!(record_failures(&mut detector, 10, 130, 5), Some(30));
    }
}
