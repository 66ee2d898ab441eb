//! Draws a history excerpt with one lane per process. Each operation is a bar that is wide enough for its label.
//!
//! ```text
//! client 0  |- write 1 -|  |- write 2 -|
//! client 1                                |- read -> 1 ^ -|        evidence is highlighted, the rest is dimmed
//! ```
//!
//! Numbered arrows show a dependency cycle between transactions.

use netsplit_analysis::views::{Bar, DependencyEdge, Excerpt, Lane};

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::operations::{evidence_marker, failure_marker, outline, tone_class};
use crate::scene::{Anchor, Element, Group, Scene};
use crate::typography::{Face, display_text};

/// Height of a line of text.
const LINE_HEIGHT: f64 = 16.0;
/// Padding around a bar's label.
const PAD: f64 = 8.0;
/// The space between lanes, as `(without arrows, with arrows)`.
const LANE_GAPS: (f64, f64) = (12.0, 34.0);
/// Minimum distance between consecutive events.
const MIN_EVENT_SPACING: f64 = 13.0;
/// Space for the marker of the violating operation.
const MARKER_WIDTH: f64 = 15.0;
/// Maximum number of characters per line in a bar.
const MAX_LINE_CHARS: usize = 34;
/// Maximum width of the process names.
const MAX_NAME_WIDTH: f64 = 110.0;

/// Draws an excerpt of an operation history. The scene is wider than `width` pixels if its labels need more space.
pub fn draw(excerpt: &Excerpt, width: f64) -> Scene {
    let name_widths = excerpt.lanes.iter().map(|lane| Face::Small.width(&lane.node));
    let left = name_widths.fold(0.0, f64::max).min(MAX_NAME_WIDTH) + 14.0;
    let event_positions = event_positions(excerpt, left, width);
    let painter = Painter { excerpt, event_positions };
    let tops = painter.lane_tops();
    let bottom = tops.last().copied().unwrap_or_default();
    let right = painter.event_positions.last().copied().unwrap_or(left);
    let mut scene = Scene::new("p-operations", right + 6.0, bottom + 24.0);
    scene.label = accessible_label(excerpt);
    for (lane, top) in excerpt.lanes.iter().zip(&tops) {
        scene.elements.extend(painter.draw_lane(lane, *top, left));
    }
    for (number, dependency) in (1..).zip(&excerpt.circle) {
        scene.elements.extend(painter.draw_dependency(dependency, number, &tops));
    }
    let at = Point::new(right, bottom + 18.0);
    let caption = "time \u{2192}";
    scene.push(Element::words("", Face::Small, at, Anchor::End, caption));
    scene
}

fn accessible_label(excerpt: &Excerpt) -> String {
    let bars = excerpt.lanes.iter().flat_map(|lane| &lane.bars);
    let evidence_bars = bars.filter(|bar| excerpt.proof.contains(&bar.request));
    let descriptions: Vec<&str> = evidence_bars.map(|bar| bar.says.as_str()).collect();
    if descriptions.is_empty() {
        return "Operations in the history".to_owned();
    }
    format!("Operations that prove the violation. {}.", descriptions.join(". "))
}

/// The x coordinate of each event, followed by the right edge. The positions fill at least `width`. If not all labels fit, only the labels of the
/// evidence get space.
fn event_positions(excerpt: &Excerpt, left: f64, width: f64) -> Vec<f64> {
    let available_width = width - 6.0 - left;
    let with_all_labels = min_positions(excerpt, |_| true);
    let fits = with_all_labels.last().is_some_and(|end| *end <= available_width);
    let event_positions = if fits || excerpt.proof.is_empty() {
        with_all_labels
    } else {
        min_positions(excerpt, |bar| excerpt.proof.contains(&bar.request))
    };
    let end = event_positions.last().copied().unwrap_or_default().max(1.0);
    let scale = (available_width / end).max(1.0);
    event_positions.into_iter().map(|x| left + x * scale).collect()
}

