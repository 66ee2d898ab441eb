//! The Analyse tab: questions that take more runs to answer.

use netsplit_replay::figures::weak_points::WeakPointFigure;
use yew::prelude::*;

use super::rows;
use crate::store::weak_points::WeakPointAction;
use crate::store::{Action, Dialog, Range, StateHandle, Topic};
use netsplit_scenario::scenario::Tab;

pub(super) fn draw(state: &StateHandle) -> Html {
    let dispatch = state.dispatcher();
    let dialog = |title, method, dialog: Dialog| {
        let onclick = dispatch.callback(move |_| Action::ShowDialog(Some(dialog)));
        rows::tool(title, method, None, onclick)
    };
    let study = |title, method, topic: Topic| {
        let onclick = dispatch.callback(move |_| Action::Study(Some(topic.clone())));
        rows::tool(title, method, None, onclick)
    };
    let open_map =
        dispatch.callback(|_| Action::WeakPoints(WeakPointAction::Open(WeakPointFigure::Map)));
    html! {
        <div class="analysis">
            <h2>{ "Improve" }</h2>
            if state.misses_own_slo() && !state.lacks_results() {
                { dialog("How do I meet the SLOs?", "Find a fix, and see it beside the design", Dialog::Fix) }
            }
            { rows::tool("What breaks it?", "Crash, hang and slow each part", None, open_map) }
            { study("How little can it cost?", "Find the cheapest design within the SLOs", Topic::Cheapest(None)) }
            <h2>{ "Understand" }</h2>
            { rows::tool("Why are requests slow or failing?", "Break down their time and their errors", None, dispatch.callback(|_| Action::Tab(Tab::Latencies))) }
            if let Some(check) = state.panel.failed_check_id(&state.runs) {
                { study("When was failure inevitable?", "Rerun from earlier moments", Topic::Inevitable(check)) }
            }
            { study("How much does a setting matter?", "Sweep a control over its range", Topic::Sweep(Range::default())) }
            { study("Is the result just chance?", "Check 30 seeds, with confidence intervals", Topic::Check) }
        </div>
    }
}
