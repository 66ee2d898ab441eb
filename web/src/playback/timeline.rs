//! The timeline's track, on which the reader moves the cursor and the faults.

use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_picture::time_axis::TimeAxis;
use netsplit_session::session::Outline;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{format_time, pointer, round_time};

/// The CSS selector of the track, which the user clicks or drags to seek.
const TRACK_SELECTOR: &str = "[data-timeline]";

/// The pointer snaps to a cue within this many pixels.
const SNAP_PIXELS: f64 = 5.0;

/// A handle moves only if it is dragged by this fraction of the run.
const MIN_DRAG_FRACTION: f64 = 0.005;

/// Fraction of the run per Page Up, Page Down or Shift + arrow key.
const PAGE_KEY_FRACTION: f64 = 0.1;

/// Fraction of the run per arrow key.
const ARROW_KEY_FRACTION: f64 = 0.01;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct TrackProps {
    pub summary: Shared<Summary>,
    pub outline: Shared<Outline>,
    pub cursor: f64,
    /// A picture with the margins of a [`TimeAxis`].
    pub chart: Html,
    pub dispatch: Dispatch,
}

/// The seek bar: a slider over the run's duration.
#[component]
pub(crate) fn Track(props: &TrackProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let summary = &props.summary;
    let cursor = props.cursor;
    let duration = summary.duration;
    let drag_state = use_mut_ref(|| None::<FaultDrag>);
    let time_at_pointer = move |event: &PointerEvent| {
        let (x, width) = pointer::x_and_width(event, TRACK_SELECTOR)?;
        Some(TimeAxis::new(width, duration).seconds(x))
    };
    let onpointerdown = {
        let drag_state = drag_state.clone();
        let props = props.clone();
        Callback::from(move |event: PointerEvent| {
            if let Some(at) = time_at_pointer(&event).filter(|_| event.button() == 0) {
                drag_state.replace(FaultDrag::from_event(&event, &props.summary, at));
                pointer::capture(&event, TRACK_SELECTOR);
                seek(&props, drag_state.borrow().as_ref(), at, width);
            }
        })
    };
    let onpointermove = {
        let drag_state = drag_state.clone();
        let props = props.clone();
        Callback::from(move |event: PointerEvent| {
            if let Some(at) = time_at_pointer(&event).filter(|_| event.buttons() == 1) {
                seek(&props, drag_state.borrow().as_ref(), at, width);
            }
        })
    };
    let onpointerup = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: PointerEvent| {
            let drag_and_time = drag_state.take().zip(time_at_pointer(&event));
            let new_setting =
                drag_and_time.and_then(|(drag_state, at)| drag_state.move_setting(at, duration));
            if let Some(setting) = new_setting {
                dispatch.dispatch(Action::Change(vec![setting]));
            }
        })
    };
    let onkeydown = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(at) = cursor_after_key(&event, cursor, duration) {
                event.prevent_default();
                dispatch.dispatch(Action::Seek(round_time(at, duration)));
            }
        })
    };
    html! {
        <div class="track" ref={node_ref} data-timeline="" role="slider" tabindex="0" aria-label="Simulated time"
            aria-valuemin="0" aria-valuemax={format!("{duration}")} aria-valuenow={format!("{cursor:.6}")}
            aria-valuetext={format!("{} of {duration} s", format_time(cursor))}
            {onpointerdown} {onpointermove} {onpointerup} {onkeydown}>
            { props.chart.clone() }
        </div>
    }
}

/// A fault whose start or end is being dragged.
struct FaultDrag {
    /// Index of the fault in the scenario.
    index: u32,
    /// Its start, if its end is being dragged.
    fixed_start: Option<f64>,
    /// The original time of the dragged handle.
    original_time: f64,
    /// The time under the pointer when the drag began.
    grabbed_at: f64,
}

impl FaultDrag {
    fn from_event(event: &PointerEvent, summary: &Summary, grabbed_at: f64) -> Option<Self> {
        let fault = pointer::closest_attribute(event, "data-fault")?.parse().ok()?;
        let mut faults = summary.faults.iter();
        let span = faults.find(|span| span.origin == fault)?;
        let fixed_start = pointer::closest_element(event, ".c-end").map(|_| span.from);
        let original_time = if fixed_start.is_some() { span.to } else { span.from };
        Some(Self { index: fault, fixed_start, original_time, grabbed_at })
    }

    /// The handle's new time if it is dropped at time `at`.
    fn new_time(&self, at: f64, duration: f64) -> f64 {
        let earliest = self.fixed_start.map_or(0.0, |start| start + MIN_DRAG_FRACTION * duration);
        round_time(
            (self.original_time + at - self.grabbed_at).min(duration).max(earliest),
            duration,
        )
    }

    /// The setting that moves or resizes the fault; `None` below the drag threshold.
    fn move_setting(&self, at: f64, duration: f64) -> Option<(String, String)> {
        let time = Span::from_secs(self.new_time(at, duration) - self.fixed_start.unwrap_or(0.0));
        let key = if self.fixed_start.is_some() { "lasts" } else { "at" };
        let is_moved = (at - self.grabbed_at).abs() > MIN_DRAG_FRACTION * duration;
        is_moved.then(|| (format!("faults.{}.{key}", self.index), time.to_string()))
    }
}

/// Seeks to the pointer, a nearby cue, or the dragged handle of a fault.
fn seek(props: &TrackProps, drag_state: Option<&FaultDrag>, at: f64, width: f64) {
    let duration = props.summary.duration;
    let mut target = round_time(at, duration);
    let mut snap_distance = SNAP_PIXELS * duration / width.max(1.0);
    // One pixel covers many milliseconds, so snap to the roundest time within a pixel or two.
    let mut round_times = [10.0, 1.0, 0.1, 0.01].into_iter().map(|step| (at / step).round() * step);
    if let Some(rounded) =
        round_times.find(|candidate| (candidate - at).abs() <= snap_distance / 2.0)
    {
        target = round_time(rounded, duration).min(duration);
    }
    for (cue, _) in &props.outline.cues {
        if (cue - at).abs() < snap_distance {
            (target, snap_distance) = (*cue, (cue - at).abs());
        }
    }
    let at = match drag_state {
        Some(drag_state) => drag_state.new_time(at, duration),
        None => target,
    };
    props.dispatch.dispatch(Action::Seek(at));
}

/// New position of the cursor after a key; `None` if the key does not move it.
fn cursor_after_key(event: &KeyboardEvent, cursor: f64, duration: f64) -> Option<f64> {
    let step = if event.shift_key() { PAGE_KEY_FRACTION } else { ARROW_KEY_FRACTION } * duration;
    match event.key().as_str() {
        "ArrowRight" | "ArrowUp" => Some(cursor + step),
        "ArrowLeft" | "ArrowDown" => Some(cursor - step),
        "PageUp" => Some(cursor + PAGE_KEY_FRACTION * duration),
        "PageDown" => Some(cursor - PAGE_KEY_FRACTION * duration),
        "Home" => Some(0.0),
        "End" => Some(duration),
        _ => None,
    }
}
