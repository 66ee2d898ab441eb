//! The line below the figure: a hint, the narration or the current message, and the buttons that take back changes.

use netsplit_analysis::distinct::distinct;
use netsplit_labs::view::Pictures;
use netsplit_picture::number::trimmed;
use netsplit_replay::figures::drawing;
use netsplit_replay::figures::message::Message;
use yew::prelude::*;

use super::cues::latest_narration;
use super::requests::steps_by_message;

use crate::store::{Action, FaultList, Section, State, StateHandle};
use crate::ui::fitted::Fitted;
use crate::ui::pointer::click_verb;

/// `lead` is a button that stands before the others.
pub(crate) fn draw(state: &StateHandle, lead: Html) -> Html {
    let settings = &state.settings;
    let playback = &state.playback;
    let shows_buttons = state.runs.summary().is_some()
        && (!playback.is_playing() || settings.can_undo() || state.view.subject.fault().is_some());
    // A disabled button keeps the keyboard focus.
    let button = |name: &'static str, is_enabled: bool, action: fn(&State) -> Action| {
        let state = state.clone();
        let onclick =
            is_enabled.then(|| Callback::from(move |_: MouseEvent| state.dispatch(action(&state))));
        html! { <button type="button" class="quiet" title={name} aria-disabled={(!is_enabled).then_some("true")} {onclick}>{ name }</button> }
    };
    let sentence = describe_current_event(state).or_else(|| narration(state));
    let can_reset = settings.can_undo()
        || settings.is_changed() && !state.view.is_embed && !state.place().awaits_target_change();
    html! {
        <div class={classes!("c-actions", (!shows_buttons).then_some("is-hint"))}>
            <div aria-live={(!playback.is_playing()).then_some("polite")}>
                if let Some(sentence) = sentence { <Fitted class="is-message">{ sentence }</Fitted> } else { <p>{ click_hint(state) }</p> }
            </div>
            { lead }
            if shows_buttons {
                if state.view.is_embed { { button("Undo", settings.can_undo(), |_| Action::Undo) } }
                { button("Reset", can_reset, |_| Action::ResetStep) }
                // An introduction's faults are part of its story.
                if settings.page().is_none() || state.layout.section().is_some() {
                    { button("Clear faults", !effective_faults(state).is_empty(), clear_faults) }
                }
            }
        </div>
    }
}

/// The latest notable event, while the Events tab is open.
fn narration(state: &State) -> Option<String> {
    let summary =
        state.runs.summary().filter(|_| state.layout.section() == Some(Section::Events))?;
    let playback = &state.playback;
    let (at, text) = latest_narration(state.outline(), summary, playback.cursor())?;
    let is_slow =
        playback.is_playing() && playback.clip().speed(state.outline()).is_slow(playback.cursor());
    let pace = if is_slow { " (slow motion)" } else { "" };
    Some(format!("{} s: {text}{pace}", trimmed(&format!("{at:.3}"))))
}

/// The hint that says which parts can be clicked, until the reader has acted. It does not depend on the playback cursor, so that it does not flicker.
fn click_hint(state: &State) -> String {
    let figure = state.stage().drawn_figure();
    let parts = match figure.as_deref().map(drawing::of) {
        _ if state.view.pictures == Pictures::Charts || state.layout.has_acted() => None,
        Some(drawing)
            if drawing.is_cluster || drawing.arrows.iter().any(|arrow| arrow.message.is_some()) =>
        {
            Some("a server or message")
        }
        Some(drawing) if drawing.lanes.iter().any(|lane| !lane.id.is_empty()) => Some("a server"),
        Some(drawing) if drawing.cards.is_empty() => None,
        _ => Some("a server or connection"),
    };
    parts.map_or_else(String::new, |parts| format!("{} {parts} to break it.", click_verb()))
}

/// Describes the message or event that the reader has stepped to.
fn describe_current_event(state: &State) -> Option<String> {
    let cursor = state.playback.cursor();
    match state.stage().drawn_figure().filter(|_| steps_by_message(state)) {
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
