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
pub(crate) type Positions = Vec<(String, [f64; 2])>;

#[derive(Properties, PartialEq)]
pub(crate) struct DiagramProps {
    /// The nodes and calls to draw.
    pub topology: Topology,
    pub positions: Positions,
    /// State of everything at the cursor.
    pub frame: Shared<Frame>,
    /// The processes to mark as evidence of a verdict.
    pub evidence: Vec<u32>,
    pub selection: Option<Selection>,
    /// True if the picture belongs to the current settings.
    pub current: bool,
    /// Largest height in pixels of a narrow diagram; a taller one scrolls.
    #[prop_or_default]
    pub narrow_height: Option<f64>,
    /// True if a wide diagram must share one screen with a step and its numbers.
    #[prop_or_default]
    pub fits_screen: bool,
    pub dispatch: Dispatch,
}

const MAX_SCALE: f64 = 1.15;

/// A diagram that needs a smaller scale to fit is scrolled by default.
const MIN_SCALE: f64 = 0.7;

/// Containers narrower than this, in pixels, use a vertical layout.
pub(crate) const NARROW: f64 = 560.0;

/// All narrow boxes share the layout for this width.
const PHONE_WIDTH: f64 = 364.0;

/// Minimum and maximum height of a horizontal layout, in pixels.
const HEIGHTS: (f64, f64) = (220.0, 460.0);

/// The height, in pixels, to which a horizontal layout may grow to avoid shrinking its text.
const MAX_WIDE_HEIGHT: f64 = 820.0;

/// Maximum height of a vertical layout, in pixels.
const MAX_NARROW_HEIGHT: f64 = 2400.0;

/// Larger systems are drawn as on the canvas, with compact nodes.
pub(crate) const MAX_DETAILED_NODES: usize = 20;

/// Space around the picture in pixels.
const MARGIN: f64 = 14.0;

