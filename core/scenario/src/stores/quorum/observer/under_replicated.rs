//! Under-replicated writes: those for which a replica has neither the write nor a newer version of its key.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::{Evidence, Line};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::internal::writer_of;
use netsplit_engine::observer::{Course, Derived, Facts, IN_TRANSIT, Judgement};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::quorum::Ring;

use super::stores;

/// Version of a write, as replicas order them: its timestamp, its coordinator, and its value, which no other write has.
pub(super) type Version = (u64, u8, u32);

/// The key and version that a replica or a spare has made durable.
pub fn stored_version(observation: &Observation) -> Option<(u32, Version)> {
    match observation.what {
        Observed::Stored {
            key,
            value,
            timestamp,
            coordinator,
        }
        | Observed::Hinted {
            key,
            value,
            timestamp,
            coordinator,
            ..
        } => Some((key, (timestamp, coordinator, value))),
        _ => None,
    }
}

/// All versions of a key.
struct Versions {
    /// Every version that became durable, oldest first, each with the time at which it first did.
    known: Vec<(Version, Instant)>,
    /// The newest durable version at each replica.
    newest: Vec<Option<Version>>,
}

impl Versions {
    /// Number of known versions up to and including `version`.
    fn up_to(&self, version: Option<Version>) -> usize {
        self.known
            .partition_point(|(known, _)| Some(*known) <= version)
    }

    /// The versions that are newer than a replica's own.
    fn lacking(&self, replica: usize) -> &[(Version, Instant)] {
        &self.known[self.up_to(self.newest[replica])..]
    }
}

/// The durable versions in one store.
struct ReplicaVersions {
    /// Index of its first replica.
    first: u32,
    ring: Ring,
    keys: SortedMap<u32, Versions>,
    /// The number of writes that each replica currently lacks.
    lacking: Vec<i64>,
    /// The number of writes that each replica lacked at each sample point.
    over_time: Vec<Vec<f64>>,
}

impl ReplicaVersions {
    fn new(store: &NodeShape, ring: Ring) -> Self {
        let replicas = store.members() as usize;
        Self {
            first: store.first,
            ring,
            keys: SortedMap::new(),
            lacking: vec![0; replicas],
            over_time: vec![Vec::new(); replicas],
        }
    }

    /// Extends each series with its current value up to a sample point.
    fn extend_series(&mut self, moment: usize) {
        for (values, lacking) in self.over_time.iter_mut().zip(&self.lacking) {
            values.resize(values.len().max(moment + 1), *lacking as f64);
        }
    }

    fn take(&mut self, observation: &Observation) {
        let Some((key, version)) = stored_version(observation) else {
            return;
        };
        let replicas = self.lacking.len();
        let of_key = self.keys.entry(key).or_insert_with(|| Versions {
            known: Vec::new(),
            newest: vec![None; replicas],
        });
        let index = of_key.up_to(Some(version));
        let is_known = index > 0 && of_key.known[index - 1].0 == version;
        if !is_known {
            of_key.known.insert(index, (version, observation.at));
            for replica in self.ring.replicas_of(key).map(|replica| replica as usize) {
                self.lacking[replica] += i64::from(of_key.newest[replica] < Some(version));
            }
        }
        let is_hint = matches!(observation.what, Observed::Hinted { .. });
        let replica = (observation.process - self.first) as usize;
        if !is_hint && of_key.newest[replica] < Some(version) {
            let before = of_key.up_to(of_key.newest[replica]);
            of_key.newest[replica] = Some(version);
            self.lacking[replica] -= i64::from((of_key.up_to(Some(version)) - before) as u32);
        }
    }

    /// The writes from before an instant that replicas lack: replica, key, version, and when the version first became durable.
    fn missing(&self, before: Instant) -> impl Iterator<Item = (u32, u32, Version, Instant)> {
        let replicas = 0..self.lacking.len();
        replicas.flat_map(move |replica| {
            let stored = self
                .keys
                .iter()
                .filter(move |(key, _)| self.ring.stores(replica as u32, **key));
            stored.flat_map(move |(key, versions)| {
                let lacking = versions.lacking(replica).iter();
                let old = lacking.filter(move |(_, at)| *at < before);
                old.map(move |(version, at)| (self.first + replica as u32, *key, *version, *at))
            })
        })
    }
}

/// The durable versions in all quorum stores.
struct AllReplicaVersions(Vec<ReplicaVersions>);

impl Derived for AllReplicaVersions {
    fn of(facts: &Facts<'_>) -> Self {
        let course = Course::of(facts.recording);
        let of_store = |store: &NodeShape, ring| {
            let mut copies = ReplicaVersions::new(store, ring);
            for observation in facts.observations_of(store) {
                copies.extend_series(course.bin_of(observation.at));
                copies.take(observation);
            }
            copies.extend_series(course.bins());
            copies
        };
        Self(
            stores(facts.plan)
                .map(|(store, quorums)| of_store(store, quorums.ring()))
                .collect(),
        )
    }
}

/// Writes from before the end of the measured window that replicas lack when the run ends.
pub(super) fn count(facts: &Facts<'_>) -> usize {
    let (_, to) = facts.window();
    let copies = facts.get::<AllReplicaVersions>();
    copies.0.iter().map(|store| store.missing(to).count()).sum()
}

/// A chart line of the missing writes of each replica.
pub(super) fn lines(facts: &Facts<'_>) -> Vec<Line> {
    let processes = &facts.plan.shape.topology.processes;
    let copies = facts.get::<AllReplicaVersions>();
    let lines = copies.0.iter().flat_map(|store| {
        let replicas = processes[store.first as usize..].iter();
        replicas
            .zip(&store.over_time)
            .map(|(process, values)| Line::new(&process.label, values.clone()))
    });
    lines.collect()
}

/// Checks that every replica ends the run with every measured write, or a newer version of its key.
pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    let (_, to) = facts.window();
    let copies = facts.get::<AllReplicaVersions>();
    let overdue = to.min(Instant(facts.recording.end.0.saturating_sub(IN_TRANSIT.0)));
    let first = copies
        .0
        .iter()
        .find_map(|store| store.missing(overdue).next());
    let violation = first.map(|(replica, key, (.., value), at)| {
        let name = facts.plan.process_label(replica);
        Evidence {
            at: facts.recording.end.as_secs(),
            requests: writer_of(value).into_iter().collect(),
            processes: vec![replica],
            says: format!(
                "At the end of the run, {name} lacks the write of {value} to key {key} and has no newer version, although another node stored that write at {:.3} s.",
                at.as_secs()
            ),
        }
    });
    let says = "At the end of the run, every replica has every write from the measurement window, or a newer write to the same key.";
    let says = violation.as_ref().map_or(says, |evidence| &evidence.says);
    let keys = copies.0.iter().flat_map(|store| store.keys.values());
    let written = keys.filter(|key| key.known.iter().any(|(_, at)| *at < to));
    Judgement::checked(written.count(), "stored writes", says.to_owned(), violation)
        .unless_unfinished(count(facts), "replication of writes")
        .of_final_state(facts)
}
