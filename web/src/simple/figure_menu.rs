//! The menu that chooses the figure.

use netsplit_replay::figures::FigureName;
use netsplit_replay::figures::system::SYSTEM;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::scenario::DIAGRAM;
use yew::prelude::*;

use crate::store::weak_points::WeakPointAction;
use crate::store::{Action, Dispatch, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::popup::Popup;
use crate::ui::shared::Shared;

/// Renders the menu. An embed keeps the figure that its author chose, and the workspace its canvas.
pub(super) fn draw(state: &StateHandle) -> Html {
    let stage = state.stage();
    html! {
        if !state.view.is_embed && !state.is_editing() {
            <FigureMenu names={state.figures.names().clone()} shown={stage.wanted_figure().to_owned()} weak_points={state.screen.weak_points}
                prefers_diagram={stage.default_figure() == DIAGRAM} dispatch={state.dispatcher()} />
        }
    }
}

#[derive(Properties, PartialEq)]
struct FigureMenuProps {
    names: Shared<Vec<FigureName>>,
    /// The id or family of the figure on screen.
    shown: String,
    /// The figure of the weak points that covers it.
    weak_points: Option<WeakPointFigure>,
    /// True if the design opens on the diagram, as a very large one does.
    prefers_diagram: bool,
    dispatch: Dispatch,
}

/// The system figure and the diagram share the item "Architecture".
#[component]
fn FigureMenu(props: &FigureMenuProps) -> Html {
    let find = |id: &str| props.names.iter().find(|name| name.matches(id));
    let system = find(SYSTEM);
    let shown = find(&props.shown);
    let item = |id: &str, title: &str, is_shown: bool| {
        let figure = id.to_owned();
        let weak_points = WeakPointFigure::named(id);
        let is_shown = is_shown && weak_points == props.weak_points;
        let onclick = props.dispatch.callback(move |_| match weak_points {
            Some(figure) => Action::WeakPoints(WeakPointAction::Open(figure)),
            None => Action::Figure(figure.clone()),
        });
        html! { <button type="button" data-show={id.to_owned()} aria-pressed={is_shown.to_string()} {onclick}>{ title }</button> }
    };
    let architecture = system.filter(|_| !props.prefers_diagram).map_or(DIAGRAM, |name| &name.id);
    let others = props.names.iter().filter(|name| Some(*name) != system);
    html! {
        <Popup class="menu figure-menu" is_open=false>
            <summary>{ "Figure" }{ Icon::Down.draw() }</summary>
            <div>
                { item(architecture, "Architecture", shown.is_none() || shown == system) }
                { for others.map(|name| item(&name.id, &name.title, Some(name) == shown)) }
                { for WeakPointFigure::ALL.map(|figure| item(figure.id(), figure.title(), true)) }
            </div>
        </Popup>
    }
}
