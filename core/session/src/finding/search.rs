//! Selects the cause that a screen shows, among the causes of the change and of the screen's metrics.

use netsplit_analysis::internal::{Attribution, Change, Profile, unset_defaults};
use netsplit_base::params::capital;
use netsplit_base::sort;
use netsplit_base::summary::{Better, Holds, Summary};
use netsplit_base::time::Instant;
use netsplit_model::figures::DIAGRAM;
use netsplit_model::internal::cause::{Delay, Harm, Mechanism, Witness};
use netsplit_model::internal::drawing::Style;
use netsplit_model::internal::{Focus, Lesson};
use netsplit_model::replay::Replay;

use super::clip::{Clip, Timing};
use super::mechanisms::{self, CauseLocation};
use super::witness::{WitnessPicker, focus_of};
use super::{Finding, Question, subjects};

/// A cause and its explanation, which is `None` if the explanation of the change already names the cause.
type Candidate = (Attribution, Option<String>);

pub(super) struct Search<'a> {
    question: &'a Question,
    replay: &'a Replay,
    /// The run to compare with, or else the run itself. A truncated run has no profile.
    before: Option<&'a Profile>,
    shown: Option<&'a Profile>,
    /// The ids of the metrics and verdicts that the screen is about, the most important first.
    subjects: Vec<String>,
}

impl<'a> Search<'a> {
    pub(super) fn new(
        question: &'a Question,
        replay: &'a Replay,
        [before, shown]: [Option<&'a Profile>; 2],
        headline: Option<&String>,
    ) -> Self {
        let (outline, brief) = (&question.design.outline, &question.brief);
        let mut subjects = subjects::of_step(outline, brief.step);
        if let Some(summary) = shown.map(Profile::summary).filter(|_| subjects.is_empty()) {
            subjects.extend(headline.cloned());
            // A verdict has no numeric value, so it can be a subject alongside any metric.
            let slos = subjects::slos(summary);
            let has_failing_headline = slos.iter().any(|slo| {
                slo.holds == Holds::No && headline.is_some_and(|id| id == slo.subject())
            });
            for (rank, slo) in slos.iter().enumerate() {
                let goes_first = rank == 0
                    && (outline.tiles.is_empty()
                        || slo.holds == Holds::No && !has_failing_headline);
                if summary.verdict(slo.subject()).is_some()
                    && (goes_first || slo.holds == Holds::No)
                {
                    subjects.insert(
                        if goes_first { 0 } else { subjects.len() },
                        slo.subject().to_owned(),
                    );
                }
            }
        }
        Self {
            question,
            replay,
            before,
            shown,
            subjects,
        }
    }

    fn summary(&self) -> Option<&'a Summary> {
        self.shown.map(Profile::summary)
    }

    pub(super) fn finding(&self, change: Change, mut metrics: Vec<String>) -> Finding {
        let Question {
            document, brief, ..
        } = self.question;
        let (location, timing) = (self.location(), Timing::of(&self.question.design, brief));
        let figure = self.figure(location.as_ref());
        let picker = WitnessPicker {
            replay: self.replay,
            figure: &figure,
            timing: &timing,
        };
        let candidates = self.candidates(&change.causes);
        let (selected, clip) = candidates
            .iter()
            .find_map(|candidate| Some((candidate, self.clip_for_cause(&picker, &candidate.0)?)))
            .unzip();
        if let Some((cause, _)) =
            selected.filter(|(attribution, _)| self.subjects.contains(&attribution.subject))
        {
            sort::by_key(&mut metrics, |id| *id != cause.subject);
        }
        let explained = selected.or(candidates.first().filter(|_| timing.start.is_none()));
        let says = match explained.and_then(|(_, reason)| reason.as_ref()) {
            Some(reason) if self.question.is_comparison && selected.is_some() => {
                format!("{} In this run, {reason}.", change.says)
            }
            _ if self.question.is_comparison => change.says,
            Some(reason) => format!("{}.", capital(reason)),
            None => self.outcome().unwrap_or_default(),
        };
        let followed = self
            .followed()
            .and_then(|focus| picker.episode(focus))
            .filter(|episode| episode.is_excerpt);
        let followed = followed.map(|episode| timing.clip(&episode, episode.still));
        let clip = followed
            .or(clip)
            .or_else(|| self.violation(&picker))
            .unwrap_or_else(|| picker.default_clip());
        Finding {
            metrics,
            says,
            defaults: self.defaults(),
            is_better: change.is_better,
            cause: selected
                .map(|(attribution, _)| attribution.cause.mechanism)
                .filter(|mechanism| mechanism.delay() != Some(Delay::Unknown))
                .map(Mechanism::name),
            is_cure: selected.is_some_and(|(attribution, _)| attribution.is_before),
            setting: location.and_then(|location| location.setting(document)),
            figure,
            clip,
        }
    }

