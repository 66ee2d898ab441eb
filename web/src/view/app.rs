//! The page as a whole.

use std::rc::Rc;

use netsplit_core::formats::Format;
use netsplit_core::frame::Frame;
use netsplit_core::scenario::ControlState;
use yew::prelude::*;

use super::banner::Banner;
use super::beside::{Beside, Differences};
use super::coarse;
use super::controls::Control;
use super::diagram::Diagram;
use super::editor::Editor;
use super::faults::Faults;
use super::gallery::Gallery;
use super::guidance::Guidance;
use super::header::{Header, logo};
use super::help::Help;
use super::icon::Icon;
use super::inspector::Inspector;
use super::panel::Panel;
use super::parameters::Parameters;
use super::share::Share;
use super::sheets;
use super::size::use_size;
use super::step::{Step, use_steps};
use super::story::{Story, use_glossary};
use super::study::StudyCard;
use super::tiles::Tiles;
use super::timeline::Timeline;
use super::verdicts::Verdicts;
use super::wiring::{self, Handle};
use crate::address;
use crate::embed::{Embed, Pictures};
use crate::labs::Opening;
use crate::shared::Shared;
use crate::state::{Action, Dialog, Entry, Range, State, Topic};

/// Properties of the page.
#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// The link that it opens.
    pub opening: Opening,
}

/// Notices that are seen at once.
const NOTICES: usize = 3;

/// The page.
#[component]
pub fn App(props: &AppProps) -> Html {
    let embed = use_memo((), |()| Embed::read(&props.opening.link));
    let state = use_reducer(|| wiring::opened(props.opening.clone(), &embed));
    let engine = props.opening.engine.clone();
    wiring::use_engine(&state, &engine);
    let step = use_steps(state.summary.is_some());
    wiring::use_address(&state, &embed);
    wiring::use_keys(&state, &engine);
    wiring::use_root(&state, step == Step::Shown);
    wiring::use_drop(&state);
    let glossary = use_glossary(step == Step::Shown && !embed.on);
    let (place, (_, height)) = use_size();
    wiring::use_embed(&state, &embed, height);
    let on_write = {
        let (state, engine) = (state.clone(), engine.clone());
        Callback::from(move |format| wiring::write(&state, &engine, format))
    };
    let on_step = {
        let state = state.clone();
        Callback::from(move |forward| wiring::step(&state, &engine, forward))
    };
    let sheet = sheets::use_sheet(&state);
    let is_covered = !embed.on && (sheet.is_some() || state.selection.is_some());
    if embed.on {
        return html! { <div class="app embed" ref={place}>{ super::embedded::draw(&state, &embed, step) }</div> };
    }
    let bare = embed.controls.as_ref().is_some_and(Vec::is_empty);
    html! {
        <div class={classes!("app", bare.then_some("bare"), embed.on.then_some("embed"), is_covered.then_some("covered"), if embed.on { None } else { sheets::class(&sheet) })} ref={place}>
            if embed.on { { small_head(&state) } } else { { head(&state) } }
            <Banner problems={state.problems.clone()} missing={state.missing.clone()} broken={state.broken} dispatch={state.dispatcher()} />
            if !embed.on {
                <Story outline={state.outline.clone()} {glossary} changed={state.lab.is_some() && state.is_changed()} done={state.done()} dispatch={state.dispatcher()} />
            }
            { middle(&state, &embed, step) }
            { side(&state, &embed, step) }
            if let Some(summary) = state.summary.as_ref().filter(|_| step >= Step::Time) {
                <Timeline summary={summary.clone()} outline={state.outline.clone()} cursor={state.cursor} event={state.event.clone()}
                    playing={state.playing} speed={state.speed()} {on_step} dispatch={state.dispatcher()} />
            }
            if !embed.on { { sheets::buttons(&sheet) } }
            { dialog(&state, on_write) }
        </div>
    }
}

fn head(state: &Handle) -> Html {
    html! {
        <Header title={state.outline.title.clone()} seed={state.seed()} steps={(state.can_undo(), state.can_redo())}
            changed={state.is_changed()} theme={state.theme} pinned={state.baseline.is_some()} dispatch={state.dispatcher()} />
    }
}

/// In a frame there is room for the title and the way out.
fn small_head(state: &Handle) -> Html {
    html! {
        <header class="top">
            <span class="logo">{ logo() }</span>
            <h1 class="crumb">{ &state.outline.title }</h1>
            <span class="gap" />
            <a class="out" href={address::link(state, true, &[])} target="_blank" rel="noopener">{ "Open in Netsplit" }</a>
        </header>
    }
}

