//! The story's cue at an instant.

use netsplit_base::summary::Summary;
use netsplit_replay::replay::narration;

use crate::session::Outline;

/// A cue without a duration stays in the narration line for at least this fraction of the run.
const MIN_CUE_FRACTION: f64 = 0.04;

/// The story's latest cue at or before the cursor. `None` if that cue has ended and another event has followed.
pub fn story_cue<'a>(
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
