//! Tags each Raft leader with the settings that its messages do not show: its lease, its local reads, and the small batches that a follower waits for.

use netsplit_base::params::counted;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::kernel::Effect;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::vocabulary::{MessageKind, ReplicaRole};
use netsplit_machines::consensus::raft::ReadMode;

use super::leaders::StoreView;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Drawing, Tag};
use crate::figures::marks::duration;

/// The default `batch`. A larger one rarely limits a follower.
const USUAL_BATCH: u32 = 64;

/// A healthy follower may lack this many entries, which are in flight.
const USUAL_LAG: u32 = 10;

pub(super) fn tag_leaders(view: &StoreView<'_>, cursor: &Cursor<'_>, drawing: &mut Drawing) {
    let first = view.store.processes.start;
    let node = usize::from(cursor.plan.shape.processes[first as usize].node);
    let settings = &cursor.plan.settings[0].nodes[node];
    let Some(RaftSettings { parameters: raft, .. }) = settings.machine_as() else { return };
    let lag =
        |replica| view.store.logs.missing_entries(cursor.recording, replica as usize, cursor.at);
    let limits_catch_up = raft.max_batch < USUAL_BATCH
        && view.replicas().any(|replica| lag(replica) > raft.max_batch.max(USUAL_LAG));
    let leaders = view.role_mask(ReplicaRole::Leader);
    for leader in view.replicas().filter(|replica| leaders >> replica & 1 == 1) {
        let texts = [
            raft.lease.map(|lease| lease_text(view, cursor, leader, lease)),
            (raft.read_mode == ReadMode::LeaderLocal).then(|| "local reads".to_owned()),
            limits_catch_up.then(|| format!("{} per batch", counted(raft.max_batch, "entry"))),
        ];
        let process = &cursor.plan.shape.topology.processes[(first + leader) as usize];
        for text in texts.into_iter().flatten() {
            Tag::add(&mut drawing.tags, &[(&process.name, &process.label)], &text);
        }
    }
}

/// A lease counts from before a majority's acks, so a leader without recent acks certainly has none.
fn lease_text(view: &StoreView<'_>, cursor: &Cursor<'_>, leader: u32, lease: Span) -> String {
    let first = view.store.processes.start;
    let longest = lease.scaled(1.0 / slowest_clock_rate(cursor, first + leader));
    let recent = (Instant(cursor.at.0.saturating_sub(longest.0)), cursor.at);
    let has_acknowledged = |follower: u32| {
        let kinds = [MessageKind::Acknowledge, MessageKind::Mismatch];
        let ends = [first + follower, first + leader];
        view.store.appends.traffic.last_arrived(ends, &kinds, recent).is_some()
    };
    let quorum = view.mask_of(|replica| replica == leader || has_acknowledged(replica));
    if view.store.is_traced && !view.is_commit_quorum(leader, quorum) {
        return "no lease".to_owned();
    }
    format!("{} lease", duration((lease.as_secs() * 1e3).round() / 1e3))
}

/// The lowest rate at which the clock of a process has run so far.
fn slowest_clock_rate(cursor: &Cursor<'_>, process: u32) -> f64 {
    let faults = (0..).zip(&cursor.plan.faults).filter(|(_, fault)| fault.from <= cursor.at);
    let rates = faults.filter_map(|(index, fault)| {
        let Some(Effect::Clock { rate, .. }) = fault.effect else { return None };
        let resolved =
            cursor.recording.resolved_targets.iter().find(|target| target.fault == index);
        let processes = resolved.map_or(&fault.processes, |target| &target.processes);
        processes.contains(&process).then_some(rate)
    });
    rates.fold(1.0, f64::min)
}
