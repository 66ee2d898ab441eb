//! The figure of a store that elects a leader: Raft or Multi-Paxos.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::params::counted;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{EvaluationContext, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{GroupMembers, Observed, ReplicaRole};
use netsplit_machines::consensus::multi_paxos;

use super::elections::{Election, Elections};
use super::stale_reads::StaleReads;
use super::{
    Caption, Consensus, Event, Member, Timeline, format_elapsed, join_names, outage_label,
    partitioned_pairs, time_fraction,
};
use crate::figures::appends::AppendHistory;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::Drawing;
use crate::figures::episode::Episode;
use crate::figures::{Body, Source};
use netsplit_scenario::cause::{Vacancy, words};
use netsplit_scenario::stores::leadership::logs::Group as ReplicaGroup;
use netsplit_scenario::stores::leadership::vacancies::{VacantPeriod, vacancies};

/// An election, an overwritten entry or an installed snapshot stays the main subject for this long.
pub(super) const HIGHLIGHT_DURATION: Span = Span::from_millis(300);

#[derive(Debug)]
pub(super) struct LeadershipHistory {
    pub processes: Range<u32>,
    /// The election and commit quorums of Multi-Paxos; `None` for Raft.
    pub quorums: Option<(u32, u32)>,
    pub max_timeout: Span,
    /// False if the trace is sampled, so that votes and timers are unknown.
    pub is_traced: bool,
    pub elections: Elections,
    pub logs: ReplicaGroup,
    pub appends: AppendHistory,
    /// The periods without a working leader. Their causes are unknown in an unfinished run.
    leaderless_periods: Vec<VacantPeriod>,
    /// Installed snapshots, in order of time.
    snapshots: Vec<InstalledSnapshot>,
    stale_reads: StaleReads,
}

#[derive(Clone, Copy, Debug)]
struct InstalledSnapshot {
    at: Instant,
    replica: u32,
    /// The last log index that the snapshot covers.
    index: u32,
}

/// The store at an instant. Sets of replicas are bit masks.
pub(super) struct StoreView<'a> {
    pub store: &'a LeadershipHistory,
    plan: &'a Plan,
    at: Instant,
    /// By replica: the running replicas that it can exchange messages with, itself included.
    pub reachable: Vec<u16>,
}

impl LeadershipHistory {
    pub(super) fn new(plan: &Plan, recording: &Recording, node: usize) -> Self {
        let processes = plan.shape.topology.nodes[node].processes();
        let settings = &plan.settings[0].nodes[node];
        let paxos = settings.machine_as::<multi_paxos::Parameters>();
        let raft = settings.machine_as::<RaftSettings>();
        let max_timeout = raft.map(|raft| raft.parameters.election_max);
        let per_round = paxos.map_or(1, |paxos| paxos.replicas);
        let snapshots = recording.observations.iter().filter_map(|seen| match seen.what {
            Observed::Installed { index, .. } if processes.contains(&seen.process) => {
                Some(InstalledSnapshot {
                    at: seen.at,
                    replica: seen.process - processes.start,
                    index,
                })
            }
            _ => None,
        });
        let vacancies_by_store =
            recording.seed.map(|_| vacancies(&EvaluationContext::new(plan, recording)));
        let store_vacancies =
            vacancies_by_store.into_iter().flatten().find(|(first, _)| *first == processes.start);
        Self {
            appends: AppendHistory::new(plan, recording, processes.clone()),
            leaderless_periods: store_vacancies.map_or_default(|(_, periods)| periods),
            snapshots: snapshots.collect(),
            stale_reads: StaleReads::new(plan, recording, &processes),
            quorums: paxos.map(|paxos| (paxos.election_quorum, paxos.commit_quorum)),
            max_timeout: paxos
                .map_or(max_timeout.unwrap_or(Span::ZERO), |paxos| paxos.election_max),
            is_traced: plan.tracing.share >= 1.0,
            elections: Elections::new(plan, recording, &processes, per_round),
            logs: ReplicaGroup::new(recording, processes.start, processes.len() as u32, "term"),
            processes,
        }
    }
}

