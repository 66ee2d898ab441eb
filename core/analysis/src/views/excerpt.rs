//! Selects the operations of a history to draw.

use netsplit_base::internal::SortedSet;
use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_checker::history::workload::{End, Step, Tree};
use netsplit_checker::history::{Call, Completion, Moment, Operation, Value};
use netsplit_checker::verdicts::evidence::{client, told};
use netsplit_checker::verdicts::judge::{Judged, JudgedKeys, JudgedWorkload};
use netsplit_checker::verdicts::workloads::Link;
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
    pub circle: Vec<Because>,
    /// A caption that says which operations are shown.
    pub note: String,
}

/// A dependency edge between two transactions.
#[doc(alias = "Dependency", alias = "Edge")]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Because {
    /// Index in the history of the edge's source: the transaction that must be ordered first.
    pub from: u32,
    /// Index in the history of the edge's target: the transaction that must be ordered second.
    pub to: u32,
    /// The dependency type, such as `ww`, `wr` or `rw`.
    pub code: String,
}

/// An operation that is shown.
struct ShownOperation<'a> {
    process: &'a str,
    from: Moment,
    to: Option<Moment>,
    bar: Bar,
}

/// Selects the operations around a history's violation, or its first operations if there is no violation.
pub fn excerpt(judged: &Judged) -> Excerpt {
    match judged {
        Judged::Keys(judged) => of_keys(judged),
        Judged::Workload(judged) => of_workload(judged),
    }
}

fn of_keys(judged: &JudgedKeys) -> Excerpt {
    let history = &judged.history;
    let violation = judged.finding.violation.as_ref();
    let proof = violation.map_or_else(Vec::new, |violation| violation.with_writes(history));
    let proof = &proof[proof.len().saturating_sub(MAX_EVIDENCE)..];
    let key = |index: &usize| history.operations[*index].key;
    let keys: SortedSet<u32> = proof.iter().map(key).collect();
    let operations = history.operations.iter().enumerate();
    let related =
        operations.filter(|(_, operation)| keys.is_empty() || keys.contains(&operation.key));
    let related: Vec<usize> = related.map(|(index, _)| index).collect();
    let chosen = around(&related, proof);
    let seen = chosen.iter().map(|index| {
        let operation = &history.operations[*index];
        let process = &history.processes[operation.process as usize];
        ShownOperation {
            process,
            from: operation.invoked,
            to: operation.known(),
            bar: bar(*index, operation, &client(process), judged, keys.len() > 1),
        }
    });
    let place = match keys.len() {
        1 if history.keys.len() > 1 => " on the same key",
        _ if keys.len() < history.keys.len() && !keys.is_empty() => " on the same keys",
        _ => "",
    };
    Excerpt {
        last: violation.map(|violation| violation.last as u32),
        ..lay_out(seen.collect(), proof, related.len(), place, false)
    }
}

fn of_workload(judged: &JudgedWorkload) -> Excerpt {
    let fault = judged.judgement.evidence.first();
    let circle = fault.map_or(&[][..], |fault| &fault.circle);
    let place = |turn: &u32| judged.steps.partition_point(|step| step.turns.0 < *turn);
    let turns = fault.into_iter().flat_map(|fault| &fault.turns);
    let proof: Vec<usize> = turns.take(MAX_EVIDENCE).map(place).collect();
    let indices: Vec<usize> = (0..judged.steps.len()).collect();
    let seen = around(&indices, &proof).into_iter().map(|index| {
        let step = &judged.steps[index];
        ShownOperation {
            process: &step.process,
            from: Moment::nanos(u64::from(step.turns.0)),
            to: (step.end != End::Unknown).then(|| Moment::nanos(u64::from(step.turns.1))),
            bar: bar_of_step(index, step, circle),
        }
    });
    let because = |link: &Link| Because {
        from: place(&link.from) as u32,
        to: place(&link.to) as u32,
        code: link.code.to_owned(),
    };
    Excerpt {
        circle: circle.iter().map(because).collect(),
        ..lay_out(
            seen.collect(),
            &proof,
            indices.len(),
            "",
            !circle.is_empty(),
        )
    }
}

