//! An index of the roles, votes and election timers of a Raft or Multi-Paxos store.
//!
//! Timers are not recorded. The trace shows every event that resets one, and a replica that becomes a candidate shows that it fired.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};
use netsplit_engine::vocabulary::{GroupMembers, MessageKind, Observed, ReplicaRole};

use super::{link_endpoints, time_fraction};

/// The state of a replica from an instant on.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReplicaState {
    pub(super) since: Instant,
    /// `None` while the replica is down.
    pub(super) role: Option<ReplicaRole>,
    pub(super) term: u32,
    pub(super) members: GroupMembers,
    /// The last term in which the replica was leader.
    last_led_term: Option<u32>,
    /// The replica's last election as a candidate, and the start of its candidacy.
    candidacy: Option<(usize, Instant)>,
}

/// A timeout that made a replica a candidate, or a candidate's request that reached another replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct VoteEvent {
    pub(super) at: Instant,
    pub(super) voter: u32,
    pub(super) candidate: u32,
    /// When the candidate started.
    pub(super) candidacy_start: Instant,
    pub(super) granted: bool,
}

/// A Raft term, or the competing Multi-Paxos ballots of one round.
#[derive(Debug)]
pub(super) struct Election {
    pub(super) round: u32,
    pub(super) started: Instant,
    pub(super) vote_events: Vec<VoteEvent>,
    pub(super) winner: Option<(u32, Instant)>,
}

#[derive(Debug)]
pub(super) struct Elections {
    /// The state history of each replica.
    state_histories: Vec<Vec<ReplicaState>>,
    /// By replica: each restart of its timer, and whether the timer had fired.
    timer_resets: Vec<Vec<(Instant, bool)>>,
    /// All elections, ordered by start time.
    by_start_time: Vec<Election>,
}

impl Elections {
    /// `per_round` is the number of terms that compete in one election.
    pub(super) fn new(
        plan: &Plan,
        recording: &Recording,
        processes: &Range<u32>,
        per_round: u32,
    ) -> Self {
        let initial_state = ReplicaState {
            since: Instant::ZERO,
            role: Some(ReplicaRole::Follower),
            term: 0,
            members: GroupMembers::first(processes.len() as u32),
            last_led_term: None,
            candidacy: None,
        };
        let mut elections = Self {
            state_histories: vec![vec![initial_state]; processes.len()],
            timer_resets: vec![vec![(Instant::ZERO, false)]; processes.len()],
            by_start_time: Vec::new(),
        };
        // By round: the position of its election.
        let mut rounds = Vec::new();
        for observation in &recording.observations {
            if processes.contains(&observation.process) {
                let replica = observation.process - processes.start;
                elections.observe(
                    observation.at,
                    replica,
                    observation.what,
                    (per_round, &mut rounds),
                );
            }
        }
        elections.read_trace(plan, recording, processes);
        for resets in &mut elections.timer_resets {
            sort::by_key(resets, |(at, fired)| (*at, !fired));
        }
        elections
    }

    fn observe(
        &mut self,
        at: Instant,
        replica: u32,
        what: Observed,
        (per_round, rounds): (u32, &mut Vec<Option<usize>>),
    ) {
        let before = self.state_at(replica, Instant::NEVER);
        let mut state = ReplicaState { since: at, ..before };
        match what {
            Observed::Became { role, term } => (state.role, state.term) = (Some(role), term),
            Observed::Crashed { .. } => state.role = None,
            Observed::Configured(members) => state.members = members,
            _ => return,
        }
        let resets = &mut self.timer_resets[replica as usize];
        match (before.role, state.role) {
            _ if !matches!(what, Observed::Became { .. }) => {}
            (_, Some(ReplicaRole::Candidate)) => {
                resets.push((at, before.role != Some(ReplicaRole::PreCandidate)));
                let round = state.term / per_round;
                rounds.resize(rounds.len().max(round as usize + 1), None);
                let election = *rounds[round as usize].get_or_insert(self.by_start_time.len());
                self.start_candidacy(election, round, replica, at);
                state.candidacy = Some((election, at));
            }
            (_, Some(ReplicaRole::Leader)) => {
                state.last_led_term = Some(state.term);
                if let Some((election, _)) = state.candidacy {
                    self.by_start_time[election].winner = Some((replica, at));
                }
            }
            (None | Some(ReplicaRole::Leader), _) => resets.push((at, false)),
            _ => {}
        }
        self.state_histories[replica as usize].push(state);
    }

