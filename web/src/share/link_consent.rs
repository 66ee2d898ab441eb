//! Remembers the switch Include the link. A link holds a whole design, so a picture of an own design has it only on request.

use std::cell::Cell;

use crate::browser;
use crate::store::State;

/// The local storage key of the switch for labs.
const STORAGE_KEY: &str = "netsplit.include-link";

thread_local! {
    /// The switch for labs, in a browser that refuses to store it.
    static INCLUDES_LAB_LINK: Cell<bool> = const { Cell::new(true) };
    /// The serial number of the opened design whose author has turned the switch on.
    static PUBLISHED_DESIGN: Cell<Option<u32>> = const { Cell::new(None) };
}

pub(crate) fn includes_link(state: &State) -> bool {
    if state.shows_own_design() {
        return PUBLISHED_DESIGN.get() == Some(state.settings.origin().serial_number);
    }
    let stored = browser::storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok()?);
    INCLUDES_LAB_LINK.get() && stored.as_deref() != Some("false")
}

/// For an own design, the choice lasts until another design opens. For labs, it outlasts a reload.
pub(crate) fn include_link(state: &State, is_included: bool) {
    if state.shows_own_design() {
        return PUBLISHED_DESIGN.set(is_included.then_some(state.settings.origin().serial_number));
    }
    INCLUDES_LAB_LINK.set(is_included);
    if let Some(storage) = browser::storage() {
        let _ = storage.set_item(STORAGE_KEY, &is_included.to_string());
    }
}
