//! Requests the data of the open tab and of the inspected node.

use netsplit_session::session::message::{Message, RunQuery};
use yew::prelude::*;

use crate::store::StateHandle;
use crate::workers::session::SessionClient;
use netsplit_scenario::scenario::Tab;

/// The number of log lines to request around the cursor.
const LOG_LINES: u32 = 60;

/// Requests the log around the cursor while its tab is open.
#[hook]
pub(crate) fn use_log(state: &StateHandle, client: &SessionClient) {
    let state = state.clone();
    let client = client.clone();
    let is_visible = state.panel.tab() == Tab::Log && state.runs.shown_id() > 0;
    let filter = state.panel.log_filter().clone();
    use_effect_with(
        (is_visible, state.playback.cursor(), state.runs.shown_id(), filter),
        move |_| {
            if is_visible {
                client.request(Message::Query(
                    state.runs.shown_id(),
                    RunQuery::Log {
                        at: state.playback.cursor(),
                        lines: LOG_LINES,
                        filter: state.panel.log_filter().clone(),
                    },
                ));
            }
        },
    );
}

/// Requests the operations or messages in the time range while their tab is open.
#[hook]
pub(crate) fn use_time_range(state: &StateHandle, client: &SessionClient) {
    let run = state.runs.shown_id();
    let run_if_open = |tab| (state.panel.tab() == tab && run > 0).then_some(run);
    {
        let client = client.clone();
        let query = run_if_open(Tab::Operations)
            .map(|run| (run, state.panel.evidence().wanted_operations()));
        use_effect_with(query, move |query| {
            if let Some((run, wanted)) = query.clone() {
                client.request(Message::Query(run, RunQuery::Operations(wanted)));
            }
        });
    }
    let client = client.clone();
    let query =
        run_if_open(Tab::SpaceTime).map(|run| (run, state.panel.evidence().wanted_space_time()));
    use_effect_with(query, move |query| {
        if let Some((run, wanted)) = query.clone() {
            client.request(Message::Query(run, RunQuery::SpaceTime(wanted)));
        }
    });
}

/// Requests the selected node's state tables at the cursor.
#[hook]
pub(crate) fn use_state_tables(state: &StateHandle, client: &SessionClient) {
    let client = client.clone();
    let node =
        state.inspector.selected_node_index(&state.runs).filter(|_| state.runs.shown_id() > 0);
    use_effect_with(
        (node, state.playback.cursor(), state.runs.shown_id()),
        move |(node, at, run)| {
            if let Some(node) = *node {
                client.request(Message::Query(*run, RunQuery::Inspect { at: *at, node }));
            }
        },
    );
}

/// Requests the latency breakdown while its tab is open. The breakdown reruns the simulation, so it is not requested during a slider drag.
#[hook]
pub(crate) fn use_latency_breakdown(state: &StateHandle, client: &SessionClient) {
    let client = client.clone();
    let is_visible = state.panel.tab() == Tab::Latencies
        && state.runs.shown_id() > 0
        && !state.settings.is_dragging();
    let dependencies = (is_visible, state.runs.shown_id(), state.panel.traced_requests());
    use_effect_with(dependencies, move |(is_visible, run, wanted)| {
        if *is_visible {
            client.request(Message::Query(*run, RunQuery::Explain(*wanted)));
        }
    });
}