/// The tightest event positions that fit the labels of the bars that `needs_label` selects.
fn min_positions(excerpt: &Excerpt, needs_label: impl Fn(&Bar) -> bool) -> Vec<f64> {
    let event_count = excerpt.places as usize;
    let bars: Vec<&Bar> = excerpt.lanes.iter().flat_map(|lane| &lane.bars).collect();
    let mut event_positions = vec![0.0];
    for event in 1..=event_count {
        let ending_bars = bars.iter().filter(|bar| end_of(bar, event_count) == event);
        let labelled_bars = ending_bars.filter(|bar| needs_label(bar));
        let label_ends =
            labelled_bars.map(|bar| event_positions[bar.from as usize] + label_width(bar, excerpt));
        let next = label_ends.fold(event_positions[event - 1] + MIN_EVENT_SPACING, f64::max);
        event_positions.push(next);
    }
    event_positions
}

/// The event index at which a bar ends. An incomplete operation extends to the right edge.
fn end_of(bar: &Bar, event_count: usize) -> usize {
    bar.to.map_or(event_count, |to| to as usize)
}

/// The width that a bar's label needs.
fn label_width(bar: &Bar, excerpt: &Excerpt) -> f64 {
    let marker_width = if excerpt.last == Some(bar.request) { MARKER_WIDTH } else { 0.0 };
    let widths = label_lines(bar).map(|line| Face::Detail.width(&line));
    widths.fold(0.0, f64::max) + marker_width + 2.0 * PAD + 4.0
}

fn label_lines(bar: &Bar) -> impl Iterator<Item = String> + '_ {
    bar.label.lines().map(|line| display_text(line, MAX_LINE_CHARS))
}

fn lane_height(lane: &Lane) -> f64 {
    let lines = lane.bars.iter().map(|bar| bar.label.lines().count());
    lines.max().unwrap_or(1) as f64 * LINE_HEIGHT + PAD
}

struct Painter<'a> {
    excerpt: &'a Excerpt,
    event_positions: Vec<f64>,
}

