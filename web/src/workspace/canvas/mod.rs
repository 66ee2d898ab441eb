//! The architecture diagram with pan, zoom and draggable nodes.

mod camera;
mod input;
mod view;

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_picture::diagram::{Drawn, Marks};
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::layout::Sheet;
use netsplit_picture::layout::design::MAX_FITTED_NODES;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::weak_points::WeakPointMap;
use netsplit_scenario::scenario::{POSITIONS, read_json};
use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::inline_field::InlineField;
use super::part_editor::{PartEditor, SelectedPart};
use crate::playback::diagram::{selection_highlight, shown_frame, use_arranged};
use crate::store::{Action, Dispatch, FieldInput, Selection, StateHandle};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use camera::Camera;
use input::{Interaction, ZOOM_STEP};
use view::CanvasView;

/// The margin on each side of the diagram, as a fraction of the canvas.
const SIDE_MARGIN: f64 = 0.015;
/// From this size on, a design gets a taller canvas.
const MANY_NODES: usize = 20;

/// The centres of the nodes that the user has placed, by name.
type NodePositions = Vec<(String, [f64; 2])>;

#[derive(Clone, Properties, PartialEq)]
struct CanvasProps {
    topology: Topology,
    design: Shared<Design>,
    frame: Shared<Frame>,
    positions: NodePositions,
    can_fail_zones: bool,
    selection: Option<Selection>,
    docked: Option<SelectedPart>,
    /// The weak points, if the cards show them.
    cells: Option<WeakPointMap>,
    is_stale: bool,
    dispatch: Dispatch,
}

pub(super) fn draw(state: &StateHandle) -> Html {
    let Some((topology, frame)) = state.stage().drawn_frame() else {
        return Html::default();
    };
    let frame = shown_frame(frame, state.shows_traffic());
    let positions = pending_positions(state).unwrap_or_else(|| state.design().positions().to_vec());
    html! {
        <Canvas key={state.runs.first_id()} {topology} design={state.design().clone()} {frame} {positions} can_fail_zones={state.settings.original().locks().is_none()}
            selection={state.inspector.selection().cloned()} docked={SelectedPart::of(state)} cells={state.canvas_cells()} is_stale={state.lacks_results()} dispatch={state.dispatcher()} />
    }
}

/// The positions that the worker has not applied yet. Without them, a dropped node would jump back for a moment.
fn pending_positions(state: &StateHandle) -> Option<NodePositions> {
    let entry = FieldInput::find(state.edits.field_inputs(), POSITIONS)
        .filter(|entry| entry.problem.is_none())?;
    let positions = read_json(entry.text.as_bytes()).ok()?;
    let positions = positions.as_object()?.iter();
    positions.map(|(name, at)| Some((name.clone(), [at[0].as_f64()?, at[1].as_f64()?]))).collect()
}

/// Connects events to the interaction state.
#[derive(Clone)]
struct Handlers {
    view: Rc<CanvasView>,
    interaction: Rc<RefCell<Interaction>>,
    redraw: UseForceUpdateHandle,
}

impl Handlers {
    fn callback<E: 'static>(&self, handle: fn(&mut Interaction, &CanvasView, &E)) -> Callback<E> {
        let handlers = self.clone();
        Callback::from(move |event| {
            handle(&mut handlers.interaction.borrow_mut(), &handlers.view, &event);
            handlers.redraw.force_update();
        })
    }
}

#[component]
fn Canvas(props: &CanvasProps) -> Html {
    let interaction = use_mut_ref(Interaction::default);
    let view = use_view(props, interaction.borrow().camera);
    let handlers = Handlers { view: Rc::clone(&view), interaction, redraw: use_force_update() };
    let selected = props.selection.as_ref().and_then(|selection| view.index_of(selection));
    let resume_auto_fit = handlers.callback(|canvas, _, (): &()| canvas.resume_auto_fit());
    use_effect_with((props.topology.nodes.len(), view.size), move |_| {
        resume_auto_fit.emit(());
    });
    let reveal = handlers.callback(|canvas, view, node| canvas.pan_to_node(view, *node));
    use_effect_with((selected, view.size), move |_| reveal.emit(selected));
    let drag = handlers.callback(Interaction::on_pointer_move);
    let screen_bounds = view.camera.project(bounds_of(&view.drawn));
    let style = format!(
        "transform:translate({:.1}px,{:.1}px) scale({:.4})",
        screen_bounds.x, screen_bounds.y, view.camera.scale
    );
    let class = classes!(
        "viewport",
        props.is_stale.then_some("stale"),
        props.can_fail_zones.then_some("fails-zones"),
        props.selection.is_some().then_some("has-selection"),
        (props.topology.nodes.len() >= MANY_NODES).then_some("is-large")
    );
    html! {
        <>
            <div {class} ref={view.element.clone()} tabindex="0" role="group"
                aria-label="Canvas" aria-description="Arrow keys pan, plus and minus zoom. On a node, Shift and an arrow key move it, and F2 renames it."
                onpointerdown={handlers.callback(Interaction::on_pointer_down)} onpointerup={handlers.callback(Interaction::on_pointer_up)}
                onpointermove={move |event: PointerEvent| if event.buttons() != 0 { drag.emit(event) }}
                onpointercancel={handlers.callback(|canvas, _, _: &PointerEvent| canvas.cancel_gesture())}
                onclick={handlers.callback(Interaction::on_click)} ondblclick={handlers.callback(|canvas, view, event: &MouseEvent| canvas.renamed = view.targeted_node(event))}
                onwheel={handlers.callback(Interaction::on_wheel)} onkeydown={handlers.callback(Interaction::on_key_down)}
                onkeyup={handlers.callback(|canvas, view, event: &KeyboardEvent| canvas.pan_to_node(view, view.targeted_node(event)))}>
                if view.size.0 > 0.0 {
                    <div class="world" {style}>
                        <Picture drawn={view.drawn.clone()} />
                    </div>
                }
            </div>
            { overlays(&handlers) }
            { camera_buttons(&handlers) }
        </>
    }
}

