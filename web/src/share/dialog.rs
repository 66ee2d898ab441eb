//! The Share dialog, which offers links, embed snippets and file downloads.

use std::rc::Rc;

use js_sys::futures::spawn_local;
use netsplit_formats::internal::report_with_codes;
use netsplit_formats::run_export::{self, Format};
use netsplit_model::scenario::read_json;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::embed_code::{self, EmbedSettings, Embedding};
use super::export::Export;
use super::files;
use super::html_file::HtmlFile;
use crate::browser::address::{self, LONG, TOO_LONG};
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

#[derive(Clone, Copy, PartialEq)]
enum ShareMode {
    Link,
    Embed,
    Picture,
}

#[component]
pub(crate) fn Share(props: &ShareProps) -> Html {
    let state = &props.state;
    let dispatch = props.dispatch.clone();
    let form = use_state_eq(|| ShareMode::Link);
    let moment = use_state(|| true);
    let settings = use_state(|| EmbedSettings::initial(state));
    let close = Callback::from(move |()| dispatch.dispatch(Action::ShowDialog(None)));
    let link = state.links().are_current().then(|| state.links().share_url(*moment));
    let mode_button = |(name, mode): (&'static str, ShareMode)| {
        let setter = form.setter();
        html! { <button type="button" aria-pressed={(*form == mode).to_string()} onclick={move |_| setter.set(mode)}>{ name }</button> }
    };
    let share_modes =
        [("Link", ShareMode::Link), ("Embed", ShareMode::Embed), ("Picture", ShareMode::Picture)];
    html! {
        <Modal title="Share" on_close={close}>
            if state.is_stale() {
                <p class="caution" role="alert">{ stale_warning(state) }</p>
            }
            if address::is_local() {
                <div class="caution share-local">
                    <p>
                        <b>{ "These links open only on this machine." }</b>{ " Send a file instead, or " }
                        <a href={format!("{}docs/embedding/#publish-on-github-pages", address::base())} target="_blank">{ "publish the site" }</a>{ "." }
                    </p>
                    <HtmlFile state={state.clone()} moment={*moment} />
                </div>
            }
            if link.is_some() {
                { embed_code::preview(state, &settings, *moment) }
            } else {
                <div><p class="preview hint" role="status">{ "Preparing the link…" }</p></div>
            }
            <div class="seg share-forms" role="group" aria-label="Share as">{ for share_modes.map(mode_button) }</div>
            <div>{ match (*form, &link) {
                (ShareMode::Link | ShareMode::Embed, None) => Html::default(),
                (ShareMode::Link, Some(link)) => link_section(state, link),
                (ShareMode::Embed, Some(_)) => html! { <Embedding state={state.clone()} settings={(*settings).clone()} moment={*moment} /> },
                (ShareMode::Picture, _) => html! { <Export state={state.clone()} /> },
            } }</div>
            <details class="share-more">
                <summary>{ "More" }</summary>
                { include_view_checkbox(state, &moment) }
                { embed_code::options_section(state, &settings) }
                if link.is_some() && !address::is_local() {
                    <h3>{ "Offline copy" }</h3>
                    <HtmlFile state={state.clone()} moment={*moment} />
                }
                { download_section(props, link.as_deref()) }
            </details>
        </Modal>
    }
}

fn stale_warning(state: &State) -> &'static str {
    if state.settings.invalid_draft().is_some() {
        "Your text has an error, so this shares the last valid design, without your latest edits."
    } else {
        "The current settings have an error, so a reader would see that error instead of a run."
    }
}

fn link_section(state: &State, link: &str) -> Html {
    let length = link.chars().count();
    let title = run_export::markdown_text(&state.outline().title);
    html! {
        <>
            if length > TOO_LONG {
                <p class="caution">{ "This link is too long for many browsers and chat apps. Save the scenario as a file instead." }</p>
            } else if length > LONG {
                <p class="caution">{ format!("This link is {length} characters long. Some apps truncate long links.") }</p>
            }
            <Snippet name="Link" text={link.to_owned()} />
            <Snippet name="Markdown" text={format!("[{title}]({link})")} />
        </>
    }
}

