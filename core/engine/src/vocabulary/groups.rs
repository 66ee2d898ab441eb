//! Members of a group of replicas, as one of them knows them.

/// Members that decide: a bit for each replica of the group, from the lowest on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct GroupMembers {
    /// The members.
    pub members: u16,
    /// The members before, where a majority of them is needed as well; 0 otherwise.
    pub outgoing: u16,
    /// Replicas that join and have no vote yet; 0 where the replica does not lead.
    pub learners: u16,
}

impl GroupMembers {
    /// The first replicas of a group, so many; 16 at most.
    pub const fn first(count: u32) -> Self {
        let members = match u16::MAX.checked_shl(count) {
            Some(others) => !others,
            None => u16::MAX,
        };
        Self {
            members,
            outgoing: 0,
            learners: 0,
        }
    }

    /// The same members, without those who have no vote.
    #[must_use]
    pub const fn voters(self) -> Self {
        Self {
            learners: 0,
            ..self
        }
    }

    /// True if these replicas can decide without the others: a majority, of both lists if there are two.
    pub const fn is_decided_by(self, replicas: u16) -> bool {
        let Self {
            members, outgoing, ..
        } = self;
        let has_new = 2 * (members & replicas).count_ones() > members.count_ones();
        let has_old = 2 * (outgoing & replicas).count_ones() > outgoing.count_ones();
        has_new && (has_old || outgoing == 0)
    }

    /// As one number, for reports.
    pub const fn packed(self) -> u64 {
        self.members as u64 | (self.outgoing as u64) << 16 | (self.learners as u64) << 32
    }

    /// The members that a number stands for.
    pub const fn unpacked(number: u64) -> Self {
        Self {
            members: number as u16,
            outgoing: (number >> 16) as u16,
            learners: (number >> 32) as u16,
        }
    }

    /// In words: `1 2 3`, while they change `1 2 3 and 1 2 4`, and `1 2 3, 4 is a learner`.
    pub fn says(self) -> String {
        let mut says = list(self.members);
        if self.outgoing != 0 {
            says = format!("{} and {says}", list(self.outgoing));
        }
        if self.learners != 0 {
            let learners = list(self.learners);
            let learn = if learners.contains(' ') {
                "are learners"
            } else {
                "is a learner"
            };
            says = format!("{says}, {learners} {learn}");
        }
        says
    }
}

/// The numbers of replicas from 1.
fn list(replicas: u16) -> String {
    let all = (0..u16::BITS).filter(|replica| replicas >> replica & 1 == 1);
    let numbers: Vec<_> = all.map(|replica| (replica + 1).to_string()).collect();
    numbers.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_told_by_their_numbers() {
        let three = GroupMembers::first(3);
        let joint = GroupMembers {
            members: 0b1011,
            outgoing: 0b111,
            ..three
        };
        let learns = GroupMembers {
            learners: 0b1_1000,
            ..three
        };
        let says = [three, joint, learns].map(GroupMembers::says);
        assert_eq!(
            says,
            ["1 2 3", "1 2 3 and 1 2 4", "1 2 3, 4 5 are learners"]
        );
        for members in [three, joint, learns] {
            assert_eq!(GroupMembers::unpacked(members.packed()), members);
        }
    }

    #[test]
    fn two_lists_need_two_majorities() {
        let joint = GroupMembers {
            members: 0b1_1111,
            outgoing: 0b111,
            learners: 0,
        };
        assert!(GroupMembers::first(5).is_decided_by(0b1_1100));
        assert!(!joint.is_decided_by(0b1_1100) && joint.is_decided_by(0b1_0110));
        assert!(!GroupMembers::first(4).is_decided_by(0b11));
        assert_eq!(GroupMembers::first(16).members, u16::MAX);
    }
}
