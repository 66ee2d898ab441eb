//! A strip of text above or below the figures. Unlike a scene, it can mix styles in one line, which the viewer then sets in its own font.

use std::fmt::Write as _;

use crate::geometry::Point;
use crate::scene::{Anchor, Element};
use crate::svg::{write_element, write_escaped};
use crate::typography::Face;

/// The height of a line, in font sizes.
pub(crate) const LEADING: f64 = 1.42;

/// A longer text is cut, in characters.
const MAX_LENGTH: usize = 900;

/// The size, weight and colour of text.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Font {
    pub size: f64,
    is_bold: bool,
    /// The CSS class of the colour.
    class: &'static str,
}

impl Font {
    pub(crate) const fn plain(size: f64) -> Self {
        Self { size, is_bold: false, class: "p-live" }
    }

    pub(crate) const fn bold(size: f64) -> Self {
        Self { is_bold: true, ..Self::plain(size) }
    }

    pub(crate) const fn soft(size: f64) -> Self {
        Self::plain(size).colored("p-detail")
    }

    pub(crate) const fn colored(self, class: &'static str) -> Self {
        Self { class, ..self }
    }

    fn width(self, text: &str) -> f64 {
        let face = if self.is_bold { Face::Title } else { Face::Detail };
        face.width(text) * self.size / face.size()
    }
}

/// Text in several fonts.
#[derive(Clone, Default)]
pub(crate) struct Line(Vec<(Font, String)>);

impl Line {
    pub(crate) fn of(font: Font, text: &str) -> Self {
        Self::default().and(font, text)
    }

    pub(crate) fn and(mut self, font: Font, text: &str) -> Self {
        self.push(font, text);
        self
    }

    pub(crate) fn push(&mut self, font: Font, text: &str) {
        let letters = text
            .chars()
            .take(MAX_LENGTH)
            .map(|letter| if letter.is_control() { ' ' } else { letter });
        match self.0.last_mut() {
            Some((last, earlier)) if *last == font => earlier.extend(letters),
            _ if text.is_empty() => {}
            _ => self.0.push((font, letters.collect())),
        }
    }

    pub(crate) fn width(&self) -> f64 {
        self.0.iter().map(|(font, text)| font.width(text)).sum()
    }

    /// Breaks the text at spaces, and inside a word that is wider than a line.
    pub(crate) fn wrapped(&self, width: f64) -> Vec<Self> {
        let mut lines: Vec<Self> = Vec::new();
        for (font, text) in &self.0 {
            for word in text.split_inclusive(' ') {
                let is_long = font.width(word) > width;
                for part in word.split_inclusive(|_| is_long) {
                    // A sign stays with the word before it.
                    let is_sign = matches!(
                        part.trim_end_matches([' ', '.', ',', ':']),
                        "" | "%" | "s" | "ms"
                    ) && !is_long;
                    match lines.last_mut() {
                        Some(line)
                            if is_sign || line.width() + font.width(part.trim_end()) <= width =>
                        {
                            line.push(*font, part);
                        }
                        _ => lines.push(Self::of(*font, part)),
                    }
                }
            }
        }
        lines
    }
}

/// SVG markup with a height.
#[derive(Clone, Default)]
pub(crate) struct Band {
    markup: String,
    pub height: f64,
}

impl Band {
    pub(crate) fn of_height(height: f64) -> Self {
        Self { markup: String::new(), height }
    }

    pub(crate) fn markup(&self) -> &str {
        &self.markup
    }

    pub(crate) fn shape(&mut self, shape: &Element) {
        write_element(&mut self.markup, shape);
    }

    /// Writes a line with its baseline at `at`.
    pub(crate) fn text(&mut self, at: Point, anchor: Anchor, line: &Line) {
        let Some((first, _)) = line.0.first() else { return };
        let anchor = match anchor {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        };
        let out = &mut self.markup;
        let _ = write!(
            out,
            "<text x=\"{:.0}\" y=\"{:.0}\" font-size=\"{}\" text-anchor=\"{anchor}\">",
            at.x, at.y, first.size
        );
        for (Font { size, is_bold, class }, text) in &line.0 {
            let weight = if *is_bold { " p-title" } else { "" };
            let _ = write!(out, "<tspan class=\"{class}{weight}\" font-size=\"{size}\">");
            write_escaped(out, text);
            out.push_str("</tspan>");
        }
        out.push_str("</text>\n");
    }

    /// Adds lines at the bottom.
    pub(crate) fn paragraph(&mut self, x: f64, lines: &[Line]) {
        for line in lines {
            let size = line.0.first().map_or(0.0, |(font, _)| font.size);
            self.text(Point::new(x, self.height + size), Anchor::Start, line);
            self.height += (size * LEADING).round();
        }
    }
}
