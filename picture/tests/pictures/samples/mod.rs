//! Synthetic systems and time series for the tests and the sample sheet.

pub(crate) mod series;
pub(crate) mod stretches;
pub(crate) mod system;
pub(crate) mod systems;

use netsplit_analysis::experiment::seeds::{Estimate, RunResults};
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::summary::{CheckOutcome, FaultSpan};
use netsplit_base::unit::Unit;
use netsplit_picture::chart::{self, ChartOptions, Style};
use netsplit_picture::diagram::{Marks, Selected};
use netsplit_picture::layout::Direction;
use netsplit_picture::scene::Scene;
use netsplit_picture::{sparkline, timeline};

use series::{
    chart_options, faults, freshness_curve, histogram, latency_chart, percentile_marks,
    responses_chart,
};
use systems::{
    chain, chain_with_faults, cycle, explicit_positions, fan_out, fifty_nodes, many_replicas,
    markup_in_names, ring, three_zones,
};

/// Every diagram, by name.
pub(crate) fn diagrams() -> Vec<(&'static str, Scene)> {
    let no_marks = Marks::default();
    let highlights = Marks {
        selected: Some(Selected::Node("cache".to_owned())),
        evidence_processes: vec![2, 6],
        interactive: true,
    };
    let across = Direction::Across;
    let down = Direction::Down;
    vec![
        ("chain", chain().draw_diagram(across, &no_marks)),
        ("chain-down", chain().draw_diagram(down, &no_marks)),
        ("trouble", chain_with_faults().draw_diagram(across, &highlights)),
        ("trouble-down", chain_with_faults().draw_diagram(down, &highlights)),
        ("fan-out", fan_out().draw_diagram(across, &no_marks)),
        ("fan-out-down", fan_out().draw_diagram(down, &no_marks)),
        ("zones", three_zones().draw_diagram(across, &no_marks)),
        ("zones-down", three_zones().draw_diagram(down, &no_marks)),
        ("ring", ring().draw_diagram(across, &no_marks)),
        ("ring-zones", ring().with_three_zones().draw_diagram(down, &no_marks)),
        ("cycle", cycle().draw_diagram(across, &no_marks)),
        ("cycle-down", cycle().draw_diagram(down, &no_marks)),
        ("placed", explicit_positions().draw_diagram(across, &no_marks)),
        ("hostile", markup_in_names().draw_diagram(across, &no_marks)),
        ("crowd-60", many_replicas(60).draw_diagram(across, &no_marks)),
        ("crowd-60-down", many_replicas(60).draw_diagram(down, &no_marks)),
        ("crowd-200", many_replicas(200).draw_diagram(across, &no_marks)),
        ("fifty", fifty_nodes().draw_diagram(across, &no_marks)),
        ("fifty-down", fifty_nodes().draw_diagram(down, &no_marks)),
    ]
}

/// Every chart, by name.
pub(crate) fn charts() -> Vec<(&'static str, Scene)> {
    [line_charts(), distributions(), strips()].concat()
}

fn line_charts() -> Vec<(&'static str, Scene)> {
    let faults = faults();
    let latency = latency_chart();
    let answers = responses_chart();
    let mut slower_run = latency.clone();
    for value in slower_run.lines.iter_mut().flat_map(|line| &mut line.values) {
        *value *= 1.6;
    }
    let defaults = chart_options(&faults);
    let log = ChartOptions { log: true, ..defaults };
    let with_baseline = ChartOptions { hidden: &[2], baseline: Some(&slower_run), ..defaults };
    let area_options = ChartOptions { style: Style::Area, ..defaults };
    let stacked_options = ChartOptions { style: Style::Stacked, ..defaults };
    let wide_options = ChartOptions { width: 1000.0, ..defaults };
    let tiny_options = ChartOptions { width: 120.0, height: 70.0, ..defaults };
    vec![
        ("lines", chart::draw(&latency, &defaults)),
        ("lines-log", chart::draw(&latency, &log)),
        ("lines-hidden", chart::draw(&latency, &with_baseline)),
        ("figure", chart::figure(&latency, &defaults)),
        ("areas", chart::draw(&latency, &area_options)),
        ("stack", chart::draw(&answers, &stacked_options)),
        ("wide", chart::draw(&answers, &wide_options)),
        ("tiny", chart::draw(&answers, &tiny_options)),
    ]
}

fn distributions() -> Vec<(&'static str, Scene)> {
    let data = histogram();
    let marks = percentile_marks();
    vec![
        ("histogram", chart::histogram(&data, None, 380.0, 180.0, &marks)),
        ("cdf", chart::cdf(&data, None, 380.0, 180.0, &marks)),
        ("curve", chart::curve(&freshness_curve(), 380.0, 180.0)),
        ("sweep", sweep_chart()),
        ("map", heat_map()),
    ]
}

/// A sweep whose latency spans several orders of magnitude, with one unmeasured value.
fn sweep_chart() -> Scene {
    let answers = RunResults {
        warnings: Vec::new(),
        metrics: Vec::new(),
        holds: vec![("p99 <= 250ms".to_owned(), CheckOutcome::Yes)],
    };
    let values = ["100/s", "200/s", "300/s", "400/s", "500/s"].map(str::to_owned);
    let mean = |value: f64| Estimate::of(&[value, 1.4 * value]);
    let means = [mean(0.02), None, mean(0.05), mean(0.4), mean(3.0)];
    let sweep = chart::Sweep {
        metric: "p99 latency",
        unit: Unit::Seconds,
        values: &values,
        means: &means,
        limits: &Threshold::on("p99", &answers),
        here: Some(2.5),
    };
    chart::sweep(&sweep, 380.0, 180.0)
}

/// A heat map over two settings, with one unmeasured cell.
fn heat_map() -> Scene {
    let answers = RunResults {
        warnings: Vec::new(),
        metrics: Vec::new(),
        holds: vec![("p99 <= 250ms".to_owned(), CheckOutcome::Yes)],
    };
    let across = ["100/s", "200/s", "300/s"];
    let up = ["1", "2"];
    let mean = |value: f64| Estimate::of(&[value]);
    let means = [mean(0.02), mean(0.3), None, mean(0.01), mean(0.02), mean(0.2)];
    let map = chart::Map {
        metric: "p99 latency",
        unit: Unit::Seconds,
        across: &across.map(str::to_owned),
        up: &up.map(str::to_owned),
        means: &means,
        limits: &Threshold::on("p99", &answers),
        here: (Some(1.0), Some(0.0)),
    };
    chart::map(&map, 380.0, 180.0)
}

fn strips() -> Vec<(&'static str, Scene)> {
    let faults = faults();
    let values = &latency_chart().lines[2].values;
    let spark = sparkline::draw(values, 120.0, 24.0, Some(0.41), &[(0.27, 0.47)]);
    vec![
        ("sparkline", spark),
        ("timeline", sample_timeline(860.0, 76.0, &faults)),
        ("timeline-phone", sample_timeline(390.0, 76.0, &faults)),
        ("timeline-low", sample_timeline(390.0, 62.0, &faults)),
    ]
}

fn sample_timeline(width: f64, height: f64, faults: &[FaultSpan]) -> Scene {
    timeline::draw(&timeline::TimelineOptions {
        width,
        height,
        duration: 30.0,
        cursor: 12.43,
        faults,
        cues: &[(5.0, "watch the queue".to_owned()), (20.3, "it heals".to_owned())],
        evidence: &[12.43],
        window: (3.0, 28.0),
    })
}
