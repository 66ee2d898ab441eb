//! Time: play, step, scrub, and the whole run with its faults and cues.

use netsplit_core::session::Outline;
use netsplit_core::summary::Summary;
use netsplit_core::time::Span;
use netsplit_picture::time_axis::TimeAxis;
use netsplit_picture::timeline::{self, TimelineOptions};
use yew::prelude::*;

use super::icon::{Icon, icon_button};
use super::size::use_size;
use super::{Dispatch, by_hand, moment, pointer, typed};
use crate::scene;
use crate::shared::Shared;
use crate::state::{Action, FASTEST, SLOWEST};

/// Properties of the timeline.
#[derive(Clone, Properties, PartialEq)]
pub struct TimelineProps {
    /// Results of the run.
    pub summary: Shared<Summary>,
    /// The story, for its cues.
    pub outline: Shared<Outline>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// The event that was stepped to, in a sentence, with its moment.
    pub event: Option<(f64, String)>,
    /// True while it plays.
    pub playing: bool,
    /// Seconds of the run in a second.
    pub speed: f64,
    /// To the next event, or to the previous one.
    pub on_step: Callback<bool>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The bar that is clicked and dragged.
const TRACK: &str = "[data-timeline]";

/// Height of the picture in pixels.
const HEIGHT: f64 = 76.0;

/// Share of the run that Page Up and Page Down go, and the arrows with Shift.
const PAGE: f64 = 0.1;

/// Share of the run that the arrows go.
const STEP: f64 = 0.01;

/// Positions of the slider of speeds.
const SPEEDS: f64 = 80.0;

/// The bar at the bottom of the page.
#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let step = |forward: bool| props.on_step.reform(move |_: MouseEvent| forward);
    let play = {
        let (dispatch, playing) = (props.dispatch.clone(), props.playing);
        Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Play(!playing)))
    };
    let here = props.event.as_ref().filter(|(at, _)| *at == props.cursor);
    let event = match here {
        Some((_, says)) => Some(says.clone()),
        None => event(&props.summary, &props.outline, props.cursor),
    };
    let (icon, name) = if props.playing {
        (Icon::Pause, "Pause")
    } else {
        (Icon::Play, "Play")
    };
    html! {
        <section class="time" aria-label="Time">
            <div class="transport">
                { icon_button(Icon::Previous, "Previous event", false, step(false)) }
                <button type="button" class="play" aria-label={name} title={name} onclick={play}>{ icon.draw() }</button>
                { icon_button(Icon::Next, "Next event", false, step(true)) }
                { speed(props) }
            </div>
            <Track ..props.clone() />
            <div class="now">
                <p><b>{ moment(props.cursor) }</b><span>{ format!(" of {} s", props.summary.duration) }</span></p>
                <p class="event" title={event.clone()}>{ event }</p>
            </div>
        </section>
    }
}

/// The last event before the cursor: a moment of the story, or a fault that began or ended; nothing before the first.
fn event(summary: &Summary, outline: &Outline, cursor: f64) -> Option<String> {
    let cues = outline.cues.iter().cloned();
    let faults = summary.faults.iter().filter(|fault| fault.is_ever_active());
    let faults = faults.flat_map(|fault| {
        let over = format!("over: {}", fault.label);
        [(fault.from, fault.label.clone()), (fault.to, over)]
    });
    let before = faults.chain(cues).filter(|(at, _)| *at <= cursor);
    // Of several at one moment the story's own words come last, and count.
    let (at, says) = before.max_by(|(one, _), (other, _)| one.total_cmp(other))?;
    Some(format!("{at} s: {says}"))
}

/// The run as a slider.
#[component]
fn Track(props: &TimelineProps) -> Html {
    let (place, (width, _)) = use_size();
    let summary = &props.summary;
    let (cursor, duration) = (props.cursor, summary.duration);
    let grip = use_mut_ref(|| None::<Grip>);
    let under = move |event: &PointerEvent| {
        let (x, width) = pointer::across(event, TRACK)?;
        Some(TimeAxis::new(width, duration).seconds(x))
    };
    let onpointerdown = {
        let (grip, props) = (grip.clone(), props.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(at) = under(&event).filter(|_| event.button() == 0) {
                grip.replace(Grip::on(&event, &props.summary, at));
                pointer::capture(&event, TRACK);
                seek(&props, grip.borrow().as_ref(), at);
            }
        })
    };
    let onpointermove = {
        let (grip, props) = (grip.clone(), props.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(at) = under(&event).filter(|_| event.buttons() == 1) {
                seek(&props, grip.borrow().as_ref(), at);
            }
        })
    };
    let onpointerup = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: PointerEvent| {
            let moved = grip.take().zip(under(&event));
            let moved = moved.and_then(|(grip, at)| grip.moved(at, duration));
            if let Some(setting) = moved {
                dispatch.dispatch(Action::Change(vec![setting]));
            }
        })
    };
    let onkeydown = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(at) = moved(&event, cursor, duration) {
                event.prevent_default();
                dispatch.dispatch(Action::Seek(by_hand(at, duration)));
            }
        })
    };
    html! {
        <div class="track" ref={place} data-timeline="" role="slider" tabindex="0" aria-label="Moment"
            aria-valuemin="0" aria-valuemax={format!("{duration}")} aria-valuenow={format!("{cursor:.6}")}
            aria-valuetext={format!("{} of {duration} s", moment(cursor))}
            {onpointerdown} {onpointermove} {onpointerup} {onkeydown}>
            if width > 0.0 {
                { picture(props, width) }
            }
        </div>
    }
}