impl Painter<'_> {
    /// The y coordinate of the top of each lane, followed by the bottom of the last lane.
    fn lane_tops(&self) -> Vec<f64> {
        let mut tops = Vec::new();
        let mut end = 0.0;
        for (number, lane) in self.excerpt.lanes.iter().enumerate() {
            let top = end + self.gap_above(lane, number == 0);
            end = top + lane_height(lane);
            tops.push(top);
        }
        tops.push(end);
        tops
    }

    /// The space above a lane, which is larger if dependency arrows pass through it.
    fn gap_above(&self, lane: &Lane, is_first: bool) -> f64 {
        let is_in_lane = |request: u32| lane.bars.iter().any(|bar| bar.request == request);
        let mut cycle = self.excerpt.circle.iter();
        let has_arrows = if is_first {
            cycle.any(|dependency| is_in_lane(dependency.from) && is_in_lane(dependency.to))
        } else {
            cycle.any(|dependency| is_in_lane(dependency.from) || is_in_lane(dependency.to))
        };
        if has_arrows { LANE_GAPS.1 } else { LANE_GAPS.0 }
    }

    fn draw_lane(&self, lane: &Lane, top: f64, left: f64) -> Vec<Element> {
        let middle = top + lane_height(lane) / 2.0;
        let right = self.event_positions.last().copied().unwrap_or(left);
        let (from, to) = (Point::new(left, middle), Point::new(right, middle));
        let name = Face::Small.fit(&lane.node, MAX_NAME_WIDTH).into_owned();
        let at = Point::new(left - 8.0, middle + 4.0);
        let mut elements = vec![
            Element::line("p-axis", from, to),
            Element::words("p-live", Face::Small, at, Anchor::End, name),
        ];
        for (index, bar) in lane.bars.iter().enumerate() {
            let next = lane.bars.get(index + 1);
            elements.push(self.draw_bar(bar, self.bar_bounds(bar, next, top, lane_height(lane))));
        }
        elements
    }

    /// The bounds of a bar. An incomplete operation extends to its process's next operation.
    fn bar_bounds(&self, bar: &Bar, next: Option<&Bar>, top: f64, height: f64) -> Rect {
        let x = self.event_positions[bar.from as usize];
        let end = self.event_positions[end_of(bar, self.excerpt.places as usize)];
        let end = next.map_or(end, |next| end.min(self.event_positions[next.from as usize] - 3.0));
        Rect::new(x, top, (end - x).max(4.0), height)
    }

    fn draw_bar(&self, bar: &Bar, rect: Rect) -> Element {
        let is_evidence = self.excerpt.proof.contains(&bar.request);
        let is_violation = self.excerpt.last == Some(bar.request);
        let mut children = vec![Element::rect("p-ground", rect, 3.0), outline(bar, rect)];
        children.extend(failure_marker(bar, rect));
        let marker_width = if is_violation { MARKER_WIDTH } else { 0.0 };
        if is_violation {
            let at = Point::new(rect.x + PAD + 5.0, rect.center().y);
            children.push(evidence_marker(at));
        }
        for (line, text) in (0..).zip(label_lines(bar)) {
            let fitted = Face::Detail.fit(&text, rect.width - marker_width - 1.5 * PAD);
            if fitted == text {
                let baseline = rect.y + f64::from(line) * LINE_HEIGHT + LINE_HEIGHT;
                let at = Point::new(rect.x + PAD + marker_width, baseline);
                children.push(Element::words("p-live", Face::Small, at, Anchor::Start, text));
            }
        }
        let element = Element::group(self.bar_class(bar, is_evidence), Group::of(children));
        element.titled(display_text(&bar.says, 240))
    }

    fn bar_class(&self, bar: &Bar, is_evidence: bool) -> String {
        let emphasis_class = match is_evidence {
            true => " is-proof",
            false if self.excerpt.proof.is_empty() => "",
            false => " is-aside",
        };
        format!("p-operation {}{emphasis_class}", tone_class(bar))
    }

    /// The bounds and lane index of an operation.
    fn locate_operation(&self, request: u32, tops: &[f64]) -> Option<(usize, Rect)> {
        let lanes = self.excerpt.lanes.iter().zip(tops).enumerate();
        let mut all_bars = lanes.flat_map(|(number, (lane, top))| {
            let bars = lane.bars.iter().enumerate();
            bars.map(move |(index, bar)| (number, lane, *top, index, bar))
        });
        let (number, lane, top, index, bar) = all_bars.find(|(.., bar)| bar.request == request)?;
        let rect = self.bar_bounds(bar, lane.bars.get(index + 1), top, lane_height(lane));
        Some((number, rect))
    }

    /// A numbered dependency arrow. Downward arrows attach on the left and upward arrows on the right, so that opposite arrows do not
    /// overlap.
    fn draw_dependency(
        &self,
        dependency: &DependencyEdge,
        number: u32,
        tops: &[f64],
    ) -> Vec<Element> {
        let endpoints = (
            self.locate_operation(dependency.from, tops),
            self.locate_operation(dependency.to, tops),
        );
        let (Some((from_lane, from)), Some((to_lane, to))) = endpoints else {
            return Vec::new();
        };
        let left = |rect: Rect| rect.x + (rect.width * 0.3).min(60.0);
        let right = |rect: Rect| rect.right() - (rect.width * 0.3).min(60.0);
        let (start, end, bow) = match from_lane.cmp(&to_lane) {
            std::cmp::Ordering::Less => {
                (Point::new(left(from), from.bottom()), Point::new(left(to), to.y), (1.0, -1.0))
            }
            std::cmp::Ordering::Greater => {
                (Point::new(right(from), from.y), Point::new(right(to), to.bottom()), (-1.0, 1.0))
            }
            std::cmp::Ordering::Equal => {
                (Point::new(right(from), from.y), Point::new(left(to), to.y), (-1.0, -1.0))
            }
        };
        draw_curved_arrow(start, end, bow, number)
    }
}

/// Length of the head of an arrow.
const ARROWHEAD_LENGTH: f64 = 8.0;

