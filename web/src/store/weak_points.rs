//! The cells of the weak points, and the changes that Find fixes has proposed.

use netsplit_replay::figures::weak_points::{WeakPointFigure, WeakPointMap};
use netsplit_session::screen::weak_points::WeakPointResults;
use netsplit_session::session::EditCommand;
use netsplit_session::weak_points::{
    Job, JobResult, ProposedChange, Scope, SurveyKey, WeakPoints as Table, assignments,
};

use super::change::PendingChange;
use super::message::{
    ComparisonMessage, EditsMessage, Effects, FindingsMessage, InspectorMessage, LayoutMessage,
    Message, PanelMessage, PlaybackMessage, RaceMessage, StudiesMessage, ViewMessage,
    WorkspaceMessage, effects,
};
use super::race::RaceCommand;
use super::trial::{Intent, Surface};
use super::{Section, State};
use crate::ui::shared::Shared;

/// Three changes can be ticked in this many ways.
const KEPT_TABLES: usize = 8;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct WeakPoints {
    /// The table on screen, and then those of earlier designs.
    tables: Vec<Shared<Table>>,
    /// The id of the cell under the pointer.
    pointed: Option<String>,
    /// True once the reader has agreed to test a large design.
    has_consent: bool,
    fixes: Option<Shared<Fixes>>,
    /// True if the workspace was opened from the map, so that its cards keep their cells.
    are_on_canvas: bool,
}

/// The state of Find fixes.
#[derive(Clone, PartialEq, Debug)]
pub enum Fixes {
    /// The search is running.
    Searching,
    /// The changes, each with whether it is ticked.
    Found(Vec<(ProposedChange, bool)>),
    /// The reason why the search has stopped.
    Failed(String),
}

/// What the reader or a worker does to the weak points.
#[derive(Debug)]
pub enum WeakPointAction {
    /// Shows this figure.
    Open(WeakPointFigure),
    /// The pointer is on the cell with this id, or on none.
    Point(Option<String>),
    /// Selects a cell.
    Select(String),
    /// Plays the incident of a cell, as a trial.
    Watch(String),
    /// Starts the cells of a large design.
    Consent,
    /// A job of this table has finished.
    Tested(SurveyKey, JobResult),
    /// Starts the search for fixes, or delivers its outcome.
    Fixes(Fixes),
    /// Ticks or unticks the change with this index.
    Tick(usize),
    /// Edits the design by the ticked changes.
    Apply,
    /// Closes the list of changes, and takes them out of the cells.
    Discard,
}

pub(super) enum WeakPointsMessage {
    /// Puts the table with this key on screen.
    Show(SurveyKey),
    Point(Option<String>),
    Consent,
    Tested(SurveyKey, JobResult),
    Fixes(Option<Fixes>),
    OnCanvas(bool),
}

impl WeakPoints {
    pub(super) fn update(&mut self, message: WeakPointsMessage) -> Effects {
        match message {
            WeakPointsMessage::Show(key) => {
                // The cells without the changes tell which cells those alter.
                key.without_changes().into_iter().chain([key]).for_each(|key| self.show(&key));
            }
            WeakPointsMessage::Point(cell) => self.pointed = cell,
            WeakPointsMessage::OnCanvas(are_shown) => self.are_on_canvas = are_shown,
            WeakPointsMessage::Consent => self.has_consent = true,
            WeakPointsMessage::Tested(key, result) => {
                if let Some(table) = self.tables.iter_mut().find(|table| *table.key() == key) {
                    table.change().receive(result);
                }
            }
            WeakPointsMessage::Fixes(fixes) => {
                let changes = match &fixes {
                    Some(Fixes::Found(changes)) => &changes[..],
                    _ => &[],
                };
                let ticked = changes.iter().filter(|(_, is_ticked)| *is_ticked);
                let settings = ticked.flat_map(|(change, _)| change.set.clone()).collect();
                self.fixes = fixes.map(Shared::new);
                return effects![ViewMessage::Changes(settings)];
            }
        }
        Effects::new()
    }

    fn show(&mut self, key: &SurveyKey) {
        let table = self.table(key).cloned().unwrap_or_else(|| {
            Shared::new(Table::new(key.clone(), self.tables.first().map(|table| &**table)))
        });
        // A drag leaves tables behind that never started.
        self.tables.retain(|other| {
            other.key() != key
                && (other.has_started() || key.without_changes().as_ref() == Some(other.key()))
        });
        self.tables.insert(0, table);
        self.tables.truncate(KEPT_TABLES);
    }

