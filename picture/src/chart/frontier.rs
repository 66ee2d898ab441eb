//! The cost and latency frontier of an optimization, as a scatter plot.

use netsplit_analysis::experiment::optimize::{DesignResult, Outcome, Status};

use super::distribution::PlotArea;
use super::{GREEN, RED, Scale, legend, trace};
use crate::geometry::Point;
use crate::lettering::{Face, name};
use crate::scene::{Element, Scene};
use crate::time_axis::LEFT;

/// Ratio of the highest latency to the lowest from which that axis is logarithmic.
const LOG_RATIO: f64 = 10.0;

/// The marker shape and colour of each status.
const MARKERS: [(Status, usize, usize); 4] = [
    (Status::Confirmed, 2, GREEN),
    (Status::Unconfirmed, 0, 1),
    (Status::Failed, 1, RED),
    (Status::Inconclusive, 3, 2),
];

/// Plots an optimization's Pareto frontier and winning design, with cost on the x axis and latency on the y axis.
pub fn frontier(outcome: &Outcome, width: f64, height: f64) -> Scene {
    let ((cost, cost_unit), (latency, unit)) = (&outcome.cost_metric, &outcome.latency_metric);
    let designs = outcome.frontier_with_winner();
    let points = designs.iter().filter_map(|design| design.point());
    let (costs, latencies): (Vec<_>, Vec<_>) = points.unzip();
    let sheet = PlotArea::over(*cost_unit, &costs, width, height);
    let lowest = latencies.iter().copied().fold(f64::INFINITY, f64::min);
    let is_log = latencies
        .iter()
        .any(|latency| *latency > LOG_RATIO * lowest);
    let scale = Scale::over(*unit, latencies.into_iter(), is_log, sheet.heights());
    let label = format!("Frontier of {} against {}", name(latency), name(cost));
    let mut scene = sheet.scene(&label, &scale);
    let position = |design: &DesignResult| {
        let (cost, latency) = design.point()?;
        Some(Point::new(sheet.x(cost), scale.y(latency)))
    };
    let survivors = outcome.frontier.iter();
    let survivors = survivors.filter(|design| !design.status.is_rejected());
    let line = trace::outline(&[survivors.filter_map(position).collect()]);
    scene.push(Element::path("p-trace p-baseline p-stroke-1", line));
    let mut at = Point::new(LEFT, 11.0);
    for (status, shape, color) in MARKERS {
        let with_status = designs.iter().filter(|design| design.status == status);
        let markers = with_status.filter_map(|design| {
            let marker = trace::marker(shape, color, position(design)?);
            Some(marker.titled(design.label()))
        });
        let markers: Vec<_> = markers.collect();
        if !markers.is_empty() {
            let word = status.word();
            let [_, key, text] = legend::entry(shape, color, at, word.to_owned());
            scene.elements.extend([key, text]);
            scene.elements.extend(markers);
            at.x += Face::Small.width(word) + 28.0;
        }
    }
    scene
}
