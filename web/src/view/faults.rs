//! Faults and their times: each can be edited, moved and taken away.

use netsplit_core::session::Design;
use netsplit_core::summary::Summary;
use yew::prelude::*;

use super::Dispatch;
use super::icon::Icon;
use super::parameters::Parameters;
use crate::shared::Shared;
use crate::state::{Action, Entry};

/// Properties of the list.
#[derive(Clone, Properties, PartialEq)]
pub struct FaultsProps {
    /// Results of the run.
    pub summary: Shared<Summary>,
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario that changes are compared with.
    pub original: Shared<Design>,
    /// Values that were refused, or are not accepted yet.
    pub entries: Shared<Vec<Entry>>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The list.
#[component]
pub fn Faults(props: &FaultsProps) -> Html {
    let count = props.design.faults;
    let open = use_state(|| None::<u32>);
    let before = use_mut_ref(|| count);
    {
        let open = open.clone();
        use_effect_with(count, move |count| {
            let before = before.replace(*count);
            // What was just added is edited next; after a removal the others have other places.
            if *count != before {
                open.set((*count > before).then(|| count - 1));
            }
        });
    }
    if count == 0 {
        return Html::default();
    }
    html! {
        <section class="faults">
            <h2>{ "Faults" }</h2>
            <ul>{ for (0..count).map(|index| entry(props, index, &open)) }</ul>
        </section>
    }
}

/// A fault; one that brings about others stands before them, and is edited with them.
fn entry(props: &FaultsProps, index: u32, open: &UseStateHandle<Option<u32>>) -> Html {
    let mut faults = props.summary.faults.iter();
    let Some(fault) = faults.find(|fault| fault.origin == index) else {
        return Html::default();
    };
    let (from, seek, remove) = (fault.from, props.dispatch.clone(), props.dispatch.clone());
    let is_open = **open == Some(index);
    let toggle = {
        let open = open.clone();
        move |_: MouseEvent| open.set((!is_open).then_some(index))
    };
    html! {
        <li key={index} data-fault={index.to_string()}>
            <div class="row">
                <button type="button" class="link" onclick={move |_: MouseEvent| seek.dispatch(Action::Seek(from))}>{ format!("{from:.2} s") }</button>
                <button type="button" class="do" aria-expanded={is_open.to_string()} onclick={toggle}>{ &fault.label }</button>
                <span class="gap" />
                <button type="button" class="remove" aria-label={format!("Remove {}", fault.label)}
                    onclick={move |_: MouseEvent| remove.dispatch(Action::Remove(index))}>{ Icon::Close.draw() }</button>
            </div>
            if is_open {
                <Parameters paths={vec![format!("faults.{index}")]} design={props.design.clone()} original={props.original.clone()}
                    entries={props.entries.clone()} dispatch={props.dispatch.clone()} />
            }
        </li>
    }
}
