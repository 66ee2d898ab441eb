//! The page of a link that was cut off. It runs nothing, because no run would be the sender's.

use wasm_bindgen::prelude::Closure;
use yew::prelude::*;

use crate::browser::{self, address, host};
use crate::ui::listener::use_listener;

#[derive(Properties, PartialEq)]
pub(crate) struct IncompleteLinkProps {
    pub problem: String,
}

#[component]
pub(crate) fn IncompleteLink(props: &IncompleteLinkProps) -> Html {
    use_effect_with((), |()| {
        browser::remove_shell();
        let _ = browser::root().set_attribute("data-state", "error");
        // A hosting element starts a new frame for every change that this one does not apply.
        host::call("connect", &Closure::<dyn Fn() -> bool>::new(|| false).into_js_value());
    });
    // The whole link may differ only in its fragment, for which a browser loads no page.
    use_listener("hashchange", |_: &web_sys::Event| drop(browser::window().location().reload()));
    html! {
        <main class="incomplete-link">
            <h1>{ "This link is incomplete" }</h1>
            <p role="alert">{ format!("Nothing was run, because {}.", props.problem) }</p>
            if !host::is_present() { <a href={address::base()} target="_top">{ "Open the home page" }</a> }
        </main>
    }
}
