//! Turns the user's actions into messages.

use netsplit_base::time::Instant;
use netsplit_labs::view::View;
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::example::Example;
use netsplit_scenario::scenario::StandardSlider;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_session::screen::scorecard::Scorecard;
use netsplit_session::session::{EditCommand, control_name};
use netsplit_session::weak_points::assignments;

use super::change::{Command, Layer, PendingChange};
use super::comparison::PendingReference;
use super::message::{
    ComparisonMessage, EditsMessage, Effects, InspectorMessage, LayoutMessage, LessonMessage,
    Message, PanelMessage, PinsMessage, PlaybackMessage, RaceMessage, RunsMessage, SettingsMessage,
    SlidersMessage, ViewMessage, WorkspaceMessage, effects,
};
use super::mode::Activity;
use super::race::{RaceCommand, RaceReport};
use super::responses::{for_response, for_run};
use super::{Action, HistoryMode, Intervention, Section, Selection, State, weak_points};

pub(super) fn for_action(state: &State, action: Action) -> Effects {
    match action {
        Action::Open(source, mode) => enqueue(PendingChange::open(source, mode)),
        Action::Set { name, text, dragging } => set(state, name, text, dragging),
        Action::Change(settings) => change(Layer::Shown, settings),
        Action::TryPoint(settings) => change(Layer::Preview, settings),
        Action::KeepTrial => enqueue(PendingChange::Command(Command::KeepTrial)),
        Action::DiscardTrial => discard(state),
        Action::Rename(title) => rename(title),
        Action::EndGesture => enqueue(PendingChange::EndGesture),
        Action::EnterSlider(slider) => effects![SlidersMessage::Enter(slider)],
        Action::LeaveSlider(name) => effects![SlidersMessage::Leave(name)],
        Action::OpenSliders(names, is_open) => effects![SlidersMessage::Open(names, is_open)],
        Action::PinNumber(id, is_pinned) => pin_number(state, id, is_pinned),
        Action::PinSlider(name, is_pinned) => effects![PinsMessage::Slider(name, is_pinned)],
        Action::Title(title) => effects![ViewMessage::Title(title)],
        Action::Editor(is_open) => toggle_editor(state, is_open),
        Action::ShowText(is_shown) => effects![WorkspaceMessage::ShowText(is_shown)],
        Action::Edit(edit) => amend(EditCommand::Edit(edit)),
        Action::Write(text, json) => enqueue(PendingChange::Write(text, json)),
        Action::SetOwnership(ownership) => enqueue(PendingChange::SetOwnership(ownership)),
        Action::Step(step) => enqueue(PendingChange::go_to_step(step, state.design())),
        Action::PerformStep => enqueue(PendingChange::Command(Command::PerformStep)),
        Action::ContinueAt(index) => enqueue(PendingChange::Approach(index)),
        Action::Approach(step) => effects![LessonMessage::Approach(step)],
        Action::Introduce(n) => enqueue(PendingChange::Step(state.settings.page_or_question(n))),
        Action::Show(shown) => effects![LessonMessage::Show(shown)],
        Action::Explore(section) => explore(section, state.settings.mode().is_editing()),
        Action::InjectFault(fault) => inject_fault(state, fault),
        Action::Intervene(intervention) => intervene(state, intervention),
        Action::RemoveFault(index) => amend(EditCommand::Remove(index)),
        Action::Seed(seed) => enqueue(PendingChange::Seed(seed)),
        Action::Reset => keeping_example(state, true, enqueue_revert(PendingChange::Reset)),
        Action::ResetStep => enqueue(PendingChange::Command(Command::Restart)),
        Action::Undo | Action::Redo => step_history(state, &action),
        Action::Received(response) => for_response(state, *response),
        Action::Ran(result) => for_run(state, result),
        Action::Curves(lab, curves) => effects![SlidersMessage::LabCurves(lab, curves)],
        Action::PathControls(of, has, lacks) => effects![SlidersMessage::Paths(of, has, lacks)],
        Action::Incident(summary, metrics) => effects![RunsMessage::Incident(summary, metrics)],
        Action::WorkerFailed(reason) => effects![RunsMessage::WorkerFailed(reason)],
        Action::Rerun => enqueue(PendingChange::Rerun),
        Action::Seek(at) => effects![PlaybackMessage::Scrub(at)],
        Action::Tick(frame, seeks) => effects![PlaybackMessage::Tick(frame, seeks)],
        Action::StepMessage(forward) => step_to_message(state, forward),
        Action::GoTo(destination) => effects![PlaybackMessage::GoTo(destination)],
        Action::Play(should_play) => playback_effects(state, should_play),
        Action::Speed(speed) => effects![PlaybackMessage::Speed(speed)],
        Action::Select(selection) => select(selection),
        Action::Dock(action) => effects![InspectorMessage::Dock(action)],
        Action::SelectTile(id) => select_tile(state, id),
        Action::ShowState(node) => effects![InspectorMessage::Select(node)],
        Action::Figure(id) => choose_figure(state, id),
        Action::Tab(tab) => effects![PanelMessage::OpenTab(tab)],
        Action::Chart(id) => effects![PanelMessage::OpenChart(id)],
        Action::ShowMetric(id) => effects![PanelMessage::ToggleMetric(id)],
        Action::FilterLog(filter) => effects![PanelMessage::FilterLog(filter)],
        Action::TraceRequests(requests) => effects![PanelMessage::TraceRequests(requests)],
        Action::Evidence(action) => effects![PanelMessage::Evidence(action)],
        Action::Deselect => effects![PanelMessage::Deselect],
        Action::ShowDialog(dialog) => effects![LayoutMessage::ShowDialog(dialog)],
        Action::Race(command) => race_command(state, command),
        Action::Raced(report) => race_report(state, report),
        Action::Study(topic) => enqueue(PendingChange::Study(topic)),
        Action::WeakPoints(action) => weak_points::for_action(state, action),
        Action::Errors(message) => effects![message],
        Action::LeftOut(notes) => enqueue(PendingChange::LeftOut(notes)),
        Action::Theme(theme) => effects![LayoutMessage::Theme(theme)],
    }
}

