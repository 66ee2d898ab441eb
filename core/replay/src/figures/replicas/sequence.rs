//! Draws an operation of a quorum store: a write, the versions of its key on each replica, and a later read.

use netsplit_base::params::counted;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_machines::replication::quorum::QuorumSettings;

use super::operations::{Attempt, Read};
use super::quorum::{Exchange, QuorumSource, ReadExample, StoredVersion, quorum_exchanges};
use super::settings_at;
use crate::figures::axis::Axis;
use crate::figures::causes::{CauseKey, effect_with_cause};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Bar, Drawing, Label, LaneSet, Style};
use crate::figures::example::Partner;
use crate::figures::traffic::Transit;
use netsplit_scenario::cause::Harm;

/// The number of operations around an instant that are examined.
const MAX_EXAMINED: usize = 64;

/// If the key changes more often than this, only the changes made by the drawn write appear on the time axis.
const MAX_EVENTS: usize = 16;

/// The maximum number of versions in the margin after a read.
const MAX_LATE_VERSIONS: usize = 3;

/// A write, and perhaps a read that should see it.
pub(super) struct QuorumDiagram<'a> {
    index: &'a QuorumSource,
    write: Attempt,
    write_exchanges: Vec<Exchange>,
    read: Option<ReadExample>,
}

impl<'a> QuorumDiagram<'a> {
    fn of_write(index: &'a QuorumSource, plan: &Plan, write: Attempt) -> Option<Self> {
        Some(Self {
            index,
            write,
            write_exchanges: index.write_exchanges(plan, &write)?,
            read: None,
        })
    }

    fn of_read(index: &'a QuorumSource, example: Option<ReadExample>) -> Option<Self> {
        Some(Self {
            index,
            write: example.as_ref()?.read.preceding_write?,
            write_exchanges: example.as_ref()?.writers.clone(),
            read: example,
        })
    }

    /// Selects an operation by request or by instant, preferring a stale read or a failure. A read stays with the write of its `partner`.
    pub(super) fn for_focus(
        index: &'a QuorumSource,
        plan: &Plan,
        focus: Focus,
        partner: Option<Partner>,
    ) -> Option<Self> {
        let Some(request) = focus.request else {
            return Self::at(index, plan, focus.at);
        };
        let reads = index.reads.iter().filter(|read| read.attempt.call.request == request);
        let read = reads.max_by_key(|read| read.is_stale);
        let write = index.writes.iter().rfind(|write| write.call.request == request);
        let read = read.filter(|read| read.is_stale || write.is_none_or(|write| write.succeeded));
        let read = read.and_then(|read| {
            let preceding_write = index.writes.iter().copied().rfind(|write| {
                partner == Some(Partner::Write(write.call.request))
                    && write.call.key == read.attempt.call.key
                    && write.received < read.attempt.received
            });
            let kept = index
                .example(plan, Read { preceding_write, ..*read })
                .filter(|_| read.first_of_inversion.is_none());
            Self::of_read(index, kept.or_else(|| index.example(plan, *read)))
        });
        read.or_else(|| Some(Self::of_write(index, plan, *write?)?.with_read_after_drop(plan)))
    }

    /// Adds a later read to a write that has a dropped message, which shows whether the loss matters. A stale read is preferred.
    fn with_read_after_drop(self, plan: &Plan) -> Self {
        let exchanges = self.write_exchanges.iter();
        let mut transits = exchanges.flat_map(|exchange| [exchange.request, exchange.response]);
        if !transits.any(|transit| transit.is_some_and(|transit| transit.is_dropped)) {
            return self;
        }
        let reads =
            self.index.reads.iter().filter(|read| {
                read.preceding_write.is_some_and(|write| write.call == self.write.call)
            });
        let read = reads.min_by_key(|read| !read.is_stale);
        let example = read.and_then(|read| self.index.example(plan, *read));
        Self::of_read(self.index, example).unwrap_or(self)
    }

