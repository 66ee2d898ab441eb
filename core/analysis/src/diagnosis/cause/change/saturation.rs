//! The reason why a queue grows: utilisation is the arrival rate, times the time per request, divided by the threads.

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Delay, Mechanism, Place, words};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{HAS, Piece, Sentence, verb};

use super::profile::Profile;
use super::tally::CauseGrowth;
use super::{RunPair, Wording};

/// The smallest factors of thread time, load and threads that count as a cause. The first is measured on a sample.
const MIN_FACTORS: [f64; 3] = [1.2, 1.08, 1.08];

/// The smallest factor of the peak attempt rate that counts as a cause.
const MIN_BURST_FACTOR: f64 = 1.5;

/// If the peak attempt rate exceeds the mean by this factor, the mean says nothing about a queue.
const SPIKE_FACTOR: f64 = 10.0;

/// Steady random arrivals do not exceed their mean by this many standard deviations.
const SPIKE_DEVIATIONS: f64 = 6.0;

/// Puts the reason behind a cause before its clause. For a queue, that is the factor of its utilisation that has changed most.
///
/// `clause` states the effect with its cause, and `effect` without.
pub(super) fn with_reason(
    pair: RunPair<'_>,
    growth: &CauseGrowth,
    effect: &Sentence,
    clause: Sentence,
) -> Sentence {
    let is_queue = growth.cause.mechanism.is_queueing();
    if pair.wording == Wording::Cause {
        return clause;
    }
    let capacity = |run: &Profile| {
        let node = usize::from(run.plan.shape.node(&growth.place_name)?);
        Some((run.plan.settings[0].nodes[node].pool, run.plan.shape.topology.nodes[node].members()))
    };
    // The change itself is the reason then, and a statement has opened with it. Any change of load from retries follows from it.
    let is_direct = capacity(pair.good).zip(capacity(pair.bad)).is_some_and(|(good, bad)| {
        good.0.order != bad.0.order || good != bad && pair.is_single && !pair.is_full
    });
    let saturation = || {
        (is_queue && !is_direct)
            .then(|| queue_limit_reason(pair, growth).or_else(|| saturation_reason(pair, growth)))?
    };
    match super::policies::policy_reason(pair, growth)
        .or_else(saturation)
        .or_else(|| super::network::peer_link_reason(pair, growth))
        .or_else(|| super::latency::slow_network_reason(pair, growth))
    {
        Some(reason)
            if pair.wording == Wording::Reason
                || clause == *effect
                || clause.sentence_count() > 0 =>
        {
            sentence![reason, ", so", effect]
        }
        Some(reason) => sentence![reason.stop(), clause],
        None => clause,
    }
}

/// A shorter queue rejects more requests, and a longer one makes them wait. Any change of load from retries follows from that.
fn queue_limit_reason(pair: RunPair<'_>, queue: &CauseGrowth) -> Option<Sentence> {
    let limit = |run: &Profile| {
        let node = usize::from(run.plan.shape.node(&queue.place_name)?);
        Some(run.plan.settings[0].nodes[node].pool.queue.unwrap_or(u32::MAX))
    };
    let good = limit(pair.good)?;
    let bad = limit(pair.bad)?;
    let shorter_queue_run = if bad < good { pair.bad } else { pair.good };
    let has_rejections = |route: &usize| {
        shorter_queue_run.summary.routes[*route].outcomes.get(Outcome::Rejected as usize) > Some(&0)
    };
    let rejects = queue.cause.mechanism == Mechanism::Failed(Outcome::Rejected);
    let applies = good != bad
        && rejects == (bad < good)
        && shorter_queue_run.routes_to(&queue.place_name).iter().any(has_rejections);
    let size = if pair.pick_by_direction(bad < good, good < bad) { "fewer" } else { "more" };
    applies.then(|| sentence![queue.site(pair.bad).node(), "can queue", size, "requests"])
}

