//! Converts the retry delays of a client library into a backoff policy.

use netsplit_base::time::Span;

use super::fields::CallJson;

/// The longest delay that a scenario allows. It stands for "no limit".
pub(super) const MAX_DELAY: Span = Span::from_millis(3_600_000);

/// An exponential backoff as a client library configures it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Backoff {
    /// The mean of the first delay.
    pub(super) mean_first_delay: Span,
    pub(super) factor: f64,
    pub(super) cap: Option<Span>,
    /// The largest random deviation from the mean, as a ratio of the mean.
    pub(super) jitter_ratio: f64,
}

impl Backoff {
    /// Finds the closest jitter type that the simulation supports. Returns its name, its mean as a ratio of the delay, and its spread.
    pub(super) fn closest_jitter(self) -> (&'static str, f64, f64) {
        match self.jitter_ratio {
            spread if spread <= 0.0 => ("none", 1.0, 0.0),
            spread if spread < 0.27 => ("additive", 1.25, 0.2),
            spread if spread < 0.67 => ("equal", 0.75, 1.0 / 3.0),
            _ => ("full", 0.5, 1.0),
        }
    }

    /// Sets the backoff of a call, preserving the mean delay.
    pub(super) fn apply(self, call: &mut CallJson) {
        if self.mean_first_delay == Span::ZERO {
            return call.set("retry.backoff", Some("none"));
        }
        let (jitter, mean_ratio, _) = self.closest_jitter();
        let base_micros = (self.mean_first_delay.as_millis() * 1000.0 / mean_ratio).round();
        let base = Span::nearest(base_micros * 1000.0);
        let default_cap = if self.factor > 1.0 { MAX_DELAY } else { base };
        call.set("retry.backoff", Some("exponential"));
        call.set("retry.base", Some(base));
        call.set("retry.factor", Some(self.factor));
        call.set("retry.cap", Some(self.cap.unwrap_or(default_cap).min(MAX_DELAY)));
        call.set("retry.jitter", Some(jitter));
    }
}
