//! The membership of a replica group, as one replica sees it.

/// The membership of a consensus group, as bit sets in which bit 0 is the first replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct GroupMembers {
    /// The voting members, as a bit set of replica indices.
    pub members: u16,
    /// During joint consensus, the voters of the old configuration, as a bit set of replica indices; otherwise 0. A quorum needs a
    /// majority of them too.
    pub outgoing: u16,
    /// The learners (non-voting replicas that are catching up), as a bit set of replica indices. Only the leader tracks them.
    pub learners: u16,
}

impl GroupMembers {
    /// A group of the first `count` replicas, at most 16.
    pub const fn first(count: u32) -> Self {
        let members = match u16::MAX.checked_shl(count) {
            Some(others) => !others,
            None => u16::MAX,
        };
        Self { members, outgoing: 0, learners: 0 }
    }

    /// The membership without its learners.
    #[must_use]
    pub const fn voters(self) -> Self {
        Self { learners: 0, ..self }
    }

    /// True if `replicas`, a bit set of replica indices, is a quorum: a majority of the members and, during joint consensus, of the old members.
    pub const fn is_decided_by(self, replicas: u16) -> bool {
        let Self { members, outgoing, .. } = self;
        let has_new_majority = 2 * (members & replicas).count_ones() > members.count_ones();
        let has_old_majority = 2 * (outgoing & replicas).count_ones() > outgoing.count_ones();
        has_new_majority && (has_old_majority || outgoing == 0)
    }

    /// Packs the three bit sets into one `u64`, so that a driver can report the membership as a single state value.
    pub const fn packed(self) -> u64 {
        self.members as u64 | (self.outgoing as u64) << 16 | (self.learners as u64) << 32
    }

    /// The inverse of [`Self::packed`].
    pub(crate) const fn unpacked(number: u64) -> Self {
        Self {
            members: number as u16,
            outgoing: (number >> 16) as u16,
            learners: (number >> 32) as u16,
        }
    }

    /// Formats the membership: `1 2 3`, `1 2 3 and 1 2 4` during joint consensus, or `1 2 3, 4 is a learner`.
    pub fn says(self) -> String {
        let mut description = format_replicas(self.members);
        if self.outgoing != 0 {
            description = format!("{} and {description}", format_replicas(self.outgoing));
        }
        if self.learners != 0 {
            let learners = format_replicas(self.learners);
            let role = if learners.contains(' ') { "are learners" } else { "is a learner" };
            description = format!("{description}, {learners} {role}");
        }
        description
    }
}

/// Formats a bit mask as a list of replica numbers, counted from 1.
fn format_replicas(replicas: u16) -> String {
    let indices = (0..u16::BITS).filter(|replica| replicas >> replica & 1 == 1);
    let numbers: Vec<_> = indices.map(|replica| (replica + 1).to_string()).collect();
    numbers.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_described_by_their_numbers() {
        let three_members = GroupMembers::first(3);
        let joint = GroupMembers { members: 0b1011, outgoing: 0b111, ..three_members };
        let with_learners = GroupMembers { learners: 0b1_1000, ..three_members };
        let descriptions = [three_members, joint, with_learners].map(GroupMembers::says);
        assert_eq!(descriptions, ["1 2 3", "1 2 3 and 1 2 4", "1 2 3, 4 5 are learners"]);
        for members in [three_members, joint, with_learners] {
            assert_eq!(GroupMembers::unpacked(members.packed()), members);
        }
    }

    #[test]
    fn a_joint_configuration_needs_two_majorities() {
        let joint = GroupMembers { members: 0b1_1111, outgoing: 0b111, learners: 0 };
        assert!(GroupMembers::first(5).is_decided_by(0b1_1100));
        assert!(!joint.is_decided_by(0b1_1100) && joint.is_decided_by(0b1_0110));
        assert!(!GroupMembers::first(4).is_decided_by(0b11));
        assert_eq!(GroupMembers::first(16).members, u16::MAX);
    }
}
