//! State timelines, shown above the charts.

use netsplit_base::panel::StateTimeline;
use netsplit_base::summary::Summary;
use netsplit_model::replay::narration;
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

/// All but the narration, which the playback timeline shows.
pub(super) fn drawn(summary: &Summary) -> impl Iterator<Item = &StateTimeline> {
    let all = summary.state_timelines.iter();
    all.filter(|one| one.id != narration::ID)
}

#[component]
pub(crate) fn StateTimelines(props: &StateTimelinesProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let summary = &props.summary;
    let draw = |all: &StateTimeline| {
        let cursor = Some(props.cursor);
        state_timelines::draw(all, width, summary.duration, &summary.faults, cursor)
    };
    html! {
        <div class="state-timelines" ref={node_ref}>
            { for drawn(summary).filter(|_| width > 0.0).map(|all| html! {
                <figure key={all.id.clone()} data-timeline={all.id.clone()}>
                    <figcaption><h3>{ &all.title }</h3><p class="hint">{ &all.definition }</p></figcaption>
                    { scene::draw(&draw(all), Vec::new()) }
                </figure>
            }) }
        </div>
    }
}
