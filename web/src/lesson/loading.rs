//! Loads labs. The default lab is built in; the others are fetched on demand.

use std::cell::Cell;

use js_sys::futures::spawn_local;
use netsplit_base::params::shorten;
use netsplit_labs::link::{DEFAULT_LAB, Link};
use netsplit_labs::presets::{self, GalleryEntry, Revision};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::session::EditRequest;
use netsplit_session::session::message::{Message, Reading};
use netsplit_session::session::{self, EditCommand, EditResult, OpenedLink, Source};
use web_sys::Worker;
use yew::Callback;

use crate::browser::address;
use crate::browser::download::fetch_text;
use crate::store::{Action, Dispatch, ErrorsMessage, HistoryMode, LoadError};
use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

/// The result of opening the page's initial URL.
#[derive(Clone, PartialEq)]
pub(crate) struct InitialLink {
    /// The client of the worker that parsed the link.
    pub client: SessionClient,
    /// The parsed link, or the default lab if loading failed.
    pub link: Shared<OpenedLink>,
    /// The lab that could not be fetched.
    pub missing: Option<LoadError>,
}

thread_local! {
    /// Sequence number of the latest navigation, used to discard stale responses.
    static NAVIGATION_COUNT: Cell<u32> = const { Cell::new(0) };
}

/// Opens the current URL, falling back to the default lab, and passes the result to `show`.
pub(crate) async fn open_initial_url(worker: Option<Worker>, show: Callback<InitialLink>) {
    let (query, fragment) = address::parts();
    let source = fetch_source(query, fragment).await;
    open_source(&SessionClient::start(worker, Callback::noop()), source, show);
}

fn open_source(
    client: &SessionClient,
    source: Result<Source, LoadError>,
    show: Callback<InitialLink>,
) {
    let load_error = source.as_ref().err().cloned();
    let source = source.unwrap_or(Source::link("", ""));
    let listener_client = client.clone();
    client.set_listener(Callback::from(move |report| match edit_result(report) {
        Some(EditResult::Opened(link)) => show.emit(InitialLink {
            link: Shared::new(*link),
            missing: load_error.clone(),
            client: listener_client.clone(),
        }),
        Some(EditResult::Refused(issues)) => {
            let (query, fragment) = address::parts();
            open_source(
                &listener_client,
                Err(LoadError::unreadable(&query, &fragment, &issues)),
                show.clone(),
            );
        }
        // A worker failure can be ignored here, because the first run request detects it again.
        _ => {}
    }));
    client.request(Message::Read(Reading::Edit(EditRequest {
        command: EditCommand::Open(source),
        scenario: ScenarioText::default(),
        original: ScenarioText::default(),
        seed: 0,
    })));
}

fn edit_result(report: Report) -> Option<EditResult> {
    let Report::Response(response) = report else {
        return None;
    };
    match *response {
        session::Response::Amended(amended) => Some(amended),
        _ => None,
    }
}

/// Fetches a link's lab and opens it. A failed download adds no browser history entry.
pub(crate) fn fetch_and_open(
    query: String,
    fragment: String,
    mode: HistoryMode,
    dispatch: Dispatch,
) {
    spawn_local(async move { open_link(query, fragment, mode, &dispatch).await });
}

/// Like [`fetch_and_open`], and returns once the link is queued.
pub(crate) async fn open_link(
    query: String,
    fragment: String,
    mode: HistoryMode,
    dispatch: &Dispatch,
) {
    let navigation_id = NAVIGATION_COUNT.get() + 1;
    NAVIGATION_COUNT.set(navigation_id);
    let source = fetch_source(query, fragment).await;
    if NAVIGATION_COUNT.get() == navigation_id {
        dispatch.dispatch(match source {
            Ok(source) => Action::Open(source, mode),
            Err(error) => Action::Errors(ErrorsMessage::LoadFailed(error)),
        });
    }
}

