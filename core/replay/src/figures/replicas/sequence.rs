//! Draws an operation of a quorum store: a write, the versions of its key on each replica, and a later read.

use netsplit_base::params::counted;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_machines::replication::quorum::QuorumSettings;

use super::operations::Attempt;
use super::quorum::{Example, Exchange, Index, Stored, quorum};
use super::settings_at;
use crate::figures::axis::Axis;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Label, LaneSet, Style};
use crate::figures::traffic::Transit;
use crate::figures::victims::explained;

/// The number of operations around an instant that are examined.
const MAX_EXAMINED: usize = 64;

/// If the key changes more often than this, only the changes made by the drawn write appear on the time axis.
const MAX_EVENTS: usize = 16;

/// A write, and perhaps a read that should see it.
pub(super) struct Sequence<'a> {
    index: &'a Index,
    write: Attempt,
    writers: Vec<Exchange>,
    read: Option<Example>,
}

impl<'a> Sequence<'a> {
    fn of_write(index: &'a Index, plan: &Plan, write: Attempt) -> Option<Self> {
        Some(Self {
            index,
            write,
            writers: index.writers(plan, &write)?,
            read: None,
        })
    }

    fn of_read(index: &'a Index, example: Option<Example>) -> Option<Self> {
        Some(Self {
            index,
            write: example.as_ref()?.read.write?,
            writers: example.as_ref()?.writers.clone(),
            read: example,
        })
    }

    /// The operation of a request, or the one at an instant. A stale read or a failure comes first.
    pub(super) fn of(index: &'a Index, plan: &Plan, focus: Focus) -> Option<Self> {
        let Some(request) = focus.request else {
            return Self::at(index, plan, focus.at);
        };
        let reads = index
            .reads
            .iter()
            .filter(|read| read.attempt.call.request == request);
        let read = reads.max_by_key(|read| read.is_stale);
        let write = index
            .writes
            .iter()
            .rfind(|write| write.call.request == request);
        let read = read.filter(|read| read.is_stale || write.is_none_or(|write| write.succeeded));
        let read = read.and_then(|read| Self::of_read(index, index.example(plan, *read)));
        read.or_else(|| Self::of_write(index, plan, *write?))
    }

    pub(super) fn at(index: &'a Index, plan: &Plan, at: Instant) -> Option<Self> {
        let (past, later) = index.reads.split_at(
            index
                .reads
                .partition_point(|read| read.attempt.replied < at),
        );
        let reads = later
            .iter()
            .take(MAX_EXAMINED)
            .filter(|read| read.write.is_some_and(|write| write.received <= at));
        let (written, later) = index
            .writes
            .split_at(index.writes.partition_point(|write| write.replied < at));
        let mut writes = later
            .iter()
            .take(MAX_EXAMINED)
            .filter(|write| write.received <= at);
        let of_read = |read: &_| Self::of_read(index, index.example(plan, *read));
        let of_write = |write: &_| Self::of_write(index, plan, *write);
        let is_recent = |write: Attempt| at.since(write.received) < index.store.hold;
        let mut recent = reads
            .clone()
            .filter(|read| read.write.is_some_and(is_recent));
        let mut harmed = reads
            .clone()
            .filter(|read| read.is_stale || !read.attempt.succeeded);
        harmed
            .find_map(of_read)
            .or_else(|| {
                writes
                    .clone()
                    .filter(|write| !write.succeeded)
                    .find_map(of_write)
            })
            .or_else(|| recent.find_map(of_read))
            .or_else(|| writes.find_map(of_write))
            .or_else(|| reads.clone().find_map(of_read))
            .or_else(|| past.last().and_then(of_read))
            .or_else(|| written.iter().rev().take(MAX_EXAMINED).find_map(of_write))
    }

    /// The main operation: the read if there is one, or else the write.
    pub(super) fn last(&self) -> &Attempt {
        self.read
            .as_ref()
            .map_or(&self.write, |example| &example.read.attempt)
    }

    /// The versions that a replica stores during the sequence.
    fn changes(&self, replica: u32) -> &[Stored] {
        let history = self.index.history(self.write.call.key, replica);
        let from = history.partition_point(|stored| stored.at < self.write.received);
        &history[from..history
            .partition_point(|stored| stored.at <= self.last().replied)
            .max(from)]
    }

    /// True if a later write reaches a replica first, which then seems to miss a lone write.
    pub(super) fn is_overtaken(&self) -> bool {
        let lacks_write = |changes: &[Stored]| {
            !changes.is_empty()
                && changes
                    .iter()
                    .all(|stored| stored.value != self.write.call.value)
        };
        self.read.is_none()
            && (0..self.index.store.count).any(|replica| lacks_write(self.changes(replica)))
    }

