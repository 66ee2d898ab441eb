//! The actual crashes in a cluster, and what each failure detector reported.

use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::detection::MemberStatus;

use super::Settings;

/// A crash, and the times at which it was noticed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Crash {
    pub(super) at: Instant,
    /// The time of the first detection.
    pub(super) first_detected: Option<Instant>,
    /// The time by which all live members had detected the crash.
    pub(super) detected_by_all: Option<Instant>,
    /// When the process restarted.
    pub(super) restarted_at: Option<Instant>,
}

/// A member's actual state, combined with the detectors' view of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum MemberState {
    /// Up and not suspected.
    Healthy,
    /// Up, but suspected by some member.
    Suspected,
    /// Up, but declared failed by some member: a false positive.
    FalsePositive,
    /// Down and not yet detected.
    Undetected,
    /// Down and detected.
    Detected,
}

/// An instant with two leaders (split brain).
#[derive(Clone, Copy, Debug)]
pub(super) struct SplitBrain {
    pub(super) at: Instant,
    /// The member numbers of the two leaders.
    pub(super) leaders: [u32; 2],
}

/// The failure detection history of one cluster.
pub(super) struct DetectionHistory {
    cluster_size: usize,
    /// Indexed by observing member, then by observed member.
    opinions: Vec<MemberStatus>,
    members: Vec<Member>,
    /// Number of processes that are up.
    up_count: u32,
    pub(super) crashes: Vec<Crash>,
    /// The times of false positives.
    pub(super) false_positives: Vec<Instant>,
    /// The times at which a live member came under suspicion.
    pub(super) false_suspicions: Vec<Instant>,
    /// The time, member and new state of each state change.
    pub(super) state_changes: Vec<(Instant, u32, MemberState)>,
    pub(super) two_leaders: Option<SplitBrain>,
}

#[derive(Clone, Copy, Debug)]
struct Member {
    /// The index of the member's crash, while it is down.
    crash_index: Option<usize>,
    suspected_by: u32,
    failed_by: u32,
    is_leader: bool,
    state: MemberState,
}

/// The history of each cluster.
pub(super) struct DetectionHistories(pub(super) Vec<DetectionHistory>);

impl Derived for DetectionHistories {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let clusters = facts.plan.nodes_with::<Settings>();
        Self(clusters.map(|(node, _)| DetectionHistory::of(facts, node)).collect())
    }
}

impl DetectionHistory {
    fn of(facts: &EvaluationContext<'_>, node: &NodeShape) -> Self {
        let mut history = Self::new(node.replicas as usize);
        for observation in facts.observations_of(node) {
            history.observe(node, observation);
        }
        history
    }

    fn new(size: usize) -> Self {
        let member = |number| Member {
            crash_index: None,
            suspected_by: 0,
            failed_by: 0,
            is_leader: number == 0,
            state: MemberState::Healthy,
        };
        Self {
            cluster_size: size,
            opinions: vec![MemberStatus::Up; size * size],
            members: (0..size).map(member).collect(),
            up_count: size as u32,
            crashes: Vec::new(),
            false_positives: Vec::new(),
            false_suspicions: Vec::new(),
            state_changes: Vec::new(),
            two_leaders: None,
        }
    }

    fn observe(&mut self, node: &NodeShape, observation: &Observation) {
        let Observed::Thinks { of, opinion } = observation.what else {
            return;
        };
        let [observer, subject] = [observation.process, of].map(|process| process - node.first);
        if subject != observer {
            self.record_opinion(observation.at, observer, subject, opinion);
        } else if opinion == MemberStatus::Failed {
            self.record_crash(observation.at, observer);
        } else {
            self.record_restart(observation.at, observer);
        }
        self.update_leadership(observation.at, observer);
    }

    fn record_crash(&mut self, at: Instant, crashed_member: u32) {
        self.forget_opinions_of(at, crashed_member);
        self.up_count -= 1;
        self.members[crashed_member as usize].crash_index = Some(self.crashes.len());
        self.crashes.push(Crash {
            at,
            first_detected: None,
            detected_by_all: None,
            restarted_at: None,
        });
        // With one observer fewer, all live members may now have detected another crash.
        for member in 0..self.cluster_size as u32 {
            self.update_state(at, member);
        }
    }

