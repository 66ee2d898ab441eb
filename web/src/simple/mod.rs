//! The simple view, in which labs, shared links and embeds open. It has a lesson step, a figure, up to two metrics, one statement, a timeline
//! and about three controls.

mod architecture;
pub(crate) mod controls;
mod curve;
mod plot;
mod race;
mod results;
mod stage;
mod timeline;

use netsplit_session::internal::question;
use netsplit_session::session::WELCOME;
use yew::prelude::*;

use crate::evidence::notices::STALE_RESULTS_NOTICE;
use crate::lesson::banner;
use crate::lesson::glossary::Term;
use crate::lesson::steps;
use crate::playback::action_bar;
use crate::playback::comparison::differences;
use crate::store::{State, StateHandle};
use crate::ui::first_paint::PaintStage;
use crate::ui::shared::Shared;

/// Renders the view below `lead`: the step card, or an embed's header.
pub(crate) fn draw(
    state: &StateHandle,
    lead: Html,
    glossary: &Shared<Vec<Term>>,
    paint_stage: PaintStage,
    on_step: &Callback<bool>,
) -> Html {
    html! {
        <main class="simple" aria-busy={state.is_pending().then_some("true")}>
            { lead }
            <div class="c-card">
                if !state.race.is_active() { { results::draw(state, steps::stated_answer(state, glossary)) } }
                <div class="c-alerts">{ banner::draw(state) }{ error_list(state) }</div>
                if state.race.is_active() { { race::draw(state) } } else { { stage::draw(state, paint_stage) }{ action_bar::draw(state, on_step, architecture::draw(state)) } }
                { timeline::draw(state) }
            </div>
            { differences(state) }
            { controls::draw(state) }
        </main>
    }
}

/// The step card with the lab's title. If the lab has a question, the part of the title after the colon is visually hidden.
pub(crate) fn titled_step_card(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    let title = state.heading();
    let is_welcome = state.settings.step_index().is_none()
        && state.settings.lesson_position().prepared.is_some();
    let visible_len =
        title.find(':').filter(|_| !question(state.design()).is_empty()).unwrap_or(title.len());
    let heading = if is_welcome {
        html! { <><h1>{ WELCOME }</h1>{ crate::lesson::path::subject_links(&state.dispatcher()) }</> }
    } else {
        html! { <h1>{ &title[..visible_len] }<span class="unseen">{ &title[visible_len..] }</span></h1> }
    };
    steps::draw(state, glossary, heading)
}

/// Lists the errors for invalid settings, a truncated run, and unknown metrics in the link.
fn error_list(state: &State) -> Html {
    let mut lines: Vec<_> = state.runs.issues().0.iter().map(ToString::to_string).collect();
    if !lines.is_empty() {
        let heading = match state.runs.summary() {
            Some(_) => STALE_RESULTS_NOTICE,
            None => "This scenario is invalid.",
        };
        lines.insert(0, heading.to_owned());
    }
    // An embed's attribute can set a hidden control, which has no field to show its error.
    let shown_controls = state.shown_controls();
    for entry in state.edits.field_inputs().iter() {
        if let Some(problem) = &entry.problem
            && shown_controls.iter().all(|control| control.name != entry.name)
        {
            lines.push(format!("{}: {problem}", entry.name));
        }
    }
    let summaries = state.shown_summaries();
    lines.extend(summaries.iter().find_map(|summary| summary.truncated.clone()));
    for id in state.view.options().tiles.iter().flatten() {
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
