//! Draws two writes of a multi-leader store that are concurrent, or whose order clock skew may reverse, and the result of their merge.

use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_engine::write_values::writer_of;
use netsplit_machines::replication::multi_leader::{Conflicts, Data, Update};

use super::multi_leader::{KeyState, MultiLeaderSource, Write, item_name};
use crate::figures::axis::Axis;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Bar, Drawing, Label, Style};
use crate::figures::example::Partner;
use crate::figures::traffic::Transit;

/// The number of conflicts before an instant that are examined.
const MAX_EXAMINED: usize = 200;

/// One side of a conflict: a write, and the states of its replica from just before it until both writes have arrived.
struct ConflictSide<'a> {
    write: &'a Write,
    states: &'a [KeyState],
    has_both: bool,
}

impl ConflictSide<'_> {
    /// The time at which this side's replica has applied a write.
    fn applied(&self, write: &Write) -> Option<Instant> {
        self.states.iter().find(|state| state.clock.covers(write.dot())).map(|state| state.at)
    }
}

impl Write {
    /// True if this write's replica had seen `other`.
    fn follows(&self, other: &Self) -> bool {
        self.clock.covers(other.dot())
    }
}

impl MultiLeaderSource {
    /// True if one of the writes has seen the other.
    fn are_ordered(&self, pair: [u32; 2]) -> bool {
        let [left, right] = pair.map(|write| &self.writes[write as usize]);
        left.follows(right) || right.follows(left)
    }

    /// The write of another replica that a request's write replaces, and the latter, if its own replica's clock is behind.
    fn skewed_succession(&self, request: u32) -> Option<[u32; 2]> {
        let index = self.writes.iter().position(|write| writer_of(write.value) == Some(request))?;
        let write = &self.writes[index];
        let histories = &self.keys[self.keys.partition_point(|&(key, _)| key < write.key)].1;
        let mut earlier = histories[write.replica as usize].iter().rev();
        let held = *earlier.find(|state| state.at < write.at)?.siblings.first()?;
        let is_skewed =
            self.timestamps.is_clock_behind(self.store.first_process + write.replica, write.value);
        (is_skewed && self.writes[held as usize].replica != write.replica)
            .then_some([held, index as u32])
    }

    fn conflict_sides(&self, pair: [u32; 2]) -> [ConflictSide<'_>; 2] {
        let writes = pair.map(|write| &self.writes[write as usize]);
        let histories = &self.keys[self.keys.partition_point(|&(key, _)| key < writes[0].key)].1;
        writes.map(|write| {
            let history = &histories[write.replica as usize];
            let start =
                if self.are_ordered(pair) { writes[0].at.min(writes[1].at) } else { write.at };
            let from = history.partition_point(|state| state.at < start).saturating_sub(1);
            let has_both =
                |state: &KeyState| writes.iter().all(|write| state.clock.covers(write.dot()));
            let merged_offset = history[from..].iter().take(64).position(has_both);
            let last =
                &history[merged_offset.map_or(from + 1, |both| from + both).min(history.len() - 1)];
            // One merge changes the state several times.
            let to = history.partition_point(|state| state.at <= last.at);
            ConflictSide { write, states: &history[from..to], has_both: merged_offset.is_some() }
        })
    }

    /// The harm that the conflict did to one side's write.
    fn describe_harm(&self, side: &ConflictSide<'_>, other: &Write) -> Option<String> {
        let last = side.states.last().filter(|_| side.has_both)?;
        // A later write at the same replica may harmlessly replace this write.
        if last.clock.of(side.write.replica) > side.write.dot().number || other.follows(side.write)
        {
            return None;
        }
        let has_element = |element: u8| last.content >> element & 1 == 1;
        let holds = |state: &KeyState, write: &Write| {
            state.siblings.iter().any(|sibling| self.writes[*sibling as usize].value == write.value)
        };
        match side.write.update {
            Some(Update::Remove(removed)) if other.update != Some(Update::Add(removed)) => {
                let was_gone = side.states.iter().any(|state| state.content >> removed & 1 == 0);
                (has_element(removed) && was_gone && side.states[0].content >> removed & 1 == 1)
                    .then(|| format!("{} is back", item_name(removed.into())))
            }
            Some(Update::Add(added)) if other.update != Some(Update::Remove(added)) => {
                (!has_element(added)).then(|| format!("{} is lost", item_name(added.into())))
            }
            Some(Update::Increment) => {
                let deficit = |state: &KeyState| {
                    (0..self.store.replica_count)
                        .map(|replica| state.clock.of(replica))
                        .sum::<u32>()
                        .saturating_sub(state.content)
                };
                (deficit(last) > deficit(&side.states[0]))
                    .then(|| "an increment is lost".to_owned())
            }
            // If a third write has replaced this write, the conflict is not to blame.
            None if !holds(last, side.write)
                && holds(last, other)
                && last.count == last.siblings.len()
                && (side.write.follows(other)
                    || side
                        .states
                        .iter()
                        .rfind(|state| state.at < last.at)
                        .is_some_and(|before| holds(before, side.write))) =>
            {
                Some(format!("{} is lost", self.value_label(side.write)))
            }
            _ => None,
        }
    }