    pub(super) fn at(index: &'a QuorumSource, plan: &Plan, at: Instant) -> Option<Self> {
        let (past, later) =
            index.reads.split_at(index.reads.partition_point(|read| read.attempt.replied < at));
        let reads = later
            .iter()
            .take(MAX_EXAMINED)
            .filter(|read| read.preceding_write.is_some_and(|write| write.received <= at));
        let (written, later) =
            index.writes.split_at(index.writes.partition_point(|write| write.replied < at));
        let mut writes = later.iter().take(MAX_EXAMINED).filter(|write| write.received <= at);
        let of_read = |read: &_| Self::of_read(index, index.example(plan, *read));
        let of_write = |write: &_| Self::of_write(index, plan, *write);
        let is_recent = |write: Attempt| at.since(write.received) < index.store.example_duration;
        let mut recent = reads.clone().filter(|read| read.preceding_write.is_some_and(is_recent));
        let mut harmed = reads.clone().filter(|read| read.is_stale || !read.attempt.succeeded);
        harmed
            .find_map(of_read)
            .or_else(|| writes.clone().filter(|write| !write.succeeded).find_map(of_write))
            .or_else(|| recent.find_map(of_read))
            .or_else(|| writes.find_map(of_write))
            .or_else(|| reads.clone().find_map(of_read))
            .or_else(|| past.last().and_then(of_read))
            .or_else(|| written.iter().rev().take(MAX_EXAMINED).find_map(of_write))
    }

    /// The main operation: the read if there is one, or else the write.
    pub(super) fn main_operation(&self) -> &Attempt {
        self.read.as_ref().map_or(&self.write, |example| &example.read.attempt)
    }

    /// The first read of a read inversion.
    fn newer_read(&self) -> Option<Attempt> {
        self.read.as_ref()?.read.first_of_inversion
    }

    /// The last reply. A slow write may outlast the read.
    fn end(&self) -> Instant {
        self.write.replied.max(self.main_operation().replied)
    }

    /// True if the read began after the write was acknowledged, and so has to see it.
    fn is_ordered(&self) -> bool {
        self.write.succeeded && self.write.call.completed < self.main_operation().call.invoked
    }

    /// The versions that a replica stores after a read has ended, up to the write; empty unless the write is among the next few.
    fn late_versions(&self, replica: u32) -> &[StoredVersion] {
        let history = self.index.history(self.write.call.key, replica);
        let later = &history[history.partition_point(|stored| stored.at <= self.end())..];
        let mut next = later.iter().take(MAX_LATE_VERSIONS);
        let position = next.position(|stored| stored.value == self.write.call.value);
        &later[..position.filter(|_| self.read.is_some()).map_or(0, |index| index + 1)]
    }

    /// The versions that a replica stores during the sequence.
    fn stored_versions(&self, replica: u32) -> &[StoredVersion] {
        let history = self.index.history(self.write.call.key, replica);
        let from = history.partition_point(|stored| stored.at < self.write.received);
        &history[from..history.partition_point(|stored| stored.at <= self.end()).max(from)]
    }

    /// True if a later write reaches a replica first, which then seems to miss a lone write.
    pub(super) fn is_overtaken(&self) -> bool {
        let lacks_write = |changes: &[StoredVersion]| {
            !changes.is_empty()
                && changes.iter().all(|stored| stored.value != self.write.call.value)
        };
        self.read.is_none()
            && (0..self.index.store.replica_count)
                .any(|replica| lacks_write(self.stored_versions(replica)))
    }

    pub(super) fn axis(&self) -> Axis {
        let write = &self.write;
        let last = self.main_operation();
        let changes =
            (0..self.index.store.replica_count).flat_map(|replica| self.stored_versions(replica));
        let is_quiet = changes.clone().count() <= MAX_EVENTS;
        let mut times = vec![write.received, write.replied, last.received, last.replied];
        times.extend(self.newer_read().iter().flat_map(|read| [read.received, read.replied]));
        times.extend(
            changes
                .filter(|stored| is_quiet || stored.value == write.call.value)
                .map(|stored| stored.at),
        );
        let readers = self.read.iter().flat_map(|example| &example.readers);
        for exchange in self.write_exchanges.iter().chain(readers) {
            let drawn = [exchange.request, exchange.response]
                .into_iter()
                .flatten()
                .filter(|transit| affects_quorum(exchange, transit));
            times.extend(
                drawn
                    .flat_map(|transit| [transit.sent, transit.arrives])
                    .filter(|at| *at <= self.end()),
            );
        }
        let write_back = self.read.iter().flat_map(|example| &example.write_back);
        times.extend(
            write_back
                .flat_map(|transit| [transit.sent, transit.arrives])
                .filter(|at| *at <= self.end()),
        );
        Axis::new(times, (0.08, 0.14)).with_room()
    }

    fn version_label(&self, value: u32) -> String {
        self.index.versions.version_label(self.write.call.key, value)
    }

