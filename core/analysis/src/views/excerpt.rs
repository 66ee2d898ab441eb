//! Selects the operations of a history to draw.

use netsplit_base::collections::SortedSet;
use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_checker::history::workload::{End, Tree, WorkloadOperation};
use netsplit_checker::history::{Call, Completion, Operation, Timestamp, Value};
use netsplit_checker::verdicts::checker::{CheckedHistory, CheckedKeys, CheckedWorkload};
use netsplit_checker::verdicts::evidence::{client, format_result};
use netsplit_checker::verdicts::workloads::CycleEdge;
use serde::{Deserialize, Serialize};

use super::{Bar, Lane};

/// The maximum number of evidence operations.
const MAX_EVIDENCE: usize = 16;
/// The maximum number of context operations around the evidence.
const MAX_CONTEXT: usize = 7;
/// The maximum number of operations for a history without a violation.
const MAX_WITHOUT_VIOLATION: usize = 14;
/// The maximum number of lines in a transaction's label.
const MAX_LABEL_LINES: usize = 4;

/// The part of a history to draw: the operations that prove a violation, and a few around them.
///
/// Times are ranks in the order of events, so the time axis is not to scale.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Excerpt {
    /// One row of operations per process, starting with the processes in the dependency cycle.
    pub lanes: Vec<Lane>,
    /// The number of positions on the time axis, which shows the order of events rather than elapsed time.
    pub places: u32,
    /// Indices in the history of the displayed operations that prove the violation; empty if there is no violation.
    #[doc(alias = "evidence")]
    pub proof: Vec<u32>,
    /// Index in the history of the operation that cannot be ordered consistently with the others in `proof`, if any.
    pub last: Option<u32>,
    /// The edges of the dependency cycle, if there is a cycle.
    #[doc(alias = "cycle")]
    pub circle: Vec<DependencyEdge>,
    /// A caption that says which operations are shown.
    pub note: String,
}

/// A dependency edge between two transactions.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DependencyEdge {
    /// Index in the history of the edge's source: the transaction that must be ordered first.
    pub from: u32,
    /// Index in the history of the edge's target: the transaction that must be ordered second.
    pub to: u32,
    /// The dependency type, such as `ww`, `wr` or `rw`.
    pub code: String,
}

/// An operation selected for display.
struct ShownOperation<'a> {
    process: &'a str,
    from: Timestamp,
    to: Option<Timestamp>,
    bar: Bar,
}

/// Selects the operations around a history's violation, or its first operations if there is no violation.
pub fn excerpt(judged: &CheckedHistory) -> Excerpt {
    match judged {
        CheckedHistory::Keys(judged) => key_value_excerpt(judged),
        CheckedHistory::Workload(judged) => workload_excerpt(judged),
    }
}

fn key_value_excerpt(judged: &CheckedKeys) -> Excerpt {
    let history = &judged.history;
    let violation = judged.finding.violation.as_ref();
    let evidence = violation.map_or_else(Vec::new, |violation| violation.with_writes(history));
    let evidence = &evidence[evidence.len().saturating_sub(MAX_EVIDENCE)..];
    let key = |index: &usize| history.operations[*index].key;
    let keys: SortedSet<u32> = evidence.iter().map(key).collect();
    let operations = history.operations.iter().enumerate();
    let related_operations =
        operations.filter(|(_, operation)| keys.is_empty() || keys.contains(&operation.key));
    let related_indices: Vec<usize> = related_operations.map(|(index, _)| index).collect();
    let selected_indices = select_with_context(&related_indices, evidence);
    let shown_operations = selected_indices.iter().map(|index| {
        let operation = &history.operations[*index];
        let process = &history.processes[operation.process as usize];
        ShownOperation {
            process,
            from: operation.invoked,
            to: operation.known(),
            bar: operation_bar(*index, operation, &client(process), judged, keys.len() > 1),
        }
    });
    let key_qualifier = match keys.len() {
        1 if history.keys.len() > 1 => " on the same key",
        _ if keys.len() < history.keys.len() && !keys.is_empty() => " on the same keys",
        _ => "",
    };
    Excerpt {
        last: violation.map(|violation| violation.last as u32),
        ..lay_out(shown_operations.collect(), evidence, related_indices.len(), key_qualifier, false)
    }
}

