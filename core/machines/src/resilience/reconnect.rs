//! Connection backoff.

use netsplit_base::random::Draw;
use netsplit_base::time::Span;

use super::{Backoff, Growth, Jitter};

/// Exponential backoff with symmetric jitter, measured between the starts of connection attempts.
///
/// It keeps callers from flooding a server that restarts. The cost is that a caller may notice the recovery up to one delay late.
///
/// Source: gRPC, "Connection Backoff Protocol".
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ConnectBackoff {
    backoff: Backoff,
    jitter: f64,
}

impl ConnectBackoff {
    /// Creates a backoff whose delay starts at `base` and is multiplied by `factor` after each failure, up to `cap`.
    ///
    /// Every delay except the first is randomised by the fraction `jitter`: 0.2 means up to 20% shorter or longer.
    pub fn new(base: Span, cap: Span, factor: f64, jitter: f64) -> Self {
        let backoff =
            Backoff { growth: Growth::Exponential { base, cap, factor }, jitter: Jitter::None };
        Self { backoff, jitter }
    }

    /// The reconnect delay after `failures` consecutive failed attempts; pass 1 after the first failure. `draw` supplies the jitter's
    /// randomness.
    pub fn delay(&self, failures: u32, draw: Draw) -> Span {
        let delay = self.backoff.wait(failures, Span::ZERO, |_| draw);
        if failures <= 1 {
            return delay;
        }
        delay.scaled(1.0 + self.jitter * (2.0 * draw.uniform() - 1.0))
    }
}
