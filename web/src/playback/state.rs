//! State transitions of the cursor.

use netsplit_base::frame::Frame;

use crate::store::State;
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn seek(&mut self, at: f64) {
        self.cursor = at.clamp(0.0, self.duration());
        self.moves += 1;
        self.follow();
    }

    pub(crate) fn tick(&mut self, frame: Shared<Frame>) {
        if self.playing {
            self.cursor = frame.at;
            self.playing = frame.at < self.end();
            self.frame = Some(frame);
            self.follow();
        }
    }

    pub(crate) fn play(&mut self, playing: bool) {
        self.playing = playing && self.summary.is_some();
        if self.playing && self.cursor >= self.end() {
            self.seek(self.range.0);
        }
    }

    /// Time at which playing ends, in seconds.
    pub(crate) fn end(&self) -> f64 {
        self.range.1.min(self.duration())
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
            let later = marks.into_iter().filter(|at| *at > self.cursor + NEAR);
            later.min_by(f64::total_cmp)
        } else {
            let earlier = marks.into_iter().filter(|at| *at < self.cursor - NEAR);
            earlier.max_by(f64::total_cmp)
        };
        found.unwrap_or(if forward { self.duration() } else { 0.0 })
    }
}
