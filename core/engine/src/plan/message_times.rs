//! Extra delays by message kind, on top of link latency.

use netsplit_base::random::Sampler;

use crate::vocabulary::MessageKind;

/// The extra delay of each message kind on a route (caller-to-callee edge), on top of link latency.
#[derive(Clone, Debug, Default)]
pub struct MessageTimes {
    times: Vec<(MessageKind, Sampler)>,
}

impl MessageTimes {
    /// Creates the delays from a distribution for each message kind.
    pub fn of_kinds(times: Vec<(MessageKind, Sampler)>) -> Self {
        Self { times }
    }

    /// The extra delay of a message kind, if it has one.
    #[inline]
    pub fn of(&self, kind: MessageKind) -> Option<&Sampler> {
        let mut delays = self.times.iter();
        delays.find(|(delayed_kind, _)| *delayed_kind == kind).map(|(_, time)| time)
    }
}