    fn start_candidacy(&mut self, election: usize, round: u32, candidate: u32, at: Instant) {
        if election == self.by_start_time.len() {
            self.by_start_time.push(Election {
                round,
                started: at,
                vote_events: Vec::new(),
                winner: None,
            });
        }
        self.by_start_time[election].vote_events.push(VoteEvent {
            at,
            voter: candidate,
            candidate,
            candidacy_start: at,
            granted: true,
        });
    }

    fn read_trace(&mut self, plan: &Plan, recording: &Recording, processes: &Range<u32>) {
        use MessageKind as Kind;
        // By voter and candidate: the unanswered request, as positions of the election and of the ballot.
        let mut pending_requests = vec![None; processes.len() * processes.len()];
        let pair_index =
            |voter: u32, candidate: u32| voter as usize * processes.len() + candidate as usize;
        for entry in &recording.entries {
            let (TraceEvent::Sent { link, kind, .. }
            | TraceEvent::Lost { link, kind, .. }
            | TraceEvent::Received { link, kind, .. }) = entry.what
            else {
                continue;
            };
            let Some((from, to)) = link_endpoints(plan, processes, link) else {
                continue;
            };
            let at = entry.at;
            let arrived = matches!(entry.what, TraceEvent::Received { .. });
            match (kind, arrived) {
                (Kind::Heartbeat | Kind::Entries | Kind::Accept | Kind::Snapshot, true)
                    if self.state_at(from, at).last_led_term
                        == Some(self.state_at(to, at).term) =>
                {
                    self.timer_resets[to as usize].push((at, false));
                }
                (Kind::PreVote, false) if matches!(entry.what, TraceEvent::Sent { .. }) => {
                    self.timer_resets[from as usize].push((at, true));
                }
                (Kind::PreVote, true) => pending_requests[pair_index(to, from)] = None,
                (Kind::Vote | Kind::Prepare, true) => {
                    pending_requests[pair_index(to, from)] = self.record_vote_request(from, to, at);
                }
                (Kind::Granted | Kind::Promise, false) => {
                    if let Some((election, ballot)) = pending_requests[pair_index(from, to)].take()
                    {
                        let ballot: &mut VoteEvent =
                            &mut self.by_start_time[election].vote_events[ballot];
                        ballot.granted = true;
                        self.timer_resets[from as usize].push((ballot.at, false));
                    }
                }
                _ => {}
            }
        }
    }

    /// Notes a request for a vote. It belongs to the candidate's last election that the voter has heard of by then.
    fn record_vote_request(
        &mut self,
        candidate: u32,
        voter: u32,
        at: Instant,
    ) -> Option<(usize, usize)> {
        let term = self.state_at(voter, at).term;
        let states = &self.state_histories[candidate as usize];
        let known_count = states.partition_point(|state| state.since <= at && state.term <= term);
        let (election, started) = states[known_count.checked_sub(1)?].candidacy?;
        let ballots = &mut self.by_start_time[election].vote_events;
        ballots.push(VoteEvent { at, voter, candidate, candidacy_start: started, granted: false });
        Some((election, ballots.len() - 1))
    }

    pub(super) fn state_at(&self, replica: u32, at: Instant) -> ReplicaState {
        let states = &self.state_histories[replica as usize];
        states[states.partition_point(|state| state.since <= at) - 1]
    }

    /// The remaining fraction of an election timer, relative to its actual timeout if it fires, and otherwise to `max`.
    pub(super) fn timer_fraction_left(&self, replica: u32, at: Instant, max: Span) -> Option<f64> {
        let resets = &self.timer_resets[replica as usize];
        let next = resets.partition_point(|(reset, _)| *reset <= at);
        let started = resets[next - 1].0;
        let deadline = match resets.get(next) {
            Some((fires, true)) => *fires,
            _ => started + max,
        };
        (at < deadline).then(|| 1.0 - time_fraction(started, deadline, at))
    }

    /// The start of the first election from an instant on.
    pub(super) fn next_start(&self, from: Instant) -> Option<Instant> {
        let next = self.by_start_time.partition_point(|election| election.started < from);
        Some(self.by_start_time.get(next)?.started)
    }

    /// The last election that has started.
    pub(super) fn latest_started(&self, at: Instant) -> Option<&Election> {
        self.by_start_time[..self.by_start_time.partition_point(|election| election.started <= at)]
            .last()
    }
}

impl Election {
    /// The candidate that has a replica's vote. In Multi-Paxos a later promise replaces an earlier one.
    pub(super) fn voted_for(&self, voter: u32, at: Instant) -> Option<u32> {
        let ballots = self.vote_events.iter();
        let votes_cast =
            ballots.filter(|ballot| ballot.voter == voter && ballot.granted && ballot.at <= at);
        votes_cast.max_by_key(|ballot| ballot.at).map(|ballot| ballot.candidate)
    }
}
