//! Observations: the exact record of protocol events, from which verdicts are computed.

use netsplit_base::time::Instant;

use crate::vocabulary::Observed;

/// A protocol event that a process recorded, such as a role change or a commit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Observation {
    /// The time of the event.
    pub at: Instant,
    /// The process that recorded the event.
    pub process: u32,
    /// The kind of event and its details.
    pub what: Observed,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_observation_is_small() {
        assert!(size_of::<Observation>() <= 40);
    }
}
