//! The driver of one replica: it feeds messages and timers to Raft, and executes the outputs in order.

use crate::network::{self, Caller, Peers};
use crate::timers::{Event, Timers};
use crate::wal::Wal;
use crate::{NODES, Result};
use netsplit_base::machine::Output;
use netsplit_machines::consensus::ClientCommand;
use netsplit_machines::consensus::key_value::{Command, KeyValue};
use netsplit_machines::consensus::raft::{
    Durable, Index, Input, Members, Parameters, Raft, RaftMessage, Role, Timer,
};
use serde::{Deserialize, Serialize};
use std::path::Path;

type Replica = Raft<Command, KeyValue, Caller>;

#[derive(Serialize, Deserialize)]
pub(crate) enum Packet {
    Peer(u32, RaftMessage<Command, KeyValue>),
    Client(ClientCommand<Command, u32>),
    Status,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Status {
    pub(crate) is_leader: bool,
    pub(crate) applied: Index,
    pub(crate) compacted: Index,
    pub(crate) has_received_snapshot: bool,
    pub(crate) state: KeyValue,
}

pub(crate) fn serve(folder: &Path, node_id: u32) -> Result {
    let parameters =
        Parameters { pre_vote: true, snapshot_after: Some(8), ..Parameters::default() };
    let (mut wal, log) = Wal::open(folder, node_id)?;
    let mut timers = Timers::new();
    let mut peers = Peers::default();
    let mut out = Vec::new();
    let durable = Durable::restored(&log);
    let mut raft = Replica::recover(node_id, Members::first(NODES), parameters, durable, &mut out);
    let inbox = network::listen(folder, node_id)?;
    let mut has_received_snapshot = false;
    loop {
        let mut records = 0;
        for output in out.drain(..) {
            match output {
                Output::Persist(record) => {
                    wal.append(&record)?;
                    records += 1;
                }
                Output::Send { to, message } => {
                    peers.send(folder, to, &Packet::Peer(node_id, message));
                }
                Output::Reply { request, answer } => request.reply(&answer),
                Output::SetTimer { timer, min, max } => {
                    let backoff_factor = backoff(&raft, timer);
                    timers.set(timer, min * backoff_factor, max * backoff_factor);
                }
                Output::CancelTimer(timer) => timers.cancel(timer),
            }
        }
        if records > 0 {
            raft.step(timers.now(), Input::Persisted { records }, &mut out);
            continue;
        }
        let input = match timers.wait(&inbox)? {
            Event::Timer(timer) => Input::Timer(timer),
            Event::Message((Packet::Peer(from, message), _)) => {
                has_received_snapshot |= matches!(message, RaftMessage::InstallSnapshot { .. });
                Input::Received { from, message }
            }
            Event::Message((Packet::Client(command), request)) => {
                Input::Request { request, command }
            }
            Event::Message((Packet::Status, caller)) => {
                caller.reply(&Status {
                    is_leader: raft.role() == Role::Leader,
                    applied: raft.last_applied(),
                    compacted: raft.log().start().index,
                    has_received_snapshot,
                    state: raft.state().clone(),
                });
                continue;
            }
        };
        raft.step(timers.now(), input, &mut out);
    }
}

/// Lengthens the election timeout with each term that commits nothing, so that an election succeeds even if a sync outlasts the timeout.
fn backoff(raft: &Replica, timer: Timer) -> u64 {
    let log = raft.log();
    let index = raft.commit_index();
    let committed_term = log.get(index).map_or(log.start().term, |entry| entry.term);
    match timer {
        Timer::Election => (raft.term() - committed_term).max(1),
        Timer::Heartbeat | Timer::Quorum => 1,
    }
}