#[component]
pub(crate) fn Diagram(props: &DiagramProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let narrow = width < NARROW;
    let layout = use_layout(props, width);
    let whole = use_state_eq(|| None);
    let room = use_memo(width, |_| available_height());
    let fit = if props.fits_screen && !narrow {
        Fit::within(&layout, (width, *room), *whole)
    } else {
        Fit::of(&layout, width, *whole, props.narrow_height)
    };
    let focus = use_focus(props);
    use_scroll_to_node(&node_ref, &layout, &fit, focus);
    let select = {
        let dispatch = props.dispatch.clone();
        let topology = props.topology.clone();
        move |target: Option<EventTarget>| {
            dispatch.dispatch(Action::Select(chosen(target, &topology)));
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
    let grown = use_mut_ref(|| ((None, 0.0), 0.0_f64));
    let (of_size, before) = *grown.borrow();
    let height = if of_size == (*whole, width) {
        fit.height.max(before)
    } else {
        fit.height
    };
    grown.replace(((*whole, width), height));
    let max_height = fit.part.then(|| format!("max-height:{height:.0}px"));
    html! {
        <div class="diagram-place">
            if fit.too_small {
                { size_button(&whole, fit.part, narrow) }
            }
            <div class={classes!("stage", (!props.current).then_some("stale"), narrow.then_some("narrow"), fit.part.then_some("in-part"))}
                style={format!("min-height:{height:.0}px;{}", max_height.unwrap_or_default())} ref={node_ref} {onclick} {onkeydown}>
                if width > 0.0 {
                    { picture(props, &layout, fit.scale) }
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
    let (direction, width) = if width < NARROW {
        (Direction::Down, PHONE_WIDTH)
    } else {
        (Direction::Across, width)
    };
    use_memo(
        (width, props.topology.clone(), props.positions.clone()),
        |(_, topology, positions)| layout(topology, direction, width, positions),
    )
}

/// The layout outside the workspace, for a box of this width.
pub(crate) fn layout(
    topology: &Topology,
    direction: Direction,
    width: f64,
    positions: &Positions,
) -> Layout {
    if positions.is_empty() && topology.nodes.len() <= MAX_DETAILED_NODES {
        Layout::within(topology, direction, width)
    } else {
        Layout::for_canvas(topology, direction, (width, HEIGHTS.1), positions)
    }
}

/// The node to show first: the latest broken one, or else the client. It stays as it is while the user works on a selection.
#[hook]
fn use_focus(props: &DiagramProps) -> usize {
    let topology = &props.topology;
    let latest = use_mut_ref(|| None);
    if props.selection.is_none()
        && let Some(node) = broken_node(topology, &props.frame)
    {
        latest.replace(Some(node));
    }
    let client = || topology.nodes.iter().position(|node| node.kind == "client");
    let broken = *latest.borrow();
    broken.or_else(client).unwrap_or_default()
}

/// The first node with an instance that is down or impaired, or else the callee of a partitioned or impaired call.
fn broken_node(topology: &Topology, frame: &Frame) -> Option<usize> {
    let mut processes = topology.processes.iter().zip(&frame.processes);
    let process = processes.find(|(_, now)| {
        now.status != "absent" && (now.status != "up" || !now.impairments.is_empty())
    });
    let mut routes = topology.routes.iter().zip(&frame.routes);
    let callee = || {
        let (route, _) = routes.find(|(_, now)| now.cut > 0.0 || !now.impairments.is_empty())?;
        Some(route.to)
    };
    let node = process.map(|(process, _)| process.node).or_else(callee);
    node.map(|node| node as usize)
}

/// Centres a scrollable diagram on a node.
#[hook]
fn use_scroll_to_node(node_ref: &NodeRef, layout: &Rc<Layout>, fit: &Fit, node: usize) {
    let node_ref = node_ref.clone();
    let middle = layout.boxes.get(node).map(|node| node.rect.center());
    let at = middle.filter(|_| fit.part).map(|middle| {
        let pixels = |coordinate: f64| (coordinate * fit.scale) as i32;
        (pixels(middle.x), pixels(middle.y))
    });
    use_effect_with(at, move |at| {
        if let (Some((x, y)), Some(stage)) = (*at, node_ref.cast::<Element>()) {
            stage.set_scroll_left(x - stage.client_width() / 2);
            stage.set_scroll_top(y - stage.client_height() / 2);
        }
    });
}

/// Toggles between fitting the whole diagram and scrolling it at a readable size.
fn size_button(whole: &UseStateHandle<Option<bool>>, is_part: bool, is_narrow: bool) -> Html {
    let label = match (is_part, is_narrow) {
        (true, _) => "Show all",
        (false, true) => "Show less",
        (false, false) => "Enlarge",
    };
    let whole = whole.clone();
    let onclick = Callback::from(move |_: MouseEvent| whole.set(Some(is_part)));
    html! { <button class="size" {onclick}>{ label }</button> }
}

#[derive(Clone, Copy, PartialEq)]
struct Fit {
    /// CSS pixels per diagram unit.
    scale: f64,
    /// Container height in pixels.
    height: f64,
    /// True if the diagram does not fit at its natural size.
    too_small: bool,
    /// True if the diagram is clipped and scrolls.
    part: bool,
}

impl Fit {
    /// Shrinks a diagram into a box. One that would become unreadable scrolls instead.
    fn within(layout: &Layout, (width, height): (f64, f64), whole: Option<bool>) -> Self {
        let fitting = (width / layout.width).min((height - MARGIN) / layout.height);
        let too_small = fitting < 0.98;
        let part = too_small && !whole.unwrap_or(fitting >= MIN_SCALE);
        let scale = match (part, whole) {
            (true, None) => MIN_SCALE,
            (true, Some(_)) => 1.0,
            (false, _) => fitting.min(MAX_SCALE),
        };
        Self {
            scale,
            height: (layout.height * scale + MARGIN).max(HEIGHTS.0).min(height),
            too_small,
            part,
        }
    }

    fn of(layout: &Layout, width: f64, whole: Option<bool>, narrow_height: Option<f64>) -> Self {
        let high = |scale: f64| layout.height * scale + 2.0 * MARGIN;
        let max_height = match layout.direction {
            Direction::Across => high(1.0).ceil().clamp(HEIGHTS.1, MAX_WIDE_HEIGHT),
            Direction::Down => MAX_NARROW_HEIGHT,
        };
        let fitting = (width / layout.width).min((max_height - 2.0 * MARGIN) / layout.height);
        let is_narrow = layout.direction == Direction::Down && width > 0.0;
        let scale = if fitting < MIN_SCALE {
            1.0
        } else {
            fitting.min(1.0)
        };
        if let Some(height) = narrow_height.filter(|height| is_narrow && high(scale) > *height) {
            let (part, whole_scale) = (whole != Some(true), fitting.min(MAX_SCALE));
            return Self {
                scale: if part { scale } else { whole_scale },
                height: if part { height } else { high(whole_scale) },
                too_small: true,
                part,
            };
        }
        // Shrinking by up to 2 % is not noticeable.
        let too_small = width > 0.0 && fitting < 0.98;
        let part = too_small && !whole.unwrap_or(fitting >= MIN_SCALE);
        let scale = if part { 1.0 } else { fitting.min(MAX_SCALE) };
        let height = match layout.direction {
            _ if part => high(1.0).clamp(HEIGHTS.0, HEIGHTS.1),
            Direction::Across => high(scale).max(HEIGHTS.0),
            Direction::Down => high(scale),
        };
        Self {
            scale,
            height,
            too_small,
            part,
        }
    }
}

fn picture(props: &DiagramProps, layout: &Layout, scale: f64) -> Html {
    let marks = Marks {
        selected: props
            .selection
            .as_ref()
            .and_then(|selection| mark(selection, &props.topology)),
        evidence_processes: props.evidence.clone(),
        interactive: true,
    };
    let scene = diagram::draw(&props.topology, layout, &props.frame, &marks);
    let extra = vec![
        ("data-diagram", String::new()),
        ("width", format!("{:.0}", scene.width * scale)),
        ("height", format!("{:.0}", scene.height * scale)),
    ];
    scene::draw(&scene, extra)
}

/// The processes involved in any verdict's evidence at time `at`.
pub(crate) fn evidence(summary: &Summary, at: f64) -> Vec<u32> {
    const TOLERANCE_SECONDS: f64 = 1e-3;
    let violations = summary
        .verdicts
        .iter()
        .filter_map(|verdict| verdict.evidence.as_ref());
    let at_cursor = violations.filter(|evidence| (evidence.at - at).abs() < TOLERANCE_SECONDS);
    at_cursor
        .flat_map(|evidence| evidence.processes.clone())
        .collect()
}

/// Converts a selection to its diagram highlight.
pub(crate) fn mark(selection: &Selection, topology: &Topology) -> Option<Selected> {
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

/// The part that an event targets.
pub(crate) fn chosen(target: Option<EventTarget>, topology: &Topology) -> Option<Selection> {
    let target = target?.dyn_into::<Element>().ok()?;
    let part = target
        .closest("[data-process], [data-node], [data-call]")
        .ok()??;
    let named = |name: &str| part.get_attribute(name);
    if let Some(index) = named("data-process") {
        let process = topology.processes.get(index.parse::<usize>().ok()?)?;
        return Some(Selection::Process(process.name.clone()));
    }
    let node = named("data-node").map(Selection::Node);
    node.or_else(|| named("data-call").map(Selection::Call))
}
