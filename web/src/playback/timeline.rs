//! The timeline: playback controls and a track with faults and cues.

use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_picture::number::trimmed;
use netsplit_picture::time_axis::TimeAxis;
use netsplit_picture::timeline::{self, TimelineOptions};
use netsplit_session::session::{Outline, SpeedProfile};
use yew::prelude::*;

use super::cues::latest_narration;
use crate::store::{Action, Dispatch, DispatchExt, MAX_SPEED, MIN_SPEED};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{format_time, input_value, pointer, round_time, scene};

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct TimelineProps {
    pub summary: Shared<Summary>,
    /// The outline, with the cues of this run.
    pub outline: Shared<Outline>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// The time and description of the event last stepped to.
    pub event: Option<(f64, String)>,
    /// True during playback.
    pub playing: bool,
    /// Simulated seconds per second of playback.
    pub speed: f64,
    /// Steps to the next or previous event.
    pub on_step: Callback<bool>,
    pub dispatch: Dispatch,
}

/// The CSS selector of the track, which the user clicks or drags to seek.
const TRACK_SELECTOR: &str = "[data-timeline]";

/// The pointer snaps to a cue within this many pixels.
const SNAP_PIXELS: f64 = 5.0;

/// Steps of the slider that scrubs through a slow-motion event.
const EVENT_STEPS: f64 = 100.0;

/// Fraction of the run per Page Up, Page Down or Shift + arrow key.
const PAGE_KEY_FRACTION: f64 = 0.1;

/// Fraction of the run per arrow key.
const ARROW_KEY_FRACTION: f64 = 0.01;

/// Number of steps of the speed slider.
const SPEED_STEPS: f64 = 80.0;

/// The bar at the bottom of the page.
#[component]
pub(crate) fn Timeline(props: &TimelineProps) -> Html {
    let step = |forward: bool| props.on_step.reform(move |_: MouseEvent| forward);
    let profile = SpeedProfile::of(&props.outline);
    html! {
        <section class="time t-bar" aria-label="Timeline">
            { narration_line(props, &profile) }
            <div class="transport">
                { icon_button(Icon::Previous, "Previous event", false, step(false)) }
                { play_button(props.playing, &props.dispatch) }
                { icon_button(Icon::Next, "Next event", false, step(true)) }
                { speed_slider(props) }
            </div>
            <Track summary={props.summary.clone()} outline={props.outline.clone()} cursor={props.cursor} dispatch={props.dispatch.clone()} />
            { clock(props, &profile) }
        </section>
    }
}

/// The button that plays or pauses.
pub(crate) fn play_button(playing: bool, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(move |_| Action::Play(!playing));
    let (icon, name) = if playing { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    html! { <button type="button" class="play" aria-label={name} title={name} {onclick}>{ icon.draw() }</button> }
}

/// The line that narrates the run, with a button that jumps to the next cue, or from the last cue to the first.
fn narration_line(props: &TimelineProps, profile: &SpeedProfile) -> Html {
    let cursor = props.cursor;
    let stepped_event = props.event.clone().filter(|(at, _)| *at == cursor);
    let narrated_event =
        stepped_event.or_else(|| latest_narration(&props.outline, &props.summary, cursor));
    let cues = props.outline.cues.iter().map(|(at, _)| *at);
    let later_cues = cues.clone().filter(|at| *at > cursor + 1e-9);
    let next_cue = later_cues.reduce(f64::min).or_else(|| cues.reduce(f64::min));
    let jump = next_cue.map(|at| props.dispatch.callback(move |_| Action::Seek(at)));
    html! {
        <div class="t-narration">
            <p>
                if let Some((at, says)) = narrated_event {
                    <b>{ trimmed(&format!("{at:.3}")).to_owned() }{ " s " }</b>{ says }
                }
            </p>
            if props.playing && profile.is_slow(cursor) {
                <span class="t-slow">{ "Slow motion" }</span>
            } else if let Some(onclick) = jump {
                <button type="button" class="link" {onclick}>{ "Next cue" }</button>
            }
        </div>
    }
}

/// Shows the simulated time. During a slow-motion event, also shows a slider for that event, which may be narrower than one pixel of the track.
fn clock(props: &TimelineProps, profile: &SpeedProfile) -> Html {
    let cursor = props.cursor;
    let Some((from, to)) = profile.event(cursor) else {
        return html! {
            <div class="t-clock"><b>{ format_time(cursor) }</b><span>{ format!("of {} s", props.summary.duration) }</span></div>
        };
    };
    let step = (to - from) / EVENT_STEPS;
    let time = format!("{cursor:.*} s", if step < 1e-3 { 5 } else { 3 });
    let oninput = props.dispatch.callback(move |event: InputEvent| {
        let position = input_value(&event).parse::<u32>().map_or(0.0, f64::from);
        Action::Seek((from + position * step).min(to))
    });
    html! {
        <div class="t-clock">
            <b>{ &time }</b>
            <input type="range" min="0" max={EVENT_STEPS.to_string()} value={((cursor - from) / step).round().to_string()} {oninput}
                aria-label="Time within this event" title="Scrub through this event" aria-valuetext={time.clone()} />
        </div>
    }
}

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct TrackProps {
    pub summary: Shared<Summary>,
    pub outline: Shared<Outline>,
    pub cursor: f64,
    /// A picture to draw instead of the bar.
    #[prop_or_default]
    pub chart: Option<Html>,
    pub dispatch: Dispatch,
}

/// The seek bar: a slider over the run's duration.
#[component]
pub(crate) fn Track(props: &TrackProps) -> Html {
    let (node_ref, (width, height)) = use_size();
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
            if let Some(chart) = &props.chart {
                { chart.clone() }
            } else if width > 0.0 {
                { draw_track(props, width, height) }
            }
        </div>
    }
}

