//! A button that copies text to the clipboard.

use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser;

#[derive(Properties, PartialEq)]
pub(crate) struct CopyProps {
    pub(crate) label: &'static str,
    /// The accessible name.
    pub(crate) name: AttrValue,
    /// Returns the text to copy.
    pub(crate) text: Callback<(), String>,
    #[prop_or_default]
    pub(crate) class: Classes,
}

#[component]
pub(crate) fn Copy(props: &CopyProps) -> Html {
    let caption = use_state(|| props.label);
    let copy = {
        let caption = caption.clone();
        let text = props.text.clone();
        Callback::from(move |_: MouseEvent| {
            let caption = caption.clone();
            browser::copy(&text.emit(()), move |succeeded| {
                caption.set(if succeeded { "Copied" } else { "Select the text and press Ctrl+C" });
            });
        })
    };
    html! {
        <button type="button" class={props.class.clone()} onclick={copy} aria-label={props.name.clone()}>
            <span aria-live="polite">{ *caption }</span>
        </button>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct SnippetProps {
    pub(crate) name: AttrValue,
    pub(crate) text: String,
}

/// A read-only text field with a Copy button.
#[component]
pub(crate) fn Snippet(props: &SnippetProps) -> Html {
    let text = props.text.clone();
    let select = Callback::from(|event: FocusEvent| {
        if let Some(input) =
            event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok())
        {
            input.select();
        }
    });
    html! {
        <div class="snippet">
            <label>
                <span>{ &props.name }</span>
                <input type="text" readonly=true value={props.text.clone()} onfocus={select} />
            </label>
            <Copy label="Copy" name={format!("Copy {}", props.name)} text={Callback::from(move |()| text.clone())} />
        </div>
    }
}
