//! The story of the lab: its claim, things to try and to watch, things that are not modelled.

use netsplit_core::presets::LEARNING_PATHS;
use netsplit_core::session::{Offer, Outline};
use netsplit_core::time::Span;
use yew::prelude::*;

use super::glossary::{self, Term};
use super::loading;
use crate::browser::address;
use crate::store::{Action, Dispatch, HistoryMode};
use crate::ui::shared::Shared;

#[derive(Properties, PartialEq)]
pub(crate) struct StoryProps {
    /// Id of the lab, if the scenario is one.
    #[prop_or_default]
    pub lab: Option<String>,
    pub outline: Shared<Outline>,
    pub glossary: Shared<Vec<Term>>,
    /// True if the design differs from the one that the story describes.
    pub changed: bool,
    /// For each try, true if it was done.
    pub done: Vec<bool>,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn Story(props: &StoryProps) -> Html {
    let story = &props.outline;
    html! {
        <aside class="story" aria-label="About this lab">
            <div class="intro">
                { learning_path(props).unwrap_or_else(|| html! { <p class="kicker">{ &story.family }</p> }) }
                <h1>{ &story.title }</h1>
                <p class="claim">{ with_glossary(props, &story.claim, "claim") }</p>
                if props.changed {
                    <p class="hint">{ "The description above applies to the lab's default settings, which you have changed." }</p>
                }
            </div>
            <div class="notes">
                // Small screens truncate the claim above, so it is repeated in full.
                <p class="whole">{ with_glossary(props, &story.claim, "whole") }</p>
                if !story.tries.is_empty() {
                    <section class="try">
                        <h2>{ "Try" }</h2>
                        <ol>{ for story.tries.iter().enumerate().map(|(index, one)| offer(props, index, one)) }</ol>
                    </section>
                }
                if !story.rows.is_empty() {
                    { compared(story) }
                }
                if !story.watch.is_empty() {
                    <section><h2>{ "What to watch" }</h2><p>{ with_glossary(props, &story.watch, "watch") }</p></section>
                }
                { cues(props) }
                if !story.not_modelled.is_empty() {
                    <details>
                        <summary>{ "Not modelled" }</summary>
                        <ul>{ for story.not_modelled.iter().map(|what| html! { <li key={what.clone()}>{ what }</li> }) }</ul>
                    </details>
                }
                if !story.source.is_empty() {
                    <p class="source">{ "Source: " }{ &story.source }</p>
                }
            </div>
        </aside>
    }
}

/// The position of the lab on its learning path, with links to its neighbours.
fn learning_path(props: &StoryProps) -> Option<Html> {
    let lab = props.lab.as_deref()?;
    let (path, index) = LEARNING_PATHS.iter().find_map(|path| {
        let index = path.labs.iter().position(|id| *id == lab)?;
        Some((path, index))
    })?;
    let link = |index: Option<usize>, rel: &'static str, label: &'static str| {
        let query = format!("lab={}", path.labs.get(index?)?);
        let (href, dispatch) = (
            format!("{}?{query}", address::base()),
            props.dispatch.clone(),
        );
        let onclick = Callback::from(move |event: MouseEvent| {
            if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
                event.prevent_default();
                loading::visit(
                    query.clone(),
                    String::new(),
                    HistoryMode::Push,
                    dispatch.clone(),
                );
            }
        });
        Some(html! { <a {href} {rel} {onclick}>{ label }</a> })
    };
    Some(html! {
        <nav class="path" aria-label="Learning path">
            <b>{ format!("{}, {} of {}", path.title, index + 1, path.labs.len()) }</b>
            { link(index.checked_sub(1), "prev", "Previous").unwrap_or_default() }
            { link(Some(index + 1), "next", "Next").unwrap_or_default() }
        </nav>
    })
}

/// The table that compares published and simulated results.
fn compared(table: &Outline) -> Html {
    let cell = |(says, measured): &(String, String)| {
        html! { <td>{ says }<b>{ measured }</b></td> }
    };
    let row = |(name, cells): &(String, Vec<(String, String)>)| {
        let cells = cells.iter().map(cell);
        html! { <tr><th scope="row">{ name }</th>{ for cells }</tr> }
    };
    html! {
        <section class="compared">
            <h2>{ "Published results compared with this simulation" }</h2>
            <table>
                <tr><td></td>{ for table.columns.iter().map(|one| html! { <th scope="col">{ one }</th> }) }</tr>
                { for table.rows.iter().map(row) }
            </table>
        </section>
    }
}

/// Renders text with tooltips once the glossary has loaded.
fn with_glossary(props: &StoryProps, text: &str, place: &str) -> Html {
    if props.glossary.is_empty() {
        return html! { { text } };
    }
    glossary::explained(text, place, &props.glossary)
}

/// Fetches the glossary after the first paint.
#[hook]
pub(crate) fn use_glossary(is_drawn: bool) -> Shared<Vec<Term>> {
    let glossary = use_state(Shared::<Vec<Term>>::default);
    let setter = glossary.setter();
    use_effect_with(is_drawn, move |is_drawn| {
        if *is_drawn {
            glossary::fetch(move |glossary| setter.set(Shared::new(glossary)));
        }
    });
    (*glossary).clone()
}

/// Renders a try as a button, or as text if it has no action.
fn offer(props: &StoryProps, index: usize, one: &Offer) -> Html {
    if !one.acts {
        return html! {
            <li key={index}>
                { &one.says }
                if !one.answer.is_empty() {
                    <details><summary>{ "Show the answer" }</summary><p class="answer">{ &one.answer }</p></details>
                }
            </li>
        };
    }
    let is_done = props.done.get(index) == Some(&true);
    let dispatch = props.dispatch.clone();
    let act = move |_: MouseEvent| dispatch.dispatch(Action::Try(index as u32));
    html! {
        <li key={index} class={classes!(is_done.then_some("done"))}>
            <button type="button" class="do" data-try={index.to_string()} onclick={act}>
                { &one.says }
                if is_done {
                    <span class="unseen">{ " (done)" }</span>
                }
            </button>
            <div aria-live="polite">
                if is_done && !one.answer.is_empty() {
                    <p class="answer">{ &one.answer }</p>
                }
            </div>
        </li>
    }
}

fn cues(props: &StoryProps) -> Html {
    let cues = &props.outline.cues;
    if cues.is_empty() {
        return Html::default();
    }
    let cue = |index: usize, (at, says): &(f64, String)| {
        let (at, dispatch) = (*at, props.dispatch.clone());
        let seek = move |_| dispatch.dispatch(Action::Seek(at));
        html! {
            <li key={index}>
                <button type="button" class="link" onclick={seek}>{ Span::from_secs(at).to_string() }</button>
                { " " }{ says }
            </li>
        }
    };
    html! {
        <section>
            <h2>{ if props.changed { "Key moments (with the lab's default settings)" } else { "Cues" } }</h2>
            <ul class="cues">{ for cues.iter().enumerate().map(|(index, one)| cue(index, one)) }</ul>
        </section>
    }
}
