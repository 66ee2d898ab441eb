//! Draws the weak points of a design: as a map, whose cells lie on the cards of its diagram, or as a table. A narrow sheet gets a list.

mod key;
pub(crate) mod linked;
mod rows;

use netsplit_base::frame::Frame;
use netsplit_replay::figures::architecture::blueprint::LabelChange;
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::weak_points::{CellState, WeakPointFigure, WeakPointMap};
use netsplit_session::weak_points::TestedDesign;

use crate::diagram::{Diagram, Drawn, Marks};
use crate::figure::canvas::{Canvas, NARROW_WIDTH};
use crate::figure::cells;
use crate::layout::Sheet;
use crate::scene::{Element, Group, Scene, Shape};

/// A figure of the weak points with its content.
pub struct WeakPoints<'a> {
    /// The map or the table.
    pub figure: WeakPointFigure,
    /// The cells.
    pub map: &'a WeakPointMap,
    /// The diagram of the tested design.
    pub diagram: &'a Diagram,
    /// The labels that the proposed changes have altered.
    pub changes: &'a [LabelChange],
}

/// Arranges the design whose weak points are drawn.
pub fn diagram_of(design: &TestedDesign) -> Diagram {
    Diagram::of_design(design.topology.clone(), design.blueprint.clone(), design.tags.clone())
}

impl WeakPoints<'_> {
    /// Draws the figure. The cells, cards and wires are buttons if `is_interactive`.
    pub fn draw(&self, sheet: &Sheet, is_interactive: bool) -> Drawn {
        let is_narrow = sheet.width < NARROW_WIDTH;
        let has_cards = self.figure == WeakPointFigure::Map && !is_narrow;
        let blank =
            Drawn { scene: Scene::new("p-figure", sheet.width, 0.0), nodes: vec![], subject: None };
        let (mut drawn, mut buttons) =
            if has_cards { self.draw_cards(sheet, is_interactive) } else { (blank, Vec::new()) };
        let scene = &mut drawn.scene;
        let mut canvas = Canvas::new(scene.width, 0.0, 13.0);
        scene.height = if has_cards {
            key::draw(&mut canvas, self.map, scene.height, true)
        } else if is_narrow {
            let bottom = rows::draw_list(&mut canvas, self.map);
            key::draw(&mut canvas, self.map, bottom, false)
        } else {
            rows::draw_table(&mut canvas, self.map)
        };
        let (below, mut targets) = canvas.finish(String::new());
        scene.push(Element::group("", Group::of(below.elements)));
        scene.label = self.describe(is_interactive);
        scene.interactive = is_interactive;
        if is_interactive {
            buttons.append(&mut targets.cells);
            if self.map.cells().all(|cell| !cell.is_selected)
                && let Some(Element { shape: Shape::Group(first), .. }) = buttons.first_mut()
            {
                first.tabindex = Some(0);
            }
            scene.push(Element::group("", Group::of(buttons)));
        }
        drawn
    }

    /// Leaves room for the key.
    fn draw_cards(&self, sheet: &Sheet, interactive: bool) -> (Drawn, Vec<Element>) {
        let key_height = key::draw(&mut Canvas::new(sheet.width, 0.0, 13.0), self.map, 0.0, true);
        let (min, max) = sheet.heights;
        let sheet = Sheet { heights: (min - key_height, max - key_height), ..sheet.clone() };
        let marks = Marks { interactive, ..Marks::default() };
        let adjust = |drawing: &mut Drawing| {
            drawing.mark_changes(self.changes);
            drawing.show_weak_points(self.map);
        };
        self.diagram.draw_with_cells(
            &sheet,
            &Frame::default(),
            &marks,
            &self.map.highlight,
            &adjust,
        )
    }

    /// The text alternative. Buttons describe themselves.
    fn describe(&self, is_interactive: bool) -> String {
        let mut sentences = vec![format!("{}.", self.figure.title())];
        for row in self.map.rows.iter().filter(|_| !is_interactive) {
            let notable = row.cells.iter().filter(|cell| cell.state != CellState::Harmless);
            sentences.extend(notable.map(|cell| cells::describe(cell, &row.label) + "."));
        }
        sentences.extend_from_slice(&self.map.notes);
        sentences.join(" ")
    }
}
