//! The stage, on which every run is shown: a heading, the numbers, one statement, a figure, a timeline and a few controls.

pub(crate) mod controls;
mod curve;
mod figure_menu;
mod operation;
mod plot;
pub(crate) mod race;
mod results;
mod slo_choices;
mod slos;
mod stage;
mod statement;
mod tiles;
mod timeline;
mod trial;
pub(crate) mod weak_points;

use netsplit_session::session::WELCOME;
use netsplit_session::session::simple_view::question;
use yew::prelude::*;

use crate::evidence::detail;
use crate::evidence::notices::{STALE_RESULTS_NOTICE, issue_text};
use crate::lesson::banner;
use crate::lesson::glossary::Term;
use crate::lesson::{steps, story};
use crate::playback::action_bar;
use crate::store::{State, StateHandle};
use crate::studies::StudyCard;
use crate::ui::first_paint::PaintStage;
use crate::ui::shared::Shared;

/// The parts of the stage that the page or the embed supplies.
pub(crate) struct Slots {
    /// The step card, a challenge's goals, or an embed's header.
    pub heading: Html,
    /// The workspace, which takes the place of the figure.
    pub editor: Option<Html>,
    /// The home page's invitation.
    pub footer: Html,
    /// False while Explore's sheet holds the controls.
    pub has_controls: bool,
}

pub(crate) fn draw(
    state: &StateHandle,
    slots: Slots,
    glossary: &Shared<Vec<Term>>,
    paint_stage: PaintStage,
    on_step: Callback<bool>,
) -> Html {
    let statement = statement::draw(state, glossary);
    html! {
        <main class={classes!("simple", state.shows_own_design().then_some("is-own"), (state.place().shows_scorecard() && !state.race.is_active()).then_some("has-tiles"), state.screen.plot.is_some().then_some("has-chart"))} aria-busy={state.is_pending().then_some("true")}>
            { slots.heading }
            { race::buttons::toolbar(state) }
            <div class="c-card">
                if !state.race.is_active() { { results::draw(state, statement.clone()) } }
                <div class="c-alerts">{ banner::draw(state) }{ error_list(state) }{ trial::draw(state) }</div>
                if state.race.is_active() { { race::draw(state, statement) } }
                if let Some(editor) = slots.editor {
                    { editor }
                } else if let Some(figure) = state.screen.weak_points {
                    { weak_points::draw(state, figure) }
                } else if !state.race.is_active() {
                    { state.at_cursor(move |state| stage::draw(state, paint_stage)) }{ state.at_cursor(|state| action_bar::draw(state, weak_points::open_button(state))) }
                }
                if !state.shows_weak_points() { { state.at_cursor(move |state| timeline::draw(state, &on_step)) } }
                if paint_stage >= PaintStage::Panel { { state.at_cursor(below_timeline) } }
                if let Some(list) = weak_points::fixes::draw(state) {
                    { list }
                } else if slots.has_controls {
                    { controls::draw(state) }
                }
            </div>
            { slots.footer }
        </main>
    }
}

/// The open study, and the open view of events.
fn below_timeline(state: &StateHandle) -> Html {
    let study = state.studies.current().filter(|_| !state.view.is_embed);
    let detail =
        if state.view.is_embed || stage::has_side_pane(state) { None } else { detail::draw(state) };
    html! {
        if study.is_some() || detail.is_some() {
            <div class={classes!("c-below", study.map(|_| "has-study"))}>
                if let Some(study) = study {
                    <StudyCard study={study.clone()} design={state.design().clone()} baseline={state.race.rival_design()} dispatch={state.dispatcher()} />
                }
                { detail.unwrap_or_default() }
            </div>
        }
    }
}

/// The step card with the lab's title. If the lab has a question, the part of the title after the colon is visually hidden.
pub(crate) fn titled_step_card(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    let title = state.heading();
    let visible_len =
        title.find(':').filter(|_| !question(state.design()).is_empty()).unwrap_or(title.len());
    let heading = if state.lesson.is_home(&state.settings) {
        html! { <><h1>{ WELCOME }</h1>{ crate::lesson::path::subject_links(&state.dispatcher()) }</> }
    } else {
        let name = html! { <h1>{ &title[..visible_len] }<span class="unseen">{ &title[visible_len..] }</span></h1> };
        story::menu(state, glossary, name)
    };
    steps::draw(state, glossary, heading)
}

/// Lists the errors for invalid settings, a truncated run, and unknown metrics in the link.
fn error_list(state: &State) -> Html {
    // The workspace shows the issues beside their text.
    let issues = state.issues().0.iter().filter(|_| !state.is_editing());
    let mut lines: Vec<_> = issues.map(issue_text).collect();
    if !lines.is_empty() {
        let heading = match state.runs.summary() {
            Some(_) => STALE_RESULTS_NOTICE,
            None => "This scenario is invalid.",
        };
        lines.insert(0, heading.to_owned());
    }
    // An embed's attribute can set a hidden control, which has no field to show its error.
    let shown_controls = state.sliders().shown();
    for entry in state.edits.field_inputs().iter() {
        if let Some(problem) = &entry.problem
            && state.view.is_embed
            && shown_controls.iter().all(|control| control.name != entry.name)
        {
            lines.push(format!("{}: {problem}", entry.name));
        }
    }
    let summaries = state.shown_summaries();
    lines.extend(summaries.iter().find_map(|summary| summary.truncated.clone()));
    // Only the link can name an unknown metric. A change, or the end of a comparison, may remove a known one.
    for id in state.view.tiles.iter().flatten().filter(|_| !state.settings.can_undo()) {
        let is_known = summaries.iter().any(|summary| summary.metric(id).is_some());
        if !is_known && !summaries.is_empty() && !state.race.is_pending(&state.settings) {
            lines.push(format!("This run has no metric \"{id}\"."));
        }
    }
    html! {
        if !lines.is_empty() {
            <div class="c-errors" role="alert">{ for lines.iter().map(|line| html! { <p>{ line }</p> }) }</div>
        }
    }
}
