//! The space-time diagram. Selecting an event highlights its causes and effects.

use netsplit_picture::space_time;
use netsplit_picture::time_range::TimeRangeOptions;
use yew::prelude::*;

use super::operations::verdict_evidence;
use super::time_range::{TimeRangeView, ViewProps, zoom_toolbar};
use crate::store::{Action, EvidenceAction};
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

#[component]
pub(crate) fn SpaceTime(props: &ViewProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let picture = {
        let evidence_view = &props.evidence_view;
        let inputs = (evidence_view.space_time.clone(), evidence_view.proof.clone(), props.stretch);
        use_memo((inputs, width as u32, props.summary.clone()), move |(inputs, _, summary)| {
            let (data, proof, stretch) = inputs;
            let data = data.as_ref()?;
            let (from, to) = (*stretch)?;
            let evidence = proof.as_ref().and_then(|proof| proof.evidence.as_ref());
            let options = TimeRangeOptions {
                width,
                from,
                to,
                cursor: None,
                faults: &summary.faults,
                interactive: true,
            };
            Some(Shared::new(space_time::draw(&summary.topology, data, evidence, &options)))
        })
    };
    let selection = props.evidence_view.event;
    let choose = props.dispatch.callback(move |event| {
        Action::Evidence(EvidenceAction::Event((selection != Some(event)).then_some(event)))
    });
    let data = props.evidence_view.space_time.as_ref();
    let legend_height = data.map_or(0.0, |data| space_time::legend_height(data, width));
    html! {
        <div class="view" ref={node_ref}>
            <div class="tools">{ zoom_toolbar(props.stretch, &props.dispatch) }</div>
            { verdict_evidence(&props.evidence_view, &props.dispatch) }
            if let Some((picture, stretch)) = (*picture).clone().zip(props.stretch).filter(|_| width > 0.0) {
                <TimeRangeView summary={props.summary.clone()} {picture} {stretch} below={legend_height} cursor={props.cursor} {choose} dispatch={props.dispatch.clone()} />
            }
            { selection_details(props) }
        </div>
    }
}

/// Describes the selection and any omitted data.
fn selection_details(props: &ViewProps) -> Html {
    let Some(data) = &props.evidence_view.space_time else {
        return Html::default();
    };
    let selection = data.chosen.as_ref().filter(|_| props.evidence_view.event.is_some());
    html! {
        <div class="details" aria-live="polite">
            if let Some(selection) = selection {
                <p><b>{ &selection.says }</b></p>
                <p>{ &selection.ties }{ " Press Esc to deselect." }</p>
            } else {
                <p class="hint">{ "Each line is a process and each arrow is a message. Select a message or event to highlight its causes and effects." }</p>
            }
            { for data.notes.iter().map(|note| html! { <p key={note.clone()} class="hint">{ note }</p> }) }
        </div>
    }
}
