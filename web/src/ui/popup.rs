//! A disclosure whose content floats over the page.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::listener::use_listener;
use super::pointer::closest_element;

#[derive(Properties, PartialEq)]
pub(crate) struct PopupProps {
    pub class: &'static str,
    pub is_open: bool,
    /// A `summary` element, and then the content.
    pub children: Html,
}

/// A `details` element that closes on Escape, on a press outside it, and on a click on a link or a button in it, other than a glossary term.
#[component]
pub(crate) fn Popup(props: &PopupProps) -> Html {
    let node = use_node_ref();
    let popup = node.clone();
    use_listener("pointerdown", move |event: &Event| {
        let target = closest_element(event, "*");
        if popup.get().is_some_and(|popup| !popup.contains(target.as_deref())) {
            close(&popup);
        }
    });
    let popup = node.clone();
    let onclick = move |event: MouseEvent| {
        if closest_element(&event, "a, button:not([aria-describedby])").is_some() {
            close_and_focus(&popup);
        }
    };
    let popup = node.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" && closest_element(&event, "details[open]").is_some() {
            event.prevent_default();
            close_and_focus(&popup);
        }
    };
    html! { <details class={props.class} open={props.is_open} ref={node} {onclick} {onkeydown}>{ props.children.clone() }</details> }
}

/// Closes the popup, and returns its summary.
fn close(popup: &NodeRef) -> Option<Element> {
    let details = popup.cast::<Element>()?;
    details.remove_attribute("open").ok()?;
    details.first_element_child()
}

fn close_and_focus(popup: &NodeRef) {
    if let Some(summary) = close(popup) {
        // A summary can always take the focus.
        let _ = summary.unchecked_ref::<HtmlElement>().focus();
    }
}
