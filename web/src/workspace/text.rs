//! The pane that edits the scenario as text. Its custom element is in `web/workspace/text-editor.js`, which loads on first use.

use serde_json::json;
use yew::prelude::*;

use crate::browser::scripts;
use crate::evidence::notices::issue_text;
use crate::share::files::Opener;
use crate::store::{Action, ErrorsMessage, SavedContent, StateHandle};
use crate::ui::script::{LoadFailure, use_script};

#[derive(Properties, PartialEq)]
pub(super) struct TextPaneProps {
    /// A `Content` with its issues, as JSON.
    pub design: String,
    pub dispatch: crate::store::Dispatch,
}

pub(super) fn draw(state: &StateHandle) -> Html {
    let issues = state.issues().0.iter();
    let mut design = SavedContent::of(state).json();
    design["issues"] = issues.map(|issue| json!([issue.path, issue_text(issue)])).collect();
    // Recreate the editor for each design, so that its undo history never restores another design's text.
    let key = state.settings.origin().serial_number;
    html! { <TextPane {key} design={design.to_string()} dispatch={state.dispatcher()} /> }
}

#[component]
fn TextPane(props: &TextPaneProps) -> Html {
    let has_failed = use_script("text-editor");
    let lacks_tools = use_state_eq(|| false);
    let setter = lacks_tools.setter();
    let oninvalid = move |_: Event| setter.set(true);
    let dispatch = props.dispatch.clone();
    let onchange = move |event: Event| {
        if let Ok([text, json, error]) = <[_; 3]>::try_from(scripts::texts_of(&event, "typed")) {
            dispatch.dispatch(Action::Write(
                text,
                if error.is_empty() { Ok(json) } else { Err(error) },
            ));
        }
    };
    let opener =
        Opener { dispatch: props.dispatch.clone(), opens_workspace: true, on_diagram: None };
    let onsubmit = move |event: SubmitEvent| {
        opener.clone().open_pasted_text(scripts::texts_of(&event, "typed").concat());
    };
    let dispatch = props.dispatch.clone();
    let ontoggle = move |event: Event| {
        dispatch.dispatch(Action::Errors(ErrorsMessage::ForgetInput));
        dispatch.dispatch(Action::LeftOut(scripts::texts_of(&event, "typed")));
    };
    let onfocusout = props.dispatch.callback(|_| Action::EndGesture);
    html! {
        if has_failed || *lacks_tools {
            <LoadFailure feature="The text editor" />
        } else {
            <netsplit-text design={props.design.clone()} {onchange} {onsubmit} {ontoggle} {onfocusout} {oninvalid} />
        }
    }
}
