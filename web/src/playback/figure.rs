//! A mechanism figure, drawn for the size of its box.

use netsplit_core::figures::Figure;
use netsplit_picture::figure;
use yew::prelude::*;

use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

#[derive(Properties, PartialEq)]
pub(crate) struct FigureProps {
    /// The figure at the cursor.
    pub figure: Shared<Figure>,
}

/// Fills its parent with the figure. The text alternative is the label of the SVG element.
#[component]
pub(crate) fn FigureView(props: &FigureProps) -> Html {
    let (node_ref, (width, height)) = use_size();
    let drawn = (width > 0.0).then(|| figure::draw(&props.figure, width, height));
    html! {
        <div class="figure" data-figure={props.figure.name.id.clone()} ref={node_ref}>
            { for drawn.map(|drawn| scene::draw(&drawn, Vec::new())) }
        </div>
    }
}
