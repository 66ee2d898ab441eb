//! A scene: a size in pixels and a list of shapes.
//!
//! A shape says where it is and which classes it has; the style sheet says how it looks. [`Element::tag`],
//! [`Element::attributes`], [`Element::text`] and [`Element::children`] are all that a renderer needs, so that SVG
//! text and a virtual DOM cannot drift apart.

use std::borrow::Cow;

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::typography::Face;

/// The prefix of a class that overrides a text's font size in pixels, as in `f-size-17`. It must be the element's last class.
pub(crate) const SIZE_CLASS_PREFIX: &str = "f-size-";

/// A picture: a list of shapes and the canvas size.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Scene {
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels.
    pub height: f64,
    /// CSS classes of the root element.
    pub class: Cow<'static, str>,
    /// The text alternative for screen readers.
    pub label: String,
    /// True if the scene has selectable parts; otherwise it is a single image.
    pub interactive: bool,
    /// Elements from back to front.
    pub elements: Vec<Element>,
}

/// An element of a scene: a shape with its CSS classes.
#[derive(Clone, PartialEq, Debug)]
pub struct Element {
    /// CSS classes.
    pub class: Cow<'static, str>,
    /// A key that identifies the element across animation frames, for virtual DOM diffing.
    pub key: Option<String>,
    /// The tooltip text.
    pub title: Option<String>,
    /// The geometry.
    pub shape: Shape,
}

/// The geometry of an element.
#[derive(Clone, PartialEq, Debug)]
pub enum Shape {
    /// A rectangle, with rounded corners if the radius is not zero.
    Rect {
        /// The position and size.
        rect: Rect,
        /// The corner radius, in pixels.
        radius: f64,
    },
    /// A circle.
    Circle {
        /// The centre.
        center: Point,
        /// The radius, in pixels.
        radius: f64,
    },
    /// A straight line.
    Line {
        /// The start point.
        from: Point,
        /// The end point.
        to: Point,
    },
    /// An SVG path.
    Path {
        /// SVG path data.
        data: String,
        /// An explicit stroke width in pixels; `None` to use the width from the CSS class.
        stroke: Option<f64>,
    },
    /// One line of text.
    Text {
        /// The anchor point on the text's baseline.
        at: Point,
        /// The alignment relative to `at`.
        anchor: Anchor,
        /// The font size and weight.
        face: Face,
        /// The text to display.
        content: String,
    },
    /// A group of elements.
    Group(Group),
}

/// Horizontal text alignment, as in SVG's `text-anchor`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Anchor {
    /// The text starts at the anchor point.
    #[default]
    Start,
    /// The text is centred on the anchor point.
    Middle,
    /// The text ends at the anchor point.
    End,
}

/// A group of elements, rendered as an SVG `g` element.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Group {
    /// A data attribute that identifies the group, such as `("data-node", "app")`.
    pub data: Option<(&'static str, String)>,
    /// The ARIA role, such as `button`.
    pub role: Option<&'static str>,
    /// The `aria-label`: a one-sentence description for assistive technology.
    pub label: Option<String>,
    /// The `tabindex`: `Some(0)` for a tab stop, or `Some(-1)` for programmatic focus only.
    pub tabindex: Option<i32>,
    /// The `aria-pressed` state of a button, which is true if the group is selected.
    pub pressed: Option<bool>,
    /// True if the group is hidden from assistive technology.
    pub hidden: bool,
    /// The child elements, from back to front.
    pub children: Vec<Element>,
}

impl Scene {
    /// An empty scene.
    pub fn new(class: &'static str, width: f64, height: f64) -> Self {
        Self {
            width: width.max(1.0),
            height: height.max(1.0),
            class: class.into(),
            ..Self::default()
        }
    }

    /// Attributes of the `svg` element.
    pub fn attributes(&self) -> Vec<(&'static str, String)> {
        let (width, height) = (print(self.width), print(self.height));
        let role = if self.interactive { "group" } else { "img" };
        vec![
            ("class", format!("p-scene {}", self.class)),
            ("viewBox", format!("0 0 {width} {height}")),
            ("width", width),
            ("height", height),
            ("role", role.to_owned()),
            ("aria-label", self.label.clone()),
        ]
    }

