//! A space-time diagram: a line for each process, slanted messages between them, and what happened on the lines.
//!
//! Delivered messages end in an arrowhead and lost ones in a cross. Messages still in flight at the end of the run are dashed. Request
//! events are circles, state machine events are diamonds, and crashes and pauses are spans. If there are too many messages to draw, a
//! histogram at the top counts them all.

mod legend;
mod lines;
mod marks;
mod messages;
mod traffic;

use netsplit_analysis::views::{CausalRelation, SpaceTime};
use netsplit_base::params::counted;
use netsplit_base::summary::Evidence;
use netsplit_base::topology::Topology;

use crate::geometry::{Point, Rect};
use crate::scene::{Element, Scene};
use crate::time_axis::TimeAxis;
use crate::time_range::{FOOTER_HEIGHT, HEADER_HEIGHT, TimeRangeOptions};
use lines::Lifelines;

/// The height of one row of the legend.
const LEGEND_ROW_HEIGHT: f64 = 20.0;

/// Draws a space-time (Lamport) diagram, optionally highlighting the parts involved in a check's violation. The height
/// depends on the number of processes.
pub fn draw(
    topology: &Topology,
    diagram: &SpaceTime,
    evidence: Option<&Evidence>,
    options: &TimeRangeOptions<'_>,
) -> Scene {
    let histogram_height = traffic::height(diagram);
    let lifelines = Lifelines::of(topology, diagram, HEADER_HEIGHT + histogram_height);
    let plot = options.plot_area(histogram_height + lifelines.height);
    let (legend, rows) =
        legend::draw_legend(diagram, options.width, plot.bottom() + FOOTER_HEIGHT + 12.0);
    let height = plot.height + HEADER_HEIGHT + FOOTER_HEIGHT + rows as f64 * LEGEND_ROW_HEIGHT;
    let mut scene = Scene::new("p-space-time", options.width, height);
    scene.interactive = options.interactive;
    scene.label = accessible_label(diagram);
    let evidence_requests = evidence.map_or(&[][..], |evidence| &evidence.requests);
    // The user's selection takes precedence over a verdict's evidence.
    let evidence_requests = if diagram.chosen.is_some() { &[] } else { evidence_requests };
    let painter = Painter {
        diagram,
        lifelines: &lifelines,
        axis: options.axis(),
        plot,
        interactive: options.interactive,
        has_highlight: diagram.chosen.is_some() || !evidence_requests.is_empty(),
        evidence_requests,
        tab_stop: tab_stop(diagram),
    };
    let processes = evidence.map_or(&[][..], |evidence| &evidence.processes);
    scene.elements.extend(options.draw_background(plot));
    scene.elements.extend(traffic::draw_histogram(diagram, plot));
    scene.elements.extend(lifelines.draw(topology, processes, plot));
    scene.elements.extend(painter.draw_status_bars());
    scene.elements.extend(options.draw_fault_labels());
    scene.elements.extend(painter.draw_messages());
    scene.elements.extend(painter.draw_event_markers());
    scene.elements.extend(options.cursor_line(plot));
    scene.elements.extend(legend);
    scene
}

/// The height of the legend below the time axis, in pixels.
pub fn legend_height(diagram: &SpaceTime, width: f64) -> f64 {
    legend::draw_legend(diagram, width, 0.0).1 as f64 * LEGEND_ROW_HEIGHT
}

fn accessible_label(diagram: &SpaceTime) -> String {
    let total: u32 = diagram.traffic.iter().sum();
    let message_count = if total > 0 {
        format!("{} of {total} messages", diagram.messages.len())
    } else {
        counted(diagram.messages.len(), "message")
    };
    format!(
        "{message_count} and {} from {:.3} s to {:.3} s",
        counted(diagram.events.len(), "event"),
        diagram.from,
        diagram.to
    )
}

/// The message or event that is the tab stop.
fn tab_stop(diagram: &SpaceTime) -> Option<u32> {
    let messages = diagram.messages.iter();
    let messages = messages.map(|message| (message.sent, message.number));
    let events = diagram.events.iter();
    let selectable =
        || messages.clone().chain(events.clone().map(|event| (event.at, event.number)));
    let chosen = diagram.chosen.as_ref().map(|chosen| chosen.number);
    let exists = |number: &u32| selectable().any(|(_, other)| other == *number);
    let is_in_range = |at: f64| at >= diagram.from;
    let earliest =
        || selectable().filter(|(at, _)| is_in_range(*at)).min_by(|a, b| a.0.total_cmp(&b.0));
    chosen.filter(exists).or_else(|| earliest().map(|(_, number)| number))
}

struct Painter<'a> {
    diagram: &'a SpaceTime,
    lifelines: &'a Lifelines,
    axis: TimeAxis,
    plot: Rect,
    interactive: bool,
    /// True if there is a selection or evidence, so that unrelated parts are dimmed.
    has_highlight: bool,
    /// The requests that are evidence for a verdict. Their messages are not dimmed.
    evidence_requests: &'a [u32],
    tab_stop: Option<u32>,
}

impl Painter<'_> {
    /// The position of an event, if its process has a line.
    fn event_position(&self, process: u32, at: f64) -> Option<Point> {
        Some(Point::new(self.axis.x_unclamped(at), self.lifelines.y(process)?))
    }

    fn causality_class(&self, tie: CausalRelation) -> &'static str {
        match tie {
            CausalRelation::Apart if self.has_highlight => " is-aside",
            CausalRelation::Apart => "",
            CausalRelation::Past => " is-past",
            CausalRelation::Chosen => " is-selected",
            CausalRelation::Future => " is-future",
        }
    }

    /// Groups the elements of a message or an event, as a button if the diagram is interactive.
    fn selectable_group(
        &self,
        class: &str,
        number: u32,
        tie: CausalRelation,
        description: &str,
        children: Vec<Element>,
    ) -> Element {
        let tab_index = if self.tab_stop == Some(number) { 0 } else { -1 };
        let group = crate::scene::Group {
            data: Some(("data-event", number.to_string())),
            role: self.interactive.then_some("button"),
            label: self.interactive.then(|| description.to_owned()),
            tabindex: self.interactive.then_some(tab_index),
            pressed: self.interactive.then_some(tie == CausalRelation::Chosen),
            hidden: false,
            children,
        };
        let element =
            Element::group(format!("p-press {class}{}", self.causality_class(tie)), group);
        element.keyed(number.to_string()).titled(crate::typography::display_text(description, 240))
    }
}
