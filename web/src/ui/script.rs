//! Loads the script that defines a custom element.

use js_sys::futures::spawn_local;
use yew::prelude::*;

use crate::browser::{download, scripts};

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

#[derive(Properties, PartialEq)]
pub(crate) struct LoadFailureProps {
    /// The feature's name in the error message.
    pub feature: &'static str,
}

/// Says why a feature has not loaded.
#[component]
pub(crate) fn LoadFailure(props: &LoadFailureProps) -> Html {
    let reason = use_state_eq(|| None::<String>);
    let setter = reason.setter();
    use_effect_with(props.feature, |&feature| {
        spawn_local(
            async move { setter.set(Some(download::explain_tools_failure(feature).await)) },
        );
    });
    html! { if let Some(reason) = &*reason { <p class="refused" role="alert">{ reason }{ "." }</p> } }
}