    pub(crate) fn table(&self, key: &SurveyKey) -> Option<&Shared<Table>> {
        self.tables.iter().find(|table| table.key() == key)
    }

    /// The table that is on screen, or was last.
    pub(crate) fn shown(&self) -> Option<&Shared<Table>> {
        self.tables.first()
    }

    pub(crate) fn fixes(&self) -> Option<&Fixes> {
        self.fixes.as_deref()
    }

    /// True while a large design waits for the reader's consent.
    pub(crate) fn awaits_consent(&self) -> bool {
        !self.has_consent && self.shown().is_some_and(|table| table.is_large())
    }

    /// The list with one tick reversed.
    fn toggled(&self, index: usize) -> Option<Fixes> {
        let mut fixes = self.fixes()?.clone();
        if let Fixes::Found(changes) = &mut fixes {
            changes.get_mut(index)?.1 ^= true;
        }
        Some(fixes)
    }
}

impl State {
    pub(crate) fn shows_weak_points(&self) -> bool {
        self.screen.weak_points.is_some()
    }

    /// True if the cards of the workspace have their cells.
    pub(super) fn has_cells_on_canvas(&self) -> bool {
        self.weak_points.are_on_canvas && self.workspace.is_open() && !self.race.is_active()
    }

    /// Those cells. None is selected.
    pub(crate) fn canvas_cells(&self) -> Option<WeakPointMap> {
        let mut map = self.has_cells_on_canvas().then(|| self.weak_point_map())??;
        map.rows
            .iter_mut()
            .flat_map(|row| &mut row.cells)
            .for_each(|cell| cell.is_selected = false);
        Some(map)
    }

    /// True while the stage plays the incident of a cell.
    pub(crate) fn is_watching_cell(&self) -> bool {
        self.settings.designs().is_watching_cell()
    }

    /// The design whose cells the map shows.
    pub(crate) fn survey_key(&self) -> SurveyKey {
        let changes = self.view.changes.clone();
        SurveyKey { scenario: self.design().scenario(), changes, seed: self.seed() }
    }

    /// The table that lacks cells: the one on screen, and then the one without its changes. None runs before a change has its statement.
    pub(crate) fn wanted_survey(&self) -> Option<SurveyKey> {
        let is_idle = self.is_settled() && !self.settings.is_dragging() && !self.is_awaited();
        if !(self.shows_weak_points() || self.has_cells_on_canvas()) || !is_idle {
            return None;
        }
        let key = self.survey_key();
        let keys = [Some(key.clone()), key.without_changes()];
        keys.into_iter().flatten().find(|key| self.next_survey_job(key, &[]).is_some())
    }

    /// The next job of a table, unless that is among `started`.
    pub(crate) fn next_survey_job(&self, key: &SurveyKey, started: &[Job]) -> Option<Job> {
        let is_shown = self.shows_weak_points() && key.changes == self.view.changes;
        let scope = if is_shown { Scope::Screen(self.selected_cell()) } else { Scope::Cells };
        let job = self.weak_points.table(key)?.next_job(scope, started);
        job.filter(|_| !self.weak_points.awaits_consent())
    }

    fn selected_cell(&self) -> Option<&str> {
        self.weak_points.pointed.as_deref().or(self.view.cell.as_deref())
    }

    /// The cells on screen.
    pub(crate) fn weak_point_map(&self) -> Option<WeakPointMap> {
        let table = self.weak_points.shown()?;
        let unchanged = table.key().without_changes();
        let unchanged = unchanged.and_then(|key| self.weak_points.table(&key));
        Some(table.map(self.selected_cell(), unchanged.map(|table| &**table)))
    }

