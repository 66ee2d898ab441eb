//! The interactive architecture diagram at the cursor.

use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_picture::diagram::{self, Marks, Selected};
use netsplit_picture::layout::{Direction, Layout};
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget};
use yew::prelude::*;

use crate::store::{Action, Dispatch, Selection};
use crate::ui::focus::move_focus;
use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

/// The centres of the nodes that the user has placed, by name.
pub(crate) type NodePositions = Vec<(String, [f64; 2])>;

#[derive(Properties, PartialEq)]
pub(crate) struct DiagramProps {
    /// The nodes and calls to draw.
    pub topology: Topology,
    pub positions: NodePositions,
    /// The state of the system at the playback cursor.
    pub frame: Shared<Frame>,
    /// The processes to mark as evidence of a verdict.
    pub evidence: Vec<u32>,
    pub selection: Option<Selection>,
    /// True if the frame comes from a run with the current settings.
    pub current: bool,
    /// The maximum height of a narrow diagram, in pixels. A taller diagram scrolls.
    #[prop_or_default]
    pub narrow_height: Option<f64>,
    /// True if a wide diagram must fit on one screen together with the lesson step and its metrics.
    #[prop_or_default]
    pub fits_screen: bool,
    pub dispatch: Dispatch,
}

const MAX_SCALE: f64 = 1.15;

/// The minimum readable scale. By default, a diagram scrolls instead of shrinking further.
const MIN_SCALE: f64 = 0.7;

/// Containers narrower than this, in pixels, use a vertical layout.
pub(crate) const NARROW_BREAKPOINT: f64 = 560.0;

/// The layout width for all narrow containers, in pixels.
const PHONE_WIDTH: f64 = 364.0;

/// Minimum and maximum height of a horizontal layout, in pixels.
const HEIGHT_RANGE: (f64, f64) = (220.0, 460.0);

/// The height, in pixels, to which a horizontal layout may grow to avoid shrinking its text.
const MAX_WIDE_HEIGHT: f64 = 820.0;

/// Maximum height of a vertical layout, in pixels.
const MAX_NARROW_HEIGHT: f64 = 2400.0;

/// A system with more nodes than this is drawn with compact nodes, as on the editor's canvas.
pub(crate) const MAX_DETAILED_NODES: usize = 20;

/// Space around the picture in pixels.
const MARGIN: f64 = 14.0;

#[component]
pub(crate) fn Diagram(props: &DiagramProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let is_narrow = width < NARROW_BREAKPOINT;
    let layout = use_layout(props, width);
    let show_all = use_state_eq(|| None);
    let screen_height = use_memo(width, |_| available_height());
    let fit = if props.fits_screen && !is_narrow {
        DiagramFit::for_container(&layout, (width, *screen_height), *show_all)
    } else {
        DiagramFit::for_width(&layout, width, *show_all, props.narrow_height)
    };
    let focused_node = use_focus(props);
    use_scroll_to_node(&node_ref, &layout, &fit, focused_node);
    let select = {
        let dispatch = props.dispatch.clone();
        let topology = props.topology.clone();
        move |target: Option<EventTarget>| {
            dispatch.dispatch(Action::Select(selection_at_target(target, &topology)));
        }
    };
    let onclick = {
        let select = select.clone();
        Callback::from(move |event: MouseEvent| select(event.target()))
    };
    let onkeydown = Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" | " " => {
            event.prevent_default();
            select(event.target());
        }
        _ => move_focus(&event, "[data-diagram] [role=button]"),
    });
    // The height only grows, to prevent layout shifts during a drag. Resizing resets it.
    let previous_size = use_mut_ref(|| ((None, 0.0), 0.0_f64));
    let (size_key, previous_height) = *previous_size.borrow();
    let height =
        if size_key == (*show_all, width) { fit.height.max(previous_height) } else { fit.height };
    previous_size.replace(((*show_all, width), height));
    let max_height = fit.is_clipped.then(|| format!("max-height:{height:.0}px"));
    html! {
        <div class="diagram-place">
            if fit.too_small {
                { size_button(&show_all, fit.is_clipped, is_narrow) }
            }
            <div class={classes!("stage", (!props.current).then_some("stale"), is_narrow.then_some("narrow"), fit.is_clipped.then_some("in-part"))}
                style={format!("min-height:{height:.0}px;{}", max_height.unwrap_or_default())} ref={node_ref} {onclick} {onkeydown}>
                if width > 0.0 {
                    { draw_svg(props, &layout, fit.scale) }
                }
            </div>
        </div>
    }
}

