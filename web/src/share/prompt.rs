//! The prompt with which an AI assistant writes a scenario. The user carries it there; the page calls no model.

use netsplit_formats::reader::{PROMPT_LAST_HEADING, PROMPT_OPENING};
use yew::prelude::*;

use crate::browser::{self, address};
use crate::ui::modal::Modal;

const FORMAT: &str = include_str!("../../../docs/one-page.md");

/// The system comes last, where the user goes on typing.
fn prompt(system: &str) -> String {
    format!(
        "{PROMPT_OPENING} Answer with one complete YAML file in one code block, \
         and then list the numbers that you assumed.\n\n{FORMAT}\n# {PROMPT_LAST_HEADING}\n\n{system}"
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
                { task }{ " and paste the answer on this page. The prompt explains " }
                <a href={format!("{}docs/one-page/", address::base())} target="_blank">{ "the file format" }</a>{ ". " }
                <b aria-live="polite">{ is_copied.map(|succeeded| if succeeded { "Copied." } else { "Select the text below and press Ctrl+C." }) }</b>
            </p>
            if *is_copied == Some(false) {
                <textarea class="share-code" aria-label="Prompt" readonly=true value={prompt(&props.diagram)} />
            }
        </>
    }
}

/// Another tool's diagram.
#[derive(Clone, PartialEq)]
pub(crate) struct Diagram {
    pub language: String,
    pub text: String,
}

/// The dialog that answers a diagram.
pub(super) fn diagram_dialog(diagram: &Diagram, on_close: Callback<()>) -> Html {
    html! {
        <Modal title={format!("This {} diagram is not a scenario", diagram.language)} {on_close}>
            <p>{ "A scenario also needs traffic, service times and SLOs. Nothing on the page has changed." }</p>
            <CopyPrompt diagram={diagram.text.clone()} />
        </Modal>
    }
}
