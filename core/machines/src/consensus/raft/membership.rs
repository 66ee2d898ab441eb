//! Membership changes: the leader moves the group from its current members to the target members.

use super::super::StateMachine;
use super::{Configuration, Content, Effects, Members, Raft, Reconfiguration, Role};

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// The configuration in effect on this replica: the latest one in its log, committed or not.
    pub fn configuration(&self) -> Configuration {
        let latest = self.durable.log.configuration();
        latest.map_or(self.initial_configuration, |(_, configuration)| configuration)
    }

    /// The non-voting replicas that are catching up with this leader.
    pub fn learners(&self) -> Members {
        self.leader_state.learners
    }

    /// True if the latest configuration is known to be committed.
    fn is_configuration_committed(&self) -> bool {
        let latest = self.durable.log.configuration();
        latest.is_none_or(|(index, _)| index <= self.volatile.commit_index)
    }

    /// True if this replica may start an election: it is a voter, or it was removed by a change that is not committed yet. A removed replica may be
    /// the only one whose log is long enough to win (dissertation, section 4.2.2).
    pub(super) fn may_campaign(&self) -> bool {
        let was_member = || {
            let previous_config = self.durable.log.previous_configuration();
            previous_config.unwrap_or(self.initial_configuration).voters().contains(self.me)
        };
        self.configuration().voters().contains(self.me)
            || (!self.is_configuration_committed() && was_member())
    }

    /// Sets the target membership; `None` keeps the current members. A leader starts the change no later than its next commit. Use
    /// [`Input::Members`](super::Input::Members) to start it immediately.
    ///
    /// ```text
    /// target 1 2 4   4 receives the log          4 is a learner: it does not vote or count towards commits
    ///                4 has nearly caught up      append "1 2 3 and 1 2 4", which takes effect immediately
    ///                both majorities commit it   append "1 2 4"
    ///                that entry is committed     a removed leader steps down
    /// ```
    ///
    /// [`Reconfiguration::OneByOne`] adds or removes one replica at a time, without a joint configuration. If the leader crashes, a successor with
    /// the same target completes the change. Removed replicas receive no more heartbeats and may disrupt the group with elections; pre-vote
    /// prevents that (Ongaro's dissertation, section 4.2.3).
    ///
    /// Source: Ongaro and Ousterhout 2014, section 6; Ongaro 2014 (dissertation), chapter 4.
    pub fn configure(&mut self, members: Option<Members>) {
        self.parameters.members = members;
    }

    /// Sets the target membership, and starts the change if this replica leads.
    pub(super) fn set_target_members(&mut self, members: Members, out: &mut Effects<C, S, R>) {
        self.parameters.members = Some(members);
        if self.volatile.role == Role::Leader {
            self.advance_membership_change(out);
        }
    }

    /// Takes the next step of a membership change, once the previous step is committed.
    pub(super) fn advance_membership_change(&mut self, out: &mut Effects<C, S, R>) {
        let current_config = self.configuration();
        let target = self.parameters.members.unwrap_or(current_config.members);
        let is_done = current_config == Configuration::of(target) && target.contains(self.me);
        // Allow one change at a time, and none until this leader has committed an entry of its own term.
        let may_change = !self.parameters.own_entry_first || self.has_committed_in_term();
        if is_done || !self.is_configuration_committed() || !may_change {
            return;
        }
        if current_config.is_joint() {
            self.append_configuration(Configuration::of(current_config.members), out);
        } else if current_config.members != target {
            self.begin_change(
                current_config.members,
                self.next_members(current_config.members, target),
                out,
            );
        } else {
            self.volatile.leader = None;
            self.become_follower(out);
        }
    }

    /// The members after the next step towards `target`. Single-server changes add before they remove, and remove the leader last.
    fn next_members(&self, members: Members, target: Members) -> Members {
        let first_of = |replicas: Members| Members::from_iter(replicas.iter().next());
        let joining = target.without(members);
        let leaving = members.without(target);
        let leaving_followers = leaving.without(Members::from_iter([self.me]));
        match self.parameters.transition {
            Reconfiguration::Joint | Reconfiguration::Direct => target,
            Reconfiguration::OneByOne if !joining.is_empty() => members.and(first_of(joining)),
            Reconfiguration::OneByOne if !leaving_followers.is_empty() => {
                members.without(first_of(leaving_followers))
            }
            Reconfiguration::OneByOne => members.without(leaving),
        }
    }

    fn begin_change(&mut self, members: Members, new_members: Members, out: &mut Effects<C, S, R>) {
        // A leader that is added back during its own removal needs no catch-up.
        let joining = new_members.without(members).without(Members::from_iter([self.me]));
        if self.leader_state.learners != joining {
            self.add_learners(joining, out);
        }
        let mut learners = joining.iter();
        if self.parameters.learners && !learners.all(|learner| self.has_caught_up(learner)) {
            return;
        }
        self.leader_state.learners = Members::default();
        let outgoing = match self.parameters.transition {
            Reconfiguration::Joint => members,
            Reconfiguration::OneByOne | Reconfiguration::Direct => Members::default(),
        };
        let members = new_members;
        self.append_configuration(Configuration { members, outgoing }, out);
    }

    /// Begins to send the log to replicas that join.
    fn add_learners(&mut self, joining: Members, out: &mut Effects<C, S, R>) {
        let next_index = self.durable.log.last().index + 1;
        self.leader_state.track(joining, next_index);
        self.leader_state.learners = joining;
        if self.parameters.learners {
            self.broadcast_heartbeat(out);
        }
    }

    /// True if the learner lags by at most one batch.
    fn has_caught_up(&self, learner: u32) -> bool {
        let last_index = self.durable.log.last().index;
        let lag = self.leader_state.progress[learner as usize].lag(last_index);
        lag.is_some_and(|entries| entries <= self.parameters.max_batch.max(1).into())
    }

    /// Appends and broadcasts a configuration, which takes effect immediately.
    fn append_configuration(&mut self, configuration: Configuration, out: &mut Effects<C, S, R>) {
        self.append(Content::Configuration(configuration));
        self.broadcast_heartbeat(out);
    }
}
