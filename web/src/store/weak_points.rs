//! The cells of the weak points, and the changes that Find fixes has proposed.

use netsplit_labs::link::{pack, unpack};
use netsplit_labs::view::View;
use netsplit_replay::figures::weak_points::{WeakPointFigure, WeakPointMap};
use netsplit_session::screen::weak_points::WeakPointResults;
use netsplit_session::session::{EditCommand, OpenedLink};
use netsplit_session::weak_points::{
    Job, JobResult, ProposedChange, Scope, SurveyKey, WeakPoints as Table,
};

use super::change::{Command, Layer, PendingChange};
use super::message::{
    ComparisonMessage, EditsMessage, Effects, FindingsMessage, InspectorMessage, LayoutMessage,
    PanelMessage, PlaybackMessage, SettingsMessage, StudiesMessage, ViewMessage, effects,
};
use super::mode::Activity;
use super::race::RaceCommand;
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

impl Fixes {
    /// The list of a link with changes. If the link lacks it, each setting gets a row. An embed has no list.
    pub(super) fn for_link(link: &OpenedLink) -> Option<Self> {
        let view = View::read(&link.view);
        let listed =
            view.proposed.and_then(|list| serde_json::from_value(unpack(&list).ok()?).ok());
        let tick = |change: ProposedChange| {
            let is_ticked = change.set.iter().all(|setting| view.changes.contains(setting));
            (change, is_ticked)
        };
        let of = |changes: Vec<_>| Self::Found(changes.into_iter().map(tick).collect());
        let plain = |setting: &String| ProposedChange {
            text: format!("Set {}.", setting.replacen('=', " to ", 1)),
            set: vec![setting.clone()],
            ..ProposedChange::default()
        };
        let rows =
            || (!view.changes.is_empty()).then(|| of(view.changes.iter().map(plain).collect()));
        let fixes = listed.map(of).filter(|fixes| fixes.ticked() == view.changes).or_else(rows);
        fixes.filter(|_| !view.is_embed)
    }

    /// The list, as a link holds it.
    pub(super) fn packed(&self) -> Option<String> {
        let changes: Vec<_> = self.rows().iter().map(|(change, _)| change).collect();
        (!changes.is_empty()).then(|| pack(&serde_json::json!(changes)))
    }

    fn rows(&self) -> &[(ProposedChange, bool)] {
        if let Self::Found(changes) = self { changes } else { &[] }
    }

    /// The settings of the ticked changes, as `PATH=VALUE`.
    pub(super) fn ticked(&self) -> Vec<String> {
        let ticked = self.rows().iter().filter(|(_, is_ticked)| *is_ticked);
        ticked.flat_map(|(change, _)| change.set.clone()).collect()
    }

    /// The list with one tick reversed.
    fn toggled(&self, index: usize) -> Option<Self> {
        let mut rows = self.rows().to_vec();
        rows.get_mut(index)?.1 ^= true;
        Some(Self::Found(rows))
    }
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
}

pub(super) enum WeakPointsMessage {
    /// Puts the table with this key on screen.
    Show(SurveyKey),
    Point(Option<String>),
    Consent,
    Tested(SurveyKey, JobResult),
    OnCanvas(bool),
}

impl WeakPoints {
    pub(super) fn update(&mut self, message: WeakPointsMessage) {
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
        }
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

    /// True while a large design waits for the reader's consent.
    pub(crate) fn awaits_consent(&self) -> bool {
        !self.has_consent && self.shown().is_some_and(|table| table.is_large())
    }
}

impl State {
    pub(crate) fn shows_weak_points(&self) -> bool {
        self.screen.weak_points.is_some()
    }

    /// True if the cards of the workspace have their cells.
    pub(super) fn has_cells_on_canvas(&self) -> bool {
        self.weak_points.are_on_canvas && self.is_editing() && !self.race.is_active()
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
            are_set_aside: has_detail || self.settings.mode().watched_fault().is_some(),
            awaits_consent: self.weak_points.awaits_consent(),
        }
    }
}

