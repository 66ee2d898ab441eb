//! Consumer groups and rebalancing.

use netsplit_base::collections::SortedSet;

/// The rebalance protocol of a consumer group.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Rebalance {
    /// Stop-the-world: each member gives up all its partitions when it rejoins the consumer group.
    Eager,
    /// Members keep their partitions, except those that are reassigned.
    Cooperative,
}

/// A rebalance or a change of partition ownership in a consumer group. Partitions and members are identified by zero-based indices.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum GroupChange {
    /// A rebalance started, so all members must rejoin.
    Rebalances,
    /// A partition was assigned to a member.
    Owned {
        /// Zero-based index of the partition.
        partition: u16,
        /// Index of the consumer that now owns the partition.
        by: u16,
    },
    /// A partition was revoked from its owner.
    GivenUp {
        /// Zero-based index of the partition.
        partition: u16,
    },
    /// A partition lost its owner to a failure or restart.
    Orphaned {
        /// Zero-based index of the partition.
        partition: u16,
    },
}

/// A consumer group, which assigns each partition of a log to one of its members.
///
/// ```text
///          a member fails or joins                all members have rejoined
/// stable --------------------------> rebalancing --------------------------> partitions are reassigned
///                                    eager: a rejoining member gives up its partitions
///                                    cooperative: it keeps them
/// ```
///
/// A single owner preserves the order within a partition. The cost is rebalancing: a failed member's partitions stall until its session
/// times out and all other members have rejoined. With the eager protocol, every other partition also waits for the slowest member. A
/// member finishes its current event when it gives up a partition.
///
/// The group sees only heartbeats, failures and restarts. With static membership a restart is not reported, so a member that returns within its
/// session keeps its partitions. A member that pauses for longer than its session loses them, even if it is still processing events.
///
/// Sources: Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing", section 3.2; KIP-429, "Kafka
/// Consumer Incremental Rebalance Protocol"; KIP-345, "Introduce static membership protocol".
#[derive(Clone, Debug)]
pub struct ConsumerGroup {
    rebalance: Rebalance,
    /// The owner of each partition.
    owners: Vec<Option<u16>>,
    members: Vec<Member>,
    /// Number of members that have yet to rejoin; `None` outside a rebalance.
    pending_rejoins: Option<u32>,
}

#[derive(Clone, Debug)]
struct Member {
    is_up: bool,
    has_joined: bool,
    partitions: SortedSet<u16>,
}

impl ConsumerGroup {
    /// Creates a consumer group with all members up. Call [`ConsumerGroup::start`] to assign the partitions.
    pub fn new(rebalance: Rebalance, partitions: u16, members: u16) -> Self {
        let member = Member { is_up: true, has_joined: false, partitions: SortedSet::new() };
        Self {
            rebalance,
            owners: vec![None; partitions as usize],
            members: vec![member; members as usize],
            pending_rejoins: None,
        }
    }

    /// Starts with only the first `count` members up. The others join with their first heartbeat.
    #[must_use]
    pub fn with_initial(mut self, count: u16) -> Self {
        for member in self.members.iter_mut().skip(count.into()) {
            member.is_up = false;
        }
        self
    }

    /// Makes the initial partition assignment.
    pub fn start(&mut self, changes: &mut Vec<GroupChange>) {
        self.assign_partitions(changes);
    }

    /// Index of the consumer that owns `partition`; `None` while the partition is unassigned.
    pub fn owner(&self, partition: u32) -> Option<u16> {
        self.owners[partition as usize]
    }

    /// The partitions assigned to consumer `member`, in ascending order.
    pub fn partitions_of(&self, member: u16) -> impl Iterator<Item = u16> {
        self.members[member as usize].partitions.iter().copied()
    }

    /// Handles a heartbeat from consumer `member`. A new consumer triggers a rebalance. During a rebalance, the heartbeat counts as the
    /// consumer rejoining.
    pub fn heard(&mut self, member: u16, changes: &mut Vec<GroupChange>) {
        let consumer = &mut self.members[member as usize];
        if !std::mem::replace(&mut consumer.is_up, true) {
            consumer.has_joined = false;
            match &mut self.pending_rejoins {
                Some(missing) => *missing += 1,
                None => self.start_rebalance(changes),
            }
        }
        let consumer = &mut self.members[member as usize];
        let Some(missing) = self.pending_rejoins.as_mut().filter(|_| !consumer.has_joined) else {
            return;
        };
        consumer.has_joined = true;
        *missing -= 1;
        if self.rebalance == Rebalance::Eager {
            for partition in self.revoke_all(member) {
                changes.push(GroupChange::GivenUp { partition });
            }
        }
        self.finish_rebalance_if_ready(changes);
    }

