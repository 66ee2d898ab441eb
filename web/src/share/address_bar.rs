//! Keeps the address bar in sync with the application state.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use netsplit_session::session::message::Message;
use yew::prelude::*;

use crate::browser::address;
use crate::lesson::loading;
use crate::store::race::RaceCommand;
use crate::store::{Action, DEBOUNCE_MS, HistoryMode, LinkedRuns, SavedContent, StateHandle};
use crate::ui::listener::use_listener;
use crate::workers::session::SessionClient;

/// Milliseconds from the statement of a change to the request for its link. A further change within them goes first.
const LINK_DELAY_MS: u32 = 60;

/// Requests the link for the current settings. Encoding it blocks the worker, so after a change it follows the result and the statement.
#[hook]
pub(crate) fn use_link(state: &StateHandle, client: &SessionClient) {
    let can_wait = state.gesture().count > 0 && state.layout.dialog().is_none();
    let waits = can_wait && (state.edits.is_busy() || state.is_awaited());
    let is_dragging = state.settings.is_dragging();
    use_memo((state.runs.newest_id(), LinkedRuns::of(state), is_dragging, waits), |_| {
        let state = state.clone();
        let client = client.clone();
        let request_link = move || client.request(Message::Read(state.encode_request()));
        if is_dragging || can_wait {
            let delay = if is_dragging { DEBOUNCE_MS } else { LINK_DELAY_MS };
            return (!waits).then(|| Timeout::new(delay, request_link));
        }
        request_link();
        None
    });
}

/// True from a lab's failed download until the user changes the design that is shown instead. The address stays meanwhile, so that a reload retries it.
#[hook]
fn use_failed_link(state: &StateHandle) -> bool {
    let error = state.errors.load_error();
    let settings = (state.design().clone(), state.seed());
    let settings_at_failure = use_memo(error.cloned(), |_| settings.clone());
    error.is_some() && *settings_at_failure == settings
}

/// Synchronizes the URL with the view.
#[hook]
pub(crate) fn use_address(state: &StateHandle) {
    // Push the history entry during rendering, so that it exists before autosave attaches a version to it.
    use_memo(state.address.history_url().cloned(), |visited| {
        if let Some(visited) = visited {
            address::push(visited);
        }
    });
    // Leave the URL alone in an embed, which has no address bar, and on the home page while it is as it opens.
    let is_home = state.settings.step_index().is_none()
        && state.settings.lesson_position().prepared.as_ref() == Some(state.design());
    use_effect_with(is_home && !state.view.is_embed, |is_home| {
        if *is_home && !address::is_home() {
            address::replace("");
        }
    });
    let keeps_failed_link = use_failed_link(state);
    let should_sync = !state.view.is_embed
        && !is_home
        && !keeps_failed_link
        && state.runs.shown_id() > 0
        && state.is_link_current();
    let recorded_step = use_mut_ref(|| None);
    let step = (state.settings.origin().serial_number, state.settings.step_index());
    if !state.edits.is_busy() && recorded_step.borrow().is_none_or(|(opening, _)| opening != step.0)
    {
        recorded_step.replace(Some(step));
    }
    let settings = (state.address.clone(), step, should_sync);
    let record_settings = {
        let state = state.clone();
        let recorded_step = recorded_step.clone();
        move || {
            let link = state.linked_view().address();
            // Each lesson step gets its own history entry. A user's saved design reuses the current entry, which identifies the saved version.
            if recorded_step.replace(Some(step)) == Some(step)
                || SavedContent::of(&state).is_stored()
            {
                address::replace(&link);
            } else {
                address::push(&link);
            }
        }
    };
    use_effect_with(settings.clone(), move |_| {
        if should_sync {
            record_settings();
        }
    });
    // On a busy page the timer can fire between the render of another step and the effect that cancels it.
    let record_view = {
        let state = state.clone();
        move || {
            if *recorded_step.borrow() == Some(step) {
                address::replace(&state.linked_view().address());
            }
        }
    };
    let view = should_sync.then(|| state.linked_view());
    let debounce_timer = use_mut_ref(|| None);
    let restarted_timer = debounce_timer.clone();
    use_effect_with((settings, view), move |_| {
        restarted_timer.replace(should_sync.then(|| Timeout::new(DEBOUNCE_MS, record_view)));
    });
    use_navigation(state, debounce_timer);
}

/// Handles Back and Forward. The incident of a cell has its own entry, from which Back returns to the map without reopening the design.
#[hook]
fn use_navigation(state: &StateHandle, debounce_timer: Rc<RefCell<Option<Timeout>>>) {
    // The entry outlasts a trial that the page's own button ends, and serves the next one.
    let has_cell_entry = use_memo(state.settings.origin().serial_number, |_| Cell::new(false));
    use_memo(
        state.settings.mode().watched_fault().is_some() && !state.view.is_embed,
        |is_watching| {
            if *is_watching && !has_cell_entry.replace(true) {
                address::duplicate_entry();
            }
        },
    );
    let latest_entry = use_mut_ref(|| Rc::clone(&has_cell_entry));
    latest_entry.replace(has_cell_entry);
    let dispatch = state.dispatcher();
    use_listener("popstate", move |_: &web_sys::Event| {
        // The pending view belongs to the entry that the user has left.
        debounce_timer.take();
        if latest_entry.borrow().take()
            && dispatch.latest().settings.mode().watched_fault().is_some()
        {
            dispatch.dispatch(Action::Race(RaceCommand::Stop));
            return dispatch.dispatch(Action::DiscardTrial);
        }
        let (query, fragment) = address::parts();
        loading::fetch_and_open(query, fragment, HistoryMode::Replace, dispatch.clone());
    });
}