fn step_history(state: &State, action: &Action) -> Effects {
    let change =
        if matches!(action, Action::Undo) { PendingChange::Undo } else { PendingChange::Redo };
    keeping_example(state, true, enqueue(change))
}

pub(super) fn for_command(state: &State, command: Command) -> Effects {
    match command {
        Command::PerformStep => perform_step(state).into_iter().map(Message::urgent).collect(),
        Command::Restart => restart(state),
        Command::KeepTrial => keep_trial(state),
        Command::Watch(cell) => weak_points::watch(state, cell),
    }
}

/// Saves only what the trial is about, and none of the tests around it.
fn keep_trial(state: &State) -> Effects {
    let edit = match state.settings.mode().activity() {
        Some(Activity::WatchingCell(fault)) => EditCommand::AddFault(fault.clone()),
        Some(Activity::PreviewingSettings) => EditCommand::Write(state.design().json()),
        Some(Activity::PreviewingChanges(fixes)) => {
            EditCommand::Change(assignments(&fixes.ticked()))
        }
        _ => return Effects::new(),
    };
    effects![EditsMessage::Prepend(PendingChange::on(Layer::DESIGN, edit))]
}

/// Ends the trial on screen, and never the one behind it.
fn discard(state: &State) -> Effects {
    let activity = state.settings.mode().activity();
    activity.map_or_default(|it| enqueue(PendingChange::Discard(std::mem::discriminant(it))))
}

fn inject_fault(state: &State, fault: String) -> Effects {
    intervene(state, Intervention::start_fault(fault, state.playback.cursor()))
}

