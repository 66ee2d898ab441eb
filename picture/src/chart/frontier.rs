//! The cost and latency frontier of an optimization, as a scatter plot.

use netsplit_analysis::experiment::optimize::{DesignResult, Outcome, Status};

use super::distribution::PlotArea;
use super::{GREEN, RED, YScale, legend, trace};
use crate::geometry::Point;
use crate::scene::{Element, Scene};
use crate::time_axis::LEFT;
use crate::typography::{Face, name};

/// The latency axis is logarithmic if the highest latency exceeds the lowest by more than this factor.
const LOG_SCALE_THRESHOLD: f64 = 10.0;

/// The marker shape and colour of each status.
const MARKERS: [(Status, usize, usize); 4] = [
    (Status::Confirmed, 2, GREEN),
    (Status::Unconfirmed, 0, 1),
    (Status::Failed, 1, RED),
    (Status::Inconclusive, 3, 2),
];

/// Plots an optimization's Pareto frontier and winning design, with cost on the x axis and latency on the y axis.
pub fn frontier(outcome: &Outcome, width: f64, height: f64) -> Scene {
    let (cost, cost_unit) = &outcome.cost_metric;
    let (latency, unit) = &outcome.latency_metric;
    let designs = outcome.frontier_with_winner();
    let points = designs.iter().filter_map(|design| design.point());
    let (costs, latencies): (Vec<_>, Vec<_>) = points.unzip();
    let area = PlotArea::covering(*cost_unit, &costs, width, height);
    let min_latency = latencies.iter().copied().fold(f64::INFINITY, f64::min);
    let is_log = latencies.iter().any(|latency| *latency > LOG_SCALE_THRESHOLD * min_latency);
    let scale = YScale::covering(*unit, latencies.into_iter(), is_log, area.y_range());
    let label = format!("Frontier of {} against {}", name(latency), name(cost));
    let mut scene = area.scene_with_axes(&label, &scale);
    let position = |design: &DesignResult| {
        let (cost, latency) = design.point()?;
        Some(Point::new(area.x(cost), scale.y(latency)))
    };
    let survivors = outcome.frontier.iter();
    let survivors = survivors.filter(|design| !design.status.is_rejected());
    let line = trace::polyline_path(&[survivors.filter_map(position).collect()]);
    scene.push(Element::path("p-trace p-baseline p-stroke-1", line));
    let mut legend_position = Point::new(LEFT, 11.0);
    for (status, shape, color) in MARKERS {
        let matching_designs = designs.iter().filter(|design| design.status == status);
        let markers = matching_designs.filter_map(|design| {
            let marker = trace::marker(shape, color, position(design)?);
            Some(marker.titled(design.label()))
        });
        let markers: Vec<_> = markers.collect();
        if !markers.is_empty() {
            let word = status.word();
            let [_, key, text] = legend::draw_entry(shape, color, legend_position, word.to_owned());
            scene.elements.extend([key, text]);
            scene.elements.extend(markers);
            legend_position.x += Face::Small.width(word) + 28.0;
        }
    }
    scene
}
