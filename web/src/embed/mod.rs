//! The layout of an embed: one figure, a few sliders, a few numbers and a play button.

pub(crate) mod options;
pub(crate) mod results;
pub(crate) mod stage;

use yew::prelude::*;

use crate::controls::field::Control;
use crate::evidence::notices::STALE;
use crate::lesson::banner::Banner;
use crate::playback::comparison::Differences;
use crate::playback::timeline::CompactTimeline;
use crate::store::{Action, FieldInput, Handle, State};
use crate::ui::first_paint::PaintStage;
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
            <header class="e-head">
                <a href={state.link(true, &[])} target="_blank" rel="noopener">{ "Open in Netsplit" }</a>
                <h1>{ &state.outline.title }</h1>
            </header>
            <Banner problems={state.problems.clone()} missing={state.missing.clone()} broken={state.broken} dispatch={dispatch.clone()} />
            { errors(state, embed) }
            { stage::draw(state, embed, paint_stage) }
            if let Some(summary) = &state.summary {
                <CompactTimeline summary={summary.clone()} outline={state.outline.clone()} cursor={state.cursor} event={state.event.clone()}
                    changed={state.lab.is_some() && state.is_changed()}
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
    let shown = embed.shown_controls(state.design());
    html! {
        if !shown.is_empty() {
            <section class="controls e-controls" aria-label="Controls">{ for shown.into_iter().map(|control| html! {
                <Control key={control.name.clone()} control={control.clone()} entry={FieldInput::find(&state.entries, &control.name)} dispatch={state.dispatcher()} />
            }) }</section>
        }
    }
}

/// Reports the preferred height to the parent page, and starts autoplay.
#[hook]
pub(crate) fn use_embed(state: &Handle, embed: &Embed, height: f64) {
    let on = embed.on && height > 0.0;
    use_effect_with((on, height.to_bits()), move |(on, _)| {
        if *on {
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
