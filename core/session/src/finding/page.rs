//! The loop of a page of an introduction, before and after the reader's change.

use netsplit_base::time::Instant;
use netsplit_replay::figures::example::Example;

use super::FindingInputs;
use super::clip::Clip;
use super::witness::WitnessPicker;

impl WitnessPicker<'_> {
    /// The page's time range with its example. `None` if the reader has turned to something else, or has changed an operation that is drawn alone:
    /// its messages then no longer fit the range, so all of it plays.
    pub(super) fn page_clip(&self, inputs: &FindingInputs) -> Option<Clip> {
        let FindingInputs { document, brief, .. } = inputs;
        let index = brief.page.filter(|_| !brief.leaves_lesson())?;
        let (_, mut clip) = Clip::introduction(document).into_iter().nth(index as usize)?;
        let still = Instant::from_secs(clip.still);
        let kept = brief.subject.example();
        if kept.is_some_and(|example| example.moment != Some(still)) {
            return None;
        }
        if !brief.subject.is_written() {
            // The callout explains what the reader has changed.
            clip = clip.resting(true);
        }
        if clip.focus.is_none() {
            clip.set_example(Example::at(still), still);
            return Some(clip);
        }
        let mut example = kept.or_else(|| self.with_example(clip.clone()).example())?;
        example.moment = Some(still);
        let mut anchor = still;
        if let Some(found) = self.replay.occurrence(self.figure, example) {
            if kept.is_some() && (found.is_substitute || found.still != still) {
                return None;
            }
            clip.focus = Some(found.episode.focus);
            if found.episode.is_excerpt {
                example.moment = None;
                anchor = found.episode.still;
            }
        }
        clip.set_example(example, anchor);
        Some(clip)
    }
}
