//! Draws a history excerpt with one lane per process. Each operation is a bar that is wide enough for its label.
//!
//! ```text
//! client 0  |- write 1 -|  |- write 2 -|
//! client 1                                |- read -> 1 ^ -|        evidence is highlighted, the rest is dimmed
//! ```
//!
//! Numbered arrows show a dependency cycle between transactions.

use netsplit_analysis::views::{Bar, Because, Excerpt, Lane};
use netsplit_base::panel::Tone;

use crate::geometry::{Point, Rect};
use crate::lettering::{Face, shown};
use crate::number::print;
use crate::operations::{end, outline, triangle};
use crate::scene::{Anchor, Element, Group, Scene};

/// Height of a line of text.
const LINE_HEIGHT: f64 = 16.0;
/// Padding around a bar's label.
const PAD: f64 = 8.0;
/// Space between lanes, without and with arrows.
const GAP: (f64, f64) = (12.0, 34.0);
/// Minimum distance between consecutive events.
const STEP: f64 = 13.0;
/// Space for the marker of the violating operation.
const MARKER_WIDTH: f64 = 15.0;
/// Maximum number of characters per line in a bar.
const MAX_LINE_CHARS: usize = 34;
/// Maximum width of the process names.
const MAX_NAME_WIDTH: f64 = 110.0;

/// Draws an excerpt of an operation history. The scene is wider than `width` pixels if its labels need more space.
pub fn draw(excerpt: &Excerpt, width: f64) -> Scene {
    let names = excerpt
        .lanes
        .iter()
        .map(|lane| Face::Small.width(&lane.node));
    let left = names.fold(0.0, f64::max).min(MAX_NAME_WIDTH) + 14.0;
    let event_positions = event_positions(excerpt, left, width);
    let painter = Painter {
        excerpt,
        event_positions,
    };
    let tops = painter.tops();
    let bottom = tops.last().copied().unwrap_or_default();
    let right = painter.event_positions.last().copied().unwrap_or(left);
    let mut scene = Scene::new("p-operations", right + 6.0, bottom + 24.0);
    scene.label = label(excerpt);
    for (lane, top) in excerpt.lanes.iter().zip(&tops) {
        scene.elements.extend(painter.lane(lane, *top, left));
    }
    for (number, dependency) in (1..).zip(&excerpt.circle) {
        scene
            .elements
            .extend(painter.arrow(dependency, number, &tops));
    }
    let at = Point::new(right, bottom + 18.0);
    let words = "time \u{2192}";
    scene.push(Element::words("", Face::Small, at, Anchor::End, words));
    scene
}

fn label(excerpt: &Excerpt) -> String {
    let bars = excerpt.lanes.iter().flat_map(|lane| &lane.bars);
    let proof = bars.filter(|bar| excerpt.proof.contains(&bar.request));
    let says: Vec<&str> = proof.map(|bar| bar.says.as_str()).collect();
    if says.is_empty() {
        return "Operations in the history".to_owned();
    }
    format!("Operations that prove the violation. {}.", says.join(". "))
}

/// The x coordinate of each event, then of the right edge, filling at least `width`. If not all labels fit, only those of the evidence get
/// space.
fn event_positions(excerpt: &Excerpt, left: f64, width: f64) -> Vec<f64> {
    let wanted = width - 6.0 - left;
    let with_all_labels = min_positions(excerpt, |_| true);
    let fits = with_all_labels.last().is_some_and(|end| *end <= wanted);
    let event_positions = if fits || excerpt.proof.is_empty() {
        with_all_labels
    } else {
        min_positions(excerpt, |bar| excerpt.proof.contains(&bar.request))
    };
    let end = event_positions.last().copied().unwrap_or_default().max(1.0);
    let stretch = (wanted / end).max(1.0);
    event_positions
        .into_iter()
        .map(|x| left + x * stretch)
        .collect()
}

/// The tightest event positions that fit the labels of the bars that `is_read` selects.
fn min_positions(excerpt: &Excerpt, is_read: impl Fn(&Bar) -> bool) -> Vec<f64> {
    let places = excerpt.places as usize;
    let bars: Vec<&Bar> = excerpt.lanes.iter().flat_map(|lane| &lane.bars).collect();
    let mut event_positions = vec![0.0];
    for place in 1..=places {
        let ending = bars.iter().filter(|bar| end_of(bar, places) == place);
        let ending = ending.filter(|bar| is_read(bar));
        let needed =
            ending.map(|bar| event_positions[bar.from as usize] + label_width(bar, excerpt));
        let next = needed.fold(event_positions[place - 1] + STEP, f64::max);
        event_positions.push(next);
    }
    event_positions
}

/// The event index at which a bar ends. An incomplete operation extends to the right edge.
fn end_of(bar: &Bar, places: usize) -> usize {
    bar.to.map_or(places, |to| to as usize)
}

