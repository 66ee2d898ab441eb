//! Sets of replicas and cluster configurations.

use super::super::quorum::{self, Vote};

/// A set of replica indices in the range 0 to 63.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Members(u64);

impl Members {
    /// Creates the set of replica indices `0..count`. A `count` above 64 is treated as 64.
    pub const fn first(count: u32) -> Self {
        Self(if count < u64::BITS { (1 << count) - 1 } else { u64::MAX })
    }

    /// Returns this set with `replica` added. An index above 63 is ignored.
    #[must_use]
    pub fn with(self, replica: u32) -> Self {
        Self(self.0 | 1_u64.checked_shl(replica).unwrap_or(0))
    }

    /// The union of two sets.
    #[doc(alias = "union")]
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// The set difference: the replicas that are not in `other`.
    #[doc(alias = "difference")]
    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// True if the set contains `replica`.
    pub const fn contains(self, replica: u32) -> bool {
        replica < u64::BITS && self.0 >> replica & 1 == 1
    }

    /// Number of replicas.
    pub const fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// True if the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The set as a bit mask, in which bit `i` stands for replica `i`.
    pub const fn bits(self) -> u64 {
        self.0
    }

    /// The highest index plus one, or 0 for an empty set.
    pub(super) const fn index_bound(self) -> usize {
        self.0.bit_width() as usize
    }

    /// The replicas in ascending order.
    pub fn iter(self) -> impl Iterator<Item = u32> + Clone {
        let clear_lowest_bit = |bits: &u64| Some(bits & (bits - 1)).filter(|rest| *rest != 0);
        let initial_bits = Some(self.0).filter(|bits| *bits != 0);
        std::iter::successors(initial_bits, clear_lowest_bit).map(u64::trailing_zeros)
    }
}

impl FromIterator<u32> for Members {
    fn from_iter<I: IntoIterator<Item = u32>>(replicas: I) -> Self {
        replicas.into_iter().fold(Self::default(), Self::with)
    }
}

/// A cluster configuration: the voting members, plus the outgoing members during joint consensus.
///
/// ```text
/// joint     1 2 3  ->  1 2 3 and 1 2 4  ->  1 2 4     while joint, a decision needs a majority of both sets
/// direct    1 2 3           ->              1 2 4     unsafe: 1 and 3 are an old majority, 2 and 4 a disjoint new one
/// ```
///
/// Source: Ongaro and Ousterhout 2014, section 6; Ongaro 2014 (dissertation), chapter 4.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Configuration {
    /// The voting members; in a joint configuration, the new ones.
    pub members: Members,
    /// The old members, whose majority is also required. Empty unless the configuration is joint.
    pub outgoing: Members,
}

impl Configuration {
    /// Creates a simple (non-joint) configuration with these voting members.
    pub const fn of(members: Members) -> Self {
        Self { members, outgoing: Members(0) }
    }

    /// True during joint consensus, when decisions need majorities of both the old and the new members.
    pub const fn is_joint(self) -> bool {
        !self.outgoing.is_empty()
    }

    /// All voting replicas, including the outgoing members.
    pub const fn voters(self) -> Members {
        self.members.and(self.outgoing)
    }

    /// The highest value that a majority of voters has reached. `mark` maps a replica index to its value, such as its match index.
    ///
    /// A joint configuration needs majorities of both the old and the new members.
    pub fn reached(self, mark: impl Fn(u32) -> u64 + Clone) -> u64 {
        let majority_mark = |list: Members| quorum::majority_index(&list.iter().map(mark.clone()));
        let members_mark = majority_mark(self.members);
        if self.is_joint() { members_mark.min(majority_mark(self.outgoing)) } else { members_mark }
    }

    /// Tallies a vote. `answer` maps a replica index to its vote, or to `None` if it has not voted.
    ///
    /// A joint configuration needs majorities of both the old and the new members.
    pub fn vote(self, answer: impl Fn(u32) -> Option<bool> + Clone) -> Vote {
        let vote = |list: Members| quorum::vote(&list.iter().map(answer.clone()));
        match (vote(self.members), vote(self.outgoing)) {
            (Vote::Lost, _) | (_, Vote::Lost) => Vote::Lost,
            (Vote::Won, Vote::Won) => Vote::Won,
            (Vote::Pending, _) | (_, Vote::Pending) => Vote::Pending,
        }
    }

