//! Selects the effects to report.

use netsplit_base::result_names::split_metric_id;
use netsplit_scenario::cause::{Family, Harm, is_latency};
use netsplit_scenario::results::Declaration;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Sentence};

use super::clauses::{cause_clause, describe_effect, representative_runs, subject_phrase};
use super::draft::{Connective, Draft, Statement};
use super::latency::LatencyBand;
use super::settings::SettingInfluence;
use super::study::{AFTER, BEFORE, ChangeStudy, DesignId, RequiredRun};
use super::{Change, Wording, mix};
use crate::judge::seeds::{self, Effect, MAX_SEEDS, MIN_TRADE_OFF_SIZE, Subject};

/// The intrinsic size from which a second effect in the same direction is reported: that of a median that grows about fourfold.
const MIN_COMPANION_SIZE: f64 = 1.5;

/// Two effects on one metric are tied if the smaller has at least this fraction of the larger's size.
const MIN_TIE_RATIO: f64 = 0.9;

pub(super) const TRUNCATED: &str = "a run was truncated, so the comparison is inconclusive";
const NOTHING_CHANGES: &str = "nothing changes: every result is the same as before";

/// The effects that are worth reporting.
pub(super) struct Selection<'a> {
    pub(super) lead: &'a Effect<'a>,
    /// A second effect in the same direction.
    pub(super) companion: Option<&'a Effect<'a>>,
    pub(super) trade_off: Option<&'a Effect<'a>>,
}

/// Adds seeds while the effects are in doubt. Returns the effects and the number of seeds, or `None` if a run is truncated.
pub(super) fn measure_effects(
    study: &ChangeStudy,
    is_in_doubt: fn(&[Effect<'_>]) -> bool,
) -> Result<Option<(Vec<Effect<'_>>, usize)>, RequiredRun> {
    let mut pairs = Vec::new();
    loop {
        let runs = [study.results(BEFORE, pairs.len())?, study.results(AFTER, pairs.len())?];
        if runs.iter().any(|run| run.is_truncated()) {
            return Ok(None);
        }
        pairs.push(runs);
        if pairs.len() >= study.min_seed_count.get() {
            let effects = seeds::noticeable_effects(
                &pairs,
                study.displayed_seed_count,
                &study.focus,
                study.slos(),
            );
            if pairs.len() >= MAX_SEEDS || !is_in_doubt(&effects) {
                return Ok(Some((effects, pairs.len())));
            }
            study.min_seed_count.set(pairs.len() + 1);
        }
    }
}

/// The full explanation, or the next run that it needs.
pub(super) fn explain(study: &ChangeStudy) -> Result<Change, RequiredRun> {
    let Some((effects, seeds)) = measure_effects(study, seeds::needs_more_seeds)? else {
        return Ok(Change::neutral(TRUNCATED));
    };
    if !effects.is_empty() {
        return describe(study, &effects, seeds);
    }
    for index in 0..seeds {
        if study.results(BEFORE, index)?.metrics != study.results(AFTER, index)?.metrics {
            return Ok(Change::neutral("nothing changes noticeably"));
        }
    }
    Ok(same_numbers(study))
}

/// The change between runs with equal metrics. Another SLO may still judge them differently.
pub(super) fn same_numbers(study: &ChangeStudy) -> Change {
    Change::neutral(if study.has_same_slos() {
        NOTHING_CHANGES
    } else {
        "the SLOs have changed, but every number is the same as before"
    })
}

/// Selects among one or more confirmed effects, and moves the lead to their front.
pub(super) fn select_effects<'a>(
    study: &ChangeStudy,
    confirmed: &mut [&'a Effect<'a>],
) -> Result<Selection<'a>, RequiredRun> {
    let index = prefer_topic(study, confirmed, lead_index(study, confirmed)?);
    confirmed[..=index].rotate_right(1);
    let lead = confirmed[0];
    let is_explained = cause_clause(study, lead, Wording::Cause)?.is_some();
    Ok(Selection {
        lead,
        companion: companion(study, confirmed, is_explained)?,
        trade_off: confirmed.iter().copied().find(|effect| is_trade_off(lead, effect, confirmed)),
    })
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
                || effect.delta.values.contains(&0.0)
                || effect.is_significant())
    });
    let violation = doubtful.iter().find(|effect| effect.has_risen());
    let by_chance =
        violation.or(doubtful.first()).and_then(|effect| seed_dependent_verdict(study, effect));
    if confirmed.is_empty() {
        return Ok(Change::neutral(by_chance.unwrap_or_else(|| {
            inconclusive_sentence(effects, study.displayed_seed_count, seeds)
        })));
    }
    let Selection { lead, companion, trade_off } = select_effects(study, &mut confirmed)?;
    let (settings, credit) = responsible_settings(study, lead)?;
    let mut statements = vec![Statement::new(study, lead, Connective::None)?];
    statements[0].suffix = credit;
    let is_explained = statements[0].is_explained();
    let is_steady =
        !effects.iter().any(|effect| matches!(effect.subject.id(), "availability" | "p50"));
    if let Some(effect) = companion {
        statements.push(Statement::new(study, effect, Connective::None)?);
    } else if !is_explained && is_steady && lead.subject.is_minor() && !lead.is_seen {
        statements[0]
            .suffix
            .push(&sentence!["availability and median latency barely change"].stop());
    }
    let by_chance = by_chance
        .filter(|_| violation.is_some() || !lead.subject.is_verdict() && trade_off.is_none());
    if let (Some(effect), None) = (trade_off, &by_chance) {
        statements.push(Statement::new(study, effect, Connective::But)?);
    } else if let ([_, second], None, true) = (&mut statements[..], &by_chance, is_explained) {
        second.connective = Connective::Also;
    }
    let draft = Draft { study, statements, by_chance };
    Ok(Change {
        is_better: lead.is_better(),
        subject: Some(lead.subject.id().to_owned()),
        settings,
        ..draft.finish()
    })
}

