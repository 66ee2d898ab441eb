//! Marks results as out of date after the settings change.

use std::cell::Cell;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::store::StateHandle;
use crate::workers::session::long_runs;

/// The delay, in milliseconds, before results are marked as out of date. Cached results arrive sooner, so dragging a slider over cached values does
/// not flicker.
const GRACE_MS: u32 = 100;

/// True if the results should be marked as out of date. That happens immediately if the picture is already newer, and otherwise after `GRACE_MS`.
#[hook]
pub(crate) fn use_outdated(state: &StateHandle) -> bool {
    let outdated_run = state.is_pending().then_some(state.runs.shown_id());
    // Each pending update gets a new flag, which its timer sets when the grace period ends.
    let overdue_flag = use_memo(outdated_run, |_| Cell::new(false));
    let update = use_force_update();
    let is_overdue = overdue_flag.get();
    use_effect_with(outdated_run, move |outdated_run| {
        let expire = move || {
            overdue_flag.set(true);
            update.force_update();
        };
        let timer = outdated_run.map(|_| Timeout::new(GRACE_MS, expire));
        move || drop(timer)
    });
    is_overdue || state.stage().has_early_frame()
}

/// The progress of a long run, or else the text that explains the dimmed results.
pub(crate) fn outdated_label(is_outdated: bool, progress: Option<f64>) -> Html {
    html! {
        if let Some(fraction) = progress {
            <p class="updating long-run">
                <label>{ "Simulating" }<progress value={fraction.to_string()} /></label>
                <span aria-hidden="true">{ format!("{} %", (fraction * 100.0) as u32) }</span>
                <button type="button" onclick={|_| long_runs::stop()}>{ "Stop" }</button>
            </p>
        } else if is_outdated {
            <p class="updating">{ "Updating: dimmed results are out of date" }</p>
        }
    }
}
