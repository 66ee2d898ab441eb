//! Suspicion: who falls silent has some time left to show that it is up, before the alarm is raised.
//!
//! ```text
//!        silent                grace is over
//! up ------------> suspected ----------------> failed
//!  ^                   |                          |
//!  +--- shows itself --+--------------------------+
//! ```
//!
//! Without any grace a suspicion is an alarm at once. Source: Das, Gupta and Motivala 2002, "SWIM", section 4.2; the "acceptable
//! heartbeat pause" of Akka is the same for heartbeats.

use netsplit_base::time::Span;

use super::{Opinion, Output, Wake, wake_after};

/// The opinions of a member on all members of its group.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Suspicions {
    grace: Span,
    /// Reason of the wake-up on the member with number 0; the others follow.
    reason: u32,
    members: Vec<Suspicion>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Suspicion {
    opinion: Opinion,
    /// Number of suspicions so far: only the last wake-up counts.
    times: u32,
}

impl Suspicions {
    /// Nobody of so many members is suspected. Its wake-ups have reasons from `reason` on, one for each member.
    pub fn new(grace: Span, reason: u32, members: u32) -> Self {
        Self {
            grace,
            reason,
            members: vec![Suspicion::default(); members as usize],
        }
    }

    /// Changes the grace of those who are suspected from now on.
    pub fn configure(&mut self, grace: Span) {
        self.grace = grace;
    }

    /// Nobody is suspected any more.
    pub fn forget(&mut self) {
        self.members.fill(Suspicion::default());
    }

    /// The opinion on a member.
    pub fn of(&self, member: u32) -> Opinion {
        self.members[member as usize].opinion
    }

    /// A member has fallen silent. Nothing changes for one that is suspected, or has failed.
    pub fn suspect<M>(&mut self, member: u32, doing: &mut Vec<Output<M>>) {
        if self.of(member) != Opinion::Up {
            return;
        }
        self.change(member, Opinion::Suspected, doing);
        if self.grace == Span::ZERO {
            return self.change(member, Opinion::Failed, doing);
        }
        let own = &mut self.members[member as usize];
        own.times += 1;
        let wake = Wake {
            reason: self.reason + member,
            setting: own.times,
        };
        wake_after(self.grace, wake, doing);
    }

    /// True if a wake-up means that the grace of a member is over.
    pub fn is_over(&self, member: u32, wake: Wake) -> bool {
        let own = self.members[member as usize];
        own.opinion == Opinion::Suspected && own.times == wake.setting
    }

    /// The member that a wake-up is about, if it is one of these.
    pub fn member(&self, wake: Wake) -> Option<u32> {
        let member = wake.reason.checked_sub(self.reason)?;
        (member < self.members.len() as u32).then_some(member)
    }

    /// Takes another opinion on a member, if it is another one.
    pub fn change<M>(&mut self, member: u32, opinion: Opinion, doing: &mut Vec<Output<M>>) {
        let own = &mut self.members[member as usize];
        if own.opinion != opinion {
            own.opinion = opinion;
            doing.push(Output::Thinks {
                of: member,
                opinion,
            });
        }
    }
}
