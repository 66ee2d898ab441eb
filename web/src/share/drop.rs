//! Handles files dropped on the page. Traces, manifests and folders go to the system importer; any other file opens as a scenario or a picture.

use js_sys::futures::spawn_local;
use js_sys::{Array, Function, Reflect};
use netsplit_formats::internal::{is_only_mermaid, mentions_nodes};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DataTransfer, File};
use yew::prelude::*;

use super::files::Opener;
use super::prompt::mermaid_dialog;
use crate::browser::{self, scripts};
use crate::store::{Action, Dialog, StateHandle};
use crate::ui::listener::use_listener;

/// The number of leading bytes read to detect a file's type.
const SNIFF_BYTES: i32 = 65_536;

/// Keys of trace formats, Kubernetes manifests and Compose files that no scenario has.
const IMPORT_FILE_MARKERS: [&str; 8] = [
    "\"traceId\"",
    "\"traceID\"",
    "\"resourceSpans\"",
    "\"resource_spans\"",
    "\"batches\"",
    "\"apiVersion\"",
    "\napiVersion:",
    "\nservices:",
];

/// Opens files that are dropped anywhere on the page, or a scenario that is pasted outside a text field. Returns the dialog for a Mermaid diagram.
#[hook]
pub(crate) fn use_drop(state: &StateHandle, can_import: bool) -> Html {
    let diagram = use_state(|| None::<String>);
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
    use_listener("paste", move |event: &Event| {
        let data = js_sys::Reflect::get(event, &"clipboardData".into()).unwrap_or_default();
        let focused_field = browser::document()
            .query_selector("input:read-write:focus, textarea:focus, [contenteditable]:focus");
        if let (Ok(None), Ok(data)) = (focused_field, data.dyn_into::<web_sys::DataTransfer>()) {
            let text = data.get_data("text").unwrap_or_default();
            // A word processor copies a picture of the text along with it.
            let has_text = mentions_nodes(&text) || is_only_mermaid(&text);
            match data.files().and_then(|files| files.get(0)).filter(|_| !has_text) {
                Some(file) => opener.clone().open_file(file),
                None => opener.clone().open_pasted_text(text),
            }
        }
    });
    diagram
        .as_deref()
        .map(|text| mermaid_dialog(text, show_diagram.reform(|()| None)))
        .unwrap_or_default()
}

/// Opens dropped files. Call it during the event: the browser empties `data` afterwards.
fn open_dropped_files(data: &DataTransfer, can_import: bool, opener: Opener) {
    let files = data.files().map(|files| Array::from(&files)).unwrap_or_default();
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
                    Err(problem) => Action::Problem(problem),
                },
            );
        } else if let Some(first_file) = files.get(0).dyn_ref::<File>() {
            opener.open_file(first_file.clone());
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
        let Ok(head) = file.unchecked_ref::<File>().slice_with_i32_and_i32(0, SNIFF_BYTES) else {
            continue;
        };
        let head = head.text().await.ok().and_then(|text| text.as_string());
        if is_importable_file(&head.unwrap_or_default()) {
            return true;
        }
    }
    false
}

/// Whether `head` is the start of a trace, a manifest or a gzip file. It was decoded as UTF-8, so gzip's second byte appears as a replacement
/// character, and UTF-16 text contains NULs.
fn is_importable_file(head: &str) -> bool {
    let is_text = |c: &char| !matches!(*c, '\0' | char::REPLACEMENT_CHARACTER);
    let text: String = std::iter::once('\n').chain(head.chars().filter(is_text)).collect();
    head.starts_with("\u{1f}\u{fffd}")
        || IMPORT_FILE_MARKERS.iter().any(|marker| text.contains(marker))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn traces_and_manifests_are_distinguished_from_scenarios() {
        for head in
            ["\u{1f}\u{fffd}\u{8}", r#"[{"traceId":"a""#, "apiVersion: v1", "# x\nservices:\n"]
        {
            assert!(is_importable_file(head), "{head}");
        }
        for head in ["", r#"{"v":1,"title":"A \"traceId\" lab"}"#, "v: 1\nnodes:\n  services:\n"] {
            assert!(!is_importable_file(head), "{head}");
        }
    }
}
