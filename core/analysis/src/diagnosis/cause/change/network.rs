//! Compares the links of two designs. Slower or lossier links between replicas widen the window for a race that both designs allow.

use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::{Mechanism, Vacancy};

use super::RunPair;
use super::tally::CauseGrowth;

/// The sums over all links of a route, with their faults.
#[derive(Default)]
pub(super) struct LinkTotals {
    count: usize,
    latency_secs: f64,
    loss: f64,
}

impl LinkTotals {
    pub(super) fn mean_latency(&self) -> f64 {
        self.latency_secs / self.count as f64
    }

    pub(super) fn mean_loss(&self) -> f64 {
        self.loss / self.count as f64
    }

    fn between_replicas(plan: &Plan, node: &str) -> Option<Self> {
        let route = plan.shape.peer_routes[usize::from(plan.shape.node(node)?)]?;
        Self::of(plan, route.into())
    }

    /// `None` if a latency has no finite mean.
    pub(super) fn of(plan: &Plan, route: usize) -> Option<Self> {
        let shape = &plan.shape;
        let is_on_route = |link: usize| shape.topology.links[link].route as usize == route;
        let mut sums = Self::default();
        for link in (0..shape.topology.links.len()).filter(|link| is_on_route(*link)) {
            let profile = &plan.settings[0].profiles[usize::from(shape.link_profiles[link])];
            sums.count += 1;
            sums.latency_secs += profile.latency.mean()?;
            sums.loss += profile.loss + profile.added_loss;
        }
        for fault in plan.faults.iter().filter(|fault| fault.from < fault.to) {
            let count = fault.links.iter().filter(|link| is_on_route(**link as usize)).count();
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
            | M::Failed(Outcome::Unavailable)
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
    let good = LinkTotals::between_replicas(&pair.good.plan, &growth.place_name)?;
    let bad = LinkTotals::between_replicas(&pair.bad.plan, &growth.place_name)
        .filter(|bad| bad.count == good.count)?;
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
