//! Turns actions and worker responses into messages, and delivers the messages to the features.

use netsplit_session::editor::Edit;
use std::rc::Rc;

use netsplit_base::time::Instant;
use netsplit_labs::view::View;
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::example::Example;
use netsplit_session::screen::scorecard::Scorecard;
use netsplit_session::session::curves::Curve;
use netsplit_session::session::{EditCommand, Response};

use super::change::PendingChange;
use super::comparison::PendingReference;
use super::message::{
    AddressMessage, ComparisonMessage, EditsMessage, Effects, FiguresMessage, FindingsMessage,
    InspectorMessage, LayoutMessage, LessonMessage, Message, PanelMessage, PinsMessage,
    PlaybackMessage, RaceMessage, RunsMessage, SlidersMessage, ViewMessage, WorkspaceMessage,
    effects,
};
use super::panel::PanelContext;
use super::playback::PlaybackContext;
use super::race::{RaceCommand, RaceReport};
use super::trial::{Intent, Surface};
use super::workspace::Workspace;
use super::{Action, Intervention, Section, Selection, State};
use crate::ui::shared::Shared;
use crate::workers::session::RunResult;

impl State {
    /// The state after an action.
    pub(crate) fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut state = (*self).clone();
        if action.discards_edits(self.settings.can_redo()) {
            state.deliver_with_effects(WorkspaceMessage::Checkpoint.into());
        }
        if action.is_experiment() {
            state.deliver_with_effects(LayoutMessage::Acted.into());
        }
        let is_frame = matches!(action, Action::Tick(..));
        for message in self.messages_for(action) {
            state.deliver_with_effects(message);
        }
        while !state.edits.is_busy() && state.race.can_proceed(&state.settings) {
            state.deliver_with_effects(RaceMessage::Proceed.into());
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
            for effect in state.weak_point_consequences(&self) {
                state.deliver_with_effects(effect);
            }
            state.slots = state.next_slots();
        }
        Rc::new(state.with_screen())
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
            Message::Edits(message) => return edits.update(message, settings),
            Message::Errors(message) => return errors.update(message),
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
                let mut context = PlaybackContext {
                    view,
                    design: settings.design(),
                    runs,
                    layout,
                    is_editing: workspace.is_open(),
                };
                return playback.update(message, &mut context);
            }
            Message::Runs(message) => return runs.update(message),
            Message::Settings(message) => return settings.update(message, workspace),
            Message::WeakPoints(message) => return self.weak_points.update(message),
            Message::Layout(message) => layout.update(message),
            Message::Workspace(message) => return workspace.update(message),
            Message::Address(message) => address.update(message),
            Message::Pins(message) => pins.update(message),
            Message::Inspector(message) => inspector.update(message),
            Message::Race(message) => {
                return race.update(message, settings, lesson, comparison, workspace.is_open());
            }
            Message::Sliders(message) => sliders.update(message, settings, runs),
            Message::Studies(message) => studies.update(message, settings, runs, race, panel),
        }
        Effects::new()
    }

    fn messages_for(&self, action: Action) -> Effects {
        match action {
            Action::Open(source, mode) => enqueue(PendingChange::open(source, mode)),
            Action::Set { name, text, dragging } => self.set(name, text, dragging),
            Action::Change(settings) => with_new_example(change_on(Surface::Settings, settings)),
            Action::TryPoint(settings) => with_new_example(change_on(Surface::Study, settings)),
            Action::KeepTrial | Action::DiscardTrial => end_trial(&action),
            Action::Rename(title) => rename(title),
            Action::EndGesture => enqueue(PendingChange::EndGesture),
            Action::EnterSlider(slider) => effects![SlidersMessage::Enter(slider)],
            Action::LeaveSlider(name) => effects![SlidersMessage::Leave(name)],
            Action::OpenSliders(names, is_open) => effects![SlidersMessage::Open(names, is_open)],
            Action::PinNumber(id, is_pinned) => self.pin_number(id, is_pinned),
            Action::PinSlider(name, is_pinned) => effects![PinsMessage::Slider(name, is_pinned)],
            Action::Title(title) => effects![ViewMessage::Title(title)],
            Action::Editor(is_open) => self.toggle_editor(is_open),
            Action::ShowText(is_shown) => effects![WorkspaceMessage::ShowText(is_shown)],
            Action::Edit(edit) => self.edit(edit),
            Action::Write(text, json) => enqueue(PendingChange::Write(text, json)),
            Action::SetOwnership(ownership) => enqueue(PendingChange::SetOwnership(ownership)),
            Action::Step(step) => enqueue(PendingChange::go_to_step(step, self.design())),
            Action::PerformStep => self.perform_step(),
            Action::ContinueAt(index) => enqueue(PendingChange::Approach(index)),
            Action::Approach(step) => effects![LessonMessage::Approach(step)],
            Action::Introduce(n) => enqueue(PendingChange::Step(self.settings.page_or_question(n))),
            Action::Show(shown) => effects![LessonMessage::Show(shown)],
            Action::Explore(section) => explore(section, &self.workspace),
            Action::InjectFault(fault) => self.inject_fault(fault),
            Action::Intervene(intervention) => self.intervene(intervention),
            Action::RemoveFault(index) => amend(EditCommand::Remove(index)),
            Action::Seed(seed) => enqueue(PendingChange::Seed(seed)),
            Action::Reset => self.keeping_example(true, enqueue_revert(PendingChange::Reset)),
            Action::ResetStep => self.reset_step(),
            Action::Undo => self.keeping_example(true, enqueue(PendingChange::Undo)),
            Action::Redo => self.keeping_example(true, enqueue(PendingChange::Redo)),
            Action::Received(response) => self.messages_for_response(*response),
            Action::Ran(result) => self.messages_for_run(result),
            Action::Curves(lab, curves) => effects![SlidersMessage::LabCurves(lab, curves)],
            Action::PathControls(of, has, lacks) => effects![SlidersMessage::Paths(of, has, lacks)],
            Action::Incident(summary, metrics) => effects![RunsMessage::Incident(summary, metrics)],
            Action::WorkerFailed(reason) => effects![RunsMessage::WorkerFailed(reason)],
            Action::Rerun => enqueue(PendingChange::Rerun),
            Action::Seek(at) => effects![PlaybackMessage::Scrub(at)],
            Action::Tick(frame, seeks) => effects![PlaybackMessage::Tick(frame, seeks)],
            Action::StepMessage(forward) => self.step_to_message(forward),
            Action::GoTo(destination) => effects![PlaybackMessage::GoTo(destination)],
            Action::Play(should_play) => self.playback_effects(should_play),
            Action::Speed(speed) => effects![PlaybackMessage::Speed(speed)],
            Action::Select(selection) => select(selection),
            Action::Dock(action) => effects![InspectorMessage::Dock(action)],
            Action::SelectTile(id) => self.select_tile(id),
            Action::ShowState(node) => effects![InspectorMessage::Select(node)],
            Action::Figure(id) => self.choose_figure(id),
            Action::Tab(tab) => effects![PanelMessage::OpenTab(tab)],
            Action::Chart(id) => effects![PanelMessage::OpenChart(id)],
            Action::ShowMetric(id) => effects![PanelMessage::ToggleMetric(id)],
            Action::FilterLog(filter) => effects![PanelMessage::FilterLog(filter)],
            Action::TraceRequests(requests) => effects![PanelMessage::TraceRequests(requests)],
            Action::Evidence(action) => effects![PanelMessage::Evidence(action)],
            Action::Deselect => effects![PanelMessage::Deselect],
            Action::ShowDialog(dialog) => effects![LayoutMessage::ShowDialog(dialog)],
            Action::Race(command) => self.race_command(command),
            Action::Raced(report) => self.race_report(report),
            Action::Study(topic) => enqueue(PendingChange::Study(topic)),
            Action::WeakPoints(action) => self.weak_point_effects(action),
            Action::Errors(message) => effects![message],
            Action::LeftOut(notes) => enqueue(PendingChange::LeftOut(notes)),
            Action::Theme(theme) => effects![LayoutMessage::Theme(theme)],
        }
    }

    fn edit(&self, edit: Edit) -> Effects {
        // A node keeps its key while a pending fix may name it.
        if matches!(edit, Edit::DeriveKey { .. }) && self.race.fix_side().is_some() {
            return Effects::new();
        }
        amend(EditCommand::Edit(edit))
    }

    fn inject_fault(&self, fault: String) -> Effects {
        self.intervene(Intervention::start_fault(fault, self.playback.cursor()))
    }

    fn set(&self, name: String, text: String, is_dragging: bool) -> Effects {
        self.keeping_example(!self.gesture().is_active, self.set_control(name, text, is_dragging))
    }

    /// Keeps the example on screen during a `change`, if that `begins` a gesture.
    fn keeping_example(&self, begins: bool, mut change: Effects) -> Effects {
        if begins && !self.workspace.is_open() && self.runs.summary().is_some() {
            let drawn = self
                .figures
                .drawing()
                .filter(|_| self.stage().shows_figure())
                .and_then(|drawing| drawing.example);
            let example = drawn.unwrap_or(Example::at(Instant::from_secs(self.playback.cursor())));
            change.insert(0, PlaybackMessage::Keep(example).into());
        }
        change
    }

    /// The workspace shows the author's design, and not what was being tried on it. An untested design leaves it for its map.
    fn toggle_editor(&self, is_open: bool) -> Effects {
        let mut effects = effects![WorkspaceMessage::Toggle(is_open)];
        if is_open {
            effects.extend(enqueue(PendingChange::EndTrial(Intent::Trial)));
        } else if self.screen.is_untested {
            effects.push(ViewMessage::Figure(None).into());
        }
        effects
    }

    /// The default figure is no choice, so that links need no `figure` parameter. That of an untested design is its map.
    fn choose_figure(&self, id: String) -> Effects {
        let default = self.stage().default_figure();
        let is_default = id == self.figures.find(default).map_or(default, |name| &name.id)
            && !self.screen.is_untested;
        let mut effects = effects![ViewMessage::Figure((!is_default).then_some(id))];
        effects.extend(self.shows_weak_points().then(|| ViewMessage::WeakPoints(None).into()));
        effects
    }

    /// The statement is then about the tile, so the comparison ends. The default selection is no choice, so that links need no `tile`.
    fn select_tile(&self, id: String) -> Effects {
        let view = View { tile: None, ..self.view.clone() };
        let default = self.runs.summary().map(|run| Scorecard::of(&view, self.design(), run));
        let is_default = default.is_some_and(|card| card.selected.as_ref() == Some(&id));
        let mut effects = effects![
            ViewMessage::Tile((!is_default).then_some(id)),
            ComparisonMessage::ForgetEarlier,
            PlaybackMessage::ShowDiagnosis
        ];
        // The weak points have no chart.
        if self.shows_weak_points() {
            effects.extend(self.choose_figure(self.stage().default_figure().to_owned()));
        }
        effects
    }

    fn pin_number(&self, id: String, is_pinned: bool) -> Effects {
        let mut ids = self.screen.numbers.clone();
        ids.retain(|shown| *shown != id);
        ids.extend(is_pinned.then_some(id));
        effects![ViewMessage::Numbers(ids, self.place().step.step_index())]
    }

    /// An introduction leaves out the lab's trouble, and so its trade-off. Compare skips it, unless the reader has changed something.
    fn race_command(&self, command: RaceCommand) -> Effects {
        let mut effects = Effects::new();
        let is_untouched = self.screen.subject.is_written()
            && self.settings.page().is_some()
            && !self.edits.is_busy();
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
        if !self.view.is_embed {
            return effects![LessonMessage::Restart];
        }
        let restore_edit = EditCommand::Write(self.settings.step_start().json());
        with_new_example(enqueue_revert(PendingChange::of(restore_edit, Surface::Stage)))
    }

    /// Starts or pauses playback. Pausing keeps the figure on its current request.
    fn playback_effects(&self, should_play: bool) -> Effects {
        if self.shows_weak_points() {
            return Effects::new();
        }
        let mut effects = effects![PlaybackMessage::Play(should_play)];
        if !should_play {
            let drawn_request = self.figures.drawing().and_then(|drawing| drawing.focus);
            effects.push(PlaybackMessage::Follow(drawn_request).into());
        }
        effects
    }

    /// Starts or ends a fault. The figure keeps its current request, unless that request finishes before the fault.
    fn intervene(&self, intervention: Intervention) -> Effects {
        let Intervention { edit, cursor, request_to_trace: request } = intervention;
        let is_affected = |drawing: &&Drawing| drawing.now < 1.0 || cursor < self.playback.cursor();
        let drawn_request = request.or_else(|| self.figures.drawing().filter(is_affected)?.focus);
        let reference = self.comparison_run();
        let reference =
            reference.map(|run| PendingReference { design: run.design.clone(), seed: run.seed });
        effects![
            PlaybackMessage::Fault((cursor, drawn_request), reference),
            EditsMessage::Enqueue(PendingChange::of(edit, Surface::Stage))
        ]
    }

    /// Makes the change that a step asks for. A page's crash is the reader's own fault, because no text describes its run.
    fn perform_step(&self) -> Effects {
        let place = self.place();
        if let Some((fault, at)) = place.pending_crash() {
            return self.intervene(Intervention::start_fault(fault, at));
        }
        let is_untouched = place.prepared == Some(place.design) && !self.edits.is_busy();
        match place.target_setting().filter(|_| !is_untouched) {
            Some(setting) => with_new_example(change_on(Surface::Stage, vec![setting])),
            None => enqueue(PendingChange::go_to_step(place.step, self.design())),
        }
    }

    fn step_to_message(&self, forward: bool) -> Effects {
        let step = self.figures.drawing().and_then(|drawing| {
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
                PlaybackMessage::Scrub(drawing.step_time(cursor, forward)?),
                PlaybackMessage::Follow(request.or(drawing.focus))
            ])
        });
        step.unwrap_or_else(|| self.playback_effects(false))
    }

    fn messages_for_run(&self, result: RunResult) -> Effects {
        if self.comparison.is_fetching(result.run, &self.runs) {
            effects![ComparisonMessage::Fetched(Some(result))]
        } else {
            effects![RunsMessage::Completed(result)]
        }
    }

    /// Converts a worker response to messages, dropping frames and details that do not belong to the displayed run.
    fn messages_for_response(&self, response: Response) -> Effects {
        let shown_run = self.runs.shown_id();
        let detail_effects = |run, message: Message| {
            let mut effects = effects![RunsMessage::DetailsArrived(run)];
            effects.extend((run == shown_run).then_some(message));
            effects
        };
        match response {
            Response::EarlyFrame(early) if self.comparison.is_fetching(early.run, &self.runs) => {
                Effects::new()
            }
            Response::Figure { run, .. } if self.comparison.is_fetching(run, &self.runs) => {
                Effects::new()
            }
            Response::Refused { run, .. } if self.comparison.is_fetching(run, &self.runs) => {
                effects![ComparisonMessage::Fetched(None)]
            }
            Response::EarlyFrame(early) => effects![RunsMessage::EarlyFrame(early)],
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
                effects![FiguresMessage(run, names, figure)]
            }
            Response::Point { run, control, text, point } => {
                effects![SlidersMessage::Points(
                    run,
                    Curve { control, points: vec![(text, point)] }
                )]
            }
            Response::Found(finding) => effects![FindingsMessage::Received(Shared::new(*finding))],
            Response::Settled(run, findings) => effects![RunsMessage::Settled(run, findings)],
            Response::Reviewed(run, review) => effects![RunsMessage::Reviewed(run, review)],
            Response::Amended(amended) => effects![EditsMessage::Amended(amended)],
            Response::Linked { run, stem: Some(stem) } => {
                effects![AddressMessage::Encoded(run, stem, self.linked_runs())]
            }
            Response::Linked { .. }
            | Response::Ran { .. }
            | Response::Frames { .. }
            | Response::Stepped { .. }
            | Response::Checkpoint(_)
            | Response::Delegate(..)
            | Response::Measured(..)
            | Response::Written { .. } => Effects::new(),
        }
    }
}

