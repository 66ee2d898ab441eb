//! The sentence that explains a run, or the effect of the last change.

use gloo_timers::callback::Timeout;

use netsplit_session::internal::{Check, checks};
use yew::prelude::*;

use crate::store::{Handle, State, finding};
use crate::ui::fitted::Fitted;
use crate::workers::session::SessionClient;

/// Milliseconds for which a dragged slider must rest before its run is explained.
const REST_MS: u32 = 120;

/// Asks the worker for the finding. In a race, the worker of one design computes it.
#[hook]
pub(crate) fn use_explanation(state: &Handle, client: &SessionClient) {
    use_memo(
        finding::wanted(state).filter(|key| key.variant.is_none()),
        |key| {
            let (request, client) = (finding::request(state, key.clone()?), client.clone());
            let delay = if state.settings.is_dragging() {
                REST_MS
            } else {
                0
            };
            Some(Timeout::new(delay, move || client.find(&request)))
        },
    );
}

/// The explanation of the last change, and whether that is an improvement; `None` while it is computed.
fn explanation(state: &State) -> Option<(&str, Option<bool>)> {
    let is_final = state.runs.is_current() && !state.edits.is_busy() && !state.runs.is_preview();
    let before = finding::compared(state).filter(|_| is_final)?;
    if let Some(says) = finding::incomparable(state) {
        return Some((says, None));
    }
    let found = state
        .findings
        .of(Some(before.run), state.runs.shown(), &state.settings)?;
    Some((&found.says, found.is_better))
}

/// The explanation, or `otherwise` while there is nothing to compare with. It never describes an earlier run.
pub(crate) fn draw(state: &State, otherwise: Html) -> Html {
    let has_change = state
        .comparison
        .reference()
        .is_some_and(|before| before.run != state.runs.newest())
        || state.edits.queued_value().is_some();
    let change = explanation(state);
    let passes = || {
        state
            .runs
            .summary()
            .into_iter()
            .all(|summary| checks(summary).iter().all(Check::is_plain_pass))
    };
    let tone = match change.map(|(_, is_better)| is_better) {
        Some(Some(true)) if passes() => "is-better",
        Some(Some(false)) => "is-worse",
        Some(_) => "is-explained",
        None if has_change => "is-pending",
        None => "is-idle",
    };
    html! {
        <Fitted class={classes!("because", tone)} role="status">
            if let Some((says, _)) = change {
                if state.comparison.baseline().is_some() { { "Compared with A: " } }{ says }
            } else if !has_change {
                { otherwise }
            }
        </Fitted>
    }
}
