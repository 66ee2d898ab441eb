//! Remembers completed labs in local storage.

use yew::prelude::*;

use crate::browser;

/// The local storage key. Its value lists ids, separated by spaces.
const KEY: &str = "netsplit.completed";

fn stored() -> String {
    let ids = browser::storage().and_then(|storage| storage.get_item(KEY).ok()?);
    ids.unwrap_or_default()
}

pub(crate) fn is_complete(id: &str) -> bool {
    stored().split(' ').any(|completed| completed == id)
}

/// Records an id, if local storage is available.
pub(crate) fn complete(id: &str) {
    if let Some(storage) = browser::storage().filter(|_| !is_complete(id)) {
        let _ = storage.set_item(KEY, format!("{} {id}", stored()).trim());
    }
}

/// A tick, if the id is recorded.
pub(crate) fn mark(id: &str) -> Html {
    html! { if is_complete(id) { <i class="completed" role="img" aria-label="completed" /> } }
}
