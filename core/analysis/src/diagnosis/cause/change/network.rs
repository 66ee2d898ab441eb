//! Compares the links of two designs. Slower or lossier links between replicas widen the window for a race that both designs allow.

use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Mechanism, Vacancy};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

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
pub(super) fn peer_link_reason(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<Sentence> {
    if !pair.is_single || !is_race(growth.cause.mechanism) {
        return None;
    }
    let good = LinkTotals::between_replicas(&pair.good.plan, &growth.place_name)?;
    let bad = LinkTotals::between_replicas(&pair.bad.plan, &growth.place_name)
        .filter(|bad| bad.count == good.count)?;
    let between = growth.site(pair.bad).of();
    Some(match (bad.latency_secs > good.latency_secs, bad.loss > good.loss) {
        (true, false) => {
            let later = pair.pick_by_direction("later", "sooner");
            sentence!["messages between the replicas", between, "arrive", later]
        }
        (false, true) => {
            let more = pair.pick_by_direction("more", "fewer");
            sentence![more, "packets between the replicas", between, "get lost"]
        }
        _ => return None,
    })
}

/// True if a change has only made the surroundings worse: slower or lossier links, more errors, or a stronger slowdown.
pub(super) fn is_degraded(before: &Plan, after: &Plan) -> bool {
    let adversity = |plan: &Plan| {
        let links = (0..plan.shape.routes.len()).filter_map(|route| LinkTotals::of(plan, route));
        let (latency, loss) =
            links.fold((0.0, 0.0), |sum, link| (sum.0 + link.latency_secs, sum.1 + link.loss));
        let faults = plan.faults.iter().filter(|fault| fault.from < fault.to);
        let slowdowns = faults.clone().filter_map(|fault| match fault.effect {
            Some(Effect::Slow(factor)) => Some(factor),
            _ => None,
        });
        let errors = faults.filter_map(|fault| match fault.effect {
            Some(Effect::Errors(ratio)) => Some(ratio),
            _ => None,
        });
        let rates = plan.settings[0].nodes.iter().map(|node| node.error_rate);
        [latency, loss, errors.chain(rates).sum::<f64>(), slowdowns.sum::<f64>()]
    };
    let (old, new) = (adversity(before), adversity(after));
    before.shape.topology.links == after.shape.topology.links
        && old.iter().zip(&new).all(|(old, new)| new >= old)
        && old != new
}
