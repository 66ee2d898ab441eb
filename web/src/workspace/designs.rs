//! Autosave and "My designs". The elements and the storage are in `web/workspace/designs.js`, which loads on first use.

use js_sys::futures::spawn_local;
use netsplit_core::link::pack;
use netsplit_core::scenario::read_json;
use netsplit_core::session::Source;
use serde_json::json;
use yew::prelude::*;

use crate::browser::{address, scripts};
use crate::share::files;
use crate::store::{Action, Dispatch, Handle, HistoryMode, Ownership, State};
use crate::ui::modal::Modal;
use crate::ui::script::use_script;

/// The largest scenario that fits in a link, in bytes.
const MAX_LINKED: usize = 1_000_000;

/// The element that saves the design. It connects as soon as the workspace opens, so that the first edit is written at once.
pub(crate) fn autosave(state: &State) -> Html {
    let origin = &state.history.now().origin;
    // A design is complete only after all steps that open it.
    let is_open = !state.queue.iter().any(|step| step.opens());
    let design = (is_open && state.is_own_design()).then(|| {
        let version = origin.ownership.as_ref().map(|own| &own.version);
        json!({ "opening": origin.number, "version": version, "isEditing": state.editing.is_some(), "content": state.content() }).to_string()
    });
    html! { if design.is_some() || state.editing.is_some() { <Autosave {design} /> } }
}

#[derive(Properties, PartialEq)]
struct AutosaveProps {
    design: Option<String>,
}

#[component]
fn Autosave(props: &AutosaveProps) -> Html {
    let has_failed = use_script("designs");
    html! {
        if has_failed {
            <p class="unsaved" role="alert">{ "This design is not saved, because autosave could not be downloaded. Use Share to save it as a file." }</p>
        } else {
            <netsplit-autosave design={props.design.clone()} />
        }
    }
}

/// After a reload, Back or Forward, restores the text and the latest edits, which the link lacks.
#[hook]
pub(crate) fn use_resume(state: &Handle, is_enabled: bool) {
    let (state, origin) = (state.clone(), state.history.now().origin.clone());
    use_effect_with(origin.number, move |_| {
        let entry = address::entry_state();
        let is_revisit = state.visited.is_none() && origin.ownership.is_none() && !state.can_redo();
        if is_enabled && is_revisit && entry.is_object() {
            spawn_local(async move {
                match scripts::call("designs", "resume", &entry).await {
                    Ok(saved) => {
                        open(&saved, Some(state.design().text()), &state.dispatcher()).await;
                    }
                    Err(problem) => state.dispatch(Action::Problem(problem)),
                }
            });
        }
    });
}

/// Opens a saved version. `linked` is the scenario that the history entry has already opened.
async fn open(saved: &str, linked: Option<&str>, dispatch: &Dispatch) {
    let saved = read_json(saved.as_bytes()).unwrap_or_default();
    let field = |name: &str| saved[name].as_str().map(str::to_owned);
    let (Some(scenario), mut text) = (field("scenario"), field("text")) else {
        return;
    };
    let draft = match text.take_if(|_| saved["isDraft"] == true) {
        Some(draft) => Some((files::to_json(&draft).await, draft)),
        None => None,
    };
    if linked != Some(&scenario) {
        let mode = linked.map_or(HistoryMode::Push, |_| HistoryMode::Replace);
        dispatch.dispatch(Action::Open(source(scenario), mode));
    }
    dispatch.dispatch(Action::SetOwnership(Ownership {
        text,
        version: field("id"),
        opens_workspace: saved["isEditing"] != false,
    }));
    if let Some((json, draft)) = draft {
        dispatch.dispatch(Action::Write(draft, json));
        dispatch.dispatch(Action::EndGesture);
    }
}

/// Prefers a link, because that opens even if its settings conflict.
fn source(text: String) -> Source {
    match read_json(text.as_bytes()) {
        Ok(value) if text.len() <= MAX_LINKED => Source::Link {
            query: String::new(),
            fragment: format!("s1={}", pack(&value)),
            lab: None,
        },
        _ => Source::File {
            name: "Saved design".to_owned(),
            text,
        },
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct DesignsProps {
    pub dispatch: Dispatch,
}

/// The dialog that lists the saved designs.
#[component]
pub(crate) fn Designs(props: &DesignsProps) -> Html {
    let has_failed = use_script("designs");
    let dispatch = props.dispatch.clone();
    let on_close = move |()| dispatch.dispatch(Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let onchange = move |event: Event| {
        let (command, dispatch) = (scripts::texts_of(&event, "command"), dispatch.clone());
        spawn_local(async move {
            match command.as_slice() {
                [verb, saved] if verb == "open" => open(saved, None, &dispatch).await,
                [_, title] => dispatch.dispatch(Action::Set {
                    name: "title".to_owned(),
                    text: title.clone(),
                    dragging: false,
                }),
                _ => {}
            }
        });
    };
    html! {
        <Modal title="My designs" {on_close}>
            if has_failed {
                <p class="refused" role="alert">{ "This dialog could not be loaded. Check your network connection, then reload the page." }</p>
            } else {
                <netsplit-designs {onchange} />
            }
        </Modal>
    }
}