fn workload_excerpt(judged: &CheckedWorkload) -> Excerpt {
    let anomaly = judged.judgement.evidence.first();
    let cycle = anomaly.map_or(&[][..], |anomaly| &anomaly.circle);
    let step_index =
        |event_index: &u32| judged.steps.partition_point(|step| step.turns.0 < *event_index);
    let event_indices = anomaly.into_iter().flat_map(|anomaly| &anomaly.turns);
    let evidence: Vec<usize> = event_indices.take(MAX_EVIDENCE).map(step_index).collect();
    let indices: Vec<usize> = (0..judged.steps.len()).collect();
    let shown_operations = select_with_context(&indices, &evidence).into_iter().map(|index| {
        let step = &judged.steps[index];
        ShownOperation {
            process: &step.process,
            from: Timestamp::nanos(u64::from(step.turns.0)),
            to: (step.end != End::Unknown).then(|| Timestamp::nanos(u64::from(step.turns.1))),
            bar: bar_of_step(index, step, cycle),
        }
    });
    let to_edge = |link: &CycleEdge| DependencyEdge {
        from: step_index(&link.from) as u32,
        to: step_index(&link.to) as u32,
        code: link.code.to_owned(),
    };
    Excerpt {
        circle: cycle.iter().map(to_edge).collect(),
        ..lay_out(shown_operations.collect(), &evidence, indices.len(), "", !cycle.is_empty())
    }
}

/// Selects the evidence and its nearest neighbours in `related`. Without evidence, selects the first operations.
fn select_with_context(related: &[usize], proof: &[usize]) -> Vec<usize> {
    let evidence_positions = proof.iter().filter_map(|index| related.binary_search(index).ok());
    let evidence_positions: Vec<usize> = evidence_positions.collect();
    let limit = if evidence_positions.is_empty() {
        MAX_WITHOUT_VIOLATION
    } else {
        evidence_positions.len() + MAX_CONTEXT
    };
    let limit = limit.min(related.len());
    let mut selection: SortedSet<usize> = evidence_positions.iter().copied().collect();
    let mut distance = 1;
    while selection.len() < limit && !evidence_positions.is_empty() {
        for position in &evidence_positions {
            let neighbours = [position.checked_sub(distance), Some(position + distance)];
            let neighbours = neighbours.into_iter().flatten();
            for neighbour in neighbours.filter(|near| *near < related.len()) {
                if selection.len() < limit {
                    selection.insert(neighbour);
                }
            }
        }
        distance += 1;
    }
    if evidence_positions.is_empty() {
        selection.extend(0..limit);
    }
    selection.into_iter().map(|position| related[position]).collect()
}

/// Puts operations into lanes, and replaces their times with ranks.
fn lay_out(
    mut operations: Vec<ShownOperation<'_>>,
    proof: &[usize],
    related_count: usize,
    key_qualifier: &str,
    is_cycle: bool,
) -> Excerpt {
    let evidence: Vec<u32> = proof.iter().map(|index| *index as u32).collect();
    let is_proof = |operation: &ShownOperation<'_>| evidence.contains(&operation.bar.request);
    let is_context = |operation: &ShownOperation<'_>| is_cycle && !is_proof(operation);
    sort::by(&mut operations, |left, right| {
        let by_relevance = is_context(left).cmp(&is_context(right));
        let by_name = (left.process.len(), left.process).cmp(&(right.process.len(), right.process));
        by_relevance.then(by_name)
    });
    // At the same moment an invocation comes before a completion.
    let endpoints = |operation: &ShownOperation<'_>| {
        [Some((operation.from, false)), operation.to.map(|to| (to, true))]
    };
    let mut moments: Vec<(Timestamp, bool)> =
        operations.iter().flat_map(endpoints).flatten().collect();
    sort::ascending(&mut moments);
    moments.dedup();
    let rank = |moment| moments.partition_point(|other| *other < moment) as f64;
    let mut lanes: Vec<Lane> = Vec::new();
    let shown_count = operations.len();
    for operation in operations {
        let bar = Bar {
            from: rank((operation.from, false)),
            to: operation.to.map(|to| rank((to, true))),
            ..operation.bar
        };
        let node = client(operation.process);
        match lanes.iter_mut().find(|lane| lane.node == node) {
            Some(lane) => lane.bars.push(bar),
            None => lanes.push(Lane { node, user: None, bars: vec![bar] }),
        }
    }
    for lane in &mut lanes {
        sort::by(&mut lane.bars, |left, right| left.from.total_cmp(&right.from));
    }
    Excerpt {
        lanes,
        places: moments.len() as u32,
        note: selection_note(evidence.len(), shown_count, related_count, key_qualifier),
        proof: evidence,
        last: None,
        circle: Vec::new(),
    }
}

