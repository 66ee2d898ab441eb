//! Notes on nodes that cannot keep up with their load.

use std::cmp::Reverse;
use std::ops::Range;

use netsplit_core::experiment::Run;
use netsplit_core::kernel::Effect;
use netsplit_core::luck::Distribution;
use netsplit_core::plan::PlannedFault;
use netsplit_core::recording::RouteSeries;
use netsplit_core::summary::RouteSummary;
use netsplit_core::time::Span;
use netsplit_core::topology::NodeShape;
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::Outcome;
use serde_json::Value;

/// The utilisation from which a node counts as saturated.
pub(super) const SATURATION: f64 = 0.95;

/// The queue length from which a backlog is reported.
const MIN_BACKLOG: u32 = 20;

/// The fraction of a node's service time from which wasted work is reported.
const MIN_WASTED_RATIO: f64 = 0.1;

/// The notes on the node with this index.
pub(super) fn overload_notes(
    run: &Run,
    index: usize,
    effective: &Value,
) -> impl Iterator<Item = String> {
    [
        saturation_note(run, index),
        backlog_note(run, index, effective),
        blocked_threads_note(run, index),
        wasted_work_note(run, index),
    ]
    .into_iter()
    .flatten()
}

/// Reports a `slow` fault under which a mean service time alone exceeds a call's timeout.
pub(super) fn slowdown_note(
    run: &Run,
    callee: &NodeShape,
    totals: &RouteSummary,
    effective: &Value,
) -> Option<String> {
    let timeout = effective["calls"][&totals.route]["timeout"]
        .as_str()
        .filter(|_| totals.outcomes[Outcome::Timeout as usize] > 0)?;
    let limit = timeout.parse::<Span>().ok()?.as_secs();
    let seconds = run.plan.faults.iter().find_map(|fault| {
        let Some(Effect::Slow(factor)) = fault.effect else {
            return None;
        };
        let is_target = fault.does_something()
            && callee.processes().any(|process| fault.processes.contains(&process));
        let seconds = factor * longest_service_time(&effective["nodes"][&callee.name]);
        (is_target && seconds > limit && fails_during(run, &totals.route, fault)).then_some(seconds)
    })?;
    Some(format!(
        "While {} is slowed, its longest configured operation would take a mean of {}. That exceeds `timeout: {timeout}` of {} even without a queue.",
        callee.name,
        Unit::Seconds.print(seconds),
        totals.route
    ))
}

/// True if an attempt on a route fails in a time bin that overlaps a fault.
fn fails_during(run: &Run, route: &str, fault: &PlannedFault) -> bool {
    let bins = fault.from.0 / run.recording.bin.0..fault.to.0.div_ceil(run.recording.bin.0);
    let routes = run.summary.routes.iter().zip(&run.recording.routes);
    routes
        .filter(|(totals, _)| totals.route == route)
        .flat_map(|(_, series)| (0_u64..).zip(&series.failures))
        .any(|(bin, count)| *count > 0 && bins.contains(&bin))
}

/// The largest mean, in seconds, of the service times anywhere in a node's settings.
fn longest_service_time(settings: &Value) -> f64 {
    let times = ["read", "write", "work"]
        .into_iter()
        .filter_map(|key| settings[key].as_str()?.parse::<Distribution>().ok()?.mean());
    let fields = settings.as_object().into_iter().flat_map(serde_json::Map::values);
    let children = fields.chain(settings.as_array().into_iter().flatten());
    times.chain(children.map(longest_service_time)).fold(0.0, f64::max)
}

/// The attempt counts of the calls to a node, excluding traffic between its replicas.
fn inbound_series(run: &Run, index: usize) -> impl Iterator<Item = &RouteSeries> {
    let routes = run.summary.topology.routes.iter();
    routes
        .zip(&run.recording.routes)
        .filter(move |(route, _)| route.to as usize == index && !route.is_between_peers())
        .map(|(_, series)| series)
}

fn has_outbound_route(run: &Run, index: usize) -> bool {
    let mut routes = run.summary.topology.routes.iter();
    routes.any(|route| route.from as usize == index)
}

/// The measured capacity of a saturated node.
fn saturation_note(run: &Run, index: usize) -> Option<String> {
    let (node, (start, end)) = (&run.summary.nodes[index], run.summary.window);
    let utilisation = node.utilisation.filter(|ratio| *ratio >= SATURATION)?;
    let attempts: u64 = inbound_series(run, index).map(|series| series.window.attempts).sum();
    Some(format!(
        "{} is saturated: its threads are {} busy, its callers attempt {}, and its throughput is {}.",
        node.node,
        Unit::Share.print(utilisation),
        Unit::PerSecond.print(attempts as f64 / (end - start)),
        Unit::PerSecond.print(node.throughput)
    ))
}