fn saturation_reason(pair: RunPair<'_>, queue: &CauseGrowth) -> Option<Sentence> {
    let good = pair.good;
    let bad = pair.bad;
    let shape = &pair.bad.plan.shape;
    let (low, high) = (
        usize::from(good.plan.shape.node(&queue.place_name)?),
        usize::from(shape.node(&queue.place_name)?),
    );
    let arrivals = |run: &Profile| {
        let rates =
            run.routes_to(&queue.place_name).into_iter().map(|route| run.attempt_rates[route]);
        rates.fold((0.0, 0.0), |sum, rate| (sum.0 + rate.0, sum.1 + rate.1))
    };
    let (all_low, first_low) = arrivals(good);
    let (all_high, first_high) = arrivals(bad);
    let short = &good.thread_times[low];
    let long = &bad.thread_times[high];
    let thread_ratio = good.thread_counts[low]
        .zip(bad.thread_counts[high])
        .map_or(1.0, |(more, fewer)| more / fewer);
    // The traces name the activity, but only the totals rule out a sampling error.
    let thread_time_ratio = long.total() / short.total();
    let is_real = bad.holding_times[high] > good.holding_times[low] * MIN_FACTORS[1];
    // Load and threads that change together cancel out, as when a service is split.
    let load_ratio = first_high / first_low;
    let factors = [
        if is_real { thread_time_ratio } else { 1.0 },
        load_ratio * thread_ratio.min(1.0),
        thread_ratio * load_ratio.min(1.0),
    ];
    let causes = (0..factors.len())
        .filter(|index| factors[*index].is_finite() && factors[*index] > MIN_FACTORS[*index]);
    let peak = |run: &Profile| -> f64 {
        run.routes_to(&queue.place_name).iter().map(|route| run.peak_attempt_rates[*route]).sum()
    };
    let largest = causes.max_by(|left, right| factors[*left].total_cmp(&factors[*right]));
    // Contention lengthens each request when there are too few replicas, so their number comes first.
    let is_capacity = pair.is_single && largest == Some(0) && factors[2] > MIN_FACTORS[2];
    // Without many retries, a peak far beyond the noise of steady arrivals is a spike too.
    let noise = (all_high / bad.plan.bin.as_secs()).sqrt();
    let is_spike = peak(bad) > SPIKE_FACTOR * all_high
        || peak(bad) > all_high + SPIKE_DEVIATIONS * noise
            && all_high < MIN_BURST_FACTOR * first_high;
    let node = queue.site(bad).node();
    let bursts = sentence![
        "attempts reach",
        node,
        "in",
        pair.pick_by_direction("larger", "smaller"),
        "bursts"
    ];
    Some(match if is_capacity { Some(2) } else { largest } {
        Some(0) => return thread_holder_clause(pair, queue, &long.largest_growth_since(short)?),
        Some(1) if is_spike && peak(bad) > peak(good) => bursts,
        Some(1) => sentence!["the load on", node, pair.pick_by_direction("rises", "falls")],
        Some(_) => capacity_clause(pair, &node, [low, high]),
        // Retries are also an effect of saturation, so any other cause comes first.
        None if all_high / all_low > load_ratio * MIN_FACTORS[1] => {
            sentence!["retries add", pair.pick_by_direction("more", "less"), "load to", node]
        }
        None if peak(bad) > peak(good) * MIN_BURST_FACTOR => bursts,
        None => return None,
    })
}

/// The clause for a node whose threads in all have changed: by its replicas, or by the threads of each. It has these indices in the good and the bad run.
fn capacity_clause(pair: RunPair<'_>, node: &Piece, [low, high]: [usize; 2]) -> Sentence {
    let threads = |run: &Profile, index: usize| run.plan.settings[0].nodes[index].pool.slots;
    let more = pair.pick_by_direction("fewer", "more");
    if threads(pair.good, low) == threads(pair.bad, high) {
        sentence![node, verb("runs", "ran"), more, "replicas"]
    } else {
        sentence![node, HAS, more, "threads"]
    }
}

/// The clause for the activity that holds a node's threads for longer.
fn thread_holder_clause(
    pair: RunPair<'_>,
    queue: &CauseGrowth,
    holder: &CauseGrowth,
) -> Option<Sentence> {
    let shape = &pair.bad.plan.shape;
    let longer = pair.pick_by_direction("longer", "less time");
    let is_own_call = matches!(holder.cause.place, Place::Call(route)
        if shape.routes[usize::from(route)].from == queue.cause.place.node(shape));
    let threads = sentence!["the threads of", queue.site(pair.bad).process()];
    let at = holder.site(pair.bad);
    let activity = match holder.cause.mechanism {
        Mechanism::Spent(Delay::Network) if is_own_call => {
            return Some(sentence![
                "network round trips to",
                at.node(),
                "hold",
                threads,
                "for",
                longer
            ]);
        }
        Mechanism::Spent(Delay::Work) if holder.place_name == queue.place_name => {
            if let Some(name) = moved_request_type(pair, &queue.place_name) {
                let now = pair.pick_by_direction("now", "no longer");
                let requests = Sentence::of_request_type("requests", Some(name));
                return Some(sentence!["slow", requests, now, "occupy the threads of", at.node()]);
            }
            "on the average request".into()
        }
        Mechanism::Spent(Delay::Retransmission) => "waiting for lost packets".into(),
        Mechanism::Spent(Delay::Work | Delay::Queue) => sentence!["waiting for", at.node()],
        Mechanism::Spent(delay) => words::activity(delay, at),
        _ => return None,
    };
    Some(sentence![threads, "spend", longer, activity])
}

/// Finds a request type that reaches `node` only in the worse run, where it holds a thread for more than twice the average time.
fn moved_request_type<'a>(RunPair { good, bad, .. }: RunPair<'a>, node: &str) -> Option<&'a str> {
    let (low, high) =
        (usize::from(good.plan.shape.node(node)?), usize::from(bad.plan.shape.node(node)?));
    let mut types = good.thread_times_by_type.iter().zip(&bad.thread_times_by_type);
    let index = types.position(|(apart, shared)| {
        shared[high].total() > 2.0 * bad.thread_times[high].total()
            && apart[low].total() == 0.0
            && apart.iter().any(|times| times.total() > 0.0)
    })?;
    (good.plan.request_types == bad.plan.request_types)
        .then(|| bad.plan.request_types[index].as_str())
}
