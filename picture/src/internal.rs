//! Items that only other Netsplit crates need. They are not part of the public API, and any release may change them.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_replay::internal::{Blueprint, Highlight, Query};
use netsplit_session::internal::Finding;

use netsplit_replay::figures::Figure;
use netsplit_replay::internal::drawing::{Drawing, Tag};

pub use crate::chart::bounded::{LabelPlace, PlottedLines, series_of};
pub use crate::chart::value_range::{Series, ValueRange, format_axis_value, round_up};
pub use crate::diagram::{Diagram, Drawn};
pub use crate::embed_height::{FIGURE_SIZE, extra_height};
pub use crate::layout::Sheet;
pub use crate::layout::design::MAX_FITTED_NODES;
pub use crate::layout::seats::Seats;
pub use crate::linked::{LinkedScreen, Side};
pub use crate::poster::Poster;
pub use crate::stage::compose::Composition;
pub use crate::stage::drag::Drag;
pub use crate::stage::panel::run_link;
pub use crate::stage::picture::Framing;
pub use crate::stage::value::ValueText;
pub use crate::stage::{Runner, Stage, Times};

/// Draws a figure on a sheet, with buttons if `is_interactive`.
pub fn draw_figure(figure: &Figure, sheet: &Sheet, is_interactive: bool) -> Drawn {
    let (scene, subject) = crate::figure::draw_on(figure, sheet, is_interactive);
    Drawn { scene, nodes: Vec::new(), subject }
}

/// The diagram of a design, with its labels and the values of its parts' sliders.
pub fn design_diagram(topology: Topology, blueprint: Blueprint, tags: Vec<Tag>) -> Diagram {
    Diagram::of_design(topology, blueprint, tags)
}

/// The columns and rows that the nodes of a diagram have on a canvas.
pub fn canvas_seats(diagram: &Diagram, sheet: &Sheet) -> Seats {
    diagram.seats(sheet)
}

/// The names in a figure that have a colour, each with its CSS class, such as `("App 2", "f-text-bad")`. The class colours HTML text
/// too. Longer names come first, so that a search finds `App 12` before `App 1`.
pub fn colored_names(figure: &Figure) -> Vec<(String, &'static str)> {
    crate::figure::colored_names(figure)
}

/// Makes an SVG file respond to the same URL fragments as a [`Poster`].
pub fn with_fragments(file: &str) -> String {
    crate::svg::with_fragments(file)
}

/// Draws a frame of the architecture diagram with the diagnosis of its run.
pub fn draw_diagnosed(
    diagram: &Diagram,
    sheet: &Sheet,
    (frame, highlight): (&Frame, &Highlight),
    marks: &crate::diagram::Marks,
) -> Drawn {
    diagram.draw_highlighted(sheet, frame, marks, highlight, &|_| {})
}

/// Like [`draw_diagnosed`], and lets `adjust` change the drawing before its layout.
pub fn draw_adjusted(
    diagram: &Diagram,
    sheet: &Sheet,
    (frame, highlight): (&Frame, &Highlight),
    marks: &crate::diagram::Marks,
    adjust: &dyn Fn(&mut Drawing),
) -> Drawn {
    diagram.draw_highlighted(sheet, frame, marks, highlight, adjust)
}

/// Makes a renderer's pictures show the diagnosis in a finding of its run.
pub fn show_diagnosis(renderer: &mut crate::export::Renderer<'_>, finding: &Finding) {
    renderer.highlight = finding.highlight().clone();
}

/// Draws the figure that a query asks for.
///
/// # Errors
/// If the run has no such figure.
pub fn queried_figure(
    renderer: &crate::export::Renderer<'_>,
    query: &Query,
    at: f64,
) -> Result<crate::scene::Scene, netsplit_base::params::Issue> {
    renderer.figure_for(query, at)
}
