//! Arranges a heading, the figures of one or more sides and a footer as one SVG. Posters and exported pictures differ only in these parts.

use std::fmt::Write as _;

use super::band::Band;
use crate::export::scale_to_fit;
use crate::scene::Scene;
use crate::svg;
use crate::theme::Theme;

/// The parts of a picture.
#[derive(Clone)]
pub struct Composition {
    /// The text alternative.
    pub(crate) label: String,
    pub(crate) heading: Band,
    /// The caption of each side, and the frames of its figure.
    pub(crate) sides: Vec<(Band, Vec<Scene>)>,
    /// The frames of the chart below the figures; empty without one.
    pub(crate) chart: Vec<Scene>,
    pub(crate) footer: Band,
    pub(crate) columns: usize,
    /// The room for each figure, in pixels.
    pub(crate) cell: (f64, f64),
    /// The largest factor by which a figure is enlarged to fill its room.
    pub(crate) max_scale: f64,
    /// The index of the frame that is shown without motion.
    pub(crate) still: usize,
}

impl Composition {
    fn caption_height(&self) -> f64 {
        self.sides.iter().map(|(caption, _)| caption.height).fold(0.0, f64::max)
    }

    /// The width and the height, in pixels.
    pub fn size(&self) -> (f64, f64) {
        let rows = self.sides.len().div_ceil(self.columns) as f64;
        let sides = (self.caption_height() + self.cell.1) * rows;
        let below = self.chart.first().map_or(0.0, |chart| chart.height) + self.footer.height;
        (self.cell.0 * self.columns as f64, self.heading.height + sides + below)
    }

    /// Gives each part at least the room that it has in `other`, so that nothing jumps between two frames.
    pub(crate) fn make_room_for(&mut self, other: &Self) {
        self.heading.height = self.heading.height.max(other.heading.height);
        self.footer.height = self.footer.height.max(other.footer.height);
        self.sides[0].0.height = self.caption_height().max(other.caption_height());
        for (chart, other) in self.chart.iter_mut().zip(&other.chart) {
            chart.height = chart.height.max(other.height);
        }
        self.cell = (self.cell.0.max(other.cell.0), self.cell.1.max(other.cell.1));
    }

    /// The picture as an SVG file, which is animated if it has several frames. Without a theme, it follows the reader's colour scheme.
    pub fn to_svg(&self, theme: Option<Theme>, scale: f64) -> String {
        self.write(0..self.sides[0].1.len(), self.still, theme, scale)
    }

    /// Each frame as an SVG file.
    pub fn frames(&self, theme: Theme) -> impl Iterator<Item = String> {
        (0..self.sides[0].1.len())
            .map(move |frame| self.write(frame..frame + 1, 0, Some(theme), 1.0))
    }

    fn write(
        &self,
        frames: std::ops::Range<usize>,
        still: usize,
        theme: Option<Theme>,
        scale: f64,
    ) -> String {
        let (width, height) = self.size();
        let root = Scene { label: self.label.clone(), ..Scene::new("", width, height) };
        let (cell, top) = (self.cell, self.caption_height());
        svg::render_with_style(&root, &svg::style_sheet(theme, frames.len(), still), scale, |out| {
            let mut place = |x: f64, y: f64, markup: &str| {
                if !markup.is_empty() {
                    let _ = writeln!(out, "<g transform=\"translate({x:.0} {y:.0})\">{markup}</g>");
                }
            };
            place(0.0, 0.0, self.heading.markup());
            for (index, (caption, scenes)) in self.sides.iter().enumerate() {
                let x = cell.0 * (index % self.columns) as f64;
                let y = self.heading.height + (top + cell.1) * (index / self.columns) as f64;
                place(x, y, caption.markup());
                let scenes = &scenes[frames.clone()];
                let Scene { width, height, .. } = scenes[still];
                let scale =
                    scale_to_fit((width, height), Some(cell.0), Some(cell.1)).min(self.max_scale);
                let figure = svg::render_root(&scenes[still], scale, |out| {
                    svg::write_frames(out, scenes, still);
                });
                place(x + (cell.0 - width * scale) / 2.0, y + top, &figure);
            }
            if let Some(scenes) = self.chart.get(frames.clone()) {
                let chart = svg::render_root(&scenes[still], 1.0, |out| {
                    svg::write_frames(out, scenes, still);
                });
                place(0.0, height - self.footer.height - scenes[still].height, &chart);
            }
            place(0.0, height - self.footer.height, self.footer.markup());
        })
    }
}
