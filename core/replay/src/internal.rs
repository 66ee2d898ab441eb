//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::figures::cursor::{Focus, Query};
pub use crate::figures::episode::Episode;
pub use crate::figures::opening::opening_figure;

/// The playback schedule with which the figure `id` shows `focus`; `None` if the figure cannot draw it.
pub fn episode(replay: &crate::replay::Replay, id: &str, focus: Focus) -> Option<Episode> {
    replay.episode(id, focus)
}

/// What a figure draws.
pub mod drawing {
    pub use crate::figures::drawing::*;
}
pub mod tested;
