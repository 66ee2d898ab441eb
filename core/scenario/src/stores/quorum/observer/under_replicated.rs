//! Under-replicated writes: those for which a replica has neither the write nor a newer version of its key.

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::{Evidence, Line};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext, IN_TRANSIT, TimeAxis};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_engine::write_values::writer_of;
use netsplit_machines::replication::quorum::Ring;

/// The version of a write: its timestamp, coordinator and unique value. Replicas order writes by this tuple.
pub(super) type Version = (u64, u8, u32);

/// The key and version that a replica or a spare has made durable.
pub fn stored_version(observation: &Observation) -> Option<(u32, Version)> {
    match observation.what {
        Observed::Stored { key, value, timestamp, coordinator }
        | Observed::Hinted { key, value, timestamp, coordinator, .. } => {
            Some((key, (timestamp, coordinator, value)))
        }
        _ => None,
    }
}

/// All versions of a key.
struct KeyVersions {
    /// Every durable version, oldest first, with the time at which it first became durable.
    durable_history: Vec<(Version, Instant)>,
    /// The newest durable version at each replica.
    newest_by_replica: Vec<Option<Version>>,
}

impl KeyVersions {
    /// Number of known versions up to and including `version`.
    fn count_up_to(&self, version: Option<Version>) -> usize {
        self.durable_history.partition_point(|(candidate, _)| Some(*candidate) <= version)
    }

    /// The versions that are newer than a replica's own.
    fn missing_versions(&self, replica: usize) -> &[(Version, Instant)] {
        &self.durable_history[self.count_up_to(self.newest_by_replica[replica])..]
    }
}

/// The durable versions in one store.
struct ReplicaVersions {
    /// The process index of the store's first replica.
    first_process: u32,
    ring: Ring,
    keys: SortedMap<u32, KeyVersions>,
    /// The number of writes that each replica currently lacks.
    missing_write_counts: Vec<i64>,
    /// The number of writes that each replica lacked at each sample point.
    over_time: Vec<Vec<f64>>,
}

impl ReplicaVersions {
    fn new(store: &NodeShape, ring: Ring) -> Self {
        let replicas = store.members() as usize;
        Self {
            first_process: store.first,
            ring,
            keys: SortedMap::new(),
            missing_write_counts: vec![0; replicas],
            over_time: vec![Vec::new(); replicas],
        }
    }

    /// Extends each series with its current value up to a sample point.
    fn extend_series(&mut self, moment: usize) {
        for (values, missing_count) in self.over_time.iter_mut().zip(&self.missing_write_counts) {
            values.resize(values.len().max(moment + 1), *missing_count as f64);
        }
    }

    /// Empties a process, because a fault has erased its disk.
    fn erase(&mut self, process: u32) {
        let replica = (process - self.first_process) as usize;
        if let Some(missing_count) = self.missing_write_counts.get_mut(replica) {
            for versions in self.keys.values_mut() {
                let newest = versions.newest_by_replica[replica].take();
                *missing_count += i64::from(versions.count_up_to(newest) as u32);
            }
        }
    }

    fn observe(&mut self, observation: &Observation) {
        if let Observed::Crashed { .. } = observation.what {
            self.erase(observation.process);
        }
        let Some((key, version)) = stored_version(observation) else {
            return;
        };
        let replicas = self.missing_write_counts.len();
        let versions = self.keys.entry(key).or_insert_with(|| KeyVersions {
            durable_history: Vec::new(),
            newest_by_replica: vec![None; replicas],
        });
        let index = versions.count_up_to(Some(version));
        let is_known = index > 0 && versions.durable_history[index - 1].0 == version;
        if !is_known {
            versions.durable_history.insert(index, (version, observation.at));
            for replica in self.ring.replicas_of(key).map(|replica| replica as usize) {
                self.missing_write_counts[replica] +=
                    i64::from(versions.newest_by_replica[replica] < Some(version));
            }
        }
        let is_hint = matches!(observation.what, Observed::Hinted { .. });
        let replica = (observation.process - self.first_process) as usize;
        if !is_hint && versions.newest_by_replica[replica] < Some(version) {
            let previous_count = versions.count_up_to(versions.newest_by_replica[replica]);
            versions.newest_by_replica[replica] = Some(version);
            self.missing_write_counts[replica] -=
                i64::from((versions.count_up_to(Some(version)) - previous_count) as u32);
        }
    }

