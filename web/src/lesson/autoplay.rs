//! Plays the first lab on a first visit.

use netsplit_model::link::DEFAULT_LAB;
use yew::prelude::*;

use super::progress;
use crate::browser::{self, address};
use crate::store::{Action, Handle, State};

/// The fraction of the run that plays before the lab's opening time, so that the visitor sees the fault begin.
const LEAD_IN: f64 = 0.15;

/// Starts playback once the page is drawn, if the address has no parameters and the first lab has not been completed.
#[hook]
pub(crate) fn use_autoplay(state: &Handle, is_drawn: bool) {
    // Read during the first render, before the page writes the lab into the address.
    let is_wanted = use_memo((), |()| {
        state.lab.as_deref() == Some(DEFAULT_LAB) && !address::current().contains(['?', '#'])
    });
    let dispatch = state.dispatcher();
    use_effect_with(*is_wanted && is_drawn, move |is_due| {
        if *is_due
            && !progress::is_complete(DEFAULT_LAB)
            && !browser::matches_media("(prefers-reduced-motion: reduce)")
        {
            dispatch.dispatch(Action::Autoplay);
        }
    });
}

impl State {
    pub(crate) fn start_autoplay(&mut self) {
        self.cursor = (self.cursor - LEAD_IN * self.duration()).max(0.0);
        self.play(true);
        self.lesson.is_autoplaying = true;
    }

    /// Ends autoplay when the visitor takes over. A paused page prefetches slider positions, so reaching for a slider pauses it.
    pub(crate) fn interrupt_autoplay(&mut self, action: &Action) {
        if !self.lesson.is_autoplaying {
            return;
        }
        match action {
            Action::Play(_) | Action::Seek(_) | Action::Speed(_) | Action::InjectFault(_) => {}
            Action::EnterSlider(_)
            | Action::Set { .. }
            | Action::ShowDialog(_)
            | Action::Editor(_) => {
                self.playing = false;
            }
            // The run ends healthy, so return to the instant that the introduction describes.
            Action::Tick(frame) if frame.at >= self.end() => {
                self.playing = false;
                self.seek(self.lesson.opens_at);
            }
            _ => return,
        }
        self.lesson.is_autoplaying = false;
    }
}