fn include_view_checkbox(state: &State, moment: &UseStateHandle<bool>) -> Html {
    let checked = **moment;
    let setter = moment.setter();
    html! {
        <label class="check">
            <input type="checkbox" {checked} onchange={move |_| setter.set(!checked)} />
            { "Link to the current view" }
            if state.links().include_time() { { format!(" and time ({})", crate::ui::format_time(state.playback.cursor())) } }
        </label>
    }
}

fn download_section(props: &ShareProps, link: Option<&str>) -> Html {
    html! {
        <>
            <h3>{ "Scenario file" }</h3>
            <div class="buttons">
                if props.state.editor_text().is_some() {
                    <button type="button" onclick={save_text_on_click(props)}>{ "Save your text" }</button>
                }
                <button type="button" onclick={save_json_on_click(props)}>{ "Save as .json" }</button>
                { open_file_button(props) }
            </div>
            <p class="source">{ "You can also drop a scenario file anywhere on the page." }</p>
            <h3>{ "Export the run" }</h3>
            <div class="buttons">{ for FORMATS.iter().map(|(name, format)| html! {
                <button key={*name} type="button" onclick={props.on_write.reform(|_| *format)}>{ *name }</button>
            }) }
                <button type="button" disabled={link.is_none() || !props.state.runs.is_current()} onclick={link.map(|link| save_report_on_click(props, link))}>{ "Report (Markdown)" }</button>
            </div>
        </>
    }
}

fn save_json_on_click(props: &ShareProps) -> Callback<MouseEvent> {
    let state = Rc::clone(&props.state);
    Callback::from(move |_| {
        let name = format!("{}.json", state.settings.lab().unwrap_or("scenario"));
        let value = read_json(state.design().text().as_bytes()).unwrap_or_default();
        browser::save(&name, "application/json", &format!("{value:#}"));
    })
}

/// Saves the scenario in the user's format, with its comments.
fn save_text_on_click(props: &ShareProps) -> Callback<MouseEvent> {
    let state = Rc::clone(&props.state);
    let dispatch = props.dispatch.clone();
    Callback::from(move |_| {
        let content = state.content_json().to_string();
        let dispatch = dispatch.clone();
        let state = Rc::clone(&state);
        spawn_local(async move {
            if let Err(problem) = scripts::call("designs", "downloadContent", &content.into()).await
            {
                browser::save(
                    "scenario.txt",
                    "text/plain",
                    state.editor_text().unwrap_or_default().0,
                );
                dispatch.dispatch(Action::Problem(format!(
                    "The file has your text as last typed, without later changes. {problem}"
                )));
            }
        });
    })
}

/// Downloads a Markdown report with a link to the run.
fn save_report_on_click(props: &ShareProps, link: &str) -> Callback<MouseEvent> {
    let state = Rc::clone(&props.state);
    let link = link.to_owned();
    Callback::from(move |_| {
        if let Some(summary) = state.runs.summary() {
            let caveats = crate::store::finding::caveats(&state, state.runs.caveats());
            let text =
                report_with_codes(&state.outline().title, state.seed(), summary, &caveats, "");
            let text = format!("{text}\n[Open this run]({link})\n");
            browser::save("report.md", "text/markdown", &text);
        }
    })
}

fn open_file_button(props: &ShareProps) -> Html {
    let dispatch = props.dispatch.clone();
    let on_file_selected = Callback::from(move |event: Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let file = input.and_then(|input| input.files()).and_then(|files| files.get(0));
        if let Some(file) = file {
            files::open(&file, false, dispatch.clone());
        }
    });
    html! {
        <label class="file">
            { "Open a JSON or YAML file" }
            <input type="file" accept=".json,.jsonc,.yaml,.yml,application/json" onchange={on_file_selected} />
        </label>
    }
}
