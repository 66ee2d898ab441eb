//! Searches seeds and random faults for a run that fails a normally passing check.

use yew::prelude::*;

use super::trials::Trials;
use super::{
    StudyCardProps, shell_quote, status_with_button, use_links, use_scroll_into_view, use_task,
};
use crate::store::{Action, HistoryMode, Topic};
use crate::ui::copy::Snippet;
use crate::workers::experiment::{ExperimentKind, Found};

#[component]
pub(crate) fn Search(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let links = use_links(study);
    let check = match &study.topic {
        Topic::Search(want) => want.clone(),
        _ => None,
    };
    let is_current = *study.design == *props.design;
    let new_trials = || Trials::new(study.spec(ExperimentKind::Failure(check)));
    let task_handle = use_task(study.number, new_trials, is_current);
    let trials = task_handle.task.borrow();
    let finding = trials.report.found.as_ref();
    let node_ref = use_scroll_into_view(study.number, finding.is_some());
    html! {
        <div ref={node_ref}>
            <p class="hint">
                { "The search tries different seeds with up to three random faults per run: crashes, network partitions, pauses, slowdowns, packet loss, clock skew, outages longer than the design's timeouts, zone loss and permanent loss of a replica. When the injected faults break a check that normally passes, the search shrinks the set of faults to a minimal failing scenario." }
            </p>
            { status_with_button(props, &task_handle, is_current) }
            { titled_list("Inconclusive runs, not counted as passing", &trials.report.inconclusive) }
            if let Some(finding) = finding {
                { failure_details(props, finding) }
            } else {
                { titled_list("Fault space searched (other faults were not tested)", &trials.report.space) }
            }
            if let Some(link) = links.last() {
                <Snippet name="CLI command" text={format!("netsplit search {}", shell_quote(link))} />
            }
        </div>
    }
}

/// A list under a heading; nothing if it is empty.
pub(crate) fn titled_list(heading: &str, lines: &[String]) -> Html {
    html! {
        if !lines.is_empty() {
            <div class="found">
                <p><b>{ heading }</b></p>
                <ul class="hint">{ for lines.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            </div>
        }
    }
}

fn failure_details(props: &StudyCardProps, finding: &Found) -> Html {
    let faults = &finding.faults;
    let fault_intro = match faults.len() {
        0 => "The failure occurs without any injected fault.",
        1 => "One injected fault triggers the failure:",
        _ => "These injected faults trigger the failure:",
    };
    let source = finding.source.clone();
    let open_run =
        props.dispatch.callback(move |_| Action::Open(source.clone(), HistoryMode::Push));
    html! {
        <div class="found" data-found={finding.want.clone()}>
            <p><b>{ &finding.want }</b>{ format!(" failed on seed {}. {fault_intro}", finding.seed) }</p>
            <ul>{ for faults.iter().map(|fault| html! { <li key={fault.clone()}>{ fault }</li> }) }</ul>
            <button type="button" onclick={open_run}>{ "Open the failing run" }</button>
        </div>
    }
}
