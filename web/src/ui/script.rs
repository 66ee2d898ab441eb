//! Loads the script that defines a custom element.

use js_sys::futures::spawn_local;
use yew::prelude::*;

use crate::browser::scripts;

/// Loads a script when the component is first rendered. Returns true if the download has failed.
#[hook]
pub(crate) fn use_script(name: &'static str) -> bool {
    let has_failed = use_state_eq(|| false);
    let setter = has_failed.setter();
    use_effect_with((), move |()| {
        spawn_local(async move { setter.set(scripts::import(name).await.is_none()) });
    });
    *has_failed
}
