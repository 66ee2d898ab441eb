//! The CPU settings of a node.

use netsplit_base::time::Span;

/// The CPU resources of each process of a node: cores, and a Kubernetes-style request and limit.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct CpuSettings {
    /// Number of threads that can run at once.
    pub cores: u32,
    /// The Kubernetes-style CPU request, in cores. An autoscaler measures utilisation relative to it.
    pub request: f64,
    /// CPU time that all threads together may use in one period; unlimited if `None`.
    pub quota: Option<Span>,
    /// Length of a quota period.
    pub period: Span,
}

impl CpuSettings {
    /// The smallest quota and period that Linux accepts.
    const MIN_DURATION: Span = Span::from_millis(1);

    /// Settings with `request` and `limit` in cores.
    pub fn new(cores: u32, request: f64, limit: Option<f64>, period: Span) -> Self {
        let period = period.max(Self::MIN_DURATION);
        Self {
            cores: cores.max(1),
            request,
            quota: limit.map(|limit| period.scaled(limit).max(Self::MIN_DURATION)),
            period,
        }
    }

    /// The maximum sustained CPU usage that the cores and the quota allow, in cores.
    pub fn capacity(&self) -> f64 {
        let cores = f64::from(self.cores);
        let usable_cores = |quota: Span| cores.min(quota.0 as f64 / self.period.0 as f64);
        self.quota.map_or(cores, usable_cores)
    }
}
