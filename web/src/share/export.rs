//! Exports of the page: figures, the diagram and charts as SVG or PNG, and a time range as a GIF.

use netsplit_picture::number::trimmed;
use netsplit_scenario::internal::value_text;
use yew::prelude::*;

use super::animation::{Animation, AnimationProps, Side};
use super::images::{self, DIAGRAM_TITLE, Format, Picture};
use crate::store::State;
use crate::store::race::Variant;
use crate::ui::{input_value, labelled_dropdown};

#[derive(Properties, PartialEq)]
pub(crate) struct ExportProps {
    pub state: std::rc::Rc<State>,
}

/// Minimum length of an animation, as a fraction of the run.
const MIN_ANIMATION_FRACTION: f64 = 1e-6;

/// A picture that can be exported.
#[derive(Clone)]
struct ExportTarget {
    title: String,
    /// The figure's id; `None` for other pictures.
    figure: Option<String>,
    /// The picture on the page, if it is exported as displayed.
    page_picture: Option<Picture>,
}

/// Lists the exportable pictures, starting with the displayed figure or diagram.
fn export_targets(state: &State) -> Vec<ExportTarget> {
    let new_target = |title: &str, figure, drawn| ExportTarget {
        title: title.to_owned(),
        figure,
        page_picture: drawn,
    };
    let mut pictures = images::exportable_pictures();
    // The diagrams of a race are exported together.
    pictures.retain(|picture| !(picture.is_diagram() && state.race.is_active()));
    let mut targets = Vec::new();
    if !pictures.iter().any(Picture::is_diagram) {
        targets.push(new_target(DIAGRAM_TITLE, None, None));
    }
    for picture in &pictures {
        targets.push(new_target(&picture.name, None, Some(picture.clone())));
    }
    for name in state.figures.names().iter() {
        let is_shown = state.figures.current().is_some_and(|figure| figure.name == *name);
        let index = if is_shown { 0 } else { targets.len() };
        targets.insert(index, new_target(&name.title, Some(name.id.clone()), None));
    }
    targets
}

/// The runs on the stage; `None` until all have their results.
fn sides(state: &State) -> Option<Vec<Side>> {
    if !state.race.is_active() {
        let summary = state.runs.summary().filter(|_| state.runs.is_current())?.clone();
        let design = state.design().clone();
        return Some(vec![Side {
            design,
            seed: state.seed(),
            summary,
            caption: Default::default(),
        }]);
    }
    let metrics = state.shown_metrics();
    let side = |variant: &Variant| {
        let run = variant.run()?;
        let summary = state.runs.incidents().complete(&run.summary).clone();
        let numbers = metrics.iter().filter_map(|shown| {
            Some(format!("{} {}", shown.name, value_text(summary.metric(&shown.id)?)?))
        });
        let caption = [variant.name.clone(), numbers.collect::<Vec<_>>().join(" \u{b7} ")];
        Some(Side { design: run.design.clone(), seed: run.seed, summary, caption })
    };
    if state.race.is_pending(&state.settings) {
        return None;
    }
    state.race.variants().iter().map(side).collect()
}

/// The form that exports images and animations.
#[component]
pub(crate) fn Export(props: &ExportProps) -> Html {
    let state = &props.state;
    let cursor = state.playback.cursor();
    let duration = state.settings.duration();
    let targets = use_memo((), |()| export_targets(state));
    let index = use_state_eq(|| 0);
    let animation = use_state(|| None::<(u32, AnimationProps)>);
    let start = if cursor < duration { cursor } else { 0.0 };
    let time_range = use_state(|| [start, (start + duration / 4.0).min(duration)]);
    let Some(subject) = targets.get(*index) else {
        return Html::default();
    };
    let [from, to] = *time_range;
    let is_valid_range =
        from >= 0.0 && to <= duration && to - from > duration * MIN_ANIMATION_FRACTION;
    let sides = sides(state).unwrap_or_default();
    let can_run =
        !sides.is_empty() && subject.page_picture.as_ref().is_none_or(Picture::is_diagram);
    let button = |label: &'static str, format| {
        let is_gif = format == Format::Gif;
        let page_picture = subject.page_picture.clone().filter(|_| !is_gif);
        let enabled = page_picture.is_some() || can_run && (is_valid_range || !is_gif);
        let job = AnimationProps {
            sides: sides.clone(),
            profile: state.playback.clip().speed(state.outline()),
            clip: state.playback.clip().clone(),
            stretch: if is_gif { (from, to) } else { (cursor, cursor) },
            theme: state.layout.theme(),
            title: subject.title.clone(),
            figure: subject.figure.clone(),
            still_query: state.figure_query(subject.figure.as_deref().unwrap_or_default()),
            format,
        };
        let animation = animation.clone();
        let onclick = Callback::from(move |_: MouseEvent| match &page_picture {
            Some(picture) => picture.save(job.theme, format),
            None => {
                animation.set(Some((animation.as_ref().map_or(0, |last| last.0 + 1), job.clone())));
            }
        });
        html! { <button type="button" disabled={!enabled} {onclick}>{ label }</button> }
    };
    let names = targets.iter().enumerate();
    let names = names.map(|(index, subject)| (index.to_string(), subject.title.clone()));
    let setter = index.setter();
    let choose = Callback::from(move |text: String| setter.set(text.parse().unwrap_or(0)));
    html! {
        <>
            <div class="buttons film">
                { labelled_dropdown("Picture", &index.to_string(), names.collect(), &choose) }
                { button("SVG", Format::Svg) }
                { button("PNG", Format::Png) }
            </div>
            <div class="buttons film">
                { time_field("Animate from", &time_range, 0, duration) }
                { time_field("to", &time_range, 1, duration) }
                { button("GIF", Format::Gif) }
            </div>
            if let Some((number, props)) = &*animation { <Animation key={*number} ..props.clone() /> }
        </>
    }
}

/// The field for one end of the time range.
fn time_field(
    label: &'static str,
    time_range: &UseStateHandle<[f64; 2]>,
    bound_index: usize,
    duration: f64,
) -> Html {
    let value = trimmed(&format!("{:.3}", time_range[bound_index])).to_owned();
    let time_range = time_range.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Ok(seconds) = input_value(&event).parse::<f64>() {
            let mut next = *time_range;
            next[bound_index] = seconds;
            time_range.set(next);
        }
    });
    html! {
        <label>{ label }{ " " }<input type="number" min="0" max={duration.to_string()} step="any" {value} {oninput} />{ " s" }</label>
    }
}
