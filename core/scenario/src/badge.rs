//! The badges of a frame. The released [`Mark`] holds only their letters, so its writers and readers share this type.

use netsplit_base::panel::Mark;

/// A state that a frame marks on a process or a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Badge {
    /// The process leads its replicas.
    Leader,
    /// The process runs a new version.
    NewVersion,
    /// The call's circuit breaker is open.
    BreakerOpen,
    /// The call's circuit breaker admits only probes.
    BreakerHalfOpen,
    /// The call retries failed attempts.
    Retrying,
}

impl Badge {
    /// The badge's [`Mark::letter`].
    pub fn letter(self) -> char {
        match self {
            Self::Leader => 'L',
            Self::NewVersion => 'N',
            Self::BreakerOpen => 'O',
            Self::BreakerHalfOpen => 'H',
            Self::Retrying => 'R',
        }
    }

    /// True if a mark, which may combine several badges, has this one.
    pub fn is_in(self, mark: &Mark) -> bool {
        mark.letter.contains(self.letter())
    }
}