    /// The phases of the write. If it `reads_first`, it asks for the latest timestamp until it sends its value.
    fn write_bars(&self, axis: &Axis, reads_first: bool) -> Vec<Bar> {
        let [from, to] = [self.write.received, self.write.replied].map(|at| axis.x_at(at));
        let requests = self.write_exchanges.iter().filter_map(|exchange| exchange.request);
        let sent = requests.map(|request| request.sent).min().filter(|_| reads_first);
        let middle = sent.map_or(from, |at| axis.x_at(at));
        let write =
            Style::Active.label(format!("write {}", self.version_label(self.write.call.value)));
        let mut bars = vec![write.bar_over(middle, to)];
        bars.extend(
            (from < middle)
                .then(|| Style::Waiting.label("reads timestamps").bar_over(from, middle)),
        );
        bars
    }

    /// Fills the lanes: the write, each replica and the read.
    pub(super) fn draw(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        let axis = self.axis();
        let store = self.index.store;
        let write = &self.write;
        for replica in 0..store.replica_count {
            self.add_versions(replica, &axis, drawing);
            let states = &self.index.process_states[(store.first_process + replica) as usize];
            drawing.lanes[replica as usize + 1].add_outages(states, &axis);
        }
        self.add_quorum(cursor, &axis, None, drawing);
        let settings = settings_at::<QuorumSettings>(cursor.plan, store.node, write.received);
        let needed = counted(settings.map_or(0, |settings| settings.write), "replica");
        let name = self.version_label(write.call.value);
        let replied = axis.x_at(write.replied);
        let (mark, result) = if write.succeeded {
            (
                Style::Good.label("acknowledged"),
                match cursor.cause_at_store(
                    Harm::LostWrites,
                    write.call.request,
                    store.first_process,
                ) {
                    None => Style::Plain.label(format!("Write {name} is acknowledged by {needed}")),
                    cause => Style::Bad.label(effect_with_cause(
                        cursor.plan,
                        &format!("{name} is acknowledged, but lost"),
                        cause,
                    )),
                },
            )
        } else {
            (
                Style::Bad.label("no quorum"),
                Style::Bad.label(format!("The write fails: it needs {needed}")),
            )
        };
        let reads_first = settings.is_some_and(|settings| settings.read_before_write);
        drawing.lanes[0].client = crate::figures::client_name(cursor, write.call.request);
        drawing.lanes[0].bars = self.write_bars(&axis, reads_first);
        drawing.lanes[0].bars.push(mark.marker_at(replied));
        drawing.callout = if cursor.at < write.replied {
            Style::Active.label(format!("Write {name} waits for {needed}"))
        } else {
            result
        };
        if let Some(example) = &self.read {
            let read = &example.read.attempt;
            let result = self.add_read(cursor, example, &axis, drawing);
            if read.replied <= cursor.at {
                drawing.callout = result;
                drawing.callout_cause = cursor
                    .cause_at_store(Harm::StaleReads, read.call.request, store.first_process)
                    .map(|cause| CauseKey::of(cause, &cursor.plan.shape));
            } else if example.write_back.first().is_some_and(|first| first.sent <= cursor.at) {
                let value = self.version_label(read.call.value);
                drawing.callout = Style::Waiting
                    .label(format!("Write-back: the read waits until {value} is on {needed}"));
            } else if read.received <= cursor.at {
                drawing.callout = Style::Active.label("A later read waits for its quorum");
            }
        }
        drawing.bands =
            store.partition_bands(cursor.plan, &|_| true, &axis, (write.received, self.end()));
        drawing.ticks = axis.ticks();
        drawing.time_map = axis.time_map(self.end());
        drawing.partner = self.read.as_ref().map(|_| Partner::Write(write.call.request));
        drawing.focus = Focus::request(cursor.recording, self.main_operation().call.request);
        axis.place_cursor(cursor, drawing);
    }