    /// Removes a member whose session timed out, and rebalances.
    pub fn failed(&mut self, member: u16, changes: &mut Vec<GroupChange>) {
        let consumer = &mut self.members[member as usize];
        if !std::mem::replace(&mut consumer.is_up, false) {
            return;
        }
        let was_missing = !consumer.has_joined;
        for partition in self.revoke_all(member) {
            changes.push(GroupChange::Orphaned { partition });
        }
        match &mut self.pending_rejoins {
            Some(missing) => *missing -= u32::from(was_missing),
            None => self.start_rebalance(changes),
        }
        self.finish_rebalance_if_ready(changes);
    }

    /// Handles a consumer that restarted with a new member ID. The rebalance waits until the old ID's session expires; the
    /// caller then reports the new member with [`Self::heard`].
    pub fn restarted(&mut self, member: u16, changes: &mut Vec<GroupChange>) {
        let consumer = &mut self.members[member as usize];
        if !consumer.is_up {
            return;
        }
        let had_joined = std::mem::take(&mut consumer.has_joined);
        for partition in self.revoke_all(member) {
            changes.push(GroupChange::Orphaned { partition });
        }
        match &mut self.pending_rejoins {
            Some(missing) => *missing += u32::from(had_joined),
            None => self.start_rebalance(changes),
        }
    }

    /// Starts a rebalance, in which every live member must rejoin.
    fn start_rebalance(&mut self, changes: &mut Vec<GroupChange>) {
        let mut live_count = 0;
        for member in &mut self.members {
            member.has_joined = false;
            live_count += u32::from(member.is_up);
        }
        self.pending_rejoins = Some(live_count);
        changes.push(GroupChange::Rebalances);
    }

    fn finish_rebalance_if_ready(&mut self, changes: &mut Vec<GroupChange>) {
        if self.pending_rejoins == Some(0) {
            self.pending_rejoins = None;
            self.assign_partitions(changes);
        }
    }

    /// Revokes and returns all of a member's partitions.
    fn revoke_all(&mut self, member: u16) -> SortedSet<u16> {
        let revoked_partitions = std::mem::take(&mut self.members[member as usize].partitions);
        for partition in &revoked_partitions {
            self.owners[*partition as usize] = None;
        }
        revoked_partitions
    }

    /// Assigns unowned partitions to the least loaded members, then moves partitions until the counts differ by at most one.
    fn assign_partitions(&mut self, changes: &mut Vec<GroupChange>) {
        let live_members = (0..).zip(&self.members).filter(|(_, consumer)| consumer.is_up);
        let mut members_by_load: SortedSet<(usize, u16)> =
            live_members.map(|(index, consumer)| (consumer.partitions.len(), index)).collect();
        for partition in 0..self.owners.len() as u16 {
            if self.owners[partition as usize].is_none() {
                let Some((count, least_loaded)) = members_by_load.pop_first() else {
                    return;
                };
                self.assign(partition, least_loaded, changes);
                members_by_load.insert((count + 1, least_loaded));
            }
        }
        while let (Some(&(min_count, to)), Some(&(max_count, from))) =
            (members_by_load.first(), members_by_load.last())
            && min_count + 1 < max_count
            && let Some(partition) = self.members[from as usize].partitions.pop_last()
        {
            changes.push(GroupChange::GivenUp { partition });
            self.assign(partition, to, changes);
            members_by_load.remove(&(min_count, to));
            members_by_load.remove(&(max_count, from));
            members_by_load.extend([(min_count + 1, to), (max_count - 1, from)]);
        }
    }

