//! Shows the load of each replica where a node's mean would hide an imbalance.

use netsplit_core::experiment::Run;

use crate::table::Table;

/// A node is listed if a replica holds this many times the requests of another, and at least one request on average.
const IMBALANCE_FACTOR: f64 = 3.0;

/// A larger node shows only its busiest replicas and its least busy replica.
const MAX_ROWS: usize = 8;

struct ReplicaLoad<'a> {
    name: &'a str,
    in_progress: f64,
    mean_queue: f64,
    max_queue: u32,
}

impl<'a> ReplicaLoad<'a> {
    fn of(run: &'a Run, process: usize) -> Self {
        let (bins, nanos) =
            (&run.recording.processes[process].bins, run.recording.end.0.max(1) as f64);
        Self {
            name: &run.summary.topology.processes[process].name,
            in_progress: bins.iter().map(|bin| bin.busy_area as f64 / nanos).sum(),
            mean_queue: bins.iter().map(|bin| bin.queue_area as f64 / nanos).sum(),
            max_queue: bins.iter().map(|bin| bin.queue_max).max().unwrap_or(0),
        }
    }

    fn total(&self) -> f64 {
        self.in_progress + self.mean_queue
    }
}

pub(super) fn format_uneven_replicas(run: &Run) -> String {
    let mut rows = Vec::new();
    for node in &run.summary.topology.nodes {
        let mut loads: Vec<_> = node
            .endpoints()
            .map(|replica| ReplicaLoad::of(run, (node.first + replica) as usize))
            .collect();
        loads.sort_by(|left, right| right.total().total_cmp(&left.total()));
        if let Some(lowest) = loads.pop()
            && loads.first().is_some_and(|highest| {
                highest.total() >= (IMBALANCE_FACTOR * lowest.total()).max(1.0)
            })
        {
            rows.extend(loads.into_iter().take(MAX_ROWS - 1).chain([lowest]));
        }
    }
    if rows.is_empty() {
        return String::new();
    }
    let mut table = Table::new(1..4);
    table.add_row(&["", "mean in progress", "mean queue", "max queue"]);
    for load in rows {
        table.add_row(&[
            load.name,
            &format!("{:.2}", load.in_progress),
            &format!("{:.2}", load.mean_queue),
            &load.max_queue.to_string(),
        ]);
    }
    table.text()
}
