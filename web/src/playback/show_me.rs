//! The button that selects an example of the statement's harm.

use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::store::{Action, StateHandle, finding};
use crate::ui::pointer;

/// Renders the button if the figure does not show that harm.
pub(crate) fn draw(state: &StateHandle) -> Html {
    if !finding::hides_harm(state) {
        return Html::default();
    }
    let dispatch = state.dispatcher();
    let onclick = move |event: MouseEvent| {
        if event.detail() == 0 {
            focus_timeline(&event);
        }
        dispatch.dispatch(Action::ShowHarm);
    };
    html! { <>{ " " }<button type="button" class="show-me" {onclick}>{ "Show me" }</button></> }
}

/// The button is about to disappear, so the keyboard continues at the playback controls.
fn focus_timeline(event: &Event) -> Option<()> {
    let card = pointer::closest_element(event, ".c-card")?;
    let button = card.query_selector(".c-time button").ok()??;
    button.unchecked_ref::<HtmlElement>().focus().ok()
}
