//! Coordinator: sends each request to the replicas of its key, and replies once a quorum has responded.
//!
//! ```text
//! read:   READING --R values--> [WRITING BACK --W have it-->] answer --> [REPAIRING --all N, or timeout-->]
//! write:  [ASKING --R values-->] WRITING --W have it--> answer --> [SPREADING --all N, or timeout-->]
//! ```
//!
//! In a sloppy quorum, a spare's response counts in place of an unreachable replica's.
//!
//! The coordinator's state is volatile. A crash loses the operations in flight, and their clients get no reply.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::random::{RandomKey, mix64};
use netsplit_base::time::Instant;

use super::phase::Phase;
use super::spare_assignments::{Reachability, SpareAssignments};
use super::{
    Output, QuorumMessage, QuorumReply, QuorumSettings, QuorumVariants, Ring, Round, Timer,
    Version, Versioned,
};

/// An operation in progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct PendingOperation<T> {
    request: T,
    coordinator: u32,
    key: u32,
    /// Timestamp of the newest version that the user has seen; 0 if none.
    session_timestamp: u64,
    phase: Phase,
    settings: QuorumSettings,
    ring: Ring,
    /// The replicas to which a routed read has not been sent yet, nearest first.
    uncontacted_replicas: Vec<u32>,
    /// The version that each replica has reported.
    reported_versions: SortedMap<u32, Option<Versioned>>,
    /// Replicas that have the version being written.
    up_to_date_replicas: SortedSet<u32>,
    /// Spares that stand in for replicas in this phase.
    spare_assignments: SpareAssignments,
}

impl<T> PendingOperation<T> {
    fn newest_version(&self) -> Option<Versioned> {
        self.reported_versions.values().copied().max().flatten()
    }

    /// Timestamp of the newest version that replicas have reported.
    fn newest_timestamp(&self) -> u64 {
        self.newest_version().map_or(0, |copy| copy.version.timestamp)
    }

    fn has_read_quorum(&self) -> bool {
        self.count_towards_quorum(self.reported_versions.keys()) >= self.settings.read
    }

    fn has_write_quorum(&self) -> bool {
        self.count_towards_quorum(self.up_to_date_replicas.iter()) >= self.settings.write
    }

    /// How many of `replicas` count towards the quorum, which may be local to a region.
    fn count_towards_quorum<'a>(&self, replicas: impl Iterator<Item = &'a u32>) -> u32 {
        let regions = &self.settings.regions;
        let in_region =
            replicas.filter(|replica| regions.share_region(**replica, self.coordinator));
        in_region.count() as u32
    }

    /// If the store uses hints, the version that must still reach all N replicas or be stored as a hint.
    fn version_to_hand_off(&self, keeps_hints: bool) -> Option<Versioned> {
        match self.phase {
            Phase::Writing(copy) => (keeps_hints || self.settings.spares > 0).then_some(copy),
            Phase::Reading
            | Phase::WritingBack(_)
            | Phase::Repairing
            | Phase::Asking { .. }
            | Phase::Spreading(_) => None,
        }
    }

    /// The replicas that have not responded in this phase, either directly or through a spare.
    fn pending_replicas(&self) -> Vec<u32> {
        let is_writing = self.phase.version_to_write().is_some();
        let has_responded = |replica: &u32| {
            if is_writing {
                self.up_to_date_replicas.contains(replica)
            } else {
                self.reported_versions.contains_key(replica)
            }
        };
        let key_replicas = self.ring.replicas_of(self.key);
        key_replicas.filter(|replica| !has_responded(replica)).collect()
    }
}

impl<T: Clone> PendingOperation<T> {
    fn start_writing(&mut self, round: Round, copy: Versioned, out: &mut Vec<Output<T>>) {
        // Replicas acknowledge an older version without storing it, so such a write would be lost silently.
        debug_assert!(
            copy.version.timestamp > self.newest_timestamp().max(self.session_timestamp),
            "a write supersedes every version that it has observed"
        );
        self.phase = Phase::Writing(copy);
        self.write_all(round, copy, out);
    }

