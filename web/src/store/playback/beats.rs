//! Moves playback between the beats of a written statement.

use netsplit_replay::figures::beats::Beats;
use netsplit_session::session::Rest;

use super::{Playback, PlaybackContext};
use crate::store::message::Effects;

/// The cursor is at a beat if it is this many seconds away, which is the precision of a link.
const TOLERANCE_SECONDS: f64 = 1e-6;

impl Playback {
    pub(super) fn show_beat(&mut self, index: usize, context: &mut PlaybackContext<'_>) -> Effects {
        let Some(at) = self.clip.rests().get(index).map(|rest| rest.at) else {
            return Effects::new();
        };
        self.is_playing = false;
        let effects = self.scrub(at, context);
        context.view.follow = self.clip.focus;
        effects
    }

    /// The beat to which an arrow key goes; `None` unless the statement has several, or if the reader has paused between them.
    pub(crate) fn adjacent_beat(&self, beats: &Beats, forward: bool) -> Option<usize> {
        let last = beats.list.len().checked_sub(1).filter(|last| *last > 0)?;
        let Some(current) = beats.current else {
            return Some(if forward { 0 } else { last });
        };
        let is_at_beat = (beats.list[current].at - self.cursor).abs() <= TOLERANCE_SECONDS;
        let adjacent = if forward { (current + 1).min(last) } else { current.saturating_sub(1) };
        (self.is_playing || is_at_beat).then_some(adjacent)
    }

    /// The loop's rests that lie ahead. Play moves on from a paused rest at once, unless the loop starts there.
    pub(crate) fn next_rests(&self) -> Vec<Rest> {
        let mut rests = self.clip.rests();
        rests.retain(|rest| self.cursor + 1e-9 < rest.at || self.cursor <= self.clip.range.0);
        rests
    }
}
