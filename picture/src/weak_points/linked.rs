//! The weak points of a link, measured without a browser.

use netsplit_base::params::{Issue, Issues, join_names, shorten};
use netsplit_labs::view::View;
use netsplit_replay::figures::weak_points::{WeakPointFigure, WeakPointMap};
use netsplit_session::weak_points::{Scope, SurveyKey, WeakPoints as Table};

use super::{WeakPoints, diagram_of};
use crate::layout::{Direction, Sheet};
use crate::linked::Side;
use crate::scene::Scene;
use crate::stage::FigureRoom;

/// The height up to which the cards of a picture without a given height may spread out.
const MAX_HEIGHT: f64 = 870.0;

pub(crate) struct LinkedWeakPoints {
    figure: WeakPointFigure,
    pub table: Table,
    map: WeakPointMap,
    positions: Vec<(String, [f64; 2])>,
}

impl LinkedWeakPoints {
    /// Runs all cells. With proposed changes, it also runs those of the design without them.
    pub(crate) fn measure(
        figure: WeakPointFigure,
        side: Side<'_>,
        view: &View,
    ) -> Result<Self, Issues> {
        let key = SurveyKey {
            scenario: side.document.into(),
            changes: view.changes.clone(),
            seed: side.seed,
        };
        let unchanged = key.without_changes().map(|key| Table::measure(key, Scope::Cells));
        let unchanged = unchanged.transpose()?;
        let table = Table::measure(key, Scope::Screen(view.cell.as_deref()))?;
        let map = table.map(view.cell.as_deref(), unchanged.as_ref());
        if let Some(id) = view.cell.as_ref().filter(|id| map.cells().all(|cell| cell.id != **id)) {
            let expected = join_names(map.cells().map(|cell| cell.id.as_str()));
            let problem = format!("expected one of {expected}, found \"{}\"", shorten(id));
            return Err(Issue::new("cell", problem).into());
        }
        Ok(Self { figure, table, map, positions: side.document.positions() })
    }

    pub(crate) fn draw(&self, room: FigureRoom) -> Scene {
        let Some(design) = self.table.design() else { return Scene::default() };
        let sheet = Sheet {
            width: room.width,
            heights: room.height.map_or((0.0, MAX_HEIGHT), |height| (height, height)),
            positions: self.positions.clone(),
            is_canvas: false,
            direction: room.widens.then_some(Direction::Across),
        };
        let (diagram, changes) = (&diagram_of(design), &design.changes);
        WeakPoints { figure: self.figure, map: &self.map, diagram, changes }
            .draw(&sheet, false)
            .scene
    }
}
