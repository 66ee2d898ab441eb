//! Metric tiles, each with a sparkline and the difference from the baseline.

use netsplit_analysis::internal::distinct;
use netsplit_base::summary::{Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_picture::sparkline;
use netsplit_scenario::internal::{bound_prefix, has_lower_bound, is_lower_bound};
use netsplit_session::internal::Point;
use yew::prelude::*;

use crate::browser;
use crate::store::{Action, Baseline, Dispatch, Tab};
use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

#[derive(Properties, PartialEq)]
pub(crate) struct TilesProps {
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// Ids of the metrics that the current step highlights.
    pub highlighted: Shared<Vec<String>>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// Ids of the metrics that the story shows first; empty for the default tiles.
    #[prop_or_default]
    pub featured: Vec<String>,
    /// The results before the last change, unless a run is pinned.
    #[prop_or_default]
    pub earlier: Option<Shared<Summary>>,
    /// `None` if there is no panel for the tiles to link to.
    pub dispatch: Option<Dispatch>,
}

/// Maximum number of tiles before the list is expanded.
pub(crate) const DEFAULT_TILES: usize = 6;

/// Height of a sparkline in pixels.
const SPARKLINE_HEIGHT: f64 = 22.0;

#[component]
pub(crate) fn Tiles(props: &TilesProps) -> Html {
    let shows_all = use_state(|| false);
    let metrics = &props.summary.metrics;
    let order = initial_tile_indices(metrics, &props.featured, &props.highlighted);
    let hidden_count = metrics.len() - order.len();
    let mut visible_indices = order;
    if *shows_all {
        let other_indices: Vec<_> =
            (0..metrics.len()).filter(|index| !visible_indices.contains(index)).collect();
        visible_indices.extend(other_indices);
    }
    let columns = format!("--tiles:{}", visible_indices.len().max(1));
    let visible_metrics = visible_indices.into_iter().map(|index| &metrics[index]);
    let toggle = {
        let shows_all = shows_all.clone();
        Callback::from(move |_: MouseEvent| shows_all.set(!*shows_all))
    };
    html! {
        <section class={classes!("tiles", shows_all.then_some("all"))} style={columns} aria-label="Metrics">
            { for visible_metrics.map(|metric| tile(metric, props)) }
            if hidden_count > 0 {
                <button type="button" class="more" aria-expanded={shows_all.to_string()} onclick={toggle}
                    aria-label={if *shows_all { "fewer metrics" } else { "more metrics" }}>
                    { if *shows_all { "fewer" } else { "more" } }
                </button>
            }
        </section>
    }
}

/// Returns the indices of the initially visible tiles: the story's metrics (or the defaults), plus the metrics that the current step highlights.
fn initial_tile_indices(
    metrics: &[Metric],
    featured: &[String],
    highlighted: &[String],
) -> Vec<usize> {
    let index_of = |id: &String| metrics.iter().position(|metric| metric.id == *id);
    let mut candidates: Vec<_> = featured.iter().filter_map(index_of).collect();
    if candidates.is_empty() {
        // Always include consumer lag. Requests still succeed while consumers fall behind, so no other tile would reveal it.
        let lag_index = metrics.iter().position(|metric| metric.id == "backlog");
        let lag_index = lag_index.filter(|index| *index >= DEFAULT_TILES);
        candidates.extend(
            (0..metrics.len().min(DEFAULT_TILES - usize::from(lag_index.is_some())))
                .chain(lag_index),
        );
    }
    candidates.extend(highlighted.iter().filter_map(index_of));
    let mut order = distinct(candidates);
    while order.len() > DEFAULT_TILES {
        let last_unhighlighted =
            order.iter().rposition(|index| !highlighted.contains(&metrics[*index].id));
        order.remove(last_unhighlighted.unwrap_or(DEFAULT_TILES));
    }
    order
}

fn tile(metric: &Metric, props: &TilesProps) -> Html {
    html! {
        <Tile key={metric.id.clone()} metric={metric.clone()} summary={props.summary.clone()} baseline={props.baseline.clone()}
            earlier={props.earlier.clone()} highlighted={props.highlighted.contains(&metric.id)} cursor={props.cursor} dispatch={props.dispatch.clone()} />
    }
}

#[derive(Properties, PartialEq)]
struct TileProps {
    metric: Metric,
    summary: Shared<Summary>,
    baseline: Option<Shared<Baseline>>,
    earlier: Option<Shared<Summary>>,
    highlighted: bool,
    cursor: f64,
    dispatch: Option<Dispatch>,
}

#[component]
fn Tile(props: &TileProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let metric = &props.metric;
    let id = format!("about-{}", metric.id);
    let summary = &props.summary;
    let (from, to) = summary.window;
    html! {
        <div class={classes!("tile", props.highlighted.then_some("pointed"))} data-metric={metric.id.clone()}>
            <button type="button" class="name" aria-describedby={id.clone()}>{ &metric.name }</button>
            <p class="value">{ value_with_previous(metric, props.earlier.as_deref(), None) }</p>
            <div class="trend"><div class="course" ref={node_ref}>{ draw_sparkline(props, width) }</div>{ breakdown_link(props) }</div>
            { baseline_difference(props) }
            <div class="tip" role="tooltip" {id}>
                <b>{ &metric.name }</b>
                <p>{ &metric.definition }</p>
                <p>{ format!("Measurement window: {from:.0} s to {to:.0} s.") }</p>
            </div>
        </div>
    }
}

/// Renders a metric's value, or its value at a slider's `point`, preceded by its value in the earlier run if there is one: `92.9 → 100 %`.
pub(crate) fn value_with_previous(
    metric: &Metric,
    before: Option<&Summary>,
    point: Option<&Point>,
) -> Html {
    let at_point = point.and_then(|point| {
        Some((*point.metric(&metric.id)?, point.lower_bounds.contains(&metric.id)))
    });
    let (now, is_bound) = at_point.unwrap_or((metric.value, is_lower_bound(metric)));
    let unit = metric.unit;
    // A truncated run covers another time range, so its values are not comparable.
    let before = before.filter(|run| run.truncated.is_none());
    let old_prefix =
        bound_prefix(before.is_some_and(|run| has_lower_bound(&run.metrics, &metric.id)));
    let before = before.map(|run| run.metric(&metric.id).and_then(|earlier| earlier.value));
    let parts = |value: Option<f64>| {
        value.map_or_else(|| ("\u{2013}".to_owned(), ""), |value| unit.parts(value))
    };
    let (number, symbol) = parts(now);
    let before = before.map(parts).map(|(old, old_symbol)| {
        if old_symbol == symbol || old_symbol.is_empty() {
            old
        } else {
            format!("{old} {old_symbol}")
        }
    });
    html! {
        <>
            if let Some(before) = before { <span class="was">{ old_prefix }{ before }{ " \u{2192} " }</span> }
            if is_bound { <small>{ bound_prefix(true) }</small> }
            <span class="v">{ number }</span>{ " " }<small>{ symbol }</small>
        </>
    }
}

/// The link from the p99 tile to the latency breakdown.
fn breakdown_link(props: &TileProps) -> Html {
    let line = props.metric.line.as_ref();
    let is_p99 = line.is_some_and(|(chart, line)| chart == "latency" && line == "p99");
    let Some(dispatch) = props.dispatch.clone().filter(|_| is_p99) else {
        return Html::default();
    };
    let open_breakdown = move |_: MouseEvent| {
        dispatch.dispatch(Action::Tab(Tab::Latencies));
        if let Some(panel) = browser::document().get_element_by_id("tab-body") {
            panel.scroll_into_view();
        }
    };
    html! {
        <button type="button" class="link" aria-controls="tab-body" aria-label={format!("{}: why?", props.metric.name)}
            onclick={open_breakdown}>{ "why?" }</button>
    }
}

/// Draws the sparkline, if the metric has a time series.
fn draw_sparkline(props: &TileProps, width: f64) -> Html {
    let summary = &props.summary;
    let line = summary.line_of(&props.metric).map(|(_, line)| line);
    let Some(line) = line.filter(|line| width > 0.0 && !line.values.is_empty()) else {
        return Html::default();
    };
    let run_fraction = |seconds: f64| seconds / summary.duration;
    let faults: Vec<_> = summary
        .faults
        .iter()
        .filter(|fault| fault.is_ever_active())
        .map(|fault| (run_fraction(fault.from), run_fraction(fault.to)))
        .collect();
    let scene = sparkline::draw(
        &line.values,
        width,
        SPARKLINE_HEIGHT,
        Some(run_fraction(props.cursor)),
        &faults,
    );
    scene::draw(&scene, vec![("aria-hidden", "true".to_owned())])
}

/// The difference from the baseline. It is not coloured, because one seed cannot show significance.
fn baseline_difference(props: &TileProps) -> Html {
    let metric = &props.metric;
    let baseline_result =
        props.baseline.as_ref().and_then(|baseline| baseline.summary.metric(&metric.id)?.value);
    let (Some(now), Some(baseline_value)) = (metric.value, baseline_result) else {
        return Html::default();
    };
    let was_bound = props
        .baseline
        .as_ref()
        .is_some_and(|baseline| has_lower_bound(&baseline.summary.metrics, &metric.id));
    let baseline_text = bound_prefix(was_bound).to_owned() + &metric.unit.print(baseline_value);
    if was_bound || is_lower_bound(metric) {
        return html! { <p class="d">{ format!("A: {baseline_text}") }</p> };
    }
    let change = now - baseline_value;
    let size = format_difference(metric.unit, change.abs());
    if change == 0.0 || size.starts_with("0 ") || size == "0" {
        return html! { <p class="d">{ "same as A" }</p> };
    }
    let sign = if change > 0.0 { "+" } else { "\u{2212}" };
    html! { <p class="d">{ format!("{sign}{size} (A: {baseline_text})") }</p> }
}

/// Formats a difference. Ratios use percentage points.
pub(crate) fn format_difference(unit: Unit, size: f64) -> String {
    match unit {
        Unit::Share => format!("{:.2} pts", size * 100.0),
        Unit::Seconds | Unit::PerSecond | Unit::Count | Unit::Times | Unit::Dollars => {
            unit.print(size)
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
    use netsplit_model::presets;

    use super::*;

    #[test]
    fn the_story_chooses_the_tiles_and_a_step_adds_its_highlights() {
        let run = experiment::run(&presets::first().document(), 1).unwrap();
        let metrics = run.summary.metrics;
        let ids = |indices: &[usize]| -> Vec<_> {
            indices.iter().map(|index| metrics[*index].id.clone()).collect()
        };
        assert_eq!(initial_tile_indices(&metrics, &[], &[]), [0, 1, 2, 3, 4, 5]);
        assert_eq!(initial_tile_indices(&metrics, &ids(&[7, 2]), &[]), [7, 2]);
        assert_eq!(initial_tile_indices(&metrics, &ids(&[7, 2]), &ids(&[2, 0])), [7, 2, 0]);
        assert_eq!(initial_tile_indices(&metrics, &[], &ids(&[7, 5])), [0, 1, 2, 3, 5, 7]);
        assert_eq!(
            initial_tile_indices(&metrics, &["unknown".to_owned()], &[]).len(),
            DEFAULT_TILES
        );
    }
}
