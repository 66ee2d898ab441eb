//! The workspace for the user's own design: a canvas, its text, and autosave.

mod canvas;
pub(crate) mod designs;
mod fields;
pub(crate) mod guidance;
pub(crate) mod import;
mod inline_field;
mod operations;
mod palette;
mod palette_drag;
mod part_editor;
mod text;
pub(crate) mod way_in;
pub(crate) mod zones;

use yew::prelude::*;

use crate::evidence::notices::{STALE_RESULTS_NOTICE, validation_errors};
use crate::store::{Action, StateHandle};
use crate::ui::focus::focus_after_render;
use inline_field::InlineField;
use palette::Palette;

/// Pixels that a pointer must move to start a drag.
const DRAG_THRESHOLD: f64 = 6.0;

/// The palette, the canvas and the text, which take the place of the stage's figure.
pub(crate) fn draw(state: &StateHandle) -> Html {
    let dispatch = state.dispatcher();
    let shows_text = state.workspace.shows_text();
    let on_done = dispatch.callback(|_| {
        focus_after_render(".c-time .play");
        Action::Editor(false)
    });
    let failed_fields = state.edits.field_inputs().iter().filter(|entry| {
        ["title", "claim", "label", "positions"].iter().any(|key| entry.name.ends_with(key))
    });
    let messages = state.workspace.notes().iter();
    let messages: Vec<_> =
        messages.chain(failed_fields.filter_map(|entry| entry.problem.as_ref())).collect();
    html! {
        <section class={classes!("workspace", shows_text.then_some("with-text"))} id="editor" aria-label="Edit the design">
            <div class="toolbar">
                <Palette original={state.settings.original().clone()} dispatch={dispatch.clone()} />
                <button type="button" class="quiet" aria-pressed={shows_text.to_string()} onclick={dispatch.callback(move |_| Action::ShowText(!shows_text))}>{ "Text" }</button>
                <button type="button" class="quiet" onclick={on_done}>{ "Done" }</button>
            </div>
            <div class="panes">
                if shows_text { { text::draw(state) } }
                <div class="canvas-pane">
                    { state.at_cursor(canvas::draw) }
                    if state.inspector.selection().is_none() {
                        <p class="hint">{ "Click a node or call to edit it. Drag a node onto another to connect them." }</p>
                    }
                    <div class="messages">
                        if !shows_text { { validation_errors(state, STALE_RESULTS_NOTICE) } }
                        if !messages.is_empty() {
                            <ul class="caution" role="status">{ for messages.into_iter().map(|message| html! { <li>{ message }</li> }) }</ul>
                        }
                    </div>
                </div>
            </div>
        </section>
    }
}

/// The stage's heading, with the title and the description as fields.
pub(crate) fn heading(state: &StateHandle) -> Html {
    html! {
        <div class="heading">
            <h1 class="unseen">{ &state.outline().title }</h1>
            <InlineField label="Title" path="title" value={state.outline().title.clone()} dispatch={state.dispatcher()} />
            <InlineField label="Description" path="story.claim" value={state.outline().claim.clone()} dispatch={state.dispatcher()} />
        </div>
    }
}

/// The action that opens the workspace. The keyboard continues on the canvas.
pub(crate) fn open() -> Action {
    focus_after_render(".workspace .viewport");
    Action::Editor(true)
}
