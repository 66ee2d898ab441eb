//! The succeeded and failed requests above the lanes.

use netsplit_replay::figures::drawing::{Drawing, Label, Style};

use crate::figure::canvas::{Canvas, Paint, Path};
use crate::geometry::Rect;
use crate::scene::Anchor;

/// Draws the histogram with failures stacked on successes. The histogram's name starts at the x coordinate `left`.
pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, rect: Rect, left: f64) {
    let bins = &drawing.histogram;
    let em = canvas.em;
    let Some(peak) = bins.iter().map(|bin| bin.0 + bin.1).max() else {
        return;
    };
    let label = |style, text: &str| Label { style, text: text.to_owned() };
    let [name, peak_label] =
        drawing.histogram_labels.each_ref().map(|text| label(Style::Plain, text));
    let gutter = Rect::new(left, rect.y, rect.x - left - 3.0, rect.height);
    canvas.draw_name(&name, (gutter, Anchor::Start));
    let [width_fill, height_fill] = drawing.histogram_fill.unwrap_or([1.0; 2]);
    let bin_width = rect.width * width_fill / bins.len() as f64;
    let height_per_count =
        rect.height * height_fill / f64::from(peak.max(1)) * if peak < 3 { 0.6 } else { 1.0 };
    let column = |index: usize, below: u32, count: u32| {
        let x = rect.x + index as f64 * bin_width;
        let height = (f64::from(count) * height_per_count).max(1.5);
        let y = rect.bottom() - f64::from(below) * height_per_count - height;
        Rect::new(x, y, (bin_width * 0.8).clamp(1.5, em * 2.0), height)
    };
    let [mut good, mut bad]: [Path; 2] = Default::default();
    for (index, &(succeeded, failed)) in bins.iter().enumerate() {
        for (path, below, count) in [(&mut good, 0, succeeded), (&mut bad, succeeded, failed)] {
            if count > 0 {
                path.add_rect(column(index, below, count));
            }
        }
    }
    canvas.draw_path(Paint::Class("f-solid f-good f-calm"), good);
    canvas.draw_path(Paint::Solid(Style::Bad), bad);
    let columns: Vec<_> =
        bins.iter().enumerate().map(|(index, bin)| column(index, 0, bin.0 + bin.1)).collect();
    // Labels the first column that has room, among those that `admits` accepts.
    let annotate = |canvas: &mut Canvas, label: &Label, admits: &dyn Fn(&(u32, u32)) -> bool| {
        let mut matching_bins = bins.iter().zip(&columns).filter(|(bin, _)| admits(bin));
        matching_bins.any(|(_, column)| {
            canvas.try_label_beside(
                label,
                Rect { height: em, ..*column },
                &[(0.0, -1.0), (1.0, 0.0), (-1.0, 0.0)],
            )
        });
    };
    canvas.draw_avoiding(&columns, &|canvas| {
        annotate(canvas, &peak_label, &|bin| bin.0 + bin.1 == peak);
        annotate(canvas, &label(Style::Bad, "failed"), &|bin| bin.1 > 0);
    });
}
