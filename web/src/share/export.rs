//! Exports of the page: figures, the diagram and charts as SVG or PNG, and a time range as a GIF.

use netsplit_picture::number::trimmed;
use yew::prelude::*;

use super::animation::{Animation, AnimationProps};
use super::images::{self, DIAGRAM, Format, Picture};
use crate::store::State;
use crate::ui::{choice, typed};

#[derive(Properties, PartialEq)]
pub(crate) struct ExportProps {
    pub state: std::rc::Rc<State>,
}

/// Minimum length of an animation, as a fraction of the run.
const MIN_ANIMATION_FRACTION: f64 = 1e-6;

/// A picture that can be exported.
#[derive(Clone)]
struct Subject {
    title: String,
    /// The figure's id; `None` for other pictures.
    figure: Option<String>,
    /// The picture on the page, if it is exported as displayed.
    drawn: Option<Picture>,
}

/// The figure or diagram that is shown, then the other pictures.
fn subjects(state: &State) -> Vec<Subject> {
    let subject = |title: &str, figure, drawn| Subject {
        title: title.to_owned(),
        figure,
        drawn,
    };
    let (pictures, mut exportable) = (images::all(), Vec::new());
    if !pictures.iter().any(Picture::is_diagram) {
        exportable.push(subject(DIAGRAM, None, None));
    }
    for picture in &pictures {
        exportable.push(subject(&picture.name, None, Some(picture.clone())));
    }
    for name in state.figures.names().iter() {
        let is_shown = state
            .figures
            .current()
            .is_some_and(|figure| figure.name == *name);
        let index = if is_shown { 0 } else { exportable.len() };
        exportable.insert(index, subject(&name.title, Some(name.id.clone()), None));
    }
    exportable
}

/// The form that exports images and animations.
#[component]
pub(crate) fn Export(props: &ExportProps) -> Html {
    let state = &props.state;
    let (cursor, duration) = (state.playback.cursor(), state.settings.duration());
    let exportable = use_memo((), |()| subjects(state));
    let index = use_state_eq(|| 0);
    let animation = use_state(|| None::<(u32, AnimationProps)>);
    let start = if cursor < duration { cursor } else { 0.0 };
    let ends = use_state(|| [start, (start + duration / 4.0).min(duration)]);
    let (Some(subject), Some(summary)) = (exportable.get(*index), state.runs.summary()) else {
        return Html::default();
    };
    let [from, to] = *ends;
    let is_range = from >= 0.0 && to <= duration && to - from > duration * MIN_ANIMATION_FRACTION;
    let can_run = state.runs.is_current() && subject.drawn.as_ref().is_none_or(Picture::is_diagram);
    let button = |label: &'static str, format| {
        let is_gif = format == Format::Gif;
        let drawn = subject.drawn.clone().filter(|_| !is_gif);
        let enabled = drawn.is_some() || can_run && (is_range || !is_gif);
        let job = AnimationProps {
            design: state.design().clone(),
            seed: state.seed(),
            summary: summary.clone(),
            profile: state.playback.clip().speed(state.outline()),
            clip: state.playback.clip().clone(),
            stretch: if is_gif { (from, to) } else { (cursor, cursor) },
            theme: state.view.theme(),
            title: subject.title.clone(),
            figure: subject.figure.clone(),
            format,
        };
        let animation = animation.clone();
        let onclick = Callback::from(move |_: MouseEvent| match &drawn {
            Some(picture) => picture.save(job.theme, format),
            None => animation.set(Some((
                animation.as_ref().map_or(0, |last| last.0 + 1),
                job.clone(),
            ))),
        });
        html! { <button type="button" disabled={!enabled} {onclick}>{ label }</button> }
    };
    let names = exportable.iter().enumerate();
    let names = names.map(|(index, subject)| (index.to_string(), subject.title.clone()));
    let setter = index.setter();
    let choose = Callback::from(move |text: String| setter.set(text.parse().unwrap_or(0)));
    html! {
        <>
            <div class="buttons film">
                { choice("Picture", &index.to_string(), names.collect(), &choose) }
                { button("SVG", Format::Svg) }
                { button("PNG", Format::Png) }
            </div>
            <div class="buttons film">
                { time_field("Animate from", &ends, 0, duration) }
                { time_field("to", &ends, 1, duration) }
                { button("GIF", Format::Gif) }
            </div>
            if let Some((number, props)) = &*animation { <Animation key={*number} ..props.clone() /> }
        </>
    }
}

/// The field for one end of the time range.
fn time_field(
    label: &'static str,
    ends: &UseStateHandle<[f64; 2]>,
    end: usize,
    duration: f64,
) -> Html {
    let value = trimmed(&format!("{:.3}", ends[end])).to_owned();
    let ends = ends.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Ok(seconds) = typed(&event).parse::<f64>() {
            let mut next = *ends;
            next[end] = seconds;
            ends.set(next);
        }
    });
    html! {
        <label>{ label }{ " " }<input type="number" min="0" max={duration.to_string()} step="any" {value} {oninput} />{ " s" }</label>
    }
}
