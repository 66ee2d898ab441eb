//! Playback of the pages of an introduction.

use netsplit_session::internal::Clip;

use super::{LoopState, Playback};
use crate::store::Step;
use crate::ui::shared::Shared;

impl Playback {
    /// A link's time, example or fault takes precedence over the page's.
    pub(super) fn open_page(&mut self, step: Step, clip: Clip) {
        self.step = step;
        if self.injected_fault.is_some() || self.is_held && self.example.kept.is_some() {
            return;
        }
        if !self.is_held {
            self.cursor = if self.is_playing { clip.range.0 } else { clip.still };
        }
        self.turn_page(step, clip);
    }

    pub(super) fn turn_page(&mut self, step: Step, clip: Clip) {
        self.step = step;
        self.clip = Shared::new(clip);
        self.loop_state = LoopState::Provisional;
    }

    /// The step or page that the loop belongs to.
    pub(in crate::store) fn step(&self) -> Step {
        self.step
    }

    /// True if the reader has asked for the witness of a failed check.
    pub(in crate::store) fn shows_check(&self) -> bool {
        self.shown_check.is_some()
    }
}
