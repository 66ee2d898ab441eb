//! Writes the labels of lanes in the order of their importance. A word is repeated only a few times.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Bar, Drawing, Label, Style};

use super::{PROMINENCES, Plot};
use crate::figure::canvas::Canvas;
use crate::figure::symbols;
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// Right and left, then above and below.
const SIDES: [(f64, f64); 8] = [
    (1.0, 0.0),
    (-1.0, 0.0),
    (0.0, -1.0),
    (0.0, 1.0),
    (-0.6, -1.0),
    (-0.6, 1.0),
    (0.6, -1.0),
    (0.6, 1.0),
];

struct LabelWriter<'a> {
    canvas: &'a mut Canvas,
    plot: &'a Plot<'a>,
    sides: Vec<(f64, f64)>,
    written_texts: Vec<&'a str>,
}

pub(super) fn draw<'a>(
    canvas: &'a mut Canvas,
    drawing: &Drawing,
    plot: &'a Plot<'a>,
    tracks: &[(&'a Bar, [Point; 2])],
    whole: Rect,
) {
    let gutter = Rect::new(0.0, whole.y, whole.x - 4.0, whole.height);
    canvas.taken.push(gutter);
    let gaps = plot.lanes.windows(2).map(|pair| pair[1].2 - pair[0].2);
    let is_roomy = gaps.fold(plot.lane_spacing, f64::min) > plot.bar_height + canvas.em * 1.3;
    let mut writer = LabelWriter {
        canvas,
        plot,
        sides: [&SIDES[2 * usize::from(is_roomy)..], &SIDES[..2]].concat(),
        written_texts: Vec::new(),
    };
    // Bars keep the labels of arrows away, but must not block their own.
    let has_obstacles = is_roomy && !tracks.is_empty() || !drawing.quorums.is_empty();
    let bars = plot.bars_or_marks(false).filter(|_| has_obstacles);
    let obstacles: Vec<_> = bars.map(|(bar, y)| plot.bar_bounds(bar, y).grown(-2.0)).collect();
    for prominence in PROMINENCES {
        writer.canvas.prominence = prominence;
        writer.label_marks_and_bars(true);
        if prominence == Prominence::Usual {
            for band in drawing.bands.iter().filter(|band| !band.label.text.is_empty()) {
                let center = plot.bar_bounds(band, whole.center().y).center();
                symbols::label_partition(writer.canvas, &[center]);
            }
        }
        writer.label_marks_and_bars(false);
        let first = writer.canvas.taken.len();
        writer.canvas.taken.extend(&obstacles);
        for (bar, ends) in tracks.iter().filter(|(bar, _)| bar.prominence == prominence) {
            writer.label_arrow(&bar.label, *ends);
        }
        writer.label_parallel_calls();
        writer.canvas.taken.drain(first..first + obstacles.len());
    }
    writer.canvas.prominence = Prominence::Usual;
}

impl<'a> LabelWriter<'a> {
    fn times_written(&self, label: &Label) -> usize {
        self.written_texts.iter().filter(|text| **text == label.text).count()
    }

    /// Writes a label with `place`, unless it has been written often enough.
    fn write(&mut self, label: &'a Label, place: impl FnOnce(&mut Self) -> bool) {
        let has_number = label.text.contains(|letter: char| letter.is_ascii_digit());
        let max_repeats = match self.canvas.prominence {
            _ if has_number => 8,
            Prominence::Dimmed => 1,
            _ => 2 + usize::from(label.style == Style::Bad),
        };
        if !label.text.is_empty() && self.times_written(label) < max_repeats && place(self) {
            self.written_texts.push(&label.text);
        }
    }

    fn label_marks_and_bars(&mut self, is_urgent: bool) {
        let (plot, prominence) = (self.plot, self.canvas.prominence);
        let is_in_pass = |&(bar, _): &(&Bar, f64)| {
            bar.prominence == prominence
                && matches!(bar.label.style, Style::Bad | Style::Waiting | Style::Repeat)
                    == is_urgent
        };
        for (Bar { from, label, .. }, y) in plot.bars_or_marks(true).rev().filter(is_in_pass) {
            let center = Point::new(plot.x(*from), y);
            let size = plot.mark_radius * 2.0;
            let around = Rect::around(center, size, plot.bar_height.max(size));
            // The name of parallel calls stands to the right or left of them, if there is room.
            let lane = plot.lanes.iter().find(|(.., middle)| *middle == y);
            let first_call = lane.and_then(|(_, lane, _)| lane.strands.first()?.first());
            let calls = first_call.filter(|_| label.style == Style::Plain).map(|call| {
                let x = plot.x(call.from);
                Rect { x, width: around.right() - x, ..around }
            });
            self.write(label, |writer| {
                calls.is_some_and(|calls| writer.canvas.try_label_beside(label, calls, &SIDES[..2]))
                    || writer.write_beside(label, around, &[])
            });
        }
        for (bar, y) in plot.bars_or_marks(false).filter(is_in_pass) {
            let rect = plot.bar_bounds(bar, y);
            let label = &bar.label;
            let short = Label { style: label.style, text: bar.short.clone() };
            self.write(label, |writer| {
                let prefers_short = writer.canvas.is_narrow()
                    && !short.text.is_empty()
                    && writer.times_written(label) > 0;
                !prefers_short && writer.write_inside(label, rect)
                    || !short.text.is_empty() && writer.write_inside(&short, rect)
                    || is_urgent
                        && prominence != Prominence::Dimmed
                        && writer.times_written(label) == 0
                        && writer.write_beside_bar(label, rect)
            });
        }
    }

    fn write_beside(&mut self, label: &Label, around: Rect, avoided: &[Rect]) -> bool {
        let is_placed = self.canvas.draw_avoiding(avoided, &|canvas| {
            canvas.place_label_over_lines(None, &mut |canvas| {
                canvas.try_label_beside(label, around, &self.sides)
            })
        });
        if is_placed {
            self.add_margin(0.0);
        }
        is_placed
    }

    /// Keeps other labels away from the last one. Without a margin, two names would read as a phrase.
    fn add_margin(&mut self, extra_height: f64) {
        if let Some(text) = self.canvas.taken.last_mut() {
            *text = Rect::around(text.center(), text.width + 14.0, text.height + extra_height);
        }
    }

    /// Keeps off the other coloured bars, where the label would read as their name.
    fn write_beside_bar(&mut self, label: &Label, around: Rect) -> bool {
        let plot = self.plot;
        let coloured = plot.bars_or_marks(false).filter(|(bar, _)| bar.label.style != Style::Plain);
        let bounds: Vec<_> = coloured.map(|(bar, y)| plot.bar_bounds(bar, y).grown(-3.0)).collect();
        self.write_beside(label, around, &bounds)
    }

    /// Writes a label in a bar, as near to its middle as arrows and marks allow.
    fn write_inside(&mut self, label: &Label, bar: Rect) -> bool {
        let inner =
            Rect::around(bar.center(), bar.width - 4.0, bar.height.max(self.canvas.em * 1.2));
        let slack = (inner.width - self.canvas.label_font(label.style).width(&label.text)).max(0.0);
        let places = [0.0, -0.12, 0.12, -0.24, 0.24, -0.36, 0.36, -0.47, 0.47]
            .map(|shift| (inner.shifted(shift * slack, 0.0), Anchor::Middle));
        let clear =
            Rect::around(inner.center(), inner.width - self.plot.mark_radius * 2.0, inner.height);
        self.canvas.place_label_over_lines(Some(label.style), &mut |canvas| {
            places
                .iter()
                .chain(&[(clear, Anchor::Start), (clear, Anchor::End)])
                .any(|at| canvas.try_draw_label(label, *at))
        })
    }

    fn label_arrow(&mut self, label: &'a Label, [from, to]: [Point; 2]) {
        // The width that the arrow covers within the height of a label.
        let slant = ((to.x - from.x).abs() / (to.y - from.y).abs().max(1.0)).min(4.0)
            * self.canvas.em
            * 1.3;
        // A long arrow has room for a label only in the gaps between the lanes that it passes.
        let gaps = self
            .plot
            .lanes
            .iter()
            .map(|(_, _, y)| (y + self.plot.lane_spacing / 2.0 - from.y) / (to.y - from.y));
        let fractions = [0.5, 0.25, 0.75, 0.12, 0.88]
            .into_iter()
            .chain(gaps.filter(|share: &f64| (0.0..1.0).contains(share)));
        let places: Vec<Rect> =
            fractions.map(|share| Rect::around(from.towards(to, share), slant, 0.0)).collect();
        let sides = [(1.0, 0.0), (-1.0, 0.0), (0.0, 0.0)];
        let mut place = |canvas: &mut Canvas| {
            places.iter().any(|at| canvas.try_label_beside(label, *at, &sides))
        };
        self.write(label, |writer| {
            // Only the first mention of a name may hide lines.
            let is_placed = if writer.times_written(label) == 0 {
                writer.canvas.place_label_over_lines(None, &mut place)
            } else {
                place(writer.canvas)
            };
            if is_placed {
                writer.add_margin(4.0);
            }
            is_placed
        });
    }

    /// Names the parts of each lane's first parallel call, below the calls if there are several.
    fn label_parallel_calls(&mut self) {
        let (plot, prominence) = (self.plot, self.canvas.prominence);
        for (_, lane, y) in &plot.lanes {
            let below = f64::from(lane.strands.len() > 1);
            let bars = lane.strands.iter().take(1).flatten();
            for bar in bars.filter(|bar| bar.to - bar.from > 0.04 && bar.prominence == prominence) {
                let around = Rect::around(
                    plot.bar_bounds(bar, *y).center(),
                    0.0,
                    plot.lane_spacing * 0.8 * below,
                );
                self.write(&bar.label, |writer| {
                    writer.times_written(&bar.label) == 0
                        && writer.canvas.try_label_beside(&bar.label, around, &[(0.0, below)])
                });
            }
        }
    }
}
