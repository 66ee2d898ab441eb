//! The statement of a screen: one effect and its cause, in the fullest wording that fits.

use netsplit_base::result_names::split_metric_id;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Vacancy, is_latency};
use netsplit_scenario::results::Declaration;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::clauses::{attribution, cause_clause, describe_direction, describe_effect};
use super::latency::LatencyBand;
use super::network::is_degraded;
use super::profile::faults::results_from;
use super::sentence::{self as selection, TRUNCATED};
use super::study::{AFTER, BEFORE, ChangeStudy, Opening, RequiredRun};
use super::{Attribution, Change, Clause, Wording};
use crate::judge::Concern;
use crate::judge::seeds::{self, Effect, MIN_TRADE_OFF_SIZE, Subject};

/// The maximum number of words of a statement.
pub const MAX_STATEMENT_WORDS: usize = 30;

/// The maximum number of characters of a statement: four lines on a phone.
const MAX_STATEMENT_LENGTH: usize = 165;

/// A displayed metric is preferred to another whose effect is up to this many times as large.
const MAX_HIDDEN_FACTOR: f64 = 3.0;

/// True if a text is short enough for a statement.
pub fn fits_statement(text: &str) -> bool {
    text.split_whitespace().count() <= MAX_STATEMENT_WORDS
        && text.chars().count() <= MAX_STATEMENT_LENGTH
}

/// The first wording that fits a statement. A label can have any length, so `fallback` must contain none.
pub fn first_that_fits(wordings: &[Sentence], fallback: Sentence) -> Sentence {
    wordings.iter().find(|text| fits_statement(&text.to_string())).cloned().unwrap_or(fallback)
}

/// The statement, or the next run that it needs.
pub(super) fn state(study: &ChangeStudy) -> Result<Change, RequiredRun> {
    // A step may ask about the lesser side of a trade-off.
    let is_step = study.taught_cause.is_some() || !study.topics.is_empty();
    let is_in_doubt = if is_step { seeds::needs_more_seeds } else { needs_more_seeds };
    match selection::measure_effects(study, is_in_doubt)? {
        Some((effects, _)) => describe(study, &effects),
        None => Ok(Change::neutral(TRUNCATED)),
    }
}

impl ChangeStudy {
    /// The change between the two shown runs, once both are traced. No other seed confirms its effects, so its sentence must not be shown.
    pub fn unconfirmed_change(&self) -> Option<Change> {
        let mut effects = self.first_effects()?;
        for effect in &mut effects {
            effect.is_confirmed = true;
        }
        describe(self, &effects).ok()
    }

    /// Like [`Self::unconfirmed_change`], if its effects are obvious. Its sentence may be shown as pending.
    pub fn obvious_change(&self) -> Option<Change> {
        let mut effects = self.first_effects()?;
        let requests = |side| Some(self.shown_profile(side)?.latencies.len());
        let requests = requests(0)?.min(requests(1)?);
        for effect in &mut effects {
            effect.is_confirmed = effect.is_obvious(requests);
        }
        let change = describe(self, &effects).ok().filter(|_| !needs_more_seeds(&effects))?;
        change.subject.is_some().then_some(change)
    }

    /// The effects on the first seed.
    fn first_effects(&self) -> Option<Vec<Effect<'_>>> {
        let pair = [self.results(BEFORE, 0).ok()?, self.results(AFTER, 0).ok()?];
        Some(seeds::noticeable_effects(&[pair], 1, &self.focus, self.slos()))
    }
}

/// True if `effect` is displayed, and large enough to be stated instead of the metric `other`.
fn can_replace(effect: &Effect<'_>, other: &Effect<'_>) -> bool {
    effect.is_seen && MAX_HIDDEN_FACTOR * effect.size >= other.size
}

