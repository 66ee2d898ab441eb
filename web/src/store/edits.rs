//! The queue of changes to the settings. The worker applies one change at a time, in order.

use netsplit_base::params::{Issue, Issues};
use netsplit_session::editor::Edit;
use netsplit_session::race::split::Pair;
use netsplit_session::session::{Design, EditCommand, EditResult, Source};
use netsplit_session::session::{EditRequest, side_effects};

use super::change::{NodeRename, PendingChange};
use super::comparison::PendingReference;
use super::message::{
    ComparisonMessage, Effects, ErrorsMessage, InspectorMessage, LayoutMessage, LessonMessage,
    Message, RaceMessage, RunsMessage, SettingsMessage, SlidersMessage, StudiesMessage,
    WorkspaceMessage, effects,
};
use super::race::{Race, Seeded};
use super::settings::{EditInput, Settings};
use super::{FaultList, LoadError};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// An entered value that is pending or was rejected.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldInput {
    /// Name of the control, or path of the parameter.
    pub name: String,
    /// The value as typed.
    pub text: String,
    /// The validation error; `None` while the value is pending.
    pub problem: Option<String>,
}

impl FieldInput {
    /// Finds the input for a control or parameter.
    pub fn find(entries: &[Self], name: &str) -> Option<Self> {
        entries.iter().find(|entry| entry.name == name).cloned()
    }
}

/// The changes that the worker has not applied yet.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct PendingEdits {
    /// The queued changes. The worker is processing the change at the front.
    queue: Vec<Shared<PendingChange>>,
    /// Field values that are pending or were rejected.
    field_inputs: Shared<Vec<FieldInput>>,
}

pub(super) enum EditsMessage {
    /// Queues a change. Consecutive waiting changes of the same gesture are coalesced.
    Enqueue(PendingChange),
    /// Inserts a change at the front of the queue, where it waits for the next [`Self::Advance`]. No change may be in flight.
    Prepend(PendingChange),
    /// Applies queued changes until one needs the worker.
    Advance,
    /// The worker's response to the change in flight.
    Amended(EditResult),
    /// The reader worker's response to the split in flight.
    Paired(Result<Pair, String>),
    ClearInputs,
}

impl PendingEdits {
    pub(super) fn reopened(&self) -> Self {
        Self { field_inputs: Shared::default(), ..self.clone() }
    }

    pub(super) fn update(
        &mut self,
        message: EditsMessage,
        settings: &Settings,
        race: &Race,
    ) -> Effects {
        match message {
            EditsMessage::Enqueue(change) => {
                if let [_, .., last_change] = self.queue.as_slice()
                    && change.gesture_name().is_some()
                    && last_change.gesture_name() == change.gesture_name()
                {
                    self.queue.pop();
                }
                self.queue.push(Shared::new(change));
                if self.queue.len() == 1 {
                    return self.start_next_change(settings, race);
                }
                self.sync_inputs();
            }
            EditsMessage::Prepend(change) => self.queue.insert(0, Shared::new(change)),
            EditsMessage::Advance => return self.start_next_change(settings, race),
            EditsMessage::Amended(_) if self.queue.is_empty() => {}
            EditsMessage::Amended(amended) => {
                let change = self.queue.remove(0);
                let mut effects = self.complete_change(&change, amended, settings);
                effects.push(EditsMessage::Advance.into());
                return effects;
            }
            EditsMessage::Paired(pair) => {
                let change = self.queue.remove(0);
                if let PendingChange::Split(opening) = &*change {
                    let mut effects = opening.open(pair, settings);
                    effects.push(EditsMessage::Advance.into());
                    return effects;
                }
            }
            EditsMessage::ClearInputs => self.field_inputs = Shared::default(),
        }
        Effects::new()
    }

