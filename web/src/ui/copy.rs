//! A button that copies a text.

use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser;

/// Properties of a button that copies.
#[derive(Properties, PartialEq)]
pub(crate) struct CopyProps {
    /// Its words.
    pub(crate) says: &'static str,
    /// Its name, for those who do not see what it belongs to.
    pub(crate) name: AttrValue,
    /// Gives the text.
    pub(crate) text: Callback<(), String>,
    /// Its style.
    #[prop_or_default]
    pub(crate) class: Classes,
}

/// A button that copies a text.
#[component]
pub(crate) fn Copy(props: &CopyProps) -> Html {
    let said = use_state(|| props.says);
    let copy = {
        let (said, text) = (said.clone(), props.text.clone());
        Callback::from(move |_: MouseEvent| {
            let said = said.clone();
            browser::copy(&text.emit(()), move |worked| {
                said.set(if worked {
                    "Copied"
                } else {
                    "Select the text and press Ctrl+C"
                });
            });
        })
    };
    html! {
        <button type="button" class={props.class.clone()} onclick={copy} aria-label={props.name.clone()}>
            <span aria-live="polite">{ *said }</span>
        </button>
    }
}

/// Properties of a text that can be copied.
#[derive(Properties, PartialEq)]
pub(crate) struct SnippetProps {
    /// Its name.
    pub(crate) name: AttrValue,
    /// Text that is copied.
    pub(crate) text: String,
}

/// A text, and a button that copies it.
#[component]
pub(crate) fn Snippet(props: &SnippetProps) -> Html {
    let text = props.text.clone();
    let select = Callback::from(|event: FocusEvent| {
        if let Some(input) = event
            .target()
            .and_then(|target| target.dyn_into::<HtmlInputElement>().ok())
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
            <Copy says="Copy" name={format!("Copy {}", props.name)} text={Callback::from(move |()| text.clone())} />
        </div>
    }
}
