//! Changes of membership: a leader goes from the members that there are to those that are wanted.
//!
//! ```text
//! wanted: 1 2 4     4 gets the log                4 is a learner: it has no vote, and nobody waits for it
//!                   4 has nearly all of it        entry "1 2 3 and 1 2 4": holds as soon as it is in a log
//!                   that is committed by both     entry "1 2 4"
//!                   that is committed             a leader that is no member steps down
//! ```
//!
//! With [`Transition::OneByOne`] the wanted members are reached by such changes of one replica, without a joint configuration.
//! A leader that crashes on the way leaves the rest to the next one, which wants the same. Replicas that are removed hear
//! nothing more, and may disturb the others with elections; pre-vote prevents that (dissertation, section 4.2.3).
//!
//! Source: Ongaro and Ousterhout 2014, section 6; Ongaro 2014 (dissertation), chapter 4.

use super::super::StateMachine;
use super::{Configuration, Content, Effects, Members, Raft, Role, Transition};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// The members that decide, as this replica knows them: the latest configuration in its log, committed or not.
    pub fn configuration(&self) -> Configuration {
        let latest = self.durable.log.configuration();
        latest.map_or(self.initial, |(_, configuration)| configuration)
    }

    /// Replicas that get the log of this leader and have no vote yet.
    pub fn learners(&self) -> Members {
        self.leading.learners
    }

    /// True if the latest configuration cannot be lost any more, as far as this replica knows.
    fn is_settled(&self) -> bool {
        let latest = self.durable.log.configuration();
        latest.is_none_or(|(index, _)| index <= self.volatile.commit_index)
    }

    /// True if this replica may stand for election: it is a member, or it was one until a change that may yet be lost. Such a
    /// replica may be the only one whose log is long enough (dissertation, section 4.2.2).
    pub(super) fn may_stand(&self) -> bool {
        let was_member = || {
            let before = self.durable.log.configuration_before();
            before.unwrap_or(self.initial).voters().contains(self.me)
        };
        self.configuration().voters().contains(self.me) || (!self.is_settled() && was_member())
    }

    /// Other members are wanted from now on, `None` for those that there are. This replica acts on it with its next step towards
    /// them, at the latest when it has committed an entry; [`Input::Members`](super::Input::Members) makes it act at once.
    pub fn configure(&mut self, members: Option<Members>) {
        self.parameters.members = members;
    }

    /// An administrator wants other members.
    pub(super) fn want(&mut self, members: Members, out: &mut Effects<C, S, R>) {
        self.parameters.members = Some(members);
        if self.volatile.role == Role::Leader {
            self.change_members(out);
        }
    }

    /// Takes the next step towards the wanted members, if it is time for one.
    pub(super) fn change_members(&mut self, out: &mut Effects<C, S, R>) {
        let now = self.configuration();
        let wanted = self.parameters.members.unwrap_or(now.members);
        let is_done = now == Configuration::of(wanted) && wanted.contains(self.me);
        // One change at a time, and none before this leader knows of all that were begun.
        let may_change = !self.parameters.own_entry_first || self.knows_what_is_committed();
        if is_done || !self.is_settled() || !may_change {
            return;
        }
        if now.is_joint() {
            self.enter(Configuration::of(now.members), out);
        } else if now.members != wanted {
            self.begin_change(now.members, self.next_members(now.members, wanted), out);
        } else {
            self.volatile.leader = None;
            self.become_follower(out);
        }
    }

    /// The members after the next change on the way to the wanted ones. One by one they join before others leave, this leader last.
    fn next_members(&self, members: Members, wanted: Members) -> Members {
        let one = |replicas: Members| Members::from_iter(replicas.iter().next());
        let (joining, leaving) = (wanted.without(members), members.without(wanted));
        let others = leaving.without(Members::from_iter([self.me]));
        match self.parameters.transition {
            Transition::Joint | Transition::Direct => wanted,
            Transition::OneByOne if !joining.is_empty() => members.and(one(joining)),
            Transition::OneByOne if !others.is_empty() => members.without(one(others)),
            Transition::OneByOne => members.without(leaving),
        }
    }

    fn begin_change(&mut self, members: Members, next: Members, out: &mut Effects<C, S, R>) {
        // A leader that was to leave, and is wanted again, has its own log.
        let joining = next.without(members).without(Members::from_iter([self.me]));
        if self.leading.learners != joining {
            self.admit(joining, out);
        }
        let mut learners = joining.iter();
        if self.parameters.learners && !learners.all(|learner| self.has_caught_up(learner)) {
            return;
        }
        self.leading.learners = Members::default();
        let outgoing = match self.parameters.transition {
            Transition::Joint => members,
            Transition::OneByOne | Transition::Direct => Members::default(),
        };
        let members = next;
        self.enter(Configuration { members, outgoing }, out);
    }

    /// Begins to send the log to replicas that join.
    fn admit(&mut self, joining: Members, out: &mut Effects<C, S, R>) {
        let next = self.durable.log.last().index + 1;
        self.leading.follow(joining, next);
        self.leading.learners = joining;
        if self.parameters.learners {
            self.broadcast(out);
        }
    }

    /// True if one message can bring a learner all that it lacks.
    fn has_caught_up(&self, learner: u32) -> bool {
        let last = self.durable.log.last().index;
        let lacks = self.leading.progress[learner as usize].lacks(last);
        lacks.is_some_and(|entries| entries <= self.parameters.max_batch.max(1).into())
    }

    /// The next configuration holds from its entry on.
    fn enter(&mut self, configuration: Configuration, out: &mut Effects<C, S, R>) {
        self.append(Content::Configuration(configuration));
        self.broadcast(out);
    }
}
