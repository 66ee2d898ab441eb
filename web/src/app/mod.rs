//! The root component.

mod connection;
mod effects;
mod header;
mod help;
mod offline;
mod shortcuts;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use netsplit_formats::run_export::Format;
use wasm_bindgen::closure::Closure;
use yew::prelude::*;

use crate::controls::prefetch;
use crate::embed::{self, use_embed};
use crate::evidence::pending;
use crate::explore;
use crate::lesson::challenge;
use crate::lesson::gallery::Gallery;
use crate::lesson::glossary::Term;
use crate::lesson::loading::InitialLink;
use crate::lesson::story::use_glossary;
use crate::playback::requests;
use crate::share::address_bar::use_address;
use crate::share::dialog::Share;
use crate::share::drop::use_drop;
use crate::share::embed_choices::EmbedChoices;
use crate::simple::controls::{use_default_curves, use_path_controls};
use crate::simple::{self, Slots};
use crate::store::{Dialog, Dispatch, Follows, SavedContent, StateHandle, use_store};
use crate::ui::first_paint::{PaintStage, use_paint_stage};
use crate::ui::layer::Layer;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::visibility::use_is_on_screen;
use crate::workers::protocol;
use crate::workers::session::{SessionClient, long_runs};
use crate::workspace::guidance::Guidance;
use crate::workspace::import::System;
use crate::workspace::{self, designs};
use header::Header;
use help::Help;

#[derive(Properties, PartialEq)]
pub(crate) struct AppProps {
    /// The link to open.
    pub opening: InitialLink,
}

/// Creates the store. It has no state of its own, so it renders once.
#[component]
pub(crate) fn App(props: &AppProps) -> Html {
    let player = use_mut_ref(|| None);
    let dispatch = use_memo((), |()| {
        let start = effects::initial_state(props.opening.clone());
        connection::connect(start, &props.opening.client, Rc::clone(&player))
    });
    use_memo((), |()| publish_render_count((*dispatch).clone()));
    html! { <Session dispatch={(*dispatch).clone()} client={props.opening.client.clone()} player={Shared::new(player)} /> }
}

/// Defines `renderCount()`, with which browser tests count the renders of a frame.
fn publish_render_count(dispatch: Dispatch) {
    let count = Closure::<dyn Fn() -> u32>::new(move || dispatch.render_count());
    protocol::set(&js_sys::global(), "renderCount", &count.into_js_value());
}

#[derive(Properties, PartialEq)]
struct SessionProps {
    dispatch: Dispatch,
    client: SessionClient,
    player: Shared<connection::SharedPlayer>,
}

#[derive(Properties, PartialEq)]
struct PageProps {
    dispatch: Dispatch,
    client: SessionClient,
    /// Receives whether the page is on screen.
    on_visible: Callback<bool>,
}

/// Asks for the details on screen after every action and frame, before the page renders.
#[component]
fn Session(props: &SessionProps) -> Html {
    let is_visible = use_state_eq(|| false);
    let state = use_store(&props.dispatch, Follows::Frames);
    effects::use_session(&state, &props.client, &props.player, *is_visible);
    let on_visible = use_callback(is_visible.setter(), |is_visible, setter| setter.set(is_visible));
    html! { <Page dispatch={props.dispatch.clone()} client={props.client.clone()} {on_visible} /> }
}

