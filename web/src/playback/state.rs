//! State transitions of the cursor.

use netsplit_base::frame::Frame;

use crate::store::State;
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn seek(&mut self, at: f64) {
        self.playback.cursor = at.clamp(0.0, self.duration());
        self.playback.seeks += 1;
        self.follow();
    }

    pub(crate) fn tick(&mut self, frame: Shared<Frame>) {
        if !self.playback.playing {
            return;
        }
        let (before, at) = (self.playback.cursor, frame.at);
        (self.playback.cursor, self.frame) = (at, Some(frame));
        self.follow();
        if !self.view.is_calm {
            self.playback.playing = at < self.end();
            return;
        }
        // After a seek beyond the loop, the run plays to its end.
        let (from, to) = self.loop_around(self.playback.key_moment);
        if before < to && at >= to || at >= self.end() {
            self.playback.playing = from < to;
            self.seek(from);
        }
    }

    /// Plays or pauses on the reader's request.
    pub(crate) fn play(&mut self, playing: bool) {
        self.playback.playing = playing && self.summary.is_some();
        self.playback.is_held = !self.playback.playing;
        if self.playback.playing && self.playback.cursor >= self.end() {
            self.seek(self.playback.window.0);
        }
    }

    /// Seeks on the reader's request.
    pub(crate) fn scrub(&mut self, at: f64) {
        self.playback.is_held = !self.playback.playing;
        self.seek(at);
    }

    /// True if the view plays without being asked.
    pub(crate) fn plays_by_itself(&self) -> bool {
        self.view.is_calm && !self.view.prefers_stills && self.view.options.autoplay != Some(false)
    }

    /// Shows a moment: as a loop that begins just before its cause, or else as a still.
    pub(crate) fn present(&mut self, moment: f64) {
        (self.playback.key_moment, self.playback.is_held) = (moment, false);
        self.playback.playing = self.plays_by_itself();
        self.seek(self.first_time(moment));
    }

    /// The time at which [`Self::present`] begins.
    pub(crate) fn first_time(&self, moment: f64) -> f64 {
        if self.plays_by_itself() {
            self.loop_around(moment).0
        } else {
            moment
        }
    }

    /// Time at which playing ends, in seconds.
    pub(crate) fn end(&self) -> f64 {
        self.playback.window.1.min(self.duration())
    }

    /// The time of the next or previous cue, fault boundary or evidence.
    pub(crate) fn next_mark(&self, forward: bool) -> f64 {
        const NEAR: f64 = 1e-6;
        let cues = self.outline.cues.iter().map(|(at, _)| *at);
        let mut marks: Vec<f64> = cues.collect();
        if let Some(summary) = &self.summary {
            marks.extend(
                summary
                    .faults
                    .iter()
                    .filter(|fault| fault.is_ever_active())
                    .flat_map(|fault| [fault.from, fault.to]),
            );
            let evidence = summary
                .verdicts
                .iter()
                .filter_map(|verdict| verdict.evidence.as_ref());
            marks.extend(evidence.map(|evidence| evidence.at));
        }
        let found = if forward {
            let later = marks
                .into_iter()
                .filter(|at| *at > self.playback.cursor + NEAR);
            later.min_by(f64::total_cmp)
        } else {
            let earlier = marks
                .into_iter()
                .filter(|at| *at < self.playback.cursor - NEAR);
            earlier.max_by(f64::total_cmp)
        };
        found.unwrap_or(if forward { self.duration() } else { 0.0 })
    }
}
