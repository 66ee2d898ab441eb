//! Finds a change of latency or availability that comes from which requests are counted, and not from any request faring worse.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::RequestKind;

use super::Pair;
use super::latency::Band;
use super::profile::Profile;

/// The mix explains a change if restoring it removes this ratio of the change.
const MIN_RATIO: f64 = 0.75;

/// The smallest change in a request type's share that counts. Smaller shifts are noise, as when a percentile lies between two types.
const MIN_SHIFT: f64 = 0.02;

/// A measured request.
#[derive(Debug)]
pub(super) struct Latency {
    /// The request's id and arrival time, which identify it in another run with the same workload.
    pub(super) arrival: (u32, Instant),
    pub(super) seconds: f64,
    pub(super) kind: RequestKind,
    pub(super) is_success: bool,
}

fn requests<'a>(
    run: &'a Profile,
    band: Band<'_>,
) -> impl Iterator<Item = &'a Latency> + Clone + use<'a> {
    let includes_failures = !band.only_successes;
    run.latencies
        .iter()
        .filter(move |request| request.is_success || includes_failures)
}

/// The share of each request type.
fn shares(run: &Profile, band: Band<'_>) -> Vec<f64> {
    let mut shares = vec![0.0; run.plan.request_types.len() + 1];
    let count = requests(run, band).count() as f64;
    for request in requests(run, band) {
        shares[usize::from(request.kind.0)] += 1.0 / count;
    }
    shares
}

/// The band's statistic, if the request types had these shares.
fn reweighted(run: &Profile, band: Band<'_>, target_shares: &[f64]) -> Option<f64> {
    let actual = shares(run, band);
    let weight = |request: &Latency| {
        target_shares[usize::from(request.kind.0)] / actual[usize::from(request.kind.0)]
    };
    statistic(run, band, &weight)
}

fn statistic(run: &Profile, band: Band<'_>, weight: &dyn Fn(&Latency) -> f64) -> Option<f64> {
    let mut latencies = requests(run, band);
    let total: f64 = latencies.clone().map(weight).sum();
    let Some(digits) = band.statistic.strip_prefix('p') else {
        return Some(
            latencies
                .map(|request| weight(request) * request.seconds)
                .sum::<f64>()
                / total,
        );
    };
    let mut remaining_weight = total * format!("0.{digits}").parse::<f64>().ok()?;
    let at_rank = latencies.find(|request| {
        remaining_weight -= weight(request);
        remaining_weight <= 0.0
    });
    at_rank.map(|request| request.seconds)
}

/// True if the successes of one run are slower only because they include requests that fail in the other (survivorship bias).
pub(super) fn is_survivorship(pair: Pair<'_>, band: Band<'_>) -> bool {
    band.only_successes && removed_by_survivors(pair, band) >= Some(MIN_RATIO)
}

/// The ratio of a change that disappears if the slower run counts only the survivors of the faster run.
fn removed_by_survivors(Pair { good, bad, .. }: Pair<'_>, band: Band<'_>) -> Option<f64> {
    let survivor_ratio = good.value("availability")? / bad.value("availability")?;
    let good_outcomes: SortedMap<_, _> = good
        .latencies
        .iter()
        .map(|request| (request.arrival, request.is_success))
        .collect();
    let is_paired = good_outcomes.len() == bad.latencies.len()
        && bad
            .latencies
            .iter()
            .all(|request| good_outcomes.contains_key(&request.arrival));
    // Moving a fault in time changes which requests fail rather than how many.
    let flipped = |is_success: bool| {
        bad.latencies
            .iter()
            .filter(|request| {
                request.is_success == is_success
                    && good_outcomes.get(&request.arrival) == Some(&!is_success)
            })
            .count()
    };
    if is_paired && 2 * flipped(false) > flipped(true) {
        return None;
    }
    let slowest =
        requests(bad, band).nth((requests(bad, band).count() as f64 * survivor_ratio) as usize)?;
    // Without the same arrivals, the fastest requests stand for the survivors. That would explain away any tail.
    let survives = |request: &Latency| match band.statistic {
        _ if is_paired => good_outcomes.get(&request.arrival) == Some(&true),
        "p50" => request.seconds <= slowest.seconds,
        _ => true,
    };
    let (low, high) = (
        statistic(good, band, &|_| 1.0)?,
        statistic(bad, band, &|_| 1.0)?,
    );
    Some((high - statistic(bad, band, &|request| f64::from(survives(request)))?) / (high - low))
}

/// True if most of the worse run's extra failures would disappear with the other run's mix of request types.
pub(super) fn shifts_failures(Pair { good, bad, .. }: Pair<'_>) -> bool {
    let Some(band) =
        Band::of("mean", None).filter(|_| good.plan.request_types == bad.plan.request_types)
    else {
        return false;
    };
    let (good_mix, bad_mix) = (shares(good, band), shares(bad, band));
    let ratio = |run: &Profile, weight: &dyn Fn(usize) -> f64| {
        let failed = run.latencies.iter().filter(|request| !request.is_success);
        failed
            .map(|request| weight(usize::from(request.kind.0)))
            .sum::<f64>()
            / run.latencies.len() as f64
    };
    let (low, high) = (ratio(good, &|_| 1.0), ratio(bad, &|_| 1.0));
    let removed = high - ratio(bad, &|kind| good_mix[kind] / bad_mix[kind]);
    has_shifted(&good_mix, &bad_mix) && high > low && 2.0 * removed > high - low
}

fn has_shifted(old: &[f64], new: &[f64]) -> bool {
    old.iter()
        .zip(new)
        .any(|(old, new)| (old - new).abs() >= MIN_SHIFT)
}

/// The growth of each request type's statistic, weighted by the type's share in `mix`.
fn growth_within_types(pair: Pair<'_>, band: Band<'_>, mix: &[f64]) -> Option<f64> {
    let mut growth = 0.0;
    for (kind, share) in mix.iter().enumerate() {
        let weight = |request: &Latency| f64::from(usize::from(request.kind.0) == kind);
        let change = statistic(pair.bad, band, &weight)? - statistic(pair.good, band, &weight)?;
        growth += share * change.max(0.0);
    }
    Some(growth)
}

/// The clause for a latency of all request types, if the slower run would be about as fast with the other run's mix.
pub(super) fn clause(pair: Pair<'_>, band: Band<'_>) -> Option<String> {
    let (good, bad) = (pair.good, pair.bad);
    if is_survivorship(pair, band) {
        return Some(
            pair.pick(
                "the successes now include slow requests that used to fail",
                "slow requests now fail, so the remaining successes only look faster",
            )
            .to_owned(),
        );
    }
    if good.plan.request_types != bad.plan.request_types {
        return None;
    }
    let (good_mix, bad_mix) = (shares(good, band), shares(bad, band));
    let (low, high) = (
        reweighted(good, band, &good_mix)?,
        reweighted(bad, band, &bad_mix)?,
    );
    let mut removed = high - reweighted(bad, band, &good_mix)?;
    // A median between a fast and a slow type jumps on noise, even with the mix restored. The medians of the types do not.
    if band.only_successes && band.statistic == "p50" {
        removed = removed.max(high - low - growth_within_types(pair, band, &bad_mix)?);
    }
    (has_shifted(&good_mix, &bad_mix) && high > low && removed >= MIN_RATIO * (high - low)).then(
        || {
            let success = if band.only_successes {
                "successful "
            } else {
                ""
            };
            format!(
                "the slower request types make up a {} share of {success}requests",
                pair.pick("larger", "smaller")
            )
        },
    )
}
