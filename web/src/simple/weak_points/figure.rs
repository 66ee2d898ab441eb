//! Draws the map or the table at the size of its container. Pointing at a cell selects it, and a click plays its incident.

use netsplit_picture::layout::Sheet;
use netsplit_picture::weak_points::{WeakPoints, diagram_of};
use netsplit_replay::figures::weak_points::{WeakPointFigure, WeakPointMap};
use netsplit_session::session::Design;
use netsplit_session::weak_points::TestedDesign;
use yew::prelude::*;

use crate::playback::fault_menu::{DisplayedRun, use_fault_menu};
use crate::simple::stage::menu_target;
use crate::store::weak_points::WeakPointAction;
use crate::store::{Action, Dispatch};
use crate::ui::focus::{button_handlers, move_focus};
use crate::ui::pointer::closest_element;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::zoom::{Fit, use_zoom};

const CELLS: &str = "[data-cell]";
const PARTS: &str = "[data-diagram] [role=button]:not([data-cell])";

#[derive(Properties, PartialEq)]
pub(super) struct WeakPointProps {
    pub figure: WeakPointFigure,
    pub map: WeakPointMap,
    /// The design that the cells belong to.
    pub tested: Shared<TestedDesign>,
    pub design: Shared<Design>,
    /// The run that a click on a card or a wire acts on.
    pub run: Option<DisplayedRun>,
    pub dispatch: Dispatch,
}

/// The id of the cell that a DOM event targets.
fn cell_at(event: &Event) -> Option<String> {
    closest_element(event, CELLS)?.get_attribute("data-cell")
}

#[component]
pub(super) fn WeakPointView(props: &WeakPointProps) -> Html {
    let (node_ref, size) = use_size();
    let diagram = use_memo(props.tested.clone(), |design| diagram_of(design));
    let sheet = Sheet::fixed(size, props.design.positions());
    let WeakPointProps { figure, map, tested, .. } = props;
    let picture = WeakPoints { figure: *figure, map, diagram: &diagram, changes: &tested.changes };
    let mut drawn = (size.0 > 0.0).then(|| picture.draw(&sheet, true));
    // The selection follows the pointer, so it must not scroll the picture.
    if let Some(drawn) = &mut drawn {
        drawn.subject = None;
    }
    let zoomed = use_zoom(&node_ref, size, drawn, Fit::Diagram { nodes: map.rows.len() });
    let open_menu = use_fault_menu(props.run.clone());
    let act = props.dispatch.callback(Action::WeakPoints);
    let on_press = {
        let (act, topology) = (act.clone(), tested.topology.clone());
        Callback::from(move |event: Event| {
            if let Some(cell) = cell_at(&event) {
                act.emit(WeakPointAction::Watch(cell));
            } else if let Some(part) = menu_target(&event, &topology) {
                open_menu.emit(part);
            }
        })
    };
    let (onclick, on_key) = button_handlers(PARTS, on_press);
    let on_cell = act.clone();
    let onkeydown = move |event: KeyboardEvent| {
        move_focus(&event, CELLS);
        on_key.emit(event);
    };
    let onfocusin = move |event: FocusEvent| {
        if let Some(cell) = cell_at(&event) {
            on_cell.emit(WeakPointAction::Select(cell));
        }
    };
    let onpointerover = act.reform(|event: PointerEvent| WeakPointAction::Point(cell_at(&event)));
    let onpointerleave = act.reform(|_: PointerEvent| WeakPointAction::Point(None));
    html! {
        <>
            <div class={classes!("c-diagram", "c-map", zoomed.class)} data-figure={figure.id()} ref={node_ref} {onclick} {onkeydown} {onfocusin} {onpointerover} {onpointerleave}>{ zoomed.svg }</div>
            { zoomed.button }
        </>
    }
}
