//! Turns actions and worker responses into messages, and delivers the messages to the features.

use std::rc::Rc;

use netsplit_replay::internal::drawing::{self, Drawing};
use netsplit_session::internal::{Curve, Update};
use netsplit_session::session::{EditCommand, Response};

use super::change::PendingChange;
use super::comparison::PendingReference;
use super::figure::FigureRules;
use super::message::{
    AddressMessage, ComparisonMessage, EditsMessage, Effects, ErrorsMessage, FiguresMessage,
    FindingsMessage, InspectorMessage, LessonMessage, Message, PanelMessage, PinsMessage,
    PlaybackMessage, RaceMessage, RunsMessage, ScreenMessage, SlidersMessage, WorkspaceMessage,
    effects,
};
use super::panel::PanelContext;
use super::playback::ExampleMessage;
use super::race::{RaceCommand, RaceReport};
use super::{Action, HistoryMode, Intervention, Section, Selection, State};
use crate::ui::shared::Shared;

impl yew::Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut state = (*self).clone();
        if action.discards_edits(self.settings.can_redo()) {
            state.deliver_with_effects(WorkspaceMessage::Checkpoint.into());
        }
        if action.is_experiment() {
            state.deliver_with_effects(ScreenMessage::Acted.into());
        }
        let mut messages = super::example::keep_messages(&self, &action);
        messages.append(&mut self.messages_for(action));
        for message in messages {
            state.deliver_with_effects(message);
        }
        for message in super::introduction::page_turn_messages(&state).unwrap_or_default() {
            state.deliver_with_effects(message);
        }
        if let Some(message) = super::example::release_message(&self, &state) {
            state.deliver_with_effects(message.into());
        }
        while !state.edits.is_busy() && state.race.can_proceed(&state.settings) {
            state.deliver_with_effects(RaceMessage::Proceed.into());
        }
        // A view of single events is unreadable in motion.
        if state.is_inspecting() && !self.is_inspecting() && !state.view.is_embed() {
            state.deliver_with_effects(PlaybackMessage::Stop.into());
        }
        if let Some(message) = super::finding::follow_up_message(&state) {
            state.deliver_with_effects(message.into());
        }
        Rc::new(state)
    }
}

