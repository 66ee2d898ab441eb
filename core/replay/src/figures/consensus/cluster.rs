//! Draws a cluster that elects a leader: its servers, their votes and their logs.

use netsplit_base::panel::Tone;
use netsplit_engine::vocabulary::{MessageKind, ReplicaRole};
use netsplit_scenario::cause::{Delay, Mechanism};

use super::elections::Election;
use super::leaders::{HIGHLIGHT_DURATION, StoreView};
use super::{Consensus, network, policies};
use crate::figures::appends::{Append, WritePath};
use crate::figures::causes::{CauseKey, effect_with_cause};
use crate::figures::cursor::{Cursor, playback_second};
use crate::figures::drawing::{Card, Content, Drawing, Label, LogTable, Row, Style};
use crate::figures::marks::slow_disk;
use crate::figures::system::cards;

/// The number of log indexes shown, and the maximum number of them after the index in focus.
const LOG_COLUMNS: u32 = 10;
const COLUMNS_AFTER_FOCUS: u32 = 4;

/// The logs scroll by this many indexes at a time, so that a new entry fills an empty cell.
const SCROLL_STEP: u32 = 4;

struct ClusterPainter<'a> {
    view: &'a StoreView<'a>,
    cursor: &'a Cursor<'a>,
    state: &'a Consensus,
    /// The election in progress.
    election: Option<&'a Election>,
    /// The working leader of the highest term.
    leader: Option<u32>,
    /// The highest index that any replica has committed so far.
    max_commit_index: u32,
}

pub(super) fn draw(view: &StoreView<'_>, cursor: &Cursor<'_>, state: &Consensus) -> Drawing {
    let store = view.store;
    let at = cursor.at;
    let leaders = view.role_mask(ReplicaRole::Leader);
    let leaders = view.replicas().filter(|replica| leaders >> replica & 1 == 1);
    let cluster = ClusterPainter {
        view,
        cursor,
        state,
        election: store
            .elections
            .latest_started(at)
            .filter(|_| view.role_mask(ReplicaRole::Candidate) != 0),
        leader: leaders.clone().max_by_key(|leader| store.elections.state_at(*leader, at).term),
        max_commit_index: store.logs.commit_index(at),
    };
    let path = cursor
        .focused_request()
        .and_then(|request| store.appends.write_path(cursor.recording, request, at));
    let active_write = path.as_ref().filter(|path| cluster.is_in_progress(path));
    let table = cluster.log_table(active_write);
    let mut drawing = Drawing {
        callout: cluster.callout(active_write),
        callout_cause: view.lasting_vacancy().map(|reason| {
            CauseKey::of(Mechanism::NoLeader(reason).at(store.processes.start), &cursor.plan.shape)
        }),
        cards: view.replicas().map(|replica| cluster.server_card(replica, table.first)).collect(),
        is_cluster: true,
        logs: table,
        ..Drawing::default()
    };
    let votes: Vec<_> = view.replicas().map(|voter| cluster.voted_for(voter)).collect();
    network::add_to_drawing(&mut drawing, cursor, &store.processes, &votes, active_write);
    policies::tag_leaders(view, cursor, &mut drawing);
    let committers =
        leaders.filter(|leader| view.check_can_commit(*leader, &state.members).is_ok());
    let sides: Vec<_> = committers.map(|leader| drawing.cards[leader as usize].side).collect();
    for card in &mut drawing.cards {
        card.is_cut_off = card.side > 1 && !sides.contains(&card.side);
    }
    // A stuck write has no messages to step through, so the election or catch-up messages are kept instead.
    if let Some(path) =
        active_write.filter(|path| path.committed.since(path.entry.at) < store.max_timeout)
    {
        (drawing.focus, drawing.messages) = (cursor.focus, path.messages(cursor.plan));
    }
    drawing
}

