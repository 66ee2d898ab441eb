//! The processes that callers may pick, like the endpoints of a Kubernetes Service.

use crate::plan::{Plan, ProcessPlan, Shape};

/// A reason why a process is removed from load balancing. A process is in its node's endpoint list while no reason applies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Unlisted {
    /// The replica does not exist, or is still starting after it was created.
    Absent,
    /// The process fails its readiness probe.
    NotReady,
    /// The process is shutting down or has been removed. Callers with service discovery learn this from their registry instead.
    Terminating,
    /// The replica is in the idle set of a blue-green deployment.
    Idle,
}

/// The unlisted processes of every node: those that are removed from load balancing.
#[derive(Clone)]
pub(crate) struct Listings {
    /// For each process, a bit mask of the [`Unlisted`] reasons that apply.
    reason_masks: Vec<u8>,
    /// The unlisted replicas of each node, in ascending order, as seen by callers `[without, with]` service discovery.
    unlisted: Vec<[Vec<u32>; 2]>,
    /// Whether each route, by index, uses service discovery.
    uses_discovery: Vec<bool>,
    /// The number of unlisted processes.
    unlisted_count: u32,
}

impl Listings {
    pub(crate) fn new(plan: &Plan) -> Self {
        let shape = &plan.shape;
        let routes = &plan.settings[0].routes;
        Self {
            reason_masks: vec![0; shape.processes.len()],
            unlisted: vec![Default::default(); shape.traits.len()],
            uses_discovery: routes.iter().map(|route| route.discovery.is_some()).collect(),
            unlisted_count: 0,
        }
    }

    /// True if any process is unlisted. Otherwise calls skip the lookup.
    #[inline]
    pub(crate) fn any_unlisted(&self) -> bool {
        self.unlisted_count > 0
    }

    pub(crate) fn is_unlisted_for(&self, process: u32, reason: Unlisted) -> bool {
        self.reason_masks[process as usize] & 1 << reason as u8 != 0
    }

    /// The endpoints of a route that are removed from load balancing, in ascending order.
    pub(crate) fn unlisted(&self, shape: &Shape, route: u16) -> &[u32] {
        let view = usize::from(self.uses_discovery[route as usize]);
        let route = &shape.routes[route as usize];
        let unlisted = &self.unlisted[route.to as usize][view];
        let count_below = |limit: u32| unlisted.partition_point(|replica| *replica < limit);
        &unlisted[count_below(route.endpoints.0)..count_below(route.endpoints.1)]
    }

    /// Sets or clears one reason to exclude a process from load balancing.
    pub(crate) fn set_listed(
        &mut self,
        process: u32,
        plan: ProcessPlan,
        reason: Unlisted,
        listed: bool,
    ) {
        let reasons = &mut self.reason_masks[process as usize];
        let bit = 1 << reason as u8;
        self.unlisted_count -= u32::from(*reasons != 0);
        *reasons = if listed { *reasons & !bit } else { *reasons | bit };
        self.unlisted_count += u32::from(*reasons != 0);
        let views = [*reasons, *reasons & !(1 << Unlisted::Terminating as u8)];
        for (unlisted, reasons) in self.unlisted[plan.node as usize].iter_mut().zip(views) {
            match (unlisted.binary_search(&plan.replica), reasons == 0) {
                (Ok(position), true) => {
                    unlisted.remove(position);
                }
                (Err(position), false) => unlisted.insert(position, plan.replica),
                (Ok(_), false) | (Err(_), true) => {}
            }
        }
    }
}

/// Returns the replicas to exclude, out of `count`: the union of `unlisted` and `avoid`. If that excludes every replica, `previous_callee` is allowed
/// again, and failing that, all of `avoid`. Returns `None` if every replica is unlisted.
pub(crate) fn merge_exclusions(
    unlisted: &[u32],
    count: usize,
    avoid: &[u32],
    previous_callee: Option<u32>,
) -> Option<Vec<u32>> {
    let exclusion_sets = [None, previous_callee].into_iter().map(|allowed| {
        let mut excluded = unlisted.to_vec();
        for replica in avoid.iter().filter(|replica| Some(**replica) != allowed) {
            if let Err(position) = excluded.binary_search(replica) {
                excluded.insert(position, *replica);
            }
        }
        excluded
    });
    let mut exclusion_sets = exclusion_sets.chain(std::iter::once_with(|| unlisted.to_vec()));
    exclusion_sets.find(|excluded| excluded.len() < count)
}
