//! Scrolls the view that a link or a try opens into view.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::browser;
use crate::store::{Reveal, State, Tab};

/// Scrolls once for each request, when the view has its content and so its final height.
#[hook]
pub(crate) fn use_reveal(state: &State, is_shown: bool) {
    let (request, target) = state.reveal;
    let has_content = match (target, state.tab) {
        (Reveal::Panel, Tab::Operations) => state.evidence_view.operations.is_some(),
        (Reveal::Panel, Tab::SpaceTime) => state.evidence_view.space_time.is_some(),
        _ => true,
    };
    let is_ready = is_shown && has_content && state.is_current() && state.drawn_run() > 0;
    let handled = use_mut_ref(|| 0);
    use_effect_with((request, is_ready), move |_| {
        if is_ready && handled.replace(request) != request {
            // The page can scroll only after the shell is removed, which happens in this same task.
            Timeout::new(0, move || scroll_to(target)).forget();
        }
    });
}

fn scroll_to(target: Reveal) {
    // Each is brought into view in turn, so the last one wins where both do not fit.
    let selectors: &[&str] = match target {
        Reveal::Results => &[".page .canvas", ".page .tiles"],
        Reveal::Verdict => &[".page .verdicts"],
        Reveal::Panel => &[".page .panel"],
    };
    for selector in selectors {
        if let Some(element) = browser::find(selector) {
            browser::scroll_into_view(&element);
        }
    }
}