    fn add_versions(&self, replica: u32, axis: &Axis, drawing: &mut Drawing) {
        let index = self.index;
        let write = &self.write;
        let number = |value| index.versions.version_number(write.call.key, value);
        let before =
            index.version_at(write.call.key, replica, Instant(write.received.0.saturating_sub(1)));
        let versions: Vec<_> = before.into_iter().chain(self.stored_versions(replica)).collect();
        let lane = &mut drawing.lanes[replica as usize + 1];
        if versions.is_empty() && index.is_non_replica(replica, write.call.key) {
            (lane.rank, lane.strands) =
                (1, vec![vec![Style::Plain.label("other keys").bar_over(0.0, 1.0)]]);
        } else if before.is_none() {
            let until = versions.first().map_or(1.0, |first| axis.x_at(first.at));
            lane.bars.push(Style::Idle.label(self.version_label(0)).bar_over(0.0, until));
        }
        for (position, stored) in versions.iter().enumerate() {
            let from = axis.x_at(stored.at);
            let order = number(stored.value).cmp(&number(write.call.value));
            // Beside a lone write, all later versions share a bar.
            let merges_later =
                order.is_gt() && self.read.is_none() && position + 1 < versions.len();
            let next = versions.get(position + 1).filter(|_| !merges_later);
            let label = match order {
                _ if merges_later => Style::Plain.label("later writes"),
                std::cmp::Ordering::Less => Style::Idle.label(self.version_label(stored.value)),
                _ => Style::Good.label(self.version_label(stored.value)),
            };
            lane.bars.push(label.bar_over(from, next.map_or(1.0, |next| axis.x_at(next.at))));
            if merges_later {
                break;
            }
        }
        for stored in self.late_versions(replica) {
            let from = axis.late_x_at(stored.at);
            if let Some(last) = lane.bars.last_mut() {
                last.to = from;
            }
            let is_older = number(stored.value) < number(write.call.value);
            let style = if is_older { Style::Idle } else { Style::Good };
            lane.bars.push(style.label(self.version_label(stored.value)).bar_over(from, 1.0));
        }
    }

    /// Adds the set and the messages of the read, or else of the write.
    fn add_quorum(
        &self,
        cursor: &Cursor<'_>,
        axis: &Axis,
        read: Option<&ReadExample>,
        drawing: &mut Drawing,
    ) {
        let (attempt, exchanges, lane, name) = match read {
            Some(example) => (
                &example.read.attempt,
                &example.readers,
                self.index.store.replica_count + 1,
                Style::Active.label("read set"),
            ),
            None => (&self.write, &self.write_exchanges, 0, Style::Good.label("write set")),
        };
        let owner = Focus::request(cursor.recording, attempt.call.request);
        for (exchange, rank) in exchanges.iter().zip(1_u32..) {
            let replica = exchange.replica + 1;
            let plan = cursor.plan;
            let (request, response) = match read {
                Some(_) => ("read".to_owned(), self.version_label(exchange.value)),
                None => {
                    (format!("write {}", self.version_label(attempt.call.value)), "ack".to_owned())
                }
            };
            let style = exchange.counted.map_or(Style::Idle, |_| Style::Network);
            if let Some(transit) = exchange
                .request
                .filter(|transit| read.is_none() || affects_quorum(exchange, transit))
            {
                let is_late = !transit.is_lost && self.end() < transit.arrives;
                let label = style.label(if is_late { "in flight" } else { "" });
                let mut arrow = transit.arrow(axis, label, [lane, replica]);
                if is_late && !self.late_versions(exchange.replica).is_empty() {
                    arrow.bar.to = axis.late_x_at(transit.arrives);
                }
                drawing.arrows.push(arrow.carrying(transit.message(plan, &request, owner)));
            }
            if let Some(transit) =
                exchange.response.filter(|transit| affects_quorum(exchange, transit))
            {
                let meaning = exchange.counted.map(|_| quorum_progress(&name.text, rank));
                let message =
                    transit.message(plan, &response, owner).meaning(meaning.unwrap_or_default());
                drawing.arrows.push(
                    transit.arrow(axis, name.style.label(""), [replica, lane]).carrying(message),
                );
            } else if let Some(at) = exchange.counted {
                drawing.arrows.push(
                    name.style.label("local").marker_at(axis.x_at(at)).arrow_between(replica, lane),
                );
            }
        }
        drawing.quorums.push(lane_set(name, attempt, exchanges, cursor.at));
    }

