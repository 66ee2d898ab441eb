//! Chooses the cues and the narration of the displayed run.

use netsplit_base::summary::Summary;
use netsplit_model::link::DEFAULT_SEED;
use netsplit_model::replay::narration;
use netsplit_session::session::Outline;

use crate::store::State;
use crate::ui::shared::Shared;

/// A cue without a duration stays in the narration line for at least this fraction of the run.
const HOLD: f64 = 0.04;

impl State {
    /// Takes the outline from an edited design. The cues stay, because the previous run is still on screen.
    pub(crate) fn refresh_outline(&mut self) {
        let mut outline = (*self.design().outline).clone();
        outline.cues.clone_from(&self.outline.cues);
        outline.slow_motion.clone_from(&self.outline.slow_motion);
        if *self.outline != outline {
            self.outline = Shared::new(outline);
        }
    }

    /// Replaces the cues by those of a run that has just arrived.
    pub(crate) fn refresh_cues(&mut self, summary: &Summary) {
        let mut outline = (*self.design().outline).clone();
        if outline.cues.is_empty() || summary.truncated.is_some() || !self.shows_story_run() {
            let cues = narration::cues(summary).iter();
            let lasting = cues.clone().filter(|cue| cue.to > cue.from);
            outline.slow_motion = lasting.map(|cue| (cue.from, cue.to - cue.from)).collect();
            outline.cues = cues.map(|cue| (cue.from, cue.says.clone())).collect();
        }
        if *self.outline != outline {
            self.outline = Shared::new(outline);
        }
    }

    /// True for the run that `story.cues` describes: the scenario as its author wrote it, with the default seed.
    fn shows_story_run(&self) -> bool {
        let design = self.design();
        let mut controls = design.controls.iter().chain(&design.standard);
        let is_rewritten = design.outline.cues != self.original.outline.cues
            && controls.all(|control| !control.is_changed());
        self.runs.shown == self.runs.newest
            && self.seed() == DEFAULT_SEED
            && (!self.is_changed() || is_rewritten)
    }
}

/// The time and text of the latest event at or before the cursor. A story's cue hides the events that it covers.
pub(super) fn narrated(outline: &Outline, summary: &Summary, cursor: f64) -> Option<(f64, String)> {
    let events = narration::events(summary);
    let event = events.iter().rfind(|event| event.from <= cursor);
    let cues = outline.cues.iter().filter(|cue| cue.0 <= cursor);
    let cue = cues.max_by(|one, other| one.0.total_cmp(&other.0));
    let is_current = |(at, says): &&(f64, String)| {
        let duration = outline.slow_motion.iter().find(|own| own.0 == *at);
        let until = at + duration.map_or(HOLD * summary.duration, |own| own.1);
        let is_derived = narration::cues(summary).iter().any(|own| own.says == *says);
        !is_derived && (cursor <= until || event.is_none_or(|event| event.from <= *at))
    };
    let cue = cue.filter(is_current).cloned();
    cue.or_else(|| event.map(|event| (event.from, event.says.clone())))
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
    use netsplit_model::link::Link;
    use netsplit_session::session::Opened;

    use super::*;

    fn line(query: &str, cursor: f64) -> String {
        let link = Link::open(query, "");
        let mut state = State::open(&Opened::of(&link).unwrap());
        let mut run = experiment::run(&link.document, link.seed).unwrap();
        narration::add(&mut run.summary, &run.plan, &run.recording);
        state.runs.shown = state.runs.newest;
        state.refresh_cues(&run.summary);
        narrated(&state.outline, &run.summary, cursor).unwrap().1
    }

    #[test]
    fn a_story_narrates_only_its_own_run() {
        assert!(line("lab=start", 14.0).contains("one request in three fails"));
        assert!(line("lab=start&attempts=2", 14.0).ends_with("no request fails"));
    }
}
