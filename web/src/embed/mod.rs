//! The embedded view: the stage with a small header, connected to the parent page.

mod element;
mod height;

use netsplit_labs::view::EmbedPart;
use netsplit_picture::embed_height::EmbedLayout;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::session::StepScene;
use netsplit_session::session::simple_view::question;
use yew::prelude::*;

use crate::browser::{self, address, host};
use crate::lesson::steps;
use crate::store::{Action, State, StateHandle};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;
pub(crate) use element::step_replaces_settings;

/// Renders the header, followed by the current lesson step or the lab's question.
pub(crate) fn header_and_step(state: &StateHandle) -> Html {
    let question = question(state.design());
    html! {
        <>
            { header(state) }
            if !state.outline().tries.is_empty() && wanted_steps().is_some() {
                { steps::draw(state, &Shared::default(), Html::default()) }
            } else if let Some(step) = state.settings.current_step().filter(|_| is_step_apt(state)) {
                <p class="c-question">{ steps::setup_and_question(state, &step.says) }</p>
            } else if !question.is_empty() && is_question_apt(state) {
                <p class="c-question">{ steps::question_for_run(state, html! { { question } }) }</p>
            }
        </>
    }
}

/// True if the screen answers the step's question, and its author has given it no title. Only the step's own race has its answer and its numbers.
fn is_step_apt(state: &State) -> bool {
    let has_own_race = StepScene::of_race(state.design(), state.settings.step_index()).is_some();
    (has_own_race || !state.race.is_active()) && has_default_title(state)
}

fn has_default_title(state: &State) -> bool {
    state.title().is_none_or(|title| title == state.heading())
}

/// True if the embed opened with the run that the lab's question asks about, and its author has given it no title.
fn is_question_apt(state: &StateHandle) -> bool {
    let opened = &state.view;
    state.pins.linked_changes().is_empty()
        && opened.step.is_none()
        && !opened.shows_change()
        && has_default_title(state)
        && !state.race.is_active()
}

/// How the host asks for the story's steps: an element as a quiz, and a downloaded file as on the page.
pub(crate) fn wanted_steps() -> Option<Venue> {
    let steps = host::property("steps").filter(wasm_bindgen::JsValue::is_truthy)?;
    Some(if steps == "lesson" { Venue::Lesson } else { Venue::Quiz })
}

fn header(state: &StateHandle) -> Html {
    let site = host::string_property("site").unwrap_or_else(address::base);
    let link = state.linked_view().address();
    let undo = state.dispatcher().callback(|_| Action::Undo);
    html! {
        <header class="c-head">
            if !site.is_empty() {
                <a href={site + &link} target="_blank" rel="noopener">{ "Open in Netsplit" }</a>
            }
            { icon_button(Icon::Undo, "Undo", !state.settings.can_undo(), undo) }
            <h1>{ state.title().map_or_else(|| state.heading(), str::to_owned) }</h1>
        </header>
    }
}

/// Connects to the element that hosts the embed, and reports the preferred height to the parent page.
#[hook]
pub(crate) fn use_embed(state: &StateHandle, height: f64) {
    element::use_element(state);
    // An element's frame gets the attribute from its script.
    use_effect_with(state.view.hidden.clone(), |parts| {
        if !parts.is_empty() && !host::is_present() {
            // Cannot fail: the attribute name is valid.
            let _ = browser::root().set_attribute("data-hide", &EmbedPart::join(parts, " "));
        }
    });
    let should_post = state.view.is_embed && height > 0.0;
    use_effect_with((should_post, height.to_bits()), move |(should_post, _)| {
        if *should_post {
            height::post_height(if host::is_present() {
                height
            } else {
                height.max(EmbedLayout::COLUMN.usual_height as f64)
            });
        }
    });
}
