//! Failure detection by a fixed timeout.

use netsplit_base::time::{Instant, Span};

use super::TimeoutPolicy;

/// A failure detector that suspects a member when no heartbeat arrives within a fixed timeout.
///
/// ```text
/// heard   |    |    |    |                     suspects
///         +----+----+----+------- timeout -------->|
/// ```
///
/// Use it when delays are bounded, or when detection time must be predictable: it lies between the timeout minus one heartbeat interval and
/// the timeout. Any longer pause is a false positive, so the timeout must cover the worst case, which slows detection. Leases, session
/// timeouts and registration TTLs work the same way.
///
/// Source: Chandra and Toueg 1996, "Unreliable failure detectors for reliable distributed systems", figure 10; Gray and Cheriton 1989, "Leases".
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct FixedTimeout {
    timeout: Span,
    last_heartbeat: Instant,
}

impl FixedTimeout {
    /// Starts the timeout at `now`.
    pub fn new(timeout: Span, now: Instant) -> Self {
        Self { timeout, last_heartbeat: now }
    }

    /// True if the monitored member is considered alive: less than the timeout has elapsed since its last heartbeat.
    pub fn is_up(&self, now: Instant) -> bool {
        now < self.suspects_at()
    }
}

impl TimeoutPolicy for FixedTimeout {
    type Settings = Span;

    fn begin(timeout: Span, now: Instant) -> Self {
        Self::new(timeout, now)
    }

    fn configure(&mut self, timeout: Span) {
        self.timeout = timeout;
    }

    fn heard(&mut self, now: Instant) {
        self.last_heartbeat = now;
    }

    fn suspects_at(&self) -> Instant {
        self.last_heartbeat + self.timeout
    }
}
