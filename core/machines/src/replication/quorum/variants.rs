//! Optional behaviour in which Cassandra and its relatives differ from the Dynamo paper.

use netsplit_base::random::mix64;
use netsplit_base::sort;
use netsplit_base::time::Span;

use super::Regions;

/// Variants of a strict quorum. None of them weakens W + R > N.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct QuorumVariants {
    /// The number of nodes on the [`Ring`](super::Ring), which have the indices `0..nodes`. Default: `None`, for one node per replica.
    pub nodes: Option<u32>,
    /// Sends a read to only R replicas. Default: `None`, which sends it to all.
    pub read_routing: Option<ReadRouting>,
    /// Makes a coordinator store a hint for each replica that has not acknowledged a write within the timeout. Such hints count
    /// towards no quorum. Default: no.
    pub coordinator_hints: bool,
    /// Makes a coordinator refuse a request at once if too few of its replicas are up. A replica is down once it has left requests unanswered for
    /// this long. Each refusal probes the replicas that are down, in place of gossip. Default: `None`, which waits for the timeout.
    pub fail_fast_after: Option<Span>,
}

/// How a coordinator picks the R replicas of a read: itself, then its region, then the others.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReadRouting {
    /// How long a replica may leave requests unanswered before it is marked down. It then receives each read in addition to R
    /// others, so its first response clears the mark.
    pub down_after: Span,
    /// The delay after which an incomplete read goes to one more replica. Default: `None`, for never.
    pub speculate_after: Option<Span>,
    /// The region of each process. Default: a single region.
    pub regions: Regions,
}

impl ReadRouting {
    /// Creates read routing that marks a replica as down after `down_after`. All other settings have their defaults.
    pub fn new(down_after: Span) -> Self {
        Self { down_after, speculate_after: None, regions: Regions::default() }
    }

    /// Sorts replicas nearest first. Ties are broken by the operation's `salt`, which spreads the load.
    pub(super) fn sort_nearest_first(
        &self,
        replicas: &mut [u32],
        me: u32,
        salt: u64,
        quorum_regions: &Regions,
    ) {
        sort::by_key(replicas, |&replica| {
            let is_near =
                self.regions.share_region(replica, me) && quorum_regions.share_region(replica, me);
            (replica != me, !is_near, mix64(salt ^ u64::from(replica)))
        });
    }
}
