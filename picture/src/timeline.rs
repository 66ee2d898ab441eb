//! The timeline: the whole run as a bar, with faults, story cues, verdict evidence and the playhead.

use netsplit_base::params::counted;
use netsplit_base::summary::FaultSpan;

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::scene::{Element, Group, Scene};
use crate::spans::{self, LabelPlacer};
use crate::time_axis::{RIGHT, TimeAxis};
use crate::typography::display_text;

/// Height of the bar.
const BAR_HEIGHT: f64 = 8.0;
/// Space below the bar for ticks and their labels.
const AXIS_HEIGHT: f64 = 24.0;
/// The maximum number of faults whose labels use two rows. With more faults, all labels share one row.
const MAX_FAULTS_IN_TWO_ROWS: usize = 3;

/// The size and content of a run's playback timeline.
#[derive(Clone, Copy, Debug, Default)]
pub struct TimelineOptions<'a> {
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels. One row of labels needs 62, and two rows need 76.
    pub height: f64,
    /// Length of the run in seconds.
    pub duration: f64,
    /// The playhead time in seconds.
    pub cursor: f64,
    /// Time span of each fault.
    pub faults: &'a [FaultSpan],
    /// The notable events to mark on the timeline, as `(seconds, caption)` pairs.
    pub cues: &'a [(f64, String)],
    /// The times to mark as violations found by a check, in seconds.
    pub evidence: &'a [f64],
    /// The window in which requests are measured, in seconds.
    pub window: (f64, f64),
}

/// Draws a run's playback timeline, with its faults, notable events and playhead.
pub fn draw(options: &TimelineOptions<'_>) -> Scene {
    let axis = TimeAxis::new(options.width, options.duration);
    let top = (options.height - AXIS_HEIGHT - BAR_HEIGHT).max(BAR_HEIGHT);
    let bar = Rect::new(axis.left, top, axis.right - axis.left, BAR_HEIGHT);
    let mut scene = Scene::new("p-timeline", options.width, options.height);
    let active_faults = options.faults.iter().filter(|fault| fault.is_ever_active());
    let fault_count = active_faults.count();
    scene.label = format!(
        "Timeline at {:.3} s of {} s, {}",
        options.cursor,
        print(axis.duration),
        counted(fault_count, "fault")
    );
    scene.elements.extend(draw_track(&axis, bar, options));
    scene.elements.extend(draw_ticks(&axis, bar));
    scene.elements.extend(event_markers(&axis, bar, options));
    // The playhead passes behind the labels.
    scene.push(draw_playhead(&axis, bar, options.cursor));
    let labels = fault_label_placer(&axis, top, options.width, fault_count);
    // With many faults, only some labels fit. Label the faults at the cursor first, so that a neighbour's label is not mistaken for theirs.
    let has_priority = |fault: &FaultSpan| {
        fault_count > MAX_FAULTS_IN_TWO_ROWS && (fault.from..fault.to).contains(&options.cursor)
    };
    let (mut faults, others): (Vec<_>, Vec<_>) =
        options.faults.iter().cloned().partition(has_priority);
    faults.extend(others);
    let faults = spans::labels_above(&axis, &faults, labels);
    scene.elements.extend(faults);
    scene
}

/// The rows for fault labels, lowest first. Many faults get a single row, because two crowded rows make it hard to match labels to spans.
fn fault_label_placer(axis: &TimeAxis, top: f64, width: f64, faults: usize) -> LabelPlacer {
    let rows: Vec<f64> = [top - 9.0, top - 22.0]
        .into_iter()
        .filter(|base| *base >= 19.0)
        .take(if faults > MAX_FAULTS_IN_TWO_ROWS { 1 } else { 2 })
        .collect();
    LabelPlacer::new(&rows, axis.left.min(2.0), width - RIGHT.min(2.0))
}

fn draw_track(axis: &TimeAxis, bar: Rect, options: &TimelineOptions<'_>) -> Vec<Element> {
    let elapsed_bar = Rect::new(bar.x, bar.y, axis.x(options.cursor) - bar.x, BAR_HEIGHT);
    let mut elements = vec![
        Element::rect("p-track", bar, BAR_HEIGHT / 2.0),
        Element::rect("p-past", elapsed_bar, BAR_HEIGHT / 2.0).keyed("past"),
    ];
    elements.extend(spans::draw_fault_shading(
        "p-fault",
        axis,
        options.faults,
        bar.y,
        bar.bottom(),
    ));
    elements.extend(draw_window_bracket(axis, bar, options.window));
    elements
}

/// A bracket under the bar that marks the measurement window.
fn draw_window_bracket(axis: &TimeAxis, bar: Rect, window: (f64, f64)) -> Option<Element> {
    let (from, to) = (axis.x(window.0), axis.x(window.1));
    let covers_whole_run = from <= bar.x && to >= bar.right();
    let (from, to) = (print(from), print(to));
    let (top, bottom) = (print(bar.bottom() + 1.0), print(bar.bottom() + 3.0));
    let data = format!("M{from} {top}V{bottom}H{to}V{top}");
    (window.0 < window.1 && !covers_whole_run).then(|| {
        Element::path("p-window", data).titled(
            "Measurement window: metrics include only requests that arrive in this time range.",
        )
    })
}

fn draw_ticks(axis: &TimeAxis, bar: Rect) -> Vec<Element> {
    let tick = |(seconds, _): (f64, String)| {
        let x = axis.x(seconds);
        let (from, to) = (bar.bottom() + 4.0, bar.bottom() + 8.0);
        Element::line("p-tick", Point::new(x, from), Point::new(x, to))
    };
    let mut elements: Vec<Element> = axis.ticks().into_iter().map(tick).collect();
    elements.extend(axis.draw_tick_labels(bar.bottom() + 20.0));
    elements
}

/// Diamonds for cues, and triangles for verdict evidence.
fn event_markers(axis: &TimeAxis, bar: Rect, options: &TimelineOptions<'_>) -> Vec<Element> {
    let middle = bar.center().y;
    let is_within_run = |at: &f64| (0.0..=axis.duration).contains(at);
    let cues = options.cues.iter().filter(|cue| is_within_run(&cue.0));
    let cues = cues.map(|(at, caption)| {
        let title = format!("{}, at {at:.2} s", display_text(caption, 80));
        cue_marker(Point::new(axis.x(*at), middle)).titled(title)
    });
    let evidence_times = options.evidence.iter().filter(|at| is_within_run(at));
    let evidence_markers = evidence_times.map(|at| {
        let title = format!("Evidence, at {at:.2} s");
        evidence_marker(Point::new(axis.x(*at), middle)).titled(title)
    });
    cues.chain(evidence_markers).collect()
}

fn cue_marker(at: Point) -> Element {
    let (x, y) = (print(at.x), print(at.y - 8.0));
    Element::path("p-cue", format!("M{x} {y}l5.5 8l-5.5 8l-5.5 -8Z"))
}

fn evidence_marker(at: Point) -> Element {
    let (x, y) = (print(at.x), print(at.y - 8.0));
    Element::path("p-proof", format!("M{x} {y}l7 13l-14 0Z"))
}

fn draw_playhead(axis: &TimeAxis, bar: Rect, cursor: f64) -> Element {
    let x = axis.x(cursor);
    let top = 5.5;
    let children = vec![
        Element::line("p-playhead", Point::new(x, top), Point::new(x, bar.bottom() + 7.0)),
        Element::circle("p-knob", Point::new(x, top), 4.5),
    ];
    Element::group("p-head-of-time", Group::of(children)).keyed("playhead")
}