#[hook]
fn use_view(props: &CanvasProps, camera: Option<Camera>) -> Rc<CanvasView> {
    let (element, size) = use_size();
    let diagram = use_arranged(&props.topology, &props.design);
    let room = (size.0 - 2.0 * side_margin(size), size.1);
    let sheet = canvas_sheet(room, &props.positions);
    let inputs = (
        sheet.clone(),
        props.topology.clone(),
        props.frame.clone(),
        props.selection.clone(),
        props.design.clone(),
        props.cells.clone(),
    );
    let drawn = use_memo(inputs, |(sheet, topology, frame, selection, _, cells)| {
        let selected =
            selection.as_ref().and_then(|selection| selection_highlight(selection, topology));
        let marks = Marks { selected, interactive: true, ..Marks::default() };
        let adjust = |drawing: &mut Drawing| {
            allow_compact_cards(drawing);
            if let Some(map) = cells {
                drawing.add_cells(map);
            }
        };
        Shared::new(diagram.draw_highlighted(sheet, frame, &marks, Highlight::NONE, &adjust))
    });
    let bounds = bounds_of(&drawn);
    let whole = Camera::fit(bounds, room).panned(side_margin(size), 0.0);
    let is_called =
        |node: usize| props.topology.routes.iter().any(|route| route.to as usize == node);
    let entry = drawn.nodes.iter().enumerate().find(|(node, _)| !is_called(*node));
    // A larger design opens as an overview, even if its labels are then too small.
    let entry = entry.filter(|_| drawn.nodes.len() <= MAX_FITTED_NODES);
    let opening = entry.map_or(whole, |(_, card)| whole.legible_from(*card, size));
    Rc::new(CanvasView {
        camera: camera.unwrap_or(opening),
        overview: (opening != whole).then_some(whole),
        props: props.clone(),
        drawn: (*drawn).clone(),
        element,
        size,
        diagram,
        sheet,
    })
}

/// The canvas keeps as much detail as fits.
fn allow_compact_cards(drawing: &mut Drawing) {
    if let Some(view) = &mut drawing.design {
        view.keeps_detail = false;
    }
}

fn bounds_of(drawn: &Drawn) -> Rect {
    Rect::new(0.0, 0.0, drawn.scene.width, drawn.scene.height)
}

fn canvas_sheet((width, height): (f64, f64), positions: &NodePositions) -> Sheet {
    Sheet { is_canvas: true, ..Sheet::fixed((width.max(200.0), height.max(200.0)), positions) }
}

fn side_margin((width, _): (f64, f64)) -> f64 {
    (width * SIDE_MARGIN).round()
}

/// The dock, the card that is being dragged, the highlight of a drop target, and the field that renames a node.
fn overlays(handlers: &Handlers) -> Html {
    let view = &handlers.view;
    let interaction = handlers.interaction.borrow();
    let overlay_for = |index: usize| {
        view.overlay_style(index, Point::default()).zip(view.props.topology.nodes.get(index))
    };
    let on_close = handlers.callback(|canvas, _, (): &()| canvas.renamed = None);
    html! {
        <>
            if let Some(part) = view.props.docked.clone().filter(|_| interaction.renamed.is_none()) {
                <PartEditor key={part.serial} part={part.clone()} />
            }
            if let Some((index, offset)) = interaction.dragged.filter(|_| interaction.target.is_none()) {
                <div class="dragged-card" style={view.overlay_style(index, offset)}>{ view.props.topology.nodes.get(index).map(|node| node.label.clone()) }</div>
            }
            if let Some((style, node)) = interaction.target.and_then(overlay_for) {
                <div class="drop-target" {style}><span>{ "Connect to " }{ &node.label }</span></div>
            }
            if let Some((style, node)) = interaction.renamed.and_then(overlay_for) {
                <div class="rename" {style}>
                    <InlineField label="New name" path={format!("nodes.{}.label", node.name)} value={node.label.clone()} {on_close} dispatch={view.props.dispatch.clone()} />
                </div>
            }
        </>
    }
}

fn camera_buttons(handlers: &Handlers) -> Html {
    let tidy = handlers.callback(|canvas, view, _: &MouseEvent| {
        canvas.camera = None;
        view.props.dispatch.dispatch(Action::Edit(Edit::Tidy));
    });
    html! {
        <div class="camera">
            if handlers.view.props.design.has_places {
                <button type="button" class="quiet" onclick={tidy}>{ "Tidy layout" }</button>
            }
            { icon_button(Icon::ZoomOut, "Zoom out", false, handlers.callback(|canvas, view, _| canvas.zoom(view, 1.0 / ZOOM_STEP))) }
            { icon_button(Icon::ZoomIn, "Zoom in", false, handlers.callback(|canvas, view, _| canvas.zoom(view, ZOOM_STEP))) }
            <button type="button" class="quiet" onclick={handlers.callback(|canvas, view, _: &MouseEvent| canvas.camera = view.overview)}>{ "Fit" }</button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PictureProps {
    drawn: Shared<Drawn>,
}

/// A separate component, so that panning and zooming do not render the diagram again.
#[component]
fn Picture(props: &PictureProps) -> Html {
    scene::draw(props.drawn.scene.clone(), vec![("data-diagram", String::new())])
}
