//! Keeps the example of a screen when a setting changes, and tells whether it shows the harm that the statement speaks of.

use netsplit_analysis::diagnosis::{Attribution, Profile};
use netsplit_base::time::Instant;
use netsplit_replay::figures::causes::CauseKey;
use netsplit_replay::figures::drawing;
use netsplit_replay::figures::example::Example;
use netsplit_scenario::cause::{Harm, Part, Witness};

use super::clip::Clip;
use super::witness::WitnessPicker;

impl WitnessPicker<'_> {
    /// The loop of an example that was chosen in another run.
    pub(super) fn kept_clip(&self, example: Example) -> Clip {
        self.timing.clip_for_example(example, self.replay.occurrence(self.figure, example))
    }

    /// Makes what a new loop shows its example.
    pub(super) fn with_example(&self, mut clip: Clip) -> Clip {
        if clip.example().is_some() {
            return clip;
        }
        let still = Instant::from_secs(clip.still);
        let figure = self.replay.figure_for(&clip.query(self.figure, clip.still, false), still);
        let drawn = figure.and_then(|figure| drawing::of(&figure).example);
        let mut example = drawn.unwrap_or(Example::at(still));
        let episode = self.replay.occurrence(self.figure, example).map(|found| found.episode);
        let shows_outcome = episode.is_some_and(|episode| {
            let is_operation = episode.is_excerpt || episode.focus.request.is_some();
            is_operation && !episode.pace.is_empty() && episode.still == still
        });
        example.moment = (!shows_outcome).then_some(still);
        clip.focus = clip.focus.map(|focus| if drawn.is_some() { example.focus } else { focus });
        clip.set_example(example, still);
        clip
    }
}

/// True if a loop shows an occurrence of a cause, or an operation that suffered from it before a cure.
pub(super) fn shows(clip: &Clip, cause: &Attribution, profile: Option<&Profile>) -> bool {
    let harm = profile.filter(|_| !cause.is_before).zip(Harm::of(&cause.subject));
    let parts = harm.into_iter().flat_map(|(profile, harm)| profile.parts(harm));
    let key = |cause| profile.map(|profile| CauseKey::of(cause, &profile.plan().shape));
    let mut alike = parts.filter(|part| {
        part.cause.mechanism == cause.cause.mechanism && key(part.cause) == key(cause.cause)
    });
    let request = clip.focus.and_then(|focus| focus.request).filter(|_| clip.is_excerpt());
    let is_shown = |witness: &Witness| match request.zip(witness.request) {
        Some((drawn, harmed)) => drawn == harmed,
        None => (clip.range.0..=clip.range.1).contains(&witness.at.as_secs()),
    };
    // The time without a leader is counted in periods, which may have begun long before the loop.
    let is_ongoing = |part: &Part| {
        matches!(harm, Some((_, Harm::Leaderless)))
            && (0.0..=part.amount).contains(&(clip.still - part.witness.at.as_secs()))
    };
    cause.witnesses.iter().any(is_shown)
        || alike.any(|part| is_shown(&part.witness) || is_ongoing(part))
}