fn enqueue(change: PendingChange) -> Effects {
    effects![EditsMessage::Enqueue(change)]
}

fn amend(edit: EditCommand) -> Effects {
    enqueue(PendingChange::of(edit, Surface::Settings))
}

fn change_on(surface: Surface, settings: Vec<(String, String)>) -> Effects {
    enqueue(PendingChange::of(EditCommand::Change(settings), surface))
}

/// Opens or closes Explore. Only the workspace can show a selection without it.
fn explore(section: Option<Section>, workspace: &Workspace) -> Effects {
    let mut effects = effects![LayoutMessage::Explore(section)];
    if section.is_none() && !workspace.is_open() {
        effects.push(InspectorMessage::Select(None).into());
    }
    effects
}

/// Selects a part, and opens its inspector.
fn select(selection: Option<Selection>) -> Effects {
    let opening = selection.as_ref().map(|_| LayoutMessage::Explore(Some(Section::Settings)));
    opening
        .map(Message::from)
        .into_iter()
        .chain([InspectorMessage::Select(selection).into()])
        .collect()
}

fn rename(title: String) -> Effects {
    enqueue(PendingChange::set("title".to_owned(), title, false, Surface::DesignList))
}

fn end_trial(action: &Action) -> Effects {
    let intent = if matches!(action, Action::KeepTrial) { Intent::Edit } else { Intent::Trial };
    enqueue(PendingChange::EndTrial(intent))
}

/// Lets the finding after a change choose the example.
fn with_new_example(mut change: Effects) -> Effects {
    change.insert(0, PlaybackMessage::Release.into());
    change
}

/// Queues a change that discards the reader's faults.
fn enqueue_revert(change: PendingChange) -> Effects {
    effects![PlaybackMessage::ForgetFault, EditsMessage::Enqueue(change)]
}
