//! Remembers completed labs in local storage.

use yew::prelude::*;

use crate::browser;

/// The local storage key. Its value lists ids, separated by spaces.
const STORAGE_KEY: &str = "netsplit.completed";

fn completed_ids() -> String {
    let ids = browser::storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok()?);
    ids.unwrap_or_default()
}

pub(crate) fn is_complete(id: &str) -> bool {
    completed_ids().split(' ').any(|completed| completed == id)
}

/// Records a lab or challenge as completed, if local storage is available.
pub(crate) fn mark_complete(id: &str) {
    if let Some(storage) = browser::storage().filter(|_| !is_complete(id)) {
        let _ = storage.set_item(STORAGE_KEY, format!("{} {id}", completed_ids()).trim());
    }
}

/// Renders a check mark if the lab or challenge is completed.
pub(crate) fn completion_mark(id: &str) -> Html {
    html! { if is_complete(id) { <i class="completed" role="img" aria-label="completed" /> } }
}
