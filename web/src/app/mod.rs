//! The root component.

mod effects;
mod header;
mod help;
mod offline;
mod queue;
mod reducer;
mod sheets;
mod shortcuts;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use netsplit_formats::run_export::Format;
use yew::prelude::*;

use crate::controls::{panel, prefetch};
use crate::embed::options::Embed;
use crate::embed::use_embed;
use crate::evidence::notices::{STALE, before_a_run, notices, preview_notice, refused};
use crate::evidence::panel::Panel;
use crate::evidence::pending;
use crate::evidence::tiles::Tiles;
use crate::evidence::verdicts::Verdicts;
use crate::lesson::autoplay::use_autoplay;
use crate::lesson::banner::Banner;
use crate::lesson::challenge;
use crate::lesson::gallery::Gallery;
use crate::lesson::glossary::Term;
use crate::lesson::loading::InitialLink;
use crate::lesson::reveal::use_reveal;
use crate::lesson::story::{self, use_glossary};
use crate::playback::comparison::Differences;
use crate::playback::timeline::Timeline;
use crate::playback::{requests, stage};
use crate::share::address_bar::use_address;
use crate::share::dialog::Share;
use crate::share::drop::use_drop;
use crate::store::{Dialog, Handle};
use crate::studies::StudyCard;
use crate::ui::first_paint::{PaintStage, use_paint_stage};
use crate::ui::quantize_cursor;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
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
    let embed = use_memo((), |()| Embed::read(&props.opening.link));
    let state = use_reducer(|| effects::opened(props.opening.clone(), &embed));
    let client = props.opening.client.clone();
    effects::use_session(&state, &client);
    let paint_stage = use_paint_stage(state.summary.is_some());
    use_address(&state, &embed);
    designs::use_resume(&state, !embed.on);
    effects::use_keys(&state, &client);
    effects::use_root(&state, paint_stage == PaintStage::Complete);
    use_drop(&state, !embed.on);
    let glossary = use_glossary(paint_stage == PaintStage::Complete && !embed.on);
    let (node_ref, (_, height)) = use_size();
    use_embed(&state, &embed, &node_ref, height);
    prefetch::use_hint(
        &state,
        &client,
        &node_ref,
        paint_stage == PaintStage::Complete,
    );
    let is_outdated = pending::use_outdated(&state);
    let (outdated, label) = (
        (is_outdated || state.is_stale()).then_some("outdated"),
        pending::label(is_outdated),
    );
    let on_write = {
        let (state, client) = (state.clone(), client.clone());
        Callback::from(move |format| effects::write(&state, &client, format))
    };
    let on_step = {
        let state = state.clone();
        // A new callback would draw the timeline again.
        use_callback((state.shown, state.cursor), move |forward, _| {
            requests::step(&state, &client, forward);
        })
    };
    let sheet = sheets::use_sheet(&state);
    use_reveal(&state, paint_stage == PaintStage::Complete && !embed.on);
    use_autoplay(&state, paint_stage == PaintStage::Complete && !embed.on);
    if embed.on {
        return html! { <div class={classes!("app", "embed", outdated)} ref={node_ref}>{ label }{ crate::embed::draw(&state, &embed, paint_stage, on_step) }</div> };
    }
    let is_selected = state.selection.is_some();
    let is_editing = state.editing.is_some();
    let is_covered = !is_editing && (sheet.is_some() || is_selected);
    html! {
        <div class={classes!("app", "page", outdated, is_editing.then_some("editing"), is_covered.then_some("covered"), is_selected.then_some("inspecting"), sheets::class(&sheet))} ref={node_ref}>
            { head(&state) }
            { label }
            <Banner problems={state.problems.clone()} missing={state.missing.clone()} broken={state.broken} dispatch={state.dispatcher()} />
            { lesson(&state, &glossary) }
            { middle(&state, paint_stage) }
            { panel::draw(&state, paint_stage) }
            if let Some(summary) = state.summary.as_ref().filter(|_| paint_stage >= PaintStage::Timeline) {
                <Timeline summary={summary.clone()} outline={state.outline.clone()} cursor={state.cursor} event={state.event.clone()}
                    playing={state.playing} speed={state.speed()} {on_step} dispatch={state.dispatcher()} />
            }
            { sheets::buttons(&sheet) }
            { dialog(&state, on_write) }
        </div>
    }
}

