//! Buttons that choose which requests make the selected call: reads, writes or both.

use netsplit_session::internal::OperationChoice;
use netsplit_session::session::Design;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

#[derive(Properties, PartialEq)]
pub(super) struct OperationsProps {
    pub design: Shared<Design>,
    pub call: String,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn Operations(props: &OperationsProps) -> Html {
    let query = use_query(Some(queries::CallOperations {
        call: props.call.clone(),
        scenario: props.design.json(),
    }));
    let button = |choice: &OperationChoice| {
        let setting = choice.setting.clone();
        let onclick = props.dispatch.callback(move |_| Action::Change(vec![setting.clone()]));
        html! { <button type="button" aria-pressed={choice.is_current.to_string()} disabled={!query.is_current} {onclick}>{ &choice.label }</button> }
    };
    html! {
        if !query.value.is_empty() {
            <span class="palette" role="group" aria-label="Requests that make this call">{ for query.value.iter().map(button) }</span>
        }
    }
}
