//! A dialog that is not modal, so the page behind it stays live.

use netsplit_picture::geometry::Rect;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlDialogElement, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::listener::use_listener;
use super::pointer::closest_element;
use crate::browser;

/// The distance from the anchor, and from the edges of the window, in pixels.
const GAP: f64 = 12.0;

/// Covering the anchor is this many times worse than covering another element.
const ANCHOR_WEIGHT: f64 = 50.0;

#[derive(Properties, PartialEq)]
pub(crate) struct PopoverProps {
    pub class: &'static str,
    pub label: String,
    /// The button that opened it.
    pub source: Option<Element>,
    /// Positions the dialog when it opens.
    pub place: Callback<Element>,
    /// False until the content is complete. Only then can it be measured and focused.
    pub is_ready: bool,
    pub node_ref: NodeRef,
    /// Receives Escape, or the press or focus outside, also before the popover is ready. It must not change while the popover is mounted.
    pub on_dismiss: Callback<Event>,
    pub children: Html,
}

#[component]
pub(crate) fn Popover(props: &PopoverProps) -> Html {
    let has_opened = use_mut_ref(|| false);
    let (node_ref, place, opened) =
        (props.node_ref.clone(), props.place.clone(), has_opened.clone());
    let source = props.source.clone();
    // These calls cannot fail for a mounted element.
    use_effect_with(props.is_ready, move |is_ready| {
        if let Some(dialog) = node_ref.cast::<HtmlDialogElement>().filter(|_| *is_ready) {
            opened.replace(true);
            dialog.show();
            place.emit(dialog.clone().into());
            focus_first_control(&dialog);
        }
        source.as_ref().map(|source| source.set_attribute("aria-expanded", "true"));
        move || drop(source.map(|source| source.remove_attribute("aria-expanded")))
    });
    let node_ref = props.node_ref.clone();
    let on_dismiss = props.on_dismiss.clone();
    let dismiss = move |event: &Event| {
        let is_closed = |dialog: &Element| *has_opened.borrow() && !dialog.has_attribute("open");
        let dialog = node_ref.cast::<Element>().filter(|dialog| !is_closed(dialog));
        let is_meant = match event.dyn_ref::<KeyboardEvent>() {
            Some(press) => press.key() == "Escape",
            None => closest_element(event, "dialog") != dialog,
        };
        if is_meant && dialog.is_some() {
            on_dismiss.emit(event.clone());
        }
    };
    use_listener("pointerdown", dismiss.clone());
    use_listener("focusin", dismiss.clone());
    use_listener("keydown", dismiss);
    // The page's shortcuts skip a key that has been handled.
    let onkeydown = |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
        }
    };
    html! {
        <dialog class={props.class} aria-label={props.label.clone()} ref={props.node_ref.clone()} {onkeydown}>{ props.children.clone() }</dialog>
    }
}

/// The browser would focus the first text field, and open a phone's keyboard.
fn focus_first_control(dialog: &Element) {
    let first = dialog
        .query_selector("[data-focus], [type=range], button:enabled:not(.reset, .part-head *)");
    if let Some(first) = first.ok().flatten() {
        let _ = first.unchecked_ref::<HtmlElement>().focus();
        first.dyn_ref::<HtmlInputElement>().inspect(|field| field.select());
    }
}

/// Places a popover beside `anchor`, clear of the elements that match the selector `avoids`.
pub(crate) fn beside(anchor: Element, avoids: &'static str) -> Callback<Element> {
    Callback::from(move |dialog: Element| {
        let Rect { x, y, .. } =
            best_place(bounds(&dialog), bounds(&anchor), &boxes_of(avoids), viewport());
        // The attribute's name is valid.
        let _ = dialog.set_attribute("style", &format!("--x:{x:.0}px;--y:{y:.0}px"));
    })
}

/// Closes a popover before it is unmounted, so that the browser returns the focus to its source.
pub(crate) fn close(node_ref: &NodeRef) {
    node_ref.cast::<HtmlDialogElement>().inspect(HtmlDialogElement::close);
}

/// The box of an element in the viewport.
pub(super) fn bounds(element: &Element) -> Rect {
    let rect = element.get_bounding_client_rect();
    Rect::new(rect.x(), rect.y(), rect.width(), rect.height())
}

pub(super) fn viewport() -> Rect {
    let root = browser::root();
    Rect::new(0.0, 0.0, root.client_width().into(), root.client_height().into())
}

pub(super) fn boxes_of(selector: &str) -> Vec<Rect> {
    let Ok(nodes) = browser::document().query_selector_all(selector) else {
        return Vec::new();
    };
    (0..nodes.length()).filter_map(|index| Some(bounds(nodes.item(index)?.dyn_ref()?))).collect()
}

fn shared_area(a: Rect, b: Rect) -> f64 {
    let width = a.right().min(b.right()) - a.x.max(b.x);
    let height = a.bottom().min(b.bottom()) - a.y.max(b.y);
    width.max(0.0) * height.max(0.0)
}

fn covered_area(place: Rect, others: &[Rect]) -> f64 {
    others.iter().map(|other| shared_area(place, *other)).sum()
}

/// The place beside the anchor at which a box of this size covers the least.
fn best_place(size: Rect, anchor: Rect, others: &[Rect], window: Rect) -> Rect {
    let starts = |from: f64, to: f64, length: f64, limit: f64| {
        [(from + to - length) / 2.0, from, to - length, from - GAP - length, to + GAP]
            .map(|start| start.min(limit - GAP - length).max(GAP))
    };
    let mut best = (f64::INFINITY, size);
    for x in starts(anchor.x, anchor.right(), size.width, window.width) {
        for y in starts(anchor.y, anchor.bottom(), size.height, window.height) {
            let place = Rect { x, y, ..size };
            let cost = covered_area(place, others) + ANCHOR_WEIGHT * shared_area(place, anchor);
            if cost < best.0 {
                best = (cost, place);
            }
        }
    }
    best.1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_popover_stays_in_the_window_and_clear_of_its_anchor_and_a_neighbour() {
        let window = Rect::new(0.0, 0.0, 1000.0, 600.0);
        for (x, y) in [(0.0, 0.0), (900.0, 0.0), (450.0, 250.0), (900.0, 440.0)] {
            let anchor = Rect::new(x, y, 100.0, 60.0);
            let neighbour = anchor.shifted(0.0, 80.0);
            let place = best_place(Rect::new(0.0, 0.0, 340.0, 160.0), anchor, &[neighbour], window);
            assert_eq!(window.united(place), window);
            assert!(!place.overlaps(&anchor) && !place.overlaps(&neighbour), "{place:?}");
        }
    }
}