    /// Completes a read that has R responses. Returns true if a write-back or read repair follows.
    fn complete_read(&mut self, round: Round, out: &mut Vec<Output<T>>) -> bool {
        let newest = self.newest_version();
        debug_assert_eq!(self.phase, Phase::Reading, "a read completes once");
        debug_assert!(self.has_read_quorum());
        // The newest version may belong to an unfinished write. Unless W replicas have it, a later read could return an older one.
        if self.settings.write_back
            && let Some(copy) = newest
        {
            let up_to_date = self.reported_versions.iter().filter(|(_, held)| **held == newest);
            self.up_to_date_replicas = up_to_date.map(|(replica, _)| *replica).collect();
            if !self.has_write_quorum() {
                self.phase = Phase::WritingBack(copy);
                self.write_all(round, copy, out);
                return true;
            }
        }
        self.reply(QuorumReply::Value(newest), out);
        self.phase = Phase::Repairing;
        self.settings.read_repair && self.read_repair(round, out)
    }

    /// Sends the newest version to replicas that are behind. Returns true if a contacted replica has not responded yet.
    fn read_repair(&mut self, round: Round, out: &mut Vec<Output<T>>) -> bool {
        let newest = self.newest_version();
        let key = self.key;
        if let Some(copy) = newest {
            let stale_replicas =
                self.reported_versions.iter_mut().filter(|(_, version)| **version < newest);
            for (to, version) in stale_replicas {
                *version = newest;
                let message = QuorumMessage::Write { round, key, copy };
                out.push(Output::Send { to: *to, message });
            }
        }
        ((self.reported_versions.len() + self.uncontacted_replicas.len()) as u32)
            < self.settings.replicas
    }

    /// The replicas that the read is sent to.
    fn contacted_replicas(&self) -> impl Iterator<Item = u32> {
        self.ring
            .replicas_of(self.key)
            .filter(|replica| !self.uncontacted_replicas.contains(replica))
    }

    /// Requests the versions of up to `count` more replicas.
    fn read_more_replicas(&mut self, count: usize, round: Round, out: &mut Vec<Output<T>>) {
        let message = QuorumMessage::Read { round, key: self.key };
        let next_replicas =
            self.uncontacted_replicas.drain(..count.min(self.uncontacted_replicas.len()));
        out.extend(next_replicas.map(|to| Output::Send { to, message }));
    }

    /// Sends a version to all replicas that are not known to have it.
    fn write_all(&self, round: Round, copy: Versioned, out: &mut Vec<Output<T>>) {
        let key = self.key;
        let message = QuorumMessage::Write { round, key, copy };
        let recipients =
            self.ring.replicas_of(key).filter(|to| !self.up_to_date_replicas.contains(to));
        out.extend(recipients.map(|to| Output::Send { to, message }));
    }

    /// Sends the request to a spare for each unreachable replica.
    fn send_to_spares(
        &mut self,
        round: Round,
        reachability: &Reachability,
        out: &mut Vec<Output<T>>,
    ) {
        let unanswered = self.pending_replicas().into_iter();
        for home in unanswered.filter(|home| reachability.is_unreachable(*home)) {
            let Some(to) = self.spare_assignments.assign_spare(home, reachability, &self.settings)
            else {
                continue;
            };
            let key = self.key;
            let message = match self.phase.version_to_write() {
                None => QuorumMessage::Read { round, key },
                Some(copy) => QuorumMessage::Hint { round, home, key, copy },
            };
            out.push(Output::Send { to, message });
        }
    }

    fn reply(&self, answer: QuorumReply, out: &mut Vec<Output<T>>) {
        let request = self.request.clone();
        out.push(Output::Reply { request, answer });
    }
}

/// A write that some replicas have not acknowledged in time.
pub(super) struct MissedWrite {
    pub(super) key: u32,
    pub(super) versioned_value: Versioned,
    pub(super) replicas: Vec<u32>,
}

/// State of a coordinator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Coordinator<T> {
    settings: QuorumSettings,
    version_generator: VersionGenerator,
    reachability: Reachability,
    /// The operation ID (round) that the next operation will get.
    next_round: Round,
    pub(super) operations: SortedMap<Round, PendingOperation<T>>,
    /// Breaks the ties of read routing. Without it, the operation ID does.
    pub(super) routing_key: Option<RandomKey>,
}

/// Generates increasing versions for this coordinator's writes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct VersionGenerator {
    coordinator_id: u32,
    /// The latest timestamp, so that simultaneous writes get different versions.
    last_timestamp: u64,
}