    fn record_restart(&mut self, at: Instant, member: u32) {
        self.up_count += 1;
        if let Some(crash) = self.members[member as usize].crash_index.take() {
            self.crashes[crash].restarted_at = Some(at);
        }
        self.update_state(at, member);
    }

    /// Drops the opinions of a process.
    fn forget_opinions_of(&mut self, at: Instant, observer: u32) {
        for subject in 0..self.cluster_size as u32 {
            self.replace_opinion(observer, subject, MemberStatus::Up);
            self.update_state(at, subject);
        }
    }

    fn record_opinion(&mut self, at: Instant, observer: u32, subject: u32, opinion: MemberStatus) {
        let old_opinion = self.replace_opinion(observer, subject, opinion);
        let member = self.members[subject as usize];
        if member.crash_index.is_none() {
            if old_opinion == MemberStatus::Up {
                self.false_suspicions.push(at);
            }
            let is_first_report = member.failed_by == 1 && old_opinion != MemberStatus::Failed;
            if is_first_report && opinion == MemberStatus::Failed {
                self.false_positives.push(at);
            }
        }
        self.update_state(at, subject);
    }

    /// Records an opinion and returns the previous opinion.
    fn replace_opinion(
        &mut self,
        observer: u32,
        subject: u32,
        opinion: MemberStatus,
    ) -> MemberStatus {
        let index = observer as usize * self.cluster_size + subject as usize;
        let old_opinion = std::mem::replace(&mut self.opinions[index], opinion);
        let member = &mut self.members[subject as usize];
        for (opinion, change) in [(old_opinion, -1), (opinion, 1)] {
            match opinion {
                MemberStatus::Up => {}
                MemberStatus::Suspected => {
                    member.suspected_by = member.suspected_by.saturating_add_signed(change);
                }
                MemberStatus::Failed => {
                    member.failed_by = member.failed_by.saturating_add_signed(change);
                }
            }
        }
        old_opinion
    }

    /// Updates a member's state and detection times.
    fn update_state(&mut self, at: Instant, subject: u32) {
        let member = &mut self.members[subject as usize];
        if let Some(crash) = member.crash_index {
            let crash = &mut self.crashes[crash];
            if member.failed_by > 0 {
                crash.first_detected.get_or_insert(at);
            }
            if member.failed_by == self.up_count {
                crash.detected_by_all.get_or_insert(at);
            }
        }
        let state = match (member.crash_index, member.failed_by, member.suspected_by) {
            (Some(_), 0, _) => MemberState::Undetected,
            (Some(_), _, _) => MemberState::Detected,
            (None, 0, 0) => MemberState::Healthy,
            (None, 0, _) => MemberState::Suspected,
            (None, _, _) => MemberState::FalsePositive,
        };
        if std::mem::replace(&mut member.state, state) != state {
            self.state_changes.push((at, subject, state));
        }
    }

    /// A member leads if it is up and considers all lower-numbered members failed.
    fn update_leadership(&mut self, at: Instant, candidate: u32) {
        let row_start = candidate as usize * self.cluster_size;
        let mut predecessor_opinions =
            self.opinions[row_start..row_start + candidate as usize].iter();
        let is_up = self.members[candidate as usize].crash_index.is_none();
        let is_leader =
            is_up && predecessor_opinions.all(|opinion| *opinion == MemberStatus::Failed);
        let was_leader =
            std::mem::replace(&mut self.members[candidate as usize].is_leader, is_leader);
        if !is_leader || was_leader || self.two_leaders.is_some() {
            return;
        }
        let mut members = (0..).zip(&self.members);
        let other_leader = members.find(|(other, member)| *other != candidate && member.is_leader);
        self.two_leaders = other_leader.map(|(other, _)| SplitBrain {
            at,
            leaders: [other.min(candidate), other.max(candidate)],
        });
    }
}