/// A second effect in the lead's direction: one with a cause if the lead has none, a displaced topic or headline metric, or else another large effect.
fn companion<'a>(
    study: &ChangeStudy,
    confirmed: &[&'a Effect<'a>],
    is_lead_explained: bool,
) -> Result<Option<&'a Effect<'a>>, RequiredRun> {
    let lead = confirmed[0];
    let mut largest = None;
    let mut largest_size = MIN_COMPANION_SIZE;
    for &effect in &confirmed[1..] {
        if effect.is_better() != lead.is_better() || effect.subject.is_verdict() {
            continue;
        }
        let is_distinct = !is_same_symptom(lead, effect);
        let is_wanted = if is_lead_explained {
            let is_topic = study.topics.first().is_some_and(|id| id == effect.subject.id());
            (is_distinct || split_metric_id(effect.subject.id()).0 == "availability")
                && !lead.subject.is_verdict()
                && (is_topic || effect.is_seen && !lead.is_seen)
        } else if lead.subject.id() == "finished" && study.topics.is_empty() {
            effect.size >= MIN_TRADE_OFF_SIZE.min(lead.intrinsic_size() / 2.0)
        } else {
            effect.size >= MIN_TRADE_OFF_SIZE.min(lead.size / 2.0)
        };
        if is_wanted && cause_clause(study, effect, Wording::Cause)?.is_some() {
            return Ok(Some(effect));
        }
        let size = match effect.intrinsic_size() {
            size if is_distinct => size,
            // A sentence about the tail alone would suggest that the median stays.
            size if effect.subject.id().starts_with("p50")
                && lead.subject.id().starts_with("p9") =>
            {
                2.0 * size
            }
            _ => 0.0,
        };
        if size > largest_size && !effect.subject.is_minor() {
            largest_size = size;
            largest = Some(effect);
        }
    }
    // A step has chosen its metrics.
    Ok(largest.filter(|_| study.topics.is_empty()))
}

/// True if `effect` measures the same thing as `lead` in another way.
fn is_same_symptom(lead: &Effect<'_>, effect: &Effect<'_>) -> bool {
    let [lead_symptom, symptom] =
        [lead, effect].map(|effect| match split_metric_id(effect.subject.id()).0 {
            id if is_latency(id) => "p50",
            id => Declaration::of(id).and_then(|result| result.restated_metric).unwrap_or(id),
        });
    lead_symptom == symptom
        || lead.subject.is_verdict()
            && (effect.subject.counts_violations()
                || Harm::of(symptom).is_some_and(|harm| harm < Harm::Failures))
}