impl State {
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
            view,
            workspace,
        } = self;
        match message {
            Message::Open(link, mode) => return self.reopen(&link, mode),
            Message::Comparison(message) => {
                return comparison.update(message, settings, runs, race);
            }
            Message::Edits(message) => return edits.update(message, settings),
            Message::Errors(message) => return errors.update(message),
            Message::Figures(message) => {
                let rules = FigureRules::new(settings, workspace, findings);
                return figures.update(message, rules, runs);
            }
            Message::Findings(message) => return findings.update(message, settings),
            Message::Lesson(message) => {
                return lesson.update(message, settings, runs, playback, view);
            }
            Message::Panel(message) => {
                let context = PanelContext { runs, playback, duration: settings.duration() };
                return panel.update(message, &context);
            }
            Message::Playback(message) => {
                return playback.update(message, settings.design(), runs, view);
            }
            Message::Runs(message) => return runs.update(message),
            Message::Settings(message) => return settings.update(message, workspace),
            Message::Screen(message) => view.update(message),
            Message::Workspace(message) => return workspace.update(message),
            Message::Address(message) => address.update(message),
            Message::Pins(message) => pins.update(message),
            Message::Inspector(message) => inspector.update(message),
            Message::Race(message) => return race.update(message, settings, lesson, comparison),
            Message::Sliders(message) => sliders.update(message, settings, runs),
            Message::Studies(message) => studies.update(message, settings, runs, race, panel),
        }
        Effects::new()
    }

    fn messages_for(&self, action: Action) -> Effects {
        let cursor = self.playback.cursor();
        let enqueue = |change| effects![EditsMessage::Enqueue(change)];
        let amend = |intention| enqueue(PendingChange::Amend(intention, HistoryMode::Push));
        match action {
            Action::Open(source, mode) => {
                enqueue(PendingChange::Amend(EditCommand::Open(source), mode))
            }
            Action::LoadFailed(error) => effects![ErrorsMessage::LoadFailed(error)],
            Action::Set { name, text, dragging } => self.set_control(name, text, dragging),
            Action::Change(settings) => amend(EditCommand::Change(settings)),
            Action::EndGesture => enqueue(PendingChange::EndGesture),
            Action::EnterSlider(slider) => effects![SlidersMessage::Enter(slider)],
            Action::LeaveSlider(name) => effects![SlidersMessage::Leave(name)],
            Action::OpenSliders(names, is_open) => effects![SlidersMessage::Open(names, is_open)],
            Action::PinNumber(id, is_pinned) => effects![PinsMessage::Number(id, is_pinned)],
            Action::PinSlider(name, is_pinned) => effects![PinsMessage::Slider(name, is_pinned)],
            Action::Title(title) => effects![PinsMessage::Title(title)],
            Action::Editor(is_open) => effects![WorkspaceMessage::Toggle(is_open)],
            Action::ShowText(is_shown) => effects![WorkspaceMessage::ShowText(is_shown)],
            Action::Edit(edit) => amend(EditCommand::Edit(edit)),
            Action::Write(text, json) => enqueue(PendingChange::Write(text, json)),
            Action::SetOwnership(ownership) => enqueue(PendingChange::SetOwnership(ownership)),
            Action::Step(step) => enqueue(PendingChange::go_to_step(step, self.design())),
            Action::Approach(step) => effects![LessonMessage::Approach(step)],
            Action::Introduce(n) => enqueue(PendingChange::Step(self.settings.page_or_question(n))),
            Action::Show(shown) => effects![LessonMessage::Show(shown)],
            Action::Explore(section) => self.explore(section),
            Action::InjectFault(fault) => self.intervene(Intervention::start_fault(fault, cursor)),
            Action::Intervene(intervention) => self.intervene(intervention),
            Action::RemoveFault(index) => amend(EditCommand::Remove(index)),
            Action::Seed(seed) => enqueue(PendingChange::Seed(seed)),
            Action::Reset => enqueue_revert(PendingChange::Reset),
            Action::ResetStep => self.reset_step(),
            Action::Undo => enqueue(PendingChange::Undo),
            Action::Redo => enqueue(PendingChange::Redo),
            Action::Received(response) => self.messages_for_response(*response),
            Action::Updated(update) => effects![update],
            Action::Curves(lab, curves) => effects![SlidersMessage::LabCurves(lab, curves)],
            Action::PathControls(design, found) => effects![SlidersMessage::Paths(design, found)],
            Action::Incident(summary, metrics) => effects![RunsMessage::Incident(summary, metrics)],
            Action::WorkerFailed(reason) => effects![RunsMessage::WorkerFailed(reason)],
            Action::Rerun => enqueue(PendingChange::Rerun),
            Action::Seek(at) => effects![PlaybackMessage::Scrub(at)],
            Action::Tick(frame, seeks) => effects![PlaybackMessage::Tick(frame, seeks)],
            Action::StepMessage(forward) => self.step_to_message(forward),
            Action::ShowHarm => effects![PlaybackMessage::Example(ExampleMessage::ShowHarm)],
            Action::ShowCheck(subject) => effects![PlaybackMessage::ShowCheck(subject)],
            Action::Play(should_play) => self.playback_effects(should_play),
            Action::Speed(speed) => effects![PlaybackMessage::Speed(speed)],
            Action::Select(selection) => self.select(selection),
            Action::ShowState(node) => effects![InspectorMessage::Select(node)],
            Action::Figure(id) => effects![FiguresMessage::Choose(id)],
            Action::Tab(tab) => effects![PanelMessage::OpenTab(tab)],
            Action::Chart(id) => effects![PanelMessage::OpenChart(id)],
            Action::ShowMetric(id) => effects![PanelMessage::ToggleMetric(id)],
            Action::FilterLog(filter) => effects![PanelMessage::FilterLog(filter)],
            Action::TraceRequests(requests) => effects![PanelMessage::TraceRequests(requests)],
            Action::Evidence(action) => effects![PanelMessage::Evidence(action)],
            Action::Deselect => effects![PanelMessage::Deselect],
            Action::ShowDialog(dialog) => effects![ScreenMessage::ShowDialog(dialog)],
            Action::Race(command) => self.race_command(command),
            Action::Compare(a, b) => effects![RaceMessage::Command(RaceCommand::between(a, b))],
            Action::Raced(report) => self.race_report(report),
            Action::Study(topic) => enqueue(PendingChange::Study(topic)),
            Action::Problem(problem) => effects![ErrorsMessage::Report(problem)],
            Action::Dismiss => effects![ErrorsMessage::Dismiss],
            Action::Theme(theme) => effects![ScreenMessage::Theme(theme)],
        }
    }

    /// Opens or closes Explore. Only the workspace can show a selection without it.
    fn explore(&self, section: Option<Section>) -> Effects {
        let mut effects = effects![ScreenMessage::Explore(section)];
        if section.is_none() && !self.workspace.is_open() {
            effects.push(InspectorMessage::Select(None).into());
        }
        effects
    }

    /// Selects a part, and opens its settings unless they would cover the canvas.
    fn select(&self, selection: Option<Selection>) -> Effects {
        let mut effects = match selection {
            None => Effects::new(),
            Some(_) if self.workspace.is_open() => effects![ScreenMessage::OfferSettings],
            Some(_) => self.explore(Some(Section::Settings)),
        };
        effects.push(InspectorMessage::Select(selection).into());
        effects
    }

    /// An introduction leaves out the lab's trouble, and so its trade-off. Compare skips it, unless the reader has changed something.
    fn race_command(&self, command: RaceCommand) -> Effects {
        let mut effects = Effects::new();
        let is_untouched = self.unchanged_page().is_some() && !self.edits.is_busy();
        if command == RaceCommand::Toggle && is_untouched {
            effects = self.messages_for(Action::Introduce(self.settings.pages().len()));
        }
        effects.push(RaceMessage::Command(command).into());
        effects
    }

    /// Drops the late points of a slider that is no longer in use.
    fn race_report(&self, report: RaceReport) -> Effects {
        match &report {
            RaceReport::Points(.., curve)
                if self.slider_in_use().as_ref() != Some(&curve.control) =>
            {
                Effects::new()
            }
            _ => effects![RaceMessage::Report(report)],
        }
    }

    /// Restarts the current step. An embed returns to its author's settings, which may differ from the lab's.
    fn reset_step(&self) -> Effects {
        if !self.view.is_embed() {
            return effects![LessonMessage::Approach(self.settings.lesson_position().step)];
        }
        let restore_edit = EditCommand::Write(self.settings.step_start().text().to_owned());
        enqueue_revert(PendingChange::Amend(restore_edit, HistoryMode::Push))
    }

    /// Starts or pauses playback. Pausing keeps the figure on its current request.
    fn playback_effects(&self, should_play: bool) -> Effects {
        let mut effects = effects![PlaybackMessage::Play(should_play)];
        if !should_play {
            let drawn_request = self.drawing().and_then(|drawing| drawing.focus);
            effects.push(PlaybackMessage::Follow(drawn_request).into());
        }
        effects
    }

    fn drawing(&self) -> Option<&Drawing> {
        self.figures.current().map(|figure| drawing::of(figure))
    }

    /// Starts or ends a fault. The figure keeps its current request, unless that request finishes before the fault.
    fn intervene(&self, intervention: Intervention) -> Effects {
        let Intervention { edit, cursor, request_to_trace: request } = intervention;
        let is_affected = |drawing: &&Drawing| drawing.now < 1.0 || cursor < self.playback.cursor();
        let drawn_request = request.or_else(|| self.drawing().filter(is_affected)?.focus);
        let reference = super::finding::comparison_run(self);
        let reference =
            reference.map(|run| PendingReference { design: run.design.clone(), seed: run.seed });
        effects![
            PlaybackMessage::SaveScreen(reference),
            PlaybackMessage::Fault(cursor, drawn_request),
            EditsMessage::Enqueue(PendingChange::Amend(edit, HistoryMode::Push))
        ]
    }

    fn step_to_message(&self, forward: bool) -> Effects {
        let step = self.drawing().and_then(|drawing| {
            let mut cursor = self.playback.cursor();
            // Playback loops, so the first message follows the last.
            if self.playback.is_playing() && drawing.step_time(cursor, forward).is_none() {
                cursor = if forward { 0.0 } else { self.settings.duration() };
            }
            // A sequence diagram already draws all its messages, although they may serve several requests.
            let message = drawing.adjacent_message(cursor, forward);
            let request =
                message.filter(|_| drawing.arrows.is_empty()).and_then(|message| message.request);
            Some(effects![
                PlaybackMessage::Play(false),
                PlaybackMessage::Seek(drawing.step_time(cursor, forward)?),
                PlaybackMessage::Follow(request.or(drawing.focus))
            ])
        });
        step.unwrap_or_else(|| self.playback_effects(false))
    }

    /// Converts a worker response to messages. The result of a pending comparison run is stored for the comparison, and is never drawn.
    fn messages_for_response(&self, response: Response) -> Effects {
        let is_reference =
            |run| self.comparison.pending_reference().is_some() && run == self.runs.newest_id();
        match response {
            Response::Ran { run, summary, frame } if is_reference(run) => {
                effects![ComparisonMessage::Fetched(Ok((
                    Shared::new(*summary),
                    Shared::new(frame)
                )))]
            }
            Response::Refused { run, issues } if is_reference(run) => {
                effects![ComparisonMessage::Fetched(Err(issues))]
            }
            Response::EarlyFrame(early) if is_reference(early.run) => Effects::new(),
            Response::Figure { run, .. } if is_reference(run) => Effects::new(),
            response => self.messages_for_shown_run(response),
        }
    }

    /// Converts all other responses to messages, dropping frames and details that do not belong to the displayed run.
    fn messages_for_shown_run(&self, response: Response) -> Effects {
        let shown_run = self.runs.shown_id();
        let detail_effects = |run, message: Message| {
            let mut effects = effects![RunsMessage::DetailsArrived(run)];
            effects.extend((run == shown_run).then_some(message));
            effects
        };
        match response {
            Response::EarlyFrame(early) => effects![RunsMessage::EarlyFrame(early)],
            Response::Ran { run, summary, frame } => {
                effects![RunsMessage::Completed(run, Shared::new(*summary), Shared::new(frame))]
            }
            Response::Refused { issues, .. } => effects![RunsMessage::Refused(issues)],
            Response::Frames { run, frames } if run == shown_run => {
                effects![PlaybackMessage::Frames(frames)]
            }
            Response::Stepped { run, frame, says } if run == shown_run => {
                effects![PlaybackMessage::Stepped(Shared::new(frame), says)]
            }
            Response::Log { run, lines } => detail_effects(run, PanelMessage::Log(lines).into()),
            Response::Inspected { run, node, state_tables, .. } => {
                detail_effects(run, InspectorMessage::Tables(node, state_tables).into())
            }
            Response::Operations { run, operations } => {
                detail_effects(run, PanelMessage::Operations(Shared::new(operations)).into())
            }
            Response::SpaceTime { run, diagram } => {
                detail_effects(run, PanelMessage::SpaceTime(Shared::new(diagram)).into())
            }
            Response::Explained { run, explanation } => {
                effects![PanelMessage::Breakdown(run, Shared::new(*explanation))]
            }
            Response::Figure { run, names, figure } => {
                effects![FiguresMessage::Received(run, names, figure)]
            }
            Response::Amended(amended) => effects![EditsMessage::Amended(amended)],
            Response::Linked { run, stem: Some(stem) } => {
                effects![AddressMessage::Encoded(run, stem, self.linked_runs())]
            }
            Response::Linked { .. }
            | Response::Frames { .. }
            | Response::Stepped { .. }
            | Response::Why { .. }
            | Response::Written { .. } => Effects::new(),
        }
    }
}

/// Queues a change that discards the reader's faults.
fn enqueue_revert(change: PendingChange) -> Effects {
    effects![PlaybackMessage::ForgetFault, EditsMessage::Enqueue(change)]
}

impl From<Update> for Message {
    fn from(update: Update) -> Self {
        match update {
            Update::Point { run, control, text, point } => {
                let points = vec![(text, point)];
                SlidersMessage::Points(run, Curve { control, points }).into()
            }
            Update::Caveats(caveats) => RunsMessage::Caveats(Shared::new(caveats)).into(),
            Update::Found(finding) => FindingsMessage::Received(Shared::new(*finding)).into(),
        }
    }
}
