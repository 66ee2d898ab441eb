//! The Picture tab of Share: the screen as SVG or PNG, and a drag or a time range as a GIF.

use std::rc::Rc;

use netsplit_labs::view::View;
use netsplit_picture::number::trimmed;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::session::simple_view::is_slider;
use netsplit_worker::picture::{Motion, PictureOptions};
use yew::prelude::*;

use super::images::{self, Format, Picture};
use super::job::{Job, JobProps};
use super::link_consent::{include_link, includes_link};
use crate::browser::address;
use crate::store::{State, linked_time};
use crate::ui::copy::Snippet;
use crate::ui::lock::is_locked;
use crate::ui::{input_value, labelled_dropdown};

#[derive(Properties, PartialEq)]
pub(crate) struct ExportProps {
    pub state: Rc<State>,
}

/// What a picture shows.
#[derive(Clone)]
enum Subject {
    /// The figure on the stage.
    Shown,
    /// The figure with this id.
    Figure(String),
    /// A chart that is open on the page.
    Chart(Picture),
}

/// The subjects with their titles, starting with the figure on the stage.
fn subjects(state: &State) -> Vec<(String, Subject)> {
    let wanted = state.stage().wanted_figure();
    let shown = state
        .figures
        .names()
        .iter()
        .find(|name| name.matches(wanted))
        .map_or(DIAGRAM, |name| &name.id);
    let figures = state.figures.names().iter().map(|name| (name.id.as_str(), name.title.as_str()));
    let mut subjects = Vec::new();
    for (id, title) in [(DIAGRAM, "Diagram")].into_iter().chain(figures) {
        let subject = if id == shown { Subject::Shown } else { Subject::Figure(id.to_owned()) };
        subjects.insert(if id == shown { 0 } else { subjects.len() }, (title.to_owned(), subject));
    }
    subjects.extend(
        images::open_charts().into_iter().map(|chart| (chart.name.clone(), Subject::Chart(chart))),
    );
    subjects
}

/// The state of the form.
#[derive(Clone)]
struct Choices {
    subject: usize,
    is_figure_alone: bool,
    holds_link: bool,
    /// The name of the slider that a GIF drags; `None` for playback.
    slider: Option<String>,
    /// The start and the end of playback in seconds, as typed.
    time_range: [String; 2],
    /// The format that was saved last, which the Markdown names.
    format: Format,
}

impl Choices {
    fn of(state: &State) -> Self {
        let (clip, cursor, duration) =
            (state.playback.clip(), state.playback.cursor(), state.settings.duration());
        let start = if cursor < duration { cursor } else { 0.0 };
        let is_in_loop = clip.includes(cursor) && clip.range.0 < clip.range.1;
        let time_range: [f64; 2] = if is_in_loop {
            clip.range.into()
        } else {
            [start, (start + duration / 4.0).min(duration)]
        };
        Self {
            subject: 0,
            is_figure_alone: false,
            holds_link: includes_link(state),
            slider: state.sliders.last_moved().map(str::to_owned),
            time_range: time_range.map(|time| trimmed(&format!("{time:.3}")).to_owned()),
            format: Format::Svg,
        }
    }

    /// What a GIF plays; `None` if its time range is invalid.
    fn motion(&self, state: &State) -> Option<Motion> {
        let slider = state
            .sliders()
            .shown()
            .into_iter()
            .filter(is_slider)
            .find(|control| Some(&control.name) == self.slider.as_ref());
        slider
            .map(|slider| Motion::Drag(Box::new(slider)))
            .or_else(|| playback(&self.time_range, state.settings.duration()))
    }

    fn job(&self, state: &State, subject: &Subject, format: Format, motion: Motion) -> JobProps {
        let mut view = pictured_view(state);
        let (mut title, mut chart) = (state.heading(), None);
        match subject {
            Subject::Shown => {}
            Subject::Figure(id) => view.figure = Some(id.clone()),
            Subject::Chart(open) => (title, chart) = (open.name.clone(), Some(open.clone())),
        }
        JobProps {
            link: address::absolute(&view.address()),
            holds_link: self.holds_link,
            chart,
            options: PictureOptions {
                controls: state.sliders().shown(),
                is_figure_alone: self.is_figure_alone,
                is_dark: images::is_dark(state.layout.theme()),
                motion,
            },
            format,
            file_name: format!("{}.{}", images::file_stem(&title), format.extension()),
        }
    }
}

/// The view that a picture draws. A paused screen names its time, even where the page would find that without the link.
pub(crate) fn pictured_view(state: &State) -> View {
    let paused_at = (!state.playback.is_playing()).then(|| linked_time(state.playback.cursor()));
    let view = state.linked_view();
    View { at: view.at.or(paused_at), ..view }
}

/// Playback between two typed times; `None` unless they are in order and within the run.
fn playback(times: &[String; 2], duration: f64) -> Option<Motion> {
    let (from, to): (f64, f64) = (times[0].parse().ok()?, times[1].parse().ok()?);
    (0.0 <= from && from < to && to <= duration).then_some(Motion::Playback(from, to))
}

fn on_change<T>(
    choices: &UseStateHandle<Choices>,
    change: impl Fn(&mut Choices, T) + 'static,
) -> Callback<T> {
    let choices = choices.clone();
    Callback::from(move |input| {
        let mut next = (*choices).clone();
        change(&mut next, input);
        choices.set(next);
    })
}

