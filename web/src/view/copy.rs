//! A button that copies a text.

use yew::prelude::*;

use crate::browser;

/// Properties of a button that copies.
#[derive(Properties, PartialEq)]
pub(super) struct CopyProps {
    /// Its words.
    pub(super) says: &'static str,
    /// Its name, for those who do not see what it belongs to.
    pub(super) name: AttrValue,
    /// Gives the text.
    pub(super) text: Callback<(), String>,
    /// Its style.
    #[prop_or_default]
    pub(super) class: Classes,
}

/// A button that copies a text.
#[component]
pub(super) fn Copy(props: &CopyProps) -> Html {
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
