//! A line that is drawn from one node to another with a finger or the mouse, and connects them.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_core::editor::Edit;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

use crate::browser;
use crate::store::{Action, Dispatch};
use crate::ui::listener::use_listener;

/// Pixels that a pointer moves before it draws: less is a click.
const MOVES: f64 = 8.0;

/// Properties of the line.
#[derive(Properties, PartialEq)]
pub(crate) struct WireProps {
    /// Receiver of the connection.
    pub dispatch: Dispatch,
}

/// Where a line begins: the node, and the pointer.
type Start = Option<(String, (f64, f64))>;

/// The line, while it is drawn.
#[component]
pub(crate) fn Wire(props: &WireProps) -> Html {
    let start: Rc<RefCell<Start>> = use_mut_ref(|| None);
    let line = use_state_eq(|| None::<[f64; 4]>);
    let begin = start.clone();
    use_listener("pointerdown", move |event: &PointerEvent| {
        let target = event.target_dyn_into::<Element>();
        let node = target.and_then(|part| node_of(&part));
        *begin.borrow_mut() = node.map(|node| (node, place(event)));
    });
    let (from, drawn) = (start.clone(), line.setter());
    use_listener("pointermove", move |event: &PointerEvent| {
        if let Some((_, (x, y))) = *from.borrow() {
            let (to_x, to_y) = place(event);
            if (to_x - x).abs().max((to_y - y).abs()) > MOVES {
                drawn.set(Some([x, y, to_x, to_y]));
            }
        }
    });
    let (drawn, dispatch) = (line.setter(), props.dispatch.clone());
    use_listener("pointerup", move |event: &PointerEvent| {
        drawn.set(None);
        let from = start.take();
        let (x, y) = place(event);
        let below = browser::document().element_from_point(x as f32, y as f32);
        let to = below.and_then(|part| node_of(&part));
        if let (Some((from, _)), Some(to)) = (from, to)
            && from != to
        {
            dispatch.dispatch(Action::Edit(Edit::Connect { from, to }));
        }
    });
    let Some([x1, y1, x2, y2]) = *line else {
        return Html::default();
    };
    let at = |place: f64| format!("{place:.0}");
    html! {
        <svg class="wire" aria-hidden="true"><line x1={at(x1)} y1={at(y1)} x2={at(x2)} y2={at(y2)} /></svg>
    }
}

fn place(event: &PointerEvent) -> (f64, f64) {
    (f64::from(event.client_x()), f64::from(event.client_y()))
}

/// Name of the node in the diagram that a part belongs to.
fn node_of(part: &Element) -> Option<String> {
    let node = part.closest("[data-diagram] [data-node]").ok()??;
    node.get_attribute("data-node")
}
