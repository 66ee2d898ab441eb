//! Accounts for each bad result: its main cause, all its measured parts, and the faults and settings behind them.

use std::fmt::Write as _;

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::{Cause, Delay, Factor, Harm, Mechanism, Place};
use netsplit_core::internal::{CausePart, DOMINANT_RATIO, ResultCauses};
use netsplit_core::kernel::Effect;
use netsplit_core::observer::Facts;
use netsplit_core::plan::PlannedFault;
use netsplit_core::unit::Unit;

use super::notes::value;
use super::related::related_paths;
use super::settings::{Settings, relies_on_call_policies};
use crate::output::sanitize_line;
use crate::table::Table;

/// Smaller parts of a latency share one row.
const MIN_LATENCY_RATIO: f64 = 0.02;

/// The smallest part whose settings are listed.
const MIN_RATIO_FOR_SETTINGS: f64 = 0.05;

/// The ratio of p99 to the median from which a tail needs an explanation.
const LONG_TAIL_FACTOR: f64 = 5.0;

/// True if the run has a long tail, packet loss or a fault, and `results` do not cover p99.
pub(super) fn has_unexplained_tail(run: &Run, results: &[ResultCauses]) -> bool {
    let Some((median, p99)) = value(&run.summary, "p50").zip(value(&run.summary, "p99")) else {
        return false;
    };
    let is_notable = p99 > LONG_TAIL_FACTOR * median
        || run.plan.faults.iter().any(PlannedFault::does_something)
        || run.plan.settings[0].profiles.iter().any(|link| link.loss + link.added_loss > 0.0);
    is_notable && can_add_cause(run, results, "p99")
}

/// True if requests fail within their SLO, so that `results` do not cover them.
pub(super) fn has_unexplained_failures(run: &Run, results: &[ResultCauses]) -> bool {
    value(&run.summary, "availability").is_some_and(|ratio| ratio < 1.0)
        && can_add_cause(run, results, "availability")
}

/// True if the run is complete and unsampled, and `results` lack the metric `id`.
fn can_add_cause(run: &Run, results: &[ResultCauses], id: &str) -> bool {
    run.summary.truncated.is_none()
        && run.recording.sampled == 0
        && results.iter().all(|result| result.id != id)
}

pub(super) fn format_causes(
    run: &Run,
    results: &[ResultCauses],
    settings: &Settings<'_>,
) -> String {
    let (mut text, mut listed_paths) = (String::new(), Vec::new());
    for result in results {
        let _ = writeln!(text, "  {}: {}.", result.id, sanitize_line(&headline(run, result)));
        for line in part_lines(run, &result.parts) {
            let _ = writeln!(text, "    {line}");
        }
        if let Some(line) = coinciding_fault(run, result) {
            let _ = writeln!(text, "      {}", sanitize_line(&line));
        }
        let mut values = Vec::new();
        if let Some(path) = missing_timeout(run, result, settings)
            && !listed_paths.contains(&path)
        {
            values.push(format!("`{path}` (not set)"));
            listed_paths.push(path);
        }
        for path in
            large_causes(result).into_iter().flat_map(|cause| related_paths(run, cause, settings))
        {
            if !listed_paths.contains(&path) {
                values.extend(settings.describe(&path));
                listed_paths.push(path);
            }
        }
        if !values.is_empty() {
            let _ =
                writeln!(text, "      Related settings: {}.", sanitize_line(&values.join(", ")));
        }
    }
    text
}

/// The main cause, qualified by its weight among the parts.
fn headline(run: &Run, result: &ResultCauses) -> String {
    let Some((main, factor, clause)) = &result.main else {
        return "no main cause was found".to_owned();
    };
    let [largest, _, ..] = &result.parts[..] else {
        return clause.clone();
    };
    // Even a rare cause fails a verdict.
    let is_metric = run.summary.verdict(&result.id).is_none();
    if is_metric && largest.ratio >= DOMINANT_RATIO {
        clause.clone()
    } else if is_metric
        && factor.is_none()
        && largest.cause.mechanism != main.mechanism
        && largest.seconds.is_none()
    {
        "no single cause dominates".to_owned()
    } else {
        format!("{clause}, among other causes")
    }
}

/// Names a fault during which a data integrity harm is concentrated.
fn coinciding_fault(run: &Run, result: &ResultCauses) -> Option<String> {
    let harm = Harm::of(&result.id).filter(|harm| *harm < Harm::Failures)?;
    let (cases, (start, end)) =
        (harm.parts(&Facts::new(&run.plan, &run.recording)), run.summary.window);
    run.summary.faults.iter().find_map(|fault| {
        let count = cases
            .iter()
            .filter(|case| (fault.from..fault.to).contains(&case.witness.at.as_secs()))
            .count();
        let ratio = count as f64 / cases.len() as f64;
        let time_ratio = (fault.to.min(end) - fault.from.max(start)) / (end - start);
        (ratio > time_ratio.midpoint(1.0).max(0.5)).then(|| {
            format!("{count} of {} cases occur during a fault: {}.", cases.len(), fault.label)
        })
    })
}

