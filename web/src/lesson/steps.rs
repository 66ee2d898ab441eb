//! The step card: one short text at a time, with Back and Next.

use netsplit_picture::figure::colored_names;
use netsplit_scenario::scenario::StepTarget;
use netsplit_session::screen::heading::Heading;
use netsplit_session::screen::statement::Statement;
use netsplit_session::screen::target::step_settings;
use netsplit_session::session::introduction_pages;
use netsplit_session::session::simple_view::question;
use yew::prelude::*;

use super::glossary::{Explained, Term};
use super::path;
use crate::browser;
use crate::store::{Action, State, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// The pages before the first step: the scenario's question, or else its claim.
fn opening_pages(state: &State) -> Vec<&str> {
    match question(state.design()) {
        "" => introduction_pages(&state.outline().claim),
        question => vec![question],
    }
}

/// The contents of the card. Every card has the same elements, so Back and Next keep the keyboard focus.
struct StepCard {
    title: String,
    text: Html,
    percent_done: u32,
    on_back: Option<Callback<MouseEvent>>,
    forward_button: Html,
    details: Html,
}

/// Renders the card of the current step. `heading` is placed before the step's title.
pub(crate) fn draw(state: &StateHandle, glossary: &Shared<Vec<Term>>, heading: Html) -> Html {
    let number = state.settings.step_index().map_or(0, |index| index + 1);
    let card = introduction_card(state).unwrap_or_else(|| step_card(state, glossary, number));
    html! {
        <section class="step" aria-label="Steps" data-step={number.to_string()} data-introduction={state.settings.page_index().map(|_| "")} style={format!("--progress:{}%", card.percent_done)}>
            <div class="step-bar">
                <button type="button" class="square" data-go="back" aria-label="Back" title="Back"
                    aria-disabled={card.on_back.is_none().then_some("true")} onclick={card.on_back.clone()}>{ Icon::Earlier.draw() }</button>
                <div class="step-title">{ heading }<span>{ card.title }</span></div>
                { card.forward_button }
            </div>
            <p class="step-text" aria-live="polite" aria-atomic="true">{ card.text }</p>
            { card.details }
        </section>
    }
}

fn introduction_card(state: &StateHandle) -> Option<StepCard> {
    let pages = state.settings.pages();
    let page = state.settings.page_index()? as usize;
    Some(StepCard {
        title: format!("Introduction, {} of {}", page + 1, pages.len()),
        text: question_for_run(state, html! { { question(state.design()) } }),
        percent_done: 0,
        on_back: page.checked_sub(1).map(|page| go_to_page(state, page)),
        forward_button: html! { <button type="button" class="onward" data-go="next" onclick={go_to_page(state, page + 1)}>{ "Next" }</button> },
        details: html! {
            <div class="step-details">
                <button type="button" class="link" data-go="skip" aria-label="Skip the introduction" onclick={go_to_page(state, pages.len())}>{ "Skip" }</button>
                <span class="step-links">{ continue_button(state) }</span>
            </div>
        },
    })
}

/// The way back to the step at which the reader has left this lab. A link itself always opens as its sender saw it.
fn continue_button(state: &StateHandle) -> Html {
    let is_at_start = state.settings.step_index().is_none() && !state.view.is_embed;
    let step = state.settings.lab().filter(|_| is_at_start).and_then(super::progress::last_step);
    let Some(step) =
        step.filter(|step| (1..state.outline().tries.len()).contains(&(*step as usize)))
    else {
        return Html::default();
    };
    let (dispatch, question) = (state.dispatcher(), state.settings.pages().len());
    let is_on_page = state.settings.page().is_some();
    let onclick = move |_: MouseEvent| {
        focus_after_render(".step .onward");
        if is_on_page {
            dispatch.dispatch(Action::Introduce(question));
        }
        dispatch.dispatch(Action::ContinueAt(step));
    };
    html! { <button type="button" class="link" data-go="continue" {onclick}>{ format!("Continue at step {}", step + 1) }</button> }
}

fn go_to_page(state: &StateHandle, page: usize) -> Callback<MouseEvent> {
    state.dispatcher().callback(move |_| {
        // The clicked button (Skip, or Back on the first page) may be removed, which would lose the keyboard focus.
        focus_after_render(".page:not(:focus-within) .step .onward");
        Action::Introduce(page)
    })
}

fn step_card(state: &StateHandle, glossary: &Shared<Vec<Term>>, number: u32) -> StepCard {
    let pages = opening_pages(state);
    let page_count = pages.len() as u32;
    let step_count = state.outline().tries.len() as u32;
    let (index, title) = match state.settings.lesson_position().step {
        Step::Page(page) | Step::Introduction(page) => (page, String::new()),
        Step::Try(index) => (page_count + index, format!("Step {} of {step_count}", index + 1)),
    };
    let step_at =
        |index: u32| index.checked_sub(page_count).map_or(Step::Introduction(index), Step::Try);
    // Skip an empty introduction, unless the first step changes the settings.
    let first_index = u32::from(
        pages == [""]
            && step_settings(state.design(), Step::Try(0)).next().is_none()
            && step_count > 0,
    );
    let previous_step = (index > first_index).then(|| step_at(index - 1));
    let next_step = (index + 1 < page_count + step_count).then(|| step_at(index + 1));
    let text = match state.settings.current_step() {
        Some(step) => &step.says,
        None => pages.get(index as usize).copied().unwrap_or_default(),
    };
    let card_count = (page_count + step_count - first_index).max(1);
    let mut text = setup_and_question(state, text);
    if number == 0 && !question(state.design()).is_empty() {
        text = question_for_run(state, text);
    }
    let last_page = state.settings.pages().len().checked_sub(1);
    StepCard {
        title,
        text,
        percent_done: 100 * (index + 1).saturating_sub(first_index) / card_count,
        on_back: match previous_step {
            Some(step) => Some(state.dispatcher().callback(move |_| Action::Approach(step))),
            None => last_page.map(|page| go_to_page(state, page)),
        },
        forward_button: forward_button(state, next_step),
        details: details(state, glossary, number),
    }
}

/// Draws a step's text. That of a lab has its setup in small type.
pub(crate) fn setup_and_question(state: &StateHandle, text: &str) -> Html {
    let Heading::Step(text) = &state.screen.heading else { return with_colored_names(state, text) };
    html! {
        <>
            <small class="step-setup">{ with_colored_names(state, &text.setup) }</small>{ " " }
            { with_colored_names(state, &text.question) }
        </>
    }
}

/// Gives the names in a heading their colours in the figure. A heading has no tooltips.
fn with_colored_names(state: &StateHandle, text: &str) -> Html {
    let (text, terms) = (text.to_owned(), Shared::<Vec<Term>>::default());
    state.at_cursor(move |state| {
        let names =
            state.stage().drawn_figure().map_or_else(Vec::new, |figure| colored_names(&figure));
        html! { <Explained text={text.clone()} place="step" glossary={terms.clone()} {names} /> }
    })
}

/// Draws the screen's heading, given the scenario's question.
pub(crate) fn question_for_run(state: &State, question: Html) -> Html {
    match &state.screen.heading {
        Heading::Question | Heading::Step(_) => question,
        Heading::Page(heading) => replaced(question, heading),
        Heading::Fault => replaced(question, &state.action_label().unwrap_or_default()),
        // An embed's header has the title.
        Heading::Title if state.view.is_embed => replaced(question, ""),
        Heading::Title => replaced(question, &fitting_title(state)),
    }
}

/// The title, without the part after its colon if it would need more room than the question.
fn fitting_title(state: &State) -> String {
    let mut title = state.heading();
    if let Some(colon) = title.find(':').filter(|_| title.len() > question(state.design()).len()) {
        title.truncate(colon);
    }
    title
}

/// The replaced question still takes up its space, so the layout does not shift during a drag.
fn replaced(question: Html, replacement: &str) -> Html {
    html! { <span class="replaced"><span>{ question }</span><span>{ replacement }</span></span> }
}

/// The Next button, or the link after the last step. While a step waits for the user's change, the same button makes that change, so the keyboard
/// focus is kept.
fn forward_button(state: &StateHandle, next: Option<Step>) -> Html {
    let is_waiting = state.place().awaits_target_change();
    if let Some(lab) =
        state.settings.lab().filter(|_| next.is_none() && !is_waiting && !state.view.is_embed)
    {
        return path::continue_link(lab, &state.dispatcher());
    }
    let dispatch = state.dispatcher();
    let (name, label, onclick) = if is_waiting {
        ("do", "Do it for me", Some(dispatch.callback(|_| Action::PerformStep)))
    } else {
        ("next", "Next", next.map(|step| dispatch.callback(move |_| Action::Approach(step))))
    };
    html! { <button type="button" class="onward" data-go={name} aria-disabled={onclick.is_none().then_some("true")} {onclick}>{ label }</button> }
}

fn answer_text(answer: &str, glossary: &Shared<Vec<Term>>) -> Html {
    html! { <Explained text={answer.to_owned()} place="answer" glossary={glossary.clone()} /> }
}

/// The way to the answer and, while Explore is open, links to views that would push the figure off screen if they opened automatically.
fn details(state: &StateHandle, glossary: &Shared<Vec<Term>>, number: u32) -> Html {
    let (answer, shows) = match state.settings.current_step() {
        Some(step) => (step.answer.as_str(), &step.shows[..]),
        None if question(state.design()).is_empty() => return Html::default(),
        None => (state.outline().claim.as_str(), &[][..]),
    };
    let link = |shown: &StepTarget| {
        let label = view_label(state, shown).filter(|_| state.layout.section().is_some())?;
        let shown = shown.clone();
        let onclick = state.dispatcher().callback(move |_| Action::Show(shown.clone()));
        Some(html! { <button type="button" class="link" {onclick}>{ label }</button> })
    };
    // The `key` collapses the answer when the step changes.
    html! {
        <div class="step-details" key={number}>
            if !answer.is_empty() { { answer_control(state, answer, glossary) } }
            <span class="step-links">{ continue_button(state) }{ for shows.iter().filter_map(link) }</span>
        </div>
    }
}

/// An answer that is not the statement is folded. After the reader has changed the run, a button restores the step's settings. The button always
/// takes up its space, so the layout does not shift.
fn answer_control(state: &StateHandle, answer: &str, glossary: &Shared<Vec<Term>>) -> Html {
    let position = state.settings.lesson_position();
    // The opening statement is the short answer to a lab's question.
    let is_opening = state.screen.subject.is_written() && position.step.step_index().is_none();
    let [label, close_label] =
        if is_opening { ["More", "Less"] } else { ["Answer", "Hide answer"] };
    let is_outdated =
        state.settings.step_index().is_none() && state.place().is_question_outdated(&state.view);
    let is_answer = state.screen.subject.is_written() && position.step.step_index().is_some();
    let is_stated = is_answer
        && !matches!(state.screen.statement, Statement::Headline(_))
        && !browser::hides_statement();
    let place = state.place();
    if place.is_described_run() && place.step == position.step && !is_stated && !is_outdated {
        // The answer is a sibling of `details`, not a child, so that it can fill its own row.
        return html! { <><details><summary><span class="when-open">{ close_label }</span><span class="when-closed">{ label }</span></summary></details><p class="answer">{ answer_text(answer, glossary) }</p></> };
    }
    let is_untouched =
        position.prepared.as_ref().is_some_and(|prepared| **prepared == **state.design());
    let is_hidden = is_stated || is_untouched || is_outdated;
    let step = position.step;
    let seed = state.lesson.story_seed();
    let dispatch = state.dispatcher();
    let is_own_question = state.shows_own_design() && step.step_index().is_none();
    let onclick = move |_: MouseEvent| {
        focus_after_render(".step .onward");
        dispatch.dispatch(Action::Seed(seed));
        dispatch.dispatch(if is_own_question { Action::ResetStep } else { Action::Step(step) });
    };
    html! { <button type="button" class={classes!("link", "restore", is_hidden.then_some("is-hidden"))} title="Restores the settings that the answer describes" {onclick}>{ label }</button> }
}

/// The label of the link that opens a view. Metrics and verdicts have no link, because they are highlighted above the figure.
fn view_label(state: &State, shown: &StepTarget) -> Option<String> {
    match shown {
        StepTarget::Metric(_) | StepTarget::Verdict(_) => None,
        StepTarget::Tab(tab) => Some(format!("Open {}", tab.word())),
        StepTarget::Select(name) if name.contains("->") => Some("Inspect the call".to_owned()),
        StepTarget::Select(name) => {
            let (node, instance) = name.split_once('/').unwrap_or((name, ""));
            let (_, label) = state.design().nodes.iter().find(|(name, _)| name == node)?;
            Some(format!("Inspect {label} {instance}"))
        }
    }
}
