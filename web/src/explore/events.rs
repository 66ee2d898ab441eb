//! The Events tab: the views of single operations and messages, the key moments, and the state of a node.

use yew::prelude::*;

use super::rows;
use crate::controls::state_tables;
use crate::evidence::state_timelines;
use crate::store::{Action, STATE_TIMELINES, Selection, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::labelled_dropdown;
use netsplit_scenario::scenario::Tab;

pub(super) fn draw(state: &StateHandle) -> Html {
    let dispatch = state.dispatcher();
    let view = |tab, description| rows::view_toggle(tab, description, state.panel.tab(), &dispatch);
    let summary = state.runs.summary();
    let timeline = summary.and_then(|summary| state_timelines::visible_timelines(summary).next());
    html! {
        <>
            <h2>{ "Show below the figure" }</h2>
            { view(Tab::Operations, "Each request, from start to finish") }
            { view(Tab::SpaceTime, "Messages, with their causes and effects") }
            if timeline.is_some() {
                { rows::chart_toggle(STATE_TIMELINES, [state_timelines::TITLE, "The state of each process over time"], state.panel.linked_chart(), &dispatch) }
            }
            { view(Tab::Log, "Events around the cursor, with a search") }
            { key_moments(state) }
            { node_state(state) }
        </>
    }
}

fn key_moments(state: &StateHandle) -> Html {
    let cues = &state.outline().cues;
    let past_times = cues.iter().map(|(at, _)| *at).filter(|at| *at <= state.playback.cursor());
    let latest_time = past_times.reduce(f64::max);
    let row = |(at, description): &(f64, String)| {
        let at = *at;
        let dispatch = state.dispatcher();
        let onclick = move |_: MouseEvent| {
            dispatch.dispatch(Action::Play(false));
            dispatch.dispatch(Action::Seek(at));
        };
        html! {
            <button type="button" class="item" aria-current={(latest_time == Some(at)).then_some("time")} {onclick}>
                <span>{ description }</span>{ " " }<b>{ format!("{at:.2} s") }</b>
            </button>
        }
    };
    let jump = |forward, icon: Icon, name: &'static str| {
        let at = state.playback.next_mark(forward, state.outline(), &state.runs);
        let onclick = state.dispatcher().callback(move |_| Action::Seek(at));
        html! { <button type="button" class="quiet square" aria-label={name} title={name} {onclick}>{ icon.draw() }</button> }
    };
    html! {
        <>
            <div class="cue-steps">
                <h2>{ "Key moments" }</h2>
                { jump(false, Icon::Previous, "Previous cue, fault or violation") }
                { jump(true, Icon::Next, "Next cue, fault or violation") }
            </div>
            <div class="cues">{ for cues.iter().map(row) }</div>
        </>
    }
}

/// The choice of a node, and its state tables at the cursor.
fn node_state(state: &StateHandle) -> Html {
    let mut options = vec![(String::new(), "none".to_owned())];
    options.extend_from_slice(&state.design().nodes);
    let chosen = state.inspector.selection().map_or("", Selection::node_or_call);
    let choose = state.dispatcher().callback(|node: String| {
        Action::ShowState((!node.is_empty()).then_some(Selection::Node(node)))
    });
    html! {
        <div class="node-state">
            <h2>{ "State at the cursor" }</h2>
            { labelled_dropdown("State of", chosen, options, &choose) }
            if let Some(tables) = state.inspector.state_tables(&state.runs) {
                if tables.is_empty() { <p class="hint">{ "This node has no state tables." }</p> } else { { state_tables::draw(tables) } }
            }
        </div>
    }
}
