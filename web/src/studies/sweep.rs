//! A parameter sweep: one metric over a control's range. Clicking a point sets the control.

use netsplit_analysis::experiment::seeds::{Estimate, RunResults};
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::summary::Metric;
use netsplit_picture::chart;
use yew::prelude::*;

use super::samples::Samples;
use super::state::sliders;
use super::{
    StudyCardProps, TaskHandle, selection_handlers, shell_quote, status_with_button,
    use_is_current, use_links, use_scroll_into_view, use_task,
};
use crate::controls::field::with_percent_sign;
use crate::store::{self, Action, Dispatch, Range, Topic};
use crate::ui::copy::Snippet;
use crate::ui::size::use_size;
use crate::ui::{input_value, labelled_dropdown, scene};

/// Numbers of seeds to choose from.
const SEED_OPTIONS: [u32; 4] = [store::SEEDS, 30, 100, 300];

/// Height of the chart in pixels.
const HEIGHT: f64 = 230.0;

#[component]
pub(crate) fn Sweep(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let links = use_links(study);
    let range = match &study.topic {
        Topic::Sweep(range) => range.clone(),
        _ => Range::default(),
    };
    let swept =
        use_memo(study.number, |_| crate::studies::state::Sweep::new(&study.design, &range));
    let sweeps: Vec<_> = swept.iter().collect();
    let is_current = use_is_current(props, &sweeps);
    let new_samples = || {
        let designs = swept.as_ref().as_ref();
        let designs = designs.map(|swept| swept.designs(&study.design));
        Samples::new(designs.unwrap_or_default(), range.seeds())
    };
    let (work, choose_metric) = use_sweep(study.number, new_samples, is_current);
    let samples = work.task.borrow();
    let first_run = samples.first_result();
    let card_ref = use_scroll_into_view(study.number, first_run.is_some());
    let Some(swept) = &*swept else {
        return html! { <p class="hint" ref={card_ref}>{ "A sweep varies a parameter that has a slider, but this scenario has no sliders. Select a node or call in the diagram to edit its parameters." }</p> };
    };
    let metric = samples.selected_metric();
    let select_control = props.dispatch.callback(|name| {
        Action::Study(Some(Topic::Sweep(Range { control: Some(name), ..Range::default() })))
    });
    html! {
        <div ref={card_ref}>
            <div class="tools">
                { labelled_dropdown("Control", &swept.control.name, slider_options(props), &select_control) }
                { second_control_picker(props, &swept.control.name) }
                <RangeFields range={range.clone()} swept={swept.clone()} dispatch={props.dispatch.clone()} />
                if let Some((first_run, metric)) = first_run.zip(metric) {
                    { labelled_dropdown("Metric", &metric.id, metric_options(first_run), &choose_metric) }
                }
            </div>
            { status_with_button(props, &work, is_current) }
            { validation_errors(swept, &samples) }
            { truncation_warning(&samples) }
            if let Some((first_run, metric)) = first_run.zip(metric) {
                <SweepChart swept={swept.clone()} metric={samples.charted(metric)} means={means(&samples, &metric.id)}
                    findings={describe_passing_values(&samples, &swept.values, &metric.id, &Threshold::on(&metric.id, first_run))}
                    limits={Threshold::on(&metric.id, first_run)} here={swept.fractional_index(&props.design)} seeds={range.seeds()} dispatch={props.dispatch.clone()} />
            }
            if let (Some(link), Some(metric)) = (links.last(), metric) {
                <Snippet name="CLI command" text={cli_command(link, swept, metric, range.seeds())} />
            }
        </div>
    }
}

/// Runs a sweep for one metric. The returned callback selects another metric, and the selection carries over to later sweeps.
#[hook]
pub(crate) fn use_sweep(
    number: u32,
    new_samples: impl FnOnce() -> Samples,
    is_current: bool,
) -> (TaskHandle<Samples>, Callback<String>) {
    let selected_metric = use_mut_ref(|| None::<String>);
    let metric = selected_metric.borrow().clone();
    let task_handle = use_task(number, move || new_samples().for_one_metric(metric), is_current);
    let samples = task_handle.task.clone();
    let restart = task_handle.restart.clone();
    let choose = Callback::from(move |id: String| {
        samples.borrow_mut().choose_metric(&id);
        selected_metric.replace(Some(id));
        restart.emit(());
    });
    (task_handle, choose)
}

pub(crate) fn metric_options(answers: &RunResults) -> Vec<(String, String)> {
    let metrics = answers.metrics.iter();
    metrics.map(|metric| (metric.id.clone(), metric.name.clone())).collect()
}

pub(crate) fn slider_options(props: &StudyCardProps) -> Vec<(String, String)> {
    let controls = sliders(&props.design).into_iter();
    controls.map(|control| (control.name, control.label)).collect()
}

/// Returns one sentence per SLO that states the values at which it passes. A mean within the threshold does not count as a pass if any of its runs is
/// inconclusive.
fn describe_passing_values(
    samples: &Samples,
    values: &[String],
    id: &str,
    limits: &[Threshold],
) -> Vec<String> {
    let describe = |limit: &Threshold| {
        let mut means = means(samples, id);
        for (design, mean) in means.iter_mut().enumerate() {
            let is_inconclusive = samples.results_for(design).any(|run| limit.is_inconclusive(run));
            mean.take_if(|estimate| is_inconclusive && limit.holds(estimate.mean));
        }
        limit.says(values, &means)
    };
    limits.iter().map(describe).collect()
}