/// Sets a control. The slider of a part also joins the row. On the map, Load only finds the limit.
fn set(state: &State, name: String, text: String, is_dragging: bool) -> Effects {
    let mut listed = state.view.controls.iter().flatten();
    let is_authors = state.view.is_embed && listed.any(|other| control_name(other) == name);
    let joining = PartSlider::parse(&name).filter(|_| !is_authors);
    let mut effects = Effects::new();
    if state.race.is_active() {
        let is_in_row = state.sliders().chosen().iter().any(|control| control.name == name);
        effects.push(RaceMessage::Scope(name.clone(), is_in_row).into());
    }
    let mut standard = state.design().standard.iter();
    let is_load = standard.any(|it| it.name == name && it.standard == Some(StandardSlider::Load));
    let is_test = is_load && state.shows_weak_points() && !state.view.is_embed;
    let layer = if is_test { Layer::Preview } else { Layer::Shown };
    let history = HistoryMode::pushing_if(!is_dragging);
    effects.extend(enqueue(PendingChange::Amend(EditCommand::Set(name, text), history, layer)));
    effects.extend(joining.map(|slider| PinsMessage::Slider(slider.name(), true).into()));
    keeping_example(state, !state.gesture().is_active, effects)
}

/// Keeps the example on screen during a `change`, if that `begins` a gesture.
fn keeping_example(state: &State, begins: bool, mut change: Effects) -> Effects {
    if begins && !state.settings.mode().is_editing() && state.runs.summary().is_some() {
        let drawn = state
            .figures
            .drawing()
            .filter(|_| state.stage().shows_figure())
            .and_then(|drawing| drawing.example);
        let example = drawn.unwrap_or(Example::at(Instant::from_secs(state.playback.cursor())));
        change.insert(0, PlaybackMessage::Keep(example).into());
    }
    change
}

/// An untested design leaves the workspace for its map.
fn toggle_editor(state: &State, is_open: bool) -> Effects {
    let mut effects = enqueue(PendingChange::Editor(is_open));
    effects
        .extend((!is_open && state.screen.is_untested).then(|| ViewMessage::Figure(None).into()));
    effects
}

/// The default figure is no choice, so that links need no `figure` parameter. That of an untested design is its map.
fn choose_figure(state: &State, id: String) -> Effects {
    let default = state.stage().default_figure();
    let is_default = id == state.figures.find(default).map_or(default, |name| &name.id)
        && !state.screen.is_untested;
    let mut effects = effects![ViewMessage::Figure((!is_default).then_some(id))];
    effects.extend(state.shows_weak_points().then(|| ViewMessage::WeakPoints(None).into()));
    effects
}

/// The statement is then about the tile, so the comparison ends. The default selection is no choice, so that links need no `tile`.
fn select_tile(state: &State, id: String) -> Effects {
    let view = View { tile: None, ..state.view.clone() };
    let default = state.runs.summary().map(|run| Scorecard::of(&view, state.design(), run));
    let is_default = default.is_some_and(|card| card.selected.as_ref() == Some(&id));
    let mut effects = effects![
        ViewMessage::Tile((!is_default).then_some(id)),
        ComparisonMessage::ForgetEarlier,
        PlaybackMessage::ShowDiagnosis
    ];
    // The weak points have no chart.
    if state.shows_weak_points() {
        effects.extend(choose_figure(state, state.stage().default_figure().to_owned()));
    }
    effects
}

fn pin_number(state: &State, id: String, is_pinned: bool) -> Effects {
    let mut ids = state.screen.numbers.clone();
    ids.retain(|shown| *shown != id);
    ids.extend(is_pinned.then_some(id));
    effects![ViewMessage::Numbers(ids, state.place().step.step_index())]
}

/// An introduction leaves out the lab's trouble, and so its trade-off. Compare skips it, unless the reader has changed something.
fn race_command(state: &State, command: RaceCommand) -> Effects {
    let mut effects = Effects::new();
    let is_untouched = state.screen.subject.is_written()
        && state.settings.page().is_some()
        && !state.edits.is_busy();
    if command == RaceCommand::Toggle && is_untouched {
        effects = for_action(state, Action::Introduce(state.settings.pages().len()));
    }
    effects.extend(enqueue(PendingChange::Race(command)));
    effects
}

/// Drops the late points of a slider that is no longer in use.
fn race_report(state: &State, report: RaceReport) -> Effects {
    match &report {
        RaceReport::Points(.., curve) if state.slider_in_use().as_ref() != Some(&curve.control) => {
            Effects::new()
        }
        _ => effects![RaceMessage::Report(report)],
    }
}

