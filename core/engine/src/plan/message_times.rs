//! Messages between two nodes, and the time that each kind of them takes on top of the latency of their link.

use netsplit_base::luck::Sampler;

use super::Extensions;
use crate::vocabulary::MessageKind;

/// Times of kinds of messages on a route, beyond the latency of its links.
#[derive(Clone, Debug, Default)]
pub struct MessageTimes {
    times: Vec<(MessageKind, Sampler)>,
    pub(super) extensions: Extensions,
}

impl MessageTimes {
    /// These times.
    pub fn of_kinds(times: Vec<(MessageKind, Sampler)>) -> Self {
        Self {
            times,
            extensions: Extensions::default(),
        }
    }

    /// Time of messages of that kind, if it is more than nothing.
    #[inline]
    pub fn of(&self, kind: MessageKind) -> Option<&Sampler> {
        let mut all = self.times.iter();
        all.find(|(own, _)| *own == kind).map(|(_, time)| time)
    }
}
