//! Opens scenario files that the user selects, drops or pastes.

use js_sys::futures::spawn_local;
use netsplit_formats::run_export::Format;
use netsplit_model::scenario::{LONGEST, is_yaml};
use netsplit_session::session::Source;
use wasm_bindgen::JsValue;
use web_sys::{Blob, File};

use crate::browser::{self, scripts};
use crate::store::{Action, Dispatch, HistoryMode, Ownership};

/// Opens a file. On failure, reports the error and keeps the current scenario.
pub(crate) fn open(file: &File, opens_workspace: bool, dispatch: Dispatch) {
    let name: String = file.name();
    let blob: &Blob = file;
    // Check the size first, because a large file might exhaust memory.
    let bytes = blob.size();
    if bytes > LONGEST as f64 {
        let problem = format!("expected a file of at most {LONGEST} bytes, found {bytes} bytes");
        return report_error(&name, &problem, &dispatch);
    }
    let text_promise = blob.text();
    let file = JsValue::from(file);
    spawn_local(async move {
        let text = text_promise.await.ok().and_then(|text| text.as_string());
        decode_and_open(&name, text.unwrap_or_default(), &file, opens_workspace, &dispatch).await;
    });
}

/// Opens pasted text, if it looks like a scenario.
pub(crate) fn open_pasted_text(text: String, dispatch: Dispatch) {
    if text.contains("nodes\":") || text.contains("nodes:") {
        let source = JsValue::from(&text);
        spawn_local(
            async move { decode_and_open("Clipboard", text, &source, false, &dispatch).await },
        );
    }
}

/// Opens `source`, a file or a string, whose `text` was read as UTF-8. Other encodings and YAML need the tools binary.
async fn decode_and_open(
    name: &str,
    text: String,
    source: &JsValue,
    opens_workspace: bool,
    dispatch: &Dispatch,
) {
    let decode = async {
        let text = if text.contains(['\0', char::REPLACEMENT_CHARACTER]) {
            scripts::call_tools("scenarioText", source).await?
        } else {
            text
        };
        Ok::<_, String>((to_json(&text).await?, text))
    };
    match decode.await {
        Ok((json, text)) => {
            let ownership = Ownership { text: Some(text), opens_workspace, version: None };
            open_own_design(name, &json, ownership, dispatch);
        }
        Err(problem) => report_error(name, &problem, dispatch),
    }
}

/// Converts scenario text to JSON. Loads the tools binary only if the text is YAML.
pub(crate) async fn to_json(text: &str) -> Result<String, String> {
    if is_yaml(text) {
        scripts::call_tools("scenarioJson", &text.into()).await
    } else {
        Ok(text.to_owned())
    }
}

fn report_error(name: &str, problem: &str, dispatch: &Dispatch) {
    dispatch.dispatch(Action::ShowDialog(None));
    dispatch.dispatch(Action::Problem(format!("{name}: {problem}")));
}

/// Opens scenario JSON as the user's own design.
pub(crate) fn open_own_design(name: &str, text: &str, ownership: Ownership, dispatch: &Dispatch) {
    let name = name.to_owned();
    let text = text.to_owned();
    dispatch.dispatch(Action::Open(Source::File { name, text }, HistoryMode::Push));
    dispatch.dispatch(Action::SetOwnership(ownership));
}

/// Downloads an exported run, or reports the error.
pub(crate) fn download_export(format: Format, text: Result<String, String>, dispatch: &Dispatch) {
    match text {
        Ok(text) => browser::save(&format!("run.{}", format.extension()), "text/plain", &text),
        Err(problem) => dispatch.dispatch(Action::Problem(problem)),
    }
}
