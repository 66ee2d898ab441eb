//! The controls beside the timeline: step, play, speed and the clock.

use netsplit_picture::number::trimmed;
use netsplit_replay::figures::drawing;
use netsplit_session::session::{MAX_SPEED, MIN_SPEED, SpeedProfile};
use yew::prelude::*;

use super::requests::steps_by_message;
use crate::store::{Action, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::input_value;
use crate::ui::popup::Popup;

/// Steps of the slider that scrubs through a slow-motion event.
const EVENT_STEPS: f64 = 100.0;
/// Number of steps of the speed slider.
const SPEED_STEPS: f64 = 80.0;

/// Renders the controls. `on_step` receives true to step forward and false to step back.
pub(crate) fn draw(state: &StateHandle, on_step: &Callback<bool>) -> Html {
    let is_playing = state.playback.is_playing();
    let (icon, name) = if is_playing { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    let onclick = state.dispatcher().callback(move |_| Action::Play(!is_playing));
    let time = state.clock_time();
    let is_round = (time * 10.0 - (time * 10.0).round()).abs() < 0.005;
    let decimals = match state.settings.duration() {
        ..100.0 if state.playback.clip().has_slow_motion() || !is_playing && !is_round => 3,
        ..10.0 => 2,
        _ => 1,
    };
    let is_quiet = is_playing && !state.layout.has_acted() && state.layout.section().is_none();
    html! {
        <div class={classes!("transport", is_quiet.then_some("is-quiet"))}>
            { step_button(state, false, on_step) }
            <button type="button" class="play" aria-label={name} title={name} {onclick}>{ icon.draw() }</button>
            { step_button(state, true, on_step) }
            if !state.view.is_embed { { speed_menu(state) } }
            <span class="clock"><span>{ format!("{time:.decimals$} s") }</span></span>
        </div>
    }
}

/// At the first or last message the button is disabled, but keeps the keyboard focus.
fn step_button(state: &StateHandle, forward: bool, on_step: &Callback<bool>) -> Html {
    let playback = &state.playback;
    let figure = state.stage().drawn_figure().filter(|_| steps_by_message(state));
    let (icon, direction) =
        if forward { (Icon::Next, "Next") } else { (Icon::Previous, "Previous") };
    let name = format!("{direction} {}", if figure.is_some() { "message" } else { "event" });
    let has_step = playback.is_playing()
        || figure.is_none_or(|figure| {
            drawing::of(&figure).step_time(playback.cursor(), forward).is_some()
        });
    let onclick = has_step.then(|| on_step.reform(move |_: MouseEvent| forward));
    html! {
        <button type="button" class="quiet square" aria-label={name.clone()} title={name} aria-disabled={(!has_step).then_some("true")} {onclick}>{ icon.draw() }</button>
    }
}

/// The speed, which opens its logarithmic slider.
fn speed_menu(state: &StateHandle) -> Html {
    let speed = state.playback.speed(state.design());
    let log_range = libm::log(MAX_SPEED / MIN_SPEED);
    let position = (SPEED_STEPS * libm::log(speed / MIN_SPEED) / log_range).round();
    let oninput = state.dispatcher().callback(move |event: InputEvent| {
        let fraction = input_value(&event).parse::<u32>().map_or(0.0, f64::from) / SPEED_STEPS;
        Action::Speed(MIN_SPEED * libm::exp(log_range * fraction))
    });
    let label = format!("{}\u{d7}", format_speed(speed));
    html! {
        <Popup class="menu speed" is_open=false>
            <summary title="Playback speed: simulated seconds per second of real time"><span class="unseen">{ "Speed " }</span>{ &label }</summary>
            <div>
                <label>
                    { "Speed" }
                    <input type="range" min="0" max={SPEED_STEPS.to_string()} value={position.to_string()} aria-label="Speed" aria-valuetext={label.clone()} {oninput} />
                </label>
                { event_slider(state).unwrap_or_default() }
            </div>
        </Popup>
    }
}

/// A slider for the slow-motion event at the cursor, which may be narrower than one pixel of the timeline.
fn event_slider(state: &StateHandle) -> Option<Html> {
    const NAME: &str = "Time within this event";
    let cursor = state.playback.cursor();
    let (from, to) = SpeedProfile::of(state.outline()).event(cursor)?;
    let step = (to - from) / EVENT_STEPS;
    let time = format!("{cursor:.*} s", if step < 1e-3 { 5 } else { 3 });
    let oninput = state.dispatcher().callback(move |event: InputEvent| {
        let position = input_value(&event).parse::<u32>().map_or(0.0, f64::from);
        Action::Seek((from + position * step).min(to))
    });
    Some(html! {
        <label>
            { NAME }{ ": " }{ &time }
            <input type="range" min="0" max={EVENT_STEPS.to_string()} value={((cursor - from) / step).round().to_string()} {oninput} aria-label={NAME} aria-valuetext={time.clone()} />
        </label>
    })
}

/// Formats a speed with at most two significant digits.
fn format_speed(speed: f64) -> String {
    let decimals = match speed {
        10.0.. => return format!("{speed:.0}"),
        1.0.. => 1,
        0.1.. => 2,
        _ => 3,
    };
    trimmed(&format!("{speed:.decimals$}")).to_owned()
}
