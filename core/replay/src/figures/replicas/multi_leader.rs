//! Multi-leader stores: the values of a key with their vector clocks, and two concurrent writes of that key.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{
    Conflicts, Data, Dot, ITEMS, MultiLeaderSettings, Update, VersionVector,
};

use super::operations::VersionNumbers;
use super::timestamps::Timestamps;
use super::{Body, Lane, Replica, Replicas, Source, StoreReplicas, format_seconds, lag_state};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Style};
use crate::figures::episode::Episode;
use crate::figures::example::Partner;
use crate::figures::traffic::Traffic;

use netsplit_engine::plan::Plan;

/// The maximum number of siblings to list.
const MAX_SIBLINGS: usize = 3;
/// The maximum number of other keys to list.
const MAX_KEYS: usize = 4;

#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    pub at: Instant,
    pub key: u32,
    pub value: u32,
    pub replica: u32,
    /// The write's vector clock for its key, including the write itself.
    pub clock: VersionVector,
    pub update: Option<Update>,
}

impl Write {
    pub(super) fn dot(&self) -> Dot {
        let replica = self.replica;
        let number = self.clock.of(self.replica);
        Dot { replica, number }
    }
}

/// The state of a key at one replica, from an instant on.
#[derive(Clone, Default, Debug)]
pub(super) struct KeyState {
    pub at: Instant,
    pub clock: VersionVector,
    /// The latest writes that are concurrent values of the key.
    pub siblings: Vec<u32>,
    pub count: usize,
    /// A counter, or a bit for each item of a set.
    pub content: u32,
}

impl KeyState {
    fn updated(mut self, at: Instant, siblings: &[u32]) -> Self {
        (self.at, self.count) = (at, siblings.len());
        self.siblings = siblings[self.count.saturating_sub(MAX_SIBLINGS)..].to_vec();
        sort::ascending(&mut self.siblings);
        self
    }
}

#[derive(Debug)]
pub(super) struct MultiLeaderSource {
    pub store: StoreReplicas,
    pub settings: MultiLeaderSettings,
    pub versions: VersionNumbers,
    pub timestamps: Timestamps,
    pub traffic: Traffic,
    pub writes: Vec<Write>,
    /// The history of each key at each replica, by key.
    pub keys: Vec<(u32, Vec<Vec<KeyState>>)>,
    /// Pairs of concurrent writes, each with the instant at which it arose.
    pub conflicts: Vec<(Instant, u32, u32)>,
    /// The sample of `conflicts` that the figure's data describe.
    sampled_conflicts: Vec<(Instant, u32, u32)>,
    /// For each replica, the times at which it applied its own writes, and at which it applied any write.
    pub applied: Vec<[Vec<Instant>; 2]>,
}

impl MultiLeaderSource {
    pub(super) fn new(
        plan: &Plan,
        recording: &Recording,
        store: StoreReplicas,
        settings: MultiLeaderSettings,
    ) -> Self {
        let observations = store.observations(recording);
        let mut index = Self {
            timestamps: Timestamps::new(
                (plan, recording),
                &observations,
                store.first_process,
                settings,
            ),
            store,
            settings,
            versions: VersionNumbers::new(recording, store.node),
            traffic: Traffic::new(plan, recording, &store.processes(plan)),
            writes: Vec::new(),
            keys: Vec::new(),
            conflicts: Vec::new(),
            sampled_conflicts: Vec::new(),
            applied: vec![Default::default(); store.replica_count as usize],
        };
        let mut by_key = Vec::new();
        for (order, seen) in (0_u32..).zip(&observations) {
            if let Observed::Written { key, .. }
            | Observed::Merged { key, .. }
            | Observed::Replaced { key, .. }
            | Observed::Updated { key, .. } = seen.what
            {
                by_key.push((key, order, seen.at));
            }
            if let Observed::Merged { replica, .. } = seen.what {
                let replica_index = seen.process - store.first_process;
                let [local, applied] = &mut index.applied[replica_index as usize];
                local.extend((u32::from(replica) == replica_index).then_some(seen.at));
                applied.push(seen.at);
            }
        }
        sort::ascending(&mut by_key);
        for key_entries in by_key.chunk_by(|left, right| left.0 == right.0) {
            let key_observations: Vec<_> = key_entries
                .iter()
                .map(|&(_, position, _)| observations[position as usize])
                .collect();
            index.add_key(key_entries[0].0, &key_observations);
        }
        sort::ascending(&mut index.conflicts);
        index.sampled_conflicts.clone_from(&index.conflicts);
        index.sampled_conflicts.dedup_by(|next, last| next.0 - last.0 < store.example_duration);
        index
    }