/// True until one effect that is worth the statement and any price of it are confirmed, or the seeds have contradicted them all.
fn needs_more_seeds(effects: &[Effect<'_>]) -> bool {
    let mut open = effects.iter().filter(|effect| effect.is_confirmed || !effect.is_contradicted());
    let Some(largest) = open.clone().find(|effect| !effect.subject.is_verdict()) else {
        return open.next().is_some_and(|verdict| !verdict.is_confirmed);
    };
    let is_settled = if open.clone().any(|effect| can_replace(effect, largest)) {
        open.clone().any(|effect| effect.is_confirmed && can_replace(effect, largest))
    } else {
        largest.is_confirmed
            || largest.subject.is_minor() && effects.iter().any(|effect| effect.is_seen)
    };
    let is_counted = |verdict: &Effect<'_>| {
        let harms = Harm::violating(verdict.subject.id());
        largest.is_confirmed
            && Harm::of(largest.subject.id()).is_some_and(|harm| harms.contains(&harm))
    };
    let is_open_price = |effect: &Effect<'_>| {
        let opposes =
            |other: &Effect<'_>| other.is_confirmed && selection::is_trade_off(other, effect, &[]);
        is_price(effect)
            && !effect.is_confirmed
            && effect.is_unanimous()
            && effects.iter().any(opposes)
    };
    if open.clone().any(is_open_price) {
        return true;
    }
    // A verdict that changes on every seed is confirmed after three.
    match open.find(|effect| effect.subject.is_verdict() && effect.is_unanimous()) {
        Some(verdict) if !verdict.is_confirmed && !is_counted(verdict) => true,
        _ => !is_settled,
    }
}

fn describe(study: &ChangeStudy, effects: &[Effect<'_>]) -> Result<Change, RequiredRun> {
    let mut confirmed: Vec<_> = effects.iter().filter(|effect| effect.is_confirmed).collect();
    let is_prominent = |effect: &Effect<'_>| effect.is_seen || !effect.subject.is_minor();
    let has_moved = effects.iter().any(|effect| effect.is_seen || effect.subject.is_verdict());
    if !confirmed.iter().any(|effect| is_prominent(effect) || !has_moved) {
        let change = describe_unconfirmed(study, effects)?;
        return Ok(Change { says: opened(study, change.says), ..change });
    }
    let selection = selection::select_effects(study, &mut confirmed)?;
    let mut stated = None;
    let mut causes = Vec::new();
    for effect in
        [Some(selection.lead), selection.companion, selection.trade_off].into_iter().flatten()
    {
        let Some(clause) = cause_clause(study, effect, Wording::Cause)? else {
            continue;
        };
        let cause = attribution(effect, &clause);
        let is_taught =
            |cause: &Attribution| Some(cause.cause.mechanism.name()) == study.taught_cause;
        if stated.is_none() && effect.is_better() == selection.lead.is_better()
            || cause.iter().any(is_taught) && !causes.iter().any(is_taught)
        {
            stated = Some(effect);
        }
        causes.extend(cause);
    }
    let stated = displayed_equivalent(study, &confirmed, stated.unwrap_or(selection.lead))?;
    let (stated, opposed) = match opposed_effect(study, &confirmed, stated)? {
        Some(other) if is_about_correctness(other) && !is_about_correctness(stated) => {
            (other, Some(stated))
        }
        other => (stated, other),
    };
    let id = stated.subject.id();
    let (says, cause) = word(study, stated, opposed)?;
    let unstated: Vec<_> = causes.extract_if(.., |other| other.subject == id).collect();
    match cause {
        Some(cause) => causes.insert(0, cause),
        // The figure can still show a cause for which the price has left no room.
        None if opposed.is_some() && !causes.is_empty() => causes.extend(unstated),
        None => {}
    }
    Ok(Change {
        says,
        is_better: stated.is_better(),
        subject: Some(id.to_owned()),
        metric: metric_of(study, stated).map(str::to_owned),
        opposed_metric: opposed.and_then(|effect| metric_of(study, effect)).map(str::to_owned),
        causes,
        ..Change::default()
    })
}

fn is_about_correctness(effect: &Effect<'_>) -> bool {
    Declaration::of(effect.subject.id()).is_some_and(Declaration::checks_correctness)
        || effect.subject.counts_violations()
}

/// True for a result that can be a price: a displayed number, one that an SLO limits, or another major one.
fn is_price(effect: &Effect<'_>) -> bool {
    effect.is_seen || effect.has_slo || !effect.subject.is_minor()
}

/// The largest result that clearly moves against `stated`: the price of a gain, or the gain that a harm buys.
fn opposed_effect<'a>(
    study: &ChangeStudy,
    confirmed: &[&'a Effect<'a>],
    stated: &Effect<'a>,
) -> Result<Option<&'a Effect<'a>>, RequiredRun> {
    // Only a change of the design can trade requests for latency, by shedding load.
    let [before, after] = [0, 1].map(|side| &study.shown_run(side).plan);
    let is_from_fault = is_degraded(before, after) || is_degraded(after, before);
    let hides_latency = Harm::of(split_metric_id(stated.subject.id()).0) == Some(Harm::Failures)
        && (is_from_fault || stated.is_worse() && !sheds_load(study, stated)?);
    let mut opposed: Vec<_> = confirmed.to_vec();
    opposed.retain(|effect| {
        // The gain that a harm buys matters only if the reader watches it.
        (effect.is_seen || effect.has_slo || effect.is_worse() && is_price(effect))
            && selection::is_trade_off(stated, effect, confirmed)
            && metric_of(study, effect) != metric_of(study, stated)
            && !(hides_latency && is_latency(split_metric_id(effect.subject.id()).0))
    });
    let metrics = opposed.iter().rev().filter(|effect| !effect.subject.is_verdict());
    let largest =
        metrics.max_by(|left, right| left.intrinsic_size().total_cmp(&right.intrinsic_size()));
    Ok(largest.or(opposed.first()).copied())
}