/// The form that exports images and animations.
#[component]
pub(crate) fn Export(props: &ExportProps) -> Html {
    let state = &props.state;
    let subjects = use_memo(state.figures.names().clone(), |_| subjects(state));
    let choices = use_state(|| Choices::of(state));
    let job = use_state(|| None::<(u32, JobProps)>);
    let (_, subject) = subjects.get(choices.subject).unwrap_or(&subjects[0]);
    let is_chart = matches!(subject, Subject::Chart(_));
    let button = |label: &'static str, format, motion: Option<Motion>| {
        let next = motion
            .filter(|_| state.is_link_current())
            .map(|motion| choices.job(state, subject, format, motion));
        let (job, disabled) = (job.clone(), next.is_none());
        let onclick = on_change(&choices, move |choices, _| {
            choices.format = format;
            job.set(next.clone().map(|next| (job.as_ref().map_or(0, |last| last.0 + 1), next)));
        });
        html! { <button type="button" {disabled} {onclick}>{ label }</button> }
    };
    let titles =
        subjects.iter().enumerate().map(|(index, (title, _))| (index.to_string(), title.clone()));
    let choose =
        on_change(&choices, |choices, index: String| choices.subject = index.parse().unwrap_or(0));
    let shared = Rc::clone(state);
    let toggle_link = on_change(&choices, move |choices, _| {
        choices.holds_link ^= true;
        include_link(&shared, choices.holds_link);
    });
    let JobProps { link, holds_link, file_name, .. } =
        choices.job(state, subject, choices.format, Motion::Still);
    html! {
        <>
            <div class="share-row">
                { labelled_dropdown("Picture", &choices.subject.to_string(), titles.collect(), &choose) }
                { button("SVG", Format::Svg, Some(Motion::Still)) }
                { button("PNG", Format::Png, Some(Motion::Still)) }
            </div>
            if !is_chart {
                { gif_row(state, &choices, button("GIF", Format::Gif, choices.motion(state))) }
                { switch("Figure alone", "Without the title, the numbers and the sliders' values.", choices.is_figure_alone,
                    on_change(&choices, |choices, _| choices.is_figure_alone ^= true)) }
            }
            { switch("Include the link", "An SVG or PNG and its Markdown then hold the whole design. Dropped on this page, they reopen this screen.", holds_link,
                toggle_link) }
            if state.is_link_current() { <Snippet name="Markdown" text={markdown(&state.heading(), &file_name, holds_link.then_some(&link))} /> }
            if let Some((number, props)) = &*job { <Job key={*number} ..props.clone() /> }
        </>
    }
}

fn switch(
    label: &'static str,
    help: &'static str,
    is_on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <label class="share-switch">
            <span>{ label }<small>{ help }</small></span>
            <button type="button" class="switch" role="switch" aria-label={label} aria-checked={is_on.to_string()} {onclick}><span class="knob" /></button>
        </label>
    }
}

fn gif_row(state: &State, choices: &UseStateHandle<Choices>, button: Html) -> Html {
    let mut sliders = state.sliders().shown();
    sliders.retain(|control| is_slider(control) && !is_locked(state.design(), &control.name));
    let chosen =
        choices.slider.as_deref().filter(|name| sliders.iter().any(|slider| slider.name == *name));
    let drags = sliders.into_iter().map(|slider| (slider.name, format!("Drag: {}", slider.label)));
    let options = drags.chain([(String::new(), "Playback".to_owned())]).collect();
    let choose = on_change(choices, |choices, name: String| {
        choices.slider = (!name.is_empty()).then_some(name);
    });
    let time_field = |label: &'static str, index: usize| {
        let value = choices.time_range[index].clone();
        let oninput = on_change(choices, move |choices, event: InputEvent| {
            choices.time_range[index] = input_value(&event);
        });
        html! { <label>{ label }{ " " }<input type="number" min="0" max={state.settings.duration().to_string()} step="any" {value} {oninput} />{ " s" }</label> }
    };
    html! {
        <div>
            <div class="share-row">{ labelled_dropdown("Animation", chosen.unwrap_or_default(), options, &choose) }{ button }</div>
            if chosen.is_none() { <div class="buttons film">{ time_field("Animate from", 0) }{ time_field("to", 1) }</div> }
        </div>
    }
}

/// An image that may link to the live run. The title stays text.
fn markdown(title: &str, file_name: &str, link: Option<&str>) -> String {
    let mut text = String::new();
    for letter in title.chars() {
        text.extend("\\[]<>`*_&|{}$~".contains(letter).then_some('\\'));
        text.push(if letter.is_control() { ' ' } else { letter });
    }
    let image = format!("![{text}]({file_name})");
    match link {
        Some(link) => format!("[{image}]({})", link.replace('(', "%28").replace(')', "%29")),
        None => image,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gif_plays_the_typed_times_if_they_are_within_the_run() {
        let motion = |times: [&str; 2]| playback(&times.map(str::to_owned), 30.0);
        assert!(motion(["12.0", "12.05"]) == Some(Motion::Playback(12.0, 12.05)));
        for times in [["", "5"], ["5", "5"], ["-1", "5"], ["1", "31"], ["NaN", "5"]] {
            assert!(motion(times).is_none(), "{times:?}");
        }
    }

    #[test]
    fn a_title_cannot_end_the_markdown_image() {
        assert_eq!(
            markdown("a](b)\n<i>", "a.svg", Some("/x(1)/?lab=start")),
            r"[![a\](b) \<i\>](a.svg)](/x%281%29/?lab=start)"
        );
        assert_eq!(markdown("a", "a.svg", None), "![a](a.svg)");
    }
}
