//! Chooses the narration of the displayed run.

use netsplit_base::summary::Summary;
use netsplit_model::replay::narration;
use netsplit_session::session::Outline;

/// A cue without a duration stays in the narration line for at least this fraction of the run.
const MIN_CUE_FRACTION: f64 = 0.04;

/// The time and text of the latest event at or before the cursor. While one of the story's cues applies, it takes precedence over the generated
/// events.
pub(super) fn latest_narration(
    outline: &Outline,
    summary: &Summary,
    cursor: f64,
) -> Option<(f64, String)> {
    story_cue(outline, summary, cursor).cloned().or_else(|| {
        let event = narration::events(summary).iter().rfind(|event| event.from <= cursor)?;
        Some((event.from, event.says.clone()))
    })
}

/// The story's latest cue at or before the cursor. `None` if that cue has ended and another event has followed.
pub(crate) fn story_cue<'a>(
    outline: &'a Outline,
    summary: &Summary,
    cursor: f64,
) -> Option<&'a (f64, String)> {
    let events = narration::events(summary);
    let event = events.iter().rfind(|event| event.from <= cursor);
    let cues = outline.cues.iter().filter(|cue| cue.0 <= cursor);
    let cue = cues.max_by(|cue, other_cue| cue.0.total_cmp(&other_cue.0));
    let is_current = |(at, says): &&(f64, String)| {
        let cue_range = outline.slow_motion.iter().find(|slow_range| slow_range.0 == *at);
        let cue_end =
            at + cue_range.map_or(MIN_CUE_FRACTION * summary.duration, |&(_, length)| length);
        let is_derived = narration::cues(summary).iter().any(|derived| derived.says == *says);
        !is_derived && (cursor <= cue_end || event.is_none_or(|event| event.from <= *at))
    };
    cue.filter(is_current)
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
    use netsplit_base::frame::Frame;
    use netsplit_model::link::Link;
    use netsplit_session::session::{OpenedLink, Response};
    use yew::Reducible;

    use super::*;
    use crate::store::{Action, State};

    fn narration_at(query: &str, cursor: f64) -> String {
        let link = Link::open(query, "");
        let state = State::open(&OpenedLink::of(&link).unwrap());
        let mut run = experiment::run(&link.document, link.seed).unwrap();
        narration::add(&mut run.summary, &run.plan, &run.recording);
        let response = Response::Ran {
            run: 1,
            summary: Box::new(run.summary.clone()),
            frame: Frame::default(),
        };
        let state = std::rc::Rc::new(state).reduce(Action::Received(Box::new(response)));
        latest_narration(state.outline(), &run.summary, cursor).unwrap().1
    }

    #[test]
    fn a_story_narrates_only_its_own_run() {
        assert!(narration_at("lab=start", 14.0).contains("one request in three fails"));
        assert!(narration_at("lab=start&attempts=2", 14.0).ends_with("no request fails"));
    }
}
