//! Handles files dropped on the page. Traces, manifests and folders go to the system importer; any other file opens as a scenario or a picture.

use js_sys::futures::spawn_local;
use js_sys::{Array, Function, Reflect};
use netsplit_formats::reader::foreign::is_system_file;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DataTransfer, File};
use yew::prelude::*;

use super::files::{Opener, head_of};
use super::prompt::{Diagram, diagram_dialog};
use crate::browser::{self, scripts};
use crate::store::{Action, Dialog, ErrorsMessage, StateHandle};
use crate::ui::listener::use_listener;

/// Opens files that are dropped anywhere on the page, or text that is pasted outside a text field. Returns the dialog for another tool's diagram,
/// and the way to open the text of a field.
#[hook]
pub(crate) fn use_drop(state: &StateHandle, can_import: bool) -> (Html, Callback<String>) {
    let diagram = use_state(|| None::<Diagram>);
    let setter = diagram.setter();
    let show_diagram = Callback::from(move |text| setter.set(text));
    let opener = Opener {
        dispatch: state.dispatcher(),
        opens_workspace: false,
        on_diagram: can_import.then(|| show_diagram.clone()),
    };
    // Cannot fail: the attribute name is valid.
    let set_drop_highlight =
        |is_active| drop(browser::root().toggle_attribute_with_force("data-drop", is_active));
    use_listener("dragover", move |event: &DragEvent| {
        event.prevent_default();
        set_drop_highlight(true);
    });
    use_listener("dragleave", move |event: &DragEvent| {
        set_drop_highlight(event.related_target().is_some());
    });
    let file_opener = Opener { opens_workspace: can_import, ..opener.clone() };
    use_listener("drop", move |event: &DragEvent| {
        event.prevent_default();
        set_drop_highlight(false);
        if let Some(data) = event.data_transfer() {
            open_dropped_files(&data, can_import, file_opener.clone());
        }
    });
    let text_opener = opener.clone();
    let on_paste = Callback::from(move |text| text_opener.clone().open_pasted_text(text));
    use_listener("paste", move |event: &Event| {
        let data = js_sys::Reflect::get(event, &"clipboardData".into()).unwrap_or_default();
        let focused_field = browser::document()
            .query_selector("input:read-write:focus, textarea:focus, [contenteditable]:focus");
        if let (Ok(None), Ok(data)) = (focused_field, data.dyn_into::<web_sys::DataTransfer>()) {
            let text = data.get_data("text").unwrap_or_default();
            // A word processor copies a picture of the text along with it, and a file manager copies the file's name.
            let has_text = text.trim().contains('\n');
            match data.files().and_then(|files| files.get(0)).filter(|_| !has_text) {
                Some(file) => opener.clone().open_file(file),
                None if text.trim().is_empty() => {}
                None => opener.clone().open_pasted_text(text),
            }
        }
    });
    let dialog =
        diagram.as_ref().map(|diagram| diagram_dialog(diagram, show_diagram.reform(|()| None)));
    (dialog.unwrap_or_default(), on_paste)
}

/// Opens dropped files. Call it during the event: the browser empties `data` afterwards.
fn open_dropped_files(data: &DataTransfer, can_import: bool, opener: Opener) {
    let files = data.files().map_or_default(|files| Array::from(&files));
    let entries = file_system_entries(data).unwrap_or_default();
    let is_folder = |entry: JsValue| {
        Reflect::get(&entry, &"isDirectory".into()).is_ok_and(|value| value.is_truthy())
    };
    let has_folder = entries.iter().any(is_folder);
    spawn_local(async move {
        if can_import && (has_folder || has_importable_file(&files).await) {
            let sources = if has_folder { entries } else { files };
            opener.dispatch.dispatch(
                match scripts::call("system", "importDropped", &sources).await {
                    Ok(_) => Action::ShowDialog(Some(Dialog::Import)),
                    Err(problem) => Action::Errors(ErrorsMessage::Report(problem)),
                },
            );
        } else if let Some(first_file) = files.get(0).dyn_ref::<File>() {
            let note = format!(
                "Netsplit opened only {}, and left out the other dropped files.",
                first_file.name()
            );
            opener.open_named(first_file).await;
            opener
                .dispatch
                .dispatch(Action::LeftOut(Vec::from_iter((files.length() > 1).then_some(note))));
        }
    });
}

/// Returns the dropped items as file system entries, which, unlike files, can list a folder's contents.
fn file_system_entries(data: &DataTransfer) -> Result<Array, JsValue> {
    let items = Array::from(&Reflect::get(data, &"items".into())?);
    let entry = |item: JsValue| {
        let get_as_entry = Reflect::get(&item, &"webkitGetAsEntry".into())?;
        get_as_entry.dyn_into::<Function>()?.call0(&item)
    };
    items.iter().map(entry).collect()
}

async fn has_importable_file(files: &Array) -> bool {
    for file in files.to_vec() {
        if is_system_file(&head_of(file.unchecked_ref::<File>()).await) {
            return true;
        }
    }
    false
}
