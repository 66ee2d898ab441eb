//! The rows of a latency breakdown.

use netsplit_engine::plan::Shape;
use netsplit_scenario::cause::words::{Site, activity, state};
use netsplit_scenario::cause::{Delay, Mechanism, Place};
use netsplit_scenario::sentence;

use netsplit_replay::figures::request::latency_category::LatencyCategory;

/// The public category of a delay.
pub(super) fn category(delay: Delay) -> LatencyCategory {
    match delay {
        Delay::Queue => LatencyCategory::Queue,
        Delay::Work | Delay::Throttled => LatencyCategory::Work,
        Delay::Network | Delay::Retransmission | Delay::Partition | Delay::LostMessage => {
            LatencyCategory::Travel
        }
        Delay::Admission | Delay::Connection => LatencyCategory::Gate,
        Delay::Backoff | Delay::Redelivery => LatencyCategory::Backoff,
        Delay::FailedAttempt | Delay::HedgeDelay => LatencyCategory::InVain,
        Delay::Downtime | Delay::Pause => LatencyCategory::Standstill,
        Delay::Disk
        | Delay::Replication
        | Delay::Replica
        | Delay::NoQuorum
        | Delay::Leaderless(_)
        | Delay::Preempted
        | Delay::BallotBackoff
        | Delay::Lock
        | Delay::InDoubtLock
        | Delay::LeaseExpiry
        | Delay::Heartbeat
        | Delay::FollowerLag
        | Delay::ProjectionLag
        | Delay::CompensationRetry
        | Delay::StepRetry
        | Delay::Permit
        | Delay::Timer
        | Delay::Unknown => LatencyCategory::Inside,
    }
}

/// The label of a row in a latency breakdown.
pub(super) fn label(delay: Delay, place: Place, shape: &Shape) -> String {
    let site = Site::new(shape, place, false);
    match (delay, category(delay)) {
        (Delay::Leaderless(_), _) => {
            sentence![activity(delay, site), "(", state(Mechanism::Spent(delay), site), ")"]
                .clause()
        }
        (
            Delay::Retransmission
            | Delay::Partition
            | Delay::LostMessage
            | Delay::Pause
            | Delay::Connection
            | Delay::Throttled
            | Delay::HedgeDelay,
            _,
        )
        | (_, LatencyCategory::Inside) => activity(delay, site).clause(),
        (_, spent) => spent.says(place, shape),
    }
}
