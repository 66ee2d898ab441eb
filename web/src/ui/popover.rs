//! A dialog beside the element that opened it, or docked below the figure. It is not modal, so the page behind it stays live.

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

/// One pixel of distance from the anchor is as bad as covering this many square pixels.
const DISTANCE_WEIGHT: f64 = 2.0;

/// The screens on which `static/sliders.css` makes a popover a sheet.
const SHEET_MEDIA: &str = "(max-width: 540px)";

/// What a popover stands beside.
#[derive(Clone, PartialEq)]
pub(crate) enum Anchor {
    /// The button that opened it, and a box in the viewport.
    Button(Element, Rect),
    /// The part of a figure that opened it. The dialog takes the place of the stage's sliders, so that it hides nothing of the figure.
    Dock(Element),
    /// The element with this selector, in a drawing whose parts have these boxes. The popover goes as far as it must to cover none.
    /// Under the pointer, it moves only if it hides that element.
    Element(&'static str, Vec<Rect>),
}

#[derive(Properties, PartialEq)]
pub(crate) struct PopoverProps {
    pub class: &'static str,
    pub label: String,
    pub anchor: Anchor,
    /// A selector of the elements that should stay visible.
    #[prop_or_default]
    pub avoids: &'static str,
    /// False until the content is complete. Only then can it be measured and focused.
    pub is_ready: bool,
    pub node_ref: NodeRef,
    /// Receives Escape, or the press or focus outside. It must not change while the popover is open.
    pub on_dismiss: Callback<Event>,
    pub children: Html,
}

#[component]
pub(crate) fn Popover(props: &PopoverProps) -> Html {
    let onpointerleave = use_placement(props);
    let node_ref = props.node_ref.clone();
    let on_dismiss = props.on_dismiss.clone();
    let dismiss = move |event: &Event| {
        let dialog = node_ref.cast::<Element>().filter(|dialog| dialog.has_attribute("open"));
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
        <dialog class={props.class} aria-label={props.label.clone()} ref={props.node_ref.clone()} {onkeydown} {onpointerleave}>{ props.children.clone() }</dialog>
    }
}

/// Opens the dialog once it is ready, and keeps it in place. Returns the handler for a pointer that leaves it.
#[hook]
fn use_placement(props: &PopoverProps) -> Callback<PointerEvent> {
    let avoids = props.avoids;
    let (node_ref, anchor) = (props.node_ref.clone(), props.anchor.clone());
    // These calls cannot fail for a mounted element.
    use_effect_with(props.is_ready, move |is_ready| {
        if let Some(dialog) = node_ref.cast::<HtmlDialogElement>().filter(|_| *is_ready) {
            dialog.show();
            if let Anchor::Element(selector, _) = anchor
                && browser::matches_media(SHEET_MEDIA)
            {
                browser::find(selector).inspect(browser::scroll_into_view);
            }
            place(&dialog, &anchor, avoids);
            // The browser would focus the first text field, and open a phone's keyboard.
            let first =
                dialog.query_selector("[data-focus], [type=range], button:enabled:not(.reset)");
            if let Some(first) = first.ok().flatten() {
                let _ = first.unchecked_ref::<HtmlElement>().focus();
                first.dyn_ref::<HtmlInputElement>().inspect(|field| field.select());
            }
        }
        let source = match anchor {
            Anchor::Button(source, _) | Anchor::Dock(source) => Some(source),
            Anchor::Element(..) => None,
        };
        source.as_ref().map(|source| source.set_attribute("aria-expanded", "true"));
        move || drop(source.map(|source| source.remove_attribute("aria-expanded")))
    });
    let (node_ref, anchor) = (props.node_ref.clone(), props.anchor.clone());
    let make_way = Callback::from(move |()| {
        let (Some(dialog), Anchor::Element(selector, _)) = (node_ref.cast::<Element>(), &anchor)
        else {
            return;
        };
        let area = bounds(&dialog);
        let is_in_the_way = if dialog.matches(":hover") == Ok(true) {
            boxes_of(selector).iter().any(|part| area.holds(part.center()))
        } else {
            covered_area(area, &boxes_of(avoids)) > 0.0
        };
        if is_in_the_way && dialog.matches("[open]:not(:active)") == Ok(true) {
            place(&dialog, &anchor, avoids);
        }
    });
    let (dialog, is_docked) = (props.node_ref.clone(), matches!(props.anchor, Anchor::Dock(_)));
    let follow_stage = move |_: &Event| drop(dialog.cast().filter(|_| is_docked).inspect(dock));
    use_listener("scroll", follow_stage.clone());
    use_listener("resize", follow_stage);
    let on_layout = make_way.clone();
    use_effect_with(props.anchor.clone(), move |_| on_layout.emit(()));
    Callback::from(move |event: PointerEvent| {
        if event.pointer_type() == "mouse" {
            make_way.emit(());
        }
    })
}

fn place(dialog: &Element, anchor: &Anchor, avoids: &str) {
    let (target, may_roam) = match anchor {
        Anchor::Dock(_) => return dock(dialog),
        Anchor::Button(_, target) => (*target, false),
        Anchor::Element(selector, _) => (boxes_of(selector).pop().unwrap_or_else(viewport), true),
    };
    let Rect { x, y, .. } =
        best_place(bounds(dialog), target, &boxes_of(avoids), viewport(), may_roam);
    // The attribute's name is valid.
    let _ = dialog.set_attribute("style", &format!("--x:{x:.0}px;--y:{y:.0}px"));
}

/// Lays a dialog over the foot of the stage, or over that of the window if the stage is taller.
fn dock(dialog: &Element) {
    let window = viewport();
    let stage = boxes_of(".simple > .c-card").pop().unwrap_or(window);
    let gap = (window.height - stage.bottom()).max(0.0);
    let style = format!("--x:{:.0}px;--width:{:.0}px;--gap:{gap:.0}px", stage.x, stage.width);
    // The attribute's name is valid.
    let _ = dialog.set_attribute("style", &style);
}

/// Closes a popover before it is unmounted, so that the browser returns the focus to its source.
pub(crate) fn close(node_ref: &NodeRef) {
    node_ref.cast::<HtmlDialogElement>().inspect(HtmlDialogElement::close);
}

/// The box of an element in the viewport.
pub(crate) fn bounds(element: &Element) -> Rect {
    let rect = element.get_bounding_client_rect();
    Rect::new(rect.x(), rect.y(), rect.width(), rect.height())
}

fn viewport() -> Rect {
    let root = browser::root();
    Rect::new(0.0, 0.0, root.client_width().into(), root.client_height().into())
}

fn boxes_of(selector: &str) -> Vec<Rect> {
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

/// The place at which a box of this size covers the least. It touches the anchor, unless it `may_roam`.
fn best_place(size: Rect, anchor: Rect, others: &[Rect], window: Rect, may_roam: bool) -> Rect {
    let starts = |from: f64, to: f64, length: f64, limit: f64| {
        let beside = [(from + to - length) / 2.0, from, to - length, from - GAP - length, to + GAP];
        let grid = (1..=((limit - length) / GAP) as u32)
            .filter(move |_| may_roam)
            .map(|step| f64::from(step) * GAP);
        beside.into_iter().chain(grid).map(move |start| start.min(limit - GAP - length).max(GAP))
    };
    let mut best = (f64::INFINITY, size);
    for x in starts(anchor.x, anchor.right(), size.width, window.width) {
        for y in starts(anchor.y, anchor.bottom(), size.height, window.height) {
            let place = Rect { x, y, ..size };
            let mut cost = covered_area(place, others) + ANCHOR_WEIGHT * shared_area(place, anchor);
            if may_roam {
                let margin = covered_area(place.grown(GAP), others);
                cost = ANCHOR_WEIGHT * cost
                    + margin
                    + DISTANCE_WEIGHT * place.center().distance(anchor.center());
            }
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
            let place =
                best_place(Rect::new(0.0, 0.0, 340.0, 160.0), anchor, &[neighbour], window, false);
            assert_eq!(window.united(place), window);
            assert!(!place.overlaps(&anchor) && !place.overlaps(&neighbour), "{place:?}");
        }
    }
}
