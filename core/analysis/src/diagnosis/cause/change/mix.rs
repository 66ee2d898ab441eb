//! Finds a change of latency or availability that comes from which requests are counted, and not from any request faring worse.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::RequestKind;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::RunPair;
use super::latency::LatencyBand;
use super::profile::Profile;

/// The mix explains a change if restoring it removes this ratio of the change.
const MIN_EXPLAINED_RATIO: f64 = 0.75;

/// The smallest change in a request type's share that counts. Smaller shifts are noise, as when a percentile lies between two types.
const MIN_SHIFT: f64 = 0.02;

/// A measured request.
#[derive(Debug)]
pub(super) struct MeasuredRequest {
    /// The request's id and arrival time, which identify it in another run with the same workload.
    pub(super) arrival_key: (u32, Instant),
    pub(super) latency_secs: f64,
    pub(super) kind: RequestKind,
    pub(super) is_success: bool,
}

fn requests<'a>(
    run: &'a Profile,
    band: LatencyBand<'_>,
) -> impl Iterator<Item = &'a MeasuredRequest> + Clone + use<'a> {
    let includes_failures = !band.only_successes;
    run.latencies.iter().filter(move |request| request.is_success || includes_failures)
}

/// The share of each request type.
fn request_type_ratios(run: &Profile, band: LatencyBand<'_>) -> Vec<f64> {
    let mut shares = vec![0.0; run.plan.request_types.len() + 1];
    let count = requests(run, band).count() as f64;
    for request in requests(run, band) {
        shares[usize::from(request.kind.0)] += 1.0 / count;
    }
    shares
}

/// The band's statistic, if the request types had these shares.
fn reweighted_statistic(
    run: &Profile,
    band: LatencyBand<'_>,
    target_shares: &[f64],
) -> Option<f64> {
    let actual = request_type_ratios(run, band);
    let weight = |request: &MeasuredRequest| {
        target_shares[usize::from(request.kind.0)] / actual[usize::from(request.kind.0)]
    };
    weighted_statistic(run, band, &weight)
}

fn weighted_statistic(
    run: &Profile,
    band: LatencyBand<'_>,
    weight: &dyn Fn(&MeasuredRequest) -> f64,
) -> Option<f64> {
    let mut latencies = requests(run, band);
    let total: f64 = latencies.clone().map(weight).sum();
    let Some(digits) = band.statistic.strip_prefix('p') else {
        return Some(
            latencies.map(|request| weight(request) * request.latency_secs).sum::<f64>() / total,
        );
    };
    let mut remaining_weight = total * format!("0.{digits}").parse::<f64>().ok()?;
    let at_rank = latencies.find(|request| {
        remaining_weight -= weight(request);
        remaining_weight <= 0.0
    });
    at_rank.map(|request| request.latency_secs)
}

/// True if the successes of one run are slower only because they include requests that fail in the other (survivorship bias).
pub(super) fn is_survivorship_bias(pair: RunPair<'_>, band: LatencyBand<'_>) -> bool {
    band.only_successes && survivorship_bias_ratio(pair, band) >= Some(MIN_EXPLAINED_RATIO)
}

/// The ratio of a change that disappears if the slower run counts only the survivors of the faster run.
fn survivorship_bias_ratio(
    RunPair { good, bad, .. }: RunPair<'_>,
    band: LatencyBand<'_>,
) -> Option<f64> {
    let survivor_ratio = good.metric_value("availability")? / bad.metric_value("availability")?;
    let good_outcomes: SortedMap<_, _> =
        good.latencies.iter().map(|request| (request.arrival_key, request.is_success)).collect();
    let is_paired = good_outcomes.len() == bad.latencies.len()
        && bad.latencies.iter().all(|request| good_outcomes.contains_key(&request.arrival_key));
    // Moving a fault in time changes which requests fail rather than how many.
    let count_flipped_outcomes = |is_success: bool| {
        bad.latencies
            .iter()
            .filter(|request| {
                request.is_success == is_success
                    && good_outcomes.get(&request.arrival_key) == Some(&!is_success)
            })
            .count()
    };
    if is_paired && 2 * count_flipped_outcomes(false) > count_flipped_outcomes(true) {
        return None;
    }
    let slowest =
        requests(bad, band).nth((requests(bad, band).count() as f64 * survivor_ratio) as usize)?;
    // Without the same arrivals, the fastest requests stand for the survivors. That would explain away any tail.
    let survives = |request: &MeasuredRequest| match band.statistic {
        _ if is_paired => good_outcomes.get(&request.arrival_key) == Some(&true),
        "p50" => request.latency_secs <= slowest.latency_secs,
        _ => true,
    };
    let (low, high) =
        (weighted_statistic(good, band, &|_| 1.0)?, weighted_statistic(bad, band, &|_| 1.0)?);
    Some(
        (high - weighted_statistic(bad, band, &|request| f64::from(survives(request)))?)
            / (high - low),
    )
}

