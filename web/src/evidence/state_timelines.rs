//! State timelines: the state of each process over time.

use netsplit_base::panel::StateTimeline;
use netsplit_base::summary::Summary;
use netsplit_picture::state_timelines;
use netsplit_replay::replay::narration;
use yew::prelude::*;

use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

pub(crate) const TITLE: &str = "State timelines";

#[derive(Properties, PartialEq)]
pub(crate) struct StateTimelinesProps {
    pub summary: Shared<Summary>,
    /// The cursor, in seconds.
    pub cursor: f64,
}

/// The state timelines to draw. Excludes the narration, which the playback timeline shows.
pub(crate) fn visible_timelines(summary: &Summary) -> impl Iterator<Item = &StateTimeline> {
    let timelines = summary.state_timelines.iter();
    timelines.filter(|timeline| timeline.id != narration::ID)
}

#[component]
pub(crate) fn StateTimelines(props: &StateTimelinesProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let summary = &props.summary;
    let draw = |state_timeline: &StateTimeline| {
        let cursor = Some(props.cursor);
        state_timelines::draw(state_timeline, width, summary.duration, &summary.faults, cursor)
    };
    html! {
        <div class="state-timelines" ref={node_ref}>
            { for visible_timelines(summary).filter(|_| width > 0.0).map(|state_timeline| html! {
                <figure key={state_timeline.id.clone()} data-timeline={state_timeline.id.clone()}>
                    <figcaption><h3>{ &state_timeline.title }</h3><p class="hint">{ &state_timeline.definition }</p></figcaption>
                    { scene::draw(draw(state_timeline), Vec::new()) }
                </figure>
            }) }
        </div>
    }
}