/// The path of the unset timeout of a stalled call that is the main cause, or that holds the threads of its node.
fn missing_timeout(run: &Run, result: &ResultCauses, settings: &Settings<'_>) -> Option<String> {
    let node_of = |cause: Cause| u32::from(cause.place.node(&run.plan.shape));
    let (caller, stall) = match result.main {
        Some((main, Some(Factor::HeldThreads(holder)), _)) => (Some(node_of(main)), holder),
        Some((main, ..)) => (None, main),
        None => return None,
    };
    let topology = &run.summary.topology;
    let route = topology.routes.iter().find(|route| {
        route.to == node_of(stall)
            && !route.is_between_peers()
            && caller.is_none_or(|node| node == route.from)
    })?;
    let call = &settings.effective["calls"][&route.name];
    let is_unbounded = call["timeout"].is_null()
        && call["deadline"].is_null()
        && relies_on_call_policies(&topology.nodes[route.from as usize]);
    (is_unbounded && stall.mechanism.is_stall()).then(|| format!("calls.{}.timeout", route.name))
}

/// Rounds before it chooses the unit, so that 0.9999 s prints as 1.00 s.
fn format_seconds(seconds: f64) -> String {
    Unit::Seconds.print(format!("{seconds:.2e}").parse().unwrap_or(seconds))
}

/// A row for each part, unless the only row would repeat the main cause.
fn part_lines(run: &Run, parts: &[CausePart]) -> Vec<String> {
    let (mut table, mut other_seconds) = (Table::new(0..1), 0.0);
    for part in parts {
        let amount = match part.seconds {
            Some(seconds) if part.ratio < MIN_LATENCY_RATIO => {
                other_seconds += seconds;
                continue;
            }
            Some(seconds) => format_seconds(seconds),
            None if part.ratio < 0.01 => "under 1 %".to_owned(),
            None => format!("about {:.0} %", 100.0 * part.ratio),
        };
        let phrase = format!("{}{}", part.phrase, clarification(part));
        match degrading_fault(run, part) {
            Some(label) => table.add_row(&[&amount, &format!("{phrase} (fault: {label})")]),
            None if parts.len() > 1 => table.add_row(&[&amount, &phrase]),
            None => {}
        }
    }
    if other_seconds > 0.0 {
        table.add_row(&[&format_seconds(other_seconds), "in smaller parts"]);
    }
    if let Some(total) = parts.iter().map(|part| part.seconds).sum::<Option<f64>>()
        && parts.len() > 1
    {
        table.add_row(&[
            &format_seconds(total),
            "in total, as the mean of a sample of requests around this statistic",
        ]);
    }
    table.lines()
}

/// What a part covers, where its phrase alone could mislead.
fn clarification(part: &CausePart) -> &'static str {
    match part.cause.mechanism {
        Mechanism::Spent(Delay::Leaderless(_)) if part.seconds.is_some() => {
            " (including queueing, rejected attempts and backoff)"
        }
        Mechanism::Spent(Delay::Retransmission) => " (including their transit time)",
        Mechanism::Spent(Delay::Replica) => " (including service time that overlaps no fsync)",
        Mechanism::Spent(Delay::Preempted | Delay::BallotBackoff)
        | Mechanism::TimedOut(Delay::Preempted | Delay::BallotBackoff) => {
            " (or queued for a thread meanwhile)"
        }
        Mechanism::Spent(Delay::Heartbeat) => {
            " (which resends entries, and starts the confirmation of reads that arrived during the previous round)"
        }
        Mechanism::Compensating(_) => " (a step had already failed, so they could not succeed)",
        Mechanism::Unfinished(_) => " (unfinished when the run ends)",
        _ => "",
    }
}

/// The label of a fault that degrades the place of a part during most of its occurrences. A part's phrase already names an outage.
fn degrading_fault<'a>(run: &'a Run, part: &CausePart) -> Option<&'a str> {
    let mut faults = run.plan.faults.iter().zip(&run.summary.faults);
    let (_, span) = faults.find(|(fault, _)| {
        let is_at_place = match (fault.effect, part.cause.place) {
            (Some(Effect::Slow(_)), Place::Process(process)) => {
                part.cause.mechanism.delay() != Some(Delay::Disk)
                    && fault.processes.contains(&process)
            }
            (Some(Effect::Errors(_)), Place::Process(process)) => {
                matches!(part.cause.mechanism, Mechanism::Failed(_))
                    && fault.processes.contains(&process)
            }
            (Some(Effect::Latency(_) | Effect::Loss { .. }), Place::Call(route)) => {
                let links = &run.plan.shape.topology.links;
                fault.links.iter().any(|link| links[*link as usize].route == u32::from(route))
            }
            _ => false,
        };
        let during = part.times.iter().filter(|time| (fault.from..fault.to).contains(*time));
        is_at_place && 2 * during.count() > part.times.len()
    })?;
    Some(&span.label)
}

/// The main cause, preceded by any activity that holds its threads, and the other large parts.
fn large_causes(result: &ResultCauses) -> Vec<Cause> {
    let mut causes = match result.main {
        Some((main, Some(Factor::HeldThreads(holder)), _)) => vec![holder, main],
        Some((main, ..)) => vec![main],
        None => Vec::new(),
    };
    let large_parts = result.parts.iter().filter(|part| part.ratio >= MIN_RATIO_FOR_SETTINGS);
    causes.extend(large_parts.map(|part| part.cause));
    causes
}