    fn start_next_change(&mut self, settings: &Settings, race: &Race) -> Effects {
        self.sync_inputs();
        let Some(change) = self.queue.first() else {
            return vec![Message::Adopt];
        };
        let message: Message = match &**change {
            _ if settings.invalid_draft().is_some() && change.conflicts_with_draft() => {
                WorkspaceMessage::DraftBlocksChange.into()
            }
            PendingChange::Amend(..)
            | PendingChange::Approach(_)
            | PendingChange::Resume(_)
            | PendingChange::CompareWith(_)
            | PendingChange::Prepare(..)
            | PendingChange::Split(_)
            | PendingChange::Write(_, Ok(_)) => return Effects::new(),
            PendingChange::Seed(_) if FaultList::of(settings.design()).depends_on_seed() => {
                return Effects::new();
            }
            PendingChange::Race(_) if !race.is_lined_up(settings) => return Effects::new(),
            PendingChange::Race(command) => RaceMessage::Command(command.clone()).into(),
            PendingChange::Command(command) => Message::Command(command.clone()),
            PendingChange::Write(text, Err(error)) => {
                SettingsMessage::Write(text.clone(), Err(Issue::whole(error).into())).into()
            }
            PendingChange::SetOwnership(ownership) => {
                SettingsMessage::SetOwnership(ownership.clone()).into()
            }
            PendingChange::LeftOut(notes) => ErrorsMessage::AboutInput(notes.clone()).into(),
            PendingChange::Editor(is_open) => SettingsMessage::Editor(*is_open).into(),
            PendingChange::Discard(kind) => SettingsMessage::Discard(*kind).into(),
            PendingChange::EndGesture => SettingsMessage::EndGesture.into(),
            PendingChange::Seed(seed) => reseeded(settings.design().clone(), *seed).into(),
            PendingChange::Reset if settings.page().is_some() => {
                LessonMessage::EnterDefault(settings.lesson_position().step).into()
            }
            PendingChange::Reset => SettingsMessage::Reset.into(),
            PendingChange::Rerun => RunsMessage::Start.into(),
            PendingChange::Step(step) => LessonMessage::EnterDefault(*step).into(),
            PendingChange::Undo => SettingsMessage::Undo.into(),
            PendingChange::Redo => SettingsMessage::Redo.into(),
            PendingChange::Study(Some(topic)) => {
                StudiesMessage::Start(Box::new(topic.clone())).into()
            }
            PendingChange::Study(None) => StudiesMessage::Close.into(),
        };
        self.queue.remove(0);
        vec![message, EditsMessage::Advance.into()]
    }

    fn complete_change(
        &mut self,
        change: &PendingChange,
        amended: EditResult,
        settings: &Settings,
    ) -> Effects {
        match (change, amended) {
            (PendingChange::Amend(EditCommand::Edit(_), ..), EditResult::Refused(issues)) => {
                let problems = issues.0.into_iter().map(|issue| issue.problem);
                effects![WorkspaceMessage::EditRefused(problems.collect())]
            }
            (PendingChange::Amend(intention, ..), EditResult::Refused(issues)) => {
                self.report_refusal(intention, &issues)
            }
            (PendingChange::Amend(_, mode, _), EditResult::Opened(link)) => {
                vec![Message::Open(link, *mode)]
            }
            (PendingChange::Amend(..), amended) => {
                let mut effects = Effects::new();
                if let Some((name, text)) = change.setting() {
                    effects.push(SlidersMessage::Assigned(name.to_owned(), text.to_owned()).into());
                }
                effects.extend(self.accept_change(
                    change,
                    amended,
                    change.layer().run_in(settings).1,
                ));
                effects
            }
            (PendingChange::Write(text, _), EditResult::Changed(design)) => {
                effects![SettingsMessage::Write(text.clone(), Ok(design.into()))]
            }
            (PendingChange::Write(text, _), EditResult::Refused(issues)) => {
                effects![SettingsMessage::Write(text.clone(), Err(issues))]
            }
            (PendingChange::Seed(seed), EditResult::Changed(design)) => {
                effects![reseeded(design.into(), *seed)]
            }
            (PendingChange::Seed(seed), _) => {
                effects![reseeded(settings.design().clone(), *seed)]
            }
            (PendingChange::Approach(index), amended) => {
                effects![EditsMessage::Prepend(PendingChange::after_approach(*index, amended))]
            }
            (PendingChange::Prepare(step, goal, _), EditResult::Changed(design)) => {
                effects![LessonMessage::Enter(*step, design.into(), Some(goal.clone()))]
            }
            (PendingChange::Resume(index), EditResult::Changed(step_design)) => {
                effects![LessonMessage::Resume(Step::Try(*index), step_design.into())]
            }
            (PendingChange::Resume(index), EditResult::Refused(issues)) => {
                self.report_refusal(&EditCommand::Try(*index), &issues)
            }
            (PendingChange::CompareWith(_), EditResult::Changed(design)) => {
                let reference = PendingReference { design: design.into(), seed: settings.seed() };
                effects![ComparisonMessage::Fetch(reference)]
            }
            // The step's other settings may be invalid without its main change, so apply the whole step.
            (PendingChange::Prepare(step, ..), _) => {
                effects![EditsMessage::Prepend(PendingChange::go_to_step(*step, settings.design()))]
            }
            _ => Effects::new(),
        }
    }