impl Source for LeadershipHistory {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let view = StoreView::new(self, moment);
        let mut figure = Consensus::default();
        figure.members.extend(view.replicas().map(|replica| view.member(replica)));
        self.add_logs(moment, &mut figure);
        let election = self.elections.latest_started(moment.at);
        if let Some(election) = election {
            figure.timeline = view.election_timeline(election);
            for (member, replica) in figure.members.iter_mut().zip(0..) {
                member.vote = view.vote_label(election, replica);
            }
        }
        let leaders = view.role_mask(ReplicaRole::Leader);
        let is_recent =
            election.is_some_and(|election| moment.at.since(election.started) < HIGHLIGHT_DURATION);
        figure.is_voting = election.is_some() && (is_recent || leaders == 0);
        figure.caption = match (leaders.count_ones(), election) {
            (0, Some(election)) if view.role_mask(ReplicaRole::Candidate) != 0 => {
                view.election_caption(election)
            }
            (0, _) => view.leaderless_caption(),
            (1, _) => (view.recent_snapshot_caption())
                .unwrap_or_else(|| view.leader_caption(leaders.trailing_zeros(), &figure.members)),
            _ => view.rival_leaders_caption(leaders),
        };
        if let Some(vacancy) = view.leaderless_headline().filter(|_| leaders == 0) {
            (figure.caption.tone, figure.caption.headline) = vacancy;
        }
        figure.finish_figure(moment, &self.processes)
    }

    fn next_election(&self, from: Instant) -> Option<Instant> {
        self.elections.next_start(from)
    }

    fn is_electing(&self, at: Instant) -> bool {
        self.elections.latest_started(at).is_some_and(|election| {
            election.winner.is_none_or(|(_, won)| at.since(won) < HIGHLIGHT_DURATION)
        })
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        if let Some(episode) = super::pace::write_episode(self, run.1, focus) {
            return Some(episode);
        }
        let pace = super::pace::message_schedule(run, &self.processes, focus.at);
        let end = pace.last().map_or(focus.at, |last| last.0);
        // The still frame shows the votes of an election, or else the first message.
        let ballots = self
            .elections
            .latest_started(focus.at)
            .into_iter()
            .flat_map(|election| &election.vote_events);
        let last_vote_time =
            ballots.map(|ballot| ballot.at).filter(|at| (focus.at..end).contains(at)).max();
        let mid_flight_time =
            pace.get(1..3).map(|flight| Instant(flight[0].0.0.midpoint(flight[1].0.0)));
        let still_frame_time = last_vote_time.or(mid_flight_time).unwrap_or(focus.at);
        Some(Episode { pace, ..Episode::at(focus, still_frame_time) })
    }

    fn draw(&self, moment: &Cursor<'_>, body: &Body) -> Drawing {
        let Body::Consensus(state) = body else {
            return Drawing::default();
        };
        let mut drawing = super::cluster::draw(&StoreView::new(self, moment), moment, state);
        self.stale_reads.mark(moment, &mut drawing);
        drawing
    }
}

impl LeadershipHistory {
    fn add_logs(&self, moment: &RunSnapshot<'_>, figure: &mut Consensus) {
        let logs = self.logs.visible(moment);
        (figure.first_index, figure.focus_index) = (logs.first, logs.focus);
        for (member, log) in figure.members.iter_mut().zip(logs.replicas) {
            (member.log, member.last_index, member.commit_index) =
                (log.entries, log.last, log.applied);
        }
    }
}

impl<'a> StoreView<'a> {
    fn new(store: &'a LeadershipHistory, moment: &RunSnapshot<'a>) -> Self {
        let mut view = Self { store, plan: moment.plan, at: moment.at, reachable: Vec::new() };
        let live_mask = view.mask_of(|replica| {
            outage_label(moment.status(store.processes.start + replica)).is_none()
        });
        view.reachable =
            view.replicas().map(|replica| live_mask * (live_mask >> replica & 1)).collect();
        for (low, high) in partitioned_pairs(moment, &store.processes) {
            view.reachable[low as usize] &= !(1 << high);
            view.reachable[high as usize] &= !(1 << low);
        }
        view
    }

