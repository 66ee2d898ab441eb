//! A histogram of all messages, shown above a diagram that draws only some of them.

use std::fmt::Write as _;

use netsplit_analysis::views::SpaceTime;
use netsplit_base::params::counted;

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::scene::{Anchor, Element};
use crate::typography::Face;

/// Height of the bars.
const BAR_HEIGHT: f64 = 30.0;
/// Space between the bars and the lines below.
const BOTTOM_GAP: f64 = 8.0;

/// The height of the histogram; 0 if every message is drawn.
pub(super) fn height(diagram: &SpaceTime) -> f64 {
    if diagram.traffic.is_empty() { 0.0 } else { BAR_HEIGHT + BOTTOM_GAP }
}

/// The histogram at the top of the plot, with its label on the left.
pub(super) fn draw_histogram(diagram: &SpaceTime, plot: Rect) -> Vec<Element> {
    let Some(peak) = diagram.traffic.iter().copied().max() else {
        return Vec::new();
    };
    let total: u32 = diagram.traffic.iter().sum();
    let bin_width = plot.width / diagram.traffic.len() as f64;
    let base = plot.y + BAR_HEIGHT;
    let mut path_data = String::new();
    for (bin, count) in diagram.traffic.iter().enumerate() {
        let bar_height = (BAR_HEIGHT - 4.0) * f64::from(*count) / f64::from(peak.max(1));
        if *count > 0 {
            // Even the lowest bar stays visible.
            let x = plot.x + bin as f64 * bin_width;
            let bar_height = bar_height.max(1.0);
            let bar_width = (bin_width - 0.6).max(0.5);
            let x = print(x);
            let y = print(base);
            let bar_height = print(bar_height);
            let _ = write!(path_data, "M{x} {y}v-{bar_height}h{}v{bar_height}Z", print(bar_width));
        }
    }
    let bin_count = f64::from(diagram.traffic.len() as u32);
    let bin_seconds = (diagram.to - diagram.from) / bin_count;
    let title = format!(
        "{} sent, at most {peak} in {bin_seconds:.4} s",
        counted(total as usize, "message")
    );
    let label = Face::Small.fit("all messages", plot.x - 12.0).into_owned();
    let at = Point::new(plot.x - 8.0, base - 4.0);
    let (left, right) = (Point::new(plot.x, base), Point::new(plot.right(), base));
    vec![
        Element::path("p-traffic", path_data).titled(title),
        Element::line("p-grid", left, right),
        Element::words("p-live", Face::Small, at, Anchor::End, label),
    ]
}
