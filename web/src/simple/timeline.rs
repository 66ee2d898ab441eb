//! The timeline row: the chart of the headline metric or the selected tile, with the faults and the earlier run. An open chart enlarges it.

use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::unit::Unit;
use netsplit_picture::chart::bounded::{PlottedLines, series_of};
use netsplit_session::screen::plot::Plot;
use netsplit_session::session::Outline;
use yew::prelude::*;

use super::plot;
use super::{figure_menu, stage};
use crate::evidence::charts::LargeChart;
use crate::playback::timeline::Track;
use crate::playback::{fault_handles, transport};
use crate::store::StateHandle;
use crate::ui::shared::Shared;
use netsplit_picture::chart::value_range::{self, Series, ValueRange};
use netsplit_scenario::scenario::Tab;

/// The maximum number of faults that are shaded on the timeline.
const MAX_FAULTS: usize = 60;

/// The maximum number of labels on the time axis.
const MAX_TICKS: u32 = 8;

pub(super) fn draw(state: &StateHandle, on_step: &Callback<bool>) -> Html {
    let Some(summary) = state.runs.summary() else {
        return html! { <section class="c-time" /> };
    };
    let chart = large_chart(state, summary);
    let class = classes!("c-time", chart.is_some().then_some("is-enlarged"));
    html! {
        <section {class} aria-label="Timeline">
            { transport::draw(state, on_step) }
            { chart.unwrap_or_else(|| small_chart(state, summary)) }
            { figure_menu::draw(state) }
        </section>
    }
}

/// The open chart, with the earlier run or the other design of a race dashed.
fn large_chart(state: &StateHandle, summary: &Shared<Summary>) -> Option<Html> {
    let has_room = !state.view.is_embed && !stage::has_side_pane(state);
    let id = state.panel.linked_chart().filter(|_| has_room && state.panel.tab() == Tab::Charts)?;
    let index = summary.charts.iter().position(|chart| chart.id == id)?;
    let rival = state.race.variants().iter().find_map(|variant| {
        let run = variant.run()?;
        let is_other = *run.design != **state.design() || run.seed != state.seed();
        is_other.then(|| (variant.name.clone(), run.summary.clone()))
    });
    let earlier = state.comparison_run().map(|run| ("before".to_owned(), run.summary.clone()));
    Some(html! {
        <LargeChart key={id} {index} summary={summary.clone()} dashed={rival.or(earlier)} outline={state.outline().clone()}
            cursor={state.clock_time()} dispatch={state.dispatcher()} />
    })
}

fn small_chart(state: &StateHandle, summary: &Shared<Summary>) -> Html {
    let cursor = state.playback.cursor();
    let duration = summary.duration;
    let runs: Vec<_> = state.shown_summaries().into_iter().cloned().collect();
    let plot = &state.screen.plot;
    let reference_summary = state.comparison_run().map(|reference| reference.summary.clone());
    let named = named_faults(&runs, cursor, state.screen.scorecard.is_some());
    let title = plot.as_ref().map_or("", |plot| &plot.title);
    let time = state.clock_time();
    let has_marks = state.layout.section().is_some() || state.is_editing();
    let handles = has_marks.then(|| {
        let windows = active_faults(std::slice::from_ref(summary));
        fault_handles::draw(summary, &windows, &state.dispatcher())
    });
    let chart = html! {
        <>
            <div class="c-course">
                <TimelinePlot runs={runs.clone()} {duration} earlier={reference_summary} plot={plot.clone()} />
                if has_marks { <Marks summary={summary.clone()} outline={state.outline().clone()} /> }
                <i class="c-cursor" style={format!("--at:{:.4}", time / duration)} />
            </div>
            <div class="c-axis" style={named.first().map(|fault| plot::span_style(fault.from / duration, fault.to / duration))}>
                <span>{ title }</span>
                { fault_names(&named, duration) }
            </div>
        </>
    };
    html! { <Track summary={summary.clone()} outline={state.outline().clone()} {cursor} {chart} handles={handles.unwrap_or_default()} dispatch={state.dispatcher()} /> }
}

/// The faults that the chart names, in order. An own design names all its incidents if they fit. Otherwise there is room for the latest at the cursor.
fn named_faults(runs: &[Shared<Summary>], cursor: f64, is_own: bool) -> Vec<&FaultSpan> {
    const MAX_NAMES: usize = 3;
    let faults = runs.iter().flat_map(|run| &run.faults);
    let mut faults: Vec<_> = faults.filter(|fault| fault.is_ever_active()).collect();
    netsplit_base::sort::by(&mut faults, |left, right| left.from.total_cmp(&right.from));
    if is_own && faults.len() <= MAX_NAMES {
        return faults;
    }
    let latest = faults.iter().rfind(|fault| (fault.from..fault.to).contains(&cursor));
    Vec::from_iter(latest.or(faults.first().filter(|_| is_own)).copied())
}

