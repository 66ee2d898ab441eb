//! A modal dialog. The browser traps and restores the focus, and handles Esc.

use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::icon::{Icon, icon_button};

#[derive(Properties, PartialEq)]
pub(crate) struct ModalProps {
    pub title: AttrValue,
    pub on_close: Callback<()>,
    pub children: Children,
}

#[component]
pub(crate) fn Modal(props: &ModalProps) -> Html {
    let dialog = use_node_ref();
    use_effect_with(dialog.clone(), |dialog| {
        if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
            // Fails only if the dialog is already open.
            let _ = dialog.show_modal();
        }
    });
    let notify_closed = props.on_close.reform(|_: Event| ());
    let close = {
        let dialog = dialog.clone();
        Callback::from(move |_: MouseEvent| close_dialog(&dialog))
    };
    let close_on_backdrop = {
        let dialog = dialog.clone();
        Callback::from(move |event: MouseEvent| {
            let backdrop = dialog.get().map(web_sys::EventTarget::from);
            if backdrop.is_some() && event.target() == backdrop {
                close_dialog(&dialog);
            }
        })
    };
    html! {
        <dialog ref={dialog} aria-labelledby="dialog-title" onclose={notify_closed} onclick={close_on_backdrop}>
            <div class="dialog">
                <div class="dialog-head">
                    <h2 id="dialog-title">{ &props.title }</h2>
                    { icon_button(Icon::Close, "Close", false, close) }
                </div>
                { for props.children.iter() }
            </div>
        </dialog>
    }
}

/// Closes the dialog natively, which restores the focus and fires `close`.
fn close_dialog(dialog: &NodeRef) {
    if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
        dialog.close();
    }
}
