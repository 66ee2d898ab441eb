//! The ways to bring an own system to the page: the home page's line, and the field to paste into.

use js_sys::futures::spawn_local;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::browser::address;
use crate::browser::download::fetch_text;
use crate::share::files::Opener;
use crate::store::{Action, Dialog, Dispatch, ErrorsMessage, StateHandle};

/// The design of the README, relative to the site.
const EXAMPLE: &str = "examples/parcels.yaml";

/// The home page's invitation. Other screens have none.
pub(crate) fn invitation(state: &StateHandle) -> Html {
    if !state.lesson.is_home(&state.settings) || state.view.is_embed || state.is_editing() {
        return Html::default();
    }
    let dispatch = state.dispatcher();
    let paste = dispatch.callback(|_| Action::ShowDialog(Some(Dialog::NewDesign)));
    let try_example = move |_: MouseEvent| spawn_local(open_example(dispatch.clone()));
    html! {
        <p class="invitation">
            <button type="button" class="link" aria-haspopup="dialog" onclick={paste}>{ "Bring your own system" }</button>
            { ", or " }
            <button type="button" class="link" onclick={try_example}>{ "try an example" }</button>
        </p>
    }
}

async fn open_example(dispatch: Dispatch) {
    let text = fetch_text(&format!("{}{EXAMPLE}", address::base())).await;
    match text.and_then(|text| text.ok_or_else(|| format!("{EXAMPLE} was not found on the server")))
    {
        Ok(text) => {
            Opener { dispatch, opens_workspace: false, on_diagram: None }.open_pasted_text(text);
        }
        Err(problem) => dispatch.dispatch(Action::Errors(ErrorsMessage::Report(format!(
            "The example could not be loaded: {problem}"
        )))),
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct PasteFieldProps {
    pub on_paste: Callback<String>,
}

/// Opens pasted text at once, and typed text with a button.
#[component]
pub(super) fn PasteField(props: &PasteFieldProps) -> Html {
    let text = use_state_eq(String::new);
    let (setter, on_paste) = (text.setter(), props.on_paste.clone());
    let oninput = move |event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlTextAreaElement>().value();
        if event.input_type() == "insertFromPaste" {
            on_paste.emit(value.clone());
        }
        setter.set(value);
    };
    let typed = (*text).clone();
    html! {
        <div class="paste-field">
            <textarea rows="3" spellcheck="false" aria-label="Paste a design" placeholder="Paste a scenario, a link, or an AI assistant's answer" {oninput} />
            if !text.trim().is_empty() {
                <button type="button" class="primary" onclick={props.on_paste.reform(move |_| typed.clone())}>{ "Open" }</button>
            }
        </div>
    }
}
