//! The "Download as HTML" button. `web/element/download.js` assembles the file.

use std::rc::Rc;

use js_sys::futures::spawn_local;
use yew::prelude::*;

use crate::browser::{self, address, scripts};
use crate::store::State;

#[derive(Properties, PartialEq)]
pub(super) struct HtmlFileProps {
    pub state: Rc<State>,
}

/// Returns the file name without its extension: the lab ID, or else a slug of the title.
fn file_stem(state: &State) -> String {
    let title = state.outline().title.to_lowercase();
    let words = title.split(|letter: char| !letter.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).take(8).collect();
    match state.settings.lab() {
        Some(id) => id.to_owned(),
        None if words.is_empty() => "scenario".to_owned(),
        None => words.join("-").chars().take(80).collect(),
    }
}

#[component]
pub(super) fn HtmlFile(props: &HtmlFileProps) -> Html {
    let status = use_state(|| None::<String>);
    let state = props.state.clone();
    let set_status = status.setter();
    let onclick = move |_: MouseEvent| {
        let link = address::absolute(&state.embedded_view().address());
        let name = format!("{}.html", file_stem(&state));
        let set_status = set_status.clone();
        set_status.set(Some("Preparing the file\u{2026}".to_owned()));
        spawn_local(async move {
            let text = scripts::call("download", "standaloneHtml", &link.into()).await;
            let save_result = text.map(|text| browser::save(&name, "text/html", &text));
            set_status.set(save_result.err());
        });
    };
    html! {
        <>
            <div class="buttons"><button type="button" disabled={!props.state.is_link_current()} {onclick}>{ "Download as HTML" }</button></div>
            <p class="source" aria-live="polite">
                { status.as_deref().unwrap_or("One file with this screen and its lesson steps. It needs no server or network.") }
            </p>
        </>
    }
}
