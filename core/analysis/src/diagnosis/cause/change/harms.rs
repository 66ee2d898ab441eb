//! Explains the change of a harm by the part that has grown or shrunk most.

use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Vacancy, words};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Sentence};

use super::intensity::changed_intensity;
use super::persistence::describe_improvement;
use super::profile::Profile;
use super::saturation::with_reason;
use super::tally::{CauseGrowth, CauseTotals};
use super::{Clause, RunPair, Wording};

/// The minimum fraction of a change that a mechanism must account for to explain it.
const MIN_EXPLAINED_RATIO: f64 = 0.25;

/// A cause that accounts for a smaller fraction of a result, or of its change, is reported as one of several.
pub(super) const DOMINANT_RATIO: f64 = 2.0 / 3.0;

/// The smallest factor by which a harm or the load must grow to explain another change.
pub(super) const MIN_GROWTH_FACTOR: f64 = 1.25;

/// The amount of a harm in the worse run, divided by its amount in the better run.
pub(super) fn growth_factor(pair: RunPair<'_>, harm: Harm) -> f64 {
    let [low, high] = pair.pooled(&|run| run.totals_by_cause(harm, None));
    high.total() / low.total()
}

/// True if a count changes about as much as the load, so that the risk per request stays the same.
fn scales_with_load(pair: RunPair<'_>, harm: Harm) -> bool {
    let metric = harm.metric().and_then(|id| pair.bad.summary.metric(id));
    let offered = |run: &Profile| run.metric_value("offered").unwrap_or(f64::NAN);
    let load = offered(pair.bad) / offered(pair.good);
    let tolerance = load.sqrt().min(1.5);
    metric.is_some_and(|metric| metric.unit == Unit::Count)
        && load >= MIN_GROWTH_FACTOR
        && (load / tolerance..load * tolerance).contains(&growth_factor(pair, harm))
}

/// The cause that explains the growth of a total.
pub(super) fn main_growth(low: &CauseTotals, high: &CauseTotals) -> Option<CauseGrowth> {
    let growth = high.largest_growth_since(low)?;
    let total = high.total() - low.total();
    let mechanism = growth.cause.mechanism;
    let is_known = !matches!(mechanism, Mechanism::Unknown | Mechanism::Spent(Delay::Unknown));
    (is_known
        && total > 0.0
        && high.origin_total(mechanism) - low.origin_total(mechanism)
            >= MIN_EXPLAINED_RATIO * total)
        .then_some(growth)
}

/// The sentence that follows a cause which accounts for `amount` of the growth of a total.
pub(super) fn qualifier(
    pair: RunPair<'_>,
    amount: f64,
    low: &CauseTotals,
    high: &CauseTotals,
) -> Sentence {
    let is_partial = pair.is_full && amount < DOMINANT_RATIO * (high.total() - low.total());
    let remark = pair.pick_by_direction("there are other causes too", "there are other gains too");
    sentence![is_partial.then_some(remark)].stop()
}

/// True if a lesser cause leads a small change of a harm, and not on every seed. Noise in the larger causes may then hide their part.
fn is_unstable(
    pair: RunPair<'_>,
    (harm, kind): (Harm, Option<&str>),
    growth: &CauseGrowth,
    [low, high]: [&CauseTotals; 2],
) -> bool {
    let leads = |runs: &[&Profile; 2]| {
        let [low, high] = runs.map(|run| run.totals_by_cause(harm, kind));
        main_growth(&low, &high).is_some_and(|main| main.cause.mechanism == growth.cause.mechanism)
    };
    high.total() < MIN_GROWTH_FACTOR * low.total()
        && growth.high_amount < 2.0 * growth.low_amount
        && 2.0 * growth.high_amount < high.total()
        && !pair.pool.iter().flatten().all(leads)
}

/// `may_vanish` is false if other runs than the good one have the harm too, so that "now" and "no longer" would overstate.
pub(super) fn change_clause(
    pair: RunPair<'_>,
    harm: Harm,
    kind: Option<&str>,
    may_vanish: bool,
) -> Option<Clause> {
    let [low, high] = pair.pooled(&|run| run.totals_by_cause(harm, kind));
    let growth = main_growth(&low, &high)?.with_retries(&pair.bad.retries, &pair.bad.plan.shape);
    if is_unstable(pair, (harm, kind), &growth, [&low, &high]) {
        return None;
    }
    let is_absolute = may_vanish && low.total() == 0.0 && is_fully_traced(pair.good, harm, kind);
    let mut text = describe(pair, (harm, kind), &growth, is_absolute)?;
    let mut remarks = Sentence::default();
    if harm.metric().is_some() {
        remarks = qualifier(pair, growth.amount(), &low, &high);
    }
    let is_brief = pair.wording == Wording::Reason || text.sentence_count() > 0;
    let more = pair.pick_by_direction("more", "fewer");
    if (harm, kind) == (Harm::Failures, None) && super::mix::explains_extra_failures(pair) {
        let larger = pair.pick_by_direction("larger", "smaller");
        let mix =
            sentence!["the request types that fail most make up a", larger, "share of requests"];
        text = if is_brief {
            sentence![mix, ", so", more, "requests fail"]
        } else {
            sentence![mix.stop(), text]
        };
    } else if scales_with_load(pair, harm) {
        let (victims, fate) = words::effect(harm, growth.cause.mechanism);
        text = if is_brief {
            sentence![more, victims, fate, ", roughly in proportion to the request rate"]
        } else {
            sentence![text.stop(), "the count is roughly in proportion to the request rate"]
        };
    }
    let cause = Some((growth.cause, pair.bad.witnesses(harm, kind, growth.cause)));
    Some(Clause { text, remarks, cause })
}