fn lesson(state: &Handle, glossary: &Shared<Vec<Term>>) -> Html {
    let story = || html! { if state.editing.is_none() { { story::draw(state, glossary) } } };
    challenge::draw(state).unwrap_or_else(story)
}

fn head(state: &Handle) -> Html {
    html! {
        <Header title={state.outline.title.clone()} seed={state.seed()} steps={(state.can_undo(), state.can_redo())}
            changed={state.is_changed()} theme={state.theme} pinned={state.baseline.is_some()} status={designs::autosave(state)} dispatch={state.dispatcher()} />
    }
}

fn middle(state: &Handle, paint_stage: PaintStage) -> Html {
    let Some(summary) = state.summary.clone() else {
        return html! {
            <main class="main">
                if state.editing.is_some() { { workspace::draw(state, Html::default()) } } else { { before_a_run(state) } }
            </main>
        };
    };
    let cursor = quantize_cursor(state.cursor, summary.duration);
    let dispatch = state.dispatcher();
    let why = state.why.clone().filter(|(run, _)| *run == state.shown);
    let why = why.map(|(_, why)| why);
    let is_guided = !state.outline.tries.is_empty() && state.editing.is_none();
    let has_panel = paint_stage >= PaintStage::Panel;
    let results = html! {
        <>
            { preview_notice(state) }
            if let Some(baseline) = &state.baseline {
                <Differences baseline={baseline.clone()} design={state.design().clone()} seed={state.seed()}
                    names={state.names.clone()} dispatch={dispatch.clone()} />
            }
            <Verdicts highlighted={(*state.highlighted).clone()} is_dragging={state.is_dragging() && state.slider.is_some()}
                assumed={state.design().assumed_slos().to_vec()}
                is_stale={state.is_stale()} summary={summary.clone()} baseline={state.baseline.clone()} proof={state.evidence_view.proof.clone()}
                entries={state.evidence_view.proof.as_ref().filter(|_| state.original.locks().is_none()).map(|_| state.entries.clone())} dispatch={dispatch.clone()} />
            <Tiles featured={state.outline.tiles.clone()} summary={summary.clone()} baseline={state.baseline.clone()} highlighted={state.highlighted.clone()}
                defaults={state.default_results()} {cursor} dispatch={has_panel.then(|| dispatch.clone())} />
        </>
    };
    html! {
        <main class={classes!("main", is_guided.then_some("guided"), state.evidence_view.proof.is_some().then_some("with-evidence"))} aria-busy={state.is_pending().then_some("true")}>
            if state.editing.is_some() {
                { workspace::draw(state, results) }
            } else {
                { refused(state, STALE) }
                { results }
                if paint_stage >= PaintStage::Diagram { { stage::draw(state) } }
            }
            { notices(state) }
            if let Some(study) = &state.study {
                <StudyCard study={study.clone()} design={state.design().clone()} baseline={state.pinned()} dispatch={dispatch.clone()} />
            }
            if has_panel {
                <Panel {summary} baseline={state.baseline.clone()} cursor={state.cursor} tab={state.tab} log={state.log.clone()} sought={state.sought.clone()}
                    chart={state.chart.clone().filter(|_| paint_stage == PaintStage::Complete)} evidence_view={state.evidence_view.clone()} stretch={state.time_range()} {why} requests={state.requests}
                    is_sliding={state.is_dragging() && state.slider.is_some()} {dispatch} />
            }
        </main>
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
        Some(Dialog::Designs) => html! { <designs::Designs {dispatch} /> },
        Some(Dialog::Help) => html! { <Help {dispatch} /> },
        Some(Dialog::Advice) => {
            html! { <Guidance design={state.design().clone()} {dispatch} /> }
        }
        Some(Dialog::NewDesign) => html! { <Guidance {dispatch} /> },
        Some(Dialog::Import) => html! { <System key="import" {dispatch} /> },
        Some(Dialog::Stress) => {
            html! { <System key="stress" design={state.design().clone()} {dispatch} /> }
        }
    }
}
