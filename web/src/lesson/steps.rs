//! The step card: one short text at a time, with its controls, its answer, and Back and Next.

use netsplit_model::link::DEFAULT_SEED;
use netsplit_model::scenario::Shown;
use netsplit_session::session::introduction_pages;
use yew::prelude::*;

use super::glossary::{Explained, Term};
use super::step_controls;
use crate::store::{Action, Handle, State, Step};
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;

/// The card of the current step. `end` replaces Next on the last step, unless it is empty.
pub(crate) fn draw(state: &Handle, glossary: &Shared<Vec<Term>>, end: Html) -> Html {
    let pages = introduction_pages(&state.outline.claim);
    let (first_try, tries) = (pages.len() as u32, state.outline.tries.len() as u32);
    let (index, title) = match state.position().step {
        Step::Introduction(page) => (page, "Introduction".to_owned()),
        Step::Try(index) => (first_try + index, format!("Step {} of {tries}", index + 1)),
    };
    let step_at = |index: u32| {
        index
            .checked_sub(first_try)
            .map_or(Step::Introduction(index), Step::Try)
    };
    // An introduction without text is worth a visit only for its settings.
    let first = u32::from(state.outline.claim.is_empty() && !state.has_settings(0));
    let back = (index > first).then(|| step_at(index - 1));
    let next = (index + 1 < first_try + tries).then(|| step_at(index + 1));
    let text = match state.current_try() {
        Some(one) => &one.says,
        None => pages.get(index as usize).copied().unwrap_or_default(),
    };
    let count = (first_try + tries - first).max(1);
    let progress = format!("--progress:{}%", 100 * (index + 1 - first) / count);
    let number = state.try_index().map_or(0, |index| index + 1);
    html! {
        <section class="step" aria-label="Steps" data-step={number.to_string()} style={progress}>
            <div class="step-bar">
                <button type="button" class="square" data-go="back" aria-label="Back" title="Back"
                    aria-disabled={back.is_none().then_some("true")} onclick={go(state, back)}>{ Icon::Earlier.draw() }</button>
                <p>{ title }{ restore(state) }</p>
                if next.is_some() || matches!(&end, Html::VList(list) if list.is_empty()) {
                    <button type="button" class="onward" data-go="next" aria-disabled={next.is_none().then_some("true")} onclick={go(state, next)}>{ "Next" }</button>
                } else {
                    { end }
                }
            </div>
            <p class="step-text" aria-live="polite" aria-atomic="true"><Explained text={text.to_owned()} place="step" glossary={glossary.clone()} /></p>
            { step_controls::draw(state) }
            { details(state, number) }
        </section>
    }
}

fn go(state: &Handle, step: Option<Step>) -> Callback<MouseEvent> {
    let dispatch = state.dispatcher();
    Callback::from(move |_| {
        if let Some(step) = step {
            dispatch.dispatch(Action::Step(step));
        }
    })
}

/// Says that the run is no longer the one that the text describes, and offers to return to it.
fn restore(state: &Handle) -> Html {
    let has_other_seed = state.lab.is_some() && state.seed() != DEFAULT_SEED;
    if state.has_step_settings() && !has_other_seed {
        return Html::default();
    }
    let (step, dispatch) = (state.position().step, state.dispatcher());
    let onclick = move |_: MouseEvent| {
        if has_other_seed {
            dispatch.dispatch(Action::Seed(DEFAULT_SEED));
        }
        dispatch.dispatch(Action::Step(step));
    };
    html! {
        <button type="button" class="link" data-go="restore" title="This text describes other settings or another seed. Restore them." {onclick}>
            { "Changed: restore" }
        </button>
    }
}

/// The answer, and links to the views that would push the figure out of sight.
fn details(state: &Handle, number: u32) -> Html {
    let Some(one) = state.current_try() else {
        return Html::default();
    };
    let link = |shown: &Shown| {
        let label = view_label(state, shown).filter(|_| !state.lesson.opens_views)?;
        let (shown, dispatch) = (shown.clone(), state.dispatcher());
        let onclick = move |_: MouseEvent| dispatch.dispatch(Action::Show(shown.clone()));
        Some(html! { <button type="button" class="link" {onclick}>{ label }</button> })
    };
    // The key closes the answer when the step changes.
    html! {
        <div class="step-details" key={number}>
            if !one.answer.is_empty() {
                <details><summary>{ "Show the answer" }</summary><p class="answer">{ &one.answer }</p></details>
            }
            { for one.shows.iter().filter_map(link) }
        </div>
    }
}

/// Metrics and verdicts need no link, because they are highlighted above the figure.
fn view_label(state: &State, shown: &Shown) -> Option<String> {
    match shown {
        Shown::Metric(_) | Shown::Verdict(_) => None,
        Shown::Tab(tab) => Some(format!("Open {}", tab.word())),
        Shown::Select(name) if name.contains("->") => Some("Inspect the call".to_owned()),
        Shown::Select(name) => {
            let (node, instance) = name.split_once('/').unwrap_or((name, ""));
            let (_, label) = state.design().nodes.iter().find(|(name, _)| name == node)?;
            Some(format!("Inspect {label} {instance}"))
        }
    }
}
