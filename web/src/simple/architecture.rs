//! The button that swaps a protocol's figure for the architecture, and back.

use netsplit_model::figures::DIAGRAM;
use netsplit_replay::internal::SYSTEM;
use yew::prelude::*;

use crate::store::{Action, Dispatch, DispatchExt, StateHandle};
use crate::ui::icon::Icon;

/// Renders the button, unless the screen opens with the architecture anyway. An embed keeps the figure that its author chose.
pub(super) fn draw(state: &StateHandle) -> Html {
    let stage = state.stage();
    let system = state
        .figures
        .names()
        .iter()
        .find(|name| name.matches(SYSTEM))
        .filter(|_| !state.view.is_embed());
    let is_architecture = |id: &str| id == DIAGRAM || system.is_some_and(|name| name.matches(id));
    let own_figure =
        [stage.wanted_figure(), stage.default_figure()].into_iter().find(|id| !is_architecture(id));
    let Some(figure) = own_figure.filter(|_| system.is_some()) else {
        return Html::default();
    };
    html! { <Switch figure={figure.to_owned()} is_pressed={is_architecture(stage.wanted_figure())} dispatch={state.dispatcher()} /> }
}

#[derive(Properties, PartialEq)]
struct SwitchProps {
    /// The figure on screen, or else the one that the screen opens with.
    figure: String,
    is_pressed: bool,
    dispatch: Dispatch,
}

#[component]
fn Switch(props: &SwitchProps) -> Html {
    // A step may have chosen another figure than the default.
    let last_figure = use_mut_ref(|| props.figure.clone());
    if !props.is_pressed {
        last_figure.borrow_mut().clone_from(&props.figure);
    }
    let target = if props.is_pressed { last_figure.borrow().clone() } else { SYSTEM.to_owned() };
    let onclick = props.dispatch.callback(move |_| Action::Figure(target.clone()));
    html! {
        <button type="button" class="c-architecture" aria-label="Architecture" title="Architecture" aria-pressed={props.is_pressed.to_string()} {onclick}>
            { Icon::Architecture.draw() }<span>{ "Architecture" }</span>
        </button>
    }
}
