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

use netsplit_analysis::views::{SpaceTime, Tie};
use netsplit_base::summary::Evidence;
use netsplit_base::topology::Topology;

use crate::geometry::{Point, Rect};
use crate::number::plural;
use crate::scene::{Element, Scene};
use crate::stretch::{FOOT, HEAD, StretchOptions};
use crate::time_axis::TimeAxis;
use lines::Lines;

/// The height of one row of the legend.
const LEGEND_ROW_HEIGHT: f64 = 20.0;

/// Draws a space-time (Lamport) diagram, optionally highlighting the parts involved in a check's violation. The height
/// depends on the number of processes.
pub fn draw(
    topology: &Topology,
    diagram: &SpaceTime,
    evidence: Option<&Evidence>,
    options: &StretchOptions<'_>,
) -> Scene {
    let histogram_height = traffic::height(diagram);
    let lines = Lines::of(topology, diagram, HEAD + histogram_height);
    let plot = options.plot(histogram_height + lines.height);
    let (legend, rows) = legend::legend(diagram, options.width, plot.bottom() + FOOT + 12.0);
    let height = plot.height + HEAD + FOOT + rows as f64 * LEGEND_ROW_HEIGHT;
    let mut scene = Scene::new("p-space-time", options.width, height);
    scene.interactive = options.interactive;
    scene.label = label(diagram);
    let evidence_requests = evidence.map_or(&[][..], |evidence| &evidence.requests);
    // The user's selection takes precedence over a verdict's evidence.
    let evidence_requests = if diagram.chosen.is_some() {
        &[]
    } else {
        evidence_requests
    };
    let painter = Painter {
        diagram,
        lines: &lines,
        axis: options.axis(),
        plot,
        interactive: options.interactive,
        has_highlight: diagram.chosen.is_some() || !evidence_requests.is_empty(),
        evidence_requests,
        first: tab_stop(diagram),
    };
    let processes = evidence.map_or(&[][..], |evidence| &evidence.processes);
    scene.elements.extend(options.background(plot));
    scene.elements.extend(traffic::bars(diagram, plot));
    scene.elements.extend(lines.draw(topology, processes, plot));
    scene.elements.extend(painter.statuses());
    scene.elements.extend(options.fault_names());
    scene.elements.extend(painter.messages());
    scene.elements.extend(painter.marks());
    scene.elements.extend(options.cursor_line(plot));
    scene.elements.extend(legend);
    scene
}

/// The height of the legend below the time axis, in pixels.
pub fn legend_height(diagram: &SpaceTime, width: f64) -> f64 {
    legend::legend(diagram, width, 0.0).1 as f64 * LEGEND_ROW_HEIGHT
}

fn label(diagram: &SpaceTime) -> String {
    let total: u32 = diagram.traffic.iter().sum();
    let message_count = if total > 0 {
        format!("{} of {total} messages", diagram.messages.len())
    } else {
        plural(diagram.messages.len(), "message")
    };
    format!(
        "{message_count} and {} from {:.3} s to {:.3} s",
        plural(diagram.events.len(), "event"),
        diagram.from,
        diagram.to
    )
}

/// The message or event that is the tab stop.
fn tab_stop(diagram: &SpaceTime) -> Option<u32> {
    let messages = diagram.messages.iter();
    let messages = messages.map(|message| (message.sent, message.number));
    let events = diagram.events.iter();
    let selectable = || {
        messages
            .clone()
            .chain(events.clone().map(|event| (event.at, event.number)))
    };
    let chosen = diagram.chosen.as_ref().map(|chosen| chosen.number);
    let exists = |number: &u32| selectable().any(|(_, other)| other == *number);
    let is_in_range = |at: f64| at >= diagram.from;
    let earliest = || {
        selectable()
            .filter(|(at, _)| is_in_range(*at))
            .min_by(|a, b| a.0.total_cmp(&b.0))
    };
    chosen
        .filter(exists)
        .or_else(|| earliest().map(|(_, number)| number))
}

struct Painter<'a> {
    diagram: &'a SpaceTime,
    lines: &'a Lines,
    axis: TimeAxis,
    plot: Rect,
    interactive: bool,
    /// True if there is a selection or evidence, so that unrelated parts are dimmed.
    has_highlight: bool,
    /// The requests that are evidence for a verdict. Their messages are not dimmed.
    evidence_requests: &'a [u32],
    first: Option<u32>,
}

impl Painter<'_> {
    /// The position of an event, if its process has a line.
    fn place(&self, process: u32, at: f64) -> Option<Point> {
        Some(Point::new(
            self.axis.x_unclamped(at),
            self.lines.y(process)?,
        ))
    }

    fn tie(&self, tie: Tie) -> &'static str {
        match tie {
            Tie::Apart if self.has_highlight => " is-aside",
            Tie::Apart => "",
            Tie::Past => " is-past",
            Tie::Chosen => " is-selected",
            Tie::Future => " is-future",
        }
    }

    /// Groups the elements of a message or an event, as a button if the diagram is interactive.
    fn part(
        &self,
        class: &str,
        number: u32,
        tie: Tie,
        description: &str,
        children: Vec<Element>,
    ) -> Element {
        let tab_index = if self.first == Some(number) { 0 } else { -1 };
        let group = crate::scene::Group {
            data: Some(("data-event", number.to_string())),
            role: self.interactive.then_some("button"),
            label: self.interactive.then(|| description.to_owned()),
            tabindex: self.interactive.then_some(tab_index),
            pressed: self.interactive.then_some(tie == Tie::Chosen),
            hidden: false,
            children,
        };
        let element = Element::group(format!("p-press {class}{}", self.tie(tie)), group);
        element
            .keyed(number.to_string())
            .titled(crate::lettering::shown(description, 240))
    }
}