/// True if the failures of an effect are those of a policy that turns some requests away to serve the others.
fn sheds_load(study: &ChangeStudy, failures: &Effect<'_>) -> Result<bool, RequiredRun> {
    use Outcome::{BreakerOpen, BulkheadFull, Rejected, TooManyRequests};
    let cause = cause_clause(study, failures, Wording::Cause)?.and_then(|clause| clause.cause);
    Ok(cause.is_some_and(|(cause, _)| {
        matches!(
            cause.mechanism,
            Mechanism::Shed
                | Mechanism::Failed(Rejected | TooManyRequests | BulkheadFull | BreakerOpen)
        )
    }))
}

/// The metric of an effect, or the metric that counts a verdict's violations.
fn metric_of<'a>(study: &ChangeStudy, effect: &Effect<'a>) -> Option<&'a str> {
    let id = effect.subject.id();
    if !effect.subject.is_verdict() {
        return Some(id);
    }
    let failing_run = study.shown_profile(usize::from(effect.is_worse()))?;
    let harm = failing_run.harm_by_verdict.get(id);
    harm.and_then(|harm| harm.metric()).or_else(|| Harm::metric_of_verdict(id))
}

/// The effect to state for `effect`: the metric that counts its violations, a displayed metric with a cause, or else itself.
fn displayed_equivalent<'a>(
    study: &ChangeStudy,
    confirmed: &[&'a Effect<'a>],
    effect: &'a Effect<'a>,
) -> Result<&'a Effect<'a>, RequiredRun> {
    let counts_successes =
        LatencyBand::of(effect.subject.id(), None).is_some_and(|band| band.only_successes);
    for &other in confirmed {
        let is_alike = other.is_better() == effect.is_better();
        let is_equivalent = if effect.subject.is_verdict() {
            is_alike && metric_of(study, effect) == Some(other.subject.id())
        } else if effect.is_seen {
            // Where failures and the latency of successes move apart, other requests are being counted.
            counts_successes
                && !is_alike
                && study.topics.is_empty()
                && can_replace(other, effect)
                && Harm::of(other.subject.id()) == Some(Harm::Failures)
        } else {
            can_replace(other, effect)
                && study.taught_cause.is_none()
                && (is_alike
                    || (other.is_worse() || counts_successes) && other.size >= MIN_TRADE_OFF_SIZE)
        };
        if is_equivalent && cause_clause(study, other, Wording::Cause)?.is_some() {
            return Ok(other);
        }
    }
    Ok(effect)
}