#[component]
fn Page(props: &PageProps) -> Html {
    let state = use_store(&props.dispatch, Follows::Actions);
    let client = props.client.clone();
    let is_embed = state.view.is_embed;
    let (node_ref, (width, height)) = use_size();
    let is_narrow = *use_memo(width as u32, |_| crate::ui::is_narrow());
    let paint_stage = use_paint_stage(state.runs.summary().is_some());
    let is_drawn = paint_stage == PaintStage::Complete;
    let is_visible = use_is_on_screen(&node_ref) && is_drawn;
    use_memo(is_visible, |is_visible| props.on_visible.emit(*is_visible));
    use_address(&state);
    designs::use_resume(&state, !is_embed);
    effects::use_keys(state.dispatcher(), client.clone());
    let progress = long_runs::use_progress();
    effects::use_root(&state, is_drawn, progress.is_some());
    let (paste_dialog, on_paste) = use_drop(&state, !is_embed);
    let embed_choices = use_state_eq(EmbedChoices::default);
    let setter = embed_choices.setter();
    use_effect_with(state.settings.origin().serial_number, move |_| {
        setter.set(EmbedChoices::default());
    });
    let glossary = use_glossary(is_drawn && !is_embed);
    use_embed(&state, height);
    prefetch::use_hint(&state, &client, is_visible && !state.race.is_active());
    use_default_curves(&state);
    simple::race::statement::use_trade_off(&state, is_visible);
    simple::weak_points::survey::use_survey(&state, is_visible);
    use_path_controls(&state);
    crate::lesson::progress::use_progress(&state);
    let is_outdated = pending::use_outdated(&state);
    let outdated_class = (is_outdated || state.lacks_results()).then_some("outdated");
    let label = pending::outdated_label(is_outdated, progress);
    let on_write = {
        let state = state.clone();
        let client = client.clone();
        Callback::from(move |format| effects::request_export(&state, &client, format))
    };
    let on_step = use_callback(state.dispatcher(), move |forward, dispatch| {
        requests::step_to_event(&dispatch.latest(), &client, forward);
    });
    let is_exploring = state.layout.section().is_some();
    let is_editing = state.is_editing() && !is_embed;
    let slots = Slots {
        heading: heading(&state, &glossary),
        editor: is_editing.then(|| workspace::draw(&state)),
        footer: workspace::way_in::invitation(&state),
        has_controls: !(is_exploring && is_narrow),
    };
    let class = classes!(
        "app",
        if is_embed { "embed" } else { "page" },
        outdated_class,
        is_exploring.then_some("exploring"),
        is_editing.then_some("editing")
    );
    html! {
        <div {class} ref={node_ref}>
            if !is_embed { { page_header(&state, is_narrow) } }
            { label }
            { simple::draw(&state, slots, &glossary, paint_stage, on_step) }
            { explore::draw(&state, is_narrow) }
            { active_dialog(&state, on_write, on_paste, embed_choices) }{ paste_dialog }
            <Layer />
        </div>
    }
}

fn heading(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    if state.view.is_embed {
        return embed::header_and_step(state);
    }
    challenge::draw(state).unwrap_or_else(|| {
        if state.is_editing() {
            workspace::heading(state)
        } else {
            simple::titled_step_card(state, glossary)
        }
    })
}

fn page_header(state: &StateHandle, is_narrow: bool) -> Html {
    html! {
        <Header steps={(state.settings.can_undo(), state.settings.can_redo())} theme={state.layout.theme()}
            changed={(state.settings.is_challenge() || !SavedContent::of(state).is_stored()).then(|| state.settings.is_changed())}
            is_exploring={state.layout.section().is_some()} offers_editing={state.offers_editing(is_narrow)} {is_narrow} compare={simple::race::buttons::compare(state)}
            invitation={workspace::way_in::invitation(state)} status={designs::autosave_element(state)} dispatch={state.dispatcher()} />
    }
}

fn active_dialog(
    state: &StateHandle,
    on_write: Callback<Format>,
    on_paste: Callback<String>,
    embed_choices: UseStateHandle<EmbedChoices>,
) -> Html {
    let dispatch = state.dispatcher();
    match state.layout.dialog() {
        None => Html::default(),
        Some(Dialog::Labs) => {
            html! { <Gallery lab={state.settings.lab().map(str::to_owned)} {dispatch} /> }
        }
        Some(Dialog::Share) => {
            html! { <Share state={Rc::new((**state).clone())} {on_write} {embed_choices} {dispatch} /> }
        }
        Some(Dialog::Designs) => html! { <designs::Designs {dispatch} /> },
        Some(Dialog::Help) => html! { <Help {dispatch} /> },
        Some(Dialog::Advice) => {
            html! { <Guidance design={state.design().clone()} {dispatch} /> }
        }
        Some(Dialog::Fix) => {
            let tile = state.screen.scorecard.as_ref().and_then(|card| card.selected.clone());
            html! { <Guidance design={state.design().clone()} fix_seed={state.seed()} {tile} {dispatch} /> }
        }
        Some(Dialog::NewDesign) => html! { <Guidance {on_paste} {dispatch} /> },
        Some(Dialog::Import) => html! { <System {dispatch} /> },
    }
}