/// A fault that is held by its name, to begin at another moment.
struct Grip {
    /// Its place in the scenario.
    fault: u32,
    /// Moment at which it begins.
    from: f64,
    /// Moment under the pointer when it was taken.
    taken: f64,
}

impl Grip {
    fn on(event: &PointerEvent, summary: &Summary, taken: f64) -> Option<Self> {
        let fault = pointer::on(event, "data-fault")?.parse().ok()?;
        let mut faults = summary.faults.iter();
        let from = faults.find(|one| one.origin == fault)?.from;
        Some(Self { fault, from, taken })
    }

    /// The moment at which the fault would begin now.
    fn start(&self, at: f64, duration: f64) -> f64 {
        by_hand((self.from + at - self.taken).clamp(0.0, duration), duration)
    }

    /// The setting that moves the fault, unless the hand has only trembled.
    fn moved(&self, at: f64, duration: f64) -> Option<(String, String)> {
        const TREMBLE: f64 = 0.005;
        let start = Span::from_secs(self.start(at, duration));
        let is_moved = (at - self.taken).abs() > TREMBLE * duration;
        is_moved.then(|| (format!("faults.{}.at", self.fault), start.to_string()))
    }
}

/// Moves the cursor to the pointer, or to where the fault would begin that it holds.
fn seek(props: &TimelineProps, grip: Option<&Grip>, at: f64) {
    let duration = props.summary.duration;
    let at = match grip {
        Some(grip) => grip.start(at, duration),
        None => by_hand(at, duration),
    };
    props.dispatch.dispatch(Action::Seek(at));
}

fn picture(props: &TimelineProps, width: f64) -> Html {
    let summary = &props.summary;
    let evidence = summary
        .verdicts
        .iter()
        .filter_map(|verdict| verdict.evidence.as_ref());
    let evidence: Vec<_> = evidence.map(|evidence| evidence.at).collect();
    let scene = timeline::draw(&TimelineOptions {
        width,
        height: HEIGHT,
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
fn moved(event: &KeyboardEvent, cursor: f64, duration: f64) -> Option<f64> {
    let step = if event.shift_key() { PAGE } else { STEP } * duration;
    match event.key().as_str() {
        "ArrowRight" | "ArrowUp" => Some(cursor + step),
        "ArrowLeft" | "ArrowDown" => Some(cursor - step),
        "PageUp" => Some(cursor + PAGE * duration),
        "PageDown" => Some(cursor - PAGE * duration),
        "Home" => Some(0.0),
        "End" => Some(duration),
        _ => None,
    }
}

/// The slider of speeds, in equal ratios.
fn speed(props: &TimelineProps) -> Html {
    let ratio = libm::log(FASTEST / SLOWEST);
    let position = (SPEEDS * libm::log(props.speed / SLOWEST) / ratio).round();
    let oninput = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: InputEvent| {
            let share = typed(&event).parse::<u32>().map_or(0.0, f64::from) / SPEEDS;
            dispatch.dispatch(Action::Speed(SLOWEST * libm::exp(ratio * share)));
        })
    };
    let said = format!("{}\u{d7}", short(props.speed));
    html! {
        <label class="speed" title="Speed: seconds of the run in a second">
            <span class="unseen">{ "Speed" }</span>
            <input type="range" min="0" max={SPEEDS.to_string()} step="1" value={position.to_string()} aria-valuetext={said.clone()} {oninput} />
            <span>{ said }</span>
        </label>
    }
}

/// Two significant digits.
fn short(speed: f64) -> String {
    if speed >= 10.0 {
        format!("{speed:.0}")
    } else if speed >= 1.0 {
        format!("{speed:.1}")
    } else {
        format!("{:.*}", if speed >= 0.1 { 2 } else { 3 }, speed)
    }
}
