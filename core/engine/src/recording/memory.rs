//! Estimates a recording's memory from fixed item sizes, so the result is the same on every platform.

use super::Recording;

/// The assumed size of each kind of record, in bytes.
pub(super) const ENTRY_BYTES: u64 = 32;
pub(super) const OPERATION_BYTES: u64 = 40;
const STORE_CALL_BYTES: u64 = 40;
const OBSERVATION_BYTES: u64 = 40;
const BREAKER_CALL_BYTES: u64 = 64;

impl Recording {
    /// The estimated memory use of the recording, in bytes. Time series are excluded, because their size is fixed.
    pub fn memory(&self) -> u64 {
        self.entries.len() as u64 * ENTRY_BYTES
            + self.operations.len() as u64 * OPERATION_BYTES
            + self.store_calls.len() as u64 * STORE_CALL_BYTES
            + self.observations.len() as u64 * OBSERVATION_BYTES
            + self.guarded.len() as u64 * BREAKER_CALL_BYTES
    }
}

#[cfg(test)]
mod tests {
    use super::super::{BreakerCall, ClientRequest, Entry, Observation, StoreCall};
    use super::*;

    #[test]
    fn memory_estimates_cover_the_record_sizes() {
        for (estimate, actual) in [
            (ENTRY_BYTES, size_of::<Entry>()),
            (OPERATION_BYTES, size_of::<ClientRequest>()),
            (STORE_CALL_BYTES, size_of::<StoreCall>()),
            (OBSERVATION_BYTES, size_of::<Observation>()),
            (BREAKER_CALL_BYTES, size_of::<BreakerCall>()),
        ] {
            assert!(actual as u64 <= estimate, "{actual}, counted as {estimate}");
        }
    }
}