/// True if most of the worse run's extra failures would disappear with the other run's mix of request types.
pub(super) fn explains_extra_failures(RunPair { good, bad, .. }: RunPair<'_>) -> bool {
    let Some(band) =
        LatencyBand::of("mean", None).filter(|_| good.plan.request_types == bad.plan.request_types)
    else {
        return false;
    };
    let good_mix = request_type_ratios(good, band);
    let bad_mix = request_type_ratios(bad, band);
    let ratio = |run: &Profile, weight: &dyn Fn(usize) -> f64| {
        let failed = run.latencies.iter().filter(|request| !request.is_success);
        failed.map(|request| weight(usize::from(request.kind.0))).sum::<f64>()
            / run.latencies.len() as f64
    };
    let (low, high) = (ratio(good, &|_| 1.0), ratio(bad, &|_| 1.0));
    let explained_by_mix = high - ratio(bad, &|kind| good_mix[kind] / bad_mix[kind]);
    has_shifted(&good_mix, &bad_mix) && high > low && 2.0 * explained_by_mix > high - low
}

fn has_shifted(old: &[f64], new: &[f64]) -> bool {
    old.iter().zip(new).any(|(old, new)| (old - new).abs() >= MIN_SHIFT)
}

/// The growth of each request type's statistic, weighted by the type's share in `mix`.
fn growth_within_types(pair: RunPair<'_>, band: LatencyBand<'_>, mix: &[f64]) -> Option<f64> {
    let mut growth = 0.0;
    for (kind, share) in mix.iter().enumerate() {
        let weight = |request: &MeasuredRequest| f64::from(usize::from(request.kind.0) == kind);
        let change = weighted_statistic(pair.bad, band, &weight)?
            - weighted_statistic(pair.good, band, &weight)?;
        growth += share * change.max(0.0);
    }
    Some(growth)
}

/// The clause for a latency of all request types, if the slower run would be about as fast with the other run's mix.
pub(super) fn mix_shift_clause(pair: RunPair<'_>, band: LatencyBand<'_>) -> Option<Sentence> {
    let good = pair.good;
    let bad = pair.bad;
    if is_survivorship_bias(pair, band) {
        return Some(
            pair.pick_by_direction(
                "the successes now include slow requests that used to fail",
                "slow requests now fail, so the remaining successes only look faster",
            )
            .into(),
        );
    }
    if good.plan.request_types != bad.plan.request_types {
        return None;
    }
    let good_mix = request_type_ratios(good, band);
    let bad_mix = request_type_ratios(bad, band);
    let (low, high) =
        (reweighted_statistic(good, band, &good_mix)?, reweighted_statistic(bad, band, &bad_mix)?);
    let mut explained_by_mix = high - reweighted_statistic(bad, band, &good_mix)?;
    // A median between a fast and a slow type jumps on noise, even with the mix restored. The medians of the types do not.
    if band.only_successes && band.statistic == "p50" {
        explained_by_mix =
            explained_by_mix.max(high - low - growth_within_types(pair, band, &bad_mix)?);
    }
    (has_shifted(&good_mix, &bad_mix)
        && high > low
        && explained_by_mix >= MIN_EXPLAINED_RATIO * (high - low))
        .then(|| {
            let success = band.only_successes.then_some("successful");
            let larger = pair.pick_by_direction("larger", "smaller");
            sentence!["the slower request types make up a", larger, "share of", success, "requests"]
        })
}
