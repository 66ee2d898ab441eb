//! Selects the effects to report, and joins their clauses.

use netsplit_base::params::capital;
use netsplit_model::internal::cause::Harm;

use super::evidence::{self, Effect, MAX_SEEDS, MIN_TRADE_OFF_SIZE, Subject, split_metric_id};
use super::latency::{self, LatencyBand};
use super::settings::SettingInfluence;
use super::study::{ChangeStudy, DesignId, RequiredRun};
use super::{Attribution, Change, Clause, RunPair, harms, mix};

const BEFORE: DesignId = DesignId(0);
const AFTER: DesignId = DesignId(1);

/// The explanation, or the next run that it needs.
pub(super) fn explain(study: &ChangeStudy) -> Result<Change, RequiredRun> {
    let mut pairs = Vec::new();
    let effects = loop {
        let runs = [
            study.results(BEFORE, pairs.len())?,
            study.results(AFTER, pairs.len())?,
        ];
        if runs.iter().any(|run| run.is_truncated()) {
            return Ok(Change::neutral(
                "A run was truncated, so the comparison is inconclusive.",
            ));
        }
        pairs.push(runs);
        if pairs.len() >= study.displayed_seed_count {
            let effects =
                evidence::noticeable_effects(&pairs, study.displayed_seed_count, &study.focus);
            if pairs.len() >= MAX_SEEDS || !evidence::needs_more_seeds(&effects) {
                break effects;
            }
        }
    };
    if effects.is_empty() {
        let is_same = pairs
            .iter()
            .all(|[before, after]| before.metrics == after.metrics);
        return Ok(Change::neutral(if is_same {
            "Nothing changes: every result is the same as before."
        } else {
            "Nothing changes noticeably."
        }));
    }
    describe(study, &effects, pairs.len())
}