    fn replica_name(&self, replica: u32) -> String {
        let process = self.store.processes.start + replica;
        self.plan.process_label(process).to_owned()
    }

    /// The replicas' names, or their count if there are more than two.
    fn describe_replicas(&self, set: u16) -> String {
        let included = self.replicas().filter(|replica| set >> replica & 1 == 1);
        match set.count_ones() {
            ..=2 => {
                join_names(&included.map(|replica| self.replica_name(replica)).collect::<Vec<_>>())
            }
            count => format!("{count} replicas"),
        }
    }

    pub(super) fn replicas(&self) -> Range<u32> {
        0..self.store.processes.len() as u32
    }

    pub(super) fn mask_of(&self, includes: impl Fn(u32) -> bool) -> u16 {
        let included = self.replicas().filter(|replica| includes(*replica));
        included.fold(0, |set, replica| set | 1 << replica)
    }

    pub(super) fn role_mask(&self, role: ReplicaRole) -> u16 {
        let has_role = |replica| self.store.elections.state_at(replica, self.at).role == Some(role);
        self.mask_of(|replica| has_role(replica) && self.reachable[replica as usize] != 0)
    }

    fn known_membership(&self, replica: u32) -> GroupMembers {
        self.store.elections.state_at(replica, self.at).members
    }

    /// The replicas that have a vote, as a replica knows them.
    pub(super) fn known_voters(&self, replica: u32) -> u16 {
        let membership = self.known_membership(replica);
        membership.members | membership.outgoing
    }

    /// The sizes of the election quorum and the commit quorum, as a replica knows them.
    pub(super) fn quorum_sizes(&self, replica: u32) -> (u32, u32) {
        let majority = self.known_membership(replica).members.count_ones() / 2 + 1;
        self.store.quorums.unwrap_or((majority, majority))
    }

    pub(super) fn is_commit_quorum(&self, leader: u32, replicas: u16) -> bool {
        match self.store.quorums {
            Some((_, commit)) => replicas.count_ones() >= commit,
            None => self.known_membership(leader).is_decided_by(replicas),
        }
    }

    fn term_label(&self, replica: u32) -> String {
        let term = self.store.elections.state_at(replica, self.at).term;
        format!("{} {term}", self.epoch_word())
    }

