//! The cursor and its motion.

use netsplit_session::internal::scene_range;
use netsplit_session::session::Opened;

use super::State;

/// The state of playback. Times are simulated seconds.
#[derive(Clone, PartialEq, Debug)]
pub struct Playback {
    /// The displayed time.
    pub cursor: f64,
    /// The time and description of the event last stepped to.
    pub(crate) event: Option<(f64, String)>,
    /// Number of seeks. Each one restarts the player.
    pub(crate) seeks: u32,
    /// The part of the run that is played.
    pub(crate) window: (f64, f64),
    pub(crate) playing: bool,
    /// The user's playback speed, in simulated seconds per second.
    pub(crate) chosen_speed: Option<f64>,
    /// The moment that the calm view loops around: that of the step, or of the reader's last fault.
    pub(crate) key_moment: f64,
    /// True if the reader or the link has stopped playback at the cursor. Only then does a link include the time.
    pub(crate) is_held: bool,
    /// True if playback goes on from the picture of the next result, because a control has changed.
    pub(crate) follows_result: bool,
}

impl Playback {
    pub(crate) fn of(link: &Opened) -> Self {
        Self {
            cursor: link.at.unwrap_or(link.first_moment),
            event: None,
            seeks: u32::from(link.at.is_some()),
            window: link.window.unwrap_or((0.0, f64::INFINITY)),
            playing: false,
            chosen_speed: None,
            key_moment: link.first_moment,
            is_held: link.at.is_some(),
            follows_result: false,
        }
    }
}

impl State {
    /// True while the calm view plays its loop.
    pub(crate) fn is_looping(&self) -> bool {
        self.view.is_calm && self.playback.playing
    }

    /// True if the time belongs in a link. In Explore, evidence that has moved the cursor counts too.
    pub(crate) fn is_paused_by_reader(&self) -> bool {
        let Playback {
            playing,
            is_held,
            seeks,
            ..
        } = self.playback;
        !playing && (is_held || !self.view.is_calm && seeks > 0 && self.needs_panel())
    }

    /// The time of the picture that a change of a control shows first.
    pub(crate) fn result_time(&self) -> f64 {
        let Playback {
            cursor,
            key_moment,
            window,
            ..
        } = self.playback;
        if self.is_looping() {
            key_moment.max(window.0).min(window.1)
        } else {
            cursor
        }
    }

    /// The time range that the calm view repeats around a moment: the link's, or else the scene of that moment.
    pub(crate) fn loop_around(&self, moment: f64) -> (f64, f64) {
        let (from, to) = self
            .view
            .options
            .window
            .unwrap_or_else(|| scene_range(self.design(), moment));
        (from, to.min(self.duration()))
    }
}
