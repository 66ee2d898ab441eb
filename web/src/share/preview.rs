//! The embed as its readers get it, in a text column or on a phone.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

/// The frame and the poster each start a simulator, so they wait until the author has paused for this many milliseconds.
pub(super) const PAUSE_MS: u32 = 600;

#[derive(Properties, PartialEq)]
pub(super) struct PreviewProps {
    pub url: String,
    /// In a text column and on a phone, in pixels.
    pub heights: [usize; 2],
}

#[component]
pub(super) fn Preview(props: &PreviewProps) -> Html {
    let is_phone = use_state_eq(crate::ui::is_narrow);
    let loaded = use_state_eq(|| None);
    let setter = loaded.setter();
    use_effect_with(props.url.clone(), move |url| {
        let url = url.clone();
        let timer = Timeout::new(PAUSE_MS, move || setter.set(Some(url)));
        move || drop(timer)
    });
    let button = |label: &'static str, value: bool| {
        let setter = is_phone.setter();
        html! { <button type="button" aria-pressed={(*is_phone == value).to_string()} onclick={move |_| setter.set(value)}>{ label }</button> }
    };
    let height = props.heights[usize::from(*is_phone)];
    // A new frame adds no entry to the browser's history, as a new address would.
    let frame = loaded.iter().map(|url: &String| html! { <iframe key={url.clone()} src={url.clone()} title="Preview of the embed" /> });
    html! {
        <div class="share-preview">
            <div class="share-tabs" role="group" aria-label="Preview">{ button("Wide", false) }{ button("Phone", true) }</div>
            <div class={classes!("share-frame", is_phone.then_some("is-phone"))} style={format!("height:{height}px")}>{ for frame }</div>
        </div>
    }
}
