//! The drawing primitives that all figures share, so that they look alike.

use std::f64::consts::TAU;

use netsplit_base::panel::Tone;

use super::targets::Targets;
use crate::geometry::{Point, Rect};
use crate::lettering::{self, Face};
use crate::number::print;
use crate::scene::{Anchor, Element, Scene};

/// Characters of a label that are considered; its width limits it further.
const LABEL_LIMIT: usize = 120;

/// A colour, chosen by meaning.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Color {
    /// Idle or neutral.
    Plain,
    /// Ordinary work and traffic.
    Accent,
    /// Committed, successful, healthy.
    Good,
    /// Pending, waiting, uncertain.
    Busy,
    /// Failed, stale, lost.
    Bad,
    /// An identity without a meaning, such as a shard, a term or a consumer. Never red or green.
    Series(u32),
}

impl From<Tone> for Color {
    fn from(tone: Tone) -> Self {
        match tone {
            Tone::Plain => Self::Plain,
            Tone::Good => Self::Good,
            Tone::Busy => Self::Busy,
            Tone::Bad => Self::Bad,
        }
    }
}

impl Color {
    fn class(self) -> &'static str {
        const SERIES: [&str; 5] = ["f-1", "f-2", "f-3", "f-4", "f-5"];
        match self {
            Self::Plain => "f-plain",
            Self::Accent => "f-accent",
            Self::Good => "f-good",
            Self::Busy => "f-busy",
            Self::Bad => "f-bad",
            Self::Series(index) => SERIES[index as usize % SERIES.len()],
        }
    }
}

/// How a shape is painted in its colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Paint {
    /// A light fill with an outline. Text can stand on it.
    Tint(Color),
    /// A full fill. No text stands on it.
    Solid(Color),
    /// A thin stroke.
    Line(Color),
    /// A thick stroke.
    Thick(Color),
    /// A thin dashed stroke.
    Dashed(Color),
    /// An idle connection.
    Wire,
    /// The background of a gauge or lane.
    Track,
    /// The page's background: hides what lies below.
    Ground,
}

impl Paint {
    fn class(self) -> String {
        let (style, color) = match self {
            Self::Tint(color) => ("f-tint", color),
            Self::Solid(color) => ("f-solid", color),
            Self::Line(color) => ("f-line", color),
            Self::Thick(color) => ("f-line f-thick", color),
            Self::Dashed(color) => ("f-line f-dashed", color),
            Self::Wire => return "f-wire".to_owned(),
            Self::Track => return "p-track".to_owned(),
            Self::Ground => return "p-ground".to_owned(),
        };
        format!("{style} {}", color.class())
    }
}

/// The style of a label.
#[derive(Clone, Copy, Debug)]
pub(super) struct Text {
    face: Face,
    anchor: Anchor,
    color: Option<Color>,
}

impl Text {
    /// The name of a process or a section.
    pub(super) const NAME: Self = Self::of(Face::Name);
    /// A value in a cell.
    pub(super) const VALUE: Self = Self::of(Face::Digit);
    /// An ordinary label.
    pub(super) const LABEL: Self = Self::of(Face::Detail);
    /// A note or legend.
    pub(super) const SMALL: Self = Self::of(Face::Small);

    const fn of(face: Face) -> Self {
        Self {
            face,
            anchor: Anchor::Start,
            color: None,
        }
    }

    pub(super) const fn centered(mut self) -> Self {
        self.anchor = Anchor::Middle;
        self
    }

    pub(super) const fn right(mut self) -> Self {
        self.anchor = Anchor::End;
        self
    }

    /// Only colours with a meaning have enough contrast for text; the others are ignored.
    pub(super) const fn colored(mut self, color: Color) -> Self {
        self.color = Some(color);
        self
    }

    pub(super) fn width(self, content: &str) -> f64 {
        self.face.width(content)
    }
}

/// A scene that is being drawn.
pub(super) struct Canvas(Scene, Targets);

impl Canvas {
    pub(super) fn new(width: f64, height: f64) -> Self {
        Self(Scene::new("p-figure", width, height), Targets::default())
    }

    pub(super) fn finish(mut self, label: String) -> (Scene, Targets) {
        self.0.label = label;
        (self.0, self.1)
    }

    /// The parts that the user can act on.
    pub(super) fn targets(&mut self) -> &mut Targets {
        &mut self.1
    }

