//! The choice between the simple view and Explore, the open dialog and the reader's preferences.

use netsplit_model::internal;
use netsplit_session::session::OpenedLink;

use super::message::{
    Effects, InspectorMessage, PanelMessage, PlaybackMessage, StudiesMessage, WorkspaceMessage,
    effects,
};
use super::opening::linked_run;
use super::options::changed_controls;
use crate::browser::theme::Theme;
use crate::ui::shared::Shared;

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
    /// Stress tests the scenario.
    Stress,
}

/// The preferences that persist when another scenario opens.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(crate) struct Preferences {
    pub theme: Theme,
    /// True if the reader chose the simple view last. Scenarios then open in it, unless their link needs Explore.
    pub simple: bool,
    /// True if the reader's system asks for reduced motion.
    pub prefers_reduced_motion: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct View {
    /// True for the simple view, false for Explore.
    is_simple: bool,
    /// True once the reader has used a control or a step, or has opened a link that sets one. Until then, the simple view prefetches no runs.
    has_acted: bool,
    dialog: Option<Dialog>,
    preferences: Preferences,
    options: Shared<internal::View>,
}

#[derive(Clone, Copy)]
pub(super) enum ViewMessage {
    /// Chooses the view of a scenario that has just opened.
    Begin {
        needs_explore: bool,
    },
    /// Switches between the views on the reader's request.
    Explore(bool),
    /// Opens Explore for something that the simple view cannot show.
    RequireExplore,
    Acted,
    ShowDialog(Option<Dialog>),
    Theme(Theme),
}

impl View {
    pub(super) fn for_link(link: &OpenedLink, mut preferences: Preferences) -> Self {
        let options = Shared::new(internal::View::read(&link.view));
        let is_changed =
            options.applied_step().is_some() || !changed_controls(&linked_run(link).0).is_empty();
        preferences.theme =
            options.theme.as_deref().and_then(Theme::named).unwrap_or(preferences.theme);
        Self {
            is_simple: options.is_embed,
            has_acted: options.shows_change() || !options.is_embed && is_changed,
            dialog: None,
            preferences,
            options,
        }
    }

    /// Keeps the preferences, and an embed's options.
    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        let mut view = Self::for_link(link, self.preferences);
        view.preferences = self.preferences;
        if self.is_embed() {
            view.options = self.options.clone();
        }
        view
    }

    pub(super) fn update(&mut self, message: ViewMessage) -> Effects {
        match message {
            ViewMessage::Begin { needs_explore } => {
                self.is_simple = self.is_embed() || self.preferences.simple && !needs_explore;
            }
            ViewMessage::Explore(is_explore) => {
                (self.is_simple, self.preferences.simple) = (!is_explore, !is_explore);
                let mut effects = effects![PlaybackMessage::ViewChanged];
                if self.is_simple {
                    effects.extend(effects![
                        InspectorMessage::Select(None),
                        StudiesMessage::Close,
                        WorkspaceMessage::Leave,
                        PanelMessage::Close,
                        PanelMessage::ForgetChart
                    ]);
                }
                return effects;
            }
            ViewMessage::RequireExplore => {
                if self.is_simple && !self.is_embed() {
                    self.is_simple = false;
                    return effects![PlaybackMessage::ViewChanged];
                }
            }
            ViewMessage::Acted => self.has_acted = true,
            ViewMessage::ShowDialog(dialog) => self.dialog = dialog,
            ViewMessage::Theme(theme) => self.preferences.theme = theme,
        }
        Effects::new()
    }

    pub(crate) fn is_simple(&self) -> bool {
        self.is_simple
    }

    pub(crate) fn has_acted(&self) -> bool {
        self.has_acted
    }

    pub(crate) fn dialog(&self) -> Option<Dialog> {
        self.dialog
    }

    pub(crate) fn options(&self) -> &internal::View {
        &self.options
    }

    pub(crate) fn theme(&self) -> Theme {
        self.preferences.theme
    }

    pub(crate) fn is_embed(&self) -> bool {
        self.options.is_embed
    }

    /// True if the reader chose Explore explicitly, and false if a feature opened it automatically.
    pub(super) fn is_explore_chosen(&self) -> bool {
        !self.is_simple && !self.preferences.simple
    }

    /// True if playback starts automatically.
    pub(super) fn autoplays(&self) -> bool {
        self.is_simple
            && !self.preferences.prefers_reduced_motion
            && self.options.autoplay != Some(false)
    }
}
