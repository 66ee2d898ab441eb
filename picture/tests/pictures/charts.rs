//! Properties of every chart and timeline, whatever the values and the sizes are.

use crate::samples;

use crate::markup::{EDGE_CASE_NAMES, assert_labels_fit, assert_well_formed, visit_elements};
use crate::samples::series;
use crate::samples::stretches::time_range_scenes;
use crate::samples::system::Rng;
use netsplit_base::summary::{Chart, Curve, FaultSpan, Histogram, Line};
use netsplit_base::unit::Unit;
use netsplit_picture::STYLE;
use netsplit_picture::chart::{self, ChartOptions, Style};
use netsplit_picture::scene::Shape;
use netsplit_picture::svg;
use netsplit_picture::timeline::{self, TimelineOptions};

#[test]
fn every_class_of_a_shape_is_in_the_style_sheet() {
    let scenes = [samples::diagrams(), samples::charts(), time_range_scenes()].concat();
    for (name, scene) in &scenes {
        visit_elements(&scene.elements, &mut |element| {
            if matches!(element.shape, Shape::Group(_)) {
                return;
            }
            let attributes = element.attributes();
            let classes = attributes.iter().filter(|(name, _)| *name == "class");
            for class in classes.flat_map(|(_, classes)| classes.split(' ')) {
                assert!(has_rule(class), "{name}: {class}");
            }
        });
    }
}

fn has_rule(class: &str) -> bool {
    STYLE.contains(&format!(".{class} ")) || STYLE.contains(&format!(".{class},"))
}

/// The samples draw neither a waterfall nor every kind of counterexample.
#[test]
fn every_class_of_a_waterfall_or_a_counterexample_is_in_the_style_sheet() {
    for source in [include_str!("../../src/waterfall.rs"), include_str!("../../src/excerpt.rs")] {
        let shapes =
            ["rect", "path", "stroke", "circle", "words"].map(|shape| format!("::{shape}(\""));
        let calls = shapes.iter().flat_map(|shape| source.split(shape).skip(1));
        let classes: Vec<_> = calls.filter_map(|call| call.split(['"', ' ']).next()).collect();
        assert!(classes.len() > 1);
        for class in classes {
            assert!(has_rule(class), "{class}");
        }
    }
}

/// A chart with random values, including NaN and infinity.
fn random_chart(seed: u64) -> Chart {
    let mut rng = Rng(seed);
    let units =
        [Unit::Share, Unit::Seconds, Unit::PerSecond, Unit::Count, Unit::Times, Unit::Dollars];
    let magnitude = libm::pow(10.0, 12.0 * rng.next_fraction() - 6.0);
    let mut line = || Line {
        name: EDGE_CASE_NAMES[rng.next_below(8) as usize].to_owned(),
        values: (0..rng.next_below(9000))
            .map(|_| match rng.next_below(40) {
                0 => f64::NAN,
                1 => f64::INFINITY,
                2 => -magnitude,
                _ => magnitude * rng.next_fraction(),
            })
            .collect(),
    };
    Chart {
        id: String::new(),
        title: "Any".to_owned(),
        unit: units[(seed % 6) as usize],
        bin: 0.01,
        window: 0.05,
        lines: vec![line(), line(), line()],
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_chart_is_well_formed_with_labels_in_bounds() {
    let unbounded_fault = FaultSpan {
        origin: 0,
        label: "a fault with a label that is rather long".to_owned(),
        from: f64::NEG_INFINITY,
        to: f64::NAN,
    };
    let faults = [series::faults(), vec![unbounded_fault]].concat();
    for seed in 0..24 {
        let chart = random_chart(seed);
        for (width, height) in [(150.0, 60.0), (390.0, 160.0), (1200.0, 300.0)] {
            let options = ChartOptions {
                width,
                height,
                cursor: Some(seed as f64),
                duration: [30.0, 0.004, 3600.0, f64::NAN][(seed % 4) as usize],
                window: (2.0, 28.0),
                faults: &faults,
                log: seed.is_multiple_of(2),
                style: [Style::Line, Style::Area, Style::Stacked][(seed % 3) as usize],
                baseline: Some(&chart),
                ..ChartOptions::default()
            };
            let case = format!("seed {seed}, {width} px");
            for scene in [chart::draw(&chart, &options), chart::figure(&chart, &options)] {
                assert_well_formed(&case, &scene);
                assert_labels_fit(&case, &scene);
            }
            let scene = timeline::draw(&TimelineOptions {
                width,
                height: 76.0,
                duration: options.duration,
                cursor: seed as f64,
                faults: &faults,
                cues: &[(1.0, "look".to_owned())],
                evidence: &[2.0, f64::NAN],
                window: options.window,
            });
            assert_well_formed(&case, &scene);
            assert_labels_fit(&case, &scene);
        }
    }
}

#[test]
fn the_model_prediction_is_drawn_beside_a_curve() {
    let line_counts = |curve: &Curve| {
        let svg = svg::to_text(&chart::curve(curve, 390.0, 160.0));
        ["p-trace", "p-baseline"].map(|class| svg.matches(class).count())
    };
    assert_eq!(line_counts(&series::freshness_curve()), [2, 1]);
    let without_prediction = Curve { expected: None, ..series::freshness_curve() };
    assert_eq!(line_counts(&without_prediction), [1, 0]);
}

#[test]
fn distribution_labels_stay_in_bounds() {
    let data = series::histogram();
    let marks = series::percentile_marks();
    let extreme_curve = Curve {
        x: Unit::Count,
        unit: Unit::PerSecond,
        points: vec![(0.0, 1e9), (f64::NAN, 1.0), (1e-9, f64::INFINITY), (1e12, -4.0)],
        ..series::freshness_curve()
    };
    for width in [140.0, 390.0, 900.0] {
        for scene in [
            chart::histogram(&data, None, width, 160.0, &marks),
            chart::cdf(&data, None, width, 160.0, &marks),
            chart::histogram(&data, Some(&data), width, 160.0, &marks),
            chart::cdf(&Histogram::default(), Some(&data), width, 160.0, &marks),
            chart::histogram(&Histogram::default(), None, width, 160.0, &[]),
            chart::cdf(&Histogram::default(), None, width, 160.0, &marks),
            chart::curve(&series::freshness_curve(), width, 160.0),
            chart::curve(&extreme_curve, width, 160.0),
        ] {
            assert_well_formed("distribution", &scene);
            assert_labels_fit("distribution", &scene);
        }
    }
}

#[test]
fn successes_are_green_and_failures_red_in_any_position() {
    use netsplit_labs::presets;
    use netsplit_scenario::runner;
    let run = runner::run(&presets::first().document(), 1).expect("the first lab runs");
    let mut seen_colors = Vec::new();
    for chart_data in &run.summary.charts {
        for (index, line) in chart_data.lines.iter().enumerate() {
            let color = netsplit_picture::chart::color(chart_data, index);
            assert_eq!(color == 3, line.name == "success", "{}", line.name);
            let is_bad = ["failure", "stale", "down"].contains(&line.name.as_str());
            assert_eq!(color == 7, is_bad, "{}", line.name);
            seen_colors.push(color);
        }
    }
    assert!(seen_colors.contains(&3) && seen_colors.contains(&7));
}
