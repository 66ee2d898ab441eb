//! A search for a failure: other seeds and random faults, until something breaks that holds now.

use netsplit_core::experiment::Chance;
use netsplit_core::experiment::search::{self, Bounds, Finding};
use netsplit_core::link::Link;
use netsplit_core::session::Source;
use yew::prelude::*;

use super::{StudyCardProps, progress, use_in_sight, use_work};
use crate::state::{Action, Manner, Stage, Topic, Trials};
use crate::view::share::Snippet;

/// The most runs until something is found.
const RUNS: u32 = 1000;

/// The fewest and the most faults that are added to a run.
const FAULTS: (u32, u32) = (0, 3);

impl Stage for search::Search {
    fn stage(&self) -> String {
        let tried = self.tried();
        if self.finding().is_some() {
            format!("Found in run {tried}")
        } else if self.shrinks() {
            format!(
                "Found in run {tried}; now the smallest scenario that still fails is looked for"
            )
        } else {
            let chance = Chance {
                times: 0,
                runs: tried,
            };
            format!("Nothing has broken in {chance}")
        }
    }

    fn runs(&self) -> (u32, u32) {
        (self.tried(), RUNS)
    }
}

/// The search.
#[component]
pub(super) fn Search(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let want = match &study.topic {
        Topic::Search(want) => want.clone(),
        _ => None,
    };
    let current = *study.document == *props.document;
    let begin = || {
        let (runs, faults) = (RUNS, FAULTS);
        Trials::new(search::Search::new(
            study.link.clone(),
            Bounds {
                runs,
                faults,
                want: want.clone(),
            },
        ))
    };
    let work = use_work(study.number, begin, current);
    let trials = work.task.borrow();
    let finding = trials
        .experiment
        .as_ref()
        .ok()
        .and_then(search::Search::finding);
    let place = use_in_sight(study.number, finding.is_some());
    html! {
        <div ref={place}>
            <p class="hint">
                { "Runs with other luck, and with up to three random faults each: crashes, cuts, pauses, slow work, lost messages, wrong clocks. The first \
                   that breaks what holds now is made as small as it can be and still fail." }
            </p>
            { progress(props, &work, current) }
            if let Some(finding) = finding {
                { found(props, finding) }
            }
            if let Some(link) = study.links.last() {
                <Snippet name="In a terminal" text={format!("netsplit search '{link}'")} />
            }
        </div>
    }
}

fn found(props: &StudyCardProps, finding: &Finding) -> Html {
    let faults = finding.faults();
    let takes = match faults.len() {
        0 => "It takes no fault: other luck is enough.",
        1 => "It takes one fault:",
        _ => "It takes these faults:",
    };
    let open = {
        let (dispatch, want) = (props.dispatch.clone(), finding.want.clone());
        let link = Link {
            at: finding.moment(),
            view: vec![("proof".to_owned(), want)],
            ..finding.link.clone()
        };
        move |_: MouseEvent| {
            let address = link.address();
            let (query, fragment) = Link::parts(&address);
            let source = Source::Link {
                query: query.to_owned(),
                fragment: fragment.to_owned(),
                lab: Some(Ok(link.original.text())),
            };
            dispatch.dispatch(Action::Open(source, Manner::Own));
        }
    };
    html! {
        <div class="found" data-found={finding.want.clone()}>
            <p><b>{ &finding.want }</b>{ format!(" is violated on seed {}. {takes}", finding.link.seed) }</p>
            <ul>{ for faults.into_iter().map(|fault| html! { <li key={fault.clone()}>{ fault }</li> }) }</ul>
            <button type="button" onclick={open}>{ "Open it" }</button>
        </div>
    }
}
