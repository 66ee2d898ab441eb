//! The buttons that add a node.

use netsplit_picture::diagram::outline;
use netsplit_picture::geometry::Point;
use netsplit_session::editor::{Edit, Part, palette};
use netsplit_session::session::Design;
use yew::prelude::*;

use crate::store::{Dispatch, Selection};
use crate::ui::lock;
use crate::ui::shared::Shared;

/// The number of node kinds shown before the palette is expanded.
const COMMON_KINDS: usize = 7;

#[derive(Properties, PartialEq)]
pub(super) struct PaletteProps {
    /// The node or call at which a node is added.
    pub selection: Option<Selection>,
    /// The scenario as it was opened. A challenge limits the nodes that may be added.
    pub original: Shared<Design>,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn Palette(props: &PaletteProps) -> Html {
    let parts = use_memo((), |()| palette().parts);
    let shows_all = use_state_eq(|| false);
    let button = |part: &Part| {
        let at = props.selection.as_ref().map(|selection| selection.node_or_call().to_owned());
        let add_node = Edit::Add { kind: part.kind.clone(), at };
        let is_locked = |name: &str| lock::is_locked(&props.original, &format!("nodes.{name}"));
        let disabled = is_locked(&part.kind) && is_locked(&format!("{}2", part.kind));
        let title = if disabled { lock::LOCKED_TOOLTIP } else { &part.says };
        html! {
            <button key={part.kind.clone()} type="button" data-kind={part.kind.clone()} {disabled} title={title.to_owned()} onclick={super::edit_on_click(&props.dispatch, add_node)}>
                { kind_icon(&part.kind) }{ &part.title }
            </button>
        }
    };
    let is_expanded = *shows_all;
    html! {
        <div class="palette" role="group" aria-label="Add a node">
            { for parts.iter().take(if is_expanded { parts.len() } else { COMMON_KINDS }).map(button) }
            <button type="button" class="quiet" aria-expanded={is_expanded.to_string()} onclick={move |_| shows_all.set(!is_expanded)}>
                { if is_expanded { "Fewer" } else { "More node kinds" } }
            </button>
        </div>
    }
}

/// The diagram's icon for a node kind.
fn kind_icon(kind: &str) -> Html {
    let path = outline(kind, Point { x: 0.0, y: 0.0 });
    html! { <svg class="icon" viewBox="-7 -7 14 14" width="14" height="14" aria-hidden="true"><path d={path} /></svg> }
}
