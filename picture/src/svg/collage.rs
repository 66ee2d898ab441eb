//! The sides of a race in one picture.

use super::{render_with_style, to_text, write_elements};
use crate::geometry::Point;
use crate::number::print;
use crate::scene::{Anchor, Element, Scene};
use crate::theme::{self, Theme};
use crate::typography::Face;

const CAPTION_HEIGHT: f64 = 56.0;
const MARGIN: f64 = 14.0;

/// A scene with other scenes on top of it.
#[derive(Debug)]
pub struct Collage {
    /// The scene that sets the size of the picture.
    pub base: Scene,
    /// Each inner scene with its top left corner.
    panels: Vec<(Point, Scene)>,
}

impl Collage {
    /// Arranges scenes in two columns, each below its name and its numbers. A single scene stays as it is.
    pub fn of(mut sides: Vec<([&str; 2], Scene)>) -> Self {
        let mut panels = Vec::new();
        if sides.len() == 1 {
            return Self { base: sides.remove(0).1, panels };
        }
        let width = sides.iter().map(|(_, scene)| scene.width).fold(0.0, f64::max);
        let height = sides.iter().map(|(_, scene)| scene.height).fold(0.0, f64::max);
        let row_height = CAPTION_HEIGHT + height;
        let mut base = Scene::new("", 2.0 * width, sides.len().div_ceil(2) as f64 * row_height);
        for (index, ([name, numbers], scene)) in (0_u32..).zip(sides) {
            let corner =
                Point::new(f64::from(index % 2) * width, f64::from(index / 2) * row_height);
            for (face, text, y) in [(Face::Title, name, 20.0), (Face::Detail, numbers, 41.0)] {
                let text = face.fit(text, width - 2.0 * MARGIN);
                base.push(Element::words("", face, corner.shifted(MARGIN, y), Anchor::Start, text));
            }
            base.label.extend([name, ": ", numbers, ". "]);
            panels.push((corner.shifted(0.0, CAPTION_HEIGHT), scene));
        }
        Self { base, panels }
    }

    /// Renders a standalone SVG file.
    pub fn to_svg(&self, theme: Theme) -> String {
        render_with_style(&self.base, &theme::resolved(theme), 1.0, |out| {
            write_elements(out, &self.base);
            for (corner, scene) in &self.panels {
                let offset = [corner.x, corner.y].map(print).join(" ");
                out.extend(["<g transform=\"translate(", &offset, ")\">", &to_text(scene), "</g>"]);
            }
        })
    }
}
