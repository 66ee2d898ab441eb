//! Whether the cause of a reduced harm is still there. Only a cause that is known to be gone is said to be.

use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::PlannedFault;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::replication::quorum::Regions;
use netsplit_scenario::cause::{Delay, Mechanism, Place, words};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Sentence};

use super::super::conditions::outage_delay;
use super::RunPair;
use super::harms::failed_attempts;
use super::profile::Profile;
use super::tally::CauseGrowth;

/// The words for an improvement and the cause of its harm, without the last full stop. `effect` is a clause.
pub(super) fn describe_improvement(
    pair: RunPair<'_>,
    growth: &CauseGrowth,
    effect: &Sentence,
) -> Option<Sentence> {
    let mechanism = growth.cause.mechanism;
    let at = growth.site(pair.bad);
    let state = growth.state_in(pair.bad, at)?;
    let still_harms =
        pair.good.harms.values().flatten().any(|(part, _)| part.cause == growth.cause);
    if growth.low_amount > 0.0 {
        let at = if still_harms { at } else { at.with_extent(words::Extent::SomeReplicas) };
        return Some(sentence![
            effect.clone().stop(),
            "some still do, because",
            growth.state_in(pair.good_if_alike(), at)?
        ]);
    }
    let quorums = sentence!["the read and write quorums", at.of()];
    let is_about_check = matches!(effect.pieces(), [Piece::Metric { unit: None, .. }, ..]);
    Some(match persists(pair, growth) {
        Some(true) if mechanism == Mechanism::DisjointQuorums => {
            sentence![effect, ", although", quorums, "need not overlap"]
        }
        Some(true) => sentence![effect, ", although", state],
        Some(false) if mechanism == Mechanism::DisjointQuorums => {
            sentence![quorums, "now overlap, so", effect]
        }
        Some(false) if !still_harms => sentence![effect.clone().stop(), "before,", state.in_past()],
        _ if is_about_check => sentence![effect.clone().stop(), "it failed when", state.in_past()],
        _ => sentence![effect.clone().stop(), "before, they did so when", state.in_past()],
    })
}

/// Whether the better run has the state behind a cause that does no harm there; `None` if that is unknown.
fn persists(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<bool> {
    use Mechanism as M;
    let good = pair.good;
    let mechanism = growth.cause.mechanism;
    let has_outage = |kind| Some(outage_seconds(good, pair.bad, growth, kind)? > 0.0);
    match (mechanism, mechanism.delay()) {
        (M::DisjointQuorums, _) => {
            let node = good.plan.shape.node(&growth.place_name)?;
            let quorums = good.plan.quorum_store(node.into())?;
            (quorums.regions == Regions::default())
                .then_some(quorums.read + quorums.write <= quorums.replicas)
        }
        (M::Down | M::Crashed, _) => has_outage(Delay::Downtime),
        (_, Some(delay @ (Delay::Downtime | Delay::Pause))) => has_outage(delay),
        (M::Minority | M::IsolatedReplica | M::PartitionedWrite, _)
        | (_, Some(Delay::Partition)) => {
            let links = |run| partitions(run).map(|fault| &fault.links);
            let remains = partitions(good).next().is_some();
            (!remains || links(good).eq(links(pair.bad))).then_some(remains)
        }
        (M::Failed(outcome), _) => {
            let has_failures = |run| failed_attempts(run, &growth.place_name, outcome) > 0;
            // A node also passes on the errors of its callees.
            let is_ambiguous = outcome == Outcome::Error && has_failures(good);
            (has_failures(pair.bad) && !is_ambiguous).then(|| has_failures(good))
        }
        // These are events, which do not occur without their harm.
        (
            M::OlderTimestamp
            | M::DelayedWrite
            | M::UnreplicatedTail
            | M::Overwritten
            | M::AppliedTwice
            | M::Deadlock
            | M::Discarded
            | M::Expired
            | M::LateStep
            | M::UncompensatedStep
            | M::ExtraCompensation,
            _,
        ) => Some(false),
        _ => None,
    }
}

/// The network partitions of a run.
pub(super) fn partitions(run: &Profile) -> impl Iterator<Item = &PlannedFault> {
    run.plan.faults.iter().filter(|fault| {
        fault.effect == Some(Effect::Cut) && fault.from < fault.to && fault.does_something()
    })
}

/// The time in `run` for which the process of a cause, or else the replicas of its node, have such an outage. The cause is that of `bad`.
pub(super) fn outage_seconds(
    run: &Profile,
    bad: &Profile,
    growth: &CauseGrowth,
    kind: Delay,
) -> Option<f64> {
    let bad_shape = &bad.plan.shape;
    let shape = &run.plan.shape;
    let bad_node = &bad_shape.topology.nodes[usize::from(growth.cause.place.node(bad_shape))];
    let node = &shape.topology.nodes[usize::from(shape.node(&bad_node.name)?)];
    let is_named = |process: &u32| match growth.cause.place {
        Place::Process(named) if growth.is_exact => process - node.first == named - bad_node.first,
        _ => true,
    };
    let processes = node.member_processes().filter(is_named);
    let end = Instant::from_secs(run.summary.duration);
    let outages = processes.flat_map(|process| &run.outages[process as usize]);
    let of_kind = outages.filter(|outage| outage_delay(outage) == kind);
    Some(of_kind.map(|outage| outage.to.min(end).since(outage.from.min(end)).as_secs()).sum())
}
