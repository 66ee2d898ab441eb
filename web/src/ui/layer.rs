//! The layer of all popovers, at the end of the body, because an ancestor of a popover's source may be dimmed or clipped.
//!
//! Yew never frees a portal's listeners, so the page has one portal, which outlasts every popover and its owner.

use std::cell::{Cell, RefCell};

use yew::prelude::*;

use crate::browser;

thread_local! {
    /// The open popovers, each with the number of its owner.
    static POPOVERS: RefCell<Vec<(u32, Html)>> = const { RefCell::new(Vec::new()) };
    static REDRAW: RefCell<Option<UseForceUpdateHandle>> = const { RefCell::new(None) };
    static OWNER_COUNT: Cell<u32> = const { Cell::new(0) };
}

/// Draws the open popovers. The page has one.
#[component]
pub(crate) fn Layer() -> Html {
    REDRAW.set(Some(use_force_update()));
    let host = use_mut_ref(|| None);
    let popovers = POPOVERS.with_borrow(Clone::clone);
    let mut host = host.borrow_mut();
    if !popovers.is_empty() {
        host.get_or_insert_with(|| browser::find("body").unwrap_or_else(browser::root));
    }
    let keyed = |(owner, popover): (u32, Html)| html! { <key={owner}>{ popover }</> };
    let content = popovers.into_iter().map(keyed).collect();
    host.clone().map_or_else(Html::default, |host| create_portal(content, host))
}

fn show(owner: u32, popover: Option<Html>) {
    let is_changed = POPOVERS.with_borrow_mut(|popovers| {
        let index = popovers.iter().position(|(other, _)| *other == owner);
        match (index, popover) {
            (None, None) => return false,
            (None, Some(popover)) => popovers.push((owner, popover)),
            (Some(index), Some(popover)) => popovers[index].1 = popover,
            (Some(index), None) => drop(popovers.remove(index)),
        }
        true
    });
    if let Some(redraw) = REDRAW.with_borrow(Clone::clone).filter(|_| is_changed) {
        redraw.force_update();
    }
}

/// A component's place in the layer. Its popover closes with it.
struct Owner(u32);

impl Drop for Owner {
    fn drop(&mut self) {
        show(self.0, None);
    }
}

/// Shows a component's popover in the [`Layer`], or removes it.
#[hook]
pub(crate) fn use_layer(popover: Option<Html>) {
    let owner = use_memo((), |()| Owner(OWNER_COUNT.replace(OWNER_COUNT.get() + 1)));
    show(owner.0, popover);
}