fn selection_note(
    evidence_count: usize,
    shown_count: usize,
    related_count: usize,
    key_qualifier: &str,
) -> String {
    let context_count = shown_count - evidence_count;
    let total = related_count - evidence_count;
    let context = match (evidence_count, context_count) {
        (0, _) if shown_count == related_count => "All operations are shown".to_owned(),
        (0, _) => format!("The first {shown_count} of {related_count} operations are shown"),
        (_, 0) => "Only the operations that prove the violation are shown".to_owned(),
        (_, _) if context_count == total => {
            format!(
                "All operations{key_qualifier} are shown, and those that prove the violation are highlighted"
            )
        }
        (_, _) => format!(
            "Operations that prove the violation are highlighted; the nearest {context_count} of {total} other operations{key_qualifier} are dimmed"
        ),
    };
    format!("{context}. Events are drawn in order, but the time axis is not to scale.")
}

/// Builds the timeline bar of an operation. The label includes the key if `show_key` is true.
fn operation_bar(
    index: usize,
    operation: &Operation,
    client: &str,
    judged: &CheckedKeys,
    show_key: bool,
) -> Bar {
    let key = &judged.history.keys[operation.key as usize];
    let key = if show_key { format!(" {}", format_value(key)) } else { String::new() };
    let label = match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(value)) => {
            format!("read{key} \u{2192} {}", format_value(value))
        }
        (Call::Read, _) => format!("read{key}"),
        (Call::Write(value), _) => format!("write{key} {}", format_value(value)),
        (Call::Append(value), _) => format!("append{key} {}", format_value(value)),
        (call @ (Call::Acquire | Call::Release), _) => format!("{call}{key}"),
        (Call::CompareAndSet { expected, new }, _) => {
            format!("cas{key} {} \u{2192} {}", format_value(expected), format_value(new))
        }
    };
    let call = &operation.call;
    let response = format_result(&judged.options, operation);
    let line = operation.source;
    Bar {
        request: index as u32,
        key: operation.key,
        from: 0.0,
        to: None,
        open: operation.known().is_none(),
        says: format!("{client} invoked {call} on line {line}; result: {response}"),
        label,
        tone: match operation.outcome {
            Completion::Failed | Completion::Mismatch => Tone::Bad,
            Completion::Unknown => Tone::Busy,
            _ if matches!(call, Call::Read) => Tone::Plain,
            Completion::Done | Completion::Returned(_) => Tone::Good,
        },
    }
}

/// Formats a value for a bar's label, without quotes.
fn format_value(value: &Value) -> String {
    match value {
        Value::Text(text) if !text.is_empty() => text.clone(),
        other => other.to_string(),
    }
}

fn bar_of_step(index: usize, step: &WorkloadOperation, cycle: &[CycleEdge]) -> Bar {
    let client = client(&step.process);
    let line = step.line;
    let label = step_label(step, cycle);
    Bar {
        request: index as u32,
        key: 0,
        from: 0.0,
        to: None,
        open: step.end == End::Unknown,
        says: format!("{client}, line {line}: {}", label.replace('\n', ", ")),
        label,
        tone: match step.end {
            End::Done if is_read_only(step) => Tone::Plain,
            End::Done => Tone::Good,
            End::Failed => Tone::Bad,
            End::Unknown => Tone::Busy,
        },
    }
}

/// True for a read, and for a transaction that only reads.
fn is_read_only(step: &WorkloadOperation) -> bool {
    let is_read =
        |micro_op: &Tree| matches!(micro_op.list(), Some([word, ..]) if word.to_string() == "r");
    step.function == "read"
        || step.function == "txn" && step.asked.list().unwrap_or_default().iter().all(is_read)
}

/// The label of an operation. A transaction gets a line per micro-operation, limited to the cycle's keys if it touches any.
fn step_label(step: &WorkloadOperation, cycle: &[CycleEdge]) -> String {
    let value = if step.end == End::Done { &step.told } else { &step.asked };
    if step.function != "txn" {
        let returns_value = matches!(step.function.as_str(), "read" | "dequeue" | "drain");
        let arrow = if returns_value && step.end == End::Done { "\u{2192} " } else { "" };
        return format!("{} {arrow}{value}", step.function);
    }
    let micro_ops = value.list().unwrap_or_default();
    let touches_cycle_key = |micro_op: &&Tree| {
        let key = micro_op.list().and_then(|part| part.get(1));
        let key = key.and_then(Tree::leaf).map(Value::to_string);
        cycle.iter().any(|link| Some(&link.key) == key.as_ref())
    };
    let mut lines: Vec<String> =
        micro_ops.iter().filter(touches_cycle_key).map(format_micro_op).collect();
    if lines.is_empty() {
        lines = micro_ops.iter().map(format_micro_op).collect();
    }
    let omitted_count = micro_ops.len() - lines.len().min(MAX_LABEL_LINES);
    lines.truncate(MAX_LABEL_LINES);
    if omitted_count > 0 {
        lines.push(format!("\u{2026} {omitted_count} more"));
    }
    lines.join("\n")
}

