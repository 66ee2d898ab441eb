//! Initialises the page's state from a link.

use std::sync::Arc;

use netsplit_session::session::introduction::implied_page;
use netsplit_session::session::{Design, OpenedLink};

use super::address::Address;
use super::comparison::Comparison;
use super::edits::PendingEdits;
use super::errors::Errors;
use super::figure::Figures;
use super::finding::Findings;
use super::inspector::Inspector;
use super::layout::Layout;
use super::lesson::Lesson;
use super::message::{
    EditsMessage, Effects, ErrorsMessage, LayoutMessage, LessonMessage, PlaybackMessage,
    RaceMessage, SettingsMessage, effects,
};
use super::panel::Panel;
use super::pins::Pins;
use super::race::{Race, RaceSetup};
use super::requests::{self, Request};
use super::runs::Runs;
use super::settings::Settings;
use super::slider_slots::SliderSlots;
use super::sliders::Sliders;
use super::study::Studies;
use super::weak_points::WeakPoints;
use super::workspace::Workspace;
use super::{EntryContext, HistoryMode, LoadError, Playback, Preferences, State};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// The facts that the browser and the hosting page supply at start-up.
#[derive(Default)]
pub(crate) struct Environment {
    pub preferences: Preferences,
    pub entry: EntryContext,
    /// The race of the hosting block.
    pub race: RaceSetup,
    /// The lab that could not be fetched.
    pub missing: Option<LoadError>,
}

/// The design and seed of the link's main run, not of its baseline.
pub(super) fn linked_run(link: &OpenedLink) -> &(Arc<Design>, u32) {
    link.second.as_ref().unwrap_or(&link.first)
}

impl State {
    /// The initial state for a link, with default preferences.
    pub fn open(link: &OpenedLink) -> Self {
        Self::start(link, Environment::default()).0
    }

    pub(crate) fn start(link: &OpenedLink, environment: Environment) -> (Self, Vec<Request>) {
        let mut state = Self::new(link, environment.preferences);
        if environment.race.is_active() {
            let race = environment.race.stating_fix(state.view.fix.clone());
            state.deliver_with_effects(SettingsMessage::AdjustRace(Shared::new(race)).into());
        }
        let mut effects = state.start_features(link, environment.entry);
        effects.extend(environment.missing.map(|error| ErrorsMessage::LoadFailed(error).into()));
        effects.push(EditsMessage::Advance.into());
        for effect in effects {
            state.deliver_with_effects(effect);
        }
        let mut state = state.with_screen();
        let requests = requests::take(None, &mut state);
        (state, requests)
    }

    fn new(link: &OpenedLink, preferences: Preferences) -> Self {
        Self {
            address: Address::default(),
            comparison: Comparison::for_link(link),
            edits: PendingEdits::default(),
            errors: Errors::for_link(link),
            figures: Figures::default(),
            findings: Findings::default(),
            inspector: Inspector::for_link(link),
            lesson: Lesson::for_link(link),
            panel: Panel::for_link(link),
            pins: Pins::for_link(link),
            playback: Playback::for_link(link),
            race: Race::default(),
            runs: Runs::starting_at(1),
            settings: Settings::for_link(link, 0),
            sliders: Sliders::default(),
            slots: SliderSlots::default(),
            studies: Studies::default(),
            weak_points: WeakPoints::default(),
            layout: Layout::for_link(link, preferences),
            view: super::view::for_link(link),
            screen: Shared::default(),
            earlier_screen: Shared::default(),
            workspace: Workspace::default(),
        }
    }

    /// Opens another scenario. Each feature decides what it keeps.
    pub(super) fn reopen(&mut self, link: &OpenedLink, mode: HistoryMode) -> Effects {
        let first_run = self.runs.newest_id() + 1;
        *self = Self {
            address: Address::for_opened_link(link, mode),
            edits: self.edits.reopened(),
            lesson: self.lesson.reopened(link),
            playback: self.playback.reopened(link),
            runs: Runs::starting_at(first_run),
            settings: self.settings.reopened(link, first_run, mode),
            sliders: Sliders::starting_at(first_run),
            layout: self.layout.reopened(link),
            view: super::view::reopened(&self.view, link),
            workspace: self.workspace.reopened(),
            ..Self::new(link, Preferences::default())
        };
        self.start_features(link, EntryContext::default())
    }

    /// Returns the start-up effects. A challenge opens with its settings.
    fn start_features(&mut self, link: &OpenedLink, entry: EntryContext) -> Effects {
        self.deliver_with_effects(RaceMessage::Sync.into());
        let is_inspecting = self.is_inspecting();
        if self.settings.is_challenge() && self.layout.section().is_none() {
            self.deliver_with_effects(LayoutMessage::OfferSettings.into());
        }
        let mut effects =
            effects![PlaybackMessage::Begin { is_inspecting }, LessonMessage::Begin(entry)];
        effects.extend(self.open_page(link).unwrap_or_default());
        effects
    }

    /// Opens a link's page before its first run. A reader who has left Explore open gets no introduction unasked.
    fn open_page(&self, link: &OpenedLink) -> Option<Effects> {
        let named = self.view.page_index();
        let is_busy =
            self.layout.section().is_some() || self.is_inspecting() || self.race.is_active();
        let implied = implied_page(link).filter(|_| !is_busy).map(|index| index as u32);
        let step = Step::Page(named.or(implied)?);
        let clip = self.settings.page_at(step)?.clip.clone();
        let position = self.settings.position_at(step);
        let design = if named.is_some() { self.design() } else { &position.described }.clone();
        Some(effects![
            SettingsMessage::StartAt(position, design),
            PlaybackMessage::OpenPage(step, clip)
        ])
    }
}
