//! Outlier ejection leaves out a process that keeps failing, and lets it come back.
//!
//! ```text
//! app/1  ok ok ok ok ok ok ...                     app/2 fails 5 times in a row: out for 30 s, the next time for 60 s
//! app/2  ok x  x  x  x  x  |--- out ---| ok ...
//! ```
//!
//! Use it where one of many processes may be broken while the rest is well: a breaker would stop calls to all of them. It costs capacity, so only a share
//! of the processes may be out; when most of them fail, the fault is not theirs, and leaving them out would bury the rest.
//!
//! Source: Envoy 1.32, "Outlier detection": `consecutive_5xx`, `base_ejection_time`, `max_ejection_time`, `max_ejection_percent`.

use netsplit_base::time::{Instant, Span};

/// Settings of outlier ejection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct EjectionSettings {
    /// Failures in a row after which a process is left out. Default: 5.
    pub failures: u32,
    /// Time for which it is left out; times the number of times that it was. Default: 30 s.
    pub lasts: Span,
    /// The longest such time. Default: 5 min.
    pub longest: Span,
    /// Share of the processes that may be out at once, in thousandths; one may in any case. Default: 100.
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

/// A caller's record of one process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Record {
    failures: u32,
    /// Number of ejections so far.
    times: u32,
    back_at: Instant,
}

/// A caller's record of all processes that it may call.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Ejection {
    settings: EjectionSettings,
    /// Number of the first process.
    first: u32,
    records: Vec<Record>,
    /// Those that are left out, in their order.
    out: Vec<u32>,
}

impl Ejection {
    /// A caller of so many processes, the first of which has this number.
    pub fn new(settings: EjectionSettings, first: u32, processes: u32) -> Self {
        Self {
            settings,
            first,
            records: vec![Record::default(); processes as usize],
            out: Vec::new(),
        }
    }

    /// Changes the settings from now on.
    pub fn configure(&mut self, settings: EjectionSettings) {
        self.settings = settings;
    }

    /// The processes that are left out now, in their order.
    pub fn out(&mut self, now: Instant) -> &[u32] {
        let (first, records) = (self.first, &self.records);
        self.out
            .retain(|process| now < records[(process - first) as usize].back_at);
        &self.out
    }

    /// A call to a process has ended. Returns how long it is left out, if it is from now on.
    pub fn ended(&mut self, now: Instant, process: u32, success: bool) -> Option<Span> {
        let may = self.may_leave_out(now, process);
        let settings = self.settings;
        let record = &mut self.records[(process - self.first) as usize];
        record.failures = if success { 0 } else { record.failures + 1 };
        if record.failures < settings.failures || !may {
            return None;
        }
        record.failures = 0;
        record.times += 1;
        let lasts = (settings.lasts * u64::from(record.times)).min(settings.longest);
        record.back_at = now + lasts;
        let place = self.out.partition_point(|other| *other < process);
        self.out.insert(place, process);
        Some(lasts)
    }

    fn may_leave_out(&mut self, now: Instant, process: u32) -> bool {
        let all = self.records.len() as u64;
        let most = (all * u64::from(self.settings.most) / 1000).max(1);
        let out = self.out(now);
        // Whoever is the only one is called whatever it does.
        !out.contains(&process) && (out.len() as u64) < most.min(all.saturating_sub(1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant(seconds * 1_000_000_000)
    }

    fn fail(own: &mut Ejection, process: u32, seconds: u64, times: u32) -> Option<u64> {
        let ends = (0..times).filter_map(|_| own.ended(at(seconds), process, false));
        ends.last().map(|span| span.0 / 1_000_000_000)
    }

    fn ejection(processes: u32, most: u32) -> Ejection {
        let settings = EjectionSettings {
            most,
            ..EjectionSettings::default()
        };
        Ejection::new(settings, 10, processes)
    }

    #[test]
    fn five_failures_in_a_row_leave_a_process_out_longer_each_time() {
        let mut own = ejection(20, 100);
        assert_eq!(fail(&mut own, 12, 0, 4), None);
        assert_eq!(own.ended(at(0), 12, true), None);
        assert_eq!(fail(&mut own, 12, 1, 5), Some(30));
        assert_eq!(own.out(at(30)), [12]);
        assert_eq!(own.out(at(31)), [0; 0]);
        assert_eq!(fail(&mut own, 12, 40, 5), Some(60));
        assert_eq!((own.out(at(99)).len(), own.out(at(100)).len()), (1, 0));
    }

    #[test]
    fn only_a_share_may_be_out_but_one_in_any_case() {
        let mut own = ejection(20, 100);
        let out: Vec<_> = (10..30)
            .filter(|process| fail(&mut own, *process, 0, 9).is_some())
            .collect();
        assert_eq!(out, [10, 11]);
        let mut few = ejection(3, 100);
        assert_eq!(fail(&mut few, 10, 0, 5), Some(30));
        assert_eq!(fail(&mut few, 11, 0, 5), None);
        let mut one = ejection(1, 1000);
        assert_eq!(fail(&mut one, 10, 0, 50), None);
    }
}
