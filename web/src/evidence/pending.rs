//! Marks results that belong to earlier settings.

use std::cell::Cell;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::store::Handle;

/// Milliseconds before pending results are marked. Cached results arrive sooner, so a drag over them does not flicker.
const GRACE_MS: u32 = 100;

/// True if the results must be marked: at once beside a newer picture, and otherwise after a short wait.
#[hook]
pub(crate) fn use_outdated(state: &Handle) -> bool {
    let pending = state.is_pending().then_some(state.runs.shown());
    // Each wait has its own flag, which its timer sets.
    let wait = use_memo(pending, |_| Cell::new(false));
    let update = use_force_update();
    let is_overdue = wait.get();
    use_effect_with(pending, move |pending| {
        let expire = move || {
            wait.set(true);
            update.force_update();
        };
        let timer = pending.map(|_| Timeout::new(GRACE_MS, expire));
        move || drop(timer)
    });
    is_overdue || state.stage().has_early_frame()
}

/// The text that explains the dimmed results.
pub(crate) fn label(is_outdated: bool) -> Html {
    html! {
        if is_outdated {
            <p class="updating">{ "Updating: dimmed results are out of date" }</p>
        }
    }
}
