//! The status of a process.

use serde::{Deserialize, Serialize};

/// The condition of a process.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The process is running.
    #[default]
    Up,
    /// The process is frozen, and responds after it resumes.
    Paused,
    /// The process has crashed; its host refuses connections.
    Crashed,
    /// The host is down and drops packets silently.
    HostDown,
    /// The process is not ready yet and refuses requests.
    Starting,
    /// The replica does not exist at the moment.
    Absent,
    /// The process is removed from load balancing, and drains its requests before it exits.
    Terminating,
}

impl Status {
    /// The display text.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Paused => "paused",
            Self::Crashed => "crashed",
            Self::HostDown => "host down",
            Self::Starting => "starting",
            Self::Absent => "absent",
            Self::Terminating => "terminating",
        }
    }
}
