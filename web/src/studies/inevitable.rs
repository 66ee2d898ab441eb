//! Finds when a failure became inevitable, by continuing the run from branch points with new seeds.

use netsplit_analysis::experiment::seeds::Estimate;
use netsplit_base::unit::Unit;
use netsplit_picture::chart;
use yew::prelude::*;

use super::search::titled_list;
use super::trials::Trials;
use super::{
    StudyCardProps, selection_handlers, shell_quote, status_with_button, use_links,
    use_scroll_into_view, use_task,
};
use crate::store::{Action, Dispatch, Topic};
use crate::ui::copy::Snippet;
use crate::ui::size::use_size;
use crate::ui::{labelled_dropdown, scene};
use crate::workers::experiment::ExperimentKind;
use netsplit_scenario::scenario::Tab;

/// Height of the chart in pixels.
const HEIGHT: f64 = 230.0;

#[component]
pub(crate) fn Inevitable(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let links = use_links(study);
    let check = match &study.topic {
        Topic::Inevitable(want) => want.clone(),
        _ => String::new(),
    };
    let is_current = *study.design == *props.design;
    let new_trials =
        || Trials::new(study.spec(ExperimentKind::Inevitability(check.clone(), study.shown)));
    let task_handle = use_task(study.number, new_trials, is_current);
    let trials = task_handle.task.borrow();
    let moments = &trials.report.moments;
    let node_ref = use_scroll_into_view(study.number, !moments.is_empty());
    let select_check = props.dispatch.callback(|want| Action::Study(Some(Topic::Inevitable(want))));
    let request_goal = Some(&check).filter(|want| !study.violated.contains(want));
    html! {
        <div ref={node_ref}>
            { labelled_dropdown("Failed check", &check, study.violated.iter().chain(request_goal).map(|want| (want.clone(), want.clone())).collect(), &select_check) }
            <p class="hint">
                { "Netsplit replays the run up to a given time (a branch point), then continues from there with different random seeds. The failure becomes inevitable at the earliest branch point from which the run fails with every seed." }
            </p>
            { status_with_button(props, &task_handle, is_current) }
            { titled_list("Inconclusive runs, not counted", &trials.report.inconclusive) }
            if !moments.is_empty() {
                <ProbabilityChart moments={moments.clone()} dispatch={props.dispatch.clone()} />
            }
            if let Some(link) = links.last() {
                <Snippet name="CLI command" text={format!("netsplit inevitable {} --for {}", shell_quote(link), shell_quote(&check))} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ProbabilityChartProps {
    moments: Vec<(String, Estimate)>,
    dispatch: Dispatch,
}

/// Failure probability by branch point. A click seeks to that time.
#[component]
fn ProbabilityChart(props: &ProbabilityChartProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let (values, means): (Vec<_>, Vec<_>) =
        props.moments.iter().cloned().map(|(value, mean)| (value, Some(mean))).unzip();
    let chart_data = chart::Sweep {
        metric: "Failure probability",
        unit: Unit::Share,
        values: &values,
        means: &means,
        limits: &[],
        here: None,
    };
    let dispatch = props.dispatch.clone();
    let (onclick, onkeydown) = selection_handlers(move |value| {
        if let Ok(moment) = value.trim_end_matches(" s").parse() {
            dispatch.dispatch(Action::Seek(moment));
            dispatch.dispatch(Action::Tab(Tab::Log));
        }
    });
    html! {
        <>
            <div class="course" ref={node_ref} {onclick} {onkeydown}>
                if width > 0.0 {
                    { scene::draw(chart::sweep(&chart_data, width, HEIGHT), Vec::new()) }
                }
            </div>
            <p class="hint">{ "Select a point on the chart to open the event log at that simulated time." }</p>
        </>
    }
}
