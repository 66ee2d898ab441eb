//! The succeeded and failed requests above the lanes.

use netsplit_model::internal::drawing::{Drawing, Label, Style};

use crate::figure::canvas::{Canvas, Paint, Path};
use crate::geometry::Rect;
use crate::scene::Anchor;

/// Failures stand on top of successes. The name starts at `left`.
pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, rect: Rect, left: f64) {
    let (bins, em) = (&drawing.histogram, canvas.em);
    let Some(peak) = peak(bins) else { return };
    let label = |style, text: &str| Label {
        style,
        text: text.to_owned(),
    };
    let [name, highest] = drawing
        .histogram_labels
        .each_ref()
        .map(|text| label(Style::Plain, text));
    let gutter = Rect::new(left, rect.y, rect.x - left - 3.0, rect.height);
    canvas.name(&name, (gutter, Anchor::Start));
    let pitch = rect.width / bins.len() as f64;
    let unit = rect.height / f64::from(peak.max(1)) * if peak < 3 { 0.6 } else { 1.0 };
    let column = |index: usize, below: u32, count: u32| {
        let unit = unit * (f64::from(peak) / f64::from(bins[index].0 + bins[index].1)).min(1.0);
        let (x, height) = (
            rect.x + index as f64 * pitch,
            (f64::from(count) * unit).max(1.5),
        );
        let y = rect.bottom() - f64::from(below) * unit - height;
        Rect::new(x, y, (pitch * 0.8).clamp(1.5, em * 2.0), height)
    };
    let [mut good, mut bad]: [Path; 2] = Default::default();
    for (index, &(succeeded, failed)) in bins.iter().enumerate() {
        for (path, below, count) in [(&mut good, 0, succeeded), (&mut bad, succeeded, failed)] {
            if count > 0 {
                path.rect(column(index, below, count));
            }
        }
    }
    // The top of the first column that maximises `of`.
    let top = |of: fn(&(u32, u32)) -> u32| {
        let highest = (0..bins.len()).max_by_key(|index| (of(&bins[*index]), !*index));
        let index = highest.unwrap_or(0);
        let whole = column(index, 0, bins[index].0 + bins[index].1);
        Rect::new(whole.x, whole.y, whole.width, em)
    };
    canvas.path(Paint::Class("f-solid f-good f-calm"), good);
    if !bad.0.is_empty() {
        let sides = [(0.0, -1.0), (1.0, 0.0), (-1.0, 0.0)];
        canvas.beside(&label(Style::Bad, "failed"), top(|bin| bin.1), &sides);
    }
    canvas.path(Paint::Solid(Style::Bad), bad);
    let sides = [(-1.0, 0.0), (1.0, 0.0), (1.0, 1.0)];
    canvas.beside(&highest, top(|bin| bin.0 + bin.1), &sides);
}

/// The count that fills the height. A lone peak is cut off, so that it does not flatten the other bars; its label has its size.
fn peak(bins: &[(u32, u32)]) -> Option<u32> {
    let mut totals: Vec<_> = bins.iter().map(|bin| bin.0 + bin.1).collect();
    netsplit_base::sort::by_key(&mut totals, |total| !total);
    let first = totals.first()?;
    Some(*first.min(&(2 * totals.get(3).unwrap_or(first).max(&5))))
}