    fn add_key(&mut self, key: u32, observations: &[&Observation]) {
        let count = self.store.replica_count as usize;
        let mut histories = vec![vec![KeyState::default()]; count];
        // By replica: the number and index of each write that it took, and its current siblings.
        let mut local_writes: Vec<Vec<(u32, u32)>> = vec![Vec::new(); count];
        let mut siblings: Vec<Vec<u32>> = vec![Vec::new(); count];
        let mut last_merged = 0;
        for seen in observations {
            let at = seen.at;
            let replica_index = (seen.process - self.store.first_process) as usize;
            let mut state = histories[replica_index].last().cloned().unwrap_or_default();
            let find = |replica: u8, number| {
                let accepted = &local_writes[usize::from(replica)];
                let position = accepted.partition_point(|write| write.0 < number);
                accepted.get(position).map(|write| write.1)
            };
            match seen.what {
                Observed::Written { value, number, .. } => {
                    let accepted = &mut local_writes[replica_index];
                    let replica = replica_index as u32;
                    let write = self.writes.len() as u32;
                    accepted.truncate(accepted.partition_point(|write| write.0 < number));
                    accepted.push((number, write));
                    let mut clock = state.clock;
                    let number = accepted.len() as u32;
                    clock.add(Dot { replica, number });
                    self.writes.push(Write { at, key, value, replica, clock, update: None });
                    self.compare_with_latest(at, &local_writes, write);
                    continue;
                }
                Observed::Merged { number, replica, counts, .. } => {
                    let Some(write) = find(replica, number) else {
                        continue;
                    };
                    last_merged = write as usize;
                    state.clock.add(self.writes[last_merged].dot());
                    siblings[replica_index].extend(counts.then_some(write));
                    if let Some(&(_, latest)) = local_writes[replica_index].last() {
                        self.detect_conflict(at, latest, write);
                    }
                }
                Observed::Replaced { number, replica, .. } => {
                    let replaced = find(replica, number);
                    siblings[replica_index].retain(|write| Some(*write) != replaced);
                }
                Observed::Updated { update, content, .. } => {
                    state.content = content;
                    if let Some(write) = self.writes.get_mut(last_merged) {
                        write.update = Some(update);
                    }
                }
                _ => {}
            }
            histories[replica_index].push(state.updated(at, &siblings[replica_index]));
        }
        self.keys.push((key, histories));
    }

    /// Compares a write with the latest one that each replica took.
    fn compare_with_latest(&mut self, at: Instant, local_writes: &[Vec<(u32, u32)>], write: u32) {
        for &(_, latest) in local_writes.iter().filter_map(|accepted| accepted.last()) {
            self.detect_conflict(at, latest, write);
        }
    }

    /// Records a conflict if neither write had seen the other.
    fn detect_conflict(&mut self, at: Instant, first: u32, second: u32) {
        let [left, right] = [first, second].map(|write| &self.writes[write as usize]);
        if !left.clock.covers(right.dot()) && !right.clock.covers(left.dot()) {
            self.conflicts.push((at, first, second));
        }
    }

