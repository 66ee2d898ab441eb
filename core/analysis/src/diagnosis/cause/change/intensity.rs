//! Words a cause that both runs have by how its measured intensity has changed, as in "Shop is down for longer".

use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Delay, Harm, Mechanism, Vacancy};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{HAS, IS, Quantity, Sentence, verb};

use super::RunPair;
use super::harms::failed_attempts;
use super::network::LinkTotals;
use super::persistence::{outage_seconds, partitions};
use super::profile::Profile;
use super::tally::CauseGrowth;
use netsplit_scenario::cause::words::Site;

/// The smallest factor of an intensity that is reported.
const MIN_FACTOR: f64 = 1.1;

/// The phrase for the change of a cause's intensity; `None` if that is not measured, or is about the same in both runs.
pub(super) fn changed_intensity(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<Sentence> {
    use Mechanism as M;
    let mechanism = growth.cause.mechanism;
    let at = growth.site_in(pair.bad);
    let more = pair.pick_by_direction("more", "fewer");
    let longer = pair.pick_by_direction("longer", "less time");
    let compare = |measure: &dyn Fn(&Profile) -> Option<f64>, phrase: Sentence| {
        (measure(pair.bad)? > MIN_FACTOR * measure(pair.good)?).then_some(phrase)
    };
    // A fault that only one run has is stated as such.
    let positive = |amount: f64| (amount > 0.0).then_some(amount);
    let outage = |run: &Profile, kind| positive(outage_seconds(run, pair.bad, growth, kind)?);
    let links =
        |run: &Profile| LinkTotals::of(&run.plan, *run.routes_to(&growth.place_name).first()?);
    let count = |run: &Profile, harm| run.totals_by_cause(harm, None).amount_of(growth);
    match (mechanism, mechanism.delay()) {
        (M::Down | M::Crashed, _) | (_, Some(Delay::Downtime)) => compare(
            &|run| outage(run, Delay::Downtime),
            sentence![at.replicas(), IS, "down for", longer],
        ),
        (_, Some(Delay::Pause)) => compare(
            &|run| outage(run, Delay::Pause),
            sentence![at.replicas(), IS, "paused for", longer],
        ),
        (M::Minority | M::IsolatedReplica | M::PartitionedWrite, _)
        | (_, Some(Delay::Partition)) => compare(
            &|run| positive(partition_seconds(run)),
            sentence![
                "the network partition",
                pair.pick_by_direction("lasts longer", "is shorter")
            ],
        ),
        (_, Some(Delay::Retransmission)) => compare(
            &|run| Some(links(run)?.mean_loss()),
            sentence!["the network loses", more, "packets", at.between()],
        ),
        (_, Some(Delay::Work)) => compare(
            &|run| positive(own_work_seconds(run, growth)?),
            sentence![at.process(), IS, pair.pick_by_direction("slower", "faster")],
        ),
        (_, Some(Delay::Network)) => compare(
            &|run| Some(links(run)?.mean_latency()),
            sentence![
                "the network",
                at.between(),
                pair.pick_by_direction("is slower", "is faster")
            ],
        ),
        (_, Some(Delay::Leaderless(Vacancy::SplitVote))) => compare(
            &|run| Some(count(run, Harm::Elections)),
            sentence![at.node(), HAS, more, "split votes"],
        ),
        (M::Vetoed, _) => compare(
            &|run| positive(count(run, Harm::Compensations)),
            sentence![
                at.node(),
                verb("rejects", "rejected"),
                "its step",
                pair.pick_by_direction("more often", "less often")
            ],
        ),
        (M::Failed(Outcome::Error), _) if !growth.other_nodes.is_empty() => {
            Some(spread_errors(pair, growth))
        }
        (M::Failed(outcome), _) => changed_failures(pair, growth, outcome),
        _ => None,
    }
}

/// The clause for errors that have changed at several nodes, as under the global error rate.
fn spread_errors(pair: RunPair<'_>, growth: &CauseGrowth) -> Sentence {
    const MAX_NAMES: usize = 3;
    let shape = &pair.bad.plan.shape;
    let mut places = [&[growth.cause.place], &growth.other_nodes[..]].concat();
    netsplit_base::sort::by_key(&mut places, |place| place.node(shape));
    let names: Vec<_> =
        places.iter().map(|it| sentence![Site::new(shape, *it, false).node()]).collect();
    let nodes = if names.len() > MAX_NAMES {
        sentence![Quantity::count(names.len() as u64, "node")]
    } else {
        Sentence::list(&names, "and")
    };
    let degree = pair.pick_by_direction(if growth.low_amount > 0.0 { "more" } else { "" }, "fewer");
    sentence![nodes, verb("return", "returned"), degree, "errors"]
}

/// The clause for a change in the attempts that fail with an outcome.
fn changed_failures(pair: RunPair<'_>, growth: &CauseGrowth, outcome: Outcome) -> Option<Sentence> {
    let at = growth.site_in(pair.bad);
    let [good, bad] =
        [pair.good, pair.bad].map(|run| failed_attempts(run, &growth.place_name, outcome) as f64);
    // A failure that only one run has is stated as such.
    let has_grown = |good: f64, bad: f64| good > 0.0 && bad > MIN_FACTOR * good;
    if !matches!(outcome, Outcome::Error | Outcome::ServiceUnavailable) {
        return failure_phrase(pair, outcome, at).filter(|_| has_grown(good, bad));
    }
    // Callers that avoid a failing replica see fewer errors, although that replica is as before.
    let is_own_change =
        !is_one_replica(pair.bad, growth) || pair.good.plan.faults != pair.bad.plan.faults;
    let [good_attempts, bad_attempts] =
        [pair.good, pair.bad].map(|run| attempts(run, &growth.place_name));
    (is_own_change && has_grown(good / good_attempts, bad / bad_attempts)).then(|| {
        sentence![
            at.process(),
            verb("returns", "returned"),
            pair.pick_by_direction("more", "fewer"),
            "errors"
        ]
    })
}

/// The mean time for which a task works at the node of a cause.
fn own_work_seconds(run: &Profile, growth: &CauseGrowth) -> Option<f64> {
    let node = usize::from(run.plan.shape.node(&growth.place_name)?);
    Some(run.thread_times[node].amount_at(Mechanism::Spent(Delay::Work), &growth.place_name))
}

/// True if the cause is at one of several replicas.
fn is_one_replica(run: &Profile, growth: &CauseGrowth) -> bool {
    let shape = &run.plan.shape;
    growth.is_exact
        && shape.topology.nodes[usize::from(growth.cause.place.node(shape))].replicas > 1
}

/// The attempts on a route, or on all routes to a node.
fn attempts(run: &Profile, name: &str) -> f64 {
    run.routes_to(name).into_iter().map(|route| run.summary.routes[route].attempts).sum::<u64>()
        as f64
}

/// The clause for more or fewer attempts with this outcome.
fn failure_phrase(pair: RunPair<'_>, outcome: Outcome, at: Site<'_>) -> Option<Sentence> {
    let [more, fewer] = ["less", "fewer"].map(|word| pair.pick_by_direction("more", word));
    Some(match outcome {
        Outcome::Rejected => sentence![at.queue(), "sheds", more, "load"],
        Outcome::Conflict => sentence![fewer, "transactions conflict", at.at()],
        Outcome::Unavailable => {
            sentence![at.node(), verb("misses", "missed"), "its quorum", more, "often"]
        }
        Outcome::BreakerOpen => {
            sentence!["the circuit breaker for", at.node(), "rejects", fewer, "calls"]
        }
        _ => return None,
    })
}

fn partition_seconds(run: &Profile) -> f64 {
    let end = Instant::from_secs(run.summary.duration);
    partitions(run).map(|fault| fault.to.min(end).since(fault.from.min(end)).as_secs()).sum()
}
