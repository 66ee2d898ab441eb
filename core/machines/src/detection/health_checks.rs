//! Active health checks.

use netsplit_base::sort;

use super::{Probe, ProbeSettings};

/// Active health checks: a load balancer probes each backend, and stops using those that fail.
///
/// ```text
///        `failures` consecutive failed checks (fall)
/// up  ---------------------------------------------->  down
///     <----------------------------------------------
///        `successes` consecutive passed checks (rise)
/// ```
///
/// The caller sends the checks and reports their results. Unlike outlier detection, the checks need no user request to fail, but they see
/// only what they test.
///
/// Source: `HAProxy` configuration manual, `inter`, `rise` and `fall`; Envoy, "Health checking".
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct HealthChecks {
    probes: Vec<Probe>,
    /// The backends that are marked down, in ascending order.
    down: Vec<u32>,
}

impl HealthChecks {
    /// Creates the health state of backends `0..backends`, all initially up.
    pub fn new(backends: u32) -> Self {
        Self { probes: vec![Probe::new(true); backends as usize], down: Vec::new() }
    }

    /// Records a health check result. Returns true if the backend changed from up to down or back.
    pub fn report(&mut self, settings: ProbeSettings, backend: u32, passed: bool) -> bool {
        let has_changed = self.probes[backend as usize].ended(settings, passed);
        if has_changed {
            match self.down.binary_search(&backend) {
                Ok(index) => {
                    self.down.remove(index);
                }
                Err(index) => self.down.insert(index, backend),
            }
        }
        has_changed
    }

    /// Forgets the results of a backend that was removed.
    pub fn reset(&mut self, backend: u32) {
        self.probes[backend as usize] = Probe::new(true);
        self.down.retain(|other| *other != backend);
    }

    /// The backends that the load balancer should skip, in ascending order: those marked down, plus `unlisted` (not in service discovery).
    ///
    /// `count` is the total number of backends. If fewer than `threshold` thousandths of the listed ones are up (panic
    /// mode), returns only `unlisted`.
    pub fn avoided(&self, unlisted: &[u32], count: u32, threshold: u32) -> Vec<u32> {
        let mut excluded = [unlisted, &self.down].concat();
        sort::ascending(&mut excluded);
        excluded.dedup();
        let listed_count = count - unlisted.len() as u32;
        let healthy_count = count - excluded.len() as u32;
        if healthy_count * 1000 < listed_count * threshold { unlisted.to_vec() } else { excluded }
    }

    /// The backends that are marked down, in ascending order.
    pub fn down(&self) -> &[u32] {
        &self.down
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::time::Span;

    use super::*;

    const SETTINGS: ProbeSettings =
        ProbeSettings { timeout: Span::from_millis(2_000), failures: 3, successes: 2 };

    #[test]
    fn only_consecutive_results_change_the_state() {
        let mut checks = HealthChecks::new(3);
        let results = [0, 0, 1, 0, 0, 0, 1, 0, 1, 1];
        let down_counts = results.map(|passed| {
            checks.report(SETTINGS, 1, passed == 1);
            checks.down().len()
        });
        assert_eq!(down_counts, [0, 0, 0, 0, 0, 1, 1, 1, 1, 0]);
    }

    #[test]
    fn backends_are_listed_in_order_until_they_are_reset() {
        let mut checks = HealthChecks::new(3);
        for backend in [2, 0, 2, 0, 2, 0] {
            checks.report(SETTINGS, backend, false);
        }
        assert_eq!(checks.down(), [0, 2]);
        assert_eq!(checks.avoided(&[], 3, 500), [0; 0], "one of three is up");
        assert_eq!(checks.avoided(&[2], 3, 500), [0, 2], "one of two is up");
        checks.reset(0);
        assert!(!checks.report(SETTINGS, 0, false));
        assert_eq!(checks.down(), [2]);
    }
}