/// The width that a bar's label needs.
fn label_width(bar: &Bar, excerpt: &Excerpt) -> f64 {
    let mark = if excerpt.last == Some(bar.request) {
        MARKER_WIDTH
    } else {
        0.0
    };
    let widths = lines(bar).map(|line| Face::Detail.width(&line));
    widths.fold(0.0, f64::max) + mark + 2.0 * PAD + 4.0
}

fn lines(bar: &Bar) -> impl Iterator<Item = String> + '_ {
    bar.label.lines().map(|line| shown(line, MAX_LINE_CHARS))
}

fn height(lane: &Lane) -> f64 {
    let lines = lane.bars.iter().map(|bar| bar.label.lines().count());
    lines.max().unwrap_or(1) as f64 * LINE_HEIGHT + PAD
}

struct Painter<'a> {
    excerpt: &'a Excerpt,
    event_positions: Vec<f64>,
}

impl Painter<'_> {
    /// The top of each lane, and the end of the last.
    fn tops(&self) -> Vec<f64> {
        let (mut tops, mut end) = (Vec::new(), 0.0);
        for (number, lane) in self.excerpt.lanes.iter().enumerate() {
            let top = end + self.gap(lane, number == 0);
            end = top + height(lane);
            tops.push(top);
        }
        tops.push(end);
        tops
    }

    /// The space above a lane, which is larger if dependency arrows pass through it.
    fn gap(&self, lane: &Lane, is_first: bool) -> f64 {
        let has = |request: u32| lane.bars.iter().any(|bar| bar.request == request);
        let mut circle = self.excerpt.circle.iter();
        let has_arrows = if is_first {
            circle.any(|dependency| has(dependency.from) && has(dependency.to))
        } else {
            circle.any(|dependency| has(dependency.from) || has(dependency.to))
        };
        if has_arrows { GAP.1 } else { GAP.0 }
    }

    fn lane(&self, lane: &Lane, top: f64, left: f64) -> Vec<Element> {
        let middle = top + height(lane) / 2.0;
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
            elements.push(self.bar(bar, self.rect(bar, next, top, height(lane))));
        }
        elements
    }

    /// The bounds of a bar. An incomplete operation extends to its process's next operation.
    fn rect(&self, bar: &Bar, next: Option<&Bar>, top: f64, height: f64) -> Rect {
        let x = self.event_positions[bar.from as usize];
        let end = self.event_positions[end_of(bar, self.excerpt.places as usize)];
        let end = next.map_or(end, |next| {
            end.min(self.event_positions[next.from as usize] - 3.0)
        });
        Rect::new(x, top, (end - x).max(4.0), height)
    }

    fn bar(&self, bar: &Bar, rect: Rect) -> Element {
        let is_evidence = self.excerpt.proof.contains(&bar.request);
        let is_last = self.excerpt.last == Some(bar.request);
        let mut children = vec![Element::rect("p-ground", rect, 3.0), outline(bar, rect)];
        children.extend(end(bar, rect));
        let mark = if is_last { MARKER_WIDTH } else { 0.0 };
        if is_last {
            let at = Point::new(rect.x + PAD + 5.0, rect.center().y);
            children.push(triangle(at));
        }
        for (line, words) in (0..).zip(lines(bar)) {
            let fitted = Face::Detail.fit(&words, rect.width - mark - 1.5 * PAD);
            if fitted == words {
                let base = rect.y + f64::from(line) * LINE_HEIGHT + LINE_HEIGHT;
                let at = Point::new(rect.x + PAD + mark, base);
                children.push(Element::words(
                    "p-live",
                    Face::Small,
                    at,
                    Anchor::Start,
                    words,
                ));
            }
        }
        let element = Element::group(self.class(bar, is_evidence), Group::of(children));
        element.titled(shown(&bar.says, 240))
    }

    fn class(&self, bar: &Bar, is_evidence: bool) -> String {
        let look = match bar.tone {
            Tone::Plain | Tone::Good if bar.label.starts_with("read") => "is-read",
            Tone::Plain | Tone::Good => "is-write",
            Tone::Busy => "is-busy",
            Tone::Bad => "is-bad",
        };
        let weight = match is_evidence {
            true => " is-proof",
            false if self.excerpt.proof.is_empty() => "",
            false => " is-aside",
        };
        format!("p-operation {look}{weight}")
    }

    /// The bounds and lane index of an operation.
    fn find(&self, request: u32, tops: &[f64]) -> Option<(usize, Rect)> {
        let lanes = self.excerpt.lanes.iter().zip(tops).enumerate();
        let mut matching = lanes.flat_map(|(number, (lane, top))| {
            let bars = lane.bars.iter().enumerate();
            bars.map(move |(index, bar)| (number, lane, *top, index, bar))
        });
        let (number, lane, top, index, bar) = matching.find(|(.., bar)| bar.request == request)?;
        let rect = self.rect(bar, lane.bars.get(index + 1), top, height(lane));
        Some((number, rect))
    }

    /// A numbered dependency arrow. Downward arrows attach on the left and upward arrows on the right, so that opposite arrows do not
    /// overlap.
    fn arrow(&self, dependency: &Because, number: u32, tops: &[f64]) -> Vec<Element> {
        let endpoints = (
            self.find(dependency.from, tops),
            self.find(dependency.to, tops),
        );
        let (Some((from_lane, from)), Some((to_lane, to))) = endpoints else {
            return Vec::new();
        };
        let left = |rect: Rect| rect.x + (rect.width * 0.3).min(60.0);
        let right = |rect: Rect| rect.right() - (rect.width * 0.3).min(60.0);
        let (start, end, bow) = match from_lane.cmp(&to_lane) {
            std::cmp::Ordering::Less => (
                Point::new(left(from), from.bottom()),
                Point::new(left(to), to.y),
                (1.0, -1.0),
            ),
            std::cmp::Ordering::Greater => (
                Point::new(right(from), from.y),
                Point::new(right(to), to.bottom()),
                (-1.0, 1.0),
            ),
            std::cmp::Ordering::Equal => (
                Point::new(right(from), from.y),
                Point::new(left(to), to.y),
                (-1.0, -1.0),
            ),
        };
        arrow(start, end, bow, number)
    }
}

