//! The scenario as text. What is typed runs as soon as it can; until then its problems stand below, each with its line.

use netsplit_core::params::Issues;
use netsplit_core::scenario::{Document, line_of};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use super::Dispatch;
use crate::shared::Shared;
use crate::state::{Action, Typed};

/// Properties of the text.
#[derive(Clone, Properties, PartialEq)]
pub struct SourceProps {
    /// The scenario.
    pub document: Shared<Document>,
    /// The scenario as it is being typed.
    pub draft: Option<Shared<Typed>>,
    /// Reasons why the scenario cannot be run.
    pub issues: Shared<Issues>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The text.
#[component]
pub fn Source(props: &SourceProps) -> Html {
    let (shown, issues) = match &props.draft {
        Some(draft) => (draft.text.clone(), &draft.issues),
        None => (props.document.pretty(), &*props.issues),
    };
    let problems = problems(&shown, issues);
    let dispatch = props.dispatch.clone();
    let oninput = move |event: InputEvent| {
        if let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() {
            dispatch.dispatch(Action::Write(field.value()));
        }
    };
    let dispatch = props.dispatch.clone();
    let onblur = move |_: FocusEvent| dispatch.dispatch(Action::Settle);
    html! {
        <>
            <textarea spellcheck="false" rows="18" aria-label="The scenario as JSON" value={shown} {oninput} {onblur} />
            if !problems.is_empty() {
                <ul class="refused" role="status">{ for problems.into_iter().map(|says| html! { <li key={says.clone()}>{ says }</li> }) }</ul>
            }
        </>
    }
}

/// Problems, each with its line. What is no JSON says its line itself.
fn problems(text: &str, issues: &Issues) -> Vec<String> {
    let told = |issue: &netsplit_core::params::Issue| {
        if issue.path.is_empty() {
            issue.to_string()
        } else {
            format!("Line {}: {issue}", line_of(text, &issue.path))
        }
    };
    issues.0.iter().map(told).collect()
}
