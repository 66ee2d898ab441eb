//! The File tab of Share: the screen, the scenario and the run as files.

use std::rc::Rc;

use js_sys::futures::spawn_local;
use netsplit_base::summary::Summary;
use netsplit_formats::run_export::impact_paragraph;
use netsplit_formats::run_export::{self, Format};
use netsplit_scenario::scenario::{is_yaml, read_json};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::dialog::ShareProps;
use super::files::Opener;
use super::html_file::HtmlFile;
use crate::browser::{self, address, scripts};
use crate::store::{Action, ErrorsMessage, SavedContent};

/// The export formats with their labels.
const FORMATS: [(&str, Format); 5] = [
    ("History (Jepsen, EDN)", Format::Edn),
    ("History (JSON Lines)", Format::Jsonl),
    ("Charts (CSV)", Format::Csv),
    ("Trace (Perfetto)", Format::Perfetto),
    ("Diagram (Mermaid)", Format::Mermaid),
];

pub(super) fn draw(props: &ShareProps) -> Html {
    let state = &props.state;
    let link = state.is_link_current().then(|| address::absolute(&state.linked_view().address()));
    let link = link.as_deref();
    html! {
        <div>
            <HtmlFile state={state.clone()} />
            <h3>{ "Scenario file" }</h3>
            <div class="buttons">
                if SavedContent::of(&props.state).text().is_some() {
                    <button type="button" onclick={save_text_on_click(props)}>{ "Save your text" }</button>
                }
                <button type="button" onclick={save_yaml_on_click(props)}>{ "Save as .yaml" }</button>
                <button type="button" onclick={save_json_on_click(props)}>{ "Save as .json" }</button>
                { open_file_button(props) }
            </div>
            <p class="source">{ "You can also open a saved SVG or PNG, or drop any of these files on the page." }</p>
            <h3>{ "Export the run" }</h3>
            <div class="buttons">{ for FORMATS.iter().map(|(name, format)| html! {
                <button key={*name} type="button" onclick={props.on_write.reform(|_| *format)}>{ *name }</button>
            }) }
                <button type="button" disabled={link.is_none() || !props.state.runs.is_current()} onclick={link.map(|link| save_report_on_click(props, link))}>{ "Report (Markdown)" }</button>
            </div>
        </div>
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

/// Saves the last valid design as YAML. If the user wrote YAML, it keeps their comments.
fn save_yaml_on_click(props: &ShareProps) -> Callback<MouseEvent> {
    let (state, dispatch) = (Rc::clone(&props.state), props.dispatch.clone());
    Callback::from(move |_| {
        let mut content = SavedContent::of(&state).json();
        content["draft"].take();
        if !content["text"].as_str().is_some_and(is_yaml) {
            content["text"].take();
        }
        let (content, dispatch) = (content.to_string().into(), dispatch.clone());
        spawn_local(async move {
            if let Err(problem) = scripts::call("designs", "downloadContent", &content).await {
                dispatch.dispatch(Action::Errors(ErrorsMessage::Report(problem)));
            }
        });
    })
}

/// Saves the scenario in the user's format, with its comments.
fn save_text_on_click(props: &ShareProps) -> Callback<MouseEvent> {
    let state = Rc::clone(&props.state);
    let dispatch = props.dispatch.clone();
    Callback::from(move |_| {
        let content = SavedContent::of(&state).json().to_string();
        let dispatch = dispatch.clone();
        let state = Rc::clone(&state);
        spawn_local(async move {
            if let Err(problem) = scripts::call("designs", "downloadContent", &content.into()).await
            {
                browser::save(
                    "scenario.txt",
                    "text/plain",
                    SavedContent::of(&state).text().unwrap_or_default().0,
                );
                dispatch.dispatch(Action::Errors(ErrorsMessage::Report(format!(
                    "The file has your text as last typed, without later changes. {problem}"
                ))));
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
            let impact = impact_paragraph(state.runs.impact().map(|impact| &impact.text));
            let caveats = state.findings.caveats(state.runs.shown_id(), summary);
            let summary = Summary { caveats, ..Summary::clone(summary) };
            let text = run_export::report(&state.outline().title, state.seed(), &summary, &impact);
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
            Opener { dispatch: dispatch.clone(), opens_workspace: false, on_diagram: None }
                .open_file(file);
        }
    });
    html! {
        <label class="file">
            { "Open a JSON or YAML file" }
            <input type="file" accept=".json,.jsonc,.yaml,.yml,.md,.txt,.html,.svg,.png,application/json" onchange={on_file_selected} />
        </label>
    }
}
