//! The drawing primitives that all figures share, so that they look alike.

use std::f64::consts::TAU;

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::Style;

use super::targets::ClickTargets;
use crate::geometry::{Point, Rect};
use crate::number::append_coordinate;
use crate::scene::{Element, Group, Scene};

/// Below this width in pixels, a figure is laid out from top to bottom and has smaller text.
pub(crate) const NARROW_WIDTH: f64 = 480.0;

/// The size of ordinary text in a box of this size, in pixels.
pub(crate) fn font_size(width: f64, height: f64) -> f64 {
    if width < NARROW_WIDTH {
        11.0
    } else {
        (width / 76.0).min(height / 21.0).clamp(13.0, 22.0).floor()
    }
}

/// The number of words that a reader takes in beside a few cards or lanes.
const MAX_WORDS: usize = 52;

/// How a shape is painted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Paint {
    /// A light fill with an outline. Text can stand on it.
    Tint(Style),
    /// The fill of a tint, without its outline.
    Wash(Style),
    Solid(Style),
    Line(Style),
    Dashed(Style),
    /// A class of the style sheet.
    Class(&'static str),
}

impl Paint {
    fn class(self) -> String {
        const STYLES: [&str; 13] = [
            "plain", "accent", "good", "busy", "bad", "repeat", "idle", "network", "first",
            "second", "third", "fourth", "busy",
        ];
        let (kind, style) = match self {
            Self::Tint(style) => ("f-tint", style),
            Self::Wash(style) => ("f-tint f-solid", style),
            Self::Solid(style) => ("f-solid", style),
            Self::Line(style) => ("f-line", style),
            Self::Dashed(style) => ("f-line f-dashed", style),
            Self::Class(class) => return class.to_owned(),
        };
        [kind, " f-", STYLES[style as usize]].concat()
    }
}

/// The paint layers, from back to front. Moving shapes have separate layers, so the others stay the same between frames.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Layer {
    Wires,
    Shapes,
    Text,
    Tokens,
    Labels,
    Callout,
}

/// A scene that is being drawn.
pub(crate) struct Canvas {
    pub sheet: Rect,
    /// The size of ordinary text, in pixels. All other lengths derive from it.
    pub em: f64,
    /// True if requests flow from top to bottom.
    pub is_vertical: bool,
    /// The radius of a request, in ems.
    pub token_ems: f64,
    /// Labels are left out beyond this many words.
    pub max_words: usize,
    pub layer: Layer,
    pub targets: ClickTargets,
    /// The places that a label must not cover.
    pub taken: Vec<Rect>,
    /// The box of each line of text, which no token may cover.
    pub texts: Vec<Rect>,
    /// The boxes around the queues, threads and values of cards, which no label of a request may cover.
    pub contents: Vec<Rect>,
    /// The lines that must not cross a label.
    pub segments: Vec<[Point; 2]>,
    /// The number of words so far.
    pub words: usize,
    /// The prominence of the mark that is being drawn.
    pub prominence: Prominence,
    layers: [Vec<Element>; 6],
    /// The shapes that the current beat does not name. They lie behind the others of their layer.
    dimmed_layers: [Vec<Element>; 6],
}

impl Canvas {
    pub(crate) fn new(width: f64, height: f64, em: f64) -> Self {
        Self {
            sheet: Rect::new(0.0, 0.0, width, height),
            em,
            is_vertical: width < NARROW_WIDTH,
            token_ems: 0.97,
            max_words: MAX_WORDS,
            layer: Layer::Shapes,
            targets: ClickTargets::default(),
            taken: Vec::new(),
            segments: Vec::new(),
            words: 0,
            texts: Vec::new(),
            contents: Vec::new(),
            prominence: Prominence::Usual,
            layers: Default::default(),
            dimmed_layers: Default::default(),
        }
    }

    pub(crate) fn finish(self, label: String) -> (Scene, ClickTargets) {
        const CLASSES: [&str; 6] =
            ["f-wires", "f-shapes", "f-words", "f-tokens", "f-labels", "f-callout"];
        let mut scene = Scene::new("p-figure", self.sheet.width, self.sheet.height);
        for ((class, mut layer), dimmed) in
            CLASSES.into_iter().zip(self.layers).zip(self.dimmed_layers)
        {
            if !dimmed.is_empty() {
                layer.insert(0, Element::group("f-dimmed", Group::of(dimmed)));
            }
            scene.push(Element::group(class, Group::of(layer)));
        }
        scene.label = label;
        (scene, self.targets)
    }

    pub(crate) fn is_narrow(&self) -> bool {
        self.em < 13.0
    }

    /// The radius of a request.
    pub(crate) fn token_radius(&self) -> f64 {
        (self.em * self.token_ems).round()
    }

    /// Draws labels that must also stay clear of these boxes.
    pub(crate) fn draw_avoiding<T>(&mut self, boxes: &[Rect], draw: &dyn Fn(&mut Self) -> T) -> T {
        let first = self.taken.len();
        self.taken.extend(boxes);
        let result = draw(self);
        self.taken.drain(first..first + boxes.len());
        result
    }

    /// Draws a mark with its prominence. This is the one rule by which a beat dims all figures.
    pub(crate) fn draw_mark<T>(
        &mut self,
        prominence: Prominence,
        draw: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let outer = std::mem::replace(&mut self.prominence, prominence);
        let result = draw(self);
        self.prominence = outer;
        result
    }

