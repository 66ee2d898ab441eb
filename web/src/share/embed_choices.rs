//! What the author keeps of the screen in an embed.

use std::rc::Rc;

use netsplit_analysis::distinct::distinct;
use netsplit_labs::link::LONGEST_STATEMENT;
use netsplit_labs::view::{EmbedPart, View};
use netsplit_picture::stage::value::ValueText;
use netsplit_session::screen::scorecard::Tile;
use yew::prelude::*;

use super::poster::lab_with_poster;
use crate::store::State;
use crate::ui::input_value;

/// Something that an embed can leave out.
#[derive(Clone, PartialEq)]
enum Item {
    /// The control with this name.
    Slider(String),
    /// The metric or verdict with this id.
    Number(String),
    Part(EmbedPart),
    Poster,
}

/// The author's choices. They outlast the dialog, until another scenario opens.
#[derive(Clone, PartialEq, Default)]
pub(crate) struct EmbedChoices {
    caption: String,
    omitted: Vec<Item>,
}

impl EmbedChoices {
    /// The embed of the screen.
    pub(super) fn view(&self, state: &State) -> View {
        let view = state.embedded_view();
        let sliders = state.sliders().shown().into_iter().map(|control| control.name).collect();
        let is_hidden = |part: &EmbedPart| self.omitted.contains(&Item::Part(*part));
        let numbers = numbers(state).into_iter().map(|(id, _)| id).collect();
        let mut tiles = self.remaining(numbers, Item::Number);
        let mut omitted_slos = Vec::new();
        // An empty list hides every tile. Any other has the metrics to add, and the SLOs to omit.
        if let Some(kept) = tiles.as_mut().filter(|kept| !kept.is_empty()) {
            let slos = scorecard_tiles(state).filter(|tile| tile.slo.is_some());
            let omitted = slos.filter(|tile| !kept.contains(number_id(tile)));
            omitted_slos = distinct(omitted.map(|tile| tile.subject.clone()));
            kept.retain(|id| state.screen.numbers.contains(id));
        }
        // The chart stays on the SLO that fails, when a reader's move mends it.
        let card = state.screen.scorecard.as_ref();
        let mut failed = scorecard_tiles(state).filter(|tile| tile.is_failed());
        let charted = failed.find(|tile| card.is_some_and(|card| card.is_selected(tile)));
        let charted =
            charted.map(|tile| tile.subject.clone()).filter(|id| !omitted_slos.contains(id));
        View {
            tile: view.tile.or(charted),
            controls: self.remaining(sliders, Item::Slider).or(view.controls),
            tiles: tiles.or(view.tiles),
            omitted_slos,
            hidden: EmbedPart::ALL.into_iter().filter(is_hidden).collect(),
            caption: Some(self.caption.trim().to_owned()).filter(|text| !text.is_empty()),
            ..view
        }
    }

    pub(super) fn has_poster(&self) -> bool {
        !self.omitted.contains(&Item::Poster)
    }

    /// The names that are kept, unless all are.
    fn remaining(&self, mut names: Vec<String>, item: fn(String) -> Item) -> Option<Vec<String>> {
        let count = names.len();
        names.retain(|name| !self.omitted.contains(&item(name.clone())));
        (names.len() < count).then_some(names)
    }

    fn toggled(&self, item: &Item) -> Self {
        let mut choices = self.clone();
        choices.omitted.retain(|other| other != item);
        choices.omitted.extend((!self.omitted.contains(item)).then(|| item.clone()));
        choices
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct FormProps {
    pub state: Rc<State>,
    pub choices: UseStateHandle<EmbedChoices>,
}

/// The caption, and a checkbox for each slider, number and part.
#[component]
pub(super) fn Form(FormProps { state, choices }: &FormProps) -> Html {
    let checkbox = |(item, label): (Item, String)| {
        let (checked, choices) = (!choices.omitted.contains(&item), choices.clone());
        let onchange = move |_: Event| choices.set(choices.toggled(&item));
        html! { <label><input type="checkbox" {checked} {onchange} />{ label }</label> }
    };
    let group = |legend: &'static str, items: Vec<(Item, String)>| {
        html! { if !items.is_empty() { <fieldset class="share-keep"><legend>{ legend }</legend>{ for items.into_iter().map(checkbox) }</fieldset> } }
    };
    let sliders = state.sliders().shown().into_iter().map(|it| (Item::Slider(it.name), it.label));
    let numbers = numbers(state).into_iter().map(|(id, name)| (Item::Number(id), name));
    let parts = EmbedPart::ALL.into_iter().map(|part| (Item::Part(part), label(part).to_owned()));
    let needs_poster = lab_with_poster(&choices.view(state), state).is_none();
    let poster = needs_poster.then(|| (Item::Poster, "Poster, while it loads".to_owned()));
    let current = choices.clone();
    let oninput = move |event: InputEvent| {
        current.set(EmbedChoices { caption: input_value(&event), ..(*current).clone() });
    };
    html! {
        <>
            <label>
                { "Caption" }
                <input type="text" value={choices.caption.clone()} maxlength={LONGEST_STATEMENT.to_string()} placeholder="Optional; replaces the statement" {oninput} />
            </label>
            { group("Sliders", sliders.collect()) }
            { group("Numbers", numbers.collect()) }
            { group("Parts", parts.chain(poster).collect()) }
        </>
    }
}

fn scorecard_tiles(state: &State) -> impl Iterator<Item = &Tile> {
    state.screen.scorecard.iter().flat_map(|card| &card.tiles)
}

fn number_id(tile: &Tile) -> &String {
    tile.metric.as_ref().unwrap_or(&tile.subject)
}

/// The id and the name of each number. The SLOs on one metric count as one.
fn numbers(state: &State) -> Vec<(String, String)> {
    let Some(summary) = state.runs.summary().filter(|_| state.screen.scorecard.is_some()) else {
        return state.shown_metrics().iter().map(|it| (it.id.clone(), it.name.clone())).collect();
    };
    let name = |tile| ValueText::of_tile(tile, None, summary, None).0;
    distinct(scorecard_tiles(state).map(|tile| (number_id(tile).clone(), name(tile))))
}

fn label(part: EmbedPart) -> &'static str {
    match part {
        EmbedPart::Title => "Heading",
        EmbedPart::Timeline => "Chart",
        EmbedPart::Verdict => "Checks",
        EmbedPart::Sentence => "Statement",
    }
}
