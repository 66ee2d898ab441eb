//! Requests the finding of a run, and offers the search for a fix.

use gloo_timers::callback::Timeout;
use netsplit_session::session::message::Message;

use yew::prelude::*;

use crate::browser::host;
use crate::store::{Action, Dialog, StateHandle};
use crate::workers::session::SessionClient;

/// The debounce delay, in milliseconds, before a run is explained while a slider is being dragged.
const DEBOUNCE_MS: u32 = 120;

/// Requests the run's explanation from the worker. When designs run side by side (a race), one design's own worker computes it instead.
#[hook]
pub(crate) fn use_explanation(state: &StateHandle, client: &SessionClient) {
    use_memo(state.wanted_key().filter(|key| key.variant.is_none()), |key| {
        let request = state.finding_request(key.clone()?);
        let client = client.clone();
        if !state.settings.is_dragging() {
            client.request(Message::Find(request));
            return None;
        }
        Some(Timeout::new(DEBOUNCE_MS, move || client.request(Message::Find(request))))
    });
}

/// The button that starts the search for a fix. A block and a downloaded file cannot load the tools.
pub(crate) fn fix_button(state: &StateHandle) -> Html {
    if !state.misses_own_slo() || state.lacks_results() || host::is_present() {
        return Html::default();
    }
    let onclick = state.dispatcher().callback(|_| Action::ShowDialog(Some(Dialog::Fix)));
    html! { <button type="button" class="find-fix" {onclick}>{ "Find a fix" }</button> }
}