    fn defaults(&self) -> Vec<String> {
        let caveats = self
            .shown
            .map(|profile| unset_defaults(profile, self.replay.recording()));
        caveats
            .into_iter()
            .flatten()
            .map(|caveat| caveat.text)
            .collect()
    }

    /// The request that was drawn at the reader's fault, or else the one that the step names.
    fn followed(&self) -> Option<Focus> {
        let Question {
            document, brief, ..
        } = self.question;
        if let Some((_, drawn)) = brief.fault {
            return drawn;
        }
        let time = Lesson::of(document, brief.step? as usize).follow?;
        Some(Focus::first_request_from(time).within(self.replay.recording()))
    }

    /// True unless the design is a lab, whose story chooses what to show.
    fn is_unscripted(&self) -> bool {
        self.question.design.outline.tries.is_empty()
            || self.question.document.get("family").is_none()
    }

    /// Where the harm of the first subject arises, or arose before the change.
    fn location(&self) -> Option<CauseLocation<'a>> {
        let subject = self.subjects.first().filter(|_| self.is_unscripted())?;
        let mut profiles = [self.before, self.shown].into_iter().flatten();
        profiles.find_map(|profile| {
            Some(CauseLocation::of(
                profile.attribution(subject)?.0.cause,
                profile.plan(),
            ))
        })
    }

    /// The id of the figure to show. If a setting has removed the chosen figure's mechanism, the most specific available figure is used instead.
    fn figure(&self, location: Option<&CauseLocation<'_>>) -> String {
        let Question {
            document,
            design,
            brief,
            ..
        } = self.question;
        let (names, step) = (
            self.replay.figures(),
            brief
                .step
                .and_then(|index| design.outline.tries.get(index as usize)),
        );
        let derived = || {
            let subject = self
                .subjects
                .first()
                .filter(|_| self.is_unscripted() && document.get("story.figure").is_none())?;
            mechanisms::figure(
                &names,
                (subject, self.summary()?.verdict(subject).is_some()),
                location,
            )
        };
        let chosen = brief
            .figure
            .clone()
            .or_else(|| step?.figure.clone())
            .or_else(derived);
        let id = chosen.unwrap_or_else(|| design.opening_figure.clone());
        if id == DIAGRAM || names.iter().any(|name| name.matches(&id)) {
            return id;
        }
        names.first().map_or(DIAGRAM, |name| &name.id).to_owned()
    }

    /// The candidate causes in order of preference: the cause that the step teaches, then changed causes. Ties favour causes of the step's subjects.
    fn candidates(&self, changed: &[Attribution]) -> Vec<Candidate> {
        let Question {
            document,
            design,
            brief,
            ..
        } = self.question;
        let taught_cause = brief
            .step
            .and_then(|index| Lesson::of(document, index as usize).cause);
        let is_taught = |cause: &Attribution| Some(cause.cause.mechanism.name()) == taught_cause;
        let is_subject = |cause: &Attribution| self.subjects.contains(&cause.subject);
        // A lab's step that names no cause shows only what has changed.
        let allows_unchanged =
            brief.step.is_none() || taught_cause.is_some() || self.is_unscripted();
        let changed: Vec<_> = changed
            .iter()
            .flat_map(|cause| {
                self.remaining_occurrences(cause)
                    .into_iter()
                    .chain([cause.clone()])
            })
            .collect();
        let mut candidates: Vec<Candidate> =
            changed.iter().map(|cause| (cause.clone(), None)).collect();
        let ids = self
            .subjects
            .iter()
            .chain(&design.outline.tiles)
            .filter(|_| allows_unchanged);
        for (cause, reason) in ids.filter_map(|id| self.shown?.attribution(id)) {
            let is_new = changed
                .iter()
                .all(|other| other.cause.mechanism != cause.cause.mechanism);
            if is_subject(&cause) || is_taught(&cause) {
                candidates.push((cause, is_new.then_some(reason)));
            }
        }
        candidates.retain(|(cause, _)| {
            !(cause.is_before && self.has_worsened()) || is_subject(cause) || is_taught(cause)
        });
        sort::by_key(&mut candidates, |(cause, _)| {
            (
                !is_taught(cause),
                !changed.contains(cause),
                !is_subject(cause) && brief.step.is_some(),
            )
        });
        candidates
    }

    /// The occurrences of a reduced cause that still fails its SLO, and so is not cured.
    fn remaining_occurrences(&self, reduced: &Attribution) -> Option<Attribution> {
        let slos = subjects::slos(self.summary().filter(|_| reduced.is_before)?);
        slos.iter()
            .find(|slo| slo.subject() == reduced.subject && slo.holds == Holds::No)?;
        let (rest, _) = self.shown?.attribution(&reduced.subject)?;
        (rest.cause.mechanism == reduced.cause.mechanism).then_some(rest)
    }

    /// True if the first subject is worse than before. Showing another problem being fixed would then contradict the headline metric.
    fn has_worsened(&self) -> bool {
        let [before, after] = [self.before, self.shown]
            .map(|profile| profile?.summary().metric(self.subjects.first()?));
        before
            .zip(after)
            .is_some_and(|(before, after)| match after.better {
                Better::Higher => after.value < before.value,
                Better::Lower => after.value > before.value,
                Better::Neither => false,
            })
    }

    /// The loop for a cause. If the cause was fixed, it shows a request that was affected before and no longer is.
    fn clip_for_cause(&self, picker: &WitnessPicker<'_>, cause: &Attribution) -> Option<Clip> {
        let recording = self.replay.recording();
        let occurrence =
            |witness: &Witness| (focus_of(recording, *witness, cause.is_before), witness.at);
        let mut occurrences: Vec<_> = cause
            .witnesses
            .iter()
            .filter(|witness| witness.at <= recording.end)
            .map(occurrence)
            .collect();
        if !cause.is_before {
            let is_delay = matches!(cause.cause.mechanism, Mechanism::Spent(_));
            return picker.best(occurrences, (!is_delay).then_some(Style::Good));
        }
        let parts = self
            .shown
            .zip(Harm::of(&cause.subject))
            .into_iter()
            .flat_map(|(profile, harm)| profile.parts(harm));
        let mut harmed: Vec<_> = parts.filter_map(|part| part.witness.request).collect();
        sort::ascending(&mut harmed);
        // With fencing, the correct outcome for a former lock holder is that its request fails.
        let is_fenced = cause.cause.mechanism == Mechanism::StaleHolder;
        let is_cured = |id: u32| {
            (is_fenced || recording.operations[id as usize].is_success())
                && harmed.binary_search(&id).is_err()
        };
        occurrences.retain(|(focus, _)| focus.request.is_none_or(is_cured));
        picker.best(occurrences, Some(Style::Bad))
    }

    /// The loop for the counterexample of a verdict without a measured cause, in this run or else in the other.
    fn violation(&self, picker: &WitnessPicker<'_>) -> Option<Clip> {
        [(self.shown, false), (self.before, true)]
            .into_iter()
            .find_map(|(profile, is_from_other_run)| {
                let verdicts = self
                    .subjects
                    .iter()
                    .filter_map(|id| profile?.summary().verdict(id));
                let evidence = verdicts
                    .filter(|verdict| verdict.holds == Holds::No)
                    .find_map(|verdict| verdict.evidence.as_ref())?;
                let witness = Witness {
                    at: Instant::from_secs(evidence.at),
                    request: evidence.requests.last().copied(),
                };
                let choices = [
                    focus_of(self.replay.recording(), witness, is_from_other_run),
                    Focus::instant(witness.at),
                ];
                choices
                    .into_iter()
                    .find_map(|focus| picker.best(vec![(focus, witness.at)], None))
            })
    }

    /// The result of the SLO on the first subject, for a design whose story says nothing.
    fn outcome(&self) -> Option<String> {
        let subject = self
            .subjects
            .first()
            .filter(|_| self.question.design.outline.tries.is_empty())?;
        let slos = subjects::slos(self.summary()?);
        Some(
            slos.iter()
                .find(|slo| slo.subject() == subject)?
                .says
                .to_owned(),
        )
    }
}
