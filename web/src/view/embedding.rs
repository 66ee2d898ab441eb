//! A lab inside another page: what it shows there, how that looks, and the text that puts it there.

use std::rc::Rc;

use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::svg;
use yew::prelude::*;

use super::chosen;
use super::share::Snippet;
use super::tiles::FEW;
use crate::state::State;
use crate::{address, pictures};

/// Properties of the builder.
#[derive(Properties, PartialEq)]
pub struct EmbeddingProps {
    /// State that is embedded.
    pub state: Rc<State>,
    /// True if the link leads to the moment that is seen.
    pub moment: bool,
}

/// Parts of a page that can be chosen, each with its name and the value in links; the first is what a link without it shows.
const PICTURES: [(&str, &str); 3] = [
    ("Diagram and charts", "both"),
    ("Diagram", "diagram"),
    ("Charts", "charts"),
];

/// Themes, in the same way.
const THEMES: [(&str, &str); 3] = [
    ("as the reader has it", "auto"),
    ("light", "light"),
    ("dark", "dark"),
];

/// Heights in pixels.
const HEIGHTS: [u32; 4] = [400, 560, 720, 900];

/// Choices of the writer.
#[derive(Clone, PartialEq)]
struct Manner {
    pictures: usize,
    theme: usize,
    height: u32,
    plays: bool,
    /// Names of the controls that are left out.
    without: Vec<String>,
    /// Ids of the metrics whose tiles are left out.
    hidden: Vec<String>,
}

/// The builder.
#[component]
pub fn Embedding(props: &EmbeddingProps) -> Html {
    let manner = use_state(|| Manner {
        pictures: 0,
        theme: 0,
        height: HEIGHTS[1],
        plays: false,
        without: Vec::new(),
        hidden: Vec::new(),
    });
    let seen = use_state_eq(|| false);
    let open = {
        let seen = seen.clone();
        move |_: MouseEvent| seen.set(!*seen)
    };
    let view = view(&manner, &props.state);
    let link = |extra: &[(&str, String)]| {
        let view = [extra, &view].concat();
        address::link(&props.state, props.moment, &view)
    };
    let (plain, framed) = (link(&[]), link(&[("embed", "1".to_owned())]));
    let [frame, element] = texts(&props.state, &manner, props.moment, &plain, &framed);
    html! {
        <>
            <h3>{ "In your own page" }</h3>
            { choices(&manner) }
            { controls(&props.state, &manner) }
            { ticks("Tiles", &tiles(&props.state), &manner, |manner| &mut manner.hidden) }
            <Snippet name="Frame" text={frame} />
            <Snippet name="Element" text={element} />
            <div class="buttons"><button type="button" aria-expanded={seen.to_string()} onclick={open}>{ "Preview" }</button></div>
            if *seen {
                <iframe class="preview" key={framed.clone()} src={framed.clone()} title="Preview" height={manner.height.to_string()} />
            }
        </>
    }
}

/// Parts of the link that say what is shown; nothing for what is shown anyway.
fn view(manner: &Manner, state: &State) -> Vec<(&'static str, String)> {
    let mut view = Vec::new();
    if manner.pictures > 0 {
        view.push(("view", PICTURES[manner.pictures].1.to_owned()));
    }
    if manner.theme > 0 {
        view.push(("theme", THEMES[manner.theme].1.to_owned()));
    }
    if manner.plays {
        view.push(("autoplay", "1".to_owned()));
    }
    if !manner.without.is_empty() {
        let names = state.design().controls.iter().map(|control| &control.name);
        let names = names.filter(|name| !manner.without.contains(name));
        let names: Vec<_> = names.map(String::as_str).collect();
        view.push(("controls", names.join(",")));
    }
    if !manner.hidden.is_empty() {
        let ids = tiles(state).into_iter().map(|(id, _)| id.to_owned());
        let ids: Vec<_> = ids.filter(|id| !manner.hidden.contains(id)).collect();
        view.push(("tiles", ids.join(",")));
    }
    view
}

/// A list of choices, or a box to tick, whose change is another manner.
fn changed<E>(
    manner: &UseStateHandle<Manner>,
    change: impl Fn(&mut Manner, E) + 'static,
) -> Callback<E> {
    let manner = manner.clone();
    Callback::from(move |event| {
        let mut next = (*manner).clone();
        change(&mut next, event);
        manner.set(next);
    })
}

