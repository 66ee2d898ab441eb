//! Selects the cause that a screen shows, among the causes of the change and of the screen's metrics.

use netsplit_analysis::diagnosis::answer::unset_defaults;
use netsplit_analysis::diagnosis::{Attribution, Change, Profile};
use netsplit_analysis::experiment::store::RunStore;
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Polarity, Summary};
use netsplit_base::time::Instant;
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::drawing::Style;
use netsplit_replay::figures::example::Example;
use netsplit_replay::figures::system::SYSTEM;
use netsplit_replay::replay::Replay;
use netsplit_scenario::cause::{Delay, Harm, Mechanism, Witness};
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::sentence::Sentence;

use super::action::Action;
use super::clip::{Clip, ClipTiming};
use super::example::shows;
use super::mechanisms::{self, CauseLocation};
use super::opening::DiagnosedRun;
use super::statement::Stated;
use super::witness::{WitnessPicker, focus_of};
use super::{Finding, FindingInputs, subjects};
use crate::session::checks::checks;

/// A cause and its explanation, which is `None` if the explanation of the change already names the cause.
type CandidateCause = (Attribution, Option<Sentence>);

pub(super) struct FindingSearch<'a> {
    inputs: &'a FindingInputs,
    replay: &'a Replay,
    /// The run to compare with, or else the run itself. A truncated run has no profile.
    baseline_profile: Option<&'a Profile>,
    shown_profile: Option<&'a Profile>,
    /// The ids of the metrics and verdicts that the screen is about, the most important first.
    subject_ids: Vec<String>,
    diagnosed: Option<DiagnosedRun<'a>>,
}

impl<'a> FindingSearch<'a> {
    pub(super) fn new(
        question: &'a FindingInputs,
        replay: &'a Replay,
        [before, shown]: [Option<&'a Profile>; 2],
        headline: Option<&String>,
    ) -> Self {
        let outline = &question.design.outline;
        let brief = &question.brief;
        let mut subjects = match brief.subject.check() {
            Some(subject) => vec![subject.to_owned()],
            None => subjects::highlighted_ids(outline, brief.step),
        };
        if let Some(summary) = shown.map(Profile::summary).filter(|_| subjects.is_empty()) {
            subjects.extend(headline.cloned());
            // A verdict has no numeric value, so it can be a subject alongside any metric.
            let slos = subjects::slos_failing_first(summary);
            let has_failing_headline = slos.iter().any(|slo| {
                slo.holds == CheckOutcome::No && headline.is_some_and(|id| id == slo.subject())
            });
            for (rank, slo) in slos.iter().enumerate() {
                let goes_first = rank == 0
                    && (outline.tiles.is_empty()
                        || slo.holds == CheckOutcome::No && !has_failing_headline);
                if summary.verdict(slo.subject()).is_some()
                    && (goes_first || slo.holds == CheckOutcome::No)
                {
                    subjects.insert(
                        if goes_first { 0 } else { subjects.len() },
                        slo.subject().to_owned(),
                    );
                }
            }
        }
        Self {
            inputs: question,
            replay,
            baseline_profile: before,
            shown_profile: shown,
            subject_ids: subjects,
            diagnosed: None,
        }
    }

    /// Makes the screen show a diagnosis, unless it is about a change, a step or another check.
    pub(super) fn with_diagnosis(mut self, diagnosed: Option<DiagnosedRun<'a>>) -> Self {
        let brief = &self.inputs.brief;
        let is_about_run = brief.step.is_none() && brief.subject.check().is_none();
        if let Some(run) = diagnosed.filter(|_| is_about_run && !self.inputs.is_comparison()) {
            self.subject_ids = vec![run.diagnosis.subject.clone()];
        }
        Self { diagnosed, ..self }
    }

    fn summary(&self) -> Option<&'a Summary> {
        self.shown_profile.map(Profile::summary)
    }

