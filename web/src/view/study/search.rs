//! A search for a failure: other seeds and random faults, until something breaks that holds now.

use yew::prelude::*;

use super::{StudyCardProps, progress, use_in_sight, use_links, use_work};
use crate::conductor::{Aim, Found};
use crate::state::{Action, Manner, Topic, Trials};
use crate::view::share::Snippet;

/// The search.
#[component]
pub(super) fn Search(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let links = use_links(study);
    let want = match &study.topic {
        Topic::Search(want) => want.clone(),
        _ => None,
    };
    let current = *study.design == *props.design;
    let begin = || Trials::new(study.brief(Aim::Failure(want)));
    let work = use_work(study.number, begin, current);
    let trials = work.task.borrow();
    let finding = trials.report.found.as_ref();
    let place = use_in_sight(study.number, finding.is_some());
    html! {
        <div ref={place}>
            <p class="hint">
                { "Runs with other luck, and with up to three random faults each: crashes, cuts, pauses, slow work, lost messages, wrong clocks, outages \
                   that outlast the design's timeouts, zone loss and permanent loss of a replica. The first that breaks what holds now is made as small as it can be and still fail." }
            </p>
            { progress(props, &work, current) }
            { notes("Inconclusive runs, not counted as passing", &trials.report.inconclusive) }
            if let Some(finding) = finding {
                { found(props, finding) }
            } else {
                { notes("Fault space searched; the result says nothing about faults outside it", &trials.report.space) }
            }
            if let Some(link) = links.last() {
                <Snippet name="In a terminal" text={format!("netsplit search '{link}'")} />
            }
        </div>
    }
}

/// A list under a heading; nothing if it is empty.
pub(super) fn notes(heading: &str, lines: &[String]) -> Html {
    html! {
        if !lines.is_empty() {
            <div class="found">
                <p><b>{ heading }</b></p>
                <ul class="hint">{ for lines.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            </div>
        }
    }
}

fn found(props: &StudyCardProps, finding: &Found) -> Html {
    let faults = &finding.faults;
    let takes = match faults.len() {
        0 => "It takes no fault: other luck is enough.",
        1 => "It takes one fault:",
        _ => "It takes these faults:",
    };
    let (dispatch, source) = (props.dispatch.clone(), finding.source.clone());
    let open = move |_: MouseEvent| dispatch.dispatch(Action::Open(source.clone(), Manner::Own));
    html! {
        <div class="found" data-found={finding.want.clone()}>
            <p><b>{ &finding.want }</b>{ format!(" is violated on seed {}. {takes}", finding.seed) }</p>
            <ul>{ for faults.iter().map(|fault| html! { <li key={fault.clone()}>{ fault }</li> }) }</ul>
            <button type="button" onclick={open}>{ "Open it" }</button>
        </div>
    }
}
