//! The reducer: it delivers the messages of an action to the features.

use std::rc::Rc;

use super::message::{
    ComparisonMessage, EditsMessage, Effects, LayoutMessage, Message, PlaybackMessage,
    WorkspaceMessage,
};
use super::panel::PanelContext;
use super::playback::PlaybackContext;
use super::requests::{self, Request};
use super::{Action, State, routes};

impl State {
    /// The state after an action, and what it asks of the workers.
    pub(crate) fn reduce(self: Rc<Self>, action: Action) -> (Rc<Self>, Vec<Request>) {
        let mut state = (*self).clone();
        if action.discards_edits(self.settings.can_redo()) {
            state.deliver_with_effects(WorkspaceMessage::Checkpoint.into());
        }
        if action.is_experiment() {
            state.deliver_with_effects(LayoutMessage::Acted.into());
        }
        let is_frame = matches!(action, Action::Tick(..));
        for message in routes::for_action(&self, action) {
            state.deliver_with_effects(message);
        }
        if state.edits.awaits_lineup() {
            state.deliver_with_effects(EditsMessage::Advance.into());
        }
        // A view of single events is unreadable in motion.
        if state.is_inspecting() && !self.is_inspecting() && !state.view.is_embed {
            state.deliver_with_effects(PlaybackMessage::Stop.into());
        }
        if !is_frame {
            // A comparison that was hidden does not come back without a new run.
            if self.hides_comparison()
                && self.is_settled()
                && state.is_settled()
                && !state.hides_comparison()
            {
                state.deliver_with_effects(ComparisonMessage::ForgetEarlier.into());
            }
            for effect in super::weak_points::consequences(&self, &state) {
                state.deliver_with_effects(effect);
            }
            state.slots = state.slots.next(&state);
        }
        let mut state = state.with_screen();
        let requests = requests::take(Some(&self), &mut state);
        (Rc::new(state), requests)
    }

    /// Delivers a message, and then its effects, depth first.
    pub(super) fn deliver_with_effects(&mut self, message: Message) {
        for effect in self.deliver(message) {
            self.deliver_with_effects(effect);
        }
    }

    /// Passes a message to its feature's `update`. A feature can read only the other features that are passed to it here.
    fn deliver(&mut self, message: Message) -> Effects {
        let Self {
            address,
            comparison,
            edits,
            errors,
            figures,
            findings,
            inspector,
            lesson,
            panel,
            pins,
            playback,
            race,
            runs,
            settings,
            sliders,
            studies,
            layout,
            view,
            screen,
            workspace,
            ..
        } = self;
        match message {
            Message::Open(link, mode) => return self.reopen(&link, mode),
            Message::Comparison(message) => {
                return comparison.update(message, settings, runs, race);
            }
            Message::Edits(message) => return edits.update(message, settings, race),
            Message::Errors(message) => return errors.update(message),
            Message::Command(command) => return routes::for_command(self, command),
            Message::Adopt => return self.adopt_finding(),
            Message::Figures(message) => {
                return figures.update(message, (&screen.figure, view.figure.as_deref()), runs);
            }
            Message::Findings(message) => return findings.update(message),
            Message::View(message) => return super::view::update(view, message),
            Message::Lesson(message) => {
                return lesson.update(message, settings, runs, playback, view);
            }
            Message::Panel(message) => {
                let context = PanelContext { runs, playback, duration: settings.duration() };
                return panel.update(message, &context);
            }
            Message::Playback(message) => {
                let (design, is_editing) = (settings.design(), settings.mode().is_editing());
                let mut context = PlaybackContext { view, design, runs, layout, is_editing };
                return playback.update(message, &mut context);
            }
            Message::Runs(message) => return runs.update(message),
            Message::Settings(message) => return settings.update(message),
            Message::WeakPoints(message) => self.weak_points.update(message),
            Message::Layout(message) => layout.update(message),
            Message::Workspace(message) => return workspace.update(message),
            Message::Address(message) => address.update(message),
            Message::Pins(message) => pins.update(message),
            Message::Inspector(message) => inspector.update(message),
            Message::Race(message) => {
                return race.update(message, settings, lesson, comparison);
            }
            Message::Sliders(message) => sliders.update(message, settings, runs),
            Message::Studies(message) => studies.update(message, settings, runs, race, panel),
        }
        Effects::new()
    }
}