/// The sentence used when no effect is confirmed on `seeds` seeds. If several are displayed, it names the largest effect that their table marks.
fn inconclusive_sentence(effects: &[Effect<'_>], displayed: usize, seeds: usize) -> Sentence {
    let judged = if displayed > 1 { displayed } else { seeds };
    let Some(effect) = effects.iter().find(|effect| {
        (displayed > 1 || effect.is_seen || !effect.subject.is_minor())
            && !effect.subject.is_verdict()
            && effect.is_significant_over(judged)
    }) else {
        return format!(
            "no clear effect: over {judged} seeds, the differences are small or within chance"
        )
        .into();
    };
    let doubt = if displayed == 1 {
        "on this seed, which may be chance".to_owned()
    } else if effect.is_significant() {
        format!("over {displayed} seeds, but the evidence is too weak to name a cause")
    } else {
        format!("over {displayed} seeds, but {seeds} seeds do not confirm it")
    };
    sentence![describe_effect(effect), doubt]
}

/// The index of the largest effect that a step asks about, if it opposes the effect at `lead` or is nearly the same for another request type; otherwise `lead`.
fn prefer_topic(study: &ChangeStudy, confirmed: &[&Effect<'_>], lead: usize) -> usize {
    let topic_index =
        confirmed.iter().position(|effect| study.topics.iter().any(|id| id == effect.subject.id()));
    let tied_index = confirmed.iter().position(|effect| {
        study.topics.first().is_some_and(|id| id == effect.subject.id())
            && split_metric_id(effect.subject.id()).0
                == split_metric_id(confirmed[lead].subject.id()).0
            && effect.size >= MIN_TIE_RATIO * confirmed[lead].size
    });
    topic_index
        .filter(|index| is_trade_off(confirmed[*index], confirmed[lead], confirmed))
        .or(tied_index)
        .unwrap_or(lead)
}

/// The index of the effect to report first. Among verdicts that change together, the verdict with the root harm wins. Availability wins over a latency
/// change that is only survivorship bias.
fn lead_index(study: &ChangeStudy, confirmed: &[&Effect<'_>]) -> Result<usize, RequiredRun> {
    // Lost correctness outranks gained speed.
    let violations = confirmed.iter().position(|effect| {
        effect.is_worse() && effect.size >= MIN_TRADE_OFF_SIZE && effect.subject.counts_violations()
    });
    if let Some(index) = violations
        && !confirmed[0].is_worse()
        && !confirmed[0].subject.is_verdict()
        && matches!(Family::of(confirmed[0].subject.id()), Family::Latency | Family::Other)
    {
        return Ok(index);
    }
    let failures =
        confirmed.iter().position(|effect| Harm::of(effect.subject.id()) == Some(Harm::Failures));
    if let (Some(band), Some(index)) = (LatencyBand::of(confirmed[0].subject.id(), None), failures)
        && mix::is_survivorship_bias(representative_runs(study, confirmed[0])?, band)
    {
        return Ok(index);
    }
    // A larger change in all failures takes precedence over the failures of one request type.
    let gain = |effect: &Effect<'_>| effect.delta.values[1] - effect.delta.values[0];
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
        if effect.subject.is_verdict() && effect.delta.values == confirmed[0].delta.values {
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
    let lead = confirmed[0];
    let is_harm = |effect: &Effect<'_>| Harm::of(effect.subject.id()).is_some();
    let opposite = confirmed.iter().find(|effect| is_trade_off(lead, effect, confirmed));
    let Some(opposite) = opposite
        .filter(|effect| lead.is_seen && effect.is_seen && is_harm(lead) && is_harm(effect))
    else {
        return Ok(None);
    };
    let cause_of = |effect: &Effect<'_>| -> Result<_, RequiredRun> {
        Ok(cause_clause(study, effect, Wording::Cause)?.and_then(|clause| Some(clause.cause?.0)))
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

/// True if a sizeable effect opposes `lead` and is not merely a by-product of it.
pub(super) fn is_trade_off(
    lead: &Effect<'_>,
    effect: &Effect<'_>,
    confirmed: &[&Effect<'_>],
) -> bool {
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
                && is_latency(base)
        }
    };
    effect.size >= MIN_TRADE_OFF_SIZE
        && !is_flip_side
        && effect.is_better().is_some_and(|is_better| lead.is_better() == Some(!is_better))
}

/// The sentence for a verdict that differs without a confirmed effect.
pub(super) fn seed_dependent_verdict(study: &ChangeStudy, effect: &Effect<'_>) -> Option<Sentence> {
    if !effect.subject.is_verdict() {
        return None;
    }
    let [before, after] =
        [0, 1].map(|side| effect.samples.iter().filter(|(_, values)| values[side] > 0.0).count());
    let was_checked = |(index, _): &(usize, [f64; 2])| {
        study.results(BEFORE, *index).is_ok_and(|run| effect.subject.value(run).is_some())
    };
    let fails = format!("fails on {after} of {} seeds", effect.samples.len());
    let counts = format!("{fails}, against {before} before");
    let result = match (study.displayed_seed_count, effect.has_risen()) {
        _ if !effect.samples.iter().any(was_checked) => {
            format!("{fails}, and had no result before")
        }
        (1, true) => format!("fails in this run, which may be chance: it {counts}"),
        (1, false) => format!("passes in this run, which may be chance: it {counts}"),
        _ if effect.is_significant() => counts,
        _ => format!("{counts}, which may be chance"),
    };
    Some(sentence![subject_phrase(effect), result].stop())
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
                values.zip(reverted_value).map(|([before, after], undone)| [before, after, undone]),
            );
        }
        Ok(SettingInfluence::of(&samples))
    };
    study.reverted_designs.iter().map(|(_, design)| influence(*design)).collect()
}

/// Undoes each of several settings. Returns the paths of those that produce an effect, and the words that name them.
fn responsible_settings(
    study: &ChangeStudy,
    effect: &Effect<'_>,
) -> Result<(Vec<String>, Sentence), RequiredRun> {
    use SettingInfluence::{Dispensable, Needed, Unknown};
    let mut by_setting =
        setting_influences(study, effect.subject, effect.samples.len().min(MAX_SEEDS))?;
    // A harmless setting reshuffles events, and so may seem needed on a few seeds.
    if by_setting.iter().filter(|influence| **influence != Dispensable).count() != 1 {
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
    let names = Names(&study.shown_run(1).plan.shape.topology);
    let settings: Vec<_> = paths.iter().map(|path| names.setting(path)).collect();
    let words = match paths.len() {
        _ if reported_influence == Dispensable => "either of the two changes suffices".into(),
        1 | 2 => sentence!["this is due to", Sentence::list(&settings, "and")],
        _ => Sentence::default(),
    };
    Ok((paths, words.stop()))
}