    /// A penalty that grows with unrelated changes of the key. It is lowest for a harmful conflict between distinct values.
    pub(super) fn clutter_penalty(&self, pair: [u32; 2]) -> u64 {
        let [left, right] = self.conflict_sides(pair);
        let is_harmless = self.describe_harm(&left, right.write).is_none()
            && self.describe_harm(&right, left.write).is_none();
        let is_clear = self.value_label(left.write) != self.value_label(right.write)
            && left.has_both
            && right.has_both;
        let states = left.states.iter().chain(right.states);
        let changes: u64 = states.map(|state| 3 + u64::from(state.content.count_ones())).sum();
        changes.min(100) + 200 * u64::from(!is_clear) + 400 * u64::from(is_harmless)
    }

    /// A penalty for a conflict outside any partition, for one that the later write wins, as it should, and for writes that are not concurrent.
    pub(super) fn irrelevance_penalty(&self, plan: &Plan, pair: [u32; 2]) -> u64 {
        let [left, right] = self.conflict_sides(pair);
        let (earlier, later) =
            if left.write.at < right.write.at { (left, right) } else { (right, left) };
        let is_inverted =
            later.write.update.is_none() && self.describe_harm(&later, earlier.write).is_some();
        let is_connected = self.partition_bands(plan, pair).is_empty();
        100 * u64::from(is_connected)
            + 150 * u64::from(!is_inverted)
            + 1000 * u64::from(self.are_ordered(pair))
    }

    /// The network partitions that separate the two replicas of a conflict.
    fn partition_bands(&self, plan: &Plan, pair: [u32; 2]) -> Vec<Bar> {
        let replicas = pair.map(|write| self.writes[write as usize].replica);
        let is_drawn = |replica: u32| replicas.contains(&replica);
        self.store.partition_bands(plan, &is_drawn, &self.axis(plan, pair), self.time_range(pair))
    }

    /// The result of a conflict that has harmed neither write at its own replica.
    fn resolution_label(&self, are_ordered: bool) -> Label {
        match (self.settings.conflicts, self.settings.data) {
            _ if are_ordered => Style::Good.label("The later write wins, despite clock skew"),
            (Conflicts::LastWriteWins, _) => {
                Style::Plain.label("Concurrent writes: the highest timestamp wins")
            }
            (Conflicts::Siblings, Data::Register) => {
                Style::Good.label("Concurrent writes are kept as siblings")
            }
            _ => Style::Good.label("Concurrent writes are merged"),
        }
    }