/// When the longest queue among a node's replicas peaks, and when it has drained.
fn backlog_note(run: &Run, index: usize, effective: &Value) -> Option<String> {
    let (topology, recording) = (&run.summary.topology, &run.recording);
    let lengths = topology.nodes[index].processes().flat_map(|process| {
        let bins = recording.processes[process as usize].bins.iter().enumerate();
        bins.map(move |(bin, load)| (load.queue_max, Reverse(bin), process as usize))
    });
    let (peak, Reverse(peak_bin), process) =
        lengths.max().filter(|(peak, ..)| *peak >= MIN_BACKLOG)?;
    let bin_count = ((recording.end.0 / recording.bin.0) as usize).max(1);
    let complete_bins = recording.processes[process].bins.iter().take(bin_count);
    let time = |bin: usize| Unit::Seconds.print(bin as f64 * recording.bin.as_secs());
    let drained = complete_bins
        .enumerate()
        .skip(peak_bin + 1)
        .find(|(_, load)| load.queue_area < recording.bin.0);
    let ending = drained.map_or_else(
        || "lasts until the run ends".to_owned(),
        |(bin, _)| format!("ends between {} and {}", time(bin - 1), time(bin + 1)),
    );
    let (period, bins) = match drained {
        Some((bin, _)) => ("While it drains", peak_bin..bin),
        None => ("In the last tenth of the run", bin_count - bin_count.div_ceil(10)..bin_count),
    };
    let scope = if peak > run.summary.nodes[index].queue_max {
        " (`max queue` covers only the measurement window)"
    } else {
        ""
    };
    Some(format!(
        "The queue of {} peaks at {} between {} and {}, and that backlog {ending}{scope}. {period}, callers attempt {} at the node.{}",
        topology.processes[process].name,
        Unit::Count.print(f64::from(peak)),
        time(peak_bin),
        time(peak_bin + 1),
        Unit::PerSecond.print(attempt_rate(run, index, bins)),
        capacity_sentence(run, index, effective).unwrap_or_default()
    ))
}

/// The attempts per second on the calls to a node, in a range of time bins.
fn attempt_rate(run: &Run, index: usize, bins: Range<usize>) -> f64 {
    let counts = inbound_series(run, index)
        .flat_map(|series| series.attempts.iter().take(bins.end).skip(bins.start));
    counts.map(|count| f64::from(*count)).sum::<f64>()
        / (bins.len() as f64 * run.recording.bin.as_secs())
}

/// The capacity of an unsaturated node that calls no other node: its threads divided by its mean service time.
fn capacity_sentence(run: &Run, index: usize, effective: &Value) -> Option<String> {
    let (node, routes) = (&run.summary.nodes[index], &run.summary.topology.routes);
    let utilisation =
        node.utilisation.filter(|ratio| (f64::EPSILON..SATURATION).contains(ratio))?;
    let totals = &run.recording.nodes[index];
    let thread_nanos_per_second = run.recording.windows[index].slot_area as f64
        / (run.summary.window.1 - run.summary.window.0)
        / utilisation;
    let is_leaf = !has_outbound_route(run, index);
    // A request that is dropped or cancelled leaves without its service time.
    let mut inbound =
        routes.iter().zip(&run.summary.routes).filter(|(route, _)| route.to as usize == index);
    let serves_all = inbound.all(|(route, calls)| {
        let settings = &effective["calls"][&route.name];
        let dropped = [Outcome::Rejected, Outcome::Refused, Outcome::Cancelled, Outcome::Error]
            .map(|outcome| calls.outcomes[outcome as usize]);
        settings["cancel"] != true && dropped == [0; 4]
    });
    let has_deadlines = effective["calls"]
        .as_object()
        .is_some_and(|calls| calls.values().any(|call| call["propagate"] == true));
    // A mean over a slowdown is the capacity of neither period.
    let processes = run.summary.topology.nodes[index].processes();
    let is_slowed = run.plan.faults.iter().any(|fault| {
        matches!(fault.effect, Some(Effect::Slow(_)))
            && fault.processes.iter().any(|process| processes.contains(process))
    });
    (is_leaf && !is_slowed && serves_all && !has_deadlines && totals.worked > 0).then(|| {
        format!(
            " At its mean service time, {} can serve up to {} with all its replicas.",
            node.node,
            Unit::PerSecond
                .print(thread_nanos_per_second * totals.left as f64 / totals.worked as f64),
        )
    })
}

/// Explains a queue at a node whose threads mostly wait.
fn blocked_threads_note(run: &Run, index: usize) -> Option<String> {
    let (node, totals, window) =
        (&run.summary.nodes[index], &run.recording.nodes[index], &run.recording.windows[index]);
    let utilisation = node
        .utilisation
        .filter(|ratio| *ratio > 0.5 && node.queue_mean > 0.1 && window.left > 0)?;
    let thread_seconds = window.slot_area as f64 / 1e9;
    let (held, service_time) =
        (thread_seconds / window.left as f64, totals.worked as f64 / totals.left as f64 / 1e9);
    let busy_threads = thread_seconds / (run.summary.window.1 - run.summary.window.0);
    (has_outbound_route(run, index) && held > 2.0 * service_time).then(|| format!(
        "A request holds a thread of {} for a mean of {}, also while it waits for calls or peers. That keeps {busy_threads:.1} of {:.0} threads busy, and a mean of {:.1} requests queue for one. See `concurrency`.",
        node.node,
        Unit::Seconds.print(held),
        busy_threads / utilisation,
        node.queue_mean
    ))
}

fn wasted_work_note(run: &Run, index: usize) -> Option<String> {
    let (node, totals) = (&run.summary.nodes[index], &run.recording.nodes[index]);
    let ratio = totals.wasted as f64 / totals.worked as f64;
    // Wasted work explains no queue if the threads hardly work.
    let is_working = 10 * totals.worked > run.recording.windows[index].slot_area;
    (is_working && ratio >= MIN_WASTED_RATIO && node.queue_mean > f64::from(MIN_BACKLOG) / 4.0).then(|| format!(
        "{} spends {} of its service time on requests whose callers give up before the work ends. Newer requests queue behind them, so goodput can fall far below capacity. \
         See its `queue` limit, and the call's `cancel` and `deadline_propagation`.",
        node.node,
        Unit::Share.print(ratio)
    ))
}
