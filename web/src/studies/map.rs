//! A two-parameter sweep, drawn as a heatmap. Clicking a cell sets both controls.

use netsplit_analysis::experiment::seeds::Estimate;
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::summary::Metric;
use netsplit_picture::chart;
use yew::prelude::*;

use super::samples::Samples;
use super::sweep::{means, metric_options, slider_options, truncation_warning, use_sweep};
use super::{
    StudyCardProps, selection_handlers, status_with_button, use_is_current, use_scroll_into_view,
};
use crate::store::{Action, Dispatch, Topic};
use crate::ui::size::use_size;
use crate::ui::{labelled_dropdown, scene};

/// The number of seeds for each pair of values.
const SEEDS_PER_CELL: u32 = 3;

/// Height of the map in pixels.
const HEIGHT: f64 = 300.0;

#[component]
pub(crate) fn Map(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let pairs = use_memo(study.number, |_| match &study.topic {
        Topic::Map(names) => crate::studies::state::HeatmapAxes::new(&study.design, names),
        _ => None,
    });
    let pairs = (*pairs).as_ref();
    let sweeps = pairs.map_or_else(Vec::new, |pairs| vec![&pairs.up, &pairs.across]);
    let is_current = use_is_current(props, &sweeps);
    let new_samples = || {
        let designs = pairs.map(|pairs| pairs.designs(&study.design));
        Samples::new(designs.unwrap_or_default(), SEEDS_PER_CELL)
    };
    let (work, choose_metric) = use_sweep(study.number, new_samples, is_current);
    let samples = work.task.borrow();
    let first_run = samples.first_result();
    let card_ref = use_scroll_into_view(study.number, first_run.is_some());
    let Some(pairs) = pairs else {
        return html! { <p class="hint" ref={card_ref}>{ "A two-parameter sweep needs two different parameters that have sliders in the Controls panel." }</p> };
    };
    let metric = samples.selected_metric();
    let names = [&pairs.across, &pairs.up].map(|sweep| sweep.control.name.clone());
    let select_parameter = |axis: usize| {
        let names = names.clone();
        props.dispatch.callback(move |name| {
            let mut names = names.clone();
            names[axis] = name;
            Action::Study(Some(Topic::Map(names)))
        })
    };
    html! {
        <div ref={card_ref}>
            <div class="tools">
                { labelled_dropdown("X axis", &names[0], slider_options(props), &select_parameter(0)) }
                { labelled_dropdown("Y axis", &names[1], slider_options(props), &select_parameter(1)) }
                if let Some((first_run, metric)) = first_run.zip(metric) {
                    { labelled_dropdown("Metric", &metric.id, metric_options(first_run), &choose_metric) }
                }
            </div>
            { status_with_button(props, &work, is_current) }
            { truncation_warning(&samples) }
            if let Some((first_run, metric)) = first_run.zip(metric) {
                <Heatmap pairs={pairs.clone()} metric={samples.charted(metric)} means={means(&samples, &metric.id)}
                    limits={Threshold::on(&metric.id, first_run)} here={pairs.fractional_indices(&props.design)} dispatch={props.dispatch.clone()} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct HeatmapProps {
    pairs: crate::studies::state::HeatmapAxes,
    metric: Metric,
    means: Vec<Option<Estimate>>,
    limits: Vec<Threshold>,
    /// Fractional indices of the design's values on both axes.
    here: (Option<f64>, Option<f64>),
    dispatch: Dispatch,
}

#[component]
fn Heatmap(props: &HeatmapProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let x_axis = &props.pairs.across;
    let y_axis = &props.pairs.up;
    let map = chart::Map {
        metric: &props.metric.name,
        unit: props.metric.unit,
        across: &x_axis.values,
        up: &y_axis.values,
        means: &props.means,
        limits: &props.limits,
        here: props.here,
    };
    let dispatch = props.dispatch.clone();
    let names = [x_axis, y_axis].map(|sweep| sweep.control.name.clone());
    let (onclick, onkeydown) = selection_handlers(move |pair| {
        if let Some((x_value, y_value)) = pair.split_once('|') {
            let [x_name, y_name] = names.clone();
            let settings = vec![(x_name, x_value.to_owned()), (y_name, y_value.to_owned())];
            dispatch.dispatch(Action::TryPoint(settings));
        }
    });
    let slo_names =
        props.limits.iter().map(|limit| limit.want.as_str()).collect::<Vec<_>>().join(", ");
    html! {
        <>
            <div class="map" ref={node_ref} {onclick} {onkeydown}>
                if width > 0.0 {
                    { scene::draw(chart::map(&map, width, HEIGHT), Vec::new()) }
                }
            </div>
            if !slo_names.is_empty() {
                <p class="tips">{ format!("Crossed-out cells fail an SLO: {slo_names}.") }</p>
            }
            <p class="hint">{ format!("Each cell shows the mean of {SEEDS_PER_CELL} runs with different seeds. Select a cell to apply its two parameter values to the scenario.") }</p>
        </>
    }
}
