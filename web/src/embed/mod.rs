//! The layout of an embed: one figure, a few sliders, a few numbers and a play button.

mod element;
pub(crate) mod options;
pub(crate) mod results;
pub(crate) mod stage;

use yew::prelude::*;

use crate::browser::{address, host};
use crate::controls::field::Control;
use crate::evidence::notices::STALE;
use crate::lesson::banner::Banner;
use crate::lesson::steps;
use crate::playback::comparison::Differences;
use crate::playback::timeline::CompactTimeline;
use crate::store::{Action, FieldInput, Handle, State};
use crate::ui::first_paint::PaintStage;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;
use crate::ui::visibility::use_visibility;
use options::Embed;

/// The content of an embed.
pub(crate) fn draw(
    state: &Handle,
    embed: &Embed,
    paint_stage: PaintStage,
    on_step: Callback<bool>,
) -> Html {
    let dispatch = state.dispatcher();
    html! {
        <main class="e-frame" aria-busy={state.is_pending().then_some("true")}>
            { header(state) }
            <Banner problems={state.problems.clone()} missing={state.missing.clone()} broken={state.broken} dispatch={dispatch.clone()} />
            { errors(state, embed) }
            if shows_steps(state) {
                { steps::draw(state, &Shared::default(), Html::default()) }
            }
            { stage::draw(state, embed, paint_stage) }
            if let Some(summary) = &state.summary {
                <CompactTimeline summary={summary.clone()} outline={state.outline.clone()} cursor={state.cursor} event={state.event.clone()}
                    playing={state.playing} speed={state.speed()} {on_step} dispatch={dispatch.clone()} />
            }
            { controls(state, embed) }
            if let Some(baseline) = &state.baseline {
                <Differences baseline={baseline.clone()} design={state.design().clone()} seed={state.seed()} names={state.names.clone()} {dispatch} />
            }
            { crate::evidence::notices::preview_notice(state) }
            { results::draw(state, embed) }
        </main>
    }
}

fn shows_steps(state: &State) -> bool {
    !state.outline.tries.is_empty() && host::get("steps").is_some_and(|steps| steps.is_truthy())
}

/// True if the embed opens at its first step: the introduction is empty, and the step would discard no setting.
pub(crate) fn skips_introduction(state: &State) -> bool {
    state.outline.claim.is_empty() && !state.is_changed() && shows_steps(state)
}

fn header(state: &Handle) -> Html {
    let site = host::text("site").unwrap_or_else(address::base);
    let link = state.address(true, state.view_params());
    let dispatch = state.dispatcher();
    let undo = Callback::from(move |_| dispatch.dispatch(Action::Undo));
    html! {
        <header class="e-head">
            { icon_button(Icon::Undo, "Undo", !state.can_undo(), undo) }
            if !site.is_empty() {
                <a href={site + &link} target="_blank" rel="noopener">{ "Open in Netsplit" }</a>
            }
            <h1>{ &state.outline.title }</h1>
        </header>
    }
}

/// Invalid settings, a truncated run, and unknown metrics in the link.
fn errors(state: &State, embed: &Embed) -> Html {
    let mut lines: Vec<_> = state.issues.0.iter().map(ToString::to_string).collect();
    if !lines.is_empty() {
        let heading = match state.summary {
            Some(_) => STALE,
            None => "This scenario is invalid.",
        };
        lines.insert(0, heading.to_owned());
    }
    // An attribute can set a control that is not shown.
    let shown = embed.shown_controls(state.design());
    for entry in state.entries.iter() {
        if let Some(problem) = &entry.problem
            && shown.iter().all(|control| control.name != entry.name)
        {
            lines.push(format!("{}: {problem}", entry.name));
        }
    }
    if let Some(summary) = &state.summary {
        lines.extend(summary.truncated.clone());
        for id in embed.tiles.iter().flatten() {
            if summary.metric(id).is_none() {
                lines.push(format!("This run has no metric \"{id}\"."));
            }
        }
    }
    html! {
        if !lines.is_empty() {
            <div class="e-errors" role="alert">{ for lines.iter().map(|line| html! { <p>{ line }</p> }) }</div>
        }
    }
}

fn controls(state: &Handle, embed: &Embed) -> Html {
    let mut shown = embed.shown_controls(state.design());
    if shows_steps(state) {
        let in_step = state.step_controls();
        shown.retain(|control| in_step.iter().all(|one| one.name != control.name));
    }
    html! {
        if !shown.is_empty() {
            <section class="controls e-controls" aria-label="Controls">{ for shown.into_iter().map(|control| crate::ui::lock::guard(&state.original, &control.name, html! {
                <Control key={control.name.clone()} control={control.clone()} entry={FieldInput::find(&state.entries, &control.name)} dispatch={state.dispatcher()} />
            })) }</section>
        }
    }
}

/// Reports the preferred height to the parent page, and starts autoplay.
#[hook]
pub(crate) fn use_embed(state: &Handle, embed: &Embed, root: &NodeRef, height: f64) {
    element::use_element(state);
    let is_visible = use_visibility(root);
    use_pause(state, embed.on && !is_visible);
    let on = embed.on && height > 0.0;
    use_effect_with((on, height.to_bits()), move |(on, _)| {
        if *on && host::is_present() {
            options::post_height(height);
        } else if *on {
            options::post_height(height.max(options::DEFAULT_HEIGHT));
        }
    });
    let (dispatch, play) = (state.dispatcher(), embed.autoplay && state.shown > 0);
    use_effect_with(play, move |play| {
        if *play {
            dispatch.dispatch(Action::Play(true));
        }
    });
}

/// Suspends playback while the embed is off screen.
#[hook]
fn use_pause(state: &Handle, is_hidden: bool) {
    let (dispatch, is_suspended) = (state.dispatcher(), use_mut_ref(|| false));
    use_effect_with((is_hidden, state.playing), move |&(is_hidden, playing)| {
        if is_hidden && playing {
            is_suspended.replace(true);
            dispatch.dispatch(Action::Play(false));
        } else if !is_hidden && is_suspended.replace(false) {
            dispatch.dispatch(Action::Play(true));
        }
    });
}
