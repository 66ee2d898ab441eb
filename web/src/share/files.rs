//! Opens the scenarios and pictures that the user selects, drops or pastes.

use js_sys::futures::spawn_local;
use netsplit_formats::internal::{
    PICTURE_HEAD_BYTES, check_picture_size, is_only_mermaid, is_picture, mentions_nodes,
};
use netsplit_formats::run_export::Format;
use netsplit_model::link::Link;
use netsplit_model::scenario::{LONGEST, is_yaml};
use netsplit_session::session::Source;
use wasm_bindgen::JsValue;
use web_sys::{Blob, File};
use yew::Callback;

use super::images::bytes_of;
use crate::browser::{self, scripts};
use crate::lesson::loading::fetch_and_open;
use crate::store::{Action, Dispatch, HistoryMode, Ownership};

/// Opens files and pasted text. On failure, it reports the error and keeps the current scenario.
#[derive(Clone)]
pub(super) struct Opener {
    pub dispatch: Dispatch,
    /// True if a scenario opens in the workspace.
    pub opens_workspace: bool,
    /// Shows a Mermaid diagram, or with `None` closes it. Without this, a diagram is an invalid scenario.
    pub on_diagram: Option<Callback<Option<String>>>,
}

impl Opener {
    pub(super) fn open_file(self, file: File) {
        spawn_local(async move {
            if let Err(problem) = self.read_file(&file).await {
                report_error(&file.name(), &problem, &self.dispatch);
            }
        });
    }

    /// Ignores text that has no scenario, picture or diagram.
    pub(super) fn open_pasted_text(self, text: String) {
        const NAME: &str = "Clipboard";
        spawn_local(async move {
            let source = JsValue::from(&text);
            let result = if is_picture(text.as_bytes()) {
                self.open_picture(&source).await
            } else if mentions_nodes(&text) || is_only_mermaid(&text) {
                self.open_text(NAME, text, &source).await
            } else {
                Ok(())
            };
            if let Err(problem) = result {
                report_error(NAME, &problem, &self.dispatch);
            }
        });
    }

    fn close_diagram(&self) {
        self.on_diagram.as_ref().inspect(|on_diagram| on_diagram.emit(None));
    }

    async fn read_file(&self, file: &File) -> Result<(), String> {
        // Check the size first, because a large file might exhaust memory.
        let bytes = file.size();
        if is_picture_file(file).await {
            check_picture_size(bytes as usize)?;
            return self.open_picture(file).await;
        }
        if bytes > LONGEST as f64 {
            return Err(format!("expected a file of at most {LONGEST} bytes, found {bytes} bytes"));
        }
        let text = file.text().await.ok().and_then(|text| text.as_string());
        self.open_text(&file.name(), text.unwrap_or_default(), file).await
    }

    /// Opens the picture's screen on this site, whatever site its link names.
    async fn open_picture(&self, source: &JsValue) -> Result<(), String> {
        self.close_diagram();
        let link = scripts::call_tools("pictureLink", source).await?;
        let (query, fragment) = Link::parts(&link);
        fetch_and_open(
            query.to_owned(),
            fragment.to_owned(),
            HistoryMode::Push,
            self.dispatch.clone(),
        );
        Ok(())
    }

    /// Opens `source`, a file or a string, whose `text` was read as UTF-8. All but plain JSON needs the tools binary.
    async fn open_text(&self, name: &str, text: String, source: &JsValue) -> Result<(), String> {
        if let Some(on_diagram) = self.on_diagram.as_ref().filter(|_| is_only_mermaid(&text)) {
            self.dispatch.dispatch(Action::ShowDialog(None));
            on_diagram.emit(Some(text));
            return Ok(());
        }
        self.close_diagram();
        let needs_tools = is_yaml(&text) || text.contains(['\0', char::REPLACEMENT_CHARACTER]);
        let text =
            if needs_tools { scripts::call_tools("scenarioText", source).await? } else { text };
        let json = to_json(&text).await?;
        let ownership =
            Ownership { text: Some(text), opens_workspace: self.opens_workspace, version: None };
        open_own_design(name, &json, ownership, &self.dispatch);
        Ok(())
    }
}

async fn is_picture_file(file: &Blob) -> bool {
    let Ok(head) = file.slice_with_i32_and_f64(0, PICTURE_HEAD_BYTES as f64) else { return false };
    bytes_of(&head).await.is_some_and(|head| is_picture(&head))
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