    pub(super) fn axis(&self) -> Axis {
        let (write, last) = (&self.write, self.last());
        let changes = (0..self.index.store.count).flat_map(|replica| self.changes(replica));
        let is_quiet = changes.clone().count() <= MAX_EVENTS;
        let mut times = vec![write.received, write.replied, last.received, last.replied];
        times.extend(
            changes
                .filter(|stored| is_quiet || stored.value == write.call.value)
                .map(|stored| stored.at),
        );
        let readers = self.read.iter().flat_map(|example| &example.readers);
        for exchange in self.writers.iter().chain(readers) {
            let drawn = [exchange.request, exchange.response]
                .into_iter()
                .flatten()
                .filter(|transit| affects_quorum(exchange, transit));
            times.extend(
                drawn
                    .flat_map(|transit| [transit.sent, transit.arrives])
                    .filter(|at| *at <= last.replied),
            );
        }
        Axis::new(times, (0.08, 0.14))
    }

    fn name(&self, value: u32) -> String {
        self.index.versions.name(self.write.call.key, value)
    }

    /// Fills the lanes: the write, each replica and the read.
    pub(super) fn draw(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        let (axis, store, write) = (self.axis(), self.index.store, &self.write);
        for replica in 0..store.count {
            self.add_versions(replica, &axis, drawing);
            let lane = &mut drawing.lanes[replica as usize + 1];
            lane.add_outages(
                &self.index.process_states[(store.first + replica) as usize],
                &axis,
            );
        }
        self.add_quorum(cursor, &axis, None, drawing);
        let settings = settings_at::<QuorumSettings>(cursor.plan, store.node, write.received);
        let needed = counted(settings.map_or(0, |settings| settings.write), "replica");
        let (name, replied) = (self.name(write.call.value), axis.x(write.replied));
        let (mark, result) = if write.succeeded {
            (
                Style::Good.says("acknowledged"),
                match self.index.lost_writes.cause(write.call.request) {
                    None => Style::Plain.says(format!("Write {name} is acknowledged by {needed}")),
                    cause => Style::Bad.says(explained(
                        cursor.plan,
                        &format!("{name} is acknowledged, but lost"),
                        cause,
                    )),
                },
            )
        } else {
            (
                Style::Bad.says("no quorum"),
                Style::Bad.says(format!("The write fails: it needs {needed}")),
            )
        };
        let bar = Style::Active.says(format!("write {name}"));
        drawing.lanes[0].bars = vec![
            bar.during(axis.x(write.received), replied),
            mark.at(replied),
        ];
        drawing.callout = if cursor.at < write.replied {
            Style::Active.says(format!("Write {name} waits for {needed}"))
        } else {
            result
        };
        if let Some(example) = &self.read {
            let (read, result) = (
                &example.read.attempt,
                self.add_read(cursor, example, &axis, drawing),
            );
            if read.replied <= cursor.at {
                drawing.callout = result;
            } else if read.received <= cursor.at {
                drawing.callout = Style::Active.says("A later read waits for its quorum");
            }
        }
        drawing.bands = store.partitions(
            cursor.plan,
            &|_| true,
            &axis,
            (write.received, self.last().replied),
        );
        drawing.ticks = axis.ticks();
        drawing.focus = Focus::request(cursor.recording, self.last().call.request);
        axis.place(cursor, drawing);
    }

    fn add_versions(&self, replica: u32, axis: &Axis, drawing: &mut Drawing) {
        let (index, write) = (self.index, &self.write);
        let number = |value| index.versions.number(write.call.key, value);
        let before = index.held(
            write.call.key,
            replica,
            Instant(write.received.0.saturating_sub(1)),
        );
        let versions: Vec<_> = before.into_iter().chain(self.changes(replica)).collect();
        let lane = &mut drawing.lanes[replica as usize + 1];
        if versions.is_empty() && index.is_bystander(replica, write.call.key) {
            (lane.rank, lane.strands) = (
                1,
                vec![vec![Style::Plain.says("other keys").during(0.0, 1.0)]],
            );
        } else if before.is_none() {
            let until = versions.first().map_or(1.0, |first| axis.x(first.at));
            lane.bars
                .push(Style::Idle.says(self.name(0)).during(0.0, until));
        }
        for (position, stored) in versions.iter().enumerate() {
            let (from, order) = (
                axis.x(stored.at),
                number(stored.value).cmp(&number(write.call.value)),
            );
            // Beside a lone write, all later versions share a bar.
            let merges_later =
                order.is_gt() && self.read.is_none() && position + 1 < versions.len();
            let next = versions.get(position + 1).filter(|_| !merges_later);
            let label = match order {
                _ if merges_later => Style::Plain.says("later writes"),
                std::cmp::Ordering::Less => Style::Idle.says(self.name(stored.value)),
                _ => Style::Good.says(self.name(stored.value)),
            };
            lane.bars
                .push(label.during(from, next.map_or(1.0, |next| axis.x(next.at))));
            if merges_later {
                break;
            }
        }
    }

