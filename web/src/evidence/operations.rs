//! The Operations tab: one bar per operation, from invocation to completion, with evidence highlighted.

use netsplit_analysis::views::{Bar, Operations as Seen, Source};
use netsplit_picture::operations::{self, Highlight};
use netsplit_picture::time_range::TimeRangeOptions;
use yew::prelude::*;

use super::time_range::{TimeRangeView, ViewProps, zoom_toolbar};
use crate::browser::address;
use crate::store::{Action, Dispatch, EvidenceAction, EvidenceView};
use crate::ui::copy::Copy;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

#[component]
pub(crate) fn Operations(props: &ViewProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let picture = {
        let summary = props.summary.clone();
        let evidence_view = &props.evidence_view;
        let inputs = (
            evidence_view.operations.clone(),
            evidence_view.proof.clone(),
            evidence_view.request,
            props.stretch,
        );
        use_memo((inputs, width as u32, summary), move |(inputs, _, summary)| {
            let (data, proof, request, stretch) = inputs;
            let data = data.as_ref()?;
            let (from, to) = (*stretch)?;
            let evidence = proof.as_ref().and_then(|proof| proof.evidence.as_ref());
            let highlight = Highlight {
                evidence: evidence.map_or(&[], |evidence| evidence.requests.as_slice()),
                chosen: *request,
            };
            let options = TimeRangeOptions {
                width,
                from,
                to,
                cursor: None,
                faults: &summary.faults,
                interactive: true,
            };
            Some(Shared::new(operations::draw(data, highlight, &options)))
        })
    };
    let selection = props.evidence_view.request;
    let choose = props.dispatch.callback(move |request| {
        Action::Evidence(EvidenceAction::Request((selection != Some(request)).then_some(request)))
    });
    html! {
        <div class="view" ref={node_ref}>
            <div class="tools">
                { source_switch(props) }
                { key_filter_button(props) }
                { zoom_toolbar(props.stretch, &props.dispatch) }
            </div>
            { verdict_evidence(&props.evidence_view, &props.dispatch) }
            if let Some((picture, stretch)) = (*picture).clone().zip(props.stretch).filter(|_| width > 0.0) {
                <TimeRangeView summary={props.summary.clone()} {picture} {stretch} cursor={props.cursor} {choose} dispatch={props.dispatch.clone()} />
            }
            { selection_details(props) }
        </div>
    }
}

/// The evidence of the open verdict, with buttons to close it and to copy its link.
pub(crate) fn verdict_evidence(evidence_view: &EvidenceView, dispatch: &Dispatch) -> Html {
    let Some(evidence) = evidence_view.evidence() else {
        return Html::default();
    };
    let clear = dispatch.callback(|_| Action::Evidence(EvidenceAction::Verdict(None)));
    html! {
        <p class="proof">
            <span aria-hidden="true">{ "\u{25b2} " }</span>{ &evidence.says }{ " " }
            <button type="button" class="link" onclick={clear}>{ "Show all operations" }</button>{ " " }
            <Copy label="Copy link" name="Copy link to this evidence" text={Callback::from(|()| address::current())} class="link" />
        </p>
    }
}

/// Switches between client requests and the calls to a store.
fn source_switch(props: &ViewProps) -> Html {
    let Some(data) = props.evidence_view.operations.as_ref().filter(|data| data.sources.len() > 1)
    else {
        return Html::default();
    };
    let button = |source: &Source| {
        let store = source.store;
        let is_selected = data.store == store;
        html! {
            <button key={source.label.clone()} type="button" aria-pressed={is_selected.to_string()}
                onclick={props.dispatch.callback(move |_| Action::Evidence(EvidenceAction::Store(store)))}>{ &source.label }</button>
        }
    };
    html! {
        <div class="seg small" role="group" aria-label="Source of the operations">{ for data.sources.iter().map(button) }</div>
    }
}

/// The bar of the selected request, or else of the first request in the evidence.
fn highlighted_bar<'a>(data: &'a Seen, evidence_view: &EvidenceView) -> Option<&'a Bar> {
    let first_in_evidence =
        evidence_view.evidence().and_then(|evidence| evidence.requests.first().copied());
    let request = evidence_view.request.or(first_in_evidence)?;
    let mut bars = data.lanes.iter().flat_map(|lane| &lane.bars);
    bars.find(|bar| bar.request == request)
}

/// Toggles filtering by the selected operation's key.
fn key_filter_button(props: &ViewProps) -> Html {
    let Some(data) = &props.evidence_view.operations else {
        return Html::default();
    };
    let selected_key = highlighted_bar(data, &props.evidence_view).map(|bar| bar.key);
    let Some(key) = data.key.or(selected_key) else {
        return Html::default();
    };
    let is_filtered = data.key.is_some();
    let toggle = props
        .dispatch
        .callback(move |_| Action::Evidence(EvidenceAction::Key((!is_filtered).then_some(key))));
    html! {
        <button type="button" class="none" aria-pressed={is_filtered.to_string()} onclick={toggle}>{ format!("Only key {key}") }</button>
    }
}

/// Describes the selection and any omitted data.
fn selection_details(props: &ViewProps) -> Html {
    let data = props.evidence_view.operations.as_ref();
    let selected_bar = props
        .evidence_view
        .request
        .and(data)
        .and_then(|data| highlighted_bar(data, &props.evidence_view));
    let note = data.and_then(|data| data.note.clone());
    let is_empty = data.is_some_and(|data| data.total == 0);
    html! {
        <div class="details" aria-live="polite">
            if let Some(bar) = selected_bar {
                <p><b>{ &bar.says }</b>{ " Press Esc to deselect." }</p>
            } else if is_empty {
                <p>{ "There are no operations in this time range." }</p>
            } else {
                <p class="hint">{ "Each bar is one operation, from invocation to completion (r: read, w: write, k: key). Select a bar for details." }</p>
            }
            if let Some(note) = note {
                <p class="hint">{ note }</p>
            }
        </div>
    }
}