    /// True if `replicas` form a quorum.
    #[doc(alias = "is_quorum")]
    pub fn is_decided_by(self, replicas: Members) -> bool {
        self.vote(|member| Some(replicas.contains(member))) == Vote::Won
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// The data file with the expected commit indices and vote results from etcd's quorum tests.
    const QUORUM_CASES_FILE: &str = "etcd-raft/quorum_cases.csv";

    fn members(replicas: &[u32]) -> Members {
        replicas.iter().copied().collect()
    }

    #[test]
    fn a_set_contains_its_members() {
        let set = members(&[5, 0, 63, 5]);
        assert_eq!(set.iter().collect::<Vec<_>>(), [0, 5, 63]);
        assert_eq!((set.len(), set.is_empty()), (3, false));
        assert!(set.contains(63) && !set.contains(1) && !set.contains(64));
        assert_eq!(set.with(64), set, "there is no room for it");
        assert_eq!(set.without(members(&[0, 1])), members(&[5, 63]));
        assert_eq!(Members::first(3), members(&[0, 1, 2]));
        assert_eq!(Members::first(64).len(), 64);
        assert_eq!(Members::default().iter().count(), 0);
    }

    /// As in figure 10 of the Raft paper, a majority of the three old members can be disjoint from a majority of the five new members.
    #[test]
    fn only_a_joint_configuration_overlaps_with_both() {
        let (old, new) = (Members::first(3), Members::first(5));
        let old_majority = members(&[0, 1]);
        let new_majority = members(&[2, 3, 4]);
        assert!(Configuration::of(old).is_decided_by(old_majority));
        assert!(Configuration::of(new).is_decided_by(new_majority));
        let joint = Configuration { members: new, outgoing: old };
        assert!(!joint.is_decided_by(old_majority) && !joint.is_decided_by(new_majority));
        assert!(joint.is_decided_by(members(&[1, 2, 3])));
    }

    /// Input of a case: a configuration, and the value of each member in ascending order.
    struct Case<'a> {
        configuration: Configuration,
        values: BTreeMap<u32, &'a str>,
    }

    /// Parses the comma-separated items of `name=(...)` in `text`.
    fn parse_list<'a>(text: &'a str, name: &str) -> Vec<&'a str> {
        let start = text.find(&format!("{name}=(")).map(|at| at + name.len() + 2);
        let inside = start.and_then(|start| text[start..].split(')').next());
        inside.map_or_else(Vec::new, |inside| inside.split(',').map(str::trim).collect())
    }

    fn parse_case(command: &str) -> Case<'_> {
        let parse_ids = |name| -> Vec<u32> {
            let members = parse_list(command, name).into_iter();
            members.map(|member| member.parse().unwrap()).collect()
        };
        let mut all_ids = [parse_ids("cfg"), parse_ids("cfgj")].concat();
        all_ids.sort_unstable();
        all_ids.dedup();
        // etcd's replica ids may be large, so use their rank as the index.
        let rank_of = |id| all_ids.binary_search(&id).unwrap() as u32;
        let parse_members = |name| parse_ids(name).into_iter().map(rank_of).collect();
        let configuration =
            Configuration { members: parse_members("cfg"), outgoing: parse_members("cfgj") };
        let values = [parse_list(command, "idx"), parse_list(command, "votes")].concat();
        let voters = configuration.voters();
        assert_eq!(voters.len() as usize, values.len(), "{command}");
        Case { configuration, values: voters.iter().zip(values).collect() }
    }

    fn format_commit_index(case: &Case<'_>) -> String {
        let match_index = |member| case.values[&member].parse().unwrap_or(0);
        match case.configuration.reached(match_index) {
            u64::MAX => "<empty majority quorum>∞".into(),
            index => index.to_string(),
        }
    }

    fn format_vote_result(case: &Case<'_>) -> String {
        let vote_of = |member| match case.values[&member] {
            "y" => Some(true),
            "n" => Some(false),
            other => (other != "_").then(|| panic!("{other} is no vote")),
        };
        format!("Vote{:?}", case.configuration.vote(vote_of))
    }

    #[test]
    #[ignore = "needs the shared data"]
    fn shared_data_quorum_cases_match_etcd() {
        let text = std::fs::read_to_string(crate::shared_data::path(QUORUM_CASES_FILE)).unwrap();
        for line in text.lines().skip(1) {
            let mut fields = line.split('"');
            let command = fields.nth(1).unwrap();
            let expected = fields.next().unwrap().trim_start_matches(',');
            let case = parse_case(command);
            let actual = if command.starts_with("vote") {
                format_vote_result(&case)
            } else {
                format_commit_index(&case)
            };
            assert_eq!(actual, expected, "{command}");
        }
    }
}
