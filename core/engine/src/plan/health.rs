//! Settings of health checks and of readiness and liveness probes.

use netsplit_base::time::Span;
use netsplit_machines::detection::ProbeSettings;

/// The settings of a periodic health check or probe of a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckSettings {
    /// For an HTTP check, the id of the API endpoint to call (0 for the default handler). `None` for a TCP check, which the host answers.
    pub endpoint: Option<u16>,
    /// Time between checks.
    pub interval: Span,
    /// Time from the start of a process to its first check.
    pub delay: Span,
    /// The timeout of a check, and the success and failure thresholds.
    pub probe: ProbeSettings,
}

/// The active health checks of a route (caller-to-callee edge).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HealthCheckSettings {
    /// The health check that is sent to each callee instance.
    pub check: CheckSettings,
    /// The panic threshold, in thousandths: health checks are ignored while the healthy fraction of callee instances is below it.
    pub panic_threshold: u32,
}