    /// Appends an element, which is drawn on top of all earlier ones.
    pub fn push(&mut self, element: Element) {
        self.elements.push(element);
    }
}

impl Element {
    fn new(class: impl Into<Cow<'static, str>>, shape: Shape) -> Self {
        Self { class: class.into(), key: None, title: None, shape }
    }

    /// A rectangle.
    pub fn rect(class: impl Into<Cow<'static, str>>, rect: Rect, radius: f64) -> Self {
        Self::new(class, Shape::Rect { rect, radius })
    }

    /// A circle.
    pub fn circle(class: impl Into<Cow<'static, str>>, center: Point, radius: f64) -> Self {
        Self::new(class, Shape::Circle { center, radius })
    }

    /// A straight line.
    pub fn line(class: impl Into<Cow<'static, str>>, from: Point, to: Point) -> Self {
        Self::new(class, Shape::Line { from, to })
    }

    /// A path whose stroke width comes from its CSS class.
    pub fn path(class: impl Into<Cow<'static, str>>, data: String) -> Self {
        Self::new(class, Shape::Path { data, stroke: None })
    }

    /// A path with an explicit stroke width.
    pub(crate) fn stroke(class: impl Into<Cow<'static, str>>, data: String, width: f64) -> Self {
        let stroke = Some(width);
        Self::new(class, Shape::Path { data, stroke })
    }

    /// Creates a single-line text element. The CSS class of `face` is added to `class`.
    pub fn words(
        class: impl Into<Cow<'static, str>>,
        face: Face,
        at: Point,
        anchor: Anchor,
        content: impl Into<String>,
    ) -> Self {
        let content = content.into();
        Self::new(class, Shape::Text { at, anchor, face, content })
    }

    /// Creates an element that renders `group` as an SVG `g` element.
    pub fn group(class: impl Into<Cow<'static, str>>, group: Group) -> Self {
        Self::new(class, Shape::Group(group))
    }

    /// Sets the key that identifies this element across animation frames, for virtual DOM diffing.
    #[must_use]
    pub fn keyed(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Sets this element's tooltip text.
    #[must_use]
    pub(crate) fn titled(mut self, title: impl Into<String>) -> Self {
        self.title = Some(title.into());
        self
    }

    /// The SVG tag name.
    pub fn tag(&self) -> &'static str {
        match self.shape {
            Shape::Rect { .. } => "rect",
            Shape::Circle { .. } => "circle",
            Shape::Line { .. } => "line",
            Shape::Path { .. } => "path",
            Shape::Text { .. } => "text",
            Shape::Group(_) => "g",
        }
    }

