//! The time range and playback speed with which a figure shows one request or event.

use netsplit_base::time::Instant;

use super::cursor::Focus;

/// The playback schedule with which a figure shows one request or event.
#[derive(Clone, PartialEq, Debug)]
pub struct Episode {
    /// The request or event that is shown.
    pub focus: Focus,
    /// The most informative instant, used as the still frame.
    pub still: Instant,
    /// Ascending instants, each with the seconds of playback since the first. Empty if the default speed suffices.
    pub pace: Vec<(Instant, f64)>,
    /// True if the figure's time axis covers only the range of `pace`.
    pub is_excerpt: bool,
    /// A penalty that grows with the number of unrelated events in the picture.
    pub clutter: u64,
}

impl Episode {
    /// An occurrence in a figure that shows the whole run at the default speed.
    pub fn at(focus: Focus, still: Instant) -> Self {
        Self { focus, still, pace: Vec::new(), is_excerpt: false, clutter: 0 }
    }
}