/// Fetches the lab and the revisions that a link needs.
pub(crate) async fn fetch_source(query: String, fragment: String) -> Result<Source, LoadError> {
    let base_url = address::base();
    let id = Link::lab_of(&query, &fragment).filter(|id| id != DEFAULT_LAB);
    let load_error =
        |message| LoadError { message, query: query.clone(), fragment: fragment.clone() };
    let lab = match id {
        None => None,
        Some(id) => match fetch_lab(&id, &base_url).await {
            Ok(Some(text)) => Some(Ok(text)),
            Ok(None) => Some(Err(format!(
                "there is no lab called \"{}\"; open Labs to see the list",
                shorten(&id)
            ))),
            Err(cause) => return Err(load_error(load_failure_message(&id, &cause))),
        },
    };
    let revisions = fetch_revisions(&query, &fragment, &base_url).await.map_err(load_error)?;
    let lab = lab.or((!revisions.is_empty()).then(|| Ok(presets::first().text.to_owned())));
    Ok(Source::Link { query, fragment, lab, revisions })
}

/// Fetches the lab revisions that a link may need, as `(engine version, scenario text)` pairs.
///
/// # Errors
/// If a revision could not be fetched.
pub(crate) async fn fetch_revisions(
    query: &str,
    fragment: &str,
    base_url: &str,
) -> Result<Vec<(u32, String)>, String> {
    let mut texts = Vec::new();
    for revision in Link::revisions_of(query, fragment) {
        texts.push((revision.engine, fetch_revision(revision, base_url).await?));
    }
    Ok(texts)
}

pub(crate) async fn fetch_revision(revision: Revision, base_url: &str) -> Result<String, String> {
    let file = revision.file_name();
    let text = fetch_text(&format!("{base_url}labs/{file}")).await;
    let text =
        text.and_then(|text| text.ok_or_else(|| format!("{file} was not found on the server")));
    text.map_err(|cause| load_failure_message(revision.lab, &cause))
}

/// Fetches a lab's JSON; `None` if the lab does not exist.
pub(crate) async fn fetch_lab(id: &str, base_url: &str) -> Result<Option<String>, String> {
    if !is_valid_lab_id(id) {
        return Ok(None);
    }
    fetch_text(&format!("{base_url}labs/{id}.json")).await
}

fn load_failure_message(id: &str, cause: &str) -> String {
    format!("the lab \"{}\" could not be loaded: {cause}", shorten(id))
}

/// The labs of a site, and the search terms of each.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct LabIndex {
    pub(crate) labs: Vec<GalleryEntry>,
    pub(crate) keywords: Vec<Vec<String>>,
    /// The id and question of each lab that is featured at the top of the gallery.
    pub(crate) featured: Vec<(String, String)>,
}

pub(crate) async fn fetch_index(base_url: &str) -> Result<LabIndex, String> {
    #[derive(serde::Deserialize)]
    struct Entry {
        #[serde(default)]
        keywords: Vec<String>,
        id: String,
        question: String,
        #[serde(default)]
        featured: bool,
    }
    let text = fetch_text(&format!("{base_url}labs/index.json")).await?;
    let text = text.ok_or("labs/index.json was not found on the server")?;
    let parse_error = |cause: serde_json::Error| format!("labs/index.json is invalid: {cause}");
    let entries: Vec<Entry> = serde_json::from_str(&text).map_err(parse_error)?;
    let featured_entry =
        |entry: &Entry| entry.featured.then(|| (entry.id.clone(), entry.question.clone()));
    Ok(LabIndex {
        featured: entries.iter().filter_map(featured_entry).collect(),
        labs: serde_json::from_str(&text).map_err(parse_error)?,
        keywords: entries.into_iter().map(|entry| entry.keywords).collect(),
    })
}

/// True for a syntactically valid lab id.
fn is_valid_lab_id(id: &str) -> bool {
    let is_allowed =
        |letter: u8| letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == b'-';
    !id.is_empty() && id.len() <= 80 && id.bytes().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_lab_ids_are_rejected() {
        assert!(is_valid_lab_id("leader-follower") && is_valid_lab_id("s3"));
        for id in ["", "../secret", "a/b", "A", "a b", "a.json", &"a".repeat(100)] {
            assert!(!is_valid_lab_id(id), "{id}");
        }
    }
}
