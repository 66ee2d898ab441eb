//! The handles on the timeline that move a fault and change its duration, by pointer or by keyboard.

use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::time::Span;
use yew::prelude::*;

use super::timeline::time_after_key;
use crate::store::{Action, Dispatch};
use crate::ui::{format_time, pointer, round_time};

/// A handle moves only if it is dragged by this fraction of the run.
const MIN_DRAG_FRACTION: f64 = 0.005;

/// A window below this fraction of the run has one handle.
const MIN_RESIZABLE_FRACTION: f64 = 0.02;

/// A handle leaves its window this fraction of the run, so that it does not disappear.
const MIN_WINDOW_FRACTION: f64 = 0.025;

/// The start or the end of a fault's first window.
#[derive(Clone, Copy, PartialEq)]
struct Edge {
    /// The index of the fault in the scenario.
    fault: u32,
    /// The start of the window, if this is its end.
    fixed_start: Option<f64>,
    time: f64,
}

impl Edge {
    fn of(window: &FaultSpan, is_end: bool) -> Self {
        let time = if is_end { window.to } else { window.from };
        Self { fault: window.origin, fixed_start: is_end.then_some(window.from), time }
    }

    /// The earliest and the latest time.
    fn range(self, duration: f64) -> (f64, f64) {
        let gap = MIN_WINDOW_FRACTION * duration;
        let (min, max) = self.fixed_start.map_or((0.0, duration - gap), |at| (at + gap, duration));
        (round_time(min.min(self.time), duration), round_time(max.max(self.time), duration))
    }

    fn limited(self, time: f64, duration: f64) -> f64 {
        let (min, max) = self.range(duration);
        round_time(time, duration).min(max).max(min)
    }

    fn move_to(self, time: f64) -> Action {
        let value = Span::from_secs(time - self.fixed_start.unwrap_or(0.0));
        let key = if self.fixed_start.is_some() { "lasts" } else { "at" };
        Action::Change(vec![(format!("faults.{}.{key}", self.fault), value.to_string())])
    }
}

/// The handles of these windows, except those that span the whole run.
pub(crate) fn draw(summary: &Summary, windows: &[&FaultSpan], dispatch: &Dispatch) -> Html {
    let duration = summary.duration;
    let mut handles = Vec::new();
    for &window in windows.iter().filter(|it| it.from > 0.0 || it.to < duration) {
        let siblings = || summary.faults.iter().filter(|other| other.origin == window.origin);
        let index = siblings().position(|other| std::ptr::eq(other, window)).unwrap_or_default();
        let is_resizable =
            window.to - window.from > MIN_RESIZABLE_FRACTION * duration && siblings().count() == 1;
        for is_end in [false].into_iter().chain(is_resizable.then_some(true)) {
            handles.push(html! {
                <Handle key={format!("{}/{index}/{is_end}", window.origin)} edge={Edge::of(window, is_end)} label={window.label.clone()}
                    is_slider={index == 0} {duration} dispatch={dispatch.clone()} />
            });
        }
    }
    html! { <div class="c-handles">{ for handles }</div> }
}

#[derive(Properties, PartialEq)]
struct HandleProps {
    edge: Edge,
    /// The name of the fault.
    label: String,
    /// False for the later windows of a fault, which move with the first.
    is_slider: bool,
    duration: f64,
    dispatch: Dispatch,
}

#[component]
fn Handle(props: &HandleProps) -> Html {
    let HandleProps { edge, duration, .. } = *props;
    // The time that the last key has asked for, until its run arrives. The next key continues from there.
    let pending = use_mut_ref(|| None::<f64>);
    pending.borrow_mut().take_if(|time| *time == round_time(edge.time, duration));
    let (class, name, verb) = match edge.fixed_start {
        Some(_) => ("c-end", "End", "resize"),
        None => ("c-handle", "Start", "move"),
    };
    let (title, fault) = (format!("{}: drag to {verb}", props.label), edge.fault.to_string());
    let style = format!("--at:{:.4}", edge.time / duration);
    if !props.is_slider {
        return html! { <i {class} {title} {style} data-fault={fault} /> };
    }
    let (asked, dispatch) = (pending.clone(), props.dispatch.clone());
    let onkeydown = move |event: KeyboardEvent| {
        let now = asked.borrow().unwrap_or(edge.time);
        let Some(time) = time_after_key(&event, now, duration) else { return };
        event.prevent_default();
        let time = edge.limited(time, duration);
        if time != now {
            asked.replace(Some(time));
            dispatch.dispatch(Action::Seek(time));
            dispatch.dispatch(edge.move_to(time));
        }
    };
    let (min, max) = edge.range(duration);
    html! {
        <i {class} {title} {style} data-fault={fault} role="slider" tabindex="0" aria-label={format!("{name} of {}", props.label)}
            aria-valuemin={min.to_string()} aria-valuemax={max.to_string()} aria-valuenow={round_time(edge.time, duration).to_string()}
            aria-valuetext={format_time(edge.time)} {onkeydown} onblur={move |_| *pending.borrow_mut() = None} />
    }
}

/// A handle that is being dragged.
pub(super) struct FaultDrag {
    edge: Edge,
    /// The time under the pointer when the drag began.
    grabbed_at: f64,
}

impl FaultDrag {
    /// `None` unless the event targets a handle.
    pub(super) fn of(event: &PointerEvent, summary: &Summary, grabbed_at: f64) -> Option<Self> {
        let fault: u32 = pointer::closest_attribute(event, "data-fault")?.parse().ok()?;
        let window = summary.faults.iter().find(|window| window.origin == fault)?;
        let is_end = pointer::closest_element(event, ".c-end").is_some();
        Some(Self { edge: Edge::of(window, is_end), grabbed_at })
    }

    /// The handle's new time if the pointer is at the time `at`.
    pub(super) fn new_time(&self, at: f64, duration: f64) -> f64 {
        self.edge.limited(self.edge.time + at - self.grabbed_at, duration)
    }

    /// The action that moves or resizes the fault; `None` below the drag threshold.
    pub(super) fn drop_at(&self, at: f64, duration: f64) -> Option<Action> {
        let is_moved = (at - self.grabbed_at).abs() > MIN_DRAG_FRACTION * duration;
        is_moved.then(|| self.edge.move_to(self.new_time(at, duration)))
    }
}