/// Joins a cause and its effect, which is a clause. A cause that has receded follows the effect.
pub(super) fn with_cause(
    pair: RunPair<'_>,
    growth: &CauseGrowth,
    effect: &Sentence,
) -> Option<Sentence> {
    if let Some(cause) = changed_intensity(pair, growth) {
        return Some(sentence![cause, ", so", effect]);
    }
    if !pair.is_worse {
        return describe_improvement(pair, growth, effect);
    }
    Some(leading_to(growth.state_in(pair.bad, growth.site_in(pair.bad))?, effect))
}

/// A state and its effect. A state with a detail is a sentence of its own.
fn leading_to(state: Sentence, effect: &Sentence) -> Sentence {
    if state.has_detail() {
        sentence![state.stop(), effect]
    } else {
        sentence![state, ", so", effect]
    }
}

/// The phrase for a delay. It names the replica if only its queue is long.
pub(super) fn located_activity(pair: RunPair<'_>, growth: &CauseGrowth, delay: Delay) -> Sentence {
    let at = growth.site_in(pair.bad);
    if delay == Delay::Queue && growth.is_exact {
        return sentence!["in", growth.site(pair.bad).process(), Piece::Possessive, "queue"];
    }
    words::activity(delay, at)
}

/// The words for a time that has changed. A missing leader is explained as well.
pub(super) fn describe_time(
    pair: RunPair<'_>,
    growth: &CauseGrowth,
    effect: &Sentence,
) -> Sentence {
    let mechanism = growth.cause.mechanism;
    let occasion = |words: &'static str| sentence![effect, words];
    let explained = match mechanism.vacancy().zip(words::state(mechanism, growth.site_in(pair.bad)))
    {
        None => effect.clone(),
        Some((Vacancy::Unnoticed, _)) => {
            let longer = pair.pick_by_direction("longer", "less time");
            sentence!["followers wait", longer, "for an election timeout, so", effect]
        }
        Some((Vacancy::Failover, _)) => occasion(", until failover promotes a follower"),
        Some((Vacancy::Voting, _)) => occasion(", while a candidate collects votes"),
        Some((_, state)) if pair.is_worse => leading_to(state, effect),
        Some((Vacancy::SplitVote, _)) => {
            sentence!["split votes delay the elections less, so", effect]
        }
        Some((_, state)) => sentence![effect.clone().stop(), "that time is lost when", state],
    };
    with_reason(pair, growth, effect, explained)
}

/// The victims of a harm, with their request type or their subscriber.
pub(super) fn victims_phrase(
    run: &Profile,
    (harm, kind): (Harm, Option<&str>),
    cause: Cause,
) -> Sentence {
    let (victims, _) = words::effect(harm, cause.mechanism);
    match run.origin_of((harm, kind), cause).filter(|_| harm == Harm::Backlog) {
        Some(route) => {
            sentence!["events for", words::Site::new(&run.plan.shape, route, false).node()]
        }
        None if harm.is_per_topic() => victims.into(),
        None => Sentence::of_request_type(victims, kind),
    }
}

/// `is_absolute` is true if the good run lacks the harm.
fn describe(
    pair: RunPair<'_>,
    (harm, kind): (Harm, Option<&str>),
    growth: &CauseGrowth,
    is_absolute: bool,
) -> Option<Sentence> {
    let mechanism = growth.cause.mechanism;
    let now = is_absolute.then_some(pair.pick_by_direction("now", "no longer"));
    let longer = pair.pick_by_direction("longer", "less time").into();
    if let Some(phrase) = words::duration((harm, mechanism), growth.site_in(pair.bad), &longer, now)
    {
        return Some(describe_time(pair, growth, &phrase));
    }
    let victims = victims_phrase(pair.bad, (harm, kind), growth.cause);
    let (_, fate) = words::effect(harm, mechanism);
    let remedy = recovery_phrase(pair, growth).filter(|_| harm == Harm::Failures);
    let effect = match (remedy, now) {
        (Some(remedy), _) => sentence![pair.pick_by_direction("fewer", "more"), victims, remedy],
        (None, Some(now)) => sentence![victims, now, fate],
        (None, None) => sentence![pair.pick_by_direction("more", "fewer"), victims, fate],
    };
    let explained = match mechanism {
        _ if remedy.is_some() => {
            sentence![effect, "when", growth.state_in(pair.bad, growth.site(pair.bad))?]
        }
        Mechanism::TimedOut(delay) if harm == Harm::Failures && is_gradual(delay) => {
            sentence![effect, located_activity(pair, growth, delay)]
        }
        _ => with_cause(pair, growth, &effect)?,
    };
    Some(with_reason(pair, growth, &effect, explained))
}