/// The height in pixels of the header, verdicts, tiles, explanation and timeline. The style sheet gets it as `--reserved-height`.
pub(super) const RESERVED_HEIGHT: f64 = 455.0;

/// The height in pixels that the rest of the screen leaves for the diagram.
fn available_height() -> f64 {
    const MIN_HEIGHT: f64 = 260.0;
    (f64::from(crate::browser::root().client_height()) - RESERVED_HEIGHT).max(MIN_HEIGHT)
}

/// The memoized layout of the topology.
#[hook]
fn use_layout(props: &DiagramProps, width: f64) -> Rc<Layout> {
    let (direction, width) = if width < NARROW_BREAKPOINT {
        (Direction::Down, PHONE_WIDTH)
    } else {
        (Direction::Across, width)
    };
    use_memo(
        (width, props.topology.clone(), props.positions.clone()),
        |(_, topology, positions)| layout(topology, direction, width, positions),
    )
}

/// Lays out a diagram outside the workspace, for a container of this width.
pub(crate) fn layout(
    topology: &Topology,
    direction: Direction,
    width: f64,
    positions: &NodePositions,
) -> Layout {
    if positions.is_empty() && topology.nodes.len() <= MAX_DETAILED_NODES {
        Layout::within(topology, direction, width)
    } else {
        Layout::for_canvas(topology, direction, (width, HEIGHT_RANGE.1), positions)
    }
}

/// The node to scroll to: the most recently broken node, or else the client. The choice is frozen while the user has a selection.
#[hook]
fn use_focus(props: &DiagramProps) -> usize {
    let topology = &props.topology;
    let last_broken = use_mut_ref(|| None);
    if props.selection.is_none()
        && let Some(node) = first_faulty_node(topology, &props.frame)
    {
        last_broken.replace(Some(node));
    }
    let client = || topology.nodes.iter().position(|node| node.kind == "client");
    let broken = *last_broken.borrow();
    broken.or_else(client).unwrap_or_default()
}

/// The first node with an instance that is down or impaired, or else the callee of a partitioned or impaired call.
fn first_faulty_node(topology: &Topology, frame: &Frame) -> Option<usize> {
    let mut processes = topology.processes.iter().zip(&frame.processes);
    let process = processes.find(|(_, snapshot)| {
        snapshot.status != "absent" && (snapshot.status != "up" || !snapshot.impairments.is_empty())
    });
    let mut routes = topology.routes.iter().zip(&frame.routes);
    let callee = || {
        let (route, _) =
            routes.find(|(_, snapshot)| snapshot.cut > 0.0 || !snapshot.impairments.is_empty())?;
        Some(route.to)
    };
    let node = process.map(|(process, _)| process.node).or_else(callee);
    node.map(|node| node as usize)
}

/// Centres a scrollable diagram on a node.
#[hook]
fn use_scroll_to_node(node_ref: &NodeRef, layout: &Rc<Layout>, fit: &DiagramFit, node: usize) {
    let node_ref = node_ref.clone();
    let middle = layout.boxes.get(node).map(|node| node.rect.center());
    let scroll_center = middle.filter(|_| fit.is_clipped).map(|middle| {
        let pixels = |coordinate: f64| (coordinate * fit.scale) as i32;
        (pixels(middle.x), pixels(middle.y))
    });
    use_effect_with(scroll_center, move |at| {
        if let (Some((x, y)), Some(stage)) = (*at, node_ref.cast::<Element>()) {
            stage.set_scroll_left(x - stage.client_width() / 2);
            stage.set_scroll_top(y - stage.client_height() / 2);
        }
    });
}

/// Toggles between fitting the whole diagram and scrolling it at a readable size.
fn size_button(show_all: &UseStateHandle<Option<bool>>, is_clipped: bool, is_narrow: bool) -> Html {
    let label = match (is_clipped, is_narrow) {
        (true, _) => "Show all",
        (false, true) => "Show less",
        (false, false) => "Enlarge",
    };
    let choice = show_all.clone();
    let onclick = Callback::from(move |_: MouseEvent| choice.set(Some(is_clipped)));
    html! { <button class="size" {onclick}>{ label }</button> }
}

#[derive(Clone, Copy, PartialEq)]
struct DiagramFit {
    /// CSS pixels per diagram unit.
    scale: f64,
    /// Container height in pixels.
    height: f64,
    /// True if the diagram does not fit at its natural size.
    too_small: bool,
    /// True if the diagram is clipped and scrolls.
    is_clipped: bool,
}

