//! Chooses the narration of the displayed run.

use netsplit_base::summary::Summary;
use netsplit_replay::replay::narration;
use netsplit_session::screen::cue::story_cue;
use netsplit_session::session::Outline;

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

#[cfg(test)]
mod tests {
    use netsplit_base::frame::Frame;
    use netsplit_labs::link::Link;
    use netsplit_scenario::runner;
    use netsplit_session::session::OpenedLink;

    use super::*;
    use crate::store::{Action, State};

    fn narration_at(query: &str, cursor: f64) -> String {
        let link = Link::open(query, "");
        let state = State::open(&OpenedLink::of(&link).unwrap());
        let mut run = runner::run(&link.document, link.seed).unwrap();
        narration::add(&mut run.summary, &run.plan, &run.recording);
        let result =
            crate::workers::session::RunResult::new(1, run.summary.clone(), Frame::default());
        let state = std::rc::Rc::new(state).reduce(Action::Ran(result)).0;
        latest_narration(state.outline(), &run.summary, cursor).unwrap().1
    }

    #[test]
    fn a_story_narrates_only_its_own_run() {
        assert!(narration_at("lab=start", 14.0).contains("one request in three fails"));
        assert!(narration_at("lab=start&attempts=2", 14.0).ends_with("no request fails"));
    }
}
