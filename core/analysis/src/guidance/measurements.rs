//! Measurements that a summary lacks: the requests of each endpoint, and the load on the busiest instance of each node.

use std::ops::Range;

use netsplit_base::summary::{Chart, Line, Summary};
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{ClientRequest, Recording};
use netsplit_scenario::evaluation::backlog::{self, Backlog};
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::evaluation::incident::may_cost_more;

/// The reported quantiles, as (name, quantile, minimum number of requests).
pub(super) const QUANTILES: [(&str, f64, u32); 3] =
    [("p99", 0.99, 200), ("p90", 0.9, 20), ("median", 0.5, 0)];

/// Measurements of one run.
#[derive(Debug, Default)]
pub(super) struct Measurements {
    /// The whole measurement window.
    pub(super) whole_window: PeriodStats,
    /// The middle third of the window, in which a stress test injects its fault.
    pub(super) middle_third: PeriodStats,
    /// The endpoints in the last quarter of that third, by when a failover should be over.
    pub(super) late_in_fault: Vec<EndpointStats>,
    /// The load on each node, by node index.
    pub(super) node_loads: Vec<NodeLoad>,
    /// True if the run's failures understate the cost of its faults.
    pub(super) may_cost_more: bool,
    /// The harms that users care about.
    pub(super) harms: HarmList,
}

/// The request results and the backlog in a time range.
#[derive(Debug, Default)]
pub(super) struct PeriodStats {
    /// The endpoints that got requests.
    pub(super) endpoints: Vec<EndpointStats>,
    /// A backlog that still grows at the end of the range, or else a queue that overflows during the run.
    pub(super) backlog: Option<Backlog>,
}

/// The requests of one type from one client. Without request types, reads and writes are the types.
#[derive(Debug)]
pub(super) struct EndpointStats {
    /// A description of the requests, such as `checkout requests from users-eu`.
    pub(super) name: String,
    /// The index of its request type in the plan, if it has one.
    pub(super) request_type: Option<usize>,
    pub(super) request_count: u32,
    pub(super) failure_count: u32,
    /// Latency quantiles in seconds, in the order of [`QUANTILES`]. An unfinished request's latency extends to the end of the run.
    pub(super) latency_quantiles: [f64; 3],
}

/// The load on a node.
#[derive(Debug)]
pub(super) struct NodeLoad {
    /// True if the node exchanged a request or message with another node in the middle third.
    pub(super) is_reached: bool,
    /// The thread pool utilisation of the node's busiest instance.
    pub(super) thread_utilisation: Option<UtilisationByThird>,
    pub(super) cpu_utilisation: Option<UtilisationByThird>,
}

/// Utilisation in each third of the measurement window.
pub(super) type UtilisationByThird = [f64; 3];

/// The thirds of the measurement window.
pub(super) fn window_thirds(plan: &Plan) -> [Range<Instant>; 3] {
    const MILLISECOND: u64 = 1_000_000;
    let (from, to) = plan.window;
    let boundary =
        |third: u64| Instant((from.0 + to.since(from).0 * third / 3).next_multiple_of(MILLISECOND));
    [from..boundary(1), boundary(1)..boundary(2), boundary(2)..to]
}

impl Measurements {
    pub(super) fn of(plan: &Plan, recording: &Recording, summary: &Summary) -> Self {
        let [first, middle, last] = window_thirds(plan);
        let backlog_charts =
            summary.charts.iter().filter(|chart| backlog::CHARTS.contains(&&*chart.id));
        let middle_charts: Vec<_> =
            backlog_charts.map(|chart| clip_chart(chart, &middle)).collect();
        let overflow = backlog::overflowing(plan, recording);
        let facts = EvaluationContext::new(plan, recording);
        let nodes = 0..summary.nodes.len() as u16;
        let last_quarter = middle.start + (middle.end - middle.start).scaled(0.75)..middle.end;
        Self {
            whole_window: PeriodStats {
                endpoints: endpoint_stats(plan, recording, &(first.start..last.end)),
                backlog: backlog::growing(&summary.charts).or_else(|| overflow.clone()),
            },
            middle_third: PeriodStats {
                endpoints: endpoint_stats(plan, recording, &middle),
                backlog: backlog::growing(&middle_charts).or(overflow),
            },
            late_in_fault: endpoint_stats(plan, recording, &last_quarter),
            node_loads: nodes.map(|node| node_load(plan, recording, node)).collect(),
            may_cost_more: may_cost_more(&facts),
            harms: HarmList::of(&facts),
        }
    }
}