    pub(super) fn epoch_word(&self) -> &'static str {
        self.store.quorums.map_or("term", |_| "ballot")
    }

    pub(super) fn quorum_word(&self) -> &'static str {
        self.store.quorums.map_or("majority", |_| "quorum")
    }

    /// The reason why the store has no leader, unless that is a stage of an election or a failover.
    pub(super) fn lasting_vacancy(&self) -> Option<Vacancy> {
        let periods = &self.store.leaderless_periods;
        let period = periods.get(periods.partition_point(|period| period.to <= self.at))?;
        let is_lasting = matches!(
            period.reason,
            Vacancy::NoMajority
                | Vacancy::NoCommitQuorum
                | Vacancy::Partitioned
                | Vacancy::DeafLeader
                | Vacancy::SlowVotes
                | Vacancy::RareHeartbeats
        );
        (is_lasting && period.from <= self.at).then_some(period.reason)
    }

    /// The tone and the headline for the measured reason why the store has no working leader.
    pub(super) fn leaderless_headline(&self) -> Option<(Tone, String)> {
        let periods = &self.store.leaderless_periods;
        let period = periods.get(periods.partition_point(|period| period.to <= self.at));
        let candidates = self.role_mask(ReplicaRole::Candidate).count_ones();
        let (tone, reason) = match period.filter(|period| period.from <= self.at)?.reason {
            Vacancy::Voting if candidates == 0 => {
                return Some((Tone::Busy, "Pre-vote before an election".to_owned()));
            }
            // The vote is not split until a second candidate stands.
            Vacancy::SplitVote if candidates < 2 => (Tone::Busy, Vacancy::Voting),
            reason @ (Vacancy::Voting | Vacancy::Unnoticed) => (Tone::Busy, reason),
            reason => (Tone::Bad, reason),
        };
        let best_connected = self.replicas().max_by_key(|replica| {
            (
                self.reachable[*replica as usize].count_ones(),
                self.store.elections.state_at(*replica, self.at).term,
            )
        })?;
        Some((tone, words::callouts::leaderless(reason, &self.term_label(best_connected))))
    }

    fn member(&self, replica: u32) -> Member {
        let elections = &self.store.elections;
        let state = elections.state_at(replica, self.at);
        let has_vote = self.known_voters(replica) >> replica & 1 == 1;
        let (role, tone) = match state.role {
            Some(ReplicaRole::Leader) => ("leader", Tone::Good),
            Some(ReplicaRole::Follower) if has_vote => ("follower", Tone::Plain),
            Some(ReplicaRole::Follower) => ("non-voter", Tone::Plain),
            Some(role) => (role.word(), Tone::Busy),
            None => ("down", Tone::Bad),
        };
        let has_timer = self.store.is_traced && has_vote && tone != Tone::Good;
        let timer = elections.timer_fraction_left(replica, self.at, self.store.max_timeout);
        Member {
            role: role.to_owned(),
            term: self.term_label(replica),
            tone,
            timer: timer.filter(|_| has_timer),
            snapshot_index: (self.installed_snapshots().iter())
                .rfind(|snapshot| snapshot.replica == replica)
                .map(|snapshot| snapshot.index),
            ..Member::default()
        }
    }

    /// The snapshots installed so far.
    fn installed_snapshots(&self) -> &[InstalledSnapshot] {
        let installed = &self.store.snapshots;
        &installed[..installed.partition_point(|snapshot| snapshot.at <= self.at)]
    }

    fn recent_snapshot_caption(&self) -> Option<Caption> {
        let latest = self.installed_snapshots().last();
        let snapshot = latest.filter(|snapshot| self.at.since(snapshot.at) < HIGHLIGHT_DURATION)?;
        let follower = self.replica_name(snapshot.replica);
        let index = snapshot.index;
        let reason = format!(
            "Log compaction on the leader had already discarded the entries that {follower} was missing. One InstallSnapshot message replaces the follower's log up to index {index} with a snapshot."
        );
        let headline = format!("{follower} has installed a snapshot");
        Some(Caption::new(Tone::Good, headline, reason))
    }

    fn voter_mask(&self, election: &Election, candidate: u32) -> u16 {
        self.mask_of(|voter| election.voted_for(voter, self.at) == Some(candidate))
    }

    fn vote_label(&self, election: &Election, replica: u32) -> String {
        let winner = election.winner.filter(|(_, at)| *at <= self.at);
        let (verb, noun) = match self.store.quorums {
            Some(_) => ("promised", "promise"),
            None => ("voted for", "vote"),
        };
        match election.voted_for(replica, self.at) {
            _ if winner.is_some_and(|(winner, _)| winner == replica) => "elected".to_owned(),
            _ if !self.store.is_traced => "not traced".to_owned(),
            Some(choice) if choice == replica => {
                let votes = self.voter_mask(election, replica).count_ones();
                counted(votes, noun)
            }
            Some(choice) => format!("{verb} {}", self.replica_name(choice)),
            None => "did not vote".to_owned(),
        }
    }

    /// Each timeout, each granted request, and the first request that reached a candidate.
    fn election_timeline(&self, election: &Election) -> Timeline {
        let is_shown = |index: &usize| {
            let vote_event = election.vote_events[*index];
            let mut earlier = election.vote_events[..*index].iter();
            vote_event.granted
                || !earlier
                    .any(|other| other.voter == vote_event.voter && other.candidate != other.voter)
        };
        // A request that a partition has held back would squeeze all others into one point.
        let limit = election.started + self.store.max_timeout;
        let shown = (0..election.vote_events.len()).filter(is_shown);
        let shown = shown.map(|index| election.vote_events[index]);
        let shown_votes: Vec<_> = shown.filter(|ballot| ballot.at <= limit).collect();
        let end = shown_votes.iter().fold(election.started, |end, ballot| end.max(ballot.at));
        let x = |at| time_fraction(election.started, end, at);
        let events = shown_votes.iter().filter(|ballot| ballot.at <= self.at).map(|ballot| {
            let is_timeout = ballot.voter == ballot.candidate;
            let (label, tone) = match (is_timeout, ballot.granted) {
                (true, _) => ("timeout", Tone::Busy),
                (false, true) => ("granted", Tone::Good),
                (false, false) => ("denied", Tone::Bad),
            };
            Event {
                row: ballot.voter,
                x: x(ballot.at),
                cause: (!is_timeout).then(|| (ballot.candidate, x(ballot.candidacy_start))),
                label: label.to_owned(),
                tone,
            }
        });
        let duration = format_elapsed(election.started, end);
        let start = election.started.as_secs();
        let title = match self.store.quorums {
            Some(_) => "Phase 1".to_owned(),
            None => format!("Term {} election", election.round),
        };
        Timeline {
            title: format!("{title}: {duration} from {start:.3} s"),
            events: events.collect(),
        }
    }

    fn election_caption(&self, election: &Election) -> Caption {
        let candidates =
            self.mask_of(|replica| election.voted_for(replica, self.at) == Some(replica));
        let undecided = self.mask_of(|voter| election.voted_for(voter, self.at).is_none());
        let election_quorum = self.quorum_sizes(election.vote_events[0].candidate).0;
        let can_win = self.mask_of(|candidate| {
            let available_votes = undecided
                & self.reachable[candidate as usize]
                & self.known_membership(candidate).members;
            let votes = self.voter_mask(election, candidate) | available_votes;
            candidates >> candidate & 1 == 1 && votes.count_ones() >= election_quorum
        });
        let max_reachable = self.reachable.iter().map(|set| set.count_ones()).max();
        let names = self.describe_replicas(candidates);
        let term = election.round;
        let (tone, headline, reason) = if max_reachable < Some(election_quorum) {
            let reachable = max_reachable.unwrap_or(0);
            let reason = format!(
                "An election needs a quorum of {election_quorum} votes, but a candidate can get at most {reachable}."
            );
            (Tone::Bad, "No leader: no election quorum".to_owned(), reason)
        } else if self.store.quorums.is_some() {
            let reason = format!(
                "{names} timed out and sent Paxos prepare requests. To become leader, a candidate needs promises from {election_quorum} of {} replicas.",
                self.reachable.len()
            );
            (Tone::Busy, "Phase 1: electing a leader".to_owned(), reason)
        } else if can_win == 0 && candidates.count_ones() > 1 {
            let timeouts =
                election.vote_events.iter().filter(|ballot| ballot.voter == ballot.candidate);
            let last_timeout = timeouts.map(|ballot| ballot.at).rfind(|at| *at <= self.at);
            let reason = format!(
                "{names} timed out within {}, before any vote request reached them. Each candidate voted for itself, so none can get {election_quorum} votes.",
                format_elapsed(election.started, last_timeout.unwrap_or(self.at))
            );
            (Tone::Bad, format!("Split vote in term {term}"), reason)
        } else {
            let reason = format!(
                "{names} timed out and requested votes. Each replica votes once per term; a leader needs {election_quorum} of {} votes.",
                self.known_membership(election.vote_events[0].candidate).members.count_ones()
            );
            (Tone::Busy, format!("Election in term {term}"), reason)
        };
        Caption::new(tone, headline, reason)
    }

    fn leaderless_caption(&self) -> Caption {
        let reason = if self.role_mask(ReplicaRole::PreCandidate) == 0 {
            "Without a leader, no heartbeats reset the replicas' election timers. The first replica to time out starts an election."
        } else {
            "A replica's election timer has expired. With pre-vote, a replica starts an election only if a majority would vote for it."
        };
        Caption::new(Tone::Busy, "No leader".to_owned(), reason.to_owned())
    }

    fn leader_caption(&self, leader: u32, members: &[Member]) -> Caption {
        let headline =
            format!("{} is the leader of {}", self.replica_name(leader), self.term_label(leader));
        let (tone, reason) = match self.check_can_commit(leader, members) {
            Err(None) => (Tone::Bad, self.describe_quorum(leader)),
            Ok(()) => {
                let reason = format!(
                    "A log entry commits when {} of {} replicas have stored it. The leader's messages reset the followers' election timers.",
                    self.quorum_sizes(leader).1,
                    self.known_membership(leader).members.count_ones()
                );
                (Tone::Good, reason)
            }
            Err(Some(follower)) => {
                let reason = format!(
                    "No new log entry can commit until {} catches up: this follower is needed for a quorum but is missing {} committed entries.",
                    self.replica_name(follower),
                    commit_lag(members, leader, follower)
                );
                (Tone::Bad, reason)
            }
        };
        Caption::new(tone, headline, reason)
    }

    /// The replicas that a leader reaches and that know of no higher term, itself included.
    fn follower_mask(&self, leader: u32) -> u16 {
        let term = |replica| self.store.elections.state_at(replica, self.at).term;
        self.reachable[leader as usize] & self.mask_of(|replica| term(replica) <= term(leader))
    }

    /// An error if a leader cannot commit, with the follower that must catch up first if that is the reason.
    pub(super) fn check_can_commit(
        &self,
        leader: u32,
        members: &[Member],
    ) -> Result<(), Option<u32>> {
        let reachable = self.follower_mask(leader);
        let lagging_mask =
            reachable & self.mask_of(|follower| commit_lag(members, leader, follower) > 0);
        if self.is_commit_quorum(leader, reachable & !lagging_mask) {
            return Ok(());
        }
        Err(self.is_commit_quorum(leader, reachable).then(|| lagging_mask.trailing_zeros()))
    }

    fn rival_leaders_caption(&self, leaders: u16) -> Caption {
        let leaders_with_quorum = leaders
            & self.mask_of(|leader| self.is_commit_quorum(leader, self.reachable[leader as usize]));
        let first_partition =
            self.reachable[leaders_with_quorum.trailing_zeros() as usize % self.reachable.len()];
        let count = leaders.count_ones();
        let (tone, headline) = if leaders_with_quorum & !first_partition == 0 {
            let active_count_text = if leaders_with_quorum == 0 { "none" } else { "only one" };
            (
                Tone::Busy,
                format!("{count} replicas act as leader, but {active_count_text} can commit"),
            )
        } else {
            (Tone::Bad, format!("Split brain: {} leaders commit", leaders_with_quorum.count_ones()))
        };
        let rivals = self.replicas().filter(|leader| leaders >> leader & 1 == 1);
        let reasons: Vec<_> = rivals.map(|leader| self.describe_quorum(leader)).collect();
        Caption::new(tone, headline, reasons.join(" "))
    }

    fn describe_quorum(&self, leader: u32) -> String {
        let reachable = self.follower_mask(leader);
        let members = self.known_membership(leader);
        let count =
            |set: u16| format!("{} of {}", (reachable & set).count_ones(), set.count_ones());
        let reached = match members.outgoing {
            0 => count(members.members),
            old => format!("{} old and {} new", count(old), count(members.members)),
        };
        let can = if self.is_commit_quorum(leader, reachable) { "can" } else { "cannot" };
        format!("{} reaches {reached} members and {can} commit.", self.replica_name(leader))
    }
}

/// The entries that a leader has committed and a follower lacks.
fn commit_lag(members: &[Member], leader: u32, follower: u32) -> u32 {
    let committed = members[leader as usize].commit_index;
    committed.saturating_sub(members[follower as usize].last_index)
}
