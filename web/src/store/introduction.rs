//! A lab's introduction. Each page describes a time range of the default run, so it is shown only with that run at that time.

use netsplit_model::internal::FOLLOW;
use netsplit_model::link::DEFAULT_SEED;
use netsplit_session::internal::{Clip, introduction};
use netsplit_session::session::OpenedLink;

use super::message::PlaybackMessage;
use super::{State, Step};

impl State {
    /// The pages of the introduction, if the screen can show them.
    pub(crate) fn introduction_pages(&self) -> &[(String, Clip)] {
        let settings = &self.settings;
        let view = &self.view;
        let applies = settings.lab().is_some()
            && settings.lesson_position().step == Step::Introduction(0)
            && view.section().is_none()
            && !self.is_inspecting()
            && !view.is_embed()
            && !self.race.is_active()
            && self.figures.chosen_id().is_none()
            && self.playback.injected_fault().is_none()
            && self.seed() == DEFAULT_SEED
            && !settings.is_changed();
        if applies { introduction(self.design()) } else { &[] }
    }

    /// The text of the introduction's open page.
    pub(crate) fn introduction_text(&self) -> Option<&str> {
        Some(&self.introduction_pages().get(self.playback.introduction_page()?)?.0)
    }
}

fn page_at_cursor(state: &State) -> Option<usize> {
    let mut pages = state.introduction_pages().iter();
    pages.position(|(_, clip)| (clip.range.0..clip.range.1).contains(&state.playback.cursor()))
}

/// The message that opens the introduction for a link. A link that names only a lab opens the first page; a link with a playback time opens the page
/// that covers that time.
pub(super) fn opening_message(state: &State, link: &OpenedLink) -> Option<PlaybackMessage> {
    let has_default_view = link.second.is_none()
        && link.window.is_none()
        && link.view.iter().all(|(name, _)| name == FOLLOW || name == "theme");
    if !has_default_view || state.introduction_pages().is_empty() {
        return None;
    }
    Some(match link.at {
        Some(_) => PlaybackMessage::Page(Some(page_at_cursor(state)?)),
        None => PlaybackMessage::Introduce(0),
    })
}

/// Turns the page if an action has moved the cursor, and ends the introduction if no page applies.
pub(super) fn page_turn_message(state: &State) -> Option<PlaybackMessage> {
    let shown_page = state.playback.introduction_page()?;
    let cursor_page = page_at_cursor(state);
    (cursor_page != Some(shown_page)).then_some(PlaybackMessage::Page(cursor_page))
}
