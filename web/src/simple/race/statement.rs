//! Measures the trade-off of a race. A worker of its own repeats the runs on more seeds, and any change ends that worker.

use gloo_timers::callback::Timeout;
use netsplit_session::screen::statement::Statement;
use yew::prelude::*;

use crate::store::race::RaceReport;
use crate::store::{Action, DEBOUNCE_MS, StateHandle};
use crate::workers::reader;

#[hook]
pub(crate) fn use_trade_off(state: &StateHandle, is_visible: bool) {
    let wanted = state
        .trade_off_key(&state.screen)
        .filter(|_| is_visible && state.screen.statement == Statement::Pending);
    let worker = use_mut_ref(|| None);
    use_memo(wanted, |key| {
        worker.take();
        let key = key.clone()?;
        let request = key.request();
        let dispatch = state.dispatcher();
        let deliver = move |trade_off| {
            dispatch.dispatch(Action::Raced(RaceReport::Weighed(key.clone(), trade_off)));
        };
        // The pictures come first, and a drag may go on.
        Some(Timeout::new(DEBOUNCE_MS, move || {
            worker.replace(Some(reader::ask_separately(request, deliver)));
        }))
    });
}
