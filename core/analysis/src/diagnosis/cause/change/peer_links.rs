//! Names a change of the network between a store's replicas, which widens the window for a race that both designs allow.

use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_scenario::internal::cause::{Mechanism, Vacancy};

use super::RunPair;
use super::tally::CauseGrowth;

/// The sums over all links between the replicas of a node, with their faults.
#[derive(Default)]
struct PeerLinks {
    count: usize,
    latency_secs: f64,
    loss: f64,
}

impl PeerLinks {
    fn of(plan: &Plan, node: &str) -> Option<Self> {
        let shape = &plan.shape;
        let route = u32::from(shape.peer_routes[usize::from(shape.node(node)?)]?);
        let is_peer_link = |link: usize| shape.topology.links[link].route == route;
        let mut sums = Self::default();
        for link in (0..shape.topology.links.len()).filter(|link| is_peer_link(*link)) {
            let profile = &plan.settings[0].profiles[usize::from(shape.link_profiles[link])];
            sums.count += 1;
            sums.latency_secs += profile.latency.mean()?;
            sums.loss += profile.loss + profile.added_loss;
        }
        for fault in plan.faults.iter().filter(|fault| fault.from < fault.to) {
            let count = fault.links.iter().filter(|link| is_peer_link(**link as usize)).count();
            match fault.effect {
                Some(Effect::Latency(added)) => sums.latency_secs += count as f64 * added.as_secs(),
                Some(Effect::Loss { share, .. }) => sums.loss += count as f64 * share,
                _ => {}
            }
        }
        Some(sums)
    }
}

/// True for a mechanism that needs one replica to miss a message from another.
fn is_race(mechanism: Mechanism) -> bool {
    use Mechanism as M;
    use Vacancy as V;
    matches!(
        mechanism,
        M::DisjointQuorums
            | M::LaggingReplica
            | M::PartialWrite
            | M::UnreplicatedTail
            | M::ConcurrentWrite
            | M::Overwritten
    ) || matches!(
        mechanism.vacancy(),
        Some(V::SplitVote | V::Voting | V::LostElection | V::Deposed)
    )
}

/// The reason for more races, if the only change makes the links between the replicas slower or lossier.
pub(super) fn peer_link_reason(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<String> {
    if !pair.is_single || !is_race(growth.cause.mechanism) {
        return None;
    }
    let good = PeerLinks::of(&pair.good.plan, &growth.place_name)?;
    let bad =
        PeerLinks::of(&pair.bad.plan, &growth.place_name).filter(|bad| bad.count == good.count)?;
    let phrase = match (bad.latency_secs > good.latency_secs, bad.loss > good.loss) {
        (true, false) => pair.pick_by_direction(
            "messages between @'s replicas arrive later",
            "messages between @'s replicas arrive sooner",
        ),
        (false, true) => pair.pick_by_direction(
            "more packets between @'s replicas get lost",
            "fewer packets between @'s replicas get lost",
        ),
        _ => return None,
    };
    Some(growth.sentence(phrase, &pair.bad.plan.shape))
}
