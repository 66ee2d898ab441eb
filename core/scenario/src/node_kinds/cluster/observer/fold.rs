//! The actual crashes in a cluster, and what each failure detector reported.

use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::detection::Opinion;

use super::Settings;

/// A crash, and the times at which it was noticed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Crash {
    pub(super) at: Instant,
    /// The time of the first detection.
    pub(super) noticed: Option<Instant>,
    /// The time by which all live members had detected the crash.
    pub(super) known: Option<Instant>,
    /// Time at which the process was back.
    pub(super) over: Option<Instant>,
}

/// A member's actual state, combined with the detectors' view of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum State {
    /// Up and not suspected.
    Well,
    /// Up, but suspected by some member.
    Suspected,
    /// Up, but declared failed by some member: a false positive.
    Mistaken,
    /// Down and not yet detected.
    Unnoticed,
    /// Down and detected.
    Noticed,
}

/// An instant with two leaders (split brain).
#[derive(Clone, Copy, Debug)]
pub(super) struct TwoLeaders {
    pub(super) at: Instant,
    /// Their numbers.
    pub(super) leaders: [u32; 2],
}

/// The failure detection history of one cluster.
pub(super) struct Course {
    size: usize,
    /// By watching process, then by the one that it watches.
    opinions: Vec<Opinion>,
    members: Vec<Member>,
    /// Number of processes that are up.
    up: u32,
    pub(super) crashes: Vec<Crash>,
    /// The times of false positives.
    pub(super) alarms: Vec<Instant>,
    /// The times at which a live member came under suspicion.
    pub(super) suspicions: Vec<Instant>,
    /// Changes of state, each with the process.
    pub(super) states: Vec<(Instant, u32, State)>,
    pub(super) two_leaders: Option<TwoLeaders>,
}

#[derive(Clone, Copy, Debug)]
struct Member {
    /// Its crash, while it is down.
    crash: Option<usize>,
    suspected_by: u32,
    failed_by: u32,
    leads: bool,
    state: State,
}

/// The history of each cluster.
pub(super) struct Courses(pub(super) Vec<Course>);

impl Derived for Courses {
    fn of(facts: &Facts<'_>) -> Self {
        let clusters = facts.plan.nodes_with::<Settings>();
        Self(clusters.map(|(node, _)| Course::of(facts, node)).collect())
    }
}

impl Course {
    fn of(facts: &Facts<'_>, node: &NodeShape) -> Self {
        let mut course = Self::new(node.replicas as usize);
        for seen in facts.observations_of(node) {
            course.observe(node, seen);
        }
        course
    }

    fn new(size: usize) -> Self {
        let member = |number| Member {
            crash: None,
            suspected_by: 0,
            failed_by: 0,
            leads: number == 0,
            state: State::Well,
        };
        Self {
            size,
            opinions: vec![Opinion::Up; size * size],
            members: (0..size).map(member).collect(),
            up: size as u32,
            crashes: Vec::new(),
            alarms: Vec::new(),
            suspicions: Vec::new(),
            states: Vec::new(),
            two_leaders: None,
        }
    }

    fn observe(&mut self, node: &NodeShape, seen: &Observation) {
        let Observed::Thinks { of, opinion } = seen.what else {
            return;
        };
        let [own, of] = [seen.process, of].map(|process| process - node.first);
        if of != own {
            self.thinks(seen.at, own, of, opinion);
        } else if opinion == Opinion::Failed {
            self.crashes(seen.at, own);
        } else {
            self.returns(seen.at, own);
        }
        self.see_who_leads(seen.at, own);
    }

    fn crashes(&mut self, at: Instant, own: u32) {
        self.forget_opinions_of(at, own);
        self.up -= 1;
        self.members[own as usize].crash = Some(self.crashes.len());
        self.crashes.push(Crash {
            at,
            noticed: None,
            known: None,
            over: None,
        });
        // Those that are left may all know of others that are down.
        for member in 0..self.size as u32 {
            self.look(at, member);
        }
    }

    fn returns(&mut self, at: Instant, own: u32) {
        self.up += 1;
        if let Some(crash) = self.members[own as usize].crash.take() {
            self.crashes[crash].over = Some(at);
        }
        self.look(at, own);
    }

    /// Drops the opinions of a process.
    fn forget_opinions_of(&mut self, at: Instant, own: u32) {
        for of in 0..self.size as u32 {
            self.change(own, of, Opinion::Up);
            self.look(at, of);
        }
    }

    fn thinks(&mut self, at: Instant, own: u32, of: u32, opinion: Opinion) {
        let before = self.change(own, of, opinion);
        let member = self.members[of as usize];
        if member.crash.is_none() {
            if before == Opinion::Up {
                self.suspicions.push(at);
            }
            let is_first = member.failed_by == 1 && before != Opinion::Failed;
            if is_first && opinion == Opinion::Failed {
                self.alarms.push(at);
            }
        }
        self.look(at, of);
    }

    /// Notes an opinion, and returns the one before.
    fn change(&mut self, own: u32, of: u32, opinion: Opinion) -> Opinion {
        let place = own as usize * self.size + of as usize;
        let before = std::mem::replace(&mut self.opinions[place], opinion);
        let member = &mut self.members[of as usize];
        for (opinion, change) in [(before, -1), (opinion, 1)] {
            match opinion {
                Opinion::Up => {}
                Opinion::Suspected => {
                    member.suspected_by = member.suspected_by.saturating_add_signed(change);
                }
                Opinion::Failed => {
                    member.failed_by = member.failed_by.saturating_add_signed(change);
                }
            }
        }
        before
    }

    /// Updates a member's state and detection times.
    fn look(&mut self, at: Instant, of: u32) {
        let member = &mut self.members[of as usize];
        if let Some(crash) = member.crash {
            let crash = &mut self.crashes[crash];
            if member.failed_by > 0 {
                crash.noticed.get_or_insert(at);
            }
            if member.failed_by == self.up {
                crash.known.get_or_insert(at);
            }
        }
        let state = match (member.crash, member.failed_by, member.suspected_by) {
            (Some(_), 0, _) => State::Unnoticed,
            (Some(_), _, _) => State::Noticed,
            (None, 0, 0) => State::Well,
            (None, 0, _) => State::Suspected,
            (None, _, _) => State::Mistaken,
        };
        if std::mem::replace(&mut member.state, state) != state {
            self.states.push((at, of, state));
        }
    }

    /// A process leads if it is up and thinks that all before it have failed.
    fn see_who_leads(&mut self, at: Instant, own: u32) {
        let first = own as usize * self.size;
        let mut before = self.opinions[first..first + own as usize].iter();
        let is_up = self.members[own as usize].crash.is_none();
        let leads = is_up && before.all(|opinion| *opinion == Opinion::Failed);
        let did = std::mem::replace(&mut self.members[own as usize].leads, leads);
        if !leads || did || self.two_leaders.is_some() {
            return;
        }
        let mut others = (0..).zip(&self.members);
        let other = others.find(|(other, member)| *other != own && member.leads);
        self.two_leaders = other.map(|(other, _)| TwoLeaders {
            at,
            leaders: [other.min(own), other.max(own)],
        });
    }
}
