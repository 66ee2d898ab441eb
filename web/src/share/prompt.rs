//! The prompt with which an AI assistant writes a scenario. The user carries it there; the page calls no model.

use yew::prelude::*;

use crate::browser::{self, address};
use crate::ui::modal::Modal;

const FORMAT: &str = include_str!("../../../docs/one-page.md");

/// The system comes last, where the user goes on typing.
fn prompt(system: &str) -> String {
    format!(
        "Write a Netsplit scenario for the system at the end of this message, in the format below. Answer with one complete YAML file in one code block, \
         and then list the numbers that you assumed.\n\n{FORMAT}\n# My system\n\n{system}"
    )
}

#[derive(Properties, PartialEq)]
pub(crate) struct PromptProps {
    /// The user's diagram.
    #[prop_or_default]
    pub diagram: AttrValue,
}

/// A paragraph with the button that copies the prompt.
#[component]
pub(crate) fn CopyPrompt(props: &PromptProps) -> Html {
    let is_copied = use_state(|| None);
    let (setter, diagram) = (is_copied.setter(), props.diagram.clone());
    let onclick = move |_: MouseEvent| {
        let setter = setter.clone();
        browser::copy(&prompt(&diagram), move |succeeded| setter.set(Some(succeeded)));
    };
    let task = if props.diagram.is_empty() {
        " for an AI assistant, add your diagram or description,"
    } else {
        " with your diagram in it, give it to an AI assistant,"
    };
    html! {
        <>
            <p>
                <button type="button" class="do" {onclick}>{ "Copy a prompt" }</button>
                { task }{ " and paste the answer on this page. The prompt holds " }
                <a href={format!("{}docs/one-page/", address::base())} target="_blank">{ "the format on one page" }</a>{ ". " }
                <b aria-live="polite">{ is_copied.map(|succeeded| if succeeded { "Copied." } else { "Select the text below and press Ctrl+C." }) }</b>
            </p>
            if *is_copied == Some(false) {
                <textarea class="share-code" aria-label="Prompt" readonly=true value={prompt(&props.diagram)} />
            }
        </>
    }
}

/// The dialog that answers a Mermaid diagram.
pub(super) fn mermaid_dialog(diagram: &str, on_close: Callback<()>) -> Html {
    html! {
        <Modal title="A Mermaid diagram is not a scenario" {on_close}>
            <p>{ "A scenario also needs traffic, service times and SLOs. Nothing on the page has changed." }</p>
            <CopyPrompt diagram={diagram.to_owned()} />
        </Modal>
    }
}
