//! Fits text into a fixed-size box, so that changing the text causes no layout shift.

use gloo_timers::callback::Timeout;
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

/// A paragraph whose font shrinks until the text fits. If it overflows even at the smallest size, it gets a `tabindex` for keyboard scrolling.
#[component]
pub(crate) fn Fitted(props: &FittedProps) -> Html {
    let (node, _) = use_size();
    let paragraph = node.clone();
    let fit = move || {
        if let Some(paragraph) = paragraph.cast::<Element>() {
            shrink_to_fit(&paragraph);
        }
    };
    // Yew runs effects only when no render is queued, which can take seconds during playback on a slow machine.
    let fit_later = fit.clone();
    use_memo(props.children.clone(), |_| Timeout::new(0, fit_later));
    use_effect(fit);
    html! { <p ref={node} class={classes!(props.class.clone(), "fitted")} role={props.role}><span>{ props.children.clone() }</span></p> }
}

fn shrink_to_fit(paragraph: &Element) {
    // Measuring forces a layout, so skip it when the text is empty, as it is during a drag.
    let has_text = paragraph.text_content().is_some_and(|text| !text.is_empty());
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