    fn accept_change(&mut self, change: &PendingChange, amended: EditResult, seed: u32) -> Effects {
        let input = EditInput {
            control: change.setting().map(|(name, _)| name.to_owned()),
            gesture: change.gesture_name().map(str::to_owned),
            layer: change.layer(),
        };
        match (amended, change) {
            (
                EditResult::Edited { design, new, .. },
                PendingChange::Amend(EditCommand::Edit(Edit::DeriveKey { node, .. }), ..),
            ) => self.apply_rename(node, (design.into(), seed), new),
            (EditResult::Edited { design, new, .. }, _) => {
                let notes = side_effects(&design).to_vec();
                let mut effects = effects![
                    SettingsMessage::Change((design.into(), seed), input),
                    WorkspaceMessage::Edited(notes)
                ];
                if new.is_some()
                    || matches!(
                        change,
                        PendingChange::Amend(EditCommand::Edit(Edit::Remove(_)), ..)
                    )
                {
                    effects.push(InspectorMessage::SelectAdded(new).into());
                }
                effects
            }
            (EditResult::Changed(design), PendingChange::Amend(EditCommand::Try(index), ..)) => {
                effects![LessonMessage::Enter(Step::Try(*index), design.into(), None)]
            }
            (EditResult::Changed(design), _) => {
                effects![SettingsMessage::Change((design.into(), seed), input)]
            }
            (EditResult::Opened(_) | EditResult::Refused(_), _) => Effects::new(),
        }
    }

    /// Records the key that a node derived from its first label, in the same undo step as the label. Also renames the node in the selection and in
    /// queued changes, because the click that ended the label edit may have queued a change with the old key.
    fn apply_rename(&mut self, old: &str, run: Seeded, new_key: Option<String>) -> Effects {
        let Some(new) = new_key else { return Effects::new() };
        let rename = NodeRename { old: old.to_owned(), new };
        for change in &mut self.queue {
            if let Some(renamed) = rename.applied_to(change) {
                *change = Shared::new(renamed);
            }
        }
        let input =
            EditInput { gesture: Some(format!("nodes.{old}.label")), ..EditInput::default() };
        effects![SettingsMessage::Change(run, input), InspectorMessage::Rename(rename)]
    }

    /// Reports a rejected change in the view that requested it.
    fn report_refusal(&mut self, intention: &EditCommand, issues: &Issues) -> Effects {
        if let Some(PendingChange::SetOwnership(_)) = self.in_flight().map(|next| &**next) {
            self.queue.remove(0);
        }

        match intention {
            EditCommand::Set(name, text) => {
                self.record_input(name, text, issues.0.first().map(|issue| issue.problem.clone()));
                Effects::new()
            }
            EditCommand::Open(Source::Link { query, fragment, .. }) => {
                effects![ErrorsMessage::LoadFailed(LoadError::unreadable(query, fragment, issues))]
            }
            EditCommand::Open(Source::File { name, .. }) => {
                let problems = issues.0.iter().map(|issue| format!("{name}: {issue}"));
                effects![
                    ErrorsMessage::AboutInput(problems.collect()),
                    LayoutMessage::ShowDialog(None)
                ]
            }
            _ => issues
                .0
                .iter()
                .map(|issue| ErrorsMessage::Report(issue.to_string()).into())
                .collect(),
        }
    }