    pub(super) fn weak_point_results(&self) -> WeakPointResults<'_> {
        let has_detail = self.panel.is_in_use()
            || self.panel.linked_chart().is_some()
            || self.layout.section() == Some(Section::Events);
        WeakPointResults {
            table: self.weak_points.shown().map(|table| &**table),
            pointed: self.weak_points.pointed.as_deref(),
            are_set_aside: has_detail || self.is_watching_cell(),
            awaits_consent: self.weak_points.awaits_consent(),
        }
    }

    pub(super) fn weak_point_effects(&self, action: WeakPointAction) -> Effects {
        match action {
            WeakPointAction::Open(figure) => self.open_weak_points(figure),
            WeakPointAction::Point(cell) => effects![WeakPointsMessage::Point(cell)],
            WeakPointAction::Select(cell) => effects![ViewMessage::Cell(Some(cell))],
            WeakPointAction::Watch(cell) => self.watch(cell),
            WeakPointAction::Consent => effects![WeakPointsMessage::Consent],
            WeakPointAction::Tested(key, result) => {
                effects![WeakPointsMessage::Tested(key, result)]
            }
            WeakPointAction::Fixes(fixes) => effects![
                WeakPointsMessage::Fixes(Some(fixes)),
                ViewMessage::Cell(None),
                ComparisonMessage::ForgetEarlier
            ],
            WeakPointAction::Tick(index) => {
                effects![WeakPointsMessage::Fixes(self.weak_points.toggled(index))]
            }
            WeakPointAction::Apply => {
                let edit = EditCommand::Change(assignments(&self.view.changes));
                effects![EditsMessage::Enqueue(PendingChange::of(edit, Surface::Fixes))]
            }
            WeakPointAction::Discard => effects![WeakPointsMessage::Fixes(None)],
        }
    }

    /// Closes whatever would hide the figure. The map of an untested design is no choice, so that links need no `figure`.
    fn open_weak_points(&self, figure: WeakPointFigure) -> Effects {
        let mut effects = Effects::new();
        if self.race.is_active() {
            effects.push(RaceMessage::Command(RaceCommand::Toggle).into());
        }
        if self.is_watching_cell() {
            effects.push(EditsMessage::Enqueue(PendingChange::EndTrial(Intent::Trial)).into());
        }
        let is_default = figure == WeakPointFigure::Map
            && self.screen.is_untested
            && !self.view.predates_weak_points
            && self.view.subject.check().is_none();
        effects.extend(effects![
            WorkspaceMessage::Leave,
            StudiesMessage::Close,
            LayoutMessage::Explore(None),
            InspectorMessage::Select(None),
            PanelMessage::OpenChart(None),
            ComparisonMessage::ForgetEarlier,
            ViewMessage::Figure(None),
            ViewMessage::WeakPoints((!is_default).then_some(figure))
        ]);
        effects
    }

    fn watch(&self, cell: String) -> Effects {
        let table = self.weak_points.shown().filter(|_| !self.edits.is_busy());
        let Some((edit, seed)) = table.and_then(|table| table.incident_edit(&cell)) else {
            return Effects::new();
        };
        effects![
            WeakPointsMessage::Point(None),
            ViewMessage::Cell(Some(cell)),
            FindingsMessage::Forget,
            PlaybackMessage::ShowDiagnosis,
            EditsMessage::Enqueue(PendingChange::of(edit, Surface::Cell { seed }))
        ]
    }

    /// What an action that has turned `before` into this state does to the weak points.
    pub(super) fn weak_point_consequences(&self, before: &Self) -> Vec<Message> {
        let [design, earlier] = [self, before].map(|state| state.settings.designs().authored());
        let mut effects = Effects::new();
        if self.settings.origin().serial_number != before.settings.origin().serial_number {
            return effects;
        }
        if design != earlier && **design != **earlier {
            effects.push(ViewMessage::Cell(None).into());
            // The changes were found for the earlier design, or are part of this one.
            effects.push(WeakPointsMessage::Fixes(None).into());
        }
        let [step, earlier_step] = [self, before].map(|it| it.settings.lesson_position().step);
        let has_new_incident = design.faults > earlier.faults && !self.settings.is_dragging();
        if has_new_incident || step != earlier_step && !self.is_watching_cell() {
            effects.extend(effects![
                ViewMessage::WeakPoints(None),
                WeakPointsMessage::OnCanvas(false)
            ]);
        }
        if self.workspace.is_open() && !before.workspace.is_open() {
            let was_drawn = before.weak_points.shown().is_some_and(|table| table.has_started());
            let has_cells = before.shows_weak_points() && was_drawn;
            effects.extend(effects![
                WeakPointsMessage::OnCanvas(has_cells),
                WeakPointsMessage::Fixes(None)
            ]);
        }
        effects
    }
}
