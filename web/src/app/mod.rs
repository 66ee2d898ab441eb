//! The root component.

mod effects;
mod header;
mod help;
mod offline;
mod sheets;
mod shortcuts;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use netsplit_formats::run_export::Format;
use yew::prelude::*;

use crate::controls::{panel, prefetch};
use crate::embed::{self, use_embed};
use crate::evidence::change;
use crate::evidence::notices::{
    STALE_RESULTS_NOTICE, first_run_placeholder, notices, validation_errors,
};
use crate::evidence::panel::Panel;
use crate::evidence::pending;
use crate::evidence::tiles::Tiles;
use crate::evidence::verdicts::Verdicts;
use crate::lesson::banner;
use crate::lesson::challenge;
use crate::lesson::gallery::Gallery;
use crate::lesson::glossary::Term;
use crate::lesson::loading::InitialLink;
use crate::lesson::reveal::use_reveal;
use crate::lesson::steps;
use crate::lesson::story::{self, use_glossary};
use crate::playback::comparison::differences;
use crate::playback::timeline::Timeline;
use crate::playback::{requests, stage};
use crate::share::address_bar::use_address;
use crate::share::dialog::Share;
use crate::share::drop::use_drop;
use crate::simple;
use crate::simple::controls::{use_default_curves, use_path_controls};
use crate::store::{Dialog, StateHandle};
use crate::studies::StudyCard;
use crate::ui::first_paint::{PaintStage, use_paint_stage};
use crate::ui::quantize_cursor;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::visibility::use_is_on_screen;
use crate::workers::session::{SessionClient, long_runs};
use crate::workspace::guidance::Guidance;
use crate::workspace::import::System;
use crate::workspace::{self, designs};
use header::Header;
use help::Help;

#[derive(Properties, PartialEq)]
pub(crate) struct AppProps {
    /// The link to open.
    pub opening: InitialLink,
}

#[component]
pub(crate) fn App(props: &AppProps) -> Html {
    let state = use_reducer(|| effects::initial_state(props.opening.clone()));
    let client = props.opening.client.clone();
    let is_embed = state.view.is_embed();
    let is_simple = state.view.is_simple();
    let (node_ref, (_, height)) = use_size();
    let paint_stage = use_paint_stage(state.runs.summary().is_some());
    let is_drawn = paint_stage == PaintStage::Complete;
    let is_visible = use_is_on_screen(&node_ref) && is_drawn;
    effects::use_session(&state, &client, is_visible);
    use_address(&state);
    designs::use_resume(&state, !is_embed);
    effects::use_keys(&state, &client);
    let progress = long_runs::use_progress();
    effects::use_root(&state, is_drawn, progress.is_some());
    use_drop(&state, !is_embed);
    let glossary = use_glossary(is_drawn && !is_embed);
    use_embed(&state, height);
    prefetch::use_hint(&state, &client, is_visible && !state.race.is_active());
    use_default_curves(&state);
    use_path_controls(&state);
    story::use_progress(&state);
    let is_outdated = pending::use_outdated(&state);
    let outdated_class = (is_outdated || state.lacks_results()).then_some("outdated");
    let label = pending::outdated_label(is_outdated, progress);
    let on_write = {
        let state = state.clone();
        let client = client.clone();
        Callback::from(move |format| effects::request_export(&state, &client, format))
    };
    let on_step = use_step(&state, client);
    let sheet = sheets::use_sheet(&state);
    use_reveal(&state, is_drawn && !is_simple);
    if is_embed {
        return html! { <div class={classes!("app", "embed", outdated_class)} ref={node_ref}>{ label }{ simple::draw(&state, embed::header_and_step(&state), &glossary, paint_stage, &on_step) }{ active_dialog(&state, on_write) }</div> };
    }
    if is_simple {
        return html! {
            <div class={classes!("app", "page", "is-simple", outdated_class)} ref={node_ref}>
                <>{ page_header(&state) }{ label }</>
                <>{ simple::draw(&state, simple::titled_step_card(&state, &glossary), &glossary, paint_stage, &on_step) }</>
                { active_dialog(&state, on_write) }
            </div>
        };
    }
    let is_selected = state.inspector.selection().is_some();
    let is_editing = state.workspace.is_open();
    let is_covered = !is_editing && (sheet.is_some() || is_selected);
    html! {
        <div class={classes!("app", "page", outdated_class, is_editing.then_some("editing"), is_covered.then_some("covered"), is_selected.then_some("inspecting"), sheets::open_sheet_class(&sheet))} ref={node_ref}>
            <>{ page_header(&state) }{ label }</>
            <>
            { banner::draw(&state) }
            { lesson_panel(&state, &glossary) }
            { main_column(&state, &glossary, paint_stage) }
            { panel::draw(&state, paint_stage) }
            if let Some(summary) = state.runs.summary().filter(|_| paint_stage >= PaintStage::Timeline) {
                <Timeline summary={summary.clone()} outline={state.outline().clone()} cursor={state.playback.cursor()} event={state.playback.stepped_event().cloned()}
                    playing={state.playback.is_playing()} speed={state.playback.speed(state.design())} {on_step} dispatch={state.dispatcher()} />
            }
            { sheets::toggle_buttons(&sheet) }
            </>
            { active_dialog(&state, on_write) }
        </div>
    }
}

/// A callback that steps to the next or previous event. It is memoised, because a new callback would re-render the timeline.
#[hook]
fn use_step(state: &StateHandle, client: SessionClient) -> Callback<bool> {
    let view = (state.view.is_simple(), state.stage().drawn_figure().is_some());
    let dependencies = (state.runs.shown_id(), state.playback.cursor(), view);
    let state = state.clone();
    use_callback(dependencies, move |forward, _| {
        requests::step_to_event(&state, &client, forward);
    })
}