    /// Shows queued values in their fields, so that a slider does not jump back while it waits for the worker.
    fn sync_inputs(&mut self) {
        self.field_inputs.change().retain(|entry| entry.problem.is_some());
        for change in self.queue.clone() {
            if let Some((name, text)) = change.setting() {
                self.record_input(name, text, None);
            }
        }
    }

    fn record_input(&mut self, name: &str, text: &str, problem: Option<String>) {
        let entries = self.field_inputs.change();
        entries.retain(|entry| entry.name != name);
        entries.push(FieldInput { name: name.to_owned(), text: text.to_owned(), problem });
    }

    pub(crate) fn field_inputs(&self) -> &Shared<Vec<FieldInput>> {
        &self.field_inputs
    }

    /// The worker request for the first queued change.
    pub(crate) fn next_request(&self, settings: &Settings) -> Option<EditRequest> {
        let change = &**self.in_flight()?;
        let command = match change {
            PendingChange::Seed(_) => EditCommand::Change(Vec::new()),
            PendingChange::Write(_, Ok(json)) => EditCommand::Write(json.clone()),
            PendingChange::Approach(index) | PendingChange::Resume(index) => {
                EditCommand::Try(*index)
            }
            PendingChange::Amend(edit, ..)
            | PendingChange::Prepare(_, _, edit)
            | PendingChange::CompareWith(edit) => edit.clone(),
            _ => return None,
        };
        let base = settings.story_base();
        let (design, seed) = change.layer().run_in(settings);
        let designs = match (change, &command) {
            (PendingChange::Prepare(..) | PendingChange::CompareWith(_), _) => [base, base],
            (_, EditCommand::Try(_)) => [settings.design(), base],
            _ => [design, settings.defaults()],
        };
        let [scenario, original] = designs.map(Shared::scenario);
        let seed = if let PendingChange::Seed(seed) = change { *seed } else { seed };
        Some(EditRequest { command, scenario, original, seed })
    }

    /// The change that waits for a worker.
    pub(super) fn in_flight(&self) -> Option<&Shared<PendingChange>> {
        self.queue.first()
    }

    /// True if the queue waits for the sides of a race.
    pub(super) fn awaits_lineup(&self) -> bool {
        self.in_flight().is_some_and(|change| matches!(**change, PendingChange::Race(_)))
    }

    /// The control and its last value, if the queue changes nothing else.
    pub(super) fn sole_setting(&self) -> Option<(&str, &str)> {
        let mut changes =
            self.queue.iter().filter(|it| !matches!(***it, PendingChange::EndGesture));
        let (name, text) = changes.next_back()?.setting()?;
        changes
            .all(|it| it.setting().is_some_and(|(other, _)| other == name))
            .then_some((name, text))
    }

    /// True while any change is queued.
    pub(crate) fn is_busy(&self) -> bool {
        !self.queue.is_empty()
    }

    /// True until all changes that open a design are applied.
    pub(crate) fn is_opening(&self) -> bool {
        self.queue.iter().any(|change| change.opens_scenario())
    }

    /// The last typed text that the worker has not checked yet.
    pub(super) fn unchecked_text(&self) -> Option<&str> {
        self.queue.iter().rev().find_map(|change| match &**change {
            PendingChange::Write(text, _) => Some(text.as_str()),
            _ => None,
        })
    }
}

fn reseeded(design: Shared<Design>, seed: u32) -> SettingsMessage {
    SettingsMessage::Change((design, seed), EditInput::default())
}
