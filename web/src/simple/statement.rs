//! Draws the screen's statement.

use netsplit_analysis::diagnosis::fits_statement;
use netsplit_base::time::Span;
use netsplit_session::screen::statement::{Statement, Words};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::lesson::glossary::{Explained, Term};
use crate::store::{Action, Destination, State, StateHandle};
use crate::ui::fitted::Fitted;
use crate::ui::pointer;
use crate::ui::shared::Shared;

/// The CSS class of the statement. A caption without numbers is a story, which has the room of the results to itself.
pub(super) fn tone(state: &State) -> &'static str {
    let has_numbers = state.view.tiles.is_some()
        || state.layout.section().is_some()
        || state.settings.page().is_some_and(|page| !page.tiles.is_empty());
    match &state.screen.statement {
        Statement::Pending | Statement::Interim(_) => "is-pending",
        Statement::Caption(_) if state.view.is_embed && state.view.caption.is_some() => {
            "is-explained"
        }
        Statement::Caption(_) if has_numbers => "is-caption",
        Statement::Caption(_) => "is-story",
        Statement::Opening(_) | Statement::Answer(_) => "is-answer",
        Statement::Headline(_) => "is-headline",
        Statement::Diagnosis(_) | Statement::Impact(_) | Statement::WeakPoint(_) => "is-diagnosed",
        Statement::Change(_, Some(true)) => "is-better",
        Statement::Change(_, Some(false)) => "is-worse",
        Statement::Change(_, None) | Statement::Race(_) => "is-explained",
        Statement::Task(_) | Statement::Cause(_) | Statement::Cue(..) | Statement::Notice(_) => {
            "is-idle"
        }
    }
}

pub(super) fn draw(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    let statement = state.drawn_statement();
    let has_clauses = state.screen.beats.list.len() > 1;
    let text = match statement {
        Statement::Answer(_) | Statement::Opening(_) if has_clauses => {
            draw_clauses(state, glossary)
        }
        Statement::Answer(text) => {
            html! { <Explained text={text.clone()} place="answer" glossary={glossary.clone()} /> }
        }
        Statement::Task(words)
        | Statement::Diagnosis(words)
        | Statement::Impact(words)
        | Statement::Cause(words)
        | Statement::Change(words, _)
        | Statement::WeakPoint(words)
        | Statement::Interim(words)
        | Statement::Race(words) => words.iter().map(draw_words).collect(),
        Statement::Cue(at, text) => {
            html! { <><time>{ Span::from_secs(*at).to_string() }</time>{ " " }{ text }</> }
        }
        plain => html! { { plain.text() } },
    };
    let button = match (statement, state.screen.harm_example) {
        _ if *statement != state.screen.statement => None,
        (Statement::Headline(_), _) => Some((
            "Back to the example",
            state.dispatcher().callback(|()| Action::GoTo(Destination::Loop)),
        )),
        (_, example) => example.map(|example| {
            (
                "Show me",
                state.dispatcher().callback(move |()| Action::GoTo(Destination::Example(example))),
            )
        }),
    };
    let is_short = !matches!(statement, Statement::Diagnosis(_) | Statement::Impact(_))
        && !state.shows_weak_points()
        && fits_statement(&statement.text());
    html! {
        <Fitted class={classes!("because", tone(state), is_short.then_some("is-short"), has_clauses.then_some("has-beats"))} role="status">
            { text }
            if let Some((label, action)) = button {
                { " " }<button type="button" class="show-me" onclick={action.reform(|event: MouseEvent| focus_timeline(&event).unwrap_or_default())}>{ label }</button>
            }
        </Fitted>
    }
}

/// The numbered clauses of a written text. A click on one goes to its beat; the keyboard has the arrow keys for that.
fn draw_clauses(state: &StateHandle, glossary: &Shared<Vec<Term>>) -> Html {
    const PLACES: [&str; 3] = ["beat-1", "beat-2", "beat-3"];
    let beats = &state.screen.beats;
    let is_answer = matches!(state.screen.statement, Statement::Answer(_));
    let glossary = if is_answer { glossary.clone() } else { Shared::default() };
    let clauses = beats.list.iter().zip(PLACES).enumerate().map(|(index, (beat, place))| {
        let onclick = state.dispatcher().callback(move |_| Action::GoTo(Destination::Beat(index)));
        let current = (beats.current == Some(index)).then_some("step");
        html! {
            <>
                if index > 0 { { " " } }
                <span class={classes!("beat", beats.shows(index).then_some("is-shown"))} aria-current={current} {onclick}>
                    <Explained text={beat.clause.clone().unwrap_or_default()} {place} glossary={glossary.clone()} />
                </span>
            </>
        }
    });
    clauses.collect()
}

/// A name has its own text direction, so that a right-to-left label reorders nothing around it.
fn draw_words(words: &Words) -> Html {
    match words {
        Words::Plain(text) => html! { { text } },
        Words::Name(name) => html! { <b><bdi>{ name }</bdi></b> },
        Words::Term(name) => html! { <bdi>{ name }</bdi> },
        Words::Quantity(text) => html! { <span class="quantity">{ text }</span> },
        Words::Click => html! { { pointer::click_verb().to_ascii_lowercase() } },
    }
}

/// The button is about to disappear, so the keyboard continues at the playback controls.
fn focus_timeline(event: &MouseEvent) -> Option<()> {
    let card = pointer::closest_element(event, ".c-card").filter(|_| event.detail() == 0)?;
    let button = card.query_selector(".c-time button").ok()??;
    button.unchecked_ref::<HtmlElement>().focus().ok()
}
