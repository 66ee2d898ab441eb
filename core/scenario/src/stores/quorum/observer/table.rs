//! A table of a quorum store's durable versions at one instant, with a row per replica and a column per key. Additional rows show the hints on spare
//! nodes.

use std::ops::Range;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::quorum::{QuorumSettings, Ring};

/// The number of most recently written keys to show.
const MAX_KEYS: usize = 8;

/// The number of recent observations to scan, which is enough for the columns shown.
const SCAN_LIMIT: usize = 4096;

/// A stored version. The field order sorts newer versions last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct StoredVersion {
    timestamp: u64,
    coordinator: u8,
    value: u32,
}

/// The newest version at each replica, by key.
type ReplicaVersions = SortedMap<u32, Vec<Option<StoredVersion>>>;

/// The state table of a quorum store.
#[derive(Debug)]
struct QuorumTable {
    node: u32,
    ring: Ring,
}

/// The state table of a node, if it is a quorum store.
pub(super) fn build_table(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let ring = plan.quorum_store(node as usize)?.ring();
    Some(Box::new(QuorumTable { node, ring }))
}

fn settings(plan: &Plan, node: u32) -> Option<&QuorumSettings> {
    plan.settings[0].nodes.get(node as usize)?.machine_as()
}

/// The process indices of the spare nodes.
fn spare_processes(plan: &Plan, node: u32) -> Range<u32> {
    let node_info = &plan.shape.topology.nodes[node as usize];
    let count = settings(plan, node).map_or(0, |settings| settings.spares);
    let first_spare = node_info.first + node_info.members();
    first_spare..first_spare + count
}

impl NodeTable for QuorumTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let versions = self.newest_versions(moment);
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let rows = (0..node_info.members()).map(|replica| {
            let cell = |(key, key_versions): (&u32, &Vec<Option<StoredVersion>>)| {
                if self.ring.stores(replica, *key) {
                    version_cell(*key, key_versions, replica)
                } else {
                    Cell { says: format!("not a replica of key {key}"), ..Cell::default() }
                }
            };
            StateTableRow {
                label: moment.name(node_info.first + replica).to_owned(),
                cells: versions.iter().map(cell).collect(),
            }
        });
        let rows = std::iter::once(header_row(&versions)).chain(rows);
        StateTable {
            title: "Replica values".to_owned(),
            help: "Each row is a replica, each column is a recently written key, and each cell shows the value on that replica's disk. Cells with the same version have the same colour, and stale values are highlighted. A spare node holds only hints: writes intended for unreachable replicas."
                .to_owned(),
            rows: rows.chain(self.spare_rows(&versions, moment)).collect(),
        }
    }
}

impl QuorumTable {
    /// The rows of the spare nodes, if there are any.
    fn spare_rows(
        &self,
        versions: &ReplicaVersions,
        moment: &RunSnapshot<'_>,
    ) -> Vec<StateTableRow> {
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let hints = self.latest_hints(moment);
        let rows = spare_processes(moment.plan, self.node).map(|spare| {
            let hint_cell = |key: &u32| {
                let (target, value) = hints.get(&(spare, *key))?;
                let target_name = moment.name(node_info.first + u32::from(*target));
                Some(Cell {
                    text: value.to_string(),
                    says: format!("key {key} = {value}, a hint for {target_name}"),
                    group: *value,
                    tone: Tone::Plain,
                })
            };
            StateTableRow {
                label: moment.name(spare).to_owned(),
                cells: versions.keys().map(|key| hint_cell(key).unwrap_or_default()).collect(),
            }
        });
        rows.collect()
    }

    /// The intended replica and the value of the latest hint, keyed by spare node and key.
    fn latest_hints(&self, moment: &RunSnapshot<'_>) -> SortedMap<(u32, u32), (u8, u32)> {
        let spares = spare_processes(moment.plan, self.node);
        let observations = &moment.recording.observations;
        let past_count = observations.partition_point(|observation| observation.at <= moment.at);
        let newest_first = observations[..past_count].iter().rev();
        let mut hints = SortedMap::new();
        let mut seen = SortedSet::new();
        for observation in newest_first
            .filter(|observation| spares.contains(&observation.process))
            .take(SCAN_LIMIT)
        {
            let spare = observation.process;
            // The latest observation of a hint gives its state.
            match observation.what {
                Observed::Hinted { key, value, home, .. } if seen.insert((spare, key, home)) => {
                    hints.entry((spare, key)).or_insert((home, value));
                }
                Observed::HandedOver { key, home } => {
                    seen.insert((spare, key, home));
                }
                _ => {}
            }
        }
        hints
    }

    /// The newest versions of the recently written keys, from a scan of recent observations.
    fn newest_versions(&self, moment: &RunSnapshot<'_>) -> ReplicaVersions {
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let observations = &moment.recording.observations;
        let past_count = observations.partition_point(|observation| observation.at <= moment.at);
        let newest_first = observations[..past_count].iter().rev().filter_map(|observation| {
            let replica = observation.process.wrapping_sub(node_info.first);
            (replica < node_info.members()).then_some((replica, observation.what))
        });
        let mut versions = ReplicaVersions::new();
        let mut is_erased = vec![false; node_info.members() as usize];
        for (replica, observed) in newest_first.take(SCAN_LIMIT) {
            is_erased[replica as usize] |= matches!(observed, Observed::Crashed { .. });
            let Some((key, version)) =
                stored_version(observed).filter(|_| !is_erased[replica as usize])
            else {
                continue;
            };
            if versions.len() == MAX_KEYS && !versions.contains_key(&key) {
                continue;
            }
            let key_versions =
                versions.entry(key).or_insert_with(|| vec![None; node_info.members() as usize]);
            let newest = &mut key_versions[replica as usize];
            *newest = Some(version).max(*newest);
        }
        versions
    }
}

/// The key and version in a `Stored` observation.
fn stored_version(observed: Observed) -> Option<(u32, StoredVersion)> {
    let Observed::Stored { key, value, timestamp, coordinator } = observed else {
        return None;
    };
    let version = StoredVersion { timestamp, coordinator, value };
    Some((key, version))
}

/// The header row, with the keys.
fn header_row(versions: &ReplicaVersions) -> StateTableRow {
    let cell =
        |key: &u32| Cell { text: key.to_string(), says: format!("key {key}"), ..Cell::default() };
    StateTableRow { label: "key".to_owned(), cells: versions.keys().map(cell).collect() }
}

fn version_cell(key: u32, versions: &[Option<StoredVersion>], replica: u32) -> Cell {
    let newest = versions.iter().copied().max().flatten();
    let local = versions[replica as usize];
    // Every write has a value of its own, so the value stands for the version.
    let group = local.map_or(0, |version| version.value);
    match (local, newest) {
        (Some(local), Some(newest)) if local < newest => Cell {
            text: local.value.to_string(),
            says: format!(
                "key {key} = {}, stale; another replica has {}",
                local.value, newest.value
            ),
            group,
            tone: Tone::Bad,
        },
        (Some(local), _) => Cell {
            text: local.value.to_string(),
            says: format!("key {key} = {}, the latest version", local.value),
            group,
            tone: Tone::Plain,
        },
        (None, Some(newest)) => Cell {
            text: String::new(),
            says: format!(
                "key {key} has no recent write on this replica; another replica has {}",
                newest.value
            ),
            group,
            tone: Tone::Bad,
        },
        (None, None) => Cell::default(),
    }
}
