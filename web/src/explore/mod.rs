//! Explore: the panel beside the stage, which is a sheet on a phone.

mod analyse;
mod checks;
mod events;
mod metrics;
mod rows;
mod settings;

use yew::prelude::*;

use crate::browser;
use crate::simple::race::buttons::side_switch;
use crate::store::{Action, Dispatch, Section, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::pointer::closest_element;

/// The local storage key that records whether the reader left the panel open.
const STORAGE_KEY: &str = "netsplit.view";
const ACTIVE_TAB_SELECTOR: &str = ".explore [aria-selected=true]";

/// True if the reader left the panel open.
pub(crate) fn was_left_open() -> bool {
    let stored = browser::storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok()?);
    stored.as_deref() == Some("explore")
}

/// The action that opens or closes the panel. The keyboard focus follows, and the browser remembers the choice.
pub(crate) fn toggle(opens: bool) -> Action {
    if let Some(storage) = browser::storage() {
        let _ = storage.set_item(STORAGE_KEY, if opens { "explore" } else { "simple" });
    }
    focus_after_render(if opens { ACTIVE_TAB_SELECTOR } else { ".top .view-switch" });
    Action::Explore(opens.then_some(Section::Settings))
}

/// Renders the panel if it is open. As a sheet, it takes the place of the stage's sliders.
pub(crate) fn draw(state: &StateHandle, is_sheet: bool) -> Html {
    let Some(section) = state.layout.section() else {
        return Html::default();
    };
    let content = match section {
        Section::Settings => settings::draw(state, is_sheet),
        Section::Metrics => metrics::draw(state),
        Section::Events => state.at_cursor(events::draw),
        Section::Analyse => analyse::draw(state),
    };
    let dispatch = state.dispatcher();
    // Escape first clears a selection, or the draft in a field.
    let has_selection =
        state.inspector.selection().is_some() || state.panel.evidence().proof.is_some();
    let onkeydown = move |event: KeyboardEvent| {
        let is_typing = closest_element(&event, "[type=text], textarea").is_some();
        if event.key() == "Escape" && !has_selection && !is_typing {
            dispatch.dispatch(toggle(false));
        }
    };
    html! {
        <aside class="explore" aria-label="Explore" {onkeydown}>
            <Tabs {section} dispatch={state.dispatcher()} />
            <div key={section.word()} class="pane" id="pane" role="tabpanel" aria-label={section.title()}>{ side_switch(state) }{ content }</div>
        </aside>
    }
}

#[derive(Properties, PartialEq)]
struct TabsProps {
    section: Section,
    dispatch: Dispatch,
}

#[component]
fn Tabs(props: &TabsProps) -> Html {
    let tab = |section: Section| {
        let is_active = section == props.section;
        html! {
            <button type="button" role="tab" aria-selected={is_active.to_string()} aria-controls="pane" tabindex={if is_active { "0" } else { "-1" }}
                onclick={props.dispatch.callback(move |_| Action::Explore(Some(section)))}>{ section.title() }</button>
        }
    };
    let index = props.section as usize;
    let dispatch = props.dispatch.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let count = Section::ALL.len();
        let next_index = match event.key().as_str() {
            "ArrowRight" => (index + 1) % count,
            "ArrowLeft" => (index + count - 1) % count,
            "Home" => 0,
            "End" => count - 1,
            _ => return,
        };
        event.prevent_default();
        dispatch.dispatch(Action::Explore(Some(Section::ALL[next_index])));
        focus_after_render(ACTIVE_TAB_SELECTOR);
    };
    html! {
        <div class="explore-head">
            <div class="tabs" role="tablist" aria-label="Explore" {onkeydown}>{ for Section::ALL.map(tab) }</div>
            { icon_button(Icon::Close, "Close the panel", false, props.dispatch.callback(|_| toggle(false))) }
        </div>
    }
}