fn describe(
    study: &ChangeStudy,
    effects: &[Effect<'_>],
    seeds: usize,
) -> Result<Change, RequiredRun> {
    let (mut confirmed, mut doubtful): (Vec<_>, Vec<_>) =
        effects.iter().partition(|effect| effect.is_confirmed);
    // When several seeds are displayed, a verdict that fails about as often as before is not reported.
    doubtful.retain(|effect| {
        effect.subject.is_verdict()
            && (study.displayed_seed_count == 1
                || effect.displayed_means.contains(&0.0)
                || effect.is_significant())
    });
    let violation = doubtful.iter().find(|effect| effect.has_risen());
    let by_chance = violation
        .or(doubtful.first())
        .and_then(|effect| seed_dependent_verdict(study, effect));
    if confirmed.is_empty() {
        return Ok(Change::neutral(
            &by_chance.unwrap_or_else(|| inconclusive_sentence(effects, seeds)),
        ));
    }
    let index = prefer_topic(study, &confirmed, lead_index(study, &confirmed)?);
    confirmed[..=index].rotate_right(1);
    let (lead, mut causes) = (confirmed[0], Vec::new());
    let (settings, credit) = responsible_settings(study, lead)?;
    let mut lead_text = lead_clause(study, &confirmed, &credit, &mut causes)?;
    let is_steady = !effects
        .iter()
        .any(|effect| matches!(effect.subject.id(), "availability" | "p50"));
    if causes.is_empty() && is_steady && lead.subject.is_minor() && !lead.is_seen {
        lead_text += ", while availability and median latency barely change";
    }
    let trade_off = confirmed
        .iter()
        .find(|effect| is_trade_off(lead, effect, &confirmed));
    let follow_up = match (
        by_chance.filter(|_| violation.is_some() || !lead.subject.is_verdict()),
        trade_off,
    ) {
        (Some(by_chance), other) if violation.is_some() || other.is_none() => {
            format!(" {by_chance}")
        }
        (_, Some(other)) => format!(
            " But {}.",
            cite_cause(study, other, &mut causes)?.unwrap_or_else(|| describe_effect(other))
        ),
        (_, None) => headline(study, &confirmed, &mut causes)?,
    };
    let latency_sentence = omitted_latency(study, &confirmed, &causes)?;
    Ok(Change {
        says: format!("{latency_sentence}{}.{follow_up}", capital(&lead_text)),
        is_better: lead.is_better(),
        subject: Some(lead.subject.id().to_owned()),
        settings,
        causes,
    })
}

/// The opening sentence for a step that asks about latency, if a larger change in failures has displaced it.
fn omitted_latency(
    study: &ChangeStudy,
    confirmed: &[&Effect<'_>],
    causes: &[Attribution],
) -> Result<String, RequiredRun> {
    let lead_effect = confirmed[0];
    let is_displaced = lead_effect.is_seen
        && Harm::of(lead_effect.subject.id()) == Some(Harm::Failures)
        && !causes.is_empty()
        && causes
            .iter()
            .all(|cited| !study.topics.contains(&cited.subject));
    let topic = confirmed.iter().find(|effect| {
        let id = effect.subject.id();
        study.topics.first().is_some_and(|first| first == id)
            && LatencyBand::of(id, None).is_some()
            && effect.is_better() == lead_effect.is_better()
    });
    let Some(effect) = topic.filter(|_| is_displaced) else {
        return Ok(String::new());
    };
    Ok(cause_clause(study, effect)?
        .map_or_else(String::new, |clause| format!("{}. ", capital(&clause.text))))
}

/// The sentence used when no effect is confirmed. It names the largest effect whose unadjusted confidence interval excludes zero.
fn inconclusive_sentence(effects: &[Effect<'_>], seeds: usize) -> String {
    match effects.iter().find(|effect| {
        (effect.is_seen || !effect.subject.is_minor())
            && !effect.subject.is_verdict()
            && effect.is_significant()
    }) {
        Some(effect) => format!(
            "{}, but {seeds} seeds are too few to rule out chance.",
            describe_effect(effect)
        ),
        None => format!(
            "No clear effect: over {seeds} seeds, the differences are small or within chance."
        ),
    }
}

/// The index of the largest effect that a step asks about, if it opposes the effect at `lead`; otherwise `lead`.
fn prefer_topic(study: &ChangeStudy, confirmed: &[&Effect<'_>], lead: usize) -> usize {
    let topic_index = confirmed
        .iter()
        .position(|effect| study.topics.iter().any(|id| id == effect.subject.id()));
    topic_index
        .filter(|index| is_trade_off(confirmed[*index], confirmed[lead], confirmed))
        .unwrap_or(lead)
}

/// The index of the effect to report first. Among verdicts that change together, the verdict with the root harm wins. Availability wins over a latency
/// change that is only survivorship bias.
fn lead_index(study: &ChangeStudy, confirmed: &[&Effect<'_>]) -> Result<usize, RequiredRun> {
    let failures = confirmed
        .iter()
        .position(|effect| Harm::of(effect.subject.id()) == Some(Harm::Failures));
    if let (Some(band), Some(index)) = (LatencyBand::of(confirmed[0].subject.id(), None), failures)
        && mix::is_survivorship_bias(representative_runs(study, confirmed[0])?, band)
    {
        return Ok(index);
    }
    // A larger change in all failures takes precedence over the failures of one request type.
    let gain = |effect: &Effect<'_>| effect.displayed_means[1] - effect.displayed_means[0];
    if let Some(index) = failures
        && Harm::of(split_metric_id(confirmed[0].subject.id()).0) == Some(Harm::Failures)
        && gain(confirmed[index]) / gain(confirmed[0]) > 1.0
    {
        return Ok(index);
    }
    if let Some(index) = skip_shared_cause(study, confirmed)? {
        return Ok(index);
    }
    let mut harms = Vec::new();
    for (index, effect) in confirmed.iter().enumerate() {
        if effect.subject.is_verdict() && effect.displayed_means == confirmed[0].displayed_means {
            harms.extend(
                representative_runs(study, effect)?
                    .bad
                    .harm_by_verdict
                    .get(effect.subject.id())
                    .map(|harm| (*harm, index)),
            );
        }
    }
    Ok(harms.into_iter().min().map_or(0, |(_, index)| index))
}

/// If the largest harm and an opposite harm have one cause, that cause has not changed. Returns the next harm with another cause.
fn skip_shared_cause(
    study: &ChangeStudy,
    confirmed: &[&Effect<'_>],
) -> Result<Option<usize>, RequiredRun> {
    let (lead, is_harm) = (confirmed[0], |effect: &Effect<'_>| {
        Harm::of(effect.subject.id()).is_some()
    });
    let opposite = confirmed
        .iter()
        .find(|effect| is_trade_off(lead, effect, confirmed));
    let Some(opposite) = opposite
        .filter(|effect| lead.is_seen && effect.is_seen && is_harm(lead) && is_harm(effect))
    else {
        return Ok(None);
    };
    let cause_of = |effect: &Effect<'_>| -> Result<_, RequiredRun> {
        Ok(cause_clause(study, effect)?.and_then(|clause| Some(clause.cause?.0)))
    };
    let lead_cause = cause_of(lead)?;
    if lead_cause.is_some() && lead_cause == cause_of(opposite)? {
        for (index, effect) in confirmed.iter().enumerate() {
            if is_harm(effect) && cause_of(effect)?.is_some_and(|cause| Some(cause) != lead_cause) {
                return Ok(Some(index));
            }
        }
    }
    Ok(None)
}

/// The sentence for the first displayed metric, if the explanation of a larger effect has displaced it.
fn headline(
    study: &ChangeStudy,
    confirmed: &[&Effect<'_>],
    causes: &mut Vec<Attribution>,
) -> Result<String, RequiredRun> {
    let (lead, is_latency) = (confirmed[0], |effect: &Effect<'_>| {
        LatencyBand::of(split_metric_id(effect.subject.id()).0, None).is_some()
    });
    let displayed_effect = confirmed
        .iter()
        .find(|effect| effect.is_seen && !(is_latency(effect) && is_latency(lead)));
    let clause = match displayed_effect.filter(|_| !lead.is_seen && !lead.subject.is_verdict()) {
        Some(effect) if cause_clause(study, lead)?.is_some() => cite_cause(study, effect, causes)?,
        _ => None,
    };
    Ok(clause
        .map(|clause| format!(" {}.", capital(&clause)))
        .unwrap_or_default())
}

/// True if a sizeable effect opposes `lead` and is not merely a by-product of it.
fn is_trade_off(lead: &Effect<'_>, effect: &Effect<'_>, confirmed: &[&Effect<'_>]) -> bool {
    let base = split_metric_id(effect.subject.id()).0;
    let has_availability_moved = confirmed.iter().any(|other| {
        Harm::of(other.subject.id()) == Some(Harm::Failures)
            && other.is_better() == lead.is_better()
    });
    let are_successes_faster = confirmed.iter().any(|other| {
        !other.has_risen()
            && LatencyBand::of(other.subject.id(), None).is_some_and(|band| band.only_successes)
    });
    let is_flip_side = match Harm::of(base) {
        Some(Harm::Fallbacks) => has_availability_moved,
        // A saga that never ends is not compensated.
        Some(Harm::Compensations) => lead.subject.is_verdict(),
        // A fast failure is no gain.
        _ => {
            has_availability_moved
                && !effect.has_risen()
                && !(effect.is_seen && are_successes_faster)
                && LatencyBand::of(base, None).is_some()
        }
    };
    effect.size >= MIN_TRADE_OFF_SIZE
        && !is_flip_side
        && effect
            .is_better()
            .is_some_and(|is_better| lead.is_better() == Some(!is_better))
}

/// The clause for the largest effect. If its cause is unknown, the next explained effect in the same direction is appended.
fn lead_clause(
    study: &ChangeStudy,
    confirmed: &[&Effect<'_>],
    credit: &str,
    causes: &mut Vec<Attribution>,
) -> Result<String, RequiredRun> {
    let lead_effect = confirmed[0];
    if let Some(clause) = cite_cause(study, lead_effect, causes)? {
        return Ok(clause + credit);
    }
    let others = confirmed[1..].iter().filter(|effect| {
        effect.is_better() == lead_effect.is_better()
            && effect.size >= MIN_TRADE_OFF_SIZE.min(lead_effect.size / 2.0)
            && !effect.subject.is_verdict()
    });
    for effect in others {
        if let Some(clause) = cite_cause(study, effect, causes)? {
            return Ok(format!(
                "{}{credit}, and {clause}",
                describe_effect(lead_effect)
            ));
        }
    }
    Ok(describe_effect(lead_effect) + credit)
}

/// States an effect without a cause.
fn describe_effect(effect: &Effect<'_>) -> String {
    match effect.subject {
        Subject::Verdict { name, .. } => {
            let state = match effect.displayed_means {
                [_, 0.0] => "now passes",
                [0.0, 1.0] => "now fails",
                _ => "fails on more seeds",
            };
            format!("\u{201c}{name}\u{201d} {state}")
        }
        Subject::Metric(metric) => {
            let [before, after] = effect.displayed_means.map(|value| metric.unit.print(value));
            format!(
                "\u{201c}{}\u{201d} {} from {before} to {after}",
                metric.name,
                if effect.has_risen() { "rises" } else { "falls" }
            )
        }
    }
}

/// The sentence for a verdict that differs without a confirmed effect.
fn seed_dependent_verdict(study: &ChangeStudy, effect: &Effect<'_>) -> Option<String> {
    let Subject::Verdict { name, .. } = effect.subject else {
        return None;
    };
    let [before, after] = [0, 1].map(|side| {
        effect
            .samples
            .iter()
            .filter(|(_, values)| values[side] > 0.0)
            .count()
    });
    let was_checked = |(index, _): &(usize, [f64; 2])| {
        study
            .results(BEFORE, *index)
            .is_ok_and(|run| effect.subject.value(run).is_some())
    };
    if !effect.samples.iter().any(was_checked) {
        return Some(format!(
            "\u{201c}{name}\u{201d} fails on {after} of {} seeds, and had no result before.",
            effect.samples.len()
        ));
    }
    let counts = format!(
        "fails on {after} of {} seeds, against {before} before",
        effect.samples.len()
    );
    Some(match (study.displayed_seed_count, effect.has_risen()) {
        (1, true) => {
            format!("\u{201c}{name}\u{201d} fails in this run, which may be chance: it {counts}.")
        }
        (1, false) => {
            format!("\u{201c}{name}\u{201d} passes in this run, which may be chance: it {counts}.")
        }
        _ if effect.is_significant() => format!("\u{201c}{name}\u{201d} {counts}."),
        _ => format!("\u{201c}{name}\u{201d} {counts}, which may be chance."),
    })
}

/// The traced runs that stand for an effect.
fn representative_runs<'a>(
    study: &'a ChangeStudy,
    effect: &Effect<'_>,
) -> Result<RunPair<'a>, RequiredRun> {
    let (seed, is_worse) = (
        effect.typical_seed(study.displayed_seed_count),
        effect.is_worse(),
    );
    let (before, after) = (study.profile(BEFORE, seed)?, study.profile(AFTER, seed)?);
    let (good, bad) = if is_worse {
        (before, after)
    } else {
        (after, before)
    };
    Ok(RunPair {
        good,
        bad,
        is_worse,
        is_single: study.is_single,
    })
}

/// The words for the cause of an effect, which is added to `causes`.
fn cite_cause(
    study: &ChangeStudy,
    effect: &Effect<'_>,
    causes: &mut Vec<Attribution>,
) -> Result<Option<String>, RequiredRun> {
    Ok(cause_clause(study, effect)?.map(|clause| {
        causes.extend(clause.cause.map(|(cause, witnesses)| Attribution {
            subject: effect.subject.id().to_owned(),
            cause,
            witnesses,
            is_before: !effect.is_worse(),
        }));
        clause.text
    }))
}

/// The clause for a verdict, from the harm that violates it.
fn violation_clause(pair: RunPair<'_>, effect: &Effect<'_>, may_vanish: bool) -> Option<Clause> {
    let (harm, statement) = (
        *pair.bad.harm_by_verdict.get(effect.subject.id())?,
        describe_effect(effect),
    );
    if harms::growth_factor(pair, harm) >= harms::MIN_GROWTH_FACTOR
        && let Some(clause) = harms::change_clause(pair, harm, None, may_vanish)
    {
        return Some(clause.rephrase(|text| format!("{text}, and {statement}")));
    }
    // The harm is about as large in both runs, and violates the verdict in only one.
    let connective = pair.pick_by_direction(", because of", ": it is no longer violated by");
    let main_cause = harms::main_cause_clause(pair.bad, harm, None, "that ")
        .filter(|_| harm != Harm::PartialRequests)?;
    Some(main_cause.rephrase(|text| format!("{statement}{connective} {text}")))
}

/// The clause that names the measured cause of an effect, if it has one.
fn cause_clause(study: &ChangeStudy, effect: &Effect<'_>) -> Result<Option<Clause>, RequiredRun> {
    let (id, is_worse, pair) = (effect.subject.id(), effect.is_worse(), || {
        representative_runs(study, effect)
    });
    let may_vanish = study.displayed_seed_count == 1
        || effect
            .subject
            .harm_amount(effect.displayed_means[usize::from(!is_worse)])
            == 0.0;
    let Subject::Metric(metric) = effect.subject else {
        // A verdict can pass on every seed while its harm remains on some.
        let metric = pair()?
            .bad
            .harm_by_verdict
            .get(id)
            .and_then(|harm| harm.metric());
        let good = if is_worse { BEFORE } else { AFTER };
        let harm_remains = (0..study.displayed_seed_count)
            .filter_map(|index| study.results(good, index).ok()?.value(metric?))
            .any(|value| value > 0.0);
        return Ok(violation_clause(
            pair()?,
            effect,
            may_vanish && (study.displayed_seed_count == 1 || !harm_remains),
        ));
    };
    let (base, kind) = split_metric_id(id);
    let clause = match (base, Harm::of(base), LatencyBand::of(base, kind)) {
        (_, Some(harm), _) => harms::change_clause(pair()?, harm, kind, may_vanish),
        (.., Some(band)) => latency::clause(pair()?, band, id),
        ("error_budget", ..) => harms::change_clause(pair()?, Harm::Failures, kind, may_vanish),
        ("amplification", ..) => harms::retry_clause(pair()?),
        _ => None,
    };
    if effect.is_seen {
        return Ok(clause);
    }
    let [before, after] = effect.displayed_means.map(|value| metric.unit.print(value));
    let name = LatencyBand::of(base, kind).map_or(&*metric.name, |band| match band.statistic {
        "mean" => "mean response time",
        percentile => percentile,
    });
    let is_shown_by_type = kind.is_none()
        && study
            .focus
            .iter()
            .any(|shown| split_metric_id(shown).0 == base);
    let scope = if is_shown_by_type {
        " of all requests"
    } else {
        ""
    };
    Ok(clause.map(|clause| {
        clause.rephrase(|text| format!("{text} ({name}{scope}: {before} \u{2192} {after})"))
    }))
}

/// The influence of each differing setting, on this many seeds.
fn setting_influences(
    study: &ChangeStudy,
    subject: Subject<'_>,
    seeds: usize,
) -> Result<Vec<SettingInfluence>, RequiredRun> {
    let influence = |design: Option<DesignId>| {
        let mut samples = Vec::new();
        for (design, index) in (0..seeds).filter_map(|index| Some((design?, index))) {
            let values = subject
                .before_and_after([study.results(BEFORE, index)?, study.results(AFTER, index)?]);
            let reverted_value = subject.value(study.results(design, index)?);
            samples.extend(
                values
                    .zip(reverted_value)
                    .map(|([before, after], undone)| [before, after, undone]),
            );
        }
        Ok(SettingInfluence::of(&samples))
    };
    study
        .reverted_designs
        .iter()
        .map(|(_, design)| influence(*design))
        .collect()
}

/// Undoes each of several settings. Returns the paths of those that produce an effect, and the words that name them.
fn responsible_settings(
    study: &ChangeStudy,
    effect: &Effect<'_>,
) -> Result<(Vec<String>, String), RequiredRun> {
    use SettingInfluence::{Dispensable, Needed, Unknown};
    let mut by_setting =
        setting_influences(study, effect.subject, effect.samples.len().min(MAX_SEEDS))?;
    // A harmless setting reshuffles events, and so may seem needed on a few seeds.
    if by_setting
        .iter()
        .filter(|influence| **influence != Dispensable)
        .count()
        != 1
    {
        by_setting = setting_influences(study, effect.subject, MAX_SEEDS)?;
    }
    // Undoing one of two settings leaves the other alone.
    let reported_influence = match by_setting[..] {
        [Dispensable, Dispensable] => Dispensable,
        [Dispensable, Unknown] | [Unknown, Dispensable] => Unknown,
        _ => Needed,
    };
    let paths = study
        .reverted_designs
        .iter()
        .zip(&by_setting)
        .filter(|(_, influence)| **influence == reported_influence);
    let paths: Vec<_> = paths.map(|((path, _), _)| path.clone()).collect();
    let words = match paths.len() {
        _ if reported_influence == Dispensable => ", with either of the two changes".to_owned(),
        1 | 2 => format!(", due to {}", paths.join(" and ")),
        _ => String::new(),
    };
    Ok((paths, words))
}