    /// Adds an element that other pictures share.
    pub(super) fn push(&mut self, element: Element) {
        self.0.push(element);
    }

    /// The area to draw in.
    pub(super) fn area(&self) -> Rect {
        Rect::new(0.0, 0.0, self.0.width, self.0.height).grown(-8.0)
    }

    pub(super) fn rect(&mut self, paint: Paint, rect: Rect, radius: f64) {
        self.0.push(Element::rect(paint.class(), rect, radius));
    }

    pub(super) fn circle(&mut self, paint: Paint, center: Point, radius: f64) {
        self.0.push(Element::circle(paint.class(), center, radius));
    }

    pub(super) fn line(&mut self, paint: Paint, from: Point, to: Point) {
        self.0.push(Element::line(paint.class(), from, to));
    }

    /// Draws SVG path data.
    pub(super) fn path(&mut self, paint: Paint, data: String) {
        self.0.push(Element::path(paint.class(), data));
    }

    /// Draws one line of text, vertically centred on `at` and cut to `width`.
    pub(super) fn text(&mut self, style: Text, at: Point, width: f64, content: &str) {
        let content = lettering::shown(content, LABEL_LIMIT);
        let content = style.face.fit(&content, width);
        let class = match style.color {
            Some(Color::Good) => "f-text-good",
            Some(Color::Busy) => "f-text-busy",
            Some(Color::Bad) => "f-text-bad",
            Some(Color::Accent) => "f-text-accent",
            _ => "f-text",
        };
        let at = at.shifted(0.0, style.face.size() * 0.35);
        let words = Element::words(class, style.face, at, style.anchor, content);
        self.0.push(words);
    }

    /// Draws a tinted box with centred text.
    pub(super) fn cell(&mut self, color: Color, rect: Rect, style: Text, content: &str) {
        self.rect(Paint::Tint(color), rect, 4.0);
        self.text(style.centered(), rect.center(), rect.width - 2.0, content);
    }

    /// Draws a horizontal gauge that is filled to `level`, from 0 to 1.
    pub(super) fn gauge(&mut self, color: Color, rect: Rect, level: f64) {
        self.rect(Paint::Track, rect, 2.0);
        let width = rect.width * level.clamp(0.0, 1.0);
        self.rect(Paint::Solid(color), Rect { width, ..rect }, 2.0);
    }

    /// Draws a line with an arrowhead at `to`.
    pub(super) fn arrow(&mut self, color: Color, from: Point, to: Point) {
        let length = from.distance(to).max(1.0);
        let base = to.towards(from, 7.0 / length);
        let (dx, dy) = ((to.y - base.y) / 2.0, (base.x - to.x) / 2.0);
        self.line(Paint::Line(color), from, base);
        let [tip, left, right] = [to, base.shifted(dx, dy), base.shifted(-dx, -dy)].map(pair);
        self.path(Paint::Solid(color), format!("M{tip}L{left}L{right}Z"));
    }

    /// Draws a clockwise arc; `from` and `to` are in turns from the top.
    pub(super) fn arc(&mut self, paint: Paint, center: Point, radius: f64, from: f64, to: f64) {
        let to = to.min(from + 0.999);
        let [start, end] = [from, to].map(|turn| pair(on_circle(center, radius, turn)));
        let (large, radius) = (u8::from(to - from > 0.5), print(radius));
        self.path(
            paint,
            format!("M{start}A{radius} {radius} 0 {large} 1 {end}"),
        );
    }

    /// Draws a legend from `at` to the right. Entries that do not fit into `width` are left out.
    pub(super) fn legend(&mut self, at: Point, width: f64, entries: &[(Paint, &str)]) {
        let mut x = 0.0;
        for (paint, label) in entries {
            let end = x + 14.0 + Text::SMALL.width(label);
            if end > width {
                break;
            }
            self.rect(*paint, Rect::new(at.x + x, at.y - 5.0, 10.0, 10.0), 2.0);
            self.text(Text::SMALL, at.shifted(x + 14.0, 0.0), width, label);
            x = end + 8.0;
        }
    }
}

/// The point of a circle at `turn` turns clockwise from the top.
pub(super) fn on_circle(center: Point, radius: f64, turn: f64) -> Point {
    let (sin, cos) = libm::sincos(turn * TAU);
    center.shifted(radius * sin, -radius * cos)
}

fn pair(point: Point) -> String {
    format!("{} {}", print(point.x), print(point.y))
}
