//! Words a cause that both runs have by how its measured intensity has changed, as in "Shop is down for longer".

use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::{Delay, Harm, Mechanism, Vacancy};

use super::RunPair;
use super::harms::failed_attempts;
use super::network::LinkTotals;
use super::persistence::{outage_seconds, partitions};
use super::profile::Profile;
use super::tally::CauseGrowth;

/// The smallest factor of an intensity that is reported.
const MIN_FACTOR: f64 = 1.1;

/// The phrase for the change of a cause's intensity; `None` if that is not measured, or is about the same in both runs.
pub(super) fn changed_intensity(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<&'static str> {
    use Mechanism as M;
    let mechanism = growth.cause.mechanism;
    let compare = |measure: &dyn Fn(&Profile) -> Option<f64>, worse, better| {
        (measure(pair.bad)? > MIN_FACTOR * measure(pair.good)?)
            .then_some(pair.pick_by_direction(worse, better))
    };
    // A fault that only one run has is stated as such.
    let positive = |amount: f64| (amount > 0.0).then_some(amount);
    let outage = |run: &Profile, kind| positive(outage_seconds(run, pair.bad, growth, kind)?);
    let failures =
        |run: &Profile, outcome| positive(failed_attempts(run, &growth.place_name, outcome) as f64);
    let links =
        |run: &Profile| LinkTotals::of(&run.plan, *run.routes_to(&growth.place_name).first()?);
    let count = |run: &Profile, harm| run.totals_by_cause(harm, None).amount_of(growth);
    match (mechanism, mechanism.delay()) {
        (M::Down | M::Crashed, _) | (_, Some(Delay::Downtime)) => compare(
            &|run| outage(run, Delay::Downtime),
            "* is down for longer",
            "* is down for less time",
        ),
        (_, Some(Delay::Pause)) => compare(
            &|run| outage(run, Delay::Pause),
            "* is paused for longer",
            "* is paused for less time",
        ),
        (M::Minority | M::IsolatedReplica | M::PartitionedWrite, _)
        | (_, Some(Delay::Partition)) => compare(
            &|run| positive(partition_seconds(run)),
            "the network partition between ^ lasts longer",
            "the network partition between ^ is shorter",
        ),
        (_, Some(Delay::Retransmission)) => compare(
            &|run| Some(links(run)?.mean_loss()),
            "the network loses more packets between ^",
            "the network loses fewer packets between ^",
        ),
        (_, Some(Delay::Network)) => compare(
            &|run| Some(links(run)?.mean_latency()),
            "the network between ^ is slower",
            "the network between ^ is faster",
        ),
        (_, Some(Delay::Leaderless(Vacancy::SplitVote))) => compare(
            &|run| Some(count(run, Harm::Elections)),
            "@ has more split votes",
            "@ has fewer split votes",
        ),
        (M::Vetoed, _) => compare(
            &|run| positive(count(run, Harm::Compensations)),
            "@ rejects its step more often",
            "@ rejects its step less often",
        ),
        (M::Failed(outcome @ (Outcome::Error | Outcome::ServiceUnavailable)), _) => {
            // Callers that avoid a failing replica see fewer errors, although that replica is as before.
            let is_own_change =
                !is_one_replica(pair.bad, growth) || pair.good.plan.faults != pair.bad.plan.faults;
            let rate =
                |run: &Profile| Some(failures(run, outcome)? / attempts(run, &growth.place_name));
            compare(&rate, "# returns more errors", "# returns fewer errors")
                .filter(|_| is_own_change)
        }
        (M::Failed(outcome), _) => {
            let [worse, better] = failure_phrases(outcome)?;
            compare(&|run| failures(run, outcome), worse, better)
        }
        _ => None,
    }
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

/// The phrases for more and for fewer attempts with this outcome.
fn failure_phrases(outcome: Outcome) -> Option<[&'static str; 2]> {
    Some(match outcome {
        Outcome::Rejected => ["@'s queue sheds more load", "@'s queue sheds less load"],
        Outcome::Conflict => {
            ["more transactions conflict at @", "fewer transactions conflict at @"]
        }
        Outcome::Unavailable => {
            ["@ misses its quorum more often", "@ misses its quorum less often"]
        }
        Outcome::BreakerOpen => [
            "the circuit breaker for @ rejects more calls",
            "the circuit breaker for @ rejects fewer calls",
        ],
        _ => return None,
    })
}

fn partition_seconds(run: &Profile) -> f64 {
    let end = Instant::from_secs(run.summary.duration);
    partitions(run).map(|fault| fault.to.min(end).since(fault.from.min(end)).as_secs()).sum()
}
