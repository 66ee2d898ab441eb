//! Text in a box of fixed size, so that a change of the text moves nothing else.

use web_sys::Element;
use yew::prelude::*;

use super::size::use_size;

/// The font sizes to try, in pixels, if the text overflows at its normal size.
const FONT_SIZES: [u32; 5] = [15, 14, 13, 12, 11];

#[derive(Properties, PartialEq)]
pub(crate) struct FittedProps {
    pub class: Classes,
    #[prop_or_default]
    pub role: Option<&'static str>,
    pub children: Html,
}

/// A paragraph whose type shrinks until it fits. If the smallest type overflows too, it gets a `tabindex`, so that keys can scroll it.
#[component]
pub(crate) fn Fitted(props: &FittedProps) -> Html {
    let (node, _) = use_size();
    let paragraph = node.clone();
    use_effect(move || {
        if let Some(paragraph) = paragraph.cast::<Element>() {
            fit(&paragraph);
        }
    });
    html! { <p ref={node} class={classes!(props.class.clone(), "fitted")} role={props.role}><span>{ props.children.clone() }</span></p> }
}

fn fit(paragraph: &Element) {
    // Measuring forces a layout, which the empty sentence of a drag does not need.
    let has_text = paragraph
        .text_content()
        .is_some_and(|text| !text.is_empty());
    let overflows = || has_text && paragraph.scroll_height() > paragraph.client_height();
    for attribute in ["style", "tabindex"] {
        let _ = paragraph.remove_attribute(attribute);
    }
    for size in FONT_SIZES.into_iter().take_while(|_| overflows()) {
        let _ = paragraph.set_attribute("style", &format!("--fit:{size}px"));
    }
    if overflows() {
        let _ = paragraph.set_attribute("tabindex", "0");
    }
}
