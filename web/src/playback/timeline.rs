//! The timeline's track, on which the reader moves the cursor and the faults.

use netsplit_base::summary::Summary;
use netsplit_picture::time_axis::TimeAxis;
use netsplit_session::session::Outline;
use yew::prelude::*;

use super::fault_handles::FaultDrag;
use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{format_time, pointer, round_time};

/// The CSS selector of the track, which the user clicks or drags to seek.
const TRACK_SELECTOR: &str = ".track";

/// The pointer snaps to a cue within this many pixels.
const SNAP_PIXELS: f64 = 5.0;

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
    /// The handles of the faults. They are sliders too, so they cannot be inside the seek bar.
    #[prop_or_default]
    pub handles: Html,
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
                drag_state.replace(FaultDrag::of(&event, &props.summary, at));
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
            if let Some(action) = drag_and_time.and_then(|(drag, at)| drag.drop_at(at, duration)) {
                dispatch.dispatch(action);
            }
        })
    };
    let onkeydown = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(at) = time_after_key(&event, cursor, duration) {
                event.prevent_default();
                dispatch.dispatch(Action::Seek(round_time(at, duration)));
            }
        })
    };
    html! {
        <div class="track" ref={node_ref} {onpointerdown} {onpointermove} {onpointerup}>
            <div data-timeline="" role="slider" tabindex="0" aria-label="Simulated time"
                aria-valuemin="0" aria-valuemax={format!("{duration}")} aria-valuenow={format!("{cursor:.6}")}
                aria-valuetext={format!("{} of {duration} s", format_time(cursor))} {onkeydown}>
                { props.chart.clone() }
            </div>
            { props.handles.clone() }
        </div>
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

/// The time of the cursor or a handle after a key; `None` if the key does not move it.
pub(super) fn time_after_key(event: &KeyboardEvent, cursor: f64, duration: f64) -> Option<f64> {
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
