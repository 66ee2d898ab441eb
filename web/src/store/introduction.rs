//! A lab's introduction and its opening statement. Each text describes one picture of one run, so it is shown only with that picture.

use netsplit_model::internal::Pictures;
use netsplit_session::internal::{
    Page, has_introduction, implied_page, introduction, opening_statement,
};
use netsplit_session::session::{Design, OpenedLink};

use super::message::{Effects, PlaybackMessage, SettingsMessage, effects};
use super::position::LessonPosition;
use super::settings::Settings;
use super::{State, Step};
use crate::ui::shared::Shared;

impl Settings {
    pub(crate) fn pages(&self) -> &[Page] {
        introduction(self.original())
    }

    pub(crate) fn page_index(&self) -> Option<u32> {
        self.lesson_position().step.page_index()
    }

    pub(crate) fn page(&self) -> Option<&Page> {
        self.page_at(self.lesson_position().step)
    }

    fn page_at(&self, step: Step) -> Option<&Page> {
        self.pages().get(step.page_index()? as usize)
    }

    /// The page with this index, or the question after the last page.
    pub(super) fn page_or_question(&self, index: usize) -> Step {
        if index < self.pages().len() { Step::Page(index as u32) } else { Step::Introduction(0) }
    }

    /// The position at a page or at the question.
    pub(super) fn position_at(&self, step: Step) -> LessonPosition {
        let base = &self.lesson_position().base;
        let described = self.page_at(step).map_or(base.clone(), |page| page.design.clone().into());
        LessonPosition { step, described, ..LessonPosition::start(base) }
    }

    /// The design in which no control counts as changed: the page's, or else the original.
    pub(crate) fn defaults(&self) -> &Shared<Design> {
        if self.page().is_some() { &self.lesson_position().described } else { self.original() }
    }

    /// The messages that play a step or page from its start.
    pub(super) fn present(&self, step: Step) -> Effects {
        let mut effects = effects![PlaybackMessage::Present(step)];
        if let Some(page) = self.page_at(step) {
            effects.push(PlaybackMessage::OpenPage(step, page.clip.clone()).into());
        }
        effects
    }
}

impl State {
    /// True if the stage shows the run and the figure that the current text was written for.
    fn shows_described_figure(&self) -> bool {
        let options = self.view.options();
        self.is_step_run()
            && self.figures.chosen_id().is_none()
            && matches!(options.pictures, Pictures::Figure | Pictures::Both)
            && options.from.or(options.to).is_none()
            && !self.playback.shows_check()
            && !self.race.is_active()
            && !self.workspace.is_open()
    }

    /// The open page of the introduction, unless the reader has changed its run or its figure.
    pub(crate) fn unchanged_page(&self) -> Option<&Page> {
        self.settings.page().filter(|_| self.shows_described_figure())
    }

    /// The page's caption, while it is true.
    pub(crate) fn introduction_text(&self) -> Option<&str> {
        let page = self.unchanged_page().filter(|_| self.edits.queued_value().is_none())?;
        (!self.has_left(page)).then_some(&page.text)
    }

    /// True if the reader has moved the cursor out of the page's loop.
    fn has_left(&self, page: &Page) -> bool {
        self.playback.clip().range == page.clip.range && !self.is_within(page)
    }

    fn is_within(&self, page: &Page) -> bool {
        (page.clip.range.0..=page.clip.range.1).contains(&self.playback.cursor())
    }

    fn is_at_unchanged_question(&self) -> bool {
        let settings = &self.settings;
        settings.lab().is_some()
            && settings.lesson_position().step == Step::Introduction(0)
            && !settings.is_changed()
            && self.is_step_run()
    }

    /// The lab's opening statement, while it is true.
    pub(crate) fn opening_text(&self) -> Option<&str> {
        let applies = self.is_at_unchanged_question() && self.shows_described_figure();
        Some(opening_statement(self.design())).filter(|text| applies && !text.is_empty())
    }

    /// The value of a link's `intro`. The question needs one only where the link could open the introduction instead.
    pub(super) fn linked_page_number(&self, is_embed: bool) -> Option<u32> {
        let is_skipped = !is_embed
            && self.view.section().is_none()
            && has_introduction(self.design())
            && self.is_at_unchanged_question();
        self.settings.page_index().map(|index| index + 1).or(is_skipped.then_some(0))
    }
}

/// The messages that open a link's page before its first run. A reader who has left Explore open gets no introduction unasked.
pub(super) fn opening_messages(state: &State, link: &OpenedLink) -> Option<Effects> {
    let named = state.view.options().page_index();
    let is_busy = state.view.section().is_some() || state.is_inspecting() || state.race.is_active();
    let implied = implied_page(link).filter(|_| !is_busy).map(|index| index as u32);
    let step = Step::Page(named.or(implied)?);
    let clip = state.settings.page_at(step)?.clip.clone();
    let position = state.settings.position_at(step);
    let design = if named.is_some() { state.design() } else { &position.described }.clone();
    Some(effects![
        SettingsMessage::StartAt(position, design),
        PlaybackMessage::OpenPage(step, clip)
    ])
}

/// Plays the page that undo has returned to, or turns to the page of the same run that the cursor has reached.
pub(super) fn page_turn_messages(state: &State) -> Option<Effects> {
    let settings = &state.settings;
    let step = settings.lesson_position().step;
    step.page_index().or(state.playback.step().page_index())?;
    if step != state.playback.step() {
        return Some(settings.present(step));
    }
    let left = state.unchanged_page().filter(|page| state.has_left(page))?;
    let mut pages = (0..).map(Step::Page).zip(settings.pages());
    let (step, page) =
        pages.find(|(_, page)| page.design == left.design && state.is_within(page))?;
    Some(effects![
        SettingsMessage::TurnPage(step),
        PlaybackMessage::TurnPage(step, page.clip.clone())
    ])
}