/// Length of the head of an arrow.
const ARROWHEAD_LENGTH: f64 = 8.0;

/// An arrow with vertical tangents. `bow` gives the vertical direction of the control point at each end.
fn arrow(start: Point, end: Point, bow: (f64, f64), number: u32) -> Vec<Element> {
    let neck = end.shifted(0.0, ARROWHEAD_LENGTH * bow.1);
    let reach = ((neck.y - start.y).abs() * 0.5).max(14.0);
    let bends = [
        start.shifted(0.0, reach * bow.0),
        neck.shifted(0.0, reach * bow.1),
    ];
    let pair = |point: Point| format!("{} {}", print(point.x), print(point.y));
    let curve = format!(
        "M{}C{} {} {}",
        pair(start),
        pair(bends[0]),
        pair(bends[1]),
        pair(neck)
    );
    let (wide, long) = (
        print(ARROWHEAD_LENGTH * 0.5),
        print(-ARROWHEAD_LENGTH * bow.1),
    );
    let tip = format!(
        "M{}l-{wide} 0l{wide} {long}l{wide} {}Z",
        pair(neck),
        print(ARROWHEAD_LENGTH * bow.1)
    );
    // The midpoint of a cubic Bézier curve.
    let middle = |a: f64, b: f64, c: f64, d: f64| (a + 3.0 * b + 3.0 * c + d) / 8.0;
    let at = Point::new(
        middle(start.x, bends[0].x, bends[1].x, neck.x),
        middle(start.y, bends[0].y, bends[1].y, neck.y),
    );
    let words = number.to_string();
    vec![
        Element::stroke("p-failed", curve, 2.0),
        Element::path("p-head p-tip p-way-failure", tip),
        Element::circle("p-sign is-bad", at, 9.5),
        Element::words(
            "p-sign-letter",
            Face::Digit,
            at.shifted(0.0, 4.3),
            Anchor::Middle,
            words,
        ),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::svg::to_text;
    use netsplit_analysis::views::excerpt;
    use netsplit_core::verdicts::judge::{Question, judge};

    fn drawn(events: &[(u32, &str, &str, &str)], width: f64) -> Scene {
        let lines = events.iter().map(|(process, kind, function, value)| {
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        });
        let text: String = lines.collect();
        let judged = judge(text.as_bytes(), &Question::default(), |_| {}).unwrap();
        draw(&excerpt(&judged), width)
    }

    const STALE: [(u32, &str, &str, &str); 8] = [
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
            let scene = drawn(&STALE, width);
            let text = to_text(&scene);
            assert!(scene.width >= width - 1.0, "{}", scene.width);
            assert!(
                text.contains(">write a value that is quite long</text>"),
                "{text}"
            );
            assert!(text.contains(">read \u{2192} 1</text>"), "{text}");
            assert_eq!(text.matches("is-proof").count(), 3);
            assert_eq!(text.matches("is-aside").count(), 1);
        }
    }

    #[test]
    fn a_cycle_has_an_arrow_for_each_dependency() {
        let skew = [
            (0, "invoke", "txn", "[[:r x nil] [:append y 1]]"),
            (1, "invoke", "txn", "[[:r y nil] [:append x 2]]"),
            (0, "ok", "txn", "[[:r x []] [:append y 1]]"),
            (1, "ok", "txn", "[[:r y []] [:append x 2]]"),
            (2, "invoke", "txn", "[[:r x nil] [:r y nil]]"),
            (2, "ok", "txn", "[[:r x [2]] [:r y [1]]]"),
        ];
        let text = to_text(&drawn(&skew, 600.0));
        assert_eq!(text.matches("p-failed").count(), 2, "{text}");
        assert!(!text.contains("NaN"));
    }
}
