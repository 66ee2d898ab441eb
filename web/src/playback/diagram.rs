//! The interactive architecture diagram at the cursor.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_picture::diagram::{Diagram as Arranged, Marks, Selected};
use netsplit_picture::layout::Sheet;
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::architecture::blueprint::LabelChange;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_replay::figures::drawing::Drawing;
use netsplit_session::session::Design;
use netsplit_session::session::simple_view::blueprint;
use yew::prelude::*;

use crate::store::{FaultList, Selection};
use crate::ui::focus::button_handlers;
use crate::ui::pointer;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::zoom::{Fit, use_zoom};

#[derive(Properties, PartialEq)]
pub(crate) struct DiagramProps {
    /// The nodes and calls to draw.
    pub topology: Topology,
    pub design: Shared<Design>,
    /// The state of the system at the playback cursor.
    pub frame: Shared<Frame>,
    /// The diagnosis of the run.
    #[prop_or_default]
    pub highlight: Highlight,
    /// The processes to mark as evidence of a verdict.
    #[prop_or_default]
    pub evidence: Vec<u32>,
    #[prop_or_default]
    pub selection: Option<Selection>,
    #[prop_or_default]
    pub gesture: Gesture,
    /// The beats of the statement.
    #[prop_or_default]
    pub beats: Beats,
    /// The labels that differ from those of the design beside this one.
    #[prop_or_default]
    pub changes: Vec<LabelChange>,
    pub class: Classes,
    /// Receives a click, or the key that stands for one; `None` if the diagram is a mere picture.
    #[prop_or_default]
    pub on_pick: Option<Callback<Event>>,
}

#[component]
pub(crate) fn Diagram(props: &DiagramProps) -> Html {
    let (node_ref, (width, height)) = use_size();
    let diagram = use_arranged(&props.topology, &props.design);
    let marks = Marks {
        selected: props
            .selection
            .as_ref()
            .and_then(|selection| selection_highlight(selection, &props.topology)),
        evidence_processes: props.evidence.clone(),
        interactive: props.on_pick.is_some(),
    };
    let sheet = Sheet::fixed((width, height), props.design.positions());
    // A selection opens a card, which needs a new layout.
    let continuity =
        use_memo(
            props.selection.clone(),
            |_| RefCell::new(Continuity::<Shared<Figure>>::default()),
        );
    let keep_cards = |drawing: &mut Drawing| {
        drawing.mark_changes(&props.changes);
        continuity.borrow_mut().steady_diagram(drawing, props.gesture);
        props.beats.apply(drawing);
    };
    let drawn = (width > 0.0).then(|| {
        diagram.draw_highlighted(&sheet, &props.frame, &marks, &props.highlight, &keep_cards)
    });
    let zoomed = use_zoom(
        &node_ref,
        (width, sheet.heights.1),
        drawn,
        Fit::Diagram { nodes: props.topology.nodes.len() },
    );
    let on_pick = props.on_pick.clone().unwrap_or_default();
    let (onclick, onkeydown) = button_handlers("[data-diagram] [role=button]", on_pick);
    html! {
        <>
            <div class={classes!(props.class.clone(), zoomed.class)} ref={node_ref} {onclick} {onkeydown}>{ zoomed.svg }</div>
            { zoomed.button }
        </>
    }
}

/// The arrangement of a topology, which is computed again only if that changes.
#[hook]
pub(crate) fn use_arranged(topology: &Topology, design: &Design) -> Rc<Arranged> {
    let tags = FaultList::of(design).tags(topology);
    use_memo((topology.clone(), blueprint(design).clone(), tags), |(topology, blueprint, tags)| {
        Arranged::of_design(topology.clone(), blueprint.clone(), tags.clone())
    })
}

/// A frame with or without its messages.
pub(crate) fn shown_frame(frame: Shared<Frame>, shows_traffic: bool) -> Shared<Frame> {
    if shows_traffic || frame.messages.is_empty() {
        return frame;
    }
    Shared::new(Frame { messages: Vec::new(), ..Frame::clone(&frame) })
}

/// The processes involved in any verdict's evidence at time `at`.
pub(crate) fn evidence_processes_at(summary: &Summary, at: f64) -> Vec<u32> {
    const TOLERANCE_SECONDS: f64 = 1e-3;
    let violations = summary.verdicts.iter().filter_map(|verdict| verdict.evidence.as_ref());
    let at_cursor = violations.filter(|evidence| (evidence.at - at).abs() < TOLERANCE_SECONDS);
    at_cursor.flat_map(|evidence| evidence.processes.clone()).collect()
}

/// Converts a selection to its diagram highlight.
pub(crate) fn selection_highlight(selection: &Selection, topology: &Topology) -> Option<Selected> {
    match selection {
        Selection::Node(name) => Some(Selected::Node(name.clone())),
        Selection::Call(name) | Selection::Link { name, .. } => Some(Selected::Route(name.clone())),
        Selection::Process(name) => {
            let processes = &topology.processes;
            let index = processes.iter().position(|process| process.name == *name)?;
            Some(Selected::Process(index as u32))
        }
    }
}

/// The process, node or call that a DOM event targets.
pub(crate) fn selection_at_target(event: &Event, topology: &Topology) -> Option<Selection> {
    let part =
        pointer::closest_element(event, "[data-process], [data-node], [data-call], [data-link]")?;
    let attribute = |name: &str| part.get_attribute(name);
    if let Some(index) = attribute("data-process") {
        let process = topology.processes.get(index.parse::<usize>().ok()?)?;
        return Some(Selection::Process(process.name.clone()));
    }
    ["data-node", "data-call", "data-link"]
        .into_iter()
        .find_map(attribute)
        .as_deref()
        .map(Selection::named)
}