impl ClusterPainter<'_> {
    fn process_of(&self, replica: u32) -> u32 {
        self.view.store.processes.start + replica
    }

    /// True from just before a write's request until just after it.
    fn is_in_progress(&self, path: &WritePath) -> bool {
        let request = &self.cursor.recording.operations[path.request as usize];
        let at = self.cursor.at;
        let margin = self.view.store.max_timeout.scaled(0.25);
        request.arrived <= at + margin && at.since(request.completed) <= margin
    }

    /// The candidate that a replica voted for, unless that candidacy has ended.
    fn voted_for(&self, voter: u32) -> Option<u32> {
        let candidates = self.view.role_mask(ReplicaRole::Candidate);
        self.election?
            .voted_for(voter, self.cursor.at)
            .filter(|choice| candidates >> choice & 1 == 1)
    }

    /// The votes that have reached a candidate, and its own.
    fn votes_received(&self, election: &Election, candidate: u32) -> u32 {
        let traffic = &self.view.store.appends.traffic;
        let kinds = [MessageKind::Granted, MessageKind::Promise];
        let granted = election
            .vote_events
            .iter()
            .filter(|ballot| ballot.candidate == candidate && ballot.granted);
        let arrived = granted.filter(|ballot| {
            let ends = [ballot.voter, candidate].map(|replica| self.process_of(replica));
            traffic.last_arrived(ends, &kinds, (ballot.at, self.cursor.at)).is_some()
        });
        arrived.fold(1_u32 << candidate, |voters, ballot| voters | 1 << ballot.voter).count_ones()
    }

    /// True between the start of a candidacy and its requests for votes, which wait for the candidate's own vote to be durable.
    fn is_saving_vote(&self, candidate: u32) -> bool {
        let (store, at) = (self.view.store, self.cursor.at);
        let state = store.elections.state_at(candidate, at);
        let requests = store.processes.clone().filter_map(|peer| {
            let ends = [self.process_of(candidate), peer];
            store.appends.traffic.first_sent(
                ends,
                &[MessageKind::Vote],
                (state.since, at + store.max_timeout),
            )
        });
        let first = requests.map(|request| request.sent).min();
        first.is_some_and(|sent| {
            at < sent && store.elections.state_at(candidate, sent).since == state.since
        })
    }

    fn entry(&self, replica: u32, index: u32) -> Option<Append> {
        let latest =
            self.view.store.appends.latest_append(self.process_of(replica), index, self.cursor.at);
        latest.filter(|_| index <= self.state.members[replica as usize].last_index)
    }

    /// The replicas whose logs hold an entry.
    fn replicas_with_entry(&self, entry: Append) -> u16 {
        self.view.mask_of(|replica| {
            self.entry(replica, entry.index).is_some_and(|held| held.term == entry.term)
        })
    }

    /// The leader's first entry that is not committed.
    fn first_uncommitted(&self) -> Option<Append> {
        self.entry(self.leader?, self.max_commit_index + 1)
    }

    /// The entries that replicas have just overwritten, the latest first.
    fn recently_overwritten(&self) -> impl Iterator<Item = &Append> {
        let all = &self.view.store.appends.overwritten;
        let at = self.cursor.at;
        let past = all[..all.partition_point(|entry| entry.at <= at)].iter();
        past.rev().take_while(move |entry| at - entry.at < HIGHLIGHT_DURATION)
    }

    fn log_table(&self, path: Option<&WritePath>) -> LogTable {
        let state = self.state;
        let longest_log =
            state.members.iter().map(|member| member.log.len() as u32).max().unwrap_or(0);
        let end =
            (state.first_index + longest_log).min(state.focus_index + 1 + COLUMNS_AFTER_FOCUS);
        let followed_entry = path.map(|path| path.entry).filter(|entry| entry.at <= self.cursor.at);
        let marked_entry = followed_entry
            .or(self.first_uncommitted().filter(|_| !self.cursor.is_playing && path.is_none()));
        let appends = &self.view.store.appends;
        LogTable {
            is_hidden: !appends.has_writes && appends.overwritten.is_empty(),
            first: end
                .saturating_sub(LOG_COLUMNS)
                .next_multiple_of(SCROLL_STEP)
                .max(state.first_index),
            epoch: self.view.epoch_word().to_owned(),
            marked: marked_entry.map(|entry| {
                let is_committed = path.is_some_and(|path| path.committed <= self.cursor.at);
                let style = if is_committed { Style::Good } else { Style::Active };
                let voters = self.view.known_voters(entry.process - self.process_of(0));
                let holders = self.replicas_with_entry(entry) & voters;
                let replication_text =
                    format!("on {} of {}", holders.count_ones(), voters.count_ones());
                (entry.index, style.label(replication_text))
            }),
        }
    }

    fn server_card(&self, replica: u32, first_index: u32) -> Card {
        let member = &self.state.members[replica as usize];
        let process = self.process_of(replica);
        let status = cards::fault_status(self.cursor, process).0;
        let hears_leader =
            self.view.reachable[replica as usize] & self.view.role_mask(ReplicaRole::Leader) != 0;
        // A timer that runs out faster would flicker with each heartbeat.
        let is_timer_slow = self.view.store.max_timeout >= playback_second(self.cursor.plan) * 2;
        // Terms are numbered from the first election on.
        let has_term = self.view.store.elections.state_at(replica, self.cursor.at).term > 0;
        Card {
            id: member.id.clone(),
            name: status.style.label(&member.name),
            tag: Style::from(member.tone).label(&member.role),
            timer: member.timer.filter(|_| is_timer_slow || !hears_leader),
            rows: vec![self.log_row(replica, first_index)],
            notes: vec![
                Style::Plain.label(if has_term { &member.term } else { "" }),
                self.role_note(replica),
                self.log_note(replica),
                Style::Active.label(slow_disk(self.cursor, process).unwrap_or_default()),
            ],
            status,
            is_down: cards::is_down(self.cursor, process),
            ..Card::default()
        }
    }

    fn role_note(&self, replica: u32) -> Label {
        let view = self.view;
        let members = &self.state.members;
        match (members[replica as usize].tone, self.election) {
            (Tone::Good, _) => match view.check_can_commit(replica, members) {
                Ok(()) if view.reachable[replica as usize] == view.mask_of(|_| true) => {
                    Label::default()
                }
                Ok(()) => Style::Good.label(format!("has {}", view.quorum_word())),
                Err(None) => Style::Bad.label(format!("no {}", view.quorum_word())),
                Err(Some(_)) => Style::Bad.label("stalled"),
            },
            (Tone::Busy, Some(_)) if self.is_saving_vote(replica) => {
                Style::Waiting.label("waits for disk")
            }
            (Tone::Busy, Some(election)) if self.voted_for(replica) == Some(replica) => {
                let election_quorum = view.quorum_sizes(replica).0;
                Style::Waiting.label(format!(
                    "{} of {election_quorum} votes",
                    self.votes_received(election, replica).min(election_quorum)
                ))
            }
            (Tone::Plain, _) => self.voted_for(replica).map_or_else(Label::default, |choice| {
                Style::Good.label(format!("votes for {}", choice + 1))
            }),
            _ => Label::default(),
        }
    }

    fn log_note(&self, replica: u32) -> Label {
        let logs = &self.view.store.logs;
        let lag = logs.missing_entries(self.cursor.recording, replica as usize, self.cursor.at);
        match self.recently_overwritten().find(|entry| entry.process == self.process_of(replica)) {
            Some(entry) => Style::Bad.label(format!(
                "lost entry {} of {} {}",
                entry.index,
                self.view.epoch_word(),
                entry.term
            )),
            None if lag >= LOG_COLUMNS - SCROLL_STEP => {
                Style::Waiting.label(format!("{lag} entries behind"))
            }
            None => Label::default(),
        }
    }

    fn log_row(&self, replica: u32, first_index: u32) -> Row {
        let mut row = Row { content: Content::Log, ..Row::default() };
        for index in first_index..first_index + LOG_COLUMNS {
            let entry = self.state.members[replica as usize]
                .log
                .get((index - self.state.first_index) as usize);
            row.terms.push(entry.map_or(0, |(term, _)| *term));
            row.chips.push(entry.map_or_else(Label::default, |&(term, tone)| {
                let style = match tone {
                    // A replica that is down has no commit index.
                    Tone::Plain if index <= self.max_commit_index => Style::Good,
                    Tone::Plain => Style::Waiting,
                    tone => tone.into(),
                };
                style.label(term.to_string())
            }));
        }
        row
    }

    fn callout(&self, path: Option<&WritePath>) -> Label {
        let view = self.view;
        let caption = &self.state.caption;
        let headline = Style::from(caption.tone).label(&caption.headline);
        let Some(leader) =
            self.leader.filter(|_| view.role_mask(ReplicaRole::Leader).is_power_of_two())
        else {
            return headline;
        };
        if let Err(follower) = view.check_can_commit(leader, &self.state.members) {
            let cause = follower
                .map(|follower| Mechanism::Spent(Delay::FollowerLag).at(self.process_of(follower)));
            return match view.leaderless_headline().filter(|_| cause.is_none()) {
                Some((tone, headline)) => Style::from(tone).label(headline),
                None => {
                    Style::Bad.label(effect_with_cause(self.cursor.plan, "No write commits", cause))
                }
            };
        }
        let term = view.store.elections.state_at(leader, self.cursor.at).term;
        let old_term_entry = self.first_uncommitted().filter(|entry| {
            view.store.quorums.is_none()
                && entry.term < term
                && view.is_commit_quorum(leader, self.replicas_with_entry(*entry))
        });
        if let Some(path) = path.filter(|path| path.entry.term == term) {
            self.write_stage_label(leader, path)
        } else if let Some(entry) = self.recently_overwritten().next() {
            Style::Bad.label(format!(
                "Entry {} of {} {} is overwritten",
                entry.index,
                view.epoch_word(),
                entry.term
            ))
        } else if let Some(entry) = old_term_entry {
            Style::Waiting.label(format!(
                "Entry {} is on a majority, but its term is too old to commit",
                entry.index
            ))
        } else {
            headline
        }
    }

    /// The stage that a write has reached.
    fn write_stage_label(&self, leader: u32, path: &WritePath) -> Label {
        let at = self.cursor.at;
        let index = path.entry.index;
        let holders = self.replicas_with_entry(path.entry);
        let quorum = self.view.quorum_word();
        if path.committed <= at {
            return Style::Good
                .label(format!("A {quorum} has acknowledged: the write is committed"));
        }
        Style::Active.label(if at < path.entry.at {
            "The client sends a write".to_owned()
        } else if self.view.is_commit_quorum(leader, holders) {
            format!("A {quorum} has entry {index}; the leader awaits their acks")
        } else {
            format!("The leader appends the write as entry {index} and replicates it")
        })
    }
}
