//! Navigation between the notable instants of a run.

use netsplit_session::session::Outline;

use super::Playback;
use crate::store::runs::Runs;

impl Playback {
    /// The time of the next or previous beat, cue, fault boundary or evidence.
    pub(crate) fn next_mark(&self, forward: bool, outline: &Outline, runs: &Runs) -> f64 {
        const TOLERANCE_SECONDS: f64 = 1e-6;
        let cues = outline.cues.iter().map(|(at, _)| *at);
        let mut marks: Vec<f64> =
            cues.chain(self.clip.beats().iter().map(|beat| beat.at)).collect();
        if let Some(summary) = runs.summary() {
            marks.extend(
                summary
                    .faults
                    .iter()
                    .filter(|fault| fault.is_ever_active())
                    .flat_map(|fault| [fault.from, fault.to]),
            );
            let evidence = summary.verdicts.iter().filter_map(|verdict| verdict.evidence.as_ref());
            marks.extend(evidence.map(|evidence| evidence.at));
        }
        let nearest_mark = if forward {
            let later_marks = marks.into_iter().filter(|at| *at > self.cursor + TOLERANCE_SECONDS);
            later_marks.min_by(f64::total_cmp)
        } else {
            let earlier_marks =
                marks.into_iter().filter(|at| *at < self.cursor - TOLERANCE_SECONDS);
            earlier_marks.max_by(f64::total_cmp)
        };
        nearest_mark.unwrap_or(if forward { outline.duration } else { 0.0 })
    }
}
