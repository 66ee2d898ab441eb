//! A lab inside another page: what it shows there, how that looks, and the text that puts it there.

use std::rc::Rc;

use yew::prelude::*;

use crate::browser::address;
use crate::embed::options::{self, Embed};
use crate::store::State;
use crate::ui::chosen;
use crate::ui::copy::Snippet;

/// Properties of the builder.
#[derive(Properties, PartialEq)]
pub(crate) struct EmbeddingProps {
    /// State that is embedded.
    pub state: Rc<State>,
    /// True if the link leads to the moment that is seen.
    pub moment: bool,
}

/// Parts of a page that can be chosen, each with its name and the value in links; the first is what a link without it shows.
const PICTURES: [(&str, &str); 4] = [
    ("Figure", ""),
    ("Figure and chart", "both"),
    ("Diagram", "diagram"),
    ("Chart", "charts"),
];

/// Themes, in the same way.
const THEMES: [(&str, &str); 3] = [("Automatic", "auto"), ("Light", "light"), ("Dark", "dark")];

/// Heights in pixels.
const HEIGHTS: [u32; 4] = [420, 560, 720, 900];

/// The number of leading metrics that are always offered.
const OFFERED_METRICS: usize = 6;

/// Choices of the writer.
#[derive(Clone, PartialEq)]
struct Manner {
    pictures: usize,
    theme: usize,
    height: u32,
    plays: bool,
    /// Names of the controls that are shown.
    controls: Vec<String>,
    /// Ids of the metrics that are shown.
    tiles: Vec<String>,
}

impl Manner {
    /// The choices that need no link parameter.
    fn initial(state: &State) -> Self {
        let embed = Embed::of(state.design());
        let controls = embed.shown_controls(state.design());
        let summary = state.summary.as_ref();
        let metrics = summary.map(|summary| embed.shown_metrics(&state.outline, summary, &[]));
        Self {
            pictures: 0,
            theme: 0,
            height: HEIGHTS[1],
            plays: false,
            controls: controls.iter().map(|one| one.name.clone()).collect(),
            tiles: metrics.iter().flatten().map(|one| one.id.clone()).collect(),
        }
    }
}

/// The builder.
#[component]
pub(crate) fn Embedding(props: &EmbeddingProps) -> Html {
    let manner = use_state(|| Manner::initial(&props.state));
    let seen = use_state_eq(|| false);
    let open = {
        let seen = seen.clone();
        move |_: MouseEvent| seen.set(!*seen)
    };
    let view = view(&manner, &props.state);
    let link = |extra: &[(&str, String)]| {
        let view = [extra, &view].concat();
        props.state.link(props.moment, &view)
    };
    let (plain, framed) = (link(&[]), link(&[("embed", "1".to_owned())]));
    let [frame, element] = texts(&props.state, &manner, &plain, &framed);
    html! {
        <>
            <h3>{ "Embed in a page" }</h3>
            { choices(&manner) }
            { controls(&props.state, &manner) }
            { ticks("Metrics", &tiles(&props.state, &manner), &manner, |manner| &mut manner.tiles) }
            <Snippet name="iframe" text={frame} />
            <Snippet name="Web component" text={element} />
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
    let initial = Manner::initial(state);
    if manner.controls != initial.controls {
        view.push(("controls", manner.controls.join(",")));
    }
    if manner.tiles != initial.tiles {
        view.push(("tiles", manner.tiles.join(",")));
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
            { list("View", names(&PICTURES), manner.pictures, |manner, index| manner.pictures = index) }
            { list("Theme", names(&THEMES), manner.theme, |manner, index| manner.theme = index) }
            { list("Height", heights.collect(), height.unwrap_or(0), |manner, index| manner.height = HEIGHTS[index]) }
            <label class="check"><input type="checkbox" checked={manner.plays} onchange={plays} />{ "Autoplay" }</label>
        </div>
    }
}

/// The controls that readers get.
fn controls(state: &State, manner: &UseStateHandle<Manner>) -> Html {
    let all = options::all_controls(state.design()).into_iter();
    let all: Vec<_> = all.map(|own| (&*own.name, &*own.label)).collect();
    ticks("Controls", &all, manner, |manner| &mut manner.controls)
}

/// Ids and names of the metrics to choose from: the first few, the story's and the chosen ones.
fn tiles<'a>(state: &'a State, manner: &Manner) -> Vec<(&'a str, &'a str)> {
    let metrics = state.summary.iter().flat_map(|summary| &summary.metrics);
    let is_named = |id| state.outline.tiles.contains(id) || manner.tiles.contains(id);
    let offered = metrics
        .enumerate()
        .filter(|(index, own)| *index < OFFERED_METRICS || is_named(&own.id));
    offered.map(|(_, own)| (&*own.id, &*own.name)).collect()
}

/// A box for each name and label; `ticked` gives the names of those that are ticked.
fn ticks(
    legend: &'static str,
    all: &[(&str, &str)],
    manner: &UseStateHandle<Manner>,
    ticked: fn(&mut Manner) -> &mut Vec<String>,
) -> Html {
    let mut now = (**manner).clone();
    let now = ticked(&mut now);
    let one = |&(name, label): &(&str, &str)| {
        let own = name.to_owned();
        let checked = now.contains(&own);
        let flip = changed(manner, move |manner, _: Event| {
            ticked(manner).retain(|one| *one != own);
            ticked(manner).extend((!checked).then(|| own.clone()));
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
fn texts(state: &State, manner: &Manner, plain: &str, framed: &str) -> [String; 2] {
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
        inside(state, &title),
    );
    [frame, element]
}

/// The fallback where scripts do not run: the site's picture of the lab, or the title of any other design.
fn inside(state: &State, title: &str) -> String {
    let Some(lab) = &state.lab else {
        return title.to_owned();
    };
    let home = address::base();
    format!("<img src=\"{home}labs/{lab}.svg\" alt=\"{title}\" width=\"100%\" />")
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;")
}
