//! The reason why a queue grows: utilisation is the arrival rate, times the time per request, divided by the threads.

use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;
use netsplit_model::internal::cause::{Delay, Mechanism};

use super::super::words;
use super::Pair;
use super::profile::Profile;
use super::tally::Growth;

/// The smallest factors of thread time, load and threads that count as a cause. The first is measured on a sample.
const MIN_FACTORS: [f64; 3] = [1.2, 1.08, 1.08];

/// The smallest factor of the peak attempt rate that counts as a cause.
const BURST: f64 = 1.5;

/// If the peak attempt rate exceeds the mean by this factor, the mean says nothing about a queue.
const SPIKE: f64 = 10.0;

/// Completes a clause about a cause. If that is a queue, the factor of its utilisation that has changed most comes first.
pub(super) fn with_reason(pair: Pair<'_>, growth: &Growth, phrase: &str) -> String {
    let is_queue = growth.cause.mechanism.is_queueing();
    let clause = growth.locate(phrase, &pair.bad.plan.shape);
    let saturation =
        || is_queue.then(|| queue_limit(pair, growth).or_else(|| reason(pair, growth)))?;
    match super::policies::reason(pair, growth)
        .or_else(saturation)
        .or_else(|| super::latency::slower_transit(pair, growth))
    {
        Some(reason) => format!("{reason}, so {clause}"),
        None => clause,
    }
}

/// A shorter queue rejects more requests, and a longer one makes them wait. Any change of load from retries follows from that.
fn queue_limit(pair: Pair<'_>, queue: &Growth) -> Option<String> {
    let limit = |run: &Profile| {
        let node = usize::from(run.plan.shape.node(&queue.name)?);
        Some(
            run.plan.settings[0].nodes[node]
                .pool
                .queue
                .unwrap_or(u32::MAX),
        )
    };
    let (good, bad) = (limit(pair.good)?, limit(pair.bad)?);
    let shorter = if bad < good { pair.bad } else { pair.good };
    let rejected = |route: &usize| {
        shorter.summary.routes[*route]
            .outcomes
            .get(Outcome::Rejected as usize)
            > Some(&0)
    };
    let rejects = queue.cause.mechanism == Mechanism::Failed(Outcome::Rejected);
    let applies = good != bad
        && rejects == (bad < good)
        && shorter.routes_to(&queue.name).iter().any(rejected);
    let size = if pair.pick(bad < good, good < bad) {
        "fewer"
    } else {
        "more"
    };
    applies.then(|| {
        queue.locate(
            &format!("@ can queue {size} requests"),
            &pair.bad.plan.shape,
        )
    })
}

fn reason(pair: Pair<'_>, queue: &Growth) -> Option<String> {
    let (good, bad, shape) = (pair.good, pair.bad, &pair.bad.plan.shape);
    let (low, high) = (
        usize::from(good.plan.shape.node(&queue.name)?),
        usize::from(shape.node(&queue.name)?),
    );
    let arrivals = |run: &Profile| {
        let rates = run
            .routes_to(&queue.name)
            .into_iter()
            .map(|route| run.rates[route]);
        rates.fold((0.0, 0.0), |sum, rate| (sum.0 + rate.0, sum.1 + rate.1))
    };
    let ((all_low, first_low), (all_high, first_high)) = (arrivals(good), arrivals(bad));
    let (short, long) = (&good.thread_times[low], &bad.thread_times[high]);
    let threads = good.threads[low]
        .zip(bad.threads[high])
        .map_or(1.0, |(more, fewer)| more / fewer);
    // The traces name the activity, but only the totals rule out a sampling error.
    let time = long.total() / short.total();
    let is_real = bad.holding_times[high] > good.holding_times[low] * MIN_FACTORS[1];
    let factors = [
        if is_real { time } else { 1.0 },
        first_high / first_low,
        threads,
    ];
    let causes = (0..factors.len())
        .filter(|index| factors[*index].is_finite() && factors[*index] > MIN_FACTORS[*index]);
    let peak = |run: &Profile| -> f64 {
        run.routes_to(&queue.name)
            .iter()
            .map(|route| run.peaks[*route])
            .sum()
    };
    let largest = causes.max_by(|left, right| factors[*left].total_cmp(&factors[*right]));
    // Contention lengthens each request when there are too few replicas, so their number comes first.
    let is_capacity = pair.is_single && largest == Some(0) && threads > MIN_FACTORS[2];
    let bursts = format!(
        "attempts reach @ in {} bursts",
        pair.pick("larger", "smaller")
    );
    let phrase = match if is_capacity { Some(2) } else { largest } {
        Some(0) => return thread_holder_clause(pair, queue, &long.growth_since(short)?),
        Some(1) if peak(bad) > SPIKE * all_high && peak(bad) > peak(good) => bursts,
        Some(1) => {
            let (rate, _) = Unit::PerSecond.parts(pair.pick(first_high, first_low));
            format!(
                "the load on @ {} to {rate} requests per second",
                pair.pick("rises", "falls")
            )
        }
        Some(_) => format!("there are {} threads at @", pair.pick("fewer", "more")),
        // Retries are also an effect of saturation, so any other cause comes first.
        None if all_high / all_low > factors[1] * MIN_FACTORS[1] => {
            format!("retries add {} load to @", pair.pick("more", "less"))
        }
        None if peak(bad) > peak(good) * BURST => bursts,
        None => return None,
    };
    Some(queue.locate(&phrase, shape))
}

/// The clause for the activity that holds a node's threads for longer.
fn thread_holder_clause(pair: Pair<'_>, queue: &Growth, holder: &Growth) -> Option<String> {
    let shape = &pair.bad.plan.shape;
    let longer = pair.pick("longer", "less time");
    let activity = match holder.cause.mechanism {
        Mechanism::Spent(Delay::Work) if holder.name == queue.name => {
            "on the average request".to_owned()
        }
        Mechanism::Spent(Delay::Retransmission) => "waiting for lost packets".to_owned(),
        Mechanism::Spent(Delay::Work | Delay::Queue) => "waiting for @".to_owned(),
        Mechanism::Spent(delay) => words::activity(delay),
        _ => return None,
    };
    Some(format!(
        "{} spend {longer} {}",
        queue.locate("the threads of @", shape),
        holder.locate(&activity, shape)
    ))
}
