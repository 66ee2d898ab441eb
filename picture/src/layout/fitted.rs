//! The layout for a given box: detailed nodes if they fit with legible text, and compact nodes otherwise.

use netsplit_base::topology::Topology;

use super::canvas::MAX_DETAILED_NODES;
use super::{Direction, FOOTER_HEIGHT, Layout, MARGIN, content_bounds};

/// The minimum scale of detailed nodes. At this scale their names are 13 pixels high.
const MIN_DETAILED_SCALE: f64 = 0.96;

/// The maximum scale, as `(detailed nodes, compact nodes)`.
const MAX_SCALES: (f64, f64) = (1.3, 1.6);

/// The height limit used when none is given. A diagram exceeds it only if it would otherwise be illegible.
const PREFERRED_HEIGHT: f64 = 720.0;

/// The minimum diagram width, which leaves room for the legend and a call label.
const MIN_WIDTH: f64 = 220.0;

/// The factor that converts positions given for detailed nodes into positions for compact nodes.
pub const CLOSER: f64 = 0.62;

/// A canvas can be zoomed, so it keeps detailed nodes down to this scale.
const MIN_CANVAS_SCALE: f64 = 0.7;

/// True if a canvas of this size needs compact nodes for a system that would have detailed ones on a larger canvas.
pub fn is_cramped(topology: &Topology, direction: Direction, size: (f64, f64)) -> bool {
    topology.nodes.len() <= MAX_DETAILED_NODES && {
        let layout = Layout::for_canvas(topology, direction, size, &[]);
        (size.0 / layout.width).min(size.1 / layout.height) < MIN_CANVAS_SCALE
    }
}

/// Like [`Layout::for_canvas`], with compact nodes.
pub fn compact_canvas(
    topology: &Topology,
    direction: Direction,
    size: (f64, f64),
    positions: &[(String, [f64; 2])],
) -> Layout {
    Layout::with_node_style(topology, (direction, true), size, positions)
}

/// The layout that can be drawn largest within `size` (width, height) pixels, and its scale factor.
pub(crate) fn best_fit_layout(
    topology: &Topology,
    positions: &[(String, [f64; 2])],
    size: (f64, f64),
) -> (Layout, f64) {
    let best_layout = |is_compact: bool, positions: &[(String, [f64; 2])]| {
        let [horizontal, vertical] = [Direction::Across, Direction::Down].map(|direction| {
            let layout =
                Layout::with_node_style(topology, (direction, is_compact), size, positions)
                    .trimmed();
            let scale = (size.0 / layout.width).min(size.1 / layout.height);
            (layout, scale.min(if is_compact { MAX_SCALES.1 } else { MAX_SCALES.0 }))
        });
        // Left to right is preferred in a wide box, as long as it is legible.
        if vertical.1 > horizontal.1 && (horizontal.1 < 1.0 || size.0 < size.1 * 1.3) {
            vertical
        } else {
            horizontal
        }
    };
    if topology.nodes.len() > MAX_DETAILED_NODES {
        return best_layout(true, positions);
    }
    let detailed_layout = best_layout(false, positions);
    if detailed_layout.1 >= MIN_DETAILED_SCALE {
        return detailed_layout;
    }
    let compact_positions: Vec<_> =
        positions.iter().map(|(name, at)| (name.clone(), at.map(|at| at * CLOSER))).collect();
    let compact = best_layout(true, &compact_positions);
    if compact.1 < 0.85 && !positions.is_empty() { best_layout(true, &[]) } else { compact }
}

/// The layout for a given width and any height. It is the natural layout if that stays legible at this width; otherwise the nodes are rearranged to
/// fit.
pub(crate) fn for_width(
    topology: &Topology,
    positions: &[(String, [f64; 2])],
    width: f64,
) -> Layout {
    let natural_layout = Layout::with_positions(topology, Direction::Across, positions);
    if natural_layout.width * MIN_DETAILED_SCALE <= width {
        return natural_layout;
    }
    let mut layout =
        Layout::for_canvas(topology, Direction::Across, (width, PREFERRED_HEIGHT), positions)
            .trimmed();
    let mut scale = width / layout.width;
    for height in [PREFERRED_HEIGHT, f64::INFINITY] {
        if scale < MIN_DETAILED_SCALE {
            (layout, scale) = best_fit_layout(topology, positions, (width, height));
        }
    }
    // Pad the layout to the full width, so that a narrow layout is not magnified.
    let spare_width = (width / scale.min(1.0) - layout.width).max(0.0);
    layout.width += spare_width;
    layout.shifted(spare_width / 2.0, 0.0)
}

impl Layout {
    /// Removes the empty space around the diagram.
    fn trimmed(mut self) -> Self {
        let content = content_bounds(&self.boxes, &self.wires);
        // The top margin leaves room for zone headings above detailed nodes, or for the call labels of compact nodes.
        let margin = (
            MARGIN,
            if self.is_compact() { 2.0 * MARGIN } else { MARGIN + super::ZONE_HEADING_HEIGHT },
        );
        self.width = (content.width + 2.0 * margin.0).max(MIN_WIDTH);
        self.height = content.height + margin.1 + MARGIN + FOOTER_HEIGHT;
        let (dx, dy) = (self.width / 2.0 - content.center().x, margin.1 - content.y);
        self.shifted(dx, dy)
    }

    fn shifted(mut self, dx: f64, dy: f64) -> Self {
        for node in &mut self.boxes {
            node.shift(dx, dy);
        }
        for wire in self.wires.iter_mut().flatten() {
            wire.shift(dx, dy);
        }
        self
    }
}
