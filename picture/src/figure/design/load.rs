//! The load of a card on the path. Its meter is amber only while it is full.

use netsplit_replay::figures::design::Load;
use netsplit_replay::figures::drawing::Style;

use super::cards::CardPainter;
use crate::figure::canvas::{Canvas, Paint, Path};
use crate::figure::text::color_class;
use crate::geometry::Rect;
use crate::scene::Anchor;

/// A meter whose cells would be narrower than this many pixels is one bar.
const MIN_CELL: f64 = 4.5;

impl CardPainter<'_> {
    pub(super) fn draw_load(&self, canvas: &mut Canvas) {
        let Some((load, plan)) = self.card.design.load.as_ref().zip(self.plan.load) else { return };
        if self.card.is_down
            && load.capacity > 0
            && load.busy == 0
            && plan.text(&load.queue).is_empty()
        {
            return;
        }
        draw_meter(canvas, load, self.placed(plan.meter));
        let [usage, queue] = [&load.usage, &load.queue].map(|phrase| [plan.text(phrase).clone()]);
        let place = (self.placed(plan.usage), Anchor::Start);
        canvas.draw_text_lines(self.density.font(), color_class(Style::Plain), place, &usage);
        let place = (
            self.placed(plan.queue),
            if plan.queue == plan.usage { Anchor::End } else { Anchor::Start },
        );
        canvas.draw_text_lines(
            self.emphasised(&queue, plan.queue.width),
            color_class(Style::Waiting),
            place,
            &queue,
        );
    }
}

fn draw_meter(canvas: &mut Canvas, load: &Load, meter: Rect) {
    let pitch = meter.width / f64::from(load.capacity);
    let has_cells = pitch >= MIN_CELL;
    let busy_class = if load.busy >= load.capacity { "f-meter is-full" } else { "f-meter is-busy" };
    for (class, range) in [(busy_class, 0..load.busy), ("f-meter", load.busy..load.capacity)] {
        let mut path = Path::default();
        let (step, gap) =
            if has_cells { (1, (pitch * 0.25).min(2.5)) } else { (range.len().max(1), 0.0) };
        for first in range.step_by(step) {
            path.add_rect(Rect {
                x: meter.x + pitch * f64::from(first),
                width: pitch * step as f64 - gap,
                ..meter
            });
        }
        canvas.draw_path(Paint::Class(class), path);
    }
}