/// Selects the evidence and its nearest neighbours in `related`. Without evidence, selects the first operations.
fn around(related: &[usize], proof: &[usize]) -> Vec<usize> {
    let places = proof
        .iter()
        .filter_map(|index| related.binary_search(index).ok());
    let places: Vec<usize> = places.collect();
    let limit = if places.is_empty() {
        MAX_WITHOUT_VIOLATION
    } else {
        places.len() + MAX_CONTEXT
    };
    let limit = limit.min(related.len());
    let mut chosen: SortedSet<usize> = places.iter().copied().collect();
    let mut distance = 1;
    while chosen.len() < limit && !places.is_empty() {
        for place in &places {
            let neighbours = [place.checked_sub(distance), Some(place + distance)];
            let neighbours = neighbours.into_iter().flatten();
            for near in neighbours.filter(|near| *near < related.len()) {
                if chosen.len() < limit {
                    chosen.insert(near);
                }
            }
        }
        distance += 1;
    }
    if places.is_empty() {
        chosen.extend(0..limit);
    }
    chosen.into_iter().map(|place| related[place]).collect()
}

/// Puts operations into lanes, and replaces their times with ranks.
fn lay_out(
    mut seen: Vec<ShownOperation<'_>>,
    proof: &[usize],
    related: usize,
    which: &str,
    is_cycle: bool,
) -> Excerpt {
    let proof: Vec<u32> = proof.iter().map(|index| *index as u32).collect();
    let is_proof = |operation: &ShownOperation<'_>| proof.contains(&operation.bar.request);
    let is_context = |operation: &ShownOperation<'_>| is_cycle && !is_proof(operation);
    sort::by(&mut seen, |left, right| {
        let ranks = is_context(left).cmp(&is_context(right));
        let names = (left.process.len(), left.process).cmp(&(right.process.len(), right.process));
        ranks.then(names)
    });
    // At the same moment an invocation comes before a completion.
    let ends = |operation: &ShownOperation<'_>| {
        [
            Some((operation.from, false)),
            operation.to.map(|to| (to, true)),
        ]
    };
    let mut moments: Vec<(Moment, bool)> = seen.iter().flat_map(ends).flatten().collect();
    sort::ascending(&mut moments);
    moments.dedup();
    let place = |moment| moments.partition_point(|other| *other < moment) as f64;
    let mut lanes: Vec<Lane> = Vec::new();
    let shown = seen.len();
    for operation in seen {
        let bar = Bar {
            from: place((operation.from, false)),
            to: operation.to.map(|to| place((to, true))),
            ..operation.bar
        };
        let node = client(operation.process);
        match lanes.iter_mut().find(|lane| lane.node == node) {
            Some(lane) => lane.bars.push(bar),
            None => lanes.push(Lane {
                node,
                user: None,
                bars: vec![bar],
            }),
        }
    }
    for lane in &mut lanes {
        sort::by(&mut lane.bars, |left, right| {
            left.from.total_cmp(&right.from)
        });
    }
    Excerpt {
        lanes,
        places: moments.len() as u32,
        note: note(proof.len(), shown, related, which),
        proof,
        last: None,
        circle: Vec::new(),
    }
}

fn note(proof: usize, shown: usize, related: usize, which: &str) -> String {
    let (others, total) = (shown - proof, related - proof);
    let context = match (proof, others) {
        (0, _) if shown == related => "All operations are shown".to_owned(),
        (0, _) => format!("The first {shown} of {related} operations are shown"),
        (_, 0) => "Only the operations that prove the violation are shown".to_owned(),
        (_, _) if others == total => {
            format!(
                "All operations{which} are shown, and those that prove the violation are highlighted"
            )
        }
        (_, _) => format!(
            "Operations that prove the violation are highlighted; the nearest {others} of {total} other operations{which} are dimmed"
        ),
    };
    format!("{context}. Events are drawn in order, but the time axis is not to scale.")
}

/// The bar of an operation. With `names_key`, its label includes the key.
fn bar(
    index: usize,
    operation: &Operation,
    client: &str,
    judged: &JudgedKeys,
    names_key: bool,
) -> Bar {
    let key = &judged.history.keys[operation.key as usize];
    let key = if names_key {
        format!(" {}", format_value(key))
    } else {
        String::new()
    };
    let label = match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(value)) => {
            format!("read{key} \u{2192} {}", format_value(value))
        }
        (Call::Read, _) => format!("read{key}"),
        (Call::Write(value), _) => format!("write{key} {}", format_value(value)),
        (Call::Append(value), _) => format!("append{key} {}", format_value(value)),
        (call @ (Call::Acquire | Call::Release), _) => format!("{call}{key}"),
        (Call::CompareAndSet { expected, new }, _) => {
            format!(
                "cas{key} {} \u{2192} {}",
                format_value(expected),
                format_value(new)
            )
        }
    };
    let (call, response) = (&operation.call, told(&judged.options, operation));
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
            Completion::Done | Completion::Returned(_) => Tone::Plain,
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

