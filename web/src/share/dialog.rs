//! Sharing: links, snippets for pages, and files.

use std::rc::Rc;

use js_sys::futures::spawn_local;
use netsplit_formats::run_export::{self, Format};
use netsplit_model::scenario::read_json;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::embed_code::Embedding;
use super::export::Export;
use super::files;
use super::html_file::HtmlFile;
use crate::browser::address::{LONG, TOO_LONG};
use crate::browser::{self, scripts};
use crate::store::{Action, Dispatch, State};
use crate::ui::copy::Snippet;
use crate::ui::modal::Modal;

#[derive(Properties, PartialEq)]
pub(crate) struct ShareProps {
    pub state: Rc<State>,
    /// Requests an export of the run in a format.
    pub on_write: Callback<Format>,
    pub dispatch: Dispatch,
}

/// The export formats with their labels.
const FORMATS: [(&str, Format); 5] = [
    ("History (Jepsen, EDN)", Format::Edn),
    ("History (JSON Lines)", Format::Jsonl),
    ("Charts (CSV)", Format::Csv),
    ("Trace (Perfetto)", Format::Perfetto),
    ("Diagram (Mermaid)", Format::Mermaid),
];

#[component]
pub(crate) fn Share(props: &ShareProps) -> Html {
    let moment = use_state(|| true);
    let close = {
        let dispatch = props.dispatch.clone();
        Callback::from(move |()| dispatch.dispatch(Action::ShowDialog(None)))
    };
    let toggle = {
        let moment = moment.clone();
        Callback::from(move |_: Event| moment.set(!*moment))
    };
    let link = props.state.link(*moment, &[]);
    let length = link.chars().count();
    let title = run_export::markdown_text(&props.state.outline.title);
    html! {
        <Modal title="Share" on_close={close}>
            <label class="check">
                <input type="checkbox" checked={*moment} onchange={toggle} />
                { "Link to the current view" }
                if props.state.is_paused_by_reader() { { format!(" and time ({})", crate::ui::moment(props.state.playback.cursor)) } }
            </label>
            if length > TOO_LONG {
                <p class="caution">{ "This link is too long for many browsers and chat apps. Save the scenario as a file instead." }</p>
            } else if length > LONG {
                <p class="caution">{ format!("This link is {length} characters long. Some apps truncate long links.") }</p>
            }
            <Snippet name="Link" text={link.clone()} />
            <Snippet name="Markdown" text={format!("[{title}]({link})")} />
            <HtmlFile state={props.state.clone()} moment={*moment} />
            <Embedding state={props.state.clone()} moment={*moment} />
            <h3>{ "Scenario file" }</h3>
            <div class="buttons">
                if props.state.source().is_some() {
                    <button type="button" onclick={save_text(props)}>{ "Save your text" }</button>
                }
                <button type="button" onclick={save(props)}>{ "Save as .json" }</button>
                { open(props) }
            </div>
            <p class="source">{ "You can also drop a scenario file anywhere on the page." }</p>
            <Export state={props.state.clone()} />
            <h3>{ "Export the run" }</h3>
            <div class="buttons">{ for FORMATS.iter().map(|(name, format)| html! {
                <button key={*name} type="button" onclick={props.on_write.reform(|_| *format)}>{ *name }</button>
            }) }
                <button type="button" onclick={report(props, &link)}>{ "Report (Markdown)" }</button>
            </div>
        </Modal>
    }
}

fn save(props: &ShareProps) -> Callback<MouseEvent> {
    let state = Rc::clone(&props.state);
    Callback::from(move |_| {
        let name = format!("{}.json", state.lab.as_deref().unwrap_or("scenario"));
        let value = read_json(state.design().text().as_bytes()).unwrap_or_default();
        browser::save(&name, "application/json", &format!("{value:#}"));
    })
}

/// Saves the scenario in the user's format, with its comments.
fn save_text(props: &ShareProps) -> Callback<MouseEvent> {
    let (state, dispatch) = (Rc::clone(&props.state), props.dispatch.clone());
    Callback::from(move |_| {
        let (content, dispatch, state) = (
            state.content().to_string(),
            dispatch.clone(),
            Rc::clone(&state),
        );
        spawn_local(async move {
            if let Err(problem) = scripts::call("designs", "downloadContent", &content.into()).await
            {
                browser::save(
                    "scenario.txt",
                    "text/plain",
                    state.source().unwrap_or_default().0,
                );
                dispatch.dispatch(Action::Problem(format!(
                    "The file has your text as last typed, without later changes. {problem}"
                )));
            }
        });
    })
}

/// Downloads a Markdown report with a link to the run.
fn report(props: &ShareProps, link: &str) -> Callback<MouseEvent> {
    let (state, link) = (Rc::clone(&props.state), link.to_owned());
    Callback::from(move |_| {
        if let Some(summary) = &state.summary {
            let text = run_export::report(&state.outline.title, state.seed(), summary);
            let text = format!("{text}\n[Open this run]({link})\n");
            browser::save("report.md", "text/markdown", &text);
        }
    })
}

fn open(props: &ShareProps) -> Html {
    let dispatch = props.dispatch.clone();
    let chosen = Callback::from(move |event: Event| {
        let input = event
            .target()
            .and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let file = input
            .and_then(|input| input.files())
            .and_then(|files| files.get(0));
        if let Some(file) = file {
            files::open(&file, dispatch.clone());
        }
    });
    html! {
        <label class="file">
            { "Open a JSON or YAML file" }
            <input type="file" accept=".json,.jsonc,.yaml,.yml,application/json" onchange={chosen} />
        </label>
    }
}
