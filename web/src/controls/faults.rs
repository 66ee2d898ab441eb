//! The editable list of faults.

use netsplit_base::summary::Summary;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::parameters::Parameters;
use crate::store::{Action, Dispatch, FaultList, FieldInput};
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct FaultsProps {
    pub summary: Shared<Summary>,
    pub design: Shared<Design>,
    /// The scenario that changes are compared with.
    pub original: Shared<Design>,
    /// Field values that are pending or were rejected.
    pub entries: Shared<Vec<FieldInput>>,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn Faults(props: &FaultsProps) -> Html {
    let fault_count = props.design.faults;
    let fault_list = use_memo(props.design.clone(), |design| FaultList::of(design));
    let expanded_index = use_state(|| None::<u32>);
    let previous_count = use_mut_ref(|| fault_count);
    {
        let expanded_index = expanded_index.clone();
        let is_from_slider = fault_list.ends_with_slider();
        use_effect_with(fault_count, move |count| {
            let previous_count = previous_count.replace(*count);
            // Expand a new fault. Collapse after a removal, which shifts the indices.
            if *count != previous_count {
                expanded_index.set((*count > previous_count && !is_from_slider).then(|| count - 1));
            }
        });
    }
    if props.summary.faults.is_empty() {
        return html! { <p class="hint">{ "Click a part of the figure to inject a fault." }</p> };
    }
    html! {
        <section class="faults">
            <ul>{ for (0..fault_count).map(|index| fault_row(props, &fault_list, index, &expanded_index)) }</ul>
        </section>
    }
}

/// The row of one declared fault, which also represents any faults derived from it.
fn fault_row(
    props: &FaultsProps,
    list: &FaultList,
    index: u32,
    expanded_index: &UseStateHandle<Option<u32>>,
) -> Html {
    let position = index as usize;
    let path = format!("{}.enabled", list.path(position));
    let problem = FieldInput::find(&props.entries, &path).and_then(|entry| entry.problem);
    let is_enabled = list.is_enabled(position);
    let mut spans = props.summary.faults.iter();
    let Some(span) = spans.find(|fault| fault.origin == index) else {
        return Html::default();
    };
    // A fault that never starts is placed at the end of the run.
    let start = Some(span.from).filter(|from| is_enabled && *from < props.summary.duration);
    let label = &span.label;
    let toggle_enabled = props.dispatch.callback(move |_| Action::Set {
        name: path.clone(),
        text: (!is_enabled).to_string(),
        dragging: false,
    });
    let is_open = **expanded_index == Some(index);
    let toggle_expanded = {
        let expanded_index = expanded_index.clone();
        move |_: MouseEvent| expanded_index.set((!is_open).then_some(index))
    };
    html! {
        <li key={index} data-fault={index.to_string()} class={classes!(start.is_none().then_some("off"))}>
            <div class="row">
                <button type="button" class="switch" role="switch" aria-checked={is_enabled.to_string()} aria-label={format!("Enable fault: {label}")}
                    onclick={toggle_enabled}><span class="knob" /></button>
                if let Some(from) = start {
                    <button type="button" class="link" onclick={props.dispatch.callback(move |_| Action::Seek(from))}>{ format!("{from:.2} s") }</button>
                }
                <button type="button" class="do" aria-expanded={is_open.to_string()} onclick={toggle_expanded}>
                    { label }
                    if is_enabled && start.is_none() { { " (no effect)" } }
                </button>
                <span class="gap" />
                <button type="button" class="remove" aria-label={format!("Remove {label}")}
                    onclick={props.dispatch.callback(move |_| Action::RemoveFault(index))}>{ Icon::Close.draw() }</button>
            </div>
            if let Some(problem) = problem {
                <p class="refusal" role="status">{ problem }</p>
            }
            if is_open {
                <Parameters paths={vec![format!("faults.{index}")]} design={props.design.clone()} original={props.original.clone()}
                    entries={props.entries.clone()} dispatch={props.dispatch.clone()} />
            }
        </li>
    }
}
