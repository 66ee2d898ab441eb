//! The open tab of Explore, the open dialog and the reader's preferences.

use netsplit_labs::view::View;
use netsplit_session::session::OpenedLink;

use super::opening::linked_run;
use super::options::changed_controls;
use crate::browser::theme::Theme;
use netsplit_scenario::scenario::Tab;

/// A dialog over the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialog {
    /// The gallery.
    Labs,
    /// The designs that are saved in this browser.
    Designs,
    /// Links and files.
    Share,
    /// Help and keyboard shortcuts.
    Help,
    /// Design advice.
    Advice,
    /// Searches for a fix of the failed SLOs.
    Fix,
    /// Starting points for a new design.
    NewDesign,
    /// Builds a model from traces and manifests.
    Import,
}

/// A tab of the Explore panel.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Section {
    /// Controls, parameters and faults.
    Settings,
    /// Checks, numbers and charts.
    Metrics,
    /// Operations, messages and the log.
    Events,
    /// Studies over many runs.
    Analyse,
}

impl Section {
    pub(crate) const ALL: [Self; 4] = [Self::Settings, Self::Metrics, Self::Events, Self::Analyse];

    pub(crate) fn title(self) -> &'static str {
        ["Settings", "Metrics", "Events", "Analyse"][self as usize]
    }

    /// The value of a link's `explore`.
    pub(crate) fn word(self) -> &'static str {
        ["settings", "metrics", "events", "analyse"][self as usize]
    }

    /// The section that lists a view.
    pub(super) fn listing(tab: Tab) -> Self {
        match tab {
            Tab::Charts | Tab::Latencies => Self::Metrics,
            Tab::Operations | Tab::SpaceTime | Tab::Log => Self::Events,
        }
    }

    /// The section that a link opens. Without `explore`, that is the section which lists the link's view, or else `fallback`.
    pub(super) fn of(view: &View, fallback: Option<Self>) -> Option<Self> {
        if let Some(word) = &view.explore {
            return Self::ALL.into_iter().find(|section| section.word() == word);
        }
        let implied = [
            view.proof.as_ref().and(Some(Self::Metrics)),
            view.select.as_ref().and(Some(Self::Settings)),
            view.tab.map(Self::listing),
            view.chart.as_ref().and(Some(Self::Metrics)),
        ];
        implied.into_iter().flatten().next().or(fallback)
    }
}

/// The preferences that persist when another scenario opens.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(crate) struct Preferences {
    pub theme: Theme,
    /// The tab of Explore that a scenario opens with, unless its link says otherwise.
    pub section: Option<Section>,
    /// True if Explore would cover a part of the stage.
    pub is_narrow: bool,
    /// True if the reader's system asks for reduced motion.
    pub prefers_reduced_motion: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Layout {
    /// The open tab of Explore; `None` while the panel is closed.
    section: Option<Section>,
    /// True once the reader has used a control or a step, or has opened a link that sets one. Until then, the stage prefetches no runs.
    has_acted: bool,
    dialog: Option<Dialog>,
    preferences: Preferences,
    is_embed: bool,
    /// False if the link turns autoplay off.
    may_autoplay: bool,
}

#[derive(Clone, Copy)]
pub(super) enum LayoutMessage {
    /// Opens Explore at a tab, or closes it.
    Explore(Option<Section>),
    /// Opens the Settings tab, if there is room for it beside the stage.
    OfferSettings,
    Acted,
    ShowDialog(Option<Dialog>),
    Theme(Theme),
}

impl Layout {
    pub(super) fn for_link(link: &OpenedLink, mut preferences: Preferences) -> Self {
        let options = View::read(&link.view);
        let is_changed =
            options.applied_step().is_some() || !changed_controls(&linked_run(link).0).is_empty();
        preferences.theme =
            options.theme.as_deref().and_then(Theme::named).unwrap_or(preferences.theme);
        Self {
            section: Section::of(&options, preferences.section),
            has_acted: options.shows_change() || !options.is_embed && is_changed,
            dialog: None,
            preferences,
            is_embed: options.is_embed,
            may_autoplay: options.autoplay != Some(false),
        }
    }

    /// Keeps the preferences, and an embed's options.
    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        let mut view =
            Self::for_link(link, Preferences { section: self.section, ..self.preferences });
        view.preferences = self.preferences;
        if self.is_embed {
            (view.is_embed, view.may_autoplay) = (true, self.may_autoplay);
        }
        view
    }

    pub(super) fn update(&mut self, message: LayoutMessage) {
        match message {
            LayoutMessage::Explore(section) => self.section = section,
            LayoutMessage::OfferSettings if self.preferences.is_narrow => {}
            LayoutMessage::OfferSettings => self.section = Some(Section::Settings),
            LayoutMessage::Acted => self.has_acted = true,
            LayoutMessage::ShowDialog(dialog) => self.dialog = dialog,
            LayoutMessage::Theme(theme) => self.preferences.theme = theme,
        }
    }

    /// The open tab of Explore. An embed has no panel.
    pub(crate) fn section(&self) -> Option<Section> {
        self.section.filter(|_| !self.is_embed)
    }

    pub(crate) fn has_acted(&self) -> bool {
        self.has_acted
    }

    pub(crate) fn dialog(&self) -> Option<Dialog> {
        self.dialog
    }

    pub(crate) fn theme(&self) -> Theme {
        self.preferences.theme
    }

    /// True if playback starts automatically. With Explore open, a scenario or a step begins as a still.
    pub(super) fn autoplays(&self) -> bool {
        self.would_autoplay(false) && self.may_autoplay
    }

    /// True if a link of this screen, or its embed, would play in this browser.
    pub(super) fn would_autoplay(&self, as_embed: bool) -> bool {
        (as_embed || self.section().is_none()) && !self.preferences.prefers_reduced_motion
    }
}
