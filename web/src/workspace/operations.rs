//! Buttons that choose which requests make the selected call: reads, writes or both.

use netsplit_session::editor::operations::OperationChoice;

use yew::prelude::*;

use crate::store::{Action, Dispatch};

#[derive(Properties, PartialEq)]
pub(super) struct OperationsProps {
    pub choices: Vec<OperationChoice>,
    /// False while the choices are those of an earlier design.
    pub is_current: bool,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn Operations(props: &OperationsProps) -> Html {
    let button = |choice: &OperationChoice| {
        let setting = choice.setting.clone();
        let onclick = props.dispatch.callback(move |_| Action::Change(vec![setting.clone()]));
        html! { <button type="button" aria-pressed={choice.is_current.to_string()} onclick={props.is_current.then_some(onclick)}>{ &choice.label }</button> }
    };
    html! {
        if !props.choices.is_empty() {
            <span class="seg" role="group" aria-label="Requests that make this call">{ for props.choices.iter().map(button) }</span>
        }
    }
}