fn lesson_panel(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    let story = || html! { if !state.workspace.is_open() { { story::draw(state, glossary) } } };
    challenge::draw(state).unwrap_or_else(story)
}

fn page_header(state: &StateHandle) -> Html {
    html! {
        <Header title={state.heading()} seed={state.seed()} steps={(state.settings.can_undo(), state.settings.can_redo())}
            changed={(state.settings.is_challenge() || !state.is_user_design()).then(|| state.settings.is_changed())} theme={state.view.theme()} is_simple={(!state.settings.is_challenge() && !state.workspace.is_open()).then_some(state.view.is_simple())} status={designs::autosave_element(state)} dispatch={state.dispatcher()} />
    }
}

fn main_column(state: &StateHandle, glossary: &Shared<Vec<Term>>, paint_stage: PaintStage) -> Html {
    let Some(summary) = state.runs.summary().cloned() else {
        return html! {
            <main class="main">
                if state.workspace.is_open() { { workspace::draw(state, Html::default()) } } else { { first_run_placeholder(state) } }
            </main>
        };
    };
    let cursor = quantize_cursor(state.playback.cursor(), summary.duration);
    let dispatch = state.dispatcher();
    let latency_breakdown = state.panel.breakdown(state.runs.shown_id()).cloned();
    let is_guided = !state.outline().tries.is_empty() && !state.workspace.is_open();
    let has_panel = paint_stage >= PaintStage::Panel;
    let reference = state
        .comparison
        .reference_run()
        .filter(|reference_run| {
            state.comparison.baseline().is_some() || reference_run.run != state.runs.shown_id()
        })
        .cloned();
    let reference_summary = reference.as_ref().map(|reference_run| reference_run.summary.clone());
    let results = html! {
        <>
            { differences(state) }
            <Verdicts highlighted={(**state.lesson.highlighted()).clone()} is_dragging={state.settings.is_dragging() && state.sliders.active().is_some()}
                assumed={state.design().assumed_slos().to_vec()} caveats={state.runs.caveats().clone()}
                is_stale={state.lacks_results()} summary={summary.clone()} baseline={state.comparison.baseline().cloned()} proof={state.panel.evidence().proof.clone()}
                entries={state.panel.evidence().proof.as_ref().filter(|_| state.settings.original().locks().is_none()).map(|_| state.edits.field_inputs().clone())} dispatch={dispatch.clone()} />
            <Tiles featured={state.outline().tiles.clone()} summary={summary.clone()} baseline={state.comparison.baseline().cloned()} highlighted={state.lesson.highlighted().clone()}
                earlier={reference_summary.filter(|_| state.comparison.baseline().is_none() && !state.runs.is_aborted())} {cursor} dispatch={has_panel.then(|| dispatch.clone())} />
            { change::draw(state, steps::stated_answer(state, glossary), html! { "Change a setting to see what it does, and why." }) }
        </>
    };
    html! {
        <main class={classes!("main", is_guided.then_some("guided"), state.panel.evidence().proof.is_some().then_some("with-evidence"))} aria-busy={state.is_pending().then_some("true")}>
            if state.workspace.is_open() {
                { workspace::draw(state, results) }
            } else {
                { validation_errors(state, STALE_RESULTS_NOTICE) }
                { results }
                if paint_stage >= PaintStage::Diagram { { stage::draw(state) } }
            }
            { notices(state) }
            if let Some(study) = state.studies.current() {
                <StudyCard study={study.clone()} design={state.design().clone()} baseline={state.comparison.pinned_design()} dispatch={dispatch.clone()} />
            }
            if has_panel {
                <Panel {summary} baseline={reference} cursor={state.playback.cursor()} tab={state.panel.tab()} log={state.panel.log().clone()} sought={state.panel.log_filter().clone()}
                    chart={state.panel.linked_chart().map(str::to_owned).filter(|_| paint_stage == PaintStage::Complete)} evidence_view={state.panel.evidence().clone()} stretch={state.panel.time_range()} why={latency_breakdown} requests={state.panel.traced_requests()}
                    is_sliding={state.settings.is_dragging() && state.sliders.active().is_some()} {dispatch} />
            }
        </main>
    }
}

fn active_dialog(state: &StateHandle, on_write: Callback<Format>) -> Html {
    let dispatch = state.dispatcher();
    match state.view.dialog() {
        None => Html::default(),
        Some(Dialog::Labs) => {
            html! { <Gallery lab={state.settings.lab().map(str::to_owned)} {dispatch} /> }
        }
        Some(Dialog::Share) => {
            html! { <Share state={Rc::new((**state).clone())} {on_write} {dispatch} /> }
        }
        Some(Dialog::Designs) => html! { <designs::Designs {dispatch} /> },
        Some(Dialog::Help) => html! { <Help {dispatch} /> },
        Some(Dialog::Advice) => {
            html! { <Guidance design={state.design().clone()} {dispatch} /> }
        }
        Some(Dialog::Fix) => {
            html! { <Guidance design={state.design().clone()} fix_seed={state.seed()} {dispatch} /> }
        }
        Some(Dialog::NewDesign) => html! { <Guidance {dispatch} /> },
        Some(Dialog::Import) => html! { <System key="import" {dispatch} /> },
        Some(Dialog::Stress) => {
            html! { <System key="stress" design={state.design().clone()} {dispatch} /> }
        }
    }
}