    pub(super) fn build_finding(
        &self,
        change: &Change,
        mut metrics: Vec<String>,
        store: &RunStore,
    ) -> Finding {
        let FindingInputs { document, brief, .. } = self.inputs;
        let location = self.cause_location();
        let action = self
            .shown_profile
            .and_then(|profile| Action::of(document, brief, self.replay, profile));
        let mut timed = brief.clone();
        if let Some(action) = &action {
            timed.subject = Subject::Action(action.position(), None);
        }
        let timing = ClipTiming::of(&self.inputs.design, &timed)
            .preferring(self.shown_diagnosis().and_then(DiagnosedRun::moment));
        let figure = self.choose_figure(location.as_ref());
        let picker = WitnessPicker { replay: self.replay, figure: &figure, timing: &timing };
        let candidates = self.candidate_causes(&change.causes);
        let (selected, clip) = self.choose_example(&picker, &candidates);
        let harm = change.stated_cause().filter(|cause| !cause.is_before);
        if let Some((cause, _)) =
            selected.filter(|(attribution, _)| self.subject_ids.contains(&attribution.subject))
        {
            sort::by_key(&mut metrics, |id| *id != cause.subject);
        }
        let explained_cause = selected.or(candidates.first().filter(|_| timing.start.is_none()));
        let scene = action.as_ref().and_then(|action| action.scene(&picker));
        let before = self.inputs.before.as_ref();
        let outcome = action
            .as_ref()
            .and_then(|action| action.statement(&figure, scene.as_ref(), before, store));
        let readers_change = self.inputs.change.as_ref();
        let outcome = outcome.map(|stated| stated.after_event(readers_change));
        let Stated { says, is_better, topic } = outcome
            .unwrap_or_else(|| self.run_statement(change, explained_cause))
            .with_missing_message_notice(document);
        let acted = action.zip(scene);
        let (clip, harm_example) =
            match acted.and_then(|(action, scene)| action.clip(&picker, &scene)) {
                Some(clip) => (clip, None),
                None => self.final_clip(&picker, clip, harm.filter(|_| topic.cause.is_some())),
            };
        Finding {
            metrics,
            says,
            topic: topic.with_parts_of(readers_change),
            defaults: self.unset_defaults(),
            diagnosis: self.diagnosed.map(DiagnosedRun::shown),
            is_better,
            cause: selected
                .map(|(attribution, _)| attribution.cause.mechanism)
                .filter(|mechanism| mechanism.delay() != Some(Delay::Unknown))
                .map(Mechanism::name),
            is_cure: selected.is_some_and(|(attribution, _)| attribution.is_before),
            setting: location
                .and_then(|location| location.relevant_setting_path(document))
                .or_else(|| self.incident_setting()),
            changed_example: self.changed_example(&picker, harm, store),
            figure,
            impact: None,
            harm_example,
            clip,
        }
    }

    fn unset_defaults(&self) -> Vec<netsplit_base::caveat::Caveat> {
        let diagnosis = self.diagnosed.map(|run| run.diagnosis);
        let caveats = |profile| unset_defaults(profile, self.replay.recording(), diagnosis);
        self.shown_profile.map_or_else(Vec::new, caveats)
    }

    /// The strength or the duration of an own design's first incident that the diagnosis has not cleared.
    fn incident_setting(&self) -> Option<String> {
        let summary = self.summary().filter(|_| self.inputs.brief.scorecard.is_some())?;
        let cleared = self.diagnosed.map_or(&[][..], |run| &run.diagnosis.triggers.cleared);
        let spans = summary.faults.iter();
        spans
            .filter(|span| span.is_ever_active() && !cleared.contains(&span.origin))
            .find_map(|span| mechanisms::fault_setting_path(&self.inputs.document, span.origin))
    }

    /// The operation to follow after a drag that has not changed the kept example. A page of an introduction is about its own.
    fn changed_example(
        &self,
        picker: &WitnessPicker<'_>,
        harm: Option<&Attribution>,
        store: &RunStore,
    ) -> Option<Example> {
        let Subject::Example(kept) = self.inputs.brief.subject else { return None };
        let (document, seed) =
            self.inputs.before.as_ref().filter(|_| self.inputs.brief.page.is_none())?;
        let (plan, recording) = store.recording(document, *seed)?;
        let earlier = Replay::new(plan, recording);
        let anywhere = WitnessPicker { timing: &picker.timing.unconstrained(), ..*picker };
        anywhere.first_changed(
            (kept, harm),
            self.shown_profile?,
            (self.baseline_profile?.plan(), &earlier),
        )
    }

    /// The effect of the last change, or else the cause of the run's own result.
    fn run_statement(&self, change: &Change, cause: Option<&CandidateCause>) -> Stated {
        match cause {
            _ if self.inputs.is_comparison() => {
                Stated::of_change(change, [self.baseline_profile, self.shown_profile])
            }
            Some((cause, Some(reason))) => {
                Stated::of_cause(reason.clone(), cause, self.shown_profile)
            }
            _ => Stated::plain(self.slo_result_text().unwrap_or_default().into()),
        }
    }

