//! The room for a card's load: its meter, the words for it, and the length of its queue.

use netsplit_replay::figures::design::Load;
use netsplit_scenario::scenario::phrase::{Phrase, Wording};

use super::density::Density;
use crate::figure::text::Font;
use crate::geometry::Rect;

const METER_HEIGHT: f64 = 7.0;

/// The parts of a load, relative to the corner of its card. The two texts share a line if it has room for both.
#[derive(Clone, Copy)]
pub(crate) struct LoadPlan {
    pub meter: Rect,
    pub usage: Rect,
    pub queue: Rect,
    is_short: bool,
}

fn wording(phrase: &Phrase, is_short: bool) -> &Wording {
    if is_short { &phrase.short } else { &phrase.long }
}

/// The room for the usage, and for the queue, which is bold.
fn widths(load: &Load, density: Density, is_short: bool) -> [f64; 2] {
    let font = density.font();
    [(&load.usage, font), (&load.queue, Font { is_bold: true, ..font })]
        .map(|(phrase, font)| font.width(&wording(phrase, is_short).placeholder))
}

impl LoadPlan {
    pub(super) fn natural_width(load: &Load, density: Density) -> f64 {
        let [usage, queue] = widths(load, density, density.is_short());
        usage.max(queue)
    }

    /// Fills the width of `area` from its top.
    pub(super) fn new(load: &Load, density: Density, area: Rect) -> Self {
        let is_short = widths(load, density, false).iter().any(|width| *width > area.width);
        let [usage_width, queue_width] = widths(load, density, is_short);
        let line = |width: f64| (density.font().line_height() + 1.0) * f64::from(width > 0.0);
        let has_meter = f64::from(load.capacity > 0);
        let meter = Rect { height: METER_HEIGHT * has_meter, ..area };
        let usage = Rect { y: meter.bottom() + 4.0 * has_meter, height: line(usage_width), ..area };
        let queue = if usage_width > 0.0 && usage_width + density.em() + queue_width <= area.width {
            usage
        } else {
            Rect { y: usage.bottom(), height: line(queue_width), ..area }
        };
        Self { meter, usage, queue, is_short }
    }

    pub(crate) fn text<'a>(&self, phrase: &'a Phrase) -> &'a String {
        &wording(phrase, self.is_short).text
    }
}
