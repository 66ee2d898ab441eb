//! The form that adds an SLO. Existing SLOs are edited and removed in the Metrics tab.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::store::{Action, Dispatch};

/// The setting that adds an SLO.
pub(super) const NEW_SLO_PATH: &str = "objectives.new.want";

#[derive(Properties, PartialEq)]
pub(super) struct NewSloProps {
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn NewSlo(props: &NewSloProps) -> Html {
    let field = use_node_ref();
    let dispatch = props.dispatch.clone();
    let submitted_field = field.clone();
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(input) = submitted_field.cast::<HtmlInputElement>() {
            dispatch.dispatch(Action::Set {
                name: NEW_SLO_PATH.to_owned(),
                text: input.value(),
                dragging: false,
            });
            // Select the text instead of clearing it, so that the user can correct it if it is rejected.
            input.select();
        }
    };
    html! {
        <form class="row" {onsubmit}>
            <input ref={field} type="text" size="14" required=true placeholder="p99 < 200ms" aria-label="New SLO" />
            <button type="submit">{ "Add SLO" }</button>
        </form>
    }
}
