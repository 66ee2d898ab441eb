//! Measurements that a summary lacks: the harms, and the load on the busiest instance of each node.

use std::ops::Range;

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::evaluation::harm_list::HarmList;
use serde::{Deserialize, Serialize};

use crate::experiment::activity::Activity;

/// Measurements of one run.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Measurements {
    /// The load on each node, by node index.
    pub(super) node_loads: Vec<NodeLoad>,
    /// The harms that users care about.
    pub(super) harms: HarmList,
    pub(super) activity: Activity,
}

/// The load on a node.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct NodeLoad {
    /// The thread pool utilisation of the node's busiest instance.
    pub(super) thread_utilisation: Option<UtilisationByThird>,
    pub(super) cpu_utilisation: Option<UtilisationByThird>,
}

/// Utilisation in each third of the measurement window.
type UtilisationByThird = [f64; 3];

/// The thirds of the measurement window.
fn window_thirds(plan: &Plan) -> [Range<Instant>; 3] {
    const MILLISECOND: u64 = 1_000_000;
    let (from, to) = plan.window;
    let boundary =
        |third: u64| Instant((from.0 + to.since(from).0 * third / 3).next_multiple_of(MILLISECOND));
    [from..boundary(1), boundary(1)..boundary(2), boundary(2)..to]
}

impl Measurements {
    pub(super) fn of(facts: &EvaluationContext<'_>) -> Self {
        let (plan, recording) = (facts.plan, facts.recording);
        let nodes = 0..plan.shape.topology.nodes.len() as u16;
        Self {
            node_loads: nodes.map(|node| node_load(plan, recording, node)).collect(),
            harms: HarmList::of(facts),
            activity: Activity::of(plan, recording),
        }
    }
}

/// Returns the part of `series` that lies in `bins`. A series ends at its last change, so the result may be shorter than the range.
fn slice_bins<'a, T>(series: &'a [T], bins: &Range<usize>) -> &'a [T] {
    let range = bins.start..bins.end.min(series.len());
    series.get(range).unwrap_or_default()
}

fn node_load(plan: &Plan, recording: &Recording, node: u16) -> NodeLoad {
    let index = usize::from(node);
    let bin_width = recording.bin.0.max(1);
    let bin = |at: Instant| (at.0 / bin_width) as usize;
    let thirds = window_thirds(plan).map(|third| bin(third.start)..bin(third.end));
    let busy_threads = |bins: &Range<usize>| {
        let areas = plan.shape.topology.nodes[index].processes().map(|process| {
            let bins = slice_bins(&recording.processes[process as usize].bins, bins);
            bins.iter().map(|bin| bin.slot_area as f64).sum::<f64>()
        });
        areas.fold(0.0, f64::max) / (bins.len().max(1) as f64 * bin_width as f64)
    };
    let thread_count = plan.settings[0].nodes[index].pool.slots.map(f64::from);
    NodeLoad {
        thread_utilisation: thread_count
            .map(|count| thirds.each_ref().map(|bins| busy_threads(bins) / count)),
        cpu_utilisation: recording.cpus.get(&node).map(|cpu| {
            thirds.each_ref().map(|bins| {
                let bins = slice_bins(&cpu.bins, bins).iter();
                let used_time: f64 = bins.clone().map(|bin| bin.used.as_secs()).sum();
                used_time / bins.map(|bin| bin.available.as_secs()).sum::<f64>().max(1e-9)
            })
        }),
    }
}
