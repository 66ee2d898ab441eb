//! Resource limits of a run. They depend on the computer that runs the scenario, so scenario files and shared URLs do not store them.

use netsplit_base::params::Bytes;

/// The memory and the number of events at which a run is truncated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct RunLimits {
    /// The maximum estimated memory, in bytes, of the recording and of all in-flight work.
    pub memory: Bytes,
    /// Maximum number of simulated events.
    pub events: u64,
}

/// The default limits are sized for a browser tab.
impl Default for RunLimits {
    fn default() -> Self {
        Self { memory: Bytes(64_000_000), events: 20_000_000 }
    }
}