impl VersionGenerator {
    /// A version newer than both `latest` and every version generated before.
    fn next(&mut self, now: Instant, round: Round, latest: u64) -> Version {
        self.last_timestamp = now.0.max(self.last_timestamp + 1).max(latest + 1);
        Version { timestamp: self.last_timestamp, coordinator: self.coordinator_id, round }
    }
}

impl<T: Clone> Coordinator<T> {
    pub(super) fn new(settings: QuorumSettings, me: u32, incarnation: u32) -> Self {
        let number = 0;
        Self {
            settings,
            version_generator: VersionGenerator { coordinator_id: me, last_timestamp: 0 },
            reachability: Reachability::default(),
            next_round: Round { incarnation, number },
            operations: SortedMap::new(),
            routing_key: None,
        }
    }

    pub(super) fn configure(&mut self, settings: QuorumSettings) {
        self.settings = settings;
    }

    pub(super) fn in_flight_count(&self) -> u64 {
        self.operations.len() as u64
    }

    /// Marks a process as reachable.
    pub(super) fn mark_reachable(&mut self, now: Instant, process: u32) {
        let QuorumVariants { read_routing, fail_fast_after, .. } = self.settings.variants;
        if self.settings.spares > 0 || read_routing.is_some() || fail_fast_after.is_some() {
            self.reachability.mark_reachable(now, process);
        }
    }