/// Restarts the step of a lab or a story, or else the screen. An embed returns to its author's settings, which may differ from the lab's.
fn restart(state: &State) -> Effects {
    let settings = &state.settings;
    if state.view.is_embed {
        let restore = PendingChange::of(EditCommand::Write(settings.step_start().json()));
        return effects![
            PlaybackMessage::Release,
            PlaybackMessage::ForgetFault,
            EditsMessage::Prepend(restore)
        ];
    }
    if settings.is_scratch() || settings.mode().lesson().is_some() {
        return effects![LessonMessage::Restart];
    }
    effects![PlaybackMessage::Release, PlaybackMessage::ForgetFault, SettingsMessage::Restart]
}

/// Starts or pauses playback. Pausing keeps the figure on its current request.
fn playback_effects(state: &State, should_play: bool) -> Effects {
    if state.shows_weak_points() {
        return Effects::new();
    }
    let mut effects = effects![PlaybackMessage::Play(should_play)];
    if !should_play {
        let drawn_request = state.figures.drawing().and_then(|drawing| drawing.focus);
        effects.push(PlaybackMessage::Follow(drawn_request).into());
    }
    effects
}

/// Starts or ends a fault. The figure keeps its current request, unless that request finishes before the fault.
fn intervene(state: &State, intervention: Intervention) -> Effects {
    let Intervention { edit, cursor, request_to_trace: request } = intervention;
    let is_affected = |drawing: &&Drawing| drawing.now < 1.0 || cursor < state.playback.cursor();
    let drawn_request = request.or_else(|| state.figures.drawing().filter(is_affected)?.focus);
    let reference = state.comparison_run();
    let reference =
        reference.map(|run| PendingReference { design: run.design.clone(), seed: run.seed });
    effects![
        PlaybackMessage::Fault((cursor, drawn_request), reference),
        EditsMessage::Enqueue(PendingChange::of(edit))
    ]
}

/// Makes the change that a step asks for. A page's crash is the reader's own fault, because no text describes its run.
fn perform_step(state: &State) -> Effects {
    let place = state.place();
    if place.pending_target().is_none() {
        return Effects::new();
    }
    if let Some((fault, at)) = place.pending_crash() {
        return intervene(state, Intervention::start_fault(fault, at));
    }
    let is_untouched = place.prepared == Some(place.design);
    match place.target_setting().filter(|_| !is_untouched) {
        Some(setting) => change(Layer::Shown, vec![setting]),
        None => enqueue(PendingChange::go_to_step(place.step, state.design())),
    }
}

fn step_to_message(state: &State, forward: bool) -> Effects {
    let step = state.figures.drawing().and_then(|drawing| {
        let mut cursor = state.playback.cursor();
        // Playback loops, so the first message follows the last.
        if state.playback.is_playing() && drawing.step_time(cursor, forward).is_none() {
            cursor = if forward { 0.0 } else { state.settings.duration() };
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
    step.unwrap_or_else(|| playback_effects(state, false))
}

fn enqueue(change: PendingChange) -> Effects {
    effects![EditsMessage::Enqueue(change)]
}

fn amend(edit: EditCommand) -> Effects {
    enqueue(PendingChange::of(edit))
}

/// Sets several parameters, and lets the finding choose the example.
fn change(layer: Layer, settings: Vec<(String, String)>) -> Effects {
    let change = PendingChange::on(layer, EditCommand::Change(settings));
    effects![PlaybackMessage::Release, EditsMessage::Enqueue(change)]
}

/// Opens or closes Explore. Only the workspace can show a selection without it.
fn explore(section: Option<Section>, is_editing: bool) -> Effects {
    let mut effects = effects![LayoutMessage::Explore(section)];
    if section.is_none() && !is_editing {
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
    enqueue(PendingChange::on(Layer::DESIGN, EditCommand::Set("title".to_owned(), title)))
}

/// Queues a change that discards the reader's faults.
fn enqueue_revert(change: PendingChange) -> Effects {
    effects![PlaybackMessage::ForgetFault, EditsMessage::Enqueue(change)]
}
