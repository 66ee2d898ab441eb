//! The suspicion mechanism.

use netsplit_base::time::Span;

use super::{MemberStatus, Output, TimerId, wake_after};

/// The status of each group member. An unresponsive member is suspected for a grace period before it is marked as failed.
///
/// ```text
///        silent                grace is over
/// up ------------> suspected ----------------> failed
///  ^                   |                          |
///  +----- responds ----+--------------------------+
/// ```
///
/// With a grace period of zero, a suspected member fails immediately.
///
/// Source: Das, Gupta and Motivala 2002, "SWIM", section 4.2. Akka's "acceptable heartbeat pause" is the equivalent for heartbeats.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Suspicions {
    grace_period: Span,
    /// The ID of member 0's grace timer. Member `i` uses the ID `first_timer_id + i`.
    first_timer_id: u32,
    members: Vec<Suspicion>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Suspicion {
    status: MemberStatus,
    /// Number of times the member has been suspected. Only the latest suspicion's timer is valid.
    times_suspected: u32,
}

impl Suspicions {
    /// Creates a table with all members up. The grace timer of member `i` gets the ID `reason + i` (see [`TimerId::reason`]).
    pub fn new(grace: Span, reason: u32, members: u32) -> Self {
        Self {
            grace_period: grace,
            first_timer_id: reason,
            members: vec![Suspicion::default(); members as usize],
        }
    }

    /// Sets the grace period for future suspicions.
    pub fn configure(&mut self, grace: Span) {
        self.grace_period = grace;
    }

    /// Resets all members to up, without reporting the changes.
    pub fn forget(&mut self) {
        self.members.fill(Suspicion::default());
    }

    /// Whether the given member is considered up, suspected or failed.
    pub fn of(&self, member: u32) -> MemberStatus {
        self.members[member as usize].status
    }

    /// Suspects a member, and starts its grace period. Has no effect unless the member is up.
    pub fn suspect<M>(&mut self, member: u32, out: &mut Vec<Output<M>>) {
        if self.of(member) != MemberStatus::Up {
            return;
        }
        self.change(member, MemberStatus::Suspected, out);
        if self.grace_period == Span::ZERO {
            return self.change(member, MemberStatus::Failed, out);
        }
        let suspicion = &mut self.members[member as usize];
        suspicion.times_suspected += 1;
        let wake =
            TimerId { reason: self.first_timer_id + member, setting: suspicion.times_suspected };
        wake_after(self.grace_period, wake, out);
    }

    /// True if the expired timer `wake` marks the end of `member`'s current grace period; false for a stale timer.
    pub fn is_over(&self, member: u32, wake: TimerId) -> bool {
        let suspicion = self.members[member as usize];
        suspicion.status == MemberStatus::Suspected && suspicion.times_suspected == wake.setting
    }

    /// If `wake` is a grace period timer, returns the index of the suspected member.
    pub fn member(&self, wake: TimerId) -> Option<u32> {
        let member = wake.reason.checked_sub(self.first_timer_id)?;
        (member < self.members.len() as u32).then_some(member)
    }

    /// Sets a member's status, and reports it if it changed.
    pub fn change<M>(&mut self, member: u32, opinion: MemberStatus, out: &mut Vec<Output<M>>) {
        let suspicion = &mut self.members[member as usize];
        if suspicion.status != opinion {
            suspicion.status = opinion;
            out.push(Output::Thinks { of: member, opinion });
        }
    }
}
