//! The parts shared by all pictures of a time range: the axis, faults and cursor.

use netsplit_base::summary::FaultSpan;

use crate::geometry::{Point, Rect};
use crate::scene::{Element, Scene};
use crate::spans;
use crate::time_axis::TimeAxis;

/// Space above the rows for a line of text.
pub(crate) const HEADER_HEIGHT: f64 = 20.0;
/// Space below the rows for the axis labels.
pub(crate) const FOOTER_HEIGHT: f64 = 22.0;

/// Options for drawing a time range of a run.
#[derive(Clone, Copy, Debug)]
pub struct TimeRangeOptions<'a> {
    /// Width in pixels.
    pub width: f64,
    /// Start of the time range, in seconds.
    pub from: f64,
    /// End of the time range, in seconds.
    pub to: f64,
    /// The cursor time in seconds. During playback, pass `None` and draw [`cursor`] as an overlay instead.
    pub cursor: Option<f64>,
    /// Time span of each fault.
    pub faults: &'a [FaultSpan],
    /// True if the user can select elements of the picture.
    pub interactive: bool,
}

impl TimeRangeOptions<'_> {
    /// The time axis for this range. It leaves a left margin for row labels, which is smaller in narrow pictures.
    pub fn axis(&self) -> TimeAxis {
        let left = (self.width * 0.16).clamp(62.0, 132.0);
        TimeAxis::between(self.width, left, self.from, self.to)
    }

    /// The plot area for rows whose total height is `height`.
    pub(crate) fn plot_area(&self, height: f64) -> Rect {
        let axis = self.axis();
        Rect::new(axis.left, HEADER_HEIGHT, axis.right - axis.left, height)
    }

    /// True if a time range is at least partly visible.
    pub(crate) fn is_range_visible(&self, from: f64, to: f64) -> bool {
        from <= self.to && to >= self.from
    }

    /// Draws the background of the rows: fault spans, time grid lines and axis labels.
    pub(crate) fn draw_background(&self, plot: Rect) -> Vec<Element> {
        let axis = self.axis();
        let mut elements =
            spans::draw_fault_shading("p-span", &axis, &self.shown_faults(), plot.y, plot.bottom());
        for (seconds, _) in axis.ticks() {
            let x = axis.x(seconds);
            let (top, bottom) = (Point::new(x, plot.y), Point::new(x, plot.bottom()));
            elements.push(Element::line("p-grid", top, bottom));
        }
        elements.extend(axis.draw_tick_labels(plot.bottom() + 16.0));
        elements
    }

    /// The names of faults above the rows.
    pub(crate) fn draw_fault_labels(&self) -> Vec<Element> {
        spans::labels_inside(&self.axis(), &self.shown_faults(), HEADER_HEIGHT - 7.0)
    }

    fn shown_faults(&self) -> Vec<FaultSpan> {
        let is_visible = |fault: &&FaultSpan| self.is_range_visible(fault.from, fault.to);
        self.faults.iter().filter(is_visible).cloned().collect()
    }

    /// The cursor line, if it is within the time range.
    pub(crate) fn cursor_line(&self, plot: Rect) -> Option<Element> {
        let at = self.cursor.filter(|at| self.is_range_visible(*at, *at))?;
        let x = self.axis().x(at);
        let (top, bottom) = (Point::new(x, plot.y - 5.0), Point::new(x, plot.bottom() + 3.0));
        Some(Element::line("p-cursor", top, bottom).keyed("cursor"))
    }
}

/// Draws only the cursor, as an overlay for a picture of this height. `below` is the height of any content under the axis, such as a
/// legend.
pub fn cursor(options: &TimeRangeOptions<'_>, height: f64, below: f64) -> Scene {
    let mut scene = Scene::new("p-over-stretch", options.width, height);
    let plot = options.plot_area(height - below - HEADER_HEIGHT - FOOTER_HEIGHT);
    scene.elements.extend(options.cursor_line(plot));
    scene
}
