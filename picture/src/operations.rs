//! Operations as bars in lanes, from invocation to completion.
//!
//! The picture does not rely on colour: `r` and `w` mark reads and writes, a cross a failure, an open end an unknown outcome, and a
//! triangle the evidence for a verdict.

use netsplit_analysis::views::{Bar, Lane, Operations};
use netsplit_base::panel::Tone;
use netsplit_base::params::counted;

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::scene::{Anchor, Element, Group, Scene};
use crate::time_axis::TimeAxis;
use crate::time_range::{FOOTER_HEIGHT, HEADER_HEIGHT, TimeRangeOptions};
use crate::typography::{Face, display_text, name};

/// Height of a lane.
const LANE_HEIGHT: f64 = 24.0;
/// Height of a bar.
const BAR_HEIGHT: f64 = 17.0;
/// Narrowest bar.
const MIN_BAR_WIDTH: f64 = 4.0;

/// The operations to highlight.
#[derive(Clone, Copy, Debug, Default)]
pub struct Highlight<'a> {
    /// Ids of the requests that demonstrate a check's result, such as a consistency violation. All others are dimmed.
    pub evidence: &'a [u32],
    /// The id of the request that the user has selected, if any.
    pub chosen: Option<u32>,
}

/// Draws an operation timeline, with one bar per operation. The height depends on the number of rows.
pub fn draw(
    operations: &Operations,
    highlight: Highlight<'_>,
    options: &TimeRangeOptions<'_>,
) -> Scene {
    let lanes = &operations.lanes;
    let lanes_height = lanes.len().max(1) as f64 * LANE_HEIGHT;
    let plot = options.plot_area(lanes_height);
    let mut scene =
        Scene::new("p-operations", options.width, lanes_height + HEADER_HEIGHT + FOOTER_HEIGHT);
    scene.interactive = options.interactive;
    scene.label = accessible_label(operations, highlight);
    scene.elements.extend(options.draw_background(plot));
    scene.elements.extend(lane_labels(lanes, plot));
    scene.elements.extend(options.draw_fault_labels());
    let painter = Painter {
        axis: options.axis(),
        highlight,
        interactive: options.interactive,
        tab_stop: tab_stop(operations, highlight),
    };
    for (index, lane) in lanes.iter().enumerate() {
        let top = plot.y + index as f64 * LANE_HEIGHT + (LANE_HEIGHT - BAR_HEIGHT) / 2.0;
        scene.elements.extend(painter.draw_lane(lane, top, options));
    }
    scene.elements.extend(options.cursor_line(plot));
    scene
}

fn accessible_label(operations: &Operations, highlight: Highlight<'_>) -> String {
    let bars: usize = operations.lanes.iter().map(|lane| lane.bars.len()).sum();
    let is_in_evidence = |bar: &&Bar| highlight.evidence.contains(&bar.request);
    let all_bars = operations.lanes.iter().flat_map(|lane| &lane.bars);
    let evidence_clause = match all_bars.filter(is_in_evidence).count() {
        0 => String::new(),
        evidence_count => format!(", with {evidence_count} marked as evidence"),
    };
    format!(
        "{} from {:.3} s to {:.3} s{evidence_clause}",
        counted(bars, "operation"),
        operations.from,
        operations.to
    )
}

/// The request that is the tab stop: the selected one, else the first evidence, else the earliest.
fn tab_stop(operations: &Operations, highlight: Highlight<'_>) -> Option<u32> {
    let bars = || operations.lanes.iter().flat_map(|lane| &lane.bars);
    let exists = |request: &u32| bars().any(|bar| bar.request == *request);
    let first_evidence = highlight.evidence.iter().copied().find(exists);
    let earliest = || bars().min_by(|left, right| left.from.total_cmp(&right.from));
    let selected = highlight.chosen.filter(exists);
    selected.or(first_evidence).or_else(|| earliest().map(|bar| bar.request))
}

/// Draws the lane labels, and a separator line between the lanes of different nodes.
fn lane_labels(lanes: &[Lane], plot: Rect) -> Vec<Element> {
    let mut elements = Vec::new();
    let mut previous_node: Option<&str> = None;
    for (index, lane) in lanes.iter().enumerate() {
        let top = plot.y + index as f64 * LANE_HEIGHT;
        let is_new_node = previous_node != Some(&lane.node);
        previous_node = Some(&lane.node);
        if is_new_node {
            let (from, to) = (Point::new(4.0, top), Point::new(plot.right(), top));
            elements.push(Element::line("p-axis", from, to));
        }
        let text = match lane.user {
            Some(user) => format!("{} {user}", name(&lane.node)),
            None if is_new_node => name(&lane.node),
            None => continue,
        };
        let text = Face::Small.fit(&text, plot.x - 14.0).into_owned();
        let at = Point::new(plot.x - 8.0, top + LANE_HEIGHT / 2.0 + 4.0);
        elements.push(Element::words("p-live", Face::Small, at, Anchor::End, text));
    }
    let end = plot.bottom();
    let (from, to) = (Point::new(plot.x, end), Point::new(plot.right(), end));
    elements.push(Element::line("p-axis", from, to));
    elements
}

struct Painter<'a> {
    axis: TimeAxis,
    highlight: Highlight<'a>,
    interactive: bool,
    tab_stop: Option<u32>,
}

