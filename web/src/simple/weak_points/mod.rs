//! The weak points on the stage: the map or the table, and the line below it, which takes the place of the timeline.

mod figure;
pub(super) mod fixes;
pub(crate) mod survey;

use netsplit_replay::figures::weak_points::WeakPointFigure;
use yew::prelude::*;

use super::figure_menu;
use crate::browser::host;
use crate::playback::fault_menu::DisplayedRun;
use crate::store::weak_points::WeakPointAction;
use crate::store::{Action, Dialog, StateHandle, Topic};
use crate::ui::pointer::click_verb;
use figure::WeakPointView;

pub(super) fn draw(state: &StateHandle, figure: WeakPointFigure) -> Html {
    let design = state.weak_points.shown().and_then(|table| table.design().cloned());
    let dispatch = state.dispatcher();
    let button = |name: &'static str, action: fn() -> Action| {
        html! { <button type="button" class="quiet" onclick={dispatch.callback(move |_| action())}>{ name }</button> }
    };
    html! {
        <>
            <div class={classes!("c-stage", state.lacks_results().then_some("c-stale"))}>
                <div class="c-pane">
                    if let Some((design, map)) = design.zip(state.weak_point_map()) {
                        <WeakPointView {figure} {map} tested={crate::ui::shared::Shared::from(design)} design={state.design().clone()} run={DisplayedRun::of(state)} dispatch={state.dispatcher()} />
                    }
                </div>
            </div>
            <section class="c-survey" aria-label="Weak points">
                { progress(state) }
                if !state.view.is_embed && !host::is_present() {
                    { button("Design advice", || Action::ShowDialog(Some(Dialog::Advice))) }
                    { button("Try random faults", || Action::Study(Some(Topic::Search(None)))) }
                }
                { figure_menu::draw(state) }
            </section>
        </>
    }
}

/// The count of the cells that have arrived, and then the hint.
fn progress(state: &StateHandle) -> Html {
    let Some(table) = state.weak_points.shown() else { return Html::default() };
    let (done, total) = table.progress();
    let consent = state.dispatcher().callback(|_| Action::WeakPoints(WeakPointAction::Consent));
    html! {
        if state.weak_points.awaits_consent() {
            <p><button type="button" onclick={consent}>{ "Test anyway" }</button></p>
        } else if table.has_started() && done == total || table.problem().is_some() {
            <p>{ format!("{} a failure to watch it.", click_verb()) }</p>
        } else {
            <p><progress aria-label="Failures tested" max={total.max(1).to_string()} value={done.to_string()} />{ format!("{done} of {total} failures tested") }</p>
        }
    }
}

/// The button that leads from a run to the map.
pub(super) fn open_button(state: &StateHandle) -> Html {
    let open = |_| Action::WeakPoints(WeakPointAction::Open(WeakPointFigure::Map));
    html! {
        if state.screen.scorecard.is_some() && !state.view.is_embed && state.settings.mode().watched_fault().is_none() {
            <button type="button" class="quiet c-review" onclick={state.dispatcher().callback(open)}>{ "What breaks it?" }</button>
        }
    }
}
