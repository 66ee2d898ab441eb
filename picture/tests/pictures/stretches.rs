//! Properties of every picture of a time range, for any content and width.

use crate::markup::{assert_labels_fit, assert_well_formed, text_bounds, visit_elements};
use crate::samples::{series, stretches, systems};
use netsplit_base::summary::FaultSpan;
use netsplit_picture::operations::{self, Highlight};
use netsplit_picture::scene::{Scene, Shape};
use netsplit_picture::time_range::TimeRangeOptions;
use netsplit_picture::{space_time, state_timelines};

/// Checks a picture at many widths and time ranges, including ranges without any sample data.
fn check_all_sizes(draw: impl Fn(&TimeRangeOptions<'_>) -> Scene) {
    let endless_fault = FaultSpan {
        origin: 0,
        label: "a fault without an end".to_owned(),
        from: f64::NEG_INFINITY,
        to: f64::INFINITY,
    };
    let faults = [series::faults(), vec![endless_fault]].concat();
    for width in [150.0, 390.0, 860.0, 1600.0] {
        for (from, to) in [(12.4, 12.6), (12.431, 12.432), (0.0, 30.0), (29.0, 30.0)] {
            let options = TimeRangeOptions {
                width,
                from,
                to,
                cursor: Some(12.43),
                faults: &faults,
                interactive: true,
            };
            let scene = draw(&options);
            let case = format!("{width} px, {from} s to {to} s");
            assert_well_formed(&case, &scene);
            assert_labels_fit(&case, &scene);
        }
    }
}

#[test]
fn operations_are_well_formed_and_their_labels_do_not_overlap() {
    let history = stretches::operations();
    let highlight = Highlight { evidence: &[4, 5], chosen: Some(6) };
    check_all_sizes(|options| operations::draw(&history, highlight, options));
}

#[test]
fn messages_stay_within_the_plot() {
    let evidence = stretches::process_evidence();
    let topology = systems::chain().topology;
    for has_selection in [false, true] {
        let diagram = stretches::space_time(has_selection);
        check_all_sizes(|options| {
            let scene = space_time::draw(&topology, &diagram, Some(&evidence), options);
            let axis = options.axis();
            visit_elements(&scene.elements, &mut |element| {
                if let (Shape::Line { from, to }, true) =
                    (&element.shape, element.class.starts_with("p-reach"))
                {
                    let plot_range = axis.left - 0.01..=axis.right + 0.01;
                    assert!(plot_range.contains(&from.x) && plot_range.contains(&to.x));
                }
            });
            scene
        });
    }
}

#[test]
fn state_timelines_are_well_formed() {
    for width in [150.0, 390.0, 1600.0] {
        let scene = state_timelines::draw(
            &stretches::state_timeline(),
            width,
            30.0,
            &series::faults(),
            Some(3.0),
        );
        assert_well_formed("state_timelines", &scene);
        assert!(text_bounds(&scene).iter().all(|(start, end, ..)| *start >= 0.0 && *end <= width));
    }
}

#[test]
fn exactly_one_part_is_a_tab_stop() {
    let topology = systems::chain().topology;
    let options = TimeRangeOptions {
        width: 860.0,
        from: 12.4,
        to: 12.6,
        cursor: None,
        faults: &[],
        interactive: true,
    };
    let history = stretches::operations();
    let diagram = stretches::space_time(true);
    for scene in [
        operations::draw(&history, Highlight::default(), &options),
        space_time::draw(&topology, &diagram, None, &options),
    ] {
        let mut tab_stops = 0;
        let mut parts = 0;
        visit_elements(&scene.elements, &mut |element| {
            if let Shape::Group(group) = &element.shape {
                parts += usize::from(group.role == Some("button"));
                tab_stops += usize::from(group.tabindex == Some(0));
            }
        });
        assert!(parts > 20, "{parts} parts");
        assert_eq!(tab_stops, 1);
    }
}