    /// The dropped messages with one side's write, and the message that took it to the other side, unless a third replica relayed it.
    fn replication_transits(&self, [side, other]: [&ConflictSide<'_>; 2]) -> Vec<Transit> {
        let ends = [side, other].map(|side| self.store.first_process + side.write.replica);
        let merged = other.applied(side.write).filter(|_| other.has_both);
        let range = (side.write.at, merged.unwrap_or(side.write.at));
        let sent = self.traffic.sent_between(ends, range).iter();
        let dropped =
            sent.filter(|transit| transit.kind == MessageKind::Entries && transit.is_dropped);
        let delivered =
            merged.and_then(|_| self.traffic.last_arrived(ends, &[MessageKind::Entries], range));
        dropped.copied().chain(delivered).collect()
    }

    /// True for writes that a replica sends because a peer's digest lacks them.
    fn answers_digest(&self, transit: &Transit) -> bool {
        let [from, to] = transit.ends;
        let digests = self.traffic.sent_between([to, from], (Instant::ZERO, transit.sent)).iter();
        let mut recent = digests.rev().take(MAX_EXAMINED);
        recent.any(|sent| sent.kind == MessageKind::Digest && sent.arrives == transit.sent)
    }

    fn has_dropped_message(&self, pair: [u32; 2]) -> bool {
        let [left, right] = self.conflict_sides(pair);
        let directions = [[&left, &right], [&right, &left]].into_iter();
        let mut transits = directions.flat_map(|sides| self.replication_transits(sides));
        transits.any(|transit| transit.is_lost)
    }

    /// The time range from the first write until both replicas have both writes.
    fn time_range(&self, pair: [u32; 2]) -> (Instant, Instant) {
        let [left, right] = self
            .conflict_sides(pair)
            .map(|side| (side.write.at, side.states[side.states.len() - 1].at));
        (left.0.min(right.0), left.1.max(right.1))
    }

    /// The conflict of a request's write that is with `partner`, has a dropped message or else is clearest, or the conflict at an instant.
    pub(super) fn conflict_of(&self, focus: Focus, partner: Option<Partner>) -> Option<[u32; 2]> {
        let Some(request) = focus.request else {
            return self.conflict_at(focus.at);
        };
        let pairs = self.conflicts.iter().map(|&(_, first, second)| [first, second]);
        let involves = |pair: &[u32; 2], request| {
            pair.iter().any(|write| writer_of(self.writes[*write as usize].value) == Some(request))
        };
        let pairs = pairs.filter(|pair| involves(pair, request));
        if let Some(Partner::Rival(rival)) = partner
            && let Some(pair) = pairs.clone().find(|pair| involves(pair, rival))
        {
            return Some(pair);
        }
        pairs
            .take(MAX_EXAMINED)
            .min_by_key(|pair| (!self.has_dropped_message(*pair), self.clutter_penalty(*pair)))
            .or_else(|| self.skewed_succession(request))
    }

    /// The clearest conflict that is unresolved at an instant, or else the last one.
    pub(super) fn conflict_at(&self, at: Instant) -> Option<[u32; 2]> {
        let past = &self.conflicts[..self.conflicts.partition_point(|conflict| conflict.0 <= at)];
        let mut pairs =
            past.iter().rev().take(MAX_EXAMINED).map(|&(_, first, second)| [first, second]);
        let unresolved = pairs.clone().filter(|pair| at <= self.time_range(*pair).1);
        unresolved.min_by_key(|pair| self.clutter_penalty(*pair)).or(pairs.next())
    }

    pub(super) fn axis(&self, plan: &Plan, pair: [u32; 2]) -> Axis {
        let sides = self.conflict_sides(pair);
        let (start, end) = self.time_range(pair);
        let changes = sides.iter().flat_map(|side| &side.states[1..]).map(|state| state.at);
        let fault_ends =
            plan.faults.iter().map(|fault| fault.to).filter(|at| (start..end).contains(at));
        Axis::new(changes.chain(fault_ends).collect(), (0.17, 0.24)).with_room()
    }

    /// A word for the value of a write, so that two values are easy to tell apart.
    fn value_label(&self, write: &Write) -> String {
        match write.update {
            None => item_name(self.versions.version_number(write.key, write.value)).to_owned(),
            Some(_) => self.write_name(write),
        }
    }

    fn content_text(&self, state: &KeyState) -> String {
        match self.settings.data {
            Data::Register => {
                let words = state
                    .siblings
                    .iter()
                    .map(|sibling| self.value_label(&self.writes[*sibling as usize]));
                let words = words.collect::<Vec<_>>().join(" + ");
                match self.settings.conflicts {
                    // Timestamps pick the winner, so a version vector would mislead.
                    Conflicts::LastWriteWins => words,
                    _ => format!("{words} {}", self.format_vector_clock(&state.clock)),
                }
            }
            Data::Counter | Data::Set => self.value_and_clock_labels(state).swap_remove(0).0,
        }
    }

    pub(super) fn draw_conflict(&self, cursor: &Cursor<'_>, pair: [u32; 2]) -> Drawing {
        let plan = cursor.plan;
        let recording = cursor.recording;
        let mut sides = self.conflict_sides(pair);
        if sides[0].write.replica > sides[1].write.replica {
            sides.reverse();
        }
        let axis = self.axis(plan, pair);
        let (_, end) = self.time_range(pair);
        let are_ordered = self.are_ordered(pair);
        let requests = sides.each_ref().map(|side| writer_of(side.write.value).unwrap_or(u32::MAX));
        let request = cursor.focused_request().filter(|request| requests.contains(request));
        let request = request.unwrap_or(requests[0]);
        let mut drawing = Drawing {
            callout: self.resolution_label(are_ordered),
            bands: self.partition_bands(plan, pair),
            ticks: axis.ticks(),
            focus: Focus::request(recording, request),
            partner: requests.into_iter().find(|other| *other != request).map(Partner::Rival),
            time_map: axis.time_map(Instant::NEVER),
            ..Drawing::default()
        };
        for (side, position) in sides.iter().zip(0..) {
            let mut lane = self.store.lane(plan, side.write.replica);
            let harm = self.describe_harm(side, sides[1 - position as usize].write);
            // The value that wins a register is valid, unlike a count or a set that lacks an update.
            let ends_wrong = harm.is_some() && side.write.update.is_some();
            lane.bars = self.value_bars(side, &axis, ends_wrong);
            let write_x = axis.x_at(side.applied(side.write).unwrap_or(side.write.at));
            lane.bars.push(self.write_label(plan, recording, side.write).marker_at(write_x));
            let other = &sides[1 - position as usize];
            let owner = Focus::request(recording, requests[position as usize]);
            for transit in self.replication_transits([side, other]) {
                let is_repair = self.answers_digest(&transit);
                let label =
                    Style::Network.label(if is_repair { "anti-entropy" } else { "replicate" });
                let arrow = transit.arrow(&axis, label, [position, 1 - position]);
                let message = transit.message(plan, &self.value_label(side.write), owner);
                drawing.arrows.push(arrow.carrying(message));
            }
            if !other.has_both {
                drawing.callout = Style::Waiting.label("The replicas have diverged");
            }
            if let Some(harm) = harm {
                lane.bars.push(
                    Style::Bad
                        .label(&harm)
                        .marker_at(axis.x_at(side.states[side.states.len() - 1].at)),
                );
                let reason = if are_ordered { "Clock skew" } else { "Concurrent writes" };
                drawing.callout = Style::Bad.label(format!("{reason}: {harm}"));
            }
            drawing.lanes.push(lane);
        }
        if cursor.at < end {
            drawing.callout = Style::Waiting.label(if are_ordered {
                "Two replicas write the same key in turn"
            } else {
                "Two replicas accept concurrent writes"
            });
        }
        axis.place_cursor(cursor, &mut drawing);
        drawing
    }

    /// A bar for each value that a replica holds.
    fn value_bars(&self, side: &ConflictSide<'_>, axis: &Axis, ends_wrong: bool) -> Vec<Bar> {
        let mut bars: Vec<Bar> = Vec::new();
        let ends = side.states[1..].iter().map(|state| axis.x_at(state.at)).chain([1.0]);
        for (index, (state, to)) in side.states.iter().zip(ends).enumerate() {
            let from = if index == 0 { 0.0 } else { axis.x_at(state.at) };
            let style = match index {
                _ if ends_wrong && to >= 1.0 => Style::Bad,
                0 => Style::Plain,
                _ => Style::Active,
            };
            let label = style.label(self.content_text(state));
            match bars.last_mut() {
                Some(last) if last.label == label => last.to = to,
                _ if from < to => bars.push(label.bar_over(from, to)),
                _ => {}
            }
        }
        bars
    }

    fn write_label(&self, plan: &Plan, recording: &Recording, write: &Write) -> Label {
        let request = writer_of(write.value).and_then(|id| recording.operations.get(id as usize));
        let client = request
            .map_or("", |request| &plan.shape.topology.nodes[usize::from(request.client)].label);
        let verb = if write.update.is_some() { "" } else { "write " };
        let value = self.value_label(write);
        Style::Active.label(
            match self.timestamps.text(self.store.first_process + write.replica, write.value) {
                Some(timestamp) => format!("{verb}{value}, {timestamp}"),
                None => format!("{client}: {verb}{value}"),
            },
        )
    }
}
