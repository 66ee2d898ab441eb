//! Exports of the page: pictures, and a film of the diagram.

use netsplit_picture::number::trimmed;
use yew::prelude::*;

use super::film::{Film, FilmProps};
use super::{chosen, typed};
use crate::pictures::{self, Picture};
use crate::state::State;

/// Properties of the pictures.
#[derive(Properties, PartialEq)]
pub struct ExportProps {
    /// State that is seen.
    pub state: std::rc::Rc<State>,
}

/// Shortest film, in shares of the run.
const SHORTEST: f64 = 1e-6;

/// Pictures of the page, and a film of a stretch.
#[component]
pub fn Export(props: &ExportProps) -> Html {
    let theme = props.state.theme;
    let all = use_memo((), |()| pictures::all());
    let place = use_state_eq(|| 0);
    let choose = {
        let place = place.clone();
        Callback::from(move |event: Event| place.set(chosen(&event).parse().unwrap_or(0)))
    };
    let save = |save: fn(&Picture, crate::theme::Theme)| {
        let (all, place) = (all.clone(), *place);
        Callback::from(move |_: MouseEvent| {
            if let Some(picture) = all.get(place) {
                save(picture, theme);
            }
        })
    };
    html! {
        <>
            <h3>{ "Pictures" }</h3>
            <div class="buttons">
                <select aria-label="Picture" onchange={choose}>{ for all.iter().enumerate().map(|(index, picture)| html! {
                    <option key={index} value={index.to_string()} selected={index == *place}>{ &picture.name }</option>
                }) }</select>
                <button type="button" onclick={save(Picture::save)}>{ "SVG" }</button>
                <button type="button" onclick={save(Picture::save_pixels)}>{ "PNG" }</button>
            </div>
            if props.state.is_current() { <Stretch state={props.state.clone()} /> }
        </>
    }
}

/// The stretch that is filmed, and the film.
#[component]
fn Stretch(props: &ExportProps) -> Html {
    let state = &props.state;
    let duration = state.duration();
    let from = if state.cursor < duration {
        state.cursor
    } else {
        0.0
    };
    let ends = use_state(|| [from, (from + duration / 4.0).min(duration)]);
    let film = use_state(|| None::<(u32, FilmProps)>);
    let field = |place: usize, name: &'static str| {
        let changed = {
            let ends = ends.clone();
            Callback::from(move |event: InputEvent| {
                if let Ok(seconds) = typed(&event).parse::<f64>() {
                    let mut next = *ends;
                    next[place] = seconds;
                    ends.set(next);
                }
            })
        };
        html! {
            <label>{ name }{ " " }<input type="number" min="0" max={duration.to_string()} step="any" value={trimmed(&format!("{:.3}", ends[place])).to_owned()} oninput={changed} />{ " s" }</label>
        }
    };
    let [from, to] = *ends;
    let is_possible = from >= 0.0 && to <= duration && to - from > duration * SHORTEST;
    let start = {
        let (film, state) = (film.clone(), state.clone());
        Callback::from(move |_: MouseEvent| {
            let number = film.as_ref().map_or(0, |(number, _)| number + 1);
            let summary = state.summary.clone();
            film.set(summary.map(|summary| {
                let props = FilmProps {
                    design: state.design().clone(),
                    seed: state.seed(),
                    summary,
                    stretch: (from, to),
                    theme: state.theme,
                };
                (number, props)
            }));
        })
    };
    html! {
        <>
            <div class="buttons film">
                { field(0, "Film from") }
                { field(1, "to") }
                <button type="button" disabled={!is_possible} onclick={start}>{ "GIF" }</button>
            </div>
            if let Some((number, props)) = &*film { <Film key={*number} ..props.clone() /> }
        </>
    }
}
