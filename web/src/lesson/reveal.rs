//! Scrolls to the part of the page that a link or a lesson step opens.

use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::browser;
use crate::store::{Reveal, State, Step, Tab};
use crate::ui::is_phone;

/// Scrolls once for each reveal request. It waits for the target's content, so that the target has its final height.
#[hook]
pub(crate) fn use_reveal(state: &State, is_shown: bool) {
    let (request, target) = state.lesson.scroll_request();
    let has_content = match (target, state.panel.tab()) {
        (Reveal::Panel, Tab::Operations) => state.panel.evidence().operations.is_some(),
        (Reveal::Panel, Tab::SpaceTime) => state.panel.evidence().space_time.is_some(),
        _ => true,
    };
    let is_ready =
        is_shown && has_content && state.runs.is_current() && state.stage().drawn_run() > 0;
    let is_stepping = state.settings.lesson_position().step != Step::Introduction(0);
    let last_handled = use_mut_ref(|| 0);
    use_effect_with((request, is_ready), move |_| {
        if is_ready && last_handled.replace(request) != request {
            // Defer the scroll, because the page cannot scroll until the loading placeholder is removed in the current task.
            Timeout::new(0, move || {
                if is_stepping && request > 1 {
                    keep_focus();
                }
                scroll_to(target, is_stepping);
            })
            .forget();
        }
    });
}

/// Focuses the step's forward button if the page has lost the keyboard focus. That happens when the focused button is removed, as Next is on the last
/// step.
fn keep_focus() {
    if browser::find(".page:not(:focus-within)").is_some() {
        focus_forward_button();
    }
}

pub(super) fn focus_forward_button() {
    if let Some(forward_button) = browser::find(".step .onward") {
        let _ = forward_button.unchecked_into::<web_sys::HtmlElement>().focus();
    }
}

pub(super) fn keep_focus_after_render() {
    Timeout::new(0, keep_focus).forget();
}

fn scroll_to(target: Reveal, is_stepping: bool) {
    // The elements are scrolled into view in order, so the last element stays visible if they do not all fit.
    let selectors: &[&str] = match target {
        // On a phone, align every step with the top of the screen, so that the Next button stays in the same place.
        Reveal::Results if is_stepping && is_phone() => {
            if let Some(step) = browser::find(".page .step") {
                step.scroll_into_view();
            }
            &[]
        }
        Reveal::Results if is_stepping => {
            &[".page .canvas, .page .stage", ".page .verdicts", ".page .step"]
        }
        Reveal::Results => &[".page .verdicts", ".page .intro", ".page .top"],
        Reveal::Verdict => &[".page .verdicts"],
        Reveal::Panel => &[".page .panel"],
    };
    for selector in selectors {
        if let Some(element) = browser::find(selector) {
            browser::scroll_into_view(&element);
        }
    }
}
