//! The pin that adds a number or a setting to the stage, or removes it.

use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::icon::Icon;

/// The names of the settings on the stage. It is a context, because any form in the panel may offer pins.
#[derive(Clone, PartialEq)]
pub(crate) struct PinnedSettings(pub Vec<String>);

pub(crate) fn pin_button(label: &str, is_pinned: bool, onclick: Callback<MouseEvent>) -> Html {
    let title = if is_pinned { "Unpin" } else { "Pin beside the figure" };
    html! {
        <button type="button" class="pin" aria-label={format!("Pin {label}")} aria-pressed={is_pinned.to_string()} {title} {onclick}>{ Icon::Pin.draw() }</button>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct PinSettingProps {
    /// The name of a control, or the path of a parameter.
    pub name: String,
    pub label: String,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn PinSetting(props: &PinSettingProps) -> Html {
    let pinned = use_context::<PinnedSettings>();
    let is_pinned = pinned.is_some_and(|names| names.0.contains(&props.name));
    let name = props.name.clone();
    let onclick = props.dispatch.callback(move |_| Action::PinSlider(name.clone(), !is_pinned));
    pin_button(&props.label, is_pinned, onclick)
}