impl Painter<'_> {
    fn draw_lane(&self, lane: &Lane, top: f64, options: &TimeRangeOptions<'_>) -> Vec<Element> {
        let is_visible =
            |bar: &&Bar| options.is_range_visible(bar.from, bar.to.unwrap_or(f64::INFINITY));
        let bars: Vec<&Bar> = lane.bars.iter().filter(is_visible).collect();
        let mut elements = Vec::new();
        for (index, bar) in bars.iter().enumerate() {
            let next = bars.get(index + 1);
            let max_x = next.map_or(self.axis.right, |next| self.axis.x(next.from) - 3.0);
            elements.push(self.draw_bar(bar, top, max_x));
        }
        elements
    }

    fn draw_bar(&self, bar: &Bar, top: f64, max_x: f64) -> Element {
        let from = self.axis.x(bar.from);
        let to = bar.to.map_or(self.axis.right, |to| self.axis.x(to));
        let rect = Rect::new(from, top, (to - from).max(MIN_BAR_WIDTH), BAR_HEIGHT);
        let is_evidence = self.highlight.evidence.contains(&bar.request);
        let mut children =
            vec![Element::rect("p-touch", touch_target(rect), 0.0), outline(bar, rect)];
        children.extend(failure_marker(bar, rect));
        let marker_width = if is_evidence { 13.0 } else { 0.0 };
        if is_evidence {
            children.push(evidence_marker(Point::new(rect.x + 8.0, rect.center().y)));
        }
        children.extend(bar_label(bar, rect, marker_width, max_x));
        let is_selected = self.highlight.chosen == Some(bar.request);
        let group = Group {
            data: Some(("data-request", bar.request.to_string())),
            role: self.interactive.then_some("button"),
            label: self.interactive.then(|| bar.says.clone()),
            tabindex: self.interactive.then(|| self.tabindex(bar.request)),
            pressed: self.interactive.then_some(is_selected),
            hidden: false,
            children,
        };
        let element = Element::group(self.bar_class(bar, is_evidence, is_selected), group);
        element.keyed(format!("{}-{}", bar.request, bar.from)).titled(display_text(&bar.says, 240))
    }

    fn tabindex(&self, request: u32) -> i32 {
        if self.tab_stop == Some(request) { 0 } else { -1 }
    }

    fn bar_class(&self, bar: &Bar, is_evidence: bool, is_selected: bool) -> String {
        let mut class = format!("p-press p-operation {}", tone_class(bar));
        if is_evidence {
            class.push_str(" is-proof");
        } else if !self.highlight.evidence.is_empty() && !is_selected {
            class.push_str(" is-aside");
        }
        if is_selected {
            class.push_str(" is-selected");
        }
        class
    }
}

/// The class that selects a bar's colour.
pub(crate) fn tone_class(bar: &Bar) -> &'static str {
    match bar.tone {
        Tone::Plain => "is-read",
        Tone::Good => "is-write",
        Tone::Busy => "is-busy",
        Tone::Bad => "is-bad",
    }
}

/// A bar's touch target, which is as high as its lane.
fn touch_target(bar: Rect) -> Rect {
    let width = bar.width.max(8.0);
    Rect::around(bar.center(), width, LANE_HEIGHT)
}

/// A bar's outline, open on the right if the outcome is unknown.
pub(crate) fn outline(bar: &Bar, rect: Rect) -> Element {
    if !bar.open {
        return Element::rect("p-operation-bar", rect, 3.0);
    }
    let (left, right) = (print(rect.x), print(rect.right()));
    let (top, bottom) = (print(rect.y), print(rect.bottom()));
    Element::path("p-operation-bar", format!("M{right} {top}H{left}V{bottom}H{right}"))
}

/// A cross at the end of a failed operation.
pub(crate) fn failure_marker(bar: &Bar, rect: Rect) -> Option<Element> {
    (bar.tone == Tone::Bad && bar.to.is_some()).then(|| {
        let (x, y) = (print(rect.right() - 3.5), print(rect.center().y - 3.5));
        Element::path("p-break", format!("M{x} {y}l7 7m0 -7l-7 7"))
    })
}

pub(crate) fn evidence_marker(at: Point) -> Element {
    let (x, y) = (print(at.x), print(at.y - 5.0));
    Element::path("p-proof", format!("M{x} {y}l5.5 10l-11 0Z"))
}

/// Draws a bar's label inside the bar or, if it does not fit, to the right of the bar. Returns `None` if it would extend past `max_x`.
fn bar_label(bar: &Bar, rect: Rect, marker_width: f64, max_x: f64) -> Option<Element> {
    let text = display_text(&bar.label, 40);
    let width = Face::Small.width(&text);
    let baseline = rect.center().y + 3.9;
    let cross_width = if bar.tone == Tone::Bad { 6.0 } else { 0.0 };
    let x = if marker_width + width + 9.0 + cross_width <= rect.width {
        rect.x + marker_width + 5.0
    } else {
        let outside_x = rect.right().max(rect.x + marker_width + 2.0) + 5.0 + cross_width;
        (outside_x + width <= max_x).then_some(outside_x)?
    };
    let at = Point::new(x, baseline);
    Some(Element::words("p-live", Face::Small, at, Anchor::Start, text))
}