    /// Starts a read. `key_and_seen` is the key and the session's last seen timestamp.
    pub(super) fn read(
        &mut self,
        now: Instant,
        request: T,
        key_and_seen: (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        let mut operation = self.new_operation(request, key_and_seen, Phase::Reading);
        if self.refuse_if_unavailable(now, &operation, out) {
            return;
        }
        let round = self.start_round(out);
        self.request_versions(now, round, &mut operation, out);
        self.operations.insert(round, operation);
        self.fall_back_to_spares(round, out);
    }

    /// Starts a write. `key_and_seen` is the key and the session's last seen timestamp.
    pub(super) fn write(
        &mut self,
        now: Instant,
        request: T,
        key_and_seen: (u32, u64),
        value: u32,
        out: &mut Vec<Output<T>>,
    ) {
        let mut operation = self.new_operation(request, key_and_seen, Phase::Asking { value });
        if self.refuse_if_unavailable(now, &operation, out) {
            return;
        }
        let round = self.start_round(out);
        if self.settings.read_before_write {
            self.request_versions(now, round, &mut operation, out);
        } else {
            let version = self.version_generator.next(now, round, operation.session_timestamp);
            operation.start_writing(round, Versioned { version, value }, out);
        }
        self.operations.insert(round, operation);
        self.fall_back_to_spares(round, out);
    }

    /// Fails a new operation if too few of its replicas are up, and returns true. Such a write is stored nowhere.
    fn refuse_if_unavailable(
        &mut self,
        now: Instant,
        operation: &PendingOperation<T>,
        out: &mut Vec<Output<T>>,
    ) -> bool {
        let Some(down_after) = self.settings.variants.fail_fast_after else {
            return false;
        };
        let key = operation.key;
        let is_read = operation.phase == Phase::Reading;
        let (down, up): (Vec<_>, Vec<_>) = (operation.ring.replicas_of(key))
            .partition(|replica| self.reachability.is_overdue(now, *replica, down_after));
        let QuorumSettings { read, write, read_before_write, .. } = self.settings;
        let needed = if is_read { read } else { write.max(read * u32::from(read_before_write)) };
        let answered = operation.count_towards_quorum(up.iter());
        if answered >= needed {
            // A routed read awaits only the replicas that it goes to.
            if !is_read || self.settings.variants.read_routing.is_none() {
                for replica in &up {
                    self.reachability.await_response(now, *replica);
                }
            }
            return false;
        }
        operation.reply(QuorumReply::Unavailable { answered, needed }, out);
        let message = QuorumMessage::Read { round: self.next_round, key };
        self.next_round.number += 1;
        out.extend(down.into_iter().map(|to| Output::Send { to, message }));
        true
    }

    /// Requests the key's version from all of its replicas, or from the R nearest live replicas if read routing is enabled.
    fn request_versions(
        &mut self,
        now: Instant,
        round: Round,
        operation: &mut PendingOperation<T>,
        out: &mut Vec<Output<T>>,
    ) {
        let key = operation.key;
        let me = operation.coordinator;
        if let Some(routing) = self.settings.variants.read_routing {
            let is_up =
                |replica: &u32| !self.reachability.is_overdue(now, *replica, routing.down_after);
            let mut live_replicas: Vec<_> = operation.ring.replicas_of(key).filter(is_up).collect();
            let operation_id = u64::from(me) << 32 | u64::from(round.number);
            let salt = mix64(self.routing_key.take().map_or(operation_id, RandomKey::as_u64));
            routing.sort_nearest_first(&mut live_replicas, me, salt, &self.settings.regions);
            operation.uncontacted_replicas =
                live_replicas.split_off(live_replicas.len().min(self.settings.read as usize));
            for replica in live_replicas {
                self.reachability.await_response(now, replica);
            }
            if let Some(delay) = routing.speculate_after
                && !operation.uncontacted_replicas.is_empty()
            {
                let is_write_phase = false;
                out.push(Output::timer(Timer::Silence { round, writes: is_write_phase }, delay));
            }
        }
        let message = QuorumMessage::Read { round, key };
        out.extend(operation.contacted_replicas().map(|to| Output::Send { to, message }));
    }

    /// Handles a replica's read response.
    pub(super) fn handle_read_response(
        &mut self,
        now: Instant,
        from: u32,
        round: Round,
        copy: Option<Versioned>,
        out: &mut Vec<Output<T>>,
    ) {
        // Ignore a late response to a completed operation.
        let Some(operation) = self.operations.get_mut(&round) else {
            return;
        };
        let Some(from) = operation.spare_assignments.replica_for(from, operation.ring) else {
            return;
        };
        let phase = operation.phase;
        let stays_open = match phase {
            Phase::Reading => {
                operation.reported_versions.insert(from, copy);
                // A session must not read an older version than before.
                let can_answer = operation.has_read_quorum()
                    && operation.newest_timestamp() >= operation.session_timestamp;
                if !can_answer && operation.has_read_quorum() {
                    operation.read_more_replicas(usize::MAX, round, out);
                }
                !can_answer || operation.complete_read(round, out)
            }
            Phase::Repairing => {
                // A replica that answers twice was repaired the first time.
                operation.reported_versions.entry(from).or_insert(copy);
                operation.read_repair(round, out)
            }
            Phase::Asking { value } => {
                operation.reported_versions.insert(from, copy);
                if operation.has_read_quorum() {
                    let latest_timestamp =
                        operation.newest_timestamp().max(operation.session_timestamp);
                    let version = self.version_generator.next(now, round, latest_timestamp);
                    operation.start_writing(round, Versioned { version, value }, out);
                }
                true
            }
            Phase::WritingBack(_) | Phase::Writing(_) | Phase::Spreading(_) => true,
        };
        let phase_changed = operation.phase != phase;
        if !stays_open {
            self.finish_operation(round, out);
        } else if phase_changed {
            operation.spare_assignments = SpareAssignments::default();
            self.fall_back_to_spares(round, out);
        }
    }

    /// Handles a replica's write acknowledgement.
    pub(super) fn handle_write_ack(&mut self, from: u32, round: Round, out: &mut Vec<Output<T>>) {
        let Some(operation) = self.operations.get_mut(&round) else {
            return;
        };
        let answer = match operation.phase {
            Phase::WritingBack(copy) => Some(QuorumReply::Value(Some(copy))),
            Phase::Writing(copy) => Some(QuorumReply::Written(copy.version)),
            // Repairs need no acknowledgement.
            Phase::Reading | Phase::Repairing | Phase::Asking { .. } | Phase::Spreading(_) => None,
        };
        // Count replicas, not messages: a duplicate, or a replica and its spare, must not count twice towards W.
        if let Some(index) = operation.spare_assignments.replica_for(from, operation.ring) {
            operation.up_to_date_replicas.insert(index);
        }
        let answer = answer.filter(|_| operation.has_write_quorum());
        if let Some(answer) = answer {
            operation.reply(answer, out);
            let Some(copy) =
                operation.version_to_hand_off(self.settings.variants.coordinator_hints)
            else {
                return self.finish_operation(round, out);
            };
            operation.phase = Phase::Spreading(copy);
        }
        let is_fully_replicated =
            operation.up_to_date_replicas.len() as u32 == operation.settings.replicas;
        if matches!(operation.phase, Phase::Spreading(_)) && is_fully_replicated {
            self.finish_operation(round, out);
        }
    }

    /// Ends an operation that has timed out. Returns the operation's write if this coordinator must store hints for it.
    pub(super) fn handle_timeout(
        &mut self,
        round: Round,
        out: &mut Vec<Output<T>>,
    ) -> Option<MissedWrite> {
        let operation = self.operations.remove(&round)?;
        let QuorumSettings { read, write, .. } = operation.settings;
        let unavailable = |answered: usize, needed| QuorumReply::Unavailable {
            answered: answered as u32,
            needed,
        };
        match operation.phase {
            Phase::Reading | Phase::Asking { .. } => {
                operation.reply(unavailable(operation.reported_versions.len(), read), out);
            }
            Phase::WritingBack(_) | Phase::Writing(_) => {
                operation.reply(unavailable(operation.up_to_date_replicas.len(), write), out);
            }
            Phase::Repairing | Phase::Spreading(_) => {}
        }
        let (Phase::Writing(copy) | Phase::Spreading(copy)) = operation.phase else {
            return None;
        };
        self.settings.variants.coordinator_hints.then(|| MissedWrite {
            key: operation.key,
            versioned_value: copy,
            replicas: operation.pending_replicas(),
        })
    }

    /// Falls back to spares for unreachable replicas, and schedules the next check.
    fn fall_back_to_spares(&mut self, round: Round, out: &mut Vec<Output<T>>) {
        if self.settings.spares == 0 {
            return;
        }
        // Read repair does not use spares.
        let operation = self.operations.get_mut(&round);
        let Some(operation) = operation.filter(|pending| pending.phase != Phase::Repairing) else {
            return;
        };
        operation.send_to_spares(round, &self.reachability, out);
        let is_write_phase = operation.phase.version_to_write().is_some();
        let timer = Timer::Silence { round, writes: is_write_phase };
        out.push(Output::timer(timer, operation.settings.replica_timeout));
    }

    /// Marks unresponsive processes as unreachable, and falls back to spares. With read routing, sends a speculative read to one more replica instead.
    pub(super) fn handle_slow_replicas(
        &mut self,
        now: Instant,
        (round, is_write_phase): (Round, bool),
        out: &mut Vec<Output<T>>,
    ) {
        let Some(operation) = self.operations.get_mut(&round) else {
            return;
        };
        if operation.phase.version_to_write().is_some() != is_write_phase {
            return;
        }
        if self.settings.variants.read_routing.is_some() {
            if operation.phase != Phase::Repairing {
                operation.read_more_replicas(1, round, out);
            }
            return;
        }
        let unanswered = operation.pending_replicas();
        let silent_processes =
            unanswered.iter().copied().chain(operation.spare_assignments.spares_for(&unanswered));
        for process in silent_processes {
            self.reachability.mark_unreachable_if_silent(
                now,
                process,
                operation.settings.replica_timeout,
            );
        }
        self.fall_back_to_spares(round, out);
    }

    fn start_round(&mut self, out: &mut Vec<Output<T>>) -> Round {
        let round = self.next_round;
        self.next_round.number += 1;
        out.push(Output::timer(Timer::GiveUp(round), self.settings.timeout));
        round
    }

    fn new_operation(
        &self,
        request: T,
        (key, seen): (u32, u64),
        phase: Phase,
    ) -> PendingOperation<T> {
        PendingOperation {
            request,
            coordinator: self.version_generator.coordinator_id,
            key,
            session_timestamp: seen,
            phase,
            settings: self.settings,
            ring: self.settings.ring(),
            uncontacted_replicas: Vec::new(),
            reported_versions: SortedMap::new(),
            up_to_date_replicas: SortedSet::new(),
            spare_assignments: SpareAssignments::default(),
        }
    }

    fn finish_operation(&mut self, round: Round, out: &mut Vec<Output<T>>) {
        self.operations.remove(&round);
        out.push(Output::CancelTimer(Timer::GiveUp(round)));
    }
}