    fn assign(&mut self, partition: u16, owner: u16, changes: &mut Vec<GroupChange>) {
        self.owners[partition as usize] = Some(owner);
        self.members[owner as usize].partitions.insert(partition);
        changes.push(GroupChange::Owned { partition, by: owner });
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

    use super::*;
    use GroupChange::{GivenUp, Orphaned, Owned, Rebalances};

    fn started_group(rebalance: Rebalance, partitions: u16, members: u16) -> ConsumerGroup {
        let mut group = ConsumerGroup::new(rebalance, partitions, members);
        group.start(&mut Vec::new());
        group
    }

    fn report_heartbeat(group: &mut ConsumerGroup, member: u16) -> Vec<GroupChange> {
        let mut changes = Vec::new();
        group.heard(member, &mut changes);
        changes
    }

    fn report_failure(group: &mut ConsumerGroup, member: u16) -> Vec<GroupChange> {
        let mut changes = Vec::new();
        group.failed(member, &mut changes);
        changes
    }

    fn owners(group: &ConsumerGroup) -> Vec<Option<u16>> {
        (0..group.owners.len() as u32).map(|partition| group.owner(partition)).collect()
    }

    #[test]
    fn partitions_are_assigned_round_robin_and_stay_assigned() {
        let mut group = started_group(Rebalance::Eager, 5, 2);
        let expected = [0, 1, 0, 1, 0].map(Some);
        assert_eq!(owners(&group), expected);
        assert_eq!(report_heartbeat(&mut group, 1), []);
        assert!(group.partitions_of(1).eq([1, 3]));
    }

    #[test]
    fn a_cooperative_rebalance_moves_only_the_failed_members_partitions() {
        let mut group = started_group(Rebalance::Cooperative, 6, 3);
        let orphaned = [1, 4].map(|partition| Orphaned { partition });
        assert_eq!(report_failure(&mut group, 1)[..2], orphaned);
        assert_eq!(report_heartbeat(&mut group, 0), [], "it waits for the other one");
        assert_eq!(report_heartbeat(&mut group, 0), [], "it has joined already");
        let assignments = [(1, 0), (4, 2)].map(|(partition, by)| Owned { partition, by });
        assert_eq!(report_heartbeat(&mut group, 2), assignments);
    }

    #[test]
    fn an_eager_rebalance_revokes_all_partitions_until_every_member_has_joined() {
        let mut group = started_group(Rebalance::Eager, 4, 2);
        report_failure(&mut group, 1);
        report_heartbeat(&mut group, 0);
        assert_eq!(owners(&group), [Some(0); 4], "it is alone");
        assert_eq!(report_heartbeat(&mut group, 1), [Rebalances], "it is back");
        assert_eq!(owners(&group), [Some(0); 4], "0 has not heard of it");
        let changes = report_heartbeat(&mut group, 0);
        let given_up = [0, 1, 2, 3].map(|partition| GivenUp { partition });
        assert_eq!(changes[..4], given_up);
        assert_eq!(owners(&group), [0, 1, 0, 1].map(Some));
    }

    #[test]
    fn a_new_cooperative_member_takes_partitions_from_the_most_loaded() {
        let mut group = started_group(Rebalance::Cooperative, 4, 2);
        report_failure(&mut group, 1);
        report_heartbeat(&mut group, 0);
        report_heartbeat(&mut group, 1);
        let changes = report_heartbeat(&mut group, 0);
        let reassignment = |partition| [GivenUp { partition }, Owned { partition, by: 1 }];
        assert_eq!(changes, [reassignment(3), reassignment(2)].concat());
    }

    #[test]
    fn a_restart_starts_a_rebalance_that_waits_for_the_restarted_member() {
        let mut group = started_group(Rebalance::Cooperative, 2, 2);
        let mut changes = Vec::new();
        group.restarted(1, &mut changes);
        assert_eq!(changes, [Orphaned { partition: 1 }, Rebalances]);
        assert_eq!(report_heartbeat(&mut group, 0), []);
        report_heartbeat(&mut group, 1);
        assert_eq!(owners(&group), [0, 1].map(Some));
    }

    #[test]
    fn partitions_are_unassigned_until_a_member_joins() {
        let mut group = started_group(Rebalance::Eager, 2, 1);
        report_failure(&mut group, 0);
        assert_eq!(owners(&group), [None; 2]);
        assert_eq!(report_failure(&mut group, 0), [], "it is known");
        report_heartbeat(&mut group, 0);
        assert_eq!(owners(&group), [Some(0); 2]);
    }

    /// Members fail and recover at random. No failed member ever owns a partition, and once all have rejoined,
    /// every partition has an owner and the counts differ by at most one.
    #[test]
    fn partitions_end_evenly_assigned_after_random_failures() {
        for seed in 0..100 {
            let rng = Rng::new(Seed(seed));
            let draw = |turn, bound| {
                let key = DrawKey::ordinal(turn);
                let draw = rng.draw(Entity::named("test"), Purpose::Timer, key);
                draw.below(bound) as u16
            };
            let rebalance = [Rebalance::Eager, Rebalance::Cooperative][seed as usize % 2];
            let mut group = started_group(rebalance, 7, 4);
            for turn in 0..60 {
                match draw(turn << 1, 3) {
                    0 => report_failure(&mut group, draw(turn << 1 | 1, 4)),
                    _ => report_heartbeat(&mut group, draw(turn << 1 | 1, 4)),
                };
                let is_live = |owner: &u16| group.members[*owner as usize].is_up;
                assert!(owners(&group).iter().flatten().all(is_live), "seed {seed}");
            }
            for member in [0, 1, 2, 3, 0, 1, 2, 3] {
                report_heartbeat(&mut group, member);
            }
            let counts = (0..4).map(|member| group.partitions_of(member).count());
            let counts: Vec<_> = counts.collect();
            assert_eq!(counts.iter().sum::<usize>(), 7, "seed {seed}");
            assert!(counts.iter().all(|count| (1..=2).contains(count)));
        }
    }
}