    /// The state of a key at every replica.
    fn key_states(&self, key: u32, at: Instant) -> Vec<KeyState> {
        let histories =
            self.keys.get(self.keys.partition_point(|&(stored_key, _)| stored_key < key));
        let state = |replica| {
            let history: &Vec<KeyState> = histories?.1.get(replica)?;
            history[..history.partition_point(|state| state.at <= at)].last().cloned()
        };
        let replicas = 0..self.store.replica_count as usize;
        replicas.map(|replica| state(replica).unwrap_or_default()).collect()
    }

    pub(super) fn format_vector_clock(&self, clock: &VersionVector) -> String {
        let counts = (0..self.store.replica_count).map(|replica| clock.of(replica).to_string());
        format!("[{}]", counts.collect::<Vec<_>>().join(","))
    }

    pub(super) fn write_name(&self, write: &Write) -> String {
        match write.update {
            Some(Update::Increment) => "+1".to_owned(),
            Some(Update::Add(element)) => format!("add {}", item_name(element.into())),
            Some(Update::Remove(element)) => format!("remove {}", item_name(element.into())),
            None => self.versions.version_label(write.key, write.value),
        }
    }

    pub(super) fn value_and_clock_labels(&self, state: &KeyState) -> Vec<(String, String)> {
        let content = match self.settings.data {
            Data::Counter => state.content.to_string(),
            Data::Set => {
                let items = (0..ITEMS).filter(|item| state.content & 1 << item != 0);
                let items: Vec<_> = items.map(|element| item_name(element.into())).collect();
                if items.is_empty() { "empty".to_owned() } else { items.join(", ") }
            }
            Data::Register if state.count == 0 => "no value".to_owned(),
            Data::Register => {
                let writes = state.siblings.iter().map(|write| &self.writes[*write as usize]);
                let mut values: Vec<_> = writes
                    .map(|write| (self.write_name(write), self.format_vector_clock(&write.clock)))
                    .collect();
                if state.count > MAX_SIBLINGS {
                    values[0] =
                        (format!("+{} more", state.count - MAX_SIBLINGS + 1), String::new());
                }
                return values;
            }
        };
        vec![(content, self.format_vector_clock(&state.clock))]
    }

    fn key_lane(&self, key: u32, at: Instant) -> Lane {
        let text = |state| {
            let names: Vec<_> =
                self.value_and_clock_labels(state).into_iter().map(|(name, _)| name).collect();
            names.join(" | ")
        };
        let states = self.key_states(key, at);
        let texts: Vec<_> = states.iter().map(text).collect();
        let differs = texts.iter().any(|text| *text != texts[0]);
        let (detail, tone) =
            if differs { ("diverged", Tone::Busy) } else { ("converged", Tone::Good) };
        Lane {
            label: format!("Key {key}"),
            detail: detail.to_owned(),
            cells: (0..).zip(texts).map(|(replica, text)| (replica, text, tone)).collect(),
        }
    }

    fn describe_outcome(&self, pair: [&Write; 2], states: &[KeyState]) -> (String, Tone) {
        let has_both = |state: &KeyState| pair.iter().all(|write| state.clock.covers(write.dot()));
        let (outcome, tone) = match (self.settings.conflicts, self.settings.data) {
            _ if !states.iter().any(has_both) => {
                ("No replica has received both writes yet", Tone::Busy)
            }
            (Conflicts::LastWriteWins, _) => {
                ("Last write wins silently discards one write", Tone::Bad)
            }
            (Conflicts::Siblings, Data::Register) => {
                ("Both values are kept as siblings until the next write", Tone::Good)
            }
            (Conflicts::Siblings, Data::Counter) => (
                "Resolving the conflict by keeping the larger counter value loses increments",
                Tone::Bad,
            ),
            (Conflicts::Siblings, Data::Set) => {
                ("Merging the sets by union can resurrect a deleted item", Tone::Bad)
            }
            (Conflicts::Union, _) => ("The union keeps both values", Tone::Good),
            (Conflicts::Crdt, _) => ("The CRDT applies both updates", Tone::Good),
        };
        let text = format!(
            "The two writes are concurrent: neither vector clock dominates the other. {outcome}."
        );
        (text, tone)
    }
}