    /// The writes from before an instant that replicas lack: replica, key, version, and when the version first became durable.
    fn missing_writes(
        &self,
        before: Instant,
    ) -> impl Iterator<Item = (u32, u32, Version, Instant)> {
        let replicas = 0..self.missing_write_counts.len();
        replicas.flat_map(move |replica| {
            let owned_keys =
                self.keys.iter().filter(move |(key, _)| self.ring.stores(replica as u32, **key));
            owned_keys.flat_map(move |(key, versions)| {
                let missing_versions = versions.missing_versions(replica).iter();
                let overdue_versions = missing_versions.filter(move |(_, at)| *at < before);
                overdue_versions.map(move |(version, at)| {
                    (self.first_process + replica as u32, *key, *version, *at)
                })
            })
        })
    }
}

/// The durable versions in all quorum stores.
struct AllReplicaVersions(Vec<ReplicaVersions>);

impl Derived for AllReplicaVersions {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let time_bins = TimeAxis::of(facts.recording);
        let store_versions = |store: &NodeShape, ring| {
            let mut versions = ReplicaVersions::new(store, ring);
            for observation in facts.observations_of(store) {
                versions.extend_series(time_bins.bin_of(observation.at));
                versions.observe(observation);
            }
            versions.extend_series(time_bins.bins());
            versions
        };
        Self(
            facts
                .plan
                .quorum_stores()
                .map(|(store, quorums)| store_versions(store, quorums.ring()))
                .collect(),
        )
    }
}

/// Counts the writes from before the cool-down that are missing at the end of the run, once for each replica that lacks them.
pub(super) fn count_missing_writes(facts: &EvaluationContext<'_>) -> usize {
    let (_, to) = facts.window();
    let versions = facts.get::<AllReplicaVersions>();
    versions.0.iter().map(|store| store.missing_writes(to).count()).sum()
}

/// A chart line of the missing writes of each replica.
pub(super) fn lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let processes = &facts.plan.shape.topology.processes;
    let versions = facts.get::<AllReplicaVersions>();
    let lines = versions.0.iter().flat_map(|store| {
        let replicas = processes[store.first_process as usize..].iter();
        replicas
            .zip(&store.over_time)
            .map(|(process, values)| Line::new(&process.label, values.clone()))
    });
    lines.collect()
}

/// Checks that every replica ends the run with every measured write, or a newer version of its key.
pub(super) fn check_convergence(facts: &EvaluationContext<'_>) -> CheckResult {
    let (_, to) = facts.window();
    let versions = facts.get::<AllReplicaVersions>();
    let cutoff = to.min(Instant(facts.recording.end.0.saturating_sub(IN_TRANSIT.0)));
    let first_missing_write =
        versions.0.iter().find_map(|store| store.missing_writes(cutoff).next());
    let violation = first_missing_write.map(|(replica, key, (.., value), at)| {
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
    let pass_summary = "At the end of the run, every replica has every write from the measurement window, or a newer write to the same key.";
    let summary = violation.as_ref().map_or(pass_summary, |evidence| &evidence.says);
    let keys = versions.0.iter().flat_map(|store| store.keys.values());
    let written_keys = keys.filter(|key| key.durable_history.iter().any(|(_, at)| *at < to));
    CheckResult::checked(written_keys.count(), "stored writes", summary.to_owned(), violation)
        .unless_unfinished(count_missing_writes(facts), "replication of writes")
        .of_final_state(facts)
}
