//! Shows a picture that is larger than its container. The container grows to a design, and shows any other picture in part or shrunk.

use std::cell::Cell;

use netsplit_picture::diagram::Drawn;
use netsplit_picture::layout::design::MAX_FITTED_NODES;
use netsplit_replay::figures::drawing::Drawing;
use web_sys::Element;
use yew::prelude::*;

use super::scene;

/// A picture that fits at this scale is shrunk without a choice.
const UNNOTICED_SCALE: f64 = 0.95;

/// A container below this height, as in a small embed, is awkward to scroll. It starts with the whole picture, down to [`LEGIBLE_SCALE`].
const LOW_HEIGHT: f64 = 300.0;
const LEGIBLE_SCALE: f64 = 0.8;

/// The kind of a picture. A design asks for its height anew when it gains or loses a node.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Fit {
    Mechanism,
    Design { nodes: usize },
    Diagram { nodes: usize },
}

impl Fit {
    /// A page does not grow to such a design.
    fn is_large(self) -> bool {
        matches!(self, Self::Design { nodes } | Self::Diagram { nodes } if nodes > MAX_FITTED_NODES)
    }

    pub(crate) fn of(drawing: &Drawing) -> Self {
        drawing.design.map_or(Self::Mechanism, |_| Self::Design { nodes: drawing.cards.len() })
    }
}

/// The rendering of a picture for a container.
#[derive(Default)]
pub(crate) struct Zoomed {
    pub svg: Html,
    /// The container's class while it scrolls.
    pub class: Option<&'static str>,
    /// Switches between the two views, and lets the container grow to a design. It belongs beside the container.
    pub button: Html,
}

/// Renders a picture for a container of this size, and scrolls that to the picture's subject.
#[hook]
pub(crate) fn use_zoom(
    container: &NodeRef,
    size: (f64, f64),
    drawn: Option<Drawn>,
    kind: Fit,
) -> Zoomed {
    let wants_all = use_state_eq(|| None);
    let fit = drawn
        .as_ref()
        .map_or(1.0, |drawn| (size.0 / drawn.scene.width).min(size.1 / drawn.scene.height));
    let shows_all = wants_all.unwrap_or(size.1 < LOW_HEIGHT && fit >= LEGIBLE_SCALE);
    let scrolls = fit < UNNOTICED_SCALE && !shows_all;
    let subject = drawn.as_ref().and_then(|drawn| drawn.subject).filter(|_| scrolls);
    // A subject that comes and goes during playback must not take the scrolling from the reader.
    let visited = use_mut_ref(Vec::new);
    let container = container.clone();
    use_effect_with(
        subject.map(|card| [card.center().x, card.center().y].map(|at| at as i32)),
        move |center| {
            let is_new = |[x, y]: &[i32; 2]| {
                visited
                    .borrow()
                    .iter()
                    .all(|seen: &[i32; 2]| (seen[0] - x).abs() + (seen[1] - y).abs() > 80)
            };
            if let Some(([x, y], element)) = center.filter(is_new).zip(container.cast::<Element>())
            {
                visited.borrow_mut().push([x, y]);
                element.set_scroll_left(x - element.client_width() / 2);
                element.set_scroll_top(y - element.client_height() / 2);
            }
        },
    );
    // The height that a design has lacked at this width. It never falls, or the page would jump during playback.
    let needed_height = use_memo((size.0 as u32, kind), |_| Cell::new(0.0_f64));
    let Some(Drawn { scene: picture, .. }) = drawn else {
        return Zoomed::default();
    };
    if kind != Fit::Mechanism && picture.height > size.1.ceil() {
        needed_height.set(needed_height.get().max(picture.height));
    }
    let scale = if scrolls { 1.0 } else { fit.min(1.0) };
    let lengths = [("width", picture.width), ("height", picture.height)];
    let mut attributes =
        Vec::from(lengths.map(|(name, length)| (name, (length * scale).floor().to_string())));
    attributes.extend(matches!(kind, Fit::Diagram { .. }).then(|| ("data-diagram", String::new())));
    let onclick = move |_: MouseEvent| wants_all.set(Some(scrolls));
    Zoomed {
        svg: scene::draw(picture, attributes),
        class: scrolls.then_some("in-part"),
        button: html! {
            <>
                if needed_height.get() > 0.0 { <div class={classes!("strut", kind.is_large().then_some("is-large"))} style={format!("height:{}px", needed_height.get())} /> }
                if fit < UNNOTICED_SCALE { <button type="button" class="size" {onclick}>{ if scrolls { "Show all" } else { "Enlarge" } }</button> }
            </>
        },
    }
}
