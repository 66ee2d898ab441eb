//! Items that only other Netsplit crates need. They are not part of the public API, and any release may change them.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_model::figures::Figure;

use crate::diagram::{self, Marks};
use crate::layout::Layout;
use crate::layout::fitted::best_fit_layout;
pub use crate::layout::fitted::{CLOSER, compact_canvas, is_cramped};
use crate::number::print;
pub use crate::poster::Poster;
use crate::scene::Scene;

/// The names in a figure that have a colour, each with its CSS class, such as `("App 2", "f-text-bad")`. The class colours HTML text
/// too. Longer names come first, so that a search finds `App 12` before `App 1`.
pub fn colored_names(figure: &Figure) -> Vec<(String, &'static str)> {
    crate::figure::colored_names(figure)
}

/// Makes an SVG file respond to the same URL fragments as a [`Poster`].
pub fn with_fragments(file: &str) -> String {
    crate::svg::with_fragments(file)
}

/// The architecture diagram, laid out for a given size. It can be reused until the topology, the positions or the size change.
#[derive(Clone, PartialEq, Debug)]
pub struct FittedDiagram {
    /// The layout, with compact nodes if detailed ones would be illegible.
    pub layout: Layout,
    /// The scale factor at which the diagram fills the available space.
    pub scale: f64,
}

impl FittedDiagram {
    /// Lays out a topology for a box of `size` (width, height) pixels. `positions` are the centres of the nodes that the user has placed.
    pub fn new(topology: &Topology, positions: &[(String, [f64; 2])], size: (f64, f64)) -> Self {
        let (layout, scale) = best_fit_layout(topology, positions, size);
        Self { layout, scale }
    }

    /// Draws a frame. Returns the scene, and the `width` and `height` attributes with which its `svg` element fills the box.
    pub fn draw(
        &self,
        topology: &Topology,
        frame: &Frame,
        marks: &Marks,
    ) -> (Scene, Vec<(&'static str, String)>) {
        let scene = diagram::draw(topology, &self.layout, frame, marks);
        let size = [("width", scene.width), ("height", scene.height)];
        let size = size.map(|(name, length)| (name, print((length * self.scale).floor())));
        (scene, size.into())
    }
}