/// Formats a micro-operation of a transaction.
fn format_micro_op(micro_op: &Tree) -> String {
    match micro_op.list() {
        Some([word, key, value]) => match word.to_string().as_str() {
            "r" => format!("read {key} \u{2192} {value}"),
            "w" => format!("write {key} {value}"),
            word => format!("{word} {key} {value}"),
        },
        _ => micro_op.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use netsplit_checker::verdicts::checker::{CheckOptions, parse_and_check};

    use super::*;

    fn excerpt_of(events: &[(u32, &str, &str, &str)]) -> Excerpt {
        let lines = events.iter().map(|(process, kind, function, value)| {
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        });
        let text: String = lines.collect();
        excerpt(&parse_and_check(text.as_bytes(), &CheckOptions::default(), |_| {}).unwrap())
    }

    fn labels(excerpt: &Excerpt) -> Vec<(&str, Vec<&str>)> {
        let lanes = excerpt.lanes.iter();
        let labels = lanes.map(|lane| {
            let bars = lane.bars.iter().map(|bar| bar.label.as_str());
            (lane.node.as_str(), bars.collect())
        });
        labels.collect()
    }

    /// The events of `count` sequential reads by client 7.
    fn unrelated_reads(count: usize) -> Vec<(u32, &'static str, &'static str, &'static str)> {
        let read = [(7, "invoke", "read", "nil"), (7, "ok", "read", "2")];
        std::iter::repeat_n(read, count).flatten().collect()
    }

    #[test]
    fn the_evidence_comes_first_and_the_rest_is_counted() {
        let mut events = vec![
            (0, "invoke", "write", "1"),
            (0, "ok", "write", "1"),
            (0, "invoke", "write", "2"),
            (0, "ok", "write", "2"),
        ];
        events.extend(unrelated_reads(20));
        events.extend([(1, "invoke", "read", "nil"), (1, "ok", "read", "1")]);
        let excerpt = excerpt_of(&events);
        let lanes = labels(&excerpt);
        assert_eq!(lanes[0].0, "client 0");
        assert!(lanes[0].1.contains(&"write 2"), "{lanes:?}");
        assert_eq!(lanes[1], ("client 1", vec!["read \u{2192} 1"]));
        assert_eq!(excerpt.proof, [0, 1, 22]);
        assert_eq!(excerpt.last, Some(22));
        assert!(
            excerpt.note.starts_with(
                "Operations that prove the violation are highlighted; the nearest 7 of 20 other operations are dimmed."
            ),
            "{}",
            excerpt.note
        );
    }

    #[test]
    fn a_valid_history_shows_its_first_operations() {
        let excerpt = excerpt_of(&[(0, "invoke", "write", "1"), (1, "invoke", "read", "nil")]);
        assert_eq!(excerpt.proof, [0; 0]);
        assert!(excerpt.note.starts_with("All operations are shown."), "{}", excerpt.note);
        assert_eq!(excerpt.places, 2);
        assert!(excerpt.lanes[0].bars[0].open);
    }

    #[test]
    fn a_dependency_cycle_has_labelled_edges() {
        let excerpt = excerpt_of(&[
            (0, "invoke", "txn", "[[:r x nil] [:append y 1] [:append z 1]]"),
            (1, "invoke", "txn", "[[:r y nil] [:append x 2]]"),
            (0, "ok", "txn", "[[:r x []] [:append y 1] [:append z 1]]"),
            (1, "ok", "txn", "[[:r y []] [:append x 2]]"),
            (2, "invoke", "txn", "[[:r x nil] [:r y nil]]"),
            (2, "ok", "txn", "[[:r x [2]] [:r y [1]]]"),
        ]);
        assert_eq!(excerpt.proof, [0, 1]);
        let codes = excerpt.circle.iter().map(|edge| edge.code.as_str());
        assert_eq!(codes.collect::<Vec<_>>(), ["rw", "rw"]);
        let first_label = excerpt.lanes[0].bars[0].label.as_str();
        assert_eq!(first_label, "read x \u{2192} []\nappend y 1\n\u{2026} 1 more");
    }
}