/// An arrow with vertical tangents. `bow` gives the vertical direction of the control point at each end.
fn draw_curved_arrow(start: Point, end: Point, bow: (f64, f64), number: u32) -> Vec<Element> {
    let head_base = end.shifted(0.0, ARROWHEAD_LENGTH * bow.1);
    let control_offset = ((head_base.y - start.y).abs() * 0.5).max(14.0);
    let controls = [
        start.shifted(0.0, control_offset * bow.0),
        head_base.shifted(0.0, control_offset * bow.1),
    ];
    let coordinates = |point: Point| format!("{} {}", print(point.x), print(point.y));
    let curve = format!(
        "M{}C{} {} {}",
        coordinates(start),
        coordinates(controls[0]),
        coordinates(controls[1]),
        coordinates(head_base)
    );
    let half_width = print(ARROWHEAD_LENGTH * 0.5);
    let head_length = print(-ARROWHEAD_LENGTH * bow.1);
    let tip = format!(
        "M{}l-{half_width} 0l{half_width} {head_length}l{half_width} {}Z",
        coordinates(head_base),
        print(ARROWHEAD_LENGTH * bow.1)
    );
    // The midpoint of a cubic Bézier curve.
    let bezier_midpoint = |a: f64, b: f64, c: f64, d: f64| (a + 3.0 * b + 3.0 * c + d) / 8.0;
    let at = Point::new(
        bezier_midpoint(start.x, controls[0].x, controls[1].x, head_base.x),
        bezier_midpoint(start.y, controls[0].y, controls[1].y, head_base.y),
    );
    let text = number.to_string();
    vec![
        Element::stroke("p-failed", curve, 2.0),
        Element::path("p-tip p-way-failure", tip),
        Element::circle("p-sign", at, 9.5),
        Element::words("p-sign-letter", Face::Digit, at.shifted(0.0, 4.3), Anchor::Middle, text),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::svg::to_text;
    use netsplit_analysis::views::excerpt;
    use netsplit_checker::verdicts::checker::{CheckOptions, parse_and_check};

    fn draw_history(events: &[(u32, &str, &str, &str)], width: f64) -> Scene {
        let lines = events.iter().map(|(process, kind, function, value)| {
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        });
        let text: String = lines.collect();
        let check_result =
            parse_and_check(text.as_bytes(), &CheckOptions::default(), |_| {}).unwrap();
        draw(&excerpt(&check_result), width)
    }

    const STALE_READ: [(u32, &str, &str, &str); 8] = [
        (2, "invoke", "read", "nil"),
        (2, "ok", "read", "nil"),
        (0, "invoke", "write", "1"),
        (0, "ok", "write", "1"),
        (0, "invoke", "write", "\"a value that is quite long\""),
        (0, "ok", "write", "\"a value that is quite long\""),
        (1, "invoke", "read", "nil"),
        (1, "ok", "read", "1"),
    ];

    #[test]
    fn evidence_labels_fit_at_any_width() {
        for width in [100.0, 360.0, 1200.0] {
            let scene = draw_history(&STALE_READ, width);
            let text = to_text(&scene);
            assert!(scene.width >= width - 1.0, "{}", scene.width);
            assert!(text.contains(">write a value that is quite long</text>"), "{text}");
            assert!(text.contains(">read \u{2192} 1</text>"), "{text}");
            assert_eq!(text.matches("is-proof").count(), 3);
            assert_eq!(text.matches("is-aside").count(), 1);
        }
    }

    #[test]
    fn the_kind_of_an_operation_selects_its_colour() {
        let mut transactions = Vec::new();
        for value in ["[[:r x []] [:append x 1]]", "[[:r x [1]]]", "[[:append x 2]]"] {
            transactions.extend([(0, "invoke", "txn", value), (0, "ok", "txn", value)]);
        }
        for (events, counts) in [(&STALE_READ[..], [2, 2]), (&transactions, [1, 2])] {
            let text = to_text(&draw_history(events, 600.0));
            let count = |class| text.matches(&format!("p-operation {class}")).count();
            assert_eq!(["is-read", "is-write"].map(count), counts);
        }
    }

    #[test]
    fn a_cycle_has_an_arrow_for_each_dependency() {
        let write_skew = [
            (0, "invoke", "txn", "[[:r x nil] [:append y 1]]"),
            (1, "invoke", "txn", "[[:r y nil] [:append x 2]]"),
            (0, "ok", "txn", "[[:r x []] [:append y 1]]"),
            (1, "ok", "txn", "[[:r y []] [:append x 2]]"),
            (2, "invoke", "txn", "[[:r x nil] [:r y nil]]"),
            (2, "ok", "txn", "[[:r x [2]] [:r y [1]]]"),
        ];
        let text = to_text(&draw_history(&write_skew, 600.0));
        assert_eq!(text.matches("p-failed").count(), 2, "{text}");
        assert!(!text.contains("NaN"));
    }
}
