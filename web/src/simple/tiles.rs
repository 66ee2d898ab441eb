//! The tiles of an own design: one for each SLO with its value and its bound, and then the pinned numbers.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_picture::stage::value::ValueText;
use netsplit_session::screen::scorecard::{Scorecard, Tile, TileSlo};
use netsplit_session::session::checks::Check;
use yew::prelude::*;

use super::slos;
use crate::evidence::value;
use crate::store::{Action, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::Icon;

pub(super) fn draw(
    state: &StateHandle,
    scorecard: &Scorecard,
    (summary, checks): (&Summary, &[Check<'_>]),
    earlier: Option<&Summary>,
) -> Html {
    let column = |(index, tile): (usize, &Tile)| {
        let check = tile.check(summary, checks);
        let metric = tile.metric.as_ref().and_then(|id| summary.metric(id));
        let (name, text) = match state.screen.preview.as_ref().zip(metric) {
            Some((point, metric)) => {
                (metric.name.clone(), ValueText::of(&point.measured(metric), earlier))
            }
            None => ValueText::of_tile(tile, check, summary, earlier),
        };
        let title = metric.map(|metric| format!("{name}: {}", metric.definition));
        let class = classes!(
            "c-number",
            check.is_some_and(|it| it.holds == CheckOutcome::No).then_some("is-failing"),
            metric.is_none().then_some("c-outcome")
        );
        let subject = tile.subject.clone();
        let onclick = state.dispatcher().callback(move |_| Action::SelectTile(subject.clone()));
        let is_selected = scorecard.is_selected(tile) && !state.shows_weak_points();
        let chip = check.zip(tile.slo.as_ref()).map(|(check, slo)| chip(state, check, slo, &name));
        html! {
            <div key={index} class="c-measure">
                <button type="button" {class} data-metric={tile.metric.as_ref().unwrap_or(&tile.subject).clone()} {title} aria-pressed={is_selected.to_string()} {onclick}>
                    <span>{ name }</span><b>{ value::draw(text) }</b>
                </button>
                { for chip }
            </div>
        }
    };
    let columns = scorecard.tiles.iter().enumerate().map(column);
    let adder = state.is_editing().then(|| slos::add_button(state));
    super::results::numbers(state, columns.chain(adder).collect())
}

/// The bound and the outcome of an SLO. In the workspace, it opens the SLO's form.
fn chip(state: &StateHandle, check: &Check<'_>, slo: &TileSlo, name: &str) -> Html {
    let (class, icon, outcome) = match check.holds {
        _ if state.lacks_results() => ("is-open", Icon::Unknown, "not checked"),
        CheckOutcome::No => ("is-missed", Icon::Bad, check.outcome()),
        CheckOutcome::Yes => ("is-met", Icon::Good, check.outcome()),
        CheckOutcome::Undecided => ("is-open", Icon::Unknown, check.outcome()),
    };
    let label = format!("{} for {name}: {outcome}", slo.label);
    let content = html! { <>{ icon.draw() }<span>{ &slo.label }</span></> };
    let path = slos::slo_path(Some(slo.index));
    // The index is that of the run on screen, so it is wrong while an edit is pending.
    let remove = state.is_settled().then(|| {
        state.dispatcher().callback(move |_| {
            focus_after_render(".c-slos > button");
            Action::Set { name: path.clone(), text: String::new(), dragging: false }
        })
    });
    let title = check.says.to_owned();
    html! {
        <span class={classes!("c-slo", class)} {title}>
            if state.is_editing() {
                { slos::editor(state, Some(slo.index), label, content) }
                <button type="button" class="remove" aria-label={format!("Remove the SLO {}", check.name)} onclick={remove}>{ Icon::Close.draw() }</button>
            } else {
                <span role="img" aria-label={label}>{ content }</span>
            }
        </span>
    }
}