pub(super) fn for_action(state: &State, action: WeakPointAction) -> Effects {
    let fixes = state.settings.mode().fixes();
    match action {
        WeakPointAction::Open(figure) => open(state, figure),
        WeakPointAction::Point(cell) => effects![WeakPointsMessage::Point(cell)],
        WeakPointAction::Select(cell) => effects![ViewMessage::Cell(Some(cell))],
        WeakPointAction::Watch(cell) => {
            effects![EditsMessage::Enqueue(PendingChange::Command(Command::Watch(cell)))]
        }
        WeakPointAction::Consent => effects![WeakPointsMessage::Consent],
        WeakPointAction::Tested(key, result) => effects![WeakPointsMessage::Tested(key, result)],
        WeakPointAction::Fixes(next) => {
            let is_awaited = if next == Fixes::Searching {
                state.shows_weak_points() && !state.edits.is_busy()
            } else {
                fixes == Some(&Fixes::Searching)
            };
            if !is_awaited {
                return Effects::new();
            }
            effects![SettingsMessage::Propose(next), ViewMessage::Cell(None)]
        }
        WeakPointAction::Tick(index) => Effects::from_iter(
            fixes.and_then(|it| it.toggled(index)).map(|it| SettingsMessage::Propose(it).into()),
        ),
    }
}

/// Closes whatever would hide the figure. The map of an untested design is no choice, so that links need no `figure`.
fn open(state: &State, figure: WeakPointFigure) -> Effects {
    let is_default = figure == WeakPointFigure::Map
        && state.screen.is_untested
        && !state.view.predates_weak_points
        && state.view.subject.check().is_none();
    let mut effects = effects![EditsMessage::Enqueue(PendingChange::Race(RaceCommand::Stop))];
    effects.retain(|_| state.race.is_active());
    let watching = std::mem::discriminant(&Activity::WatchingCell(String::new()));
    effects.extend(effects![
        EditsMessage::Enqueue(PendingChange::Discard(watching)),
        EditsMessage::Enqueue(PendingChange::Editor(false)),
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

pub(super) fn watch(state: &State, cell: String) -> Effects {
    let is_shown = |table: &&Shared<Table>| {
        *table.key() == state.survey_key() && state.settings.mode().watched_fault().is_none()
    };
    let table = state.weak_points.shown().filter(is_shown);
    let Some((incident, seed)) = table.and_then(|table| table.incident(&cell)) else {
        return Effects::new();
    };
    let layer = Layer::Cell { fault: incident.fault().to_string(), seed };
    let edit = EditCommand::Incident(state.view.changes.clone(), Box::new(incident.clone()));
    effects![
        WeakPointsMessage::Point(None),
        ViewMessage::Cell(Some(cell)),
        FindingsMessage::Forget,
        PlaybackMessage::ShowDiagnosis,
        EditsMessage::Prepend(PendingChange::on(layer, edit))
    ]
}

/// What an action that has turned `before` into `state` does to the weak points.
pub(super) fn consequences(before: &State, state: &State) -> Effects {
    let [design, earlier] = [state, before].map(|it| it.settings.authored());
    let mut effects = Effects::new();
    if state.settings.origin().serial_number != before.settings.origin().serial_number {
        return effects;
    }
    if design != earlier && **design != **earlier {
        effects.push(ViewMessage::Cell(None).into());
    }
    let [step, earlier_step] = [state, before].map(|it| it.settings.lesson_position().step);
    let has_new_incident = design.faults > earlier.faults && !state.settings.is_dragging();
    if has_new_incident || step != earlier_step && state.settings.mode().watched_fault().is_none() {
        effects.extend(effects![ViewMessage::WeakPoints(None), WeakPointsMessage::OnCanvas(false)]);
    }
    if state.is_editing() && !before.is_editing() {
        let was_drawn = before.weak_points.shown().is_some_and(|table| table.has_started());
        effects.push(WeakPointsMessage::OnCanvas(before.shows_weak_points() && was_drawn).into());
    }
    effects
}