fn middle(state: &Handle, embed: &Embed, step: Step) -> Html {
    let Some((summary, frame)) = state.summary.clone().zip(state.frame.clone()) else {
        return html! { <main class="main">{ before_a_run(state) }</main> };
    };
    let cursor = coarse(state.cursor, summary.duration);
    let dispatch = state.dispatcher();
    let why = state.why.clone().filter(|(run, _)| *run == state.shown);
    let why = why.map(|(_, why)| why);
    let has_panel = embed.pictures != Pictures::Diagram && step >= Step::Panel;
    html! {
        <main class="main">
            { refused(state, "These settings cannot be run; the picture is of those before.") }
            if let Some(baseline) = &state.baseline {
                <Differences baseline={baseline.clone()} design={state.design().clone()} seed={state.seed()}
                    names={state.names.clone()} dispatch={dispatch.clone()} />
            }
            if embed.pictures != Pictures::Diagram {
                <Verdicts summary={summary.clone()} baseline={state.baseline.clone()} proof={state.look.proof.clone()} dispatch={dispatch.clone()} />
            }
            if embed.pictures != Pictures::Diagram || embed.tiles.is_some() {
                <Tiles only={embed.tiles.clone()} summary={summary.clone()} baseline={state.baseline.clone()} pointed={state.pointed.clone()} {cursor}
                    dispatch={has_panel.then(|| dispatch.clone())} />
            }
            if embed.pictures != Pictures::Charts && step >= Step::Diagram {
                <section class="card diagram" aria-label="Diagram">
                    if !embed.on { { editor(state) } }
                    { diagrams(state, frame) }
                </section>
            }
            { notices(state) }
            if let Some(study) = &state.study {
                <StudyCard study={study.clone()} design={state.design().clone()} baseline={state.pinned()} dispatch={dispatch.clone()} />
            }
            if has_panel {
                <Panel {summary} baseline={state.baseline.clone()} cursor={state.cursor} tab={state.tab} log={state.log.clone()} sought={state.sought.clone()}
                    chart={state.chart.clone().filter(|_| step == Step::Shown)} look={state.look.clone()} stretch={state.stretch()} {why} requests={state.requests} {dispatch} />
            }
        </main>
    }
}

/// The diagram, with that of A beside it once a run is pinned.
fn diagrams(state: &Handle, frame: Shared<Frame>) -> Html {
    let Some(summary) = state.summary.clone() else {
        return Html::default();
    };
    let (selection, dispatch) = (state.selection.clone(), state.dispatcher());
    let diagram = html! {
        <Diagram key={state.lab.clone().unwrap_or_default()} {summary} {frame} selection={selection.clone()}
            current={state.issues.0.is_empty()} dispatch={dispatch.clone()} />
    };
    match state.baseline.clone() {
        Some(baseline) => {
            html! { <Beside {baseline} names={state.names.clone()} cursor={state.cursor} {selection} {dispatch}>{ diagram }</Beside> }
        }
        None => diagram,
    }
}

/// The editor of the diagram, or the way to it.
fn editor(state: &Handle) -> Html {
    let dispatch = state.dispatcher();
    if let Some(told) = &state.editing {
        return html! { <Editor design={state.design().clone()} selection={state.selection.clone()} told={told.clone()}
        draft={state.draft.clone()} issues={state.issues.clone()} {dispatch} /> };
    }
    let open = move |_: MouseEvent| dispatch.dispatch(Action::Editor(true));
    html! { <button type="button" class="edit" data-study="" onclick={open}>{ "Edit" }</button> }
}

/// Content of the middle before the first picture, or where none will come.
fn before_a_run(state: &State) -> Html {
    if state.issues.0.is_empty() {
        let says = if state.broken {
            "There is no picture, because the simulation does not run here."
        } else {
            "The simulation starts."
        };
        return html! { <p class="nothing" role="status">{ says }</p> };
    }
    refused(state, "This scenario cannot be run.")
}

/// Reasons why the present settings cannot be run; nothing if they can.
fn refused(state: &State, what: &str) -> Html {
    if state.issues.0.is_empty() {
        return Html::default();
    }
    let said = state.issues.0.iter().map(ToString::to_string);
    html! {
        <div class="refused" role="alert">
            <b>{ what }</b>
            <ul>{ for said.map(|said| html! { <li key={said.clone()}>{ said }</li> }) }</ul>
        </div>
    }
}

/// Notices of the run; all but the first stand behind their number.
fn notices(state: &State) -> Html {
    let Some(summary) = &state.summary else {
        return Html::default();
    };
    let said: Vec<_> = summary.truncated.iter().chain(&summary.notices).collect();
    if said.is_empty() {
        return Html::default();
    }
    let (first, more) = said.split_at(said.len().min(NOTICES));
    let list = |said: &[&String]| {
        html! { <ul>{ for said.iter().map(|said| html! { <li key={(*said).clone()}>{ said }</li> }) }</ul> }
    };
    html! {
        <div class="notices" role="status">
            { list(first) }
            if !more.is_empty() {
                <details><summary>{ format!("{} more", more.len()) }</summary>{ list(more) }</details>
            }
        </div>
    }
}

