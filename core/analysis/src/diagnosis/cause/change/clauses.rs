//! The words for one effect, with or without its cause.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Metric;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::censoring::bound_prefix;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

use super::latency::{self, LatencyBand};
use super::study::{AFTER, BEFORE, ChangeStudy, RequiredRun};
use super::{Attribution, CauseTotals, Clause, MAX_TRACED_SEEDS, RunPair, Wording, harms};
use crate::judge::seeds::{Effect, Subject};

/// The noun phrase for the metric or the check of an effect.
pub(super) fn subject_phrase(effect: &Effect<'_>) -> Sentence {
    match effect.subject {
        Subject::Verdict { id, name } => Sentence::check(id, name),
        Subject::Metric(metric) => Sentence::metric(metric),
    }
}

/// States an effect without its cause and its values.
pub(super) fn describe_direction(effect: &Effect<'_>) -> Sentence {
    let change = match (effect.subject, effect.delta.values) {
        (Subject::Metric(_), _) if effect.has_risen() => "rises",
        (Subject::Metric(_), _) => "falls",
        (Subject::Verdict { .. }, [_, 0.0]) => "now passes",
        (Subject::Verdict { .. }, [0.0, 1.0]) => "now fails",
        (Subject::Verdict { .. }, _) => "fails on more seeds",
    };
    sentence![subject_phrase(effect), change]
}

/// States an effect without a cause.
pub(super) fn describe_effect(effect: &Effect<'_>) -> Sentence {
    let values = match effect.subject {
        Subject::Verdict { .. } => None,
        Subject::Metric(metric) => Some(values(effect, metric)),
    };
    sentence![describe_direction(effect), values]
}

fn values(effect: &Effect<'_>, metric: &Metric) -> Sentence {
    let [before, after] = [0, 1].map(|side| {
        let value = Quantity::measured(metric.unit, effect.delta.values[side]);
        sentence![bound_prefix(effect.bounds.0[side]).trim_end(), value]
    });
    sentence!["from", before, "to", after]
}

/// Selects the runs in which to measure the cause of an effect: its most typical seed, then other displayed seeds up to the limit.
pub(super) fn representative_runs<'a>(
    study: &'a ChangeStudy,
    effect: &Effect<'_>,
) -> Result<RunPair<'a>, RequiredRun> {
    let typical = effect.typical_seed(study.displayed_seed_count);
    let is_worse = effect.is_worse();
    let designs = if is_worse { [BEFORE, AFTER] } else { [AFTER, BEFORE] };
    let runs = |seed| -> Result<_, RequiredRun> {
        Ok([study.profile(designs[0], seed)?, study.profile(designs[1], seed)?])
    };
    let [good, bad] = runs(typical)?;
    let mut pool = [None; MAX_TRACED_SEEDS];
    pool[0] = Some([good, bad]);
    let others = (0..study.displayed_seed_count).filter(|seed| *seed != typical);
    for (slot, seed) in pool[1..].iter_mut().zip(others) {
        *slot = Some(runs(seed)?);
    }
    Ok(RunPair {
        good,
        bad,
        pool,
        wording: Wording::Full,
        is_full: study.is_full,
        is_worse,
        is_single: study.sole_change.is_some(),
    })
}

/// The clause for a verdict, from the harm that violates it.
fn violation_clause(pair: RunPair<'_>, effect: &Effect<'_>, may_vanish: bool) -> Option<Clause> {
    let harm = *pair.bad.harm_by_verdict.get(effect.subject.id())?;
    let statement = describe_effect(effect);
    // A step that is never undone is the same in both designs if only the rollbacks have changed.
    if harm == Harm::TornSagas
        && harms::growth_factor(pair, Harm::Compensations) >= harms::MIN_GROWTH_FACTOR
    {
        return None;
    }
    if harms::growth_factor(pair, harm) >= harms::MIN_GROWTH_FACTOR
        && let Some(clause) = harms::change_clause(pair, harm, None, may_vanish)
    {
        return Some(if pair.wording == Wording::Full {
            Clause { text: sentence![clause.text.stop(), statement], ..clause }
        } else {
            clause
        });
    }
    // The harm is about as large in both runs, and violates the verdict in only one.
    let totals = pair.bad.totals_by_cause(harm, None);
    let main = harms::main_growth(&CauseTotals::default(), &totals)
        .filter(|_| harm != Harm::PartialRequests)?;
    Some(Clause {
        text: harms::with_cause(pair, &main, &statement)?,
        remarks: Sentence::default(),
        cause: Some((main.cause, pair.bad.witnesses(harm, None, main.cause))),
    })
}

/// The clause that names the measured cause of an effect, if it has one.
pub(super) fn cause_clause(
    study: &ChangeStudy,
    effect: &Effect<'_>,
    wording: Wording,
) -> Result<Option<Clause>, RequiredRun> {
    let id = effect.subject.id();
    let is_worse = effect.is_worse();
    let pair = || representative_runs(study, effect).map(|pair| RunPair { wording, ..pair });
    let may_vanish = study.displayed_seed_count == 1
        || effect.delta.measure.harm_amount(effect.delta.values[usize::from(!is_worse)]) == 0.0;
    if effect.subject.is_verdict() {
        // A verdict can pass on every seed while its harm remains on some.
        let metric = pair()?.bad.harm_by_verdict.get(id).and_then(|harm| harm.metric());
        let good = if is_worse { BEFORE } else { AFTER };
        let harm_remains = (0..study.displayed_seed_count)
            .filter_map(|index| study.results(good, index).ok()?.value(metric?))
            .any(|value| value > 0.0);
        return Ok(violation_clause(
            pair()?,
            effect,
            may_vanish && (study.displayed_seed_count == 1 || !harm_remains),
        ));
    }
    let (base, kind) = split_metric_id(id);
    Ok(match (base, Harm::of(base), LatencyBand::of(base, kind)) {
        (_, Some(harm), _) => harms::change_clause(pair()?, harm, kind, may_vanish),
        (.., Some(band)) => latency::clause(pair()?, band, id),
        ("error_budget", ..) => harms::change_clause(pair()?, Harm::Failures, kind, may_vanish),
        ("amplification", ..) => harms::retry_clause(pair()?),
        _ => None,
    })
}

/// The cause that a clause gives for an effect.
pub(super) fn attribution(effect: &Effect<'_>, clause: &Clause) -> Option<Attribution> {
    let (cause, witnesses) = clause.cause.clone()?;
    let subject = effect.subject.id().to_owned();
    Some(Attribution { subject, cause, witnesses, is_before: !effect.is_worse() })
}

/// The values that follow the cause of a metric that is not displayed.
pub(super) fn quoted_values(study: &ChangeStudy, effect: &Effect<'_>) -> Sentence {
    let (Subject::Metric(metric), false) = (effect.subject, effect.is_seen) else {
        return Sentence::default();
    };
    let (base, kind) = split_metric_id(&metric.id);
    let is_shown_by_type =
        kind.is_none() && study.focus.iter().any(|shown| split_metric_id(shown).0 == base);
    let scope = is_shown_by_type.then_some("of all requests");
    sentence![Sentence::metric(metric), scope, "goes", values(effect, metric)].stop()
}
