//! The step card: one short text at a time, with its controls, its answer, and Back and Next.

use netsplit_model::link::DEFAULT_SEED;
use netsplit_model::scenario::{Editor, Shown};
use netsplit_picture::internal::colored_names;
use netsplit_session::internal::{all_controls, question};
use netsplit_session::session::introduction_pages;
use yew::prelude::*;

use super::glossary::{Explained, Term};
use super::{path, step_controls};
use crate::store::{Action, Handle, State, Step};
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;

/// The pages before the first step: the scenario's question, or else its claim.
fn opening_pages(state: &State) -> Vec<&str> {
    match question(state.design()) {
        "" => introduction_pages(&state.outline().claim),
        question => vec![question],
    }
}

/// The contents of the card. Every card has the same elements, so Back and Next keep the keyboard focus.
struct Card {
    title: String,
    text: Html,
    percent_done: u32,
    back: Option<Callback<MouseEvent>>,
    forward: Html,
    details: Html,
}

/// The card of the current step. `heading` stands before its number.
pub(crate) fn draw(state: &Handle, glossary: &Shared<Vec<Term>>, heading: Html) -> Html {
    let number = state.settings.try_index().map_or(0, |index| index + 1);
    let card = introduction_card(state).unwrap_or_else(|| step_card(state, glossary, number));
    html! {
        <section class="step" aria-label="Steps" data-step={number.to_string()} style={format!("--progress:{}%", card.percent_done)}>
            <div class="step-bar">
                <button type="button" class="square" data-go="back" aria-label="Back" title="Back"
                    aria-disabled={card.back.is_none().then_some("true")} onclick={card.back.clone()}>{ Icon::Earlier.draw() }</button>
                <div class="step-title">{ heading }<span>{ card.title }</span></div>
                { card.forward }
            </div>
            <p class="step-text" aria-live="polite" aria-atomic="true">{ card.text }</p>
            if !state.view.is_simple() { { step_controls::draw(state) } }
            { card.details }
        </section>
    }
}

fn introduction_card(state: &Handle) -> Option<Card> {
    let (page, pages) = (state.playback.page()?, state.introduction());
    let (text, _) = pages.get(page)?;
    Some(Card {
        title: "How it works".to_owned(),
        text: html! { { text.clone() } },
        percent_done: 0,
        back: page.checked_sub(1).map(|page| introduce(state, page)),
        forward: html! { <button type="button" class="onward" data-go="next" onclick={introduce(state, page + 1)}>{ "Next" }</button> },
        details: html! {
            <div class="step-details">
                <button type="button" class="link" data-go="skip" aria-label="Skip the introduction" onclick={introduce(state, pages.len())}>{ "Skip" }</button>
            </div>
        },
    })
}

fn introduce(state: &Handle, page: usize) -> Callback<MouseEvent> {
    let dispatch = state.dispatcher();
    Callback::from(move |_| {
        // Skip, and Back on the first page, disappear with the focus.
        super::reveal::keep_focus_after_render();
        dispatch.dispatch(Action::Introduce(page));
    })
}

fn step_card(state: &Handle, glossary: &Shared<Vec<Term>>, number: u32) -> Card {
    let pages = opening_pages(state);
    let (first_try, tries) = (pages.len() as u32, state.outline().tries.len() as u32);
    let (index, title) = match state.settings.position().step {
        Step::Introduction(page) => (
            page,
            if state.view.is_simple() {
                ""
            } else {
                "Introduction"
            }
            .to_owned(),
        ),
        Step::Try(index) => (first_try + index, format!("Step {} of {tries}", index + 1)),
    };
    let step_at = |index: u32| {
        index
            .checked_sub(first_try)
            .map_or(Step::Introduction(index), Step::Try)
    };
    // Skip an empty introduction, unless the first step changes the settings.
    let first = u32::from(pages == [""] && !Step::Try(0).has_settings(state.design()) && tries > 0);
    let back = (index > first).then(|| step_at(index - 1));
    let next = (index + 1 < first_try + tries).then(|| step_at(index + 1));
    let text = match state.settings.current_try() {
        Some(step) => &step.says,
        None => pages.get(index as usize).copied().unwrap_or_default(),
    };
    let count = (first_try + tries - first).max(1);
    let names = state
        .stage()
        .drawn_figure()
        .map_or_else(Vec::new, |figure| colored_names(&figure));
    let mut text = html! { <Explained text={text.to_owned()} place="step" glossary={glossary.clone()} {names} /> };
    if number == 0 && !question(state.design()).is_empty() {
        text = if_applicable(state, text);
    }
    let last_page = state.introduction().len().checked_sub(1);
    Card {
        title,
        text,
        percent_done: 100 * (index + 1).saturating_sub(first) / count,
        back: match back {
            Some(_) => Some(go(state, back, Action::Approach)),
            None => last_page.map(|page| introduce(state, page)),
        },
        forward: forward(state, next),
        details: details(state, number),
    }
}

