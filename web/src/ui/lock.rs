//! Disables the fields that a challenge locks.

use netsplit_session::session::Design;
use yew::prelude::*;

pub(crate) const LOCKED_TOOLTIP: &str = "Locked, so that only a better design solves the challenge. Its Rules list the settings that you may change.";

/// True if `original` is a challenge that locks this control or path.
pub(crate) fn is_locked(original: &Design, name: &str) -> bool {
    original.locks().is_some_and(|locks| locks.is_locked(name))
}

/// Returns `fields`, disabled if the challenge locks the control or path `name`.
pub(crate) fn disable_if_locked(original: &Design, name: &str, fields: Html) -> Html {
    if is_locked(original, name) { locked_fieldset(fields) } else { fields }
}

pub(crate) fn locked_fieldset(fields: Html) -> Html {
    html! {
        <fieldset class="locked" disabled=true title={LOCKED_TOOLTIP}>
            <legend>{ "Locked by the challenge" }</legend>
            { fields }
        </fieldset>
    }
}