    /// The diagnosis, if the screen is about its subject.
    fn shown_diagnosis(&self) -> Option<DiagnosedRun<'a>> {
        self.diagnosed.filter(|run| {
            !self.inputs.is_comparison() && self.subject_ids.first() == Some(&run.diagnosis.subject)
        })
    }

    /// Moves a new loop of the architecture to the moment of the diagnosis, unless its witness shows the triggers as well.
    fn within_triggers(&self, picker: &WitnessPicker<'_>, clip: Clip) -> Clip {
        let timing = picker.timing;
        let is_free = !timing.is_given() && clip.example().is_none();
        let Some(run) = self.shown_diagnosis().filter(|run| is_free && run.moment().is_some())
        else {
            return clip;
        };
        let is_system = picker.figure.split(':').next() == Some(SYSTEM);
        if picker.figure == DIAGRAM
            || is_system && run.trigger_count(clip.still) < run.trigger_count(timing.moment)
        {
            return timing.clip_without_witness();
        }
        clip
    }

    /// The cause of the screen, and its loop.
    fn choose_example<'c>(
        &self,
        picker: &WitnessPicker<'_>,
        candidates: &'c [CandidateCause],
    ) -> (Option<&'c CandidateCause>, Option<Clip>) {
        let brief = &self.inputs.brief;
        let first = candidates.first();
        if let Some(clip) = picker.page_clip(self.inputs) {
            return (first, Some(clip));
        }
        // A step's written answer needs an example of what it says.
        let suits_answer = |clip: &Clip| {
            self.followed_request().is_none()
                && !picker.timing.is_described
                && first.is_some_and(|(cause, _)| shows(clip, cause, self.shown_profile))
        };
        let kept = brief.subject.example().map(|example| picker.kept_clip(example));
        if let Some(clip) = kept.filter(|clip| !brief.subject.is_written() || suits_answer(clip)) {
            return (first, Some(clip));
        }
        let (selected, clip) = candidates
            .iter()
            .find_map(|candidate| Some((candidate, self.clip_for_cause(picker, &candidate.0)?)))
            .unzip();
        (selected, self.requested_clip(picker).or(clip))
    }

    /// The loop of the screen, and an example of the statement's `harm` if the loop lacks it.
    fn final_clip(
        &self,
        picker: &WitnessPicker<'_>,
        chosen: Option<Clip>,
        harm: Option<&Attribution>,
    ) -> (Clip, Option<Example>) {
        let clip = chosen.or_else(|| self.violation_clip(picker));
        let mut clip = self.within_triggers(picker, clip.unwrap_or_else(|| picker.default_clip()));
        if let Some(lesson) = self.written_lesson() {
            let clip = picker.at_own_moment(clip);
            if lesson.beats.is_empty() || !self.inputs.brief.subject.is_written() {
                return (picker.with_rest(picker.with_example(clip), lesson.callout), None);
            }
            return (picker.with_example(picker.timing.with_beats(clip, &lesson)), None);
        }
        let is_kept = clip.example().is_some() && !self.inputs.brief.subject.is_written();
        let anywhere = WitnessPicker { timing: &picker.timing.unconstrained(), ..*picker };
        let offer =
            harm.filter(|cause| is_kept && !shows(&clip, cause, self.shown_profile)).and_then(
                |cause| anywhere.with_example(self.clip_for_cause(&anywhere, cause)?).example(),
            );
        clip = picker.with_example(clip);
        let offer = offer.filter(|example| Some(*example) != clip.example());
        (clip, offer)
    }

    /// The keys of the step or opening whose text describes the loop; `None` once the reader has chosen what to see.
    fn written_lesson(&self) -> Option<Lesson> {
        let FindingInputs { document, brief, .. } = self.inputs;
        let lesson = match (&brief.subject, brief.step) {
            _ if brief.leaves_lesson() => return None,
            (Subject::Written(_) | Subject::Diagnosis, Some(index)) => {
                Lesson::of(document, index as usize)
            }
            (Subject::Written(_), None) if brief.page.is_none() => Lesson::of_opening(document),
            _ => return None,
        };
        (is_lab(document) || lesson.moment.is_some() || !lesson.callout).then_some(lesson)
    }

    /// The loop that the reader or the step asks for: the counterexample of a failed check, or a followed request.
    fn requested_clip(&self, picker: &WitnessPicker<'_>) -> Option<Clip> {
        if self.inputs.brief.subject.check().is_some() {
            return self.violation_clip(picker);
        }
        let episode = picker.episode(self.followed_request()?)?;
        episode.is_excerpt.then(|| picker.timing.clip_for_episode(&episode, episode.still))
    }

    /// The request that was drawn at the reader's fault, or else the one that the step names.
    fn followed_request(&self) -> Option<Focus> {
        let FindingInputs { document, brief, .. } = self.inputs;
        if let Some((_, drawn)) = brief.subject.fault() {
            return drawn;
        }
        let time = brief.lesson(document)?.follow?;
        Some(Focus::first_request_from(time).within(self.replay.recording()))
    }

    /// True unless the design is a lab, whose story chooses what to show.
    fn is_unscripted(&self) -> bool {
        !is_lab(&self.inputs.document)
    }

    /// The main cause of a subject. In a custom design, a subject without a cause takes that of an underlying metric.
    fn attribution(&self, profile: &Profile, id: &str) -> Option<(Attribution, Sentence)> {
        let is_direct = Harm::behind(id).is_empty();
        let (mut cause, reason) =
            match self.shown_diagnosis().filter(|run| run.diagnosis.subject == id) {
                Some(run) => run.diagnosis.cause.clone().map(|chain| (chain.main, chain.text))?,
                None => profile.attribution(id).filter(|_| is_direct || self.is_unscripted())?,
            };
        // Not every occurrence of a verdict's cause violates it: a rejected order stays consistent if its event is lost.
        let mut violators = Vec::new();
        for harm in Harm::violating(id) {
            violators.extend(profile.parts(*harm).filter_map(|part| part.witness.request));
        }
        sort::ascending(&mut violators);
        let violates = |witness: &Witness| {
            witness.request.is_some_and(|request| violators.binary_search(&request).is_ok())
        };
        if cause.witnesses.iter().any(violates) {
            cause.witnesses.retain(violates);
        }
        Some((cause, reason))
    }

    /// Where the harm of the first subject arises, or arose before the change.
    fn cause_location(&self) -> Option<CauseLocation<'a>> {
        let subject = self.subject_ids.first().filter(|_| self.is_unscripted())?;
        let mut profiles = [self.baseline_profile, self.shown_profile].into_iter().flatten();
        profiles.find_map(|profile| {
            Some(CauseLocation::of(self.attribution(profile, subject)?.0.cause, profile.plan()))
        })
    }

    /// The id of the figure to show. If a setting has removed the chosen figure's mechanism, the most specific available figure is used instead.
    fn choose_figure(&self, location: Option<&CauseLocation<'_>>) -> String {
        let FindingInputs { document, design, brief, .. } = self.inputs;
        let names = self.replay.figures();
        let step = brief.step.and_then(|index| design.outline.tries.get(index as usize));
        let derive_figure = || {
            let subject = self
                .subject_ids
                .first()
                .filter(|_| self.is_unscripted() && document.get("story.figure").is_none())
                .filter(|_| self.may_show_close_up())?;
            mechanisms::figure_for_subject(
                &names,
                (subject, self.summary()?.verdict(subject).is_some()),
                self.shown_diagnosis().and_then(|run| run.diagnosis.cause.as_ref()?.harm),
                location,
            )
        };
        let chosen_figure = brief
            .figure
            .clone()
            .or_else(|| step?.figure.clone())
            .or_else(|| brief.written_page(document)?.figure)
            .or_else(derive_figure);
        let id = chosen_figure.unwrap_or_else(|| design.opening_figure.clone());
        if id == DIAGRAM || names.iter().any(|name| name.matches(&id)) {
            return id;
        }
        names.first().map_or(DIAGRAM, |name| &name.id).to_owned()
    }

    /// A design opens on its whole architecture, unless it has only a client and one node, or the reader asks for a check's example.
    fn may_show_close_up(&self) -> bool {
        let is_lone = self.summary().is_some_and(|summary| summary.topology.nodes.len() <= 2);
        is_lone || self.inputs.brief.subject.check().is_some()
    }

    /// The candidate causes in order of preference: the cause that the step teaches, then changed causes. Ties favour causes of the step's subjects.
    fn candidate_causes(&self, changed: &[Attribution]) -> Vec<CandidateCause> {
        let FindingInputs { document, design, brief, .. } = self.inputs;
        let taught_cause = brief.lesson(document).and_then(|lesson| lesson.cause);
        let is_taught = |cause: &Attribution| Some(cause.cause.mechanism.name()) == taught_cause;
        let is_subject = |cause: &Attribution| self.subject_ids.contains(&cause.subject);
        // A lab's step that names no cause shows only what has changed.
        let allows_unchanged = brief.step.is_none()
            || brief.subject.check().is_some()
            || taught_cause.is_some()
            || self.is_unscripted();
        let changed_causes: Vec<_> = changed
            .iter()
            .flat_map(|cause| self.remaining_occurrences(cause).into_iter().chain([cause.clone()]))
            .collect();
        let mut candidates: Vec<CandidateCause> =
            changed_causes.iter().map(|cause| (cause.clone(), None)).collect();
        let ids = self.subject_ids.iter().chain(&design.outline.tiles).filter(|_| allows_unchanged);
        for (cause, reason) in ids.filter_map(|id| self.attribution(self.shown_profile?, id)) {
            let is_new =
                changed_causes.iter().all(|other| other.cause.mechanism != cause.cause.mechanism);
            if is_subject(&cause) || is_taught(&cause) {
                candidates.push((cause, is_new.then_some(reason)));
            }
        }
        candidates.retain(|(cause, _)| {
            if brief.subject.check().is_some() {
                return is_subject(cause) && !cause.is_before;
            }
            !(cause.is_before && self.has_worsened()) || is_subject(cause) || is_taught(cause)
        });
        sort::by_key(&mut candidates, |(cause, _)| {
            (
                !is_taught(cause),
                !changed_causes.contains(cause),
                !is_subject(cause) && brief.step.is_some(),
            )
        });
        candidates
    }

    /// The occurrences of a reduced cause that still fails its SLO, and so is not cured.
    fn remaining_occurrences(&self, reduced: &Attribution) -> Option<Attribution> {
        let slos = subjects::slos_failing_first(self.summary().filter(|_| reduced.is_before)?);
        slos.iter()
            .find(|slo| slo.subject() == reduced.subject && slo.holds == CheckOutcome::No)?;
        let (rest, _) = self.shown_profile?.attribution(&reduced.subject)?;
        (rest.cause.mechanism == reduced.cause.mechanism).then_some(rest)
    }

    /// True if the first subject is worse than before. Showing another problem being fixed would then contradict the headline metric.
    fn has_worsened(&self) -> bool {
        let [before, after] = [self.baseline_profile, self.shown_profile]
            .map(|profile| profile?.summary().metric(self.subject_ids.first()?));
        before.zip(after).is_some_and(|(before, after)| match after.better {
            Polarity::Higher => after.value < before.value,
            Polarity::Lower => after.value > before.value,
            Polarity::Neither => false,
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
            return picker.best_clip(occurrences, (!is_delay).then_some(Style::Good));
        }
        let parts = self
            .shown_profile
            .zip(Harm::of(&cause.subject))
            .into_iter()
            .flat_map(|(profile, harm)| profile.parts(harm));
        let mut harmed_requests: Vec<_> = parts.filter_map(|part| part.witness.request).collect();
        sort::ascending(&mut harmed_requests);
        // With fencing, the correct outcome for a former lock holder is that its request fails.
        let is_fenced = cause.cause.mechanism == Mechanism::StaleHolder;
        let is_cured = |id: u32| {
            (is_fenced || recording.operations[id as usize].is_success())
                && harmed_requests.binary_search(&id).is_err()
        };
        occurrences.retain(|(focus, _)| focus.request.is_none_or(is_cured));
        picker.best_clip(occurrences, Some(Style::Bad))
    }

    /// The loop for the counterexample of a verdict without a measured cause, in this run or else in the other.
    fn violation_clip(&self, picker: &WitnessPicker<'_>) -> Option<Clip> {
        [(self.shown_profile, false), (self.baseline_profile, true)].into_iter().find_map(
            |(profile, is_from_other_run)| {
                let verdicts =
                    self.subject_ids.iter().filter_map(|id| profile?.summary().verdict(id));
                let evidence = verdicts
                    .filter(|verdict| verdict.holds == CheckOutcome::No)
                    .find_map(|verdict| verdict.evidence.as_ref())?;
                let witness = Witness {
                    at: Instant::from_secs(evidence.at),
                    request: evidence.requests.last().copied(),
                };
                let focus_candidates = [
                    focus_of(self.replay.recording(), witness, is_from_other_run),
                    Focus::instant(witness.at),
                ];
                focus_candidates
                    .into_iter()
                    .find_map(|focus| picker.best_clip(vec![(focus, witness.at)], None))
            },
        )
    }

    /// The result of the check that the reader has asked for, or of the SLO on the first subject of a design whose story says nothing.
    fn slo_result_text(&self) -> Option<String> {
        let FindingInputs { design, brief, .. } = self.inputs;
        let subject = self.subject_ids.first()?;
        let mut checks = checks(self.summary()?);
        checks.retain(|check| {
            check.subject() == subject
                && (brief.subject.check().is_some()
                    || check.is_slo && design.outline.tries.is_empty())
        });
        Some(checks.iter().min_by_key(|check| check.holds != CheckOutcome::No)?.says.to_owned())
    }
}