/// The fullest wording of an effect that fits beside the `opposed` one, and the effect's cause.
fn word(
    study: &ChangeStudy,
    effect: &Effect<'_>,
    opposed: Option<&Effect<'_>>,
) -> Result<(Sentence, Option<Attribution>), RequiredRun> {
    // The page may end the statement of a harm with a button.
    let button = if effect.is_worse() { " Show me" } else { "" };
    let is_harmful = is_degraded(&study.shown_run(0).plan, &study.shown_run(1).plan);
    let unexplained = |gain: &Effect<'_>| {
        (is_harmful && gain.is_better() == Some(true))
            .then_some(", which this run does not explain")
    };
    let mut prices = Vec::new();
    if let Some(other) = opposed {
        if unexplained(other).is_some() {
            let reason = cause_clause(study, other, Wording::Cause)?.map(|clause| clause.text);
            prices.extend(reason.filter(|text| text.sentence_count() == 0));
        }
        prices.push(sentence![describe_direction(other), unexplained(other)]);
    }
    let with_prices = |text: &Sentence| -> Vec<Sentence> {
        // After a second sentence, the price would seem to oppose that one.
        let join = |price: &Sentence| match text.sentence_count() {
            0 => sentence![text.clone().stop(), "but", price].stop(),
            _ => sentence![price, ", but", text].stop(),
        };
        if prices.is_empty() {
            vec![text.clone().stop()]
        } else {
            prices.iter().map(join).collect()
        }
    };
    let fits = |text: &Sentence| fits_statement(&format!("{text}{button}"));
    for (has_opening, wording) in forms(effect) {
        let opening = study.opening.as_ref().filter(|_| has_opening);
        let Some(mut clause) = cause_clause(study, effect, wording)? else { continue };
        let mut start = opening.map(|opening| &opening.text);
        if let Some(opening) = opening.filter(|it| restates_fault(study, it, &clause)) {
            if opening.is_event {
                clause.text = describe_direction(effect);
            } else if clause.text.sentence_count() == 0
                && Harm::of(split_metric_id(effect.subject.id()).0).is_some()
            {
                start = None;
            }
        }
        let texts = with_prices(&clause.text).into_iter().filter(|it| it.sentence_count() <= 2);
        if let Some(text) = texts.map(|text| sentence![start, text]).find(fits) {
            return Ok((text, attribution(effect, &clause)));
        }
    }
    let fallback = match opposed {
        Some(_) => "one number gets better, and the other worse",
        None if effect.has_risen() => "this number rises",
        None => "this number falls",
    };
    let plain = with_prices(&sentence![describe_effect(effect), unexplained(effect)]);
    Ok((opened(study, first_that_fits(&plain, sentence![fallback].stop())), None))
}

/// Whether a statement opens with the reader's change, and its wording, the best first. What qualifies a result on data matters more than the opening.
fn forms(effect: &Effect<'_>) -> Vec<(bool, Wording)> {
    let wordings = [Wording::Full, Wording::Reason, Wording::Cause];
    let mut forms = [true, false].map(|has_opening| wordings.map(|it| (has_opening, it))).concat();
    if matches!(effect.delta.measure.concern(), Concern::LostData | Concern::WrongData) {
        forms.insert(1, (false, Wording::Full));
    }
    forms
}

/// A text after the words for the reader's change, if both fit.
fn opened(study: &ChangeStudy, text: Sentence) -> Sentence {
    let opening = study.opening.as_ref().map(|opening| sentence![opening.text, text]);
    first_that_fits(opening.as_slice(), text)
}

/// True if the cause of a clause is only the fault that the reader has changed, or the election that an event tells of.
fn restates_fault(study: &ChangeStudy, opening: &Opening, clause: &Clause) -> bool {
    let [before, after] = [0, 1].map(|side| &study.shown_run(side).plan.faults);
    let changed = before.iter().chain(after).filter(|it| before.contains(it) != after.contains(it));
    let mut effects = changed.filter_map(|fault| fault.effect);
    clause.cause.as_ref().is_some_and(|(Cause { mechanism, .. }, _)| match mechanism.delay() {
        Some(Delay::Leaderless(Vacancy::Unnoticed | Vacancy::Voting | Vacancy::Failover)) => {
            opening.is_event
        }
        Some(Delay::Network | Delay::Retransmission) => false,
        _ => !mechanism.lacks_replicas() && effects.any(|effect| results_from(*mechanism, effect)),
    })
}

/// The statement if no effect is confirmed. It speaks of the displayed number or the check that has moved all the same.
fn describe_unconfirmed(
    study: &ChangeStudy,
    effects: &[Effect<'_>],
) -> Result<Change, RequiredRun> {
    const MAY_BE_CHANCE: &str = "the differences in this run may be chance";
    let moved = effects.iter().find(|effect| effect.is_seen || effect.subject.is_verdict());
    if let Some(effect) = moved {
        let text = match effect.subject {
            Subject::Verdict { .. } => selection::seed_dependent_verdict(study, effect),
            Subject::Metric(_) => {
                let doubt = "in this run, which may be chance: other seeds do not confirm it";
                Some(sentence![describe_direction(effect), doubt].stop())
            }
        };
        return Ok(Change::neutral(first_that_fits(text.as_slice(), MAY_BE_CHANCE.into())));
    }
    let before = study.results(BEFORE, 0)?;
    let after = study.results(AFTER, 0)?;
    if before.metrics == after.metrics {
        return Ok(selection::same_numbers(study));
    }
    let is_measured_once = |id: &String| before.value(id).is_some() != after.value(id).is_some();
    Ok(Change::neutral(if study.focus.iter().any(is_measured_once) {
        "only one of the two runs measures all these numbers, so they cannot be compared"
    } else {
        "nothing changes noticeably in these numbers"
    }))
}
