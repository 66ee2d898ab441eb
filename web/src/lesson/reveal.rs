//! Scrolls the view that a link or a try opens into view.

use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::browser;
use crate::store::{Reveal, State, Step, Tab};
use crate::ui::is_phone;

/// Scrolls once for each request, when the view has its content and so its final height.
#[hook]
pub(crate) fn use_reveal(state: &State, is_shown: bool) {
    let (request, target) = state.lesson.reveal();
    let has_content = match (target, state.panel.tab()) {
        (Reveal::Panel, Tab::Operations) => state.panel.evidence().operations.is_some(),
        (Reveal::Panel, Tab::SpaceTime) => state.panel.evidence().space_time.is_some(),
        _ => true,
    };
    let is_ready =
        is_shown && has_content && state.runs.is_current() && state.stage().drawn_run() > 0;
    let is_stepping = state.settings.position().step != Step::Introduction(0);
    let handled = use_mut_ref(|| 0);
    use_effect_with((request, is_ready), move |_| {
        if is_ready && handled.replace(request) != request {
            // The page can scroll only after the shell is removed, which happens in this same task.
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

/// The last step replaces Next, and Restore removes itself. Either would drop the keyboard focus.
fn keep_focus() {
    if let Some(onward) = browser::find(".page:not(:focus-within) .step .onward") {
        let _ = onward.unchecked_into::<web_sys::HtmlElement>().focus();
    }
}

pub(super) fn keep_focus_after_render() {
    Timeout::new(0, keep_focus).forget();
}

fn scroll_to(target: Reveal, is_stepping: bool) {
    // Each is brought into view in turn, so the last one wins where both do not fit.
    let selectors: &[&str] = match target {
        // Next stays under the finger if every step starts at the top of a phone's screen.
        Reveal::Results if is_stepping && is_phone() => {
            if let Some(step) = browser::find(".page .step") {
                step.scroll_into_view();
            }
            &[]
        }
        Reveal::Results if is_stepping => &[
            ".page .canvas, .page .stage",
            ".page .verdicts",
            ".page .step",
        ],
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
