//! Opens what the user selects, drops or pastes. The reader of `netsplit-formats` classifies it, in the tools binary.

use js_sys::futures::spawn_local;
use netsplit_formats::block;
use netsplit_formats::block::revision::block_revisions;
use netsplit_formats::reader::blocks::{block_link, parse_block};
use netsplit_formats::reader::{HEAD_BYTES, check_size, is_plain_json};
use netsplit_formats::run_export::Format;
use netsplit_labs::link::Link;
use netsplit_scenario::scenario::is_yaml;
use netsplit_session::message_fault::opening::block_address;
use netsplit_session::session::Source;
use serde_json::Value;
use wasm_bindgen::JsValue;
use web_sys::{Blob, File};
use yew::Callback;

use super::images::bytes_of;
use super::prompt::Diagram;
use crate::browser::{self, address, scripts};
use crate::lesson::loading::{fetch_lab, fetch_revision, open_link};
use crate::store::{Action, Dispatch, ErrorsMessage, HistoryMode, Ownership};

/// Opens files and pasted text. On failure, it reports the error and keeps the current scenario.
#[derive(Clone)]
pub(crate) struct Opener {
    pub dispatch: Dispatch,
    /// True if a scenario opens in the workspace.
    pub opens_workspace: bool,
    /// Shows another tool's diagram, or with `None` closes it. Without this, a diagram is an error.
    pub on_diagram: Option<Callback<Option<Diagram>>>,
}

impl Opener {
    pub(super) fn open_file(self, file: File) {
        spawn_local(async move { self.open_named(&file).await });
    }

    pub(super) async fn open_named(&self, file: &File) {
        self.dispatch.dispatch(Action::Errors(ErrorsMessage::ForgetInput));
        if let Err(problem) = self.read_file(file).await {
            report_error(&file.name(), &problem, &self.dispatch);
        }
    }

    pub(crate) fn open_pasted_text(self, text: String) {
        const NAME: &str = "Clipboard";
        self.dispatch.dispatch(Action::Errors(ErrorsMessage::ForgetInput));
        spawn_local(async move {
            if let Err(problem) = self.open(NAME, &JsValue::from(&text), text).await {
                report_error(NAME, &problem, &self.dispatch);
            }
        });
    }

    async fn read_file(&self, file: &File) -> Result<(), String> {
        // Check the size first, because a large file might exhaust memory.
        check_size(&head_of(file).await, file.size() as usize).map_err(|error| error.problem)?;
        let text = file.text().await.ok().and_then(|text| text.as_string());
        self.open(&file.name(), file, text.unwrap_or_default()).await
    }

    /// Opens `source`, a file or a string, whose `text` was read as UTF-8.
    async fn open(&self, name: &str, source: &JsValue, text: String) -> Result<(), String> {
        self.on_diagram.as_ref().inspect(|on_diagram| on_diagram.emit(None));
        if !text.contains(char::REPLACEMENT_CHARACTER) && is_plain_json(&text) {
            self.open_scenario(name, &text, &text);
            return Ok(());
        }
        let reading = scripts::call_tools("readInput", source).await?;
        let reading: Value = serde_json::from_str(&reading).unwrap_or_default();
        let field = |key: &str| reading[key].as_str();
        if let Some((language, on_diagram)) = field("diagram").zip(self.on_diagram.as_ref()) {
            self.dispatch.dispatch(Action::ShowDialog(None));
            on_diagram.emit(Some(Diagram { language: language.to_owned(), text }));
            return Ok(());
        }
        let result = match (field("text").zip(field("json")), field("link"), field("block")) {
            (Some((text, json)), ..) => {
                self.open_scenario(name, text, json);
                Ok(())
            }
            (_, Some(link), _) => self.open_address(Ok(link.to_owned())).await,
            (.., Some(block)) => self.open_address(address_of_block(block).await).await,
            _ => Err(field("problem").unwrap_or_default().to_owned()),
        };
        let notes = reading["leftOut"].as_array().into_iter().flatten().filter_map(Value::as_str);
        self.dispatch.dispatch(Action::LeftOut(notes.map(str::to_owned).collect()));
        result
    }

    fn open_scenario(&self, name: &str, text: &str, json: &str) {
        let text = Some(text.to_owned());
        // Only a file's name has an extension.
        let stem = name.rsplit_once('.').map_or_default(|(stem, _)| stem.to_owned());
        let ownership = Ownership {
            text,
            name: stem,
            opens_workspace: self.opens_workspace,
            ..Ownership::default()
        };
        open_own_design(name, json, ownership, &self.dispatch);
    }

    /// Opens a link's screen on this site, whatever site it names.
    async fn open_address(&self, link: Result<String, String>) -> Result<(), String> {
        let link = link?;
        let (query, fragment) = Link::parts(&link);
        open_link(query.to_owned(), fragment.to_owned(), HistoryMode::Push, &self.dispatch).await;
        Ok(())
    }
}

async fn address_of_block(text: &str) -> Result<String, String> {
    let block = parse_block(text).map_err(|issues| issues.to_string())?;
    let base = address::base();
    let lab = match block.source() {
        block::Source::Lab(id) => fetch_lab(id, &base).await?,
        _ => None,
    };
    let mut revisions = Vec::new();
    for revision in block_revisions(&block) {
        revisions.push(fetch_revision(revision, &base).await?);
    }
    let link =
        block_link(&block, lab.as_deref(), &revisions).map_err(|issues| issues.to_string())?;
    Ok(block_address(&block, &link))
}

/// The bytes by which a file is classified before it is read.
pub(super) async fn head_of(file: &Blob) -> Vec<u8> {
    let Ok(head) = file.slice_with_i32_and_f64(0, HEAD_BYTES as f64) else { return Vec::new() };
    bytes_of(&head).await.unwrap_or_default()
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
    dispatch
        .dispatch(Action::Errors(ErrorsMessage::AboutInput(vec![format!("{name}: {problem}")])));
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
        Err(problem) => dispatch.dispatch(Action::Errors(ErrorsMessage::Report(problem))),
    }
}