fn choices(manner: &UseStateHandle<Manner>) -> Html {
    let list = |label: &'static str,
                names: Vec<String>,
                now: usize,
                set: fn(&mut Manner, usize)| {
        let onchange = changed(manner, move |manner, event: Event| {
            set(manner, chosen(&event).parse().unwrap_or(0));
        });
        html! {
            <label>{ label }{ " " }<select {onchange}>{ for names.iter().enumerate().map(|(index, name)| html! {
                <option key={index} value={index.to_string()} selected={index == now}>{ name }</option>
            }) }</select></label>
        }
    };
    let names = |all: &[(&str, &str)]| all.iter().map(|(name, _)| (*name).to_owned()).collect();
    let heights = HEIGHTS.iter().map(|height| format!("{height} px"));
    let height = HEIGHTS.iter().position(|height| *height == manner.height);
    let plays = changed(manner, |manner, _: Event| manner.plays = !manner.plays);
    html! {
        <div class="tools">
            { list("Shows", names(&PICTURES), manner.pictures, |manner, index| manner.pictures = index) }
            { list("Colours", names(&THEMES), manner.theme, |manner, index| manner.theme = index) }
            { list("Height", heights.collect(), height.unwrap_or(0), |manner, index| manner.height = HEIGHTS[index]) }
            <label class="check"><input type="checkbox" checked={manner.plays} onchange={plays} />{ "Plays at once" }</label>
        </div>
    }
}

/// The controls that readers get.
fn controls(state: &State, manner: &UseStateHandle<Manner>) -> Html {
    let all = state
        .design()
        .controls
        .iter()
        .map(|own| (&*own.name, &*own.label));
    let all: Vec<_> = all.collect();
    ticks("Controls for readers", &all, manner, |manner| {
        &mut manner.without
    })
}

/// Ids and names of the metrics that have a tile.
fn tiles(state: &State) -> Vec<(&str, &str)> {
    let metrics = state.summary.iter().flat_map(|summary| &summary.metrics);
    metrics
        .take(FEW)
        .map(|own| (&*own.id, &*own.name))
        .collect()
}

/// A box for each name and label; `left_out` gives the names of those that are not ticked.
fn ticks(
    legend: &'static str,
    all: &[(&str, &str)],
    manner: &UseStateHandle<Manner>,
    left_out: fn(&mut Manner) -> &mut Vec<String>,
) -> Html {
    let mut now = (**manner).clone();
    let now = left_out(&mut now);
    let one = |&(name, label): &(&str, &str)| {
        let own = name.to_owned();
        let checked = !now.contains(&own);
        let flip = changed(manner, move |manner, _: Event| {
            left_out(manner).retain(|one| *one != own);
            left_out(manner).extend(checked.then(|| own.clone()));
        });
        html! { <label key={name} class="check"><input type="checkbox" {checked} onchange={flip} />{ label }</label> }
    };
    html! {
        if !all.is_empty() {
            <fieldset class="tools"><legend>{ legend }</legend>{ for all.iter().map(one) }</fieldset>
        }
    }
}

/// The texts for a frame and for an element of our own. They are MDX as well as HTML: every tag is closed, and none has a style.
fn texts(state: &State, manner: &Manner, moment: bool, plain: &str, framed: &str) -> [String; 2] {
    let (title, home, height) = (
        escaped(&state.outline.title),
        address::base(),
        manner.height,
    );
    let frame = format!(
        "<iframe src=\"{}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" frameBorder=\"0\"></iframe>",
        escaped(framed)
    );
    let query = plain.split_once('?').map_or("", |(_, query)| query);
    // Where scripts do not run, the link inside is seen.
    let element = format!(
        "<script async src=\"{home}embed.js\"></script>\n\
         <netsplit-lab link=\"{}\" title=\"{title}\" height=\"{height}\"><a href=\"{}\">{}</a></netsplit-lab>",
        escaped(&format!("?{query}")),
        escaped(plain),
        inside(state, moment, &title),
    );
    [frame, element]
}

/// The picture that stands in for the frame, or the title. The site has that of each lab as it opens; any other is part of the text.
fn inside(state: &State, moment: bool, title: &str) -> String {
    let is_other = state.is_changed() || moment && state.moves > 0;
    let lab = state.lab.as_ref().filter(|_| !is_other);
    let of_site = lab.map(|lab| format!("{}labs/{lab}.svg", address::base()));
    match of_site.or_else(|| drawn(state)) {
        Some(source) => format!("<img src=\"{source}\" alt=\"{title}\" width=\"100%\" />"),
        None => title.to_owned(),
    }
}

/// The diagram at the cursor, as an address.
fn drawn(state: &State) -> Option<String> {
    let topology = &state.summary.as_ref()?.topology;
    let layout = Layout::of(topology, Direction::Across);
    let scene = diagram::draw(topology, &layout, state.frame.as_ref()?, &Marks::default());
    let text = svg::standalone(&scene, pictures::colours(state.theme));
    Some(pictures::as_address(&text))
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;")
}