pub(crate) fn means(samples: &Samples, id: &str) -> Vec<Option<Estimate>> {
    let mean = |design| Estimate::of_metric(id, samples.results_for(design));
    (0..samples.design_count()).map(mean).collect()
}

#[derive(Properties, PartialEq)]
struct RangeFieldsProps {
    range: Range,
    swept: crate::studies::state::Sweep,
    dispatch: Dispatch,
}

/// The fields for the bounds and the number of seeds.
#[component]
fn RangeFields(props: &RangeFieldsProps) -> Html {
    let error = use_state(|| None::<String>);
    let start_sweep = {
        let dispatch = props.dispatch.clone();
        move |range| dispatch.dispatch(Action::Study(Some(Topic::Sweep(range))))
    };
    let bound_field = |side: usize, label: &'static str| {
        let values = &props.swept.values;
        let default_bound = if side == 0 { values.first() } else { values.last() };
        let start_sweep = start_sweep.clone();
        let error = error.clone();
        let range = props.range.clone();
        let sweep = props.swept.clone();
        let onchange = move |event: Event| {
            let text = with_percent_sign(&sweep.control, input_value(&event));
            let problem = sweep.validate_bound(&text).err();
            if problem.is_none() {
                let mut range = range.clone();
                range.control = Some(sweep.control.name.clone());
                range.ends[side] = Some(text);
                start_sweep(range);
            }
            error.set(problem);
        };
        html! { <label>{ label }{ " " }<input type="text" size="7" value={default_bound.cloned()} {onchange} /></label> }
    };
    let set_seeds = {
        let start_sweep = start_sweep.clone();
        let range = props.range.clone();
        Callback::from(move |text: String| {
            let seeds = text.parse().ok();
            start_sweep(Range { seeds, ..range.clone() });
        })
    };
    let seed_options = SEED_OPTIONS.map(|count| (count.to_string(), count.to_string()));
    html! {
        <>
            { bound_field(0, "from") }
            { bound_field(1, "to") }
            { labelled_dropdown("Seeds", &props.range.seeds().to_string(), seed_options.into(), &set_seeds) }
            if let Some(problem) = &*error {
                <p class="refused" role="alert">{ problem }</p>
            }
        </>
    }
}

/// Selects a second control for a two-parameter sweep.
fn second_control_picker(props: &StudyCardProps, first_control: &str) -> Html {
    let mut options = slider_options(props);
    options.retain(|(name, _)| name != first_control);
    if options.is_empty() {
        return Html::default();
    }
    options.insert(0, (String::new(), "none".to_owned()));
    let first_control = first_control.to_owned();
    let choose = props
        .dispatch
        .callback(move |name| Action::Study(Some(Topic::Map([first_control.clone(), name]))));
    labelled_dropdown("Second control", "", options, &choose)
}

fn validation_errors(sweep: &crate::studies::state::Sweep, samples: &Samples) -> Html {
    let values = sweep.values.iter().enumerate();
    let errors =
        values.filter_map(|(design, value)| Some((value, samples.validation_error(design)?)));
    html! {
        { for errors.map(|(value, message)| html! {
            <p key={value.clone()} class="refused" role="alert">{ format!("The scenario is invalid when the swept parameter is set to {value}. {message}") }</p>
        }) }
    }
}

/// Renders a warning if any runs were truncated, because the affected designs have no means.
pub(crate) fn truncation_warning(samples: &Samples) -> Html {
    let count = samples.truncated_count();
    html! {
        if count > 0 {
            <p class="refused" role="alert">
                { format!("Some results are inconclusive because runs were truncated at the browser's resource limits (truncated runs: {count}). Shorten the scenario's duration, or run the sweep with `netsplit sweep`.") }
            </p>
        }
    }
}

fn cli_command(
    link: &str,
    sweep: &crate::studies::state::Sweep,
    metric: &Metric,
    seeds: u32,
) -> String {
    let name = &sweep.control.name;
    let values = sweep.values.join(",");
    format!(
        "netsplit sweep {} --over {} --metric {} --seeds {seeds}",
        shell_quote(link),
        shell_quote(&format!("{name}={values}")),
        shell_quote(&metric.id)
    )
}

#[derive(Properties, PartialEq)]
struct SweepChartProps {
    swept: crate::studies::state::Sweep,
    metric: Metric,
    means: Vec<Option<Estimate>>,
    limits: Vec<Threshold>,
    findings: Vec<String>,
    /// Fractional index of the design's value: 1.5 is midway between the second and third values.
    here: Option<f64>,
    seeds: u32,
    dispatch: Dispatch,
}

#[component]
fn SweepChart(props: &SweepChartProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let values = &props.swept.values;
    let sweep = chart::Sweep {
        metric: &props.metric.name,
        unit: props.metric.unit,
        values,
        means: &props.means,
        limits: &props.limits,
        here: props.here,
    };
    let dispatch = props.dispatch.clone();
    let name = props.swept.control.name.clone();
    let (onclick, onkeydown) = selection_handlers(move |text| {
        dispatch.dispatch(Action::TryPoint(vec![(name.clone(), text)]));
    });
    html! {
        <>
            <div class="course" ref={node_ref} {onclick} {onkeydown}>
                if width > 0.0 {
                    { scene::draw(chart::sweep(&sweep, width, HEIGHT), Vec::new()) }
                }
            </div>
            { for props.findings.iter().map(|text| html! { <p class="tips">{ text }</p> }) }
            <p class="hint">{ format!("Each point shows the mean of {} runs with different seeds, and its 95 % confidence interval. Select a point to apply its parameter value to the scenario.", props.seeds) }</p>
        </>
    }
}