/// Each name takes the room up to the start of the next fault.
fn fault_names(faults: &[&FaultSpan], duration: f64) -> Html {
    let name = |(index, fault): (usize, &&FaultSpan)| {
        let next = faults.get(index + 1);
        let style = next.map(|next| plot::span_style(fault.from / duration, next.from / duration));
        html! { <span class="c-fault" {style}><i />{ &fault.label }</span> }
    };
    html! { if faults.is_empty() { <span class="c-fault" /> } else { { for faults.iter().enumerate().map(name) } } }
}

#[derive(Properties, PartialEq)]
struct MarksProps {
    summary: Shared<Summary>,
    outline: Shared<Outline>,
}

/// Marks the key moments and the violations on the time axis.
#[component]
fn Marks(props: &MarksProps) -> Html {
    let summary = &props.summary;
    let mark = |class: &'static str, at: f64, title: &str| {
        html! { <i {class} title={title.to_owned()} style={format!("--at:{:.4}", at / summary.duration)} /> }
    };
    let cues = props.outline.cues.iter().map(|(at, text)| mark("c-cue", *at, text));
    let evidence = summary.verdicts.iter().filter_map(|verdict| verdict.evidence.as_ref());
    let violations =
        evidence.map(|evidence| mark("c-cue is-violation", evidence.at, &evidence.says));
    cues.chain(violations).collect()
}

/// The faults that take effect in any of the runs, without duplicates.
fn active_faults(runs: &[Shared<Summary>]) -> Vec<&FaultSpan> {
    let mut distinct: Vec<&FaultSpan> = Vec::new();
    for fault in runs.iter().flat_map(|run| &run.faults) {
        if distinct.len() < MAX_FAULTS && fault.is_ever_active() && !distinct.contains(&fault) {
            distinct.push(fault);
        }
    }
    distinct
}

#[derive(Properties, PartialEq)]
struct TimelinePlotProps {
    /// One run, or the runs of a race.
    runs: Vec<Shared<Summary>>,
    duration: f64,
    earlier: Option<Shared<Summary>>,
    plot: Option<Plot>,
}

/// The line of each side, on one scale.
fn race_lines(plot: &Plot, sides: &[Shared<Summary>], duration: f64) -> Option<Html> {
    let unit = plot.series(sides.first()?)?.0.unit;
    let series = |run: &Shared<Summary>| plot.series(run).map(|line| series_of(line, duration));
    let lines: Vec<_> = sides.iter().map(|run| series(run).unwrap_or_default()).collect();
    let none = Series::new();
    let range = ValueRange::covering(unit, plot.better, [&lines.concat(), &none]);
    let plots = lines.iter().map(|points| plot::draw(points, &none, range));
    Some(plots.chain([plot::draw_scale(range, unit)]).collect())
}

/// The static part of the timeline, which does not depend on the cursor.
#[component]
fn TimelinePlot(props: &TimelinePlotProps) -> Html {
    let duration = props.duration;
    let lines = props.plot.as_ref().and_then(|plot| match &props.runs[..] {
        [run] => {
            let lines = PlottedLines::of(plot, run, props.earlier.as_deref())?;
            let bound = plot.bound.as_ref().map(|bound| plot::draw_bound(bound, &lines));
            let PlottedLines { unit, current, earlier, range } = lines;
            Some(html! { <>{ plot::draw(&current, &earlier, range) }{ plot::draw_scale(range, unit) }{ for bound }</> })
        }
        sides => race_lines(plot, sides, duration),
    });
    let step = value_range::round_up(duration / f64::from(MAX_TICKS), &[1.0, 2.0, 5.0]);
    let ticks =
        (0..MAX_TICKS).map(|index| f64::from(index) * step).filter(|at| *at < 0.98 * duration);
    let tick = |at: f64| html! { <span class="c-tick" aria-hidden="true" style={format!("--at:{:.4}", at / duration)}>{ value_range::format_axis_value(Unit::Seconds, at) }</span> };
    let faults = active_faults(&props.runs).into_iter();
    html! {
        <>
            <>{ for faults.map(|fault| html! { <i class="c-span" title={fault.label.clone()} style={plot::span_style(fault.from / duration, fault.to / duration)} /> }) }</>
            { lines.unwrap_or_default() }
            { ticks.map(tick).collect::<Html>() }
        </>
    }
}
