//! The text alternative of the queue figure.

use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Course, Moment};
use netsplit_engine::recording::RouteSeries;

use super::{Gate, Queue, source};

pub(super) fn rate(per_second: f64) -> String {
    let decimals = usize::from(per_second > 0.0 && per_second < 1.0);
    format!("{per_second:.decimals$} requests/s")
}

/// The request rate and failure ratio of a route, with the time range over which they are measured.
pub(super) fn traffic(moment: &Moment<'_>, series: Option<&RouteSeries>) -> String {
    let course = Course::of(moment.recording);
    let (from, to) = course.range_before(course.before(moment.at));
    let Some(series) = series.filter(|_| to > from) else {
        return "no traffic measured".to_owned();
    };
    let [sent, ended, failed] = [&series.attempts, &series.ended, &series.failures]
        .map(|counts| source::rate(moment, counts));
    let failing = if failed > 0.0 {
        format!(", {:.0} % failed", (failed / ended * 100.0).max(1.0))
    } else {
        String::new()
    };
    let (from, to) = (from.as_secs(), to.as_secs());
    format!("{}{failing} ({from}\u{2013}{to} s)", rate(sent))
}

pub(super) fn gate(gate: &Gate) -> String {
    format!("{}: {}", gate.title, gate.status)
}

pub(super) fn describe(queue: &Queue) -> String {
    let node = &queue.node;
    let mut sentences = Vec::new();
    if let Some(own) = &queue.gate {
        let separator = if own.effect.is_empty() { "" } else { "; " };
        sentences.push(format!("{}{separator}{}.", gate(own), own.effect));
    }
    let (busy, queued) = (node.total(|own| own.busy), node.total(|own| own.queued));
    let load = match node.threads {
        Some(threads) => {
            let all = u64::from(threads) * node.replicas.len() as u64;
            let plural = if all == 1 { "" } else { "s" };
            format!("{} of {all} thread{plural} busy", all.min(busy.into()))
        }
        None => format!("{busy} in service"),
    };
    sentences.push(format!(
        "{}: {}; {load}, {queued} queued.",
        node.label, queue.traffic
    ));
    sentences.extend(cause(queue));
    sentences.join(" ")
}

/// The main reason why requests fail or wait.
fn cause(queue: &Queue) -> Option<String> {
    let node = &queue.node;
    let blocked = |index: usize| {
        node.replicas
            .iter()
            .map(|own| own.blocked[index])
            .sum::<u32>()
    };
    let mut dependencies = queue.dependencies.iter().enumerate();
    let bottleneck =
        dependencies.find(|(index, _)| blocked(*index) * 2 > node.total(|own| own.busy));
    let is_queueing = node.total(|own| own.queued) > 0;
    let mut clauses = Vec::new();
    let stages = [node]
        .into_iter()
        .chain(&queue.dependencies)
        .chain(&queue.caller);
    for stage in stages {
        let mut faulty = stage.replicas.iter().filter(|own| !own.fault.is_empty());
        if let Some(own) = faulty.next() {
            let verb = match own.fault.as_str() {
                "host down" => "is unreachable:",
                fault if fault.ends_with("errors") => "returns",
                "crashed" => "has",
                _ => "is",
            };
            clauses.push(match faulty.count() {
                0 => format!("{} {verb} {}", own.label, own.fault),
                more => format!(
                    "{} {verb} {} ({} replicas are unhealthy)",
                    own.label,
                    own.fault,
                    more + 1
                ),
            });
            break;
        }
    }
    if let Some((_, dependency)) = bottleneck.filter(|_| is_queueing) {
        clauses.push(format!(
            "Most busy threads are waiting for {}",
            dependency.label
        ));
    }
    let oldest = node.replicas.iter().filter_map(|own| own.ages.first());
    if let Some(age) = oldest.map(|own| own.0).reduce(f64::max) {
        let age = Unit::Seconds.print(age);
        clauses.push(format!("The oldest queued request has waited {age}"));
    }
    if node
        .replicas
        .iter()
        .any(|own| own.queued > 0 && Some(own.queued) == queue.capacity)
    {
        clauses.push("A full queue rejects new requests".to_owned());
    }
    let expired = node.total(|own| own.expired + own.wasted);
    if expired > 0 {
        let plural = if expired == 1 { "" } else { "s" };
        clauses.push(format!(
            "Callers have already timed out on {expired} queued request{plural}; processing a timed-out request is wasted work"
        ));
    }
    (!clauses.is_empty()).then(|| clauses.join(". ") + ".")
}
