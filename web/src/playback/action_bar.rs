//! The bar below the figure in the simple view. It shows a hint at first; after an action or a pause, it shows buttons to step through messages, undo
//! and reset.

use netsplit_analysis::internal::distinct;
use netsplit_model::internal::Pictures;
use netsplit_replay::internal::drawing::{self, Message};
use yew::prelude::*;

use crate::store::{Action, FaultList, State, StateHandle};
use crate::ui::fitted::Fitted;
use crate::ui::icon::Icon;

/// Renders the bar. `on_step` receives true to step forward and false to step back. `last_button` is always shown.
pub(crate) fn draw(state: &StateHandle, on_step: &Callback<bool>, last_button: Html) -> Html {
    let settings = &state.settings;
    let playback = &state.playback;
    let shows_buttons =
        !playback.is_playing() || settings.can_undo() || playback.injected_fault().is_some();
    if !shows_buttons || state.runs.summary().is_none() {
        return html! { <div class="c-actions is-hint"><div><p>{ click_hint(state) }</p></div>{ last_button }</div> };
    }
    let figure = state.stage().drawn_figure();
    let step_button = |forward: bool, icon, name| {
        let has_step = playback.is_playing()
            || figure.as_ref().is_none_or(|figure| {
                drawing::of(figure).step_time(playback.cursor(), forward).is_some()
            });
        button(icon, name, has_step.then(|| on_step.reform(move |_| forward)))
    };
    let dispatch_on_click = |action: fn(&State) -> Action| {
        let state = state.clone();
        Callback::from(move |_| state.dispatch(action(&state)))
    };
    let [back_label, forward_label] = if figure.is_some() {
        ["Previous message", "Next message"]
    } else {
        ["Previous event", "Next event"]
    };
    let sentence = describe_current_event(state);
    let can_clear = !effective_faults(state).is_empty();
    let can_reset = settings.can_undo()
        || settings.is_changed() && !state.view.is_embed() && !settings.awaits_target_change();
    html! {
        <div class="c-actions" role="group" aria-label="Step and undo">
            { step_button(false, Some(Icon::Previous), back_label) }
            { step_button(true, Some(Icon::Next), forward_label) }
            <div aria-live="polite"><Fitted class={classes!(sentence.is_some().then_some("is-message"))}>{ sentence.as_deref().unwrap_or(click_hint(state)) }</Fitted></div>
            { button(Some(Icon::Undo), "Undo", settings.can_undo().then(|| dispatch_on_click(|_| Action::Undo))) }
            { button(None, "Reset", can_reset.then(|| dispatch_on_click(|_| Action::ResetStep))) }
            { button(None, "Clear faults", can_clear.then(|| dispatch_on_click(clear_faults))) }
            { last_button }
        </div>
    }
}

/// A button without a callback is disabled, but keeps the keyboard focus.
fn button(icon: Option<Icon>, name: &'static str, onclick: Option<Callback<MouseEvent>>) -> Html {
    html! {
        <button type="button" aria-label={name} title={name} aria-disabled={onclick.is_none().then_some("true")} {onclick}>{ icon.map(Icon::draw).unwrap_or_default() }<span>{ name }</span></button>
    }
}

/// The hint that says which parts can be clicked. It does not depend on the playback cursor, so that it does not flicker.
fn click_hint(state: &State) -> &'static str {
    let figure = state.stage().drawn_figure();
    match figure.as_deref().map(drawing::of) {
        _ if state.view.options().pictures == Pictures::Charts => "",
        Some(drawing)
            if drawing.is_cluster || drawing.arrows.iter().any(|arrow| arrow.message.is_some()) =>
        {
            "Click a server or message to break it."
        }
        Some(drawing) if drawing.lanes.iter().any(|lane| !lane.id.is_empty()) => {
            "Click a server to break it."
        }
        Some(drawing) if drawing.cards.is_empty() => "",
        _ => "Click a server or connection to break it.",
    }
}

/// Describes the message or event that the reader has stepped to.
fn describe_current_event(state: &State) -> Option<String> {
    let cursor = state.playback.cursor();
    match state.stage().drawn_figure() {
        _ if state.playback.is_playing() => None,
        Some(figure) => drawing::of(&figure).current_message(cursor).map(Message::sentence),
        None => state
            .playback
            .stepped_event()
            .filter(|(at, _)| (at - cursor).abs() < 1e-9)
            .map(|(_, description)| description.clone()),
    }
}

/// The indices of the faults that take effect in the run. Faults that last for the whole run are excluded, because they model background conditions
/// such as a slider's packet loss.
fn effective_faults(state: &State) -> Vec<u32> {
    let summary =
        state.runs.summary().filter(|_| !state.settings.is_challenge() && !state.is_pending());
    let spans = summary.iter().flat_map(|summary| &summary.faults).filter(|span| {
        let lasts_whole_run = span.from <= 0.0 && span.to >= state.settings.duration();
        span.is_ever_active() && !lasts_whole_run
    });
    distinct(spans.map(|span| span.origin))
}

/// Switches the faults off. They stay in the scenario, because controls and steps refer to them.
fn clear_faults(state: &State) -> Action {
    let list = FaultList::of(state.design());
    let switch_off =
        |index: u32| (format!("{}.enabled", list.path(index as usize)), "false".to_owned());
    Action::Change(effective_faults(state).into_iter().map(switch_off).collect())
}