    fn elements(&mut self) -> &mut Vec<Element> {
        let is_dimmed = self.prominence == Prominence::Dimmed;
        &mut (if is_dimmed { &mut self.dimmed_layers } else { &mut self.layers })
            [self.layer as usize]
    }

    pub(crate) fn push(&mut self, element: Element) {
        self.elements().push(element);
    }

    /// The number of elements in the current layer.
    pub(crate) fn element_count(&mut self) -> usize {
        self.elements().len()
    }

    /// Moves `count` elements of the current layer, from position `first`, to its front.
    pub(crate) fn bring_to_front(&mut self, first: usize, count: usize) {
        self.elements()[first..].rotate_left(count);
    }

    /// Adds a text above the shapes of the current layer.
    pub(crate) fn push_text(&mut self, element: Element) {
        self.layers[(self.layer as usize).max(Layer::Text as usize)].push(element);
    }

    /// Moves the text so far above the tokens.
    pub(crate) fn raise_text(&mut self) {
        let text = std::mem::take(&mut self.layers[Layer::Text as usize]);
        self.layers[Layer::Labels as usize].extend(text);
    }

    pub(crate) fn draw_rect(&mut self, paint: Paint, rect: Rect, radius: f64) {
        let [x, y, width, height] =
            [rect.x, rect.y, rect.width, rect.height].map(snap_to_half_pixel);
        self.push(Element::rect(
            paint.class(),
            Rect::new(x, y, width, height),
            snap_to_half_pixel(radius),
        ));
    }

    /// Hides what lies behind a shape. A dimmed shape lets its layer show through, so its ground goes in front of the wires.
    pub(crate) fn draw_ground(&mut self, rect: Rect, radius: f64) {
        let layer = self.layer;
        if self.prominence == Prominence::Dimmed {
            self.layer = Layer::Wires;
        }
        self.draw_mark(Prominence::Usual, |canvas| {
            canvas.draw_rect(Paint::Class("p-ground"), rect, radius);
        });
        self.layer = layer;
    }

    pub(crate) fn draw_circle(&mut self, paint: Paint, center: Point, radius: f64) {
        let center = Point::new(snap_to_half_pixel(center.x), snap_to_half_pixel(center.y));
        self.push(Element::circle(paint.class(), center, snap_to_half_pixel(radius)));
    }

    /// Fills a path, or strokes it with the width of its class.
    pub(crate) fn draw_path(&mut self, paint: Paint, path: Path) {
        if !path.0.is_empty() {
            self.push(Element::path(paint.class(), path.0));
        }
    }

    pub(crate) fn stroke(&mut self, paint: Paint, path: Path, width: f64) {
        if !path.0.is_empty() {
            self.push(Element::stroke(paint.class(), path.0, snap_to_half_pixel(width)));
        }
    }
}

/// Rounds to half pixels, which are precise enough and keep an animation small.
pub(crate) fn snap_to_half_pixel(value: f64) -> f64 {
    (value * 2.0).round() / 2.0
}

/// SVG path data. One path draws many shapes of a kind, which keeps the number of elements low.
#[derive(Clone, Debug, Default)]
pub(crate) struct Path(pub String);

impl Path {
    /// Adds a command with its points.
    pub(crate) fn add(&mut self, command: char, points: &[Point]) {
        self.0.push(command);
        for (index, value) in points.iter().flat_map(|point| [point.x, point.y]).enumerate() {
            if index > 0 {
                self.0.push(' ');
            }
            append_coordinate(&mut self.0, snap_to_half_pixel(value));
        }
    }

    /// Adds straight lines through points.
    pub(crate) fn add_polyline(&mut self, points: &[Point]) {
        self.add('M', points);
    }

    pub(crate) fn polyline(points: &[Point]) -> Self {
        let mut path = Self::default();
        path.add_polyline(points);
        path
    }

    /// Adds a dot as wide as the stroke.
    pub(crate) fn add_dot(&mut self, center: Point) {
        self.add('M', &[center]);
        self.0.push_str("h0");
    }

    pub(crate) fn add_rect(&mut self, rect: Rect) {
        let (left, right) = (Point::new(rect.x, rect.y), Point::new(rect.right(), rect.y));
        self.add_polyline(&[
            left,
            right,
            right.shifted(0.0, rect.height),
            left.shifted(0.0, rect.height),
        ]);
        self.0.push('Z');
    }

    pub(crate) fn add_cross(&mut self, center: Point, radius: f64) {
        for dy in [radius, -radius] {
            self.add_polyline(&[center.shifted(-radius, -dy), center.shifted(radius, dy)]);
        }
    }

    /// Adds a clockwise arc; `from` and `to` are in turns from the top.
    pub(crate) fn add_arc(&mut self, center: Point, radius: f64, from: f64, to: f64) {
        self.add('M', &[on_circle(center, radius, from)]);
        // Rounded ends would bend an arc of more than a third of a turn.
        for third in [1.0, 2.0, 3.0] {
            self.add('A', &[Point::new(radius, radius)]);
            self.0.push_str(" 0 0 1");
            self.add(' ', &[on_circle(center, radius, from + (to - from) * third / 3.0)]);
        }
    }
}

/// The point of a circle at `turn` turns clockwise from the top.
pub(crate) fn on_circle(center: Point, radius: f64, turn: f64) -> Point {
    let (sin, cos) = libm::sincos(turn * TAU);
    center.shifted(radius * sin, -radius * cos)
}
