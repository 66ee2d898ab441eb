//! The scenario as text. What is typed runs as soon as it can; until then its problems stand below, each with its line.

use js_sys::futures::spawn_local;
use netsplit_core::params::Issues;
use netsplit_core::scenario::is_yaml;
use netsplit_core::session::Design;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::share::files;
use crate::store::{Action, Dispatch, Typed};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_answer;
use crate::workers::reader::queries;

/// Properties of the text.
#[derive(Clone, Properties, PartialEq)]
pub(crate) struct SourceProps {
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario as it is being typed.
    pub draft: Option<Shared<Typed>>,
    /// Reasons why the scenario cannot be run.
    pub issues: Shared<Issues>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The text.
#[component]
pub(crate) fn Source(props: &SourceProps) -> Html {
    let draft = props.draft.as_deref();
    let printed = use_answer(Some(queries::Print {
        scenario: props.design.text().to_owned(),
        draft: draft.map(|draft| draft.json.as_ref().unwrap_or(&draft.text).clone()),
        issues: draft.map_or(&*props.issues, |draft| &draft.issues).clone(),
    }));
    let (text, problems) = &*printed.value;
    let shown = draft.map_or(text, |draft| &draft.text).clone();
    if shown.is_empty() && draft.is_none() {
        return Html::default();
    }
    // Typing into the text of an earlier design would undo the last change.
    let readonly = draft.is_none() && !printed.is_current;
    let dispatch = props.dispatch.clone();
    let oninput = move |event: InputEvent| {
        if let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() {
            write(field.value(), dispatch.clone());
        }
    };
    let dispatch = props.dispatch.clone();
    let onblur = move |_: FocusEvent| dispatch.dispatch(Action::Settle);
    html! {
        <>
            <textarea spellcheck="false" rows="18" aria-label="The scenario as JSON" value={shown} {readonly} {oninput} {onblur} />
            if !problems.is_empty() {
                <ul class="refused" role="status">{ for problems.iter().map(|says| html! { <li key={says.clone()}>{ says }</li> }) }</ul>
            }
        </>
    }
}

/// Takes the typed text. YAML runs once the tools binary has converted it.
fn write(text: String, dispatch: Dispatch) {
    dispatch.dispatch(Action::Write(text.clone()));
    if is_yaml(&text) {
        spawn_local(async move {
            let json = files::to_json(&text.as_str().into()).await;
            dispatch.dispatch(Action::Converted(text, json));
        });
    }
}