impl DiagramFit {
    /// Scales a diagram to fit a container. If the diagram would become unreadable, it scrolls instead.
    fn for_container(layout: &Layout, (width, height): (f64, f64), show_all: Option<bool>) -> Self {
        let fit_scale = (width / layout.width).min((height - MARGIN) / layout.height);
        let too_small = fit_scale < 0.98;
        let is_clipped = too_small && !show_all.unwrap_or(fit_scale >= MIN_SCALE);
        let scale = match (is_clipped, show_all) {
            (true, None) => MIN_SCALE,
            (true, Some(_)) => 1.0,
            (false, _) => fit_scale.min(MAX_SCALE),
        };
        Self {
            scale,
            height: (layout.height * scale + MARGIN).max(HEIGHT_RANGE.0).min(height),
            too_small,
            is_clipped,
        }
    }

    fn for_width(
        layout: &Layout,
        width: f64,
        show_all: Option<bool>,
        narrow_height: Option<f64>,
    ) -> Self {
        let height_at = |scale: f64| layout.height * scale + 2.0 * MARGIN;
        let max_height = match layout.direction {
            Direction::Across => height_at(1.0).ceil().clamp(HEIGHT_RANGE.1, MAX_WIDE_HEIGHT),
            Direction::Down => MAX_NARROW_HEIGHT,
        };
        let fit_scale = (width / layout.width).min((max_height - 2.0 * MARGIN) / layout.height);
        let is_narrow = layout.direction == Direction::Down && width > 0.0;
        let scale = if fit_scale < MIN_SCALE { 1.0 } else { fit_scale.min(1.0) };
        if let Some(height) = narrow_height.filter(|height| is_narrow && height_at(scale) > *height)
        {
            let (is_clipped, whole_scale) = (show_all != Some(true), fit_scale.min(MAX_SCALE));
            return Self {
                scale: if is_clipped { scale } else { whole_scale },
                height: if is_clipped { height } else { height_at(whole_scale) },
                too_small: true,
                is_clipped,
            };
        }
        // Shrinking by up to 2 % is not noticeable.
        let too_small = width > 0.0 && fit_scale < 0.98;
        let is_clipped = too_small && !show_all.unwrap_or(fit_scale >= MIN_SCALE);
        let scale = if is_clipped { 1.0 } else { fit_scale.min(MAX_SCALE) };
        let height = match layout.direction {
            _ if is_clipped => height_at(1.0).clamp(HEIGHT_RANGE.0, HEIGHT_RANGE.1),
            Direction::Across => height_at(scale).max(HEIGHT_RANGE.0),
            Direction::Down => height_at(scale),
        };
        Self { scale, height, too_small, is_clipped }
    }
}

fn draw_svg(props: &DiagramProps, layout: &Layout, scale: f64) -> Html {
    let marks = Marks {
        selected: props
            .selection
            .as_ref()
            .and_then(|selection| selection_highlight(selection, &props.topology)),
        evidence_processes: props.evidence.clone(),
        interactive: true,
    };
    let scene = diagram::draw(&props.topology, layout, &props.frame, &marks);
    let attributes = vec![
        ("data-diagram", String::new()),
        ("width", format!("{:.0}", scene.width * scale)),
        ("height", format!("{:.0}", scene.height * scale)),
    ];
    scene::draw(&scene, attributes)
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
        Selection::Call(name) => Some(Selected::Route(name.clone())),
        Selection::Process(name) => {
            let processes = &topology.processes;
            let index = processes.iter().position(|process| process.name == *name)?;
            Some(Selected::Process(index as u32))
        }
    }
}

/// The process, node or call that a DOM event targets.
pub(crate) fn selection_at_target(
    target: Option<EventTarget>,
    topology: &Topology,
) -> Option<Selection> {
    let target = target?.dyn_into::<Element>().ok()?;
    let part = target.closest("[data-process], [data-node], [data-call]").ok()??;
    let attribute = |name: &str| part.get_attribute(name);
    if let Some(index) = attribute("data-process") {
        let process = topology.processes.get(index.parse::<usize>().ok()?)?;
        return Some(Selection::Process(process.name.clone()));
    }
    let node = attribute("data-node").map(Selection::Node);
    node.or_else(|| attribute("data-call").map(Selection::Call))
}
