//! Autosave and "My designs". The elements and the storage are in `web/workspace/designs.js`, which loads on first use.

use js_sys::futures::spawn_local;
use netsplit_labs::link::pack;
use netsplit_scenario::scenario::read_json;
use netsplit_session::session::Source;
use serde_json::json;
use yew::prelude::*;

use crate::browser::{address, scripts};
use crate::share::files;
use crate::store::{
    Action, Dispatch, ErrorsMessage, HistoryMode, Ownership, SavedContent, State, StateHandle,
};
use crate::ui::modal::Modal;
use crate::ui::script::{LoadFailure, use_script};

/// The largest scenario that fits in a link, in bytes.
const MAX_LINK_BYTES: usize = 1_000_000;

/// Renders the autosave element. It is mounted as soon as the workspace opens, so that the first edit is saved immediately.
pub(crate) fn autosave_element(state: &State) -> Html {
    let origin = state.settings.origin();
    // Opening a design takes several steps, so do not save it until they have all finished.
    let is_loaded = !state.edits.is_opening();
    let design = (is_loaded && SavedContent::of(state).is_stored()).then(|| {
        let [opening, paste] = SavedContent::of(state).identity();
        let version = origin.version.borrow().clone().filter(|_| paste == 0);
        let checkpoints = state.workspace.checkpoint_count();
        json!({ "opening": opening, "paste": paste, "version": version, "checkpoints": checkpoints, "isEditing": state.is_editing(), "isTrying": state.settings.is_testing(), "content": SavedContent::of(state).json() }).to_string()
    });
    html! { if design.is_some() || state.is_editing() { <Autosave {design} /> } }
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

/// Restores the source text and the latest edits after a reload or history navigation, because the URL does not contain them.
#[hook]
pub(crate) fn use_resume(state: &StateHandle, is_enabled: bool) {
    let latest_state = use_mut_ref(|| state.clone());
    latest_state.replace(state.clone());
    let number = state.settings.origin().serial_number;
    let state = state.clone();
    use_effect_with(number, move |_| {
        let entry = address::entry_state();
        if !is_enabled || SavedContent::of(&state).is_stored() || !entry.is_object() {
            return;
        }
        // After an undo, the history entry refers to a design that is no longer open.
        if state.settings.can_redo() {
            return address::clear_entry_state();
        }
        spawn_local(async move {
            let saved = match scripts::call("designs", "resume", &entry).await {
                Ok(json) => SavedDesign::read(&json).await,
                Err(problem) => {
                    return state.dispatch(Action::Errors(ErrorsMessage::Report(problem)));
                }
            };
            // The user may have opened or edited something during the download.
            let state = latest_state.borrow().clone();
            let is_untouched = state.settings.origin().serial_number == number
                && !SavedContent::of(&state).is_stored()
                && !state.edits.is_busy();
            if let Some(mut saved) = saved.filter(|_| is_untouched) {
                let is_already_open = state.settings.authored().json() == saved.scenario.trim_end();
                saved.ownership.trial = state.settings.mode().trials().next().cloned();
                saved.open((!is_already_open).then_some(HistoryMode::Replace), &state.dispatcher());
            }
        });
    });
}

struct SavedDesign {
    scenario: String,
    ownership: Ownership,
    /// The action that restores the saved draft.
    restore_draft: Option<Action>,
}

impl SavedDesign {
    /// Reads a `Version` of `web/workspace/versions.js`.
    async fn read(json: &str) -> Option<Self> {
        let version = read_json(json.as_bytes()).ok()?;
        let field = |name: &str| version[name].as_str().map(str::to_owned);
        Some(Self {
            scenario: field("scenario")?,
            ownership: Ownership {
                text: field("text"),
                version: field("id"),
                name: field("title").unwrap_or_default(),
                opens_workspace: version["isEditing"] != false,
                trial: None,
            },
            restore_draft: match field("draft") {
                Some(draft) => Some(Action::Write(draft.clone(), files::to_json(&draft).await)),
                None => None,
            },
        })
    }

    /// Opens the saved design. `mode` is `None` if its scenario is already open, so only its ownership and draft are restored.
    fn open(self, mode: Option<HistoryMode>, dispatch: &Dispatch) {
        if let Some(mode) = mode {
            dispatch.dispatch(Action::Open(link_or_file_source(self.scenario), mode));
        }
        dispatch.dispatch(Action::SetOwnership(self.ownership));
        if let Some(draft) = self.restore_draft {
            dispatch.dispatch(draft);
            dispatch.dispatch(Action::EndGesture);
        }
    }
}

/// Wraps scenario text as a link if it fits, or else as a file. A link is preferred because it opens even if its settings conflict.
fn link_or_file_source(text: String) -> Source {
    match read_json(text.as_bytes()) {
        Ok(value) if text.len() <= MAX_LINK_BYTES => {
            Source::link("", &format!("s1={}", pack(&value)))
        }
        _ => Source::File { name: "Saved design".to_owned(), text },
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
    let on_close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let onchange = move |event: Event| {
        let command = scripts::texts_of(&event, "command");
        let dispatch = dispatch.clone();
        spawn_local(async move {
            match command.as_slice() {
                [verb, saved] if verb == "open" => {
                    if let Some(saved) = SavedDesign::read(saved).await {
                        saved.open(Some(HistoryMode::Push), &dispatch);
                    }
                }
                [_, title] => dispatch.dispatch(Action::Rename(title.clone())),
                _ => {}
            }
        });
    };
    html! {
        <Modal title="My designs" {on_close}>
            if has_failed {
                <LoadFailure feature="This dialog" />
            } else {
                <netsplit-designs {onchange} />
            }
        </Modal>
    }
}
