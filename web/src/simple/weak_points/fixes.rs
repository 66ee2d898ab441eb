//! Find fixes: its buttons, and the list of changes, which takes the place of the sliders. The search runs in the tools binary.

use netsplit_base::params::counted;
use netsplit_session::weak_points::{ProposedChange, SurveyKey};
use yew::prelude::*;

use crate::browser::host;
use crate::store::weak_points::{Fixes, WeakPointAction};
use crate::store::{Action, Dispatch, StateHandle};
use crate::workers::search::{self, SearchEvent, SearchPool, SearchProgress, Target};

const NO_FIX: &str = "No change was found that clears a weak point without doing more harm.";

/// The buttons that start the search, and that end it. A block and a downloaded file cannot load the tools.
pub(in crate::simple) fn button(state: &StateHandle) -> Html {
    let dispatch = state.dispatcher();
    let is_open = state.settings.mode().fixes().is_some();
    let has_harm = state.weak_points.shown().is_some_and(|table| table.has_harm());
    // One button does both, so that it keeps the focus.
    let name = match state.settings.mode().fixes() {
        Some(Fixes::Searching) => "Cancel",
        Some(Fixes::Found(changes)) if changes.is_empty() => "Close",
        _ if is_open => "Discard",
        _ => "Find fixes",
    };
    let toggle = dispatch.callback(move |_: MouseEvent| {
        if is_open {
            Action::DiscardTrial
        } else {
            Action::WeakPoints(WeakPointAction::Fixes(Fixes::Searching))
        }
    });
    html! {
        if is_open || has_harm && !state.lacks_results() && !host::is_present() && !state.view.is_embed {
            <div class="c-fix-buttons">
                <button type="button" class={classes!((!is_open).then_some("find-fix"))} onclick={toggle}>{ name }</button>
                if is_open && !state.view.changes.is_empty() {
                    <button type="button" class="primary" onclick={dispatch.callback(|_| Action::KeepTrial)}>{ "Apply" }</button>
                }
            </div>
        }
    }
}

pub(in crate::simple) fn draw(state: &StateHandle) -> Option<Html> {
    let dispatch = state.dispatcher();
    let content = match state.settings.mode().fixes().filter(|_| state.shows_weak_points())? {
        Fixes::Searching => html! { <Search design={state.survey_key()} {dispatch} /> },
        Fixes::Failed(problem) => html! { <p role="alert">{ problem }</p> },
        Fixes::Found(changes) if changes.is_empty() => html! { <p role="status">{ NO_FIX }</p> },
        Fixes::Found(changes) => {
            list(changes.iter().enumerate().map(|(index, (change, checked))| {
                let tick =
                    dispatch.callback(move |_| Action::WeakPoints(WeakPointAction::Tick(index)));
                row(change, html! { <input type="checkbox" checked={*checked} onchange={tick} /> })
            }))
        }
    };
    Some(html! { <section class="c-changes" aria-label="Proposed changes">{ content }</section> })
}

fn list(rows: impl Iterator<Item = Html>) -> Html {
    html! {
        <>
            <p class="c-change-heads" aria-hidden="true"><span>{ "Change" }</span><span>{ "Gain" }</span><span>{ "Cost" }</span></p>
            { for rows }
        </>
    }
}

fn row(change: &ProposedChange, checkbox: Html) -> Html {
    html! {
        <label>
            { checkbox }
            <span>{ &change.text }</span>
            <span><small>{ "Gain: " }</small>{ &change.gain }</span>
            <span><small>{ "Cost: " }</small>{ &change.cost }</span>
        </label>
    }
}

#[derive(Properties, PartialEq)]
struct SearchProps {
    design: SurveyKey,
    dispatch: Dispatch,
}

/// Runs the search, and lists the changes that are final. Unmounting cancels it.
#[component]
fn Search(props: &SearchProps) -> Html {
    let progress = use_state_eq(SearchProgress::default);
    let (set_progress, dispatch) = (progress.setter(), props.dispatch.clone());
    use_effect_with(props.design.clone(), move |design| {
        let known =
            dispatch.latest().weak_points.table(design).map_or_default(|it| it.known_results());
        let (scenario, seed) = (design.scenario.json.to_string(), design.seed);
        let search = search::Search { scenario, seed, target: Target::Changes(known) };
        let notify = move |event| match event {
            SearchEvent::Progress(so_far) => set_progress.set(so_far),
            SearchEvent::Finished(answer) => {
                let changes = answer.and_then(|json| {
                    serde_json::from_str::<Vec<_>>(&json).map_err(|error| error.to_string())
                });
                let ticked = |changes: Vec<_>| changes.into_iter().map(|it| (it, true)).collect();
                let fixes = changes.map(ticked).map_or_else(Fixes::Failed, Fixes::Found);
                dispatch.dispatch(Action::WeakPoints(WeakPointAction::Fixes(fixes)));
            }
        };
        let pool = SearchPool::start(search, notify.into());
        move || drop(pool)
    });
    let pending = |change| row(change, html! { <input type="checkbox" disabled=true /> });
    html! {
        <>
            if !progress.changes.is_empty() { { list(progress.changes.iter().map(pending)) } }
            <p><progress aria-label="Search for fixes" />{ format!("Testing changes against every failure: {} so far.", counted(progress.job_count, "run")) }</p>
        </>
    }
}