/// A fault that is being dragged to another start time.
struct FaultDrag {
    /// Index of the fault in the scenario.
    index: u32,
    /// Its original start time.
    original_start: f64,
    /// The time under the pointer when the drag began.
    grabbed_at: f64,
}

impl FaultDrag {
    fn from_event(event: &PointerEvent, summary: &Summary, grabbed_at: f64) -> Option<Self> {
        let fault = pointer::closest_attribute(event, "data-fault")?.parse().ok()?;
        let mut faults = summary.faults.iter();
        let from = faults.find(|span| span.origin == fault)?.from;
        Some(Self { index: fault, original_start: from, grabbed_at })
    }

    /// The fault's new start time if it is dropped at time `at`.
    fn new_start(&self, at: f64, duration: f64) -> f64 {
        round_time((self.original_start + at - self.grabbed_at).clamp(0.0, duration), duration)
    }

    /// The setting that moves the fault; `None` below the drag threshold.
    fn move_setting(&self, at: f64, duration: f64) -> Option<(String, String)> {
        const MIN_DRAG_FRACTION: f64 = 0.005;
        let start = Span::from_secs(self.new_start(at, duration));
        let is_moved = (at - self.grabbed_at).abs() > MIN_DRAG_FRACTION * duration;
        is_moved.then(|| (format!("faults.{}.at", self.index), start.to_string()))
    }
}

/// Seeks to the pointer, a nearby cue, or the new start of the dragged fault.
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
        Some(drag_state) => drag_state.new_start(at, duration),
        None => target,
    };
    props.dispatch.dispatch(Action::Seek(at));
}

fn draw_track(props: &TrackProps, width: f64, height: f64) -> Html {
    let summary = &props.summary;
    let evidence = summary.verdicts.iter().filter_map(|verdict| verdict.evidence.as_ref());
    let evidence: Vec<_> = evidence.map(|evidence| evidence.at).collect();
    let scene = timeline::draw(&TimelineOptions {
        width,
        height,
        duration: summary.duration,
        cursor: props.cursor,
        faults: &summary.faults,
        cues: &props.outline.cues,
        evidence: &evidence,
        window: summary.window,
    });
    scene::draw(&scene, vec![("aria-hidden", "true".to_owned())])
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

/// The logarithmic speed slider.
fn speed_slider(props: &TimelineProps) -> Html {
    let log_range = libm::log(MAX_SPEED / MIN_SPEED);
    let position = (SPEED_STEPS * libm::log(props.speed / MIN_SPEED) / log_range).round();
    let oninput = props.dispatch.callback(move |event: InputEvent| {
        let fraction = input_value(&event).parse::<u32>().map_or(0.0, f64::from) / SPEED_STEPS;
        Action::Speed(MIN_SPEED * libm::exp(log_range * fraction))
    });
    let label = format!("{}\u{d7}", format_speed(props.speed));
    html! {
        <label class="speed" title="Playback speed: simulated seconds per second of real time">
            <span class="unseen">{ "Speed" }</span>
            <input type="range" min="0" max={SPEED_STEPS.to_string()} step="1" value={position.to_string()} aria-valuetext={label.clone()} {oninput} />
            <span>{ label }</span>
        </label>
    }
}

/// Formats a speed with two significant digits.
fn format_speed(speed: f64) -> String {
    if speed >= 10.0 {
        format!("{speed:.0}")
    } else if speed >= 1.0 {
        format!("{speed:.1}")
    } else {
        format!("{:.*}", if speed >= 0.1 { 2 } else { 3 }, speed)
    }
}