fn clip_chart(chart: &Chart, range: &Range<Instant>) -> Chart {
    let [from, to] = [range.start, range.end].map(|at| chart.place(at.as_secs()).unwrap_or(0));
    let line = |line: &Line| Line::new(&line.name, slice_bins(&line.values, &(from..to)).to_vec());
    Chart {
        id: chart.id.clone(),
        title: chart.title.clone(),
        lines: chart.lines.iter().map(line).collect(),
        ..*chart
    }
}

/// Returns the part of `series` that lies in `bins`. A series ends at its last change, so the result may be shorter than the range.
fn slice_bins<'a, T>(series: &'a [T], bins: &Range<usize>) -> &'a [T] {
    let range = bins.start..bins.end.min(series.len());
    series.get(range).unwrap_or_default()
}

fn endpoint_stats(
    plan: &Plan,
    recording: &Recording,
    range: &Range<Instant>,
) -> Vec<EndpointStats> {
    let nodes = &plan.shape.topology.nodes;
    let type_count = plan.request_types.len() + 2;
    let mut groups: Vec<Vec<&ClientRequest>> = vec![Vec::new(); nodes.len() * type_count];
    for (index, request) in recording.operations.iter().enumerate() {
        let kind = match recording.kinds.get(index).map_or(0, |kind| kind.0 as usize) {
            0 => usize::from(request.kind.mutates()),
            kind => kind + 1,
        };
        if range.contains(&request.arrived) && kind < type_count {
            groups[usize::from(request.client) * type_count + kind].push(request);
        }
    }
    let client_count = plan.shape.client_routes.iter().flatten().count();
    let name = |group: usize| {
        let name = match group % type_count {
            0 => "reads".to_owned(),
            1 => "writes".to_owned(),
            kind => format!("{} requests", plan.request_types[kind - 2]),
        };
        match client_count {
            1 => name,
            _ => format!("{name} from {}", nodes[group / type_count].name),
        }
    };
    // An unanswered request from the last third is not a failure, because it may still be in flight when the run ends.
    let last_third_start = window_thirds(plan)[2].start;
    let has_failed = |request: &&&ClientRequest| {
        !request.is_success() && (request.outcome.is_some() || request.arrived < last_third_start)
    };
    let endpoint = |(group, requests): (usize, &Vec<&ClientRequest>)| {
        let latencies = requests.iter().map(|request| request.latency_until(recording.end));
        let mut latencies: Vec<_> = latencies.collect();
        latencies.sort_unstable();
        let quantile = |rank: f64| latencies[(rank * latencies.len() as f64).ceil() as usize - 1];
        EndpointStats {
            name: name(group),
            request_type: (group % type_count).checked_sub(2),
            request_count: requests.len() as u32,
            failure_count: requests.iter().filter(has_failed).count() as u32,
            latency_quantiles: QUANTILES.map(|(_, rank, _)| quantile(rank).as_secs()),
        }
    };
    let non_empty_groups = groups.iter().enumerate().filter(|(_, requests)| !requests.is_empty());
    non_empty_groups.map(endpoint).collect()
}

fn node_load(plan: &Plan, recording: &Recording, node: u16) -> NodeLoad {
    let index = usize::from(node);
    let bin_width = recording.bin.0.max(1);
    let bin = |at: Instant| (at.0 / bin_width) as usize;
    let thirds = window_thirds(plan).map(|third| bin(third.start)..bin(third.end));
    let mut routes = plan.shape.routes.iter().zip(&recording.routes);
    let is_reached = routes.any(|(route, series)| {
        (route.from == node) != (route.to == node)
            && slice_bins(&series.attempts, &thirds[1]).iter().any(|n| *n > 0)
    });
    let busy_threads = |bins: &Range<usize>| {
        let areas = plan.shape.topology.nodes[index].processes().map(|process| {
            let bins = slice_bins(&recording.processes[process as usize].bins, bins);
            bins.iter().map(|bin| bin.slot_area as f64).sum::<f64>()
        });
        areas.fold(0.0, f64::max) / (bins.len().max(1) as f64 * bin_width as f64)
    };
    let thread_count = plan.settings[0].nodes[index].pool.slots.map(f64::from);
    NodeLoad {
        is_reached,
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