/// The name of an item of a set, or of a version of a register.
pub(super) fn item_name(number: u32) -> &'static str {
    const NAMES: [&str; ITEMS as usize] =
        ["milk", "salt", "tea", "jam", "rice", "soap", "ham", "oil"];
    NAMES[number as usize % NAMES.len()]
}

impl Source for MultiLeaderSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let at = moment.at;
        let conflict = self.sampled_conflicts
            [..self.sampled_conflicts.partition_point(|&(time, _, _)| time <= at)]
            .last();
        let conflict = conflict.map(|&(time, first, second)| {
            (time, [first, second].map(|write| &self.writes[write as usize]))
        });
        let first_key = self.keys.first().map_or(0, |&(key, _)| key);
        let key = conflict.map_or(first_key, |(_, pair)| pair[0].key);
        let states = self.key_states(key, at);
        let resolution = match self.settings.conflicts {
            Conflicts::LastWriteWins => "last write wins",
            Conflicts::Siblings if self.settings.data == Data::Register => "siblings",
            Conflicts::Siblings => "application merge",
            Conflicts::Union => "set union",
            Conflicts::Crdt => "CRDT",
        };
        let mut figure = Replicas {
            heading: format!("Multi-leader, conflict resolution: {resolution}"),
            key,
            caption: "There have been no concurrent writes to the same key yet.".to_owned(),
            ..Replicas::default()
        };
        let count_so_far = |times: &Vec<Instant>| times.partition_point(|time| *time <= at) as u32;
        let total: u32 = self.applied.iter().map(|[local, _]| count_so_far(local)).sum();
        for (state, [_, applied]) in states.iter().zip(&self.applied) {
            let missing = total.saturating_sub(count_so_far(applied));
            let values = self.value_and_clock_labels(state);
            let (state, tone) = lag_state((missing > 0).then(|| Unit::counted(missing, "write")));
            figure.replicas.push(Replica { values, state, tone, ..Replica::default() });
        }
        if let Some((since, pair)) = conflict {
            (figure.caption, figure.tone) = self.describe_outcome(pair, &states);
            let cell = |write: &Write| {
                let text = format!(
                    "{} {}",
                    self.write_name(write),
                    self.format_vector_clock(&write.clock)
                );
                (write.replica, text, Tone::Plain)
            };
            figure.lanes.push(Lane {
                label: format!("Conflict on key {key}"),
                detail: format!("at {}", format_seconds(since)),
                cells: pair.map(cell).to_vec(),
            });
        }
        let others = self.keys.iter().take(MAX_KEYS);
        figure.lanes.extend(others.map(|&(key, _)| self.key_lane(key, at)));
        self.store.finish_figure(moment, figure)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let focused = moment.focus.and_then(|focus| self.conflict_of(focus, moment.partner()));
        // The example time lags the cursor, but must not hide the first conflict.
        let first = self.conflicts.first().map_or(moment.at, |conflict| conflict.0);
        let at = moment.example_time().max(first).min(moment.at);
        let example = focused.or_else(|| self.conflict_at(at));
        example.map_or_else(
            || Drawing {
                callout: Style::Good.label("No concurrent writes so far"),
                now: 1.0,
                lanes: (0..self.store.replica_count)
                    .map(|replica| crate::figures::drawing::Lane {
                        bars: vec![Style::Plain.label("no conflict").bar_over(0.0, 1.0)],
                        ..self.store.lane(moment.plan, replica)
                    })
                    .collect(),
                ..Drawing::default()
            },
            |pair| self.draw_conflict(moment, pair),
        )
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.example_episode(run, focus, None)
    }

    fn example_episode(
        &self,
        (plan, _): (&Plan, &Recording),
        focus: Focus,
        partner: Option<Partner>,
    ) -> Option<Episode> {
        let pair = self.conflict_of(focus, partner)?;
        Some(Episode {
            clutter: self.clutter_penalty(pair) + self.irrelevance_penalty(plan, pair),
            ..self.axis(plan, pair).episode(focus)?
        })
    }
}