    /// Adds the set and the messages of the read, or else of the write.
    fn add_quorum(
        &self,
        cursor: &Cursor<'_>,
        axis: &Axis,
        read: Option<&Example>,
        drawing: &mut Drawing,
    ) {
        let (attempt, exchanges, lane, name) = match read {
            Some(example) => (
                &example.read.attempt,
                &example.readers,
                self.index.store.count + 1,
                Style::Active.says("read set"),
            ),
            None => (&self.write, &self.writers, 0, Style::Good.says("write set")),
        };
        for (exchange, rank) in exchanges.iter().zip(1_u32..) {
            let (replica, plan) = (exchange.replica + 1, cursor.plan);
            let (request, response) = match read {
                Some(_) => ("read".to_owned(), self.name(exchange.value)),
                None => (
                    format!("write {}", self.name(attempt.call.value)),
                    "ack".to_owned(),
                ),
            };
            let style = exchange.counted.map_or(Style::Idle, |_| Style::Network);
            if let Some(transit) = exchange
                .request
                .filter(|transit| read.is_none() || affects_quorum(exchange, transit))
            {
                let is_late = !transit.is_lost && self.last().replied < transit.arrives;
                let label = style.says(if is_late { "in flight" } else { "" });
                let arrow = transit.arrow(axis, label, [lane, replica]);
                drawing
                    .arrows
                    .push(arrow.carrying(transit.message(plan, &request)));
            }
            if let Some(transit) = exchange
                .response
                .filter(|transit| affects_quorum(exchange, transit))
            {
                let meaning = exchange.counted.map(|_| {
                    format!(
                        "With it, the {} has {}.",
                        name.text,
                        counted(rank, "replica")
                    )
                });
                let message = transit
                    .message(plan, &response)
                    .meaning(meaning.unwrap_or_default());
                drawing.arrows.push(
                    transit
                        .arrow(axis, name.style.says(""), [replica, lane])
                        .carrying(message),
                );
            } else if let Some(at) = exchange.counted {
                drawing.arrows.push(
                    name.style
                        .says("local")
                        .at(axis.x(at))
                        .between(replica, lane),
                );
            }
        }
        drawing
            .quorums
            .push(lane_set(name, attempt, exchanges, cursor.at));
    }

    /// Fills the last lane with the read, and says whether it has seen the write.
    fn add_read(
        &self,
        cursor: &Cursor<'_>,
        example: &Example,
        axis: &Axis,
        drawing: &mut Drawing,
    ) -> Label {
        self.add_quorum(cursor, axis, Some(example), drawing);
        let (read, readers) = (example.read.attempt, quorum(&example.readers));
        let (returned, replied) = (self.name(read.call.value), axis.x(read.replied));
        let overlaps = quorum(&self.writers).iter().any(|writer| {
            readers
                .iter()
                .any(|reader| reader.replica == writer.replica)
        });
        let (mark, callout) = match (read.succeeded, example.read.is_stale) {
            (false, _) => (
                Style::Bad.says("no quorum"),
                "The read reaches too few replicas".to_owned(),
            ),
            (true, true) => (
                Style::Bad.says(format!("stale {returned}")),
                explained(
                    cursor.plan,
                    "Stale read",
                    self.index.stale_reads.cause(read.call.request),
                ),
            ),
            (true, false) if overlaps => (
                Style::Good.says(returned),
                "The read sees the write: the sets overlap".to_owned(),
            ),
            (true, false) => (
                Style::Good.says(returned),
                "The read sees the write, although the sets do not overlap".to_owned(),
            ),
        };
        let (callout, bar) = (mark.style.says(callout), Style::Active.says("read"));
        drawing.lanes[self.index.store.count as usize + 1].bars =
            vec![bar.during(axis.x(read.received), replied), mark.at(replied)];
        callout
    }
}

/// True if a message has shaped a quorum: it belongs to a member, or it is lost.
fn affects_quorum(exchange: &Exchange, transit: &Transit) -> bool {
    exchange.counted.is_some() || transit.is_lost
}

/// The lanes of the replicas that have joined the quorum of an operation by an instant.
fn lane_set(name: Label, attempt: &Attempt, exchanges: &[Exchange], at: Instant) -> LaneSet {
    let joined = quorum(exchanges)
        .iter()
        .filter(|exchange| exchange.counted <= Some(at));
    LaneSet {
        name,
        lanes: joined.map(|exchange| exchange.replica + 1).collect(),
        is_complete: attempt.succeeded && attempt.replied <= at,
    }
}