    /// Fills the last lane with the read, and says whether it has seen the write.
    fn add_read(
        &self,
        cursor: &Cursor<'_>,
        example: &ReadExample,
        axis: &Axis,
        drawing: &mut Drawing,
    ) -> Label {
        self.add_quorum(cursor, axis, Some(example), drawing);
        let read = example.read.attempt;
        let returned = self.version_label(read.call.value);
        let replied = axis.x_at(read.replied);
        let newer = self.newer_read().map(|first| self.version_label(first.call.value));
        let (mark, callout) = match (read.succeeded, example.read.is_stale) {
            (false, _) => {
                (Style::Bad.label("no quorum"), "The read reaches too few replicas".to_owned())
            }
            (true, true) => (
                Style::Bad.label(format!("stale {returned}")),
                effect_with_cause(
                    cursor.plan,
                    "Stale read",
                    cursor.cause_at_store(
                        Harm::StaleReads,
                        read.call.request,
                        self.index.store.first_process,
                    ),
                ),
            ),
            (true, false) if newer.is_some() => (
                Style::Bad.label(format!("older {returned}")),
                format!(
                    "Read inversion: one read returns {}, and a later read {returned}",
                    newer.clone().unwrap_or_default()
                ),
            ),
            (true, false) if !example.write_back.is_empty() => (
                Style::Good.label(&returned),
                format!("The read returns {returned} only after a write-back"),
            ),
            (true, false) if !self.is_ordered() => (
                Style::Good.label(&returned),
                format!("The write is not yet acknowledged, so the read may return {returned}"),
            ),
            (true, false) => {
                (Style::Good.label(returned), self.fresh_read_callout(cursor, example).to_owned())
            }
        };
        let callout = mark.style.label(callout);
        let read_end = example.write_back.first().map_or(replied, |first| axis.x_at(first.sent));
        let bars = &mut drawing.lanes[self.index.store.replica_count as usize + 1].bars;
        if let Some((first, returned)) = self.newer_read().zip(newer) {
            let end = axis.x_at(first.replied);
            bars.push(Style::Active.label("read").bar_over(axis.x_at(first.received), end));
            bars.push(Style::Good.label(returned).marker_at(end));
        }
        bars.push(Style::Active.label("read").bar_over(axis.x_at(read.received), read_end));
        bars.extend(
            (read_end < replied)
                .then(|| Style::Waiting.label("write-back").bar_over(read_end, replied)),
        );
        bars.push(mark.marker_at(replied));
        self.add_write_back(cursor, example, axis, drawing);
        callout
    }

    /// Says whether a read has seen the write by design or by chance.
    fn fresh_read_callout(&self, cursor: &Cursor<'_>, example: &ReadExample) -> &'static str {
        let readers = quorum_exchanges(&example.readers);
        let overlaps = quorum_exchanges(&self.write_exchanges)
            .iter()
            .any(|writer| readers.iter().any(|reader| reader.replica == writer.replica));
        let at = example.read.attempt.received;
        let must_overlap = settings_at::<QuorumSettings>(cursor.plan, self.index.store.node, at)
            .is_some_and(|settings| settings.read + settings.write > settings.replicas);
        match (overlaps, must_overlap) {
            (true, true) => "The read sees the write: the sets overlap",
            (true, false) => "The read sees the write: the sets overlap this time",
            (false, _) => "The read sees the write, although the sets do not overlap",
        }
    }

    fn add_write_back(
        &self,
        cursor: &Cursor<'_>,
        example: &ReadExample,
        axis: &Axis,
        drawing: &mut Drawing,
    ) {
        let store = self.index.store;
        let read = &example.read.attempt;
        let owner = Focus::request(cursor.recording, read.call.request);
        let lane = |process| {
            1 + if process == read.process {
                store.replica_count
            } else {
                process - store.first_process
            }
        };
        for transit in &example.write_back {
            let name = if transit.ends[0] == read.process { "write-back" } else { "ack" };
            let arrow = transit.arrow(axis, Style::Waiting.label(""), transit.ends.map(lane));
            drawing.arrows.push(arrow.carrying(transit.message(cursor.plan, name, owner)));
        }
    }
}

/// True if a message has shaped a quorum: it belongs to a member, or it is lost.
fn affects_quorum(exchange: &Exchange, transit: &Transit) -> bool {
    exchange.counted.is_some() || transit.is_lost
}

/// The lanes of the replicas that have joined the quorum of an operation by an instant.
fn lane_set(name: Label, attempt: &Attempt, exchanges: &[Exchange], at: Instant) -> LaneSet {
    let joined = quorum_exchanges(exchanges).iter().filter(|exchange| exchange.counted <= Some(at));
    LaneSet {
        name,
        lanes: joined.map(|exchange| exchange.replica + 1).collect(),
        is_complete: attempt.succeeded && attempt.replied <= at,
    }
}

/// Explains a response that counts towards the read set or write set.
fn quorum_progress(set_name: &str, replicas: u32) -> String {
    format!("With it, the {set_name} has {}.", counted(replicas, "replica"))
}
