//! State timelines, shown above the charts.

use netsplit_core::summary::Summary;
use netsplit_picture::state_timelines;
use yew::prelude::*;

use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

#[derive(Properties, PartialEq)]
pub(crate) struct StateTimelinesProps {
    pub summary: Shared<Summary>,
    /// The cursor, in seconds.
    pub cursor: f64,
}

#[component]
pub(crate) fn StateTimelines(props: &StateTimelinesProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let summary = &props.summary;
    let draw = |all: &netsplit_core::panel::StateTimeline| {
        let cursor = Some(props.cursor);
        state_timelines::draw(all, width, summary.duration, &summary.faults, cursor)
    };
    html! {
        <div class="state-timelines" ref={node_ref}>
            { for summary.state_timelines.iter().filter(|_| width > 0.0).map(|all| html! {
                <figure key={all.id.clone()} data-timeline={all.id.clone()}>
                    <figcaption><h3>{ &all.title }</h3><p class="hint">{ &all.definition }</p></figcaption>
                    { scene::draw(&draw(all), Vec::new()) }
                </figure>
            }) }
        </div>
    }
}