fn side(state: &Handle, embed: &Embed, step: Step) -> Html {
    if embed.on && embed.controls.as_ref().is_some_and(Vec::is_empty) {
        return Html::default();
    }
    let wanted = |control: &ControlState| {
        embed
            .controls
            .as_ref()
            .is_none_or(|names| names.contains(&control.name))
    };
    let changed = state
        .design()
        .controls
        .iter()
        .filter(|control| control.is_changed())
        .count();
    html! {
        <aside class="side" aria-label="Controls">
            <section class="controls">
                <div class="row">
                    <h2>{ "Controls" }</h2>
                    <span class="gap" />
                    if changed > 0 {
                        <span class="count">{ format!("{changed} changed") }</span>
                    }
                </div>
                { for state.design().controls.iter().enumerate().filter(|(_, control)| wanted(control)).map(|(place, control)| html! {
                    <div key={control.name.clone()}>
                        <Control control={control.clone()} entry={Entry::find(&state.entries, &control.name)} dispatch={state.dispatcher()} />
                        if state.editing.is_some() { { definition(state, place) } }
                    </div>
                }) }
            </section>
            if !embed.on {
                { inspector(state, step) }
                { compare(state) }
                { faults(state) }
            }
        </aside>
    }
}

/// The range, the step and the words of a control, which can be changed with the design.
fn definition(state: &Handle, place: usize) -> Html {
    html! {
        <details class="part">
            <summary>{ "Range and words" }</summary>
            <Parameters paths={vec![format!("controls.{place}")]} design={state.design().clone()} original={state.original.clone()}
                entries={state.entries.clone()} dispatch={state.dispatcher()} />
        </details>
    }
}

/// The baseline: pinned, let go of, exchanged; and questions that one run cannot answer.
fn compare(state: &Handle) -> Html {
    let dispatch = state.dispatcher();
    let send = |action: fn() -> Action| {
        let dispatch = state.dispatcher();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(action()))
    };
    html! {
        <section class="compare">
            <h2>{ "Compare" }</h2>
            <div class="buttons">
                if state.baseline.is_some() {
                    <button type="button" onclick={send(|| Action::Swap)}>{ Icon::Swap.draw() }{ "Swap" }</button>
                    <button type="button" onclick={send(|| Action::Unpin)}>{ Icon::Close.draw() }{ "Clear" }</button>
                } else {
                    <button type="button" onclick={send(|| Action::Pin)}>{ Icon::Pin.draw() }{ "Pin this run as A" }</button>
                }
                <button type="button" aria-haspopup="dialog" onclick={send(|| Action::Show(Some(Dialog::Advice)))}>{ "Advice" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Check)))}>{ "Check 30 seeds" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Sweep(Range::default()))))}>{ "Sweep a control" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Search(None))))}>{ "Find a failure" }</button>
                if let Some(want) = state.violated() {
                    <button type="button" data-study="" onclick={move |_| dispatch.dispatch(Action::Study(Some(Topic::Inevitable(want.clone()))))}>
                        { "When was it decided?" }
                    </button>
                }
            </div>
        </section>
    }
}

/// Faults of the run that is shown.
fn faults(state: &Handle) -> Html {
    let Some(summary) = state.summary.clone() else {
        return Html::default();
    };
    html! {
        <Faults key={state.lab.clone().unwrap_or_default()} {summary} design={state.design().clone()} original={state.original.clone()}
            entries={state.entries.clone()} dispatch={state.dispatcher()} />
    }
}

fn inspector(state: &Handle, step: Step) -> Html {
    let Some(((summary, frame), selection)) = state
        .summary
        .clone()
        .zip(state.frame.clone())
        .zip(state.selection.clone())
    else {
        return html! { <p class="hint">{ "Click a node or call to inspect or break it." }</p> };
    };
    let state_tables = state
        .state_tables
        .clone()
        .filter(|(node, _)| state.selected_node() == Some(*node));
    let state_tables = state_tables
        .map(|(_, state_tables)| state_tables)
        .unwrap_or_default();
    html! {
        <Inspector {selection} {summary} {frame} {state_tables} editing={state.editing.is_some()} design={state.design().clone()} original={state.original.clone()}
            entries={state.entries.clone()} drawn={step == Step::Shown} dispatch={state.dispatcher()} />
    }
}

fn dialog(state: &Handle, on_write: Callback<Format>) -> Html {
    let dispatch = state.dispatcher();
    match state.dialog {
        None => Html::default(),
        Some(Dialog::Labs) => html! { <Gallery lab={state.lab.clone()} {dispatch} /> },
        Some(Dialog::Share) => {
            html! { <Share state={Rc::new((**state).clone())} {on_write} {dispatch} /> }
        }
        Some(Dialog::Help) => html! { <Help {dispatch} /> },
        Some(Dialog::Advice) => {
            html! { <Guidance design={state.design().clone()} {dispatch} /> }
        }
        Some(Dialog::Beginning) => html! { <Guidance {dispatch} /> },
    }
}