    /// The names of all attributes that an element with this SVG tag can have, for diffing two elements.
    pub fn names(&self) -> &'static [&'static str] {
        match self.shape {
            Shape::Rect { .. } => &["class", "x", "y", "width", "height", "rx"],
            Shape::Circle { .. } => &["class", "cx", "cy", "r"],
            Shape::Line { .. } => &["class", "x1", "y1", "x2", "y2"],
            Shape::Path { .. } => &["class", "d", "stroke-width"],
            Shape::Text { .. } => &["class", "x", "y", "font-size", "text-anchor"],
            Shape::Group(_) => &[
                "class",
                "data-node",
                "data-process",
                "data-call",
                "data-part",
                "data-message",
                "data-lane",
                "data-request",
                "data-event",
                "data-fault",
                "data-value",
                "data-column",
                "data-zone",
                "data-link",
                "data-cell",
                "role",
                "aria-label",
                "tabindex",
                "aria-pressed",
                "aria-hidden",
            ],
        }
    }

    /// The element's SVG attributes as `(name, value)` pairs. They include `class`, but not the key or the tooltip.
    pub fn attributes(&self) -> Vec<(&'static str, String)> {
        let mut attributes = vec![("class", self.classes())];
        attributes.retain(|(_, value)| !value.is_empty());
        attributes.append(&mut self.shape.attributes());
        if let Some((_, size)) = self.split_size_class()
            && let Some((_, value)) = attributes.iter_mut().find(|(name, _)| *name == "font-size")
        {
            size.clone_into(value);
        }
        attributes
    }

    /// For a text that overrides its font size, returns `(other classes, font size)`.
    fn split_size_class(&self) -> Option<(&str, &str)> {
        self.text()?;
        let (classes, last_class) = self.class.rsplit_once(' ')?;
        Some((classes, last_class.strip_prefix(SIZE_CLASS_PREFIX)?))
    }

    /// The text of a text element.
    pub fn text(&self) -> Option<&str> {
        match &self.shape {
            Shape::Text { content, .. } => Some(content),
            _ => None,
        }
    }

    /// The elements of a group.
    pub fn children(&self) -> &[Self] {
        match &self.shape {
            Shape::Group(group) => &group.children,
            _ => &[],
        }
    }

    fn classes(&self) -> String {
        match &self.shape {
            Shape::Text { face, .. } if self.class.is_empty() => face.class().to_owned(),
            Shape::Text { face, .. } => {
                let classes = self.split_size_class().map_or(&*self.class, |(classes, _)| classes);
                [face.class(), " ", classes].concat()
            }
            _ => self.class.clone().into_owned(),
        }
    }
}

impl Shape {
    fn attributes(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Rect { rect, radius } => rect_attributes(rect, *radius),
            Self::Circle { center, radius } => {
                vec![("cx", print(center.x)), ("cy", print(center.y)), ("r", print(*radius))]
            }
            Self::Line { from, to } => vec![
                ("x1", print(from.x)),
                ("y1", print(from.y)),
                ("x2", print(to.x)),
                ("y2", print(to.y)),
            ],
            Self::Path { data, stroke } => path_attributes(data, *stroke),
            Self::Text { at, anchor, face, .. } => text_attributes(*at, *anchor, *face),
            Self::Group(group) => group.attributes(),
        }
    }
}

fn rect_attributes(rect: &Rect, radius: f64) -> Vec<(&'static str, String)> {
    let mut attributes = vec![
        ("x", print(rect.x)),
        ("y", print(rect.y)),
        ("width", print(rect.width.max(0.0))),
        ("height", print(rect.height.max(0.0))),
    ];
    if radius > 0.0 {
        attributes.push(("rx", print(radius)));
    }
    attributes
}

fn path_attributes(data: &str, stroke: Option<f64>) -> Vec<(&'static str, String)> {
    let mut attributes = vec![("d", data.to_owned())];
    attributes.extend(stroke.map(|width| ("stroke-width", print(width))));
    attributes
}

fn text_attributes(at: Point, anchor: Anchor, face: Face) -> Vec<(&'static str, String)> {
    let mut attributes =
        vec![("x", print(at.x)), ("y", print(at.y)), ("font-size", print(face.size()))];
    match anchor {
        Anchor::Start => {}
        Anchor::Middle => attributes.push(("text-anchor", "middle".to_owned())),
        Anchor::End => attributes.push(("text-anchor", "end".to_owned())),
    }
    attributes
}

impl Group {
    /// A group of these elements, without any attributes.
    pub fn of(children: Vec<Element>) -> Self {
        Self { children, ..Self::default() }
    }

    fn attributes(&self) -> Vec<(&'static str, String)> {
        let mut attributes = Vec::new();
        attributes.extend(self.data.clone());
        attributes.extend(self.role.map(|role| ("role", role.to_owned())));
        attributes.extend(self.label.clone().map(|label| ("aria-label", label)));
        attributes.extend(self.tabindex.map(|index| ("tabindex", index.to_string())));
        attributes.extend(self.pressed.map(|is_pressed| ("aria-pressed", is_pressed.to_string())));
        attributes.extend(self.hidden.then(|| ("aria-hidden", "true".to_owned())));
        attributes
    }
}
