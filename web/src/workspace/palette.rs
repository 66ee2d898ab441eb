//! The buttons that add a node, by a click or a drag to the canvas.

use netsplit_picture::diagram::outline;
use netsplit_picture::geometry::Point;
use netsplit_session::editor::{Part, palette};
use netsplit_session::session::Design;
use yew::prelude::*;

use super::palette_drag::use_palette_drag;
use crate::store::Dispatch;
use crate::ui::icon::Icon;
use crate::ui::lock;
use crate::ui::shared::Shared;

/// The number of node kinds shown before the palette is expanded.
const COMMON_KINDS: usize = 8;

#[derive(Properties, PartialEq)]
pub(super) struct PaletteProps {
    /// The scenario as it was opened. A challenge limits the nodes that may be added.
    pub original: Shared<Design>,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn Palette(props: &PaletteProps) -> Html {
    let parts = use_memo((), |()| palette().parts);
    let shows_all = use_state_eq(|| false);
    let drag = use_palette_drag(&props.dispatch);
    let button = |part: &Part| {
        let is_locked = |name: &str| lock::is_locked(&props.original, &format!("nodes.{name}"));
        let disabled = is_locked(&part.kind) && is_locked(&format!("{}2", part.kind));
        let title = if disabled { lock::LOCKED_TOOLTIP } else { &part.says };
        html! {
            <button key={part.kind.clone()} type="button" class="quiet" data-kind={part.kind.clone()} {disabled} title={title.to_owned()} onclick={drag.on_click(&part.kind)}
                onpointerdown={(!disabled).then(|| drag.on_pointer_down(&part.kind))}>
                { kind_icon(&part.kind) }{ &part.title }
            </button>
        }
    };
    let dragged_label = drag.dragged().and_then(|(kind, Point { x, y })| {
        let part = parts.iter().find(|part| part.kind == kind)?;
        Some(html! { <span class="dragged" aria-hidden="true" style={format!("left:{x}px;top:{y}px")}>{ kind_icon(&kind) }{ &part.title }</span> })
    });
    let is_expanded = *shows_all;
    html! {
        <div class={classes!("palette", is_expanded.then_some("is-expanded"))} role="group" aria-label="Add a node" onpointermove={drag.on_pointer_move()} onpointerup={drag.on_pointer_up()} onpointercancel={drag.on_pointer_cancel()}>
            <span aria-hidden="true">{ "Add" }</span>
            <>{ for parts.iter().take(if is_expanded { parts.len() } else { COMMON_KINDS }).map(button) }</>
            <button type="button" class="quiet" aria-expanded={is_expanded.to_string()} onclick={move |_| shows_all.set(!is_expanded)}>
                { if is_expanded { "Fewer" } else { "More" } }{ Icon::Down.draw() }
            </button>
            { dragged_label.unwrap_or_default() }
        </div>
    }
}

/// The diagram's icon for a node kind.
fn kind_icon(kind: &str) -> Html {
    let path = outline(kind, Point { x: 0.0, y: 0.0 });
    html! { <svg class="icon" viewBox="-7 -7 14 14" width="14" height="14" aria-hidden="true"><path d={path} /></svg> }
}