fn bar_of_step(index: usize, step: &Step, circle: &[Link]) -> Bar {
    let (client, line) = (client(&step.process), step.line);
    let label = label(step, circle);
    Bar {
        request: index as u32,
        key: 0,
        from: 0.0,
        to: None,
        open: step.end == End::Unknown,
        says: format!("{client}, line {line}: {}", label.replace('\n', ", ")),
        label,
        tone: match step.end {
            End::Done => Tone::Plain,
            End::Failed => Tone::Bad,
            End::Unknown => Tone::Busy,
        },
    }
}

/// The label of an operation. A transaction gets a line per micro-operation, limited to the cycle's keys if it touches any.
fn label(step: &Step, circle: &[Link]) -> String {
    let value = if step.end == End::Done {
        &step.told
    } else {
        &step.asked
    };
    if step.function != "txn" {
        let is_answer = matches!(step.function.as_str(), "read" | "dequeue" | "drain");
        let arrow = if is_answer && step.end == End::Done {
            "\u{2192} "
        } else {
            ""
        };
        return format!("{} {arrow}{value}", step.function);
    }
    let parts = value.list().unwrap_or_default();
    let is_about = |part: &&Tree| {
        let key = part.list().and_then(|part| part.get(1));
        let key = key.and_then(Tree::leaf).map(Value::to_string);
        circle.iter().any(|link| Some(&link.key) == key.as_ref())
    };
    let mut lines: Vec<String> = parts.iter().filter(is_about).map(format_micro_op).collect();
    if lines.is_empty() {
        lines = parts.iter().map(format_micro_op).collect();
    }
    let omitted = parts.len() - lines.len().min(MAX_LABEL_LINES);
    lines.truncate(MAX_LABEL_LINES);
    if omitted > 0 {
        lines.push(format!("\u{2026} {omitted} more"));
    }
    lines.join("\n")
}

/// Formats a micro-operation of a transaction.
fn format_micro_op(part: &Tree) -> String {
    match part.list() {
        Some([word, key, value]) => match word.to_string().as_str() {
            "r" => format!("read {key} \u{2192} {value}"),
            "w" => format!("write {key} {value}"),
            word => format!("{word} {key} {value}"),
        },
        _ => part.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use netsplit_checker::verdicts::judge::{Question, judge};

    use super::*;

    fn excerpt_of(events: &[(u32, &str, &str, &str)]) -> Excerpt {
        let lines = events.iter().map(|(process, kind, function, value)| {
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        });
        let text: String = lines.collect();
        excerpt(&judge(text.as_bytes(), &Question::default(), |_| {}).unwrap())
    }

    fn labels(excerpt: &Excerpt) -> Vec<(&str, Vec<&str>)> {
        let lanes = excerpt.lanes.iter();
        let labels = lanes.map(|lane| {
            let bars = lane.bars.iter().map(|bar| bar.label.as_str());
            (lane.node.as_str(), bars.collect())
        });
        labels.collect()
    }

    /// Operations of client 7 that follow one another.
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
        assert!(excerpt.proof.is_empty());
        assert!(
            excerpt.note.starts_with("All operations are shown."),
            "{}",
            excerpt.note
        );
        assert_eq!(excerpt.places, 2);
        assert!(excerpt.lanes[0].bars[0].open);
    }

    #[test]
    fn a_dependency_cycle_has_labelled_edges() {
        let excerpt = excerpt_of(&[
            (
                0,
                "invoke",
                "txn",
                "[[:r x nil] [:append y 1] [:append z 1]]",
            ),
            (1, "invoke", "txn", "[[:r y nil] [:append x 2]]"),
            (0, "ok", "txn", "[[:r x []] [:append y 1] [:append z 1]]"),
            (1, "ok", "txn", "[[:r y []] [:append x 2]]"),
            (2, "invoke", "txn", "[[:r x nil] [:r y nil]]"),
            (2, "ok", "txn", "[[:r x [2]] [:r y [1]]]"),
        ]);
        assert_eq!(excerpt.proof, [0, 1]);
        let codes = excerpt.circle.iter().map(|because| because.code.as_str());
        assert_eq!(codes.collect::<Vec<_>>(), ["rw", "rw"]);
        let first = excerpt.lanes[0].bars[0].label.as_str();
        assert_eq!(first, "read x \u{2192} []\nappend y 1\n\u{2026} 1 more");
    }
}