/// The scenario's question, while the run is the one that it asks about. A replaced question keeps its room, so nothing shifts during a drag.
pub(crate) fn if_applicable(state: &State, question: Html) -> Html {
    let settings = &state.settings;
    let mut changed = all_controls(state.design());
    changed.retain(|control| control.is_changed());
    // The home page asks for a fault. A link with a whole scenario has the sender's change built in.
    let is_other_run = !settings.has_step_settings()
        && (settings.position().prepared.is_none() || !changed.is_empty())
        || settings.lab().is_none() && state.view.options().shows_change;
    if !is_other_run {
        return question;
    }
    let replacement = match changed[..] {
        [control] if state.design().fault_list == settings.original().fault_list => {
            let value = match (&control.editor, control.text.as_str()) {
                (Editor::Flag, "true") => "on",
                (Editor::Flag, _) => "off",
                (_, text) => control.label_of(text),
            };
            format!("{}: {value}. What happens?", control.label)
        }
        _ => "What happens with these settings?".to_owned(),
    };
    html! { <span class="replaced"><span>{ question }</span><span>{ replacement }</span></span> }
}

fn go(state: &Handle, step: Option<Step>, action: fn(Step) -> Action) -> Callback<MouseEvent> {
    let dispatch = state.dispatcher();
    Callback::from(move |_| {
        if let Some(step) = step {
            dispatch.dispatch(action(step));
        }
    })
}

/// The Next button, or the link after the last step. While a step waits for the reader, the button applies it, and so keeps the focus.
fn forward(state: &Handle, next: Option<Step>) -> Html {
    let is_waiting = state.settings.is_waiting();
    if let Some(lab) = state
        .settings
        .lab()
        .filter(|_| next.is_none() && !is_waiting && !state.view.is_embed())
    {
        return path::onward(lab, &state.dispatcher());
    }
    let (name, label, onclick) = if is_waiting {
        (
            "do",
            "Do it for me",
            go(state, Some(state.settings.position().step), Action::Step),
        )
    } else {
        ("next", "Next", go(state, next, Action::Approach))
    };
    html! { <button type="button" class="onward" data-go={name} aria-disabled={(next.is_none() && !is_waiting).then_some("true")} {onclick}>{ label }</button> }
}

/// The answer, and links to the views that would push the figure out of sight. An answer quotes one run, so it is shown only with that run.
fn details(state: &Handle, number: u32) -> Html {
    let (answer, shows) = match state.settings.current_try() {
        Some(step) => (step.answer.as_str(), &step.shows[..]),
        None if question(state.design()).is_empty() => return Html::default(),
        None => (state.outline().claim.as_str(), &[][..]),
    };
    let link = |shown: &Shown| {
        let label = view_label(state, shown).filter(|_| !state.view.is_embed())?;
        let (shown, dispatch) = (shown.clone(), state.dispatcher());
        let onclick = move |_: MouseEvent| dispatch.dispatch(Action::Show(shown.clone()));
        Some(html! { <button type="button" class="link" {onclick}>{ label }</button> })
    };
    let links: Html = shows.iter().filter_map(link).collect();
    let is_true = state.settings.has_step_settings()
        && (state.settings.lab().is_none() || state.seed() == DEFAULT_SEED);
    let (inside, beside) = if state.view.is_simple() {
        (
            html! { <>{ step_controls::other_settings(state, &state.shown_controls()) }{ links }</> },
            Html::default(),
        )
    } else {
        (Html::default(), links)
    };
    let is_untouched = state
        .settings
        .position()
        .prepared
        .as_ref()
        .is_some_and(|prepared| **prepared == **state.design());
    // The key closes the answer when the step changes. The answer follows its `details`, so that it can take a row of its own.
    html! {
        <div class="step-details" key={number}>
            if !answer.is_empty() {
                <details class={(!is_true && is_untouched).then_some("other-run")}>
                    <summary>{ if state.view.is_simple() { "Answer" } else { "Show the answer" } }</summary>
                </details>
                <div class="answer">if is_true { <p>{ super::inline::draw(answer, |text| html! { { text } }) }</p>{ inside } } else { { restore(state) } }</div>
            }
            { beside }
        </div>
    }
}

/// Stands in for an answer whose run the reader has changed.
fn restore(state: &Handle) -> Html {
    let (step, dispatch) = (state.settings.position().step, state.dispatcher());
    let seed = state.settings.lab().map_or(state.seed(), |_| DEFAULT_SEED);
    let onclick = move |_: MouseEvent| {
        dispatch.dispatch(Action::Seed(seed));
        dispatch.dispatch(Action::Step(step));
    };
    html! { <p>{ "The answer describes other settings. " }<button type="button" class="link" {onclick}>{ "Apply them and show it" }</button></p> }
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