/// True for a delay that is too long only by the measure of a timeout, so that it neither begins nor ends with its harm.
fn is_gradual(delay: Delay) -> bool {
    matches!(
        delay,
        Delay::Queue
            | Delay::Network
            | Delay::Retransmission
            | Delay::Connection
            | Delay::Backoff
            | Delay::Disk
            | Delay::Replication
            | Delay::Replica
            | Delay::Lock
            | Delay::FollowerLag
    )
}

/// True if the parts of a harm cannot miss its victims of one request type, as a sample can.
fn is_fully_traced(run: &Profile, harm: Harm, kind: Option<&str>) -> bool {
    let is_spared = |kind| {
        harm == Harm::Failures && run.metric_value(&format!("availability of {kind}")) == Some(1.0)
    };
    !run.sampled_harms.contains(&harm) || kind.is_some_and(is_spared)
}

/// The attempts with this outcome on a route, or on all routes to a node.
pub(super) fn failed_attempts(run: &Profile, name: &str, outcome: Outcome) -> u64 {
    let routes = run.routes_to(name).into_iter();
    routes.filter_map(|route| run.summary.routes[route].outcomes.get(outcome as usize)).sum()
}

/// The clause for retry amplification.
pub(super) fn retry_clause(pair: RunPair<'_>) -> Option<Clause> {
    let [low, high] =
        pair.pooled(&|run| CauseTotals::from_parts(run.retries.iter(), &run.plan.shape));
    let growth = main_growth(&low, &high)?;
    let effect = sentence![pair.pick_by_direction("more", "fewer"), "attempts get repeated"];
    let retries = pair.bad.retries.iter().filter(|part| part.cause == growth.cause);
    Some(Clause {
        text: with_cause(pair, &growth, &effect)?,
        remarks: qualifier(pair, growth.amount(), &low, &high),
        cause: Some((growth.cause, retries.map(|part| part.witness).collect())),
    })
}

/// Describes how the good run recovers from attempts that fail in both runs.
fn recovery_phrase(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<&'static str> {
    let good = pair.good;
    let bad = pair.bad;
    let [good_fallbacks, bad_fallbacks] =
        pair.pooled(&|run| run.totals_by_cause(Harm::Fallbacks, None));
    let extra_fallbacks = good_fallbacks.largest_growth_since(&bad_fallbacks);
    if extra_fallbacks.is_some_and(|hidden| {
        (hidden.cause.mechanism, &hidden.place_name) == (growth.cause.mechanism, &growth.place_name)
            && 2.0 * hidden.amount() > growth.amount()
    }) {
        return Some("get a fallback response");
    }
    let outcome = match growth.cause.mechanism {
        Mechanism::Failed(outcome) => outcome,
        Mechanism::Down | Mechanism::Crashed | Mechanism::Killed => Outcome::Refused,
        Mechanism::ReplicaDown => Outcome::Unavailable,
        Mechanism::Replaying | Mechanism::NoInstance => Outcome::ServiceUnavailable,
        Mechanism::TimedOut(_) => Outcome::Timeout,
        _ => return None,
    };
    let failure_count = |run: &Profile| failed_attempts(run, &growth.place_name, outcome);
    let recovered = |run: &Profile| -> Vec<bool> {
        let routes = run.routes_to(&growth.place_name);
        let recoveries = run
            .recovered_attempts
            .iter()
            .filter(|(route, first, _)| *first == outcome && routes.contains(&usize::from(*route)));
        recoveries.map(|(.., is_elsewhere)| *is_elsewhere).collect()
    };
    let retried = recovered(good);
    let recovered_ratio = |run: &Profile| {
        recovered(run).len() as f64
            / run.traces.iter().filter(|trace| trace.is_uniform).count() as f64
    };
    let extra_recoveries: f64 = pair
        .pool
        .iter()
        .flatten()
        .map(|[good, bad]| recovered_ratio(good) - recovered_ratio(bad))
        .sum();
    let is_hidden = 2.0 * extra_recoveries > growth.amount()
        && 2.0 * growth.low_amount < growth.high_amount
        && 2 * failure_count(good) >= failure_count(bad).max(1)
        && retried.len() > 2 * recovered(bad).len();
    is_hidden.then_some(if retried.contains(&false) {
        "succeed in a retry"
    } else {
        "succeed on another replica"
    })
}
