//! Slowdown from contention and warm-up.

use netsplit_base::time::Span;

/// A slowdown model: service time grows with concurrency, and while a process warms up.
///
/// ```text
/// factor = (1 + a (n - 1) + b (n - 1)^2) x (cold ... 1 while it warms up)       n concurrent requests
/// ```
///
/// Concurrent requests share CPUs, locks and caches: `a` models contention, and `b` the cost of coherency. With both, throughput peaks and
/// then falls, as in the universal scalability law (Gunther 2007, "Guerrilla Capacity Planning", section 4.3). A new process is also slowed
/// by cold caches and JIT compilation.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SlowdownModel {
    /// The contention coefficient: each additional concurrent request adds this fraction of the base service time.
    pub linear: f64,
    /// The coherency coefficient: service time grows by this fraction times the square of the number of other concurrent requests.
    pub quadratic: f64,
    /// Time that a new process takes to warm up.
    pub warm_up: Span,
    /// The slowdown factor at startup. It falls linearly to 1 during `warm_up`.
    pub cold: f64,
}

impl SlowdownModel {
    /// The service time multiplier with `at_work` concurrent requests, after an uptime of `up_for`.
    pub fn factor(&self, at_work: u32, up_for: Span) -> f64 {
        let other_requests = f64::from(at_work.saturating_sub(1));
        let contention_factor =
            1.0 + self.linear * other_requests + self.quadratic * other_requests * other_requests;
        let warm_up_progress =
            if up_for < self.warm_up { up_for.as_secs() / self.warm_up.as_secs() } else { 1.0 };
        contention_factor * (self.cold + (1.0 - self.cold) * warm_up_progress)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PACE: SlowdownModel =
        SlowdownModel { linear: 0.0, quadratic: 0.0, warm_up: Span::ZERO, cold: 1.0 };

    /// The throughput with `concurrency` requests in flight, each of which takes one second when run alone.
    fn throughput(pace: &SlowdownModel, concurrency: u32) -> f64 {
        f64::from(concurrency) / pace.factor(concurrency, Span::ZERO)
    }

    #[test]
    fn throughput_is_that_of_the_scalability_law() {
        // SPEC SDM91 on a SPARCcenter 2000: one user runs 89.9952 scripts per hour, and throughput peaks at 96.5 users.
        let pace = SlowdownModel { linear: 0.027_728_5, quadratic: 0.000_104_4, ..PACE };
        let scripts_per_hour = |users| {
            // The universal scalability law counts ordered pairs, of which there are `n * (n - 1)`.
            let concurrency = f64::from(users);
            89.995_2 * concurrency
                / (1.0
                    + pace.linear * (concurrency - 1.0)
                    + pace.quadratic * concurrency * (concurrency - 1.0))
        };
        assert!((scripts_per_hour(72) - 1850.1).abs() < 1.0, "{}", scripts_per_hour(72));
        assert!((throughput(&pace, 72) * 89.995_2 / scripts_per_hour(72) - 1.0).abs() < 0.01);
        let peak_concurrency =
            (1..300).max_by(|a, b| throughput(&pace, *a).total_cmp(&throughput(&pace, *b)));
        assert!((90..=100).contains(&peak_concurrency.unwrap()), "{peak_concurrency:?}");
    }

    #[test]
    fn a_new_process_warms_up() {
        let pace = SlowdownModel { warm_up: Span::from_millis(1000), cold: 5.0, ..PACE };
        for (millis, expected) in [(0, 5.0), (500, 3.0), (1000, 1.0), (9000, 1.0)] {
            let factor = pace.factor(1, Span::from_millis(millis));
            assert!((factor - expected).abs() < 1e-9, "{millis} ms: {factor}");
        }
    }
}
