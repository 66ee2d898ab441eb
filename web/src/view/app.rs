//! The page as a whole.

use std::rc::Rc;

use netsplit_core::run_export::Format;
use yew::prelude::*;

use super::banner::Banner;
use super::beside::Differences;
use super::gallery::Gallery;
use super::guidance::Guidance;
use super::header::Header;
use super::help::Help;
use super::panel::Panel;
use super::reveal::use_reveal;
use super::share::Share;
use super::size::use_size;
use super::step::{Step, use_steps};
use super::story::{Story, use_glossary};
use super::study::StudyCard;
use super::system::System;
use super::tiles::Tiles;
use super::timeline::Timeline;
use super::verdicts::Verdicts;
use super::wiring::{self, Handle};
use super::{coarse, pending, prefetch, sheets, side, stage};
use crate::embed::Embed;
use crate::labs::Opening;
use crate::state::{Dialog, State};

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
    wiring::use_drop(&state, !embed.on);
    let glossary = use_glossary(step == Step::Shown && !embed.on);
    let (place, (_, height)) = use_size();
    wiring::use_embed(&state, &embed, height);
    prefetch::use_hint(&state, &engine, &place, step == Step::Shown);
    let is_outdated = pending::use_outdated(&state);
    let (outdated, label) = (
        is_outdated.then_some("outdated"),
        pending::label(is_outdated),
    );
    let on_write = {
        let (state, engine) = (state.clone(), engine.clone());
        Callback::from(move |format| wiring::write(&state, &engine, format))
    };
    let on_step = {
        let state = state.clone();
        // A new callback would draw the timeline again.
        use_callback((state.shown, state.cursor), move |forward, _| {
            wiring::step(&state, &engine, forward);
        })
    };
    let sheet = sheets::use_sheet(&state);
    use_reveal(&state, step == Step::Shown && !embed.on);
    if embed.on {
        return html! { <div class={classes!("app", "embed", outdated)} ref={place}>{ label }{ super::embedded::draw(&state, &embed, step, on_step) }</div> };
    }
    let is_selected = state.selection.is_some();
    let is_covered = sheet.is_some() || is_selected;
    html! {
        <div class={classes!("app", "page", outdated, is_covered.then_some("covered"), is_selected.then_some("inspecting"), sheets::class(&sheet))} ref={place}>
            { head(&state) }
            { label }
            <Banner problems={state.problems.clone()} missing={state.missing.clone()} broken={state.broken} dispatch={state.dispatcher()} />
            <Story lab={state.lab.clone()} outline={state.outline.clone()} {glossary} changed={state.lab.is_some() && state.is_changed()}
                done={state.done()} dispatch={state.dispatcher()} />
            { middle(&state, step) }
            { side::draw(&state, step) }
            if let Some(summary) = state.summary.as_ref().filter(|_| step >= Step::Time) {
                <Timeline summary={summary.clone()} outline={state.outline.clone()} cursor={state.cursor} event={state.event.clone()}
                    changed={state.lab.is_some() && state.is_changed()}
                    playing={state.playing} speed={state.speed()} {on_step} dispatch={state.dispatcher()} />
            }
            { sheets::buttons(&sheet) }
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

fn middle(state: &Handle, step: Step) -> Html {
    let Some(summary) = state.summary.clone() else {
        return html! { <main class="main">{ before_a_run(state) }</main> };
    };
    let cursor = coarse(state.cursor, summary.duration);
    let dispatch = state.dispatcher();
    let why = state.why.clone().filter(|(run, _)| *run == state.shown);
    let why = why.map(|(_, why)| why);
    let has_panel = step >= Step::Panel;
    html! {
        <main class={classes!("main", state.look.proof.is_some().then_some("with-evidence"))} aria-busy={state.is_pending().then_some("true")}>
            { refused(state, "The current settings are invalid. The results shown are from the last run with valid settings.") }
            { preview_notice(state) }
            if let Some(baseline) = &state.baseline {
                <Differences baseline={baseline.clone()} design={state.design().clone()} seed={state.seed()}
                    names={state.names.clone()} dispatch={dispatch.clone()} />
            }
            <Verdicts summary={summary.clone()} baseline={state.baseline.clone()} proof={state.look.proof.clone()}
                entries={state.look.proof.as_ref().map(|_| state.entries.clone())} dispatch={dispatch.clone()} />
            <Tiles featured={state.outline.tiles.clone()} summary={summary.clone()} baseline={state.baseline.clone()} pointed={state.pointed.clone()}
                before={state.before_try.clone().filter(|_| state.is_current())} {cursor} dispatch={has_panel.then(|| dispatch.clone())} />
            if step >= Step::Diagram { { stage::draw(state) } }
            { notices(state) }
            if let Some(study) = &state.study {
                <StudyCard study={study.clone()} design={state.design().clone()} baseline={state.pinned()} dispatch={dispatch.clone()} />
            }
            if has_panel {
                <Panel {summary} baseline={state.baseline.clone()} cursor={state.cursor} tab={state.tab} log={state.log.clone()} sought={state.sought.clone()}
                    chart={state.chart.clone().filter(|_| step == Step::Shown)} look={state.look.clone()} stretch={state.stretch()} {why} requests={state.requests}
                    is_sliding={state.is_dragging() && state.slider.is_some()} {dispatch} />
            }
        </main>
    }
}

/// Content of the middle before the first picture, or where none will come.
fn before_a_run(state: &State) -> Html {
    if state.issues.0.is_empty() {
        let says = if state.broken {
            "The simulation could not run in this browser."
        } else {
            "Starting the simulation\u{2026}"
        };
        return html! { <p class="nothing" role="status">{ says }</p> };
    }
    refused(state, "This scenario is invalid.")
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

/// Says that the run is shortened during a drag.
pub(super) fn preview_notice(state: &State) -> Html {
    html! {
        if state.is_preview() {
            <p class="caution" role="status">{ "This scenario is too slow to simulate in full while you drag, so the preview uses shorter runs. Release the slider to see the full run." }</p>
        }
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
        html! { <ul>{ for said.iter().map(|said| html! { <li key={(*said).clone()}>{ super::notice(said) }</li> }) }</ul> }
    };
    html! {
        <div class="notices" role="status">
            { list(first) }
            if !more.is_empty() {
                <details><summary>{ format!("Show {} more", more.len()) }</summary>{ list(more) }</details>
            }
        </div>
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
        Some(Dialog::Import) => html! { <System key="import" {dispatch} /> },
        Some(Dialog::Stress) => {
            html! { <System key="stress" design={state.design().clone()} {dispatch} /> }
        }
    }
}
